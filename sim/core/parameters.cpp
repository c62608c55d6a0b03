#include "sim/core/parameters.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"

namespace faultline {

const ParameterInfo* ParameterList::find(std::string_view name) const {
  for (const ParameterInfo& info : info_) {
    if (info.name.size() == name.size() && info.name == name) return &info;
  }
  return nullptr;
}

std::vector<std::string> ParameterList::names() const {
  return collect(info_, &ParameterInfo::name);
}

std::optional<std::string> ParameterList::first_changed(const void* settings) const {
  for (const ParameterInfo& info : info_) {
    if (read(settings, info.name) != info.default_value) return info.name;
  }
  return std::nullopt;
}

namespace detail {
namespace {

constexpr Duration longest_span = std::chrono::hours(100 * 8766);

std::string shown(const ParameterValue& value) {
  struct Show {
    std::string operator()(std::monostate) const { return "null"; }
    std::string operator()(bool v) const { return v ? "true" : "false"; }
    std::string operator()(std::int64_t v) const { return fmt::format("{}", v); }
    std::string operator()(double v) const { return fmt::format("{}", v); }
    std::string operator()(const std::string& v) const { return "\"" + v + "\""; }
    std::string operator()(const CountsByRegion&) const { return "an object"; }
  };
  return std::visit(Show{}, value);
}

[[noreturn]] void wrong_type(const ParameterValue& value, std::string_view wanted) {
  throw BadValue(fmt::format("{} is not {}", shown(value), wanted));
}

std::string bound(const ParameterInfo& info, double value) {
  return info.unit == Unit::none ? fmt::format("{}", value) : print_quantity(value, info.unit);
}

void check_range(const ParameterInfo& info, double value, const ParameterValue& given) {
  if (!std::isfinite(value)) wrong_type(given, "a finite number");
  const bool low =
      info.minimum && (info.above_minimum ? !(value > *info.minimum) : value < *info.minimum);
  const bool high = info.maximum && value > *info.maximum;
  if (!low && !high) return;
  std::string range;
  if (info.minimum && info.maximum) {
    range = fmt::format("from {} to {}", bound(info, *info.minimum), bound(info, *info.maximum));
  } else if (info.minimum) {
    range =
        fmt::format("{} {}", info.above_minimum ? "above" : "at least", bound(info, *info.minimum));
  } else {
    range = fmt::format("at most {}", bound(info, *info.maximum));
  }
  throw BadValue(fmt::format("{} is out of range ({})", shown(given), range));
}

/// The keyword of `info` that `written` spells, in any letter case.
std::string to_keyword(const ParameterInfo& info, const std::string& written) {
  std::vector<std::string> names;
  for (const auto& keyword : info.choices) {
    if (in_lower_case(keyword.name) == in_lower_case(written)) return keyword.name;
    names.push_back(keyword.name);
  }
  wrong_type(written, fmt::format("an integer or one of {}", fmt::join(names, ", ")));
}

}  // namespace

std::int64_t to_integer(const ParameterInfo& info, const ParameterValue& value) {
  std::int64_t result = 0;
  if (const auto* whole = std::get_if<std::int64_t>(&value)) {
    result = *whole;
  } else if (const auto* real = std::get_if<double>(&value);
             real != nullptr && *real == std::round(*real)) {
    check_range(info, *real, value);  // before it has to fit
    if (!(std::abs(*real) < 0x1p63)) wrong_type(value, "a 64-bit integer");
    result = static_cast<std::int64_t>(*real);
  } else {
    wrong_type(value, "an integer");
  }
  check_range(info, static_cast<double>(result), value);
  return result;
}

NodeCount to_node_count(const ParameterInfo& info, const ParameterValue& value) {
  NodeCount count;
  const auto* written = std::get_if<std::string>(&value);
  const auto* regions = std::get_if<CountsByRegion>(&value);
  if (written != nullptr && !info.choices.empty()) {
    count.keyword = to_keyword(info, *written);
  } else if (regions != nullptr && info.by_region) {
    count.by_region = *regions;
    for (const auto& [region, number] : *regions) count.number += number;
    try {
      to_integer(info, count.number);
    } catch (const BadValue& error) {
      throw BadValue(fmt::format("the total of {}", error.what()));
    }
  } else {
    count.number = to_integer(info, value);
  }
  return count;
}

ParameterValue from_node_count(const ParameterInfo&, const NodeCount& count) {
  if (!count.keyword.empty()) return count.keyword;
  if (!count.by_region.empty()) return count.by_region;
  return count.number;
}

double to_number(const ParameterInfo& info, const ParameterValue& value) {
  double result = 0;
  const bool bare_allowed = info.unit == Unit::none || info.unit == Unit::fraction;
  if (const auto* written = std::get_if<std::string>(&value)) {
    if (info.unit == Unit::none) wrong_type(value, "a number (remove the quotes)");
    result = parse_quantity(*written, info.unit);
  } else if (const auto* whole = std::get_if<std::int64_t>(&value); whole != nullptr) {
    if (!bare_allowed) wrong_type(value, example_of(info.unit));
    result = static_cast<double>(*whole);
  } else if (const auto* real = std::get_if<double>(&value); real != nullptr) {
    if (!bare_allowed) wrong_type(value, example_of(info.unit));
    result = *real;
  } else {
    wrong_type(value, example_of(info.unit));
  }
  check_range(info, result, value);
  return result;
}

Duration to_duration(const ParameterInfo& info, const ParameterValue& value) {
  const auto* written = std::get_if<std::string>(&value);
  if (written == nullptr) {
    if (value == ParameterValue{std::int64_t{0}}) return Duration::zero();
    wrong_type(value, example_of(Unit::duration));
  }
  const Duration result = parse_duration(*written);
  // So that an instant and a span always have a sum.
  if (std::chrono::abs(result) > longest_span) {
    throw BadValue(fmt::format("{} is too long (at most 100 years)", shown(value)));
  }
  check_range(info, seconds(result), value);
  return result;
}

bool to_boolean(const ParameterValue& value) {
  if (const auto* flag = std::get_if<bool>(&value)) return *flag;
  wrong_type(value, "true or false");
}

std::string to_text(const ParameterValue& value) {
  if (const auto* written = std::get_if<std::string>(&value)) return *written;
  wrong_type(value, "a string");
}

std::size_t to_choice(const ParameterInfo& info, const ParameterValue& value) {
  std::vector<std::string> names;
  for (const auto& candidate : info.choices) names.push_back(candidate.name);
  const auto* written = std::get_if<std::string>(&value);
  if (written == nullptr) wrong_type(value, fmt::format("one of {}", fmt::join(names, ", ")));
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (names[i] == *written) return i;
  }
  throw BadValue(
      fmt::format("\"{}\" is not one of {}{}", *written, fmt::join(names, ", "),
                  nearest(*written, names) ? " (" + suggestion(*written, names) + ")" : ""));
}

Distribution to_distribution(const ParameterInfo& info, const ParameterValue& value,
                             const std::string& folder) {
  const bool bare_allowed = info.unit == Unit::none;
  const Distribution result = [&] {
    if (const auto* written = std::get_if<std::string>(&value)) {
      return Distribution::parse(*written, info.unit, folder);
    }
    if (info.unit == Unit::duration && value == ParameterValue{std::int64_t{0}}) {
      return Distribution::constant(0);  // needs no unit, as in to_duration()
    }
    if (const auto* whole = std::get_if<std::int64_t>(&value); whole != nullptr && bare_allowed) {
      return Distribution::constant(static_cast<double>(*whole));
    }
    if (const auto* real = std::get_if<double>(&value); real != nullptr && bare_allowed) {
      return Distribution::constant(*real);
    }
    wrong_type(value, fmt::format("{}, or a distribution such as \"exponential(...)\"",
                                  example_of(info.unit)));
  }();
  if (result.is_constant()) {
    check_range(info, result.mean(), value);
  } else if (info.minimum && std::isfinite(result.lowest()) && result.lowest() < *info.minimum) {
    throw BadValue(fmt::format("{} can be as low as {} (must be at least {})", shown(value),
                               bound(info, result.lowest()), bound(info, *info.minimum)));
  } else if (info.minimum && result.mean() < *info.minimum) {
    throw BadValue(fmt::format("{} has a mean of {} (must be at least {})", shown(value),
                               bound(info, result.mean()), bound(info, *info.minimum)));
  }
  return result;
}

ParameterValue from_number(const ParameterInfo& info, double value) {
  if (info.unit == Unit::none || info.unit == Unit::fraction) return value;
  return print_quantity(value, info.unit);
}

ParameterValue from_duration(const ParameterInfo&, Duration value) { return print_duration(value); }

ParameterValue from_distribution(const ParameterInfo& info, const Distribution& value) {
  if (info.unit == Unit::none && value.is_constant()) return value.mean();
  return value.to_string(info.unit);
}

AnyParameter::AnyParameter() = default;
AnyParameter::AnyParameter(const AnyParameter&) = default;
AnyParameter::AnyParameter(AnyParameter&&) noexcept = default;
AnyParameter& AnyParameter::operator=(const AnyParameter&) = default;
AnyParameter& AnyParameter::operator=(AnyParameter&&) noexcept = default;
AnyParameter::~AnyParameter() = default;

AnyParameter::AnyParameter(std::string_view name, ParameterKind kind, Unit unit,
                           std::string_view sentence) {
  info.name = name;
  info.kind = kind;
  info.unit = unit;
  info.sentence = sentence;
}

AnyParameter choice_line(std::string_view name, std::string_view sentence, AnyEnumeration member) {
  AnyParameter line(name, ParameterKind::choice, Unit::none, sentence);
  line.info.choices = member.choices;
  const auto shared = std::make_shared<const AnyEnumeration>(std::move(member));
  line.assign = [shared](AnySettings<void> settings, const ParameterInfo& info,
                         const ParameterValue& value, const std::string&) {
    shared->store(settings.at(shared->offset).address, shared->values[to_choice(info, value)]);
  };
  line.read = [shared](AnySettings<const void> settings, const ParameterInfo&) -> ParameterValue {
    const auto value = shared->load(settings.at(shared->offset).address);
    for (std::size_t i = 0; i < shared->values.size(); ++i) {
      if (shared->values[i] == value) return shared->choices[i].name;
    }
    return std::monostate{};
  };
  return line;
}

AnyParameter objects_line(std::string_view name, std::string_view sentence,
                          ParameterInfo::Objects objects) {
  AnyParameter line(name, ParameterKind::objects, Unit::none, sentence);
  line.info.objects = std::make_shared<const ParameterInfo::Objects>(std::move(objects));
  line.assign = [](AnySettings<void>, const ParameterInfo& info, const ParameterValue&,
                   const std::string&) {
    throw BadValue("a single value is not a list of " + info.objects->name + "s");
  };
  line.read = [](AnySettings<const void>, const ParameterInfo&) { return ParameterValue(); };
  return line;
}

std::vector<AnyParameter> AnyTable::shifted(std::ptrdiff_t offset,
                                            const std::string& prefix) const {
  std::vector<AnyParameter> lines = lines_;
  for (AnyParameter& line : lines) {
    line.info.name.insert(0, prefix);
    line.assign = [offset, assign = line.assign](
                      AnySettings<void> settings, const ParameterInfo& info,
                      const ParameterValue& value, const std::string& folder) {
      assign(settings.at(offset), info, value, folder);
    };
    line.read = [offset, read = line.read](AnySettings<const void> settings,
                                           const ParameterInfo& info) {
      return read(settings.at(offset), info);
    };
  }
  return lines;
}

AnyTable::AnyTable() = default;
AnyTable::AnyTable(const AnyTable&) = default;
AnyTable& AnyTable::operator=(const AnyTable&) = default;
AnyTable::~AnyTable() = default;

void AnyTable::add(AnyParameter parameter, const void* defaults) {
  parameter.info.default_value = parameter.read(AnySettings<const void>(defaults), parameter.info);
  info_.push_back(parameter.info);
  lines_.push_back(std::move(parameter));
}

void AnyTable::assign(void* settings, std::string_view name, const ParameterValue& value,
                      const std::string& folder) const {
  const AnyParameter& parameter = line(name);
  parameter.assign(AnySettings<void>(settings), parameter.info, value, folder);
}

ParameterValue AnyTable::read(const void* settings, std::string_view name) const {
  const AnyParameter& parameter = line(name);
  return parameter.read(AnySettings<const void>(settings), parameter.info);
}

const AnyParameter& AnyTable::line(std::string_view name) const {
  if (const ParameterInfo* found = find(name)) {
    return lines_[static_cast<std::size_t>(found - info_.data())];
  }
  throw BadValue("unknown parameter \"" + std::string(name) + "\"");
}

}  // namespace detail
}  // namespace faultline
