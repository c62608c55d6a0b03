#include "sim/experiment/resilience/summary.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/components/storage/conditional_write.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/no_cost.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/scenario/workload/workload.hpp"
#include "sim/summary/wording.hpp"

namespace faultline::resilience {
namespace {

/// Stands for no downtime at all, since JSON has no infinity.
constexpr double max_nines = 12;

double nines_of(double downtime) {
  return std::clamp(0 - std::log10(downtime / seconds_per_year), 0.0, max_nines);
}

double downtime_of(const Json& part) { return part["downtime"].get<double>(); }

/// Single points of failure first; then by downtime, and by harm to data.
void rank_modes(Json& modes, double downtime) {
  std::vector<Json> rows(modes.begin(), modes.end());
  cold_sort(rows, std::greater<>(), [](const Json& row) {
    return std::tuple(row["single_point_of_failure"].get<bool>(), downtime_of(row),
                      row["lost_writes"].get<double>(), row["violated"].size());
  });
  for (Json& row : rows) row["share"] = downtime > 0 ? downtime_of(row) / downtime : 0;
  modes = rows;
}

Json metrics_of(const Json& year) {
  const auto downtime = year["downtime"]["value"].get<double>();
  std::size_t single_points = 0;
  double lost_writes = 0;
  for (const Json& row : year["modes"]) {
    const bool of_nodes = row["kind"] == "crash";
    if (of_nodes && row["single_point_of_failure"] == true) {
      single_points += row["count"].get<std::size_t>();
    }
    lost_writes += row["lost_writes"].get<double>() * row.value("per_year", 0.0);
  }
  return {{"nines", nines_of(downtime)},
          {"availability", 1 - downtime / seconds_per_year},
          {"downtime", downtime},
          {"single_points_of_failure", single_points},
          {"lost_writes", lost_writes}};
}

/// "the crash of db leader (2 a year, 25 s each): db/1 was elected leader after 23.4 s"
std::string mode_text(const Json& row) {
  const auto name = row["name"].get<std::string>();
  const auto cause = row["cause"].get<std::string>();
  std::string text = fmt::format("overlapping failures of {}", name);
  if (row["kind"] != "overlap") {
    const auto per_year = row["per_year"].get<double>();
    text = fmt::format("the {} ({}, {} each)", name,
                       per_year >= 0.95 ? wording::rounded(per_year, 2) + " a year"
                                        : "once in " + wording::rounded(1 / per_year, 2) + " years",
                       long_duration(row["outage"].get<double>()));
  }
  return cause.empty() ? text : text + ": " + cause;
}

/// A crash rests on the number of nodes that remain. The year rests on those of the single points
/// of failure; without any, on all.
void mark_guesses(Json& year, const Scenario& scenario) {
  const Json guesses = open_guesses(scenario);
  if (guesses.is_null()) return;
  GuessList of_all;
  GuessList of_single_points;
  for (Json& row : year["modes"]) {
    if (row["kind"] != "crash") continue;
    GuessList list;
    for (const std::string& node : row["nodes"].get<std::vector<std::string>>()) {
      list.push_back(service_pointer(node.substr(0, node.find('/')), "nodes"));
    }
    list = only_open(list, guesses);
    if (!list.empty()) row["rests_on"] = list;
    std::ranges::copy(
        list,
        std::back_inserter(row["single_point_of_failure"] == true ? of_single_points : of_all));
  }
  year["guesses"] = guesses;
  year["rests_on"] = only_open(of_single_points.empty() ? of_all : of_single_points, guesses);
}

/// Names the failures that requests survive and consumers do not; empty if there is none.
std::string background_text(const Json& modes) {
  Json by_harm = Json::object();
  for (const Json& row : modes) {
    if (row.contains("consumers")) by_harm[string_at(row, {"consumers"})].push_back(row["name"]);
  }
  std::vector<std::string> parts;
  for (const auto& [harm, names] : by_harm.items()) {
    parts.push_back(
        fmt::format("{} ({})", harm, wording::listed(names.get<std::vector<std::string>>())));
  }
  if (parts.empty()) return "";
  return fmt::format("Background work suffers, which the nines do not count: {}.",
                     fmt::join(parts, "; "));
}

/// Of a scenario that was made from traces.
std::string assumptions_text(const Scenario& scenario) {
  const bool cached = std::ranges::any_of(scenario.services, [](const ServiceSettings& service) {
    return implements(*service.model, CacheInterface::interface_name);
  });
  return fmt::format(R"(This assumes that {}calls are required unless marked "optional".)",
                     cached ? "a failed read of a cache counts as a miss, and that other " : "");
}

std::vector<std::string> findings_of_year(const Json& year, const Scenario& scenario) {
  const bool imported = scenario.as_run.contains("guesses");
  const auto downtime = year["downtime"]["value"].get<double>();
  const auto low = year["downtime"]["low"].get<double>();
  const auto high = year["downtime"]["high"].get<double>();
  std::vector<std::string> findings{
      fmt::format("{} nines ({}): {} of downtime a year, range {} to {}.",
                  nines_text(nines_of(downtime)), wording::percent(1 - downtime / seconds_per_year),
                  long_duration(downtime), long_duration(low), long_duration(high))};
  if (downtime == 0) findings = {"No request failed in any failure mode that was simulated."};
  const std::string caveat = guess_caveat(year, guesses_behind(year));
  findings.front() += caveat;
  std::vector<std::string> assumptions;
  for (const ServiceSettings& service : scenario.services) {
    const auto& own = service.failover_assumptions;
    assumptions.insert(assumptions.end(), own.begin(), own.end());
  }
  findings.front() += assumptions_caveat(assumptions);
  std::vector<std::pair<double, std::string>> parts;
  if (const Json& calm = year["without_failures"]; downtime_of(calm) > 0) {
    const auto cause = calm["cause"].get<std::string>();
    parts.emplace_back(
        downtime_of(calm),
        fmt::format("the design itself, in which {} of requests fail without any failure{}",
                    wording::percent(downtime_of(calm) / seconds_per_year),
                    cause.empty() ? "" : ": " + cause));
  }
  std::vector<std::string> single_points;
  double of_regions = 0;
  for (const Json& row : year["modes"]) {
    const bool of_place = row["kind"] == "zone" || row["kind"] == "region" || row["kind"] == "link";
    if (downtime_of(row) > 0) {
      parts.emplace_back(
          downtime_of(row),
          mode_text(row) +
              (imported && of_place
                   ? ". The placement of nodes is assumed: zones are not known from traces"
                   : ""));
    }
    if (row["single_point_of_failure"] == true) {
      single_points.push_back(row["name"].get<std::string>());
    }
    if (row["kind"] == "region") of_regions += downtime_of(row);
  }
  cold_sort(parts, [](const auto& a, const auto& b) { return a.first > b.first; });
  for (std::size_t i = 0; i < std::min<std::size_t>(parts.size(), 2); ++i) {
    if (parts[i].first < 0.005 * downtime) break;
    findings.push_back(fmt::format("{} {} from {}.",
                                   wording::whole_percent(parts[i].first / downtime),
                                   i == 0 ? "of it comes" : "comes", parts[i].second));
  }
  if (of_regions > downtime / 2 && of_regions < downtime) {
    findings.push_back(fmt::format("Without region outages: {} nines, {} a year.",
                                   nines_text(nines_of(downtime - of_regions)),
                                   long_duration(downtime - of_regions)));
  }
  if (!single_points.empty()) {
    findings.push_back(
        fmt::format("Single points of failure: {}.", wording::listed(single_points)));
    if (!caveat.empty()) findings.back() += " This rests on the same guessed numbers of nodes.";
  } else if (downtime_of(year["without_failures"]) < downtime / 2) {
    findings.emplace_back("There is no single point of failure.");
  }
  if (imported) findings.back() += " " + assumptions_text(scenario);
  if (std::string text = background_text(year["modes"]); !text.empty())
    findings.push_back(std::move(text));
  if (const auto lost = year["metrics"]["lost_writes"].get<double>(); lost > 0) {
    findings.push_back(fmt::format("Failures lose about {} acknowledged writes a year.",
                                   wording::rounded(lost, 2)));
  }
  return findings;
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
                               "own in \"resilience\"."
                             : "");
}

bool is_steady(const WorkloadSettings& workload, const Scenario& scenario) {
  const auto has_one_rate = []([[maybe_unused]] const auto& arrivals) {
    if constexpr (requires { arrivals.rate + arrivals.stages.size(); }) {
      return arrivals.stages.empty();
    } else {
      return false;
    }
  };
  return is_passive(workload) ||
         (std::visit(has_one_rate, workload.arrivals) && workload.start == Time{} &&
          workload.stop >= Time{scenario.duration});
}

std::vector<std::string> notes_of_year(const Json& year, const Scenario& scenario,
                                       const ResilienceSettings& settings) {
  std::vector<std::string> notes{rates_note(settings)};
  notes.emplace_back(
      "Downtime is the share of failed requests times a year. Failures are independent; bad "
      "deploys, bugs and operator errors are not counted.");
  if (const auto managed = year["managed"].get<std::vector<std::string>>(); !managed.empty()) {
    notes.push_back(
        fmt::format("Managed, so down only with a region or at a rate given in \"resilience\": {}.",
                    fmt::join(managed, ", ")));
  }
  std::vector<std::string> left_out;
  for (const std::string key : {"faults", "changes"}) {
    if (!member_at(scenario.as_run, {key}).empty()) left_out.push_back('"' + key + '"');
  }
  if (!left_out.empty()) {
    notes.push_back(fmt::format("The scenario's own {} are left out.", wording::listed(left_out)));
  }
  if (!scenario.expectations.empty()) {
    notes.push_back(fmt::format(
        "Not judged here, but by faultline run: {} of a single run.",
        wording::counted(static_cast<double>(scenario.expectations.size()), "expectation")));
  }
  const Json& drills = year["drills"];
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    if (is_steady(scenario.workloads[i], scenario)) continue;
    notes.push_back(fmt::format(
        "Failures meet {} at its mean rate, {} requests/s, in an open loop.",
        scenario.workloads[i].name, wording::rounded(drills["rates"][i].get<double>())));
  }
  if (drills["thinned"] == true) {
    notes.push_back(fmt::format(
        "The load is full when a failure begins and for {} of its steady state, and thinned in "
        "between. Use --full-load to find retry storms after a failover.",
        long_duration(drills["window"].get<double>())));
    const auto failed = drills["failed_without_failure"].get<double>();
    if (failed > 0.005 + 2 * downtime_of(year["without_failures"]) / seconds_per_year) {
      notes.push_back(fmt::format(
          "At that full load, {} of requests failed without any failure, more than in the "
          "scenario's own run. Do not trust this result: use --full-load.",
          wording::percent(failed)));
    }
  }
  const auto open = year["downtime"]["not_simulated"].get<double>();
  if (open > 0.01 * year["downtime"]["value"].get<double>() && open >= 0.001) {
    notes.push_back(fmt::format(
        "Overlaps that were not simulated could add {} a year, which the range includes "
        "(--max-overlaps).",
        long_duration(open)));
  }
  return notes;
}

