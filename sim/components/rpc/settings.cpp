#include "sim/components/rpc/settings.hpp"

#include "sim/core/period.hpp"

namespace faultline {

using namespace std::chrono_literals;

const ParameterTable<CallSettings>& call_parameters() {
  static const ParameterTable<CallSettings> table{
      period("timeout", &CallSettings::timeout,
             "how long to wait for the service behind, at each attempt"),
      client_parameter(&CallSettings::client),
      included(&CallSettings::retry, retry_parameters(), "retry_"),
      boolean(
          "retry_writes", &CallSettings::retry_writes,
          "whether a write is tried again that may have happened: it may then happen twice, over a "
          "newer one"),
      number("retry_budget", &CallSettings::retry_budget, Unit::fraction,
             "retries at most, as a share of requests; no bound if it is not given"),
      number("breaker_failures", &CallSettings::breaker_failures, Unit::fraction,
             "the share of failed calls that opens the circuit breaker; there is none if it is not "
             "given")
          .above(0.0),
      integer("breaker_calls", &CallSettings::breaker_calls, "the calls of which that is a share")
          .between(1, 100'000),
      duration("breaker_open_for", &CallSettings::breaker_open_for,
               "how long an open breaker lets no call pass")
          .above(0ns),
      integer("bulkhead", &CallSettings::bulkhead,
              "calls to a service behind that may be under way at once; one more is refused here, "
              "so that a slow service takes no more threads than that; any number if it is not "
              "given")
          .between(1, 1'000'000),
      number("hedge_quantile", &CallSettings::hedge_quantile, Unit::fraction,
             "a read that takes longer than this share of them goes to another node, too; never if "
             "it is not given")
          .between(0.01, 0.9999),
      duration("tie_after", &CallSettings::tie_after,
               "a read goes to two nodes, to the second so much later, and whoever begins with it "
               "has the other one drop it (if its model drops requests; else both do it); to one "
               "only if this "
               "is not given"),
      boolean("cancels", &CallSettings::cancels,
              "whether a node that was slower than another is told that its answer is not needed "
              "(one with a request queue then drops it)"),
      boolean("deadlines", &CallSettings::deadlines,
              "whether to stop working for whoever has stopped waiting, and to tell those behind"),
      included(&CallSettings::connection, connection_parameters(), "connection_"),
  };
  return table;
}

void settle_calls(const CallSettings& settings, Settlement& out) {
  if (settings.tie_after && settings.hedge_quantile) {
    out.problems.push_back(
        {"tie_after", "tied requests go to two nodes already (leave hedge_quantile out)"});
  }
  if (settings.tie_after && *settings.tie_after >= settings.timeout) {
    out.problems.push_back(
        {"tie_after", "nobody waits for the second node any more (less than the timeout)"});
  }
  if (settings.cancels && !settings.tie_after && !settings.hedge_quantile) {
    out.problems.push_back({"cancels",
                            "no read goes to two nodes, of which one could be slower "
                            "(give hedge_quantile or tie_after)"});
  }
  for (const ConnectionProblem& problem : problems_of(settings.connection)) {
    out.problems.push_back({"connection_" + problem.parameter, problem.message});
  }
}

}  // namespace faultline
