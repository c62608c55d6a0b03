// The monitor of a service that consumes from its first upstream, a broker. The service is one
// consumer group. The monitor measures its lag and latency, and checks each delivery as it happens.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "models/messaging/records/broker_monitor.hpp"
#include "models/messaging/records/checks.hpp"
#include "models/messaging/records/lag_history.hpp"
#include "models/messaging/records/redelivery.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/model/sampled_parts.hpp"

namespace faultline::messaging {

class Consumer;

class GroupMonitor : public Monitor, public SampledParts {
 public:
  struct Settings {
    std::optional<std::string> topics;  ///< as for find_topics()
    Semantics claims;                   ///< These are the claims of the consumer alone.
    bool deduplicates = false;          ///< also what the broker has stored twice
    /// Its effects are its output records, which take effect when the broker commits their
    /// transaction. The broker then calls applied().
    bool effects_in_transaction = false;
    bool reads_periodically = false;  ///< Its lag is then no finding.
    /// A record takes effect only after this much more input, so the last ones never do.
    Duration awaits_input{0};
    /// Which records of its topics are meant for it; all by default.
    std::function<bool(const Record&)> wants{};
  };

  GroupMonitor(const Service& service, Settings settings)
      : Monitor(service), settings_(std::move(settings)) {}
  static GroupMonitor& of(const Context& context) {
    return static_cast<GroupMonitor&>(*context.service().monitor);
  }

  /// The groups of all brokers of a run.
  static std::vector<GroupMonitor*>& all_in(World& world) {
    return world.shared_state<std::vector<GroupMonitor*>>("consumer groups");
  }

  const Settings& settings() const { return settings_; }
  BrokerMonitor& broker() const { return *broker_; }
  /// Its position among the broker's groups.
  std::uint32_t id() const { return id_; }
  const std::vector<TopicId>& topics() const { return topics_; }
  bool wants(const Record& record) const;
  /// Returns the consumers of the running nodes.
  const std::vector<Consumer*>& consumers() const { return consumers_; }

  /// The application begins to process a record.
  void delivered(Delivery delivery);
  /// Records why the record may be redelivered. The first reason since its last delivery counts.
  void returned(RecordId id, Redelivery why);
  /// Like returned(), for all that the partition has delivered so far. The latest reason counts.
  void rewound(std::uint32_t partition, Redelivery why) { replay(partition).why = why; }
  /// It has finished, successfully.
  void processed(Delivery delivery);
  /// The record's effect has become permanent.
  void applied(RecordId id);
  bool was_applied(RecordId id) const { return has(id, Mark::applied); }
  /// At the end of the run the group has it in durable state, so it is not lost.
  void held(RecordId id) { set(id, Mark::pending); }
  /// The group has given it up, and says so.
  void dead_lettered(RecordId id);
  /// A new record at `target` for the input `id`, which repeats any made for that input before.
  RecordId create_output(RecordId id, BrokerMonitor& target, TopicId topic);
  /// Visits the records that have had no effect yet, and will still reach the group.
  void for_each_waiting(const RecordVisitor& visit);

  void connect() override;
  void sample() override;
  Gauges gauges() const override;
  std::vector<ServicePart> parts() const override;
  void update_parts(std::vector<ServicePart>& sampled) override;
  MonitorReport finish() override;

 protected:
  /// How a group that has lost and repeated nothing performs, as a finding has it after its name.
  virtual std::string_view performance() const;
  virtual std::string_view latency_metric() const { return "end_to_end_p99"; }
  /// The latency that ends when a record has taken effect; null if it has none.
  virtual const EventKind* latency_of_effects() const { return nullptr; }
  /// Whether it has left out records on purpose.
  virtual bool has_given_up_records() const { return dead_letters_ > 0; }

 private:
  friend class Consumer;
  /// `read` marks one record. The other marks are shared by all records with the same content.
  enum class Mark : std::uint8_t { read, delivered, processed, applied, dead, pending };

  struct Return {
    Redelivery why = Redelivery::published_twice;
    bool delivered = true;  ///< It was delivered since the reason was given.
  };
  struct Replay {
    std::uint64_t end = 0;  ///< after the highest offset delivered
    std::optional<Redelivery> why{};
  };
  using CountsByReason = std::array<std::uint64_t, redelivery_count>;

  Replay& replay(std::uint32_t partition) {
    if (replays_.size() <= partition) replays_.resize(partition + 1U);
    return replays_[partition];
  }
  RecordId marked(RecordId id, Mark mark) const {
    return mark == Mark::read ? id : broker_->original(id);
  }
  bool has(RecordId id, Mark mark) const {
    id = marked(id, mark);
    return id < marks_.size() && (marks_[id] >> static_cast<unsigned>(mark) & 1U) != 0;
  }
  /// Returns whether it had the mark already.
  [[gnu::always_inline]] bool set(RecordId id, Mark mark) {
    id = marked(id, mark);
    if (marks_.size() <= id) grow_marks();
    const unsigned bit = 1U << static_cast<unsigned>(mark);
    return (std::exchange(marks_[id], static_cast<std::uint8_t>(marks_[id] | bit)) & bit) != 0;
  }
  void grow_marks();
  void mark_pending();
  void check_partition_order(Delivery delivery, const Record& record);
  void check_key_order(Delivery delivery, const Record& record);
  LagHistory::Sample total_lag() const;
  std::vector<ServicePart> partitions(std::size_t max_count) const;
  /// Returns when the last record for the group was published.
  Time check_outcomes(MonitorReport& report, CheckResult& lost, CheckResult& aborted);
  void add_unfinished(MonitorReport& report, Time last_published) const;
  void add_redelivery_finding(MonitorReport& report) const;
  void add_delivery_finding(MonitorReport& report, Semantics claimed, Semantics measured,
                            std::uint64_t waiting) const;
  void add_backlog(MonitorReport& report, Time last_published) const;

  Settings settings_;
  BrokerMonitor* broker_ = nullptr;
  std::uint32_t id_ = 0;
  std::vector<TopicId> topics_;
  std::vector<Consumer*> consumers_;
  std::vector<std::uint8_t> marks_;          ///< by record
  std::vector<std::uint64_t> next_offsets_;  ///< by partition: after the highest one processed
  FlatMap<std::uint64_t, RecordId> newest_;  ///< processed, by a hash of producer, topic and key
  /// By the broker of the output, then by input: the first output, from 1.
  std::map<const BrokerMonitor*, std::vector<RecordId>> outputs_;
  LagHistory lags_;
  std::vector<Return> returns_;       ///< by record
  std::vector<Replay> replays_;       ///< by partition
  bool has_many_partitions_ = false;  ///< they fill the time series
  std::uint64_t deliveries_ = 0;
  CountsByReason redeliveries_{};
  CountsByReason duplicate_effects_{};
  std::uint64_t dead_letters_ = 0;
  CheckResult duplicates_ = check_named(no_duplicates);
  CheckResult partition_order_ = check_named(partition_order);
  CheckResult key_order_ = check_named(key_order);
  CheckResult exactly_once_ = check_named(exactly_once);
  mutable std::uint64_t unreported_records_ = 0;  ///< processed, and not yet in the metrics
  mutable Bytes unreported_bytes_ = 0;
};

}  // namespace faultline::messaging
