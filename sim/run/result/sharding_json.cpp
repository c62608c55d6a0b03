#include "sim/run/result/sharding_json.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <vector>

#include "sim/model/key_layout.hpp"
#include "sim/run/metrics/leader_changes.hpp"
#include "sim/run/metrics/outage.hpp"
#include "sim/run/metrics/own_writes.hpp"
#include "sim/run/metrics/same_outage.hpp"
#include "sim/run/metrics/tally.hpp"
#include "sim/run/result/result.hpp"

namespace faultline {
namespace {

/// Null of no values.
Json quantile_of(std::vector<Duration> values, double quantile) {
  if (values.empty()) return nullptr;
  const auto rank = static_cast<std::ptrdiff_t>(quantile * static_cast<double>(values.size()));
  std::nth_element(values.begin(), values.begin() + rank, values.end());
  return seconds(*(values.begin() + rank));
}

template <class Map>
auto largest_of(const Map& counts) {
  return *std::ranges::max_element(counts, {}, [](const auto& each) { return each.second; });
}

class ShardAnalyst {
 public:
  ShardAnalyst(const Run& run, OwnerId position)
      : run_(run),
        position_(position),
        service_(*run.services()[position]),
        layout_(*service_.view().layout),
        whole_{Time{run.scenario().warmup}, Time{run.scenario().duration}} {}

  bool has_shards() const { return service_.copies() > 1 && layout_.shard_of; }

