#include "tools/faultline/commands/import_check.hpp"

#include <cmath>
#include <filesystem>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/findings/notes/notes.hpp"
#include "sim/run/result/write.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/workload/arrivals.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/terminal/layout.hpp"

namespace faultline {
namespace {

constexpr const char* failed_mark = "The import failed its self-check";
constexpr std::size_t leading_failures = 2;
constexpr std::size_t max_listed_failures = 12;
constexpr std::size_t enough_traces = 100;  // for a p99

Json self_check_in(const Json& resamples) {
  const Json& failures = member_at(resamples, {"self_check", "failures"});
  const Json& traces = member_at(resamples, {"traces"});
  if (!failures.is_array() || !traces.is_number_integer()) return nullptr;
  return {{"traces", traces}, {"failures", failures}};
}

Json self_check_of(const Scenario& scenario) {
  const auto file = scenario.files.find(string_at(scenario.as_run, {"resamples"}));
  if (file == scenario.files.end()) return self_check_in(member_at(scenario.as_run, {"resamples"}));
  if (std::error_code error; !std::filesystem::is_regular_file(file->second, error)) return nullptr;
  try {
    return self_check_in(Document::read(file->second).root());
  } catch (const BadInput&) {
    return nullptr;  // The commands that resample report it, and an import replaces it.
  }
}

/// A name that leaves the numbers no room loses its middle, since routes often differ at the end.
std::string fitted_name(const std::string& name) {
  constexpr std::size_t numbers_width = 68;
  const std::size_t width = std::max<std::size_t>(layout::page_width(), 90) - numbers_width;
  if (layout::display_width(name) <= width) return name;
  const auto character_at = [&](std::size_t at) {
    while (at > 0 && (static_cast<unsigned char>(name[at]) & 0xC0U) == 0x80U) --at;
    return at;
  };
  return name.substr(0, character_at(width / 4)) + "…" +
         name.substr(character_at(name.size() - (width - width / 4 - 1)));
}

std::string latency_table(const Json& rows) {
  terminal::Table table({"endpoint", "traced", "p50", "simulated", "", "p99", "simulated", ""});
  Json service;
  for (const Json& row : rows) {
    if (std::exchange(service, row["service"]) != row["service"]) {
      table.add({fitted_name(service.get<std::string>()), "", "", "", "", "", "", ""},
                terminal::Tone::strong);
    }
    std::vector<std::string> cells{"  " + fitted_name(row["endpoint"].get<std::string>()),
                                   findings::short_count(row["requests"].get<double>())};
    for (const char* percentile : {"p50", "p99"}) {
      const double traced = row["traced"][percentile];
      const double simulated = number_at(row, {"simulated", percentile});
      const double change = simulated / traced - 1;
      cells.insert(
          cells.end(),
          {wording::duration(traced), std::isnan(simulated) ? "-" : wording::duration(simulated),
           std::isfinite(change) ? fmt::format("{:+} %", std::lround(100 * change)) : ""});
    }
    table.add(std::move(cells),
              row["failed"] == true ? terminal::Tone::bad : terminal::Tone::plain);
  }
  return rows.empty() ? "" : table.text();
}

std::string check_details(const traces::SelfCheck& check) {
  const std::size_t count = check.failures.size();
  if (count == 0) {
    return layout::sentence(
        "The self-check passed. At the traced load, calls, errors and consumer lag agree, and " +
        (check.uncertain == 0
             ? "latency is within 15 % of the traces."
             : fmt::format("so does latency, as far as so few requests can tell: {} by over 15 %.",
                           with_count(check.uncertain, "percentile") +
                               (check.uncertain == 1 ? " differs" : " differ"))));
  }
  std::string text = "The self-check failed:\n";
  for (std::size_t i = 0; i < std::min(count, max_listed_failures); ++i) {
    text += layout::sentence("- " + check.failures[i]);
  }
  if (count > max_listed_failures) text += fmt::format("- {} more\n", count - max_listed_failures);
  return text + layout::sentence(
                    "Latency and lag often differ because of a guess: the rate, cores, "
                    "cpu_fraction or a pool. Calls differ if traces are incomplete, or if "
                    "endpoints call each other in a cycle.");
}

}  // namespace

int run_self_check(const std::string& scenario_file, const traces::Imported& imported,
                   traces::SelfCheck& check) {
  RunOptions options;
  options.scenarios = {scenario_file};
  options.overrides = {fmt::format("/duration={:.1f}s", imported.check_seconds), "/warmup=0s",
                       "/faults=[]", "/changes=[]", "/expect=[]"};
  const Scenario scenario = read_all(options).front();
  const ScratchFolder scratch;
  const RunEnd end = run_into(scenario, scratch.path(), {RunFiles::figures}, console());
  if (end.status != exit_ok) return end.status;
  Json result = read_result(scratch.path());
  result["as_run"] = scenario.as_run;
  check = compare_with_traces(imported, result);
  return exit_ok;
}

std::string self_check_caveat(const traces::SelfCheck& check, std::size_t trace_count) {
  std::vector<std::string> sentences;
  if (const std::size_t count = check.failures.size(); count > 0) {
    const auto leading = std::span(check.failures).first(std::min(count, leading_failures));
    sentences.push_back(fmt::format(
        "{}, so its answers may be wrong: {}{}. Import again after you correct the overlay or the "
        "traces.",
        failed_mark, fmt::join(leading, "; "),
        count > leading.size() ? fmt::format("; and {} more", count - leading.size()) : ""));
  }
  if (trace_count < enough_traces) {
    sentences.push_back(
        fmt::format("The import had only {}, too few to show the mix of requests or how their "
                    "times vary, so numbers "
                    "are rough (export a few hundred).",
                    with_count(trace_count, "trace")));
  }
  return fmt::format("{}", fmt::join(sentences, " "));
}

void show_self_check(const traces::SelfCheck& check, const std::string& name,
                     const std::string& chart) {
  fmt::print("\n{}{}", latency_table(check.latencies), check_details(check));
  if (chart.empty() || check.latencies.empty()) return;
  const ScratchFolder scratch;
  const std::string file = scratch.path() + "/check.json";
  write_json(file, {{"name", name}, {"endpoints", check.latencies}, {"failures", check.failures}});
  if (!draw_import_check(file, chart, console())) return;
  list_output(chart, console());
  fmt::print("chart {}\n", chart);
}

bool has_few_traces(const Scenario& scenario) {
  return number_at(self_check_of(scenario), {"traces"}) < enough_traces;
}

/// Empty unless jobs make a tenth of the requests or more, and users some.
static std::string jobs_caveat(const Scenario& scenario) {
  double all = 0;
  double of_jobs = 0;
  for (const WorkloadSettings& each : scenario.workloads) {
    const double requests = ArrivalProcess(each.arrivals, each.start, each.stop).expected();
    all += requests;
    // The import numbers a workload whose name is taken.
    const std::string stem = each.name.substr(0, each.name.find_last_not_of("-0123456789") + 1);
    if (stem == "jobs" || stem.ends_with("-jobs")) of_jobs += requests;
  }
  if (of_jobs < 0.1 * all || of_jobs >= all) return "";
  return fmt::format(
      "{:.0f} % of the requests counted here are background jobs, so users may fare worse (to "
      "leave the jobs out, set their arrivals to 0.001/s in the overlay).",
      100 * of_jobs / all);
}

std::string repeat_self_check(const Scenario& scenario, findings::Findings& all) {
  const auto as_finding = [](const std::string& text) {
    return findings::Finding{.harm = text, .id = "import_caveat", .fields = Json::object()};
  };
  // A scenario that was parted from its resamples still has the verdict as its description.
  std::string caveat = scenario.description.starts_with(failed_mark) ? scenario.description : "";
  bool failed = !caveat.empty();
  if (const Json stored = self_check_of(scenario); !stored.is_null()) {
    traces::SelfCheck check;
    for (const Json& each : stored["failures"]) check.failures.push_back(string_at(each, {}));
    caveat = self_check_caveat(check, stored["traces"]);
    failed = !check.failures.empty();
    if (const std::string jobs = jobs_caveat(scenario); !jobs.empty())
      all.push_back(as_finding(jobs));
  }
  if (!caveat.empty()) all.insert(failed ? all.begin() : all.end(), as_finding(caveat));
  return caveat;
}

}  // namespace faultline
