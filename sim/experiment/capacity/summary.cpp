#include "sim/experiment/capacity/summary.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/format.h>

#include "sim/core/cold_sort.hpp"
#include "sim/core/statistics/interval.hpp"
#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/diagnosis_view.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/no_cost.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/trials/resamples.hpp"
#include "sim/run/result/result.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/workload/workload.hpp"
#include "sim/summary/wording.hpp"

namespace faultline::capacity {
namespace {

/// A service that is less busy than this at capacity says little about where it would saturate.
constexpr double min_ranked_utilisation = 0.01;
constexpr double half_busy = 0.5;

/// The objective that is missed first within a bracket, and how far into the bracket, from 0 to 1.
struct Crossing {
  std::size_t objective = 0;
  double position = 1;
};

Crossing crossing_of(const Bracket& bracket, const Objectives& objectives) {
  std::optional<Crossing> first;
  for (std::size_t i = 0; i < objectives.used.size(); ++i) {
    const Objective& objective = objectives.used[i];
    if (objective.met(*bracket.missed)) continue;
    const Json from = bracket.met != nullptr ? objective.value(*bracket.met) : Json();
    const Json to = objective.value(*bracket.missed);
    double position = 0;
    if (from.is_number() && to.is_number() && from != to) {
      position = (objective.bound - from.get<double>()) / (to.get<double>() - from.get<double>());
    }
    position = std::clamp(position, 0.0, 1.0);
    if (!first || position < first->position) first = Crossing{i, position};
  }
  return first.value_or(Crossing{});
}

std::string rate_text(double rate) { return wording::rounded(rate) + " requests/s"; }

class Summary {
 public:
  Summary(const LoadedScenario& scenario, const TrialLimits& found, const Runner& runner)
      : scenario_(scenario),
        found_(found),
        runner_(runner),
        first_(found.brackets.front()),
        runs_(runner.of_trial(1)),
        phase_(normal_phase(scenario, *runs_.back())) {
    if (first_.missed == nullptr) return;
    limit_ = crossing_of(first_, found.objectives).objective;
    const std::string& phase = found.objectives.used[*limit_].phase;
    if (runs_.front()->result["resources"].contains(phase)) phase_ = phase;
    diagnosed_ = diagnosed_limit();
  }

  Json json() const {
    const Scenario& base = scenario_.base();
    Json json = {{"faultline", version},
                 {"scenario", base.name},
                 {"seed", base.seed},
                 {"outcome", outcome()},
                 {"confidence", usual_confidence},
                 {"runs", runner_.simulated()},
                 {"phase", phase_},
                 {"capacity", estimate()},
                 {"limited_by", or_null(limit_)},
                 {"limit", diagnosed_},
                 {"bottlenecks", bottlenecks()},
                 {"objectives", objectives()},
                 {"set_aside", Json::array()},
                 {"curve", curve()}};
    for (const auto& [text, why] : found_.objectives.set_aside) {
      json["set_aside"].push_back({{"text", text}, {"why", why}});
    }
    if (const Json bill = cost(); !bill.is_null()) json["cost"] = bill;
    if (base.scaled) json["extrapolation"] = extrapolation_of(base);
    const std::string caveats = add_guesses(json);
    json["findings"] = findings(json, caveats);
    json["notes"] = notes();
    json["as_run"] = base.as_run;
    return json;
  }

 private:
  std::string outcome() const {
    if (!first_.closed) return "incomplete";
    if (first_.met == nullptr) return "none";
    return first_.missed == nullptr ? "at_least" : "found";
  }

