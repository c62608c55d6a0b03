#include "tools/faultline/screens/trial_summary.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/trials/comparison.hpp"
#include "sim/findings/clauses.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/fault/phase_names.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/screens/cost_summary.hpp"
#include "tools/faultline/screens/extrapolation_summary.hpp"
#include "tools/faultline/screens/run_screen.hpp"
#include "tools/faultline/screens/service_summary.hpp"
#include "tools/faultline/screens/summary.hpp"
#include "tools/faultline/screens/warmups.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

using terminal::Table;
using terminal::tinted;
using terminal::Tone;

/// Digits behind the point that are worth writing: one digit of the half width, two if it begins
/// with 1 or 2.
int decimals_for(double half, double value) {
  if (half == 0 && std::abs(value) == 100) return 0;
  if (half == 0) half = std::abs(value) / 100;  // nothing is uncertain: three digits
  if (half == 0) return 0;
  const double magnitude = std::floor(std::log10(half));
  const double digits = half / std::pow(10, magnitude) < 3 ? 1 - magnitude : -magnitude;
  return static_cast<int>(std::clamp(digits, 0.0, 6.0));
}

double number(const Json& estimate, const char* name) { return estimate[name].get<double>(); }

std::string cell(const Json& phase, const std::string& path, const FigureStyle& style) {
  const Json::json_pointer at(path);
  if (!phase.contains(at)) return "-";
  return plus_minus(phase.at(at), style) +
         (percentile_hides_failures(phase, path) ? failures_mark : "");
}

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

bool has_fault_phase(const Json& phases) {
  for (const auto& [name, figures] : phases.items()) {
    if (is_during_fault(name)) return true;
  }
  return false;
}

void add_workload(std::string& text, const summary::Workload& workload, const Json& phases) {
  const std::vector<BuiltinMetric> metrics = metrics_of_view("trials");
  Table table(std::vector<std::string>{workload.name});
  for (const BuiltinMetric& metric : metrics) table.add_column(metric.heading);
  for (const auto& [phase, figures] : phases.items()) {
    if (phase == "all" && phases.size() == 2) continue;  // the same as the only phase
    std::vector<std::string> row{"  " + phase};
    for (const BuiltinMetric& metric : metrics) {
      const Json overall =
          phases["all"].value(Json::json_pointer(metric.pointer) / "value", Json());
      const bool left_out = metric.path.starts_with("outage") ? !has_fault_phase(phases)
                                                              : metric.anomaly && overall == 0;
      row.push_back(
          left_out ? "-"
                   : plus_minus(workload.phases[phase].shown(metric.path), style_of(metric)) +
                         (percentile_hides_failures(figures, metric.pointer) ? failures_mark : ""));
    }
    table.add(std::move(row));
  }
  table.drop_columns_of({"-"}, 5);
  text += table.text() + "\n";
}

/// Lost writes, and what models count of their own.
void add_service_metrics(std::string& text, const summary::Summary& run) {
  for (const summary::Service& service : run.services) {
    const std::string own = headline_table(run, service) + verdicts_of_service(run, service, false);
    std::vector<std::string> facts;
    for (const std::string& metric : own_metrics(service)) {
      const summary::Measured estimate = service.all().numbers(metric);
      if ((!own.empty() && service.metrics.contains(metric)) || !(estimate > 0)) continue;
      const NumberFormat format = format_of(metric, service);
      const FigureStyle style = format == terminal::percent        ? as_percent
                                : format == terminal::milliseconds ? as_milliseconds
                                                                   : as_count;
      facts.push_back(wording::in_words(metric) + ": " + plus_minus(estimate, style));
    }
    if (!facts.empty() || !own.empty()) text += tinted(service.name, Tone::strong) + "\n" + own;
    if (!facts.empty()) text += terminal::filled(facts, "; ");
    if (!own.empty()) text += "\n";
  }
  if (!text.ends_with("\n\n")) text += "\n";
}

/// "18 of 20" and "70 to 99 %".
std::vector<std::string> share_cells(const Json& share) {
  const double trials = number(share, "trials");
  const double many = std::round(number(share, "value") * trials);
  return {
      fmt::format("{:.0f} of {:.0f}{}", many, trials,
                  share.contains("sampled") ? ", in a sample" : ""),
      fmt::format("{:.0f} to {:.0f} %", number(share, "low") * 100, number(share, "high") * 100)};
}

