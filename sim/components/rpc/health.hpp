// Who is alive, as health checks tell. Every model that checks health has these parameters, under
// these names: `included(&Parameters::check, health_parameters(), "check_")`.
//
//   Liveness server;
//   context.spawn(keep_checking(context, node, settings, [&](std::optional<bool> wants_requests) {
//     if (server.checked(wants_requests.has_value(), settings)) ...  // it has died, or is back
//   }));
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "sim/core/parameters.hpp"
#include "sim/model/node.hpp"

namespace faultline {

/// See health_parameters() for meanings, ranges and defaults in words.
struct HealthSettings {
  std::optional<Duration> every{};
  Duration timeout = std::chrono::seconds(1);
  std::int64_t fall = 3;
  std::int64_t rise = 2;
};
const ParameterTable<HealthSettings>& health_parameters();

/// What is believed of a server. One check proves little: it takes a few in a row that say the
/// contrary.
class Liveness {
 public:
  bool alive() const { return alive_; }

  /// A check has ended. Whether this changes what is believed.
  bool checked(bool well, const HealthSettings& settings) {
    if (well == alive_) {
      contrary_ = 0;
      return false;
    }
    if (++contrary_ < (alive_ ? settings.fall : settings.rise)) return false;
    contrary_ = 0;
    alive_ = !alive_;
    return true;
  }

 private:
  bool alive_ = true;
  std::int64_t contrary_ = 0;  ///< checks in a row
};

/// Checks a server for ever. `heard` gets whether it wants requests; nothing if it is silent.
/// Precondition: settings.every.
template <class Heard>
Task<> keep_checking(Context& context, EndpointId server, HealthSettings settings, Heard heard) {
  const Duration every = *settings.every;
  // Not all at once.
  co_await context.sleep(from_seconds(context.random().uniform(0, seconds(every))));
  for (;;) {
    const auto health =
        co_await call<Node>(context.endpoint(), server, HealthCheck{}, settings.timeout);
    heard(health ? std::optional(health->ready) : std::nullopt);
    co_await context.sleep(every);
  }
}

}  // namespace faultline
