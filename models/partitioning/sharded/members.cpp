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
// there, also from a shard that has left meanwhile. Until then the map leads to a shard that has
// not got them. So the loss stands in it before the next step does: routers refuse these keys, and
// whoever takes over from the mover knows where the rows are.
//
// If the mover himself is lost, another node takes over (office.hpp), and begins to listen anew.
#include <algorithm>
#include <map>
#include <vector>

#include "models/partitioning/sharded/sharded.hpp"
#include "sim/components/rpc/together.hpp"

namespace faultline::sharded {

/// What is due now: of who is lost first, then of who may be soon. The others come and go as
/// planned.
std::optional<Change> Mover::due_change() const {
  using Kind = Change::Kind;
  const ShardMap& map = course().latest();
  const auto may_go = [&](std::uint32_t shard) {
    return map.has(shard) && map.can_do_without({shard});
  };
  const auto lost = std::find_if(lost_.begin(), lost_.end(), may_go);
  if (lost != lost_.end()) return Change{Kind::is_lost, *lost};
  const auto drained = std::find_if(drained_.begin(), drained_.end(), may_go);
  if (drained != drained_.end()) return Change{Kind::leaves, *drained};
  if (const auto& ordered = data_behind_.layout->reshardings;
      parameters_.resizes && resized_ < ordered.size()) {
    const Resharding& next = ordered[resized_];
    return next.tenant ? Change{Kind::joins, next.before, Change::isolating + *next.tenant}
                       : Change::resize(next.before, next.after);
  }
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

/// Silence counts from the first question without an answer: before it nobody has asked.
Task<> Mover::watch_shards() {
  Silences silences;     // of a shard as a whole
  Silences of_machines;  // of some of them
  for (;;) {
    const Time asked = context_.elapsed();
    const std::set<std::uint32_t> needed = needed_shards();
    const std::vector<std::uint32_t> members(needed.begin(), needed.end());
    std::vector<Task<Shards::Signs>> questions;
    for (const std::uint32_t shard : members) {
      questions.push_back(shards_.signs_of(shard, parameters_.call.timeout));
    }
    const auto signs = co_await together(context_.endpoint(), std::move(questions));
    co_await in_office();
    for (std::size_t i = 0; i < members.size(); ++i) {
      silences.try_emplace(members[i], asked);
      of_machines.try_emplace(members[i], asked);
      if (signs[i].answers) silences.erase(members[i]);
      if (signs[i].whole) of_machines.erase(members[i]);
    }
    co_await give_up_silent(members, silences);
    if (moving().drains) drained_ = silent_among(members, of_machines);
    co_await sleep(*moving().lost_after / 4);
  }
}

/// Those of whom nothing was heard for too long; nobody if that is true of more than half: then it
/// is more likely that he who listens is cut off (Eureka calls that self preservation).
std::set<std::uint32_t> Mover::silent_among(const std::vector<std::uint32_t>& members,
                                            const Silences& silences) const {
  std::set<std::uint32_t> silent;
  for (const std::uint32_t shard : members) {
    const auto since = silences.find(shard);
    if (since == silences.end()) continue;
    if (context_.elapsed() - since->second >= *moving().lost_after) silent.insert(shard);
  }
  return 2 * silent.size() <= members.size() ? silent : std::set<std::uint32_t>{};
}

Task<> Mover::give_up_silent(const std::vector<std::uint32_t>& members, Silences& silences) {
  for (const std::uint32_t shard : silent_among(members, silences)) {
    if (lost_.contains(shard) || !may_give_up(shard)) continue;
    if (co_await anybody_hears(shard)) {
      silences.erase(shard);
    } else if (may_give_up(shard)) {  // the map may have changed meanwhile
      context_.emit(shard_lost, shard);
      lost_.insert(shard);
      given_up_at_[shard] = step_;
    }
  }
}

/// Whether others can have its keys, and those of all that are lost already.
bool Mover::may_give_up(std::uint32_t shard) const {
  std::set<std::uint32_t> gone = lost_;
  gone.insert(shard);
  return course().latest().can_do_without(gone);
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

Task<> Mover::read_given_up(std::uint64_t count) {
  for (std::uint64_t number = 0; number < count; ++number) {
    const GivenUp entry = GivenUp::from(co_await read_map(key_of_given_up(number)));
    lost_.insert(entry.shard);
    given_up_at_[entry.shard] = entry.at;
    given_up_in_map_.insert(entry.shard);
  }
}

/// Those to whom the map would lead at `step`. More may be given up while it writes.
Task<> Mover::write_given_up(Step step) {
  constexpr std::uint32_t of_losses = 0xC0000000U;
  const auto is_due = [&](const auto& lost) {
    return course().widest(step).has(lost.first) && !given_up_in_map_.contains(lost.first);
  };
  for (;;) {
    const auto due = std::find_if(given_up_at_.begin(), given_up_at_.end(), is_due);
    if (due == given_up_at_.end()) co_return;
    const GivenUp entry{due->first, due->second};
    const auto number = static_cast<std::uint32_t>(given_up_in_map_.size());
    co_await write_map(key_of_given_up(number), entry.value(), of_losses | number);
    given_up_in_map_.insert(entry.shard);
  }
}

/// Once others have all keys of the lost, every row is where the map says. Precondition: nothing is
/// under way.
void Mover::forget_given_up() {
  const auto has_keys = [this](std::uint32_t shard) { return course().latest().has(shard); };
  if (std::none_of(lost_.begin(), lost_.end(), has_keys)) given_up_at_.clear();
}

/// Those that have something: also who is about to leave, and who has left with rows that a lost
/// shard was to get.
std::set<std::uint32_t> Mover::needed_shards() const {
  const std::span<const Bucket> members = course().widest(step_).partitioner().buckets();
  std::set<std::uint32_t> needed(members.begin(), members.end());
  for (const auto& [lost, at] : given_up_at_) {
    for (const Bucket shard : course().widest(at).partitioner().buckets()) {
      if (!lost_.contains(shard)) needed.insert(shard);
    }
  }
  return needed;
}

/// Who has the row of a key that is under way at `step`: its source, unless the key came there when
/// that had been given up already. Then the row has stayed with whoever had it before.
std::uint32_t Mover::holder_of(Key key, Step step) const {
  const std::uint32_t source = course().source_of(key, step);
  const auto given_up = given_up_at_.find(source);
  if (given_up == given_up_at_.end()) return source;
  for (Step after = step; after > given_up->second; --after) {
    if (course().place_of(key, after - 1).under_way) return holder_of(key, after - 1);
  }
  return source;
}

/// Nothing if the row stays where it is at `step`.
std::optional<Way> Mover::way_of(Key key, Step step) const {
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
bool Mover::has_left(std::uint32_t shard) const {
  return !course().widest(step_).has(shard) && !needed_shards().contains(shard);
}

/// Whether it is a shard that is lost, or has left.
bool Mover::is_gone(const Caller& service) const {
  const std::optional<std::uint32_t> shard = shards_.number_of(service);
  return shard && (lost_.contains(*shard) || has_left(*shard));
}

}  // namespace faultline::sharded
