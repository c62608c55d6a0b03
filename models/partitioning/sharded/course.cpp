#include "models/partitioning/sharded/course.hpp"

#include <algorithm>

#include "models/partitioning/sharded/decided_course.hpp"

namespace faultline::sharded {

PlannedCourse::PlannedCourse(std::vector<std::shared_ptr<const ShardMap>> maps, std::uint64_t keys,
                             std::uint32_t pieces)
    : maps_(std::move(maps)), pieces_(pieces), keys_each_((keys + pieces - 1) / pieces) {}

Course::Place PlannedCourse::place_of(Key key, Step step) const {
  const std::uint32_t before = source_of(key, step);
  if (settled(step)) return {before, false};
  // A tenant moves in one piece, so that its transactions never need two shards.
  const auto tenant = latest().tenant_of(key);
  const Key place = tenant ? latest().tenants()->all[*tenant].first : key;
  const std::uint64_t piece = 1 + place / keys_each_ % pieces_;
  const std::uint64_t under_way = step % (pieces_ + 1);
  if (piece > under_way) return {before, false};
  const std::uint32_t after = owner(key, change_of(step) + 1);
  return {after, piece == under_way && before != after};
}

std::vector<ScanPart> PlannedCourse::parts_of(const Request& scan, Step step) const {
  if (map_at(step).keeps_together(scan.key)) {
    return stretches(scan, [&](Key key) { return place_of(key, step).shard; });
  }
  return widest(step).parts_of(scan);
}

const ShardMap& PlannedCourse::widest(Step step) const {
  const ShardMap& before = map_at(step);
  if (settled(step)) return before;
  const ShardMap& after = map_after(step);
  return after.shards() > before.shards() ? after : before;
}

/// A piece has some neighbours, and as many again after those of all other pieces, and so on.
Course::Stretch PlannedCourse::stretch(Step step, std::uint64_t number) const {
  if (latest().tenants() != nullptr) return {number * longest_scan, (number + 1) * longest_scan};
  const std::uint64_t scans = (keys_each_ + longest_scan - 1) / longest_scan;
  const std::uint64_t piece = step % (pieces_ + 1) - 1;
  const Key begin = (number / scans * pieces_ + piece) * keys_each_;
  const Key first = begin + number % scans * longest_scan;
  return {first, std::min<Key>(first + longest_scan, begin + keys_each_)};
}

void DecidedCourse::learn(Value value) {
  const Change change = Change::from(value);
  if (change.kind == Change::Kind::is_given) return give(change);
  changes_.push_back({change});
  const bool joins = change.kind == Change::Kind::joins;
  if (joins && change.part >= Change::isolating) {
    const auto tenant = static_cast<std::uint32_t>(change.part - Change::isolating);
    go_on_to(latest().isolating(tenant, change.shard));
  } else if (change.resizes() && chunk_ > 0 && latest().tenants() == nullptr) {
    resize_in_chunks(change);
  } else if (change.resizes()) {
    go_on_to(latest().resized(change.shard, static_cast<std::uint32_t>(change.part)));
  } else {
    go_on_to(joins ? latest().joined_by(change.shard) : latest().left_by(change.shard));
  }
  changing_ = nullptr;
}

void DecidedCourse::resize_in_chunks(const Change& change) {
  const auto [map, rounds] =
      latest().resized_in_chunks(change.shard, static_cast<std::uint32_t>(change.part), chunk_);
  go_on_to(map);
  Known& known = changes_.back();
  known.plan.resize(to_size(std::clamp<std::uint64_t>(rounds.size(), 1, pieces())));
  for (std::size_t round = 0; round < rounds.size(); ++round) {
    const std::size_t piece = round * known.plan.size() / rounds.size();
    for (const auto& [way, share] : rounds[round]) {
      known.plan[piece][way] += share;
      known.chunks[way].push_back(piece + 1);
    }
  }
}

/// Short runs of neighbouring keys are dealt out to the chunks of their way. What the plan has left
/// over by rounding goes last.
Course::Place DecidedCourse::place_in_plan(Key key, Step step) const {
  const Known& known = changes_[change_of(step)];
  const Way way{source_of(key, step), owner(key, change_of(step) + 1)};
  if (way.source == way.target) return {way.source, false};
  const auto own = known.chunks.find(way);
  const std::uint64_t run = scatter(key / (1 + keys_in_piece() / 256));
  const std::uint64_t piece = own == known.chunks.end()
                                  ? known.plan.size()
                                  : own->second[to_size(run % own->second.size())];
  const std::uint64_t under_way = step % (pieces() + 1);
  return {piece > under_way ? way.source : way.target, piece == under_way};
}

std::optional<WayShares> DecidedCourse::planned_shares(Step step) const {
  if (!has_plan(step)) return std::nullopt;
  return changes_[change_of(step)].plan[to_size(step % (pieces() + 1) - 1)];
}

Step DecidedCourse::next(Step step) const {
  const std::uint64_t piece = step % (pieces() + 1);
  const bool is_last = is_under_way(Change::Kind::is_given, step) ||
                       (has_plan(step) && piece == changes_[change_of(step)].plan.size());
  return is_last ? step - piece + pieces() + 1 : step + 1;
}

void DecidedCourse::give(const Change& change) {
  const Parts& parts = *latest().parts();
  changes_.push_back({change, parts.bounds_of(change.part), parts.bucket_of(change.part)});
  if (!changing_) changing_ = std::make_shared<ShardMap>(latest());
  changing_->give({change.part, change.shard});
  go_on_to(changing_);
}

/// A map is that of the last part which was given by it. Of those given since, the first that had
/// the key took it from where it was.
std::uint32_t DecidedCourse::owner(Key key, std::size_t changes) const {
  const ShardMap& map = this->map(changes);
  const Key position = map.position_of(key);
  for (std::size_t later = changes; later < known() && &this->map(later + 1) == &map; ++later) {
    const Known& given = changes_[later];
    if (position < given.bounds.first || position > given.bounds.last) continue;
    // What can be cut is a range; other parts stay the same.
    const Parts& parts = *map.parts();
    if (parts.divisible() || parts.part_of(position) == given.change.part) return given.from;
  }
  return map.shard_of(key);
}

Course::Place DecidedCourse::place_of(Key key, Step step) const {
  if (has_plan(step)) return place_in_plan(key, step);
  if (!goes_at_once(key, step)) return PlannedCourse::place_of(key, step);
  const std::uint32_t after = owner(key, change_of(step) + 1);
  return {after, begins(step) && after != source_of(key, step)};
}

/// With the first piece, whichever it belongs to, if it goes at all.
bool DecidedCourse::goes_at_once(Key key, Step step) const {
  if (settled(step)) return false;
  const Change& change = changes_[change_of(step)].change;
  return change.kind == Change::Kind::is_given ||
         (change.kind == Change::Kind::is_lost && change.shard == source_of(key, step));
}

Course::Stretch DecidedCourse::stretch(Step step, std::uint64_t number) const {
  Parts::Bounds bounds{0, UINT64_MAX};  // with the first piece of a loss go keys of all others
  if (is_under_way(Change::Kind::is_given, step)) {
    if (!begins(step)) return {0, 0};
    // The rows of a tenant may reach beyond the range that has its first key.
    if (latest().tenants() == nullptr) bounds = changes_[change_of(step)].bounds;
  } else if (!has_plan(step) && (!is_under_way(Change::Kind::is_lost, step) || !begins(step))) {
    return PlannedCourse::stretch(step, number);
  }
  const Key behind = bounds.last == UINT64_MAX ? bounds.last : bounds.last + 1;
  const Key first = std::min(bounds.first + number * longest_scan, behind);
  return {first, behind - first > longest_scan ? first + longest_scan : behind};
}

}  // namespace faultline::sharded
