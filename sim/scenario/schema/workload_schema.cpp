#include "sim/scenario/schema/workload_schema.hpp"

#include <string>

#include <fmt/format.h>

#include "sim/components/overload/backoff.hpp"
#include "sim/components/transport/settings.hpp"
#include "sim/scenario/reader/read_stages.hpp"
#include "sim/scenario/reader/read_tenants.hpp"
#include "sim/scenario/schema/parameter_schema.hpp"
#include "sim/scenario/schema/tables.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline::json_schema {
namespace {

Json trace_schema() {
  const Json text = {{"type", "string"}};
  const Json flag = {{"type", "boolean"}};
  const Json position = {{"type", "integer"}, {"minimum", 1}};
  const Json none = {{"const", false}};
  const Json column = {{"anyOf", Json::array({text, position, none})}};
  const Json load = {{"anyOf", Json::array({text, position, flag})}};
  const Json format = {
      {"type", "object"},
      {"properties",
       {{"file", described(text, "a CSV file, an access log or an export in JSON")},
        {"time", described({{"anyOf", Json::array({text, position})}},
                           "column of the time, by name or number")},
        {"kind", described(column, "column of the kind of operation; false: none")},
        {"key", described(column, "column of the key; false: none")},
        {"writes", described(column, "column of a transaction's number of writes; false: none")},
        {"rate", described(load, "column of a request rate; true: the sum of all columns")},
        {"count", described(load, "column of the requests in each row's interval")},
        {"counter", described(load, "column of a cumulative count of requests")},
        {"routes",
         described(
             {{"type", "object"}, {"additionalProperties", {{"anyOf", Json::array({text, none})}}}},
             "the endpoint for each pattern of a path or name; false: not replayed")},
        {"from",
         described(quantity(Unit::duration), "how much of the file's beginning is left out")},
        {"factor", described({{"type", "number"}, {"minimum", 0}}, "multiplies the load")},
        {"compress_to", described(quantity(Unit::duration),
                                  "replays the whole file in this time, at its own rates")},
        {"time_unit",
         described({{"enum", unit_names(Unit::duration)}}, "unit of times that are plain numbers")},
        {"shift", described(flag, "whether the earliest row is replayed at 0s")},
        {"spread", described(flag, "whether rows of one whole second are spread over it")}}},
      {"required", Json::array({"file"})},
      {"additionalProperties", false}};
  return {{"description", "recorded requests, or a recorded rate"},
          {"anyOf", Json::array({text, format})}};
}

Json stages_schema() {
  const Json k6_duration = {{"type", "string"}, {"pattern", k6_duration_pattern}};
  const Json sessions = {{"type", "integer"}, {"minimum", 0}};
  const Json stage = {
      {"type", "object"},
      {"properties",
       {{"duration", described({{"anyOf", Json::array({reference("duration"), k6_duration})}},
                               "time in which the load moves linearly to the target; 0s: a step")},
        {"target", described({{"anyOf", Json::array({quantity(Unit::rate), sessions})}},
                             "a rate, or the number of sessions of a closed loop")}}},
      {"required", Json::array({"duration", "target"})},
      {"additionalProperties", false}};
  return {{"description", "ramps and steps of poisson, constant or closed arrivals, as in k6"},
          {"type", "array"},
          {"items", stage}};
}

Json arrivals_schema() {
  const Json rate = quantity(Unit::rate);
  return {{"description", "arrival process of the requests"},
          {"type", "object"},
          {"properties",
           {{"poisson", described(rate, "open loop: Poisson arrivals at this rate")},
            {"constant", described(rate, "open loop: evenly spaced arrivals at this rate")},
            {"bursts", described(object_of(tables::bursts()), "open loop: periodic bursts")},
            {"diurnal", described(object_of(tables::diurnal()), "open loop: a daily cycle")},
            {"trace", trace_schema()},
            {"closed",
             described(object_of(tables::closed_loop()),
                       "closed loop: each session waits for a response before it sends again")},
            {"stages", stages_schema()}}},
          {"additionalProperties", false},
          {"oneOf", Json::array({requiring("poisson"), requiring("constant"), requiring("bursts"),
                                 requiring("diurnal"), requiring("trace"), requiring("closed")})}};
}

Json keys_schema() {
  const Json exponent = {
      {"anyOf", {{{"type", "number"}, {"minimum", 0}, {"maximum", 10}}, {{"const", true}}}}};
  const Json share = {{"anyOf", {{{"type", "number"}, {"minimum", 0}}, quantity(Unit::fraction)}}};
  const Json count = {{"type", "integer"}, {"minimum", 1}, {"maximum", max_tenants}};
  const Json group = {{"type", "object"},
                      {"properties", {{"share", share}, {"count", count}}},
                      {"additionalProperties", false}};
  return object_of(
      tables::key_count(),
      {{"uniform", described({{"const", true}}, "all keys are equally popular")},
       {"zipfian",
        described(exponent, "Zipfian key popularity with this exponent: a few hot keys")},
       {"latest", described(exponent, "like zipfian, with the newest keys the most popular")},
       {"hotspot",
        described(object_of(tables::hotspot()), "hot keys get a fixed share of the load")},
       {"tenants",
        by_name({{"anyOf", {share, group}}},
                "each tenant's share of the keys and requests, or a group of equal tenants")}});
}

}  // namespace

Json workload_schema(const Registry& registry) {
  Json shares =
      by_name({{"anyOf", {{{"type", "number"}, {"minimum", 0}}, quantity(Unit::fraction)}}},
              "share of the clients in each region or zone");
  const Json presets = {"ycsb-a", "ycsb-b", "ycsb-c", "ycsb-d", "ycsb-e", "ycsb-f",
                        "ycsb-A", "ycsb-B", "ycsb-C", "ycsb-D", "ycsb-E", "ycsb-F"};
  Json mix = object_of(tables::mix());
  mix["additionalProperties"] = {{"type", "number"}, {"minimum", 0}};
  Json schema = object_of(
      tables::workload(),
      {{"preset",
        {{"enum", presets},
         {"description", "operation mix, key distribution and sizes of a YCSB workload"}}},
       {"from",
        {{"description", "regions or zones of the clients; default: every region and zone"},
         {"anyOf", {reference("names"), shares}}}},
       {"arrivals", arrivals_schema()},
       {"keys", described(keys_schema(), "key space and key distribution")},
       {"mix", described(mix, "relative weights of the operation types or endpoints")},
       {"transaction",
        described(object_of(tables::transaction()), "keys that each transaction reads and writes")},
       {"query", described(object_of(tables::query()), "attribute values that queries look up")},
       {"page", described(object_of(tables::page()), "pagination of scans")},
       {"retry", described(object_of(retry_parameters()), "retry policy of the clients")},
       {"connection", described(object_of(connection_parameters()),
                                "protocol and connection settings of each session")},
       {"start", described(reference("duration"), "time at which the clients start")},
       {"stop", described(reference("duration"),
                          "time at which the clients stop; default: the end of the run")}});
  Json& properties = schema["properties"];
  for (const WorkloadType* type : registry.workloads()) {
    properties[std::string(type->name)] =
        described(object_of(type->parameters), std::string(type->summary));
    if (type->traits.backoff_key.empty()) continue;
    properties[std::string(type->traits.backoff_key)] =
        described(object_of(backoff_parameters()), std::string(type->traits.backoff_summary));
  }
  return schema;
}

}  // namespace faultline::json_schema
