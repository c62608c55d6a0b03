// The shards that could not serve in an episode, and for how long.
#include <cmath>
#include <set>

#include "sim/run/metrics/leader_changes.hpp"
#include "sim/run/metrics/outage.hpp"
#include "sim/run/metrics/same_outage.hpp"
#include "sim/run/metrics/tally.hpp"
#include "sim/run/result/sharded_service.hpp"
#include "sim/run/result/sharding.hpp"

namespace faultline {
namespace {

/// What is this many times smaller than the main harm, in time or in requests, is a side effect.
constexpr int side_effect_ratio = 4;
/// An outage of shards must explain one in this many failures. Otherwise it is a run of bad luck.
constexpr int max_failures_per_explained = 3;

class BlockedShards : public ShardedService {
 public:
  using ShardedService::ShardedService;

  /// Returns the share of the requests before `at` that were for keys which `shards` have then. It
  /// is unknown unless it differs from their share of the `keys` by more than chance.
  summary::Measured request_share(const std::set<std::uint32_t>& shards, Time at,
                                  double keys) const {
    constexpr double standard_deviations = 3;
    constexpr double min_share = 0.02;  // A smaller difference is not worth telling.
    constexpr double min_requests = 3;
    const auto calls = calls_in({Time{}, at});
    const auto all = static_cast<double>(calls.size());
    const auto taken = static_cast<double>(std::ranges::count_if(
        calls, [&](const auto* each) { return shards.contains(layout_.shard_of(each->key, at)); }));
    const double even = keys * all;
    const double noise = standard_deviations * std::sqrt(even) + min_share * all + min_requests;
    return std::abs(taken - even) > noise ? taken / all : summary::Measured::unknown;
  }

  /// Adds the shards whose leader a fault took together with that of one in `shards`: it was on the
  /// same host, and was replaced. At a low rate, no request may have met them.
  void add_unasked(std::set<std::uint32_t>& shards, TimeWindow time) const {
    const Time soon = time.from + (time.to - time.from) / side_effect_ratio;
    const Time until = time.to + (time.to - time.from);
    std::map<std::uint32_t, HostId> led_from;
    std::set<std::uint32_t> replaced;
    for (const NodeEvent& event : run_.recorder().events()) {
      if (!begins_to_lead(event.kind) || run_.recorder().service_of(event.node) != position_)
        continue;
      const std::uint32_t shard = service_.copy_of(service_.number_of(event.node));
      if (event.at < time.from) led_from[shard] = run_.world().endpoint(event.node).host();
      if (event.at >= soon && event.at < until) replaced.insert(shard);
    }
    std::set<HostId> hosts;
    for (const auto& [shard, host] : led_from) {
      if (shards.contains(shard) && replaced.contains(shard)) hosts.insert(host);
    }
    for (const auto& [shard, share] : key_shares(time.from)) {
      if (replaced.contains(shard) && led_from.contains(shard) && hosts.contains(led_from[shard]))
        shards.insert(shard);
    }
  }

  /// Returns the longest `outage` of one of the `hit` shards, and its `kind` if it spared others.
  /// `unavailable` is the mean share of keys that were not served in it, or else in the episode.
  /// Nothing is measured if the keys of the failed requests are not those of these shards.
  summary::BlockedShards outage_in(const Episode& episode,
                                   const std::set<std::uint32_t>& hit) const {
    return outage_in(episode, hit, key_shares(episode.from()),
                     [&](Key key) { return layout_.shard_of(key, episode.from()); });
  }

