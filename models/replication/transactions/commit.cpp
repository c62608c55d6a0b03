// How a transaction ends at a participant: by one entry in the log, by two phases, or by an abort.
#include <algorithm>
#include <chrono>
#include <ranges>

#include "models/replication/transactions/events.hpp"
#include "models/replication/transactions/participant.hpp"
#include "sim/components/rpc/caller.hpp"

namespace faultline::replication {
namespace {

/// A transaction whose router is silent counts as abandoned after this time, as in CockroachDB.
constexpr Duration lock_ttl = std::chrono::seconds(5);

bool reads_any(const std::map<Key, Value>& reads, const WriteSet& rows) {
  return std::ranges::any_of(rows, [&](const auto& row) { return reads.contains(row.first); });
}

}  // namespace

/// A new leader has only the transactions that are prepared.
void Participant::follow_term() {
  const std::uint64_t term = replica_.log_state().term.value_or(term_);
  if (term == term_) return;
  term_ = term;
  records_.term = std::max(records_.term, term);
  doubtful_put_ = 0;
  if (term > 1) oldest_snapshot_ = cluster_.clock + 1;
  const auto earlier = branches_;
  for (const auto& [id, record] : records_.prepared) {
    if (const BranchRef old = find(id)) end(*old, false);
    const auto branch = std::make_shared<Branch>(record);
    branch->term = term;
    add(branch);
    for (const auto& [key, mode] : branch->locks) try_lock(id, key, mode);
    for (const auto& [key, value] : branch->rows) prepared_rows_[key] = branch.get();
  }
  for (const auto& [id, branch] : earlier) end(*branch, false);
}

Participant::BranchRef Participant::find(std::uint64_t transaction) const {
  const auto found = branches_.find(transaction);
  return found != branches_.end() ? found->second : nullptr;
}

void Participant::add(const BranchRef& branch) {
  branches_.emplace(branch->transaction().id, branch);
  if (parameters_.tracks_reads()) recent_.push_back(branch);
  if (branch->has_connection) executor_.add_connections(1);
  context_.spawn(watch(branch));
}

/// Reads that are validated keep a shared lock from now on, so that they are still the newest
/// versions when the other shards have prepared.
bool Participant::may_commit(Branch& branch) {
  const TransactionContext& transaction = branch.transaction();
  if (parameters_.tracks_reads() && completes_dangerous_structure(branch)) return false;
  if (parameters_.validates_reads() && transaction.has_locks) {
    for (const auto& [key, seen] : branch.reads) {
      if (!try_lock(transaction.id, key, LockMode::shared) || replica_.newest(key) != seen)
        return false;
      branch.locks.try_emplace(key, LockMode::shared);
    }
    if (replica_.log_state().committed < doubtful_put_) return false;
  }
  if (branch.latest.pin_rows && transaction.has_locks) {
    branch.pin = branch.latest.pin_rows();
    if (!branch.pin) return false;
  }
  branch.is_committing = true;
  branch.commit_began = now();
  return true;
}

/// Whether its commit would give two read-write dependencies in a row, the second of which leads to
/// a transaction that has committed.
bool Participant::completes_dangerous_structure(Branch& branch) const {
  bool is_missed = false;
  for (const BranchRef& other : recent_) {
    const bool is_concurrent =
        !other->ended || (other->is_committing && other->ended > branch.transaction().snapshot);
    if (other.get() == &branch || !is_concurrent) continue;
    is_missed |= reads_any(other->reads, branch.rows);
    if (!other->is_committing || !reads_any(branch.reads, other->rows)) continue;
    if (other->missed_a_commit) return true;
    branch.missed_a_commit = true;
  }
  return is_missed && branch.missed_a_commit;
}

/// Writes the rows as one log entry. Without a prepare before it, this is the one-phase commit. The
/// locks stay until the entry is committed, or is certain never to be.
Task<Response> Participant::commit(Branch& branch, Request request) {
  TransactionContext& transaction = branch.transaction();
  if (branch.is_prepared) co_await executor_.replica_work(true, 0);
  if (replica_.log_state().term != branch.term) co_return refused(Error::not_leader);
  if (!branch.is_prepared && !may_commit(branch)) co_return refused(Error::conflict);
  Response response;
  // A transaction that may have read a local commit waits until that is replicated.
  if (!branch.rows.empty() ||
      (parameters_.on_conflict == OnConflict::abort && !branch.is_prepared)) {
    request = writing(request, branch.rows, branch.size);
    request.set(&Particulars::query_work, branch.write_work > Duration::zero()
                                              ? std::optional(branch.write_work)
                                              : std::nullopt);
    response = co_await replica_.process(request);
  }
  if (!response.accepted()) {
    if (branch.rows.empty()) co_return refused(Error::unavailable);
    if (response.outcome == Outcome::unknown) branch.undecided_entry = replica_.log_state().last;
    co_return response;
  }
  if (branch.is_prepared) {
    records_.prepared.erase(transaction.id);
    transaction.shards[branch.latest.shard].has_committed = true;
  }
  end(branch, true);
  co_return response;
}

Task<Response> Participant::prepare(Branch& branch, Request request) {
  if (!may_commit(branch)) co_return refused(Error::conflict);
  branch.transaction().shards[branch.latest.shard].prepared_at = ++cluster_.clock;
  for (const auto& [key, value] : branch.rows) prepared_rows_[key] = &branch;
  request.size = branch.size;
  co_await executor_.replica_work(true, 0);
  co_return co_await vote(request, &branch);
}

/// Answers a prepare or an inquiry. Both replicate a record, so that the vote outlives the leader.
/// After a conflict, the transaction can never be prepared here.
Task<Response> Participant::vote(Request request, Branch* preparing) {
  const Statement statement = *request.body().as<Statement>();
  const std::uint64_t id = statement.transaction->id;
  const std::uint64_t term = term_;
  const Response recorded = co_await replica_.process(writing(request, {}, request.size));
  if (!recorded.accepted() || records_.term != term) co_return refused(Error::unavailable);
  if (preparing != nullptr && !preparing->ended) {
    preparing->is_prepared = true;
    records_.prepared.emplace(id, *preparing).first->second.is_busy = false;
  }
  if (records_.prepared.contains(id) ||
      statement.transaction->shards[statement.shard].has_committed)
    co_return succeeded();
  if (const BranchRef branch = find(id)) end(*branch, false);
  co_return refused(Error::conflict);
}

Task<Response> Participant::roll_back(std::uint64_t transaction) {
  if (records_.prepared.contains(transaction)) {
    const Response recorded = co_await replica_.process(writing(Request(), {}, 0));
    if (!recorded.accepted()) co_return recorded;
    records_.prepared.erase(transaction);
  }
  if (const BranchRef branch = find(transaction)) end(*branch, false);
  co_return succeeded();
}

/// Ends an abandoned transaction. Only a router can find out the fate of a prepared one.
Task<> Participant::watch(BranchRef branch) {
  const World& world = context_.endpoint().world();
  const auto is_in_reach = [&](EndpointId router) {
    return world.endpoint(router).up() && !world.endpoint(router).paused() &&
           world.connected(router, context_.self());
  };
  for (Time heard = now();;) {
    co_await context_.sleep(std::chrono::milliseconds(100));
    if (branch->ended) co_return;
    if (branch->is_busy) continue;
    const Replica::LogState log = replica_.log_state();
    Statement latest = branch->latest;
    if (log.term != branch->term) break;
    if (branch->is_prepared) {
      if (!records_.prepared.contains(latest.transaction->id)) end(*branch, false);
      const auto router = std::ranges::find_if(latest.routers, is_in_reach);
      if (branch->ended || router == latest.routers.end() ||
          now() - std::max(heard, branch->commit_began) < lock_ttl)
        continue;
      heard = now();
      latest.kind = Statement::Kind::recover;
      co_await call<Node>(context_.endpoint(), *router, with_statement(Request(), latest),
                          Duration::zero());
    } else if (branch->undecided_entry > 0) {
      if (log.committed >= branch->undecided_entry) end(*branch, true);
    } else if (latest.router == no_endpoint || is_in_reach(latest.router)) {
      heard = now();
      if (latest.transaction->connection.expired()) end(*branch, false);
    } else if (now() - heard >= lock_ttl) {
      break;
    }
  }
  end(*branch, false);
}

/// The rows of a commit must be in the table by now.
void Participant::end(Branch& branch, bool committed) {
  if (branch.ended) return;
  const TransactionContext& transaction = branch.transaction();
  const BranchRef kept = branches_.extract(transaction.id).mapped();
  // One shard counts the commit for all.
  if (committed &&
      (transaction.shards.empty() || transaction.shards.begin()->first == branch.latest.shard))
    context_.emit(committed_transaction);
  branch.is_committing = committed;
  branch.ended = ++cluster_.clock;
  branch.pin.reset();
  if (branch.has_connection) executor_.add_connections(-1);
  const auto running = std::ranges::find_if(recent_, [](const auto& each) { return !each->ended; });
  const LogicalTime horizon = running != recent_.end()
                                  ? (*running)->transaction().snapshot.value_or(0)
                                  : cluster_.clock + 1;
  while (!recent_.empty() && recent_.front()->ended.value_or(horizon) < horizon)
    recent_.pop_front();
  if (std::erase_if(prepared_rows_, [&](const auto& row) { return row.second == &branch; }) > 0)
    outcomes_.reached(++outcome_count_);
  unlock(transaction.id, committed ? branch.locked_at : never, branch.commit_began);
}

}  // namespace faultline::replication
