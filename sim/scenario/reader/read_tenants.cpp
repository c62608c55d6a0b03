#include "sim/scenario/reader/read_tenants.hpp"

#include <algorithm>
#include <cmath>
#include <memory>
#include <set>

#include <fmt/format.h>

#include "sim/components/placement/tenants.hpp"
#include "sim/components/storage/conditional_write.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/reader/check_kinds.hpp"
#include "sim/scenario/reader/draft.hpp"

namespace faultline {
namespace {

struct TenantGroup {
  std::optional<double> share;
  std::size_t count = 1;
};

/// Reads "30%", {"count": 200} or {"count": 5, "share": "10%"}.
TenantGroup read_tenant_group(Reading& reading, const Located& at) {
  if (!at.value->is_object()) return {reading.number(at, Unit::fraction, 0, 1)};
  ObjectReader object(reading, at);
  const auto share = object.take("share");
  const auto count = object.take("count");
  return {share ? reading.number(*share, Unit::fraction, 0, 1) : std::nullopt,
          count ? reading.whole_number(*count, 1, max_tenants).value_or(1) : 1};
}

/// Divides the keys from `first` to `end`. Throws BadValue.
std::vector<Tenants::Tenant> divide_keys(const std::vector<TenantGroup>& groups, Key first,
                                         Key end) {
  double rest = 1;
  double without_share = 0;
  for (const TenantGroup& group : groups) {
    rest -= group.share.value_or(0);
    without_share += group.share ? 0 : static_cast<double>(group.count);
  }
  if (without_share > 0 ? rest < 1e-9 : std::abs(rest) > 1e-9) {
    throw BadValue(fmt::format(
        "the shares add up to {:.6g} % (make that 100 %, or leave the rest to tenants without one)",
        100 * (1 - rest)));
  }
  std::vector<Tenants::Tenant> all;
  const auto keys = static_cast<double>(end - first);
  auto edge = static_cast<double>(first);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto count = static_cast<double>(groups[i].count);
    for (std::size_t member = 0; member < groups[i].count; ++member) {
      const auto from = static_cast<Key>(std::llround(edge));
      edge += keys * (groups[i].share ? *groups[i].share / count : rest / without_share);
      const Key to = std::min(static_cast<Key>(std::llround(edge)), end);
      if (to <= from) throw BadValue(R"(a tenant would have no key (raise its share, or "count"))");
      all.push_back({from, to - from, static_cast<std::uint8_t>(i)});
    }
  }
  if (all.size() > max_tenants)
    throw BadValue(fmt::format("there are more than {} tenants (use fewer)", max_tenants));
  return all;
}

/// Whether a store divides keys among its nodes by a rule of its own, without a shard map.
bool ignores_tenants(const Reading& reading, const ServiceSettings& store) {
  const Model& model = *store.model;
  if (!model.keeps_data() || implements(model, CacheInterface::interface_name)) return false;
  if (model.parameters().find("partitioner") != nullptr) return true;
  if (!can_be_sharded(model)) return false;
  if (model.parameters().find("partitions") != nullptr &&
      store.parameter("partitions") != ParameterValue())
    return true;
  const ServiceView view = preview(reading, store);
  std::set<std::set<EndpointId>> owners;
  for (Key key = 0; key < 100; ++key) {
    const auto nodes = model.replica_nodes(store.parameters.get(), view, key);
    owners.emplace(nodes.begin(), nodes.end());
  }
  return owners.size() > 1 || (store.initial_size && !store.is_cluster());
}

/// Returns what in a workload with tenants does not go with them, or nothing.
const char* conflict_with_tenants(const WorkloadSettings& workload, const Tenants& tenants) {
  const auto* trace = std::get_if<TraceArrivals>(&workload.arrivals);
  if (workload.type != nullptr) return "tenants need a mix of requests (remove them)";
  if (trace != nullptr && std::ranges::any_of(trace->entries, &TraceArrivals::Entry::has_key))
    return "the trace names its own keys (remove the tenants, or the keys of the trace)";
  if (asks_for(workload, OperationKind::query))
    return "a query reads the rows of all tenants (send queries from a workload without tenants)";
  if (asks_for(workload, OperationKind::transaction) &&
      std::ranges::min(tenants.all, {}, &Tenants::Tenant::count).count < workload.transaction.keys)
    return R"(a tenant has fewer keys than a transaction reads (raise "count"))";
  return nullptr;
}

}  // namespace

void read_tenants(Reading& reading) {
  for (const auto& [name, workload] : member_at(reading.document.root(), {"workloads"}).items()) {
    if (!member_at(workload, {"keys"}).contains("tenants")) continue;
    const Located at{&workload["keys"]["tenants"],
                     pointer_to("/workloads", name) + "/keys/tenants"};
    if (!reading.is_object(at, R"(an object (such as {"acme": "30%", "small": {"count": 200}}))"))
      continue;
    Tenants tenants;
    std::vector<TenantGroup> groups;
    for (const auto& [tenant, value] : at.value->items()) {
      reading.check_name("tenant", tenant, at.pointer);
      if (tenant.contains('.'))
        reading.problem_at_key(at.pointer, tenant, "a dot divides a metric's name (remove it)");
      tenants.names.push_back(tenant);
      groups.push_back(read_tenant_group(reading, {&value, pointer_to(at.pointer, tenant)}));
    }
    if (reading.is_at_fault(at.pointer)) continue;
    reading.attempt(at.pointer, [&, keys = key_range_of(workload)] {
      if (groups.size() > max_tenant_names)
        throw BadValue(fmt::format(R"(there are more than {} names (group tenants with "count"))",
                                   max_tenant_names));
      tenants.all = divide_keys(groups, keys.first, keys.second);
      auto& known = reading.scenario.tenants;
      if (!known) known = std::make_shared<const Tenants>(tenants);
      if (*known != tenants)
        throw BadValue(R"(another workload has other tenants (give both the same "tenants", )"
                       R"("count" and "first"))");
    });
  }
}

void check_tenants(Reading& reading) {
  if (!reading.scenario.tenants) return;
  for (const ServiceSettings& service : reading.scenario.services) {
    if (!service.tenants || !ignores_tenants(reading, service)) continue;
    reading.problem(pointer_to("/services", service.written_name()),
                    R"(this store hashes each key to its own nodes or partitions, and cannot keep )"
                    R"(a tenant together (use a store with "shards", such as postgres))");
  }
  for (const WorkloadSettings& workload : reading.scenario.workloads) {
    const char* conflict =
        workload.keys.tenants ? conflict_with_tenants(workload, *workload.keys.tenants) : nullptr;
    if (!workload.keys.homes.empty())
      conflict = R"(keys cannot have both tenants and home regions (remove "away" and the )"
                 "geographic partitioner)";
    if (conflict != nullptr)
      reading.problem(pointer_to("/workloads", workload.name) + "/keys", conflict);
  }
}

}  // namespace faultline
