#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/components/replication/store_interfaces.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/text.hpp"
#include "sim/core/to_size.hpp"
#include "sim/model/seeded_parameters.hpp"
#include "sim/scenario/changes/read_changes.hpp"
#include "sim/scenario/changes/spare_hosts.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/cluster/leader_placement.hpp"
#include "sim/scenario/cluster/read_cluster.hpp"
#include "sim/scenario/presets/aliases.hpp"
#include "sim/scenario/presets/drivers.hpp"
#include "sim/scenario/presets/read_preset.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/reader/draft.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/scenario/service_cycles.hpp"

namespace faultline {
namespace {

const Model* find_model(Reading& reading, const Located& at) {
  const auto name = reading.text(at);
  if (!name) return nullptr;
  std::vector<std::string> names;
  for (const Model* model : reading.catalog) {
    if (model->name() == *name) return model;
    names.emplace_back(model->name());
  }
  reading.note_spelling(at.pointer, *name, names);
  std::string hint = find_preset(*name) != nullptr
                         ? fmt::format(R"(it is a preset: "preset": "{}")", *name)
                         : reading.hint(*name, names);
  if (find_preset(*name) == nullptr && !names.empty() && !nearest(*name, names))
    hint = "for a plug-in's model, pass --plugin; " + hint;
  reading.problem(at.pointer, fmt::format("unknown model \"{}\" ({})", *name, hint));
  return nullptr;
}

/// The hosts of a service: those of the places it is "on" (all, if it does not say), in turn from
/// each place, and at most "nodes" of them for each of its "copies".
class Placement {
 public:
  explicit Placement(Reading& reading) : reading_(reading) {}

  /// Fills in hosts and copies of `service`; no hosts if it is not known which there are.
  void read(ObjectReader& object, ServiceSettings& service, ClusterReader* cluster) {
    const std::size_t before = reading_.count();
    read_places(object, is_regional(service.preset));
    const bool known = !in_doubt_ && before == reading_.count();
    std::size_t most = 0;
    for (const auto& hosts : places_) most += hosts.size();
    const auto nodes = object.take("nodes");
    const auto copies = object.take("copies");
    if (known && most == 0) {
      reading_.problem(object.pointer(), "the service has no hosts (add hosts to its region)");
    }
    const bool counted = known && most > 0;
    if (cluster != nullptr) {
      alternate_zones();
      const std::size_t first = counted ? cluster->listed_hosts(most) : 0;
      if (first > 0)
        service.hosts = take_in_turn(first + cluster->reserve_hosts(first, most - first));
      return;
    }
    std::optional<std::size_t> copy_count = 1;
    if (copies) copy_count = reading_.whole_number(*copies, 1, most_copies);
    std::optional<std::size_t> each = std::max<std::size_t>(most / copy_count.value_or(1), 1);
    if (nodes) each = reading_.whole_number(*nodes, 1, counted ? most : most_nodes);
    if (!counted || !copy_count || !each) return;
    const std::size_t total = to_size(std::uint64_t{*copy_count} * *each);
    if (total > most) {
      reading_.problem(copies->pointer,
                       fmt::format("{} copies of {} nodes need {} hosts, but there are {} (add "
                                   "hosts, or use at most {} copies)",
                                   *copy_count, *each, total, most, most / *each));
      return;
    }
    const std::size_t spare =
        *copy_count > 1 ? 0 : spare_hosts(reading_, service, total, most - total);
    if (service.initial_size) alternate_zones();
    service.hosts = take_in_turn(total + spare);
    if (service.hosts.size() == total + spare) {
      service.copies = static_cast<std::uint32_t>(*copy_count);
    } else {
      service.hosts.clear();  // one was named twice, which has been said
    }
  }

 private:
  static constexpr std::size_t most_copies = 1'000'000;
  static constexpr std::size_t most_nodes = 200'000;  // where it is not known how many hosts

