#include "sim/findings/resilience.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include <fmt/ranges.h>

#include "sim/core/cold_sort.hpp"
#include "sim/findings/clauses.hpp"

namespace faultline::findings {
namespace {

using resilience::nines_of, resilience::Year;

/// The text of a cause, and whether it names a resource.
std::pair<std::string, bool> explained(const resilience::ErrorCause& cause) {
  Episode episode;
  episode.reasons = cause.reasons;
  std::string text = reasons_text(episode);
  if (cause.limit) {
    return {text + (text.empty() ? "" : "; ") + limit_text(*cause.limit) +
                (cause.amplifier ? ", under " + cause.amplifier->text : ""),
            true};
  }
  if (!text.empty()) return {text, false};
  if (const auto& event = cause.ended_by) {
    text = event->text + " after " + wording::duration(event->at);
    const bool is_named = text.contains(event->setting);
    return {is_named ? text : text + " (" + event->setting + ")", false};
  }
  const Delay delay = cause.delay.value_or(Delay());
  text = failure_text(delay);
  return {text, !text.empty() && (delay.kind == DelayKind::wait || delay.kind == DelayKind::work ||
                                  delay.kind == DelayKind::refusal)};
}

struct YearNines {
  double downtime, low, high;
  Guesses guesses;
  Names assumes;
  FAULTLINE_FINDING("nines", downtime, low, high, guesses, assumes)

  Finding text() const {
    Finding found{fmt::format("{} nines ({}): {} of downtime a year, range {} to {}.",
                              nines_text(nines_of(downtime)),
                              wording::percent(1 - downtime / seconds_per_year),
                              long_duration(downtime), long_duration(low), long_duration(high))};
    if (downtime == 0) found.harm = "No request failed in any failure mode that was simulated.";
    found.caveats = guess_caveat(guesses) + assumptions_caveat(assumes);
    return found;
  }
};

struct DowntimePart {
  std::string mode;  ///< empty for the requests that fail without any failure
  double downtime, share;
  resilience::ModeCause cause;
  Measured per_year{}, outage{};  ///< unknown for an overlap
  bool placement_assumed = false, is_largest = false;
  FAULTLINE_FINDING("downtime_part", mode, downtime, share, cause, per_year, outage,
                    placement_assumed, is_largest)

  Finding text() const {
    const std::string why = cause_text(cause);
    return {.harm = fmt::format("{} {} from {}{}{}.", wording::whole_percent(share),
                                is_largest ? "of it comes" : "comes", source(),
                                why.empty() ? "" : ": ", why),
            .caveats = placement_assumed
                           ? "The placement of nodes is assumed: zones are not known from traces."
                           : ""};
  }

  std::string source() const {
    if (mode.empty()) {
      return fmt::format("the design itself, in which {} of requests fail without any failure",
                         wording::percent(downtime / seconds_per_year));
    }
    if (!per_year.known()) return "overlapping failures of " + mode;
    return fmt::format("the {} ({}, {} each)", mode,
                       per_year >= 0.95 ? wording::rounded(per_year, 2) + " a year"
                                        : "once in " + wording::rounded(1 / per_year, 2) + " years",
                       long_duration(outage));
  }
};

struct WithoutRegionOutages {
  double downtime;
  FAULTLINE_FINDING("without_region_outages", downtime)

  Finding text() const {
    return {fmt::format("Without region outages: {} nines, {} a year.",
                        nines_text(nines_of(downtime)), long_duration(downtime))};
  }
};

struct SinglePoints {
  Names modes;
  bool guessed;
  FAULTLINE_FINDING("single_points_of_failure", modes, guessed)

  Finding text() const {
    if (modes.empty()) return {"There is no single point of failure.", Tone::good};
    return {.harm = fmt::format("Single points of failure: {}.", wording::listed(modes)),
            .tone = Tone::bad,
            .caveats = guessed ? "This rests on the same guessed numbers of nodes." : ""};
  }
};

/// The failures that requests survive and consumers do not.
struct BackgroundWork {
  struct Group {
    std::vector<resilience::ConsumerHarm> consumers;
    Names modes{};
    FAULTLINE_FIELDS(consumers, modes)
  };
  std::vector<Group> groups;
  FAULTLINE_FINDING("background_work", groups)

