// The load on each service over time: rows of timeseries.csv.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/model/service.hpp"
#include "sim/run/metrics/request_sampler.hpp"
#include "sim/run/metrics/series.hpp"

namespace faultline {

/// `request_rate`, and the utilisation of CPU, disk and threads where the service's own use is
/// highest.
class ServiceLoadSeries {
 public:
  /// `service` must outlive it.
  explicit ServiceLoadSeries(const Service& service);

  /// Adds the interval that began at `at` and ends now.
  void close_interval(Time at, Duration length, Series& series);

 private:
  struct Node {
    const Endpoint* endpoint;
    ResourceUse use{};  ///< at the end of the last interval
  };

  const Service* service_;
  std::vector<Node> nodes_;  ///< by host
  std::uint64_t requests_ = 0;
};

/// `queue_length`: the mean number of requests that wait for a thread, a core or a disk, from the
/// waits of sampled requests. Intervals without any wait have no row.
Series queue_length_series(std::span<const RequestSpan> spans,
                           const std::vector<std::string>& services, Duration interval, Time end);

}  // namespace faultline
