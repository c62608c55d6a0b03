// A monitor watches one service from outside the simulated system: it knows what no single node
// does, and no fault touches it. It adds metrics, checks and findings to the result.
//
//   class Worker : public ModelNode<Worker> {
//     static std::unique_ptr<Monitor> monitor(const Parameters&, const Service&);
//     ... static_cast<GroupMonitor&>(*context.service().monitor).processed(record);
//
// Nodes report to it; their protocol must not rely on what it knows.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/model/event_kind.hpp"

namespace faultline {

class Service;

/// A part of a service that has metrics of its own, such as a partition.
struct ServicePart {
  std::string name;
  std::string description{};
  /// The names are literals, and durations are in seconds.
  std::vector<std::pair<std::string_view, double>> metrics{};
};

/// What a monitor knows when the run is over.
struct MonitorReport {
  /// Counts in the phase that `at` falls into, or in the nearest one.
  struct Event {
    Time at;
    const EventKind* kind;
    std::uint64_t number = 1;
  };
  /// A sentence, in which "{metric}" stands for the value of one of the service's metrics over the
  /// whole run.
  struct Finding {
    enum class Tone : std::uint8_t { plain, good, bad };
    std::string text;
    Tone tone = Tone::plain;
    std::string_view metric{};  ///< The chart of this metric shows the finding.
    /// It says how the real system would have behaved otherwise, and is never left out.
    bool caveat = false;
    bool rests_on_timeouts = false;  ///< Those of the service and of its upstreams count.
    /// Why a metric that the text quotes is high. `compare` gives the clause as the cause of a
    /// difference in that metric.
    struct Cause {
      std::string_view metric{};
      std::string clause{};
    } cause{};
  };
  /// A guarantee as the settings claim it, and as the run has shown it.
  struct Guarantee {
    std::string_view name;
    std::string_view claimed;
    std::string_view measured;
  };

  std::vector<Event> events;
  /// One for each registered checker that has no check() and applies to the model.
  std::vector<CheckResult> checks;
  std::vector<Guarantee> guarantees;
  std::vector<Finding> findings;  ///< the most important first
  /// Work that was not finished when the run ended: `number` pieces, begun at `at`. The quantiles
  /// of `kind` count it with its age. A quantile whose tail it fills is marked as understated, and
  /// meets no expectation.
  std::vector<Event> unfinished{};
};

class Monitor {
 public:
  using Gauges = std::vector<std::pair<const EventKind*, std::uint64_t>>;
  /// Time series follow this many parts of a service; the result has all at the end of the run.
  static constexpr std::size_t max_parts_in_series = 100;

  /// Its nodes are down, and its upstreams are not known yet.
  explicit Monitor(const Service& service) : service_(service) {}
  Monitor(const Monitor&) = delete;
  Monitor& operator=(const Monitor&) = delete;
  virtual ~Monitor() = default;

  /// All services and their monitors exist, and no node has started.
  virtual void connect() {}
  /// An interval of the time series ends.
  virtual void sample() {}
  /// Added to those of the nodes (gauge_metric()).
  virtual Gauges gauges() const { return {}; }
  virtual std::vector<ServicePart> parts() const { return {}; }
  virtual MonitorReport finish() { return {}; }

  const Service& service() const { return service_; }
  /// Simulated time, which no clock fault changes.
  Time now() const;
  /// Counts an event of the service, also while its nodes are down.
  void emit(const EventKind& kind, std::uint64_t number = 0) const;

 private:
  const Service& service_;
};

}  // namespace faultline
