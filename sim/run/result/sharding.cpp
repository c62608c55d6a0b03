#include "sim/run/result/sharding.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <vector>

#include "sim/components/placement/tenants.hpp"
#include "sim/record/record_json.hpp"
#include "sim/run/metrics/own_writes.hpp"
#include "sim/run/metrics/tally.hpp"
#include "sim/run/result/sharded_service.hpp"

namespace faultline {
namespace {

summary::Measured quantile_of(std::vector<Duration> values, double quantile) {
  if (values.empty()) return {};
  const auto rank = static_cast<std::ptrdiff_t>(quantile * static_cast<double>(values.size()));
  std::nth_element(values.begin(), values.begin() + rank, values.end());
  return seconds(*(values.begin() + rank));
}

template <class Map>
auto largest_of(const Map& counts) {
  return *std::ranges::max_element(counts, {}, [](const auto& each) { return each.second; });
}

/// Adds what a change of the size had to copy, and how far it had got by `end`.
void add_copies(summary::Resharding& record, const StoreOperation& change, Time end) {
  record.unit = change.kind == StoreOperation::Kind::hosts ? "host" : "replica";
  record.copies = change.planned_copies;
  record.moved = record.copies / static_cast<double>(change.replicas);
  record.bytes = record.copies * static_cast<double>(change.bytes_each);
  if (change.ended == never && change.copied_bytes > 0 && change.copied_bytes < record.bytes) {
    record.progress = change.copied_bytes / record.bytes;
    record.would_end = record.from + seconds(end - change.at) * record.bytes / change.copied_bytes;
  }
}

class ShardAnalyst : public ShardedService {
 public:
  using ShardedService::ShardedService;

  summary::Sharding sharding(std::span<const Episode> episodes) const {
    summary::Sharding record;
    record.name = service_.name();
    for (const Resharding& each : layout_.reshardings)
      record.reshardings.push_back(resharding(each));
    for (const StoreOperation& each : layout_.operations) {
      const bool of_leader = each.kind == StoreOperation::Kind::leader;
      (of_leader ? record.leader_moves : record.reshardings).push_back(operation(each));
    }
    if (has_shards()) {
      record.hot_shard = hot_shard(episodes);
      record.fan_out = fan_out();
    }
    return record;
  }

 private:
  const Tenants* tenants() const { return run_.scenario().services[position_].tenants.get(); }

  /// Returns the times of a resharding or an operation, and how requests fared around it.
  template <class Move>
  summary::Resharding course_of(const Move& move, Time seen_until) const {
    summary::Resharding record;
    record.from = seconds(move.at);
    if (move.ended != never) record.to = seconds(move.ended);
    record.before = state_in(quiet_time(move.at - Duration{1}), move.before);
    record.during = requests_in({move.at, seen_until});
    record.after = state_in(quiet_time(move.ended), move.after);
    return record;
  }

  summary::Resharding resharding(const Resharding& move) const {
    summary::Resharding record = course_of(move, std::min(move.ended, whole_.to));
    record.unit = has_shards() ? "shard" : "node";
    record.moved = move.moved;
    if (tenants() != nullptr) record.by_tenant = true;
    record.interrupted = std::ranges::any_of(run_.spans(), [&](const FaultSpan& span) {
      return span.from > move.at && span.from < move.ended &&
             !std::holds_alternative<Change>(run_.scenario().faults[span.fault].fault);
    });
    if (move.ended == never) {
      record.progress = move.moved > 0 ? std::min(move.copied / move.moved, 1.0) : 0;
      if (move.last_copied > move.first_copied && move.copied > 0 && move.copied < move.moved) {
        record.would_end = seconds(move.first_copied) +
                           seconds(move.last_copied - move.first_copied) * move.moved / move.copied;
      }
    }
    if (move.ring_delay > Duration::zero()) record.ring_delay = seconds(move.ring_delay);
    record.by_slot = move.by_slot;
    if (move.chunk > 0) record.chunk = move.chunk;
    if (move.fullest_share > 0)
      add_small_rack(record, run_.scenario().services[position_].hosts[move.fullest],
                     move.fullest_share);
    return record;
  }

  summary::Resharding operation(const StoreOperation& move) const {
    const bool of_leader = move.kind == StoreOperation::Kind::leader;
    const Time end = std::min({move.ended, move.superseded, whole_.to});
    // Clients find a new leader only after it has taken over.
    summary::Resharding record = course_of(move, end + std::chrono::seconds(of_leader ? 2 : 0));
    if (move.fullest_share > 0) add_small_rack(record, move.fullest, move.fullest_share);
    if (move.kind == StoreOperation::Kind::replicas) record.unused = are_unused(move);
    if (move.superseded != never) record.superseded = seconds(move.superseded);
    if (of_leader) {
      record.unit = "leader";
      record.place = move.place;
      record.switchovers = move.switchovers;
      record.promoted = move.promoted;
      record.needed_majority = move.needed_majority;
    } else {
      add_copies(record, move, std::min(move.superseded, service_.world().queue.now()));
    }
    return record;
  }