  void add(const resilience::Mode& mode) {
    if (mode.cause.consumers.empty()) return;
    auto group = std::ranges::find(groups, mode.cause.consumers, &Group::consumers);
    if (group == groups.end()) group = groups.insert(group, {mode.cause.consumers});
    group->modes.push_back(mode.name);
  }

  Finding text() const {
    Names parts;
    for (const Group& each : groups)
      parts.push_back(consumers_text(each.consumers) + " (" + wording::listed(each.modes) + ")");
    return {fmt::format("Background work suffers, which the nines do not count: {}.",
                        fmt::join(parts, "; ")),
            Tone::bad};
  }
};

struct LostWritesAYear {
  double lost;
  FAULTLINE_FINDING("lost_writes_a_year", lost)

  Finding text() const {
    return {fmt::format("Failures lose about {} acknowledged writes a year.",
                        wording::rounded(lost, 2)),
            Tone::bad};
  }
};

struct DowntimeCompared {
  std::string design, first;
  double downtime, first_downtime;
  std::string mostly_in;  ///< a kind of mode; empty for errors without any failure
  Measured extra_cost;
  std::string currency;
  Guesses guesses, first_guesses;
  FAULTLINE_FINDING("downtime_compared", design, first, downtime, first_downtime, mostly_in,
                    extra_cost, currency, guesses, first_guesses)

