// The tables with all metrics and checks of a comparison.
#include <set>

#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

class SideBySide {
 public:
  explicit SideBySide(const ComparedRuns& runs) : runs_(runs) {}

  Tables all() {
    for (const std::string& name : in_any_run(&Summary::workloads)) add_workload(name);
    begin("services", "whole run");
    for (const std::string& name : in_any_run(&Summary::services)) add_service(name);
    add_cost();
    begin("checks", is_paired_ ? "not violated in" : "check");
    add_checks();
    std::erase_if(tables_, [](const Table& each) { return each.rows.empty(); });
    return std::move(tables_);
  }

 private:
  using CellOf = std::function<Cell(const Summary&)>;

  /// The names of the records that `records_of` gives for any run, each once.
  template <class RecordsOf>
  Names in_any_run(RecordsOf records_of) const {
    Names names;
    for (const ComparedRun& run : runs_) {
      for (const auto& each : std::invoke(records_of, run.summary)) {
        if (!std::ranges::contains(names, each.name)) names.push_back(each.name);
      }
    }
    return names;
  }

  void begin(const char* id, const std::string& title, const std::string& of = "") {
    tables_.push_back({id, title, short_names(runs_), of});
    heading_.reset();
  }

  std::vector<Cell> cells_of(const CellOf& cell_of) const {
    std::vector<Cell> cells;
    cells.reserve(runs_.size());
    for (const ComparedRun& run : runs_) cells.push_back(cell_of(run.summary));
    return cells;
  }

  /// A heading appears only if a row follows it.
  void add(const std::string& title, const std::vector<Cell>& cells, bool optional = false) {
    if (!has_content(cells, optional)) return;
    if (heading_) tables_.back().rows.push_back(*std::exchange(heading_, std::nullopt));
    tables_.back().rows.push_back({title, cells});
  }

  /// With trials, a second row has the paired differences from the first run.
  void add_metric(const std::string& title, const summary::ComparedMetric& key,
                  const CellOf& cell_of, bool optional) {
    const std::vector<Cell> values = cells_of(cell_of);
    if (!has_content(values, optional)) return;
    add(title, values);
    tables_.back().rows.back().metric = key.path;
    std::vector<Cell> cells(runs_.size());
    for (std::size_t i = 1; i < runs_.size(); ++i) {
      const summary::Difference* paired = paired_difference(runs_[i], key);
      if (paired == nullptr) continue;
      // Before 0.10, the test of an outage was about all clients, unlike the row.
      if (key.path == "outage.longest" &&
          std::abs(values[i].value - values[0].value - paired->value) > 0.001)
        continue;
      const Measured difference(paired->value, paired->low, paired->high.value_or(INFINITY));
      cells[i] = interval_cell(difference, values[0].unit, true);
      if (difference == 0 && difference.high == 0) cells[i].text = "same";
      if (paired->hides_failures) mark_understated(cells[i]);
      if (paired->differs) cells[i].text += " *";
    }
    add("  difference in " + title, cells);
  }

  void add_workload(const std::string& name) {
    begin("phases", name, name);
    std::set<std::string> shown{"all"};
    std::vector<PhaseGroup> groups;
    for (const ComparedRun& run : runs_) {
      if (run.summary.phases.size() < 2) continue;
      Table later{};
      for (const PhaseGroup& each :
           phase_groups(run.summary, groups.empty() ? tables_.back() : later)) {
        if (shown.insert(each.phases[0]).second) groups.push_back(each);
      }
    }
    groups.push_back({"whole run", {"all"}});
    for (const PhaseGroup& each : groups) add_phase(name, each);
  }

