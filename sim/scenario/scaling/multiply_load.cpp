#include "sim/scenario/scaling/multiply_load.hpp"

#include "sim/core/plain_text.hpp"
#include "sim/core/try_to.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/json/json_parser.hpp"
#include "sim/scenario/scaling/scale_load.hpp"

namespace faultline {
namespace {

class LoadMultiplier {
 public:
  LoadMultiplier(const WorkloadSettings& workload, double factor)
      : root_(in_lower_case(pointer_to("/workloads", workload.name))),
        closed_(std::holds_alternative<ClosedLoop>(workload.arrivals)),
        factor_(factor) {}

  /// `value` stands at `pointer` in the scenario, and is, or will be, the value at `meaning`.
  void visit(const Json& value, const std::string& pointer, const std::string& meaning) {
    if (value.is_structured()) {
      for (const auto& item : value.items()) {
        visit(item.value(), pointer_to(pointer, item.key()), pointer_to(meaning, item.key()));
      }
      return;
    }
    const std::string place = in_lower_case(meaning);
    const bool in_arrivals =
        place.starts_with(root_ + "/arrivals/") && !place.starts_with(root_ + "/arrivals/trace");
    if (!closed_) {
      if (in_arrivals && value.is_string()) multiply_rate(value.get<std::string>(), pointer);
    } else if (place == root_ + "/sessions" || (in_arrivals && place.ends_with("/target"))) {
      const double sessions = value.is_number() ? value.get<double>() : 0;
      if (sessions > 0) values_[pointer] = scaled_count(sessions, factor_);
    }
  }

  const Json& values() const { return values_; }

 private:
  void multiply_rate(const std::string& text, const std::string& pointer) {
    // The text may also be a duration.
    if (const auto rate = try_parse_quantity(text, Unit::rate))
      values_[pointer] = print_quantity(factor_ * *rate, Unit::rate);
  }

  std::string root_;
  bool closed_;
  double factor_;
  Json values_ = Json::object();
};

}  // namespace

Json multiplied_load(const Scenario& scenario, const WorkloadSettings& workload, double factor) {
  LoadMultiplier multiplier(workload, factor);
  const std::string own = pointer_to("/workloads", workload.name);
  multiplier.visit(scenario.as_run["workloads"][workload.name], own, own);
  const Json changes = scenario.as_run.value("changes", Json::array());
  for (std::size_t i = 0; i < changes.size(); ++i) {
    if (!changes[i].contains("set")) continue;
    const std::string set = pointer_to(pointer_to("/changes", i), "set");
    for (const auto& item : changes[i]["set"].items()) {
      multiplier.visit(item.value(), pointer_to(set, item.key()), item.key());
    }
  }
  return multiplier.values();
}

}  // namespace faultline