  /// The mean of the trials' limits. Its interval covers their spread and their brackets.
  Json estimate() const {
    if (first_.met == nullptr) return nullptr;
    std::vector<double> loads;
    std::vector<double> factors;
    double bracket_low = 0;
    double bracket_high = 0;
    bool bounded = true;
    for (const Bracket& bracket : found_.brackets) {
      if (!bracket.closed && !loads.empty()) continue;
      const LoadProbe none{1, 0};
      const LoadProbe& from = bracket.met != nullptr ? *bracket.met : none;
      const double low = bracket.met != nullptr ? bracket.met->load : 0;
      const Measurement& to = bracket.missed != nullptr ? *bracket.missed : *bracket.met;
      const double high = std::max(low, to.load);
      const bool between = bracket.closed && bracket.missed != nullptr;
      const double position = between ? crossing_of(bracket, found_.objectives).position : 0;
      loads.push_back(low + position * (high - low));
      factors.push_back(from.factor + position * (to.factor - from.factor));
      bracket_low += low;
      bracket_high += high;
      bounded = bounded && bracket.missed != nullptr;
    }
    const auto trials = static_cast<double>(loads.size());
    const Estimate load = mean_interval(loads);
    const double spread = loads.size() > 1 ? load.half_width() : 0;
    const double factor = mean_interval(factors).value;
    const double high = std::max(load.value + spread, bracket_high / trials);
    Json json = {{"value", load.value},
                 {"low", std::max(0.0, std::min(load.value - spread, bracket_low / trials))},
                 {"high", bounded ? Json(high) : Json()},
                 {"trials", loads.size()},
                 {"factor", factor},
                 {"workloads", Json::object()}};
    if (const auto& run = found_.confirmation; run && json["low"] > run->load)
      json["low"] = run->load;
    for (const std::size_t i : scenario_.varied()) {
      // Between two numbers of sessions, only the lower one is known to meet the objectives.
      const std::uint64_t sessions = scenario_.sessions(i, std::min(factor, first_.met->factor));
      if (sessions == 0 && scenario_.rate(i) == 0) continue;
      json["workloads"][scenario_.base().workloads[i].name] =
          sessions > 0 ? Json{{"sessions", sessions}} : Json{{"rate", factor * scenario_.rate(i)}};
    }
    return json;
  }

  /// The limit in the diagnosis of the first run that missed the objectives, with that run's load.
  /// An objective may be missed before anything is saturated; then a run just above it may tell.
  /// Failing that, where all else is idle, it is what is saturated without a utilisation: a lock.
  Json diagnosed_limit() const {
    constexpr double max_excess = 1.25;
    for (const Measurement* run : runs_) {
      if (run->factor < first_.missed->factor) continue;
      if (run->factor > max_excess * first_.missed->factor) break;
      const Json* episode = limited_episode(run->result, phase_);
      Json limit =
          episode != nullptr ? episode->at("limit") : steady_bottleneck(run->result, phase_);
      if (limit.is_null()) continue;
      limit["load"] = run->load;
      return limit;
    }
    if (first_.missed->utilisation(phase_) >= half_busy) return nullptr;
    for (Json resource : member_at(first_.missed->result, {"resources", phase_})) {
      if (resource["saturated"] == false) continue;
      resource["load"] = first_.missed->load;
      return resource;
    }
    return nullptr;
  }

  /// By the utilisation law. A pool whose holders wait for something busy fills faster than in
  /// proportion to the load, and would not without that; a lighter run then gives its demand.
  double saturating_load(const Json& resource) const {
    const double load = first_.met->load / resource["utilisation"].get<double>();
    const Measurement& lighter = nearest_run(runs_, first_.met->factor / 4);
    for (const Json& same : member_at(lighter.result, {"resources", phase_})) {
      if (!is_same_resource(same, resource) || !(same["utilisation"] > 0)) continue;
      const double projected = lighter.load / same["utilisation"].get<double>();
      if (projected > 1.25 * load) return projected;
    }
    return load;
  }

  /// One resource of each service and link at capacity: the limit, then the others in the order of
  /// saturation. A service that shares a saturated host does not appear again.
  Json bottlenecks() const {
    Json ranked = Json::array();
    if (first_.met == nullptr) return ranked;
    const Json& busiest = member_at(first_.met->result, {"bottlenecks", phase_});
    const Json first = diagnosed_.is_null() && !busiest.empty() ? busiest[0] : diagnosed_;
    std::vector<Json> all;
    for (Json resource : member_at(first_.met->result, {"resources", phase_})) {
      const auto used = resource["utilisation"].get<double>();
      if (used < min_ranked_utilisation) continue;
      resource["saturates_at"] =
          is_same_resource(resource, first) ? first_.met->load / used : saturating_load(resource);
      resource["waits_for_calls"] = false;  // a key of earlier releases
      all.push_back(std::move(resource));
    }
    cold_sort(all, {}, [&](const Json& each) {
      return is_same_resource(each, first) ? 0 : each["saturates_at"].get<double>();
    });
    for (const Json& resource : all) {
      const auto same = [&](const Json& each) {
        return each["of"] == resource["of"] ||
               std::ranges::count(each["shared_with"], resource["of"]) > 0 ||
               (each["resource"] == resource["resource"] &&
                std::ranges::count(resource["shared_with"], each["of"]) > 0);
      };
      if (std::ranges::none_of(ranked, same)) ranked.push_back(resource);
    }
    return ranked;
  }

