// Samples which shard owns which keys, its load and its state, for mechanisms.json. The shards of a
// store that divides keys among its own nodes are those nodes.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "sim/model/key_layout.hpp"
#include "sim/run/result/result.hpp"

namespace faultline {

/// Whether a service that has started keeps different keys in different places.
bool divides_keys(const Service& service);

class ShardSampler {
 public:
  explicit ShardSampler(const Service& service);

  /// Counts a request from outside the service to one of its nodes.
  void count_request(EndpointId node, Key key);
  /// Counts a request that a router sends by itself, to move keys or to probe a shard.
  void count_background_request(EndpointId node);
  /// A node answers a request of count_request() with an error.
  void count_error(EndpointId node);
  /// The keys that leave this shard from now on leave their data behind.
  void declare_lost(std::uint64_t shard) { lost_shards_.insert(shard); }
  /// Ends a frame, unless the service has too many shards for so many frames.
  void sample(Time now);
  Json json() const;

 private:
  using Owners = std::vector<std::uint32_t>;

  void sample_keys(Time now);
  void add_inserted_keys(Time now);
  Owners owners_of(Key key, Time at) const;
  std::vector<Owners> all_owners(Time at) const;
  std::string state_of(std::uint32_t shard);
  double position_of(Key key) const;
  Json map_json() const;
  Json key_load_json(Time now) const;

  const Service& service_;
  const KeyLayout& layout_;
  bool has_groups_;
  Key key_count_ = layout_.keys;  ///< With ranges, it includes the inserted keys.
  std::map<Key, Time> growth_;    ///< when it reached each value
  std::vector<Key> keys_;         ///< a sample, in the order of ranges or of hashes
  std::vector<Owners> owners_;
  std::vector<Owners> baseline_;  ///< before the latest resharding
  std::set<std::uint64_t> lost_shards_;
  std::set<Key> lost_keys_;  ///< These are among the sampled keys.
  std::size_t reshardings_ = 0;
  std::vector<double> requests_;           ///< by shard, in this frame
  std::vector<std::uint32_t> background_;  ///< It counts by shard, in this frame.
  std::vector<std::uint32_t> errors_;      ///< It is empty if the shards are nodes.
  FlatMap<Key, std::uint32_t> by_key_;     ///< It counts requests in this frame.
  Key first_new_key_ = key_count_;         ///< This frame's inserts begin here.
  std::vector<bool> had_leader_;
  std::size_t samples_ = 0;
  Time last_{};
  Json frames_ = Json::array();
  Json maps_ = Json::array();
};

}  // namespace faultline
