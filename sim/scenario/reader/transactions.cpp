#include "sim/scenario/reader/transactions.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/components/storage/conditional_write.hpp"
#include "sim/components/transactions/messages.hpp"
#include "sim/scenario/presets/presets.hpp"
#include "sim/scenario/reader/check_kinds.hpp"

namespace faultline {
namespace {

void announce_along(Scenario& scenario, const Registry& registry, std::uint32_t position) {
  ServiceSettings& service = scenario.services[position];
  for (const ScenarioRules* rules : registry.rules()) rules->expect_transactions(service);
  for (std::size_t way = 0; !service.model->keeps_data() && way < service.upstreams.size(); ++way) {
    if (service.model->passes_on(service.parameters.get(), way, OperationKind::transaction))
      announce_along(scenario, registry, service.upstreams[way]);
  }
}

}  // namespace

/// A preset has a real name for its levels only to refuse the strongest.
PresetLevels levels_of_preset(const ServiceSettings& store) {
  const Preset* const preset = find_preset(store.preset);
  if (preset == nullptr) return {};
  const auto level = std::ranges::find(preset->defaults, "isolation", &PresetDefault::parameter);
  return {level != preset->defaults.end() ? level->value.get<std::string>() : "",
          !preset->real_names.contains("isolation")};
}

bool tests_conditions(const ServiceSettings& store) {
  return implements(*store.model, ConditionalWrites::interface_name) && !store.ignores_conditions;
}

std::string why_no_transaction(std::span<const ServiceSettings> services,
                               const ServiceSettings& target, bool has_steps) {
  constexpr OperationKind transaction = OperationKind::transaction;
  const ServiceSettings& store = who_answers(services, target, transaction);
  const std::string& name = store.preset.empty() ? store.name : store.preset;
  const bool is_interactive = implements(*store.model, InteractiveTransactions::interface_name);
  if (!serves(store, transaction)) {
    const bool lacks_level = is_interactive && store.preset.empty();
    return fmt::format(
        "{} has no transactions ({})", name,
        lacks_level ? R"(set "isolation")"
        : tests_conditions(store)
            ? "it offers conditional writes of one row: an application's compare_and_set, "
              "decrement or hold; for transactions use postgres, mysql, mongodb or cockroachdb"
            : "use postgres, mysql, mongodb, cockroachdb or spanner");
  }
  if (has_steps && !is_interactive) {
    return fmt::format(R"({} takes a transaction only as one request (write "rows" for "steps"))",
                       name);
  }
  for (const ServiceSettings& router : services) {
    // Other services than the target may have an unknown model, or no upstream.
    if (router.model == nullptr || router.upstreams.empty()) continue;
    if (routes_shards(*router.model) && !serves(router, transaction) && is_interactive &&
        &services[router.upstreams.front()] == &store)
      return fmt::format(
          "{} has no transactions with salts, lost_after or during_move: dual_write (remove it)",
          name);
  }
  if (!has_steps || serves(target, transaction)) return "";
  return fmt::format(R"("{}" cannot forward transactions (name "{}" directly))", target.name,
                     store.name);
}

void announce_transactions(Scenario& scenario, const Registry& registry) {
  for (const ServiceSettings& service : scenario.services) {
    for (const std::uint32_t called : service.transacts_at)
      announce_along(scenario, registry, called);
  }
  for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
    if (!asks_for(scenario.workloads[i], OperationKind::transaction)) continue;
    const std::uint32_t target = target_of(scenario, i);
    announce_along(scenario, registry, target);
    const ServiceSettings& store =
        who_answers(scenario.services, scenario.services[target], OperationKind::transaction);
    TransactionSettings& transaction = scenario.workloads[i].transaction;
    transaction.is_interactive = !store.isolation.empty() && transaction.procedure != true;
    transaction.is_routed_as_read = store.has_replica_snapshots;
  }
}

}  // namespace faultline
