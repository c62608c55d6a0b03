#include "tools/faultline/summaries/comparison_summary.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/service_metrics.hpp"
#include "sim/run/result/measured_class.hpp"
#include "sim/run/result/verdicts.hpp"
#include "sim/scenario/fault/phase_names.hpp"
#include "sim/summary/wording.hpp"

#include "tools/faultline/summaries/cost_summary.hpp"
#include "tools/faultline/summaries/service_summary.hpp"
#include "tools/faultline/summaries/summary.hpp"
#include "tools/faultline/summaries/trial_summary.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

std::string number_cell(double value, NumberFormat format) {
  return std::isnan(value) ? "-" : format(value);
}

/// One for each service that stores data.
std::string pacelc_cell(const Json& result, bool claimed) {
  std::vector<std::string> classes;
  for (const auto& [name, measured] : result["measured"].items()) {
    const Json& letters = claimed ? result["services"][name]["claims"] : measured;
    if (measured["partition"].is_null()) continue;
    classes.push_back(pacelc_word(letters["partition"], letters["else"]));
    if (letters.contains("sampled")) classes.back() += " in a sample";
  }
  return classes.empty() ? "-" : fmt::format("{}", fmt::join(classes, ", "));
}

/// Explains the signs in `table` that are no letters of PACELC.
std::string pacelc_footnote(const std::string& table) {
  std::string text;
  const auto explain = [&](const char* sign, const char* meaning) {
    if (table.find(sign) != std::string::npos) text += terminal::paragraph(meaning);
  };
  explain("P-/E", "P-: neither available during the partition (PA) nor found linearizable (PC)");
  explain("/E-", "E-: without a fault, neither fast (EL) nor free of stale reads (EC)");
  explain("/E?", "E?: the run does not show whether the store favours latency or consistency");
  return text;
}

class SideBySide {
 public:
  SideBySide(const std::vector<ComparedRun>& runs, bool verbose)
      : runs_(runs), first_(runs.front().result), verbose_(verbose), table_(column_names(runs)) {}

  std::string text() {
    add_settings();
    std::vector<Json> phases;
    phases.reserve(runs_.size());
    for (const ComparedRun& run : runs_) phases.push_back({{"phases", run.result["phases"]}});
    for (const auto& [workload, unused] : first_["workloads"].items()) {
      for (const std::string& phase : phase_names(phases)) add_phase(workload, phase);
    }
    heading_ = "whole run";
    for (const auto& [workload, unused] : first_["workloads"].items()) add_outage(workload);
    for (const auto& [name, service] : first_["services"].items()) add_service(name, service);
    add_checks();
    add_headline_services();
    add_cost();
    const std::string text = table_.text();
    return text + failures_footnote(text) + pacelc_footnote(text);
  }

 private:
  using CellOf = std::function<std::string(const Json& result)>;

  static std::vector<std::string> column_names(const std::vector<ComparedRun>& runs) {
    std::vector<std::string> names{""};
    for (const ComparedRun& run : runs) names.push_back(run.name);
    return names;
  }

  /// A heading appears only if a row follows it.
  void add_cells(const std::string& title, std::vector<std::string> cells) {
    if (!heading_.empty()) table_.add({std::exchange(heading_, "")}, terminal::Tone::strong);
    cells.insert(cells.begin(), "  " + title);
    table_.add(cells);
    for (std::size_t i = 1; i < cells.size(); ++i) {
      if (cells[i] == "violated") table_.tint(i, terminal::Tone::bad);
    }
  }

  std::vector<std::string> cells_of(const CellOf& cell_of) const {
    std::vector<std::string> cells;
    cells.reserve(runs_.size());
    for (const ComparedRun& run : runs_) cells.push_back(cell_of(run.result));
    return cells;
  }

  /// Leaves out a row of nothing but "-" and, unless all is asked for, one of nothing but `usual`.
  void add_row(const std::string& title, const CellOf& cell_of, const std::string& usual = "-") {
    const auto cells = cells_of(cell_of);
    const auto is_usual = [&](const std::string& cell) {
      return cell == "-" || (cell == usual && !verbose_);
    };
    if (!std::ranges::all_of(cells, is_usual)) add_cells(title, cells);
  }

  void add_settings() {
    constexpr std::size_t max_settings = 3;
    const auto settings = differing_settings(runs_);
    const std::size_t shown = verbose_ ? settings.size() : std::min(settings.size(), max_settings);
    heading_ = "what differs";
    if (shown < settings.size()) heading_ += fmt::format(" ({} of {})", shown, settings.size());
    for (std::size_t i = 0; i < shown; ++i) {
      const std::string& path = settings[i].setting;
      add_cells(path.substr(path.find('.') + 1), settings[i].values);
    }
  }

