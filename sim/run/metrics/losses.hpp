// What one service has lost, from the history and its WriteLedger. docs/reference/output/results.md
// defines the three kinds of loss.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "sim/check/consistency/versions.hpp"
#include "sim/run/metrics/write_ledger.hpp"

namespace faultline {

enum class Loss : std::uint8_t {
  rolled_back,  ///< An older value, or none, replaced it.
  discarded     ///< it lost a conflict with a write that a partition had kept from it
};

struct LostWrite {
  Value value = nil;
  Value instead = nil;         ///< what took its place
  Time at{};                   ///< when its node failed or dropped it; never if no node ever had it
  OperationId write = nobody;  ///< It is `nobody` if a plug-in named an unwritten value.
  EndpointId node = no_endpoint;
  Loss how = Loss::rolled_back;
  bool by_failure = false;  ///< A failure lost it, and not the order of versions.
  std::uint32_t phase = 0;  ///< The Recorder sets the phase in which it counts.
};

struct Losses {
  std::vector<LostWrite> writes;     ///< acknowledged ones, ascending by value
  std::vector<OperationId> updates;  ///< the puts of lost read-modify-writes, ascending
  /// Acknowledged writes that are not lost, but newer than all that a running node shows.
  std::uint64_t stranded = 0;
  /// Writes that took effect, though their clients never learned the outcome.
  std::uint64_t applied_unacknowledged = 0;
  /// Reads of a write that was never acknowledged, and was rolled back.
  std::vector<OperationId> dirty_reads;
  /// The share of the stored writes that last writer wins discarded for a concurrent write.
  double overruled = 0;
  bool is_untracked = false;  ///< no node has said what it holds, or no client wrote

  /// Null unless the write of that value is lost.
  const LostWrite* find(Value value) const;
};

/// How a service was left when the run ended.
struct FinalState {
  Time at{};
  std::vector<bool> workloads;  ///< by index: whether it writes this service's data
  WriteLedger::ReplicasOf replicas_of;
  /// Whether what a node holds of a key is only left over from a move to another replica group.
  std::function<bool(Key, EndpointId, Value)> is_left_over;
  bool applies_late = false;  ///< an acknowledged write may still be on its way to every replica
  bool healed = true;         ///< no fault is active, so hints have had their chance
  /// What the log of each node has, which it may not have applied yet; the oldest write first.
  std::vector<std::pair<EndpointId, std::vector<Value>>> logs{};
  /// Whether a partition dropped messages from one node to the other at some time in a span.
  std::function<bool(EndpointId from, EndpointId to, Time since, Time until)> was_cut =
      [](EndpointId, EndpointId, Time, Time) { return false; };
  /// Whether the process that started on a node at that time has ended.
  std::function<bool(EndpointId, Time started)> has_stopped{};
};

/// Closes the ledger.
Losses find_losses(WriteLedger& ledger, const FinalState& end);

}  // namespace faultline
