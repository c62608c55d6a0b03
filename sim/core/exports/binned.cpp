#include "sim/core/exports/binned.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include <fmt/format.h>

#include "sim/core/plain_text.hpp"

namespace faultline {
namespace {

/// A percentile, with the quantile of the standard normal distribution at its fraction.
struct Knot {
  double fraction;
  double score;
  double value;
};

Knot knot_at(double fraction, double value) {
  return {fraction, Distribution::normal(0, 1).quantile(fraction), value};
}

/// On the lognormal distribution through both knots, or on the normal one if the first is at 0.
double value_at(const Knot& low, const Knot& high, double score) {
  const double share = (score - low.score) / (high.score - low.score);
  return low.value > 0 ? low.value * std::pow(high.value / low.value, share)
                       : std::max(0.0, low.value + share * (high.value - low.value));
}

/// The minimum and the maximum have no finite score. The maximum stands a hundred times as far
/// out in the tail as the highest percentile, and so does the minimum unless it can be a bound.
std::vector<Knot> knots_of(const PercentileValues& percentiles) {
  constexpr double rarer = 100;
  std::vector<Knot> knots;
  for (const auto& [fraction, value] : percentiles) {
    if (fraction > 0 && fraction < 1) knots.push_back(knot_at(fraction, value));
  }
  const auto& [first, lowest] = *percentiles.begin();
  const auto& [last, highest] = *percentiles.rbegin();
  const double above = knots.empty() ? 0.5 : 1 - knots.back().fraction;
  if (last == 1 && above > 1e-12) knots.push_back(knot_at(1 - above / rarer, highest));
  if (first == 0 && knots.size() < 2) {
    knots.insert(knots.begin(), knot_at(knots.empty() ? 0.5 : knots[0].fraction / rarer, lowest));
  }
  return knots;
}

void check_percentiles(const PercentileValues& percentiles) {
  if (percentiles.size() < 2) throw BadValue("two percentiles are needed (such as p50 and p99)");
  double previous = 0;
  for (const auto& [fraction, value] : percentiles) {
    if (value < previous) {
      throw BadValue(fmt::format("p{:g} is below {} (check its value and its unit)", 100 * fraction,
                                 previous == 0 ? "zero" : "a lower percentile"));
    }
    previous = value;
  }
}

}  // namespace

bool names_infinity(std::string_view text) {
  const std::string word = in_lower_case(text.substr(text.starts_with('+') ? 1 : 0));
  return word == "inf" || word == "infinity" || word == "∞";
}

bool is_cumulative(const BucketCounts& buckets) {
  constexpr double rounding = 0.99;  // exported rates have few digits
  if (buckets.empty() || std::isfinite(buckets.rbegin()->first)) return false;
  return std::ranges::adjacent_find(buckets, [](const auto& lower, const auto& upper) {
           return upper.second < rounding * lower.second;
         }) == buckets.end();
}

BucketCounts without_accumulation(BucketCounts buckets) {
  double below = 0;
  for (auto& [bound, count] : buckets) {
    count = std::max(0.0, count - below);
    below += count;
  }
  return buckets;
}

Distribution histogram_distribution(const std::vector<BucketCounts>& histograms,
                                    BucketShape shape) {
  std::vector<std::pair<double, Distribution>> parts;
  for (const BucketCounts& buckets : histograms) {
    double lower = 0;
    for (const auto& [upper, count] : buckets) {
      if (upper < 0 || count < 0) {
        throw BadValue("the bounds and counts of buckets cannot be negative");
      }
      if (count > 0 && std::isfinite(upper)) {
        // Uniform on either side of the mean.
        const double mean = lower + shape.position * (upper - lower);
        parts.emplace_back(count * (1 - shape.position), Distribution::uniform(lower, mean));
        parts.emplace_back(count * shape.position, Distribution::uniform(mean, upper));
      } else if (count > 0 && buckets.size() > 1) {
        parts.emplace_back(count, Distribution::constant(shape.overflow * lower));
      }
      lower = upper;
    }
  }
  if (parts.empty()) {
    throw BadValue("the histogram is empty (it needs a finite bucket, and a count above zero)");
  }
  return Distribution::mixture(std::move(parts));
}

std::optional<BucketShape> shape_with_mean(const std::vector<BucketCounts>& histograms,
                                           double mean) {
  const auto mean_with = [&](BucketShape shape) {
    return histogram_distribution(histograms, shape).mean();
  };
  // The mean is linear in `position` and in `overflow`.
  const double uniform = mean_with({});
  const double per_overflow = mean_with({0.5, 2}) - uniform;
  if (mean > uniform && per_overflow > 0)
    return BucketShape{0.5, 1 + (mean - uniform) / per_overflow};
  const double position = 0.5 + (mean - uniform) / (mean_with({1, 1}) - mean_with({0, 1}));
  return position >= 0 && position <= 1 ? std::optional(BucketShape{position, 1}) : std::nullopt;
}

std::optional<double> percentile_named(std::string_view name) {
  std::string word = in_lower_case(name);
  std::erase_if(word, [](char c) { return c == '(' || c == ')' || c == ' '; });
  if (word == "min" || word == "minimum") return 0;
  if (word == "median" || word == "med") return 0.5;
  if (word == "max" || word == "maximum") return 1;
  const std::size_t end = std::min(word.find_first_not_of("0123456789.", 1), word.size());
  const std::string suffix = word.substr(end);
  std::string digits = word.substr(0, end);
  if (word.starts_with('p') && suffix.empty()) {
    digits.erase(0, 1);
    const bool without_point = !digits.contains('.');
    if (digits.size() > 2 && digits.starts_with("99") && without_point) digits.insert(2, ".");
  } else if (suffix != "%" && suffix != "th" && suffix != "thpercentile" && suffix != "%ile") {
    return std::nullopt;
  }
  const auto percent = finite_number(digits);
  if (!percent || *percent < 0 || *percent > 100) return std::nullopt;
  return *percent / 100;
}

Distribution percentile_distribution(const PercentileValues& percentiles) {
  constexpr double max_step = 0.1;  // Values are uniform within such a step of the score.
  constexpr double lowest_score = -4;
  check_percentiles(percentiles);
  std::vector<Knot> knots = knots_of(percentiles);
  if (knots.size() < 2) return Distribution::constant(percentiles.rbegin()->second);
  const Distribution normal = Distribution::normal(0, 1);
  const double minimum = percentiles.contains(0) ? percentiles.at(0) : 0;
  std::vector<std::pair<double, Distribution>> parts;
  Knot last{0, std::min(lowest_score, knots[0].score - max_step), 0};
  last.value = std::max(minimum, value_at(knots[0], knots[1], last.score));
  for (std::size_t i = 0; i < knots.size(); ++i) {
    const std::size_t low = i == 0 ? 0 : i - 1;
    const double from = last.score;
    const int steps = std::max(1, static_cast<int>(std::ceil((knots[i].score - from) / max_step)));
    for (int step = 1; step <= steps; ++step) {
      Knot next = knots[i];
      if (step < steps) {
        next.score = from + (knots[i].score - from) * step / steps;
        next.fraction = normal.cdf(next.score);
        next.value = value_at(knots[low], knots[low + 1], next.score);
      }
      next.value = std::max(last.value, std::min(next.value, knots[i].value));
      parts.emplace_back(std::max(0.0, next.fraction - last.fraction),
                         Distribution::uniform(last.value, next.value));
      last = next;
    }
  }
  parts.emplace_back(1 - last.fraction, Distribution::constant(last.value));
  return Distribution::mixture(std::move(parts));
}

}  // namespace faultline
