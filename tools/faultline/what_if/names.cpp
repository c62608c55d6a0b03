#include "tools/faultline/what_if/names.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/model/flushable.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/cluster/leader_placement.hpp"
#include "sim/scenario/fault/roles.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/scenario/schema/regional_name.hpp"
#include "sim/scenario/schema/tables.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/commands/starters.hpp"
#include "tools/faultline/terminal/console.hpp"

namespace faultline::what_if {
namespace {

/// Paths below an object, by their short names.
using Keys = std::map<std::string, std::string>;

const Model* model_in(const Json& scenario, const Json& service) {
  Json name = member_at(service, {"model"});
  if (const Preset* preset = preset_of_service(service)) {
    const bool is_global = member_at(scenario, {"topology", "regions"}).size() > 1;
    name = is_global && preset->across_regions ? preset->across_regions->model : preset->model;
  }
  for (const Model* model : catalog()) {
    if (name == std::string(model->name())) return model;
  }
  return nullptr;
}

Keys keys_of(const ParameterList& parameters, std::initializer_list<const char*> more) {
  Keys keys;
  for (const char* key : more) keys[key] = key;
  for (const ParameterInfo& info : parameters.info()) {
    for (const std::string& key : {info.name, info.alias}) keys[key] = key;
  }
  keys.erase("");
  return keys;
}

Keys service_keys(const Model& model, const Json& service = {}) {
  Keys keys = keys_of(model.parameters(),
                      {"nodes", "cores", "instance_type", "on", "copies", "preset", "per_region"});
  if (keys.contains("read_quorum")) keys.insert({{"R", "read_quorum"}, {"W", "write_quorum"}});
  for (const char* key : {"replicas", "replication_factor", "nodes"}) {
    if (model.keeps_data() && keys.contains(key)) keys.insert({{"N", key}, {"RF", key}});
  }
  if (implements(model, Operable::interface_name)) keys.emplace("startup_time", "startup_time");
  if (model.consumes()) keys.emplace("consumers", "nodes");
  // Its shards are behind a router that is a service with settings of its own.
  if (member_at(service, {"copies"}) > 1 && !service.contains("shards")) {
    keys.emplace("shards", "copies");
    return keys;
  }
  if (!can_be_sharded(model)) return keys;
  for (const char* key : {"shards", "hosts", "routers", "home_replicas"}) keys[key] = key;
  if (leads_by_position(model)) keys["preferred_leader"] = "preferred_leader";
  for (const ParameterInfo& info : shard_router(catalog())->parameters().info()) {
    const std::string key = router_key(model, info.name);
    keys[key] = key;
  }
  return keys;
}

Keys workload_keys(const Json& workload = {}) {
  Keys keys = keys_of(tables::workload(), {"from", "mix", "arrivals", "retry", "connection"});
  keys["attempts"] = "retry/attempts";
  keys["away"] = "keys/away";
  if (workload.contains("subscribe"))
    keys.insert({{"transport", "subscribe/by"}, {"poll_interval", "subscribe/interval"}});
  return keys;
}

Keys scenario_keys() {
  return {{"duration", "duration"}, {"warmup", "warmup"},
          {"settle", "settle"},     {"interval", "interval"},
          {"rtt", "topology/rtt"},  {"zone_latency", "topology/between_zones/latency"}};
}

/// The share of neighbouring pairs of letters that both have, and more for a mere typing error.
double likeness(const std::string& word, const std::string& candidate) {
  const std::string one = " " + in_lower_case(word) + " ";
  const std::string other = " " + in_lower_case(candidate) + " ";
  double shared = 0;
  for (std::size_t i = 0; i + 1 < one.size(); ++i)
    shared += other.contains(one.substr(i, 2)) ? 1 : 0;
  return shared / static_cast<double>(one.size() + other.size()) +
         (nearest(word, std::span(&candidate, 1)) ? 1 : 0);
}

/// Returns the nearest settings, and the main ones of the services that a name may mean.
std::string advice_for(const Json& scenario, const std::string& name,
                       const std::vector<std::string>& known) {
  const Json& services = member_at(scenario, {"services"});
  const std::string owner = name.substr(0, name.find('.'));
  std::vector<std::string> lists;
  for (const auto& [service, settings] : services.items()) {
    const auto part = part_of(settings);
    if (part && part->entry.contains("main") && (service == owner || !services.contains(owner)) &&
        (services.size() > 1 || !part->model->keeps_data()))
      lists.push_back(main_settings_text(service, *part));
  }
  constexpr std::size_t max_lists = 6;
  if (lists.empty() || lists.size() > max_lists) return nearest_three(name, known);
  return fmt::format("{}; {}; faultline models NAME lists all", nearest_three(name, known),
                     fmt::join(lists, "; "));
}

/// The settings that a name may mean, each as "SERVICE.KEY" with its JSON pointer.
struct Matches {
  std::vector<std::string> names, known;
  std::string pointer;
};

Matches matches_of(const Json& scenario, const std::string& name, const std::string& subject = "") {
  Matches found;
  const auto search = [&](const std::string& prefix, const std::string& object, const Keys& keys) {
    for (const auto& [key, path] : keys) {
      found.known.push_back(!name.contains('.') ? key : prefix + key);
      if (!same_word(name, key) && !same_word(name, prefix + key)) continue;
      found.names.push_back(prefix + key);
      found.pointer = fmt::format("{}/{}", object, path);
      return;
    }
  };
  std::vector<std::string> preferred;  // It is a main setting of these services.
  std::vector<std::string> yielding;   // These mean it only if no other service has it.
  for (const auto& [owner, service] : member_at(scenario, {"services"}).items()) {
    const Model* const model = model_in(scenario, service);
    if (model == nullptr) continue;
    Keys keys = service_keys(*model, service);
    if (replicates_per_region(scenario, service)) keys["RF"] = "replication_factor";
    // The wiring of a chain turns it into the first step of get and put.
    if (service.contains("endpoints") &&
        (name != "work" || service.contains(Json::json_pointer("/endpoints/get/0/work"))))
      keys.emplace("work", "work");
    const Part part = part_of(service).value_or(Part());
    if (std::ranges::contains(part["yields"], Json(name))) {
      yielding.push_back(owner);
      continue;
    }
    search(owner + ".", pointer_to("/services", owner), keys);
    if (part.is_main(name)) preferred.push_back(owner);
  }
  if (found.names.empty()) {
    for (const std::string& owner : yielding)
      search(owner + ".", pointer_to("/services", owner), {{name, name}});
  }
  for (const std::string& owner : {subject, preferred.size() == 1 ? preferred[0] : ""}) {
    const std::string own = fmt::format("{}.{}", owner, name);
    if (found.names.size() > 1 && std::ranges::contains(found.names, own))
      found = matches_of(scenario, own);
  }
  for (const auto& workload : member_at(scenario, {"workloads"}).items())
    search(workload.key() + ".", pointer_to("/workloads", workload.key()),
           workload_keys(workload.value()));
  if (found.names.empty()) search("", "", scenario_keys());
  // A real system's name never makes one of faultline's own ambiguous.
  const bool is_own = !found.names.empty();
  for (const auto& [owner, service] : member_at(scenario, {"services"}).items()) {
    const Json real_names = is_own ? Json::object() : real_names_of(service);
    for (const auto& each : real_names.items())
      search(owner + ".", pointer_to("/services", owner), {{each.key(), each.key()}});
  }
  return found;
}

/// Says which other part has a setting, in this scenario or else in the catalogue.
std::string owner_text(const Json& scenario, const std::string& key) {
  if (const Matches own = matches_of(scenario, key); !own.names.empty())
    return fmt::format("; here it is {}", fmt::join(own.names, " or "));
  std::vector<std::string> owners;
  for (const Model* model : catalog()) {
    const std::string name(model->name());
    if (!matches_of({{"services", {{name, {{"model", name}}}}}}, key).names.empty())
      owners.push_back(name);
  }
  if (owners.empty()) return "";
  owners.resize(std::min<std::size_t>(owners.size(), 3));
  return fmt::format("; it is a setting of {}: faultline models {}", wording::listed(owners),
                     owners[0]);
}

/// Returns the pointer for a path such as "faults.0.for" or "users.keys.count", or else nothing.
std::string nested_pointer(const Json& scenario, const std::string& name) {
  std::string steps = "/" + name;
  std::ranges::replace(steps, '.', '/');
  for (const std::string group : {"services", "workloads"}) {
    for (const auto& [owner, settings] : member_at(scenario, {group}).items()) {
      if (!name.starts_with(owner + ".")) continue;
      const std::size_t from = owner.size() + 1, to = name.find('.', from);
      const bool is_nested = to != name.npos,
                 is_written = settings.contains(name.substr(from, to - from));
      // The names of real systems' settings have dots too.
      if (group == "workloads" ? is_nested || is_written : is_nested && is_written)
        return pointer_to("/" + group, owner) + steps.substr(from);
    }
  }
  const std::string section = name.substr(0, name.find('.') + 1);
  return is_one_of(section,
                   {"topology.", "network.", "faults.", "changes.", "expect.", "resilience."})
             ? steps
             : "";
}

}  // namespace

void warn_once(const std::string& warning) {
  static std::set<std::string> given;
  if (given.insert(warning).second) console().warn(warning);
}

std::string store_meant(const std::string& word) {
  const std::string name = word.substr(0, word.find(':'));
  if (const auto own = word_meant(name, starter_names())) return *own + word.substr(name.size());
  const auto other = find_other_store(name);
  if (!other) {
    const auto part = find_part(name);
    const bool has_example = part && std::ranges::contains(starter_names(), part->name);
    return has_example ? part->name + word.substr(name.size()) : word;
  }
  if (other->alias_of.empty()) refuse(name, other->message);
  warn_once(other->message);
  return other->alias_of + word.substr(name.size());
}

void announce_aliases(const Json& scenario) {
  for (const Json& service : member_at(scenario, {"services"})) {
    const auto other = find_other_store(string_at(service, {"preset"}));
    if (other && !other->alias_of.empty()) warn_once(other->message);
  }
}

std::vector<std::string> regions_named(const std::string& text) {
  constexpr std::array usual{"us-east-1", "us-west-2", "eu-west-1", "ap-northeast-1", "sa-east-1"};
  if (finite_number(text) || text.empty()) {
    const std::size_t count = list_position(text).value_or(0);
    if (count < 1 || count > usual.size()) refuse("--regions " + text, "must be from 1 to 5");
    return {usual.begin(), usual.begin() + static_cast<std::ptrdiff_t>(count)};
  }
  std::vector<std::string> regions;
  std::istringstream names(text);
  for (std::string name; std::getline(names, name, ','); regions.push_back(name)) {
    if (std::ranges::contains(regions, name))
      refuse("--regions " + text, "names a region twice (use --nodes for more nodes)");
  }
  return regions;
}

std::string service_meant(const Json& scenario, const std::string& word) {
  const Json& services = member_at(scenario, {"services"});
  if (services.contains(word)) return word;
  const auto named = find_part(word);
  std::vector<std::string> found;
  for (const auto& [name, service] : services.items()) {
    const auto part = part_of(service);
    if (same_word(word, name)) return name;
    if (part && (part->role == word ||
                 (named && (named->name == part->name || named->name == part->model->name() ||
                            (*named)["service"] == service))))
      found.push_back(name);
  }
  return found.size() == 1 ? found[0] : "";
}

std::string main_settings_text(const std::string& service, const Part& part) {
  std::string text = service + " takes nodes, cores";
  for (const std::string each : part["main"]) text += ", " + each;
  return text;
}

std::string counting_key(const Json& service, const std::string& key) {
  const Preset* const preset = preset_of_service(service);
  return key == "nodes" && preset != nullptr && preset->sharding.shards > 0 ? "hosts" : key;
}

std::string nearest_three(const std::string& word, std::vector<std::string> candidates) {
  std::set<std::pair<double, std::string>> ranked;
  for (const std::string& each : candidates) ranked.emplace(-likeness(word, each), each);
  candidates.clear();
  for (const auto& each : ranked) {
    if (candidates.size() < 3) candidates.push_back(each.second);
  }
  return fmt::format("nearest: {}", fmt::join(candidates, ", "));
}

std::string resolve(const Json& scenario, const std::string& name, const std::string& subject) {
  if (name.starts_with('/')) return name;
  if (name == "nodes" || name == "shards") {
    const std::string example = "--set {}." + name + "=5";
    const std::string store = name == "nodes" ? counted_service(scenario, example, subject)
                                              : main_service(scenario, example);
    return resolve(scenario,
                   store + "." + counting_key(member_at(scenario, {"services", store}), name));
  }
  std::string owner = name.substr(0, name.find('.'));
  const auto [all, region] =
      RegionalName(owner, member_names(member_at(scenario, {"topology", "regions"})));
  if (!region.empty() && member_at(scenario, {"services", all, "per_region"}) == true)
    return resolve(scenario, all + name.substr(owner.size()))
        .replace(sizeof "/services", all.size(), owner);
  if (owner != name && !member_at(scenario, {"workloads"}).contains(owner)) {
    const std::string service = service_meant(scenario, owner);
    if (!service.empty() && service != owner)
      return resolve(scenario, service + name.substr(owner.size()));
  }
  const Matches found = matches_of(scenario, name, subject);
  if (found.names.size() == 1) return found.pointer;
  if (!found.names.empty())
    throw BadValue(
        fmt::format("ambiguous setting \"{}\" ({})", name, nearest_three(name, found.names)));
  if (upgraded_name(name) != name) return resolve(scenario, upgraded_name(name), subject);
  owner = owner == name ? "" : owner + ".";
  const std::string key = name.substr(owner.size());
  for (const std::string other : member_at(catalogue(), {"synonyms", key})) {
    const Matches kin = matches_of(scenario, owner + other, subject);
    if (kin.names.size() != 1) continue;
    // Retries are one less than attempts, which assignments_of() knows.
    return key == "retries"
               ? kin.pointer.substr(0, kin.pointer.rfind(other == "attempts" ? "retry/" : other)) +
                     key
               : kin.pointer;
  }
  if (std::string pointer = nested_pointer(scenario, name); !pointer.empty()) return pointer;
  for (const Json& service : member_at(scenario, {"services"})) {
    const Preset* const preset = preset_of_service(service);
    const std::string why = preset != nullptr ? why_not_modelled(*preset, key) : "";
    if (!why.empty()) throw BadValue(why);
  }
  throw BadValue(fmt::format("unknown setting \"{}\" ({}{})", name,
                             advice_for(scenario, name, found.known), owner_text(scenario, key)));
}

Json assignments_of(const Json& scenario, const std::string& pointer, const Json& value) {
  const Json& meant = member_at(
      catalogue(), {"value_synonyms", pointer.substr(pointer.rfind('/') + 1), shown_value(value)});
  Json own = assignments_for(scenario, pointer, meant.is_null() ? value : meant);
  if (pointer.ends_with("/subscribe/by") && value.is_string()) {
    const auto word = find_part("notifier").value_or(Part()).setting_for(value);
    if (word && word->starts_with("transport=")) own[pointer] = word->substr(word->find('=') + 1);
  }
  if (!pointer.ends_with("/retries") || !own.contains(pointer)) return own;
  const std::string owner = pointer.substr(0, pointer.rfind('/'));
  const bool of_clients = owner.starts_with("/workloads/");
  const Model* const model =
      model_in(scenario, member_at(scenario, {"services", owner.substr(owner.rfind('/') + 1)}));
  if (!of_clients && (model == nullptr || model->parameters().find("record_attempts") == nullptr))
    return own;
  if (!value.is_number_integer() || value < 0) throw BadValue("must be a whole number from 0");
  return {{owner + (of_clients ? "/retry/attempts" : "/record_attempts"),
           value.get<std::uint64_t>() + 1}};
}

std::vector<std::string>& unknown_words() {
  static std::vector<std::string> all;
  return all;
}

std::string main_service(const Json& scenario, const std::string& example) {
  std::vector<std::string> all;
  std::vector<std::string> stores;
  for (const auto& [name, service] : member_at(scenario, {"services"}).items()) {
    const Model* model = model_in(scenario, service);
    all.push_back(name);
    if (model != nullptr && model->keeps_data()) stores.push_back(name);
  }
  if (!stores.empty()) all = stores;
  // A single node has no leader, follower or minority to speak of.
  std::erase_if(stores, [&](const std::string& name) {
    return member_at(scenario, {"services", name, "nodes"}) == 1;
  });
  if (stores.size() == 1 && example.starts_with("{}/")) return stores.front();
  if (all.size() == 1) return all.front();
  if (all.empty()) throw BadValue("the scenario has no services (add one)");
  const std::size_t start = example.rfind(' ') + 1;
  const std::string word = std::string(example).replace(example.find("{}"), 2, all.front());
  throw BadValue(fmt::format("could mean any of {} (name one, as in {}{})", fmt::join(all, ", "),
                             word.substr(0, start), shell_word(word.substr(start))));
}

void dedicate_hosts(Document& store, bool will_have_shards) {
  const Json& db = member_at(store.root(), {"services", "db"});
  const Model* const model = model_in(store.root(), db);
  const Preset* const preset = preset_of_service(db);
  const PresetSharding usual = preset != nullptr ? preset->sharding : PresetSharding();
  if (model == nullptr || !can_be_sharded(*model) || store.root()["services"].size() > 1 ||
      db.contains("hosts") || usual.shards_per_host > 1)
    return;
  if (will_have_shards || db.contains("shards") || usual.shards > 0)
    store.set("/services/db/hosts", "dedicated");
}

void shard_by_home_region(Document& line, bool has_typed_hosts) {
  const Json root = line.root();
  const Json& db = member_at(root, {"services", "db"});
  const Model* const model = model_in(root, db);
  const std::size_t regions = member_at(root, {"topology", "regions"}).size();
  if (member_at(db, {"partitioner"}) != "geographic" || regions < 2 || model == nullptr ||
      !can_be_sharded(*model) || !has_leader(*model))
    return;
  const Preset* const preset = preset_of_service(db);
  const PresetSharding usual = preset != nullptr ? preset->sharding : PresetSharding();
  if (!db.contains("shards") && usual.shards_per_host == 1)
    line.set("/services/db/shards", std::to_string(regions));
  if (!db.contains("home_replicas"))
    line.set("/services/db/home_replicas", db.value("nodes", Json(usual.nodes)).dump());
  if (!has_typed_hosts && db.contains("hosts")) line.erase("/services/db", "hosts");
  for (const auto& [name, service] : root["services"].items()) {
    const Model* const front = model_in(root, service);
    if (front != nullptr && front->parameters().find("prefer") != nullptr &&
        !service.contains("prefer"))
      line.set(pointer_to("/services", name) + "/prefer", "region");
  }
  const Json& clients = member_at(root, {"workloads", "clients"});
  if (clients.contains("keys") && !clients["keys"].contains("away"))
    line.set("/workloads/clients/keys/away", "0");
}

std::string counted_service(const Json& scenario, const std::string& example,
                            const std::string& subject) {
  const Model* const model = model_in(scenario, member_at(scenario, {"services", subject}));
  const bool is_cache =
      model != nullptr && implements(*model, Flushable::interface_name) && !model->finds_copies();
  return is_cache ? subject : main_service(scenario, example);
}

std::vector<std::string> setting_names() {
  Keys keys = workload_keys();
  keys.merge(scenario_keys());
  for (const Model* model : catalog()) keys.merge(service_keys(*model));
  std::vector<std::string> names;
  for (const auto& [name, path] : keys) names.push_back(name);
  return names;
}

}  // namespace faultline::what_if
