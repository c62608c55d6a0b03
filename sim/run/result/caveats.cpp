#include "sim/run/result/caveats.hpp"

#include <algorithm>

namespace faultline {
namespace {

/// A plain number, or the value of an estimate.
std::optional<double> plain_value_at(const Json& figures, const Json::json_pointer& at) {
  if (!figures.contains(at)) return std::nullopt;
  const Json& figure = figures[at];
  const Json& value = figure.contains("value") ? figure["value"] : figure;
  return value.is_number() ? std::optional(value.get<double>()) : std::nullopt;
}

}  // namespace

Json::json_pointer success_fraction_beside(const Json::json_pointer& percentile) {
  return percentile.parent_pointer().parent_pointer() / "success_fraction";
}

std::optional<double> quantile_named(const Json::json_pointer& pointer) {
  if (pointer.empty() || pointer.parent_pointer().empty()) return std::nullopt;
  if (pointer.parent_pointer().back() != "latency") return std::nullopt;
  const std::string& name = pointer.back();
  if (name == "p50") return 0.5;
  if (name == "p90") return 0.9;
  if (name == "p99") return 0.99;
  if (name == "p999") return 0.999;
  return std::nullopt;
}

bool failures_exceed_tail(double availability, double quantile) {
  constexpr double rounding = 1e-12;  // 99 of 100 answered leave p99 defined
  return availability < quantile - rounding;
}

bool percentile_hides_failures(const Json& figures, const std::string& pointer) {
  const Json::json_pointer at(pointer);
  const auto quantile = quantile_named(at);
  if (!quantile || !plain_value_at(figures, at)) return false;
  return failures_exceed_tail(plain_value_at(figures, success_fraction_beside(at)).value_or(1),
                              *quantile);
}

bool is_understated(const Json& subject, const std::string& phase, const std::string& metric) {
  const auto phases = subject.find("understated_percentiles");
  if (phases == subject.end() || !phases->contains(phase)) return false;
  const Json& marked = phases->at(phase);
  return std::ranges::contains(marked, Json(metric));
}

double share_cut_short(const Json& phase) {
  return plain_value_at(phase, Json::json_pointer("/ended_early")).value_or(0);
}

}  // namespace faultline
