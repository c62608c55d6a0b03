// Where the keys and the sampled requests of a service lay in a run.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "sim/model/key_layout.hpp"
#include "sim/run/diagnosis/diagnosis.hpp"
#include "sim/run/run.hpp"

namespace faultline {

class ShardedService {
 public:
  ShardedService(const Run& run, OwnerId position)
      : run_(run),
        position_(position),
        service_(*run.services()[position]),
        layout_(*service_.view().layout),
        whole_{Time{run.scenario().warmup}, Time{run.scenario().duration}} {}

  bool has_shards() const { return service_.copies() > 1 && layout_.shard_of; }

  /// Counts the shards in use, with those that own no key, and those that are joining or leaving.
  std::uint32_t shard_count(Time at) const {
    const auto& moves = layout_.reshardings;
    std::uint32_t count = moves.empty() ? service_.view().initial_size.value_or(service_.copies())
                                        : moves.front().before;
    for (const Resharding& each : moves) {
      if (each.at <= at) count = each.ended <= at ? each.after : std::max(count, each.after);
    }
    return count;
  }

  /// Returns each shard's share of the keys, leaving out empty shards.
  std::map<std::uint32_t, double> key_shares(Time at) const {
    const std::uint64_t count = std::min<std::uint64_t>(layout_.keys, 50'000);
    std::map<std::uint32_t, double> shares;
    for (Key i = 0; i < count; ++i) {
      const Key key = count == layout_.keys ? i : scatter(i) % layout_.keys;
      shares[layout_.shard_of(key, at)] += 1 / static_cast<double>(count);
    }
    return shares;
  }

 protected:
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

  const Run& run_;
  OwnerId position_;
  const Service& service_;
  const KeyLayout& layout_;
  TimeWindow whole_;
};

}  // namespace faultline
