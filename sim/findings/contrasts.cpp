#include "sim/findings/contrasts.hpp"

#include "sim/scenario/fault/phase_names.hpp"

namespace faultline::findings {
namespace {

using summary::Significance;

struct Contrast {
  struct Group {
    Names runs;
    std::string side;  ///< "CP" or "AP", if these are all the runs of that side
    Measured from, to;
    FAULTLINE_FIELDS(runs, side, from, to)
  };
  std::string title, metric, phase, unit, better, chart;
  Group low, high;
  Measured hidden_failures{};  ///< in the fastest run
  FAULTLINE_FINDING("contrast", title, metric, phase, unit, better, low, high, hidden_failures)

  std::string group_text(const Group& group) const {
    const std::string from = wording::quantity(group.from, unit);
    const std::string to = wording::quantity(group.to, unit);
    return (from == to ? from : from + " to " + to) + " for " + (group.side.empty() ? wording::listed(group.runs) : group.side);
  }

  Finding text() const {
    const bool falls = better == "more";
    Finding found{wording::sentence(fmt::format("{}: {}{}; {}", title, group_text(falls ? high : low), better.empty() ? "" : " (better)", group_text(falls ? low : high))), Tone::plain, chart};
    if (hidden_failures.known())
      found.caveats = fmt::format(" This leaves out the {} of requests that failed in {}.", wording::whole_percent(hidden_failures), low.runs[0]);
    return found;
  }
};

struct WhyWorse {
  std::string run, chart;
  std::optional<Episode> episode{};
  std::optional<Limit> bottleneck{};
  FAULTLINE_FINDING("why_worse", run, episode, bottleneck)

  Finding text() const {
    return {fmt::format("Why {} is worse: {}", run, episode ? episode_text(*episode) : "Its bottleneck is " + qualified_limit_text(bottleneck.value_or(Limit{})) + "."), Tone::plain, chart};
  }
};

struct NotSignificant {
  Names metrics;
  Measured trials;
  bool resampled;
  FAULTLINE_FINDING("not_significant", metrics, trials, resampled)

