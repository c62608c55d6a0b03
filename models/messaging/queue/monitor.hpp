// The monitor of a message queue. It also has the bindings, which are configuration: a queue for
// each consuming service, and one for each topic that none consumes.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "models/messaging/queue/parameters.hpp"
#include "models/messaging/queue/store.hpp"
#include "models/messaging/records/group_monitor.hpp"

namespace faultline::queue {

class Leader;

/// In a FIFO queue. Records without a key are one group.
inline Key message_group(const messaging::Record& record) {
  return record.keyed ? record.key : ~Key{0};
}

class QueueMonitor final : public messaging::BrokerMonitor {
 public:
  QueueMonitor(const Service& service, const Parameters& parameters)
      : BrokerMonitor(service), parameters_(parameters) {}
  static QueueMonitor& of(const Context& context) {
    return static_cast<QueueMonitor&>(*context.service().monitor);
  }

  /// When the first node starts. The queue of a group has the group's id.
  void declare_queues();
  std::size_t queue_count() const { return names_.size(); }
  /// Calls `visit` with each queue that is bound to the record.
  template <class Visit>
  void route(RecordId id, Visit visit) const {
    const messaging::Record& routed = record(id);
    for (const QueueId queue : bound_[routed.topic]) {
      if (queue >= groups().size() || groups()[queue]->wants(routed)) visit(queue);
    }
  }
  /// A copy of the record for the dead letter topic, unless there is none or it comes from there.
  std::optional<RecordId> make_dead_letter(RecordId id);
  /// Delivery::partition of a record.
  std::uint32_t ordered_stream(RecordId id);

  void took_office(std::uint32_t node, std::shared_ptr<const Store> store);
  /// A queue at its max_length has dropped, rejected or blocked a message.
  void overflowed() { overflowed_ = true; }
  void nacked_too_often() { nacked_too_often_ = true; }
  /// The queue's consumers may get the record again.
  void returned(QueueId queue, RecordId id, messaging::Redelivery why) {
    if (queue < groups().size()) groups()[queue]->returned(id, why);
  }
  /// Whether a message waits for a consumer to take it.
  bool has_ready(QueueId queue) const;
  /// The messages that wait in the queue, and the publishes that are blocked.
  std::uint64_t backlog(QueueId queue) const;
  /// A replica has executed a command that takes a message out of its queue.
  void left_queue(const Command& command);

  messaging::Semantics claims() const override;
  void for_each_stored(const messaging::RecordVisitor& visit) const override;
  void for_each_pending(const messaging::GroupMonitor& group,
                        const messaging::RecordVisitor& visit) const override;
  std::vector<messaging::PartitionLag> lag(const messaging::GroupMonitor& group,
                                           std::size_t max_count) const override;
  messaging::PartitionLag total_lag(const messaging::GroupMonitor& group) const override;
  std::string_view dead_letter_caveat() const override;
  Gauges gauges() const override;
  std::vector<ServicePart> parts() const override;
  MonitorReport finish() override;

 private:
  struct Depth {
    std::uint64_t ready = 0;
    std::uint64_t unacknowledged = 0;
  };

  bool has_dead_letter(RecordId id) const;
  const Leader* leader() const;
  Depth depth(QueueId queue) const;
  void for_each_in(QueueId first, QueueId end, const messaging::RecordVisitor& visit) const;

  const Parameters& parameters_;
  std::vector<std::string> names_;           ///< by queue
  std::vector<std::vector<QueueId>> bound_;  ///< by topic
  FlatMap<Key, std::uint32_t> streams_;      ///< by message group
  bool overflowed_ = false;
  bool nacked_too_often_ = false;
  std::uint32_t leader_node_ = 0;
  std::shared_ptr<const Store> store_;  ///< It is the latest leader's, even if that has died.
};

}  // namespace faultline::queue
