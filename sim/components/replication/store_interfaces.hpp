// Interfaces for what a replicated store can do beyond reads and writes, whatever its model.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/core/time.hpp"

namespace faultline {

/// The interface of stores that heed Particulars::at_primary.
struct PrimaryReads {
  static constexpr std::string_view interface_name = "reads at the primary";
};

/// The interface of stores that may have an upstream: the store that holds their leader lock.
struct ExternalLeaderLock {
  static constexpr std::string_view interface_name = "external leader lock";
};

/// A store whose replicas roll back whatever their leader lacks, instead of merging it.
struct RollsBack {
  virtual ~RollsBack() = default;
  /// Whether this node has replaced a leader, and has applied all that it inherited.
  virtual bool has_taken_over() const = 0;
};

/// The durable state of a replica that logs a write before it applies it.
struct LogsWrites {
  virtual ~LogsWrites() = default;
  /// The values of the writes in its log that it has not applied, the oldest first.
  virtual std::vector<Value> unapplied_writes() const = 0;
};

/// A store whose leader expires leases. A new leader starts them all afresh, as in etcd, and as
/// ZooKeeper does with sessions.
struct LeaseKeeper {
  virtual ~LeaseKeeper() = default;
  /// In simulated time; none unless this node leads.
  virtual std::optional<Time> leading_since() const = 0;
  /// As in LogsWrites.
  virtual std::vector<Value> pending_writes() const { return {}; }
};

}  // namespace faultline
