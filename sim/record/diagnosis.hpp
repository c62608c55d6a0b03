// The diagnosis of a run as its result records it (docs/reference/output/diagnosis.md). A record's
// `blanks` are the keys that the file has even if they hold nothing. Members marked "derived" are
// not in that file: read_summary() takes them from other parts of the result, so that a limit or an
// episode can be told without it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/core/lists.hpp"
#include "sim/record/diagnosis_kinds.hpp"
#include "sim/record/record.hpp"

namespace faultline::summary {

/// A setting of an imported scenario that nobody has confirmed.
struct Guess {
  std::string pointer;
  std::string value;
  bool is_wait = false;  ///< it is a step that waits
  Measured utilisation;  ///< It is known if its resource is among the busiest.
  FAULTLINE_FIELDS(pointer, value, is_wait, utilisation)
};

struct Guesses {
  std::string overlay;  ///< the file in which to answer them
  std::vector<Guess> open;
  FAULTLINE_FIELDS(overlay, open)

  Names pointers() const { return collect(open, &Guess::pointer); }
  /// Those at these pointers, in their order.
  Guesses among(const Names& pointers) const;
  /// `pointers` and those of the guessed arrival rates.
  Names with_load(Names pointers) const;
  /// The busiest guessed limits that are not at `pointers`.
  Guesses other_limits(const Names& pointers) const;
};

/// What a statement about a limit takes for granted.
struct Basis {
  Names no_cpu{};        ///< services whose requests cost nothing
  std::string preset{};  ///< what a preset assumes of the setting that sizes it, as a clause
  Guesses guesses;       ///< They concern its size and the load.
  Guesses other_limits;
  FAULTLINE_FIELDS(no_cpu, preset, guesses, other_limits)
};

struct SettingRef {
  std::string group, of, name, role, remedy;
  FAULTLINE_FIELDS(group, of, name, role, remedy)
  static constexpr auto blanks = R"({"remedy": ""})";

  bool operator==(const SettingRef&) const = default;
};

struct HotShard {
  std::string shard, reason;
  Count shards, shards_with_new_keys, key;
  Measured requests, keys, key_requests;
  std::optional<std::string> tenant{};  ///< If it is the reason, `key_requests` is its share.
  bool can_salt = true;  ///< It is derived. Transactions and tenants rule out salted keys.
  FAULTLINE_FIELDS(shard, reason, shards, requests, keys, shards_with_new_keys, key, key_requests,
                   tenant)
};

/// How long a row lock was held while another request waited for it, on average.
struct LockHold {
  Measured length;
  Measured commit;               ///< The commit took this part of it.
  std::string commit_waits_for;  ///< It is a noun phrase, such as "a majority".
  bool crosses_regions = false;
  Measured deadlocks;  ///< It is known only if they may explain most of the time.
  std::string deadlocks_last;
  FAULTLINE_FIELDS(length, commit, commit_waits_for, crosses_regions, deadlocks, deadlocks_last)

  bool is_mostly_before_commit() const { return commit < length / 2; }
};

/// A resource over some time, which may be the limit of an episode.
struct Limit {
  struct User {
    std::string workload, kind;
    Measured share, share_of_requests;
    FAULTLINE_FIELDS(workload, kind, share, share_of_requests)
    static constexpr auto blanks = R"({"workload": null, "kind": null})";
  };
  std::string resource, noun, of, to;
  Count on, out_of, refused;
  Measured capacity, utilisation, elsewhere, waiting, cold_factor;
  Measured share;  ///< It explains this share of the time or of the failures.
  Measured load, from, until, saturates_at;
  bool saturated = false, resized = false;
  Names shared_with, rests_on;
  std::optional<User> user;
  std::vector<SettingRef> settings;
  Basis basis;                        ///< derived
  std::optional<HotShard> hot_shard;  ///< derived
  std::optional<LockHold> lock_hold;  ///< derived
  bool has_room = false;  ///< derived: on average it was not busy enough to be a bottleneck
  FAULTLINE_FIELDS(resource, noun, of, to, capacity, utilisation, on, out_of, elsewhere, waiting,
                   refused, cold_factor, load, from, until, saturates_at, saturated, resized,
                   shared_with, rests_on, user, settings, basis, hot_shard, lock_hold, has_room,
                   share)
  static constexpr auto blanks = R"({"to": null, "saturated": false, "shared_with": [],
      "share": null, "user": null, "settings": []})";

  bool is_same(const Limit& other) const {
    return of == other.of && resource == other.resource && to == other.to;
  }
  /// The service or workload that has it; empty for a link.
  std::string owner() const { return resource == "link" ? "" : of; }
};

