// The one table of a run's short screen.
#include <fmt/ranges.h>

#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

class OutcomeTable {
 public:
  explicit OutcomeTable(const Summary& run) : run_(run) {}

  Table table(const std::vector<Gauge>& gauges) {
    constexpr std::size_t max_workloads = 6;
    std::size_t shown = 0;
    for (const Workload* each : ranking(run_.workloads, [](const auto& workload) {
           return (1 - workload.all().availability.value_or(1)) * workload.all().operations;
         })) {
      if (++shown <= max_workloads) add_workload(*each);
    }
    add_metric("availability", "availability");
    // After a collapse, most answers that arrived were to requests of the warm-up.
    const bool is_of_warmup = std::ranges::any_of(run_.workloads, [&](const Workload& each) {
      const Requests& all = each.all();
      return all.availability < 0.5 && all.goodput * (run_.duration - run_.warmup) >
                                           1.25 * (all.ok + all.numbers("degraded").value_or(0));
    });
    // The parts of a chain need the room of what tells little.
    if (!is_of_warmup && (gauges.empty() || run_.faults.empty())) add_metric("goodput", "goodput");
    if (!by_region_) add_metric("p50", "latency.p50");
    for (const std::string& kind : by_region_ ? Names{"get", "put"} : Names()) {
      add_column(kind_name(kind) + " p50", false, [&](const Requests& of) {
        // The median of several regions is nobody's, and the rows below have theirs.
        if (&of == &usual_ && of.regions.size() <= max_rows) return Cell();
        return range_cell((of.name == kind ? of : of.kinds[kind]).latency.p50, "duration");
      });
    }
    add_metric("p99", "latency.p99");
    if (gauges.empty() ||
        std::ranges::any_of(rows_, [](const Requests* of) { return of->stale_fraction >= 0.001; }))
      add_metric("stale reads", "stale_fraction");
    add_metric("missed own write", "missed_own_writes");
    add_metric("went backwards", "backward_reads");
    add_metric("degraded", "degraded_fraction");
    for (const Service& store : run_.services) {
      if (store.isolation.empty()) continue;
      add_metric("lost updates", "lost_updates");
      for (const auto& [title, metric] : {std::pair{"aborted", "abort_ratio"},
                                          {"deadlocks", "deadlocks"},
                                          {"lock wait", "lock_wait_mean"}}) {
        add_column(title, true, [&, name = metric](const Requests& of) {
          return service_cell(run_, store, of.name, name);
        });
      }
    }
    if (run_.workloads.size() == 1)
      add_column("delivery p99", true, [&](const Requests& of) { return delivery_in(of.name); });
    add_gauges(gauges);
    if (shown > max_workloads)
      table_.notes.push_back(fmt::format("and {} more", shown - max_workloads));
    Names notes;
    if (std::ranges::any_of(
            rows_, [](const Requests* of) { return of->success_fraction < 0.99 && of->ok > 0; }))
      notes.emplace_back("Latencies leave out failed requests.");
    if (std::ranges::any_of(rows_, [](const Requests* of) {
          return of->availability < of->success_fraction - 0.001;
        }))
      notes.push_back(
          fmt::format("Requests held for {:.3g} s or past the fault count as unavailable.",
                      run_.workloads.front().deadline));
    if (!notes.empty()) table_.notes.push_back(fmt::format("{}", fmt::join(notes, " ")));
    return table_;
  }

 private:
  static constexpr std::size_t max_rows = 5;

  void add_workload(const Workload& workload) {
    const bool is_alone = run_.workloads.size() == 1;
    const Requests& all = workload.all();
    if (run_.phases.size() < 2) {
      add(is_alone ? "all requests" : workload.name, all);
      if (!all.tenants.empty()) return add_tenants(all);
      const auto& parts = by_region_ || regions_differ(all) ? all.regions : all.kinds;
      if (!is_alone || parts.size() < 2 || parts.size() > max_rows) return;
      for (const Requests& each : parts) add(label_of(each), each);
      return;
    }
    const Requests& worst = workload.worst_phase();
    const bool shows_all = run_.phases.size() <= max_rows && run_.workloads.size() <= 2;
    for (const Requests& phase : workload.phases) {
      if (shows_all ? &phase == &all : &phase != &worst && &phase != &workload.baseline()) continue;
      add(is_alone ? phase.name : workload.name + ", " + phase.name, phase);
      add_tenants(phase);
      if (by_region_ && &phase == &workload.baseline() && phase.regions.size() <= max_rows) {
        for (const Requests& each : phase.regions) add(label_of(each), each);
      }
      if (!is_alone || &phase != &worst) continue;
      const Requests* least = &phase.least_served();
      for (const Requests& each : phase.kinds)
        least = each.availability < least->availability ? &each : least;
      if (least->availability < phase.availability - 0.05) add(label_of(*least), *least);
    }
  }

