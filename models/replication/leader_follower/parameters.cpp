// The one list of the parameters.
#include <string>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "sim/components/replication/election_times.hpp"
#include "sim/core/period.hpp"
#include "sim/core/plain_text.hpp"

namespace faultline::leader_follower {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& LeaderFollower::parameters() {
  static const ParameterTable<Parameters> table{
      choice(
          "on_partition", &Parameters::on_partition,
          "what the minority side does in a network partition (CAP)",
          {{"consistency", OnPartition::consistency, "it rejects requests that need a leader (CP)"},
           {"availability", OnPartition::availability,
            "it elects its own leader; when the partition heals, the last writer wins (AP)"}})
          .as(ParameterInfo::Role::on_partition),
      choice("else", &Parameters::otherwise,
             "what to favour without a partition (PACELC); sets the defaults of replication and "
             "read_from",
             {{"latency", Else::latency, "asynchronous replication, reads from the nearest node"},
              {"consistency", Else::consistency,
               "writes wait for a majority, and the leader serves reads"}})
          .as(ParameterInfo::Role::otherwise),
      choice("replication", &Parameters::replication, "when a write is acknowledged",
             {{"asynchronous", Replication::asynchronous, "when the leader has it (MongoDB: w: 1)"},
              {"semi_synchronous", Replication::semi_synchronous, "when `acks` followers have it"},
              {"synchronous", Replication::synchronous, "when all followers have it"}})
          .as(ParameterInfo::Role::freshness),
      node_count("acks", &Parameters::acks,
                 "followers that a semi_synchronous write waits for; derived from `replication` "
                 "otherwise (MongoDB: w, minus the leader)",
                 {{"majority", "enough followers to form a majority with the leader"},
                  {"all", "every follower"}})
          .as(ParameterInfo::Role::acks)
          .between(0, 1000),
      integer("min_acks", &Parameters::min_acks,
              "failover: external: writes wait for named standbys, which the leader chooses anew "
              "every loop_wait, and for at least so many while others are down; without it, for "
              "any `acks` followers (Patroni: synchronous_mode_strict)")
          .between(0, 1000),
      period("ack_timeout", &Parameters::ack_timeout,
             "a write that waits this long for followers is acknowledged without them, and so are "
             "all later ones until a follower has caught up; none by default (MySQL: "
             "rpl_semi_sync_source_timeout)"),
      integer("min_replicas_to_write", &Parameters::min_replicas_to_write,
              "the leader refuses writes unless so many followers are connected, and have answered "
              "within min_replicas_max_lag (Redis)")
          .between(0, 1000),
      period("min_replicas_max_lag", &Parameters::min_replicas_max_lag,
             "how long a silent follower counts for min_replicas_to_write (Redis)"),
      distribution("lag", &Parameters::lag, Unit::duration,
                   "replication lag that no write waits for: it replaces ship_delay if replication "
                   "is asynchronous, and otherwise apply_delay; none by default")
          .live(),
      distribution("ship_delay", &Parameters::ship_delay, Unit::duration,
                   "delay between the leader writing a log entry and sending it; none by default")
          .live(),
      distribution("apply_delay", &Parameters::apply_delay, Unit::duration,
                   "delay between a follower receiving a log entry and showing it to readers; "
                   "acknowledgements do not wait for it; none by default")
          .live(),
      choice(
          "read_from", &Parameters::read_from, "which node serves reads (MongoDB: read preference)",
          {{"leader", ReadFrom::leader, "the leader, which has the latest value"},
           {"nearest", ReadFrom::nearest, "the node nearest to the client; may be stale"},
           {"any", ReadFrom::any, "a random node; may be stale"},
           {"followers", ReadFrom::followers,
            "the nearest follower (read replica); may be stale; the leader forwards or redirects "
            "reads"},
           {"prefer_followers", ReadFrom::prefer_followers,
            "the same, but the leader while no follower answers (MongoDB: secondaryPreferred)"},
           {"prefer_leader", ReadFrom::prefer_leader,
            "the leader, but a follower while no leader answers (MongoDB: primaryPreferred)"}})
          .as(ParameterInfo::Role::freshness),
      boolean("forward", &Parameters::forward,
              "followers forward requests to the leader; otherwise clients have to reach it "
              "themselves"),
      boolean("serve_stale", &Parameters::serve_stale,
              "a follower answers reads even when it has not heard from a leader for "
              "election_timeout_min, or has not caught up since (ZooKeeper: "
              "readonlymode.enabled; Redis: replica-serve-stale-data)"),
      boolean("save_on_shutdown", &Parameters::save_on_shutdown,
              "a node keeps its data over a clean stop even with durability memory, as Redis does "
              "in an RDB file"),
      text("save", &Parameters::save,
           R"(durability memory: pairs of seconds and writes, as in "300 100 60 10000", after )"
           "which a node takes a snapshot that it loads after a crash; none by default (Redis)"),
      boolean("read_uncommitted", &Parameters::read_uncommitted,
              "the leader shows a write before its followers have acknowledged it, so a failover "
              "can undo what was read (MongoDB: read concern local)"),
      choice("sessions", &Parameters::sessions,
             "session guarantees: what a node does when it is behind what the session has read or "
             "written",
             {{"ignore", Sessions::ignore, "it responds with what it has"},
              {"wait", Sessions::wait,
               "it waits to catch up, up to `timeout` (MongoDB: causally consistent sessions)"},
              {"forward", Sessions::forward, "it forwards the read to the leader"},
              {"sticky", Sessions::sticky,
               "it cannot tell, so a session reads from the leader for `sticky_for` after each of "
               "its writes (Rails: automatic role switching)"}})
          .as(ParameterInfo::Role::freshness),
      period("sticky_for", &Parameters::sticky_for,
             "sessions: sticky: how long after a write the session reads from the leader; 2s by "
             "default (Rails: delay)")
          .live(),
      choice("failover", &Parameters::failover, "what happens when the leader fails",
             {{"none", Failover::none, "nothing until the leader is back"},
              {"election", Failover::election, "the followers elect a new leader"},
              {"external", Failover::external,
               "the leader holds a lock in a store, and the most up-to-date follower takes it when "
               "it expires, so two nodes are enough (Patroni)"},
              {"sentinel", Failover::sentinel,
               "monitors beside the nodes promote the most up-to-date follower that they reach; "
               "an isolated leader keeps accepting writes, which are lost (Redis Sentinel, "
               "Orchestrator)"},
              {"cluster", Failover::cluster,
               "the leaders of all shards declare it failed, and vote for one of its followers "
               "(Redis Cluster)"}}),
      boolean("full_coverage", &Parameters::full_coverage,
              "failover: cluster: all shards refuse requests while one has a failed leader; true "
              "by default (Redis: cluster-require-full-coverage)"),
      text("promote_in", &Parameters::promote_in,
           "the regions, zones or nodes that may lead; all by default (Patroni: nofailover on the "
           "others; MongoDB: priority 0)")
          .or_list()
          .live(),
      text("preferred_leader", &Parameters::preferred_leader,
           "the regions, zones or nodes that lead first; with failover: "
           "election they take leadership back (MongoDB: a higher priority)")
          .or_list()
          .live(),
      text("witnesses", &Parameters::witnesses,
           "the regions, zones or nodes that vote and hold no data (MongoDB: arbiters; a host with "
           "only a sentinel, or only a member of the lock store)")
          .as(ParameterInfo::Role::witnesses)
          .or_list(),
      text("non_voting", &Parameters::non_voting,
           "the regions, zones or nodes that hold data and do not vote (MongoDB: votes 0; "
           "ZooKeeper: observers; a server without a sentinel)")
          .or_list(),
      choice("monitor", &Parameters::monitor,
             "failover: sentinel: which tool the monitors are; plain by default",
             {{"plain", MonitorKind::plain, "a planned switchover pauses writes (Orchestrator)"},
              {"redis", MonitorKind::redis,
               "a planned switchover loses writes, and a replica that has long been disconnected "
               "is not promoted (Redis Sentinel)"}}),
      integer("sentinel_quorum", &Parameters::sentinel_quorum,
              "failover: sentinel: how many sentinels have to find the leader down; a majority by "
              "default, which a failover needs in any case")
          .between(1, 1000),
      period("failover_timeout", &Parameters::failover_timeout,
             "failover: sentinel: a sentinel that finds no majority or no replica for a failover "
             "waits twice this long before it tries again; no wait by default (Redis)"),
      choice("resync", &Parameters::resync,
             "whether followers copy a leader that restarts without writes that it had committed",
             {{"always", Resync::always, "they lose those writes too (Redis)"},
              {"unless_empty", Resync::unless_empty,
               "they stop only if the leader has lost its whole log (PostgreSQL)"},
              {"never", Resync::never, "they stop replicating, and keep their data (MySQL)"}}),
      boolean("discard_backlog", &Parameters::discard_backlog,
              "failover: sentinel: a promoted replica drops the writes that it has not applied "
              "yet; false by default (Orchestrator)"),
      boolean("replicas_confirm", &Parameters::replicas_confirm,
              "failover: sentinel: there is no failover while a replica in reach still hears the "
              "leader; false by default (Orchestrator)"),
      duration("failover_cooldown", &Parameters::failover_cooldown,
               "failover: sentinel: how long a failover blocks the next; none by default "
               "(Orchestrator: RecoveryPeriodBlockSeconds)"),
      integer("first_leader", &Parameters::first_leader,
              "index of the initial leader, which is permanent with failover: none")
          .between(0, 100'000),
      period("heartbeat", &Parameters::heartbeat, "how often the leader sends heartbeats"),
      period("election_timeout_min", &Parameters::election_timeout_min,
             "minimum time without a heartbeat before a follower starts an election (MongoDB: "
             "electionTimeoutMillis)"),
      period("election_timeout_max", &Parameters::election_timeout_max,
             "maximum election timeout; each follower picks a random value between the two"),
      boolean("pre_vote", &Parameters::pre_vote,
              "a candidate checks that it can win before it starts a new term"),
      boolean("elect_on_disconnect", &Parameters::elect_on_disconnect,
              "failover: election: when the leader's process dies and its connections close, "
              "followers elect without waiting for the election timeout (ZooKeeper)"),
      boolean("pull_replication", &Parameters::pull_replication,
              "followers pull the log, so after a failover their acknowledgements are late until "
              "their calls to a silent old leader time out (MongoDB)"),
      duration(
          "catch_up_timeout", &Parameters::catch_up_timeout,
          "failover: election: before it takes requests, the winner copies the newest log of "
          "any node, and waits up to this long for a silent one (MongoDB: catchUpTimeoutMillis)"),
      duration("lease", &Parameters::lease,
               "leader lease: how long after a majority's acknowledgement the leader serves reads "
               "without asking again; election_timeout_min by default; with 0s every read asks"),
      period("ttl", &Parameters::ttl,
             "failover: external: the leader lock expires this long after its last "
             "renewal; election_timeout_max by default (Patroni)")
          .live(),
      period("loop_wait", &Parameters::loop_wait,
             "failover: external: time between renewals; by default the difference of the election "
             "timeouts, and at most ttl / 3 (Patroni)")
          .live(),
      period("retry_timeout", &Parameters::retry_timeout,
             "failover: external: the leader demotes itself if a renewal fails for this long; (ttl "
             "- loop_wait) / 2 by default (Patroni)")
          .live(),
      boolean("failsafe_mode", &Parameters::failsafe_mode,
              "failover: external: a leader that cannot reach the lock store goes on while all "
              "other nodes answer; false by default (Patroni)")
          .live(),
      number("maximum_lag_on_failover", &Parameters::maximum_lag_on_failover, Unit::size,
             "failover: external: a follower is not promoted if it lacks more than this of what "
             "the leader had at its last renewal; no limit by default (Patroni)")
          .between(0, 1e15),
      duration("switchover_time", &Parameters::switchover_time,
               "failover: external: in a switchover, the time to shut the leader down and to "
               "promote its successor; none by default"),
      duration("demotion_time", &Parameters::demotion_time,
               "failover: external: how long a leader goes on after a pause, until it is stopped "
               "for having lost its lock; none by default, as with a watchdog"),
      boolean("shared_storage", &Parameters::shared_storage,
              "failover: external: a commit waits for a volume in two of three zones, from which "
              "any follower can take over without a loss; false by default (Aurora)"),
      number("clock_drift", &Parameters::clock_drift, Unit::fraction,
             "assumed maximum clock drift, in seconds per second; shortens the lease")
          .between(0, 0.5),
      period("timeout", &Parameters::timeout,
             "how long a node waits for other nodes during a request; for a silent leader, at most "
             "30s"),
      boolean(
          "keep_deadline", &Parameters::keep_deadline,
          "a node waits beyond `timeout` as long as its caller does, except for a silent leader"),
      inherited<Parameters>(
          replication::server_parameters("CPU time per request on the node that serves it")),
      inherited<Parameters>(replication::leader_parameters()),
      durability_choice(&Parameters::durability,
                        "what a log entry must survive before it counts as written"),
      choice("log_sync", &Parameters::log_sync, "what waits for a node's own disk",
             {{"parallel", LogSync::parallel,
               "a node shows an entry after its sync, but the leader sends it at once (MongoDB)"},
              {"before_shipping", LogSync::before_shipping,
               "a node neither shows nor sends an entry before its sync (PostgreSQL, MySQL)"},
              {"blocking", LogSync::blocking,
               "a node answers nothing while it waits for its disk, so it can be replaced (Redis)"},
              {"background", LogSync::background,
               "only a node's acknowledgement waits, and a follower's can stand in for the "
               "leader's; needs failover: election (ZooKeeper)"}})
          .as(ParameterInfo::Role::log_sync),
      duration("log_flush_interval", &Parameters::log_flush_interval,
               "asynchronous commit, with acks 0 and durability fsync: the leader acknowledges "
               "from memory and syncs its log this often, so any crash loses the latest writes; "
               "off by default and with 0s (PostgreSQL: wal_writer_delay)")
          .as(ParameterInfo::Role::flush_interval),
      integer("catch_up_batch", &Parameters::catch_up_batch,
              "maximum log entries per message to a follower that is catching up")
          .between(1, 1'000'000),
      integer("snapshot_threshold", &Parameters::snapshot_threshold,
              "without retained_log: log entries retained for followers; a follower further behind "
              "gets a snapshot")
          .between(1, 10'000'000),
      included(&Parameters::transactions, replication::transaction_parameters()),
      included(&Parameters::costs, replication::replica_cost_parameters()),
      included(&Parameters::storage, storage_parameters()),
      included(&Parameters::front_door, front_door_parameters()),
  };
  return table;
}

}  // namespace faultline::leader_follower
