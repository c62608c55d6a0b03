#include "tools/faultline/screens/trial_summary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/run/result/caveats.hpp"
#include "sim/run/wording.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

using terminal::tinted;
using terminal::Tone;

double number(const Json& estimate, const char* name) { return estimate[name].get<double>(); }

/// What limits the trials of a scenario have run into; `prefix` begins each line.
std::string limits_reached(const Json& trials, const std::string& prefix) {
  std::string text = large_run_line(trials, prefix);
  for (const auto& [name, workload] : trials["workloads"].items()) {
    std::vector<std::string> phases;
    for (const auto& [phase, figures] : workload["phases"].items()) {
      if (phase != "all" && share_cut_short(figures) > 0) phases.push_back(phase);
    }
    const double share = share_cut_short(workload["phases"]["all"]);
    if (share == 0) continue;
    const double all = number(trials, "trials");
    text +=
        prefix + cut_short_line(name, fmt::format("in {:.0f} of {:.0f} trials", share * all, all));
    if (!phases.empty()) {
      text += terminal::paragraph(fmt::format("incomplete phases: {}", fmt::join(phases, ", ")));
    }
  }
  for (const auto& [name, check] : trials["checks"].items()) {
    if (check["unknown"] == 0U || !check["held"]["value"].is_number()) continue;
    text += fmt::format("{}{} could not be decided in {} of {} trials, which are not counted\n",
                        prefix, name, check["unknown"].dump(), trials["trials"].dump());
  }
  return text;
}

/// How precise the figures asked for are, in trials.json.
void add_precision(std::string& text, const Json& trials) {
  const Json& precision = trials["precision"];
  const std::string target = wording::percent(number(precision, "target"));
  text +=
      precision["reached"].get<bool>()
          ? fmt::format("precision reached: each confidence interval is within ± {} of its value\n",
                        target)
          : fmt::format("{} trials were not enough for {} (raise --max-trials):\n",
                        precision["most_trials"].get<std::size_t>(), target);
  for (const Json& figure : precision["figures"]) {
    const std::string name = fmt::format("{} of {}", figure["metric"].get<std::string>(),
                                         figure["workload"].get<std::string>());
    const Json& share = figure["share"];
    if (share == 0.0) {
      text += "  " + alike_in_all(name, trials["trials"].get<std::uint64_t>());
    } else if (!share.is_number() || share > precision["target"]) {
      text += fmt::format("  {}: ± {}\n", name,
                          share.is_number() ? wording::percent(share.get<double>()) : "?");
    }
  }
}

/// What may be said of each scenario, and of which nothing.
std::string conclusions(const Json& comparison) {
  std::string text;
  const Json& scenarios = comparison["scenarios"];
  for (std::size_t i = 1; i < scenarios.size(); ++i) {
    std::size_t all = 0;
    std::size_t beyond = 0;
    for (const char* list : {"differences", "service_differences"}) {
      for (const Json& difference : member_at(comparison, {list})) {
        if (difference["position"] != i) continue;
        ++all;
        beyond += difference["differs"].get<bool>() ? 1 : 0;
      }
    }
    const std::string name = scenarios[i]["scenario"].get<std::string>();
    if (all == 0) continue;
    text += terminal::paragraph(
        fmt::format("{}: {} of {} metrics differ significantly (*)", name, beyond, all), "");
  }
  return text;
}

/// What the intervals are, if the scenario has resamples.
std::string resamples_line(const Json& trials) {
  const std::string text = string_at(trials, {"resamples", "text"});
  return text.empty() ? "" : layout::sentence(text);
}

}  // namespace

std::string cut_short_line(const std::string& workload, const std::string& where) {
  return fmt::format("{} {} reached max_operations {} (raise it)\n",
                     tinted("cut short:", Tone::bad), workload, where);
}

std::string large_run_line(const Json& result, const std::string& prefix) {
  if (!result.contains("sampling")) return "";
  const Json& sampling = result["sampling"];
  return fmt::format(
      "{}large run ({} operations, above exact_operations): percentiles ± {:.1f} %\n", prefix,
      sampling["operations"].get<std::uint64_t>(), 100 * sampling["quantile_error"].get<double>());
}

std::string alike_in_all(const std::string& figure, std::uint64_t trials) {
  return fmt::format("{} was the same in all {} trials; rarer events would need more\n", figure,
                     trials);
}

std::string partial_trials_line(const Json& trials) {
  if (!trials.contains("partial")) return "";
  return tinted(fmt::format("Partial result: interrupted after {} of {} trials.\n\n",
                            trials["trials"].dump(), trials["partial"]["planned_trials"].dump()),
                Tone::bad);
}

std::string trial_caveats(const Json& trials, const std::string& prefix) {
  std::string text = limits_reached(trials, prefix) + resamples_line(trials);
  if (trials.contains("precision")) add_precision(text += prefix, trials);
  return text;
}

std::string paired_test_text(const Json& comparison) {
  const auto comparisons = comparison["comparisons"].get<std::size_t>();
  if (comparisons == 0) return "";
  return conclusions(comparison) +
         fmt::format(
             "Paired differences of {} trials with the same seeds. * is significant at 95 % "
             "after Holm's\ncorrection for {} comparisons, and ± is the 95 % confidence "
             "interval.\n",
             comparison["trials"].get<std::size_t>(), comparisons);
}

}  // namespace faultline
