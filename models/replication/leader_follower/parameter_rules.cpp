// Checks the parameters of leader_follower, and derives those that follow from others.
#include <algorithm>
#include <sstream>
#include <string>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "sim/components/replication/election_times.hpp"
#include "sim/core/period.hpp"
#include "sim/core/plain_text.hpp"

namespace faultline::leader_follower {

using namespace std::chrono_literals;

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

std::int64_t followers_among(const Members& members) {
  return static_cast<std::int64_t>(members.count(&Member::has_data)) - 1;
}

void derive(Parameters& parameters, const Members& members, Settlement& out) {
  const bool latency = parameters.otherwise == Else::latency;
  const std::string because = latency ? "else: latency" : "else: consistency";
  const auto needed = static_cast<std::int64_t>(members.majority_acks());
  if (!parameters.replication) {
    const bool waits_for_none =
        parameters.acks && parameters.acks->keyword.empty() && parameters.acks->number == 0;
    const bool is_asynchronous =
        latency && (!parameters.acks || (parameters.of_preset && waits_for_none));
    parameters.replication =
        is_asynchronous ? Replication::asynchronous : Replication::semi_synchronous;
    out.notes.push_back("replication: " + std::string(name_of(*parameters.replication)));
    if (parameters.acks || !parameters.of_preset) {
      out.notes.back() += " follows from " + (parameters.acks ? "acks" : because);
    }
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
        parameters.acks = followers_among(members);
        break;
      case Replication::semi_synchronous:
        parameters.acks = needed;
        out.notes.push_back("acks: " + std::to_string(needed) +
                            ", which makes a majority with the leader");
        break;
    }
  }
}

void settle_log_flush(Parameters& parameters, Settlement& out) {
  if (parameters.log_flush_interval == 0s) parameters.log_flush_interval.reset();
  if (!parameters.log_flush_interval) return;
  if (*parameters.acks > 0 || parameters.durability != Durability::fsync) {
    out.notes.emplace_back("log_flush_interval has no effect without acks 0 and durability fsync");
    parameters.log_flush_interval.reset();
  } else if (parameters.shared_storage == true) {
    out.problems.push_back(
        {"log_flush_interval", "is not modelled with shared_storage (remove one)"});
  } else if (*parameters.log_flush_interval < 1ms) {
    out.problems.push_back({"log_flush_interval", "is too short (use 1ms or more, or 0s)"});
  }
}

void settle_save_points(Parameters& parameters, Settlement& out) {
  parameters.save_points.clear();
  std::istringstream words(parameters.save.value_or(""));
  for (std::int32_t after = 0, changes = 0; !(words >> std::ws).eof();) {
    if (!(words >> after >> changes) || after < 1 || changes < 0) {
      return out.problems.push_back(
          {"save", R"(expected pairs of seconds and writes (as in "300 100 60 10000", or ""))"});
    }
    parameters.save_points.push_back({std::chrono::seconds(after), changes});
  }
  if (parameters.restarts_empty() || parameters.save_points.empty()) return;
  out.notes.emplace_back("save has no effect without durability memory, since the log is on disk");
  parameters.save_points.clear();
}

