// The driver of a batch job: it starts runs, gives their tasks to the nodes, and commits results.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <vector>

#include "models/streaming/batch_job/monitor.hpp"

namespace faultline::batch_job {

using Deliveries = std::vector<messaging::Delivery>;
/// Has the driver's term in its upper half, so it ascends through all drivers.
using AttemptId = std::uint64_t;

/// The input of a task: offsets of one partition, without `end`.
struct InputSplit {
  std::uint32_t partition = 0;
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
};

/// All that a node is to run; it kills the rest. It is sent with each change and at each tick, so
/// any may be lost.
struct Assignment {
  static constexpr std::string_view name = "task assignment";
  using Reply = void;
  Bytes bytes() const { return 16 + 32 * attempts.size(); }

  AttemptId version;
  bool running;
  std::map<AttemptId, InputSplit> attempts{};
};

/// The output stays in shared storage; this only names it.
struct TaskFinished {
  static constexpr std::string_view name = "task finished";
  static Bytes bytes() { return 24; }
  using Reply = void;

  AttemptId attempt;
  std::shared_ptr<const Deliveries> records;
};

/// Cuts the ranges into about `min_tasks` of equal size, and leaves out the empty ones.
std::vector<InputSplit> split_input(const std::vector<InputSplit>& ranges, std::uint32_t min_tasks);

class Scheduler {
 public:
  Scheduler(streaming::JobNode& node, const Parameters& parameters);

  void members_changed();
  void finished(EndpointId from, const TaskFinished& message);

 private:
  struct JobTask {
    InputSplit split;
    std::map<AttemptId, EndpointId> attempts{};   ///< that are running
    std::shared_ptr<const Deliveries> records{};  ///< null until it has finished
  };
  struct Attempt {
    std::size_t task = 0;
    Time began{};
  };
  struct Executor {
    streaming::Member member;
    std::map<AttemptId, Attempt> attempts{};
  };

  Task<> run_periodically();
  Task<> repeat_assignments();
  Task<std::vector<InputSplit>> find_input();
  Task<> run_tasks();
  void store_progress(Time began);
  void store_offsets();
  Task<> commit();

  /// Returns false if no node but `avoided` has a free slot.
  bool launch(std::size_t task, std::optional<EndpointId> avoided = std::nullopt);
  void launch_backups();
  void assign(EndpointId node);
  void assign_all();

  streaming::JobNode& node_;
  Context& context_;
  const Parameters& parameters_;
  BatchMonitor& monitor_;
  AttemptId last_id_;
  std::map<EndpointId, Executor> executors_;

  // These members describe the current run of the job.
  bool running_ = false;
  std::vector<JobTask> tasks_;
  std::deque<std::size_t> waiting_;
  std::vector<Duration> durations_;  ///< The finished tasks took so long.

  messaging::Signal changed_;
  TaskScope scope_;
};

}  // namespace faultline::batch_job