  void add_phase(const std::string& name, const PhaseGroup& group) {
    heading_ = Row{group.title, {}, "", group.in_fault};
    const Names kinds = in_any_run([&](const Summary& run) -> const auto& {
      return run.workloads[name].all().kinds;
    });
    for (const BuiltinMetric& metric : metrics_of_view("side_by_side")) {
      const auto of = [&](const std::function<const Requests*(const Requests&)>& part) -> CellOf {
        return [&, part](const Summary& run) {
          const Workload& workload = run.workloads[name];
          return group.cell([&](const std::string& phase) {
            return request_cell(run, workload, phase, metric, part(workload.phases[phase]));
          });
        };
      };
      const CellOf whole = of([](const Requests&) { return nullptr; });
      add_metric(metric.title,
                 {{}, name, group.phases.size() == 1 ? group.phases[0] : "", metric.path}, whole,
                 metric.anomaly);
      if (metric.path == "availability") {
        const auto worst = cells_of(of([](const Requests& all) { return &all.least_served(); }));
        const auto is_level = [](const Cell& part, const Cell& all) {
          return !(part.value < all.value);
        };
        if (!std::ranges::equal(worst, cells_of(whole), is_level))
          add("  in the worst region or side", worst);
      }
      if (kinds.size() < 2 || !metric.path.starts_with("latency.")) continue;
      for (const std::string& kind : kinds)
        add("  " + kind_name(kind) + " " + metric.heading,
            cells_of(of([&](const Requests& all) { return &all.kinds[kind]; })));
    }
  }

  void add_service(const std::string& name) {
    heading_ = Row{name};
    std::set<std::string> shown;
    for (const ComparedRun& each : runs_) {
      const Service& service = each.summary.services[name];
      for (const Names& metrics :
           {service.headline_metrics(), service.figures,
            Names{"lost_writes", "rolled_back_writes", "discarded_writes"}}) {
        for (const std::string& metric : metrics) {
          const auto cell = [&](const Summary& run) {
            return service_cell(run, run.services[name], "all", metric);
          };
          if (shown.insert(metric).second)
            add_metric(wording::in_words(metric), {{}, name, "all", metric}, cell, true);
        }
      }
    }
    const auto guarantees = [&](const Summary& run) -> const auto& {
      return run.services[name].guarantees;
    };
    for (const std::string& each : in_any_run(guarantees)) {
      add(wording::in_words(each) + ", measured",
          cells_of([&](const Summary& run) { return Cell{guarantees(run)[each].measured}; }));
      add(wording::in_words(each) + ", claimed",
          cells_of([&](const Summary& run) { return Cell{guarantees(run)[each].claimed}; }));
    }
    for (const bool claimed : {true, false}) {
      add(claimed ? "PACELC, claimed" : "PACELC, measured", cells_of([&](const Summary& run) {
            if (run.measured[name].partition.empty()) return Cell{};
            return Cell{pacelc_text(claimed ? run.services[name].claims : run.measured[name])};
          }));
    }
  }

  void add_cost() {
    heading_ = Row{"cost"};
    const auto item = [](Measured summary::Bill::*amount, const Format& format) -> CellOf {
      return [=](const Summary& run) {
        if (!run.cost) return Cell{};
        return range_cell(run.bill().*amount, "none",
                          [&](double value) { return format(value) + " " + run.cost->currency; });
      };
    };
    add_metric("a month", {{}, runs_[0].summary.workloads.front().name, "all", "cost.monthly"},
               item(&summary::Bill::monthly, wording::money), false);
    add("per million requests",
        cells_of(item(&summary::Bill::per_million_requests, wording::number)));
  }

  void add_checks() {
    for (const std::string& name : in_any_run(&Summary::checks)) {
      add(wording::in_words(name), cells_of([&](const Summary& run) -> Cell {
            if (!run.checks.contains(name)) return {};
            const summary::Check& check = run.checks[name];
            if (run.trials.known()) return held_cell(run, check);
            return {.text = outcome_of(check), .tone = check.violated() ? Tone::bad : Tone::plain};
          }));
    }
  }

  const ComparedRuns& runs_;
  bool is_paired_ = runs_[0].summary.trials.known();
  Tables tables_;
  std::optional<Row> heading_;
};

}  // namespace

Tables side_by_side(const ComparedRuns& runs) { return SideBySide(runs).all(); }

}  // namespace faultline::findings