  void read_places(ObjectReader& object, bool in_one_region) {
    pointer_ = object.pointer();
    if (const auto on = object.take("on")) {
      pointer_ = on->pointer;
      for (const auto& [name, pointer] : reading_.texts(*on, "a place")) {
        places_.push_back(reading_.hosts(name, pointer, false));
        in_doubt_ |= places_.back().empty() || reading_.hosts_in_doubt(name);
      }
      return;
    }
    in_doubt_ = reading_.hosts_in_doubt();
    Json all = Json::array();
    for (const std::string& region : reading_.regions_with_hosts()) {
      places_.push_back(reading_.hosts(region, pointer_, false));
      all.push_back(region);
      if (in_one_region) break;
    }
    reading_.fill(object.at("on"), all);
  }

  void alternate_zones() {
    for (std::vector<HostId>& hosts : places_) {
      std::map<std::uint32_t, std::size_t> seen;
      std::map<HostId, std::size_t> round;
      for (const HostId host : hosts)
        round[host] = seen[reading_.scenario.topology.hosts[index_of(host)].zone]++;
      std::ranges::stable_sort(hosts, {}, [&](HostId host) { return round[host]; });
    }
  }

  std::vector<HostId> take_in_turn(std::size_t most) {
    std::vector<HostId> chosen;
    std::vector<bool> taken(reading_.scenario.topology.hosts.size(), false);
    for (std::size_t round = 0; chosen.size() < most; ++round) {
      for (const auto& hosts : places_) {
        if (round >= hosts.size() || chosen.size() == most) continue;
        const std::size_t host = index_of(hosts[round]);
        if (taken[host]) {
          reading_.problem(
              pointer_, fmt::format("{} is listed twice (a service has at most one node per host)",
                                    reading_.scenario.topology.hosts[host].name));
          return chosen;
        }
        taken[host] = true;
        chosen.push_back(hosts[round]);
      }
    }
    return chosen;
  }

