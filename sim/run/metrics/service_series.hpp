// The load on each service over time: rows of timeseries.csv.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/model/service.hpp"
#include "sim/run/metrics/request_sampler.hpp"
#include "sim/run/metrics/series.hpp"

namespace faultline {

/// `request_rate`, and the utilisation of CPU, disk and threads where the service's own use has
/// been highest since the phase began, or since a node last started or stopped. The busiest host of
/// each interval would add its noise, and so average to more than the phase's value.
class ServiceLoadSeries {
 public:
  /// `service` must outlive it.
  explicit ServiceLoadSeries(const Service& service);

  /// Adds the interval that began at `at` and ends now.
  void close_interval(Time at, Duration length, Series& series);
  void begin_phase(Time at) { phase_began_ = at; }

 private:
  using Utilisations = std::array<double, 3>;
  struct Node {
    const Endpoint* endpoint;
    ResourceUse use{};      ///< at the end of the last interval
    Utilisations behind{};  ///< Its sum over the intervals is this much below the highest sum.
  };

  const Service* service_;
  std::vector<Node> nodes_;  ///< by host
  std::uint64_t requests_ = 0;
  Time phase_began_{};
  std::array<bool, 3> was_used_{};
};

/// `queue_length`: the mean number of requests that wait for a thread, a core or a disk, from the
/// waits of sampled requests. Intervals without any wait have no row.
Series queue_length_series(std::span<const RequestSpan> spans,
                           const std::vector<std::string>& services, Duration interval, Time end);

}  // namespace faultline
