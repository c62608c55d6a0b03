#include "tools/faultline/commands/starters.hpp"

#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/text.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/model/scripted_model.hpp"
#include "sim/scenario/json/strict.hpp"

namespace faultline {
namespace {

constexpr std::string_view starter_base = R"({
  "duration": "20s",
  "topology": {"regions": {"us-east-1": 3}},
  "services": {},
  "workloads": {
    "clients": {"target": "", "arrivals": {"poisson": "200/s"}, "mix": {"get": 4, "put": 1}}
  }
})";

constexpr std::string_view behind_store = R"({"store": {"model": "leader_follower"}})";
constexpr std::string_view behind_servers = R"({"app": {"model": "microservice", "work": "5ms"}})";
constexpr std::string_view behind_shards =
    R"({"store": {"model": "raft", "copies": 4, "nodes": 3}})";

constexpr std::string_view behind_queue = R"({"queue": {"model": "queue"}})";

/// How a model's starter differs from the default, which is the model alone if it keeps data, and
/// otherwise the model in front of a store.
struct StarterVariant {
  std::string_view model;
  std::string_view upstream;      ///< the services behind it
  std::string_view patch = "{}";  ///< a JSON merge patch of the whole scenario
};
constexpr StarterVariant starter_variants[] = {
    {"api_gateway", behind_servers},
    {"application", R"({"db": {"preset": "postgres", "work": "0.2ms"}})",
     R"({"services": {"application": {"upstream": null, "endpoints": {
           "view": [{"work": "2ms"},
                    {"get": "redis", "on_miss": [{"get": "db"}, {"put": "redis"}]}],
           "edit": [{"work": "5ms"}, {"put": "db"}, {"delete": "redis"}]}},
                      "redis": {"model": "cache"}},
         "workloads": {"clients": {"mix": {"get": null, "put": null, "view": 9, "edit": 1}}}})"},
    {"autoscaler", behind_servers,
     R"({"duration": "120s", "topology": {"regions": {"us-east-1": 6}, "host": {"cores": 1}},
         "services": {"autoscaler": {"nodes": 1}},
         "workloads": {"clients": {"target": "app", "arrivals": {"poisson": "150/s"}}}})"},
    {"batch_job", R"({"kafka": {"preset": "kafka"}})",
     R"({"duration": "45s",
         "workloads": {"clients": {"target": "kafka", "mix": null, "produce": {"size": "1kB"}}}})"},
    {"stream_processor", R"({"kafka": {"preset": "kafka"}})",
     R"json({"duration": "45s",
         "services": {"stream_processor": {"window": "5s", "event_delay": "exponential(500ms)"}},
         "workloads": {"clients": {"target": "kafka", "mix": null, "produce": {"size": "1kB"}}}
        })json"},
    {"cache", behind_store, R"({"services": {"cache": {"warm": true}}})"},
    {"causal", "{}", R"({"topology": {"regions": {"eu-west-1": 3}}})"},
    {"dns", behind_servers},
    {"inference", "{}",
     R"json({"duration": "60s",
         "services": {"inference": {"llm": "llama-3.1-8b", "accelerator": "h100",
                                    "input_tokens": "lognormal(1000, 0.5)",
                                    "output_tokens": "lognormal(200, 0.5)"}},
         "workloads": {"clients": {"arrivals": {"poisson": "60/s"}, "mix": null, "timeout": "60s"}}
        })json"},
    {"load_balancer", behind_servers},
    {"log", "{}",
     R"({"services": {"worker": {"model": "worker", "upstream": "log"}},
         "workloads": {"clients": {"mix": null, "produce": {"size": "1kB"}}}})"},
    {"microservice", behind_store, R"({"services": {"microservice": {"work": "5ms"}}})"},
    {"multi_leader", "{}", R"({"topology": {"regions": {"us-east-1": 1, "eu-west-1": 1}}})"},
    {"notifier", "{}",
     R"({"workloads": {
           "clients": {"mix": {"get": null}, "keys": {"count": 100}},
           "subscribers": {"target": "notifier", "sessions": 100, "keys": {"count": 100},
                           "subscribe": {"by": "websocket"}}}})"},
    {"object_store", "{}",
     R"({"topology": {"regions": {"us-east-1": {"zones": {"a": 3, "b": 3, "c": 3}}}},
         "services": {"object_store": {"erasure_code": "6+3"}},
         "workloads": {"clients": {"value_size": "500kB"}}})"},
    {"outbox", behind_store,
     R"({"services": {"outbox": {"upstream": ["store", "queue"], "nodes": 1},
                      "queue": {"model": "queue"},
                      "worker": {"model": "worker", "upstream": "queue", "idempotent": true}},
         "workloads": {"clients": {"target": "store"}}})"},
    {"proxy", behind_servers},
    {"queue", "{}",
     R"({"services": {"worker": {"model": "worker", "upstream": "queue", "work": "5ms"}},
         "workloads": {"clients": {"mix": null, "produce": {"size": "1kB"}}}})"},
    {"rate_limiter", behind_servers},
    {"search_index", "{}",
     R"({"workloads": {"clients": {"mix": {"get": null, "scan": 4}, "scan_length": 10}}})"},
    {"time_series", "{}",
     R"({"workloads": {"clients": {"arrivals": {"poisson": "10/s"}, "value_size": "50kB",
                                   "mix": {"get": 1, "put": 2}}}})"},
    {"secondary_index", behind_shards,
     R"({"topology": {"regions": {"us-east-1": 12}},
         "workloads": {"clients": {"mix": {"get": null, "query": 1}}}})"},
    {"service_discovery", behind_servers},
    {"sharded", behind_shards, R"({"topology": {"regions": {"us-east-1": 12}}})"},
    {"worker", behind_queue,
     R"({"services": {"worker": {"work": "5ms"}},
         "workloads": {"clients": {"target": "queue", "mix": null,
                                   "produce": {"size": "1kB"}}}})"}};

