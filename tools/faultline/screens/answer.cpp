#include "tools/faultline/screens/answer.hpp"

#include "sim/findings/clauses.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/screens/extrapolation_summary.hpp"
#include "tools/faultline/screens/page_screen.hpp"
#include "tools/faultline/screens/summary.hpp"
#include "tools/faultline/screens/trial_summary.hpp"
#include "tools/faultline/screens/warmups.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

/// What the table of single runs does not show.
std::string caveats_of_run(const Json& result, bool verbose) {
  const auto scenario = result["scenario"].get<std::string>();
  std::string text = verbose ? large_run_line(result, scenario + ": ") : "";
  for (const auto& [name, workload] : result["workloads"].items()) {
    if (workload["ended_early"] == true) text += cut_short_line(name, "in " + scenario);
  }
  return text;
}

}  // namespace

std::string more_line(const std::string& rest) {
  return terminal::tinted(terminal::paragraph("More: --open for charts, --verbose for " + rest, ""),
                          terminal::Tone::dim);
}

std::string run_screen(const Json& result, const summary::Summary& run, const findings::Page& page,
                       bool verbose) {
  const bool repeats = run.trials.known();
  std::string text = repeats ? partial_trials_line(result) : "";
  if (verbose) return text + run_summary(result, run, page);
  const Json& scaled = member_at(result, {"extrapolation"});
  text += page_text(page) + extrapolation_line(scaled) +
          (repeats ? warmup_found(result) + overload_line(scaled) + extrapolation_caveats(scaled) +
                         trial_caveats(result, "")
                   : "") +
          findings::open_guesses_text(run.guesses, false);
  if (const std::size_t all = result["expectations"].size(); all > 0) {
    const Json unmet = unmet_in({result});
    for (const Json& each : unmet) text += expectation_line(each["text"], false);
    text += fmt::format("Expectations met{}: {} of {}.\n", repeats ? " in every trial" : "",
                        all - unmet.size(), all);
  }
  return text + more_line(repeats ? "all metrics and confidence intervals."
                                  : "all metrics and notes, faultline explain for remedies.");
}

std::string comparison_screen(const Json& comparison, const std::vector<Json>& results,
                              const findings::Page& page, bool verbose) {
  const bool repeats = comparison.contains("trials");
  std::string text = repeats ? partial_trials_line(results[0]) : "";
  if (verbose) {
    text += findings_text(page.findings, true) + "\n";
    for (const findings::Table& each : page.details) text += table_text(each) + "\n";
    text += repeats ? paired_test_text(comparison)
                    : fmt::format("seed {}, one trial each\n", results[0]["seed"].dump());
  } else {
    text += page_text(page) +
            more_line(repeats ? "all metrics and paired differences."
                              : "all metrics and settings, --trials 10 to rule out chance.");
  }
  for (std::size_t i = 0; i < results.size(); ++i) {
    const Json& scaled = member_at(results[i], {"extrapolation"});
    text += extrapolation_line(scaled, comparison["names"][i].get<std::string>() + ": ");
    text += overload_line(scaled) + extrapolation_caveats(scaled);
    const std::string whose = string_at(results[i], {"scenario"}) + ": ";
    const std::string own =
        repeats ? trial_caveats(results[i], whose) : caveats_of_run(results[i], verbose);
    if (!text.ends_with(own)) text += own;
  }
  return text + unmet_lines(comparison["unmet"]);
}

}  // namespace faultline
