// What a scenario can say of a divided store. See Sharded::parameters() for meanings, ranges and
// defaults in words.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "models/partitioning/sharded/course.hpp"
#include "sim/components/rpc/settings.hpp"
#include "sim/model/bundle.hpp"

namespace faultline::sharded {

enum class Routing : std::uint8_t { router, client };

/// Ways to break it on purpose; no scenario can. Each is one line of the protocol left out.
enum class Flaw : std::uint8_t {
  none,
  trusts_an_old_map,       ///< a router goes on by what it knows, however long ago it heard of it
  starts_at_once,          ///< keys move before all routers know that they do
  shares_old_reads,        ///< a read takes the answer to one that had begun before
  forwards_too_soon,       ///< requests go to the new shard before the key does
  forgets_what_has_moved,  ///< a key keeps its value where it was, and is carried again after a
                           ///< crash
  claims_at_once,          ///< who finds that nobody moves keys does not look for others who do
  never_resigns            ///< who was away goes on moving keys, though another has taken over
};

/// What becomes of requests for a key that is under way from one shard to another.
enum class DuringMove : std::uint8_t { wait, forward, write_both };

/// When shards come and go, and how keys move then.
struct Moving {
  std::optional<Duration> joins_at;
  std::optional<Duration> leaves_at;
  std::optional<std::uint32_t> leaver;  ///< the last if it is not given
  std::optional<Duration> lost_after;
  bool drains = false;
  DuringMove during = DuringMove::wait;
  std::uint32_t pieces = 16;
  std::uint32_t at_once = 16;
  Bytes batch = 4'000'000;
  std::optional<double> rate;  ///< bytes a second
  Duration work_per_mb{0};
  std::optional<Bytes> chunk;
  std::optional<Distribution> cutover;
  std::optional<Duration> slot_work;
  std::uint32_t reload_after = 1;
  Duration map_lease = std::chrono::seconds(1);
  std::optional<bool> cached_map;

  // Made by settle().
  std::vector<Duration> changes_at;  ///< ascending
  bool in_bundles = false;           ///< written rows, too, move many at once
  bool forwards_batches = false;     ///< likewise, although requests are forwarded
  bool reads_lag = false;            ///< derived: a shard's node may tell an old value

  /// Whom requests for a key are sent to. While it is under way that is who will have it; or who
  /// has had it so far, if it stays open.
  std::uint32_t answers_for(const Course& course, Key key, Step step) const {
    const Course::Place place = course.place_of(key, step);
    const bool stays_open = place.under_way && during == DuringMove::write_both;
    return stays_open ? course.source_of(key, step) : place.shard;
  }
};

/// How shards are kept even. See Sharded::parameters().
struct Balancing {
  enum class By : std::uint8_t { load, size };
  std::optional<By> by;
  Duration every = std::chrono::seconds(5);
  double above = 1.25;
};

/// What is done about keys that many want at once. See Sharded::parameters().
struct Crowds {
  bool coalesce = false;
  std::optional<Duration> hot_ttl;
  double hot_above = 0.05;
  std::uint32_t salts = 1;
};

struct Parameters {
  PartitionerSettings placement;
  std::optional<std::int64_t> ring_seed;
  std::uint64_t keys = 1000;
  std::optional<Bytes> row_size;
  std::optional<Bytes> data_size;
  Routing routing = Routing::router;
  Distribution work = Distribution::constant(0);
  Crowds crowds;
  CallSettings call;
  std::optional<Duration> check_timeout;
  std::optional<Duration> leader_timeout;
  std::optional<bool> keep_deadline;
  std::int64_t conflict_retries = 0;
  Moving moving;
  Balancing balancing;
  Flaw flaw = Flaw::none;
  std::string commit_protocol;    ///< derived: that of the shards, or empty
  bool has_transactions = false;  ///< derived: the shards have them, and no setting forbids them
  bool reports_transactions = false;  ///< derived: the scenario sends some
  bool is_of_cluster = false;         ///< derived: a store's "shards" has made this service
  bool resizes = false;               ///< derived: changes set the number of shards (KeyLayout)
  std::uint32_t planned_shards = 0;   ///< derived: `course` was planned for so many shards

  bool has_ring() const {
    return placement.kind == PartitionerKind::consistent ||
           placement.kind == PartitionerKind::geographic;
  }
  /// Returns the bytes of all shards together, without their replicas.
  Bytes stored() const { return std::max(data_size.value_or(0), row_size.value_or(0) * keys); }
  /// Returns zero if the data does not move in chunks. Only slots and ranges can be cut into them.
  double chunk_share() const {
    const bool can_cut =
        placement.kind == PartitionerKind::directory || placement.kind == PartitionerKind::range;
    if (!moving.chunk || !can_cut || stored() == 0) return 0;
    return static_cast<double>(*moving.chunk) / static_cast<double>(stored());
  }
  /// Shards may come and go.
  bool members_change() const {
    return resizes || moving.joins_at || moving.leaves_at || moving.lost_after;
  }
  /// The map may change.
  bool changes() const { return members_change() || balancing.by; }
  /// Nobody has to be told how.
  bool all_is_planned() const { return !resizes && !moving.lost_after && !balancing.by; }

  std::shared_ptr<const PlannedCourse> course;  ///< made by settle()
  /// For whoever goes by it, and learns on the way what nobody knew before.
  std::unique_ptr<Course> own_course() const;
};

/// Each seed draws its own hash ring: see sim/model/seeded_parameters.hpp.
std::shared_ptr<void> with_ring_of_seed(const void* parameters, std::uint64_t seed);

}  // namespace faultline::sharded