  /// A ring has no shards. The keys that it never served while replicas were missing count as one.
  std::optional<summary::BlockedShards> outage_of_ring(const Episode& episode,
                                                       TimeWindow time) const {
    std::map<Key, bool> is_dead;
    for (const auto& [key, each] : requests_around(episode)) {
      if (each.intended >= time.from && (each.served ? each.completed : each.intended) < time.to)
        is_dead.try_emplace(key, true).first->second &= !each.served;
    }
    const auto dead = std::ranges::count_if(is_dead, [](const auto& each) { return each.second; });
    if (dead == 0) return {};
    const double keys = static_cast<double>(dead) / static_cast<double>(is_dead.size());
    summary::BlockedShards record = outage_in(episode, {1}, {{1, keys}}, [&](Key key) {
      return is_dead.contains(key) && is_dead.at(key) ? 1U : 0U;
    });
    if (record.outage == 0) return {};
    record.service = service_.name();
    record.keys = keys;
    record.could_serve = false;
    return record;
  }

 private:
  summary::BlockedShards outage_in(const Episode& episode, const std::set<std::uint32_t>& hit,
                                   const std::map<std::uint32_t, double>& shares,
                                   const std::function<std::uint32_t(Key)>& shard_of) const {
    using Kind = std::optional<OperationKind>;
    const auto requests = requests_around(episode);
    std::map<std::pair<Kind, std::uint32_t>, ArrivalLog> logs;
    std::ptrdiff_t majority = 0;
    for (const auto& [key, each] : requests) {
      const std::uint32_t shard = shard_of(key);
      if (!each.served) majority += hit.contains(shard) ? 1 : -1;
      if (!hit.contains(shard)) continue;
      for (const Kind kind : {Kind(), Kind(each.kind)})
        logs.try_emplace({kind, shard}, requests.size() + 1).first->second.items.push_back(each);
    }
    summary::BlockedShards record;
    record.outage = 0;
    if (majority <= 0) return record;
    Outage longest;
    Kind kind;
    for (const auto& [group, log] : logs) {
      for (const Outage& each : find_outages(log, run_.spans(), episode.from(), whole_.to)) {
        const bool is_narrower = group.first && !kind &&
                                 is_same_outage(seconds(each.length()), seconds(longest.length()));
        if (each.from <= episode.to() && each.length() > longest.length() && !is_narrower)
          std::tie(longest, kind) = std::pair(each, group.first);
      }
    }
    // Where some requests fail all the time, a few fail in a row by chance.
    const auto failures_in = [&](Time from, Time to) {
      return std::ranges::count_if(requests, [=](const auto& each) {
        return !each.second.served && from <= each.second.intended && each.second.intended < to;
      });
    };
    if (max_failures_per_explained * failures_in(longest.from, longest.to) <
        failures_in(episode.from(), episode.to()))
      std::tie(longest, kind) = std::pair(Outage(), Kind());
    const bool has_outage = longest.length() > Duration::zero();
    const Time from = has_outage ? longest.from : episode.from();
    const Time to = has_outage ? longest.to : episode.to();
    double unavailable = 0;
    for (const auto& [shard, share] : shares) {
      if (!hit.contains(shard)) continue;
      const ArrivalLog& log = logs.try_emplace({kind, shard}, 1).first->second;
      const ArrivalRange asked = intended_in(log, from, to);
      unavailable +=
          share * (asked.size() == 0 ? 1 : failure_share(log, asked, never, late_threshold(log)));
    }
    record.outage = seconds(longest.length());
    record.outage_from = seconds(from);
    if (kind) record.kind = name_of(*kind);
    record.unavailable = std::min(unavailable, 1.0);
    return record;
  }