/// A fault or a change. Lists of faults name it by `label`, and episodes by `fault`.
struct Fault {
  std::string label, fault, kind, what;
  std::vector<Names> targets;
  Names services, hosts;
  Measured from, to;
  FAULTLINE_FIELDS(label, fault, kind, what, targets, services, hosts, from, to)
  static constexpr auto blanks = R"({"what": "", "targets": [], "services": []})";

  std::string first_target() const;
  /// The service or region in the name of a target.
  static std::string owner_of(const std::string& target) {
    return target.substr(0, target.find_first_of("./"));
  }
  std::string first_owner() const { return owner_of(first_target()); }
};

/// Its `kind` is empty if nothing set the episode off, and may be "start" or "surge".
struct Trigger : Fault {
  std::vector<Fault> faults;
  std::optional<Blame> blame;
  Measured load, usual_load;
  bool late = false;  ///< the harm began long after its faults
  Flag together, clients_in_minority;
  bool deploys_errors = false, retransmitted = false, heavy_loss = false, datagrams = false;
  FAULTLINE_FIELDS(fault, kind, what, targets, services, from, to, faults, blame, load, usual_load,
                   late, together, clients_in_minority, deploys_errors, retransmitted, heavy_loss,
                   datagrams)
  static constexpr auto blanks = R"({"fault": null, "what": "", "targets": [], "services": [],
      "to": null, "load": null, "usual_load": null})";
};

using faultline::SymptomKind;

struct Symptom {
  struct Partial {
    Measured length, share;
    FAULTLINE_FIELDS(length, share)
  };
  SymptomKind kind{};
  std::string metric, text;
  Count operations, affected, timed_out, outages;
  Measured value, usual, outage, outage_from, full_outage, regional_outage;
  Partial partial_before;
  Names kinds, regions, sides;
  FAULTLINE_FIELDS(kind, metric, text, operations, affected, timed_out, value, usual, outage,
                   outages, outage_from, full_outage, regional_outage, partial_before, kinds,
                   regions, sides)
  static constexpr auto blanks = R"({"kinds": [], "regions": []})";
};

/// Why some requests of an episode were not served. Its `text` is the model's own.
struct Cause {
  std::string service{}, reason{}, text{}, setting{};
  Count affected{};
  Measured share{};
  Measured length{};          ///< It is known if the cause is a stage of an outage.
  Count reached{}, needed{};  ///< They count nodes.
  FAULTLINE_FIELDS(service, reason, text, setting, affected, share, length, reached, needed)
  static constexpr auto blanks = R"({"service": "", "setting": "", "length": null})";
};

/// Where time went, or who said no. Its `kind` is empty if that is not known.
struct Delay {
  std::optional<DelayKind> kind;
  std::string of, resource, noun, error;
  Measured share, seconds;
  Flag at_target, several_hops;
  Names rests_on;
  std::string waits{};  ///< derived, of a wait for other nodes: "writes wait for 2 replicas"
  FAULTLINE_FIELDS(kind, of, resource, noun, error, share, seconds, at_target, rests_on, waits,
                   several_hops)
  static constexpr auto blanks = R"({"resource": null, "noun": null, "error": null})";

  /// Whether it explains enough to be named as the cause.
  bool is_decisive() const { return share >= 0.4 && kind != DelayKind::unexplained; }
};

struct Event {
  std::string service, text, setting;
  Measured at;
  Count times;
  FAULTLINE_FIELDS(service, text, setting, at, times)
  static constexpr auto blanks = R"({"at": null, "setting": ""})";
};

struct StaleSource {
  StaleKind source = StaleKind::replica;
  std::string of, node, filled_from, because, guarantee;
  Measured share, lag, behind;
  Flag unacknowledged;
  FAULTLINE_FIELDS(of, source, node, filled_from, because, guarantee, share, lag, behind,
                   unacknowledged)
  static constexpr auto blanks = R"({"node": null, "filled_from": null, "because": "",
      "lag": null, "guarantee": null})";
};

