#include "models/messaging/queue/leader.hpp"

#include <algorithm>
#include <cmath>

#include "models/messaging/queue/metrics.hpp"
#include "sim/components/rpc/together.hpp"
#include "sim/model/work_for_size.hpp"

namespace faultline::queue {

using messaging::Redelivery;

/// This is a guard, since slow consumers fill the queue, and would fill a longer one too.
constexpr ResourceKind queue_length{"queue_length", "queue length limit", resources::guard,
                                    "max_length"};
constexpr ResourceKind message_groups{"message_groups", "FIFO message group", resources::pool};
/// A pool: with more busy queues than cores, the CPU is the limit.
constexpr ResourceKind queue_core{"queue_core", "core of the busiest queue", resources::pool};

namespace {

Task<bool> compute_on_one_core(Context& context, Duration work) {
  co_await context.compute(work);
  co_return true;
}

}  // namespace

Leader::Leader(Context& context, const Parameters& parameters, const Store& store, Append append)
    : context_(context),
      parameters_(parameters),
      monitor_(QueueMonitor::of(context)),
      append_(std::move(append)),
      queues_(monitor_.queue_count()),
      queue_core_(context.endpoint(), queue_core, 1),
      proposed_(context.endpoint()),
      timer_set_(context.endpoint()) {
  if (parameters.max_length)
    length_.emplace(context.endpoint(), queue_length, static_cast<double>(*parameters.max_length));
  if (parameters.fifo) ordering_.emplace(context.endpoint(), message_groups, 1);
  for (QueueId queue = 0; queue < queues_.size(); ++queue) {
    store.messages(queue).for_each([&](Offset offset, const Store::Message& message) {
      enqueued(queue, offset, message.record, message.failures);
      monitor_.returned(queue, message.record, Redelivery::failover);
    });
  }
  tasks_.spawn(append_proposals());
  tasks_.spawn(expire_timers());
}

// ---- connections -------------------------------------------------------------------------------

Socket::Address Leader::accept(Socket::Address client) {
  Socket::Listener& listener = *this;
  const auto socket = std::make_shared<Socket>(context_.endpoint(), listener,
                                               parameters_.connection_timeout, ++last_session_);
  sessions_[last_session_].socket = socket;
  socket->connect(std::move(client));
  return socket->address();
}

void Leader::close_connections() {
  for (const auto& [id, session] : sessions_) session.socket->close();
}

void Leader::received(Socket& socket, std::span<const Frame> frames) {
  const SessionId id = socket.id();
  Session& session = sessions_.at(id);
  for (const Frame& frame : frames) {
    switch (frame.kind) {
      case Frame::Kind::heartbeat:
        break;
      case Frame::Kind::publish:
        context_.endpoint().take_request();
        admit({Command::Kind::publish, frame.record, 0, frame.number, id});
        break;
      case Frame::Kind::consume:
        session.queue = static_cast<QueueId>(frame.number);
        break;
      case Frame::Kind::credit:
        if (session.credit == 0) queues_[session.queue].consumers.push_back(id);
        session.credit += frame.number;
        mark_changed(session.queue);
        break;
      case Frame::Kind::cancel:
        session.credit = 0;
        std::erase(queues_[session.queue].consumers, id);
        break;
      default:
        settle(id, session.queue, frame);
    }
  }
  dispatch();
}

void Leader::closed(Socket& socket) {
  end_session(socket.id(), Redelivery::connection_closed);
  dispatch();
}

void Leader::end_session(SessionId id, Redelivery why) {
  const QueueId queue = sessions_.at(id).queue;
  sessions_.erase(id);
  std::erase(queues_[queue].consumers, id);
  std::erase_if(blocked_, [id](const Command& publish) { return publish.publisher == id; });
  if (parameters_.delivery == Mode::push) {
    const std::vector<Offset> held = queues_[queue].messages.held_by(id);
    if (!held.empty() && why == Redelivery::connection_closed) {
      context_.emit(connection_requeued, held.size());
    }
    for (const Offset offset : held) {
      if (parameters_.flaw == Flaw::deletes_unacknowledged) {
        remove(queue, offset, Command::Kind::settle);
      } else {
        fail(queue, offset, why);
      }
    }
  }
}

// ---- publishing --------------------------------------------------------------------------------

void Leader::admit(const Command& publish) {
  if (blocked_.empty() && has_room(publish.record)) return propose_publish(publish);
  monitor_.overflowed();
  if (parameters_.overflow == Overflow::block) return blocked_.push_back(publish);
  context_.emit(rejected);
  length_->refuse({});
  answer(publish, Frame::Kind::refuse);
}

bool Leader::has_room(RecordId record) const {
  if (!parameters_.max_length || parameters_.overflow == Overflow::drop_head) return true;
  bool room = true;
  monitor_.route(record, [&](QueueId id) {
    const std::size_t length = queues_[id].messages.waiting() + queues_[id].uncommitted;
    room &= std::cmp_less(length, *parameters_.max_length);
  });
  return room;
}

void Leader::propose_publish(const Command& publish) {
  monitor_.route(publish.record, [&](QueueId id) { ++queues_[id].uncommitted; });
  propose(publish);
  if (parameters_.flaw == Flaw::confirms_before_commit) answer(publish, Frame::Kind::confirm);
}

void Leader::committed(const Command& publish) {
  monitor_.route(publish.record, [&](QueueId id) { --queues_[id].uncommitted; });
  answer(publish, Frame::Kind::confirm);
}

void Leader::answer(const Command& publish, Frame::Kind kind) {
  const auto session = sessions_.find(publish.publisher);
  if (!parameters_.confirms || session == sessions_.end()) return;
  session->second.socket->send({kind, publish.record, publish.number});
}

[[gnu::flatten]] void Leader::propose(const Command& command) {
  if (command.publisher != 0) {
    publishes_.push_back(command);
  } else {
    proposals_.push_back(command);
  }
  proposed_.notify();
}

/// What was proposed while the last entry was prepared becomes the next one. Under overload
/// publishes wait, and acknowledgements do not.
Task<> Leader::append_proposals() {
  constexpr std::size_t max_publishes = 256;
  for (;;) {
    while (proposals_.empty() && publishes_.empty()) co_await proposed_.wait();
    auto entry = std::allocate_shared<Commands>(PoolAllocator<Commands>());
    entry->all = std::exchange(proposals_, {});
    for (std::size_t i = 0; i < max_publishes && !publishes_.empty(); ++i) {
      entry->all.push_back(publishes_.front());
      publishes_.pop_front();
    }
    for (const Command& command : entry->all) {
      if (command.kind != Command::Kind::publish) continue;
      entry->payload += monitor_.record(command.record).size;
    }
    PoolVector<Duration> work = work_by_queue(*entry);
    report_work(work);
    std::erase(work, Duration::zero());
    if (work.size() > 1) {
      std::vector<Task<bool>> cores;
      cores.reserve(work.size());
      for (const Duration each : work) cores.push_back(compute_on_one_core(context_, each));
      co_await together(context_.endpoint(), std::move(cores));
    } else {
      co_await context_.compute(work.empty() ? Duration::zero() : work.front());
    }
    queue_core_.set_in_use(0);
    append_(std::move(entry));
  }
}

/// A message that no queue is bound to costs the first one's time.
[[gnu::flatten]] PoolVector<Duration> Leader::work_by_queue(const Commands& entry) {
  PoolVector<Duration> work(queues_.size());
  for (const Command& command : entry.all) {
    if (command.kind != Command::Kind::publish) continue;
    const Duration each =
        parameters_.work.sample_duration(context_.random()) +
        work_for_size(parameters_.work_per_kb, monitor_.record(command.record).size);
    bool routed = false;
    monitor_.route(command.record, [&](QueueId id) {
      work[id] += each;
      routed = true;
    });
    if (!routed) work.front() += each;
  }
  return work;
}

/// The use is that of the queue that has worked most. While publishes wait, it is that of the
/// entry's busiest queue, which holds them up.
void Leader::report_work(std::span<const Duration> work) {
  const Duration before = max_worked_;
  for (QueueId id = 0; id < queues_.size(); ++id) {
    max_worked_ = std::max(max_worked_, queues_[id].worked += work[id]);
  }
  const Duration longest = *std::ranges::max_element(work);
  const Duration busy = publishes_.empty() ? max_worked_ - before : longest;
  queue_core_.set_in_use(busy > Duration::zero() ? seconds(busy) / seconds(longest) : 0);
  queue_core_.set_waiting(static_cast<double>(publishes_.size()));
}

// ---- delivering --------------------------------------------------------------------------------

void Leader::enqueued(QueueId queue, Offset offset, RecordId record, std::uint32_t failures) {
  Dispatcher::Message message{record, failures};
  if (parameters_.fifo && parameters_.flaw != Flaw::ignores_message_groups) {
    message.group = message_group(monitor_.record(record));
  }
  queues_[queue].messages.add(offset, message);
  mark_changed(queue);
}

void Leader::mark_changed(QueueId id) {
  const auto place = std::ranges::lower_bound(changed_, id, std::greater());
  if (place == changed_.end() || *place != id) changed_.insert(place, id);
}

void Leader::dispatch() {
  while (!changed_.empty()) {
    const QueueId id = changed_.back();
    deliver(id);
    const Dispatcher& messages = queues_[id].messages;
    while (parameters_.bounded_by(Overflow::drop_head) && messages.next() &&
           std::cmp_greater(messages.waiting(), *parameters_.max_length)) {
      monitor_.overflowed();
      length_->refuse({});
      remove(id, *messages.next(), Command::Kind::drop);
    }
    changed_.pop_back();  // no other queue has changed meanwhile
  }
  while (!blocked_.empty() && has_room(blocked_.front().record)) {
    propose_publish(blocked_.front());
    blocked_.pop_front();
  }
  if (length_ || ordering_) report_use();
}

/// Ordering is the limit while a consumer idles, and more messages wait behind others of their
/// group than are in flight.
void Leader::report_use() {
  std::size_t longest = 0;
  bool held_up = false;
  for (const QueueState& queue : queues_) {
    longest = std::max(longest, queue.messages.waiting() + queue.uncommitted);
    held_up |=
        !queue.consumers.empty() && queue.messages.waiting() > queue.messages.unacknowledged();
  }
  if (ordering_) ordering_->set_in_use(held_up ? 1 : 0);
  if (!length_) return;
  length_->set_in_use(
      std::min(static_cast<double>(longest), static_cast<double>(*parameters_.max_length)));
  length_->set_waiting(static_cast<double>(blocked_.size()));
}

/// A poll gets as much as there is at once, and is over then.
void Leader::deliver(QueueId id) {
  QueueState& queue = queues_[id];
  const bool polled = parameters_.delivery == Mode::pull;
  while (queue.messages.next() && !queue.consumers.empty()) {
    const SessionId consumer = queue.consumers.front();
    queue.consumers.pop_front();
    Session& session = sessions_.at(consumer);
    do {
      const Offset offset = *queue.messages.next();
      const RecordId record = queue.messages.find(offset)->record;
      hide(id, offset, consumer, parameters_.visibility_timeout);
      session.socket->send({Frame::Kind::deliver, record, offset}, monitor_.record(record).size);
      --session.credit;
    } while (polled && session.credit > 0 && queue.messages.next());
    if (polled) session.credit = 0;
    if (session.credit > 0) queue.consumers.push_back(consumer);
  }
}

/// A poller's acknowledgement counts even after the visibility timeout; other answers only from
/// the holder.
void Leader::settle(SessionId from, QueueId queue, const Frame& frame) {
  Dispatcher& messages = queues_[queue].messages;
  const Offset offset = frame.number;
  const Dispatcher::Message* const message = messages.find(offset);
  if (message == nullptr || message->record != frame.record) return;
  if (frame.kind == Frame::Kind::ack) return remove(queue, offset, Command::Kind::settle);
  if (message->holder != from) return;
  if (frame.kind == Frame::Kind::nack) return fail(queue, offset, Redelivery::requeue);
  if (frame.kind == Frame::Kind::reject) return remove(queue, offset, Command::Kind::dead_letter);
  messages.make_ready(offset);
  mark_changed(queue);
}

void Leader::fail(QueueId queue, Offset offset, Redelivery why) {
  Dispatcher& messages = queues_[queue].messages;
  Dispatcher::Message& message = *messages.find(offset);
  if (++message.failures == parameters_.max_deliveries) {
    if (why == Redelivery::requeue) monitor_.nacked_too_often();
    return remove(queue, offset, Command::Kind::dead_letter);
  }
  context_.emit(requeued);
  if (message.failures == deliveries_of_poison) context_.emit(poison_requeued);
  monitor_.returned(queue, message.record, why);
  propose({Command::Kind::fail, message.record, queue, offset});
  if (why == Redelivery::requeue && parameters_.redelivery_delay > Duration::zero()) {
    const double delay =
        std::ldexp(seconds(parameters_.redelivery_delay), static_cast<int>(message.failures - 1));
    return hide(queue, offset, 0,
                from_seconds(std::min(delay, seconds(parameters_.max_redelivery_delay))));
  }
  messages.make_ready(offset);
  mark_changed(queue);
}

/// A dead letter is published before its original is removed, so a failover cannot lose it.
void Leader::remove(QueueId queue, Offset offset, Command::Kind why) {
  Dispatcher& messages = queues_[queue].messages;
  const RecordId record = messages.find(offset)->record;
  messages.remove(offset);
  mark_changed(queue);
  if (why != Command::Kind::settle) {
    if (const auto letter = monitor_.make_dead_letter(record)) {
      propose_publish({Command::Kind::publish, *letter});
    }
  }
  propose({why, record, queue, offset});
}

void Leader::hide(QueueId queue, Offset offset, SessionId holder, Duration span) {
  const Time due = context_.elapsed() + span;
  queues_[queue].messages.hide(offset, holder, due);
  if (due >= next_timer_) return;
  next_timer_ = due;
  timer_set_.notify();
}

Task<> Leader::expire_timers() {
  for (;;) {
    std::optional<Duration> left;
    if (next_timer_ != never) left = next_timer_ - context_.elapsed();
    co_await timer_set_.wait(left);
    next_timer_ = never;
    for (QueueId id = 0; id < queues_.size(); ++id) {
      Dispatcher& messages = queues_[id].messages;
      while (messages.next_due().first <= context_.elapsed()) {
        const Offset offset = messages.next_due().second;
        mark_changed(id);
        const SessionId holder = messages.find(offset)->holder;
        if (holder == 0) {
          messages.make_ready(offset);
        } else if (parameters_.delivery == Mode::push) {
          context_.emit(channel_timed_out);
          sessions_.at(holder).socket->close();
          end_session(holder, Redelivery::visibility_timeout);
        } else {
          if (!sessions_.contains(holder)) context_.emit(orphans_hidden);
          fail(id, offset, Redelivery::visibility_timeout);
        }
      }
      next_timer_ = std::min(next_timer_, messages.next_due().first);
    }
    dispatch();
  }
}

}  // namespace faultline::queue
