// What a service is billed for besides its hosts and its traffic. Families declare it with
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
  bool pays_for_hosts = true;  ///< false: the provider runs it at no charge
  /// Billed calls for each time that a counter or a sum of the model counts.
  struct Calls {
    std::string metric;
    double each = 1;
  };
  /// The calls of a managed service, all billed as writes. Without any, its requests are billed:
  /// put, insert and scan (a listing) as writes, delete as free, and the others as reads.
  std::vector<Calls> calls;

  std::string accelerator;        ///< the kind that each node needs, such as "h100"
  std::int64_t accelerators = 0;  ///< for each node

  /// It keeps the latest value of each key on the disks of Model::replica_nodes(). Otherwise its
  /// data grows by `growth_metric`, or it stores nothing.
  bool stores_keys = false;
  /// A rate metric in bytes a second, or a sum of bytes. It overrides `stores_keys`.
  std::string growth_metric;
  double growth_factor = 1;  ///< the replication factor, if that metric leaves out replicas
  /// Bytes on disks for each byte of data. A managed service bills the data only.
  double redundancy = 1;
  double stored_bytes = 0;  ///< on disks at the start of the run; they do not expire
  std::optional<Duration> retention;
  std::optional<double> max_bytes;  ///< on disks, at which the oldest data is deleted
};

}  // namespace faultline
