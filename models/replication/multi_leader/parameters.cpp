// The parameters: their one list, what follows from what, and what they promise.
#include <string>

#include "models/replication/multi_leader/multi_leader.hpp"
#include "sim/core/period.hpp"

namespace faultline::multi_leader {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& MultiLeader::parameters() {
  static const ParameterTable<Parameters> table{
      choice("conflicts", &Parameters::conflicts, "how concurrent writes to a key are resolved",
             {{"last_writer_wins", Conflicts::last_writer_wins,
               "the write with the later timestamp wins, and the other is lost"},
              {"siblings", Conflicts::siblings,
               "both are kept until a client that has read both writes again (version vectors)"},
              {"merge", Conflicts::merge,
               "CRDTs: clients add and remove, and concurrent updates merge (see `type`)"}}),
      choice("type", &Parameters::type,
             "conflicts: merge: the CRDT stored under each key; or_set by default",
             {{"g_counter", DataType::g_counter, "grow-only counter: add increments"},
              {"pn_counter", DataType::pn_counter, "counter: add increments and remove decrements"},
              {"or_set", DataType::or_set,
               "observed-remove set: an add wins over a concurrent remove"},
              {"lww_map", DataType::lww_map, "map in which the last writer wins per field"}}),
      choice("clock", &Parameters::clock, "source of timestamps for last_writer_wins and lww_map",
             {{"wall", Clock::wall, "the leader's wall clock"},
              {"lamport", Clock::lamport,
               "Lamport clock: a counter above every timestamp that the leader has seen"},
              {"hybrid", Clock::hybrid,
               "hybrid logical clock: close to the wall clock, but never below a timestamp that "
               "the leader has seen"}}),
      choice("topology", &Parameters::topology, "replication topology",
             {{"all_to_all", Shape::all_to_all, "every leader sends to every other leader"},
              {"ring", Shape::ring, "every leader sends to the next one, which forwards"},
              {"star", Shape::star, "every leader sends to the first one, which forwards"}}),
      period_or_zero(
          "ship_every", &Parameters::ship_every,
          "how often writes are sent to other leaders in a batch; 0s: each write at once")
          .as(ParameterInfo::Role::freshness),
      boolean("regional", &Parameters::regional,
              "the nodes of a region act as one replica: ship_every applies only between regions, "
              "and writes from other regions count against key_write_limit; false by default "
              "(DynamoDB's global tables)"),
      choice("read_from", &Parameters::read_from,
             "regional: what a read has to see; any by default",
             {{"any", ReadFrom::any, "whatever its node has"},
              {"leader", ReadFrom::leader,
               "every write that its own region has acknowledged (DynamoDB: ConsistentRead)"}}),
      period("resend_after", &Parameters::resend_after,
             "retransmission timeout for writes to another leader; below a round trip, writes are "
             "sent twice"),
      integer("batch", &Parameters::batch, "maximum writes per message").between(1, 1'000'000),
      outbox_limit(&Parameters::outbox_limit,
                   "; it accepts writes to forward for other leaders up to twice this limit"),
      inherited<Parameters>(replication::server_parameters("CPU time per request")),
      included(&Parameters::front_door, front_door_parameters()),
      group_durability_choice(
          &Parameters::durability,
          "what a write must survive before it is acknowledged, visible and replicated"),
  };
  return table;
}

void MultiLeader::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  out.stale_because = "leaders replicate to each other asynchronously";
  out.lost_because = out.stale_because;
  out.keeps_siblings = parameters.conflicts == Conflicts::siblings;
  // A condition needs a single leader in each region.
  out.condition_test = Conduct::ConditionTest::in_region;
  out.ignores_conditions =
      parameters.regional != true || parameters.conflicts != Conflicts::last_writer_wins;
  const std::size_t nodes = service.nodes.size();
  const bool merges = parameters.conflicts == Conflicts::merge;
  if (parameters.type && !merges) {
    out.problems.push_back({"type", "applies only to CRDTs (remove it, or use conflicts: merge)"});
  }
  if (merges && !parameters.type) parameters.type = DataType::or_set;
  const bool vectors = parameters.conflicts == Conflicts::siblings ||
                       (merges && *parameters.type == DataType::or_set);
  if (vectors && nodes > VersionVector::capacity) {
    out.problems.push_back(
        {"conflicts", "a version vector supports at most " +
                          std::to_string(VersionVector::capacity) + " leaders, but there are " +
                          std::to_string(nodes) +
                          " (use another conflict rule or type, or fewer nodes)"});
  }
  if (parameters.regional == true && parameters.topology != Shape::all_to_all) {
    out.problems.push_back(
        {"regional", R"(needs "topology": "all_to_all" (set that, or remove it))"});
  }
  if (parameters.read_from && parameters.regional != true) {
    out.problems.push_back(
        {"read_from", R"(has no effect without "regional": true (set that, or remove it))"});
  }
  if (parameters.read_from == ReadFrom::leader)
    out.stale_because = "a consistent read covers only the writes of its own region";
  if (!out.problems.empty()) return;
  if (nodes == 1) {
    out.notes.push_back("there is only one leader, so nothing is replicated");
    return;
  }
  out.notes.push_back("each of " + std::to_string(nodes) + " leaders stores all keys");
  if (nodes == 2) return;
  if (parameters.topology == Shape::ring) {
    out.notes.push_back("ring: one failed leader interrupts replication between the others");
  } else if (parameters.topology == Shape::star) {
    out.notes.push_back("star: all writes replicate through node 0, and wait while it is down");
  }
}

/// What has been seen of a key, or the latest time that was heard of.
JoinTokens MultiLeader::join_tokens(const Parameters& parameters) {
  if (parameters.conflicts == Conflicts::siblings) return VersionVector::join;
  return [](const Token& one, const Token& other) {
    return one.words[0] < other.words[0] ? other : one;
  };
}

/// What merges is added to and removed from; all else is written.
bool MultiLeader::serves(const Parameters& parameters, OperationKind kind) {
  const bool merges = parameters.conflicts == Conflicts::merge;
  switch (kind) {
    case OperationKind::get:
    case OperationKind::scan:
      return true;
    case OperationKind::add:
      return merges;
    case OperationKind::remove:
      return merges && can_remove(*parameters.type);
    default:
      return !merges && is_of_registers(kind);
  }
}

/// Every leader answers by itself.
Claims MultiLeader::claims(const Parameters&, const ServiceView&) {
  Claims claims;
  claims.on_partition = Claims::Partition::availability;
  claims.otherwise = Claims::Else::latency;
  return claims;
}

}  // namespace faultline::multi_leader
