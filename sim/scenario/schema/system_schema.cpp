#include "sim/scenario/schema/system_schema.hpp"

#include <string>

#include <fmt/format.h>

#include "sim/scenario/changes/change_tables.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/cluster/leader_placement.hpp"
#include "sim/scenario/presets/presets.hpp"
#include "sim/scenario/schema/parameter_schema.hpp"
#include "sim/scenario/schema/tables.hpp"

namespace faultline::json_schema {
namespace {

Json instance_type_schema(const std::string& sentence) {
  return described({{"type", "string"}, {"examples", {"m6i.large", "db.r6g.large"}}}, sentence);
}

Json host_schema() {
  const Json number = {{"type", "number"}, {"minimum", 0.001}, {"maximum", 1024}};
  const Json millicores = {{"type", "string"}, {"pattern", "^[0-9]+m$"}};
  const Json cores = {{"anyOf", Json::array({number, millicores})}, {"default", 4}};
  return object_of(tables::host(),
                   {{"instance_type", instance_type_schema("gives price, cores and uplink")},
                    {"cores", described(cores, "CPU cores, or a fraction such as 0.5 or 500m")},
                    {"disk", described(object_of(tables::disk()), "the host's disk")},
                    {"clock", described(object_of(tables::clock()), "the host's clock")}});
}

Json count_schema(const char* text) {
  return described({{"type", "integer"}, {"minimum", 1}}, text);
}

/// Its parameters, and "shards" if that makes it a cluster.
Json properties_of_service(const Model& model) {
  Json properties = properties_of(model.parameters());
  if (can_be_sharded(model))
    properties["shards"] = count_schema(R"(makes it a cluster of so many shards, of "nodes" each)");
  if (leads_by_position(model)) {
    properties["preferred_leader"] =
        described({{"type", "string"}}, "the region or zone of the first leader");
  }
  return properties;
}

/// The further keys of a cluster: its size, and the parameters of its routers.
Json cluster_case(const Catalog& catalog, const Model& router) {
  const Json hosts = {
      {"anyOf",
       {count_schema("number of hosts that the shards share"), {{"enum", {"dedicated"}}}}}};
  Json properties = {
      {"hosts",
       described(hosts,
                 "number of hosts that the shards share, or dedicated: one for each replica")},
      {"home_replicas",
       count_schema("number of each shard's replicas in the region of its first leader; the others "
                    "are in other regions")},
      {"routers", count_schema("number of those hosts that run a router")}};
  const Json of_router = properties_of(router.parameters());
  for (const Model* store : catalog) {
    if (!can_be_sharded(*store)) continue;
    // Only the description: another store may have a parameter of the same name.
    for (const auto& [name, property] : of_router.items()) {
      properties[router_key(*store, name)]["description"] = property.value("description", "");
    }
  }
  Json is_preset = requiring("preset");
  for (const Preset& preset : presets()) {
    if (preset.sharding.shards > 0)
      is_preset["properties"]["preset"]["enum"].push_back(preset.name);
  }
  return {{"if", {{"anyOf", {requiring("shards"), is_preset}}}},
          {"then", {{"properties", properties}}}};
}

/// What a service with this preset may contain: the parameters of its model, which show the
/// preset's defaults where these are unconditional.
Json preset_case(const Preset& preset, const Model& model) {
  Json properties = properties_of_service(model);
  for (const PresetDefault& entry : preset.defaults) {
    Json& property = properties[entry.parameter];
    property.erase("default");
    if (!entry.when.empty() || !entry.unless.empty() || entry.value.is_object()) continue;
    property["default"] = entry.value;
  }
  properties["model"] = {{"const", preset.model}};
  if (preset.across_regions != nullptr) {
    properties["model"] = {{"enum", Json::array({preset.model, preset.across_regions->model})}};
  }
  properties["model"]["description"] = "the model of the preset";
  const Json is_this = {{"properties", {{"preset", {{"const", preset.name}}}}},
                        {"required", {"preset"}}};
  return {{"if", is_this}, {"then", {{"properties", properties}}}};
}

}  // namespace

Json prices_schema() {
  const Json text = {{"type", "string"}};
  const Json amount = reference("amount");
  const Json count = {{"type", "integer"}, {"minimum", 1}};
  const auto row = [&](Json properties) -> Json {
    properties["source"] = described(text, "where the prices come from");
    return {{"type", "object"}, {"properties", properties}, {"additionalProperties", false}};
  };
  const auto by_region = [&](const Json& one) -> Json {
    const Json regions = {{"type", "object"}, {"minProperties", 1}, {"additionalProperties", one}};
    return {{"anyOf", Json::array({one, regions})}};
  };
  const auto tiered = [&](const char* key, const Json& limit) {
    const Json tier = row({{"up_to", described(limit, "monthly usage at which the tier ends")},
                           {key, described(amount, "price within the tier")}});
    const Json tiers = {{"type", "array"}, {"minItems", 1}, {"items", tier}};
    return by_region({{"anyOf", Json::array({amount, tiers})}});
  };
  const Json size = quantity(Unit::size);
  const Json settings = {{"type", "object"}};
  const Json per_hour = by_region(amount);
  const Json price = tiered("per_gb", size);
  const Json per_million = tiered("per_million", amount);
  const Json type =
      row({{"per_hour", described(per_hour, "price of one instance per hour")},
           {"cores", described(count, "number of CPU cores")},
           {"memory", described(size, "size of the main memory")},
           {"uplink", described(quantity(Unit::bandwidth), "sustained bandwidth")},
           {"accelerator", described(text, "the kind of GPU, such as h100")},
           {"accelerators", described(count, "number of GPUs")},
           {"managed", described(text, "the service that rents it out, such as rds")}});
  const Json managed = row(
      {{"model", described(text, "also bill services of this model that have no preset")},
       {"when", described(settings, "parameter values that a service of that model must have")},
       {"per_hour", described(per_hour, "price per hour in each region")},
       {"per_zone_hour", described(per_hour, "price per hour in each zone")},
       {"per_gb_month", described(price, "price per GB stored for a month")},
       {"per_million_writes", described(per_million, "price per million writes")},
       {"per_million_reads", described(per_million, "price per million reads")},
       {"per_gb_processed", described(price, "price per GB passed on, in either direction")},
       {"internet", described(price, "price per GB sent to clients; default: that of the list")},
       {"per_gb_to_origin", described(price, "price per GB written through a CDN")},
       {"write_unit", described(size, "a write is billed in units of this size, rounded up")},
       {"read_unit", described(size, "a read is billed in units of this size, rounded up")},
       {"stale_read_factor", described(amount, "multiplies billed reads if they may be stale")},
       {"payload_metric", described(text, "the model's metric of message bytes per second")},
       {"payload_calls", described(amount, "number of billed calls that carry each message")},
       {"part_parameter", described(text, "the parameter with the part size of multipart uploads")},
       {"whole_when", described(settings, "parameter values that turn multipart billing off")},
       {"replicated", described({{"type", "boolean"}}, "each region bills all writes and data")},
       {"not_billed", described(text, "a note on the charges that the estimate leaves out")}});
  const Json list = row(
      {{"replace", described({{"type", "boolean"}}, "do not extend the built-in list")},
       {"name", described(text, "name of the price list in results")},
       {"date", described(text, "date of the prices")},
       {"currency", described(text, "currency of all prices, such as USD")},
       {"sources", described({{"type", "object"}}, "notes on where the prices come from")},
       {"not_billed", described(text, "a note on the charges that the estimate leaves out")},
       {"instance_types", by_name(type, "instance types by name")},
       {"managed", by_name(managed, "managed services by name, such as s3")},
       {"disk_per_gb_month", described(price, "price per GB stored on disk for a month")},
       {"between_zones_per_gb", described(price, "price per GB between zones, both ends together")},
       {"between_regions_per_gb", described(price, "price per GB sent to another region")},
       {"internet", described(price, "price per GB sent to clients, or tiers of it")},
       {"storage_month", described({{"type", "integer"}, {"minimum", 0}, {"default", 12}},
                                   "bill the bytes that are stored at the end of this month")}});
  return described({{"anyOf", Json::array({text, list})}},
                   "the price list: \"aws\" (built in), a JSON file, or an object");
}

Json topology_schema() {
  const Json count = {{"type", "integer"}, {"minimum", 0}};
  const Json host = described(host_schema(), "CPU, disk, clock and uplink of each host");
  const Json zone = {
      {"type", "object"},
      {"properties",
       {{"hosts", described(count, "number of hosts in the availability zone")}, {"host", host}}},
      {"required", {"hosts"}},
      {"additionalProperties", false}};
  const Json named_zones =
      by_name({{"anyOf", {count, zone}}},
              "availability zones by name, each a number of hosts or an object");
  const Json empty_zones = described({{"type", "integer"}, {"minimum", 1}, {"maximum", 26}},
                                     "number of zones, in which each node gets a host of its own");
  const Json zones = {{"anyOf", Json::array({named_zones, empty_zones})}};
  const Json region = {{"type", "object"},
                       {"properties",
                        {{"hosts", described(count, "number of hosts in the region")},
                         {"zones", described(zones, "availability zones by name, or their number")},
                         {"host", host}}},
                       {"additionalProperties", false},
                       {"oneOf", {requiring("hosts"), requiring("zones")}}};
  const Json two_names = {
      {"type", "array"}, {"minItems", 2}, {"maxItems", 2}, {"items", {{"type", "string"}}}};
  const Json estimated = described({{"type", "boolean"}}, "the latency is estimated from distance");
  const Json ends = described(two_names, "the two regions that the link connects");
  const Json link = object_of(tables::path(), {{"between", ends}, {"estimated", estimated}},
                              {"between", "latency"});
  Json jitter = number_of({.name = "jitter",
                           .unit = Unit::fraction,
                           .sentence = "",
                           .default_value = 0.0,
                           .minimum = 0,
                           .maximum = 1,
                           .choices = {}});
  return {{"description", "regions, availability zones, hosts and the network between them"},
          {"type", "object"},
          {"properties",
           {{"regions", by_name({{"anyOf", {count, region}}},
                                "regions by name, each a number of hosts or an object")},
            {"links",
             {{"description", "links between regions; AWS, GCP and Azure regions have defaults"},
              {"type", "array"},
              {"items", link}}},
            {"host", host},
            {"within", described(object_of(tables::path()),
                                 "network between hosts in one availability zone")},
            {"between_zones", described(object_of(tables::path()),
                                        "network between availability zones of one region")},
            {"zone_aware",
             described({{"type", "boolean"}},
                       "callers prefer the nodes of their own zone; by default only if the latency "
                       "between zones is set")},
            {"rtt", described(quantity(Unit::duration),
                              "round trip between any two regions; replaces the latency of links")},
            {"jitter",
             described(jitter, "jitter of measured latencies: sigma of a lognormal distribution")},
            {"platform",
             {{"type", "string"},
              {"description", "a SimGrid platform file, instead of regions and links"}}}}},
          {"additionalProperties", false},
          {"not", {{"allOf", {requiring("regions"), requiring("platform")}}}}};
}

Json service_schema(const Catalog& catalog) {
  Json models = Json::array();
  Json cases = Json::array();
  std::string sentences = "the model that the service runs";
  for (const Model* model : catalog) {
    models.push_back(model->name());
    sentences += fmt::format("\n{}: {}", model->name(), model->summary());
    const Json is_this = {{"properties", {{"model", {{"const", model->name()}}}}},
                          {"required", {"model"}}};
    cases.push_back({{"if", is_this}, {"then", {{"properties", properties_of_service(*model)}}}});
  }
  std::string systems = "a real system: a model with that system's default settings";
  for (const Preset& preset : presets()) {
    systems += fmt::format("\n{}: {}", preset.name, preset.summary);
    for (const Model* model : catalog) {
      if (model->name() == preset.model) cases.push_back(preset_case(preset, *model));
    }
  }
  Json schema = {
      {"type", "object"},
      {"anyOf", {requiring("model"), requiring("preset")}},
      {"properties",
       {{"model", {{"enum", models}, {"description", sentences}}},
        {"preset", {{"enum", preset_names()}, {"description", systems}}},
        {"instance_type", instance_type_schema("gives each node a host of its own of this type")},
        {"cores",
         described(
             {{"anyOf", {{{"type", "number"}, {"exclusiveMinimum", 0}}, {{"type", "string"}}}}},
             "gives each node a host of its own with this many cores, such as 2, 0.5 or \"500m\"")},
        {"on", described(reference("names"),
                         "regions, zones or hosts that the service runs on; default: all regions")},
        {"nodes",
         {{"type", "integer"},
          {"minimum", 1},
          {"description", "number of nodes in each copy; default: one on each available host"}}},
        {"copies",
         {{"type", "integer"},
          {"minimum", 1},
          {"description",
           "number of independent deployments (replica groups), each with its own nodes and "
           "data"}}},
        {"per_region", described({{"type", "boolean"}}, "gives each region its own instance")},
        {"upstream", described(reference("names"),
                               "services that this one calls; list the backing store first")}}}};
  schema["properties"].update(properties_of(tables::lifecycle()));
  if (!cases.empty()) schema["allOf"] = cases;
  if (const Model* router = shard_router(catalog)) schema.update(cluster_case(catalog, *router));
  schema["unevaluatedProperties"] = false;
  return schema;
}

}  // namespace faultline::json_schema