  /// Returns the requests of the clients that an episode hit, from well before it until well after
  /// it, in order and with their keys. A large run gives a sample.
  std::vector<std::pair<Key, LoggedArrival>> requests_around(const Episode& episode) const {
    constexpr std::size_t max_requests = 1'000'000;
    const auto workload = static_cast<std::uint16_t>(episode.of - run_.services().size());
    const Symptom& symptom = episode.symptom;
    const Sides sides = symptom.sides.empty() ? Sides() : sides_of(run_, workload);
    const auto is_among = [](const auto& some, const auto& one) {
      return some.empty() || std::ranges::contains(some, one);
    };
    const Duration margin = episode.to() - episode.from() + default_deadline;
    const auto& all = run_.history().operations;
    std::vector<std::pair<Key, LoggedArrival>> found;
    for (std::size_t i = 0; i < all.size(); i += all.size() / max_requests + 1) {
      Operation each = all[i];
      // A transaction counts for the shard of its first row.
      if (each.kind == OperationKind::transaction && i + 1 < all.size() && all[i + 1].part)
        each.key = all[i + 1].key;
      if (each.workload == workload && !each.part && each.intended > episode.from() - margin &&
          each.intended < episode.to() + margin && is_among(symptom.kinds, each.kind) &&
          is_among(symptom.regions, each.region) &&
          (sides.names.empty() || is_among(symptom.sides, sides.names[sides.of(each)])))
        found.push_back(
            {each.key, {each.intended, each.completed, each.region, each.kind, was_served(each)}});
    }
    std::ranges::stable_sort(found, {}, [](const auto& each) { return each.second.intended; });
    return found;
  }
};

}  // namespace

std::optional<summary::BlockedShards> blocked_shards(const Run& run, const Episode& episode) {
  static const std::set<std::string_view> without_leader{"detection", "election", "no_majority",
                                                         "no_candidate", "no_failover"};
  static const std::set<std::string_view> of_callers{"dead_node", "isolated_node", "finding_leader",
                                                     "stalled_connection"};
  if (episode.blockages.empty()) return {};
  constexpr double min_share = 1.0 / side_effect_ratio;
  const auto length = [](const Blockage& each) { return seconds(each.time.to - each.time.from); };
  std::vector<Blockage> lasting = episode.blockages;
  const double longest = length(*std::ranges::max_element(lasting, {}, length));
  std::erase_if(lasting, [&](const Blockage& each) { return length(each) < min_share * longest; });
  const Blockage& worst = *std::ranges::max_element(lasting, {}, &Blockage::requests);
  const OwnerId service = worst.service;
  const BlockedShards analyst(run, service);
  if (!analyst.has_shards()) {
    const bool lacks_replicas =
        episode.symptom.kind == SymptomKind::errors && episode.symptom.outage == Duration::zero() &&
        worst.example.obstacle.kind->name == obstacles::too_few_replicas.name;
    return lacks_replicas ? analyst.outage_of_ring(episode, worst.time) : std::nullopt;
  }
  auto shares = analyst.key_shares(episode.from());
  std::set<std::uint32_t> hit = worst.groups;
  for (const Blockage& each : lasting) {
    if (each.service == service && each.share >= min_share)
      hit.insert(each.groups.begin(), each.groups.end());
  }
  const bool leaderless =
      hit == worst.groups && without_leader.contains(worst.example.obstacle.kind->name);
  analyst.add_unasked(hit, {episode.from(), episode.to()});
  double keys = 0;
  for (const std::uint32_t shard : hit) keys += shares[shard];
  const bool serves_others = worst.example.obstacle.kind->name == obstacles::minority_side.name &&
                             episode.symptom.regions.empty() &&
                             episode.symptom.value < summary::BlockedShards::nearly_all * keys;
  summary::BlockedShards record;
  if (episode.symptom.kind == SymptomKind::errors) record = analyst.outage_in(episode, hit);
  record.service = run.services()[service]->name();
  record.blocked = hit.size();
  record.of = shares.size();
  record.keys = std::min(keys, 1.0);
  record.requests = analyst.request_share(hit, episode.from(), keys);
  record.without_leader = leaderless;
  record.could_serve = serves_others || (record.outage == 0 && !record.were_all_out()) ||
                       std::ranges::all_of(lasting, [](const Blockage& each) {
                         return of_callers.contains(each.example.obstacle.kind->name);
                       });
  return record;
}

}  // namespace faultline
