#include <fmt/format.h>

#include "models/transactions/atomic_commit/atomic_commit.hpp"
#include "sim/core/period.hpp"

namespace faultline::atomic_commit {

using namespace std::chrono_literals;

AtomicCommit::AtomicCommit(Context& context, const Parameters& parameters, Durable& durable)
    : ModelNode(context),
      parameters_(parameters),
      durable_(durable),
      write_back_(context, durable, parameters.durability),
      shards_(context.nodes(), parameters.partitioning),
      locks_(
          context.endpoint(), parameters.deadlocks.value_or(DeadlockRule::wound_wait),
          [this](const Transaction& victim) {
            emit(transaction_wounded, victim.age);
            drop(victim);
          },
          [this](const Probe& probe) { send(probe); }),
      numbers_(context.self()) {}

const ParameterTable<Parameters>& AtomicCommit::parameters() {
  static const ParameterTable<Parameters> table{
      choice("protocol", &Parameters::protocol, "commit protocol",
             {{"two_phase", Protocol::two_phase,
               "2PC: shards vote and the coordinator decides; shards block while it is down"},
              {"three_phase", Protocol::three_phase,
               "3PC: a pre-commit round lets shards decide without the coordinator"},
              {"paxos", Protocol::paxos,
               "Paxos Commit: a majority of acceptors records the votes, and so the decision"}}),
      choice("concurrency_control", &Parameters::concurrency_control,
             "how transactions are isolated",
             {{"locking", ConcurrencyControl::locking,
               "two-phase locking: reads and writes take locks"},
              {"optimistic", ConcurrencyControl::optimistic,
               "no locks during execution; a transaction aborts if what it read has changed"}}),
      choice("deadlocks", &Parameters::deadlocks,
             "deadlock handling with locking; wound_wait by default",
             {{"wound_wait", DeadlockRule::wound_wait,
               "an older transaction aborts a younger one that holds its lock"},
              {"wait_die", DeadlockRule::wait_die,
               "a younger transaction aborts itself, and an older one waits"},
              {"detection", DeadlockRule::detection,
               "probes find cycles of waiting transactions, and the youngest in a cycle aborts"},
              {"timeout", DeadlockRule::timeout,
               "a transaction aborts after it has waited for `timeout`"}}),
      choice(
          "isolation", &Parameters::isolation, "isolation level",
          {{"serializable", Isolation::serializable,
            "read locks are held until the transaction ends"},
           {"read_committed", Isolation::read_committed, "read locks are released after the read"}})
          .as(ParameterInfo::Role::isolation),
      shards_parameter(&Parameters::shards),
      included(&Parameters::partitioning, partitioning_parameters()),
      integer("acceptors", &Parameters::acceptors,
              "protocol: paxos: number of nodes, counted from the first, that are acceptors; a "
              "majority is needed; 3 by default")
          .between(1, 63),
      number("rejection_rate", &Parameters::refusals, Unit::fraction,
             "probability that a shard rejects a transaction's writes for a business reason"),
      period("timeout", &Parameters::timeout, "how long a node waits for another node"),
      period("inquire_after", &Parameters::inquire_after,
             "how long a prepared shard waits before it asks for the decision"),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time per transaction on its coordinator"),
      group_durability_choice(&Parameters::durability,
                              "what votes and decisions must survive before they are sent"),
  };
  return table;
}

void AtomicCommit::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const bool optimistic = parameters.concurrency_control == ConcurrencyControl::optimistic;
  if (optimistic && parameters.isolation != Isolation::serializable) {
    out.problems.push_back({"isolation",
                            "optimistic transactions are always serializable (remove it, or use "
                            "concurrency_control: locking)"});
  }
  if (optimistic && parameters.deadlocks) {
    out.problems.push_back({"deadlocks",
                            "optimistic transactions cannot deadlock (remove it, or use "
                            "concurrency_control: locking)"});
  } else if (!optimistic && !parameters.deadlocks) {
    parameters.deadlocks = DeadlockRule::wound_wait;
  }
  settle_shards(parameters.shards, service, out);
  settle_partitioning(parameters.partitioning, service, static_cast<std::size_t>(parameters.shards),
                      out);
  const auto nodes = static_cast<std::int64_t>(service.nodes.size());
  if (parameters.protocol != Protocol::paxos) {
    if (parameters.acceptors) {
      out.problems.push_back(
          {"acceptors", "applies only to Paxos Commit (remove it, or use protocol: paxos)"});
    }
  } else if (!parameters.acceptors) {
    parameters.acceptors = 3;
  }
  if (parameters.acceptors > nodes) {
    out.problems.push_back(
        {"acceptors", fmt::format("{} acceptors do not fit on {} nodes (use at most one per node)",
                                  *parameters.acceptors, nodes)});
  }
  if (parameters.shards == 1) {
    out.notes.push_back("one node has all keys, so no transaction is distributed");
  }
}

const Figures& AtomicCommit::figures() {
  static const Figures all(
      {&transaction_committed, &transaction_aborted, &transaction_wounded, &deadlock_broken,
       &transaction_in_doubt, &transaction_doubted, &transaction_terminated},
      {{"abort_ratio",
        {&transaction_aborted},
        {&transaction_aborted, &transaction_committed},
        MetricStyle{.unit = Unit::fraction, .chart = "Aborted transactions"}}});
  return all;
}

}  // namespace faultline::atomic_commit