  Finding text() const {
    return {fmt::format("No significant difference was found in {}: {} cannot tell it from chance ({}).", wording::listed(metrics),
                        wording::counted(trials, "trial"), resampled ? "use about 20 trials, and then more traces" : "raise --trials"),
            Tone::plain, "latency"};
  }
};

/// What the diagnosis of a run says of its being worse in a dimension.
std::optional<Finding> why_worse(const ComparedRun& worse, const Dimension& dimension) {
  const Summary& run = worse.summary;
  const auto& [value_of, of, phase, path] = dimension.metric;
  const std::string& chart = dimension.chart;
  const bool of_speed = chart == "latency" || chart == "throughput";
  for (const Episode* each : run.episodes_in(phase)) {
    const bool fails = each->is(SymptomKind::errors) || each->symptom.outage > 0;
    const bool fits = chart == "availability" ? fails
                      : of_speed              ? fails || each->is(SymptomKind::latency)
                      : chart == "metrics"    ? each->is(SymptomKind::lag)
                                              : chart == "staleness" && each->is(SymptomKind::staleness);
    const bool small = each->symptom.affected < dimension.min_affected * run.workloads[of].phases[phase].operations;
    if (!fits || small || each->of != of) continue;
    Episode told = *each;
    // The first finding has the guesses behind the worst episode.
    if (each == &run.diagnosis.episodes.front()) told.guesses = {};
    return finding(WhyWorse{worse.name, chart, told});
  }
  if (!of_speed || !run.diagnosis.bottleneck || is_during_or_after_fault(phase) || run.workloads.size() > 1) return std::nullopt;
  return finding(WhyWorse{worse.name, chart, std::nullopt, run.diagnosis.bottleneck});
}

bool matters(const Dimension& dimension, double low, double high) { return high > low * dimension.min_ratio && high - low > dimension.min_gap; }

}  // namespace

CapSides::CapSides(const ComparedRuns& runs) {
  for (const ComparedRun& run : runs) {
    const std::string side = run.summary.cap_class();
    if (!side.empty()) (side == "CP" ? consistent : available).push_back(run.name);
    sampled |= side == "CP" && run.summary.measured.front().sampled;
  }
}

Finding CapSides::text() const {
  return {fmt::format("In the network partition, {} stayed linearizable{} but lost availability "
                      "(CP); {} stayed available but not linearizable (AP).",
                      wording::listed(consistent), sampled ? " in a sample" : "", wording::listed(available)),
          Tone::plain, "availability"};
}

Measured hidden_failures(const Requests& faster, const Requests& slower) {
  return faster.availability < slower.availability - 0.05 ? 1 - faster.availability : Measured::unknown;
}

std::optional<Finding> Contrasts::of(const Dimension& dimension) {
  const summary::ComparedMetric& metric = dimension.metric;
  std::vector<Value> values;
  for (std::size_t run = 0; run < runs_.size(); ++run) {
    if (const Measured value = metric.value_of(runs_[run].summary); value.known()) values.push_back({value, run});
  }
  cold_sort(values, {}, &Value::value);
  if (values.empty() || !matters(dimension, values.front().value, values.back().value)) return std::nullopt;
  std::size_t split = widest_gap(dimension, values);
  if (split == 0) {
    values = widest_pair(dimension, values);
    if (values.empty()) return std::nullopt;
    split = 1;
  }
  const bool more_is_better = dimension.better == "more" || metric.path == "goodput" || metric.path.ends_with("availability");
  const ComparedRun& worst = runs_[(more_is_better ? values.front() : values.back()).run];
  if (!cause_ && (dimension.chart != "metrics" || !dimension.better.empty())) cause_ = why_worse(worst, dimension);
  const auto group = [&](std::span<const Value> members) {
    Contrast::Group found{{}, "", members.front().value, members.back().value};
    for (const Value& each : members) found.runs.push_back(runs_[each.run].name);
    const CapSides sides(runs_);
    if (sides.has_both() && std::ranges::is_permutation(found.runs, sides.consistent)) found.side = "CP";
    if (sides.has_both() && std::ranges::is_permutation(found.runs, sides.available)) found.side = "AP";
    return found;
  };
  Contrast facts{dimension.title, metric.path, metric.phase, dimension.unit, dimension.better, dimension.chart,
                 group(std::span(values).first(split)), group(std::span(values).subspan(split))};
  const auto requests = [&](const ComparedRun& run) -> const Requests& { return run.summary.workloads[metric.of].phases[metric.phase]; };
  if (dimension.chart == "latency") facts.hidden_failures = hidden_failures(requests(runs_[values.front().run]), requests(worst));
  return finding(facts);
}

std::optional<Finding> Contrasts::unproven() const {
  if (unproven_.empty()) return std::nullopt;
  const auto is_resampled = [](const ComparedRun& run) { return run.summary.resamples.values > 0; };
  return finding(NotSignificant{unproven_, runs_[0].summary.trials, std::ranges::any_of(runs_, is_resampled)});
}

std::vector<Contrasts::Value> Contrasts::widest_pair(const Dimension& dimension, const std::vector<Value>& values) {
  std::vector<Value> pair;
  bool comparable = false;
  for (const Value& low : values) {
    for (const Value& high : values) {
      if (!matters(dimension, low.value, high.value)) continue;
      const Significance verdict = significance(runs_, dimension.metric, low.run, high.run);
      comparable |= verdict != Significance::not_comparable;
      const bool wider = pair.empty() || high.value - low.value > pair[1].value - pair[0].value;
      if (wider && verdict == Significance::significant) pair = {low, high};
    }
  }
  if (!pair.empty()) return pair;
  latency_is_open_ |= dimension.chart == "latency";
  if (comparable && std::ranges::count(unproven_, dimension.title) == 0) unproven_.push_back(dimension.title);
  return {};
}

std::size_t Contrasts::widest_gap(const Dimension& dimension, std::span<const Value> values) const {
  std::size_t split = 0;
  double widest = -1;
  for (std::size_t i = 1; i < values.size(); ++i) {
    const double difference = values[i].value - values[i - 1].value;
    const double gap = difference > dimension.min_gap ? difference / values[i].value : 0;
    bool supported = gap > widest;
    for (const Value& lower : values.first(i)) {
      for (const Value& higher : values.subspan(i))
        supported = supported && significance(runs_, dimension.metric, lower.run, higher.run) == Significance::significant;
    }
    if (supported) std::tie(widest, split) = std::pair(gap, i);
  }
  return split;
}

}  // namespace faultline::findings