Json judged(const std::vector<Expectation>& expectations, const Json& metrics) {
  Json list = Json::array();
  for (const Expectation& each : expectations) {
    const std::string name = each.metric.substr(each.metric.find('.') + 1);
    const auto value = metrics[name].get<double>();
    std::string found = wording::rounded(value);
    if (name == "nines") found = nines_text(value);
    if (name == "availability") found = wording::percent(value);
    if (name == "downtime") found = long_duration(value);
    list.push_back(
        {{"text", each.text},
         {"value", value},
         {"found", found},
         {"met", (!each.below || value < *each.below) && (!each.above || value > *each.above)}});
  }
  return list;
}

/// The kind of failure in which the downtime of two designs differs most, in the direction of
/// `gain`.
std::string largest_difference(const Json& first, const Json& other, double gain) {
  static const std::map<std::string, std::string> words{
      {"crash", "crashes"},         {"slow", "slowdowns"},  {"zone", "zone outages"},
      {"region", "region outages"}, {"link", "partitions"}, {"overlap", "overlapping failures"}};
  std::map<std::string, double> gains;
  const auto add = [&](const Json& result, double sign) {
    gains["errors without any failure"] += sign * downtime_of(result["without_failures"]);
    for (const Json& row : result["modes"]) {
      gains[words.at(row["kind"].get<std::string>())] += sign * downtime_of(row);
    }
  };
  add(first, gain > 0 ? 1 : -1);
  add(other, gain > 0 ? -1 : 1);
  return std::ranges::max_element(gains, {}, [](const auto& each) { return each.second; })->first;
}

}  // namespace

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

