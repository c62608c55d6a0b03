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

/// How well nodes tell the dead from the living (EventKind::member_suspected and the like). Who
/// stands still counts as neither.
struct Detection {
  std::uint64_t false_suspicions = 0;  ///< of nodes that were up
  std::uint64_t false_deaths = 0;      ///< how often a node held one for dead that was up
  std::uint64_t crashes = 0;           ///< that somebody has noticed
  Duration first_total{0};  ///< from each of these crashes to the first who held the node for dead
  Duration last{0};         ///< the longest from a crash to anybody who did

  void add(const Detection& other);
};

/// The replication lag of the slowest follower.
struct LagTally {
  double integral = 0;  ///< of the lag over `time`, in seconds squared
  Duration time{0};     ///< in which some node followed another
  double max = 0;       ///< seconds

  void add(const LagTally& other);
};

/// An amount of `kind` in the base unit of results.
double in_base_unit(const EventKind& kind, std::uint64_t amount);

/// How often what a model counts has happened.
struct EventTally {
  explicit EventTally(const Figures& counted);

  const Figures* figures;             ///< of the model
  std::vector<std::uint64_t> counts;  ///< of figures->kinds(): events, or the sum of their numbers
  /// Likewise: the numbers themselves, of the kinds that have a quantile_metric().
  std::vector<std::optional<LogHistogram>> histograms;
  std::vector<std::uint64_t> samples;  ///< in each of these
  Duration length{0};                  ///< of the time in which it has counted

  /// Work that was unfinished when the last phase ended. Quantiles and means count it with its age.
  struct Unfinished {
    LogHistogram ages;
    std::uint64_t pieces = 0;
    double seconds = 0;  ///< This is the sum of the ages.
    double waiting_seconds =
        0;  ///< This part of it is of work that did not finish in `settle` either.
  };
  std::map<std::size_t, Unfinished> unfinished;  ///< by position of the kind

  /// An event of the kind at this position among figures->kinds().
  void record(std::size_t position, std::uint64_t number) {
    counts[position] += figures->kinds()[position]->adds ? number : 1;
    if (!histograms[position]) return;
    histograms[position]->add(number);
    ++samples[position];
  }
  /// Of a kind that the model counts.
  std::uint64_t count(const EventKind& kind) const { return counts.at(figures->position(kind)); }
  /// One of figures->ratios(); none if nothing has happened of which it could be a share.
  std::optional<double> ratio(std::string_view figure) const;
  void add_unfinished(std::size_t position, Duration so_far, std::uint64_t pieces,
                      bool still_waits);
  /// Whether the metric depends on how long unfinished work will take, and so is a lower bound.
  bool understates(const Ratio& metric) const;
  void add(const EventTally& other);
};

/// A service's figures in one phase.
struct ServiceTally : EventTally {
  using EventTally::EventTally;

  /// Of the nodes in each region that has some, if the figures tell that.
  std::map<std::uint32_t, EventTally> regions;
  std::uint64_t messages = 0;
  Bytes bytes = 0;
  /// That each node took, whoever sent them; of a service in several copies, that each copy took.
  std::vector<std::uint64_t> requests;
  std::vector<std::uint64_t> by_node;  ///< the same, by node also where there are copies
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
