// Business effects, such as a charge, and their checks. A request and all its retries count as one.
//
//   at_most_once     no request has had the same effect twice
//   all_or_nothing   a request that has had one effect of a group ("order.charge", "order.ship")
//                    has had all of them, unless it still waits for a consumer when the run ends
//
// The write of a row that is named after its request takes effect if the store has the row in the
// end: two such writes are one, and one that a failover has lost is none. An effect whose outcome
// is unknown counts as whichever satisfies the check.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "models/serving/application/locks.hpp"
#include "models/serving/application/row_versions.hpp"
#include "models/serving/application/sales.hpp"
#include "models/serving/application/step.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/model/registry.hpp"
#include "sim/model/store_log.hpp"

namespace faultline::application {

/// The rules give them to the services that have effects.
inline constexpr Checker at_most_once{"at_most_once", [](const Model&) { return false; }, nullptr};
inline constexpr Checker all_or_nothing{"all_or_nothing", [](const Model&) { return false; },
                                        nullptr};

inline constexpr EventKind repeated_effect =
    counter_metric("repeated_effects", {.headline = true, .better = MetricStyle::Better::less});
/// A request that a fault caught in flight counts in that fault's phase.
inline constexpr EventKind partial_request = [] {
  EventKind kind =
      counter_metric("partial_requests", {.headline = true, .better = MetricStyle::Better::less});
  kind.counts_while_settling = true;
  return kind;
}();

struct Effect {
  std::string_view name;
  OperationId request = 0;
  Time at{};
  const Monitor* application = nullptr;
  Outcome outcome = Outcome::unknown;
  std::optional<std::pair<StoreLog::Store, Key>> row{};
};

/// What all applications of a run share. No fault touches it.
struct RunState {
  static RunState& of(World& world);
  /// `name` must outlive the run.
  Effect& add_effect(std::string_view name, OperationId request, const Context& node) {
    return effects.emplace_back(Effect{name, request, node.elapsed(), node.service().monitor});
  }
  /// What stands for the operation of a call or a record under for_each, each of which is a request
  /// of its own. It is a hash, unless there are effects to check.
  OperationId identity_of_item(OperationId request, std::uint64_t item);

  std::deque<Effect> effects;
  FlatMap<std::uint64_t, OperationId> items;
  std::set<std::string> effect_names;
  std::uint64_t unrecorded_writes = 0;
  RowVersions versions;
  Sales sales;
  Locks locks;
  std::map<std::pair<std::string_view, Key>, std::uint64_t> fences;  ///< by store and row
  std::map<std::string, EndpointId> node_ids;  ///< by name; filled when it is first needed
};

/// A record from an outbox does not know its request, but a fresh key is named after it.
OperationId request_behind(OperationId operation, Key key);
/// The names of the effects in these endpoints, each once.
std::vector<std::string> effects_of(const std::vector<NamedList<Step>>& endpoints);
/// "order" of "order.charge"; empty without a dot.
std::string_view group_of(std::string_view effect);

/// Checks the effects of one service, the groups that they belong to, and its sales.
class EffectMonitor final : public Monitor {
 public:
  EffectMonitor(const Service& service, std::vector<std::string> effects, std::string sales_caveat);
  MonitorReport finish() override;
  bool has(std::string_view effect) const { return std::ranges::contains(effects_, effect); }

 private:
  std::vector<std::string> effects_;
  std::string sales_caveat_;
};

}  // namespace faultline::application
