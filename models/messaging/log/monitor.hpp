// The monitor of a log. It reads the brokers' disks and the metadata, and is told how far each
// group is and what each transaction holds.
#pragma once

#include "models/messaging/log/cluster.hpp"
#include "models/messaging/records/group_monitor.hpp"

namespace faultline::commit_log {

class LogMonitor final : public messaging::BrokerMonitor, public SampledParts {
 public:
  /// A time in which a partition has no consumer.
  struct Stall {
    Duration length{0};
    std::optional<messaging::Redelivery> why{};  ///< none: a rebalance took it from its owner
  };
  /// A group's progress in one partition.
  struct Progress {
    Offset position = 0;  ///< after the last record processed
    Offset committed = 0;
    std::optional<std::uint32_t> owner;
    MemberId member = 0;  ///< This identifies the owner, or is 0.
    Time unowned_since = never;
    Time stalled_since = never;                      ///< earlier, if the owner fell silent
    std::optional<messaging::Redelivery> lost_by{};  ///< why the last owner has lost it
    Stall longest_stall{};
  };
  struct OpenTransaction {
    GroupId group = 0;
    std::vector<RecordId> inputs;  ///< The transaction is their only effect.
    std::vector<RecordId> outputs;
  };

  LogMonitor(const Service& service, const Parameters& parameters);
  static LogMonitor& of(const Upstream& log) { return static_cast<LogMonitor&>(*log.monitor); }

  const Layout& layout() const { return layout_; }
  ReplicatedState& replicated() const;
  Progress& progress(GroupId group, PartitionId partition) const;
  /// The member reads the partition from `offset` on.
  void acquire(GroupId group, PartitionId partition, MemberId member, std::uint32_t node,
               Offset offset);
  /// It does no more. Nothing happens unless it is the owner.
  void release(GroupId group, PartitionId partition, MemberId member);
  /// The member loses its partitions without a commit, and has not worked on them `since`. The
  /// first reason counts.
  void interrupt(GroupId group, MemberId member, messaging::Redelivery why, Time since = never);
  /// A leader appends to an empty log. Samples pass over a partition until then.
  void first_append(PartitionId partition) { written_.insert(partition); }
  /// A produce request has waited that long for in-sync followers, and none was dropped meanwhile.
  void committed(PartitionId partition, Duration wait);
  /// Whether the partition's latest commit took far longer than its fastest.
  bool commits_slowly(PartitionId partition) const;
  /// Any wait of a produce request for them, whatever ended it.
  void waited_for_followers(Duration wait) { follower_wait_ = std::max(follower_wait_, wait); }
  void produce_request_timed_out();
  void session_expired(BrokerId broker);
  /// A producer has the acknowledgement of a broker that did not wait for followers.
  void acknowledged_alone(BrokerId broker, PartitionId partition);
  void elected_uncleanly() { has_elected_uncleanly_ = true; }
  void batch_retried_again() { has_repeated_retries_ = true; }
  /// A producer has chosen a partition by round robin.
  void record_spread() { has_spread_records_ = true; }
  OpenTransaction& transaction(ProducerId producer) { return transactions_[producer]; }
  void end_transaction(ProducerId producer, bool committed);

  messaging::Semantics claims() const override;
  void for_each_stored(const messaging::RecordVisitor& visit) const override;
  void for_each_pending(const messaging::GroupMonitor& group,
                        const messaging::RecordVisitor& visit) const override;
  std::vector<messaging::PartitionLag> lag(const messaging::GroupMonitor& group,
                                           std::size_t max_count) const override;
  messaging::PartitionLag total_lag(const messaging::GroupMonitor& group) const override;
  Gauges gauges_of(const messaging::GroupMonitor& group) const override;

  std::string_view dead_letter_caveat() const override;

  void sample() override;
  Gauges gauges() const override;
  std::vector<ServicePart> parts() const override;
  void update_parts(std::vector<ServicePart>& sampled) override;
  MonitorReport finish() override;

 private:
  /// What follows from the metadata and from which brokers serve.
  struct ClusterHealth {
    Shared<Metadata> metadata;
    std::vector<bool> serving;  ///< by broker
    std::vector<PartitionId> offline;
    std::uint64_t under_replicated = 0;
  };

  struct CommitWaits {
    Duration shortest = Duration::max();
    Duration latest{0};
  };

  /// Goes through the partitions only after a change.
  const ClusterHealth& health() const;
  bool serves(BrokerId broker) const;
  /// Without its name.
  messaging::PartitionLag lag_in(GroupId group, PartitionId partition) const;
  void measure(PartitionId partition, ServicePart& part) const;
  template <class Visitor>
  void for_each_written(const messaging::GroupMonitor& group, Visitor visit) const {
    for (const messaging::TopicId topic : group.topics()) {
      std::for_each(written_.lower_bound(layout_.first(topic)),
                    written_.lower_bound(layout_.first(topic) + layout_.count(topic)), visit);
    }
  }
  const PartitionState& state(PartitionId partition) const;
  bool is_online(PartitionId partition) const;
  /// Null if the broker has lost its disk.
  const PartitionLog* log_on(BrokerId broker, PartitionId partition) const;
  /// The leader's log; while the partition is offline, the longest that may become the leader's.
  const PartitionLog* log(PartitionId partition) const;
  void visit_from(PartitionId partition, Offset offset,
                  const messaging::RecordVisitor& visit) const;
  std::vector<PartitionId> partitions(const messaging::GroupMonitor& group) const;
  std::string cause_of_wait(Duration longest) const override;
  std::string cause_of_loss() const override;
  void report_producer_caveats(MonitorReport& report) const;
  void report_offline(MonitorReport& report) const;
  void report_hot_partition(MonitorReport& report, messaging::TopicId topic) const;
  void report_pauses(MonitorReport& report, GroupId id, const Group& group) const;
  void report_idle_consumers(MonitorReport& report) const;

  const Parameters& parameters_;
  const Layout& layout_;
  mutable std::vector<std::vector<Progress>> progress_;  ///< by group and partition
  std::map<ProducerId, OpenTransaction> transactions_;
  std::set<GroupId> overtaken_;    ///< by retention
  Duration interval_{0};           ///< between samples
  std::vector<Duration> offline_;  ///< It has each partition's longest time offline.
  std::map<PartitionId, Duration> offline_now_;
  std::vector<CommitWaits> commit_waits_;  ///< by partition
  std::set<PartitionId> written_;
  mutable ClusterHealth health_;
  Time sampled_{};
  Duration follower_wait_{0};                  ///< the longest
  std::set<BrokerId> paused_at_expiry_;        ///< They were paused when their session expired.
  bool has_acknowledged_after_pause_ = false;  ///< A deposed leader acknowledged a write.
  bool has_elected_uncleanly_ = false;
  bool has_timed_out_ = false;  ///< Whether a produce request has timed out.
  bool has_repeated_retries_ = false;
  bool has_spread_records_ = false;
};

}  // namespace faultline::commit_log