  Json objectives() const {
    constexpr std::array sources{"expect", "--where", "default"};
    Json all = Json::array();
    for (const Objective& objective : found_.objectives.used) {
      const Measurement& run = first_.met != nullptr ? *first_.met : *first_.missed;
      all.push_back({{"text", objective.text},
                     {"source", sources.at(static_cast<std::size_t>(objective.source))},
                     {"metric", objective.metric},
                     {"unit", name_of(objective.unit)},
                     {"bound", objective.metric.empty() ? Json() : Json(objective.bound)},
                     {"value", objective.value(run)},
                     {"met", objective.met(run)}});
    }
    return all;
  }

  Json point_of(const Measurement& run) const {
    Json point = {{"factor", run.factor},
                  {"load", run.load},
                  {"goodput", 0.0},
                  {"utilisation", run.utilisation(phase_)},
                  {"workloads", Json::object()},
                  {"values", Json::array()},
                  {"missed", Json::array()}};
    for (const std::size_t i : scenario_.varied()) {
      const std::string& name = scenario_.base().workloads[i].name;
      const Json& metrics = member_at(run.result, {"workloads", name, "phases", phase_});
      if (!(number_at(metrics, {"operations"}) > 0)) continue;
      point["goodput"] = point["goodput"].get<double>() + number_at(metrics, {"goodput"});
      point["workloads"][name] = {{"p50", member_at(metrics, {"latency", "p50"})},
                                  {"p99", member_at(metrics, {"latency", "p99"})},
                                  {"availability", member_at(metrics, {"availability"})}};
    }
    for (const Objective& objective : found_.objectives.used) {
      if (!objective.met(run)) point["missed"].push_back(point["values"].size());
      point["values"].push_back(objective.value(run));
    }
    return point;
  }

  Json curve() const {
    Json points = Json::array();
    const Measurement* last = nullptr;
    for (const Measurement* run : runs_) {
      if (last == nullptr || !scenario_.same(last->factor, run->factor)) {
        points.push_back(point_of(*run));
      }
      last = run;
    }
    return points;
  }

  Json cost() const {
    if (first_.met == nullptr) return nullptr;
    // Every workload has the bill of the whole system.
    const Json& result = first_.met->result;
    const Json& metrics = member_at(result["workloads"].front(), {"phases", "all", "cost"});
    if (!member_at(metrics, {"monthly"}).is_number()) return nullptr;
    return {{"monthly", metrics["monthly"]},
            {"per_million_requests", member_at(metrics, {"per_million_requests"})},
            {"currency", member_at(result, {"cost", "currency"})}};
  }

  std::string headline(const Json& capacity) const {
    if (capacity.is_null()) {
      return fmt::format("{} the objectives, down to {}.",
                         first_.closed ? "No load meets" : "No load so far meets",
                         rate_text(first_.missed->load));
    }
    const auto number = [&](const char* key) { return capacity[key].get<double>(); };
    const bool closed = std::ranges::all_of(
        scenario_.varied(), [&](std::size_t i) { return scenario_.sessions(i, 1) > 0; });
    const std::string times =
        fmt::format("{} times the scenario's {}{}", wording::rounded(number("factor"), 2),
                    closed ? "sessions" : "load", no_cost_caveat(first_.met->result));
    if (capacity["high"].is_null()) {
      return fmt::format("Capacity: at least {}, {}.", rate_text(number("value")), times);
    }
    return fmt::format("Capacity: {} ({} to {}), {}.", rate_text(number("value")),
                       wording::rounded(number("low")), wording::rounded(number("high")), times);
  }

