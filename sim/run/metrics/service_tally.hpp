// What is counted of a service in one phase.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/core/statistics/histogram.hpp"
#include "sim/model/event_kind.hpp"
#include "sim/run/metrics/ledger.hpp"

namespace faultline {

/// The accuracy of failure detection (EventKind::member_suspected and the like). A paused node
/// counts as neither up nor down.
struct Detection {
  std::uint64_t false_suspicions = 0;  ///< A node that was up was suspected.
  std::uint64_t false_deaths = 0;      ///< A node that was up was declared dead.
  std::uint64_t crashes = 0;           ///< Some node detected these crashes.
  Duration first_total{0};  ///< This sums the times from each crash to its first detection.
  Duration last{0};         ///< This is the longest time from a crash to any detection.

  void add(const Detection& other);
};

/// The replication lag of the slowest follower.
struct LagTally {
  double integral = 0;  ///< This is the integral of the lag over `time`, in seconds squared.
  Duration time{0};     ///< Some node followed another for this long.
  double max = 0;       ///< seconds

  void add(const LagTally& other);
};

/// An amount of `kind` in the base unit of results.
double in_base_unit(const EventKind& kind, std::uint64_t amount);

/// The counts of a model's events.
struct EventTally {
  explicit EventTally(const Figures& counted);

  const Figures* figures;             ///< These are the model's metrics.
  std::vector<std::uint64_t> counts;  ///< It has the events or the sum of each of figures->kinds().
  /// The numbers of each kind's events, for the kinds that have a quantile_metric().
  std::vector<std::optional<LogHistogram>> histograms;
  std::vector<std::uint64_t> samples;  ///< It counts the samples in each histogram.
  Duration length{0};                  ///< The tally covers this much time.

  /// Work that was unfinished when the last phase ended. Quantiles and means count it with its age.
  struct Unfinished {
    LogHistogram ages;
    std::uint64_t pieces = 0;
    double seconds = 0;  ///< This is the sum of the ages.
    double waiting_seconds =
        0;  ///< This part comes from work that did not finish in `settle` either.
  };
  std::map<std::size_t, Unfinished> unfinished;  ///< by position of the kind

  /// Records an event of the kind at this position in figures->kinds().
  void record(std::size_t position, std::uint64_t number) {
    counts[position] += figures->kinds()[position]->adds ? number : 1;
    if (!histograms[position]) return;
    histograms[position]->add(number);
    ++samples[position];
  }
  /// Precondition: the model counts this kind.
  std::uint64_t count(const EventKind& kind) const { return counts.at(figures->position(kind)); }
  /// Returns one of figures->ratios(), or nothing if no event that it is based on has happened.
  std::optional<double> ratio(std::string_view figure) const;
  void add_unfinished(std::size_t position, Duration so_far, std::uint64_t pieces,
                      bool still_waits);
  /// Whether the metric depends on how long unfinished work will take, and so is a lower bound.
  bool understates(const Ratio& metric) const;
  void add(const EventTally& other);
};

/// A service's metrics in one phase.
struct ServiceTally : EventTally {
  using EventTally::EventTally;

  /// The tallies of the nodes in each region, if the model has metrics by region.
  std::map<std::uint32_t, EventTally> regions;
  std::uint64_t messages = 0;
  Bytes bytes = 0;
  /// The requests that each node took from any sender, or each shard if the service has several.
  std::vector<std::uint64_t> requests;
  std::vector<std::uint64_t> by_node;  ///< It counts requests by node, even with shards.
  Duration leaderless{0};              ///< time in which some key had no leader
  LagTally lag;
  ReplicaLedger::Divergence divergence;
  Detection detection;
  std::uint64_t rolled_back_writes = 0;  ///< the two parts of EventKind::lost_write
  std::uint64_t discarded_writes = 0;

  /// Adds a phase to the sum of all, but for `unfinished`.
  void add_phase(const ServiceTally& phase);
};

}  // namespace faultline