  Reading& reading_;
  std::string pointer_;
  std::vector<std::vector<HostId>> places_;
  bool in_doubt_ = false;
};

/// Nodes before there are any: their numbers stand for them.
std::vector<EndpointId> numbered(std::span<const HostId> hosts) {
  std::vector<EndpointId> nodes;
  for (std::uint32_t i = 0; i < hosts.size(); ++i) nodes.push_back(static_cast<EndpointId>(i));
  return nodes;
}

/// Where each node stands: `place` is Host::region or Host::zone.
std::vector<std::uint32_t> places_of(const Reading& reading, std::span<const HostId> hosts,
                                     std::uint32_t Host::*place) {
  const auto& all = reading.scenario.topology.hosts;
  return collect(hosts, [&](HostId host) { return all[index_of(host)].*place; });
}

/// What the model says to its parameters. If it is not known on how many hosts: what it finds wrong
/// with few as well as with many.
Settlement ask_model(const Reading& reading, ServiceSettings& service) {
  draw_parameters(*service.model, service.parameters, reading.scenario.seed);
  const auto ask = [&] {
    Settlement settlement;
    service.model->settle(service.parameters.get(), preview(reading, service), settlement);
    return settlement;
  };
  if (!service.hosts.empty()) return ask();
  const auto ask_with = [&](std::size_t nodes) {
    const auto& some = reading.scenario.client_hosts;
    while (service.hosts.size() < nodes) {
      service.hosts.push_back(some[service.hosts.size() % some.size()]);
    }
    return ask();
  };
  Settlement with_few = ask_with(3);
  const Settlement with_many = ask_with(16);
  service.hosts.clear();
  std::erase_if(with_few.problems, [&](const Settlement::Problem& problem) {
    return problem.parameter == "nodes" ||
           std::none_of(with_many.problems.begin(), with_many.problems.end(),
                        [&](const auto& other) { return other.message == problem.message; });
  });
  return with_few;
}

/// Whether a parameter has part in the problem that could not be read, as has been said: the
/// default that stands in its place is nobody's fault.
bool is_doubtful(const Reading& reading, const ServiceSettings& service, const std::string& pointer,
                 const Settlement::Problem& problem) {
  if (reading.is_at_fault(place_of(pointer, problem.parameter))) return true;
  if (problem.parameter == "upstream") return false;
  const auto names = service.model->parameters().names();
  return std::any_of(names.begin(), names.end(), [&](const std::string& name) {
    const bool mentioned = problem.message.find(name) != std::string::npos;
    return mentioned && reading.is_at_fault(pointer_to(pointer, name));
  });
}

/// A router calls single shards, which have no drivers.
void check_client(Reading& reading, const ServiceSettings& service, const std::string& services) {
  if (service.model == nullptr || reading.count() > 0) return;
  const ParameterValue client = value_in_role(service, ParameterInfo::Role::client_mode);
  if (client == ParameterValue()) return;
  auto called = collect(service.upstreams, [&](std::uint32_t each) -> const ServiceSettings* {
    return &reading.scenario.services[each];
  });
  if (routes_shards(*service.model)) called.clear();
  reading.attempt(pointer_to(pointer_to(services, service.written_name()),
                             written_key(reading.scenario.services, service, "client")),
                  [&] { check_drivers(client_of(client), called); });
}

void settle(Reading& reading, ServiceSettings& service, const std::string& pointer) {
  ReadingDraft draft(reading);
  const bool knows_upstreams = !reading.is_at_fault(pointer_to(pointer, "upstream"));
  if (reading.scenario.tenants && draft.serves_tenants(service))
    service.tenants = reading.scenario.tenants;
  for (const ScenarioRules* rules : reading.registry.rules()) rules->before_settle(draft, service);
  Settlement settlement = ask_model(reading, service);
  service.notes.insert(service.notes.end(), settlement.notes.begin(), settlement.notes.end());
  static_cast<Conduct&>(service) = settlement;
  std::erase_if(settlement.problems, [&](const Settlement::Problem& problem) {
    return is_doubtful(reading, service, pointer, problem);
  });
  for (const Settlement::Problem& problem : settlement.problems) {
    draft.refuse(service, problem.parameter, problem.message);
  }
  for (const ScenarioRules* rules : reading.registry.rules()) rules->after_settle(draft, service);
  if (knows_upstreams && !service.upstreams.empty()) {
    reading.require_interfaces(service.model->needs(), draft.services()[service.upstreams.front()],
                               pointer_to(pointer, "upstream"));
  }
  if (!service.part_of.empty() && service.model->keeps_data()) return;  // a map store has no keys
  const ParameterList& list = service.model->parameters();
  for (const ParameterInfo& info : list.info()) {
    const ParameterValue value = list.read(service.parameters.get(), info.name);
    if (!std::holds_alternative<std::monostate>(value)) {
      reading.fill(pointer_to(pointer, written_key(draft.services(), service, info.name)),
                   to_json(value));
    }
  }
}

/// Reads what the model has declared. Without filling in: what is left out may be derived when the
/// service settles.
void read_parameters(Reading& reading, ServiceSettings& service, ObjectReader& object) {
  const ParameterList& list = service.model->parameters();
  for (const ParameterInfo& info : list.info()) {
    const auto value = object.take(info.name);
    if (!value || !reading.assign(list, service.parameters.get(), info, *value)) continue;
    const Duration end = reading.scenario.duration + reading.scenario.settle;
    if (info.dates && reading.span(*value).value_or(Duration::zero()) >= end) {
      reading.problem(value->pointer, fmt::format("is after the end of the run (it ends at {})",
                                                  print_duration(end)));
    }
  }
}

/// Takes the values of keys that nobody knows for those of the parameters that were probably meant:
/// the keys are reported, and what is wrong besides shows all the same.
void read_misspelt(Reading& reading, ServiceSettings& service, const Located& at) {
  const ParameterList& list = service.model->parameters();
  std::vector<std::string> names{
      "model",        "preset", "upstream", "on",          "nodes", "copies",    "instance_type",
      "startup_time", "drain",  "cold_for", "cold_factor", "cores", "per_region"};
  for (const ParameterInfo& info : list.info()) {
    names.push_back(info.name);
    if (!info.alias.empty()) names.push_back(info.alias);
  }
  const auto is_known = [&](const std::string& key) {
    return std::find(names.begin(), names.end(), key) != names.end();
  };
  for (const auto& [key, value] : at.value->items()) {
    if (is_known(key)) continue;
    const auto meant = nearest(key, names);
    if (!meant || at.value->contains(*meant)) continue;
    if (const ParameterInfo* info = list.find(*meant)) {
      reading.assign(list, service.parameters.get(), *info, {&value, pointer_to(at.pointer, key)});
    }
  }
}

/// What to say of a service without a model.
std::string without_model(const Reading& reading, const std::string& service) {
  if (reading.full()) return "";
  const auto models = collect(reading.catalog, &Model::name);
  std::vector<std::string> others;
  for (const auto& [name, other] : reading.document.root()["services"].items()) {
    if (name != service) others.push_back(name);
  }
  const auto meant = nearest(service, others);  // by --set, which adds what is not there
  return fmt::format("the service needs a \"model\" ({}one of {}) or a \"preset\" (one of {})",
                     meant ? fmt::format("did you mean \"{}\"? otherwise ", *meant) : "",
                     fmt::join(models, ", "), fmt::join(preset_names(), ", "));
}

/// Reads all but what is behind the service. What cannot be read keeps its default.
void read_service(Reading& reading, ServiceSettings& service, const Located& at,
                  std::vector<ServiceSettings>& parts) {
  if (!reading.is_object(at, "a service (an object with a \"model\")")) return;
  const std::vector<std::string> deciding{"model", "preset"};  // which other keys there are
  for (const auto& [key, value] : at.value->items()) {
    reading.note_key_spelling(at.pointer, key, deciding);
  }
  const Preset* preset = nullptr;
  if (at.value->contains("preset")) {
    preset = read_preset(reading, at);
    if (preset == nullptr) return;
    service.preset = preset->name;
    const Json model = preset->model;
    service.model = find_model(reading, {&model, pointer_to(at.pointer, "preset")});
    reading.fill(pointer_to(at.pointer, "model"), model);
  } else if (const auto model = at.value->find("model"); model != at.value->end()) {
    service.model = find_model(reading, {&*model, pointer_to(at.pointer, "model")});
  } else {
    reading.problem(at.pointer, without_model(reading, service.name));
  }
  if (service.model == nullptr) return;
  service.parameters = service.model->make_parameters();
  ObjectReader object(reading, at);
  object.take("model");
  object.take("preset");
  object.take("upstream");
  if (const auto per_region = object.take("per_region")) reading.boolean(*per_region);
  auto opened = ClusterReader::open(reading, object, service, preset);
  ClusterReader* const cluster = opened ? &*opened : nullptr;
  const bool on_own_hosts = place_on_own_hosts(reading, object, service, cluster);
  if (!on_own_hosts) Placement(reading).read(object, service, cluster);
  if (cluster != nullptr) cluster->place_shards(on_own_hosts);
  if (preset != nullptr) {
    const Preset& placed = preset_as_placed(reading, *preset, service, at);
    if (std::exchange(preset, &placed) != &placed) {
      const Json model = placed.model;
      service.model = find_model(reading, {&model, pointer_to(at.pointer, "preset")});
      service.parameters = service.model->make_parameters();
      reading.fill(pointer_to(at.pointer, "model"), model);
    }
  }
  for (const Checker* checker : reading.registry.checkers()) {
    if (checker->applies_to(*service.model)) service.checkers.push_back(checker);
  }
  read_aliases(reading, service.model->parameters(), object);
  if (preset != nullptr)
    answer_real_names(reading, *preset, service.model->parameters(), at, object);
  // Stored results and saved designs of format 1 may have this key. The level now decides it.
  const auto row_locks = at.value->contains("row_locks") ? object.take("row_locks") : std::nullopt;
  read_parameters(reading, service, object);
  read_lifecycle(reading, object, service);
  if (preset != nullptr) apply_preset(reading, *preset, service, at);
  const bool has_level = value_in_role(service, ParameterInfo::Role::isolation) != ParameterValue();
  if (row_locks && *row_locks->value != has_level) {
    reading.problem(row_locks->pointer,
                    R"(a store locks its rows if and only if it has an "isolation" (remove it))");
  }
  place_leaders(reading, object, service);
  if (cluster != nullptr) {
    cluster->add_parts(parts);
  } else if (at.value->contains("partitioner") && can_be_sharded(*service.model) &&
             service.model->parameters().find("partitioner") == nullptr) {
    object.take("partitioner");
    reading.problem(object.at("partitioner"),
                    R"(has no effect without "shards" (set them, as with --shards 4))");
  } else {
    read_misspelt(reading, service, at);
  }
}

/// The copies of a service have names of their own, which must not be those of others.
void refuse_names_of_copies(Reading& reading, const ServiceSettings& service, const Located& at) {
  if (service.copies == 1) return;
  const auto refuse = [&](const std::string& other, const char* what) {
    const auto copy = service.copy_named(other);
    if (!copy || *copy >= service.copies) return;
    reading.problem_at_key(
        at.pointer, service.name,
        fmt::format("one of its copies is named {}, and so is a {} (rename one of them)", other,
                    what));
  };
  for (const ServiceSettings& other : reading.scenario.services) refuse(other.name, "service");
  for (const std::string& region : reading.scenario.topology.regions) refuse(region, "region");
}

/// Who looks after the service at `position`, if `service` is to do the same; else null.
const ServiceSettings* looked_after_by(const Reading& reading, const ServiceSettings& service,
                                       std::uint32_t position) {
  const auto looks_after = [](const ServiceSettings& any) {
    return any.model != nullptr && !any.model->answers();
  };
  if (!looks_after(service)) return nullptr;
  for (const ServiceSettings& other : reading.scenario.services) {
    const auto& behind = other.upstreams;
    const bool same = std::find(behind.begin(), behind.end(), position) != behind.end();
    if (same && &other != &service && looks_after(other)) return &other;
  }
  return nullptr;
}

void add_upstream(Reading& reading, ServiceSettings& service, const std::string& name,
                  const std::string& pointer) {
  auto position = reading.service(name, pointer);
  if (!position) return;
  if (const ServiceSettings& named = reading.scenario.services[*position]; !named.part_of.empty())
    reading.problem(pointer, why_not_by_itself(named));
  if (service.model != nullptr && service.model->answers())
    position = entrance_of(reading.scenario.services, *position);
  const ServiceSettings& upstream = reading.scenario.services[*position];
  if (std::ranges::count(service.upstreams, *position) > 0) {
    if (service.model != nullptr && service.model->has_endpoints()) return;
    reading.problem(pointer, fmt::format("\"{}\" is listed twice", name));
  } else if (service.model != nullptr && !service.model->finds_copies() && upstream.copies > 1) {
    reading.problem(pointer, reading.needs_a_map(upstream));
  } else if (upstream.model != nullptr && !upstream.model->answers()) {
    reading.problem(pointer, reading.answers_nobody(upstream));
  } else if (const ServiceSettings* other = looked_after_by(reading, service, *position)) {
    reading.problem(pointer, fmt::format("\"{}\" already manages \"{}\" (only one service can)",
                                         other->name, name));
  } else {
    service.upstreams.push_back(*position);
  }
}

/// Of a service with endpoints, which may also name itself.
void read_named_upstreams(Reading& reading, ServiceSettings& service, const Located& at) {
  if (at.value->contains("upstream")) {
    reading.problem(pointer_to(at.pointer, "upstream"),
                    "the endpoints name the services that it calls (remove \"upstream\")");
  }
  for (const UpstreamName& named : service.model->named_upstreams(service.parameters.get())) {
    if (named.name != service.name) add_upstream(reading, service, named.name, named.place);
  }
}

void read_upstreams(Reading& reading, ServiceSettings& service, const Located& at) {
  if (!at.value->is_object()) return;
  if (service.model != nullptr && service.model->has_endpoints()) {
    return read_named_upstreams(reading, service, at);
  }
  const auto upstream = at.value->find("upstream");
  if (upstream == at.value->end()) return;
  const Located here{&*upstream, pointer_to(at.pointer, "upstream")};
  for (const auto& [name, pointer] : reading.texts(here, "a service")) {
    add_upstream(reading, service, name, pointer);
  }
  if (service.model != nullptr && service.model->keeps_data() && !service.upstreams.empty() &&
      !implements(*service.model, ExternalLeaderLock::interface_name)) {
    reading.problem(
        here.pointer,
        fmt::format("{} stores its own data and calls no other service (remove \"upstream\")",
                    service.model->name()));
  }
}

/// Whether a node of another service asks this one, by its name perhaps. Precondition: no service
/// stands upstream of itself.
bool is_asked_by_nodes(std::span<const ServiceSettings> services, std::uint32_t position) {
  for (std::uint32_t i = 0; i < services.size(); ++i) {
    const ServiceSettings& other = services[i];
    const auto& behind = other.upstreams;
    if (std::find(behind.begin(), behind.end(), position) == behind.end()) continue;
    if (!other.model->answers()) continue;
    const bool is_name = other.model->resolver(other.parameters.get()) != nullptr;
    if (!is_name || is_asked_by_nodes(services, i)) return true;
  }
  return false;
}

/// A window has those wait who are in front, and clients do not. Precondition: all are settled.
void refuse_unheeded_windows(Reading& reading, const std::string& pointer) {
  const auto& services = reading.scenario.services;
  for (std::uint32_t i = 0; i < services.size(); ++i) {
    if (!services[i].model->window(services[i].parameters.get())) continue;
    if (is_asked_by_nodes(services, i)) continue;
    reading.problem(pointer_to(pointer, services[i].name),
                    "the window has no effect: only clients call this service, and they ignore it "
                    "(put a service in front of it, or remove the window)");
  }
}

/// Settles services from the back to the front: what a model derives may depend on what is behind.
class Settling {
 public:
  Settling(Reading& reading, std::string pointer)
      : reading_(reading),
        pointer_(std::move(pointer)),
        state_(reading.scenario.services.size(), State::waiting) {
    reading.settled.assign(state_.size(), false);
  }

