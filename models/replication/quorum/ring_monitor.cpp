#include "models/replication/quorum/ring_monitor.hpp"

#include <fmt/format.h>

#include "models/replication/quorum/quorum.hpp"
#include "sim/model/service.hpp"

namespace faultline::quorum {
namespace {

const Parameters& parameters_of(const Service& service) {
  return *static_cast<const Parameters*>(service.settings().parameters.get());
}

}  // namespace

/// The replicas in the nearest region, whatever their zone, then a few other nodes there, then the
/// remote replicas.
const NodeOrder* RingMonitor::coordinators(HostId client, Key key) {
  const ServiceView& view = service().view();
  const Parameters& ring = parameters_of(service());
  if (!ring.of_cassandra || service().copies() > 1) return nullptr;
  const auto [entry, is_new] = orders_.try_emplace({client, service().replica_nodes(key)});
  if (!is_new) return entry->second ? &*entry->second : nullptr;
  const World& world = service().world();
  const NodeOrder all = NodeOrder::of(Contact::nearest, view.nodes, [&](EndpointId node) {
    return world.distance(client, world.endpoint(node).host());
  });
  constexpr std::size_t max_fallbacks = 3;
  std::vector<NodeOrder::Place> places;
  std::size_t fallbacks = 0;
  bool has_local_replica = false;
  for (const NodeOrder::Place& place : all.places()) {
    const bool is_replica = std::ranges::contains(entry->first.second, place.node);
    const bool is_local = view.regions[place.number] == view.regions[all.places().front().number];
    has_local_replica |= is_replica && is_local;
    if (is_replica) places.push_back({is_local ? Duration{0} : place.distance, place.node});
    if (!is_replica && is_local && fallbacks++ < max_fallbacks)
      places.push_back({Duration{1}, place.node});
  }
  if (!has_local_replica) return nullptr;
  return &entry->second.emplace(Contact::nearest, std::move(places));
}

std::uint64_t RingMonitor::undelivered(EndpointId target) const {
  std::uint64_t left = 0;
  for (std::size_t node = 0; node < service().size(); ++node) {
    const auto& peers = service().view(service().copy_of(node)).nodes;
    for (const auto& [peer, backlog] :
         static_cast<const Durable&>(service().durable(node)).hint_log.backlogs) {
      if (peers[peer] == target) left += backlog.size();
    }
  }
  return left;
}

void RingMonitor::replayed(EndpointId target, Time sent, Bytes size, bool is_last) {
  Replay& replay = latest_.try_emplace(target, Replay{target, sent}).first->second;
  replay.from = std::min(replay.from, sent);
  replay.to = now();
  replay.size += size;
  if (replay.to - replay.from > longest_.to - longest_.from) longest_ = replay;
  if (is_last && undelivered(target) == 0) latest_.erase(target);
}

MonitorReport RingMonitor::finish() {
  MonitorReport report;
  if (resurrected > 0) {
    report.findings.push_back(
        {"Reads returned {resurrected} deleted rows. A replica had missed the deletes, and no "
         "hint or repair reached it before the others dropped their tombstones (gc_grace).",
         MonitorReport::Finding::Tone::bad, "resurrected"});
  } else if (has_tombstones) {
    report.findings.push_back(
        {purged.empty()
             ? "No deleted row came back: every tombstone outlived the run (gc_grace)."
             : "No read returned a deleted row after its tombstone was dropped (gc_grace).",
         MonitorReport::Finding::Tone::good});
  }
  const auto report_dropped = [&](std::uint64_t hints, std::string_view why) {
    if (hints == 0) return;
    report.findings.push_back(
        {fmt::format("{} dropped {} hints for writes that replicas missed, since {}. Only "
                     "a repair (anti_entropy, read_repair) or a newer write mends those rows.",
                     service().name(), hints, why),
         MonitorReport::Finding::Tone::bad});
  };
  report_dropped(past_limit, "a node had reached max_hints");
  report_dropped(past_window, "a replica was away for longer than hint_window");
  if (longest_.to - longest_.from < std::chrono::seconds(1)) return report;
  const Parameters& ring = parameters_of(service());
  const bool has_overlap =
      overlap(ring.read_level, ring.write_level, static_cast<std::size_t>(*ring.replicas));
  const std::uint64_t left = undelivered(longest_.target);
  std::string reads = has_overlap ? " Reads did not depend on that, since R and W overlap." : "";
  if (!has_overlap && left + past_limit + past_window == 0)
    reads = " From its return until then, the replica could return stale rows.";
  report.findings.push_back({fmt::format(
      "Replaying {:.2f} MB of hints to {} took {:.1f} s, until {:.1f} s (hint_rate, "
      "hint_retry).{}{}",
      static_cast<double>(longest_.size) / 1e6, service().world().endpoint(longest_.target).name(),
      seconds(longest_.to - longest_.from), seconds(longest_.to.time_since_epoch()), reads,
      left == 0 ? "" : fmt::format(" The run ended with {} of its hints undelivered.", left))});
  return report;
}

}  // namespace faultline::quorum
