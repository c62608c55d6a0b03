// The parameters: their one list, what follows from what, and what they promise.
#include <algorithm>
#include <string>
#include <string_view>

#include "models/replication/raft/raft.hpp"
#include "sim/components/replication/election_times.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/period.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/trimmed.hpp"

namespace faultline::raft {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Raft::parameters() {
  static const ParameterTable<Parameters> table{
      period("heartbeat", &Parameters::heartbeat,
             "how often the leader sends heartbeats (etcd: --heartbeat-interval)"),
      period("election_timeout_min", &Parameters::election_timeout_min,
             "minimum time without a heartbeat before a follower starts an election (etcd: "
             "--election-timeout)"),
      period("election_timeout_max", &Parameters::election_timeout_max,
             "maximum election timeout; each follower picks a random value between the two"),
      integer(
          "first_candidate", &Parameters::first_candidate,
          "index of the node that starts an election at start-up; -1: the first node to time out")
          .between(-1, 63),
      period("failback_after", &Parameters::failback_after,
             "leadership returns to first_candidate once that has answered for this long; never by "
             "default (CockroachDB: server.time_after_store_suspect)"),
      boolean("pre_vote", &Parameters::pre_vote,
              "a candidate checks that it can win before it starts a new term (etcd: --pre-vote)"),
      boolean("check_quorum", &Parameters::check_quorum,
              "a leader steps down when it cannot reach a majority, and a follower does not vote "
              "while it hears from a leader (etcd: CheckQuorum)"),
      boolean("strict_reconfig", &Parameters::strict_reconfig,
              "a leader adds no node while a member is silent; false by default (etcd: "
              "--strict-reconfig-check)"),
      choice(
          "reads", &Parameters::reads, "how reads are served",
          {{"log", Reads::log, "the read goes through the log"},
           {"read_index", Reads::read_index,
            "the leader confirms its leadership with a majority (etcd: ReadIndex)"},
           {"follower_read_index", Reads::follower_read_index,
            "the same, but a follower does not forward a read: it asks the leader for the commit "
            "index, and responds itself (etcd)"},
           {"lease", Reads::lease,
            "the leader responds at once while it holds a lease from a majority"},
           {"timestamp", Reads::timestamp,
            "any node responds once it has all writes up to the read's timestamp; writes wait "
            "out the clock uncertainty (Spanner)"},
           {"serializable", Reads::serializable,
            "any node responds at once from its own state, which may be stale (etcd: "
            "serializable reads)"}})
          .as(ParameterInfo::Role::freshness),
      duration("lease", &Parameters::lease,
               "leader lease: how long after a majority's acknowledgement the leader may serve "
               "reads (reads: lease) or advance the safe time (reads: timestamp); "
               "election_timeout_min by default"),
      number("clock_drift", &Parameters::clock_drift, Unit::fraction,
             "assumed maximum clock drift, in seconds per second; shortens the lease")
          .between(0, 0.5),
      duration("clock_uncertainty", &Parameters::clock_uncertainty,
               "reads: timestamp: assumed maximum clock error (TrueTime's epsilon)"),
      duration("read_age", &Parameters::read_age,
               "reads: timestamp: how far in the past a read's timestamp is; an old enough read "
               "does not wait (Spanner: exact staleness)")
          .as(ParameterInfo::Role::freshness),
      duration("safe_ahead", &Parameters::safe_ahead,
               "reads: timestamp: how far ahead of the present the leader sets the safe time; "
               "reads then do not wait, but writes wait this long (CockroachDB: global tables)"),
      boolean("forward", &Parameters::forward,
              "followers forward requests to the leader; otherwise they reject them"),
      integer(
          "initial_members", &Parameters::initial_members,
          "number of nodes, counted from the first, that are members at the start; all by default")
          .between(1, Members::most),
      text("non_voting", &Parameters::non_voting,
           "the regions, zones or nodes that get the log and do not vote, until `reconfigure` "
           "names them (etcd: learners)")
          .or_list(),
      text("reconfigure", &Parameters::reconfigure,
           "membership changes: a time on the leader's clock and the new members, as in \"10s: 0 1 "
           "2; 30s: 2 3 4\""),
      text("transfer", &Parameters::transfer,
           "leadership transfers: a time and the new leader, as in \"10s: 2; 20s: 0\" (etcdctl "
           "move-leader)"),
      boolean("keep_deadline", &Parameters::keep_deadline,
              "a follower that has forwarded a request waits beyond `timeout`, as long as its "
              "caller waits and it hears the leader"),
      period("timeout", &Parameters::timeout,
             "how long a node waits for other nodes during a request, and holds a request while "
             "there is no leader"),
      inherited<Parameters>(
          replication::server_parameters("CPU time per request on the node that serves it")),
      inherited<Parameters>(replication::leader_parameters()),
      included(&Parameters::transactions, replication::transaction_parameters()),
      durability_choice(&Parameters::durability, "what terms, votes and log entries must survive",
                        "nothing: a crash erases the node's state, which Raft does not tolerate"),
      boolean("await_leader", &Parameters::await_leader,
              "a node that knows no leader holds a request for `timeout`, by default; false: it "
              "refuses at once, so that the caller tries another"),
      choice("log_sync", &Parameters::log_sync, "what waits for a node's own disk",
             {{"parallel", LogSync::parallel, "only its acknowledgement of new entries"},
              {"blocking", LogSync::blocking,
               "also the messages that it sends and the commits that it applies, so that a long "
               "sync causes an election (etcd)"},
              {"liveness", LogSync::liveness,
               "as parallel, but it falls silent once a sync outlasts a heartbeat (CockroachDB)"}})
          .as(ParameterInfo::Role::log_sync),
      period_or_zero(
          "backend_batch_interval", &Parameters::backend_batch_interval,
          "how often a node commits what it has applied to a second file, with two syncs in "
          "which it answers no client; 0s: never (etcd: --backend-batch-interval)"),
      integer("batch", &Parameters::batch, "maximum log entries per message").between(1, 1'000'000),
      integer(
          "snapshot_threshold", &Parameters::snapshot_threshold,
          "log entries between snapshots; a snapshot truncates the log (etcd: --snapshot-count)")
          .between(1, 10'000'000),
      boolean("state_on_disk", &Parameters::state_on_disk,
              "rows go to the disk as they are applied, so a snapshot only records a position in "
              "the log (etcd, CockroachDB); by default it writes all rows"),
      included(&Parameters::costs, replication::replica_cost_parameters()),
  };
  return table;
}

namespace {

/// The parts of `text` between separators, blanks around them dropped, empty ones left out.
std::vector<std::string_view> parts(std::string_view text, char separator) {
  std::vector<std::string_view> found = collect(split_at(text, separator), trimmed);
  std::erase(found, "");
  return found;
}

/// Throws BadValue.
std::uint32_t node_number(std::string_view text, std::size_t nodes) {
  if (const auto number = integer_in<std::uint32_t>(text); number && *number < nodes)
    return *number;
  throw BadValue("\"" + std::string(text) + "\" is not a node (use 0 to " +
                 std::to_string(nodes - 1) + ")");
}

/// Reads "TIME: NODES; TIME: NODES", ascending in time; calls `order(at, nodes)` for each. Throws
/// BadValue.
template <class Order>
void read_schedule(std::string_view text, std::size_t nodes, Order order) {
  Duration latest = -1ns;
  for (const std::string_view part : parts(text, ';')) {
    const std::size_t colon = part.find(':');
    if (colon == std::string_view::npos) {
      throw BadValue("\"" + std::string(part) + "\" has no colon (write it as in \"10s: 0 1 2\")");
    }
    const Duration at = parse_duration(trimmed(part.substr(0, colon)));
    if (at <= latest) throw BadValue("the times are not in ascending order (sort them)");
    latest = at;
    std::vector<std::uint32_t> numbers;
    for (const std::string_view number : parts(part.substr(colon + 1), ' ')) {
      numbers.push_back(node_number(number, nodes));
    }
    if (numbers.empty()) throw BadValue("an entry lists no nodes (write it as in \"10s: 0 1 2\")");
    order(at, numbers);
  }
}

void read_schedules(Parameters& parameters, std::size_t nodes, Settlement& out) {
  parameters.reconfigurations.clear();
  parameters.transfers.clear();
  try {
    read_schedule(parameters.reconfigure, nodes, [&](Duration at, const auto& numbers) {
      Members members;
      for (const std::uint32_t number : numbers) members.add(number);
      parameters.reconfigurations.push_back({at, members});
    });
  } catch (const BadValue& bad) {
    out.problems.push_back({"reconfigure", bad.what()});
  }
  try {
    read_schedule(parameters.transfer, nodes, [&](Duration at, const auto& numbers) {
      if (numbers.size() > 1)
        throw BadValue("leadership goes to one node at a time (write it as in \"10s: 2\")");
      parameters.transfers.push_back({at, numbers.front()});
    });
  } catch (const BadValue& bad) {
    out.problems.push_back({"transfer", bad.what()});
  }
}

void check_times(const Parameters& parameters, Settlement& out) {
  const auto problem = [&](const char* parameter, std::string message) {
    out.problems.push_back({parameter, std::move(message)});
  };
  const bool rest_on_lease = parameters.rest_on_lease();
  check_election_times(election_times(parameters), rest_on_lease ? parameters.lease : std::nullopt,
                       out);
  if (parameters.safe_ahead > 0ns && !parameters.by_timestamp()) {
    problem("safe_ahead", "applies only to timestamp reads (use reads: timestamp, or 0)");
  }
  if (parameters.read_age > 0ns && !parameters.by_timestamp()) {
    problem("read_age", "applies only to timestamp reads (use reads: timestamp, or 0)");
  }
  if (rest_on_lease && !parameters.check_quorum) {
    problem(
        "check_quorum",
        "a lease is safe only if followers do not vote while they hear from the leader (use true)");
  }
  if (rest_on_lease && parameters.safe_ahead > *parameters.lease) {
    problem("safe_ahead", "the safe time cannot extend beyond the leader's lease (use at most " +
                              print_duration(*parameters.lease) + ")");
  }
}

}  // namespace

Members Parameters::learners(const ServiceView& service) const {
  Members listed;
  for (std::uint32_t number = 0; number < std::min(service.nodes.size(), Members::most); ++number) {
    if (places.lists(non_voting, service, number)) listed.add(number);
  }
  return listed;
}

Members Parameters::initial_voters(const ServiceView& service) const {
  return Members::first(static_cast<std::size_t>(*initial_members)).without(learners(service));
}

void Raft::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  out.writes_wait_for = "a majority";
  out.reads_wait_for =
      parameters.reads == Reads::lease ? "the leader (reads)" : "a majority (reads)";
  if (parameters.reads == Reads::timestamp) {
    out.reads_wait_for = "one replica to catch up (reads)";
    out.guarantee_assumes.emplace_back("clock_skew",
                                       "clocks stay within clock_uncertainty (reads = timestamp)");
  }
  if (parameters.reads == Reads::serializable) {
    out.reads_wait_for = "one replica (reads)";
    out.stale_because = "members answer reads without asking the leader (reads)";
  }
  if (parameters.read_age > Duration::zero())
    out.stale_because = "reads ask for a timestamp in the past (read_age)";
  const std::size_t nodes = service.nodes.size();
  const auto count = static_cast<std::int64_t>(nodes);
  if (nodes > Members::most) {
    out.problems.push_back({"initial_members", "a cluster has at most " +
                                                   std::to_string(Members::most) + " nodes, not " +
                                                   std::to_string(nodes)});
  }
  if (!service.roster.is_fixed()) {
    const auto members = std::ranges::count(service.roster.states, MemberState::member);
    if (parameters.initial_members.value_or(members) < members || !parameters.reconfigure.empty()) {
      out.problems.push_back({parameters.reconfigure.empty() ? "initial_members" : "reconfigure",
                              R"(contradicts a change of "nodes" (remove one of them))"});
    }
    parameters.initial_members = members;
  } else if (!parameters.initial_members) {
    parameters.initial_members = std::min<std::int64_t>(count, Members::most);
  } else if (*parameters.initial_members > count) {
    out.problems.push_back(
        {"initial_members",
         "there are " + std::to_string(nodes) + " nodes (use 1 to " + std::to_string(nodes) + ")"});
  }
  settle_lease(parameters.lease, election_times(parameters), parameters.rest_on_lease(), out);
  if (parameters.first_candidate >= *parameters.initial_members) {
    out.problems.push_back({"first_candidate", "is not an initial member (use -1 to " +
                                                   std::to_string(*parameters.initial_members - 1) +
                                                   ")"});
  }
  if (parameters.failback_after && parameters.first_candidate < 0) {
    out.problems.push_back(
        {"failback_after", "has no effect with first_candidate: -1 (name a node, or remove it)"});
  }
  replication::settle_replica_costs(parameters.costs, out);
  read_schedules(parameters, nodes, out);
  check_times(parameters, out);
  if (parameters.initial_voters(service).size() == 2 && parameters.reconfigurations.empty()) {
    out.notes.push_back("with 2 members, losing either one loses the majority");
  }
}

/// Raft gives up availability before consistency; but who reads the past gives up the present.
Claims Raft::claims(const Parameters& parameters, const ServiceView&) {
  Claims claims{.is_proven = true};
  if (parameters.read_age > Duration::zero() || parameters.reads == Reads::serializable) {
    claims.otherwise = Claims::Else::latency;
  }
  return claims;
}

Contact Raft::contact(const Parameters&) { return Contact::nearest; }

/// Who is to hold the data in the end.
std::vector<EndpointId> Raft::replica_nodes(const Parameters& parameters,
                                            const ServiceView& service, Key) {
  Members members = Members::first(static_cast<std::size_t>(*parameters.initial_members));
  if (!parameters.reconfigurations.empty()) members = parameters.reconfigurations.back().members;
  members = members | parameters.learners(service);
  std::vector<EndpointId> replicas;
  for (std::uint32_t number = 0; number < service.nodes.size(); ++number) {
    if (service.roster.is_fixed() ? members.has(number) : service.roster.is_member(number))
      replicas.push_back(service.nodes[number]);
  }
  return replicas;
}

}  // namespace faultline::raft
