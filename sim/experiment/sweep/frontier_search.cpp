#include "sim/experiment/sweep/frontier_search.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include <fmt/format.h>

#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/results.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/prices/pricing.hpp"

namespace faultline {
namespace {

/// Throws BadInput if a cost is no number at some point.
void check_costs(const FrontierQuestion& question, const SweepPlan& plan,
                 const std::vector<std::uint64_t>& points) {
  for (const FrontierCost& cost : question.costs) {
    if (cost.figure) continue;
    try {
      for (const std::uint64_t point : points) cost_of_point(cost, plan, point);
    } catch (const BadValue& error) {
      refuse("--minimise " + cost.text, error.what());
    }
  }
}

}  // namespace

std::vector<std::uint64_t> settle_question(FrontierQuestion& question, const SweepPlan& plan,
                                           const std::set<std::uint64_t>& left_out) {
  std::vector<std::uint64_t> points;
  for (std::uint64_t point = 1; point <= plan.points(); ++point) {
    if (left_out.count(point) == 0) points.push_back(point);
  }
  check_costs(question, plan, points);
  const double statements =
      static_cast<double>(points.size()) *
      static_cast<double>(question.bounds.size() + (question.measured_cost() != nullptr ? 1 : 0)) *
      static_cast<double>(question.looks.size());
  question.confidence = 1 - (1 - usual_confidence) / statements;
  return points;
}

FrontierSearch::FrontierSearch(const SweepPlan& plan, FrontierQuestion question,
                               const SweepRunOptions& options, const std::string& out,
                               std::vector<std::uint64_t> points, Executor* executor,
                               Progress& progress)
    : plan_(plan),
      executor_(executor),
      question_(std::move(question)),
      options_(options),
      progress_(progress),
      points_(std::move(points)),
      sweep_(plan, out, options.resume) {}

int FrontierSearch::run() {
  sweep_.collector().recover_runs();
  const std::string result_file = sweep_.folder().path() + "/frontier.json";
  if (std::filesystem::exists(result_file)) {
    read_back(result_file);
  } else if (const int status = search(); status != exit_ok) {
    return status;
  }
  result_ = result_json();
  // First, since the latencies behind it go with the summaries.
  Manifest(sweep_.folder().path()).write("frontier.json", json_content(result_));
  for (const auto& [point, of_point] : tried_) {
    if (sweep_.tables().status_of_point(point) == "open") {
      sweep_.collector().summarise(point, of_point.trials);
    }
  }
  write_sweep(plan_, sweep_.tables(), sweep_.folder().path());
  sweep_.folder().remove_tasks();
  return exit_ok;
}

int FrontierSearch::search_by_bill() {
  std::map<double, std::vector<std::uint64_t>> by_floor;
  for (const std::uint64_t point : points_) {
    const Scenario scenario = plan_.scenario(point);
    by_floor[scenario.pricing ? min_monthly_cost(scenario) : 0].push_back(point);
  }
  for (const auto& [floor, tier] : by_floor) {
    if (const auto best = answer()) {
      const Json& high = tried_[*best].figures[question_.measured_cost()->text]["high"];
      if (high.is_number() && high < floor - 0.005) break;
    }
    if (const int status = decide(tier); status != exit_ok) return status;
  }
  return exit_ok;
}

int FrontierSearch::search() {
  const NamedMetric* const first =
      question_.costs.size() == 1 ? question_.measured_cost() : nullptr;
  if (first != nullptr && first->pointer.starts_with("/workloads/") &&
      (first->metric == "cost.monthly" || first->metric == "cost.compute")) {
    return search_by_bill();
  }
  for (const auto& tier : cost_tiers(question_.costs, plan_, points_)) {
    if (const int status = decide(tier); status != exit_ok) return status;
    const auto meets = [&](std::uint64_t point) {
      return tried_[point].verdict == FrontierVerdict::meets;
    };
    if (std::any_of(tier.begin(), tier.end(), meets)) break;
  }
  return exit_ok;
}

void FrontierSearch::read_back(const std::string& file) {
  const Json result = Document::read(file).root();
  for (const Json& point : result["points"]) {
    if (!point.contains("trials")) continue;
    TriedPoint& tried = tried_[point["point"].get<std::uint64_t>()];
    tried.trials = point["trials"].get<std::uint64_t>();
    tried.figures = point["figures"];
    for (const FrontierVerdict verdict :
         {FrontierVerdict::meets, FrontierVerdict::fails, FrontierVerdict::cut_short}) {
      if (point["verdict"] == name_of(verdict)) tried.verdict = verdict;
    }
    tried.dearer = point["verdict"] == "dearer" || point["verdict"] == "equally cheap";
  }
}

int FrontierSearch::decide(const std::vector<std::uint64_t>& tier) {
  std::vector<std::uint64_t> open = tier;
  for (const std::uint64_t trials : question_.looks) {
    if (open.empty()) break;
    if (const int status = run_until(open, trials); status != exit_ok) return status;
    for (const std::uint64_t point : open) look_at(point, trials);
    std::erase_if(open, [&](std::uint64_t point) {
      TriedPoint& tried = tried_[point];
      if (tried.verdict != FrontierVerdict::undecided) return true;
      tried.dearer = surely_dearer(point, tier);
      return tried.dearer;
    });
  }
  return exit_ok;
}

int FrontierSearch::run_until(const std::vector<std::uint64_t>& points, std::uint64_t trials) {
  std::vector<std::uint64_t> missing;
  for (const std::uint64_t point : points) {
    for (std::uint64_t trial = 1; trial <= trials; ++trial) {
      const std::uint64_t number = plan_.number_of(point, trial);
      if (!sweep_.tables().is_done(number)) missing.push_back(number);
    }
  }
  const auto bar = progress_.stage(fmt::format("{} points, {} trials", points.size(), trials));
  bar->count_runs(0, missing.size());
  std::unique_ptr<Progress::Notice> word;
  if (!options_.out.empty()) {
    word = progress_.if_interrupted(what_is_kept);
  }
  std::size_t begun = 0;
  std::size_t ended = 0;
  SweepRunner runner{plan_,    sweep_.folder(), sweep_.tables(), sweep_.collector(),
                     options_, progress_,       executor_};
  return runner.run(
      [&]() -> std::optional<std::uint64_t> {
        if (begun == missing.size()) return std::nullopt;
        return missing[begun++];
      },
      [&](const SweepTask&) {
        bar->show(static_cast<double>(++ended) / static_cast<double>(missing.size()));
      });
}

void FrontierSearch::look_at(std::uint64_t point, std::uint64_t number) {
  const std::vector<Trial> trials = sweep_.collector().trials(point, number);
  TriedPoint& tried = tried_[point];
  tried.verdict = judge_point(question_.bounds, trials, question_.confidence);
  tried.trials = number;
  const auto note = [&](const std::string& text, const NamedMetric& figure,
                        const std::optional<Estimate>& estimate) {
    Json& json = tried.figures[text] = estimate_json(estimate);
    if (estimate && std::isinf(estimate->value)) json["value"] = nullptr;
    if (const double share = share_unanswered(figure, trials); share > 0)
      json["unanswered"] = share;
  };
  for (const FrontierBound& bound : question_.bounds) {
    note(bound.text, bound.figure, estimate_of_bound(bound, trials, question_.confidence));
  }
  const auto* cost = question_.measured_cost();
  if (cost == nullptr) return;
  note(cost->text, *cost, estimate_of_figure(*cost, trials, question_.confidence));
  const bool is_candidate =
      tried.verdict == FrontierVerdict::meets || tried.verdict == FrontierVerdict::undecided;
  if (is_candidate && !tried.figures[cost->text]["value"].is_number()) {
    refuse(
        "--minimise " + cost->text,
        fmt::format(
            "point {} ({}) has no value for this metric, so its cost is unknown (choose another)",
            point, plan_.words(point)));
  }
}

bool FrontierSearch::surely_dearer(std::uint64_t point, const std::vector<std::uint64_t>& tier) {
  const auto* cost = question_.measured_cost();
  return std::any_of(tier.begin(), tier.end(), [&](std::uint64_t other) {
    if (tried_[other].verdict != FrontierVerdict::meets) return false;
    if (cost == nullptr) return true;  // equally cheap: the answer is there
    if (failures_behind_cost(other) > 0) return false;
    if (failures_behind_cost(point) > 0) return true;
    const Json& low = tried_[point].figures[cost->text]["low"];
    const Json& high = tried_[other].figures[cost->text]["high"];
    return low.is_number() && high.is_number() && high < low;
  });
}

std::optional<std::uint64_t> FrontierSearch::answer() const {
  std::optional<std::uint64_t> best;
  const auto* cost = question_.measured_cost();
  const auto measured = [&](std::uint64_t point) {
    return std::pair(failures_behind_cost(point),
                     tried_.at(point).figures[cost->text]["value"].get<double>());
  };
  for (const auto& [point, of_point] : tried_) {
    if (of_point.verdict != FrontierVerdict::meets) continue;
    if (!best || (cost != nullptr && measured(point) < measured(*best))) best = point;
  }
  return best;
}

Json FrontierSearch::point_json(std::uint64_t point) const {
  Json json = {{"point", point}, {"values", values_by_pointer(plan_, point)}};
  for (const FrontierCost& cost : question_.costs) {
    if (!cost.figure) json["costs"][cost.text] = cost_of_point(cost, plan_, point);
  }
  const auto found = tried_.find(point);
  const bool dearer = found == tried_.end() || found->second.dearer;
  const bool alike = found != tried_.end() && question_.measured_cost() == nullptr;
  json["verdict"] = !dearer ? name_of(found->second.verdict) : alike ? "equally cheap" : "dearer";
  if (found == tried_.end()) return json;
  json["trials"] = found->second.trials;
  json["figures"] = found->second.figures;
  return json;
}

Json FrontierSearch::result_json() const {
  Json json = sweep_head(plan_);
  json.erase("trials");
  json["question"] = plan_.question();
  json["confidence_of_each_interval"] = question_.confidence;
  const auto best = answer();
  json["answer"] = best ? point_json(*best) : Json(nullptr);
  json["points"] = Json::array();
  for (const auto& tier : cost_tiers(question_.costs, plan_, points_)) {
    for (const std::uint64_t point : tier) json["points"].push_back(point_json(point));
  }
  return json;
}

double FrontierSearch::failures_behind_cost(std::uint64_t point) const {
  const auto* cost = question_.measured_cost();
  if (cost == nullptr) return 0;
  const double share = tried_.at(point).figures[cost->text].value("unanswered", 0.0);
  const double quantile = quantile_named(Json::json_pointer(cost->pointer)).value_or(0.99);
  return failures_exceed_tail(1 - share, quantile) ? share : 0;
}

std::size_t FrontierSearch::count(FrontierVerdict verdict) const {
  return static_cast<std::size_t>(std::count_if(tried_.begin(), tried_.end(), [&](const auto& of) {
    return of.second.verdict == verdict && !of.second.dearer;
  }));
}

std::size_t FrontierSearch::as_cheap_as(std::uint64_t best) const {
  const auto* cost = question_.measured_cost();
  if (cost == nullptr) return 0;
  const Json& high = tried_.at(best).figures[cost->text]["high"];
  return static_cast<std::size_t>(
      std::count_if(tried_.begin(), tried_.end(), [&](const auto& other) {
        const Json& low = other.second.figures[cost->text]["low"];
        return other.first != best && other.second.verdict == FrontierVerdict::meets &&
               failures_behind_cost(other.first) <= failures_behind_cost(best) &&
               !(low.is_number() && high.is_number() && low > high);
      }));
}

}  // namespace faultline
