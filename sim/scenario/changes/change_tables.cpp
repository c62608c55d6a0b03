#include "sim/scenario/changes/change_tables.hpp"

#include <cmath>

#include "sim/core/to_size.hpp"
#include "sim/core/try_to.hpp"

namespace faultline {

std::size_t share_of_nodes(double share, std::size_t nodes, Rounding rounding) {
  constexpr double slack = 1e-9;
  const double exact = share * static_cast<double>(nodes);
  return static_cast<std::size_t>(rounding == Rounding::up ? std::ceil(exact - slack)
                                                           : std::floor(exact + slack));
}

std::optional<std::size_t> nodes_meant(const Json& given, std::size_t nodes, Rounding rounding) {
  if (given.is_number_integer() && given >= 0)
    return std::min(to_size(given.get<std::uint64_t>()), nodes);
  if (!given.is_string() || !given.get_ref<const std::string&>().ends_with('%'))
    return std::nullopt;
  const auto share = try_parse_quantity(given.get<std::string>(), Unit::fraction);
  if (!share || *share < 0 || *share > 1) return std::nullopt;
  return share_of_nodes(*share, nodes, rounding);
}

namespace tables {

const ParameterTable<DeployDraft>& deploy() {
  static const ParameterTable<DeployDraft> table{
      choice("strategy", &DeployDraft::strategy, "how the nodes are replaced",
             {{"rolling", Strategy::rolling, "a few at a time: see max_surge and max_unavailable"},
              {"blue_green", Strategy::blue_green,
               "a second fleet starts and takes all traffic at once; the old one stands by"},
              {"recreate", Strategy::recreate, "all nodes stop before the new ones start"}}),
      number("canary", &DeployDraft::canary, Unit::fraction,
             "share of the traffic that the new version gets, until the next deploy or rollback")
          .between(0.001, 0.99),
      distribution("latency", &DeployDraft::latency, Unit::duration,
                   "time that the new version adds to each request, off the CPU"),
      number("error_rate", &DeployDraft::error_rate, Unit::fraction,
             "share of the requests that the new version fails"),
  };
  return table;
}

const ParameterTable<Lifecycle>& pace() {
  static const ParameterTable<Lifecycle> table{
      duration("startup_time", &Lifecycle::start_up,
               "time from ordering a node until it serves; 10s by default"),
      duration("drain", &Lifecycle::drain,
               "time that a node has to finish its requests before it is stopped; 10s by default"),
  };
  return table;
}

const ParameterTable<Lifecycle>& lifecycle() {
  static const ParameterTable<Lifecycle> table{
      pace().lines(),
      duration("cold_for", &Lifecycle::cold_for,
               "how long a node is slower after a start or restart during the run"),
      number("cold_factor", &Lifecycle::cold_factor, Unit::none,
             "how many times its usual CPU time a cold node needs at first; falls linearly to 1")
          .between(1, 1000),
  };
  return table;
}

}  // namespace tables

}  // namespace faultline
