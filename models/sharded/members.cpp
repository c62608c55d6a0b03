// How the mover notices that a shard is lost, and has the others do without it.
//
// It asks every shard now and then. Of one that has been silent for `lost_after` it asks everybody
// else, too, since the way to it may be all that is broken (as SWIM does: Das, Gupta and Motivala,
// "SWIM", DSN 2002). If nobody hears anything, the shard is given up: the map says who has its keys
// from now on, and they begin with nothing.
//
// A shard that has lost some of its machines may well bear it, but not the next loss. If it
// `drains`, it gives its keys away while it still can, and leaves.
//
// Nobody can tell a shard that is gone from one that is late. So this is final: who comes back
// after it has old data, is not asked any more, and what it had is as lost as if it had burnt. Not
// even somebody with an old map asks it, because the keys are not opened elsewhere before all such
// maps have expired (map_lease.hpp).
//
// A shard may be lost while keys are on their way to it. The map goes on to the end of that change,
// but their rows stay where they are; when the keys are given to others, they are fetched from
// there. Only the mover knows of that: if he is lost in between, too, so are they.
//
// If the mover himself is lost, another node takes over (office.hpp), and begins to listen anew.
#include <algorithm>
#include <map>
#include <vector>

#include <faultline/calling/together.hpp>
#include <faultline/sharded/sharded.hpp>

namespace faultline::sharded {

/// What is due now: of who is lost first, then of who may be soon. The others come and go as
/// planned.
std::optional<Change> Mover::due_change() const {
  using Kind = Change::Kind;
  const ShardMap& map = course().latest();
  const auto may_go = [&](std::uint32_t shard) {
    return map.has(shard) && map.can_do_without(shard);
  };
  const auto lost = std::find_if(lost_.begin(), lost_.end(), may_go);
  if (lost != lost_.end()) return Change{Kind::is_lost, *lost};
  const auto drained = std::find_if(drained_.begin(), drained_.end(), may_go);
  if (drained != drained_.end()) return Change{Kind::leaves, *drained};
  const auto due = [&](const Change& change, const std::optional<Duration>& at) {
    if (!at || context_.elapsed() < Time{*at} || lost_.contains(change.shard)) return false;
    for (std::uint64_t number = 1; number <= course().known(); ++number) {
      if (course().change(number) == change.value()) return false;
    }
    return true;
  };
  const std::uint32_t last = context_.service().upstreams.front().copies - 1;
  const Change joins{Kind::joins, last};
  if (due(joins, moving().joins_at) && !map.has(joins.shard)) return joins;
  const Change leaves{Kind::leaves, moving().leaver.value_or(last)};
  if (due(leaves, moving().leaves_at) && may_go(leaves.shard)) return leaves;
  return std::nullopt;
}

Task<> Mover::watch_shards() {
  std::map<std::uint32_t, Time> heard;  // when each answered last
  std::map<std::uint32_t, Time> whole;  // when all its machines did
  for (;;) {
    const Time asked = context_.elapsed();
    // Who is about to leave still has something.
    const std::span<const Bucket> buckets = course().widest(step_).partitioner().buckets();
    const std::vector<std::uint32_t> members(buckets.begin(), buckets.end());
    std::vector<Task<Shards::Signs>> questions;
    for (const std::uint32_t shard : members) {
      questions.push_back(shards_.signs_of(shard, parameters_.call.timeout));
    }
    const auto signs = co_await together(context_.endpoint(), std::move(questions));
    co_await in_office();
    for (std::size_t i = 0; i < members.size(); ++i) {
      heard.try_emplace(members[i], asked);
      whole.try_emplace(members[i], asked);
      if (signs[i].answers) heard[members[i]] = context_.elapsed();
      if (signs[i].whole) whole[members[i]] = context_.elapsed();
    }
    co_await give_up_silent(members, heard);
    if (moving().drains) drained_ = silent_among(members, whole);
    co_await sleep(*moving().lost_after / 4);
  }
}

/// Those of whom nothing was heard for too long; nobody if that is true of more than half: then it
/// is more likely that he who listens is cut off (Eureka calls that self preservation).
std::set<std::uint32_t> Mover::silent_among(const std::vector<std::uint32_t>& members,
                                            const std::map<std::uint32_t, Time>& heard) const {
  std::set<std::uint32_t> silent;
  for (const std::uint32_t shard : members) {
    if (context_.elapsed() - heard.at(shard) >= *moving().lost_after) silent.insert(shard);
  }
  return 2 * silent.size() <= members.size() ? silent : std::set<std::uint32_t>{};
}

Task<> Mover::give_up_silent(const std::vector<std::uint32_t>& members,
                             std::map<std::uint32_t, Time>& heard) {
  for (const std::uint32_t shard : silent_among(members, heard)) {
    const ShardMap& map = course().latest();
    if (lost_.contains(shard) || (map.has(shard) && !map.can_do_without(shard))) continue;
    if (co_await anybody_hears(shard)) {
      heard[shard] = context_.elapsed();
    } else {
      context_.emit(shard_lost, shard);
      lost_.insert(shard);
      given_up_at_[shard] = step_;
    }
  }
}

Task<bool> Mover::anybody_hears(std::uint32_t shard) {
  const AskWhetherHeard question{shard};
  Replies<Heard> all = faultline::ask<Sharded>(context_.endpoint(), context_.nodes(), question);
  co_await all.all(2 * parameters_.call.timeout);
  co_await in_office();
  co_return std::any_of(all.begin(), all.end(), [](const auto& one) { return one.reply.well; });
}

Task<Heard> Sharded::on(EndpointId, AskWhetherHeard question) {
  Heard heard;
  heard.well = (co_await shards_.signs_of(question.shard, parameters_.call.timeout)).answers;
  co_return heard;
}

/// Who has the row of a key that is under way at `step`.
std::uint32_t Mover::holder_of(Key key, Step step) const {
  const std::uint32_t source = course().source_of(key, step);
  const auto given_up = given_up_at_.find(source);
  while (given_up != given_up_at_.end() && step > given_up->second) {
    if (course().place_of(key, --step).under_way) return holder_of(key, step);
  }
  return source;
}

/// Nothing if the row stays where it is at `step`.
std::optional<Mover::Way> Mover::way_of(Key key, Step step) const {
  const Course::Place place = course().place_of(key, step);
  if (!place.under_way) return std::nullopt;
  const auto given_up = given_up_at_.find(place.shard);
  if (given_up != given_up_at_.end() && given_up->second <= step) return std::nullopt;
  const std::uint32_t holder = holder_of(key, step);
  if (holder == place.shard) return std::nullopt;
  return Way{holder, place.shard};
}

/// A key is kept elsewhere from now on, and has brought no value.
void Mover::move_name(Key key, Step step, CameAlong what) {
  context_.moved(key, shards_.node_of(course().place_of(key, step).shard), what);
}

/// Nobody needs it any more.
bool Mover::has_left(std::uint32_t shard) const { return !course().widest(step_).has(shard); }

/// Whether it is a shard that is lost, or has left.
bool Mover::is_gone(const Caller& service) const {
  const std::optional<std::uint32_t> shard = shards_.number_of(service);
  return shard && (lost_.contains(*shard) || has_left(*shard));
}

}  // namespace faultline::sharded
