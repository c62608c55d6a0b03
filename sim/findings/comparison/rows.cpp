#include "sim/findings/comparison/rows.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "sim/findings/comparison/guarantees.hpp"
#include "sim/findings/comparison/products.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

/// Whether chance or a cost that was assumed may be all that tells products apart in it.
bool is_incidental(const Quantity& each) {
  const bool is_luck = each.id == "checks" && !each.is_risk && each.values[each.best] > 0;
  return is_luck || (each.id == "stale_fraction" && each.subject.empty()) ||
         each.id == "latency.p90" || each.id == "latency.mean";
}

/// The rows of the parts' phase come last, below a heading.
void add_rows(const ComparedRuns& runs, const Quantities& quantities, bool of_parts,
              std::vector<Row>& table) {
  bool has_heading = !of_parts;
  const bool of_calm_products = are_different_products(runs) && runs[0].summary.faults.empty();
  for (const Quantity& each : quantities) {
    const bool has_any = std::ranges::any_of(each.values, [](double value) { return value > 0; });
    if (each.phase_heading.empty() == of_parts || (of_calm_products && is_incidental(each)) ||
        !(each.differs() || (each.always_shown && has_any)))
      continue;
    // A broker and its consumers count the same lost records.
    const auto same_number = [](const Cell& cell, const Measured& value) {
      return cell.value == value.value;
    };
    if (each.id == "lost_records" && !table.empty() && table.back().metric == each.id &&
        std::ranges::equal(table.back().cells, each.values, same_number))
      continue;
    if (!std::exchange(has_heading, true)) table.push_back({each.phase_heading});
    table.push_back(each.row());
    if (each.id != "outage.longest") continue;
    if (const auto extent = extent_row(runs, each.metric.of)) table.push_back(*extent);
  }
}

/// Rows that name a class, and so have no better or worse.
void add_class_rows(const ComparedRuns& runs, std::vector<Row>& table) {
  const auto add = [&](const std::string& title,
                       const std::function<std::string(const Summary&)>& cell_of) {
    std::vector<Cell> cells;
    for (const ComparedRun& run : runs) cells.push_back({cell_of(run.summary)});
    if (!std::ranges::contains(cells, "", &Cell::text) &&
        std::ranges::count(cells, cells[0].text, &Cell::text) < std::ssize(cells))
      table.push_back({title, cells});
  };
  for (const Service& service : runs[0].summary.services) {
    for (const Service::Guarantee& each : service.guarantees) {
      const auto own = [&](const Summary& run) {
        return run.services[service.name].guarantees[each.name];
      };
      const std::string title = wording::in_words(each.name) + " at " + service.name;
      add(title + ", promised", [&](const Summary& run) { return own(run).claimed; });
      add(title + ", in this run", [&](const Summary& run) { return own(run).measured; });
    }
    const auto hot_share = [&](const Summary& run) {
      const auto& hot = run.diagnosis.sharding[service.name].hot_shard;
      return hot ? hot->requests.value : 0.0;
    };
    if (!any_run(runs, [&](const Summary& run) { return hot_share(run) >= 0.15; })) continue;
    add("hot shard of " + service.name, [&](const Summary& run) {
      return hot_share(run) > 0 ? wording::whole_percent(hot_share(run)) + " of requests" : "none";
    });
  }
  add("first to saturate", [&](const Summary& run) {
    const bool has_parts =
        run.services.size() > 1 && run.capacity().known() && compares_capacity(runs);
    return has_parts ? run.bottlenecks(run.baseline_phase())[0].of : "";
  });
  add("PACELC in this run", [](const Summary& run) -> std::string {
    const summary::Pacelc& measured = run.measured.front();
    if (run.measured.size() != 1 || measured.partition.empty()) return "";
    return measured.partition == "-" ? "neither PA nor PC" : pacelc_text(measured);
  });
}

}  // namespace

std::array<std::string, 3> extent_phrases(const summary::Outage& outage) {
  return {outage.kind.empty() ? "" : " for " + wording::operations_of_kind(outage.kind),
          outage.keys < 1 ? " on " + wording::whole_percent(outage.keys) + " of keys" : "",
          joined_by("in", wording::listed(outage.places))};
}

std::optional<Row> extent_row(const ComparedRuns& runs, const std::string& workload) {
  std::vector<summary::Outage> outages;
  for (const ComparedRun& run : runs)
    outages.push_back(run.summary.longest_outage(run.summary.workloads[workload]));
  const bool keys = std::ranges::any_of(outages, [](const auto& each) { return each.keys < 1; });
  const bool clients =
      std::ranges::any_of(outages, [](const auto& each) { return each.clients < 1; });
  bool is_partial = keys || clients;
  Row row{fmt::format("  {} affected", !keys ? "clients" : (clients ? "keys or clients" : "keys")),
          {},
          "outage.extent"};
  for (const summary::Outage& each : outages) {
    Cell& cell = row.cells.emplace_back(range_cell(each.length > 0 ? each.keys * each.clients : 0,
                                                   "fraction", wording::whole_percent));
    if (!each.kind.empty()) cell.text += " (" + wording::operations_of_kind(each.kind) + ")";
    is_partial |= !each.kind.empty();
  }
  return is_partial ? std::optional(row) : std::nullopt;
}

std::vector<Row> rows_of_comparison(const ComparedRuns& runs, const Quantities& quantities) {
  std::vector<Row> table;
  add_rows(runs, quantities, false, table);
  add_class_rows(runs, table);
  add_rows(runs, quantities, true, table);
  return table;
}

std::optional<Row> leading_row(const Quantities& quantities) {
  const auto weight = [](const Quantity& each) {
    const bool is_drawn = each.differs() && each.id != "checks" && each.id != "nodes" &&
                          !each.id.ends_with("availability") && !each.is_trifle() &&
                          (each.chart != "latency" || !each.says.better.empty());
    return std::tuple(is_drawn, !each.subject.empty(), each.always_shown, each.spread());
  };
  const Quantity& most = *std::ranges::max_element(quantities, {}, weight);
  return std::get<0>(weight(most)) ? std::optional(most.row()) : std::nullopt;
}

}  // namespace faultline::findings
