#include "sim/record/record_json.hpp"

#include <limits>

namespace faultline::summary {
namespace {

bool is_estimate(const Json& json) { return json.contains("value") && json.contains("low"); }

}  // namespace

void expect_type(bool holds, const char* expected) {
  if (!holds) throw Damaged(expected);
}

void read_into(const Json& json, Measured& number) {
  expect_type(json.is_number() || is_estimate(json), "a number");
  const auto part = [&](const char* key) {
    const Json& found = member_at(json, {key});
    return found.is_number() ? Measured(found.get<double>()) : Measured();
  };
  if (json.is_number()) {
    number = json.get<double>();
  } else if (const Measured mean = part("value"); mean.known()) {
    number = {mean, part("low").value_or(0),
              part("high").value_or(std::numeric_limits<double>::infinity())};
    number.min = part("lowest").value_or(mean);
    number.max = part("highest").value_or(mean);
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
