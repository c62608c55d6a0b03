// The shard: locks, votes, and what was decided.
#include <algorithm>

#include "models/transactions/atomic_commit/atomic_commit.hpp"

namespace faultline::atomic_commit {

Task<Executed> AtomicCommit::on(EndpointId, Execute execute) {
  const Transaction transaction = execute.transaction;
  // A restart forgets whom it has heard, but not whom it has promised something.
  if (!executions_.first(transaction.number) || find(transaction)) {
    co_await sleep(parameters_.timeout);  // the first copy is answered
    co_return Executed();
  }
  const Shared<Statements> statements = execute.statements;
  const auto branch =
      std::make_shared<Branch>(statements, size_per_write(*statements, execute.size));
  branches_.emplace(transaction, branch);
  spawn(give_up_unless_asked(transaction));

  if (!optimistic() && !flawed(Flaw::reads_without_locks)) {
    if (!co_await lock_all(transaction, statements)) {
      drop(transaction);
      co_return Executed();
    }
  }
  if (!own(statements->writes()).empty() && random().chance(parameters_.refusals)) {
    drop(transaction);
    co_return Executed();
  }
  if (rows_ != nullptr) {
    co_await rows_->read(own(statements->reads()));
    if (!find(transaction)) co_return Executed();  // wounded meanwhile
  }
  Executed executed;
  executed.done = true;
  for (const Key key : own(statements->reads())) {
    const Record* record = durable_.records.find(key);
    branch->seen.push_back(record == nullptr ? nil : record->value);
    executed.values.add(branch->seen.back());
    executed.size += record == nullptr ? 0 : record->size;
  }
  if (parameters_.isolation == Isolation::read_committed && !optimistic()) {
    for (const Key key : own(statements->reads())) {
      if (lock_mode(*statements, key) == LockMode::exclusive) continue;
      locks_.release(transaction, key);
    }
  }
  co_return executed;
}

/// Shared locks on what it reads, exclusive ones on what it will write.
Task<bool> AtomicCommit::lock_all(Transaction transaction, Shared<Statements> statements) {
  for (const Key key : own(statements->reads())) {
    const LockMode mode = lock_mode(*statements, key);
    if (!co_await locks_.acquire(transaction, key, mode, parameters_.timeout)) co_return false;
    if (!find(transaction)) co_return false;  // others who were woken may have wounded it
  }
  co_return true;
}

/// To wherever whoever stands in the way may wait itself. Who has voted waits for nobody.
void AtomicCommit::send(const Probe& probe) {
  const BranchRef branch = find(probe.next);
  if (!branch || branch->voted) return;
  for (const EndpointId shard : shards_.owners_of(branch->statements->reads())) tell(shard, probe);
}

void AtomicCommit::on(EndpointId, Probe probe) {
  if (flawed(Flaw::drops_probes)) return;
  if (const auto circle = locks_.follow(probe)) tell(circle->place, GiveUp{circle->youngest});
}

void AtomicCommit::on(EndpointId, GiveUp give_up) {
  if (!locks_.waits(give_up.transaction)) return;  // somebody else has broken the circle
  emit(deadlock_broken, give_up.transaction.age);
  drop(give_up.transaction);
}

Task<Vote> AtomicCommit::on(EndpointId, Prepare prepare) {
  const Transaction transaction = prepare.transaction;
  if (!votes_.first(transaction.number)) {
    co_await sleep(parameters_.timeout);  // the first copy is answered
    co_return Vote{false};
  }
  const BranchRef branch = find(transaction);
  if (!branch) co_return Vote{false};       // wounded, or lost in a crash
  if (branch->voted) co_return Vote{true};  // before a restart
  if (optimistic() && !validate(transaction, *branch)) {
    drop(transaction);
    co_return Vote{false};
  }
  branch->voted = true;
  locks_.protect(transaction);
  if (prepare.alone) {
    co_await commit(transaction, true);
    co_return Vote{true};
  }
  const std::size_t writes = own(branch->statements->writes()).size();
  if (!is_bound(*branch->statements, self())) {
    drop(transaction);
    co_return Vote{true};
  }
  if (flawed(Flaw::releases_before_deciding)) locks_.release(transaction);
  durable_.promises.put(transaction.number, Promise(transaction, branch->statements, branch->size));
  co_await persist(64 + writes * branch->size);
  if (by_majority()) register_vote(transaction, *branch->statements);
  spawn(see_through(transaction));
  co_return Vote{true};
}

/// Whether a shard that has voted needs to know the decision. One that was only read from does not,
/// if all locks were held when it was asked. Optimistic transactions have theirs only from the vote
/// on, and need them until all have voted, unless nobody writes.
/// And where a majority keeps the votes, it has to have all of them.
bool AtomicCommit::is_bound(const Statements& statements, EndpointId shard) const {
  const bool all = (optimistic() || by_majority()) && !statements.writes().empty();
  const auto keys = all ? statements.reads() : statements.writes();
  return std::any_of(keys.begin(), keys.end(),
                     [&](Key key) { return shards_.owner_of(key) == shard; });
}

std::vector<EndpointId> AtomicCommit::bound_by(const Statements& statements) const {
  std::vector<EndpointId> shards = shards_.owners_of(statements.reads());
  std::erase_if(shards, [&](EndpointId shard) { return !is_bound(statements, shard); });
  return shards;
}

/// Whether all is as it was read, and nobody is about to change it. Then the locks are taken that
/// others have held from the start.
bool AtomicCommit::validate(const Transaction& transaction, const Branch& branch) {
  const Statements& statements = *branch.statements;
  const std::vector<Key> keys = own(statements.reads());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const bool unchanged = value_of(keys[i]) == branch.seen[i];
    if (!unchanged && !flawed(Flaw::reads_without_locks)) return false;
    if (locks_.excluded(transaction, keys[i], lock_mode(statements, keys[i]))) return false;
  }
  for (const Key key : keys) locks_.take(transaction, key, lock_mode(statements, key));
  return true;
}

