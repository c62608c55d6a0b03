#include "sim/components/rpc/settings.hpp"

#include <algorithm>
#include <utility>

#include <fmt/ranges.h>

#include "sim/core/period.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/trimmed.hpp"

namespace faultline {

using namespace std::chrono_literals;

namespace {

ParameterLines<CallSettings> all_live(ParameterLines<CallSettings> part) {
  for (auto& line : part.lines) line.info.live = true;
  return part;
}

/// They are in the order of ClientMode.
const std::vector<ParameterInfo::Choice>& client_modes() {
  static const std::vector<ParameterInfo::Choice> modes{
      {"failover", "it avoids them, probes them until they recover, and follows the leader"},
      {"naive", "no failover: every request starts at the same node and waits for its timeout"},
      {"driver", "as the usual driver of the called store does; in an application, that for Java"}};
  return modes;
}

ClientChoice read_client(const ParameterInfo&, const ParameterValue& value, const std::string&) {
  const std::string written = detail::to_text(value);
  const auto mode = std::ranges::find(client_modes(), written, &ParameterInfo::Choice::name);
  if (mode != client_modes().end()) return static_cast<ClientMode>(mode - client_modes().begin());
  ClientChoice choice(ClientMode::driver);
  for (const std::string_view name : split_at(written, ','))
    choice.drivers.emplace_back(trimmed(name));
  return choice;
}

ParameterValue write_client(const ParameterInfo&, const ClientChoice& choice) {
  if (choice.drivers.empty()) return client_modes()[std::to_underlying(choice.mode)].name;
  return fmt::to_string(fmt::join(choice.drivers, ", "));
}

}  // namespace

ClientChoice client_of(const ParameterValue& written) { return read_client({}, written, ""); }

detail::AnyParameter client_line(std::ptrdiff_t offset) {
  detail::AnyParameter line = detail::line<ClientChoice>(
      "client", offset, ParameterKind::text, Unit::none,
      "how the client handles failed nodes; or the names of drivers, such as hikaricp, of which "
      "each serves its own store (`faultline models PRESET` lists them)",
      read_client, write_client);
  line.info.choices = client_modes();
  line.info.list = true;
  line.info.roles = {ParameterInfo::Role::client_mode};
  return line;
}

const ParameterTable<CallSettings>& call_parameters() {
  static const ParameterTable<CallSettings> table{
      period("timeout", &CallSettings::timeout, "timeout of each attempt to call an upstream")
          .live(),
      period(
          "connect_timeout", &CallSettings::connect_timeout,
          "timeout of a new connection to one host; by default that of the driver, or `timeout`"),
      client_parameter(&CallSettings::client),
      all_live(included(&CallSettings::retry, retry_parameters(), "retry_")),
      boolean("retry_writes", &CallSettings::retry_writes,
              "also retry writes whose outcome is unknown; a write may then apply twice and "
              "overwrite a newer one")
          .live(),
      number(
          "retry_budget", &CallSettings::retry_budget, Unit::fraction,
          "maximum retries as a fraction of requests; unlimited by default (Envoy: retry_budget)"),
      number("breaker_failures", &CallSettings::breaker_failures, Unit::fraction,
             "failure rate that opens the circuit breaker; no breaker by default (Resilience4j: "
             "failureRateThreshold)")
          .above(0.0),
      integer("breaker_calls", &CallSettings::breaker_calls,
              "number of calls over which the failure rate is measured")
          .between(1, 100'000),
      duration(
          "breaker_open_for", &CallSettings::breaker_open_for,
          "how long an open circuit breaker rejects calls (Resilience4j: waitDurationInOpenState)")
          .above(0ns),
      integer("bulkhead", &CallSettings::bulkhead,
              "maximum calls in flight to one upstream; further ones are rejected, so a slow "
              "upstream cannot hold more threads; unlimited by default")
          .between(1, 1'000'000)
          .live(),
      number("hedge_quantile", &CallSettings::hedge_quantile, Unit::fraction,
             "hedged requests: a read slower than this latency quantile is also sent to a second "
             "node; off by default")
          .between(0.01, 0.9999),
      duration("tie_after", &CallSettings::tie_after,
               "tied requests: a read goes to a second node after this delay, and the node that "
               "starts it first cancels the other, if its model supports that; off by default")
          .live(),
      boolean("cancels", &CallSettings::cancels,
              "cancel the slower of two hedged or tied requests; a node with a request queue then "
              "drops it")
          .live(),
      boolean("deadlines", &CallSettings::deadlines,
              "deadline propagation: drop requests whose caller has timed out, and pass the "
              "deadline to upstreams (gRPC deadlines)")
          .live(),
      included(&CallSettings::connection, connection_parameters(), "connection_"),
  };
  return table;
}

void settle_calls(const CallSettings& settings, Settlement& out) {
  if (settings.tie_after && settings.hedge_quantile) {
    out.problems.push_back(
        {"tie_after", "tied requests already go to two nodes (remove hedge_quantile)"});
  }
  if (settings.tie_after && *settings.tie_after >= settings.timeout) {
    out.problems.push_back(
        {"tie_after",
         "the call times out before the second request is sent (use less than timeout)"});
  }
  if (settings.cancels && !settings.tie_after && !settings.hedge_quantile) {
    out.problems.push_back(
        {"cancels",
         "has no effect unless reads go to two nodes (set hedge_quantile or tie_after)"});
  }
  for (const ConnectionProblem& problem : problems_of(settings.connection)) {
    out.problems.push_back({"connection_" + problem.parameter, problem.message});
  }
}

}  // namespace faultline