void refuse_what_failover_lacks(const Parameters& parameters, bool has_upstream, Settlement& out) {
  const auto needs = [&](bool given, const char* name, Failover failover, const char* value) {
    if (!given || parameters.failover == failover) return;
    out.problems.push_back({name, std::string(R"(has no effect without "failover": ")") + value +
                                      "\" (set that, or remove it)"});
  };
  needs(parameters.full_coverage.has_value(), "full_coverage", Failover::cluster, "cluster");
  needs(parameters.ttl.has_value(), "ttl", Failover::external, "external");
  needs(parameters.loop_wait.has_value(), "loop_wait", Failover::external, "external");
  needs(parameters.retry_timeout.has_value(), "retry_timeout", Failover::external, "external");
  needs(parameters.failsafe_mode.has_value(), "failsafe_mode", Failover::external, "external");
  needs(parameters.switchover_time.has_value(), "switchover_time", Failover::external, "external");
  needs(parameters.demotion_time.has_value(), "demotion_time", Failover::external, "external");
  needs(parameters.maximum_lag_on_failover.has_value(), "maximum_lag_on_failover",
        Failover::external, "external");
  needs(parameters.shared_storage == true, "shared_storage", Failover::external, "external");
  needs(parameters.min_acks.has_value(), "min_acks", Failover::external, "external");
  needs(parameters.failover_cooldown.has_value(), "failover_cooldown", Failover::sentinel,
        "sentinel");
  needs(parameters.failover_timeout.has_value(), "failover_timeout", Failover::sentinel,
        "sentinel");
  needs(parameters.discard_backlog.has_value(), "discard_backlog", Failover::sentinel, "sentinel");
  needs(parameters.replicas_confirm.has_value(), "replicas_confirm", Failover::sentinel,
        "sentinel");
  needs(parameters.monitor.has_value(), "monitor", Failover::sentinel, "sentinel");
  needs(parameters.sentinel_quorum.has_value(), "sentinel_quorum", Failover::sentinel, "sentinel");
  needs(parameters.log_sync == LogSync::background, "log_sync", Failover::election, "election");
  if ((parameters.elect_on_disconnect || parameters.catch_up_timeout > 0s) &&
      parameters.failover != Failover::election) {
    out.notes.emplace_back("elect_on_disconnect and catch_up_timeout need failover: election");
  }
  if (has_upstream && parameters.failover != Failover::external) {
    out.problems.push_back({"upstream",
                            R"(is a store for the leader lock, which needs )"
                            R"("failover": "external" (set that, or remove "upstream"))"});
  }
  if (parameters.failover != Failover::none) return;
  for (const auto& [name, list] : node_lists(parameters)) {
    if (*list && list != &parameters.preferred_leader)
      out.problems.push_back({name, "has no effect with failover: none (use preferred_leader)"});
  }
}

void settle_lock(Parameters& parameters, bool has_store, Settlement& out) {
  if (parameters.lease && has_store) {
    out.problems.push_back(
        {"lease",
         "has no effect with a lock store (set ttl, loop_wait and retry_timeout instead)"});
  }
  if (parameters.shared_storage == true &&
      (parameters.durability != Durability::fsync || !parameters.fenced())) {
    out.problems.push_back({"shared_storage", R"(needs "durability": "fsync" and "on_partition": )"
                                              R"("consistency" (set both, or remove it))"});
  }
  const bool has_own_timers = has_store || parameters.ttl || parameters.retry_timeout;
  if (!has_own_timers) settle_lease(parameters.lease, election_times(parameters), false, out);
  const Duration ttl = parameters.ttl.value_or(parameters.election_timeout_max);
  const Duration spread = parameters.election_timeout_max - parameters.election_timeout_min;
  const Duration third =
      ttl < 3s ? ttl / 3 : Duration(std::chrono::floor<std::chrono::seconds>(ttl / 3));
  const Duration loop_wait = parameters.loop_wait.value_or(
      std::min({std::max(spread, parameters.heartbeat), third,
                std::max(parameters.lease.value_or(ttl) / 2, parameters.heartbeat / 2)}));
  const Duration retry_timeout =
      parameters.retry_timeout.value_or(std::max((ttl - loop_wait) / 2, loop_wait / 100));
  if (loop_wait + 2 * retry_timeout > ttl) {
    out.problems.push_back({parameters.retry_timeout ? "retry_timeout" : "loop_wait",
                            "the lock could expire before the leader demotes itself (keep "
                            "loop_wait + 2 x retry_timeout within ttl, " +
                                print_duration(ttl) + ")"});
  }
  parameters.ttl = ttl;
  parameters.loop_wait = loop_wait;
  parameters.retry_timeout = retry_timeout;
  parameters.failsafe_mode = parameters.failsafe_mode.value_or(false);
  if (has_own_timers) {
    out.notes.push_back("ttl: " + print_duration(ttl) + ", loop_wait " + print_duration(loop_wait) +
                        ", retry_timeout " + print_duration(retry_timeout));
  }
  if (parameters.min_acks.value_or(0) > *parameters.acks) {
    out.problems.push_back(
        {"min_acks", "is more than acks (use 0 to " + std::to_string(*parameters.acks) + ")"});
  }
  if (parameters.on_partition != OnPartition::consistency || !parameters.lease) return;
  if (*parameters.lease <= loop_wait) {
    out.problems.push_back(
        {"lease",
         "would expire between two renewals of the leader lock (use more than loop_wait, " +
             print_duration(loop_wait) + ")"});
  } else if (*parameters.lease > ttl && parameters.election_timeout_max >= *parameters.lease) {
    out.problems.push_back(
        {"lease", "would outlast the leader lock (use at most ttl, " + print_duration(ttl) + ")"});
  }
}

