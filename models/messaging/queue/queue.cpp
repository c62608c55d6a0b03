#include "models/messaging/queue/queue.hpp"

#include "models/messaging/queue/metrics.hpp"
#include "models/messaging/queue/publisher.hpp"

namespace faultline::queue {

std::unique_ptr<Monitor> Queue::monitor(const Parameters& parameters, const Service& service) {
  return std::make_unique<QueueMonitor>(service, parameters);
}

std::unique_ptr<Driver> Queue::driver(const Parameters&, Endpoint& client, const Upstream& broker) {
  return std::make_unique<Publisher>(client, broker);
}

Queue::Queue(Context& context, const Parameters& parameters, Durable& durable)
    : Raft(context, parameters.raft, durable),
      settings_(parameters),
      state_(durable),
      monitor_(QueueMonitor::of(context)),
      elected_(context.endpoint()) {}

void Queue::start() {
  monitor_.declare_queues();
  store_ = std::make_shared<Store>(monitor_.queue_count());
  Raft::start();
  // A single replica has no peer to catch up with, so after losing its data it starts empty.
  if (settings_.replicas == 1) state_.disk->complete.set(true);
}

/// Clients use the driver.
Task<Response> Queue::serve(Request) { co_return refused(Error::unavailable); }

void Queue::hang_up() {
  if (office_) office_->close_connections();
}

Task<Opened> Queue::on(EndpointId, Open open) {
  const auto accepts = [&] { return office_ && current_term() > open.after; };
  if (!accepts()) co_await elected_.wait(Open::held_for);
  if (!accepts()) co_return Opened();
  co_return Opened(office_->accept(open.address), current_term());
}

void Queue::take_office() {
  office_ =
      std::make_unique<Leader>(context_, settings_, *store_, [this](raft::RecordRef commands) {
        raft::Entry entry;
        entry.kind = raft::Entry::Kind::record;
        entry.record = std::move(commands);
        append(std::move(entry));
      });
  monitor_.took_office(context_.number(), store_);
  elected_.notify();
}

void Queue::leave_office() {
  hang_up();
  office_.reset();
}

void Queue::restore(const raft::RecordRef& contents) {
  *store_ = static_cast<const Store&>(*contents);
}

void Queue::execute(const raft::RecordRef& entry, Time stamp) {
  for (const Command& command : static_cast<const Commands&>(*entry).all) {
    if (command.kind == Command::Kind::publish) {
      enqueue(command, stamp);
      if (office_) office_->committed(command);
    } else if (command.kind == Command::Kind::fail) {
      store_->count_failure(command.queue, command.number);
    } else {
      store_->remove(command.queue, command.number);
      monitor_.left_queue(command);
      if (office_ && command.kind == Command::Kind::drop) emit(dropped);
    }
  }
  if (office_) office_->dispatch();
}

void Queue::enqueue(const Command& publish, Time stamp) {
  const RecordId record = publish.record;
  const Duration window = settings_.deduplication_window;
  if (window > Duration::zero() && settings_.flaw != Flaw::skips_deduplication &&
      store_->is_duplicate(record, stamp, window)) {
    if (office_) emit(deduplicated);
    return;
  }
  bool routed = false;
  monitor_.route(record, [&](QueueId queue) {
    routed = true;
    const Offset offset = store_->enqueue(queue, record);
    if (office_) office_->enqueued(queue, offset, record);
  });
  if (publish.publisher == 0) monitor_.tell({&record, 1}, Outcome::ok);
  if (routed) return;
  monitor_.removed(record);
  if (office_) emit(unroutable);
}

}  // namespace faultline::queue
