#include "sim/check/consistency/causal_plus.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "sim/check/consistency/budget.hpp"
#include "sim/check/consistency/causal.hpp"
#include "sim/check/consistency/causal_clocks.hpp"
#include "sim/check/consistency/misreads.hpp"
#include "sim/check/consistency/precedence.hpp"
#include "sim/check/consistency/sequential.hpp"
#include "sim/check/consistency/wording.hpp"

namespace faultline {
namespace {

/// Looks for an order of arbitration: adds to the order of causes that what a read knew of comes
/// before what it returned, and looks for circles.
class Arbitration {
 public:
  Arbitration(const Traces& traces, const CheckOptions& options, CheckResult& result)
      : traces_(traces),
        options_(with_linear_budget(options, traces.size())),
        result_(result),
        effort_(options_.effort),
        precedence_(Precedence::of_causes(traces)) {}

  std::optional<std::vector<StepId>> find() {
    auto causes = order_of_causes(traces_);
    if (!causes) {
      add_violation(result_, options_, explain_causal_circle(traces_));
      return std::nullopt;
    }
    if (all_move_forward(traces_, *causes)) return causes;
    const bool fits = add_edges(*causes);
    if (!fits) leave_unknown(result_, out_of_clocks(options_));
    if (effort_.spent()) leave_unknown(result_, out_of_effort(options_));
    if (!fits || effort_.spent() || result_.verdict == Verdict::invalid) return std::nullopt;
    return arbitrate();
  }

 private:
  static constexpr std::size_t steps_per_edge = 16;  ///< this bounds their memory

  /// False if the clocks did not fit.
  bool add_edges(std::span<const StepId> causes) {
    CausalClocks clocks(traces_, causes);
    std::vector<std::vector<WriteColumn>> columns(traces_.keys());
    overruled_.resize(traces_.size(), no_step);
    return clocks.walk(options_.clocks, effort_, [&](StepId step, CausalClock clock) {
      auto& of_key = columns[traces_[step].key];
      const auto sources = traces_.sources(step);
      if (traces_[step].write) {
        add_write(of_key, step, clocks.stamp(step), effort_);
      } else if (sources.size() == 1 && sources[0] == no_step) {
        reject_nothing(step, clock, of_key);
      } else if (sources.size() == 1) {
        overrule(step, clock, of_key, clocks);
      }
      return true;
    });
  }

  std::optional<std::vector<StepId>> arbitrate() {
    DependencyOrder order(traces_.size());
    for (StepId step = 0; step < traces_.size(); ++step) {
      if (order.append(precedence_, step)) continue;
      Witness witness = precedence_.explain_circle(order.circle());
      witness.explanation = "No order of the writes explains all reads:" + witness.explanation;
      add_violation(result_, options_, std::move(witness));
      return std::nullopt;
    }
    return std::vector<StepId>(order.order().begin(), order.order().end());
  }

  /// Of each column, the last write that the read knew of comes before the one that it returned.
  /// What had caused that one needs no edge.
  void overrule(StepId read, CausalClock clock, std::span<const WriteColumn> columns,
                const CausalClocks& clocks) {
    const StepId source = traces_.sources(read)[0];
    const CausalClock causes = clocks.of_source(source);
    effort_.spend(1 + columns.size() / 2);
    for (const WriteColumn& column : columns) {
      if (tick_of(clock, column.column()) == tick_of(causes, column.column())) continue;
      const StepId known = column.last_known(clock);
      if (known == no_step || knows(causes, clocks.stamp(known))) continue;
      if (std::exchange(overruled_[known], source) == source) continue;
      precedence_.append(known, source, read);
      effort_.spend(steps_per_edge);
    }
  }

  void reject_nothing(StepId read, CausalClock clock, std::span<const WriteColumn> columns) {
    for (const WriteColumn& column : columns) {
      effort_.spend(1);
      const StepId known = column.last_known(clock);
      if (known == no_step) continue;
      add_violation(result_, options_, [&] { return explain_nothing(read, known); });
      return;
    }
  }

  Witness explain_nothing(StepId read, StepId known) const {
    const auto words = [&](StepId step) {
      return in_words_with_key(traces_.history(), traces_.operation(step));
    };
    Witness witness{fmt::format("{} found no value, although it causally follows {}.", words(read),
                                words(known)),
                    traces_.operation(read).key,
                    {traces_[known].id, traces_[read].id}};
    Precedence::of_causes(traces_).explain_way(known, read, "", witness);
    return witness;
  }

  const Traces& traces_;
  const CheckOptions options_;
  CheckResult& result_;
  Effort effort_;
  Precedence precedence_;
  std::vector<StepId> overruled_;  ///< by write: the last one known to come after it
};

}  // namespace

std::optional<std::vector<StepId>> find_arbitration(const Traces& traces,
                                                    const CheckOptions& options,
                                                    CheckResult& result) {
  return Arbitration(traces, options, result).find();
}

void count_causal_violations(const Traces& traces, const CheckOptions& options,
                             CheckResult& result) {
  if (result.verdict != Verdict::invalid) return;
  result.violations = std::max(result.violations, judge_causal(traces, options).violations);
}

CheckResult judge_causal_plus(const Traces& traces, const CheckOptions& options) {
  CheckResult result = begin_result("causal_plus", traces, options);
  result.checked = traces.reads();
  reject_siblings(result, traces, options);
  find_arbitration(traces, options, result);
  count_causal_violations(traces, options, result);
  return result;
}

CheckResult check_causal_plus(const History& history, const CheckOptions& options) {
  return judge_causal_plus(Traces(history, options.workloads), options);
}

}  // namespace faultline
