// The state in which a diagnosis is worked out: exact times, IDs and pointers into the run.
// diagnosis_json.cpp puts it into the records of sim/record. docs/internals/diagnosis.md has the
// method.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/run/diagnosis/charges.hpp"

namespace faultline {

struct Symptom {
  SymptomKind kind = SymptomKind::errors;
  std::uint64_t operations = 0;
  std::uint64_t affected = 0;
  std::uint64_t timed_out = 0;
  double value = 0;  ///< a share; the median of the slow requests; the peak of a lag
  double usual = 0;
  const EventKind* gauge = nullptr;  ///< It measures a lag.
  Duration outage{0};                ///< the longest, if outages are most of the episode
  std::size_t outages = 0;
  Duration full_outage{0};      ///< the longest that hit all kinds and regions
  Duration regional_outage{0};  ///< the longest that hit all kinds in one of `regions`
  /// The time in which some requests failed before an outage of all, and their share.
  Duration partial_before{0};
  double partial_share = 0;
  // Those affected, unless all were alike:
  std::vector<OperationKind> kinds{};
  std::vector<std::uint16_t> regions{};
  std::vector<std::string> sides{};  ///< They name a partition's sides if no region does.
  Time outage_from{};                ///< the start of the last outage
};

struct Surge {
  TimeWindow time;
  double load = 0;  ///< requests a second, of all open-loop workloads
  double usual = 0;
};

struct Trigger {
  /// The suspects, or what tests have left of them; ascending. One that recurs has one span.
  std::vector<FaultSpan> faults{};
  std::vector<FaultSpan> earlier{};      ///< rivals that were over before the harm began
  std::vector<std::size_t> suspected{};  ///< the positions of `faults` before any test
  std::optional<FaultSpan> fault{};      ///< the last of `faults` that preceded the harm
  std::optional<Surge> surge{};
  bool start = false;       ///< the system was still starting
  bool overloaded = false;  ///< its limit was saturated before any fault, which is a rival, too
  bool late = false;  ///< its faults were over long before, so the harm may be the system's own
  bool tested = false;
  bool together = false;  ///< none of `faults` does this harm without the others

  bool has_rivals() const {
    return !tested && !faults.empty() &&
           (faults.size() + earlier.size() > 1 || surge || overloaded || late);
  }
  /// `never` if it lasts, or if there is none.
  Time end() const {
    Time last = surge ? surge->time.to : Time{};
    for (const FaultSpan& each : faults) last = std::max(last, each.to);
    return fault || surge ? last : never;
  }
};

/// The requests that one kind of obstacle (sim/model/obstacle.hpp) failed or held up.
struct Blockage {
  OwnerId service = no_owner;
  BlockedAttempt example;
  TimeWindow time;
  std::uint64_t requests = 0;
  double share = 0;
  std::optional<Duration> length{};  ///< as a part of an outage
  std::set<std::uint32_t> groups{};  ///< the replica groups that had it
  std::set<EndpointId> nodes{};      ///< that its obstacles name
  std::set<std::size_t> reached{};   ///< their values of `have`
};

/// The failed requests of an episode by cause. They add up to its `affected`.
struct FailureCauses {
  std::vector<Blockage> blocked;  ///< these count no request that was only late
  std::uint64_t by_limit = 0;
  std::uint64_t by_delay = 0;
  std::uint64_t unknown = 0;
};

/// Where time went, or who said no.
struct Delay {
  Charge charge;
  double share = 0;
  double seconds = 0;         ///< The mean request took so long. A refusal has 0.
  bool several_hops = false;  ///< The share is that of the network to several services.
};

struct HeavyUser {
  RequestGroup group;
  double share = 0;  ///< It took this share of the resource's busy time.
  double share_of_requests = 0;
};

struct Limit {
  ResourceUsage usage;
  std::optional<double> share{};  ///< It explains this share of the time or the failures.
  std::optional<HeavyUser> user{};
};

struct Amplifier {
  struct Source {
    OwnerId owner;
    const Reason* reason;
  };
  std::vector<Source> sources;  ///< the largest first
  OwnerId of = no_owner;        ///< whose load it raised
  double factor = 1;
};

struct StaleSource {
  OwnerId service = no_owner;
  OwnerId keeper = no_owner;
  double share = 0;  ///< It gave this share of the stale reads.
  StaleKind kind = StaleKind::replica;
  EndpointId node = no_endpoint;      ///< if one answered all of them
  bool filled_stale = false;          ///< The replicas behind this cache gave stale reads too.
  bool missed_while_down = false;     ///< most missed a write from a time when their node was down
  bool missed_while_cut_off = false;  ///< or when a partition kept it from its leader
  bool during_backlog = false;        ///< most began while an apply backlog grew or then drained
  std::optional<double> lag{};

