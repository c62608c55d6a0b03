#include "models/replication/transactions/participant.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

#include "models/replication/transactions/events.hpp"
#include "sim/components/storage/conditional_write.hpp"

namespace faultline::replication {
namespace {

/// A request may have no deadline, but the timer of its wait needs one.
Time bounded(Time deadline, Time now) { return std::min(deadline, now + std::chrono::hours(24)); }

}  // namespace

Participant::Participant(Context& context, const TransactionParameters& parameters,
                         Executor& executor, Replica& replica)
    : context_(context),
      parameters_(parameters),
      executor_(executor),
      replica_(replica),
      cluster_(context.endpoint().world().shared_state<Cluster>("transaction cluster")),
      records_(context.endpoint().world().shared_state<std::map<EndpointId, Records>>(
          "transaction records")[context.nodes().front()]),
      locks_(context.endpoint(), DeadlockRule::timeout, {}),
      oldest_snapshot_(context.elapsed() > Time{} ? cluster_.clock : 0) {}

Task<Response> Participant::serve(Request request) {
  follow_term();
  const auto run = [this](Task<Response> (Participant::*protocol)(Request), Request&& admitted) {
    return executor_.run(*this, protocol, std::move(admitted), Executor::Work::elsewhere);
  };
  if (statement_in(request) != nullptr)
    return run(&Participant::execute_remote, as_access(request));
  if (request.statements()) return run(&Participant::run_procedure, std::move(request));
  if (!request.reads()) {
    return run(parameters_.aborts_plain_puts() ? &Participant::write_in_transaction
                                               : &Participant::write_alone,
               std::move(request));
  }
  if (prepared_rows_.contains(request.key)) return read_after_outcome(std::move(request));
  return executor_.run(replica_, &Replica::process, std::move(request));
}

// ---- requests that are whole transactions -------------------------------------------------------

Task<Response> Participant::run_procedure(Request request) {
  return send_statements(context_.endpoint(), std::move(request), [this](Request statement) {
    return execute(as_access(std::move(statement)));
  });
}

Task<Response> Participant::read_after_outcome(Request request) {
  if (!co_await await_outcome(request.key, request.deadline)) co_return refused(Error::unavailable);
  co_return co_await executor_.run(replica_, &Replica::process, request);
}

/// A put that no level aborts needs only its row's lock. The replica tests its condition, if it has
/// one. A distributed store cancels a statement whose client has left, and a single server does
/// not.
Task<Response> Participant::write_alone(Request request) {
  co_await executor_.compute(request);
  const std::uint64_t owner = ~++plain_puts_;  // No transaction has such a number.
  const Time deadline = bounded(parameters_.commit_protocol ? request.deadline : never, now());
  const bool is_free =
      !locks_.holder_of(request.key) && uncontended_.try_emplace(request.key, owner).second;
  if (!is_free && !try_lock(owner, request.key, LockMode::exclusive) &&
      !co_await locks_.await_turn(owner, deadline)) {
    locks_.release(owner);
    co_return undecided(Error::timeout);
  }
  const Time locked_at = now();
  const Duration delay = request.particulars().query_delay;
  if (delay > Duration::zero()) co_await context_.sleep(delay);
  const Time commit_began = now();
  Response response = co_await replica_.process(request);
  if (response.outcome == Outcome::unknown) doubtful_put_ = replica_.log_state().last;
  if (const auto put = uncontended_.find(request.key);
      put != uncontended_.end() && put->second == owner) {
    uncontended_.erase(request.key);
  } else {
    unlock(owner, locked_at, commit_began);
  }
  co_return response;
}

Task<Response> Participant::write_in_transaction(Request request) {
  using enum Statement::Kind;
  ClientTransaction transaction(context_.endpoint().world());
  const Response row = co_await execute(as_access(transaction.statement(request, write)));
  if (!row.accepted()) co_return replica_.refusal(request, row.error);
  const bool is_written = row.body.as<NotWritten>() == nullptr;
  const Response last =
      co_await execute(transaction.statement(request, is_written ? commit : rollback));
  if (last.outcome == Outcome::failed) co_return replica_.refusal(request, last.error);
  co_return is_written ? last : row;
}

// ---- statements ---------------------------------------------------------------------------------

Task<Response> Participant::execute(Request request, bool has_connection) {
  using Kind = Statement::Kind;
  const Statement statement = *request.body().as<Statement>();
  TransactionContext& transaction = *statement.transaction;
  if (statement.kind == Kind::rollback) co_return co_await roll_back(transaction.id);
  if (statement.kind == Kind::inquire) co_return co_await vote(request, nullptr);
  if (statement.begins) {
    if (!co_await replica_.has_all_commits(request))
      co_return refused(replica_.log_state().term ? Error::unavailable : Error::not_leader);
    follow_term();
    transaction.think = parameters_.think.value_or(Duration::zero());
    if (!find(transaction.id)) add(std::make_shared<Branch>(statement, term_, has_connection));
  }
  const auto shard = transaction.shards.find(statement.shard);
  if (shard != transaction.shards.end() && shard->second.has_committed) co_return succeeded();
  const BranchRef branch = find(transaction.id);
  if (!branch) co_return refused(Error::conflict);
  if (std::exchange(branch->is_busy, true)) co_return undecided(Error::indeterminate);
  branch->latest = statement;
  Task<Response> step = statement.kind == Kind::read      ? read(*branch, request)
                        : statement.kind == Kind::write   ? write(*branch, request)
                        : statement.kind == Kind::prepare ? prepare(*branch, request)
                                                          : commit(*branch, request);
  Response response = co_await std::move(step);
  branch->is_busy = false;
  if (statement.accesses_row() && branch->ended) co_return refused(Error::conflict);
  if (response.error == Error::conflict) context_.emit(aborted_transaction);
  if (response.outcome == Outcome::failed && !branch->is_prepared) end(*branch, false);
  co_return response;
}

Task<Response> Participant::read(Branch& branch, Request request) {
  TransactionContext& transaction = branch.transaction();
  const Key key = request.key;
  const bool for_update = parameters_.locking == Locking::for_update && !transaction.is_read_only;
  const bool locks = for_update || parameters_.locks_reads();
  Error error = Error::none;
  if (locks) {
    error = co_await lock(branch, key, for_update ? LockMode::exclusive : LockMode::shared,
                          request.deadline);
  } else if (parameters_.validates_reads() && !transaction.snapshot) {
    // A first read waits for the row's writer, as it does for a write intent of CockroachDB.
    error = co_await acquire(branch, key, LockMode::shared, request.deadline);
    take_snapshot(transaction);
    locks_.release(transaction.id);
  }
  if (error != Error::none) co_return refused(error);
  take_snapshot(transaction);
  co_await executor_.work(request);
  request.set_body({});
  Response row = co_await replica_.process(request);
  if (!row.accepted()) co_return refused(row.error);
  if (!co_await await_outcome(key, request.deadline)) co_return refused(Error::timeout);
  if (transaction.snapshot.value_or(oldest_snapshot_) < oldest_snapshot_)
    co_return refused(Error::conflict);
  const Value* const old = locks ? nullptr : old_version(transaction, key);
  Value value = old != nullptr ? *old : replica_.newest(key);
  const auto own = std::ranges::find(branch.rows, key, &WriteSet::value_type::first);
  if (own == branch.rows.end()) {
    branch.reads.emplace(key, value);
  } else {
    value = own->second;
    row.size = branch.size / branch.rows.size();
  }
  row.values = found(value, 0).values;
  co_return row;
}

Task<Response> Participant::write(Branch& branch, Request request) {
  const Key key = request.key;
  const Error error = co_await lock(branch, key, LockMode::exclusive, request.deadline);
  if (error != Error::none) co_return refused(error);
  co_await executor_.work(request);
  if (branch.ended) co_return refused(Error::conflict);
  const Value value = branch.latest.value;
  const auto own = std::ranges::find(branch.rows, key, &WriteSet::value_type::first);
  const Value current = own != branch.rows.end() ? own->second : replica_.newest(key);
  const auto* const test = branch.latest.condition.as<WriteCondition>();
  if (test != nullptr && !test->admits(current, value)) co_return not_written(current);
  branch.write_work += request.particulars().query_work.value_or(Duration::zero());
  if (own != branch.rows.end()) {
    own->second = value;
  } else {
    branch.rows.emplace_back(key, value);
    branch.size += request.size;
  }
  co_return replaced(current);
}

// ---- row locks ----------------------------------------------------------------------------------

bool Participant::try_lock(std::uint64_t owner, Key key, LockMode mode) {
  if (const auto put = uncontended_.find(key); put != uncontended_.end()) {
    locks_.take(put->second, key, LockMode::exclusive);
    uncontended_.erase(key);
  }
  return locks_.try_acquire(owner, key, mode);
}

Task<Error> Participant::acquire(Branch& branch, Key key, LockMode mode, Time deadline) {
  const std::uint64_t id = branch.transaction().id;
  if (try_lock(id, key, mode)) co_return Error::none;
  if (parameters_.on_conflict == OnConflict::abort) co_return Error::conflict;
  const Time asked = now();
  const Duration patience = parameters_.deadlock_delay();
  const auto here = std::make_shared<const Locks*>(&locks_);
  cluster_.waiting[id] = here;
  const bool is_granted = co_await locks_.await_turn(id, bounded(deadline, asked), patience,
                                                     [this, id] { return is_deadlocked(id); });
  cluster_.waiting.erase(id);
  context_.emit(lock_wait, static_cast<std::uint64_t>((now() - asked).count()));
  if (branch.ended) co_return Error::conflict;
  if (is_granted) co_return Error::none;
  if (now() >= deadline) co_return Error::timeout;
  context_.emit(deadlock);
  if (const auto delay = patience / std::chrono::milliseconds(1); delay > 0)
    context_.emit(late_deadlock, static_cast<std::uint64_t>(delay));
  co_return Error::conflict;
}

/// Locks the row, and tests whether the transaction may go on with its newest version.
Task<Error> Participant::lock(Branch& branch, Key key, LockMode mode, Time deadline) {
  TransactionContext& transaction = branch.transaction();
  // A store that validates reads repeats a first statement that had to wait.
  if (!parameters_.validates_reads()) take_snapshot(transaction);
  if (const Error error = co_await acquire(branch, key, mode, deadline); error != Error::none)
    co_return error;
  take_snapshot(transaction);
  transaction.has_locks = true;
  branch.locks[key] = std::max(branch.locks[key], mode);
  branch.locked_at = std::min(branch.locked_at, now());
  while (replica_.log_state().committed < doubtful_put_ && !branch.ended) {
    if (now() >= deadline || !replica_.log_state().term) co_return Error::timeout;
    co_await context_.sleep(std::chrono::milliseconds(10));
  }
  const bool checks =
      branch.reads.empty() ? parameters_.aborts_blind_writes() : parameters_.checks_snapshot();
  const bool compares = parameters_.locking == Locking::version || parameters_.validates_reads();
  const auto seen = branch.reads.find(key);
  const bool is_outdated =
      (checks &&
       (old_version(transaction, key) != nullptr || transaction.snapshot < oldest_snapshot_)) ||
      (compares && seen != branch.reads.end() && seen->second != replica_.newest(key));
  co_return is_outdated ? Error::conflict : Error::none;
}

/// Whether the transaction waits for itself, at this shard or by way of others.
bool Participant::is_deadlocked(std::uint64_t transaction) const {
  std::vector<std::uint64_t> reached{transaction};
  for (std::size_t next = 0; next < reached.size(); ++next) {
    const auto waits = cluster_.waiting.find(reached[next]);
    const auto locks = waits != cluster_.waiting.end() ? waits->second.lock() : nullptr;
    if (!locks) continue;
    for (const std::uint64_t holder : (*locks)->holders_before(reached[next])) {
      if (holder == transaction) return true;
      if (!std::ranges::contains(reached, holder)) reached.push_back(holder);
    }
  }
  return false;
}

void Participant::committed_locally(Key key) {
  if (prepared_rows_.contains(key) || uncontended_.erase(key) > 0) return;
  if (const auto holder = locks_.holder_of(key)) locks_.release(*holder);
}

void Participant::unlock(std::uint64_t owner, Time locked_at, Time commit_began) {
  if (!locks_.release(owner) || locked_at == never) return;
  context_.emit(contended_lock, 1);
  context_.emit(lock_hold, static_cast<std::uint64_t>((now() - locked_at).count()));
  context_.emit(lock_commit,
                static_cast<std::uint64_t>((now() - std::min(commit_began, now())).count()));
}

// ---- snapshots ----------------------------------------------------------------------------------

/// A read waits for a prepared transaction, whose client may have its answer already.
Task<bool> Participant::await_outcome(Key key, Time deadline) {
  while (prepared_rows_.contains(key)) {
    if (now() >= deadline) co_return false;
    const ResourceWait waiting = Resource(context_.endpoint(), resources::locks).wait();
    co_await outcomes_.until(context_.endpoint(), outcome_count_ + 1,
                             bounded(deadline, now()) - now());
  }
  co_return true;
}

void Participant::take_snapshot(TransactionContext& transaction) {
  if (transaction.snapshot || parameters_.isolation == Isolation::read_committed) return;
  transaction.snapshot = ++cluster_.clock;
  cluster_.forget_closed_snapshots();
  cluster_.snapshots.emplace_back(cluster_.clock, transaction.connection);
}

const Value* Participant::old_version(const TransactionContext& transaction, Key key) const {
  if (!transaction.snapshot) return nullptr;
  const auto next = versions_.upper_bound({key, *transaction.snapshot});
  return next != versions_.end() && next->first.first == key ? &next->second : nullptr;
}

/// A transaction across shards commits at the time of its last prepare. Any other commits now.
void Participant::replacing(Key key) {
  cluster_.forget_closed_snapshots();
  const auto& snapshots = cluster_.snapshots;
  while (!version_order_.empty() &&
         (snapshots.empty() || version_order_.front().second < snapshots.front().first)) {
    versions_.erase(version_order_.front());
    version_order_.pop_front();
  }
  if (snapshots.empty()) return;
  LogicalTime committed = ++cluster_.clock;
  if (const auto row = prepared_rows_.find(key); row != prepared_rows_.end()) {
    committed = 0;
    for (const auto& [number, shard] : row->second->transaction().shards)
      committed = std::max(committed, shard.prepared_at);
  }
  versions_.emplace(version_order_.emplace_back(key, committed), replica_.newest(key));
}

}  // namespace faultline::replication