void add_checks(std::string& text, const Json& trials) {
  Json checks = trials["checks"];
  // Those of monitors stand with their services.
  for (const auto& [name, unused] : member_at(trials, {"first_trial", "checks"}).items()) {
    checks.erase(name);
  }
  if (checks.empty()) return;
  if (std::ranges::all_of(checks,
                          [&](const Json& each) { return each["valid"] == trials["trials"]; })) {
    text +=
        fmt::format("no check was violated in {} trials\n", share_cells(checks.front()["held"])[0]);
    return;
  }
  Table table({"check", "not violated in", "95 % confidence interval"});
  for (const auto& [name, check] : checks.items()) {
    std::vector<std::string> row{"  " + wording::in_words(name), "unknown", ""};
    if (check["held"]["value"].is_number()) {
      const auto cells = share_cells(check["held"]);
      std::copy(cells.begin(), cells.end(), row.begin() + 1);
    }
    table.add(row);
    if (check["invalid"] > 0U) table.tint(1, Tone::bad);
  }
  text += table.text();
}

/// What the services were measured to be, and in how many trials.
void add_classes_found(std::string& text, const Json& trials, const summary::Summary& run) {
  for (const auto& [service, measured] : trials["measured"].items()) {
    std::vector<std::string> found;
    for (const auto& [letters, count] : measured["classes"].items()) {
      if (letters.starts_with("P?")) continue;  // there was no partition
      summary::Pacelc agreed = run.measured[service];
      agreed.sampled = false;
      if (count != trials["trials"]) {
        const auto letter = [word = letters](std::size_t at) {
          return word.at(at) == '?' ? "" : word.substr(at, 1);
        };
        agreed = {service, letter(1), letter(4), ""};
      }
      found.push_back(fmt::format("{} in {}", findings::pacelc_text(agreed), count.dump()));
    }
    if (found.empty()) continue;
    text += fmt::format("\nPACELC{}: measured {} of {}{}\n",
                        trials["measured"].size() > 1 ? " of " + service : "",
                        fmt::join(found, ", "), trials["trials"].get<std::uint64_t>(),
                        measured.contains("sampled") ? ", in a sample" : "");
  }
}

bool always_met(const Json& expectation) { return expectation["met"]["value"] == 1.0; }

/// "availability of clients: above 2 (met in 0 of 3)".
std::string judged_trials(const Json& expectation) {
  return fmt::format("{} (met in {})", expectation["text"].get<std::string>(),
                     share_cells(expectation["met"])[0]);
}

/// How precise the figures asked for are, in trials.json.
void add_precision(std::string& text, const Json& trials) {
  const Json& precision = trials["precision"];
  const std::string target = terminal::percent(number(precision, "target"));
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
                          share.is_number() ? terminal::percent(share.get<double>()) : "?");
    }
  }
}

/// A figure that is compared, as a person reads it.
struct ComparedFigure {
  std::string metric;
  std::string title;
  FigureStyle style;
};

/// "-1.9 % ± 0.3 *"; the star where chance does not explain the difference.
std::string difference_cell(const Json& difference, FigureStyle style) {
  style.signs = true;
  const bool differs = difference["differs"].get<bool>();
  const bool same = difference["value"] == 0.0 && difference["high"] == 0.0;
  const std::string text = same ? "same" : plus_minus(difference, style);
  if (difference.contains("hides_failures")) return text + failures_mark;
  return text + (differs ? " *" : "  ");
}

/// The rows of a comparison: of a workload's phase, all figures of all scenarios.
class ComparisonTable {
 public:
  explicit ComparisonTable(const Json& comparison)
      : comparison_(comparison), scenarios_(comparison["scenarios"]), table_(headings()) {}

  std::string text() {
    const Json& workloads = scenarios_[0]["workloads"];
    std::vector<const Json*> all;
    for (const Json& scenario : scenarios_) all.push_back(&scenario);
    for (const auto& [workload, figures] : workloads.items()) {
      for (const std::string& phase : phases_compared(all, workload)) {
        table_.add({workloads.size() > 1 ? workload + ", " + phase : phase}, Tone::strong);
        for (const std::string& path : compared_metrics(true)) {
          const BuiltinMetric& metric = *find_builtin_metric(path);
          add(workload, phase,
              {shown_metric(workload, phase, path), metric.title, style_of(metric)});
        }
      }
    }
    for (const auto& [name, service] :
         member_at(scenarios_[0], {"first_trial", "services"}).items()) {
      add_service(name, service);
    }
    if (const Json& currency = member_at(scenarios_[0], {"first_trial", "cost", "currency"});
        currency.is_string()) {
      table_.add({"cost in " + currency.get<std::string>()}, Tone::strong);
      add(workloads.begin().key(), "all", {"cost.monthly", "a month", as_count});
    }
    table_.add({"not violated in"}, Tone::strong);
    for (const auto& [name, check] : scenarios_[0]["checks"].items()) add_check(name);
    return table_.text();
  }

 private:
  std::vector<std::string> headings() const {
    std::vector<std::string> names{"", comparison_["baseline"].get<std::string>()};
    for (std::size_t i = 1; i < scenarios_.size(); ++i) {
      names.push_back(scenarios_[i]["scenario"].get<std::string>() + "  ");
    }
    return names;
  }

