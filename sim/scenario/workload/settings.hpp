// A workload as plain data: who asks what of which service, when, and what they do when it fails.
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/components/overload/backoff.hpp"
#include "sim/components/rpc/client_mode.hpp"
#include "sim/components/transport/settings.hpp"
#include "sim/core/distribution.hpp"
#include "sim/core/shared.hpp"
#include "sim/core/time.hpp"
#include "sim/engine/topology.hpp"
#include "sim/model/request.hpp"

namespace faultline {

// ---- arrivals: open loop, whatever the service does ------------------------------------------

/// The load moves linearly to `target`, a rate or a number of sessions, in `duration`.
struct LoadStage {
  Duration duration{0};
  double target = 0;
};

/// Independent arrivals: exponential gaps. Rates are per second.
struct PoissonArrivals {
  double rate = 1000;
  std::vector<LoadStage> stages{};  ///< from `rate` on
};
/// One arrival every 1/rate seconds.
struct ConstantArrivals {
  double rate = 1000;
  std::vector<LoadStage> stages{};  ///< from `rate` on
};
/// Poisson at `rate`, and at `burst_rate` during the first `burst_length` of every `period`.
struct BurstArrivals {
  double rate = 500;
  double burst_rate = 5000;
  Duration period = std::chrono::seconds(10);
  Duration burst_length = std::chrono::seconds(1);
};
/// Poisson whose rate swings between `low` and `high` as a sine of `period`, starting at the low.
struct DiurnalArrivals {
  double low = 100;
  double high = 1000;
  Duration period = std::chrono::hours(24);
};
/// Recorded arrivals: instants since the start of the run in ascending order, with what was asked
/// where the trace says so.
struct TraceArrivals {
  struct Entry {
    Time at;
    bool has_kind = false;
    bool has_key = false;
    OperationKind kind = OperationKind::get;
    Key key = 0;
    /// Of a transaction whose keys the trace says: those beside the first; else null.
    Shared<std::vector<Key>> more_keys{};
    std::optional<std::uint32_t> writes{};  ///< how many of its keys it writes, from the first
  };
  /// A point of a recorded load: the number of requests before an instant.
  struct Total {
    Time at;
    double requests = 0;
  };
  std::string file;
  std::vector<Entry> entries;
  /// Instead of entries, if the file has a rate or a count over time. Ascending from 0 requests.
  std::vector<Total> totals{};
};
/// Closed loop: every session asks, waits for the answer, thinks, and asks again.
struct ClosedLoop {
  Distribution think = Distribution::constant(0);
  std::vector<LoadStage> stages{};  ///< of the sessions that are active
};
using Arrivals = std::variant<PoissonArrivals, ConstantArrivals, BurstArrivals, DiurnalArrivals,
                              TraceArrivals, ClosedLoop>;

// ---- keys ---------------------------------------------------------------------------------------

struct Tenants;

struct KeySettings {
  enum class Kind {
    uniform,
    zipfian,  ///< rank r with probability ~ 1/r^exponent, ranks scattered over the keys
    latest,   ///< zipfian over recency: the newest insert is the likeliest (YCSB D)
    hotspot   ///< `hot_operations` of the operations go to `hot_keys` of the keys
  };
  Kind kind = Kind::uniform;
  std::uint64_t count = 1000;
  std::uint64_t first = 0;  ///< the number of the first of them
  double exponent = 0.99;
  double hot_keys = 0.2;
  double hot_operations = 0.8;
  std::optional<double> hot_key{};  ///< This share goes to one key, beside the distribution.
  /// If set, each of `homes` has an equal range of the keys, and this share of a region's requests
  /// is for the range of another region.
  std::optional<double> away{};
  std::vector<std::uint32_t> homes{};  ///< The reader derives these regions, in ascending order.
  std::shared_ptr<const Tenants> tenants{};  ///< The distribution then applies within each.
};

/// A transaction reads some keys, each once, and then writes some of them.
struct TransactionSettings {
  std::uint32_t keys = 2;
  std::uint32_t writes = 2;  ///< at most as many
  std::optional<bool> pairs;
  std::optional<bool> procedure{};
  bool is_interactive = false;     ///< Its client sends it statement by statement.
  bool is_routed_as_read = false;  ///< If it writes nothing, a replica may run it.
};

/// A query asks for all rows that have one of an attribute's values (check/history/attribute.hpp).
struct QuerySettings {
  std::uint32_t values = 100;  ///< how many the attribute has
};

/// Which page of a list a scan reads, and how the service finds it.
struct PageSettings {
  enum class By { cursor, offset };
  Distribution number = Distribution::constant(1);  ///< the first is 1
  By by = By::cursor;
};

/// Where some of a workload's clients are.
struct ClientSite {
  std::string name;  ///< of the region or the zone
  std::uint32_t region = 0;
};

struct WorkloadType;

struct WorkloadSettings {
  std::string name;
  std::string target;  ///< a service
  /// Sites and the share of the sessions at each; shares add up to 1. A site is a position among
  /// the hosts of clients: a region's number, or one of `zones`.
  std::vector<std::pair<std::uint32_t, double>> from;
  std::map<std::uint32_t, ClientSite> zones;
  Arrivals arrivals = PoissonArrivals{};
  /// Logical processes; open-loop arrivals are dealt to them in turn.
  std::uint32_t sessions = 100;
  /// Open loop: further sessions step in for those that still wait for an answer, up to so many in
  /// all; beyond that, arrivals wait for a session (and their latency counts the wait).
  std::uint32_t most_sessions = 100'000;
  KeySettings keys;
  /// Weights of the kinds of operations, in the order of OperationKind.
  std::array<double, operation_kinds> mix{0.5, 0.5};
  /// The rest of the mix: custom kinds, which are endpoints of the service that answers.
  struct EndpointWeight {
    OperationKind kind = OperationKind::get;
    bool safe = false;  ///< see Request::safe
    double weight = 0;
  };
  std::vector<EndpointWeight> endpoints{};
  TransactionSettings transaction;
  QuerySettings query;
  /// An add or a remove is of a number from 1 to this: an element, or an amount.
  std::uint32_t operands = 8;
  Distribution value_size = Distribution::constant(1000);  ///< bytes
  Distribution scan_length = Distribution::constant(50);   ///< keys; the size of a page
  PageSettings page;
  Criticality criticality = Criticality::critical;
  Duration timeout = std::chrono::milliseconds(500);  ///< of one attempt
  ClientChoice client;
  RetrySettings retry;
  std::optional<double> retry_budget{};  ///< as a share of the requests
  ConnectionSettings connection;         ///< each session has connections of its own
  /// Sends a read again, to another node, if it is not answered after this span; zero: never.
  Duration hedge_after{0};
  /// How a session picks the node to ask; the model's own rule unless the scenario says otherwise.
  enum class ContactRule { model, nearest, random, round_robin, by_key };
  ContactRule contact = ContactRule::model;
  /// Null: its clients send the requests of `mix` (population.hpp).
  const WorkloadType* type = nullptr;
  std::shared_ptr<void> parameters;  ///< of the type
  Time start{};
  Time stop = never;
  /// The workload ends there and the result says so. By default as many as a run can number.
  std::uint64_t most_operations = std::numeric_limits<OperationId>::max();
  /// What its reads expect of a row that the run has not written. Derived: see announce_demand().
  std::uint64_t row_size = 0;
  /// What "changes" make of it, ascending in time.
  struct Later {
    Time at{};
    std::shared_ptr<const WorkloadSettings> settings;
  };
  std::vector<Later> later{};
  std::optional<bool> read_before_write{};  ///< derived, if the scenario does not say
  std::optional<Duration> read_after_write{};
  std::optional<Duration> read_again{};
};

}  // namespace faultline
