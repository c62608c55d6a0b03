#include "sim/run/result/sharding_json.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <vector>

#include "sim/run/metrics/own_writes.hpp"
#include "sim/run/metrics/tally.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/result/sharded_service.hpp"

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

/// Returns how far an unfinished move got, and when it would end at the same pace.
Json progress_of(const Resharding& move) {
  Json found = {{"progress", move.moved > 0 ? std::min(move.copied / move.moved, 1.0) : 0}};
  if (move.last_copied > move.first_copied && move.copied > 0 && move.copied < move.moved) {
    found["would_end"] = seconds(move.first_copied) +
                         seconds(move.last_copied - move.first_copied) * move.moved / move.copied;
  }
  return found;
}

/// Returns what a change of the size had to copy, and how far it had got by `end`.
Json copies_of(const StoreOperation& change, Time end) {
  const auto copies = static_cast<double>(change.planned_copies);
  const double bytes = copies * static_cast<double>(change.bytes_each);
  Json found = {{"unit", change.kind == StoreOperation::Kind::hosts ? "host" : "replica"},
                {"moved", copies / static_cast<double>(change.replicas)},
                {"copies", change.planned_copies},
                {"bytes", bytes}};
  if (change.ended == never && change.copied_bytes > 0 && change.copied_bytes < bytes) {
    found["progress"] = change.copied_bytes / bytes;
    found["would_end"] =
        seconds(change.at) + seconds(end - change.at) * bytes / change.copied_bytes;
  }
  return found;
}

class ShardAnalyst : public ShardedService {
 public:
  using ShardedService::ShardedService;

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
      if (each.ended == never) list.back().update(progress_of(each));
      if (each.ring_delay > Duration::zero()) list.back()["ring_delay"] = seconds(each.ring_delay);
      if (each.by_slot) list.back()["by_slot"] = true;
      if (each.chunk > 0) list.back()["chunk"] = each.chunk;
      if (each.fullest_share > 0) {
        const HostId host = run_.scenario().services[position_].hosts[each.fullest];
        list.back().update(small_rack(host, each.fullest_share));
      }
    }
    return list;
  }

  /// Appends the changes of the size, or else those of the leader.
  Json with_operations(Json list, bool of_leader) const {
    for (const StoreOperation& each : layout_.operations) {
      if ((each.kind == StoreOperation::Kind::leader) != of_leader) continue;
      const Time end = std::min({each.ended, each.superseded, whole_.to});
      // Clients find a new leader only after it has taken over.
      const Time seen_until = end + (of_leader ? std::chrono::seconds(2) : Duration::zero());
      Json found = {{"from", seconds(each.at)},
                    {"to", instant(each.ended)},
                    {"before", state_in(quiet_time(each.at - Duration{1}), each.before)},
                    {"during", requests_in({each.at, seen_until})},
                    {"after", state_in(quiet_time(each.ended), each.after)}};
      if (each.fullest_share > 0) found.update(small_rack(each.fullest, each.fullest_share));
      if (each.kind == StoreOperation::Kind::replicas) found["unused"] = are_unused(each);
      if (each.superseded != never) found["superseded"] = seconds(each.superseded);
      found.update(of_leader
                       ? Json{{"unit", "leader"},
                              {"place", each.place},
                              {"switchovers", each.switchovers},
                              {"promoted", each.promoted},
                              {"needed_majority", each.needed_majority}}
                       : copies_of(each, std::min(each.superseded, service_.world().queue.now())));
      list.push_back(std::move(found));
    }
    return list;
  }

  /// A change itself lasts for one tick.
  Time after_last_change_of_keys() const {
    const auto popularity = [](const KeySettings& keys) {
      return std::tuple(keys.kind, keys.count, keys.exponent, keys.hot_keys, keys.hot_operations);
    };
    Time last = whole_.from;
    for (const std::uint16_t workload : workloads_reaching(run_.scenario(), position_)) {
      const WorkloadSettings* before = &run_.scenario().workloads[workload];
      for (const auto& [at, settings] : before->later) {
        if (popularity(settings->keys) != popularity(before->keys))
          last = std::max(last, at + Duration{1});
        before = settings.get();
      }
    }
    return last;
  }

  /// In the worst episode that the store was the limit of, or else as soon as its keys have their
  /// final popularity.
  Json hot_shard(const Diagnosis& diagnosis) const {
    constexpr double min_factor = 1.5;
    const auto episode = std::ranges::find_if(diagnosis.episodes, [&](const Episode& each) {
      return each.limit && each.limit->usage.key.of == position_;
    });
    const TimeWindow time = episode == diagnosis.episodes.end()
                                ? quiet_time(after_last_change_of_keys())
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
            {"shards", shard_count(time.from)},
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
  /// Whether the change added nodes, and no sampled request has gone to one of them since.
  bool are_unused(const StoreOperation& change) const {
    const std::vector<const RequestSpan*> calls = calls_in({change.ended, whole_.to});
    const auto is_new = [&](const RequestSpan* call) {
      return std::ranges::any_of(layout_.stays, [&](const Stay& each) {
        return each.joined >= change.at && each.node == service_.number_of(call->to);
      });
    };
    return change.after > change.before && !calls.empty() && std::ranges::none_of(calls, is_new);
  }

  Json small_rack(HostId host, double share) const {
    const Topology& topology = run_.scenario().topology;
    return {{"small_rack", topology.zones[topology.hosts[index_of(host)].zone].name},
            {"small_rack_share", share}};
  }

  std::uint32_t shard_of(const RequestSpan& call) const {
    return service_.copy_of(service_.number_of(call.to));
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
    for (const StoreOperation& each : layout_.operations) cut({each.at, each.ended});
    return time;
  }

  /// Of the workloads that reach the store.
  Json requests_in(TimeWindow time) const {
    const auto workloads = workloads_reaching(run_.scenario(), position_);
    std::vector<Duration> latencies;
    std::uint64_t failed = 0;
    for (const Operation& each : run_.history().operations) {
      if (each.intended < time.from || each.intended >= time.to || each.part ||
          !std::ranges::binary_search(workloads, each.workload))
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

  /// With the load at which its busiest resource would be full, by the utilisation law.
  Json state_in(TimeWindow time, std::size_t size) const {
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
      for (const std::size_t each : workloads_reaching(run_.scenario(), position_))
        arrivals -= static_cast<double>(
            follow_up_reads(run_.scenario(), run_.history(), each, time.from, time.to));
      state["capacity"] = arrivals / seconds(time.to - time.from) / busiest;
    }
    return state;
  }
};

}  // namespace

Json sharding_json(const Run& run, const Diagnosis& diagnosis) {
  Json all;
  for (OwnerId i = 0; i < run.services().size(); ++i) {
    const ShardAnalyst analyst(run, i);
    const auto add = [&](const char* key, const Json& found) {
      if (!found.is_null()) all[run.services()[i]->name()][key] = found;
    };
    add("reshardings", analyst.with_operations(analyst.reshardings(), false));
    add("leader_moves", analyst.with_operations(nullptr, true));
    if (!analyst.has_shards()) continue;
    add("hot_shard", analyst.hot_shard(diagnosis));
    add("fan_out", analyst.fan_out());
  }
  return all;
}

}  // namespace faultline