  static std::string of_workloads(const Json& workloads) {
    std::vector<std::string> parts;
    for (const auto& [name, load] : workloads.items()) {
      parts.push_back(fmt::format("{} of {}",
                                  load.contains("rate")
                                      ? wording::rounded(load["rate"].get<double>()) + "/s"
                                      : wording::counted(load["sessions"].get<double>(), "session"),
                                  name));
    }
    return fmt::format("That is {}.", wording::listed(parts));
  }

  std::string saturation_text(const Json& bottleneck) const {
    return fmt::format("{} ({}), at about {}/s{}", limit_owner(bottleneck), limit_use(bottleneck),
                       wording::rounded(bottleneck["saturates_at"].get<double>()),
                       no_cost_caveat(first_.met->result, bottleneck));
  }

  std::string limit_line(const std::string& clause) const {
    return fmt::format("At {}, the bottleneck{} is {}.", rate_text(number_at(diagnosed_, {"load"})),
                       clause, qualified_limit_text(first_.missed->result, diagnosed_));
  }

  static std::string cost_text(const Json& bill) {
    const std::string currency =
        bill["currency"].is_string() ? " " + bill["currency"].get<std::string>() : "";
    std::string text = fmt::format("Cost at capacity: {}{} a month",
                                   wording::number(bill["monthly"].get<double>()), currency);
    if (const Json& unit = bill["per_million_requests"]; unit.is_number()) {
      text += fmt::format(", {}{} per million requests", wording::rounded(unit.get<double>()),
                          currency);
    }
    return text + ".";
  }

  /// Of the lowest load above the capacity at which followers fall behind.
  void add_growing_lag(std::vector<std::string>& lines) const {
    for (const Measurement* run : runs_) {
      for (const Objective& each : found_.objectives.used) {
        if (run->factor <= first_.met->factor || !each.is_lag_growth() || each.met(*run)) continue;
        return lines.push_back(
            fmt::format("At {}, the replication lag of {} keeps growing, by {} a second.",
                        rate_text(run->load), Json::json_pointer(each.pointer).back(),
                        wording::duration(each.value(*run).get<double>())));
      }
    }
  }

  /// Caveats follow the headline and the bottleneck, which then moves up to stay in sight.
  std::vector<std::string> findings(const Json& json, const std::string& caveats) const {
    const Json& capacity = json["capacity"];
    std::vector<std::string> lines{headline(capacity)};
    bool moves_up = !caveats.empty();
    if (moves_up) lines.push_back(caveats.substr(1));
    const auto add_bottleneck = [&](const std::string& line) {
      if (std::exchange(moves_up, false)) {
        lines[1] = line + caveats;
      } else {
        lines.push_back(line);
      }
    };
    if (capacity.is_null()) {
      for (const Json& objective : json["objectives"]) {
        if (objective["met"] == true) continue;
        lines.push_back(fmt::format("Missed: {} (it is {}).", objective["text"].get<std::string>(),
                                    value_text(objective, objective["value"])));
      }
      if (!diagnosed_.is_null()) add_bottleneck(limit_line(""));
      return lines;
    }
    const Json& workloads = capacity["workloads"];
    if (workloads.size() > 1 || (!workloads.empty() && workloads.front().contains("sessions"))) {
      lines.push_back(of_workloads(workloads));
    }
    if (limit_) {
      lines.push_back(fmt::format("Limited by {}.", found_.objectives.used[*limit_].text));
    } else if (first_.closed) {
      lines.push_back(
          fmt::format("The search ends there: raise --max-load, with a shorter duration{} to keep "
                      "the runs small.",
                      can_scale_down(scenario_.base()) ? " or --scale" : ""));
    }
    add_growing_lag(lines);
    const Json& ranked = json["bottlenecks"];
    const std::string clause = phase_ == "before" ? "" : wording::in_phase(phase_);
    // A limit without a utilisation, such as a lock, is not among the ranked.
    const bool limit_is_ranked =
        diagnosed_.is_null() || (!ranked.empty() && is_same_resource(ranked[0], diagnosed_));
    if (!limit_is_ranked || !member_at(diagnosed_, {"settings"}).empty()) {
      add_bottleneck(limit_line(clause));
    } else if (limit_ && first_.closed && first_.missed->utilisation(phase_) < half_busy) {
      lines.emplace_back(
          "No resource is even half busy at that load: look for bursts or a tight objective.");
    }
    if (limit_is_ranked && !ranked.empty()) {
      add_bottleneck(fmt::format("First to saturate{}: {}.", clause, saturation_text(ranked[0])));
    }
    if (const std::size_t next = limit_is_ranked ? 1 : 0; next < ranked.size()) {
      lines.push_back(fmt::format("Next: {}.", saturation_text(ranked[next])));
    }
    if (json.contains("cost")) lines.push_back(cost_text(json["cost"]));
    return lines;
  }