struct BlockedShards {
  std::string service, kind;
  Count blocked, of;
  Measured keys, requests, outage, outage_from, unavailable;
  Flag could_serve, without_leader;
  FAULTLINE_FIELDS(service, kind, blocked, of, keys, requests, outage, outage_from, unavailable,
                   could_serve, without_leader)
  static constexpr auto blanks = R"({"kind": null, "requests": null})";

  /// Elections end one by one, so this share of the blocked keys counts as all of them.
  static constexpr double nearly_all = 0.8;
  bool were_all_out() const { return !(unavailable < nearly_all * keys); }
  Measured unavailable_keys() const { return were_all_out() ? keys : unavailable; }
};

struct StoppedNodes {
  std::string of, setting;
  Flag all;
  FAULTLINE_FIELDS(of, setting, all)
  static constexpr auto blanks = R"({"setting": ""})";
};

/// A service stayed down long after its store was back.
struct StayedDown {
  std::string service, store, driver, because, cure;
  Measured store_outage;
  Measured cured_outage;  ///< A rerun with `cure` was back after this long.
  Flag is_cured;          ///< That is clearly sooner than in this run.
  FAULTLINE_FIELDS(service, store, driver, because, cure, store_outage, cured_outage, is_cured)
};

/// A percentile of latency before the first fault, and in a later phase.
struct Rise {
  std::string statistic{};  ///< It is "p50", "p90" or "p99".
  std::string kind{};       ///< It is empty if all kinds of request took longer.
  Measured from{}, to{};
  FAULTLINE_FIELDS(statistic, kind, from, to)
};

struct Episode {
  struct Amplifier {
    std::string text, of;
    Measured factor;
    FAULTLINE_FIELDS(text, of, factor)
  };
  /// A partition of a log that alone gets more records than one consumer processes.
  struct HotPartition {
    std::string name;
    Measured rate, consumer_rate;
    FAULTLINE_FIELDS(name, rate, consumer_rate)
  };
  std::string of;
  Measured from, to, length, wasted;
  Count times, in_trials, trials;
  bool ongoing = false, metastable = false, no_failover = false;
  Symptom symptom;
  Trigger trigger;
  std::vector<Cause> reasons;  ///< They explain requests that failed or were late.
  std::vector<Cause> causes;   ///< They add up to the failed requests.
  std::optional<Limit> limit, filled;
  Delay delay;
  std::optional<Amplifier> amplifier;
  std::vector<Event> events;
  std::optional<StaleSource> stale;
  std::optional<BlockedShards> shards;
  std::optional<StoppedNodes> stopped_nodes;
  std::optional<StayedDown> stayed_down;
  std::optional<Fault> remedy;
  Flag ended_by_promotion;
  std::vector<SettingRef> settings;
  Names assumes, rests_on;
  Guesses guesses;                            ///< derived
  std::optional<HotPartition> hot_partition;  ///< derived
  std::optional<Rise> rise;                   ///< derived, if slow requests filled most of a phase
  bool run_has_faults = false;                ///< derived
  /// Derived, if its stretches have all the failures of a phase: that phase's availability and
  /// time.
  Measured phase_served, phase_from, phase_to;
  Measured outage_elsewhere;     ///< derived: the longest of the places that its symptom leaves out
  bool hit_other_kinds = false;  ///< derived: most failures were not of the kinds that were out
  bool from_start = false;       ///< derived: it was there when the warm-up ended
  FAULTLINE_FIELDS(of, from, to, times, length, in_trials, trials, ongoing, metastable, no_failover,
                   symptom, trigger, reasons, causes, limit, filled, delay, amplifier, events,
                   stale, shards, stopped_nodes, remedy, settings, assumes, rests_on, guesses,
                   hot_partition, run_has_faults, outage_elsewhere, hit_other_kinds, from_start,
                   wasted, rise, ended_by_promotion, stayed_down)
  static constexpr auto blanks = R"({"ongoing": false, "metastable": false, "trigger": null,
      "reasons": [], "limit": null, "delay": null, "amplifier": null, "events": [], "stale": null,
      "settings": []})";

  bool is(SymptomKind kind) const { return symptom.kind == kind; }
};

/// Why a service lost acknowledged writes.
struct LossCause {
  std::optional<LossKind> cause;
  std::string because;
  bool split_brain = false;  ///< derived
  FAULTLINE_FIELDS(cause, because, split_brain)
  static constexpr auto blanks = R"({"because": ""})";
};

