// The findings that contrast compared runs in one metric each.
#pragma once

#include <functional>
#include <span>

#include "sim/findings/comparison.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {

using summary::ComparedRun;
using ComparedRuns = std::vector<ComparedRun>;

/// A metric on which runs are compared.
struct Dimension {
  std::string title, chart, unit;
  summary::ComparedMetric metric;
  double min_ratio = 1.1;  ///< smaller differences are not worth a sentence
  double min_gap = 0;
  std::string better{};  ///< "less" or "more", if the sentence is to say which runs are better
  /// An episode that affects a smaller share of the operations cannot explain a difference.
  double min_affected = 0;
  std::string harm{};  ///< from harm_name(), without a subject if it is a total
};

/// The runs that were measured to be on either side of the CAP theorem.
struct CapSides {
  Names consistent, available;
  bool sampled = false;  ///< some of the consistent ones are known to be so only in a sample
  FAULTLINE_FINDING("cp_against_ap", consistent, available, sampled)

  explicit CapSides(const ComparedRuns& runs);
  bool has_both() const { return !consistent.empty() && !available.empty(); }
  Finding text() const;
};

/// The share of requests that failed in `faster`, if it may only look fast for that; else unknown.
Measured hidden_failures(const Requests& faster, const Requests& slower);

/// Finds the differences between runs, as far as their trials support them.
class Contrasts {
 public:
  explicit Contrasts(const ComparedRuns& runs) : runs_(runs) {}

  /// The runs in two groups, divided where their values are furthest apart.
  std::optional<Finding> of(const Dimension& dimension);
  /// Of the first difference that the diagnosis of the worse run explains.
  const std::optional<Finding>& cause() const { return cause_; }
  /// Whether means of latency differ, without the trials showing that it is no chance.
  bool latency_is_open() const { return latency_is_open_; }
  /// Names the metrics whose means differ, but not significantly.
  std::optional<Finding> unproven() const;

 private:
  struct Value {
    double value;
    std::size_t run;
  };

  /// The two runs furthest apart that differ significantly. If there are none, that is noted.
  std::vector<Value> widest_pair(const Dimension& dimension, const std::vector<Value>& values);
  /// The position of the widest gap across which all runs differ significantly; 0 if there is none.
  std::size_t widest_gap(const Dimension& dimension, std::span<const Value> values) const;

  const ComparedRuns& runs_;
  std::optional<Finding> cause_;
  Names unproven_;
  bool latency_is_open_ = false;
};

/// Anomalies lead, and the conclusion ends with what avoiding them costs in latency.
void add_service_contrasts(const ComparedRuns& runs, Contrasts& contrasts, Findings& found);

}  // namespace faultline::findings
