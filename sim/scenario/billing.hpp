// What a service is billed for beside its hosts and its traffic. Families declare it with
// ScenarioRules::declare_billing().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/time.hpp"

namespace faultline {

struct Billing {
  /// A row of "managed" in the price list: the service pays for requests and stored bytes at that
  /// row's prices, and nothing for hosts or for traffic within a region. Empty: it pays for hosts.
  std::string managed;
  /// Billed calls for each time that a metric counts. A metric is named by its figure, or by the
  /// name of its EventKind; "requests" is what the nodes took.
  struct Calls {
    std::string metric;
    double each = 1;
  };
  /// Of a managed service, all at the price of writes. If there are none, the requests that reach
  /// it count: put, insert and scan (a listing) as writes, delete as nothing, the others as reads.
  std::vector<Calls> calls;

  std::string accelerator;        ///< the kind that each node needs, such as "h100"
  std::int64_t accelerators = 0;  ///< for each node

  /// It keeps the latest value of each key on the disks of Model::replica_nodes(). Otherwise its
  /// data grows by `growth_metric`, or it stores nothing.
  bool stores_keys = false;
  /// A rate metric in bytes a second, or a sum of bytes, named as for `calls`.
  std::string growth_metric;
  /// Billed bytes for each byte of that metric: the replication factor if the metric leaves out
  /// replicas; 1 / redundancy if it has them and the service is managed.
  double growth_factor = 1;
  double stored_bytes = 0;  ///< billed, at the start of the run; they do not expire
  std::optional<Duration> retention;
  std::optional<double> max_bytes;  ///< billed bytes at which the oldest data is deleted
};

}  // namespace faultline