Json summarised(Json year, const Scenario& scenario, const ResilienceSettings& settings) {
  rank_modes(year["modes"], year["downtime"]["value"].get<double>());
  year["metrics"] = metrics_of(year);
  mark_guesses(year, scenario);
  year["findings"] = findings_of_year(year, scenario);
  year["relays"] = false;  // a released key: no preset relays where its real system does not
  year["notes"] = notes_of_year(year, scenario, settings);
  year["expectations"] = judged(settings.expectations, year["metrics"]);
  return year;
}

std::vector<std::string> findings_of_designs(const Json& results) {
  std::vector<std::string> findings;
  const Json& first = results.front();
  for (std::size_t i = 1; i < results.size(); ++i) {
    const Json& other = results[i];
    const double gain = downtime_of(first["metrics"]) - downtime_of(other["metrics"]);
    std::string text = fmt::format(
        "{} has {} nines and {} has {}: ", other["scenario"].get<std::string>(),
        nines_text(other["metrics"]["nines"].get<double>()), first["scenario"].get<std::string>(),
        nines_text(first["metrics"]["nines"].get<double>()));
    text += gain == 0
                ? "the same downtime."
                : fmt::format("{} {} downtime a year, mostly in {}.", long_duration(std::abs(gain)),
                              gain > 0 ? "less" : "more", largest_difference(first, other, gain));
    const double price =
        number_at(other, {"cost", "monthly"}) - number_at(first, {"cost", "monthly"});
    const Json& currency = member_at(first, {"cost", "currency"});
    if (std::abs(price) >= 0.5 && currency == member_at(other, {"cost", "currency"})) {
      const auto unit = currency.get<std::string>();
      text += fmt::format(" It costs {} {} a month {}", wording::number(std::abs(price)), unit,
                          price > 0 ? "more" : "less");
      if (price * gain > 0) {
        text += fmt::format(", so it pays off if a minute of downtime costs {} than {} {}",
                            price > 0 ? "more" : "less",
                            wording::rounded(12 * price / (gain / 60), 2), unit);
      }
      text += ".";
    }
    for (const Json* design : {&first, &other}) {
      if (design == &first && i > 1) continue;
      text += guess_caveat(*design, guesses_behind(*design),
                           "The result of " + string_at(*design, {"scenario"}));
    }
    findings.push_back(std::move(text));
  }
  return findings;
}

}  // namespace faultline::resilience
