// Words how a service was deployed, what its replicas did, and what its model counted.
#include <algorithm>
#include <cmath>

#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"
#include "sim/findings/notes/notes.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/scenario/schema/metric_names.hpp"

namespace faultline::findings {
namespace {

/// Returns "3 nodes", or "8 shards of 3 nodes on 6 hosts".
std::string deployed_size_text(const Service& service) {
  const double copies = service.copies.value_or(1);
  const double nodes = std::floor(static_cast<double>(service.nodes.size()) / copies);
  if (service.hosts.known()) {
    return fmt::format("{} of {} on {}{}",
                       wording::counted(service.initial_size.value_or(copies), "shard"),
                       wording::counted(service.members.value_or(nodes), "node"),
                       wording::counted(service.hosts, "host"),
                       service.initial_size.known() || service.members.known() ? " at first" : "");
  }
  const double first = service.initial_size.value_or(nodes - service.spare_nodes.value_or(0));
  const double peak = service.members.known() ? service.peak_nodes.value_or(first) : nodes;
  return (copies == 1 ? "" : fmt::format("{:.0f} replica groups of ", copies)) +
         wording::counted(first, "node") +
         (first < nodes ? fmt::format(" at first, up to {:.0f}", peak) : "");
}

std::string leader_regions_text(const Service& service) {
  const Names& regions = service.leader_regions;
  if (service.hosts.known()) return "leaders in " + wording::listed(regions);
  if (regions.size() == 1) return "leader in " + regions.front();
  return fmt::format("first leader in {}, later leaders in {}", regions.front(),
                     wording::listed({regions.begin() + 1, regions.end()}));
}

/// Returns "led by db/0, db/1 (31.8 s)", or the number of elections if they are many.
std::string elections_text(const Summary& run, const Service& service) {
  if (service.elections.empty() || service.elections.size() > 4 || service.copies > 1) {
    const double elections = service.all().numbers("leader_changes");
    return wording::counted(elections, "election") +
           (elections > 1 && run.warmup == 0 ? " including those at start-up" : "");
  }
  Names leaders;
  for (const auto& [node, at] : service.elections)
    leaders.push_back(node + (leaders.empty() ? "" : " (" + wording::duration(at) + ")"));
  return fmt::format("led by {}", fmt::join(leaders, ", "));
}

Names replica_clauses(const Summary& run, const Service& service) {
  const summary::Keyed<Measured>& all = service.all().numbers;
  const double elections = all("leader_changes");
  const double leaderless = all("time_without_leader");
  const bool only_started =
      service.hosts.known() && !(elections > service.copies) && !(leaderless >= 1);
  Names clauses;
  if (!only_started && (elections > 0 || leaderless > 0))
    clauses.push_back(fmt::format("{}, {} without a leader", elections_text(run, service),
                                  duration_or_dash(leaderless)));
  if (all("replication_lag_max") > 0)
    clauses.push_back(fmt::format("replication lag {} on average, up to {}",
                                  duration_or_dash(all("replication_lag_mean")),
                                  wording::duration(all("replication_lag_max"))));
  if (all("conflicts") > 0) clauses.push_back(wording::counted(all("conflicts"), "conflict"));
  if (all("detection_first").known())
    clauses.push_back(fmt::format("crashes detected after {}, by all nodes after {}",
                                  wording::duration(all("detection_first")),
                                  duration_or_dash(all("detection_last"))));
  if (all("suspicions") > 0)
    clauses.push_back(fmt::format("{}, {} of them false; {}",
                                  wording::counted(all("suspicions"), "suspicion"),
                                  wording::number(all("false_suspicions")),
                                  wording::counted(all("false_deaths"), "false death")));
  return clauses;
}

/// Lists the model's own metrics that are above zero, and not in the table of headline metrics.
Names model_clauses(const Service& service) {
  const bool has_table = !service.headline_metrics().empty();
  Names clauses;
  for (const std::string& name : service.figures) {
    const double value = service.all().numbers(name);
    const summary::MetricStyle& style = service.metrics[name];
    if (!(value > 0) || (has_table && style.headline)) continue;
    const bool is_declared = service.metrics.contains(name);
    const std::string unit(is_declared ? style.unit : name_of(unit_of_metric(name)));
    const bool has_unit = unit == "duration" || unit == "fraction" || style.unit == "size" ||
                          (has_table && is_declared);
    clauses.push_back(wording::in_words(name) + ": " +
                      (has_unit ? wording::quantity(value, unit) : short_count(value)));
  }
  return clauses;
}

Names run_clauses(const Summary& run, const Service& service) {
  const summary::Keyed<Measured>& all = service.all().numbers;
  Names clauses;
  if (!service.leader_regions.empty()) clauses.push_back(leader_regions_text(service));
  if (all("messages_per_operation").known())
    clauses.push_back(fmt::format("{:.1f} messages and {} bytes per operation",
                                  all("messages_per_operation"),
                                  short_count(all("bytes_per_operation"))));
  const bool has_groups = service.copies > 1;
  if ((!service.keeps_data || has_groups) && !service.initial_size.known() && all("imbalance") > 0)
    clauses.push_back(fmt::format(
        "the busiest {} took {:.2f} times the mean load{}", has_groups ? "replica group" : "node",
        all("imbalance"), all("time_without_leader") > 1 ? ", refused requests included" : ""));
  if (service.keeps_data) clauses.append_range(replica_clauses(run, service));
  clauses.append_range(connection_clauses(all));
  clauses.append_range(model_clauses(service));
  return clauses;
}

Names trial_clauses(const Summary& trials, const Service& service) {
  Names metrics = service.figures;
  if (!std::ranges::contains(metrics, "lost_writes")) metrics.emplace_back("lost_writes");
  Names clauses;
  for (const std::string& metric : metrics) {
    const Cell cell = service_cell(trials, service, "all", metric);
    if (cell.value > 0 && !service.metrics[metric].headline)
      clauses.push_back(wording::in_words(metric) + ": " + cell.text);
  }
  return clauses;
}

/// Says what was left to repair whenever the fault with this label ended.
std::string divergence_text(const Service::Convergence& convergence, const std::string& fault) {
  std::size_t times = 0;
  double keys = 0;
  double slowest = 0;
  bool converged = true;
  for (const Service::Healing& each : convergence.after) {
    if (each.fault != fault) continue;
    ++times;
    keys = std::fmax(keys, each.diverged_keys);
    slowest = std::fmax(slowest, each.converged_after);
    converged &= each.converged_after.known();
  }
  const bool once = times == 1;
  const std::string ended =
      fmt::format("when \"{}\" ended{}", fault, once ? "" : fmt::format(", {} times", times));
  if (keys == 0) return "no key had diverged " + ended;
  const std::string text = fmt::format("{}{} had diverged {}; ", once ? "" : "up to ",
                                       wording::counted(keys, "key"), ended);
  if (converged)
    return text + "all had converged after " + (once ? "" : "at most ") +
           wording::duration(slowest);
  return text + (convergence.diverged_keys_at_end == 0 ? "some still differ on a node that is down"
                                                       : "some never converged");
}

}  // namespace

void add_service_notes(Notes& notes, const Summary& run, const Service& service) {
  for (const auto& [name, measured, claimed] : service.guarantees)
    NoteList{notes, "guarantees", service.name}.add(
        fmt::format("{}: measured {}, claimed {}", wording::in_words(name), measured, claimed));
  const NoteList own{notes, "service", service.name};
  if (run.trials.known()) return own.add_clauses(trial_clauses(run, service));

  const bool is_scaled =
      service.full_nodes.known() && service.full_nodes != static_cast<double>(service.nodes.size());
  NoteList{notes, "deployment", service.name}.add(fmt::format(
      "{}, {}{}", service.model, deployed_size_text(service),
      is_scaled ? fmt::format(" in the run, {:.0f} nodes at full size", service.full_nodes) : ""));
  for (const std::string& note : service.notes) own.add(note);
  own.add_clauses(run_clauses(run, service));
  const summary::ServicePhase& all = service.all();
  if (all.lost_writes == 0 && !run.faults.empty()) own.add("no acknowledged write lost");
  if (all.lost_writes > 0)
    own.add(fmt::format("{:.0f} acknowledged write{} lost{}", all.lost_writes,
                        all.lost_writes == 1 ? "" : "s",
                        kinds_of_loss_text(all.rolled_back_writes, all.discarded_writes)),
            Tone::bad);
  const std::vector<Service::Healing>& healings = service.convergence.after;
  for (const Service::Healing& each : healings) {
    if (&each == &*std::ranges::find(healings, each.fault, &Service::Healing::fault))
      own.add(divergence_text(service.convergence, each.fault));
  }
  if (service.convergence.not_measured > 0)
    own.add(fmt::format("convergence was not measured after {:.0f} more faults ended",
                        service.convergence.not_measured));
}

}  // namespace faultline::findings