  /// A change itself lasts for one tick.
  Time after_last_change_of_keys() const {
    const auto popularity = [](const KeySettings& keys) {
      return std::tuple(keys.kind, keys.count, keys.exponent, keys.hot_key, keys.hot_keys,
                        keys.hot_operations);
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

  /// Looks at the worst episode in which the store was the limit, or else at the time from which
  /// its keys have their final popularity.
  std::optional<summary::HotShard> hot_shard(std::span<const Episode> episodes) const {
    constexpr double min_factor = 1.5;
    const auto episode = std::ranges::find_if(episodes, [&](const Episode& each) {
      return each.limit && each.limit->usage.key.of == position_;
    });
    const TimeWindow time = episode == episodes.end() ? quiet_time(after_last_change_of_keys())
                                                      : TimeWindow{episode->from(), episode->to()};
    const std::vector<const RequestSpan*> calls = calls_in(time);
    if (calls.empty()) return {};
    std::map<std::uint32_t, double> by_shard;
    for (const RequestSpan* each : calls) ++by_shard[shard_of(*each)];
    const auto [shard, taken] = largest_of(by_shard);
    const auto all = static_cast<double>(calls.size());
    auto shares = key_shares(time.from);
    const double even = all / static_cast<double>(shares.size());
    if (taken < std::max(min_factor * even, even + 6 * std::sqrt(even) + 10)) return {};

    std::map<Key, double> by_key;
    std::map<Key, double> by_tenant{{0, 0}};  // A tenant goes by its first key.
    double on_new_keys = 0;
    std::set<std::uint32_t> with_new_keys;
    for (const RequestSpan* each : calls) {
      const bool is_new = range_position(each->key, layout_.keys) >= layout_.keys;
      if (is_new) with_new_keys.insert(shard_of(*each));
      if (shard_of(*each) != shard) continue;
      ++by_key[each->key];
      if (tenants() != nullptr && tenants()->of(each->key))
        ++by_tenant[tenants()->owner(each->key).first];
      if (is_new) ++on_new_keys;
    }
    const auto [key, of_key] = largest_of(by_key);
    const auto explains = [excess = taken - even](double count) { return count > excess / 2; };
    const char* reason = layout_.ordered ? "key_range" : "popular_keys";
    if (explains(shares[shard] * all - even)) reason = "uneven_map";
    if (explains(of_key)) reason = "hot_key";
    if (layout_.ordered && explains(on_new_keys)) reason = "growing_key";
    const auto [first, of_tenant] = largest_of(by_tenant);
    const bool is_tenant = explains(of_tenant) && !explains(of_key);
    return {{.shard = service_.view(shard).name,
             .reason = is_tenant ? "hot_tenant" : reason,
             .shards = shard_count(time.from),
             .shards_with_new_keys = with_new_keys.size(),
             .key = key,
             .requests = taken / all,
             .keys = shares[shard],
             .key_requests = (is_tenant ? of_tenant : of_key) / all,
             .tenant = is_tenant ? std::optional(tenants()->names[tenants()->owner(first).group])
                                 : std::nullopt}};
  }

  /// Describes the requests that a router scattered to several shards at once.
  std::optional<summary::FanOut> fan_out() const {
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
    if (slowest.size() < min_requests) return {};
    const auto count = static_cast<double>(slowest.size());
    return {{.slowest = service_.view(largest_of(times_last).first).name,
             .requests = count / static_cast<double>(by_request.size()),
             .shards = static_cast<double>(parts.size()) / count,
             .median_of_one = quantile_of(parts, 0.5),
             .median_of_all = quantile_of(slowest, 0.5),
             .slowest_in = largest_of(times_last).second / count}};
  }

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

  void add_small_rack(summary::Resharding& record, HostId host, double share) const {
    const Topology& topology = run_.scenario().topology;
    record.small_rack = topology.zones[topology.hosts[index_of(host)].zone].name;
    record.small_rack_share = share;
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

  /// Counts the requests of the workloads that reach the store.
  summary::Resharding::State requests_in(TimeWindow time) const {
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
    return {{}, latencies.size(), failed, {}, quantile_of(latencies, 0.99), {}};
  }

  /// The capacity is the load at which the busiest resource would be full, by the utilisation law.
  summary::Resharding::State state_in(TimeWindow time, std::size_t size) const {
    summary::Resharding::State state = requests_in(time);
    state.size = size;
    state.saturated = false;
    if (time.to <= time.from || time.to - time.from < 4 * run_.interval()) return state;
    const ResourceSeries& series = run_.recorder().resource_series();
    double busiest = 0;
    for (const ResourceUsage& each :
         series.usage(series.between(time.from + run_.interval(), time.to - run_.interval()))) {
      // Group commit keeps a disk from growing busier with the load.
      const bool scales = each.capacity > 0 && each.key.kind->name != resources::disk.name;
      if (each.key.of == position_ && scales) busiest = std::max(busiest, each.utilisation);
    }
    state.saturated = busiest >= saturation;
    constexpr double min_utilisation = 1e-4;  // below it, the store has no limit to speak of
    if (busiest > min_utilisation && busiest < saturation) {
      double arrivals = state.served;
      for (const std::size_t each : workloads_reaching(run_.scenario(), position_))
        arrivals -= static_cast<double>(
            follow_up_reads(run_.scenario(), run_.history(), each, time.from, time.to));
      state.capacity = arrivals / seconds(time.to - time.from) / busiest;
    }
    return state;
  }
};

}  // namespace

summary::Named<summary::Sharding> sharding_of(const Run& run, std::span<const Episode> episodes) {
  summary::Named<summary::Sharding> all;
  for (OwnerId i = 0; i < run.services().size(); ++i) {
    if (auto own = ShardAnalyst(run, i).sharding(episodes); !is_blank(own)) all.add(std::move(own));
  }
  return all;
}

}  // namespace faultline
