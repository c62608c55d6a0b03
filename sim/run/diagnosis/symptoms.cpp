#include "sim/run/diagnosis/symptoms.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/run/metrics/latency.hpp"
#include "sim/run/metrics/same_outage.hpp"

namespace faultline {
namespace {

/// Operations by kind, by region or by side.
template <class Group>
class AffectedGroups {
 public:
  void add(Group group, bool affected) {
    auto& [all, bad] = counts_[group];
    ++all;
    if (affected) ++bad;
  }
  /// Nothing if no group was spared.
  std::vector<Group> worst() const {
    double highest = 0;
    for (const auto& [group, count] : counts_)
      highest = std::max(highest, count.second / count.first);
    std::vector<Group> groups;
    bool spared = false;
    for (const auto& [group, count] : counts_) {
      if (count.second / count.first >= highest / 5) {
        groups.push_back(group);
      } else {
        spared = spared || count.first * highest >= 10;
      }
    }
    return spared ? groups : std::vector<Group>();
  }

 private:
  std::map<Group, std::pair<double, double>> counts_;
};

/// The outages of one group of operations within an episode.
struct GroupOutages {
  const WorkloadOutages::Group* group;
  Duration longest{0};
  std::size_t count = 0;
  Outage last{};
};

/// An outage of one kind may spread to the others, and a partial failure may become an outage.
void add_outages_of_all_kinds(const WorkloadOutages& clients,
                              const std::vector<GroupOutages>& groups, Episode& episode) {
  Symptom& symptom = episode.symptom;
  for (const GroupOutages& each : groups) {
    if (each.group->kind) continue;
    const auto region = each.group->region;
    if (const auto side = each.group->side; region || side) {
      if (region ? std::ranges::contains(symptom.regions, *region)
                 : std::ranges::contains(symptom.sides, clients.sides().names[*side]))
        symptom.regional_outage = std::max(symptom.regional_outage, each.longest);
    } else if (each.count == 1 && each.longest == symptom.outage && episode.windows.size() == 1 &&
               episode.from() < each.last.from) {
      const ArrivalLog& log = clients.arrivals();
      symptom.partial_before = each.last.from - episode.from();
      symptom.partial_share =
          failure_share(log, intended_in(log, episode.from(), each.last.from), never);
    }
  }
}

/// If an outage is most of the episode: the longest, and the widest groups that it hit.
void add_outage(const WorkloadOutages& clients, Episode& episode) {
  std::vector<GroupOutages> groups;
  Duration longest{0};
  for (const WorkloadOutages::Group& group : clients.groups()) {
    GroupOutages found{&group};
    for (const Outage& outage : group.outages) {
      const auto overlaps = [&](TimeWindow time) {
        return outage.from <= time.to && outage.to > time.from;
      };
      // An outage that was mostly over when the episode began belongs to an earlier episode.
      const bool is_earlier =
          episode.from() - outage.from > std::max(clients.late(), outage.length() / 2);
      if (is_earlier || std::ranges::none_of(episode.windows, overlaps)) continue;
      found.longest = std::max(found.longest, outage.length());
      ++found.count;
      found.last = outage;
    }
    longest = std::max(longest, found.longest);
    groups.push_back(found);
    if (!group.kind && !group.region && !group.side) episode.symptom.full_outage = found.longest;
  }
  const std::vector<GroupOutages> all = groups;
  const TimeWindow widest =
      std::ranges::max(episode.windows, {}, [](TimeWindow time) { return time.to - time.from; });
  if (longest == Duration::zero() || 5 * longest < 3 * (widest.to - widest.from)) return;
  std::erase_if(groups, [&](const GroupOutages& each) {
    return !is_same_outage(seconds(longest), seconds(each.longest));
  });
  const auto narrowness = [](const GroupOutages& each) {
    return std::tuple(each.group->kind.has_value(), each.group->side.has_value(),
                      each.group->region.has_value());
  };
  const auto narrowest = narrowness(std::ranges::min(groups, {}, narrowness));
  Symptom& symptom = episode.symptom;
  symptom.kinds.clear();
  symptom.regions.clear();
  symptom.sides.clear();
  const auto add_new = [](auto& list, const auto& member) {
    if (member && !std::ranges::contains(list, *member)) list.push_back(*member);
  };
  for (const GroupOutages& each : groups) {
    if (narrowness(each) != narrowest) continue;
    add_new(symptom.kinds, each.group->kind);
    add_new(symptom.regions, each.group->region);
    if (const auto side = each.group->side)
      add_new(symptom.sides, std::optional(clients.sides().names[*side]));
    if (each.longest > symptom.outage) symptom.outage_from = each.last.from;
    symptom.outage = std::max(symptom.outage, each.longest);
    symptom.outages = std::max(symptom.outages, each.count);
    // Clients that all wait for an answer start no more requests.
    if (each.last.to > episode.to() + clients.late()) episode.windows.back().to = each.last.to;
    episode.ongoing = episode.ongoing || each.last.ongoing;
  }
  add_outages_of_all_kinds(clients, all, episode);
}

}  // namespace

void describe_symptom(const Evidence& evidence, std::uint16_t workload,
                      const LatencyBaseline& baseline, Episode& episode) {
  const WorkloadOutages& clients = evidence.workloads[workload];
  const ArrivalLog& log = clients.arrivals();
  Symptom& symptom = episode.symptom;
  AffectedGroups<OperationKind> kinds;
  AffectedGroups<std::uint16_t> regions;
  AffectedGroups<std::uint8_t> sides;
  const auto count = [&](OperationKind kind, std::uint16_t region, bool affected) {
    ++symptom.operations;
    if (affected) ++symptom.affected;
    kinds.add(kind, affected);
    regions.add(region, affected);
  };
  LatencyCollector slow(evidence.run.large());
  LatencyCollector usual(evidence.run.large());
  if (symptom.kind == SymptomKind::staleness) {
    for_each_read(evidence, workload, episode.windows, [&](const Operation& read, bool stale) {
      count(read.kind, read.region, stale);
      if (read.workload == workload) sides.add(clients.sides().of(read), stale);
    });
  }
  Time counted{evidence.run.scenario().warmup};
  for (const TimeWindow& time : episode.windows) {
    if (symptom.kind == SymptomKind::staleness) break;
    // With what a fault caught in flight.
    const Time from =
        std::max(counted, time.from - (episode.trigger.fault ? clients.late() : Duration{}));
    counted = time.to + Duration{1};
    const ArrivalRange range = intended_in(log, from, counted);
    for (std::size_t i = range.first; i < range.end; ++i) {
      const LoggedArrival each = log.items[i];
      if (is_cut_off(evidence, workload, each)) continue;
      const bool affected =
          symptom.kind == SymptomKind::errors
              ? !each.served
              : each.served && baseline.is_slow(each.kind, each.region, each.latency());
      if (each.intended < time.from && (!affected || each.completed < time.from)) continue;
      count(each.kind, each.region, affected);
      if (!clients.sides().names.empty()) sides.add(each.side, affected);
      if (affected && each.timed_out) ++symptom.timed_out;
      if (!affected || !each.served) continue;
      slow.add(each.latency());
      usual.add(baseline.median(each.kind, each.region));
    }
  }
  if (symptom.affected == 0) return;
  symptom.kinds = kinds.worst();
  symptom.regions = regions.worst();
  for (const std::uint8_t side : sides.worst())
    symptom.sides.push_back(clients.sides().names[side]);
  const auto affected = static_cast<double>(symptom.affected);
  symptom.value = affected / static_cast<double>(symptom.operations);
  episode.severity = affected / static_cast<double>(log.items.size());
  if (symptom.kind == SymptomKind::latency) {
    symptom.value = seconds(quantile(slow.take(), 0.5));
    symptom.usual = seconds(quantile(usual.take(), 0.5));
  }
  if (symptom.kind != SymptomKind::staleness && episode.trigger.fault) add_outage(clients, episode);
  // A failure weighs more than a slow or a stale answer, and an answer after the deadline is one.
  const bool is_held = symptom.kind == SymptomKind::latency && episode.trigger.fault &&
                       symptom.value > seconds(clients.deadlines().usual);
  if (symptom.kind == SymptomKind::errors || is_held) episode.severity *= 20;
}

}  // namespace faultline