  void all() {
    for (std::uint32_t i = 0; i < state_.size(); ++i) settled(i);
  }

 private:
  enum class State { waiting, under_way, done };

  /// Whether all services are known well enough to be looked at before they have settled.
  bool is_sound() const {
    const auto& services = reading_.scenario.services;
    for (std::uint32_t i = 0; i < services.size(); ++i) {
      if (services[i].model == nullptr || services[i].hosts.empty()) return false;
      if (leads_to(services, i, i, Through::forwarders)) return false;
    }
    return true;
  }

  /// Whether the service could be settled, and all that is behind it.
  bool settled(std::uint32_t position) {
    ServiceSettings& service = reading_.scenario.services[position];
    const std::string pointer = pointer_to(pointer_, service.written_name());
    const std::string upstream = pointer_to(pointer, "upstream");
    if (state_[position] == State::done) return reading_.settled[position];
    if (state_[position] == State::under_way) {
      reading_.problem(upstream, "the service is its own upstream (remove the cycle)");
      return false;
    }
    state_[position] = State::under_way;
    bool known = service.model != nullptr;
    for (const std::uint32_t behind : service.upstreams) {
      // Endpoints may call back. Their rules check such calls once all services have settled.
      if (service.model != nullptr && service.model->has_endpoints() &&
          leads_to(reading_.scenario.services, behind, position)) {
        known &= is_sound();
        continue;
      }
      known &= settled(behind) && !reading_.scenario.services[behind].hosts.empty();
    }
    state_[position] = State::done;
    if (known) settle(reading_, service, pointer);
    reading_.settled[position] = known && !reading_.is_at_fault(upstream);
    return reading_.settled[position];
  }

