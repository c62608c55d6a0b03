#include "sim/run/result/measured_class.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "sim/run/history_queries.hpp"
#include "sim/run/metrics/pacelc.hpp"
#include "sim/run/result/result.hpp"

namespace faultline {
namespace {

bool contains(const std::vector<std::uint16_t>& workloads, std::uint16_t workload) {
  return std::find(workloads.begin(), workloads.end(), workload) != workloads.end();
}

bool during_partition(const Run& run, std::size_t phase) {
  const auto& active = run.phases()[phase].active;
  return std::any_of(active.begin(), active.end(), [&](std::size_t fault) {
    return std::holds_alternative<PartitionFault>(run.scenario().faults[fault].fault);
  });
}

/// The least share of a region's operations during partitions that the service has done. A default
/// that somebody in front of it made do with is no sign that data could be had.
std::optional<double> worst_region_availability(const Run& run,
                                                const std::vector<std::uint16_t>& workloads,
                                                bool of_writes) {
  std::vector<bool> cut;
  for (std::size_t i = 0; i < run.phases().size(); ++i) cut.push_back(during_partition(run, i));
  if (std::find(cut.begin(), cut.end(), true) == cut.end()) return std::nullopt;
  std::map<std::uint32_t, std::pair<std::uint64_t, std::uint64_t>> regions;  // done, asked for
  for (const Operation& operation : run.history().operations) {
    if (operation.part || !contains(workloads, operation.workload)) continue;
    if (of_writes && !changes_data(operation.kind)) continue;
    const auto phase = phase_at(run.phases(), operation.intended);
    if (!phase || !cut[*phase]) continue;
    auto& [done, all] = regions[operation.region];
    if (operation.outcome == Outcome::ok) ++done;
    ++all;
  }
  std::optional<double> worst;
  for (const auto& [region, counts] : regions) {
    const double share = static_cast<double>(counts.first) / static_cast<double>(counts.second);
    worst = std::min(worst.value_or(1), share);
  }
  return worst;
}

/// Whether the nodes of a service are in more regions than one.
bool spans_regions(const Run& run, std::size_t service) {
  const std::vector<Host>& hosts = run.scenario().topology.hosts;
  const std::vector<HostId>& own = run.scenario().services[service].hosts;
  return std::any_of(own.begin(), own.end(), [&](HostId host) {
    return hosts[index_of(host)].region != hosts[index_of(own.front())].region;
  });
}

double nearest_region_round_trip(const Run& run) {
  double nearest = 0;
  for (const RegionLink& link : run.scenario().topology.links) {
    const double round_trip = 2 * link.path.latency.mean();
    if (nearest == 0 || round_trip < nearest) nearest = round_trip;
  }
  return nearest;
}

}  // namespace

Json measured_class(const Run& run, std::size_t service,
                    const std::vector<std::uint16_t>& workloads,
                    const std::vector<std::vector<PhaseTally>>& by_workload, bool linearizable,
                    bool sampled) {
  PacelcEvidence evidence;
  evidence.linearizable = linearizable;
  evidence.sampled = sampled;
  StalenessTally during;
  StalenessTally otherwise;
  Latencies latencies;
  Latencies of_writes;
  // After a fault a service may still suffer from it.
  const bool begins_well = run.phases().front().active.empty();
  for (const std::uint16_t workload : workloads) {
    const std::vector<PhaseTally>& tallies = by_workload[workload];
    for (std::size_t i = 0; i + 1 < tallies.size(); ++i) {
      const bool cut = during_partition(run, i);
      if (!cut && begins_well && i > 0) continue;
      StalenessTally& into = cut ? during : otherwise;
      into.reads += tallies[i].staleness.reads;
      into.stale += tallies[i].staleness.stale;
      if (!cut) {
        latencies.add(tallies[i].all.latencies);
        for (const auto& [kind, tally] : tallies[i].kinds) {
          if (!changes_data(kind)) continue;
          of_writes.add(tally.latencies);
        }
        continue;
      }
      evidence.partitioned = true;
    }
  }
  evidence.worst_region_availability = worst_region_availability(run, workloads, false);
  evidence.worst_region_write_availability = worst_region_availability(run, workloads, true);
  evidence.stale_fraction_during = during.fraction().value_or(0);
  evidence.stale_fraction_otherwise = otherwise.fraction().value_or(0);
  evidence.median_latency_otherwise = summarise(latencies).p50;
  evidence.nearest_region_round_trip = nearest_region_round_trip(run);
  if (!of_writes.empty() && spans_regions(run, service)) {
    evidence.median_write_latency_otherwise = summarise(of_writes).p50;
  }
  const auto observes = [&](const Operation& operation) {
    return !operation.writes() && contains(workloads, operation.workload);
  };
  PacelcClass measured;
  if (std::ranges::any_of(run.history().operations, observes)) {
    measured = classify(evidence);
    if (measured.otherwise == "C" && !spans_regions(run, service) &&
        run.services()[service]->claims().otherwise == Claims::Else::latency) {
      measured.otherwise.reset();
      measured.why.back() += ", but within one region that does not show what it would favour";
    }
  } else {
    measured.why.emplace_back("clients only wrote, so nothing shows whether reads are consistent");
  }
  Json json = {{"partition", or_null(measured.partition)},
               {"else", or_null(measured.otherwise)},
               {"worst_region_availability", or_null(evidence.worst_region_availability)},
               {"stale_fraction_during", evidence.stale_fraction_during},
               {"stale_fraction_otherwise", evidence.stale_fraction_otherwise},
               {"median_latency_otherwise", evidence.median_latency_otherwise},
               {"linearizable", evidence.linearizable},
               {"why", measured.why}};
  if (linearizable && sampled) json["sampled"] = true;
  return json;
}

std::string pacelc_word(const Json& partition, const Json& otherwise) {
  const auto letter = [](const Json& value) {
    return value.is_string() ? value.get<std::string>() : std::string("?");
  };
  return fmt::format("P{}/E{}", letter(partition), letter(otherwise));
}

}  // namespace faultline