  /// Of each shard that has any.
  std::map<std::uint32_t, double> key_shares(Time at) const {
    const std::uint64_t count = std::min<std::uint64_t>(layout_.keys, 50'000);
    std::map<std::uint32_t, double> shares;
    for (Key i = 0; i < count; ++i) {
      const Key key = count == layout_.keys ? i : scatter(i) % layout_.keys;
      shares[layout_.shard_of(key, at)] += 1 / static_cast<double>(count);
    }
    return shares;
  }

  /// The share of the requests before `at` that were for keys which `shards` have then. Null unless
  /// it differs from their share of the `keys` by more than chance.
  Json request_share(const std::set<std::uint32_t>& shards, Time at, double keys) const {
    const auto calls = calls_in({Time{}, at});
    const auto all = static_cast<double>(calls.size());
    const auto taken = static_cast<double>(std::ranges::count_if(
        calls, [&](const auto* each) { return shards.contains(layout_.shard_of(each->key, at)); }));
    const double even = keys * all;
    return std::abs(taken - even) > 3 * std::sqrt(even) + 0.02 * all + 3 ? Json(taken / all)
                                                                         : Json();
  }

  /// Adds the shards whose leader a fault took together with that of one in `shards`: it was on the
  /// same host, and was replaced. At a low rate, no request may have met them.
  void add_unasked(std::set<std::uint32_t>& shards, TimeWindow time) const {
    const Time soon = time.from + (time.to - time.from) / 4;  // a shorter outage is a side effect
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

  /// Returns the longest "outage" of one of the `hit` shards, and its "kind" if it spared others.
  /// "unavailable" is the mean share of keys that were not served in it, or else in the episode.
  /// Nothing is measured if the keys of the failed requests are not those of these shards.
  Json outage_in(const Episode& episode, const std::set<std::uint32_t>& hit) const {
    using Kind = std::optional<OperationKind>;
    const auto requests = requests_around(episode);
    std::map<std::pair<Kind, std::uint32_t>, ArrivalLog> logs;
    std::ptrdiff_t majority = 0;
    for (const auto& [shard, each] : requests) {
      if (!each.served) majority += hit.contains(shard) ? 1 : -1;
      if (!hit.contains(shard)) continue;
      for (const Kind kind : {Kind(), Kind(each.kind)})
        logs.try_emplace({kind, shard}, requests.size() + 1).first->second.items.push_back(each);
    }
    if (majority <= 0) return {{"outage", 0}};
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
    if (3 * failures_in(longest.from, longest.to) < failures_in(episode.from(), episode.to()))
      std::tie(longest, kind) = std::pair(Outage(), Kind());
    const bool has_outage = longest.length() > Duration::zero();
    const Time from = has_outage ? longest.from : episode.from();
    const Time to = has_outage ? longest.to : episode.to();
    double unavailable = 0;
    for (const auto& [shard, share] : key_shares(episode.from())) {
      if (!hit.contains(shard)) continue;
      const ArrivalLog& log = logs.try_emplace({kind, shard}, 1).first->second;
      const ArrivalRange asked = intended_in(log, from, to);
      unavailable +=
          share * (asked.size() == 0 ? 1 : failure_share(log, asked, never, late_threshold(log)));
    }
    return {{"outage", seconds(longest.length())},
            {"kind", kind ? Json(name_of(*kind)) : Json()},
            {"unavailable", std::min(unavailable, 1.0)}};
  }

  Json reshardings() const {
    Json list;
    for (const Resharding& each : layout_.reshardings) {
      const Json during = requests_in({each.at, std::min(each.ended, whole_.to)});
      const bool interrupted = std::ranges::any_of(run_.spans(), [&](const FaultSpan& span) {
        return span.from > each.at && span.from < each.ended &&
               !std::holds_alternative<Change>(run_.scenario().faults[span.fault].fault);
      });
      list.push_back({{"unit", has_shards() ? "shard" : "node"},
                      {"from", seconds(each.at)},
                      {"to", instant(each.ended)},
                      {"moved", each.moved},
                      {"interrupted", interrupted},
                      {"before", state_in(quiet_time(each.at - Duration{1}), each.before)},
                      {"during", during},
                      {"after", state_in(quiet_time(each.ended), each.after)}});
    }
    return list;
  }

  /// In the worst episode that the store was the limit of, or else before anything happened.
  Json hot_shard(const Diagnosis& diagnosis) const {
    constexpr double min_factor = 1.5;
    const auto episode = std::ranges::find_if(diagnosis.episodes, [&](const Episode& each) {
      return each.limit && each.limit->usage.key.of == position_;
    });
    const TimeWindow time = episode == diagnosis.episodes.end()
                                ? quiet_time(whole_.from)
                                : TimeWindow{episode->from(), episode->to()};
    const std::vector<const RequestSpan*> calls = calls_in(time);
    if (calls.empty()) return nullptr;
    std::map<std::uint32_t, double> by_shard;
    for (const RequestSpan* each : calls) ++by_shard[shard_of(*each)];
    const auto [shard, taken] = largest_of(by_shard);
    const auto all = static_cast<double>(calls.size());
    auto shares = key_shares(time.from);
    const double even = all / static_cast<double>(shares.size());
    if (taken < std::max(min_factor * even, even + 6 * std::sqrt(even) + 10)) return nullptr;

    std::map<Key, double> by_key;
    double on_new_keys = 0;
    std::set<std::uint32_t> with_new_keys;
    for (const RequestSpan* each : calls) {
      const bool is_new = range_position(each->key, layout_.keys) >= layout_.keys;
      if (is_new) with_new_keys.insert(shard_of(*each));
      if (shard_of(*each) != shard) continue;
      ++by_key[each->key];
      if (is_new) ++on_new_keys;
    }
    const auto [key, of_key] = largest_of(by_key);
    const auto explains = [excess = taken - even](double count) { return count > excess / 2; };
    const char* reason = layout_.ordered ? "key_range" : "popular_keys";
    if (explains(shares[shard] * all - even)) reason = "uneven_map";
    if (explains(of_key)) reason = "hot_key";
    if (layout_.ordered && explains(on_new_keys)) reason = "growing_key";
    return {{"shard", service_.view(shard).name},
            {"shards", shares.size()},
            {"requests", taken / all},
            {"keys", shares[shard]},
            {"reason", reason},
            {"shards_with_new_keys", with_new_keys.size()},
            {"key", key},
            {"key_requests", of_key / all}};
  }

  /// Of the requests that a router scattered to several shards at once.
  Json fan_out() const {
    constexpr std::size_t min_requests = 20;
    std::map<std::pair<std::uint32_t, Time>, std::map<std::uint32_t, Duration>> by_request;
    for (const RequestSpan* each : calls_in(whole_)) {
      if (each->parent == RequestSpan::root || each->returned == never) continue;
      by_request[{each->parent, each->sent}][shard_of(*each)] = each->returned - each->sent;
    }
    std::vector<Duration> parts;
    std::vector<Duration> slowest;
    std::map<std::uint32_t, double> times_last;
    for (const auto& [request, by_shard] : by_request) {
      if (by_shard.size() < 2) continue;
      for (const auto& [shard, took] : by_shard) parts.push_back(took);
      slowest.push_back(largest_of(by_shard).second);
      ++times_last[largest_of(by_shard).first];
    }
    if (slowest.size() < min_requests) return nullptr;
    const auto count = static_cast<double>(slowest.size());
    return {{"requests", count / static_cast<double>(by_request.size())},
            {"shards", static_cast<double>(parts.size()) / count},
            {"median_of_one", quantile_of(parts, 0.5)},
            {"median_of_all", quantile_of(slowest, 0.5)},
            {"slowest", service_.view(largest_of(times_last).first).name},
            {"slowest_in", largest_of(times_last).second / count}};
  }

 private:
  std::uint32_t shard_of(const RequestSpan& call) const {
    return service_.copy_of(service_.number_of(call.to));
  }

  /// An even sample of the requests that reached the shards from outside.
  std::vector<const RequestSpan*> calls_in(TimeWindow time) const {
    std::vector<const RequestSpan*> calls;
    for (const RequestSpan& each : run_.request_spans()) {
      const bool is_relayed = each.parent != RequestSpan::root &&
                              run_.request_spans()[each.parent].service == position_;
      if (each.service == position_ && !is_relayed && each.error != Error::not_leader &&
          each.sent >= time.from && each.sent < time.to)
        calls.push_back(&each);
    }
    // Each workload has a sampling rate of its own, which falls with time. The lowest applies here.
    std::uint32_t weight = 1;
    for (const RequestSpan* each : calls) weight = std::max(weight, each->weight);
    std::erase_if(calls, [&](const auto* each) { return !is_sampled(each->operation, weight); });
    return calls;
  }

  /// The time around `at` in which no fault and no resharding begins or ends.
  TimeWindow quiet_time(Time at) const {
    TimeWindow time = at < whole_.to ? whole_ : TimeWindow{};
    const auto cut = [&](std::initializer_list<Time> edges) {
      for (const Time edge : edges) {
        if (edge <= at) time.from = std::max(time.from, edge);
        if (edge > at) time.to = std::min(time.to, edge);
      }
    };
    for (const FaultSpan& each : run_.spans()) cut({each.from, each.to});
    for (const Resharding& each : layout_.reshardings) cut({each.at, each.ended});
    return time;
  }

  std::set<std::size_t> workloads() const {
    const Scenario& scenario = run_.scenario();
    std::set<std::size_t> workloads;
    for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
      if (reaches(scenario.services, target_of(scenario, i), position_)) workloads.insert(i);
    }
    return workloads;
  }

  /// Of the workloads that reach the store.
  Json requests_in(TimeWindow time) const {
    const std::set<std::size_t> workloads = this->workloads();
    std::vector<Duration> latencies;
    std::uint64_t failed = 0;
    for (const Operation& each : run_.history().operations) {
      if (each.intended < time.from || each.intended >= time.to || each.part ||
          !workloads.contains(each.workload))
        continue;
      if (was_served(each)) {
        latencies.push_back(each.latency());
      } else {
        ++failed;
      }
    }
    return {
        {"served", latencies.size()}, {"failed", failed}, {"p99", quantile_of(latencies, 0.99)}};
  }

  /// Returns the requests of the clients that an episode hit, from well before it until well after
  /// it, in order and with their shards. A large run gives a sample.
  std::vector<std::pair<std::uint32_t, LoggedArrival>> requests_around(
      const Episode& episode) const {
    constexpr std::size_t max_requests = 1'000'000;
    const auto workload = static_cast<std::uint16_t>(episode.of - run_.services().size());
    const Symptom& symptom = episode.symptom;
    const Sides sides = symptom.sides.empty() ? Sides() : sides_of(run_, workload);
    const auto is_among = [](const auto& some, const auto& one) {
      return some.empty() || std::ranges::count(some, one) > 0;
    };
    const Duration margin = episode.to() - episode.from() + default_deadline;
    const auto& all = run_.history().operations;
    std::vector<std::pair<std::uint32_t, LoggedArrival>> found;
    for (std::size_t i = 0; i < all.size(); i += all.size() / max_requests + 1) {
      const Operation each = all[i];
      if (each.workload == workload && !each.part && each.intended > episode.from() - margin &&
          each.intended < episode.to() + margin && is_among(symptom.kinds, each.kind) &&
          is_among(symptom.regions, each.region) &&
          (sides.names.empty() || is_among(symptom.sides, sides.names[sides.of(each)])))
        found.push_back(
            {layout_.shard_of(each.key, episode.from()),
             {each.intended, each.completed, each.region, each.kind, was_served(each)}});
    }
    std::ranges::stable_sort(found, {}, [](const auto& each) { return each.second.intended; });
    return found;
  }

  /// With the load at which its busiest resource would be full, by the utilisation law.
  Json state_in(TimeWindow time, std::uint32_t size) const {
    Json state = requests_in(time);
    state.update({{"size", size}, {"capacity", nullptr}, {"saturated", false}});
    if (time.to <= time.from || time.to - time.from < 4 * run_.interval()) return state;
    const ResourceSeries& series = run_.recorder().resource_series();
    double busiest = 0;
    for (const ResourceUsage& each :
         series.usage(series.between(time.from + run_.interval(), time.to - run_.interval()))) {
      // Group commit keeps a disk from growing busier with the load.
      const bool scales = each.capacity > 0 && each.key.kind->name != resources::disk.name;
      if (each.key.of == position_ && scales) busiest = std::max(busiest, each.utilisation);
    }
    state["saturated"] = busiest >= saturation;
    constexpr double min_utilisation = 1e-4;  // below it, the store has no limit to speak of
    if (busiest > min_utilisation && busiest < saturation) {
      double arrivals = state["served"];
      for (const std::size_t each : workloads())
        arrivals -= static_cast<double>(
            follow_up_reads(run_.scenario(), run_.history(), each, time.from, time.to));
      state["capacity"] = arrivals / seconds(time.to - time.from) / busiest;
    }
    return state;
  }

  const Run& run_;
  OwnerId position_;
  const Service& service_;
  const KeyLayout& layout_;
  TimeWindow whole_;
};

}  // namespace

Json blocked_shards_json(const Run& run, const Episode& episode) {
  static const std::set<std::string_view> without_leader{"detection", "election", "no_majority",
                                                         "no_candidate", "no_failover"};
  static const std::set<std::string_view> of_callers{"dead_node", "isolated_node", "finding_leader",
                                                     "stalled_connection"};
  if (episode.blockages.empty()) return nullptr;
  constexpr double min_share = 0.25;  // of the time or the requests; less is a side effect
  const auto length = [](const Blockage& each) { return seconds(each.time.to - each.time.from); };
  std::vector<Blockage> lasting = episode.blockages;
  const double longest = length(*std::ranges::max_element(lasting, {}, length));
  std::erase_if(lasting, [&](const Blockage& each) { return length(each) < min_share * longest; });
  const Blockage& worst = *std::ranges::max_element(lasting, {}, &Blockage::requests);
  const OwnerId service = worst.service;
  const ShardAnalyst analyst(run, service);
  if (!analyst.has_shards()) return nullptr;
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
                             episode.symptom.regions.empty() && episode.symptom.value < 0.8 * keys;
  Json json = {
      {"service", run.services()[service]->name()},
      {"blocked", hit.size()},
      {"of", shares.size()},
      {"keys", std::min(keys, 1.0)},
      {"requests", analyst.request_share(hit, episode.from(), keys)},
      {"could_serve", serves_others || std::ranges::all_of(lasting,
                                                           [](const Blockage& each) {
                                                             return of_callers.contains(
                                                                 each.example.obstacle.kind->name);
                                                           })},
      {"without_leader", leaderless}};
  if (episode.symptom.kind == Symptom::Kind::errors) json.update(analyst.outage_in(episode, hit));
  if (json.value("outage", 1.0) == 0 && json.value("unavailable", keys) < 0.8 * keys)
    json["could_serve"] = true;
  return json;
}

Json sharding_json(const Run& run, const Diagnosis& diagnosis) {
  Json all;
  for (OwnerId i = 0; i < run.services().size(); ++i) {
    const ShardAnalyst analyst(run, i);
    const auto add = [&](const char* key, const Json& found) {
      if (!found.is_null()) all[run.services()[i]->name()][key] = found;
    };
    add("reshardings", analyst.reshardings());
    if (!analyst.has_shards()) continue;
    add("hot_shard", analyst.hot_shard(diagnosis));
    add("fan_out", analyst.fan_out());
  }
  return all;
}

}  // namespace faultline