std::string on_one_line(const Json& json) {
  if (!json.is_structured()) return json.dump();
  std::string members;
  for (const auto& [key, value] : json.items()) {
    if (!members.empty()) members += ", ";
    members += (json.is_object() ? Json(key).dump() + ": " : "") + on_one_line(value);
  }
  return json.is_object() ? "{" + members + "}" : "[" + members + "]";
}

/// `json` starts at `column` of a line that is indented by `indent`.
std::string indented_json(const Json& json, std::size_t indent, std::size_t column) {
  constexpr std::size_t max_columns = 99;  // and a comma
  std::string text = on_one_line(json);
  if (!json.is_structured() || (indent > 0 && column + text.size() <= max_columns)) return text;
  text.clear();
  for (const auto& [key, value] : json.items()) {
    const std::string start =
        std::string(indent + 2, ' ') + (json.is_object() ? Json(key).dump() + ": " : "");
    text += (text.empty() ? "\n" : ",\n") + start + indented_json(value, indent + 2, start.size());
  }
  text += "\n" + std::string(indent, ' ');
  return json.is_object() ? "{" + text + "}" : "[" + text + "]";
}

}  // namespace

Json starter_of(const Model& model) {
  const std::string name(model.name());
  StarterVariant variant{name, model.keeps_data() ? "{}" : behind_store};
  for (const StarterVariant& special : starter_variants) {
    if (special.model == name) variant = special;
  }
  Json scenario = {{"name", name}};
  scenario.update(parse_strict(starter_base));
  const Json upstream = parse_strict(variant.upstream);
  scenario["services"][name]["model"] = name;
  if (!upstream.empty()) scenario["services"][name]["upstream"] = upstream.begin().key();
  scenario["services"].update(upstream);
  Json& clients = scenario["workloads"]["clients"];
  clients["target"] = name;
  if (model.keeps_data() &&
      model.serves(model.make_parameters().get(), OperationKind::transaction)) {
    clients["mix"] = {{"transaction", 1}};
  } else if (script_serves(model, OperationKind::add)) {
    clients["mix"] = {{"get", 4}, {"add", 1}};
  }
  scenario.merge_patch(parse_strict(variant.patch));
  const std::string victim = upstream.empty() ? name : upstream.begin().key();
  scenario["faults"].push_back({{"at", "10s"}, {"for", "5s"}, {"crash", victim + "/random"}});
  return scenario;
}

std::vector<std::string> starter_names() {
  std::vector<std::string> names;
  for (const auto& files : {system_starters(), design_starters()}) {
    for (const StarterFile& file : files) names.emplace_back(file.name);
  }
  for (const Model* model : catalog()) names.emplace_back(model->name());
  return names;
}

Json starter_named(const std::string& name) {
  for (const auto& files : {system_starters(), design_starters()}) {
    for (const StarterFile& file : files) {
      if (file.name == name) return parse_strict(file.json);
    }
  }
  for (const Model* model : catalog()) {
    if (model->name() == name) return starter_of(*model);
  }
  const auto similar = nearest(name, starter_names());
  refuse(name, fmt::format("unknown preset, design or model ({})",
                           similar ? fmt::format("did you mean \"{}\"?", *similar)
                                   : "faultline init lists them"));
}

std::string readable_json(const Json& json) { return indented_json(json, 0, 0) + "\n"; }

}  // namespace faultline
