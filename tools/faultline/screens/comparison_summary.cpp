#include "tools/faultline/screens/comparison_summary.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"
#include "sim/findings/comparison.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/fault/phase_names.hpp"

#include "tools/faultline/screens/cost_summary.hpp"
#include "tools/faultline/screens/summary.hpp"
#include "tools/faultline/screens/timeline.hpp"
#include "tools/faultline/screens/trial_summary.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

using summary::ComparedRun, summary::Requests, summary::Summary;

std::string number_cell(double value, NumberFormat format) {
  return std::isnan(value) ? "-" : format(value);
}

/// One for each service that stores data.
std::string pacelc_cell(const Summary& run, bool claimed) {
  std::vector<std::string> classes;
  for (const summary::Pacelc& each : run.measured) {
    if (!each.partition.empty())
      classes.push_back(findings::pacelc_text(claimed ? run.services[each.name].claims : each));
  }
  return classes.empty() ? "-" : fmt::format("{}", fmt::join(classes, ", "));
}

std::vector<std::string> column_names(const std::vector<ComparedRun>& runs) {
  std::vector<std::string> names{""};
  for (const ComparedRun& run : runs) names.push_back(run.name);
  return names;
}

class SideBySide {
 public:
  explicit SideBySide(const std::vector<ComparedRun>& runs)
      : runs_(runs), first_(runs.front().summary), table_(column_names(runs)) {}

  std::string text(const std::vector<summary::DifferingSetting>& settings) {
    heading_ = "what differs";
    for (const auto& [path, values] : settings) add_cells(path.substr(path.find('.') + 1), values);
    std::vector<const Summary*> all;
    all.reserve(runs_.size());
    for (const ComparedRun& run : runs_) all.push_back(&run.summary);
    for (const summary::Workload& each : first_.workloads) {
      for (const std::string& phase : phase_names(all)) add_phase(each.name, phase);
    }
    heading_ = "whole run";
    for (const summary::Workload& each : first_.workloads) add_outage(each.name);
    for (const summary::Service& each : first_.services) add_service(each);
    add_checks();
    add_headline_services();
    add_cost();
    const std::string text = table_.text();
    return text + failures_footnote(text);
  }

