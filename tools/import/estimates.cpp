#include "tools/import/estimates.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/distribution.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"

namespace faultline::traces {
namespace {

constexpr std::size_t resample_count = 40;
constexpr std::array<double, 19> percent_grid{1,  5,  10, 20, 30, 40, 50,   60,   70,  80,
                                              85, 90, 95, 97, 98, 99, 99.5, 99.8, 99.9};
constexpr std::size_t median_position = 6;

std::size_t rank_at(std::size_t size, double fraction) {
  return std::min(size - 1, static_cast<std::size_t>(fraction * static_cast<double>(size)));
}

/// Uses Hazen's definition, which preserves the mean of few samples.
double smooth_quantile(const Samples& sorted, double fraction) {
  const double position = std::max(0.0, fraction * static_cast<double>(sorted.size()) - 0.5);
  const auto below = static_cast<std::size_t>(position);
  return std::lerp(sorted[below].value, sorted[std::min(below + 1, sorted.size() - 1)].value,
                   position - std::floor(position));
}

double normal_score(std::size_t position) {
  static const auto scores = [] {
    auto all = percent_grid;
    for (double& each : all) each = Distribution::normal(0, 1).quantile(each / 100);
    return all;
  }();
  return scores[position];
}

/// What "percentiles(...)" of the `knots` gives at another position of the grid.
double interpolated(const std::vector<double>& values, const std::set<std::size_t>& knots,
                    std::size_t position) {
  const auto above = knots.lower_bound(std::max(position, *knots.begin() + 1));
  const std::size_t low = *std::prev(above);
  const double share =
      (normal_score(position) - normal_score(low)) / (normal_score(*above) - normal_score(low));
  return values[low] > 0 ? values[low] * std::pow(values[*above] / values[low], share)
                         : std::max(0.0, share * values[*above]);
}

/// Picks as few percentiles as reproduce all others within 8 %, p99 within 2 % and the mean within
/// 1 %. Errors are relative to the value, or to `scale` if that is larger.
std::string percentiles_text(const Samples& sorted, double scale,
                             const std::function<std::string(double)>& text) {
  const std::size_t max_knots = std::clamp<std::size_t>(sorted.size() / 8, 3, 7);
  std::vector<double> values;
  for (const double percent : percent_grid) {
    values.push_back(smooth_quantile(sorted, percent / 100));
    if ((100 - percent) * static_cast<double>(sorted.size()) <= 50 && percent > 50) break;
  }
  std::set<std::size_t> knots{median_position, values.size() - 1};
  while (knots.size() < max_knots) {
    std::pair<double, std::size_t> worst{0, 0};
    std::pair<double, std::size_t> heaviest{0, 0};
    double bias = 0;
    for (std::size_t i = 0; i + 1 < values.size(); ++i) {
      const double error = interpolated(values, knots, i) - values[i];
      const double mass = (percent_grid[i + 1] - (i > 0 ? percent_grid[i - 1] : 0)) / 200;
      bias += error * mass;
      const double weight = percent_grid[i] == 99 ? 4 : 1;
      worst = std::max(worst, {weight * std::abs(error) / std::max(values[i], scale), i});
      heaviest = std::max(heaviest, {std::abs(error) * mass, i});
    }
    const bool is_biased = std::abs(bias) > 0.01 * scale;
    if (!is_biased && worst.first < 0.08) break;
    if (!knots.insert(is_biased ? heaviest.second : worst.second).second) break;
  }
  const auto part = [&](std::size_t i) {
    return fmt::format("p{:g}: {}", percent_grid[i], text(values[i]));
  };
  return fmt::format("percentiles({})", fmt::join(collect(knots, part), ", "));
}

Json count_distribution(const Samples& sorted) {
  constexpr std::size_t max_listed = 10;
  std::map<double, std::size_t> counts;
  for (const Sample& sample : sorted) ++counts[sample.value];
  if (counts.size() == 1) return std::llround(sorted.front().value);
  if (counts.size() > max_listed) {
    return percentiles_text(sorted, mean_value(sorted),
                            [](double value) { return fmt::format("{:.0f}", value); });
  }
  std::vector<std::string> parts;
  parts.reserve(counts.size());
  for (const auto& [value, count] : counts) {
    const double share = static_cast<double>(count) / static_cast<double>(sorted.size());
    parts.push_back(fmt::format("{:.2g}: {:.0f}", share, value));
  }
  return fmt::format("mixture({})", fmt::join(parts, ", "));
}

std::string mode_text(const Samples& sorted, double min_scale) {
  const double mean = mean_value(sorted);
  const double scale = std::max({mean, min_scale, 1e-6});
  const double spread = sorted[rank_at(sorted.size(), 0.99)].value - sorted.front().value;
  const bool has_outliers = mean > sorted[sorted.size() / 2].value + 0.05 * scale;
  if (spread < 0.05 * scale && !has_outliers) return duration_text(mean);
  return percentiles_text(sorted, scale, duration_text);
}

Json value_of(const Estimates::Estimate& estimate, const Samples& sorted) {
  using enum Estimates::Kind;
  if (estimate.kind == weight) {
    const double sum = mean_value(sorted) * static_cast<double>(sorted.size());
    return sum == std::floor(sum) ? Json(std::llround(sum)) : Json(significant(sum, 4));
  }
  if (estimate.kind == count) return count_distribution(sorted);
  const double mean = mean_value(sorted);
  if (estimate.kind == probability) return significant(std::clamp(mean, 1e-6, 0.999), 3);
  const double scale = std::max({mean, estimate.scale, 1e-6});
  // Percentiles would fill the gap between two modes. One or two samples need a wider gap.
  constexpr std::size_t min_mode = 3;
  for (std::size_t i = 1; i < sorted.size(); ++i) {
    const std::size_t smaller = std::min(i, sorted.size() - i);
    if (smaller < min_mode && 200 * smaller < sorted.size()) continue;
    if (sorted[i].value < (smaller < min_mode ? 10 : 2) * sorted[i - 1].value + scale) continue;
    const double share = static_cast<double>(i) / static_cast<double>(sorted.size());
    const auto split = sorted.begin() + static_cast<std::ptrdiff_t>(i);
    return fmt::format("mixture({:.3g}: {}, {:.3g}: {})", share,
                       mode_text({sorted.begin(), split}, 0), 1 - share,
                       mode_text({split, sorted.end()}, 0));
  }
  return mode_text(sorted, estimate.scale);
}

}  // namespace

double mean_value(const Samples& samples) {
  double sum = 0;
  double weights = 0;
  for (const Sample& sample : samples) {
    sum += sample.value * sample.weight;
    weights += sample.weight;
  }
  return samples.empty() ? 0 : sum / weights;
}

double quantile(std::vector<double> values, double fraction) {
  double* const at = &values[rank_at(values.size(), fraction)];
  std::nth_element(values.data(), at, values.data() + values.size());
  return *at;
}

double significant(double value, int digits) {
  return finite_number(fmt::format("{:.{}g}", value, digits)).value_or(0);
}

std::string duration_text(double seconds) {
  const double rounded = significant(std::round(seconds * 1e6) / 1e6, 3);
  return rounded >= 1 ? fmt::format("{:g}s", rounded) : fmt::format("{:g}ms", rounded * 1e3);
}

Json Estimates::duration(Samples samples, double scale) {
  return add({Kind::duration, std::move(samples), scale});
}
Json Estimates::count(Samples samples) { return add({Kind::count, std::move(samples)}); }
Json Estimates::probability(Samples samples) {
  return add({Kind::probability, std::move(samples)});
}
Json Estimates::weight(Samples samples) { return add({Kind::weight, std::move(samples)}); }

Json Estimates::add(Estimate estimate) {
  std::ranges::sort(estimate.samples, {}, &Sample::value);
  estimates_.push_back(std::move(estimate));
  return Json::binary({}, estimates_.size() - 1);  // the one type that no scenario has
}

Json Estimates::resolve(Json& scenario, Index traces) const {
  RandomStream random(1, "bootstrap");
  std::vector draws(resample_count, std::vector<std::uint8_t>(traces));
  for (std::vector<std::uint8_t>& times_drawn : draws) {
    for (Index i = 0; i < traces; ++i) ++times_drawn[random.below(traces)];
  }
  Json resamples = Json::object();
  const Json leaves = scenario.flatten();
  for (const auto& [pointer, leaf] : leaves.items()) {
    if (!leaf.is_binary()) continue;
    const Estimate& estimate = estimates_[leaf.get_binary().subtype()];
    Json values = Json::array({value_of(estimate, estimate.samples)});
    for (const std::vector<std::uint8_t>& times_drawn : draws) {
      Samples drawn;
      for (const Sample& sample : estimate.samples) {
        for (int i = 0; i < times_drawn[sample.trace]; ++i) drawn.push_back(sample);
      }
      values.push_back(value_of(estimate, drawn.empty() ? estimate.samples : drawn));
    }
    scenario[Json::json_pointer(pointer)] = values.front();
    resamples[pointer] = std::move(values);
  }
  return resamples;
}

}  // namespace faultline::traces
