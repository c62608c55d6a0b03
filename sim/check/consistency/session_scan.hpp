// Decides PRAM or causal memory for one session in a single pass over its operations.
//
// Every step that the session can know of has a deadline: the first of the session's own steps
// that it must precede. A write must precede the value of the first read of its key from its
// deadline on. That edge may move its deadline forward, and with it the deadlines of its
// predecessors. Deadlines only fall, and in practice a few times each. No order exists if an own
// step must precede an earlier one, if a write must precede a read of nothing, or if the edges form
// a cycle.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/check/consistency/precedence.hpp"
#include "sim/check/consistency/traces.hpp"

namespace faultline {

class SessionScan {
 public:
  /// Precedence::of_causes() explains `telling`, null for PRAM. All arguments must outlive this.
  SessionScan(const Traces& traces, const std::vector<StepId>* telling, Effort& effort);

  /// The length of the shortest prefix of a chain that no order explains; 0 if there is none. If
  /// the effort runs out, the result may be a longer such prefix, or 0.
  std::size_t first_unexplained(std::uint32_t chain);

 private:
  static constexpr std::uint32_t no_deadline = 0xffffffff;

  /// Consecutive reads of a key that returned the same write.
  struct Run {
    StepId source;
    std::uint32_t last;  ///< the position of the last one in the chain
  };
  struct KeyReads {
    std::vector<Run> runs;
    std::vector<StepId> pending;  ///< writes with no read of the key from their deadline on
  };

  /// What other sessions see of a step. Each of them visits most steps, so this is kept small.
  struct Links {
    std::array<StepId, 2> before;
    std::uint32_t written_key;  ///< no_step for a read
    std::uint32_t chain;        ///< no_step if only `precedence_` knows its predecessors
  };

  void begin(std::uint32_t chain);
  KeyReads& reads_of(std::uint32_t key);
  // These return false at a contradiction.
  bool add_read(StepId read, std::uint32_t position);
  bool order_before(StepId write, const Run& run);
  bool lower_deadline(StepId step, std::uint32_t deadline);
  bool propagate();
  /// Only valid once all deadlines are propagated.
  bool has_cycle();
  /// The shortest prefix within `count` steps whose edges form a cycle; 0 if none.
  std::size_t first_cycle(std::size_t count);

  const Traces& traces_;
  Effort& effort_;
  Precedence precedence_;
  DependencyOrder order_;
  std::uint32_t chain_ = 0;
  std::vector<Links> links_;                            ///< by step
  std::vector<std::uint32_t> deadlines_;                ///< by step
  std::vector<StepId> reached_;                         ///< These steps have a deadline.
  std::vector<std::pair<StepId, std::uint32_t>> work_;  ///< deadlines to apply
  std::vector<std::pair<StepId, StepId>> back_edges_;   ///< These oppose the order of invocation.
  std::vector<KeyReads> keys_;
  std::vector<std::uint32_t> used_keys_;
  std::vector<std::size_t> edges_;  ///< Counts the edges that each length of prefix requires.
};

}  // namespace faultline