 private:
  using CellOf = std::function<std::string(const Summary& run)>;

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
    for (const ComparedRun& run : runs_) cells.push_back(cell_of(run.summary));
    return cells;
  }

  /// Leaves out a row of nothing but "-".
  void add_row(const std::string& title, const CellOf& cell_of) {
    const auto cells = cells_of(cell_of);
    if (std::ranges::count(cells, "-") < std::ssize(cells)) add_cells(title, cells);
  }

  void add_phase(const std::string& workload, const std::string& phase) {
    const auto requests = [&](const Summary& run) -> const Requests& {
      return run.workloads[workload].phases[phase];
    };
    const std::string name = phase == "before" ? "before the first fault" : phase;
    heading_ = first_.workloads.size() > 1 ? workload + ", " + name : name;
    if (phase == more_phases) table_.add({phase}, terminal::Tone::dim);
    const auto metric = [&](const std::string& path) -> CellOf {
      return [&, path](const Summary& run) {
        return number_cell(requests(run).shown(path), format_of(path)) +
               (run.workloads[workload].understates(phase, path) ? failures_mark : "");
      };
    };
    const CellOf worst = [&](const Summary& run) {
      return number_cell(requests(run).least_served().served(), terminal::percent);
    };
    add_row("availability", metric("availability"));
    const bool has_sides =
        any_run([&](const Summary& run) { return !requests(run).sides.empty(); });
    if (cells_of(worst) != cells_of(metric("availability")))
      add_row(has_sides ? "  on the worst side" : "  in the worst region", worst);
    add_row("goodput/s", metric("goodput"));
    add_row("latency p50", metric("latency.p50"));
    add_row("latency p99", metric("latency.p99"));
    for (const BuiltinMetric& each : metrics_of_view("comparison")) {
      if (each.anomaly) add_row(each.title, metric(each.path));
    }
  }

  bool any_run(const std::function<bool(const Summary&)>& holds) const {
    return std::ranges::any_of(runs_, holds, &ComparedRun::summary);
  }

  void add_outage(const std::string& workload) {
    const CellOf longest = [&](const Summary& run) -> std::string {
      const double length = run.workloads[workload].longest_outage().length;
      return length > 0                         ? terminal::milliseconds(length)
             : run.workloads.contains(workload) ? "none"
                                                : "-";
    };
    add_row("longest outage" + (first_.workloads.size() > 1 ? " of " + workload : ""), longest);
  }

  /// Unless it is zero in all runs.
  void add_service_row(const std::string& title, const std::string& service,
                       const std::string& metric,
                       const std::function<std::string(double)>& format) {
    const auto value = [&](const Summary& run) {
      return run.services[service].all().numbers(metric);
    };
    if (any_run([&](const Summary& run) { return value(run) > 0; }))
      add_row(title,
              [&](const Summary& run) { return value(run).known() ? format(value(run)) : "-"; });
  }

  void add_service(const summary::Service& service) {
    for (const std::string& metric : own_metrics(service)) {
      if (!service.headline_metrics().empty() && service.metrics.contains(metric)) continue;
      add_service_row(
          wording::in_words(metric) + (first_.services.size() > 1 ? " of " + service.name : ""),
          service.name, metric, format_of(metric, service));
      if (metric != "lost_writes") continue;
      add_service_row("  rolled back", service.name, "rolled_back_writes", terminal::count);
      add_service_row("  discarded in a conflict", service.name, "discarded_writes",
                      terminal::count);
    }
  }

  /// Each service with headline metrics in any run, under a heading of its own.
  void add_headline_services() {
    summary::Named<summary::Service> services;
    for (const ComparedRun& run : runs_) {
      for (const summary::Service& own : run.summary.services) {
        if (own.headline_metrics().empty()) continue;
        summary::Service all = services.contains(own.name) ? services[own.name] : own;
        for (const summary::MetricStyle& each : own.metrics) all.metrics.add(each);
        for (const summary::Service::Guarantee& each : own.guarantees) all.guarantees.add(each);
        services.add(std::move(all));
      }
    }
    for (const summary::Service& service : services) {
      heading_ = service.name + ", whole run";
      std::vector<std::string> metrics = service.headline_metrics();
      for (const summary::MetricStyle& each : service.metrics) {
        if (!each.headline) metrics.push_back(each.name);
      }
      for (const std::string& metric : metrics) {
        add_service_row(wording::in_words(metric), service.name, metric, [&](double value) {
          return wording::quantity(value, service.metrics[metric].unit);
        });
      }
      add_verdicts(service);
    }
  }

  void add_verdicts(const summary::Service& service) {
    using Guarantee = summary::Service::Guarantee;
    for (const Guarantee& each : service.guarantees) {
      for (const auto word : {&Guarantee::measured, &Guarantee::claimed}) {
        add_row(wording::in_words(each.name) +
                    (word == &Guarantee::measured ? ", measured" : ", claimed"),
                [&](const Summary& run) {
                  const auto& guarantees = run.services[service.name].guarantees;
                  return guarantees.contains(each.name) ? guarantees[each.name].*word : "-";
                });
      }
    }
    std::vector<std::string> shown;
    for (const ComparedRun& run : runs_) {
      for (const summary::Check& check : run.summary.checks) {
        if (check.service == service.name && std::ranges::count(shown, check.model()) == 0)
          shown.push_back(check.model());
      }
    }
    for (const std::string& model : shown) {
      add_row(wording::in_words(model), [&](const Summary& run) -> std::string {
        for (const summary::Check& check : run.checks) {
          if (check.service == service.name && check.model() == model)
            return findings::outcome_of(check);
        }
        return "-";
      });
    }
  }

  void add_cost() {
    heading_ = "cost";
    const auto cell = [](summary::Measured summary::Bill::*item, NumberFormat format) -> CellOf {
      return [=](const Summary& run) {
        return run.cost && (run.bill().*item).known()
                   ? format(run.bill().*item) + " " + run.cost->currency
                   : "-";
      };
    };
    add_row("a month", cell(&summary::Bill::monthly, money));
    add_row("per million requests", cell(&summary::Bill::per_million_requests,
                                         [](double amount) { return wording::rounded(amount); }));
  }

  void add_checks() {
    for (const summary::Check& check : first_.checks) {
      if (!check.service.empty()) continue;
      add_row(wording::in_words(check.name), [&](const Summary& run) {
        return run.checks.contains(check.name) ? findings::outcome_of(run.checks[check.name]) : "-";
      });
    }
    add_row("PACELC, claimed", [](const Summary& run) { return pacelc_cell(run, true); });
    add_row("PACELC, measured", [](const Summary& run) { return pacelc_cell(run, false); });
  }

  const std::vector<ComparedRun>& runs_;
  const Summary& first_;
  terminal::Table table_;
  std::string heading_;
};

}  // namespace

std::string comparison_table(const std::vector<summary::ComparedRun>& runs,
                             const std::vector<summary::DifferingSetting>& settings) {
  return SideBySide(runs).text(settings);
}

std::string comparison_screen(const std::vector<ComparedRun>& runs,
                              const std::vector<summary::Names>& assumed) {
  const auto is_particular = [&](const std::string& phrase) {
    return std::ranges::any_of(
        assumed, [&](const auto& own) { return std::ranges::count(own, phrase) == 0; });
  };
  summary::Names shared = assumed[0];
  std::erase_if(shared, is_particular);
  std::string particulars;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    summary::Names own = assumed[i];
    std::erase_if(own, [&](const std::string& phrase) {
      return !is_particular(phrase) ||
             runs[i].name.ends_with(":" + phrase.substr(phrase.find('=') + 1));
    });
    // A name with settings says how it differs.
    if (!own.empty() && runs[i].summary.services.size() < 3 &&
        runs[i].name.find('=') == std::string::npos)
      particulars += fmt::format("{} has {}. ", runs[i].name, fmt::join(own, ", "));
  }
  const findings::Comparison answer = findings::compare_runs(runs);
  terminal::Table table(column_names(runs));
  for (findings::Comparison::Row row : answer.table) {
    row.cells.insert(row.cells.begin(), "  " + row.title);
    table.add(row.cells);
  }
  return (shared.empty()
              ? ""
              : terminal::paragraph(fmt::format("{}", fmt::join(shared, ", ")), "") + "\n") +
         findings_text(answer.findings, false) + "\n" + timeline_text(runs, answer.leading) +
         table.text() + "\n" + (particulars.empty() ? "" : terminal::paragraph(particulars, "")) +
         terminal::tinted(terminal::paragraph("More: --open for charts, --verbose for all metrics "
                                              "and settings, --trials 10 to rule out chance.",
                                              ""),
                          terminal::Tone::dim);
}

}  // namespace faultline
