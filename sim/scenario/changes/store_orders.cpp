#include "sim/scenario/changes/store_orders.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/components/placement/tenants.hpp"
#include "sim/scenario/changes/spare_hosts.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/fault/roles.hpp"
#include "sim/scenario/rules.hpp"

namespace faultline {

bool is_operable(const ServiceSettings& service) {
  return implements(*service.model, Operable::interface_name);
}

bool crashes_before(const Scenario& scenario, Time at) {
  return std::ranges::any_of(scenario.faults, [&](const FaultSettings& each) {
    return each.at < at && std::holds_alternative<CrashFault>(each.fault);
  });
}

std::optional<std::size_t> spare_for_orders(const Reading& reading, const std::string& service,
                                            const char* key, std::size_t size) {
  const std::set<std::size_t> sizes = sizes_set(reading, service, key);
  if (sizes.empty() || size > max_roster_size) return std::nullopt;
  // A node that replaces a dead one needs a host of its own, in any of the zones.
  const std::string pointer = pointer_to(pointer_to("/services", service), key);
  const Json& changes = member_at(reading.document.root(), {"changes"});
  const auto sets_size = [&](const Json& each) {
    return member_at(each, {"set"}).contains(pointer);
  };
  const bool may_replace =
      sizes.contains(size) || std::count_if(changes.begin(), changes.end(), sets_size) > 1;
  const std::size_t largest = std::max(size, *sizes.rbegin());
  return std::min(largest + (may_replace ? largest : 0), max_roster_size) - size;
}

StoreOrders::StoreOrders(Reading& reading, const ServiceSettings& store)
    : reading_(reading),
      store_(store),
      replicas_(store.members_each()),
      hosts_(store.is_cluster() ? hosts_in_use(store, store.copies) : replicas_) {}

std::optional<StoreOrder> StoreOrders::read(const std::string& key, const Located& value, Time at) {
  std::string refusal;
  if (store_.model->front_door(store_.parameters.get()) != nullptr) {
    refusal = "is a managed service, whose provider decides its nodes and leaders (remove this)";
  } else if (key == "leader" && !has_leader(*store_.model)) {
    refusal = "has no leader (remove this change)";
  } else if (!is_operable(store_)) {
    refusal = fmt::format(
        "has the model {}, whose members and leader no operator can change (use faultline compare, "
        "or a store that is built on raft or leader_follower)",
        store_.model->name());
  } else {
    return key == "leader" ? read_leader(value, at) : read_size(key == "hosts", value);
  }
  reading_.problem(value.pointer, store_.name + " " + refusal);
  return std::nullopt;
}

std::string StoreOrders::why_not(bool of_hosts, std::size_t size) const {
  if (of_hosts && !store_.shards_share_process) {
    return fmt::format(R"({0} does not move replicas between hosts (change "shards", or )"
                       "{0}.nodes for the replicas of each shard)",
                       store_.name);
  }
  if (!store_.members) {
    return fmt::format(R"(the size of {} cannot change together with "shards", nor with "copies", )"
                       R"("home_replicas", "balance" or "lost_after", nor beyond {} hosts (use )"
                       "faultline compare)",
                       store_.name, max_roster_size);
  }
  if (store_.shards_share_process && store_.is_cluster() &&
      (of_hosts ? size < replicas_ : size > hosts_)) {
    return fmt::format("{} replicas of each shard do not fit on {} hosts (keep as many hosts)",
                       of_hosts ? replicas_ : size, of_hosts ? size : hosts_);
  }
  if (size > store_.nodes_each()) {
    return fmt::format("{} has hosts for only {} nodes (add hosts to the topology)", store_.name,
                       store_.nodes_each());
  }
  return "";
}

std::optional<StoreOrder> StoreOrders::read_size(bool of_hosts, const Located& value) {
  const auto size = reading_.whole_number(value, 1, max_roster_size);
  if (!size) return std::nullopt;
  if (const std::string why = why_not(of_hosts, *size); !why.empty()) {
    reading_.problem(value.pointer, why);
    return std::nullopt;
  }
  (of_hosts ? hosts_ : replicas_) = *size;
  has_resized_ = true;
  return StoreOrder{of_hosts ? StoreOperation::Kind::hosts : StoreOperation::Kind::replicas, *size};
}

std::optional<StoreOrder> StoreOrders::read_leader(const Located& value, Time at) {
  const auto place = reading_.text(value);
  const std::size_t problems = reading_.count();
  const auto hosts = place ? reading_.hosts(*place, value.pointer, false) : std::vector<HostId>();
  if (!place || reading_.count() > problems) return std::nullopt;
  StoreOrder order{.kind = StoreOperation::Kind::leader, .place = *place};
  order.may_lead.resize(store_.hosts.size());
  const std::size_t nodes = store_.nodes_each();
  // After a crash, and where replicas move between hosts, any node may be a member.
  const bool is_unknown =
      has_resized_ && (crashes_before(reading_.scenario, at) || store_.shards_share_process);
  const std::size_t members = is_unknown ? nodes : replicas_;
  // A region or a zone is for all shards. A host or a node is for the shards that it has.
  order.is_site = !reading_.scenario.topology.zones_of(*place).empty();
  const auto node = order.is_site ? std::nullopt : reading_.node(*place, value.pointer);
  std::optional<std::string> refusal;
  for (std::uint32_t copy = 0; copy < store_.copies; ++copy) {
    if (node && store_.copies > 1 && node->number / nodes != copy) continue;
    refusal = fmt::format(
        R"({} has no node in "{}" at that time (name a place where it has one))",
        order.is_site ? name_of_copy(store_.name, store_.copies, copy) : store_.name, *place);
    const ServiceView group = preview(reading_, store_, copy);
    for (std::uint32_t number = 0; number < members; ++number) {
      if (!std::ranges::contains(hosts, store_.hosts[copy * nodes + number])) continue;
      std::optional<std::string> own;
      for (const ScenarioRules* rules : reading_.registry.rules()) {
        if (!own) own = rules->refuse_leader(store_, group, number);
      }
      order.may_lead[copy * nodes + number] = !own;
      if (refusal) refusal = own;
    }
    if (refusal && order.is_site) break;
  }
  if (!refusal || (!order.is_site && std::ranges::contains(order.may_lead, true))) return order;
  reading_.problem(value.pointer, *refusal);
  return std::nullopt;
}

std::optional<StoreOrders::Isolation> StoreOrders::read_isolation(const Located& value,
                                                                  const Json& settings) {
  const auto name = reading_.text(value);
  if (!name) return std::nullopt;
  const auto refuse = [&](const std::string& why) {
    reading_.problem(value.pointer, why);
    return std::nullopt;
  };
  if (!store_.is_cluster())
    return refuse(store_.name + R"( is not sharded (use a store with "shards"))");
  if (!store_.tenants)
    return refuse(store_.name + R"( has no tenants (add them to a workload's "keys"))");
  if (!sizes_set(reading_, store_.name, "shards").empty() || settings.contains("balance") ||
      settings.contains("lost_after"))
    return refuse(R"(a store that isolates a tenant cannot change its "shards", nor have )"
                  R"("balance" or "lost_after" (use faultline compare))");
  const auto& [names, all] = *store_.tenants;
  const auto group = std::ranges::find(names, *name) - names.begin();
  if (group == std::ssize(names))
    return refuse(fmt::format(R"(unknown tenant "{}" ({}))", *name, reading_.hint(*name, names)));
  const auto members = std::ranges::equal_range(all, group, {}, &Tenants::Tenant::group);
  if (members.size() > 1) return refuse(*name + " is a group of tenants (name a single one)");
  if (!isolated_.insert(*name).second)
    return refuse(*name + " has its own shard already (remove this)");
  const std::size_t shards = store_.initial_size.value_or(store_.copies) + isolated_.size();
  if (shards > store_.copies)
    return refuse(store_.name + " has no room for a shard (start with fewer)");
  return Isolation{static_cast<std::uint32_t>(members.begin() - all.begin()),
                   static_cast<std::uint32_t>(shards)};
}

}  // namespace faultline
