#include "tools/faultline/chains/wiring.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/core/try_to.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/stores/named_stores.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/what_if/names.hpp"

namespace faultline::what_if {
namespace {

/// A caller uses the driver of a real store, and does not find out by itself that a server is dead.
void adapt_to_callee(Json& caller, const Link& callee) {
  if (caller.contains("preset")) return;
  const Preset* const preset = preset_of_service(callee.part["service"]);
  if (preset != nullptr && preset->driver) caller.emplace("client", "driver");
  for (const auto& [key, value] : callee.part["caller"].items()) caller.emplace(key, Json(value));
}

Chain request_path(Chain chain) {
  std::erase_if(chain, [](const Link& each) { return each.part.role == "controller"; });
  return chain;
}

class Wiring {
 public:
  Wiring(const Chain& chain, Json& services) : path_(request_path(chain)), services_(services) {}

  void connect_all() {
    for (std::size_t i = 0; i < path_.size(); ++i) {
      if (role(i) == "application") {
        add_steps(i);
      } else if (role(i) == "consumer") {
        service(i)["upstream"] =
            role(i + 1) == "end" ? Json(name(i - 1)) : Json::array({name(i - 1), call(i, i + 1)});
      } else if (role(i) != "broker" && role(i + 1) != "end" && !is_aside(i)) {
        if (role(i) == "cache") check_read_through(i);
        service(i)["upstream"] = call(i, i + 1);
      }
    }
  }

 private:
  std::string role(std::size_t i) const { return i < path_.size() ? path_[i].part.role : "end"; }
  const std::string& name(std::size_t i) const { return path_[i].service; }
  Json& service(std::size_t i) const { return services_[name(i)]; }

  const std::string& call(std::size_t from, std::size_t to) const {
    if (path_[from].part.model->parameters().find("client") != nullptr)
      adapt_to_callee(service(from), path_[to]);
    return name(to);
  }

  bool is_aside(std::size_t i) const {
    const auto is_set = [&](const Json& key) {
      return service(i).contains(key.get<std::string>());
    };
    return role(i) == "cache" && role(i - 1) == "application" &&
           !same_word(string_at(service(i), {"reads"}), "read_through") &&
           std::ranges::none_of(path_[i].part["read_through_with"], is_set);
  }

  void check_read_through(std::size_t i) const {
    if (role(i + 1) == "broker")
      throw BadValue(fmt::format("{0} cannot write through {1} (put {0} before the store)", name(i),
                                 name(i + 1)));
    if (role(i - 1) != "application" && member_at(service(i), {"reads"}) == "cache_aside")
      throw BadValue(
          fmt::format("cache-aside needs an app before the cache (try app+{}+postgres)", name(i)));
  }

  /// Removes a switch from a service. Any other value stays there, and the reader refuses it.
  bool take_switch(std::size_t i, const char* key, bool otherwise) const {
    const Json value = member_at(service(i), {key});
    if (!value.is_boolean()) return otherwise;
    service(i).erase(key);
    return value;
  }

  /// The step by which an application sends a get or a put to a later part.
  Json request(std::size_t app, std::size_t to, const std::string& kind) const {
    std::size_t backend = to;
    while (role(backend) == "front") ++backend;
    if (role(backend) == "application") return {{"call", call(app, to) + "/" + kind}};
    return {{kind, call(app, to)}};
  }

  void add_steps(std::size_t app) const {
    // What was wired before stays, unless a setting says otherwise.
    const Json old = service(app).value("endpoints", Json::object());
    Json endpoints = path_[app].part["service"]["endpoints"];
    for (const auto& [kind, steps] : endpoints.items()) {
      const Json::json_pointer work("/" + kind + "/0/work");
      steps[0]["work"] =
          service(app).value("work", old.contains(work) ? old[work] : steps[0]["work"]);
    }
    const auto had = [&](const char* step) { return old.contains(Json::json_pointer(step)); };
    service(app).erase("work");
    if (role(app + 1) == "end" &&
        (service(app).contains("retry_attempts") || service(app).contains("breaker_failures")))
      throw BadValue(
          fmt::format("{0} calls nothing, so it needs no retries or breaker (give them to its "
                      "caller, as in lb:retries=3+{0})",
                      name(app)));
    const std::size_t cache = app + 1;
    const std::size_t next = is_aside(cache) ? cache + 1 : cache;
    // A broker takes the writes, and reads go to what its consumer writes to.
    const bool publishes = role(next) == "broker";
    const std::size_t source = publishes ? next + 2 : next;
    if (role(source) != "end") endpoints["get"].push_back(request(app, source, "get"));
    if (role(next) != "end")
      endpoints["put"].push_back(publishes ? Json{{"publish", name(next)}}
                                           : request(app, next, "put"));
    if (is_aside(cache)) {
      Json& read = endpoints["get"].back();
      read = {{"get", name(cache)}, {"on_miss", Json::array({read, {{"put", name(cache)}}})}};
      if (service(cache).contains("timeout")) {
        service(app)["cache_timeout"] = service(cache)["timeout"];
        service(cache).erase("timeout");
      }
      if (take_switch(cache, "coalesce", had("/get/1/coalesce"))) read["coalesce"] = true;
      if (take_switch(cache, "invalidates", had("/put/2/delete") || !had("/get/1/on_miss")))
        endpoints["put"].push_back({{"delete", name(cache)}});
    }
    service(app)["endpoints"] = endpoints;
  }

