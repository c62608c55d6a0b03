#include "sim/check/consistency/causal.hpp"

#include <algorithm>
#include <limits>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "sim/check/consistency/budget.hpp"
#include "sim/check/consistency/causal_clocks.hpp"
#include "sim/check/consistency/misreads.hpp"
#include "sim/check/consistency/precedence.hpp"
#include "sim/check/consistency/wording.hpp"
#include "sim/check/history/real_time.hpp"

namespace faultline {
namespace {

/// A read that knew of a write on its key which it did not return. If the write it returned had
/// caused that one, the value had been replaced.
struct Suspicion {
  StepId read = no_step;
  StepId returned = no_step;
  StepId known = no_step;
};

class CausalJudge {
 public:
  CausalJudge(const Traces& traces, const CheckOptions& options)
      : traces_(traces),
        options_(with_linear_budget(options, traces.size())),
        effort_(options_.effort) {}

  CheckResult judge() {
    CheckResult result = begin_result("causal", traces_, options_);
    result.checked = traces_.reads();
    const auto causes = order_of_causes(traces_);
    if (!causes) {
      add_violation(result, options_, explain_causal_circle(traces_));
      return result;
    }
    rank(*causes);
    CausalClocks clocks(traces_, *causes);
    const bool fits = clocks.walk(options_.clocks, effort_, [&](StepId step, CausalClock clock) {
      traces_[step].write ? note_write(step, clocks) : suspect(step, clock, clocks);
      return true;
    });
    columns_ = std::vector<std::vector<WriteColumn>>();
    prove(clocks);
    report(result, Precedence::of_causes(traces_));
    if (!fits) leave_unknown(result, out_of_clocks(options_));
    if (effort_.spent()) leave_unknown(result, out_of_effort(options_));
    return result;
  }

 private:
  static constexpr std::size_t always_scanned = 8;
  static constexpr std::size_t steps_per_suspicion = 16;  ///< this bounds their memory

  void rank(std::span<const StepId> order) {
    ranks_.resize(order.size());
    for (std::uint32_t place = 0; place < order.size(); ++place) ranks_[order[place]] = place;
    previous_.resize(order.size());
    latest_.resize(traces_.keys(), no_step);
    columns_.resize(traces_.keys());
  }

  void note_write(StepId write, const CausalClocks& clocks) {
    const std::uint32_t key = traces_[write].key;
    previous_[write] = std::exchange(latest_[key], write);
    add_write(columns_[key], write, clocks.stamp(write), effort_);
  }

  void suspect(StepId read, CausalClock clock, const CausalClocks& clocks) {
    for (const StepId returned : traces_.sources(read)) {
      const std::size_t before = suspicions_.size();
      if (returned == no_step) {
        suspect_nothing(read, clock, clocks);
      } else if (!suspect_recent(read, returned, clock, clocks)) {
        suspicions_.resize(before);
        suspect_by_column(read, returned, clock);
      }
      effort_.spend(steps_per_suspicion * (suspicions_.size() - before));
    }
  }

  /// Only what comes after the returned write in this order can have been caused by it. False if
  /// that is more than the key has columns.
  bool suspect_recent(StepId read, StepId returned, CausalClock clock, const CausalClocks& clocks) {
    const std::uint32_t key = traces_[read].key;
    std::size_t left = columns_[key].size() + always_scanned;
    for (StepId known = latest_[key]; known != returned; known = previous_[known]) {
      if (left-- == 0) return false;
      effort_.spend(1);
      if (knows(clock, clocks.stamp(known))) suspicions_.push_back({read, returned, known});
    }
    return true;
  }

  /// If the returned write caused any known write of a column, it caused the last.
  void suspect_by_column(StepId read, StepId returned, CausalClock clock) {
    for (const WriteColumn& column : columns_[traces_[read].key]) {
      const StepId known = column.last_known(clock);
      if (known == no_step || ranks_[known] <= ranks_[returned]) continue;
      suspicions_.push_back({read, returned, known});
    }
  }

  void suspect_nothing(StepId read, CausalClock clock, const CausalClocks& clocks) {
    for (const WriteColumn& column : columns_[traces_[read].key]) {
      effort_.spend(1);
      if (!knows(clock, clocks.stamp(column.first()))) continue;
      offences_.push_back({read, no_step, column.first()});
      return;
    }
  }

  /// Keeps the suspicions that are true: asks, when the known write is made, what it knew.
  void prove(CausalClocks& clocks) {
    if (suspicions_.empty()) return;
    std::sort(suspicions_.begin(), suspicions_.end(), [&](const auto& a, const auto& b) {
      return std::tie(ranks_[a.known], ranks_[a.read]) < std::tie(ranks_[b.known], ranks_[b.read]);
    });
    auto next = suspicions_.begin();
    // This walk repeats a part of the first, which has kept the limits.
    Effort unlimited(std::numeric_limits<std::size_t>::max());
    clocks.walk(options_.clocks, unlimited, [&](StepId step, CausalClock clock) {
      for (; next != suspicions_.end() && next->known == step; ++next) {
        if (knows(clock, clocks.stamp(next->returned))) offences_.push_back(*next);
      }
      return next != suspicions_.end();
    });
  }

  void report(CheckResult& result, const Precedence& precedence) {
    const auto moment = [&](const Suspicion& each) {
      return std::tuple(answered(traces_.operation(each.read)), each.read, ranks_[each.known]);
    };
    std::sort(offences_.begin(), offences_.end(),
              [&](const auto& a, const auto& b) { return moment(a) < moment(b); });
    StepId last = no_step;
    for (const Suspicion& offence : offences_) {
      if (offence.read == last) continue;
      last = offence.read;
      ++result.violations;
      result.verdict = Verdict::invalid;
      if (result.witnesses.size() < options_.witnesses) {
        result.witnesses.push_back(explain(offence, precedence));
      }
    }
  }

  Witness explain(const Suspicion& offence, const Precedence& precedence) const {
    const auto words = [&](StepId step) {
      return in_words_with_key(traces_.history(), traces_.operation(step));
    };
    Witness witness;
    witness.key = traces_.operation(offence.read).key;
    witness.operations = {traces_[offence.read].id};
    if (offence.returned == no_step) {
      witness.explanation = fmt::format("{} found no value, although it causally follows {}.",
                                        words(offence.read), words(offence.known));
    } else {
      witness.explanation = fmt::format("{} returned a value that {} had overwritten.",
                                        words(offence.read), words(offence.known));
      precedence.explain_way(offence.returned, offence.known,
                             " The overwrite follows the old value:", witness);
    }
    precedence.explain_way(offence.known, offence.read,
                           " The read follows the overwrite:", witness);
    return witness;
  }

  const Traces& traces_;
  const CheckOptions options_;
  Effort effort_;
  std::vector<std::uint32_t> ranks_;               ///< by step: its place in the order of causes
  std::vector<StepId> latest_;                     ///< by key: its last write so far
  std::vector<StepId> previous_;                   ///< by write: the one of its key before it
  std::vector<std::vector<WriteColumn>> columns_;  ///< by key
  std::vector<Suspicion> suspicions_;
  std::vector<Suspicion> offences_;
};

}  // namespace

CheckResult judge_causal(const Traces& traces, const CheckOptions& options) {
  return CausalJudge(traces, options).judge();
}

CheckResult check_causal(const History& history, const CheckOptions& options) {
  return judge_causal(Traces(history, options.workloads), options);
}

}  // namespace faultline
