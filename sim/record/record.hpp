// What the typed records of a summary are made of. record_json.hpp reads and writes them.
#pragma once

#include <algorithm>
#include <cmath>
#include <concepts>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include <fmt/format.h>

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): a derived record has its own list
/// Lists the members of a record that files hold, under the same names. with_fields() passes them
/// as arguments, because a std::tuple for each record is slow to compile.
#define FAULTLINE_FIELDS(...)                                   \
  static constexpr std::string_view field_names = #__VA_ARGS__; \
  auto with_fields(auto callee) { return callee(__VA_ARGS__); } \
  auto with_fields(auto callee) const { return callee(__VA_ARGS__); }
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

namespace faultline::summary {

using Names = std::vector<std::string>;

/// A number, or unknown: nothing was observed, or an older release did not record it. An unknown
/// number is neither less than, equal to nor greater than any other.
struct Measured {
  static constexpr double unknown = std::numeric_limits<double>::quiet_NaN();

  double value = unknown;
  /// The confidence interval of a mean of trials. Those of a single run equal the value.
  double low = value;
  double high = value;
  /// The lowest and the highest value of any trial.
  double min = value;
  double max = value;

  Measured() = default;
  Measured(double exact) : value(exact) {}  // NOLINT(google-explicit-constructor)
  Measured(double mean, double from, double to) : value(mean), low(from), high(to) {}

  bool known() const { return !std::isnan(value); }
  double value_or(double otherwise) const { return known() ? value : otherwise; }
  /// One minus this share.
  Measured complement() const {
    Measured rest(1 - value, 1 - high, 1 - low);
    rest.min = 1 - max;
    rest.max = 1 - min;
    return rest;
  }
  operator double() const { return value; }  // NOLINT(google-explicit-constructor)
  explicit operator bool() const = delete;
};

/// A whole number, or unknown. The mean of several trials is rounded.
struct Count : Measured {
  Count() = default;
  Count(std::integral auto count) : Measured(static_cast<double>(count)) {}  // NOLINT(google-*)
};

/// A yes or no that only some records have. If it is missing, it counts as no.
struct Flag {
  std::optional<bool> answer;

  Flag() = default;
  Flag(bool yes) : answer(yes) {}                           // NOLINT(google-explicit-constructor)
  operator bool() const { return answer.value_or(false); }  // NOLINT(google-explicit-constructor)
};

/// What a look-up gives for a name that is missing: a record in which everything is unknown.
template <class T>
const T& nothing() {
  static const T empty{};
  return empty;
}

/// Records that have a `name`, in the order of their file.
template <class T>
class Named {
 public:
  T& add(T record) {
    const auto [place, is_new] = places_.emplace(record.name, all_.size());
    return is_new ? all_.emplace_back(std::move(record)) : all_[place->second] = std::move(record);
  }
  bool contains(const std::string& name) const { return places_.contains(name); }
  const T& operator[](const std::string& name) const {
    return contains(name) ? all_[places_.at(name)] : nothing<T>();
  }
  const T& front() const { return empty() ? nothing<T>() : all_.front(); }
  std::size_t size() const { return all_.size(); }
  bool empty() const { return all_.empty(); }
  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  auto begin() { return all_.begin(); }
  auto end() { return all_.end(); }

 private:
  std::vector<T> all_;
  std::map<std::string, std::size_t> places_;
};

/// Values by name, in no particular order.
template <class T>
struct Keyed : std::map<std::string, T> {
  const T& operator()(const std::string& name) const {
    return this->contains(name) ? this->at(name) : nothing<T>();
  }
};

/// Removes the first of a record's `field_names`, and returns it.
inline std::string_view take_name(std::string_view& names) {
  const std::string_view name = names.substr(0, names.find(','));
  names.remove_prefix(std::min(names.size(), name.size() + 2));
  return name == "otherwise" ? "else" : name;  // PACELC's E is a keyword
}

/// Calls `visit(name, member)` for each of the FAULTLINE_FIELDS of a record.
template <class Record, class Visitor>
void for_each_field(Record& record, Visitor visit) {
  [[maybe_unused]] std::string_view names = Record::field_names;
  record.with_fields([&](auto&... members) { (visit(take_name(names), members), ...); });
}

auto tied_fields(auto& record) {
  return record.with_fields([](auto&... members) { return std::tie(members...); });
}

}  // namespace faultline::summary

template <std::derived_from<faultline::summary::Measured> Number>
struct fmt::formatter<Number> : fmt::formatter<double> {};
