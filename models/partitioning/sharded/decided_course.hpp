// The course of a store that sees to its shards. Nobody knows before what will happen to them and
// when, so everybody is told of every change as it begins, also of those that are planned: by
// whoever decides, by the service that keeps the map, or, clients, by whom they have asked in vain.
//
//     joins, leaves   keys move piece by piece, as in any planned course
//                     (with a chunk size, a piece is what the rounds of chunks.hpp move)
//     is lost         the same, but what only that shard had is gone. There is nothing to carry of
//                     it, so all its keys are opened again after the first piece, whichever they
//                     belong to
//     is given        a part of the keys, since others have more to do. All of it is under way with
//                     the first piece; the steps of the others are left out
//
// Who is lost stays lost. Should its machines come back, they have old data, and no map leads to
// them.
//
// Who joins or leaves makes a new map of the old one. Of what is given there may be thousands of
// changes, and of slots a million: so these change the map that there is, and what each has taken
// from whom says where a key was before.
#pragma once

#include <memory>
#include <vector>

#include "models/partitioning/sharded/course.hpp"
#include "sim/core/to_size.hpp"

namespace faultline::sharded {

/// What happens to one of the shards.
struct Change {
  enum class Kind : std::uint8_t { joins, leaves, is_lost, is_given };
  Kind kind;
  std::uint32_t shard;
  std::uint64_t part = 0;  ///< what it is given (components/placement/parts.hpp)
  friend bool operator==(const Change&, const Change&) = default;

  /// Several shards join or leave at once: `shard` is the number before, and `part` that after.
  static constexpr Change resize(std::uint32_t before, std::uint32_t after) {
    return {after > before ? Kind::joins : Kind::leaves, before, after};
  }
  /// One shard joins for one tenant. Its `part` is this plus the number of the tenant.
  static constexpr std::uint64_t isolating = std::uint64_t{1} << 32U;
  constexpr bool resizes() const { return kind <= Kind::leaves && part > 0; }

  // As one value, which the service that keeps the map can store.
  static constexpr unsigned part_bits = 42;
  constexpr Value value() const {
    return 1 + (part << behind_shard | std::uint64_t{shard} << 2U | static_cast<Value>(kind));
  }
  static constexpr Change from(Value value) {
    const Value bits = value - 1;
    return {static_cast<Kind>(bits & 3U),
            static_cast<std::uint32_t>(bits >> 2U) & ((1U << (behind_shard - 2)) - 1),
            bits >> behind_shard};
  }

 private:
  static constexpr unsigned behind_shard = 64 - part_bits;
};

class DecidedCourse final : public PlannedCourse {
 public:
  /// With a `chunk`, which is a share of the data, resizes go as chunks.hpp says.
  DecidedCourse(std::shared_ptr<const ShardMap> first, std::uint64_t keys, std::uint32_t pieces,
                double chunk = 0)
      : PlannedCourse({std::move(first)}, keys, pieces), chunk_(chunk) {}

  // Of all of these, `step` must belong to a change that it knows.
  Place place_of(Key key, Step step) const override;
  Step next(Step step) const override;
  std::optional<WayShares> planned_shares(Step step) const override;
  /// Who is lost is not asked.
  const ShardMap& widest(Step step) const override {
    return is_under_way(Change::Kind::is_lost, step) ? map_after(step)
                                                     : PlannedCourse::widest(step);
  }
  Stretch stretch(Step step, std::uint64_t number) const override;

  std::uint64_t told_by(Step step) const override { return (step + pieces()) / (pieces() + 1); }
  std::uint64_t known() const override { return changes_.size(); }
  Value change(std::uint64_t number) const override {
    return changes_[to_size(number - 1)].change.value();
  }
  void learn(Value change) override;

 private:
  struct Known {
    Change change;
    // Of what is given: where its keys may be, and who had it.
    Parts::Bounds bounds{};
    std::uint32_t from = 0;
    // A resize in chunks has the shares of each of its pieces, and the pieces of each way's chunks.
    std::vector<WayShares> plan{};
    std::map<Way, std::vector<std::uint64_t>> chunks{};
  };

  void resize_in_chunks(const Change& change);
  bool has_plan(Step step) const {
    return !settled(step) && !changes_[change_of(step)].plan.empty();
  }
  Place place_in_plan(Key key, Step step) const;

  std::uint32_t owner(Key key, std::size_t changes) const override;
  void give(const Change& change);
  bool goes_at_once(Key key, Step step) const;
  bool is_under_way(Change::Kind kind, Step step) const {
    return !settled(step) && changes_[change_of(step)].change.kind == kind;
  }
  /// The first piece of a change is under way.
  bool begins(Step step) const { return step % (pieces() + 1) == 1; }

  double chunk_;
  std::vector<Known> changes_;
  std::shared_ptr<ShardMap> changing_;  ///< the latest map, if something was given by it
};

}  // namespace faultline::sharded
