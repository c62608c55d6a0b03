// How a service calls the one behind it. Every model that stands in front of others has these
// parameters, under these names: `included(&Parameters::call, call_parameters())`, and checks them
// in its settle() with settle_calls().
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "sim/components/overload/backoff.hpp"
#include "sim/components/rpc/client_mode.hpp"
#include "sim/components/transport/settings.hpp"
#include "sim/core/parameters.hpp"
#include "sim/model/catalog.hpp"

namespace faultline {

/// A timeout of this length stands for none.
inline constexpr Duration no_timeout = std::chrono::hours(24);

/// See call_parameters() for meanings, ranges and defaults in words.
struct CallSettings {
  Duration timeout = std::chrono::milliseconds(500);  ///< of one attempt
  ClientChoice client;
  RetrySettings retry;
  bool retry_writes = false;
  std::optional<double> retry_budget;      ///< retries, as a share of requests
  std::optional<double> breaker_failures;  ///< the share of failures that opens the breaker
  std::int64_t breaker_calls = 20;
  Duration breaker_open_for = std::chrono::seconds(5);
  std::optional<std::int64_t> bulkhead;
  std::optional<double> hedge_quantile;
  std::optional<Duration> hedge_after;  ///< a fixed delay instead, as workloads have it
  std::optional<Duration> tie_after;
  bool cancels = false;
  bool deadlines = false;
  ConnectionSettings connection;
  /// Set by a model that decides itself what a refused connection leads to. `client` is then
  /// unused.
  bool has_own_failover = false;
  std::optional<Duration> connect_timeout;
  // A model sets the rest itself.
  bool is_application = false;   ///< Its usual driver is the one for Java.
  bool has_own_monitor = false;  ///< It marks nodes down, which ends the calls in flight to them.
  std::optional<std::int64_t> pool_size;  ///< The caller's own pool replaces that of the driver.
  std::optional<Duration> pool_timeout;
};
const ParameterTable<CallSettings>& call_parameters();
/// For the model's settle(): says what does not go together.
void settle_calls(const CallSettings& settings, Settlement& out);

}  // namespace faultline
