#include "sim/scenario/reader/read_roles.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>

#include "sim/core/lists.hpp"
#include "sim/scenario/fault/roles.hpp"

namespace faultline {
namespace {

struct RoleWord {
  std::string_view word;
  Role role;
  bool all;
};
constexpr std::array role_words{
    RoleWord{"leader", Role::leader, false},      RoleWord{"leaders", Role::leader, true},
    RoleWord{"follower", Role::follower, false},  RoleWord{"followers", Role::follower, true},
    RoleWord{"random", Role::any, false},         RoleWord{"rest", Role::any, true},
    RoleWord{"primary", Role::leader, false},     RoleWord{"primaries", Role::leader, true},
    RoleWord{"replica", Role::follower, false},   RoleWord{"replicas", Role::follower, true},
    RoleWord{"secondary", Role::follower, false}, RoleWord{"secondaries", Role::follower, true},
    RoleWord{"standby", Role::follower, false},   RoleWord{"standbys", Role::follower, true},
    RoleWord{"master", Role::leader, false},      RoleWord{"masters", Role::leader, true}};

const ServiceSettings* service_before_slash(const Reading& reading, std::string_view name) {
  const std::size_t slash = name.rfind('/');
  if (slash == std::string_view::npos) return nullptr;
  for (const ServiceSettings& service : reading.scenario.services) {
    if (service.copy_named(name.substr(0, slash))) return &service;
  }
  return nullptr;
}

const RoleWord* role_word(std::string_view word) {
  const auto found = std::ranges::find(role_words, word, &RoleWord::word);
  return found == role_words.end() ? nullptr : &*found;
}

const ServiceSettings* service_named(const Reading& reading, const std::string& name) {
  const auto& regions = reading.scenario.topology.regions;
  if (std::ranges::contains(regions, name)) return nullptr;
  const auto& services = reading.scenario.services;
  const auto found =
      std::find_if(services.begin(), services.end(),
                   [&](const ServiceSettings& each) { return each.copy_named(name).has_value(); });
  return found == services.end() ? nullptr : &*found;
}

std::string why_no_leader(const Reading& reading, const ServiceSettings& service,
                          const std::string& deployment) {
  const auto& services = reading.scenario.services;
  std::string behind;
  for (const std::uint32_t position : service.upstreams) {
    const ServiceSettings& upstream = services[position];
    if (upstream.model == nullptr || !has_leader(*upstream.model)) continue;
    behind = fmt::format(", or \"{}/leader\" for the service behind it", upstream.name);
    break;
  }
  return fmt::format(
      "{} has no leader or followers: its model is {} (write \"{}/random\" for any node, \"{}\" "
      "for a fixed one{})",
      service.name, service.model->name(), deployment, service.node_name(0), behind);
}

/// Whether the service has too few nodes for all the roles of one fault to be different nodes.
bool too_few_nodes(const ServiceSettings& service, const RoleTarget& last,
                   const std::vector<RoleTarget>& roles) {
  const std::size_t copies = last.copy ? 1 : service.copies;
  std::size_t named = 0;
  std::size_t followers = 0;
  for (const RoleTarget& other : roles) {
    if (other.service != last.service || other.copy != last.copy) continue;
    ++named;
    if (other.role == Role::follower) ++followers;
  }
  return named > copies * service.nodes_each() || followers > copies * (service.nodes_each() - 1);
}

}  // namespace

bool names_role(const Reading& reading, const std::string& name) {
  const std::size_t slash = name.rfind('/');
  if (slash == std::string::npos) return service_named(reading, name) != nullptr;
  const auto& zones = reading.scenario.topology.zones;
  if (std::ranges::contains(zones, name, &Zone::name)) return false;
  const std::string word = name.substr(slash + 1);
  if (service_before_slash(reading, name) == nullptr) return role_word(word) != nullptr;
  return word.size() > 1 && std::isalpha(static_cast<unsigned char>(word.front())) != 0;
}

void read_role(Reading& reading, const std::string& name, const std::string& pointer,
               std::size_t side, std::vector<RoleTarget>& roles) {
  const std::string deployment = name.substr(0, name.rfind('/'));
  if (deployment == name) return read_role(reading, name + "/rest", pointer, side, roles);
  const ServiceSettings* named = service_before_slash(reading, name);
  if (named == nullptr) {
    reading.note_place_spelling(name, pointer);
    static_cast<void>(reading.service(deployment, pointer));  // reports it, with the nearest name
    return;
  }
  const ServiceSettings& service = *named;
  const std::string word = name.substr(deployment.size() + 1);
  const RoleWord* known = role_word(word);
  if (known == nullptr) {
    const auto names = collect(role_words, [&](const RoleWord& each) {
      return fmt::format("{}/{}", deployment, each.word);
    });
    reading.note_spelling(pointer, name, names);
    return reading.problem(pointer, fmt::format("unknown role \"{}\" (write leader, leaders, "
                                                "follower, followers, random, rest, or a number)",
                                                word));
  }
  RoleTarget target{static_cast<std::uint32_t>(&service - reading.scenario.services.data()),
                    std::nullopt, known->role, known->all, side};
  if (service.model == nullptr || service.hosts.empty()) {  // reported with the service
    return roles.push_back(target);
  }
  if (deployment != service.name) {
    const std::size_t copy = *service.copy_named(deployment);
    if (copy >= service.copies) {
      return reading.problem(pointer,
                             fmt::format("unknown replica group \"{0}\" ({1} has {1}.0 to {1}.{2})",
                                         deployment, service.name, service.copies - 1));
    }
    target.copy = static_cast<std::uint32_t>(copy);
  }
  if (target.role != Role::any && !has_leader(*service.model)) {
    return reading.problem(pointer, why_no_leader(reading, service, deployment));
  }
  const auto same_leader = [&](const RoleTarget& other) {
    return other.role == Role::leader && other.service == target.service &&
           other.copy == target.copy && (target.copy || service.copies == 1);
  };
  if (target.role == Role::leader && std::any_of(roles.begin(), roles.end(), same_leader)) {
    return reading.problem(pointer, "the fault names the leader twice (remove one)");
  }
  const auto& services = reading.scenario.services;
  for (std::uint32_t i = 0; service.shards_share_process && !target.all && i < services.size();
       ++i) {
    if (services[i].written_name() == service.name) target.same_process.push_back(i);
  }
  roles.push_back(target);
  if (too_few_nodes(service, target, roles)) {
    reading.problem(pointer, fmt::format("{} has no node left for \"{}\" (each role in a fault is "
                                         "a different node: name fewer, or add nodes)",
                                         deployment, name));
  }
}

}  // namespace faultline