  /// Adds the tenants with the most requests.
  void add_tenants(const Requests& phase) {
    std::size_t shown = 0;
    for (const Requests* each :
         ranking(phase.tenants, [](const auto& own) { return own.operations; })) {
      if (++shown <= max_rows) add("  " + each->name, *each);
    }
  }

  static std::string label_of(const Requests& part) {
    return "  " + (part.name == "get" || part.name == "put" ? wording::operations_of_kind(part.name)
                                                            : part.name);
  }

  void add(const std::string& label, const Requests& of) {
    if (of.operations == 0) return;
    table_.rows.push_back({label});
    rows_.push_back(&of);
  }

  void add_column(const std::string& heading, bool optional,
                  const std::function<Cell(const Requests&)>& cell_of) {
    std::vector<Cell> cells;
    cells.reserve(rows_.size());
    for (const Requests* each : rows_) cells.push_back(cell_of(*each));
    table_.add_column(heading, cells, optional);
  }

  void add_metric(const std::string& heading, const std::string& path) {
    const BuiltinMetric& metric = *find_builtin_metric(path);
    add_column(heading, metric.anomaly, [&](const Requests& of) {
      Cell cell = range_cell(of.numbers(path), std::string(name_of(metric.unit)));
      if (path == "availability" && cell.value < 0.99) cell.tone = Tone::bad;
      return cell;
    });
  }

  /// Adds the parts of a chain while the screen has room: their own metrics first, then the busiest
  /// CPUs and thread pools, then rates.
  void add_gauges(const std::vector<Gauge>& gauges) {
    constexpr std::size_t screen_width = 100;
    struct Column {
      const Gauge* gauge;
      std::vector<Cell> cells{};
      double weight = 0;
    };
    std::vector<Column> columns;
    for (const Gauge& gauge : gauges) {
      Column own{&gauge};
      for (const Requests* of : rows_) {
        const Cell cell = service_cell(run_, run_.services[gauge.service], of->name, gauge.metric);
        const BuiltinMetric* const builtin = find_builtin_metric(gauge.metric);
        const std::string unit(builtin != nullptr ? name_of(builtin->unit) : cell.unit);
        own.cells.push_back(
            range_cell(cell.value, unit, unit == "fraction" ? wording::whole_percent : Format()));
        own.weight = std::fmax(own.weight, cell.value);
      }
      const bool is_use = gauge.metric.ends_with("_utilisation");
      if (own.weight < (!is_use ? 0.001 : (gauge.metric == "cpu_utilisation" ? 0.1 : 0.5)))
        continue;
      if (gauge.metric == "thread_utilisation") own.weight /= 2;
      if (!is_use) own.weight = own.cells[0].unit == "rate" ? 0.3 : 2;
      columns.push_back(own);
    }
    for (const Table plain = table_;; table_ = plain) {
      for (const Column& each : columns) table_.add_column(each.gauge->title, each.cells, true);
      const auto lightest = std::ranges::min_element(columns, {}, &Column::weight);
      if (width() <= screen_width || lightest == columns.end() || lightest->weight > 1) return;
      columns.erase(lightest);
    }
  }

  std::size_t width() const {
    std::size_t sum = 0;
    for (std::size_t i = 0; i <= table_.columns.size(); ++i) {
      std::size_t widest = i == 0 ? 0 : table_.columns[i - 1].size();
      for (const Row& row : table_.rows)
        widest = std::max(widest, (i == 0 ? row.title : row.cells[i - 1].text).size());
      sum += widest + 2;
    }
    return sum;
  }

  /// The p99 of the slowest consumer, from publishing to processing.
  Cell delivery_in(const std::string& phase) const {
    Cell slowest;
    for (const Service& each : run_.services) {
      const auto& numbers = each.phases[phase].numbers;
      // The few records that were in progress as a stall began say nothing of it.
      if (numbers("processing_rate") <= 0.02 * each.all().numbers("processing_rate") &&
          numbers("consumer_lag") > 0)
        return {"stalled"};
      if (!(numbers("end_to_end_p99") > slowest.value.value_or(0))) continue;
      slowest = range_cell(numbers("end_to_end_p99"), "duration");
      if (std::ranges::contains(each.understated_percentiles(phase), "end_to_end_p99"))
        mark_lower_bound(slowest);
    }
    return slowest;
  }

  const Summary& run_;
  const Requests& usual_ = run_.workloads.front().baseline();
  /// Reads and writes then have a column each, and regions a row each.
  bool by_region_ = run_.workloads.size() == 1 && usual_.kinds.size() == 2 &&
                    usual_.kinds.contains("get") && usual_.kinds.contains("put") &&
                    (regions_differ(usual_, "get") || regions_differ(usual_, "put"));
  Table table_{"outcome"};
  std::vector<const Requests*> rows_;
};

}  // namespace

Table outcome_table(const Summary& run, const std::vector<Gauge>& gauges) {
  return OutcomeTable(run).table(gauges);
}

}  // namespace faultline::findings