  /// The share served is compared only where it is not the share answered.
  std::string shown_metric(const std::string& workload, const std::string& phase,
                           const std::string& path) const {
    const auto is_served = [&](const Json& each) {
      return each["metric"] == "served_fraction" && each["workload"] == workload &&
             each["phase"] == phase;
    };
    return path == "availability" && std::ranges::any_of(comparison_["differences"], is_served)
               ? "served_fraction"
               : path;
  }

  void add(const std::string& workload, const std::string& phase, const ComparedFigure& figure) {
    const Json& differences = comparison_["differences"];
    const auto is_it = [&](const Json& each) { return each["metric"] == figure.metric; };
    const bool is_outage = figure.metric.starts_with("outage");
    if (is_outage && std::none_of(differences.begin(), differences.end(), is_it)) return;
    std::vector<std::string> row{
        "  " + figure.title,
        cell(scenarios_[0], pointer_to(workload, phase, figure.metric), figure.style)};
    std::vector<std::size_t> marked;
    for (std::size_t i = 1; i < scenarios_.size(); ++i) {
      row.emplace_back("-  ");
      for (const Json& difference : differences) {
        if (difference["position"] != i || difference["workload"] != workload ||
            difference["phase"] != phase || difference["metric"] != figure.metric) {
          continue;
        }
        row.back() = difference_cell(difference, figure.style);
        if (difference["differs"].get<bool>()) marked.push_back(row.size() - 1);
      }
    }
    table_.add(row);
    for (const std::size_t column : marked) table_.tint(column, Tone::strong);
  }

  void add_service(const std::string& name, const Json& service) {
    bool begun = false;
    for (const std::string& metric :
         summary::read_record<summary::Service>(service).headline_metrics()) {
      std::vector<const Json*> found(scenarios_.size());
      const Json& own = scenarios_[0]["services"][name]["phases"]["all"][metric];
      Json largest = own["value"];
      for (const Json& each : member_at(comparison_, {"service_differences"})) {
        if (each["service"] != name || each["metric"] != metric) continue;
        found[each["position"].get<std::size_t>()] = &each;
        largest = std::max(largest, each["value"]);
      }
      if (std::ranges::count(found, nullptr) == std::ssize(found)) continue;
      if (!std::exchange(begun, true)) table_.add({name + ", whole run"}, Tone::strong);
      const FigureStyle style = style_in(service["metrics"][metric]["unit"], largest);
      std::vector<std::string> row{"  " + wording::in_words(metric), plus_minus(own, style)};
      for (std::size_t i = 1; i < found.size(); ++i) {
        row.push_back(found[i] == nullptr ? "-  " : difference_cell(*found[i], style));
      }
      table_.add(row);
    }
  }

  /// A monitor's check has a row only if it was violated; the first always has one.
  void add_check(const std::string& name) {
    const auto violates = [&](const Json& scenario) {
      return number_at(scenario, {"checks", name, "invalid"}) > 0;
    };
    if (member_at(scenarios_[0], {"first_trial", "checks"}).contains(name) &&
        name != scenarios_[0]["checks"].begin().key() &&
        std::ranges::none_of(scenarios_, violates)) {
      return;
    }
    std::vector<std::string> row{"  " + wording::in_words(name)};
    for (std::size_t i = 0; i < scenarios_.size(); ++i) {
      const Json& checks = scenarios_[i]["checks"];
      const bool known = checks.contains(name) && checks[name]["held"]["value"].is_number();
      row.push_back((known ? share_cells(checks[name]["held"])[0] : "-") + (i > 0 ? "  " : ""));
    }
    table_.add(row);
  }

  const Json& comparison_;
  const Json& scenarios_;
  Table table_;
};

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

/// How precise the scenarios' own figures are, if that was asked.
std::string precisions(const Json& comparison) {
  std::string text;
  for (const Json& scenario : comparison["scenarios"]) {
    if (!scenario.contains("precision")) continue;
    text += scenario["scenario"].get<std::string>() + ": ";
    add_precision(text, scenario);
  }
  return text;
}

/// What the intervals are, if the scenario has resamples.
std::string resamples_line(const Json& trials) {
  const std::string text = string_at(trials, {"resamples", "text"});
  return text.empty() ? "" : layout::sentence(text);
}

}  // namespace

FigureStyle style_of(const BuiltinMetric& metric) {
  if (metric.unit == Unit::duration) return metric.in_seconds ? as_seconds : as_milliseconds;
  return metric.unit == Unit::fraction ? as_percent : as_count;
}

