#include "sim/scenario/schema/schema.hpp"

#include <limits>

#include <fmt/format.h>

#include "sim/scenario/changes/change_tables.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/reader/read_service_faults.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/schema/parameter_schema.hpp"
#include "sim/scenario/schema/study.hpp"
#include "sim/scenario/schema/system_schema.hpp"
#include "sim/scenario/schema/tables.hpp"
#include "sim/scenario/schema/workload_schema.hpp"
#include "sim/scenario/settings/exact_operations.hpp"
#include "sim/scenario/settings/max_events.hpp"
#include "sim/scenario/settings/resilience_settings.hpp"

namespace faultline {
namespace json_schema {
namespace {

/// A fault on hosts: names, or an object with the target and more.
Json strike(const ParameterList& list, bool bare_names) {
  const Json target = described(reference("names"), "names of what the fault affects");
  Json object = object_of(list, {{"target", target}}, {"target"});
  return bare_names ? Json{{"anyOf", {reference("names"), object}}} : object;
}

Json fault_schema() {
  const ParameterTable<PauseFault> no_parameters{};
  const Json names = reference("names");
  const Json groups = {{"anyOf", {names, {{"type", "array"}, {"minItems", 1}, {"items", names}}}}};
  const Json between =
      described({{"type", "array"}, {"minItems", 2}, {"maxItems", 2}, {"items", names}},
                "the places at the two ends");
  Json crash = strike(tables::crash(), true);
  crash["anyOf"][1]["properties"]["each"] =
      described({{"type", "boolean"}},
                "with mtbf and mttr: each node or host of the target fails independently");
  crash["anyOf"][1]["properties"]["clients"] = described(
      {{"type", "boolean"}},
      "the clients in the target's regions and zones move to their workload's nearest other site");
  Json delay = strike(tables::delay_fault(), false);
  delay["required"].push_back("latency");
  const Json kinds = {
      {"crash", described(crash, "crash processes or hosts")},
      {"pause", described(strike(no_parameters, true),
                          "pause processes, as a long garbage collection does")},
      {"slow", described(strike(tables::slow(), false), "slow down the CPU of hosts")},
      {"partition",
       described(groups, "network partition: groups of places that cannot reach each other")},
      {"region_outage", described(names, "crash all hosts of these regions")},
      {"link", described(object_of(tables::link(), {{"between", between}}, {"between"}),
                         "degrade the network between two places")},
      {"clock", described(strike(tables::clock_fault(), false), "make clocks jump or drift")},
      {"disk", described(strike(tables::disk_fault(), false),
                         "slow down disks, or make them lose synced writes")},
      {"delay", described(delay, "add latency to the requests of services or nodes")},
      {"abort",
       described(strike(tables::abort_fault(), true), "fail the requests of services or nodes")},
      {"flush", described(strike(tables::flush_fault(), true), "empty caches")}};
  Json more = {
      {"at", described(reference("duration"), "time at which the fault starts")},
      {"until", described(reference("duration"), "time after which a recurring fault stops")},
      {"one_way",
       {{"type", "boolean"},
        {"description", "asymmetric partition: the first group can receive but not send"}}}};
  more.update(kinds);
  Json schema = object_of(tables::fault(), more);
  schema["oneOf"] = Json::array();
  for (const auto& [kind, of_kind] : kinds.items()) {
    schema["oneOf"].push_back(requiring(kind));
  }
  return schema;
}

Json change_schema() {
  const Json text = {{"type", "string"}};
  const Json nodes = {
      {"anyOf", {{{"type", "integer"}, {"minimum", 0}}, {{"type", "string"}, {"pattern", "%$"}}}}};
  Json more = {
      {"at", described(reference("duration"), "time of the change")},
      {"label", described(text, "name of the change in phases and charts")},
      {"set",
       described(
           {{"type", "object"}},
           "new values of parameters, by JSON pointer; in a deploy, also by the parameter's name")},
      {"deploy", described(text, "the service whose nodes are replaced by a new version")},
      {"rollback", described(text, "the service that returns to its previous version")},
      {"max_surge", described(nodes, "extra nodes during a rolling deploy; default: 25%")},
      {"max_unavailable",
       described(nodes, "nodes that may be missing during a rolling deploy; default: 25%")}};
  more.update(properties_of(tables::pace()));
  Json schema = object_of(tables::deploy(), more, {"at"});
  schema["anyOf"] = {requiring("set"), requiring("deploy"), requiring("rollback")};
  return schema;
}

Json list_of(Json item, const char* sentence) {
  return {{"description", sentence}, {"type", "array"}, {"items", std::move(item)}};
}

Json expectation_schema() {
  const Json text = {{"type", "string"}};
  const Json bound = reference("amount");
  return {
      {"type", "object"},
      {"properties",
       {{"metric", described(text, "a path into result.json, such as latency.p99")},
        {"check", described(text, "a consistency check, such as linearizable")},
        {"of", described(text, "the workload or service to measure")},
        {"phase", described(text, "phase of the run; default: all")},
        {"conditions",
         described({{"type", {"array", "string"}}, {"items", text}, {"pattern", "^all$"}},
                   "the conditions of a study under which it is checked; default: all")},
        {"below", described(bound, "upper bound of the metric (exclusive)")},
        {"above", described(bound, "lower bound of the metric (exclusive)")},
        {"versions",
         described({{"type", "integer"}, {"minimum", 0}},
                   "bounded_staleness: maximum number of versions that a read may miss")},
        {"within", described(text, "bounded_staleness: maximum time by which a read may be stale")},
        {"verdict", described({{"enum", {"valid", "invalid", "unknown"}}, {"default", "valid"}},
                              "the verdict that the check must have")}}},
      {"additionalProperties", false},
      {"oneOf", {requiring("metric"), requiring("check")}}};
}

Json variants_schema(const std::string& sentence) {
  const Json edits = described({{"type", "object"}}, "edits, by the names that --set takes");
  return described({{"type", "object"},
                    {"minProperties", 1},
                    {"maxProperties", max_variants},
                    {"additionalProperties", edits}},
                   sentence + ", by name; ignored by a single run");
}

Json rows_schema() {
  const Json lists = {
      {"y", list_of({{"type", "string"}}, "the metrics, as --y names them")},
      {"by", list_of({{"enum", {"region", "endpoint", "tenant"}}}, "what splits each metric")}};
  return described({{"type", "object"}, {"properties", lists}, {"additionalProperties", false}},
                   "the rows of a study; ignored by a single run");
}

Json sweep_schema() {
  const Json values = {{"anyOf",
                        {{{"type", "array"}, {"minItems", 1}, {"uniqueItems", true}},
                         {{"type", "string"}, {"pattern", "[.][.]"}}}}};
  const Json axes = {{"type", "object"},
                     {"minProperties", 1},
                     {"propertyNames", {{"pattern", "^/"}}},
                     {"additionalProperties",
                      described(values, "a list, or a range such as \"10ms..100ms step 10ms\"")}};
  return described(
      object_of(tables::sweep(),
                {{"vary", described(axes, "the values of each parameter, by JSON pointer")}},
                {"vary"}),
      "parameters that `faultline sweep` varies; ignored by a single run");
}

Json resilience_schema() {
  const ParameterTable<PauseFault> no_parameters{};
  const auto rate = [&](const FailureKindInfo& kind, Json properties) {
    properties["mtbf"] = described(
        reference("duration"),
        fmt::format("mean time from a repair to the next failure; default: {}", kind.mtbf));
    properties["mttr"] = described(reference("duration"),
                                   fmt::format("mean time to repair; default: {}", kind.mttr));
    return Json{{"description", fmt::format("{}; false: never", kind.sentence)},
                {"anyOf", {object_of(no_parameters, properties), {{"const", false}}}}};
  };
  Json keys = Json::object();
  for (const FailureKindInfo& kind : failure_kinds) {
    const bool slow = std::string_view(kind.key) == "slow";
    keys[kind.key] = rate(kind, slow ? properties_of(tables::slow()) : Json::object());
  }
  keys["services"] = by_name(rate(failure_kinds.front(), Json::object()),
                             "crash rates of the hosts of single services, by name");
  keys["for"] = described(reference("duration"),
                          "time that a simulated failure gets for detection and failover; default: "
                          "from the timers of the services");
  return described(object_of(no_parameters, keys),
                   "failure rates and repair times for `faultline resilience`; ignored by a run");
}

Json warmup_schema() {
  return {{"description", "initial period excluded from metrics; \"detect\" estimates it (MSER-5)"},
          {"anyOf", {reference("duration"), {{"const", "detect"}}}},
          {"default", "0s"}};
}

}  // namespace
}  // namespace json_schema

Json schema_of(const Registry& registry) {
  using namespace json_schema;
  const Json text = {{"type", "string"}};
  Json schema = {{"$schema", "https://json-schema.org/draft/2020-12/schema"},
                 {"title", "faultline scenario"}};
  schema.update(object_of(
      tables::scenario(),
      {{"$schema", described(text, "location of this schema, for editors")},
       {"folder",
        described(text, "base folder of relative paths; default: the folder of this file")},
       {overlay_key,
        described({{"anyOf", Json::array({{{"type", "string"}}, {{"type", "object"}}})}},
                  "a file beside this one with values by JSON pointer, applied like --set")},
       {guesses_key,
        described(
            {{"type", "object"}, {"propertyNames", {{"pattern", "^/"}}}},
            "values that were guessed, by JSON pointer; results say which ones they rest on")},
       {resamples_key,
        described({{"anyOf",
                    Json::array({{{"type", "string"}}, {{"type", "object"}}, {{"type", "null"}}})}},
                  "a file of bootstrap resamples of estimated values, for --trials; null: none")},
       {"warmup", warmup_schema()},
       {max_events_key,
        described({{"type", "integer"}, {"minimum", 1}},
                  "stop the run after this many events; default: stop it if it will not end")},
       {exact_operations_key,
        described({{"type", "integer"},
                   {"minimum", 1},
                   {"maximum", std::numeric_limits<OperationId>::max()},
                   {"default", default_exact_operations}},
                  "above this many operations, quantiles are approximate and checks are sampled")},
       {scale_key,
        described({{"anyOf",
                    {{{"type", "number"}, {"minimum", min_scale}, {"maximum", 1}},
                     quantity(Unit::fraction)}}},
                  "run this fraction of the load, nodes and shards, and extrapolate to full size")},
       {"network", described(object_of(tables::network()), "how messages are simulated")},
       {"prices", prices_schema()},
       {"topology", topology_schema()},
       {"services",
        by_name(service_schema(registry.models()), "models deployed on hosts, by name")},
       {"workloads", by_name(workload_schema(registry), "client workloads, by name")},
       {"faults", list_of(fault_schema(), "faults to inject")},
       {"changes", list_of(change_schema(), "deploys, and changes of parameters during the run")},
       {"expect", list_of(expectation_schema(), "expectations that the run must meet")},
       {resilience_key, resilience_schema()},
       {"designs", variants_schema("the designs that `faultline compare` sets side by side")},
       {"conditions", variants_schema("the conditions under which it runs each design")},
       {"rows", rows_schema()},
       {"sweep", sweep_schema()}},
      Json::array({"services", "workloads"})));
  schema["$defs"] = definitions();
  for (const Model* model : registry.models()) define_objects(model->parameters(), schema["$defs"]);
  return schema;
}

bool is_workload_key(const Registry& registry, std::string_view key) {
  return json_schema::workload_schema(registry)["properties"].contains(key);
}

}  // namespace faultline
