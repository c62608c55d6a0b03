// The coordinator of a stream job: it deploys pipelines, takes checkpoints and restarts the job.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "models/streaming/stream_processor/monitor.hpp"

namespace faultline::stream_processor {

/// One run of the job between two restarts.
struct Attempt {
  std::uint32_t term = 0;
  std::uint32_t number = 0;

  friend auto operator<=>(const Attempt&, const Attempt&) = default;
};

/// A pipeline: where it runs, and what it starts from.
struct Deployed {
  streaming::Member member;
  Snapshot state{};
};
using Plan = std::vector<Deployed>;

/// All that nodes need to know. It is sent with each change and at each tick, so any may be lost.
struct JobStatus {
  static constexpr std::string_view name = "job status";
  static Bytes bytes() { return 48; }
  using Reply = void;

  Attempt attempt;
  std::shared_ptr<const Plan> plan{};  ///< null: nothing is to run
  std::uint64_t triggered = 0;         ///< checkpoints count from 1 in each attempt
  std::uint64_t completed = 0;
  bool stops = false;  ///< sources read nothing after the triggered checkpoint
};

struct CheckpointAck {
  static constexpr std::string_view name = "checkpoint ack";
  static Bytes bytes() { return 32; }
  using Reply = void;

  Attempt attempt;
  std::uint64_t checkpoint;
  std::shared_ptr<const Snapshot> snapshot;
};

class JobManager {
 public:
  JobManager(streaming::JobNode& node, const Parameters& parameters);

  void members_changed();
  void acknowledged(EndpointId from, const CheckpointAck& ack);

 private:
  void restart();
  Task<> run();
  Task<> repeat_status();
  Task<> deploy();
  Task<> take_checkpoint();
  /// At most one for each partition, spread over the nodes.
  std::vector<streaming::Member> usable_slots() const;
  void begin_attempt(std::shared_ptr<const Plan> plan);
  void broadcast();

  streaming::JobNode& node_;
  Context& context_;
  const Parameters& parameters_;
  CheckpointStore& store_;
  JobStatus status_;
  std::map<EndpointId, std::shared_ptr<const Snapshot>> acks_;  ///< null while one is missing
  std::size_t missing_acks_ = 0;
  messaging::Signal changed_;
  TaskScope tasks_;
};

}  // namespace faultline::stream_processor
