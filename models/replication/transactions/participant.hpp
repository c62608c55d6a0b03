// Transactions at one leader, over any replicated log: snapshots, row locks, and the commit.
// parameters.hpp explains the isolation levels. A transaction across shards has a participant in
// each, and its coordinator is in models/partitioning/sharded/transactions.cpp.
//
// A write locks its row, and stays in the transaction until the commit puts all rows into the log
// as one entry. A put outside a transaction takes the same lock.
//
// Locks and old versions are in the leader's memory, so a failover aborts the transactions that
// needed them. A prepared transaction has a record in the log, and the next leader locks its rows
// again.
//
// participant.cpp has the statements, and commit.cpp the end of a transaction.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "models/replication/executor.hpp"
#include "models/replication/transactions/parameters.hpp"
#include "sim/components/transactions/lock_manager.hpp"
#include "sim/components/transactions/messages.hpp"
#include "sim/core/flat_map.hpp"

namespace faultline::replication {

class Participant {
 public:
  /// What a participant needs of the replica that it runs in.
  class Replica {
   public:
    struct LogState {
      std::optional<std::uint64_t> term;  ///< The replica leads in this term.
      std::uint64_t last = 0;
      std::uint64_t committed = 0;
    };
    /// Runs a get, a put or a WriteSet as the leader. It takes no CPU time.
    virtual Task<Response> process(Request request) = 0;
    /// Whether the table has all that earlier leaders have committed. It may wait for that.
    virtual Task<bool> has_all_commits(Request request) = 0;
    virtual Value newest(Key key) const = 0;
    virtual LogState log_state() const = 0;
    /// Returns a definite failure, unless an earlier attempt at the write may be in a log.
    virtual Response refusal(const Request& request, Error error) const = 0;

   protected:
    ~Replica() = default;
  };

  /// All arguments must outlive the object.
  Participant(Context& context, const TransactionParameters& parameters, Executor& executor,
              Replica& replica);

  /// Answers any request as the leader.
  Task<Response> serve(Request request);
  /// The leader is about to change what newest() returns, by an entry of its own term.
  void replacing(Key key);
  /// The writer of this row needs its locks no more, although its entry is not replicated yet.
  void committed_locally(Key key);

 private:
  using Locks = LockManager<std::uint64_t>;

  /// The part of a transaction at this leader.
  struct Branch {
    Statement latest;  ///< It names the transaction and its router.
    std::uint64_t term = 0;
    bool has_connection = false;  ///< Its statements come from another node, by one connection.
    std::map<Key, LockMode> locks{};
    std::map<Key, Value> reads{};
    WriteSet rows{};
    Bytes size = 0;
    Duration write_work{0};  ///< Its statements have stated this CPU time, which replicas repeat.
    Time locked_at = never;
    Time commit_began = never;
    std::shared_ptr<const void> pin{};
    std::uint64_t undecided_entry = 0;  ///< Its commit is decided once the log is up to here.
    std::optional<LogicalTime> ended{};
    bool is_busy = false;  ///< One of its statements is running.
    bool is_committing = false;
    bool is_prepared = false;
    bool missed_a_commit = false;  ///< It read a row that an earlier commit had replaced.

    TransactionContext& transaction() const { return *latest.transaction; }
  };
  using BranchRef = std::shared_ptr<Branch>;

  /// What the records in the group's log say. The simulation keeps one copy for all replicas, and
  /// changes it only after a record has been committed.
  struct Records {
    std::uint64_t term = 0;
    std::map<std::uint64_t, Branch> prepared;
  };
  /// It stands for the clocks, the garbage collection and the deadlock detector of a cluster.
  struct Cluster {
    LogicalTime clock = 0;
    /// The snapshots in their order, each with the connection that keeps it alive.
    std::deque<std::pair<LogicalTime, std::weak_ptr<const void>>> snapshots;
    std::map<std::uint64_t, std::weak_ptr<const Locks*>> waiting;  ///< Each waits at these locks.

    void forget_closed_snapshots() {
      while (!snapshots.empty() && snapshots.front().second.expired()) snapshots.pop_front();
    }
  };

  // Statements (participant.cpp).
  Task<Response> run_procedure(Request request);
  Task<Response> read_after_outcome(Request request);
  Task<Response> write_alone(Request request);
  Task<Response> write_in_transaction(Request request);
  Task<Response> execute_remote(Request request) { return execute(std::move(request), true); }
  Task<Response> execute(Request request, bool has_connection = false);
  Task<Response> read(Branch& branch, Request request);
  Task<Response> write(Branch& branch, Request request);
  bool try_lock(std::uint64_t owner, Key key, LockMode mode);
  Task<Error> acquire(Branch& branch, Key key, LockMode mode, Time deadline);
  Task<Error> lock(Branch& branch, Key key, LockMode mode, Time deadline);
  bool is_deadlocked(std::uint64_t transaction) const;
  Task<bool> await_outcome(Key key, Time deadline);
  void take_snapshot(TransactionContext& transaction);
  /// Null if the row has not changed since the transaction's snapshot, or if it has none.
  const Value* old_version(const TransactionContext& transaction, Key key) const;
  void unlock(std::uint64_t owner, Time locked_at, Time commit_began);

  // The end of a transaction (commit.cpp).
  void follow_term();
  BranchRef find(std::uint64_t transaction) const;
  void add(const BranchRef& branch);
  bool may_commit(Branch& branch);
  bool completes_dangerous_structure(Branch& branch) const;
  Task<Response> commit(Branch& branch, Request request);
  Task<Response> prepare(Branch& branch, Request request);
  Task<Response> vote(Request request, Branch* preparing);
  Task<Response> roll_back(std::uint64_t transaction);
  Task<> watch(BranchRef branch);
  void end(Branch& branch, bool committed);

  Time now() const { return context_.elapsed(); }

  Context& context_;
  const TransactionParameters& parameters_;
  Executor& executor_;
  Replica& replica_;
  Cluster& cluster_;
  Records& records_;
  Locks locks_;
  /// The locks of plain puts, by row. One moves into `locks_` only when another owner asks for it.
  FlatMap<Key, std::uint64_t> uncontended_;
  std::uint64_t term_ = 0;
  std::uint64_t plain_puts_ = 0;
  std::uint64_t doubtful_put_ = 0;  ///< The log has puts up to here that have given up their locks.
  std::map<std::uint64_t, BranchRef> branches_;
  std::deque<BranchRef> recent_;  ///< With tracks_reads(), one stays while an overlapping one runs.

  /// What each row held before the commit with that timestamp.
  std::map<std::pair<Key, LogicalTime>, Value> versions_;
  std::deque<std::pair<Key, LogicalTime>> version_order_;
  LogicalTime oldest_snapshot_ = 0;  ///< The versions of an older one were at an earlier leader.

  std::map<Key, const Branch*> prepared_rows_;
  WaitingLine<std::uint64_t> outcomes_;  ///< Reads wait here for a prepared transaction.
  std::uint64_t outcome_count_ = 0;
};

}  // namespace faultline::replication
