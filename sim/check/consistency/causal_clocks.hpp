// Vector clocks over a history (Fidge 1988, Mattern 1989): which writes may have caused each step.
//
// A column of the clocks is a sequence of writes, each caused by the one before (a chain clock:
// Agarwal and Garg, PODC 2005). A session that only reads needs no column, and a session may
// continue the column of one that has made its last write. So the writes of unknown outcome, each a
// chain of its own, do not widen the clocks as the history grows. A clock is kept only while a
// later step needs it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/check/consistency/traces.hpp"

namespace faultline {

/// A position in a column, counted from 1. Signed and short, for that is what every x86 processor
/// merges eight at a time; a full column is continued in a new one.
using Tick = std::int16_t;

/// For each column, its last write that may have caused something. Columns beyond the end have 0.
using CausalClock = std::span<const Tick>;

inline Tick tick_of(CausalClock clock, std::uint32_t column) {
  return column < clock.size() ? clock[column] : Tick{0};
}

/// Where a write stands in the clocks.
struct Stamp {
  std::uint32_t column = 0;
  Tick tick = 0;
};

inline bool knows(CausalClock clock, Stamp write) {
  return write.tick <= tick_of(clock, write.column);
}

class CausalClocks {
 public:
  /// `order`: all steps, causes first. Both arguments must outlive this.
  CausalClocks(const Traces& traces, std::span<const StepId> order)
      : traces_(traces), order_(order) {}

  /// Calls `visit(step, clock)` for the steps in order, while it returns true and `effort` lasts; a
  /// write's clock includes itself. False if more than `most` numbers would have to be kept at a
  /// time: then not all steps were visited.
  template <typename Visitor>
  bool walk(std::size_t most, Effort& effort, Visitor&& visit) {
    start();
    for (const StepId step : order_) {
      if (effort.spent() || !visit(step, advance(step, effort))) break;
      finish(step, effort);
      if (held_ > most) return false;
    }
    return true;
  }

  /// Of a write that has been visited.
  Stamp stamp(StepId write) const { return stamps_[write]; }
  /// The clock of a write that the step being visited returned.
  CausalClock of_source(StepId write) const { return pool_[kept_[write]]; }
  /// Whether the step being visited, a read, returned what its session had not known of.
  bool learned() const { return learned_; }

 private:
  static constexpr std::uint32_t none = 0xffffffff;

  struct Chain {
    std::uint32_t clock = none;  ///< in the pool
    std::uint32_t column = none;
    std::uint32_t writes_left = 0;
  };

  void start();
  CausalClock advance(StepId step, Effort& effort);
  /// Copies the step's clock for later steps, and frees the clocks that nothing needs any more.
  void finish(StepId step, Effort& effort);
  void stamp_write(StepId write, std::vector<Tick>& clock, Effort& effort);
  std::uint32_t choose_column(CausalClock clock, Effort& effort);
  void merge(std::vector<Tick>& clock, CausalClock other, Effort& effort);
  void widen(std::vector<Tick>& clock, std::size_t columns);
  /// An empty clock in the pool.
  std::uint32_t acquire();
  /// Calls `visit` with every step whose kept clock this step needs.
  template <typename Visitor>
  void for_each_informant(StepId step, Visitor&& visit) const;

  const Traces& traces_;
  std::span<const StepId> order_;
  std::vector<Chain> chains_;
  std::vector<Tick> lengths_;           ///< by column
  std::vector<std::uint32_t> vacant_;   ///< columns whose chain writes no more
  std::vector<Stamp> stamps_;           ///< by step
  std::vector<std::uint32_t> awaited_;  ///< by step: how many steps still need its clock
  std::vector<std::uint32_t> kept_;     ///< by step: its clock in the pool
  std::vector<std::vector<Tick>> pool_;
  std::vector<std::uint32_t> free_;
  std::size_t held_ = 0;  ///< the capacity of all clocks
  bool learned_ = false;
};

/// The writes of one key in one column.
class WriteColumn {
 public:
  explicit WriteColumn(std::uint32_t column) : column_(column) {}

  std::uint32_t column() const { return column_; }
  void add(StepId write, Tick tick) { writes_.push_back({write, tick}); }
  StepId first() const { return writes_.front().step; }
  /// The last one that `clock` knows; no_step if none.
  StepId last_known(CausalClock clock) const;

 private:
  struct Write {
    StepId step;
    Tick tick;
  };

  std::uint32_t column_;
  std::vector<Write> writes_;
};

/// Adds a write to those of its key, whose columns stand in the order of their first writes.
void add_write(std::vector<WriteColumn>& columns, StepId write, Stamp stamp, Effort& effort);

}  // namespace faultline
