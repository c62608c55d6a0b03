// Many rows at once, when keys move from one store to another (sim/model/bundle.hpp). Each row that
// clients have written is an entry of the log, as with PostgreSQL's COPY, but all of them travel
// together. Of those that nobody has written one entry only knows how many there are.
#include <algorithm>

#include "models/replication/leader_follower/leader_follower.hpp"

namespace faultline::leader_follower {

namespace {
/// Of a bundle, by a link that others use, too.
constexpr Duration longest_transfer = std::chrono::seconds(5);
}  // namespace

Task<Bundle> LeaderFollower::hand_out(FetchRows wanted) {
  co_await compute(parameters_.work);
  if (!leading()) co_return Bundle();
  if (parameters_.fenced() && !may_answer_at_once() && !co_await sure_to_lead(parameters_.timeout))
    co_return Bundle();
  const Bundle bundle = bundle_of(wanted, [this](Key key) { return disk().table.find(key); });
  if (const Index shown = disk().table.applied(); parameters_.read_uncommitted && commit_ < shown) {
    const bool stays = co_await commits_.until(context_.endpoint(), shown, call_timeout());
    if (!stays) co_return Bundle();
  }
  if (storage_ && bundle.rows->count() > 0) {
    co_await storage_->read(bundle.rows->begin, bundle.rows->count());
  }
  co_return bundle;
}

Task<Outcome> LeaderFollower::take_in(Bundle bundle, Duration patience) {
  const Time over = context_.elapsed() + patience;
  co_await compute(parameters_.work);
  if (parameters_.fenced() && !may_answer_at_once() && !co_await sure_to_lead(parameters_.timeout))
    co_return Outcome::failed;
  if (!leading() || context_.elapsed() >= over) co_return Outcome::failed;
  const Index index = append(*bundle.rows);
  if (commit_ >= index) co_return Outcome::ok;
  const bool done = co_await commits_.until(context_.endpoint(), index, over - context_.elapsed());
  co_return done ? Outcome::ok : Outcome::unknown;
}

/// As many entries, sent together. Returns the last one's index.
Index LeaderFollower::append(const Rows& rows) {
  // A row may come back with the value that it had: so it is written in a session that no bundle
  // had before.
  constexpr std::uint32_t of_bundles = 0x80000000U;
  const Index first = log().last() + 1;
  Entry entry;
  entry.term = term();
  entry.session = of_bundles | static_cast<std::uint32_t>(first);
  for (const Rows::Row& row : rows.written) {
    entry.key = row.key;
    entry.value = row.value;
    entry.size = row.size;
    entry.stamp = replay_.next_stamp();
    disk().log.append(entry);
  }
  if (rows.unwritten > 0) {
    Entry others;
    others.term = term();
    others.key = rows.begin;
    others.size = rows.size;
    for (const Rows::Row& row : rows.written) others.size -= row.size;
    others.unwritten = static_cast<std::uint32_t>(rows.unwritten);
    disk().log.append(others);
  }
  const Index last = log().last();
  for (Follower& follower : followers_) {
    if (follower.match >= follower.bundle) wait_for_bundle(follower);
    follower.bundle = last;
  }
  ship(last);
  writer_->persist();
  trim_log();
  return last;
}

/// Rows are on their way to a follower: nothing is sent again before they may be there.
void LeaderFollower::wait_for_bundle(Follower& follower) {
  follower.patient_until = now() + longest_transfer;
}

/// Whether a follower that misses entries has only to wait for them: as long as it advances.
bool LeaderFollower::lacks_bundle(Follower& follower) {
  if (follower.match >= follower.bundle) return false;
  if (follower.match > follower.advanced) wait_for_bundle(follower);
  follower.advanced = follower.match;
  return now() < follower.patient_until;
}

}  // namespace faultline::leader_follower
