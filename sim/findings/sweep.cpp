#include "sim/findings/sweep.hpp"

#include <algorithm>

#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"

namespace faultline::findings {
namespace {

using summary::Harm, summary::Harms;

struct BestPoint {
  std::string settings;  ///< empty if all points tie
  bool is_base = false;
  Names conditions;
  FAULTLINE_FINDING("best_point", settings, is_base, conditions)
  Finding text() const {
    const std::string name = settings + (is_base ? ", as in the scenario." : ".");
    if (settings.empty())
      return {"No recommendation: over the whole run, no point is clearly better than another."};
    if (conditions.empty()) return {"Recommended: " + name};
    return {fmt::format("No recommendation: the points face different conditions ({}). Best: {}",
                        wording::listed(conditions), name)};
  }
};

struct MeetsMoreExpectations {
  Measured points;
  FAULTLINE_FINDING("meets_more_expectations", points)
  Finding text() const {
    return {fmt::format("Reason: it meets more expectations than {}.",
                        wording::counted(points, "other point")),
            Tone::good};
  }
};

/// A harm in which the best point differs from its rival, the point that `other.at` names.
struct PointContrast {
  std::string name;
  bool is_better = false;
  Harm own, other;
  FAULTLINE_FINDING("point_contrast", name, is_better, own, other)
  static std::string size_of(const Harm& harm) {
    const bool is_bad = harm.value > 0;
    if (!harm.kind().risk.empty()) return is_bad ? "present, since " + harm.why : "none known";
    if (harm.harm == "checks") return is_bad ? "violated" : "not violated";
    if (harm.kind().kind == "guarantee") return is_bad ? "not given" : "given";
    return (harm.high.known() ? "" : "at least ") + harm_value_text(harm);
  }
  Finding text() const {
    return {fmt::format("{}: {} {} (with {}: {}).", is_better ? "Reason" : "Trade-off", name,
                        size_of(own), other.at, size_of(other)),
            is_better ? Tone::good : Tone::bad};
  }
};

struct LossAtAllPoints {
  std::string name;
  FAULTLINE_FINDING("loss_at_all_points", name)
  Finding text() const { return {fmt::format("No point avoids {}.", name), Tone::bad}; }
};

struct HarmsNotWeighed {
  std::string harms = "Lost writes, lag and cost";
  FAULTLINE_FINDING("harms_not_weighed", harms)
  Finding text() const {
    return {harms + " were not weighed: this older sweep.json lacks them. faultline sweep " +
                "--resume adds them.",
            Tone::bad};
  }
};

struct UnmetAtAllPoints {
  Measured least;
  FAULTLINE_FINDING("unmet_at_all_points", least)
  Finding text() const { return {"No point meets all expectations in every trial.", Tone::bad}; }
};

struct TiedPoints {
  Measured others;
  FAULTLINE_FINDING("tied_points", others)
  Finding text() const { return {"Tied with " + wording::counted(others, "other point") + "."}; }
};

/// The names of all harms that some point has, the weightiest first.
Names harms_by_weight(const std::vector<Candidate>& points) {
  Harms known;
  for (const Candidate& point : points) {
    for (const Harm& harm : point.harms) known.add(harm);
  }
  Names names;
  for (const summary::HarmKind& kind : summary::harm_kinds()) {
    for (const Harm& harm : known) {
      if (harm.harm == kind.name) names.push_back(harm.name);
    }
  }
  return names;
}

/// Orders points by a harm. One without a bound comes last.
auto by_harm(const std::string& name) {
  return [&name](const Candidate* point) {
    const Harm& harm = point->harms[name];
    return harm.kind().falls ? -harm.low : harm.high.value_or(HUGE_VAL);
  };
}

}  // namespace

Findings findings_of_sweep(const std::vector<Candidate>& points, const Names& conditions) {
  if (points.size() < 2) return {};
  const std::size_t least_unmet = std::ranges::min_element(points, {}, &Candidate::unmet)->unmet;
  std::vector<const Candidate*> tied;
  Harms least;
  for (const Candidate& point : points) {
    if (point.unmet == least_unmet) tied.push_back(&point);
    keep_least_harms(least, point.harms, point.settings);
  }
  const auto failing = static_cast<double>(points.size() - tied.size());
  Harms beaten;  // It has the values of the worst point that each harm has ruled out.
  std::string decisive;
  for (const std::string& name : harms_by_weight(points)) {
    const Harm& best = (*std::ranges::min_element(tied, {}, by_harm(name)))->harms[name];
    const auto losers = std::ranges::stable_partition(
        tied, [&](const Candidate* point) { return !is_worse(best, point->harms[name]); });
    if (losers.empty()) continue;
    const Candidate* worst = std::ranges::max(losers, {}, by_harm(name));
    beaten.add(worst->harms[name]).at = worst->settings;
    decisive = name;
    tied.erase(losers.begin(), losers.end());
  }
  if (tied.size() == points.size()) return {finding(BestPoint{})};

  const auto base = std::ranges::find(tied, true, &Candidate::is_base);
  const Candidate& chosen =
      base != tied.end() ? **base : *std::ranges::min(tied, {}, by_harm(decisive));
  Findings all{finding(BestPoint{chosen.settings, chosen.is_base, conditions})};
  if (failing > 0) all.push_back(finding(MeetsMoreExpectations{failing}));
  for (const auto& [name, own, other] : worse_harms(chosen.harms, beaten))
    all.push_back(finding(PointContrast{name, true, own, other}));
  for (const auto& [name, other, own] : worse_harms(least, chosen.harms))
    all.push_back(finding(PointContrast{name, false, own, other}));
  for (const Harm& harm : chosen.harms) {
    if (harm.kind().kind == "loss" && least[harm.name].value > 0 &&
        !is_worse(least[harm.name], harm))
      all.push_back(finding(LossAtAllPoints{harm.name}));
  }
  if (chosen.lacks_harms) all.push_back(finding(HarmsNotWeighed{}));
  if (least_unmet > 0) all.push_back(finding(UnmetAtAllPoints{static_cast<double>(least_unmet)}));
  if (tied.size() > 1) all.push_back(finding(TiedPoints{static_cast<double>(tied.size() - 1)}));
  return all;
}

std::string ranking_text() {
  Names kinds;
  for (const summary::HarmKind& each : summary::harm_kinds()) {
    if (!std::ranges::contains(kinds, each.kind)) kinds.push_back(each.kind);
  }
  return fmt::format(
      "Points are ranked over the whole run by expectations met, then by {}, in that order. Small "
      "differences and those within the confidence intervals are ties.",
      fmt::join(kinds, ", "));
}

Names trade_offs_of(Harms answer, Harms least) {
  // The search may have run no other point, so what a healthy run lacks is compared with zero.
  const auto should_be_zero = [](const Harm& harm) {
    const std::string& kind = harm.kind().kind;
    return kind != "latency" && kind != "cost" && kind != "throughput" && harm.harm != "guaranteed";
  };
  for (Harm& harm : least) harm.high = should_be_zero(harm) ? Measured(0) : harm.high;
  for (Harm& harm : answer) harm.low = should_be_zero(harm) ? harm.value : harm.low;
  Names all;
  for (const summary::WorseHarm& harm : worse_harms(least, answer)) {
    std::string text = fmt::format("{}: {}", harm.name, harm_value_text(harm.is));
    if (!harm.was.at.empty())
      text += fmt::format(" (point {}: {})", harm.was.at, harm_value_text(harm.was));
    all.push_back(harm.is.kind().kind == "guarantee" ? worse_text(harm) : text);
  }
  return all;
}

}  // namespace faultline::findings
