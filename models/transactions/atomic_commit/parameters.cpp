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
      choice("protocol", &Parameters::protocol, "how shards agree to commit",
             {{"two_phase", Protocol::two_phase,
               "they vote, the coordinator decides; they wait for it if it is gone"},
              {"three_phase", Protocol::three_phase,
               "in between all learn that all have voted yes, and can decide without it"},
              {"paxos", Protocol::paxos,
               "votes are registered with a majority of acceptors, who know the decision"}}),
      choice("concurrency_control", &Parameters::concurrency_control,
             "what keeps transactions apart",
             {{"locking", ConcurrencyControl::locking,
               "they lock what they read and write until they end"},
              {"optimistic", ConcurrencyControl::optimistic,
               "they lock nothing, and are aborted if what they read has changed"}}),
      choice("deadlocks", &Parameters::deadlocks,
             "what keeps those that lock from waiting for ever; wound_wait by default",
             {{"wound_wait", DeadlockRule::wound_wait, "the older takes locks from the younger"},
              {"wait_die", DeadlockRule::wait_die, "the younger gives up, the older waits"},
              {"detection", DeadlockRule::detection,
               "who waits asks around whether it waits for itself; the youngest in a circle gives "
               "up"},
              {"timeout", DeadlockRule::timeout, "whoever has waited for `timeout` gives up"}}),
      choice("isolation", &Parameters::isolation, "how long locks on what is only read are kept",
             {{"serializable", Isolation::serializable, "until the transaction ends"},
              {"read_committed", Isolation::read_committed, "until it is read"}}),
      shards_parameter(&Parameters::shards),
      included(&Parameters::partitioning, partitioning_parameters()),
      integer(
          "acceptors", &Parameters::acceptors,
          "nodes that register votes, from the first, if protocol: paxos; a majority is needed; "
          "by default 3")
          .between(1, 63),
      number(
          "refusals", &Parameters::refusals, Unit::fraction,
          "share of what shards are asked to write that they refuse for reasons of their business"),
      period("timeout", &Parameters::timeout, "for how long one node waits for another"),
      period("inquire_after", &Parameters::inquire_after,
             "for how long a shard that has voted waits before it asks what was decided"),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time of a transaction at its coordinator"),
      group_durability_choice(&Parameters::durability,
                              "what votes and decisions have to survive before they are sent"),
  };
  return table;
}

void AtomicCommit::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const bool optimistic = parameters.concurrency_control == ConcurrencyControl::optimistic;
  if (optimistic && parameters.isolation != Isolation::serializable) {
    out.problems.push_back({"isolation", "optimistic transactions are always serializable"});
  }
  if (optimistic && parameters.deadlocks) {
    out.problems.push_back({"deadlocks", "optimistic transactions wait for no locks (locking)"});
  } else if (!optimistic && !parameters.deadlocks) {
    parameters.deadlocks = DeadlockRule::wound_wait;
  }
  settle_shards(parameters.shards, service, out);
  settle_partitioning(parameters.partitioning, service, static_cast<std::size_t>(parameters.shards),
                      out);
  const auto nodes = static_cast<std::int64_t>(service.nodes.size());
  if (parameters.protocol != Protocol::paxos) {
    if (parameters.acceptors) {
      out.problems.push_back({"acceptors", "nobody registers votes with them (protocol: paxos)"});
    }
  } else if (!parameters.acceptors) {
    parameters.acceptors = 3;
  }
  if (parameters.acceptors > nodes) {
    out.problems.push_back({"acceptors", fmt::format("{} acceptors on {} nodes (one on each)",
                                                     *parameters.acceptors, nodes)});
  }
  if (parameters.shards == 1) {
    out.notes.push_back("one node has all keys: no transaction has to be agreed upon");
  }
}

const Figures& AtomicCommit::figures() {
  static const Figures all(
      {&transaction_committed, &transaction_aborted, &transaction_wounded, &deadlock_broken,
       &transaction_in_doubt, &transaction_doubted, &transaction_terminated},
      {{"abort_ratio", {&transaction_aborted}, {&transaction_aborted, &transaction_committed}}});
  return all;
}

}  // namespace faultline::atomic_commit