struct Conflicts {
  std::string of;
  Count affected;
  Delay verdict;
  FAULTLINE_FIELDS(of, affected, verdict)
  static constexpr auto blanks = R"({"verdict": null})";
};

struct Resharding {
  struct State {
    Count size, served, failed;
    Measured capacity, p99;
    Flag saturated;
    FAULTLINE_FIELDS(size, capacity, p99, served, failed, saturated)
    static constexpr auto blanks = R"({"capacity": null, "p99": null})";
  };
  std::string unit;
  Measured from, to, moved;
  Flag interrupted;
  bool by_slot = false;
  State before, during, after;
  Measured progress, would_end;  ///< A move has these if the run ended first.
  Measured chunk;                ///< The balancer moves chunks of so many bytes.
  Measured ring_delay;           ///< The nodes of a ring wait so long in all.
  std::string small_rack;        ///< A node in this zone keeps more than its share of a ring.
  Measured small_rack_share;
  // The operator of a store has the units "replica", "host" and "leader", and these fields.
  Count copies;
  Measured bytes;       ///< The new replicas copy so many bytes in all.
  Measured superseded;  ///< A later change took its place then.
  std::string place;    ///< The leaders were to move here.
  Count switchovers;
  Flag promoted, needed_majority;
  Flag unused;                    ///< The new nodes got no requests.
  std::optional<bool> by_tenant;  ///< Whole tenants moved, so no even spread was to be expected.
  bool is_operated() const { return unit != "shard" && unit != "node"; }
  /// The length of a move that outlasts the run is a projection.
  double length() const { return (to.known() ? to : would_end) - from; }
  FAULTLINE_FIELDS(unit, from, to, moved, interrupted, by_slot, before, during, after, progress,
                   would_end, chunk, ring_delay, small_rack, small_rack_share, copies, bytes,
                   superseded, place, switchovers, promoted, needed_majority, unused, by_tenant)
  static constexpr auto blanks = R"({"to": null})";
};

struct FanOut {
  std::string slowest;
  Measured requests, shards, median_of_one, median_of_all, slowest_in;
  FAULTLINE_FIELDS(slowest, requests, shards, median_of_one, median_of_all, slowest_in)
};

struct Sharding {
  std::string name;
  std::optional<HotShard> hot_shard;
  std::vector<Resharding> reshardings;
  std::optional<FanOut> fan_out;
  std::vector<Resharding> leader_moves;
  FAULTLINE_FIELDS(hot_shard, reshardings, fan_out, leader_moves)
};

/// A bar of a request's waterfall. A call spent the time from `arrived` to `replied` in its node.
struct Step {
  std::string node, name, error;
  Count depth;
  Measured from, to, arrived, replied;
  FAULTLINE_FIELDS(node, name, error, depth, from, to, arrived, replied)
  static constexpr auto blanks = R"({"name": ""})";
};

/// A class of requests that fared alike.
struct Path {
  std::string label, kind;
  Measured requests, served, p50;
  Cause cause;
  Delay delay;
  std::vector<Step> example;
  FAULTLINE_FIELDS(label, kind, requests, served, p50, cause, delay, example)
  static constexpr auto blanks = R"({"label": "", "p50": null, "cause": null, "delay": null})";
};

struct Paths {
  std::string of;
  Measured from, to;
  std::vector<Path> rows;
  Flag by_route;  ///< Kinds and places alone would not explain how requests fared.
  FAULTLINE_FIELDS(of, from, to, rows, by_route)
};

struct Diagnosis {
  std::optional<Limit> bottleneck, busiest;
  std::vector<Episode> episodes;  ///< the worst first
  std::vector<Conflicts> conflicts;
  Keyed<StaleSource> stale;  ///< by workload
  Keyed<LossCause> losses;   ///< by service
  Names split_brain;
  Named<Sharding> sharding;
  std::optional<Paths> paths;
  std::vector<Event> events;
  Count episodes_omitted;
  FAULTLINE_FIELDS(bottleneck, busiest, episodes, conflicts, stale, losses, split_brain, sharding,
                   paths, events, episodes_omitted)
  static constexpr auto blanks = R"({"bottleneck": null, "episodes": []})";
};

}  // namespace faultline::summary
