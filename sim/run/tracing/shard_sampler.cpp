#include "sim/run/tracing/shard_sampler.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>

#include "sim/components/placement/partitioner.hpp"
#include "sim/core/lists.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/run/result/replica_views.hpp"

namespace faultline {

bool divides_keys(const Service& service) {
  if (service.copies() > 1) return static_cast<bool>(service.view().layout->shard_of);
  if (!has_replicas(*service.settings().model, service.settings().parameters.get())) return false;
  if (service.view().initial_size) return true;
  const std::vector<EndpointId> first = service.replica_nodes(0);
  for (Key key = 1; key < 64; ++key) {
    if (!std::ranges::is_permutation(first, service.replica_nodes(key))) return true;
  }
  return false;
}

ShardSampler::ShardSampler(const Service& service)
    : service_(service),
      layout_(*service.view().layout),
      has_groups_(service.copies() > 1),
      requests_(has_groups_ ? service.copies() : service.size()),
      background_(requests_.size()),
      errors_(has_groups_ ? requests_.size() : 0),
      had_leader_(requests_.size()) {
  sample_keys(Time{});
  baseline_ = owners_ = all_owners(Time{});
  maps_.push_back(map_json());
}

void ShardSampler::sample_keys(Time now) {
  constexpr std::uint64_t max_keys = 4096;
  const std::uint64_t all = key_count_ > 0 ? key_count_ : max_keys;
  const std::uint64_t count = std::min(all, max_keys);
  const auto edge = [&](Key i) { return all / count * i + all % count * i / count; };
  keys_.clear();
  for (Key i = 0; i < count; ++i) keys_.push_back(edge(i) + scatter(i) % (edge(i + 1) - edge(i)));
  if (!layout_.ordered) std::ranges::sort(keys_, {}, placement_hash);
  growth_[all] = now;
}

/// A new key has moved if it has left the shard into which it was inserted.
void ShardSampler::add_inserted_keys(Time now) {
  sample_keys(now);
  const Time began = reshardings_ > 0 ? layout_.reshardings.back().at - Duration{1} : Time{};
  owners_ = all_owners(last_);
  baseline_.clear();
  for (const Key key : keys_)
    baseline_.push_back(owners_of(key, std::max(began, growth_.upper_bound(key)->second)));
}

ShardSampler::Owners ShardSampler::owners_of(Key key, Time at) const {
  if (has_groups_) return {layout_.shard_of(key, at)};
  Owners owners;
  for (const EndpointId node : service_.replica_nodes(key)) {
    owners.push_back(static_cast<std::uint32_t>(service_.number_of(node)));
  }
  return owners;
}

std::vector<ShardSampler::Owners> ShardSampler::all_owners(Time at) const {
  return collect(keys_, [&](Key key) { return owners_of(key, at); });
}

void ShardSampler::count_request(EndpointId node, Key key) {
  ++by_key_[key];
  constexpr Key first_derived_key = Key{1} << 32U;  // Applications' own keys begin here.
  if (layout_.ordered && key < first_derived_key && lost_shards_.empty())
    key_count_ = std::max(key_count_, key + 1);
  if (has_groups_) {
    ++requests_[service_.copy_of(service_.number_of(node))];
  } else {
    for (const std::uint32_t owner : owners_of(key, last_)) ++requests_[owner];
  }
}

void ShardSampler::count_background_request(EndpointId node) {
  const std::size_t number = service_.number_of(node);
  ++background_[has_groups_ ? service_.copy_of(number) : number];
}

void ShardSampler::count_error(EndpointId node) {
  if (has_groups_) ++errors_[service_.copy_of(service_.number_of(node))];
}

/// From 0 to 1, in the order of the sample.
double ShardSampler::position_of(Key key) const {
  const auto found = layout_.ordered
                         ? std::ranges::lower_bound(keys_, key)
                         : std::ranges::lower_bound(keys_, placement_hash(key), {}, placement_hash);
  return static_cast<double>(found - keys_.begin()) / static_cast<double>(keys_.size());
}

std::string ShardSampler::state_of(std::uint32_t shard) {
  if (lost_shards_.contains(shard)) return "lost";
  const std::size_t size = service_.size() / requests_.size();
  std::size_t running = 0;
  bool is_degraded = false;
  bool has_leader = false;
  for (std::size_t node = shard * size; node < (shard + 1) * size; ++node) {
    const std::string_view role = role_of_node(service_, node);
    has_leader |= role == "leader";
    if (role == "leader" || role == "up") ++running;
    is_degraded |= role == "down" || role == "paused";
  }
  if (has_leader) had_leader_[shard] = true;
  if (running == 0) return "down";
  if (has_groups_ && had_leader_[shard] && !has_leader) return "no leader";
  return is_degraded ? "degraded" : "up";
}

Json ShardSampler::map_json() const {
  constexpr std::size_t max_drawn = 240;
  constexpr std::size_t max_flows = 200;
  std::vector<std::size_t> owned(requests_.size());
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::size_t> flows;
  std::size_t moved = 0;
  Owners owners;
  Owners before;
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    Owners left = baseline_[i];
    for (const std::uint32_t owner : owners_[i]) std::erase(left, owner);
    for (const std::uint32_t owner : owners_[i]) {
      ++owned[owner];
      if (left.empty() || std::ranges::contains(baseline_[i], owner)) continue;
      if (!lost_keys_.contains(keys_[i])) ++moved;
      const std::pair flow(left.back(), owner);
      if (flows.size() < max_flows || flows.contains(flow)) ++flows[flow];
      left.pop_back();
    }
    if (i * max_drawn < owners.size() * keys_.size()) continue;
    owners.push_back(owners_[i].front());
    before.push_back(baseline_[i].front());
  }
  Json list = Json::array();
  for (const auto& [ends, keys] : flows) list.push_back({ends.first, ends.second, keys});
  return {{"keys", owned},    {"moved", moved},   {"lost", lost_keys_.size()}, {"flows", list},
          {"owners", owners}, {"before", before}, {"key_count", key_count_}};
}

