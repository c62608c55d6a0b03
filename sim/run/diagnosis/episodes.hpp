// Finds episodes, with their symptoms and the suspects for their triggers. diagnose.cpp finds their
// causes.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/run/diagnosis/baseline.hpp"
#include "sim/run/metrics/level_finder.hpp"

namespace faultline {

/// Finds a workload's episodes of errors, latency and staleness.
class EpisodeFinder {
 public:
  EpisodeFinder(const Evidence& evidence, std::uint16_t workload, bool always_saturated);

  const LatencyBaseline& baseline() const { return baseline_; }
  /// Harm of one kind with the same faults is one episode.
  std::vector<Episode> episodes() const;
  /// Takes over what reruns have shown of one of them.
  void accept(const Episode& tested);

 private:
  struct Harm {
    BadLevel stretch;
    SymptomKind kind;
    Trigger trigger{};
  };

  void find_failed_and_slow();
  void find_stale();
  void find_suspects();
  std::optional<Episode> episode_of(std::vector<Harm> harms) const;
  void cover_random_crashes(Episode& episode) const;
  double usual_of(SymptomKind kind) const;
  bool is_beyond_chance(const Episode& episode) const;
  bool precedes(const Episode& slow, const Episode& errors) const;

  const Evidence& evidence_;
  const Run& run_;
  std::uint16_t workload_;
  const WorkloadOutages& clients_;
  LatencyBaseline baseline_;
  Time end_;
  double usual_failures_ = 0;
  double usual_stale_ = 0;
  std::vector<Harm> harms_;
};

/// Finds the episodes in a service's gauges of lag.
std::vector<Episode> find_lag_episodes(const Evidence& evidence, std::uint32_t service);

}  // namespace faultline
