// The monitor of a job. To what every consumer group has it adds the two sides of a job's bargain:
// how fresh its results are, and how much core time it holds.
#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "models/messaging/log/reader.hpp"
#include "models/streaming/job/sink.hpp"

namespace faultline::streaming {

struct Lease {
  std::uint32_t holder = 0;  ///< the coordinator's number
  std::uint32_t term = 0;
  Time expires{std::chrono::seconds(1)};  ///< node 0 has a head start
};

inline constexpr Reason silent_node{Reason::Role::change, "{service} gave up on a silent node",
                                    "heartbeat_timeout", "x0.25"};
inline constexpr EventKind node_timed_out = EventKind{"node timed out"}.with(silent_node);

/// What the metadata store has of every job (job_node.hpp).
struct MetadataStore {
  Lease lease;
  /// The results of the input that the job will not read again, as far as they may be uncommitted.
  Transactions transactions;
};

/// The integral over time of a count, such as that of busy threads.
class TimeIntegral {
 public:
  void change(Time now, int by) {
    total_ = total(now);
    since_ = now;
    count_ += by;
  }
  Duration total(Time now) const { return total_ + count_ * (now - since_); }
  /// In nanoseconds, since the last call.
  std::uint64_t take(Time now) {
    return static_cast<std::uint64_t>((total(now) - std::exchange(taken_, total(now))).count());
  }

 private:
  int count_ = 0;
  Time since_{};
  Duration total_{0};
  Duration taken_{0};
};

/// group_metrics(), freshness and core time.
Figures job_metrics(bool reads_periodically);

class JobMonitor : public messaging::GroupMonitor {
 public:
  using GroupMonitor::GroupMonitor;

  /// It lives here because the monitor outlives all nodes.
  virtual MetadataStore& store() = 0;

  /// Returns the partitions of the topics that the job reads.
  const std::vector<std::uint32_t>& partitions() const { return partitions_; }
  commit_log::GroupOffsets offsets() const { return commit_log::GroupOffsets(*this); }

  /// Readers of the sink can see these now.
  void visible(std::span<const Output> outputs);
  /// The job holds so many cores more, or fewer.
  void hold_cores(int change) { cores_.change(now(), change); }
  /// Emits what has added up over time.
  virtual void report_times();

  void connect() override;
  void sample() override;
  MonitorReport finish() override;

 protected:
  std::string_view performance() const override;
  const EventKind* latency_of_effects() const override;
  std::string_view latency_metric() const override { return "freshness_p99"; }

 private:
  std::vector<std::uint32_t> partitions_;
  TimeIntegral cores_;
  bool has_results_ = false;
};

}  // namespace faultline::streaming
