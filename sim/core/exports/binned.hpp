// Distributions from summaries of a measurement: the buckets of a histogram, or percentiles.
#pragma once

#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/core/distribution.hpp"

namespace faultline {

/// Counts by the upper bound of their bucket, which may be infinite.
using BucketCounts = std::map<double, double>;

/// "+Inf", "inf", "∞".
bool names_infinity(std::string_view text);

/// Whether each bucket includes those below it, as in Prometheus: the counts rise up to +Inf.
bool is_cumulative(const BucketCounts& buckets);
BucketCounts without_accumulation(BucketCounts buckets);

/// Where the values lie within their buckets.
struct BucketShape {
  double position = 0.5;  ///< The mean lies here: 0 is the lower bound, and 1 the upper.
  double overflow = 1;    ///< The bucket +Inf lies at this multiple of the last finite bound.
};

/// The values of all `histograms`, whose first bucket begins at 0. With the default shape, the
/// quantiles are those of Prometheus's histogram_quantile(). Throws BadValue if all are empty.
Distribution histogram_distribution(const std::vector<BucketCounts>& histograms,
                                    BucketShape shape = {});
/// The shape that gives this mean; nothing if the buckets do not allow it.
std::optional<BucketShape> shape_with_mean(const std::vector<BucketCounts>& histograms,
                                           double mean);

/// Values by the fraction of all values that is not above them.
using PercentileValues = std::map<double, double>;

/// 0.99 for "p99", "99%", "p(99)" or "99th percentile"; 0.999 for "p999"; also min, median and max.
std::optional<double> percentile_named(std::string_view name);

/// Lognormal between neighbouring percentiles and below the lowest, so it has each of them. Nothing
/// is drawn above the highest value. Throws BadValue unless there are two, and the values ascend.
Distribution percentile_distribution(const PercentileValues& percentiles);

}  // namespace faultline
