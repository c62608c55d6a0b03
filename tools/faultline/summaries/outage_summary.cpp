#include "tools/faultline/summaries/outage_summary.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/findings/loss_findings.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

std::string warning_line(const std::string& text) {
  return terminal::tinted(terminal::paragraph(text), terminal::Tone::bad);
}

/// Whether a larger group of operations had about the same outages, so that this one adds nothing.
bool is_implied(const Json& group, const Json& groups) {
  return std::any_of(groups.begin(), groups.end(), [&](const Json& other) {
    const auto covers = [&](const char* key) {
      return other[key].is_null() || other[key] == group[key];
    };
    return &other != &group && covers("kind") && covers("region") &&
           group["total"].get<double>() < 1.2 * other["total"].get<double>() + 0.1;
  });
}

/// "outage of put in eu-west-1: 15.0 s, starting at 20.0 s"
std::string outage_line(const Json& group) {
  std::string text = "outage";
  if (group["kind"].is_string()) text += " of " + wording::operations_of_kind(group["kind"]);
  if (group["region"].is_string()) text += " in " + group["region"].get<std::string>();
  text += ": ";
  if (group["count"] > 1) {
    text += fmt::format("{} times, {} in total, the longest ", group["count"].get<std::size_t>(),
                        terminal::milliseconds(group["total"].get<double>()));
  }
  text += fmt::format("{}, starting at {:.1f} s",
                      terminal::milliseconds(group["longest"].get<double>()),
                      group["longest_from"].get<double>());
  if (group["longest_from"] < 0.05 && !group["ongoing"].get<bool>())
    text += " (start-up: \"warmup\" leaves it out)";
  if (group["ongoing"].get<bool>()) text += "; not over when the workload stopped sending";
  return warning_line(text);
}

std::string outage_lines(const Json& workload) {
  constexpr std::size_t max_lines = 6;
  const Json& groups = workload["outages"];
  if (groups.empty() && !workload["recoveries"].empty()) {
    const Json& all = workload["phases"]["all"];
    if (all["ok"] != all["operations"])
      return "  no full outage: some requests failed while others succeeded\n";
    return member_at(all, {"recovery_time"}) == 0 || number_at(all, {"latency", "max"}) < 1
               ? "  outage: none\n"
               : "  no full outage: requests were held up, but answers kept coming\n";
  }
  std::string text;
  std::size_t lines = 0;
  for (const Json& group : groups) {
    if (!is_implied(group, groups) && ++lines <= max_lines) text += outage_line(group);
  }
  if (lines > max_lines) text += fmt::format("  and {} more in result.json\n", lines - max_lines);
  return text;
}

/// All the times that one fault fired.
struct FaultRecovery {
  std::string fault;
  std::size_t times = 0;
  std::size_t unrecovered = 0;
  double slowest = 0;

  std::string text() const {
    if (unrecovered == times) return fault + ": not recovered while the workload ran";
    std::string after =
        slowest == 0 ? "0 s" : (times > 1 ? "up to " : "") + terminal::milliseconds(slowest);
    if (unrecovered > 0) after += fmt::format(", not recovered {} of {} times", unrecovered, times);
    return fault + ": " + after;
  }
};

std::string recovery_line(const Json& workload) {
  constexpr std::size_t max_faults = 6;
  std::vector<FaultRecovery> faults;
  for (const Json& recovery : workload["recoveries"]) {
    const auto label = recovery["fault"].get<std::string>();
    auto fault = std::ranges::find(faults, label, &FaultRecovery::fault);
    if (fault == faults.end()) fault = faults.insert(fault, {.fault = label});
    ++fault->times;
    if (recovery["recovered_after"].is_null()) {
      ++fault->unrecovered;
    } else {
      fault->slowest = std::max(fault->slowest, recovery["recovered_after"].get<double>());
    }
  }
  if (faults.empty()) return {};
  std::vector<std::string> parts;
  parts.reserve(faults.size());
  for (const FaultRecovery& fault : faults) parts.push_back(fault.text());
  if (parts.size() > max_faults) {
    parts.resize(max_faults);
    parts.emplace_back("more in result.json");
  }
  parts.front().insert(0, "time to recover from ");
  if (member_at(workload, {"phases", "all", "rolled_back_writes"}) > 0)
    parts.emplace_back("lost writes count as served");
  const double longest = number_at(workload, {"phases", "all", "latency", "max"});
  const double usual = number_at(workload, {"phases", "before", "latency", "max"});
  if (std::ranges::all_of(faults, [&](const FaultRecovery& fault) {
        return fault.unrecovered == 0 &&
               longest > fault.slowest + 2 * usual + (fault.slowest == 0 ? 0.1 : 1);
      })) {
    parts.push_back("answers that took up to " + terminal::milliseconds(longest) +
                    " count as served");
  }
  return terminal::filled(parts, "; ");
}

/// Whether a percentile that the summary shows has a mark.
bool shows_mark(const Json& workload) {
  for (const auto& [phase, names] : workload["understated_percentiles"].items()) {
    for (const Json& entry : names) {
      const auto name = entry.get<std::string>();
      const bool is_shown =
          name.starts_with("latency.") || (phase == "all" && name.starts_with("kinds."));
      if (is_shown && (name.ends_with(".p50") || name.ends_with(".p99"))) return true;
    }
  }
  return false;
}

}  // namespace

std::string percentile_mark(const Json& workload, const std::string& phase,
                            const std::string& metric) {
  const Json& names = workload["understated_percentiles"][phase];
  return std::find(names.begin(), names.end(), Json(metric)) == names.end() ? "" : "†";
}

std::string about_strikes(const Json& strikes) {
  constexpr std::size_t max_lines = 6;
  std::string text;
  for (std::size_t i = 0; i < std::min(strikes.size(), max_lines); ++i) {
    const Json& strike = strikes[i];
    const auto nodes = strike["nodes"].get<std::vector<std::string>>();
    text += terminal::paragraph(
        fmt::format("{} {} at {:g} s: {}", strike["kind"].get<std::string>(),
                    strike["what"].get<std::string>(), strike["at"].get<double>(),
                    nodes.empty() ? "no node had the role, so nothing happened"
                                  : fmt::format("{}", fmt::join(nodes, ", "))),
        "");
  }
  if (strikes.size() > max_lines) {
    text += fmt::format("and {} more in result.json\n", strikes.size() - max_lines);
  }
  return text.empty() ? text : text + "\n";
}

std::string about_outages(const Json& workload) {
  std::string text;
  if (shows_mark(workload)) {
    text +=
        "  † of successful requests only: more requests failed than lie above this percentile\n";
  }
  const auto caught = workload["phases"]["all"]["in_flight_at_fault"].get<std::uint64_t>();
  if (caught > 0) {
    text += fmt::format("  in flight at a fault: {} failed or late, counted in the fault's phase\n",
                        caught);
  }
  text += outage_lines(workload) + recovery_line(workload);
  if (workload["ended_early"].get<bool>()) {
    text += warning_line(fmt::format("ended early: reached max_operations at {:.4g} s",
                                     workload["ended_at"].get<double>()));
  }
  return text;
}

std::string about_lost_writes(const Json& metrics, bool after_faults) {
  if (!metrics.value("lost_writes", Json()).is_number()) return {};
  const auto lost = metrics["lost_writes"].get<std::uint64_t>();
  if (lost == 0) return after_faults ? "  no acknowledged write lost\n" : "";
  return warning_line(fmt::format("{} acknowledged write{} lost{}", lost, lost == 1 ? "" : "s",
                                  kinds_of_loss_text(metrics)));
}

}  // namespace faultline