FigureStyle style_in(const std::string& unit, const Json& value) {
  if (unit == "duration") return value >= 1 ? as_seconds : as_milliseconds;
  if (unit == "fraction") return as_percent;
  if (unit == "size") return value >= 1e6 ? FigureStyle{1e-6, " MB"} : FigureStyle{1, " B"};
  if (unit == "bandwidth") return {1e-6, " MB/s"};
  return unit == "rate" ? FigureStyle{1, "/s"} : as_count;
}

std::string plus_minus(const Json& estimate, const FigureStyle& style) {
  if (!member_at(estimate, {"value"}).is_number()) return "-";
  return plus_minus(summary::read_record<summary::Measured>(estimate), style);
}

std::string plus_minus(const summary::Measured& estimate, const FigureStyle& style) {
  if (!estimate.known()) return "-";
  const double value = estimate.value * style.scale;
  const auto written = [&](double half) {
    const int decimals = decimals_for(half, value);
    return style.signs ? fmt::format("{:+.{}f}{}", value, decimals, style.unit)
                       : fmt::format("{:.{}f}{}", value, decimals, style.unit);
  };
  const double half =
      std::max(estimate.high - estimate.value, estimate.value - estimate.low) * style.scale;
  if (std::isinf(half)) return written(0) + " ± ?";
  if (half == 0) return written(0) + " ± 0";
  return fmt::format("{} ± {:.{}f}", written(half), half, decimals_for(half, value));
}

std::string failures_footnote(const std::string& text) {
  if (text.find(failures_mark) == std::string::npos) return "";
  return "† of successful requests only: more requests failed than lie above this percentile\n";
}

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

std::string trial_summary(const Json& trials, bool verbose) {
  std::string text =
      fmt::format("{}  ({} trials, first seed {}; ± is the 95 % confidence interval)\n\n",
                  tinted(trials["scenario"].get<std::string>(), Tone::strong),
                  trials["trials"].get<std::size_t>(), trials["seeds"][0].get<std::uint64_t>());
  text += partial_trials_line(trials);
  const summary::Summary run = summary::read_summary(trials);
  const Json& scaled = member_at(trials, {"extrapolation"});
  text.insert(text.size() - 1, extrapolation_line(scaled));
  text += findings_text(findings::findings_of_run(run), verbose) + "\n" +
          extrapolation_caveats(scaled) + overload_line(scaled);
  for (const auto& [name, workload] : trials["workloads"].items()) {
    add_workload(text, run.workloads[name], workload["phases"]);
  }
  const std::string caveats = failures_footnote(text) + limits_reached(trials, "") +
                              resamples_line(trials) +
                              findings::open_guesses_text(run.guesses, false);
  if (!caveats.empty()) text += caveats + "\n";
  text += warmup_found(trials);
  if (verbose) {
    add_service_metrics(text, run);
    if (run.cost) text += cost_summary(run) + "\n";
    add_checks(text, trials);
    add_classes_found(text, trials, run);
  } else {
    text += closing_facts(run);
  }
  if (trials.contains("monitors") && text.ends_with("\n\n")) text.pop_back();
  if (!trials["expectations"].empty()) {
    text += "\n";
    for (const Json& each : trials["expectations"])
      text += expectation_line(judged_trials(each), always_met(each));
  }
  if (trials.contains("precision")) {
    text += "\n";
    add_precision(text, trials);
  }
  return text;
}

Json unmet_in_trials(const Json& summaries) {
  Json unmet = Json::array();
  for (const Json& trials : summaries) {
    for (const Json& expectation : trials["expectations"]) {
      if (always_met(expectation)) continue;
      unmet.push_back({{"scenario", trials["scenario"]}, {"text", judged_trials(expectation)}});
    }
  }
  return unmet;
}

std::string trial_comparison(const Json& comparison) {
  const std::string table = ComparisonTable(comparison).text();
  std::string caveats = failures_footnote(table);
  for (const Json& scenario : comparison["scenarios"]) {
    caveats += limits_reached(scenario, scenario["scenario"].get<std::string>() + ": ");
    if (const std::string line = resamples_line(scenario);
        caveats.find(line) == std::string::npos) {
      caveats += line;
    }
  }
  std::string text = fmt::format(
      "differences from {}; ± is the 95 % confidence interval\n\n{}\n{}{}{}{}",
      comparison["baseline"].get<std::string>(), table, caveats, conclusions(comparison),
      precisions(comparison), unmet_lines(comparison["unmet"]));
  const auto comparisons = comparison["comparisons"].get<std::size_t>();
  if (comparisons == 0) return text;
  return text + fmt::format(
                    "Paired differences of {} trials with the same seeds. * is significant at 95 % "
                    "after Holm's\ncorrection for {} comparisons.\n",
                    comparison["trials"].get<std::size_t>(), comparisons);
}

}  // namespace faultline