  bool blames_replicas() const { return kind == StaleKind::replica || filled_stale; }
};

/// A service stayed down long after its store was back.
struct StayedDown {
  static constexpr const char* timeout = "5s";  ///< A rerun tries this and `connect_timeout`.

  OwnerId service = no_owner;
  OwnerId store = no_owner;
  Blockage cause;
  std::string driver;
  Duration store_outage{};
  Time until{};  ///< The fault or the episode ended then.
  std::string connect_timeout;
  /// Requests were served again so long after the fault began, if there was such a rerun.
  std::optional<Duration> cured_outage{};
};

/// A time in which a workload was worse off than usual, or a service was behind.
struct Episode {
  OwnerId of = no_owner;
  std::vector<TimeWindow> windows;  ///< ascending
  bool ongoing = false;
  Symptom symptom;
  Trigger trigger{};
  double severity = 0;  ///< for the order

  std::vector<Blockage> blockages{};
  std::vector<BlockedAttempt> blocked{};  ///< Each sampled request that was blocked has one.
  FailureCauses causes{};
  std::optional<Limit> filled{};  ///< a pool whose blocked holders shut out other requests
  std::optional<Limit> limit{};
  std::optional<Delay> delay{};  ///< with a limit that is a pool: what its holders waited for
  std::optional<Amplifier> amplifier{};
  std::vector<ReasonLog::Entry> changes{};
  std::optional<StaleSource> stale{};
  std::optional<StayedDown> stayed_down{};
  std::optional<OwnerId> split_brain{};  ///< a service that had two leaders at once
  bool metastable = false;
  double wasted =
      0;  ///< This share of the answers of its limit came after the caller had given up.
  std::optional<FaultSpan> remedy{};  ///< a change that it ended soon after

  Time from() const { return windows.front().from; }
  Time to() const { return windows.back().to; }
  Duration length() const {
    Duration sum{0};
    for (const TimeWindow& window : windows) sum += window.to - window.from;
    return sum;
  }
};

/// A fact about a request that may decide how it fares.
struct RouteTag {
  /// They are in the order in which a label names them. `number` tells tags of one kind apart.
  enum class Kind : std::uint8_t {
    operation_kind,
    region,
    side,
    faulty_node,  ///< The number is a struck endpoint, or `several` if they are on several hosts.
    role,         ///< The number is 1 for a leader, and 0 for a follower.
    distance,     ///< A call to the service left its region.
    shard,
    reached,
    partition,
    refusal,
    retried,
    failover  ///< The number is 0 before it, and 1 after it.
  };
  static constexpr std::uint32_t several = ~std::uint32_t{0};

  Kind kind{};
  OwnerId service = 0;
  std::uint32_t number = 0;

  bool is_route() const { return kind > Kind::side; }
  bool is_cause() const { return kind == Kind::faulty_node || kind == Kind::refusal; }
  friend bool operator==(const RouteTag&, const RouteTag&) = default;
};

/// A class of requests that fared alike.
struct RequestPath {
  struct Condition {
    RouteTag tag;
    bool holds = true;
  };
  std::vector<Condition> conditions;
  double requests = 0;
  double served = 0;              ///< It is a share of `requests`.
  std::optional<Duration> p50{};  ///< It is that of the served requests.
  std::optional<Blockage> blockage{};
  std::optional<Delay> delay{};
  std::vector<RequestStep> example{};  ///< It is the median request, if that was sent.
};

/// Each request that a workload was to start in a window is in one of the rows.
struct RequestPaths {
  static constexpr std::size_t max_rows = 4;

  OwnerId of = no_owner;
  TimeWindow time;
  bool by_route = false;  ///< Kinds and places alone would not explain how requests fared.
  std::vector<RequestPath> rows{};
};

}  // namespace faultline
