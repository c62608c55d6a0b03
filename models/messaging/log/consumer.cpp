#include "models/messaging/log/consumer.hpp"

#include <deque>

#include "models/messaging/log/consumer_load.hpp"
#include "models/messaging/log/groups.hpp"
#include "models/messaging/log/metrics.hpp"
#include "models/messaging/log/reader.hpp"
#include "models/messaging/log/transactional_producer.hpp"

namespace faultline::commit_log {
namespace {

using messaging::Delivery;
using messaging::Redelivery;

constexpr ResourceKind consumer_threads{"concurrency", "consumer pool", resources::pool,
                                        "concurrency"};

class Member {
 public:
  Member(const messaging::Subscription& subscription, const ConsumerSettings& settings,
         std::uint32_t number, ConsumerLoad& load)
      : subscription_(subscription),
        context_(subscription.context),
        settings_(settings),
        monitor_(LogMonitor::of(subscription.broker)),
        group_(subscription.group.id()),
        id_(MemberId{context_.number()} << 46U | MemberId{number} << 32U |
            ++context_.endpoint().world().connections),
        client_(context_.endpoint(), subscription.broker),
        reader_(context_, subscription.broker, settings.isolation == Isolation::read_committed),
        thread_(load),
        commit_ended_(context_.endpoint()) {
    if (settings.transactional)
      transaction_.emplace(context_.endpoint(), subscription.broker, group_, id_);
  }

  void start() {
    context_.spawn(run());
    context_.spawn(send_heartbeats());
  }
  void close() {
    closing_ = true;
    reader_.wake();
  }
  /// Handles the end of its process.
  void die() {
    if (now() == Time{}) monitor_.replicated().groups[group_].members.erase(id_);
    if (!owned_.empty()) monitor_.interrupt(group_, id_, Redelivery::uncommitted);
    for (const auto& [partition, own] : owned_) monitor_.release(group_, partition, id_);
  }
  std::span<const Delivery> unprocessed() const { return std::span(polled_).subspan(next_); }

 private:
  struct Owned {
    Offset position = 0;  ///< after the last record processed
    Offset committed = 0;
    std::optional<Time> blocked_until{};
  };

  Time now() const { return context_.elapsed(); }
  bool acks_early() const { return subscription_.ack == messaging::Ack::early; }
  Duration timeout() const {
    return std::min(client_.parameters().producer.request_timeout, settings_.session_timeout) +
           settings_.heartbeat;
  }
  template <class Message>
  Message request() const {
    Message message;
    message.group = group_;
    message.member = id_;
    return message;
  }
  std::vector<PartitionId> partitions() const {
    std::vector<PartitionId> all;
    all.reserve(owned_.size());
    for (const auto& [partition, own] : owned_) all.push_back(partition);
    return all;
  }

  Task<> run() {
    if (now() == Time{}) co_await join_from_the_start();
    while (!closing_) {
      polled_at_ = now();
      if (lost_ || assignment_ || (must_join_ && !joining_)) {
        co_await rebalance();
        continue;
      }
      if (blocked_ > 0) unblock();
      next_ = 0;
      polled_.clear();
      polled_ = co_await reader_.fetch(settings_.max_poll_records, max_wait());
      polled_at_ = now();
      if (acks_early() && !polled_.empty()) co_await commit_before_processing();
      if (!polled_.empty()) {
        thread_.set_busy(true);
        co_await process();
      }
      thread_.set_busy(false);
      if (transaction_ && transaction_->has_failed()) lost_ = true;
      if (lost_ || !dirty_ || committing_ || now() < commit_due_) continue;
      if (transaction_ || settings_.commit_interval == Duration::zero()) {
        co_await commit();
      } else {
        context_.spawn(commit_once());
      }
    }
    co_await commit();
    give_up(partitions());
    co_await leave();
  }

  Duration max_wait() const {
    const Duration usual = std::min(Fetch::max_wait, settings_.max_poll_interval / 2);
    return dirty_ && !committing_ ? std::clamp(commit_due_ - now(), Duration::zero(), usual)
                                  : usual;
  }

  // ---- processing ----

  Task<> process() {
    messaging::Producer* const transaction = transaction_ ? &*transaction_ : nullptr;
    Owned* own = nullptr;
    LogMonitor::Progress* progress = nullptr;
    for (; next_ < polled_.size() && (!closing_ || acks_early()); ++next_) {
      const Delivery delivery = polled_[next_];
      if (own == nullptr || delivery.partition != polled_[next_ - 1].partition) {
        own = &owned_.at(delivery.partition);
        progress = &monitor_.progress(group_, delivery.partition);
      }
      if (own->blocked_until) continue;
      const bool is_repeat = subscription_.group.settings().deduplicates &&
                             subscription_.group.was_applied(delivery.record);
      bool good = co_await subscription_.handler.handle(delivery, transaction);
      for (std::uint32_t attempt = 1; !good && attempt < settings_.record_attempts; ++attempt) {
        subscription_.group.returned(delivery.record, Redelivery::retry);
        co_await context_.sleep(settings_.record_backoff);
        good = co_await subscription_.handler.handle(delivery, transaction);
      }
      if (!good && settings_.on_failure == OnFailure::block) {
        own->blocked_until = now() + std::chrono::seconds(1);
        ++blocked_;
        subscription_.group.returned(delivery.record, Redelivery::retry);
        context_.emit(partition_blocked);
        reader_.revoke(delivery.partition);
        continue;
      }
      if (!good) subscription_.group.dead_lettered(delivery.record);
      if (good && settings_.effects_in_transaction && !is_repeat)
        transaction_->covers(delivery.record);
      own->position = delivery.offset + 1;
      if (progress->member == id_) progress->position = own->position;
      if (!acks_early() && !std::exchange(dirty_, true) && transaction_) {
        commit_due_ = now() + settings_.commit_interval.value_or(Duration::zero());
      }
    }
  }