  /// Returns their caveats.
  std::string add_guesses(Json& json) const {
    Json guesses = open_guesses(scenario_.base());
    if (guesses.is_null()) return "";
    const Measurement& run = first_.met != nullptr ? *first_.met : *first_.missed;
    const Json& ranked = json.at("bottlenecks");
    const Json limit = diagnosed_.is_null() && !ranked.empty() ? ranked[0] : diagnosed_;
    GuessList list = guesses_behind(limit);
    const auto& services = scenario_.base().services;
    for (const ServiceSettings& service : services) {
      if (service.name != string_at(limit, {"of"}) || !service.model->consumes()) continue;
      for (const auto source : service.upstreams) {
        list.push_back(service_pointer(services[source].name, "partitions"));
      }
    }
    if (first_.missed != nullptr) {
      const auto episodes = episodes_in_phase(first_.missed->result, phase_);
      if (!episodes.empty())
        std::ranges::copy(guesses_behind(*episodes.front()), std::back_inserter(list));
    }
    guesses["busiest"] = member_at(run.result, {"guesses", "busiest"});
    json["guesses"] = guesses;
    json["rests_on"] = only_open(list, guesses);
    std::string text = guess_caveat(json, list);
    if (first_.met != nullptr) {
      text += other_limits_caveat(json, list) +
              guess_caveat(json, with_guessed_load({}, guesses), "The multiple of the load");
    }
    return text;
  }

  std::vector<std::string> notes() const {
    std::vector<std::string> notes = scenario_.notes();
    if (has_resamples(scenario_.base().as_run)) notes.emplace_back(resamples_unused);
    if (const auto& run = found_.confirmation) {
      notes.push_back(
          fmt::format("the search used short runs; one of {} confirmed {}{}",
                      run->length > 0 ? wording::duration(run->length) : "the whole duration",
                      rate_text(run->load),
                      run->length > 0 ? ", and may miss stalls that come less often" : ""));
    }
    const bool only_before = std::ranges::all_of(found_.objectives.used, [](const Objective& each) {
      return each.metric.empty() || each.phase == "before";
    });
    if (only_before) {
      notes.emplace_back(
          "the objectives cover the time before the first fault; --where can name another phase");
    }
    if (found_.status != exit_ok) {
      notes.emplace_back("partial result: the search was stopped before its end");
    }
    return notes;
  }

  const LoadedScenario& scenario_;
  const TrialLimits& found_;
  const Runner& runner_;
  const Bracket& first_;
  std::vector<const Measurement*> runs_;  ///< of the first trial
  std::string phase_;                     ///< of the curve and the bottlenecks
  std::optional<std::size_t> limit_;      ///< the objective that the first trial misses first
  Json diagnosed_;                        ///< see diagnosed_limit()
};

}  // namespace

std::string value_text(const Json& objective, const Json& value) {
  if (value.is_string()) return value.get<std::string>();
  if (!value.is_number()) return "not measured";
  const auto number = value.get<double>();
  if (objective["unit"] == "duration") return wording::duration(number);
  if (objective["unit"] == "fraction") return wording::percent(number);
  if (objective["unit"] == "size") return wording::bytes(number);
  return wording::number(number);
}

Json summarise(const LoadedScenario& scenario, const TrialLimits& found, const Runner& runner) {
  return Summary(scenario, found, runner).json();
}

}  // namespace faultline::capacity
