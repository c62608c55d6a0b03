#include "models/replication/leader_follower/transactions.hpp"

#include <algorithm>
#include <chrono>

namespace faultline::leader_follower {
namespace {

using Better = MetricStyle::Better;

constexpr EventKind committed_transaction = counter_metric("commits");
constexpr EventKind aborted_transaction = counter_metric("aborts");
constexpr EventKind deadlock = counter_metric("deadlocks", {.better = Better::less});
constexpr Reason slow_detection{Reason::Role::change,
                                "deadlocked transactions kept their locks for {number} ms",
                                "deadlock_timeout", "x0.05"};
constexpr EventKind late_deadlock = EventKind{"deadlock detected"}.with(slow_detection);
constexpr EventKind lock_wait = samples_of("wait for a row lock", Unit::duration);

bool overlap(const std::vector<Key>& some, const std::vector<Key>& others) {
  return std::ranges::find_first_of(some, others) != some.end();
}

}  // namespace

const Figures& transaction_figures() {
  static const Figures all(
      {&committed_transaction, &aborted_transaction, &deadlock, &late_deadlock, &lock_wait},
      {{"abort_ratio",
        {&aborted_transaction},
        {&aborted_transaction, &committed_transaction},
        MetricStyle{.unit = Unit::fraction, .chart = "Aborted transactions"}},
       {"lock_wait_mean",
        {&lock_wait},
        {&aborted_transaction, &committed_transaction},
        MetricStyle{
            .unit = Unit::duration, .chart = "Wait for row locks", .better = Better::less}}});
  return all;
}

Transactions::Transactions(Context& context, const Parameters& parameters,
                           replication::Executor& executor, const Durable& durable)
    : context_(context),
      parameters_(parameters),
      executor_(executor),
      durable_(durable),
      locks_(context.endpoint(), DeadlockRule::timeout, {}) {}

Value Transactions::newest(Key key) const {
  const Stored* const stored = durable_.disk->table.find(key);
  return stored != nullptr ? stored->value : nil;
}

Transactions::Transaction& Transactions::begin(const Request& request) {
  Transaction& transaction = recent_.emplace_back();
  transaction.begun = ++clock_;
  transaction.deadline = std::min(request.deadline, context_.elapsed() + std::chrono::hours(24));
  transaction.writes = {request.key};
  if (const auto& statements = request.statements()) {
    transaction.reads.assign(statements->reads().begin(), statements->reads().end());
    transaction.writes.assign(statements->writes().begin(), statements->writes().end());
  }
  for (const Key key : transaction.reads) transaction.snapshot.push_back(newest(key));
  return transaction;
}

Task<Error> Transactions::execute(Transaction& transaction) {
  const bool is_read_only = transaction.writes.empty();
  const bool for_update = parameters_.locking == Locking::for_update && !is_read_only;
  const bool reads_lock = for_update || parameters_.locks_reads();
  const Duration think = *parameters_.think;
  for (std::size_t place = 0; place < transaction.reads.size(); ++place) {
    if (is_read_only && place > 0) co_await context_.sleep(think);
    if (reads_lock) {
      const Error error =
          co_await lock(transaction, place, for_update ? LockMode::exclusive : LockMode::shared);
      if (error != Error::none) co_return error;
    }
    const bool sees_newest = reads_lock || parameters_.isolation == Isolation::read_committed;
    transaction.seen.push_back(sees_newest ? newest(transaction.reads[place])
                                           : transaction.snapshot[place]);
    co_await executor_.replica_work(false, 0);
  }
  if (!is_read_only && !transaction.reads.empty()) co_await context_.sleep(think);
  for (std::size_t place = 0; place < transaction.writes.size(); ++place) {
    // The executor has charged the first write.
    if (place > 0) co_await executor_.replica_work(true, 0);
    const Error error = co_await lock(transaction, place, LockMode::exclusive);
    if (error != Error::none) co_return error;
  }
  // A client that has left sends no COMMIT.
  if (!transaction.reads.empty() && context_.elapsed() >= transaction.deadline)
    co_return Error::timeout;
  if (parameters_.isolation == Isolation::serializable && !parameters_.locks_reads() &&
      completes_dangerous_structure(transaction)) {
    context_.emit(aborted_transaction);
    co_return Error::conflict;
  }
  transaction.is_committing = true;
  co_return Error::none;
}

/// Locks the row at `place`, and tests whether the transaction may go on with its newest version.
Task<Error> Transactions::lock(Transaction& transaction, std::size_t place, LockMode mode) {
  const bool has_read = place < transaction.reads.size();
  const Key key = has_read ? transaction.reads[place] : transaction.writes[place];
  const Time asked = context_.elapsed();
  const bool granted = co_await locks_.acquire_unless_deadlocked(
      transaction.begun, key, mode, *parameters_.deadlock_timeout, transaction.deadline);
  if (const Duration waited = context_.elapsed() - asked; waited > Duration::zero())
    context_.emit(lock_wait, static_cast<std::uint64_t>(waited.count()));
  if (!granted && context_.elapsed() >= transaction.deadline) co_return Error::timeout;
  if (!granted) context_.emit(deadlock);
  if (const auto delay = *parameters_.deadlock_timeout / std::chrono::milliseconds(1);
      !granted && delay > 0)
    context_.emit(late_deadlock, static_cast<std::uint64_t>(delay));
  const bool is_outdated =
      has_read && ((parameters_.checks_snapshot() && newest(key) != transaction.snapshot[place]) ||
                   (parameters_.locking == Locking::version && place < transaction.seen.size() &&
                    newest(key) != transaction.seen[place]));
  if (granted && !is_outdated) co_return Error::none;
  context_.emit(aborted_transaction);
  co_return Error::conflict;
}

/// Whether its commit would give two read-write dependencies in a row, the second of which leads to
/// a transaction that has committed.
bool Transactions::completes_dangerous_structure(Transaction& transaction) const {
  bool is_missed = false;
  for (const Transaction& other : recent_) {
    const bool is_concurrent =
        !other.ended || (other.is_committing && other.ended > transaction.begun);
    if (&other == &transaction || !is_concurrent) continue;
    is_missed |= overlap(other.reads, transaction.writes);
    if (!other.is_committing || !overlap(transaction.reads, other.writes)) continue;
    if (other.missed_a_commit) return true;
    transaction.missed_a_commit = true;
  }
  return is_missed && transaction.missed_a_commit;
}

void Transactions::end(Transaction& transaction, bool committed) {
  if (committed && !transaction.reads.empty()) context_.emit(committed_transaction);
  transaction.is_committing = committed;
  transaction.ended = ++clock_;
  locks_.release(transaction.begun);
  const auto oldest =
      std::ranges::find_if(recent_, [](const Transaction& each) { return !each.ended; });
  const std::uint64_t horizon = oldest != recent_.end() ? oldest->begun : clock_ + 1;
  while (!recent_.empty() && recent_.front().ended.value_or(horizon) < horizon) recent_.pop_front();
}

}  // namespace faultline::leader_follower
