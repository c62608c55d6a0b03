// The parameters: their one list, what follows from what, and what they promise.
#include <algorithm>
#include <string>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "sim/components/replication/election_times.hpp"
#include "sim/core/period.hpp"

namespace faultline::leader_follower {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& LeaderFollower::parameters() {
  static const ParameterTable<Parameters> table{
      choice(
          "on_partition", &Parameters::on_partition, "what happens on the minority's side",
          {{"consistency", OnPartition::consistency, "it refuses"},
           {"availability", OnPartition::availability,
            "it elects its own leader; conflicts are resolved on healing, the later writer wins"}}),
      choice("else", &Parameters::otherwise,
             "what to favour without a partition; sets replication and read_from where not given",
             {{"latency", Else::latency, "asynchronous replication, reads from the nearest node"},
              {"consistency", Else::consistency,
               "writes wait for a majority, reads go to the leader"}}),
      choice("replication", &Parameters::replication, "when a write is acknowledged",
             {{"asynchronous", Replication::asynchronous, "when the leader has it"},
              {"semi_synchronous", Replication::semi_synchronous, "when `acks` followers have it"},
              {"synchronous", Replication::synchronous, "when all followers have it"}}),
      node_count(
          "acks", &Parameters::acks,
          "followers that a write waits for, if semi_synchronous; else follows from it",
          {{"majority", "as many as make a majority with the leader"}, {"all", "every follower"}})
          .between(0, 1000),
      integer("min_acks", &Parameters::min_acks,
              "with failover: external, the fewest followers that a write waits for while others "
              "are down; by default always `acks`")
          .between(0, 1000),
      distribution("ship_delay", &Parameters::ship_delay, Unit::duration,
                   "time from the leader's writing an entry to its sending it; none by default"),
      distribution("apply_delay", &Parameters::apply_delay, Unit::duration,
                   "time from a follower's receiving an entry to its showing it to readers, which "
                   "acknowledgements do not wait for; none by default"),
      choice("read_from", &Parameters::read_from, "who answers reads",
             {{"leader", ReadFrom::leader, "only the leader: the latest value"},
              {"nearest", ReadFrom::nearest, "the node nearest to the client, as of what it has"},
              {"any", ReadFrom::any, "any node, as of what it has"},
              {"followers", ReadFrom::followers,
               "the nearest follower, as of what it has; the leader passes reads on"}}),
      choice("sessions", &Parameters::sessions,
             "what a node does about a session that has read or written more than is here",
             {{"ignore", Sessions::ignore, "nothing: it answers as of what it has"},
              {"wait", Sessions::wait, "it waits for that, at most `timeout`"},
              {"forward", Sessions::forward, "it hands the read on to the leader"}}),
      choice("failover", &Parameters::failover, "what happens when the leader is gone",
             {{"none", Failover::none, "nothing until it is back"},
              {"election", Failover::election, "the followers elect another"},
              {"external", Failover::external,
               "an outside coordinator promotes the follower with the newest log when the leader "
               "has not renewed its lock for election_timeout_min, so two nodes are enough; with "
               "on_partition: availability a leader that is cut off goes on, and its writes are "
               "lost"}}),
      integer("first_leader", &Parameters::first_leader,
              "number of the node that leads at first, or always without failover")
          .between(0, 100'000),
      period("heartbeat", &Parameters::heartbeat, "how often the leader shows that it is alive"),
      period("election_timeout_min", &Parameters::election_timeout_min,
             "shortest silence after which a follower stands for election"),
      period("election_timeout_max", &Parameters::election_timeout_max,
             "longest silence; each follower draws between the two"),
      boolean("pre_vote", &Parameters::pre_vote,
              "whether a candidate asks for its chances before it begins a term"),
      duration("lease", &Parameters::lease,
               "how long the leader may answer reads after a majority has heard from it, without "
               "asking again; by default election_timeout_min; 0s: every read asks"),
      number(
          "clock_drift", &Parameters::clock_drift, Unit::fraction,
          "the most that a clock is assumed to gain or lose, seconds per second; bounds the lease")
          .between(0, 0.5),
      period("timeout", &Parameters::timeout, "how long a node waits for others on a request"),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time of a request, on the node that answers it"),
      durability_choice(&Parameters::durability, "what an entry has to survive to count"),
      integer("catch_up_batch", &Parameters::catch_up_batch,
              "entries that a follower which is behind gets at once")
          .between(1, 1'000'000),
      integer("snapshot_threshold", &Parameters::snapshot_threshold,
              "entries that the log keeps for followers; one further behind gets a snapshot")
          .between(1, 10'000'000),
      included(&Parameters::storage, storage_parameters()),
  };
  return table;
}

namespace {

std::string_view name_of(Replication replication) {
  switch (replication) {
    case Replication::asynchronous:
      return "asynchronous";
    case Replication::semi_synchronous:
      return "semi_synchronous";
    case Replication::synchronous:
      return "synchronous";
  }
  return "?";
}

void derive(Parameters& parameters, std::size_t nodes, Settlement& out) {
  const bool latency = parameters.otherwise == Else::latency;
  const std::string because = latency ? "else: latency" : "else: consistency";
  const auto needed = static_cast<std::int64_t>(majority(nodes)) - 1;
  if (!parameters.replication) {
    parameters.replication = parameters.acks ? Replication::semi_synchronous
                             : latency       ? Replication::asynchronous
                                             : Replication::semi_synchronous;
    out.notes.push_back("replication: " + std::string(name_of(*parameters.replication)) +
                        " follows from " + (parameters.acks ? "acks" : because));
  }
  if (!parameters.read_from) {
    parameters.read_from = latency ? ReadFrom::nearest : ReadFrom::leader;
    out.notes.push_back(std::string("read_from: ") + (latency ? "nearest" : "leader") +
                        " follows from " + because);
  }
  if (!parameters.acks) {
    switch (*parameters.replication) {
      case Replication::asynchronous:
        parameters.acks = 0;
        break;
      case Replication::synchronous:
        parameters.acks = static_cast<std::int64_t>(nodes) - 1;
        break;
      case Replication::semi_synchronous:
        parameters.acks = needed;
        out.notes.push_back("acks: " + std::to_string(needed) +
                            ", which makes a majority with the leader");
        break;
    }
  }
  const bool rests_on_lease =
      parameters.failover != Failover::none && parameters.on_partition == OnPartition::consistency;
  settle_lease(parameters.lease, election_times(parameters), rests_on_lease, out);
}

void check_coordinator(const Parameters& parameters, Settlement& out) {
  const bool external = parameters.failover == Failover::external;
  if (parameters.min_acks && !external) {
    out.problems.push_back({"min_acks",
                            "needs a coordinator that records which followers are in sync (use "
                            "failover: external, or remove it)"});
  } else if (parameters.min_acks && *parameters.min_acks > *parameters.acks) {
    out.problems.push_back(
        {"min_acks", "is more than acks (0 to " + std::to_string(*parameters.acks) + ")"});
  }
  if (external && parameters.on_partition == OnPartition::consistency &&
      *parameters.lease <= parameters.heartbeat &&
      parameters.heartbeat < parameters.election_timeout_min) {
    out.problems.push_back(
        {"lease", "would end between two renewals of the lock (above heartbeat, " +
                      print_duration(parameters.heartbeat) + ")"});
  }
}

}  // namespace

void LeaderFollower::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const std::size_t nodes = service.nodes.size();
  const auto problem = [&](const char* parameter, std::string message) {
    out.problems.push_back({parameter, std::move(message)});
  };
  settle_storage(parameters.storage, parameters.durability, out);
  const auto followers = static_cast<std::int64_t>(nodes) - 1;
  if (parameters.acks && !parameters.acks->keyword.empty()) {
    const bool all = parameters.acks->keyword == "all";
    parameters.acks->number = all ? followers : static_cast<std::int64_t>(majority(nodes)) - 1;
  }
  const auto given_acks = parameters.acks;
  derive(parameters, nodes, out);
  check_coordinator(parameters, out);
  if (parameters.read_from == ReadFrom::followers && followers == 0) {
    problem("read_from", "a single node has no followers (add nodes, or use leader)");
  }
  if (given_acks) {
    const Replication replication = *parameters.replication;
    if (*given_acks > followers) {
      problem("acks", "there are " + std::to_string(followers) + " followers (0 to " +
                          std::to_string(followers) + ")");
    } else if (replication == Replication::asynchronous && *given_acks != 0) {
      problem("acks", "asynchronous replication waits for none (use semi_synchronous)");
    } else if (replication == Replication::synchronous && *given_acks != followers) {
      problem("acks", "synchronous replication waits for all (use semi_synchronous)");
    }
  }
  if (parameters.first_leader >= static_cast<std::int64_t>(nodes)) {
    problem("first_leader", "there are " + std::to_string(nodes) + " nodes (0 to " +
                                std::to_string(followers) + ")");
  }
  if (parameters.on_partition == OnPartition::availability &&
      parameters.failover == Failover::none) {
    problem("failover", "each side of a partition needs to elect a leader (use election)");
  }
  if (parameters.sessions != Sessions::ignore &&
      parameters.on_partition == OnPartition::availability) {
    problem("sessions", "each side of a partition has a log of its own (use ignore)");
  }
  if (parameters.failover == Failover::none) return;
  check_election_times(election_times(parameters), parameters.lease, out);
  const bool external = parameters.failover == Failover::external;
  if (nodes == 2 && !external && parameters.on_partition == OnPartition::consistency) {
    out.notes.push_back("with 2 nodes no majority survives the loss of either");
  }
  if (external && followers > 0 && parameters.min_acks.value_or(*parameters.acks) == followers) {
    out.notes.emplace_back(
        "writes wait for every follower, so they stop while any node is down (see min_acks)");
  }
  if (parameters.durability == Durability::memory && !external) {
    out.notes.push_back(
        "durability: memory, so if a majority is down at once, all is forgotten and nobody leads "
        "again");
  }
}

Claims LeaderFollower::claims(const Parameters& parameters, const ServiceView& service) {
  Claims claims;
  claims.on_partition = parameters.on_partition == OnPartition::availability
                            ? Claims::Partition::availability
                            : Claims::Partition::consistency;
  auto needed = static_cast<std::int64_t>(majority(service.nodes.size())) - 1;
  // A coordinator promotes no node that may lack a write, if any follower had to acknowledge it.
  if (parameters.failover == Failover::external) needed = std::min<std::int64_t>(needed, 1);
  const bool majority_has_it =
      parameters.failover == Failover::none || parameters.acks.value_or(0) >= needed;
  const bool consistent = majority_has_it && parameters.read_from == ReadFrom::leader;
  claims.otherwise = consistent ? Claims::Else::consistency : Claims::Else::latency;
  return claims;
}

Contact LeaderFollower::contact(const Parameters& parameters) {
  return parameters.read_from == ReadFrom::any ? Contact::random : Contact::nearest;
}

}  // namespace faultline::leader_follower