Json ShardSampler::key_load_json(Time now) const {
  constexpr double bins = 60;
  std::vector<std::uint32_t> by_range(layout_.ordered ? static_cast<std::size_t>(bins) : 0);
  std::pair<std::uint32_t, Key> hottest;
  std::uint32_t on_new_keys = 0;
  for (const auto& [key, requests] : by_key_) {
    hottest = std::max(hottest, {requests, key});
    if (by_range.empty()) continue;
    if (key >= first_new_key_) on_new_keys += requests;
    const double bin = bins * static_cast<double>(key) / static_cast<double>(key_count_);
    by_range[static_cast<std::size_t>(std::min(bins - 1, bin))] += requests;
  }
  return {{"by_range", by_range},
          {"on_new_keys", on_new_keys},
          {"hottest",
           {{"key", hottest.second},
            {"requests", hottest.first},
            {"owners", owners_of(hottest.second, now)},
            {"position", position_of(hottest.second)}}}};
}

void ShardSampler::sample(Time now) {
  constexpr std::size_t shards_at_full_rate = 128;
  if (++samples_ % std::min<std::size_t>(1 + requests_.size() / shards_at_full_rate, 20) != 0)
    return;
  const bool begins = reshardings_ != layout_.reshardings.size();
  reshardings_ = layout_.reshardings.size();
  if (begins) baseline_ = owners_;
  const bool has_grown = key_count_ > growth_.rbegin()->first;
  if (has_grown) add_inserted_keys(now);
  if (auto owners = all_owners(now); begins || has_grown || owners != owners_) {
    for (std::size_t i = 0; i < keys_.size(); ++i) {
      if (owners[i] != owners_[i] && lost_shards_.contains(owners_[i].front()))
        lost_keys_.insert(keys_[i]);
    }
    owners_ = std::move(owners);
    maps_.push_back(map_json());
  }
  Json requests = Json::array();
  Json states = Json::object();
  for (std::uint32_t shard = 0; shard < requests_.size(); ++shard) {
    requests.push_back(std::llround(std::exchange(requests_[shard], 0)));
    if (const std::string state = state_of(shard); state != "up")
      states[std::to_string(shard)] = state;
  }
  frames_.push_back({{"from", seconds(last_)},
                     {"to", seconds(now)},
                     {"map", maps_.size() - 1},
                     {"requests", requests},
                     {"background", background_},
                     {"errors", errors_},
                     {"states", states}});
  frames_.back().update(key_load_json(now));
  std::ranges::fill(background_, 0U);
  std::ranges::fill(errors_, 0U);
  by_key_ = {};
  first_new_key_ = key_count_;
  last_ = now;
}

Json ShardSampler::json() const {
  Json names = Json::array();
  for (std::uint32_t shard = 0; shard < requests_.size(); ++shard) {
    names.push_back(has_groups_ ? service_.view(shard).name : service_.endpoint(shard).name());
  }
  Json reshardings = Json::array();
  for (const Resharding& each : layout_.reshardings) {
    reshardings.push_back({{"from", seconds(each.at)},
                           {"to", instant(each.ended)},
                           {"before", each.before},
                           {"after", each.after},
                           {"moved", each.moved}});
  }
  return {{"service", service_.name()},
          {"unit", has_groups_ ? "shard" : "node"},
          {"ordered", layout_.ordered},
          {"replication_factor", service_.replica_nodes(0).size()},
          {"names", names},
          {"reshardings", reshardings},
          {"maps", maps_},
          {"frames", frames_}};
}

}  // namespace faultline