  void add_phase(const std::string& workload, const std::string& phase) {
    const bool has_faults = first_["phases"].size() > 1;
    // The short table has the baseline and the faults.
    const bool is_fault = is_during_fault(phase);
    const bool recovered = is_after_fault(phase) && all_available(workload, phase);
    if (!verbose_ && has_faults && (phase == "all" || recovered)) return;
    const std::string name = phase == "before" ? "before the first fault" : phase;
    heading_ = first_["workloads"].size() > 1 ? workload + ", " + name : name;
    if (phase == more_phases) table_.add({phase}, terminal::Tone::dim);
    const auto metrics = [&](const Json& result) -> const Json& {
      return member_at(result, {"workloads", workload, "phases", phase});
    };
    const auto metric = [&](const std::string& key) -> CellOf {
      const NumberFormat format = style_of(Json::object(), key);
      return [=](const Json& of) { return number_cell(number_at(metrics(of), {key}), format); };
    };
    const auto percentile = [&](const std::string& key) -> CellOf {
      return [=](const Json& of) {
        const Json& marked =
            member_at(of, {"workloads", workload, "understated_percentiles", phase});
        return number_cell(number_at(metrics(of), {"latency", key}), terminal::milliseconds) +
               (std::ranges::count(marked, Json("latency." + key)) > 0 ? failures_mark : "");
      };
    };
    const CellOf availability = metric("availability");
    const CellOf worst = [&](const Json& of) {
      return number_cell(worst_region_availability(metrics(of)), terminal::percent);
    };
    add_row("availability", availability, has_faults && !is_fault ? "100 %" : "-");
    if (cells_of(worst) != cells_of(availability)) add_row("  in the worst region", worst);
    if (verbose_ || !has_faults) add_row("goodput/s", metric("goodput"));
    if (verbose_ || !is_fault) add_row("latency p50", percentile("p50"));
    if (verbose_ || !is_fault || all_available(workload, phase)) {
      add_row("latency p99", percentile("p99"));
    }
    for (const BuiltinMetric& each : metrics_of_view("comparison")) {
      if (!each.anomaly) continue;
      add_row(each.title, metric(each.path), style_of(Json::object(), each.path)(0));
    }
  }

  bool all_available(const std::string& workload, const std::string& phase) const {
    return std::ranges::none_of(runs_, [&](const ComparedRun& run) {
      return number_at(run.result, {"workloads", workload, "phases", phase, "availability"}) < 0.99;
    });
  }

  void add_outage(const std::string& workload) {
    const CellOf longest = [&](const Json& of) -> std::string {
      const Json& own = member_at(of, {"workloads", workload});
      if (own.is_null()) return "-";
      const auto outage = worst_outage(own);
      return outage ? terminal::milliseconds(outage->length) : "none";
    };
    add_row("longest outage" + (first_["workloads"].size() > 1 ? " of " + workload : ""), longest,
            "none");
  }

  void add_service(const std::string& name, const Json& service) {
    for (const Json& entry : own_metrics(service)) {
      const auto metric = entry.get<std::string>();
      if (!headline_metrics(service).empty() && service["metrics"].contains(metric)) continue;
      const auto value = [&](const Json& of) {
        return number_at(of, {"services", name, "phases", "all", metric});
      };
      const auto happened = [&](const ComparedRun& run) { return value(run.result) > 0; };
      const auto lacks = [&](const ComparedRun& run) { return std::isnan(value(run.result)); };
      const bool telling = metric == "lost_writes" ||
                           (member_at(service, {"metrics", metric, "chart"}).is_string() &&
                            std::ranges::none_of(runs_, lacks));
      if (std::ranges::none_of(runs_, happened) || !(verbose_ || telling)) continue;
      add_row(wording::in_words(metric) + (first_["services"].size() > 1 ? " of " + name : ""),
              [&](const Json& of) { return number_cell(value(of), style_of(service, metric)); });
      if (metric == "lost_writes") add_kinds_of_loss(name, style_of(service, metric));
    }
  }