  Chain path_;
  Json& services_;
};

Json wired(const Chain& chain, Json services) {
  Wiring(chain, services).connect_all();
  return services;
}

Json service_of(const Link& link, const std::vector<std::string>& regions) {
  Json service = link.part["service"];
  const std::string kind = string_at(service, {service.contains("preset") ? "preset" : "model"});
  if (link.part.role == "store" && std::ranges::contains(store_names(registry()), kind)) {
    const std::string name = kind + (link.configuration.empty() ? "" : ":") + link.configuration;
    Json store = named_store(name, {regions, {}}, registry())["services"]["db"];
    // Every region has its own replicas of a ring, so the catalogue's nodes are those of one.
    if (service.contains("nodes") && !regions.empty())
      service["nodes"] = service["nodes"].get<std::size_t>() * regions.size();
    store.update(service);
    return store;
  }
  if (!link.configuration.empty()) {
    unknown_words().push_back(link.configuration);
    refuse(link.typed, fmt::format("\"{}\" is no value of a main setting ({})", link.configuration,
                                   main_settings_text(link.service, link.part)));
  }
  return service;
}

}  // namespace

Json scenario_of(const Chain& chain, const Chain& compared, std::vector<std::string> regions) {
  Json scenario = catalogue()["chain"];
  for (const Link& each : compared)
    scenario.merge_patch(each.part.entry.value("load", Json::object()));
  // Only a store or a broker needs time to start.
  if (std::ranges::none_of(compared,
                           [](const Link& each) { return each.part.model->keeps_data(); }))
    scenario.erase("warmup");
  // Edges matter only to users who are far from the origin.
  const auto is_edge = [](const Link& each) { return each.part["edge"] == true; };
  const bool has_origin = std::ranges::any_of(compared, is_edge);
  if (has_origin && regions.empty()) regions = regions_named("3");
  for (const std::string& region : regions) scenario["topology"]["regions"][region]["zones"] = 3;

  Json& services = scenario["services"];
  for (std::size_t i = 0; i < chain.size(); ++i) {
    Json& service = services[chain[i].service];
    service = service_of(chain[i], has_origin ? std::vector{regions.front()} : regions);
    if (i + 1 < chain.size()) {
      const Json& declared = member_at(chain[i + 1].part["declares"], {chain[i].part.name});
      if (declared.is_object()) service.update(declared);
    }
    if (has_origin && !is_edge(chain[i])) service["on"] = regions.front();
    if (const auto scaled = scaled_by(chain, i); scaled && chain[i].part.role == "controller")
      service["upstream"] = chain[*scaled].service;
  }
  services = wired(chain, services);

  const Link entry = request_path(chain).front();
  Json& clients = scenario["workloads"]["clients"];
  clients["target"] = entry.service;
  adapt_to_callee(clients, entry);
  if (entry.part.role == "broker") {
    clients.erase("mix");
    clients.erase("timeout");
    clients["produce"] = {{"size", "1kB"}};
  }
  return scenario;
}

Chain chain_in(const Json& scenario) {
  Chain chain;
  const Json& services = member_at(scenario, {"services"});
  for (const auto& [name, service] : services.items()) {
    const auto part = part_of(service);
    if (!part || !services.is_object() || !service.is_object()) return {};
    chain.push_back({part->role == "application" ? find_part("app").value_or(*part) : *part, name});
  }
  if (chain.empty() || !flaw_of(chain).empty() ||
      (chain.size() == 1 && chain[0].part.role != "application"))
    return {};
  const auto is_same = try_to<BadValue>([&] { return wired(chain, services) == services; });
  return is_same.value_or(false) ? chain : Chain();
}

Json wiring_edits(const Chain& chain, const Json& before, const Json& edited) {
  Json edits = Json::object();
  const Json& services = member_at(edited, {"services"});
  for (const Link& link : chain) {
    if (!member_at(services, {link.service}).is_object()) return edits;
  }
  const Json after = wired(chain, services);
  for (const Link& link : chain) {
    const std::string service = pointer_to("/services", link.service);
    for (const auto& [key, value] : after[link.service].items()) {
      const Json& given = member_at(services, {link.service, key});
      if (value != given && given == member_at(before, {"services", link.service, key}))
        edits[pointer_to(service, key)] = value;
    }
    for (const auto& each : services[link.service].items()) {
      if (!after[link.service].contains(each.key()))
        edits[pointer_to(service, each.key())] = nullptr;
    }
  }
  return edits;
}

Json with_wiring(const Json& scenario, Json assignments) {
  Json edited = scenario;
  for (const auto& [pointer, value] : assignments.items()) {
    if (pointer.starts_with("/services/") && std::ranges::count(pointer, '/') == 3)
      edited[Json::json_pointer(pointer)] = value;
  }
  assignments.merge_patch(wiring_edits(chain_in(scenario), scenario, edited));
  return assignments;
}

}  // namespace faultline::what_if
