#include "sim/scenario/changes/spare_hosts.hpp"

#include <algorithm>

#include "sim/components/storage/conditional_write.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/model/stateless.hpp"
#include "sim/scenario/changes/change_tables.hpp"
#include "sim/scenario/changes/store_orders.hpp"
#include "sim/scenario/presets/presets.hpp"

namespace faultline {
namespace {

/// Whether `other`, as it is written, is a controller of the number of nodes of `service`.
bool scales_nodes_of(const Reading& reading, const Json& other, const std::string& service) {
  const Json& upstream = member_at(other, {"upstream"});
  const bool is_list = upstream.is_array() && upstream.size() == 1;
  if ((is_list ? upstream[0] : upstream) != service) return false;
  if (member_at(other, {"scales"}) == "cores") return false;
  const Json& preset_name = member_at(other, {"preset"});
  const Preset* const preset =
      preset_name.is_string() ? find_preset(preset_name.get<std::string>()) : nullptr;
  return std::ranges::any_of(reading.catalog, [&](const Model* model) {
    const std::string name(model->name());
    return !model->answers() &&
           (preset != nullptr ? preset->model == name : member_at(other, {"model"}) == name);
  });
}

/// The largest "max_size" that such a controller has at any time.
std::size_t most_nodes_managed(const Reading& reading, const Json& changes,
                               const std::string& service) {
  std::size_t most = 0;
  const auto take = [&](const Json& size) {
    if (size.is_number() && size >= 1 && size <= 1e9)
      most = std::max(most, size.get<std::size_t>());
  };
  for (const auto& [name, other] : member_at(reading.document.root(), {"services"}).items()) {
    if (!scales_nodes_of(reading, other, service)) continue;
    take(member_at(other, {"max_size"}));
    const std::string pointer = pointer_to("/services", name) + "/max_size";
    for (const Json& change : changes) take(member_at(change, {"set", pointer}));
  }
  return most;
}

std::size_t largest_surge(const Json& changes, const std::string& service, std::size_t nodes) {
  std::size_t surge = 0;
  for (const Json& change : changes) {
    if (member_at(change, {"deploy"}) != service) continue;
    if (member_at(change, {"strategy"}) == "blue_green") return nodes;
    if (member_at(change, {"strategy"}) == "recreate") continue;
    surge =
        std::max(surge, nodes_meant(member_at(change, {"max_surge"}), nodes, Rounding::up)
                            .value_or(share_of_nodes(default_rollout_share, nodes, Rounding::up)));
  }
  return surge;
}

}  // namespace

std::vector<Json> values_set(const Reading& reading, const std::string& service, const char* key) {
  std::vector<Json> values;
  for (const Json& change : member_at(reading.document.root(), {"changes"})) {
    const Json& set = member_at(change, {"set"});
    const auto note = [&](const std::string& pointer) {
      if (set.contains(pointer)) values.push_back(set[pointer]);
    };
    note(pointer_to(pointer_to("/services", service), key));
    if (member_at(change, {"deploy"}) == service) note(key);
  }
  return values;
}

std::set<std::size_t> sizes_set(const Reading& reading, const std::string& service,
                                const char* key) {
  std::set<std::size_t> sizes;
  for (const Json& size : values_set(reading, service, key)) {
    if (size.is_number() && size >= 1 && size <= 1e9) sizes.insert(size.get<std::size_t>());
  }
  return sizes;
}

bool is_elastic(const ServiceSettings& service) {
  return implements(*service.model, Stateless::interface_name) && service.copies == 1;
}

bool is_resizable_cache(const ServiceSettings& service) {
  return implements(*service.model, CacheInterface::interface_name) && service.copies == 1;
}

bool is_autoscaled(std::span<const ServiceSettings> services, std::size_t position) {
  return std::ranges::any_of(services, [&](const ServiceSettings& other) {
    return !other.model->answers() && std::ranges::contains(other.upstreams, position);
  });
}

std::size_t spare_hosts(const Reading& reading, ServiceSettings& service, std::size_t nodes,
                        std::size_t available) {
  const std::set<std::size_t> sizes = sizes_set(reading, service.name, "nodes");
  const std::size_t later = sizes.empty() ? 0 : *sizes.rbegin();
  const bool is_ring =
      later > 0 && service.copies == 1 && implements(*service.model, ResizableRing::interface_name);
  if (is_ring) service.initial_size = static_cast<std::uint32_t>(nodes);
  if (is_ring || is_resizable_cache(service)) {
    return service.spare = std::min(std::max(later, nodes) - nodes, available);
  }
  if (is_operable(service) && service.copies == 1) {
    const auto spare = spare_for_orders(reading, service.name, "nodes", nodes);
    if (spare) service.members = nodes;
    return service.spare = std::min(spare.value_or(0), available);
  }
  if (!is_elastic(service)) return 0;
  const Json& changes = member_at(reading.document.root(), {"changes"});
  const std::size_t most =
      std::max({nodes, later, most_nodes_managed(reading, changes, service.name)});
  const std::size_t growth = std::min(most - nodes, available);
  service.surge = std::min(largest_surge(changes, service.name, most), available - growth);
  return service.spare = growth + service.surge;
}

}  // namespace faultline
