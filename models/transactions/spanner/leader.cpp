// A group: what it answers, and what becomes of a leader's work when another takes over.
#include <algorithm>

#include "models/transactions/spanner/spanner.hpp"
#include "sim/model/background_sleep.hpp"

namespace faultline::spanner {

// ---- reading with locks -------------------------------------------------------------------------

Task<Executed> Spanner::on(EndpointId, Execute execute) {
  if (!in_office()) co_return co_await pass_on(execute);
  const Transaction transaction = execute.transaction;
  if (!execute.continues && !executions_.first(transaction.number)) {
    co_await sleep(rules.timeout);  // the first copy is answered
    co_return Executed();
  }
  const Shared<Statements> statements = execute.statements;
  Executed executed;
  if (!execute.continues) {
    const Bytes size = size_per_write(*statements, execute.size);
    branches_.emplace(transaction, std::make_shared<Branch>(statements, size));
    spawn(give_up_unless_asked(transaction));
  } else if (!find(transaction)) {  // It was wounded, or lost with its leader.
    executed.error = Error::conflict;
    co_return executed;
  }
  find(transaction)->asked = context_.elapsed();
  for (const Key key : own(statements->reads())) {
    const LockMode mode = lock_mode(*statements, key);
    const bool has_lock = co_await locks_.acquire(transaction, key, mode, rules.timeout);
    if (!has_lock || find(transaction) == nullptr) {  // others who were woken may have wounded it
      drop(transaction);
      if (in_office()) executed.error = Error::conflict;
      co_return executed;
    }
  }
  if (rows_ != nullptr) {
    co_await rows_->read(own(statements->reads()));
    if (!find(transaction)) {  // wounded meanwhile
      if (in_office()) executed.error = Error::conflict;
      co_return executed;
    }
  }
  for (const Key key : own(statements->reads())) {
    const Tablet::Version version = tablet_.newest(key);
    executed.values.add(version.value);
    executed.size += version.size;
  }
  executed.leader = self();
  executed.error = Error::none;
  co_return executed;
}

/// Before it has promised anything a group may forget a transaction, and does if nobody comes back.
Task<> Spanner::give_up_unless_asked(Transaction transaction) {
  for (Duration left = 3 * rules.timeout; left > Duration::zero();) {
    co_await background_sleep(context_, left);
    const BranchRef branch = find(transaction);
    if (!branch || branch->bound) co_return;
    left = branch->asked + 3 * rules.timeout - context_.elapsed();
  }
  drop(transaction);
}

Spanner::BranchRef Spanner::find(const Transaction& transaction) const {
  const auto place = branches_.find(transaction);
  return place == branches_.end() ? nullptr : place->second;
}

/// The transaction is over here, or never was.
void Spanner::drop(Transaction transaction) {
  const BranchRef branch = find(transaction);
  if (!branch) return;
  branches_.erase(transaction);
  branch->line.give_up();
  locks_.release(transaction);
  ends_.reached(++ended_);
}

// ---- reading without ----------------------------------------------------------------------------

Task<Snapshot> Spanner::on(EndpointId, Read read) {
  const std::vector<Key> keys = own(read.statements->reads());
  if (!in_office()) {
    if (knows(keys, read.moment)) co_return co_await show(keys, read.moment);
    emit(read_passed_on, keys.front());
    co_return co_await pass_on(read);
  }
  // Whatever has no timestamp yet gets a later one. What has one is to be waited for, if it writes
  // what is read.
  if (!co_await promise(read.moment)) co_return Snapshot();
  if (stands_in_the_way(keys, read.moment)) emit(read_waited, keys.front());
  const Time latest = context_.elapsed() + rules.timeout;
  while (stands_in_the_way(keys, read.moment)) {
    const Duration left = latest - context_.elapsed();
    if (left <= Duration::zero()) co_return Snapshot();
    co_await ends_.until(context_.endpoint(), ended_ + 1, left);
  }
  if (!in_office()) co_return Snapshot();
  Snapshot snapshot = co_await show(keys, read.moment);
  snapshot.leader = self();
  co_return snapshot;
}

bool Spanner::stands_in_the_way(std::span<const Key> keys, Time moment) const {
  return std::any_of(branches_.begin(), branches_.end(), [&](const auto& each) {
    const Branch& branch = *each.second;
    if (branch.stamp > moment) return false;
    const auto written = branch.statements->writes();
    return std::any_of(keys.begin(), keys.end(), [&](Key key) {
      return std::find(written.begin(), written.end(), key) != written.end();
    });
  });
}

/// Whether this replica is safe for the moment: has all that its leader has given an earlier
/// timestamp, and no vote among it of which it has not heard the end.
bool Spanner::knows(std::span<const Key> keys, Time moment) const {
  if (flawed(Flaw::reads_unsafely)) return true;  // the flaw: what it has is good enough
  return moment <= safe() && std::none_of(keys.begin(), keys.end(),
                                          [&](Key key) { return tablet_.undecided(key, moment); });
}

/// What the keys held then: whatever comes meanwhile is later.
Task<Snapshot> Spanner::show(std::vector<Key> keys, Time moment) {
  if (rows_ != nullptr) co_await rows_->read(keys);
  Snapshot snapshot;
  for (const Key key : keys) {
    const auto version = tablet_.read(key, moment);
    if (!version) {
      emit(snapshot_too_old, key);
      snapshot.error = Error::conflict;
      co_return snapshot;
    }
    snapshot.values.add(version->value);
    snapshot.size += version->size;
  }
  snapshot.error = Error::none;
  co_return snapshot;
}

// ---- taking over --------------------------------------------------------------------------------

void Spanner::take_office() { spawn(open(current_term())); }

Task<> Spanner::open(raft::Term term) {
  // The leader before may have died in a commit wait. Nobody is to see before its end what it was
  // for.
  co_await sleep(clock().until_after(log().last_stamp()));
  if (!leads(term)) co_return;
  office_ = term;
  if (flawed(Flaw::forgets_what_was_voted)) co_return;    // the flaw: begins with no locks
  const Tablet::OpenSteps prepared = tablet_.prepared();  // it changes meanwhile
  const Tablet::OpenSteps decided = tablet_.decided();
  for (const auto& [number, step] : prepared) resume(step);
  for (const auto& [number, step] : decided) spawn(announce(step));
}

/// What was prepared comes back with its locks.
void Spanner::resume(const Tablet::Open& prepared) {
  const Transaction transaction = prepared.step->transaction;
  const auto branch = std::make_shared<Branch>();
  branch->statements = prepared.step->statements;
  branch->size = prepared.step->size;
  branch->bound = true;
  branch->stamp = prepared.stamp;
  branches_.emplace(transaction, branch);
  for (const Key key : own(branch->statements->reads())) {
    locks_.take(transaction, key, lock_mode(*branch->statements, key));
  }
  locks_.protect(transaction);
  spawn(see_through(transaction, Duration::zero()));
}

/// The next leader knows what this one has promised, and nothing of the rest.
void Spanner::leave_office() {
  office_ = 0;
  while (!branches_.empty()) drop(branches_.begin()->first);
}

// ---- the state machine --------------------------------------------------------------------------

void Spanner::execute(const raft::RecordRef& record, Time stamp) {
  const auto step = std::static_pointer_cast<const Step>(record);
  for (const Key key : tablet_.apply(step, stamp)) holds(key, tablet_.newest(key).value);
}

void Spanner::restore(const raft::RecordRef& contents) {
  const Tablet before = tablet_;
  tablet_ = static_cast<const Tablet&>(*contents);
  for (const Key key : tablet_.keys()) {
    const Value value = tablet_.newest(key).value;
    if (before.newest(key).value != value) holds(key, value);
  }
}

void Spanner::start() {
  std::vector<Key> keys;  // that this replica held before
  if (log().snapshot() && log().snapshot()->contents) {
    keys = static_cast<const Tablet&>(*log().snapshot()->contents).keys();
  }
  for (raft::Index index = log().first(); index <= log().last(); ++index) {
    const raft::Entry& entry = log().at(index);
    if (entry.kind != raft::Entry::Kind::record) continue;
    for (const Write& write : static_cast<const Step&>(*entry.record).writes) {
      keys.push_back(write.key);
    }
  }
  Raft::start();
  for (const Key key : keys) holds(key, tablet_.newest(key).value);
}

}  // namespace faultline::spanner
