// What `cap` finds out about a store. Members are named as in cap.json
// (docs/reference/tools/cap.md). sim/findings/cap.hpp puts them into words.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/json/json.hpp"
#include "sim/summary/harms.hpp"

namespace faultline::cap {

using summary::Measured, summary::Names;

/// The names that identify a side, as far as the findings tell sides apart.
inline constexpr const char* minority_clients = "minority";
inline constexpr const char* majority_clients = "majority";
inline constexpr const char* all_clients = "all";

/// In seconds. Requests that fail for less time count as served throughout.
inline constexpr double min_interruption = 0.5;

/// The reads or the writes of a side in a partition. All is unknown if it sent none.
struct Access {
  Measured availability, steady, after, until;
  Measured until_then;  ///< the availability up to `after` or `until`
  summary::Keyed<std::vector<Measured>> timeline;
  FAULTLINE_FIELDS(availability, steady, after, until, until_then, timeline)
};

struct Side {
  struct Cause {
    std::vector<summary::Cause> reasons;
    std::optional<summary::Limit> filled;
    FAULTLINE_FIELDS(reasons, filled)
  };
  std::string name;
  Names workloads;
  std::vector<Cause> cause;  ///< Each episode has one, the worst first.
  Access reads, writes;
  FAULTLINE_FIELDS(name, workloads, cause, reads, writes)

  bool is_refused() const;
};

/// The metrics that every run has.
struct Observed {
  struct Level {
    std::string level;
    summary::Verdict verdict{};
    FAULTLINE_FIELDS(level, verdict)
  };
  std::string name;  ///< This names the run's partition.
  Measured availability, reads, stale_reads, dirty_reads;
  Measured lost_writes, rolled_back_writes, discarded_writes;
  std::vector<Level> verdicts;  ///< the strongest first
  summary::Harms harms;
  std::string guaranteed, stale_cache;
  summary::Keyed<std::string> writes_lost_by, guarantee_assumes;
  summary::LossCause loss_cause;
  Json scenario;

  bool has_lost() const { return lost_writes > 0; }
  /// None if that was not checked.
  std::optional<summary::Verdict> verdict_of(const std::string& level) const;
  /// Whether the store behaved like a single replica.
  bool is_consistent() const;
};

struct Calm : Observed {
  Measured read_latency, write_latency, replicas;
  FAULTLINE_FIELDS(read_latency, write_latency, replicas, availability, reads, stale_reads,
                   dirty_reads, lost_writes, rolled_back_writes, discarded_writes, verdicts, harms,
                   guaranteed, stale_cache, loss_cause, writes_lost_by, guarantee_assumes)
};

struct BriefTrial {
  std::uint64_t seed = 0;
  Measured availability, stale_reads, lost_writes;
  std::string guarantee;
  Names not_recovered;
  FAULTLINE_FIELDS(seed, availability, stale_reads, lost_writes, guarantee, not_recovered)
};

/// A run with a partition.
struct Row : Observed {
  bool full = false, failed_over = false;
  Measured from, to, duration, converged_after;
  std::vector<Side> sides;
  Names not_recovered;
  std::string guarantee;
  std::uint64_t seed = 0;
  std::vector<BriefTrial> trials;  ///< The row represents these trials.
  FAULTLINE_FIELDS(name, full, from, to, duration, sides, not_recovered, failed_over,
                   converged_after, guarantee, availability, reads, stale_reads, dirty_reads,
                   lost_writes, rolled_back_writes, discarded_writes, verdicts, harms, guaranteed,
                   stale_cache, loss_cause)
};

struct Setup {
  bool of_design = false, spans_regions = false;
  double shards = 1, nodes = 0, partition_length = 0;
  Names places{};
  std::string library{};  ///< The clients behave like this client library.
  bool ordered = false, round_robin = false;
  Names assumes{};
  bool broker = false;
};

/// Why the runs show no class.
enum class Doubt : std::uint8_t { none, one_zone, unchecked, pair, too_short, no_choice };
constexpr auto names_of(Doubt) {
  return std::array{"none", "one_zone", "unchecked", "pair", "too_short", "no_choice"};
}

/// A store in all its partitions, with one set of clients.
struct Survey {
  std::string name, service, guarantee, guaranteed;
  std::size_t runs = 0;
  bool is_pair = false, too_short = false, clients_on_all_sides = true, needs_clocks = false;
  Setup setup;
  Calm calm;
  std::vector<Row> partitions;
  FAULTLINE_FIELDS(name, service, runs, guarantee, guaranteed, is_pair, too_short,
                   clients_on_all_sides, needs_clocks)

  /// The first partition that lost writes, or else that had an anomaly; null if there is none.
  const Row* anomalous() const;
  /// The first full partition that refused a side; null if there is none.
  const Row* refusing() const;
  bool is_consistent() const { return anomalous() == nullptr && calm.is_consistent(); }
  Doubt doubt() const;
  /// "CP", "AP", "neither" or "undecided".
  std::string cap_class() const;
  summary::Pacelc pacelc() const;
};

/// Another named configuration of a store.
struct Alternative {
  std::string name, cap;
  bool needs_clocks = false;
  Names worse{};  ///< These harms get worse.
  /// For a design, which cannot name a configuration: settings with their values, or "" to unset.
  std::vector<Names> edits{};
  FAULTLINE_FIELDS(name, cap, needs_clocks, worse, edits)

  bool has_class() const { return cap == "CP" || cap == "AP"; }
};

struct StoreAnswer : Survey {
  std::optional<Survey> by_itself{};  ///< It uses direct clients, if the design has none.
  /// The configurations that were tried. At most one is CP, and one AP.
  std::optional<std::vector<Alternative>> alternatives{};
  /// If a broker is CP, this is the first other named configuration that lost records.
  std::optional<Survey> lossy{};

  /// The runs that decide its class.
  const Survey& direct() const {
    return by_itself ? *by_itself : static_cast<const Survey&>(*this);
  }
};

}  // namespace faultline::cap