Task<Noted> AtomicCommit::on(EndpointId, PreCommit pre_commit) {
  const std::uint64_t number = pre_commit.transaction.number;
  if (const Promise* promise = durable_.promises.find(number)) {
    Promise more = *promise;
    more.pre_committed = true;
    durable_.promises.put(number, more);
    co_await persist(64);
  }
  co_return Noted{};
}

Task<Noted> AtomicCommit::on(EndpointId, Decide decide) {
  if (decide.commit) {
    co_await commit(decide.transaction);
  } else if (find(decide.transaction)) {
    note_outcome(decide.transaction, false);
    drop(decide.transaction);
  } else {
    // It may have overtaken the order to execute, whose locks nobody would release.
    executions_.first(decide.transaction.number);
  }
  co_return Noted{};
}

/// Writes what was promised. Locks can go before it is on disk: after a power loss the promise is
/// back with them, and the coordinator keeps the decision until this returns. A shard that is alone
/// has promised nothing, and nobody else would know: there they stay until nothing can be lost.
Task<> AtomicCommit::commit(Transaction transaction, bool alone) {
  Bytes size = 64;
  if (const BranchRef branch = find(transaction)) {
    const Statements& statements = *branch->statements;
    for (std::size_t i = 0; i < statements.writes().size(); ++i) {
      const Key key = statements.writes()[i];
      if (shards_.owner_of(key) != self()) continue;
      durable_.records.put(key, {statements.value(i), branch->size});
      holds(key, statements.value(i));
      size += branch->size;
    }
    note_outcome(transaction, true);
    if (!alone) drop(transaction);
  }
  co_await persist(size);
  if (rows_ != nullptr) co_await rows_->taken_in();
  if (alone) drop(transaction);
}

/// The transaction is over here, or never was.
void AtomicCommit::drop(Transaction transaction) {
  const BranchRef branch = find(transaction);
  if (!branch) return;
  if (branch->in_doubt_since) {
    const Duration doubt = context_.elapsed() - *branch->in_doubt_since;
    emit(transaction_doubted, static_cast<std::uint64_t>(doubt.count()));
  }
  branches_.erase(transaction);
  durable_.promises.erase(transaction.number);
  locks_.release(transaction);
}

void AtomicCommit::note_outcome(const Transaction& transaction, bool committed) {
  if (!three_phases()) return;
  durable_.outcomes.append({transaction.number, committed});
  if (durable_.outcomes.last() > Durable::most_outcomes) {
    durable_.outcomes.forget(durable_.outcomes.last() - Durable::most_outcomes);
  }
}

AtomicCommit::BranchRef AtomicCommit::find(const Transaction& transaction) const {
  const auto place = branches_.find(transaction);
  return place == branches_.end() ? nullptr : place->second;
}

Value AtomicCommit::value_of(Key key) const {
  const Record* record = durable_.records.find(key);
  return record == nullptr ? nil : record->value;
}

}  // namespace faultline::atomic_commit
