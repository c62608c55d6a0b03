#include "sim/check/consistency/versions.hpp"

#include <algorithm>

namespace faultline {

KeyVersions::KeyVersions(const History& history, std::span<const OperationId> operations) {
  collect_writes(history, operations);
  establish(history, operations);
}

void KeyVersions::collect_writes(const History& history, std::span<const OperationId> operations) {
  const auto writes = std::count_if(operations.begin(), operations.end(), [&](OperationId id) {
    return history.operations[id].writes();
  });
  versions_.reserve(static_cast<std::size_t>(writes) + 1);
  versions_.emplace_back();  // nil
  for (const OperationId id : operations) {
    const Operation& operation = history.operations[id];
    if (!operation.writes()) continue;
    versions_.push_back(
        {operation.written, id, faultline::called(operation), answered(operation), id});
  }
  const auto by_value = [](const Version& a, const Version& b) { return a.value < b.value; };
  // Our own workloads number values as they write them.
  if (!std::is_sorted(versions_.begin(), versions_.end(), by_value)) {
    std::stable_sort(versions_.begin(), versions_.end(), by_value);
  }
  std::size_t kept = 0;
  for (std::size_t first = 0; first < versions_.size();) {
    std::size_t last = first + 1;
    while (last < versions_.size() && versions_[last].value == versions_[first].value) ++last;
    if (last == first + 1) {
      versions_[kept++] = versions_[first];
    } else {
      ambiguous_ = true;
    }
    first = last;
  }
  versions_.resize(kept);
}

void KeyVersions::establish(const History& history, std::span<const OperationId> operations) {
  std::size_t last = 0;
  for (const OperationId id : operations) {
    const Operation& operation = history.operations[id];
    if (!answered_read(operation)) continue;
    const Moment seen = answered(operation);
    for_each_observed(history, operation, [&](Value value) {
      const std::size_t place = place_of(value, last);
      if (place == versions_.size()) return;
      last = place;
      Version& version = versions_[place];
      // A value seen before its write began proves a broken store, not an early write.
      if (seen < version.called || version.established <= seen) return;
      version.established = seen;
      version.evidence = id;
    });
  }
}

std::size_t KeyVersions::place_of(Value value, std::size_t near) const {
  // Steps away from there, each twice as long as the last, until the value lies between two.
  std::size_t low = std::min(near, versions_.size());
  std::size_t high = low;
  for (std::size_t step = 1; low > 0 && value <= versions_[low - 1].value; step *= 2) {
    high = low - 1;
    low -= std::min(low, step);
  }
  for (std::size_t step = 1; high < versions_.size() && versions_[high].value < value; step *= 2) {
    low = high + 1;
    high = std::min(versions_.size(), high + step);
  }
  const auto at = [&](std::size_t place) {
    return versions_.begin() + static_cast<std::ptrdiff_t>(place);
  };
  const auto place =
      std::lower_bound(at(low), at(high), value,
                       [](const Version& version, Value wanted) { return version.value < wanted; });
  const bool found = place != versions_.end() && place->value == value;
  return found ? static_cast<std::size_t>(place - versions_.begin()) : versions_.size();
}

const Version* KeyVersions::find(Value value) const {
  const std::size_t place = place_of(value, near_);
  if (place == versions_.size()) return nullptr;
  near_ = place;
  return &versions_[place];
}

}  // namespace faultline
