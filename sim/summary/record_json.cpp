#include "sim/summary/record_json.hpp"

#include <limits>

#include "sim/summary/look_up.hpp"

namespace faultline::summary {
namespace {

bool is_estimate(const Json& json) { return json.contains("value") && json.contains("low"); }

}  // namespace

void expect_type(bool holds, const char* expected) {
  if (!holds) throw Damaged(expected);
}

void read_into(const Json& json, Measured& number) {
  expect_type(json.is_number() || is_estimate(json), "a number");
  if (json.is_number()) {
    number = json.get<double>();
  } else if (const double mean = number_at(json, {"value"}); !std::isnan(mean)) {
    number = {
        mean, Measured(number_at(json, {"low"})).value_or(0),
        Measured(number_at(json, {"high"})).value_or(std::numeric_limits<double>::infinity())};
    number.min = Measured(number_at(json, {"lowest"})).value_or(mean);
    number.max = Measured(number_at(json, {"highest"})).value_or(mean);
  }
}

void read_into(const Json& json, std::string& text) {
  expect_type(json.is_string(), "a string");
  text = json.get<std::string>();
}

void read_into(const Json& json, bool& flag) {
  expect_type(json.is_boolean(), "true or false");
  flag = json.get<bool>();
}

void read_numbers(const Json& json, const std::string& prefix, Keyed<Measured>& numbers) {
  for (const auto& [name, each] : json.items()) {
    if (each.is_number() || is_estimate(each)) {
      read_into(each, numbers[prefix + name]);
    } else if (each.is_object() && prefix.empty()) {
      read_numbers(each, name + ".", numbers);
    }
  }
}

}  // namespace faultline::summary
