// Reading services that name a preset. Nothing is simulated here.
#include "sim/scenario/presets/presets.hpp"

#include <algorithm>
#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/schema/schema.hpp"

namespace faultline {
namespace {

constexpr const char* three_hosts = R"({"us-east-1": 3})";

/// A scenario whose service "db" stands alone on line 2.
Document with_service(const std::string& service, const std::string& regions = three_hosts) {
  const bool consumes = service.find(R"("upstream":"mq")") != std::string::npos;
  const bool manages = service.find("kubernetes-hpa") != std::string::npos;
  const char* target = consumes ? "mq" : manages ? "app" : "db";
  return Document::parse(
      fmt::format(
          R"({{"topology": {{"regions": {}}}, "services": {{"db":)"
          "\n{}\n"
          R"(, "app": {{"model": "microservice"}}, "mq": {{"model": "queue"}}}}, )"
          R"("workloads": {{"users": {{"target": "{}", "arrivals": {{"poisson": "1/s"}}}}}}}})",
          regions, service, target),
      "x.json");
}

Json scenario_as_run(const Document& document) {
  return read_scenario(document, registry(), ".").as_run;
}

Json expanded(const std::string& service, const std::string& regions = three_hosts) {
  return scenario_as_run(with_service(service, regions))["services"]["db"];
}

std::string error_of(const std::string& service) {
  try {
    expanded(service);
  } catch (const BadInput& error) {
    return error.what();
  }
  return "";
}

std::string service_of(const Preset& preset, Json overrides = Json::object()) {
  overrides["preset"] = preset.name;
  if (preset.model == "load_balancer" || preset.model == "cdn" || preset.model == "proxy") {
    overrides["upstream"] = "app";
  }
  if (preset.model == "autoscaler") overrides.update({{"upstream", "app"}, {"nodes", 1}});
  if (preset.model == "worker") overrides["upstream"] = "mq";
  return overrides.dump();
}

TEST_CASE("a preset expands to its model and defaults, and other keys override them") {
  const Json service = expanded(R"({"preset": "mongodb", "read_from": "nearest", "nodes": 5})",
                                R"({"us-east-1": 7})");
  CHECK(service["preset"] == "mongodb");
  CHECK(service["model"] == "leader_follower");
  CHECK(service["election_timeout_min"] == "10s");
  CHECK(service["read_from"] == "nearest");
  CHECK(service["acks"] == 2);  // with the primary, 3 of 5
}

TEST_CASE("every preset and variant is valid on ordinary topologies, and re-reads as run") {
  REQUIRE(presets().size() >= 9);
  for (const Preset& preset : presets()) {
    CHECK_FALSE(preset.sources.empty());
    CHECK_FALSE(preset.not_modelled.empty());
    CHECK_NOTHROW(expanded(service_of(preset), R"({"us-east-1": 1})"));
    Json variants = preset.variants;
    variants["defaults"] = Json::object();
    for (const Json& overrides : variants) {
      for (const char* regions :
           {R"({"us-east-1": 2})", three_hosts, R"({"us-east-1": 5})",
            R"({"us-east-1": 3, "us-west-2": 2, "eu-west-1": 0})",
            R"({"us-east-1": 3, "us-east-2": 3, "us-west-1": 3, "us-west-2": 3,
                "eu-west-1": 3, "eu-west-2": 3})"}) {
        const std::string service = service_of(preset, overrides);
        INFO(service, " on ", std::string(regions));
        const Json first = scenario_as_run(with_service(service, regions));
        CHECK(scenario_as_run(Document::parse(first.dump(), "x.json")) == first);
      }
    }
  }
}

TEST_CASE("every default names a parameter of its model and scales with other defaults only") {
  for (const Preset& preset : presets()) {
    const auto model = std::find_if(catalog().begin(), catalog().end(), [&](const Model* each) {
      return each->name() == preset.model;
    });
    REQUIRE(model != catalog().end());
    for (const PresetDefault& entry : preset.defaults) {
      INFO(preset.name, ": ", entry.parameter);
      CHECK((*model)->parameters().find(entry.parameter) != nullptr);
      for (const std::string& timer : entry.scales_with) {
        CHECK(std::any_of(preset.defaults.begin(), preset.defaults.end(),
                          [&](const PresetDefault& other) { return other.parameter == timer; }));
      }
    }
  }
}

TEST_CASE("overriding one election timeout scales the timers that go with it") {
  CHECK(expanded(R"({"preset": "etcd", "election_timeout_min": "5s"})")["election_timeout_max"] ==
        "10s");
  const Json postgres = expanded(R"({"preset": "postgres", "election_timeout_max": "3s"})");
  CHECK(postgres["election_timeout_min"] == "2s");
  CHECK(postgres["heartbeat"] == "20ms");
}

TEST_CASE("a conditional default applies only where its conditions hold") {
  CHECK(expanded(R"({"preset": "nginx", "upstream": "app"})")["retry_attempts"] == 3);
  CHECK(expanded(R"({"preset": "nginx", "upstream": "app", "balances": "connections"})")
            .at("retry_attempts") == 1);
}

TEST_CASE("cassandra has three replicas in each region that has the nodes for them") {
  const char* const regions = R"({"us-east-1": 5, "us-west-2": 2, "eu-west-1": 0})";
  CHECK(expanded(R"({"preset": "cassandra", "read_quorum": "QUORUM"})", regions)["replicas"] ==
        Json{{"us-east-1", 3}, {"us-west-2", 2}});
}

TEST_CASE("--set and a sweep reach the keys of a preset") {
  Document document = with_service(R"({"preset": "etcd"})");
  document.set("/services/db/heartbeat", "50ms");
  document.set("/sweep", R"({"vary": {"/services/db/election_timeout_min": ["1s", "3s"],
                                      "/services/db/preset": ["etcd", "mongodb"]}})");
  CHECK(scenario_as_run(document)["services"]["db"]["heartbeat"] == "50ms");
}