void settle_sentinels(Parameters& parameters, std::size_t sentinels, Settlement& out) {
  if (!parameters.sentinel_quorum) parameters.sentinel_quorum = majority(sentinels);
  if (sentinels > 0 && *parameters.sentinel_quorum > static_cast<std::int64_t>(sentinels)) {
    out.problems.push_back({"sentinel_quorum", "is more than the " + std::to_string(sentinels) +
                                                   " sentinels (lower it, or add witnesses)"});
  }
  if (parameters.on_partition != OnPartition::availability) {
    out.problems.push_back(
        {"failover", R"(sentinels do not stop a leader that is cut off (set "on_partition": )"
                     R"("availability", or use external))"});
  }
  if (sentinels == 2) {
    out.notes.emplace_back(
        "with 2 failover monitors there is no failover when a host is lost (add a third node, and "
        "name it in witnesses)");
  }
}

void settle_cluster(Parameters& parameters, Settlement& out) {
  parameters.full_coverage = parameters.full_coverage.value_or(true);
  if (parameters.on_partition != OnPartition::availability) {
    out.problems.push_back({"on_partition",
                            "a leader of such a cluster takes writes until it notices a partition "
                            "(use availability)"});
  }
  if (parameters.witnesses || parameters.non_voting) {
    out.problems.push_back({parameters.witnesses ? "witnesses" : "non_voting",
                            "has no effect where only the leaders of shards vote (remove it)"});
  }
}

/// Whether the lists of nodes leave a cluster that can work.
bool check_members(const Parameters& parameters, const Members& members, Settlement& out) {
  const std::size_t before = out.problems.size();
  const bool by_side = parameters.failover == Failover::election &&
                       parameters.on_partition == OnPartition::availability;
  if (by_side && (parameters.witnesses || parameters.non_voting)) {
    out.problems.push_back({parameters.witnesses ? "witnesses" : "non_voting",
                            "has no effect where each side of a partition elects a leader (remove "
                            "it, or use on_partition: consistency)"});
  } else if (members.count(&Member::has_data) == 0) {
    out.problems.push_back(
        {"witnesses", "leaves no node that holds data (name fewer, or add nodes)"});
  } else if (members.count(&Member::votes) == 0) {
    out.problems.push_back({"non_voting", "leaves no node that votes (name fewer, or add nodes)"});
  } else if (members.count(&Member::may_lead) == 0 && !parameters.promote_in) {
    out.problems.push_back(
        {"non_voting", "leaves no voter that holds data, and so none that may lead (name fewer)"});
  }
  return out.problems.size() == before;
}

void explain_anomalies(const Parameters& parameters, std::int64_t followers, Settlement& out) {
  if (parameters.read_from != ReadFrom::leader && !parameters.has_linearizable_reads()) {
    out.stale_because = "followers answer reads without asking the leader (read_from)";
    if (parameters.lag) out.lag_because = "receive writes late (lag)";
    if (parameters.apply_delay) out.lag_because = "apply writes late (apply_delay)";
    if (parameters.lags_in_replay())
      out.lag_because = "acknowledge a write before they apply it (lag)";
    if (parameters.sessions == Sessions::wait || parameters.sessions == Sessions::forward) {
      out.stale_because = "users read their own writes (sessions), but " + out.stale_because;
    }
  }
  const std::int64_t acks = parameters.acks ? std::int64_t{*parameters.acks} : 0;
  if (parameters.on_partition == OnPartition::availability &&
      parameters.min_replicas_to_write == 0 && !parameters.ack_timeout) {
    out.split_because = parameters.failover == Failover::sentinel
                            ? "nothing stops a leader without replicas (min_replicas_to_write)"
                            : "nothing stops a leader without a majority (on_partition)";
    if (parameters.failover == Failover::cluster)
      out.split_because =
          "a leader takes writes until it notices the partition (election_timeout_min)";
  }
  if (parameters.log_flush_interval &&
      (followers == 0 || parameters.log_sync == LogSync::before_shipping)) {
    out.lost_because =
        followers == 0 ? "a write is acknowledged before its log is flushed (log_flush_interval)"
                       : "a write waits for no follower and for no flush of its log (acks, "
                         "log_flush_interval)";
    return;
  }
  if (followers == 0 || parameters.shared_storage == true) return;
  const std::string few_acks = "a write waits for " + std::to_string(acks) + " of " +
                               std::to_string(followers) + " followers (acks)";
  out.discarded_because = std::string("a promoted replica drops what it has not applied (") +
                          (parameters.replay_delay() ? parameters.replay_setting() : "apply_work") +
                          ", discard_backlog)";
  if (parameters.discard_backlog == true && parameters.replay_delay()) {
    out.lost_because = out.discarded_because;
  } else if (acks == 0) {
    out.lost_because = "replication is asynchronous: a write waits for no follower (acks)";
  } else if (parameters.ack_timeout) {
    out.lost_because =
        (2 * acks < followers ? few_acks + ", and " : "") +
        "the leader falls back to asynchronous replication if followers are silent (ack_timeout)";
  } else if (acks < followers &&
             ((2 * acks < followers && parameters.failover != Failover::external) ||
              parameters.on_partition == OnPartition::availability)) {
    out.lost_because = few_acks;
  }
}