  void add_kinds_of_loss(const std::string& service, NumberFormat format) {
    for (const auto& kind : {std::pair("  rolled back", "rolled_back_writes"),
                             std::pair("  discarded in a conflict", "discarded_writes")}) {
      const auto value = [&](const Json& of) {
        return number_at(of, {"services", service, "phases", "all", kind.second});
      };
      if (std::ranges::any_of(runs_, [&](const auto& run) { return value(run.result) > 0; })) {
        add_row(kind.first, [&](const Json& of) { return number_cell(value(of), format); });
      }
    }
  }

  /// Each service with headline metrics in any run, under a heading of its own.
  void add_headline_services() {
    Json services;
    for (const ComparedRun& run : runs_) {
      for (const auto& [name, service] : run.result["services"].items()) {
        if (headline_metrics(service).empty()) continue;
        for (const char* key : {"metrics", "guarantees"}) {
          if (service.contains(key)) services[name][key].update(service[key]);
        }
      }
    }
    for (const auto& [name, service] : services.items()) {
      heading_ = name + ", whole run";
      add_headlines(name, service);
      add_verdicts(name, service);
    }
  }

  void add_headlines(const std::string& name, const Json& service) {
    std::vector<std::string> metrics = headline_metrics(service);
    for (const auto& [metric, unused] : service["metrics"].items()) {
      if (verbose_ && std::ranges::count(metrics, metric) == 0) metrics.push_back(metric);
    }
    for (const std::string& metric : metrics) {
      const auto value = [&](const Json& of) {
        return number_at(of, {"services", name, "phases", "all", metric});
      };
      const auto happened = [&](const ComparedRun& run) { return value(run.result) > 0; };
      if (std::ranges::none_of(runs_, happened)) continue;
      add_row(wording::in_words(metric),
              [&](const Json& of) { return metric_text(service, metric, value(of)); });
    }
  }

  void add_verdicts(const std::string& name, const Json& service) {
    for (const auto& entry : member_at(service, {"guarantees"}).items()) {
      for (const char* side : {"measured", "claimed"}) {
        add_row(fmt::format("{}, {}", wording::in_words(entry.key()), side), [&](const Json& of) {
          const Json& word = member_at(of, {"services", name, "guarantees", entry.key(), side});
          return word.is_string() ? word.get<std::string>() : "-";
        });
      }
    }
    std::vector<std::string> shown;
    for (const ComparedRun& run : runs_) {
      for (const auto& [check, json] : monitor_checks(run.result, name)) {
        const bool telling = verbose_ || json->at("verdict") == "invalid";
        if (telling && std::ranges::count(shown, check) == 0) shown.push_back(check);
      }
    }
    for (const std::string& check : shown) {
      add_row(wording::in_words(check), [&](const Json& of) {
        for (const auto& [own, json] : monitor_checks(of, name)) {
          if (own == check) return outcome_of_check(json->at("verdict"));
        }
        return outcome_of_check(nullptr);
      });
    }
  }

  void add_cost() {
    heading_ = "cost";
    const auto cell = [](const std::string& metric, NumberFormat format) -> CellOf {
      return [=](const Json& of) {
        const double amount = cost_of_design(of, metric);
        if (std::isnan(amount)) return std::string("-");
        return format(amount) + " " + of["cost"]["currency"].get<std::string>();
      };
    };
    add_row("a month", cell("monthly", money));
    add_row("per million requests",
            cell("per_million_requests", [](double amount) { return wording::rounded(amount); }));
  }

  void add_checks() {
    bool strongest = true;
    for (const auto& [key, json] : first_["checks"].items()) {
      if (json.contains("service")) continue;
      const std::string check = key;
      if (!verbose_ && !std::exchange(strongest, false)) break;
      add_row(wording::in_words(check),
              [&](const Json& of) { return outcome_of_check(of, check); });
    }
    if (verbose_) add_row("PACELC, claimed", [](const Json& of) { return pacelc_cell(of, true); });
    add_row("PACELC, measured", [](const Json& of) { return pacelc_cell(of, false); });
  }

  const std::vector<ComparedRun>& runs_;
  const Json& first_;
  bool verbose_;
  terminal::Table table_;
  std::string heading_;
};

}  // namespace

std::string comparison_table(const std::vector<ComparedRun>& runs, bool verbose) {
  return SideBySide(runs, verbose).text();
}

std::string conclusion_text(const std::vector<ComparedRun>& runs, const std::string& basis,
                            bool verbose) {
  return fmt::format("{} ({})\n{}", terminal::tinted("Conclusion", terminal::Tone::strong), basis,
                     findings_text(findings_of_comparison(runs, !verbose && runs.size() > 2)));
}

}  // namespace faultline
