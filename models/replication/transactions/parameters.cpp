#include "models/replication/transactions/parameters.hpp"

namespace faultline::replication {

const ParameterTable<TransactionParameters>& transaction_parameters() {
  using P = TransactionParameters;
  static const ParameterTable<P> table{
      choice("isolation", &P::isolation,
             "the isolation level, with which a store has transactions and row locks; by default "
             "none, or serializable with `commit_protocol`, or read_committed with `locking` or "
             "`think`",
             {{"read_committed", Isolation::read_committed,
               "each read returns the newest committed row"},
              {"repeatable_read", Isolation::repeatable_read, "reads come from one snapshot"},
              {"serializable", Isolation::serializable,
               "transactions act as if they ran one at a time"}})
          .as(ParameterInfo::Role::isolation),
      choice(
          "locking", &P::locking,
          "how transactions protect the rows that they read; none by default",
          {{"none", Locking::none, "plain reads"},
           {"for_update", Locking::for_update, "pessimistic: SELECT ... FOR UPDATE locks each row"},
           {"version", Locking::version,
            "optimistic: a write aborts if the row's version has changed"}}),
      duration("think", &P::think,
               "time between the reads and the writes of a workload's transaction, or between the "
               "reads of a read-only one; 0s by default"),
      boolean("first_updater_wins", &P::first_updater_wins,
              "at repeatable_read, a write aborts if its row has changed since the snapshot; true "
              "by default (PostgreSQL)"),
      boolean("read_locks", &P::read_locks,
              "at serializable, reads take shared locks (InnoDB); by default they are checked at "
              "the commit (PostgreSQL, CockroachDB)"),
      choice("on_conflict", &P::on_conflict,
             "what a transaction does if another has locked its row; wait by default",
             {{"wait", OnConflict::wait, "it waits, and locks last until the commit is replicated"},
              {"abort", OnConflict::abort,
               "it aborts at once, and in leader_follower locks end with the local commit "
               "(MongoDB)"}}),
      duration(
          "deadlock_timeout", &P::deadlock_timeout,
          "how long a transaction waits for a lock before it looks for a deadlock; 1s by default"),
      choice("commit_protocol", &P::commit_protocol,
             "how a transaction commits across `shards`; by default it fails if it needs a second "
             "shard",
             {{"two_phase", CommitProtocol::two_phase,
               "the client waits for the prepare, the decision and the commit (MongoDB)"},
              {"parallel", CommitProtocol::parallel,
               "the client waits only for the prepare (CockroachDB, TiDB)"}})};
  return table;
}

}  // namespace faultline::replication
