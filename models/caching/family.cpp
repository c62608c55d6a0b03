#include <algorithm>
#include <cmath>
#include <map>

#include "models/caching/cache/cache.hpp"
#include "models/caching/cdn/cdn.hpp"
#include "models/caching/proxy/proxy.hpp"
#include "sim/model/registry.hpp"
#include "sim/scenario/cache_rules.hpp"
#include "sim/scenario/rules.hpp"
#include "sim/scenario/topology_draft.hpp"

namespace faultline {
namespace {

/// Total capacity shrinks with the keys. Only nodes that divide the keys among them become fewer:
/// where each caches all keys, fewer nodes would see each key more often, and miss less.
class CacheScaling final : public ScenarioRules {
 public:
  void declare_scaling(const ScalingContext& context, const ServiceSettings& service,
                       Scaling& out) const override {
    const std::string_view model = service.model->name();
    if (model != cache::Cache::name && model != cdn::Cdn::name && model != proxy::Proxy::name) {
      return;
    }
    const auto balances_it = [&](const ServiceSettings& other) {
      return other.model->name() == "load_balancer" &&
             std::ranges::contains(other.upstreams, &service - context.services.data());
    };
    out.nodes = service.parameter("contact") == ParameterValue(std::string("by_key")) &&
                context.own_contact && std::ranges::none_of(context.services, balances_it);
    for (const char* capacity : {"entries", "memory", "dirty_entries"}) {
      out.factors.emplace_back(capacity, context.scale / context.kept);
    }
    out.factors.emplace_back("filter_keys", context.scale);
  }
};

/// A cache on an instance type fills that memory, unless it has a capacity of its own.
class CacheMemory final : public ScenarioRules {
 public:
  std::optional<std::string> refuse_change(const ServiceSettings& service,
                                           std::string_view key) const override {
    return refusal_if_initial(implements(*service.model, Flushable::interface_name) &&
                              (key == "warm" || key.starts_with("filter_")));
  }

  void before_settle(const ScenarioDraft& draft, ServiceSettings& service) const override {
    const auto* hosts = dynamic_cast<const TopologyDraft*>(&draft);
    if (hosts == nullptr || service.model->name() != cache::Cache::name) return;
    auto& parameters = *static_cast<cache::Parameters*>(service.parameters.get());
    // A digest is sized by the number of entries.
    if (parameters.entries || parameters.memory || parameters.summaries) return;
    const double bytes = usable_share * memory_for(draft, *hosts, service);
    if (bytes < 1e6) return;
    if (!service.upstreams.empty() && !draft.is_given(service, "warm")) {
      service.notes.emplace_back(
          R"(it starts empty, so a short run understates the hit ratio (set "warm": true))");
    }
    const auto megabytes = static_cast<Bytes>(std::floor(bytes / 1e6));
    const std::int64_t bound = max_entries / std::ssize(service.hosts);
    const double fitting = bytes / (static_cast<double>(draft.value_size_for(service)) + 32);
    if (draft.keys_asked_for(service) <= bound || fitting <= static_cast<double>(bound)) {
      parameters.memory = megabytes * 1'000'000;
      return;
    }
    parameters.entries = bound;
    service.notes.push_back("the hit ratio may be too low, since only " + std::to_string(bound) +
                            R"( entries a node are simulated by default (set "memory": ")" +
                            std::to_string(megabytes) + "MB\" for the whole instance)");
  }

 private:
  static constexpr std::int64_t max_entries = 1'000'000;  // It bounds the simulator's memory.
  static constexpr double usable_share = 0.75;  // ElastiCache: reserved-memory-percent is 25

  /// On its smallest host. The services there that state no memory share what the others leave.
  static double memory_for(const ScenarioDraft& draft, const TopologyDraft& hosts,
                           const ServiceSettings& service) {
    std::map<HostId, double> taken;
    std::map<HostId, int> sharers;
    for (const ServiceSettings& other : draft.services()) {
      const ParameterInfo* info =
          other.model != nullptr ? other.model->parameters().find("memory") : nullptr;
      const bool is_stated =
          info != nullptr && info->unit == Unit::size && draft.is_given(other, "memory");
      const ParameterValue value = is_stated ? other.parameter("memory") : ParameterValue();
      const auto* stated = std::get_if<std::string>(&value);
      for (const HostId host : other.hosts) {
        if (stated != nullptr) {
          taken[host] += parse_quantity(*stated, Unit::size);
        } else {
          ++sharers[host];
        }
      }
    }
    std::optional<double> smallest;
    for (const HostId host : service.hosts) {
      const double share = (hosts.instance_memory(host) - taken[host]) / sharers[host];
      smallest = std::min(smallest.value_or(share), share);
    }
    return smallest.value_or(0);
  }
};

class ProxyRules final : public ScenarioRules, public CacheRules {
 public:
  std::optional<bool> holds_copies(std::span<const ServiceSettings>,
                                   const ServiceSettings& service) const override {
    if (service.model->name() != proxy::Proxy::name) return std::nullopt;
    return !static_cast<const proxy::Parameters*>(service.parameters.get())->cache.passes_on;
  }
};

}  // namespace

void register_caching(Registry& registry) {
  registry.add_model<cache::Cache>();
  registry.add_model<cdn::Cdn>();
  registry.add_model<proxy::Proxy>();
  registry.add_rules<CacheScaling>();
  registry.add_rules<CacheMemory>();
  registry.add_rules<ProxyRules>();
}

}  // namespace faultline
