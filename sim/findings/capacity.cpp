#include "sim/findings/capacity.hpp"

#include "sim/experiment/trials/resamples.hpp"
#include "sim/findings/explain.hpp"
#include "sim/findings/topics.hpp"
#include "sim/scenario/scaling/scale_down.hpp"

namespace faultline::findings {
namespace {

std::string load_text(double rate) { return wording::rounded(rate) + " requests/s"; }

struct FoundCapacity {
  Measured value, low, high, factor;
  bool of_sessions = false;
  Names no_cpu;
  FAULTLINE_FINDING("capacity", value, low, high, factor, of_sessions, no_cpu)

  Finding text() const {
    const std::string size = high.known()
                                 ? fmt::format("{} ({} to {})", load_text(value),
                                               wording::rounded(low), wording::rounded(high))
                                 : "at least " + load_text(value);
    return {fmt::format("Capacity: {}, {} times the scenario's {}{}.", size,
                        wording::rounded(factor, 2), of_sessions ? "sessions" : "load",
                        no_cpu_clause(no_cpu)),
            Tone::plain};
  }
};

struct NoCapacity {
  Measured lowest_load;
  bool finished = false;
  FAULTLINE_FINDING("no_capacity", lowest_load, finished)

  Finding text() const {
    return {fmt::format("No load {}meets the objectives, down to {}.", finished ? "" : "so far ",
                        load_text(lowest_load)),
            Tone::bad};
  }
};

struct MissedObjective {
  capacity::Standing objective;
  FAULTLINE_FINDING("missed_objective", objective)

  Finding text() const {
    return {fmt::format("Missed: {} (it is {}).", objective.text,
                        reading_text(objective.value, objective.unit))};
  }
};

struct CapacityShares {
  summary::Named<capacity::Capacity::Share> workloads;
  FAULTLINE_FINDING("capacity_shares", workloads)

  Finding text() const {
    Names parts;
    for (const auto& [name, rate, sessions] : workloads)
      parts.push_back(
          (rate ? wording::rounded(*rate) + "/s" : wording::counted(*sessions, "session")) +
          " of " + name);
    return {"That is " + wording::listed(parts) + "."};
  }
};

struct LimitedBy {
  capacity::Standing objective;
  FAULTLINE_FINDING("limited_by", objective)
  Finding text() const { return {"Limited by " + objective.text + "."}; }
};

struct SearchEnded {
  bool can_scale = false;
  FAULTLINE_FINDING("search_ended", can_scale)

  Finding text() const {
    return {
        fmt::format("The search ends there: raise --max-load, with a shorter duration{} to keep "
                    "the runs small.",
                    can_scale ? " or --scale" : "")};
  }
};

struct GrowingLag {
  capacity::Answer::Lag lag;
  FAULTLINE_FINDING("growing_lag", lag)

  Finding text() const {
    return {fmt::format("At {}, the replication lag of {} keeps growing, by {} a second.",
                        load_text(lag.load), lag.service, wording::duration(lag.growth))};
  }
};

struct LimitAtLoad {
  Limit limit;
  std::string phase;
  FAULTLINE_FINDING("limit_at_load", limit, phase)

  Finding text() const {
    return {fmt::format("At {}, the bottleneck{} is {}.", load_text(limit.load),
                        wording::in_phase(phase), qualified_limit_text(limit))};
  }
};

struct NothingBusy {
  FAULTLINE_FINDING("nothing_busy", )
  static Finding text() {
    return {"No resource is even half busy at that load: look for bursts or a tight objective."};
  }
};

struct Saturation {
  Limit limit;
  std::string phase;
  bool is_first = false;
  FAULTLINE_FINDING("saturation", limit, phase, is_first)

  Finding text() const {
    return {fmt::format("{}: {} ({}), at about {}/s{}.",
                        is_first ? "First to saturate" + wording::in_phase(phase) : "Next",
                        limit_owner(limit), limit_use(limit), wording::rounded(limit.saturates_at),
                        basis_clause(limit.basis))};
  }
};

struct CostAtCapacity {
  capacity::Cost cost;
  FAULTLINE_FINDING("cost_at_capacity", cost)

  Finding text() const {
    const auto& [monthly, per_million, currency] = cost;
    return {fmt::format("Cost at capacity: {} {} a month{}.", wording::number(monthly), currency,
                        per_million.known() ? fmt::format(", {} {} per million requests",
                                                          wording::rounded(per_million), currency)
                                            : "")};
  }
};

struct GuessedCapacity {
  Guesses guesses, other_limits{}, load{};
  FAULTLINE_FINDING("guessed_capacity", guesses, other_limits, load)

