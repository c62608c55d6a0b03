// Records as JSON. Reading takes a missing or null member for unknown, and ignores other keys.
#pragma once

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "sim/record/record.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline::summary {

/// A value has the wrong type.
struct Damaged : std::exception {
  std::string pointer;  ///< It points to that value.
  std::string expected;

  explicit Damaged(std::string wanted) : expected(std::move(wanted)) {}
  const char* what() const noexcept override { return "a result has a value of the wrong type"; }
};

/// A number, or an estimate of trials.json.
void read_into(const Json& json, Measured& number);
void read_into(const Json& json, std::string& text);
void read_into(const Json& json, bool& flag);
void expect_type(bool holds, const char* expected);

template <class T>
void read_into(const Json& json, T& value);

template <class T>
void read_member(const Json& json, std::string_view key, T& value) {
  try {
    if (!json.is_null()) read_into(json, value);
  } catch (Damaged& damage) {
    damage.pointer.insert(0, "/" + std::string(key));
    throw;
  }
}

/// Unlike a lambda, this is compiled once for each type of member, and not again for each record.
struct FieldReader {
  const Json& object;

  void operator()(std::string_view name, auto& member) const {
    if (const auto found = object.find(name); found != object.end())
      read_member(*found, name, member);
  }
};

template <class T>
void read_into(const Json& json, T& value) {
  if constexpr (std::is_enum_v<T>) {
    const auto names = names_of(value);
    const auto found = std::find(names.begin(), names.end(), json);
    expect_type(found != names.end(), "a known name");
    value = static_cast<T>(found - names.begin());
  } else if constexpr (std::is_same_v<T, Count>) {
    read_into(json, static_cast<Measured&>(value));
  } else if constexpr (std::is_same_v<T, Flag>) {
    read_into(json, value.answer);
  } else if constexpr (std::is_arithmetic_v<T>) {
    expect_type(std::is_integral_v<T> ? json.is_number_integer() : json.is_number(), "a number");
    value = json.get<T>();
  } else if constexpr (requires { value.has_value(); }) {
    read_into(json, value.emplace());
  } else if constexpr (requires { value.emplace_back(); }) {
    expect_type(json.is_array(), "a list");
    for (const Json& each : json) {
      value.emplace_back();
      read_member(each, std::to_string(value.size() - 1), value.back());
    }
  } else {
    expect_type(json.is_object(), "an object");
    if constexpr (requires { T::field_names; }) {
      for_each_field(value, FieldReader{json});
      if constexpr (requires { value.numbers; }) read_numbers(json, "", value.numbers);
    } else {
      for (const auto& [name, each] : json.items()) {
        if constexpr (requires { value.front(); }) {
          std::remove_cvref_t<decltype(value.front())> record;
          record.name = name;
          read_member(each, name, record);
          value.add(std::move(record));
        } else {
          read_member(each, name, value[name]);
        }
      }
    }
  }
}

/// The numbers of an object and of those right below it, by paths such as "latency.p99".
void read_numbers(const Json& json, const std::string& prefix, Keyed<Measured>& numbers);

/// Throws Damaged.
template <class T>
T read_record(const Json& json) {
  T record{};
  if (!json.is_null()) read_into(json, record);
  return record;
}

/// Whether nothing has been put into a value. No enumeration and no plain number is blank.
template <class T>
bool is_blank(const T& value) {
  if constexpr (std::derived_from<T, Measured>) {
    return !value.known();
  } else if constexpr (std::is_same_v<T, Flag>) {
    return !value.answer;
  } else if constexpr (std::is_same_v<T, bool> || requires { value.has_value(); }) {
    return !value;
  } else if constexpr (requires { T::field_names; }) {
    return value.with_fields([](const auto&... each) { return (is_blank(each) && ...); });
  } else if constexpr (requires { value.empty(); }) {
    return value.empty();
  } else {
    return false;
  }
}

/// The two ways in which files leave out what a record lacks.
enum class Form : std::uint8_t {
  finding,  ///< Empty strings, lists and optional members are left out.
  result    ///< A blank member is left out, unless the record's `blanks` give it a value.
};

/// An unknown number is null.
template <Form form = Form::finding, class T>
Json json_of(const T& value);

/// A finding may hold a type that has a json_of() of its own.
template <Form form>
Json nested_json(const auto& inner) {
  if constexpr (form == Form::finding) {
    return json_of(inner);
  } else {
    return json_of<form>(inner);
  }
}

template <Form form>
struct FieldWriter {
  Json& object;

  void operator()(std::string_view name, const auto& member) const {
    constexpr bool is_optional = requires { member.has_value(); };
    constexpr bool is_container = requires { member.empty(); };
    if ((form == Form::result || is_optional || is_container) && is_blank(member)) return;
    object[std::string(name)] = nested_json<form>(member);
  }
};

template <Form form, class T>
Json json_of(const T& value) {
  if constexpr (std::derived_from<T, Measured>) {
    if (!std::isfinite(value.value)) return nullptr;
    constexpr bool may_be_whole = form == Form::finding || std::is_same_v<T, Count>;
    const bool is_whole = may_be_whole && value == std::floor(value) && std::abs(value) < 1e15;
    return is_whole ? Json(static_cast<std::int64_t>(value.value)) : Json(value.value);
  } else if constexpr (std::is_same_v<T, Flag>) {
    return static_cast<bool>(value);
  } else if constexpr (std::is_enum_v<T>) {
    return names_of(value).at(static_cast<std::size_t>(value));
  } else if constexpr (std::is_arithmetic_v<T> || std::is_same_v<T, std::string>) {
    return value;
  } else if constexpr (requires { value.has_value(); }) {
    return value ? nested_json<form>(*value) : Json();
  } else if constexpr (requires { T::field_names; }) {
    Json json = Json::object();
    for_each_field(value, FieldWriter<form>{json});
    if constexpr (form == Form::result && requires { T::blanks; }) {
      static const Json blanks = Json::parse(T::blanks);
      for (const auto& [name, blank] : blanks.items()) json.emplace(name, Json(blank));
    }
    return json;
  } else if constexpr (requires { value.data(); }) {
    Json json = Json::array();
    for (const auto& each : value) json.push_back(nested_json<form>(each));
    return json;
  } else {
    Json json = Json::object();
    for (const auto& each : value) {
      if constexpr (requires { each.name; }) {
        json[each.name] = nested_json<form>(each);
      } else {
        json[each.first] = nested_json<form>(each.second);
      }
    }
    return json;
  }
}

}  // namespace faultline::summary
