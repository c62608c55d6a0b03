#include "tools/faultline/commands/sweep/advice.hpp"

#include <algorithm>

#include "sim/findings/sweep.hpp"
#include "sim/scenario/settings/axis.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline {
namespace {

/// Whether a parameter describes what a design faces.
bool is_condition(const std::string& pointer) {
  if (pointer.starts_with("--")) return pointer != "--regions";
  std::string key = pointer + "/";
  if (key.starts_with("/workloads/")) key.replace(0, key.find('/', sizeof "/workloads"), "/*");
  constexpr std::array conditions{"/seed/",       "/duration/",   "/warmup/", "/faults/",
                                  "/*/arrivals/", "/*/sessions/", "/*/mix/",  "/*/keys/"};
  return std::ranges::any_of(conditions, [&](const char* each) { return key.starts_with(each); });
}

/// Empty if a workload was cut short.
std::optional<findings::Candidate> candidate_of(const Json& stored) {
  auto run = summary::read_record<summary::Summary>(stored);
  for (const summary::Workload& each : run.workloads) {
    if (each.all().numbers("ended_early") > 0) return std::nullopt;
  }
  for (summary::Check& check : run.checks) {
    if (check.held < 1) check.verdict = summary::Verdict::invalid;
  }
  findings::Candidate point;
  point.lacks_harms = !stored.contains("harms");
  point.harms = point.lacks_harms ? measure_harms(run)
                                  : summary::read_record<summary::Harms>(stored["harms"]);
  for (const Json& each : member_at(stored, {"expectations"}))
    point.unmet += number_at(each, {"met", "value"}) == 1 ? 0U : 1U;
  return point;
}

}  // namespace

findings::Findings advice_on_sweep(const Json& sweep) {
  std::vector<findings::Candidate> points;
  for (const Json& stored : sweep.at("points")) {
    auto point = stored.at("status") == "done" ? candidate_of(stored.at("summary")) : std::nullopt;
    if (!point) continue;
    point->is_base = true;
    for (const Json& parameter : sweep.at("parameters")) {
      const Json& base = member_at(sweep, {"base", string_at(parameter, {"pointer"})});
      const Json value = stored.at("values").value(string_at(parameter, {"pointer"}), base);
      point->is_base &= value == base;
      point->settings += fmt::format("{}{} {}", point->settings.empty() ? "" : ", ",
                                     string_at(parameter, {"name"}),
                                     value.is_null() ? "not set" : shown_value(value));
    }
    points.push_back(std::move(*point));
  }
  findings::Names conditions;
  for (const Json& parameter : sweep.at("parameters")) {
    if (is_condition(parameter.at("pointer"))) conditions.push_back(parameter.at("name"));
  }
  return findings::findings_of_sweep(points, conditions);
}

}  // namespace faultline
