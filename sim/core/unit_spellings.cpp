#include "sim/core/unit_spellings.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/os/os.hpp"

namespace faultline {
namespace {

using UnitName = std::optional<std::string>;

/// Whether `word` is one of `words`, which are separated by spaces.
bool is_among(std::string_view word, std::string_view words) {
  return !word.contains(' ') && fmt::format(" {} ", words).contains(fmt::format(" {} ", word));
}

UnitName time_unit(std::string_view written) {
  if (written == "m") return "min";  // "M" may be a month
  constexpr std::pair<std::string_view, std::string_view> names[] = {
      {"ns", "ns nsec nanosecond nanoseconds"},
      {"us", "us \u00b5s \u03bcs usec microsecond microseconds"},  // the micro sign, and mu
      {"ms", "ms msec millis millisecond milliseconds"},
      {"s", "s sec secs second seconds"},
      {"min", "min mins minute minutes"},
      {"h", "h hr hrs hour hours"},
      {"d", "d day days"},
      {"w", "w week weeks"},
      {"y", "y year years"}};
  for (const auto& [standard, others] : names) {
    if (is_among(in_lower_case(written), others)) return std::string(standard);
  }
  return std::nullopt;
}

/// "rps", "req/s", "requests per minute".
UnitName rate_unit(std::string_view written) {
  const std::string lower = in_lower_case(written);
  if (is_among(lower, "rps qps tps hz reqps")) return "/s";
  if (lower == "rpm") return "/min";
  const std::size_t per = std::min(lower.find('/'), lower.find("per "));
  if (per == std::string::npos) return std::nullopt;
  const std::string_view text = lower;
  const std::string_view what = trimmed(text.substr(0, per));
  if (!what.empty() && !is_among(what, "r req reqs requests op ops queries msg msgs messages")) {
    return std::nullopt;
  }
  const UnitName time = time_unit(trimmed(text.substr(per + (text[per] == '/' ? 1 : 4))));
  return time && is_among(*time, "s min h d") ? UnitName("/" + *time) : std::nullopt;
}

/// The case of "b" tells bits from bytes, so "mb" and "Mb" are not sizes.
UnitName size_unit(std::string_view written) {
  const std::string lower = in_lower_case(written);
  if (is_among(lower, "byte bytes")) return "B";
  for (const std::string_view name : unit_names(Unit::size)) {
    const std::string standard = in_lower_case(name);
    if (name.ends_with("iB") && (lower == standard || lower + "b" == standard)) {
      return std::string(name);
    }
  }
  return std::nullopt;
}

/// "Gbit/s", "Gb/s", "gbps", "MB/s".
UnitName bandwidth_unit(std::string_view written) {
  for (const std::string_view name : unit_names(Unit::bandwidth)) {
    const std::string_view amount = name.substr(0, name.size() - 2);  // "Gb" of "Gbps"
    const bool bits = amount.ends_with('b');
    const std::string lower = in_lower_case(written);
    if (written == fmt::format("{}/s", amount) || (written == "KB/s" && name == "kBps") ||
        (bits && (written == in_lower_case(name) || lower == in_lower_case(amount) + "it/s"))) {
      return std::string(name);
    }
  }
  return std::nullopt;
}

/// A rate's unit behind "k" or "M". These become an exponent, so that 1.1k is exactly 1100.
UnitName multiplied_rate_unit(std::string_view written, bool has_exponent) {
  if (UnitName plain_unit = rate_unit(written)) return plain_unit;
  if (has_exponent || !is_among(written.substr(0, 1), "k K M")) return std::nullopt;
  const UnitName rest = rate_unit(trimmed(written.substr(1)));
  return rest ? UnitName((written.front() == 'M' ? "e6" : "e3") + *rest) : std::nullopt;
}

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

/// Whether `rest` begins with a separator and exactly three digits.
bool begins_with_group(std::string_view rest, std::string_view separators) {
  if (rest.empty() || !separators.contains(rest.front())) return false;
  return std::find_if_not(rest.begin() + 1, rest.end(), is_decimal_digit) - rest.begin() == 4;
}

[[noreturn]] void refuse_comma(std::string_view text, std::string_view rest) {
  std::string whole(text);
  std::erase(whole, ',');
  std::string decimal(text);
  decimal[decimal.find(',')] = '.';
  if (!begins_with_group(rest, ",")) {
    throw BadValue(fmt::format(R"("{}" has a decimal comma (write "{}"))", text, decimal));
  }
  const bool ambiguous = whole.size() + 1 == text.size() && !text.contains('.');
  throw BadValue(
      fmt::format(R"("{}" has a comma (write "{}" without a thousands separator{}))", text, whole,
                  ambiguous ? fmt::format(R"(, or "{}" with a decimal point)", decimal) : ""));
}

}  // namespace

std::optional<std::string> in_standard_unit(std::string_view text, Unit unit) {
  std::string spaced(trimmed(text));
  for (const std::string_view space : {"\u00a0", "\u202f"}) {  // no-break spaces of pasted text
    for (auto at = spaced.find(space); at != std::string::npos; at = spaced.find(space, at)) {
      spaced.replace(at, space.size(), " ");
    }
  }
  double ignored = 0;
  const auto read = os::from_chars(spaced.data(), spaced.data() + spaced.size(), ignored);
  if (read.ec != std::errc{}) return std::nullopt;
  std::string digits = spaced.substr(0, static_cast<std::size_t>(read.ptr - spaced.data()));
  std::string_view rest = std::string_view(spaced).substr(digits.size());
  if (rest.size() > 1 && rest[0] == ',' && is_decimal_digit(rest[1])) refuse_comma(spaced, rest);
  if (digits.size() <= 3 && std::ranges::all_of(digits, is_decimal_digit)) {
    for (; begins_with_group(rest, "_ "); rest.remove_prefix(4)) digits += rest.substr(1, 3);
  }
  rest = trimmed(rest);
  const auto names = unit_names(unit);
  UnitName name;
  if (std::ranges::contains(names, rest)) {
    name = std::string(rest);
  } else if (unit == Unit::duration) {
    name = time_unit(rest);
  } else if (unit == Unit::rate) {
    name = multiplied_rate_unit(rest, digits.find_first_of("eE") != std::string::npos);
  } else if (unit == Unit::size) {
    name = size_unit(rest);
  } else if (unit == Unit::bandwidth) {
    name = bandwidth_unit(rest);
  }
  return name ? std::optional(digits + *name) : std::nullopt;
}

}  // namespace faultline
