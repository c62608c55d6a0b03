// The structure of one request: its sequences, parallel calls, loops, transactions and cache
// misses.
#pragma once

#include <span>
#include <vector>

#include "tools/import/system_map.hpp"

namespace faultline::traces {

/// One way, in the imported scenario. Traced times include the real network.
inline constexpr double network_latency = 10e-6;

/// The difference of two times that were rounded to microseconds may be off by this much.
inline constexpr double rounding_error = 2e-6;

struct Block {
  enum class Kind : std::uint8_t { call, sequence, loop, parallel, transaction };

  /// Equal for blocks that may be the same step of the code. A loop has that of its body.
  std::uint64_t label = 0;
  double start = 0;
  double end = 0;
  double simulated = 0;  ///< the time that its steps will take, with waits for pools
  double transit = 0;    ///< on the network, or in calls that get no step
  double own = 0;        ///< This is a sequence's self time, or a call's time at its target.
  /// A transaction has one sequence, and so has a read of a cache that missed.
  std::vector<Block> items{};
  Index target = no_index;
  Index trace = 0;
  std::uint32_t key = 0;
  std::uint32_t concurrency = 1;
  std::uint16_t attempts = 1;
  std::uint16_t messages = 1;  ///< The call publishes this many at once.
  Kind kind = Kind::call;
  bool gave_up = false;  ///< its last attempt failed, whatever became of the request
  bool background = false;
  bool failed = false;  ///< The call failed, but the request succeeded.

  /// A block that is no loop is one iteration.
  std::span<const Block> iterations() const {
    return kind == Kind::loop ? std::span<const Block>(items) : std::span(this, 1);
  }
};

/// Whether `next` is another attempt at `last`, the call with a target just before it.
bool is_retry(const TracedCall& last, const TracedCall& next, const TracedRequest& request,
              const SystemMap& map);

/// Returns the request as a block of the kind sequence.
Block shape_of(const TracedRequest& request, const Recording& recording, const SystemMap& map);

/// Calls `visit` for each call and transaction in `block`.
template <class Visitor>
void for_each_call(const Block& block, const Visitor& visit) {
  if (block.target != no_index) visit(block);
  for (const Block& item : block.items) for_each_call(item, visit);
}

}  // namespace faultline::traces