  Reading& reading_;
  std::string pointer_;
  std::vector<State> state_;
};

}  // namespace

ServiceView preview(const Reading& reading, const ServiceSettings& service, std::uint32_t copy) {
  const auto hosts =
      std::span(service.hosts).subspan(copy * service.nodes_each(), service.nodes_each());
  ServiceView view{name_of_copy(service.name, service.copies, copy), numbered(hosts),
                   places_of(reading, hosts, &Host::region), reading.scenario.topology.regions,
                   places_of(reading, hosts, &Host::zone)};
  if (!service.is_cluster()) view.initial_size = service.initial_size;
  view.roster = Roster::initial(service.members, hosts.size());
  for (const std::uint32_t position : service.upstreams) {
    const ServiceSettings& behind = reading.scenario.services[position];
    const auto keeper = keeper_of(reading.scenario.services, position);
    const ServiceSettings& data = keeper ? reading.scenario.services[*keeper] : behind;
    const auto finds_rows = [](const ServiceSettings& one) {
      return one.model->serves(one.parameters.get(), OperationKind::query);
    };
    view.upstreams.push_back(
        {behind.name, keeper ? reading.scenario.services[*keeper].name : "", numbered(behind.hosts),
         places_of(reading, behind.hosts, &Host::region),
         places_of(reading, behind.hosts, &Host::zone),
         behind.model->contact(behind.parameters.get()), behind.copies,
         behind.model->resolver(behind.parameters.get()), finds_rows(behind) && finds_rows(data),
         behind.model->takes_bundles(behind.parameters.get()),
         behind.model->keeps_data() &&
             behind.model->data_kind(behind.parameters.get()) == DataKind::registers});
    if (behind.is_cluster()) view.upstreams.back().initial_size = behind.initial_size;
    view.upstreams.back().model = behind.model;
    view.upstreams.back().parameters = behind.parameters.get();
    if (behind.copies == 1 || reading.is_at_fault(pointer_to("/services", behind.name))) continue;
    const Claims claims = behind.model->claims(behind.parameters.get(), preview(reading, behind));
    view.upstreams.back().reads_lag = claims.otherwise == Claims::Else::latency;
  }
  return view;
}

void read_services(Reading& reading, ObjectReader& root) {
  const auto at = root.take("services");
  if (!at || !at->value->is_object() || at->value->empty()) {
    reading.problem(at ? at->pointer : "",
                    "the scenario needs \"services\" (as in {\"store\": {\"preset\": \"etcd\"}})");
    return;
  }
  const auto& regions = reading.scenario.topology.regions;
  auto& services = reading.scenario.services;
  std::vector<ServiceSettings> parts;
  for (const auto& [name, value] : at->value->items()) {
    reading.check_name("service", name, at->pointer);
    if (std::find(regions.begin(), regions.end(), name) != regions.end()) {
      reading.problem_at_key(at->pointer, name,
                             fmt::format("a region is also named \"{}\", so {}/0 could be a node "
                                         "or a host (rename one of them)",
                                         name, name));
    }
    services.emplace_back().name = name;
    read_service(reading, services.back(), {&value, pointer_to(at->pointer, name)}, parts);
  }
  append_cluster_parts(reading, std::move(parts));
  // From here on, regions and zones include the hosts that services have added.
  if (!reading.pricing->has_own_hosts.empty()) reading.index_places();
  for (const ServiceSettings& service : services) refuse_names_of_copies(reading, service, *at);
  std::size_t position = 0;
  for (const auto& [name, value] : at->value->items()) {
    read_upstreams(reading, services[position++], {&value, pointer_to(at->pointer, name)});
  }
  assign_drivers(services);
  for (const ServiceSettings& service : services) check_client(reading, service, at->pointer);
  Settling(reading, at->pointer).all();
  const auto& settled = reading.settled;
  if (std::find(settled.begin(), settled.end(), false) != settled.end()) return;
  if (!reading.is_at_fault(at->pointer)) {
    ReadingDraft draft(reading);
    for (const ScenarioRules* rules : reading.registry.rules()) rules->check_services(draft);
  }
  refuse_unheeded_windows(reading, at->pointer);
}

}  // namespace faultline