  Finding text() const {
    std::string all = guess_caveat(guesses) +
                      other_limits_caveat(other_limits, !guesses.open.empty()) +
                      guess_caveat(load, "The multiple of the load");
    return {all.erase(0, 1)};
  }
};

/// Returns the position of the first finding about the bottleneck, or else one past the end.
std::size_t add_bottlenecks(const capacity::Answer& answer, Findings& all) {
  const std::vector<Limit>& ranked = answer.bottlenecks;
  const std::optional<Limit>& limit = answer.limit;
  const std::string phase = answer.phase == "before" || !answer.capacity ? "all" : answer.phase;
  // A limit without a utilisation, such as a lock, is not among the ranked.
  const bool is_ranked = !limit || (!ranked.empty() && ranked[0].is_same(*limit));
  const bool is_named = !is_ranked || (limit && !limit->settings.empty());
  if (!is_named && answer.outcome == capacity::Ending::found && answer.is_idle)
    all.push_back(finding(NothingBusy{}));
  const std::size_t first = all.size();
  if (is_named) all.push_back(finding(LimitAtLoad{*limit, phase}));
  for (std::size_t i = 0; i < std::min<std::size_t>(ranked.size(), is_ranked ? 2 : 1); ++i)
    all.push_back(finding(Saturation{ranked[i], phase, is_ranked && i == 0}));
  return first;
}

}  // namespace

Findings findings_of_capacity(const capacity::LoadedScenario& scenario,
                              const capacity::Answer& answer) {
  Findings all;
  GuessedCapacity guessed{answer.guesses.among(answer.rests_on)};
  if (const auto& found = answer.capacity) {
    const bool closed = std::ranges::all_of(
        scenario.varied(), [&](std::size_t i) { return scenario.sessions(i, 1) > 0; });
    all.push_back(finding(FoundCapacity{found->value, found->low, found->high, found->factor,
                                        closed, answer.no_cpu}));
    if (found->workloads.size() > 1 || found->workloads.front().sessions)
      all.push_back(finding(CapacityShares{found->workloads}));
    if (answer.limited_by) all.push_back(finding(LimitedBy{answer.objectives[*answer.limited_by]}));
    if (answer.outcome == capacity::Ending::at_least)
      all.push_back(finding(SearchEnded{can_scale_down(scenario.base())}));
    if (answer.lag) all.push_back(finding(GrowingLag{*answer.lag}));
    guessed.other_limits = answer.guesses.other_limits(answer.rests_on);
    guessed.load = answer.guesses.among(answer.guesses.with_load({}));
  } else {
    all.push_back(
        finding(NoCapacity{answer.curve[0].load, answer.outcome == capacity::Ending::none}));
    for (const capacity::Standing& each : answer.objectives) {
      if (!each.met) all.push_back(finding(MissedObjective{each}));
    }
  }
  const auto bottleneck = static_cast<std::ptrdiff_t>(add_bottlenecks(answer, all));
  // Guesses follow the headline and the bottleneck, which then moves up to stay in sight.
  if (const Finding caveats = finding(guessed); !caveats.harm.empty()) {
    if (bottleneck == std::ssize(all))
      all.push_back(caveats);
    else
      all.begin()[bottleneck].caveats += " " + caveats.harm;
    std::rotate(all.begin() + 1, all.begin() + bottleneck, all.begin() + bottleneck + 1);
  }
  if (answer.cost) all.push_back(finding(CostAtCapacity{*answer.cost}));
  return all;
}

Names notes_of_capacity(const capacity::LoadedScenario& scenario,
                        const capacity::TrialLimits& found) {
  constexpr std::array treatments{
      "stays as in the scenario, and is not counted in the load", "max_operations is lifted",
      "the trace is sampled, or its requests are repeated within half a second",
      "its sessions are those at the peak of its stages, and its load is the mean",
      "its load is the mean over the run, and its peaks grow in proportion"};
  Names notes;
  if (scenario.has_short_runs()) {
    notes.emplace_back(
        "runs are shortened as the load rises, which can overstate the capacity by a tenth or so "
        "(--trials 3 runs the whole duration)");
  }
  for (const auto& [workload, how] : scenario.treatments())
    notes.push_back(workload + ": " + treatments.at(static_cast<std::size_t>(how)));
  if (has_resamples(scenario.base().as_run)) notes.emplace_back(resamples_unused);
  if (const auto& run = found.confirmation) {
    notes.push_back(fmt::format(
        "the search used short runs; one of {} confirmed {}{}",
        run->length > 0 ? wording::duration(run->length) : "the whole duration",
        load_text(run->load), run->length > 0 ? ", and may miss stalls that come less often" : ""));
  }
  const auto is_before = [](const capacity::Objective& each) {
    return each.metric.empty() || each.phase == "before";
  };
  if (std::ranges::all_of(found.objectives.used, is_before))
    notes.emplace_back(
        "the objectives cover the time before the first fault; --where can name another phase");
  if (found.status != exit_ok)
    notes.emplace_back("partial result: the search was stopped before its end");
  return notes;
}

std::string reading_text(const capacity::Reading& value, const std::string& unit) {
  return value.verdict.empty() ? measured_text(value.number, unit) : value.verdict;
}

}  // namespace faultline::findings
