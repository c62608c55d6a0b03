#include "sim/scenario/schema/parameter_schema.hpp"

#include <cctype>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "sim/core/distribution.hpp"
#include "sim/scenario/presets/aliases.hpp"

namespace faultline::json_schema {
namespace {

void add_bounds(Json& schema, const ParameterInfo& info) {
  if (info.minimum) schema[info.above_minimum ? "exclusiveMinimum" : "minimum"] = *info.minimum;
  if (info.maximum) schema["maximum"] = *info.maximum;
}

Json choice_of(const ParameterInfo& info, std::string& sentence) {
  Json names = Json::array();
  for (const auto& choice : info.choices) {
    names.push_back(choice.name);
    sentence += fmt::format("\n{}: {}", choice.name, choice.sentence);
  }
  return {{"enum", names}};
}

/// A pattern that matches `word` in any letter case.
std::string any_case(std::string_view word) {
  std::string pattern;
  for (const char c : word) {
    const auto letter = static_cast<unsigned char>(c);
    pattern += fmt::format("[{:c}{:c}]", std::toupper(letter), std::tolower(letter));
  }
  return "^" + pattern + "$";
}

/// A number; where the parameter allows it, also a keyword or a number for each region.
Json integer_of(const ParameterInfo& info, std::string& sentence) {
  Json number = {{"type", "integer"}};
  add_bounds(number, info);
  Json forms = Json::array({number});
  if (!info.choices.empty()) forms.push_back(choice_of(info, sentence));  // for completion
  for (const auto& choice : info.choices) {
    forms.push_back({{"type", "string"}, {"pattern", any_case(choice.name)}});
  }
  if (info.by_region) {
    Json count = number;
    count["minimum"] = 0;
    forms.push_back({{"type", "object"}, {"minProperties", 1}, {"additionalProperties", count}});
  }
  return forms.size() == 1 ? number : Json{{"anyOf", forms}};
}

Json schema_of_parameter(const ParameterInfo& info) {
  Json schema;
  std::string sentence = info.sentence;
  switch (info.kind) {
    case ParameterKind::integer:
      schema = integer_of(info, sentence);
      break;
    case ParameterKind::number:
      schema = number_of(info);
      break;
    case ParameterKind::duration:
      schema = reference("duration");
      break;
    case ParameterKind::boolean:
      schema = {{"type", "boolean"}};
      break;
    case ParameterKind::text:
      schema = {{"type", "string"}};
      if (info.list) {
        const Json names = {{"type", "array"}, {"items", schema}};
        const Json counts = {{"type", "object"}, {"additionalProperties", {{"type", "integer"}}}};
        schema = {{"anyOf", {schema, names, counts}}};
        if (!info.choices.empty()) schema["anyOf"].back() = choice_of(info, sentence);
      }
      break;
    case ParameterKind::choice:
      schema = choice_of(info, sentence);
      break;
    case ParameterKind::distribution:
      schema = reference(info.unit == Unit::none ? "plain_distribution" : "distribution");
      break;
    case ParameterKind::objects:
      schema = {{"type", "array"}, {"items", reference(info.objects->name.c_str())}};
      if (info.objects->add_list) schema = {{"type", "object"}, {"additionalProperties", schema}};
      break;
  }
  schema = described(std::move(schema), sentence);
  std::visit(
      [&](const auto& value) {
        if constexpr (!std::is_same_v<std::decay_t<decltype(value)>, std::monostate>) {
          schema["default"] = value;
        }
      },
      info.default_value);
  return schema;
}

/// Describes each property of `properties`: forms of distributions, or their arguments.
Json with_meanings(Json properties) {
  static const std::map<std::string_view, const char*> meanings = {
      {"constant", "always the same value"},
      {"value", "the value of every draw"},
      {"uniform", "all values from low to high are equally likely"},
      {"low", "smallest value"},
      {"high", "largest value"},
      {"exponential", "exponential distribution, as of the gaps between Poisson arrivals"},
      {"mean", "arithmetic mean"},
      {"normal", "normal (Gaussian) distribution"},
      {"deviation", "standard deviation"},
      {"lognormal", "distribution whose logarithm is normal"},
      {"median", "half of the draws are below this value"},
      {"sigma", "standard deviation of the natural logarithm"},
      {"pareto", "Pareto distribution: P(X > x) = (scale / x)^shape, from x = scale"},
      {"weibull", "Weibull distribution: P(X > x) = exp(-(x / scale)^shape)"},
      {"gamma", "gamma distribution, whose mean is shape times scale"},
      {"scale", "scale parameter, in the unit of the values"},
      {"shape", "shape parameter; a smaller one gives a longer tail relative to the median"},
      {"empirical", "draws from the measurements in a file"},
      {"file", "a file of samples, buckets or percentiles, or the output of a load test"},
      {"column", "the column or Prometheus metric to read"},
      {"unit", "unit of values that are plain numbers, such as ms"},
      {"percentiles", "values by percentile, such as p50 and p99"},
      {"histogram", "counts by the upper bound of each bucket"},
      {"mixture", "draws from one of several distributions, chosen by weight"},
      {"weight", "relative probability of this part"},
      {"of", "distribution of this part"},
      {"sum", "adds one draw from each of these distributions"}};
  for (const auto& [key, schema] : properties.items()) schema["description"] = meanings.at(key);
  return properties;
}

Json distribution_object() {
  Json properties = Json::object();
  for (const DistributionFamily& family : distribution_families()) {
    Json arguments = Json::object();
    for (const std::string& name : family.arguments) arguments[name] = reference("amount");
    properties[family.name] = {{"type", "object"},
                               {"properties", with_meanings(arguments)},
                               {"required", family.arguments},
                               {"additionalProperties", false}};
  }
  const Json text = {{"type", "string"}};
  const Json source = with_meanings({{"file", text}, {"column", text}, {"unit", text}});
  properties["empirical"] = {{"type", "object"},
                             {"properties", source},
                             {"required", {"file"}},
                             {"additionalProperties", false}};
  properties["percentiles"] = properties["histogram"] = {
      {"type", "object"}, {"minProperties", 1}, {"additionalProperties", reference("amount")}};
  const Json any = reference("plain_distribution");
  const Json part = {{"type", "object"},
                     {"properties", with_meanings({{"weight", reference("amount")}, {"of", any}})},
                     {"required", {"weight", "of"}},
                     {"additionalProperties", false}};
  properties["mixture"] = {{"type", "array"}, {"minItems", 1}, {"items", part}};
  properties["sum"] = {{"type", "array"}, {"minItems", 1}, {"items", any}};
  return {{"type", "object"},
          {"properties", with_meanings(properties)},
          {"additionalProperties", false},
          {"minProperties", 1},
          {"maxProperties", 1}};
}

}  // namespace

Json reference(const char* definition) { return {{"$ref", fmt::format("#/$defs/{}", definition)}}; }

Json described(Json schema, const std::string& sentence) {
  schema["description"] = sentence;
  return schema;
}

Json requiring(const std::string& key) {
  return {{"properties", {{key, Json::object()}}}, {"required", Json::array({key})}};
}

Json quantity(Unit unit) {
  std::string units;
  for (const std::string_view name : unit_names(unit)) {
    units += units.empty() ? "" : "|";
    units += name == "/s" || name == "/min" || name == "/h" ? "\\" + std::string(name) : name;
  }
  constexpr const char* number = R"([+-]?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?)";
  return {{"type", "string"}, {"pattern", fmt::format("^ *{} *({}) *$", number, units)}};
}

Json number_of(const ParameterInfo& info) {
  if (info.unit != Unit::none && info.unit != Unit::fraction) return quantity(info.unit);
  Json number = {{"type", "number"}};
  add_bounds(number, info);
  if (info.unit == Unit::none) return number;
  return {{"anyOf", {number, quantity(info.unit)}}};
}

Json properties_of(const ParameterList& list) {
  Json properties = Json::object();
  for (const ParameterInfo& info : list.info()) {
    const Json schema = schema_of_parameter(info);
    properties[info.name] = schema;
    if (!info.alias.empty()) {
      Json forms = Json::array({schema});
      if (!unit_of_alias(info).empty()) forms.push_back({{"type", "number"}});
      properties[info.alias] = described({{"anyOf", forms}}, "another name of " + info.name);
    }
  }
  return properties;
}

Json object_of(const ParameterList& list, const Json& more, const Json& required) {
  Json properties = properties_of(list);
  properties.update(more);
  Json schema = {{"type", "object"}, {"properties", properties}, {"additionalProperties", false}};
  if (!required.empty()) schema["required"] = required;
  return schema;
}

void define_objects(const ParameterList& list, Json& definitions) {
  for (const ParameterInfo& info : list.info()) {
    if (!info.objects || definitions.contains(info.objects->name)) continue;
    definitions[info.objects->name] = object_of(info.objects->table());
    define_objects(info.objects->table(), definitions);
  }
}

Json by_name(Json thing, const std::string& sentence) {
  return {{"description", sentence},
          {"type", "object"},
          {"minProperties", 1},
          {"propertyNames", reference("name")},
          {"additionalProperties", std::move(thing)}};
}

Json definitions() {
  const Json name = {{"type", "string"},
                     {"minLength", 1},
                     {"maxLength", 100},
                     {"pattern", R"(^[^/@,"\\\u0000-\u001f\u007f-\u009f]*$)"}};
  const Json texts = {{"type", "array"}, {"minItems", 1}, {"items", {{"type", "string"}}}};
  const Json text = {{"type", "string"}};
  const Json distribution = {{"anyOf", {text, reference("distribution_object"), {{"const", 0}}}},
                             {"examples", {"lognormal(0.25ms, 0.3)", "40ms + exponential(2ms)"}}};
  const Json plain = {{"anyOf", {{{"type", "number"}}, text, reference("distribution_object")}},
                      {"examples", {"uniform(1, 100)"}}};
  Json duration = {{"anyOf", {quantity(Unit::duration), {{"const", 0}}}}};
  duration["examples"] = {"200ms", "1.5s", "2min"};
  return {{"name", name},
          {"names", {{"anyOf", {text, texts}}}},
          {"duration", duration},
          {"amount", {{"anyOf", {{{"type", "number"}}, text}}}},
          {"distribution", distribution},
          {"plain_distribution", plain},
          {"distribution_object", distribution_object()}};
}

}  // namespace faultline::json_schema