constexpr const char* reads_are_undone =
    "a read can see a write that a failover then rolls back (read_uncommitted)";

bool undoes_reads(const Parameters& parameters, const ServiceView& service) {
  return parameters.read_uncommitted && parameters.failover != Failover::none &&
         service.nodes.size() > 1;
}

}  // namespace

void LeaderFollower::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const std::size_t nodes = service.nodes.size() - static_cast<std::size_t>(std::ranges::count(
                                                       service.roster.states, MemberState::absent));
  const auto problem = [&](const char* parameter, std::string message) {
    out.problems.push_back({parameter, std::move(message)});
  };
  settle_storage(parameters.storage, parameters.durability, out);
  replication::settle_replica_costs(parameters.costs, out);
  const Members members(parameters, service);
  if (!check_members(parameters, members, out)) return;
  const std::int64_t followers = followers_among(members);
  const std::size_t voters = members.count(&Member::votes);
  if (parameters.acks && !parameters.acks->keyword.empty()) {
    const bool all = parameters.acks->keyword == "all";
    parameters.acks->number = all ? followers : static_cast<std::int64_t>(members.majority_acks());
  }
  const auto given_acks = parameters.acks;
  derive(parameters, members, out);
  // The scenario as run has to say that this number follows the members.
  if (!given_acks && !service.roster.is_fixed() &&
      parameters.replication != Replication::asynchronous)
    parameters.acks->keyword =
        parameters.replication == Replication::synchronous ? "all" : "majority";
  settle_log_flush(parameters, out);
  settle_save_points(parameters, out);
  out.has_snapshots = !parameters.save.value_or("").empty();
  out.has_manual_failover = parameters.failover == Failover::none;
  refuse_what_failover_lacks(parameters, !service.upstreams.empty(), out);
  if (parameters.failover == Failover::external) {
    settle_lock(parameters, !service.upstreams.empty(), out);
  } else {
    const bool rests_on_lease = parameters.failover == Failover::election &&
                                parameters.on_partition == OnPartition::consistency;
    settle_lease(parameters.lease, election_times(parameters), rests_on_lease, out);
  }
  if (parameters.failover == Failover::sentinel) settle_sentinels(parameters, voters, out);
  if (parameters.failover == Failover::cluster) settle_cluster(parameters, out);
  if (parameters.min_replicas_to_write > followers) {
    problem("min_replicas_to_write", "there are " + std::to_string(followers) +
                                         " followers (use 0 to " + std::to_string(followers) + ")");
  }
  if (parameters.read_from == ReadFrom::followers && followers == 0 && service.roster.is_fixed()) {
    problem("read_from", "a single node has no followers (add nodes, or use leader)");
  }
  if (given_acks) {
    const Replication replication = *parameters.replication;
    if (*given_acks > followers) {
      problem("acks", "there are " + std::to_string(followers) + " followers (use 0 to " +
                          std::to_string(followers) + ")");
    } else if (replication == Replication::asynchronous && *given_acks != 0) {
      problem("acks", "asynchronous replication waits for no follower (use semi_synchronous)");
    } else if (replication == Replication::synchronous && *given_acks != followers) {
      problem("acks", "synchronous replication waits for all followers (use semi_synchronous)");
    }
  }
  if (parameters.first_leader >= static_cast<std::int64_t>(nodes)) {
    problem("first_leader", "there are " + std::to_string(nodes) + " nodes (use 0 to " +
                                std::to_string(nodes - 1) + ")");
  }
  if (parameters.on_partition == OnPartition::availability &&
      parameters.failover == Failover::none) {
    problem("failover",
            "on_partition: availability needs a leader on each side of a partition (use election)");
  }
  if (parameters.sessions == Sessions::sticky) {
    parameters.sticky_for = parameters.sticky_for.value_or(2s);
  } else if (parameters.sticky_for) {
    problem("sticky_for", R"(has no effect without "sessions": "sticky" (set that, or remove it))");
  }
  if ((parameters.sessions == Sessions::wait || parameters.sessions == Sessions::forward) &&
      parameters.on_partition == OnPartition::availability) {
    problem("sessions",
            "session guarantees cannot hold when each side of a partition has its own log (use "
            "ignore)");
  }
  if (parameters.has_majority_reads() &&
      *parameters.acks < static_cast<std::int64_t>(members.majority_acks()))
    out.stale_because =
        "reads show only what a majority has, and writes do not wait for one (acks)";
  explain_anomalies(parameters, followers, out);
  out.reads_wait_for = parameters.read_from == ReadFrom::leader ? "the leader (read_from)"
                                                                : "one replica (read_from)";
  if (parameters.read_from != ReadFrom::leader && parameters.sessions == Sessions::wait)
    out.reads_wait_for = "a replica to reach their session's last write (sessions)";
  out.reads_own_writes = parameters.keeps_sessions();
  if (undoes_reads(parameters, service) && out.stale_because.empty())
    out.inverted_because = reads_are_undone;
  if (parameters.lag &&
      (parameters.lags_in_replay() ? parameters.apply_delay : parameters.ship_delay))
    out.notes.emplace_back(parameters.lags_in_replay() ? "lag replaces apply_delay"
                                                       : "lag replaces ship_delay");
  const auto acks = static_cast<std::size_t>(parameters.acks.value_or(0).number);
  out.writes_wait_for = acks == 0 ? "the leader" : with_count(acks, "follower") + " (acks)";
  if (!service.roster.is_fixed() && !parameters.acks->keyword.empty())
    out.writes_wait_for =
        parameters.acks->keyword == "all" ? "all followers (acks)" : "a majority (acks)";
  if (acks == 0 && parameters.shared_storage == true)
    out.writes_wait_for = "storage in 2 of 3 zones";
  if (parameters.failover == Failover::none) return;
  check_election_times(election_times(parameters), parameters.lease, out);
  const bool external = parameters.failover == Failover::external;
  const bool elects = parameters.failover == Failover::election;
  if (voters == 2 && elects && parameters.on_partition == OnPartition::consistency) {
    out.notes.push_back("with 2 nodes, losing either one loses the majority");
  }
  if (external && followers > 0 && parameters.min_acks.value_or(*parameters.acks) == followers) {
    out.notes.emplace_back(
        "writes wait for every follower, so they stop while any node is down (see min_acks)");
  }
  if (parameters.durability == Durability::memory && elects) {
    out.notes.push_back(
        "with durability: memory, a majority that crashes at once loses all state and no leader is "
        "elected again");
  }
}

