// The sentences that contrast compared runs in one metric each.
#pragma once

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/significance.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {

/// A metric on which runs are compared.
struct Dimension {
  std::string title;
  std::string chart;
  ComparedMetric metric;
  std::function<std::string(double)> format;
  double min_ratio = 1.1;  ///< smaller differences are not worth a sentence
  double min_gap = 0;
  Json better{};  ///< "less" or "more", if the sentence is to say which runs are better
  /// An episode that affects a smaller share of the operations cannot explain a difference.
  double min_affected = 0;
  std::string harm{};  ///< from harm_name(), without a subject if it is a total
};

/// The runs that were measured to be on either side of the CAP theorem.
struct CapSides {
  std::vector<std::string> consistent;
  std::vector<std::string> available;
  bool sampled = false;  ///< some of the consistent ones are known to be so only in a sample

  explicit CapSides(const std::vector<ComparedRun>& runs) {
    for (const ComparedRun& run : runs) {
      const Json& measured = member_at(run.result, {"measured"});
      if (measured.size() != 1) continue;
      const Json& choice = member_at(measured.front(), {"partition"});
      if (choice == "C") consistent.push_back(run.name);
      if (choice == "C" && measured.front().contains("sampled")) sampled = true;
      // Class A only needs linearizability to be unproven.
      if (choice == "A" &&
          member_at(run.result, {"checks", "linearizable", "verdict"}) == "invalid")
        available.push_back(run.name);
    }
  }

  bool has_both() const { return !consistent.empty() && !available.empty(); }

  Finding trade_off() const {
    return {fmt::format("In the network partition, {} stayed linearizable{} but lost availability "
                        "(CP); {} stayed available but not linearizable (AP).",
                        wording::listed(consistent), sampled ? " in a sample" : "",
                        wording::listed(available)),
            Finding::Tone::plain, "availability"};
  }

  /// "CP" or "AP" if these are all the runs of a side.
  std::string name_of_group(const std::vector<std::string>& names) const {
    if (has_both() && std::ranges::is_permutation(names, consistent)) return "CP";
    if (has_both() && std::ranges::is_permutation(names, available)) return "AP";
    return wording::listed(names);
  }
};

/// A sentence with a leading blank if `faster` may only look so because far more requests failed.
std::string failures_caveat(const ComparedRun& faster, const ComparedRun& slower,
                            const std::string& workload, const std::string& phase);

/// Words the differences between runs, as far as their trials support them.
class Contrasts {
 public:
  explicit Contrasts(const std::vector<ComparedRun>& runs) : runs_(runs), significance_(runs) {}
  const Significance& significance() const { return significance_; }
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

  static bool matters(const Dimension& dimension, const Value& low, const Value& high) {
    return high.value > low.value * dimension.min_ratio &&
           high.value - low.value > dimension.min_gap;
  }
  /// The two runs furthest apart that differ significantly. If there are none, that is noted.
  std::vector<Value> widest_pair(const Dimension& dimension, const std::vector<Value>& values);
  /// The position of the widest gap across which all runs differ significantly; 0 if there is none.
  std::size_t widest_gap(const Dimension& dimension, const std::vector<Value>& values) const;
  std::string group(const Dimension& dimension, std::span<const Value> values) const;

  const std::vector<ComparedRun>& runs_;
  Significance significance_;
  std::optional<Finding> cause_;
  std::vector<std::string> unproven_;
  bool latency_is_open_ = false;
};

/// Anomalies lead, and the conclusion ends with what avoiding them costs in latency.
void add_service_contrasts(const std::vector<ComparedRun>& runs, Contrasts& contrasts,
                           std::vector<Finding>& found);

}  // namespace faultline
