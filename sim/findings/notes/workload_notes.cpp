// Words a workload's outages, its queries and connections, and its confidence intervals.
#include <algorithm>
#include <cmath>

#include <fmt/ranges.h>

#include "sim/findings/notes/notes.hpp"

namespace faultline::findings {
namespace {

using summary::OutageGroup;

/// Whether a larger group of operations had about the same outages, so that this one adds nothing.
bool is_implied(const OutageGroup& group, const std::vector<OutageGroup>& groups) {
  return std::ranges::any_of(groups, [&](const OutageGroup& other) {
    return &other != &group && (other.kind.empty() || other.kind == group.kind) &&
           (other.place().empty() || other.place() == group.place()) &&
           (group.total < other.total + 0.1 || summary::is_same_outage(group.total, other.total));
  });
}

/// Returns "outage of writes in eu-west-1: 15.0 s, starting at 20.0 s".
std::string outage_group_text(const OutageGroup& group) {
  std::string text = "outage";
  if (!group.kind.empty()) text += " of " + wording::operations_of_kind(group.kind);
  if (!group.place().empty()) text += " in " + group.place();
  text += ": ";
  if (group.count > 1)
    text += fmt::format("{:g} times, {} in total, the longest ", group.count,
                        wording::duration(group.total));
  text +=
      fmt::format("{}, starting at {:.1f} s", wording::duration(group.longest), group.longest_from);
  if (group.is_start_up()) text += " (start-up: \"warmup\" leaves it out)";
  return text + (group.ongoing ? "; not over when the workload stopped sending" : "");
}

const char* no_outage_text(const Requests& all) {
  if (all.ok != all.operations)
    return "no full outage: some requests failed while others succeeded";
  return all.recovery_time == 0 || all.latency.max < 1
             ? "outage: none"
             : "no full outage: requests were held up, but answers kept coming";
}

/// Returns one clause for all the times that a fault fired.
std::string recovery_clause(const Workload& workload, const std::string& fault) {
  std::size_t times = 0;
  std::size_t unrecovered = 0;
  double slowest = 0;
  for (const auto& [label, after] : workload.recoveries) {
    if (label != fault) continue;
    ++times;
    if (!after.known()) ++unrecovered;
    slowest = std::fmax(slowest, after);
  }
  if (unrecovered == times) return fault + ": not recovered while the workload ran";
  std::string text =
      slowest == 0 ? "0 s" : (times > 1 ? "up to " : "") + wording::duration(slowest);
  if (unrecovered > 0) text += fmt::format(", not recovered {} of {} times", unrecovered, times);
  return fault + ": " + text;
}

Names recovery_clauses(const Workload& workload) {
  constexpr std::size_t max_faults = 6;
  Names faults;
  Names clauses;
  for (const auto& [fault, after] : workload.recoveries) {
    if (std::ranges::contains(faults, fault)) continue;
    if (faults.size() == max_faults) {
      clauses.emplace_back("more in result.json");
      break;
    }
    clauses.push_back((faults.empty() ? "time to recover from " : "") +
                      recovery_clause(workload, fault));
    faults.push_back(fault);
  }
  if (!clauses.empty() && workload.all().rolled_back_writes > 0)
    clauses.emplace_back("lost writes count as served");
  return clauses;
}

void add_outage_notes(const NoteList& notes, const Workload& workload) {
  constexpr std::size_t max_outages = 6;
  const Requests& all = workload.all();
  if (all.in_flight_at_fault > 0)
    notes.add(
        fmt::format("in flight at a fault: {:.0f} failed or late, counted in the fault's phase",
                    all.in_flight_at_fault));
  if (all.latency.max > workload.deadline)
    notes.add(fmt::format("answers that took over {:.3g} s do not count as available",
                          workload.deadline));
  if (workload.outages.empty() && !workload.recoveries.empty()) notes.add(no_outage_text(all));
  std::size_t outages = 0;
  for (const OutageGroup& group : workload.outages) {
    if (!is_implied(group, workload.outages) && ++outages <= max_outages)
      notes.add(outage_group_text(group), Tone::bad);
  }
  if (outages > max_outages)
    notes.add(fmt::format("and {} more in result.json", outages - max_outages));
  notes.add_clauses(recovery_clauses(workload));
  if (workload.ended_at.known())
    notes.add(fmt::format("ended early: reached max_operations at {:.4g} s", workload.ended_at),
              Tone::bad);
}

/// Says how often queries by attribute missed a row or returned an outdated one.
std::string queries_text(const Requests& phase) {
  const summary::Keyed<Measured>& query = phase.kinds["query"].numbers;
  if (!query("incomplete_fraction").known()) return "";
  const std::string since = query("missed_rows") > 0 ? " that had existed for up to " +
                                                           duration_or_dash(query("missed_time"))
                                                     : "";
  return fmt::format("queries, {}: {} missed a row{}, {} returned an outdated one", phase.name,
                     wording::percent(query("incomplete_fraction")), since,
                     wording::quantity(query("outdated_fraction"), "fraction"));
}

/// Explains the intervals of a phase, and why some metrics have none.
void add_interval_notes(const NoteList& notes, const Workload::Intervals& intervals,
                        bool is_before) {
  std::vector<std::pair<std::string, Names>> lacking;  // A reason has the metrics that it excuses.
  bool has_any = false;
  for (const BuiltinMetric& metric : metrics_of_view("run")) {
    has_any |= intervals.numbers.contains(metric.path);
    const std::string& why = intervals.why_none(metric.path);
    if (why.empty()) continue;
    auto found = std::ranges::find(lacking, why, &std::pair<std::string, Names>::first);
    if (found == lacking.end()) found = lacking.insert(found, {why, {}});
    found->second.push_back(metric.heading);
  }
  // The time before a fault is usually too short for any interval.
  if (is_before && !has_any) return;
  if (has_any)
    notes.add(
        "± is the 95 % confidence interval within this run. Use --trials for run-to-run "
        "variation.");
  for (const auto& [why, names] : lacking)
    notes.add(
        fmt::format("no interval for {}: {} (--trials gives one)", fmt::join(names, ", "), why));
}

}  // namespace

Names connection_clauses(const summary::Keyed<Measured>& metrics) {
  if (!metrics.contains("connections.used")) return {};
  Names clauses{fmt::format("{} used, {} requests on each",
                            wording::counted(metrics("connections.used"), "connection"),
                            short_count(metrics("connections.requests_per_connection")))};
  if (const double packets = metrics("connections.retransmissions"); packets > 0)
    clauses.push_back(wording::counted(packets, "packet") + " retransmitted");
  return clauses;
}

void add_workload_notes(Notes& notes, const Workload& workload) {
  add_outage_notes({notes, "outages", workload.name}, workload);
  const NoteList requests{notes, "requests", workload.name};
  for (const Requests& phase : workload.phases) {
    if (phase.name != "all" || workload.phases.size() > 2) requests.add(queries_text(phase));
  }
  requests.add_clauses(connection_clauses(workload.all().numbers));
  for (const Requests& phase : workload.phases)
    add_interval_notes({notes, "intervals", workload.name}, workload.intervals(phase.name),
                       phase.name == "before");
}

}  // namespace faultline::findings