Claims LeaderFollower::claims(const Parameters& parameters, const ServiceView& service) {
  Claims claims{.is_proven = true};
  claims.on_partition =
      parameters.on_partition == OnPartition::availability || undoes_reads(parameters, service)
          ? Claims::Partition::availability
          : Claims::Partition::consistency;
  const Members members(parameters, service);
  auto needed = static_cast<std::int64_t>(members.majority_acks());
  // A coordinator promotes no node that may lack a write, if any follower had to acknowledge it.
  if (parameters.failover == Failover::external) needed = std::min<std::int64_t>(needed, 1);
  if (parameters.shared_storage == true) needed = 0;
  const bool majority_has_it =
      (parameters.failover == Failover::none && !service.roster.has_promoted) ||
      std::cmp_greater_equal(members.acks(), needed);
  const bool consistent = majority_has_it && parameters.read_from == ReadFrom::leader;
  claims.otherwise = consistent ? Claims::Else::consistency : Claims::Else::latency;
  if (consistent && undoes_reads(parameters, service)) claims.caveat = reads_are_undone;
  if (consistent && parameters.log_flush_interval)
    claims.caveat = "a crash loses the latest acknowledged writes (log_flush_interval)";
  return claims;
}

Contact LeaderFollower::contact(const Parameters& parameters) {
  return parameters.read_from == ReadFrom::any ? Contact::random : Contact::nearest;
}

}  // namespace faultline::leader_follower
