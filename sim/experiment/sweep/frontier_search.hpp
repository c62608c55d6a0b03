// Runs the search for the cheapest point that frontier.hpp describes, and writes frontier.json.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/experiment/sweep/executors/runner.hpp"
#include "sim/experiment/sweep/frontier.hpp"

namespace faultline {

struct FrontierQuestion {
  std::vector<FrontierBound> bounds;
  std::vector<FrontierCost> costs;
  std::vector<std::uint64_t> looks;
  double confidence = usual_confidence;  ///< It is corrected for the number of intervals.

  const NamedMetric* measured_cost() const {
    return costs.back().figure ? &*costs.back().figure : nullptr;
  }
};

/// What is known of a point that was tried.
struct TriedPoint {
  FrontierVerdict verdict = FrontierVerdict::undecided;
  /// Than one that meets, or equally cheap: it does not matter whether this one does.
  bool dearer = false;
  std::uint64_t trials = 0;
  Json figures = Json::object();  ///< by the text of a bound or a measured cost
};

/// Returns the points to search, and sets question.confidence for their number. Throws BadInput if
/// a cost is not a number at one of them.
std::vector<std::uint64_t> settle_question(FrontierQuestion& question, const SweepPlan& plan,
                                           const std::set<std::uint64_t>& left_out);

class FrontierSearch {
 public:
  /// Opens the folder `out`. Runs on this machine if `executor` is null. Throws as OpenSweep.
  FrontierSearch(const SweepPlan& plan, FrontierQuestion question, const SweepRunOptions& options,
                 const std::string& out, std::vector<std::uint64_t> points, Executor* executor,
                 Progress& progress);

  /// Searches, or reads the result of a finished search in the folder. Returns exit_ok, with or
  /// without an answer, unless runs fail. The members below are for use after exit_ok.
  int run();

  /// The content of frontier.json, but for the "trade_offs" that the command adds.
  const Json& result() const { return result_; }
  const FrontierQuestion& question() const { return question_; }
  const std::map<std::uint64_t, TriedPoint>& tried() const { return tried_; }
  /// The number of points that were too expensive to be worth a run.
  std::size_t untried() const { return points_.size() - tried_.size(); }
  const SweepTables& tables() { return sweep_.tables(); }

  /// The share of requests without an answer, if the measured cost is a latency that hides them;
  /// else 0. A mean or a maximum may hide as many as p99 may.
  double failures_behind_cost(std::uint64_t point) const;
  std::size_t count(FrontierVerdict verdict) const;
  /// Counts the other points within the bounds whose measured cost is not clearly higher.
  std::size_t as_cheap_as(std::uint64_t best) const;

 private:
  int search();
  /// The price of a point's hosts is a floor under its bill. Tries points by that, until it is
  /// above the bill of one that meets.
  int search_by_bill();
  /// What a search that is over has found.
  void read_back(const std::string& file);
  /// Runs trials of the tier's points until all are decided, or have had the most.
  int decide(const std::vector<std::uint64_t>& tier);
  int run_until(const std::vector<std::uint64_t>& points, std::uint64_t trials);
  void look_at(std::uint64_t point, std::uint64_t number);
  /// Whether another point of the tier keeps the bounds and is certainly cheaper, so that no more
  /// need be known of this one.
  bool surely_dearer(std::uint64_t point, const std::vector<std::uint64_t>& tier);
  /// The cheapest that meets; of equally cheap ones the first. A latency that hides failures is
  /// dearer than any that hides fewer.
  std::optional<std::uint64_t> answer() const;
  Json point_json(std::uint64_t point) const;
  Json result_json() const;

  const SweepPlan& plan_;
  Executor* executor_;  ///< nothing: processes of this machine
  FrontierQuestion question_;
  const SweepRunOptions& options_;
  Progress& progress_;
  std::vector<std::uint64_t> points_;
  std::map<std::uint64_t, TriedPoint> tried_;
  Json result_;
  OpenSweep sweep_;
};

}  // namespace faultline
