// What models report of their own services: the findings of monitors, and declared metrics.
#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"
#include "sim/summary/guesses.hpp"

namespace faultline::findings {
namespace {

/// Its `sentence` is the model's own, and is passed through.
struct Monitored {
  std::string service, metric, sentence;
  Tone tone;
  Names quotes;
  summary::Keyed<Measured> values{};  ///< These are the metrics that it quotes.
  Guesses timeouts{};
  FAULTLINE_FINDING("monitor", service, metric, quotes, values, timeouts)

  Finding text() const {
    return {.harm = sentence,
            .tone = tone,
            .chart = "metrics",
            .of = service,
            .metric = metric,
            .caveats = guess_caveat(timeouts, "Whether slow processing fails")};
  }
};

/// A rejection counts as a success, so no other finding would tell of it.
struct Rejections {
  std::string service;
  Measured share, request_rate;
  FAULTLINE_FINDING("rejections", service, share, request_rate)

  Finding text() const {
    return {fmt::format(
                "{} of the requests to {} ended in a rejection, such as a busy lock, a conflicting "
                "compare-and-set or \"sold out\"; {}/s did not. Availability and goodput "
                "count a rejection as a success.",
                wording::percent(share), service, wording::rounded(request_rate * (1 - share))),
            Tone::plain, "metrics", service};
  }
};

struct ServiceRatio {
  std::string service;
  Measured value;
  std::string preset_assumes;
  FAULTLINE_FIELDS(service, value, preset_assumes)

  std::string clause() const {
    return basis_clause({.preset = preset_assumes, .guesses = {}, .other_limits = {}});
  }
};

struct RatioFinding {
  std::string metric;
  ServiceRatio highest;
  Guesses guesses;
  std::optional<ServiceRatio> lowest{};
  FAULTLINE_FINDING("ratio", metric, highest, guesses, lowest)

  Finding text() const {
    const std::string other = lowest
                                  ? fmt::format(", that of {} {}{}", lowest->service,
                                                wording::percent(lowest->value), lowest->clause())
                                  : "";
    return {fmt::format("The {} of {} is {}{}{}.", wording::in_words(metric), highest.service,
                        wording::percent(highest.value), highest.clause(), other) +
                guess_caveat(guesses),
            Tone::plain, "metrics", highest.service};
  }
};

struct RatioFell {
  std::string metric, phase;
  ServiceRatio before;
  Measured value;
  Guesses guesses;
  std::string when{};  ///< It is the phase in words.
  FAULTLINE_FINDING("ratio_fell", metric, phase, before, value, guesses, when)

  Finding text() const {
    return {fmt::format("The {} of {} fell from {} to an average of {}{}{}.",
                        wording::in_words(metric), before.service, wording::percent(before.value),
                        wording::percent(value), when, before.clause()) +
                guess_caveat(guesses),
            Tone::bad, "metrics", before.service};
  }
};

/// A ratio that is lowest long after faults of other services may never have been steady.
bool may_have_drifted(const Summary& run, const Service& cache, const std::string& lowest_phase) {
  const auto is_of_another = [&](const std::string& target) {
    const std::string owner = summary::Fault::owner_of(target);
    return run.services.contains(owner) && owner != cache.name;
  };
  const auto is_elsewhere = [&](const std::string& target) {
    return target == "rest" || is_of_another(target);
  };
  const auto is_unrelated = [&](const summary::Fault& fault) {
    return !wording::is_change(fault.kind) && fault.to < run.duration &&
           is_of_another(fault.first_target()) &&
           std::ranges::all_of(fault.targets, [&](const Names& side) {
             return std::ranges::all_of(side, is_elsewhere);
           });
  };
  return !run.phases.empty() && lowest_phase == run.phases.back().name &&
         std::ranges::all_of(run.faults, is_unrelated);
}

std::optional<Finding> ratio_finding(const Summary& run, const std::string& metric) {
  const auto all =
      ranking(run.services, [&](const Service& each) { return each.all().numbers(metric); });
  if (all.empty() || all[0]->all().numbers(metric) < 0.001) return std::nullopt;
  const auto ratio = [&](const Service& of, const char* phase) {
    return ServiceRatio{of.name, of.phases[phase].numbers(metric), of.preset_assumes};
  };
  const auto guesses = [&](const Service& of) {
    return run.guesses.among({service_pointer(of.name, "ttl")});
  };
  for (const Service* each : all) {
    // A fault or a change has cut a hit ratio by five points or more.
    const auto phases = ranking(each->phases, [&](const summary::ServicePhase& phase) {
      return phase.requests >= 100 ? phase.numbers(metric) : Measured();
    });
    const ServiceRatio before = ratio(*each, "before");
    if (metric.ends_with("hit_ratio") && !phases.empty() &&
        phases.back()->numbers(metric) < before.value - 0.05 &&
        !may_have_drifted(run, *each, phases.back()->name))
      return finding(RatioFell{metric, phases.back()->name, before, phases.back()->numbers(metric),
                               guesses(*each), when_text(run, phases.back()->name)});
  }
  RatioFinding facts{metric, ratio(*all[0], "all"), guesses(*all[0])};
  if (all.size() > 1) facts.lowest = ratio(*all.back(), "all");
  return finding(facts);
}

Finding monitored(const Summary& run, const Service& service, const summary::MonitorFinding& own) {
  Monitored facts{service.name, own.metric, service.filled_in(own, service.all()), own.tone,
                  own.quotes};
  for (const std::string& metric : own.quotes) facts.values[metric] = service.all().numbers(metric);
  // Its own timeout, and those of the services that process its records.
  Names timeouts{service_pointer(service.name, "timeout")};
  for (const std::string& called : service.upstream)
    timeouts.push_back(service_pointer(called, "timeout"));
  if (own.rests_on_timeouts) facts.timeouts = run.guesses.among(timeouts);
  return finding(facts);
}

Findings monitored(const Summary& run, bool caveats, const std::string& metric = "") {
  Findings found;
  for (std::size_t place = 0, left = 1; left > 0; ++place) {
    left = 0;
    for (const Service& service : run.services) {
      if (place >= service.findings.size()) continue;
      ++left;
      const summary::MonitorFinding& own = service.findings[place];
      if (own.caveat == caveats && (metric.empty() || std::ranges::contains(own.quotes, metric)))
        found.push_back(monitored(run, service, own));
    }
  }
  return found;
}

}  // namespace

Findings findings_of_monitors(const Summary& run, const std::string& metric) {
  return monitored(run, false, metric);
}

Findings caveats_of_monitors(const Summary& run) { return monitored(run, true); }

std::optional<Finding> finding_of_rejections(const Summary& run) {
  for (const Service& each : run.services) {
    const Measured rate = each.all().request_rate;
    const double share = each.all().numbers("rejections") / (run.duration - run.warmup) / rate;
    if (share >= 0.1 && !run.partial)
      return finding(Rejections{each.name, std::min(share, 1.0), rate});
  }
  return std::nullopt;
}

std::optional<Finding> finding_of_ratio(const Summary& run) {
  for (const Service& service : run.services) {
    for (const summary::MetricStyle& each : service.metrics) {
      if (each.type != "ratio" || each.unit != "fraction" || each.chart.empty()) continue;
      // The table has it, or a finding has the share of requests.
      if (each.name == "abort_ratio" && (!service.isolation.empty() || finding_of_aborts(run)))
        continue;
      if (each.name == "cross_shard_ratio") continue;
      if (auto found = ratio_finding(run, each.name)) return found;
    }
  }
  return std::nullopt;
}

}  // namespace faultline::findings
