// The lag of a consumer group over time: whether it grew without end, and how long it took to
// drain.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/core/time.hpp"

namespace faultline::messaging {

class LagHistory {
 public:
  struct Sample {
    Time at{};
    std::uint64_t records = 0;
    Duration age{0};  ///< This is the age of the oldest record.
  };
  struct Backlog {
    Time peak{};
    std::optional<Duration> drain{};  ///< from the peak; none if it had not drained by the end
  };

  void add(Sample sample) { samples_.push_back(sample); }

  /// In records per second, if the lag rose through each of the last three sixths of the time up to
  /// `until`, and the oldest record had by then waited for a second.
  std::optional<double> growth(Time until) const {
    const auto count = static_cast<std::size_t>(
        std::ranges::upper_bound(samples_, until, {}, &Sample::at) - samples_.begin());
    if (count < 6) return std::nullopt;
    const auto sixth = [&](std::size_t i) { return count * i / 6 - 1; };
    for (std::size_t i = 3; i < 6; ++i) {
      if (samples_[sixth(i + 1)].records <= samples_[sixth(i)].records) return std::nullopt;
    }
    const Sample& last = samples_[count - 1];
    if (last.age < noticeable) return std::nullopt;
    // It began where the lag was last below 1 % of what it came to.
    std::size_t start = count - 1;
    while (start > 0 && samples_[start].records > last.records / 100) --start;
    const Sample& from = samples_[std::max(start, sixth(3))];
    return static_cast<double>(last.records - from.records) / seconds(last.at - from.at);
  }

  /// The largest one in which a record had waited for a second. It has drained when the lag is
  /// down to 1 % of the peak, or to twice its median before.
  std::optional<Backlog> backlog() const {
    const auto size = [](const Sample& each) { return each.age >= noticeable ? each.records : 0; };
    const auto peak = std::ranges::max_element(samples_, {}, size);
    if (peak == samples_.end() || size(*peak) == 0) return std::nullopt;
    auto first = peak;
    while (first != samples_.begin() && (first - 1)->age >= noticeable) --first;
    const std::uint64_t usual = median_before(first->at - first->age);
    const std::uint64_t low = std::max(peak->records / 100, std::min(2 * usual, peak->records / 4));
    const auto drained =
        std::find_if(peak, samples_.end(), [&](const Sample& each) { return each.records <= low; });
    if (drained == samples_.end()) return Backlog{peak->at};
    // Where each record takes seconds, those in progress are a steady lag from the start.
    const bool from_start = first->at - first->age < Time{noticeable};
    if (from_start && 3 * peak->age < drained->at - first->at) return std::nullopt;
    return Backlog{peak->at, drained->at - peak->at};
  }

 private:
  static constexpr Duration noticeable = std::chrono::seconds(1);

  std::uint64_t median_before(Time end) const {
    std::vector<std::uint64_t> lags;
    for (const Sample& each : samples_) {
      if (each.at < end) lags.push_back(each.records);
    }
    std::ranges::sort(lags);
    return lags.empty() ? 0 : lags[lags.size() / 2];
  }

  std::vector<Sample> samples_;
};

}  // namespace faultline::messaging