TEST_CASE("a wrong preset is reported once, with its place and a remedy") {
  CHECK(error_of(R"({"preset": "postgress"})") ==
        "x.json:2:12: /services/db/preset: unknown preset \"postgress\" (did you mean "
        "\"postgres\"?)");
  CHECK(error_of(R"({"preset": "etcd", "model": "quorum"})") ==
        R"(x.json:2:29: /services/db/model: the preset "etcd" uses the model "raft", not )"
        R"("quorum" (remove "model" or "preset"))");
  CHECK(error_of(R"({"model": "etcd"})").ends_with(R"((it is a preset: "preset": "etcd"))"));
  CHECK(error_of(R"({"preset": "raft"})").ends_with(R"((it is a model: "model": "raft"))"));
  CHECK(error_of(R"({"preset": 3})").ends_with("3 is not a string"));
  CHECK(error_of(R"({"preset": "etcd", "model": "raft"})") == "");
}

TEST_CASE("the schema lists the presets, each with the parameters of its model") {
  const Json service = schema_of(registry())["properties"]["services"]["additionalProperties"];
  CHECK(service["properties"]["preset"]["enum"] == Json(preset_names()));
  const auto& cases = service["allOf"];
  const auto mongodb = std::find_if(cases.begin(), cases.end(), [](const Json& each) {
    return each["if"]["properties"] == Json{{"preset", {{"const", "mongodb"}}}};
  });
  REQUIRE(mongodb != cases.end());
  CHECK((*mongodb)["then"]["properties"]["election_timeout_min"]["default"] == "10s");
}

TEST_CASE("the schema accepts consistency levels and replicas by region") {
  const Json service = schema_of(registry())["properties"]["services"]["additionalProperties"];
  const auto& cases = service["allOf"];
  const auto cassandra = std::find_if(cases.begin(), cases.end(), [](const Json& each) {
    return each["if"]["properties"] == Json{{"preset", {{"const", "cassandra"}}}};
  });
  REQUIRE(cassandra != cases.end());
  const Json& properties = (*cassandra)["then"]["properties"];
  const std::string levels = properties.at("read_quorum").at("anyOf").dump();
  CHECK(levels.find(R"("LOCAL_QUORUM")") != std::string::npos);
  CHECK(levels.find("^[Oo][Nn][Ee]$") != std::string::npos);
  CHECK(properties.at("replicas").at("anyOf").back().at("type") == "object");
}

}  // namespace
}  // namespace faultline
