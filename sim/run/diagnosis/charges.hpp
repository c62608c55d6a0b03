// Where the time of sampled requests went. Every nanosecond on a request's critical path is charged
// to a resource, to work, to a timer or to the wire; what nobody claims is "unexplained".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/record/diagnosis_kinds.hpp"
#include "sim/run/metrics/resource_series.hpp"
#include "sim/run/metrics/span_tree.hpp"
#include "sim/run/run.hpp"

namespace faultline {

struct Charge {
  using Kind = DelayKind;

  Kind kind = Kind::unexplained;
  ResourceKey resource{};  ///< without a kind, `of` is just the service
  Error error = Error::none;

  bool is_of_resource() const {
    return kind == Kind::wait || kind == Kind::work || kind == Kind::refusal;
  }
  friend bool operator<(const Charge& a, const Charge& b) {
    return std::tie(a.kind, a.resource, a.error) < std::tie(b.kind, b.resource, b.error);
  }
};

/// Seconds by charge.
using Charges = std::map<Charge, double>;
double total_of(const Charges& charges);

struct TimeWindow {
  Time from{};
  Time to{};
};
bool contains(std::span<const TimeWindow> windows, Time at);

/// A client's operation that was sampled.
struct TracedOperation {
  Operation operation;
  double weight = 1;
  SpanIds attempts;
};

/// A bar of a request's waterfall: the request itself, a call, or a wait within a node.
struct RequestStep {
  EndpointId node;
  std::string_view name;
  std::uint32_t depth = 0;
  TimeWindow time;
  std::optional<TimeWindow> in_node{};  ///< The rest of a call's time is on the network.
  Error error = Error::none;
};

/// The operations of one kind in one workload.
using RequestGroup = std::pair<std::uint16_t, OperationKind>;

class ChargeLedger {
 public:
  /// `run` must outlive it.
  explicit ChargeLedger(const Run& run);

  /// Returns the sampled operations that were to start in the windows.
  std::vector<TracedOperation> operations(std::optional<std::uint16_t> workload,
                                          std::span<const TimeWindow> windows) const;
  /// Returns nothing if the operation was not sampled, or never sent.
  std::optional<TracedOperation> traced(OperationId id) const;
  /// Returns its first steps, depth first.
  std::vector<RequestStep> steps(const TracedOperation& traced) const;
  /// They add up to the operation's latency; throws std::logic_error if they do not.
  Charges charges(const TracedOperation& traced) const;

  /// How a failed operation came to fail: by a refusal or an error, or else by a timeout. `charges`
  /// are then those of the deepest call that took too long, and otherwise of the whole operation.
  struct Failure {
    std::optional<Charge> verdict;
    Charges charges;
    const RequestSpan* abandoned = nullptr;  ///< that call, if a service gave up on it

    /// The pool that refused the request, or at which it spent most of its time.
    std::optional<ResourceKey> pool() const;
  };
  Failure failure(const TracedOperation& traced) const;
  /// Whether its call gave up with it, and was the last to fail before the caller did.
  bool failed_its_caller(const BlockedAttempt& attempt) const;

  /// The mean charges of a request while it held a place in a pool.
  Charges holders(const ResourceKey& pool, std::span<const TimeWindow> windows,
                  std::optional<RequestGroup> group = std::nullopt) const;
  struct Use {
    double requests = 0;
    double seconds = 0;
  };
  /// Returns how much each group of requests used a device or a bounded pool.
  std::map<RequestGroup, Use> users(const ResourceKey& resource,
                                    std::span<const TimeWindow> windows) const;
  /// The request that had the answer to a read of `keeper`'s data: to that, or to a cache in front
  /// of it. Null if the read was not sampled.
  std::vector<const RequestSpan*> sources(std::span<const Operation> reads, OwnerId keeper) const;

 private:
  using Waits = std::span<const RequestWait* const>;
  using Nanoseconds = std::map<Charge, Duration>;

  Waits waits_of(std::uint32_t owner, bool of_client) const;
  void add_steps(SpanIds calls, Waits waits, RequestStep parent,
                 std::vector<RequestStep>& into) const;
  void charge_span(std::uint32_t id, Time end, Nanoseconds& into) const;
  void charge_path(SpanIds calls, Waits waits, TimeWindow time, const Charge& rest,
                   Nanoseconds& into) const;
  void charge_waits(Waits waits, TimeWindow time, const Charge& rest, Nanoseconds& into) const;
  Charge wire(const RequestSpan& span, bool back, Time end) const;
  std::optional<Failure> failure_of_calls(SpanIds calls, Waits waits, TimeWindow time) const;
  std::vector<std::uint32_t> holding_spans(const ResourceKey& pool,
                                           std::span<const TimeWindow> windows) const;
  Charges mean_of_holds(Waits holds) const;
  RequestGroup group_of(const RequestSpan& span) const;
  const RequestSpan* source(std::uint32_t id, OwnerId keeper) const;
  Time end_of(const Operation& operation) const;

  const Run& run_;
  const ResourceSeries& resources_;
  const std::vector<RequestSpan>& spans_;
  SpanTree tree_;
  std::vector<const RequestWait*> waits_;  ///< by owner, then by time
};

}  // namespace faultline