  void unblock() {
    for (auto& [partition, own] : owned_) {
      if (!own.blocked_until || *own.blocked_until > now()) continue;
      own.blocked_until.reset();
      --blocked_;
      reader_.assign(partition, own.position);
    }
  }

  // ---- offsets ----

  Offsets uncommitted() const {
    Offsets offsets;
    for (const auto& [partition, own] : owned_) {
      if (own.position != own.committed) offsets.emplace_back(partition, own.position);
    }
    return offsets;
  }

  void note_committed(const Offsets& offsets) {
    for (const auto& [partition, offset] : offsets) {
      if (const auto own = owned_.find(partition); own != owned_.end())
        own->second.committed = offset;
    }
  }

  /// One attempt, beside the processing.
  Task<> commit_once() {
    committing_ = true;
    dirty_ = false;
    commit_due_ = now() + settings_.commit_interval.value_or(Duration::zero());
    auto message = request<CommitOffsets>();
    message.offsets = uncommitted();
    const std::uint32_t round = round_;
    co_await subscription_.handler.flush();
    const Ack ack = co_await client_.ask_coordinator(message, timeout());
    if (ack.accepted()) note_committed(message.offsets);
    if (ack.status == Status::fenced && round == round_) lose();
    dirty_ |= Client::has_failed(ack.status);
    committing_ = false;
    commit_ended_.notify();
  }

  /// Commits all that has been processed, unless the partitions are lost.
  Task<> commit() {
    while (committing_) co_await commit_ended_.wait();
    if (transaction_ && (dirty_ || transaction_->has_failed())) {
      dirty_ = false;
      std::optional<Offsets> offsets;
      if (!lost_ || !settings_.fencing) offsets = uncommitted();
      const bool committed = co_await transaction_->end(offsets);
      if (committed) note_committed(*offsets);
      lost_ |= !committed;
    }
    while (dirty_ && !lost_) co_await commit_once();
  }

  Task<> commit_before_processing() {
    auto message = request<CommitOffsets>();
    for (const Delivery& delivery : polled_) {
      if (message.offsets.empty() || message.offsets.back().first != delivery.partition) {
        message.offsets.emplace_back(delivery.partition, 0);
      }
      message.offsets.back().second = delivery.offset + 1;
    }
    Ack ack;
    while (Client::has_failed(ack.status))
      ack = co_await client_.ask_coordinator(message, timeout());
    if (ack.accepted()) co_return;
    polled_.clear();
    lose();
  }

  // ---- membership ----

  /// A run begins with groups that have been stable for a while.
  Task<> join_from_the_start() {
    Group& group = monitor_.replicated().groups[group_];
    group.settings = &settings_;
    group.members[id_].waits = true;
    co_await context_.sleep(Duration(1));  // until an autoscaler has set the initial size
    const auto self = group.members.find(id_);
    if (self == group.members.end()) co_return;
    if (self->second.waits)
      assign_partitions(group, client_.layout(), subscription_.group.topics());
    for (const PartitionId partition : self->second.assignment) take(partition, 0);
    is_member_ = true;
    must_join_ = false;
  }

  void lose() {
    lost_ = true;
    reader_.wake();
  }

  void take(PartitionId partition, Offset offset) {
    owned_[partition] = {offset, offset};
    reader_.assign(partition, offset);
    thread_.set_partitions(owned_.size());
    monitor_.acquire(group_, partition, id_, context_.number(), offset);
    if (transaction_) transaction_->set_inputs(partitions());
  }

  void give_up(const std::vector<PartitionId>& revoked) {
    for (const PartitionId partition : revoked) {
      if (owned_.extract(partition).mapped().blocked_until) --blocked_;
      reader_.revoke(partition);
      monitor_.release(group_, partition, id_);
      thread_.set_partitions(owned_.size());
    }
    if (transaction_) transaction_->set_inputs(partitions());
  }