  Finding text() const {
    static const std::map<std::string, std::string> words{{"crash", "crashes"},
                                                          {"slow", "slowdowns"},
                                                          {"zone", "zone outages"},
                                                          {"region", "region outages"},
                                                          {"link", "partitions"},
                                                          {"overlap", "overlapping failures"},
                                                          {"", "errors without any failure"}};
    const double gain = first_downtime - downtime;
    std::string text =
        fmt::format("{} has {} nines and {} has {}: ", design, nines_text(nines_of(downtime)),
                    first, nines_text(nines_of(first_downtime)));
    text += gain == 0
                ? "the same downtime."
                : fmt::format("{} {} downtime a year, mostly in {}.", long_duration(std::abs(gain)),
                              gain > 0 ? "less" : "more", words.at(mostly_in));
    if (const double price = extra_cost; std::abs(price) >= 0.5) {
      const char* const more = price > 0 ? "more" : "less";
      text += fmt::format(" It costs {} {} a month {}", wording::number(std::abs(price)), currency,
                          more);
      if (price * gain > 0) {
        text += fmt::format(", so it pays off if a minute of downtime costs {} than {} {}", more,
                            wording::rounded(12 * price / (gain / 60), 2), currency);
      }
      text += ".";
    }
    return {.harm = text,
            .caveats = guess_caveat(first_guesses, "The result of " + first) +
                       guess_caveat(guesses, "The result of " + design)};
  }
};

/// The kind of mode that adds most to the downtime of `worse`.
std::string largest_difference(const Year& worse, const Year& better) {
  std::map<std::string, double> gains{
      {"", worse.without_failures.downtime - better.without_failures.downtime}};
  for (const resilience::Mode& mode : worse.modes) gains[mode.kind] += mode.downtime;
  for (const resilience::Mode& mode : better.modes) gains[mode.kind] -= mode.downtime;
  return std::ranges::max_element(gains, {}, [](const auto& each) { return each.second; })->first;
}

/// The two largest, unless they are negligible.
std::vector<DowntimePart> largest_parts(const Year& year) {
  if (year.downtime.value == 0) return {};
  const Year::WithoutFailures& calm = year.without_failures;
  std::vector<DowntimePart> parts{{"", calm.downtime, calm.downtime / year.downtime.value, {}}};
  parts.front().cause.errors = calm.cause;
  for (const resilience::Mode& mode : year.modes) {
    DowntimePart part{mode.name, mode.downtime, mode.share, mode.cause};
    if (mode.single) {
      part.per_year = mode.single->per_year;
      part.outage = mode.single->outage;
    }
    part.placement_assumed =
        year.imported && (mode.kind == "zone" || mode.kind == "region" || mode.kind == "link");
    parts.push_back(part);
  }
  cold_sort(parts, std::greater<>(), &DowntimePart::downtime);
  parts.front().is_largest = true;
  if (parts.size() > 2) parts.erase(parts.begin() + 2, parts.end());
  std::erase_if(parts, [](const DowntimePart& each) { return each.share < 0.005; });
  return parts;
}

std::string rates_note(const ResilienceSettings& settings) {
  std::vector<std::string> rates;
  const auto add = [&](const std::string& name, const FailureRate& rate) {
    rates.push_back(rate.mtbf == 0
                        ? name + " never"
                        : fmt::format("{} {} / {}{}", name, long_duration(rate.mtbf),
                                      long_duration(rate.mttr), rate.assumed ? "*" : ""));
  };
  for (std::size_t i = 0; i < failure_kinds.size(); ++i)
    add(failure_kinds[i].key, settings.rates[i]);
  for (const auto& [name, rate] : settings.services) add(name, rate);
  const bool assumed = std::ranges::any_of(settings.rates, &FailureRate::assumed);
  return fmt::format("MTBF / MTTR: {}.{}", fmt::join(rates, ", "),
                     assumed ? " * is a default rate, which the range halves and doubles; set your "
                               "own, as in --set resilience.crash.mtbf=1y."
                             : "");
}

}  // namespace

Findings findings_of_year(const Year& year) {
  const double downtime = year.downtime.value;
  Findings all{finding(YearNines{downtime, year.downtime.low, year.downtime.high, year.guesses,
                                 year.failover_assumptions})};
  for (const DowntimePart& each : largest_parts(year)) all.push_back(finding(each));
  SinglePoints points{{}, !year.guesses.open.empty()};
  BackgroundWork background;
  double of_regions = 0;
  for (const resilience::Mode& mode : year.modes) {
    if (mode.single_point_of_failure) points.modes.push_back(mode.name);
    if (mode.kind == "region") of_regions += mode.downtime;
    background.add(mode);
  }
  if (of_regions > downtime / 2 && of_regions < downtime)
    all.push_back(finding(WithoutRegionOutages{downtime - of_regions}));
  if (!points.modes.empty() || year.without_failures.downtime < downtime / 2)
    all.push_back(finding(points));
  if (year.imported) {
    all.back().caveats += fmt::format(
        R"(This assumes that {}calls are required unless marked "optional".)",
        year.has_cache ? "a failed read of a cache counts as a miss, and that other " : "");
  }
  if (!background.groups.empty()) all.push_back(finding(background));
  if (year.metrics.lost_writes > 0)
    all.push_back(finding(LostWritesAYear{year.metrics.lost_writes}));
  return all;
}

Findings findings_of_designs(const std::vector<Year>& years) {
  Findings all;
  const Year& first = years.front();
  const auto cost = first.cost.value_or(resilience::MonthlyCost());
  for (std::size_t i = 1; i < years.size(); ++i) {
    const Year& other = years[i];
    const bool gains = other.downtime.value < first.downtime.value;
    const bool is_priced = other.cost && other.cost->currency == cost.currency;
    all.push_back(finding(DowntimeCompared{
        other.scenario, first.scenario, other.downtime.value, first.downtime.value,
        gains ? largest_difference(first, other) : largest_difference(other, first),
        is_priced ? other.cost->monthly - cost.monthly : Measured::unknown, cost.currency,
        other.guesses, i == 1 ? first.guesses : Guesses()}));
  }
  return all;
}

Names notes_of_year(const Year& year) {
  Names notes{
      rates_note(year.settings),
      "Downtime is the share of failed requests times a year. Failures are independent; bad "
      "deploys, bugs and operator errors are not counted."};
  if (year.missed_deadline.known()) {
    notes.push_back(fmt::format("A request counts as failed if its answer took longer than {}.",
                                long_duration(year.missed_deadline)));
  }
  if (!year.managed.empty()) {
    notes.push_back(
        fmt::format("Managed, so down only with a region or at a rate given in \"resilience\": {}.",
                    fmt::join(year.managed, ", ")));
  }
  if (!year.left_out.empty()) {
    notes.push_back(fmt::format(R"(The scenario's own "{}" are left out.)",
                                fmt::join(year.left_out, R"(" and ")")));
  }
  if (year.run_expectations > 0) {
    notes.push_back(
        fmt::format("Not judged here, but by faultline run: {} of a single run.",
                    wording::counted(static_cast<double>(year.run_expectations), "expectation")));
  }
  for (const auto& [workload, rate] : year.mean_rates) {
    notes.push_back(
        fmt::format("Failures meet {} at its mean rate, {} requests/s, in an open loop.", workload,
                    wording::rounded(rate)));
  }
  if (year.drills.thinned) {
    notes.push_back(fmt::format(
        "The load is full when a failure begins and for {} of its steady state, and thinned in "
        "between.",
        long_duration(year.drills.window)));
    const double failed = year.drills.failed_without_failure;
    if (failed > 0.005 + 2 * year.without_failures.downtime / seconds_per_year) {
      notes.push_back(fmt::format(
          "At that full load, {} of requests failed without any failure, more than in the "
          "scenario's own run. Do not trust this result: use --full-load.",
          wording::percent(failed)));
    }
  }
  const double open = year.downtime.not_simulated;
  if (open > 0.01 * year.downtime.value && open >= 0.001) {
    notes.push_back(fmt::format(
        "Overlaps that were not simulated could add {} a year, which the range includes "
        "(--max-overlaps).",
        long_duration(open)));
  }
  return notes;
}

std::string cause_text(const resilience::ErrorCause& cause) { return explained(cause).first; }

std::string cause_text(const resilience::ModeCause& cause) {
  const auto [errors, is_limit] = explained(cause.errors);
  Names parts{errors.empty() && cause.lasting ? "cause not found" : errors};
  if (cause.wipes_out_all) {
    parts = {cause.is_overlap ? "no node is left" : "all services run only there"};
  } else if (!cause.wiped_out.empty()) {
    // The loss of a whole cache overloads what is behind it, which the diagnosis names.
    parts = {"no node of " + wording::listed(cause.wiped_out) + " is left", is_limit ? errors : ""};
  }
  if (cause.unrecovered) parts.emplace_back("it does not recover after the repair");
  parts.push_back(consumers_text(cause.consumers));
  std::erase(parts, "");
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string consumers_text(const std::vector<resilience::ConsumerHarm>& harms) {
  Names parts;
  for (const resilience::ConsumerHarm& each : harms) {
    Names verbs;
    if (each.stalls) verbs.emplace_back("stalls");
    if (each.falls_behind) verbs.emplace_back("falls behind");
    if (each.gives_up) verbs.emplace_back("gives up records");
    parts.push_back(each.consumer + " " + wording::listed(verbs));
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string found_text(const Year::Judged& expectation) {
  const auto& [text, metric, value, met] = expectation;
  if (metric == "nines") return nines_text(value);
  if (metric == "availability") return wording::percent(value);
  return metric == "downtime" ? long_duration(value) : wording::rounded(value);
}

std::string long_duration(double seconds) {
  constexpr double minute = 60;
  constexpr double hour = 60 * minute;
  constexpr double day = 24 * hour;
  if (seconds == 0) return "0 s";
  if (seconds < 0.9995) return wording::duration(seconds);
  if (seconds < 2 * minute) return wording::rounded(seconds) + " s";
  if (seconds < 0.9995 * hour) return wording::rounded(seconds / minute) + " min";
  if (seconds < 2 * day) return wording::rounded(seconds / hour) + " h";
  if (seconds < seconds_per_year / 2) return wording::rounded(seconds / day) + " days";
  return wording::rounded(seconds / seconds_per_year) + " y";
}

std::string nines_text(double nines) {
  return fmt::format("{:.2f}", std::floor(nines * 100 + 1e-9) / 100);
}

}  // namespace faultline::findings