  Task<> rebalance() {
    const bool eager = settings_.assignor != Assignor::cooperative_sticky;
    if (lost_ || eager || assignment_) co_await commit();
    if (lost_) {
      if (transaction_) monitor_.interrupt(group_, id_, Redelivery::aborted_transaction);
      give_up(partitions());
      assignment_.reset();
      lost_ = dirty_ = joining_ = false;
      must_join_ = true;
      ++round_;  // the answer to a join in flight is void
    } else if (assignment_) {
      co_await adopt(*std::exchange(assignment_, std::nullopt));
    } else {
      if (eager && !owned_.empty()) context_.emit(partitions_revoked);
      if (eager) give_up(partitions());
      context_.spawn(join());
    }
  }

  Task<> join() {
    must_join_ = false;
    joining_ = true;
    auto message = request<JoinGroup>();
    message.round = ++round_;
    message.owned = partitions();
    message.settings = &settings_;
    while (!closing_) {
      Assignment reply = co_await client_.ask_coordinator(message, timeout());
      if (message.round != round_) co_return;
      if (reply.status == Status::fenced) co_return lose();
      if (!reply.accepted()) continue;
      is_member_ = true;
      assignment_ = std::move(reply.partitions);
      co_return reader_.wake();
    }
  }

  Task<> adopt(std::vector<PartitionId> assignment) {
    std::ranges::sort(assignment);
    std::vector<PartitionId> revoked;
    auto message = request<FetchOffsets>();
    std::ranges::set_difference(partitions(), assignment, std::back_inserter(revoked));
    std::ranges::set_difference(assignment, partitions(), std::back_inserter(message.partitions));
    give_up(revoked);
    joining_ = false;
    must_join_ = !revoked.empty();
    if (message.partitions.empty()) co_return;
    OffsetsReply reply;
    while (Client::has_failed(reply.status))
      reply = co_await client_.ask_coordinator(message, timeout());
    if (!reply.accepted()) co_return lose();
    for (const auto& [partition, offset] : reply.offsets) take(partition, offset);
  }

  Task<> leave() {
    is_member_ = false;
    const auto message = request<LeaveGroup>();
    Ack ack;
    while (!ack.accepted() && !is_member_)
      ack = co_await client_.ask_coordinator(message, timeout());
  }

  Task<> send_heartbeats() {
    const auto message = request<Heartbeat>();
    for (Ack ack{Status::ok};;) {
      if (!Client::has_failed(ack.status)) co_await context_.sleep(settings_.heartbeat);
      ack.status = Status::ok;
      if (!is_member_) continue;
      if (now() - polled_at_ > settings_.max_poll_interval) {
        context_.emit(consumer_evicted);
        monitor_.interrupt(group_, id_, Redelivery::max_poll_interval);
        lose();
        co_await leave();
        continue;
      }
      const std::uint32_t round = round_;
      const bool was_joining = joining_;
      ack = co_await client_.ask_coordinator(message, timeout());
      if (was_joining || round != round_) continue;
      if (ack.status == Status::fenced) {
        is_member_ = false;
        lose();
      } else if (ack.status == Status::rebalancing) {
        must_join_ = true;
        reader_.wake();
      }
    }
  }

  messaging::Subscription subscription_;
  Context& context_;
  const ConsumerSettings& settings_;
  LogMonitor& monitor_;
  GroupId group_;
  MemberId id_;
  Client client_;
  PartitionReader reader_;
  std::optional<TransactionalProducer> transaction_;
  ConsumerLoad::Thread thread_;

  std::map<PartitionId, Owned> owned_;
  std::size_t blocked_ = 0;
  std::vector<Delivery> polled_;
  std::size_t next_ = 0;  ///< This is an index into polled_.
  Time polled_at_{};

  bool dirty_ = false;  ///< there is something to commit
  bool committing_ = false;
  Time commit_due_{};
  messaging::Signal commit_ended_;

  std::uint32_t round_ = 0;
  bool is_member_ = false;
  bool must_join_ = true;
  bool joining_ = false;  ///< until it has adopted its assignment
  std::optional<std::vector<PartitionId>> assignment_;
  bool lost_ = false;  ///< It lost its partitions, or its work since the last commit.
  bool closing_ = false;
};

class Members final : public messaging::Consumer {
 public:
  Members(const messaging::Subscription& subscription, const ConsumerSettings& settings)
      : Consumer(subscription.group),
        load_(subscription.context.endpoint(), subscription.group, consumer_threads,
              subscription.concurrency) {
    for (std::uint32_t i = 0; i < subscription.concurrency; ++i)
      members_.emplace_back(subscription, settings, i, load_);
  }
  ~Members() override {
    for (Member& member : members_) member.die();
  }

  void start() override {
    for (Member& member : members_) member.start();
  }
  void close() override {
    for (Member& member : members_) member.close();
  }
  void for_each_buffered(const messaging::RecordVisitor& visit) const override {
    for (const Member& member : members_) {
      for (const Delivery& delivery : member.unprocessed()) visit(delivery.record);
    }
  }

 private:
  ConsumerLoad load_;
  std::deque<Member> members_;
};

}  // namespace

std::unique_ptr<messaging::Consumer> make_consumer(const messaging::Subscription& subscription,
                                                   const ConsumerSettings& settings) {
  return std::make_unique<Members>(subscription, settings);
}

}  // namespace faultline::commit_log
