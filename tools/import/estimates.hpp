// The numbers of a scenario that are estimated from traces. Each remembers the traces behind it, so
// that it can be estimated again from a bootstrap resample.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/json/json.hpp"

#include "tools/import/recording.hpp"

namespace faultline::traces {

struct Sample {
  double value;
  Index trace;
  float weight = 1;  ///< It applies to a mean or a probability.
};
using Samples = std::vector<Sample>;

double mean_value(const Samples& samples);
/// By nearest rank. Precondition: there are values.
double quantile(std::vector<double> values, double fraction);
double significant(double value, int digits);
/// With three significant digits.
std::string duration_text(double seconds);

/// Its functions return placeholders, which resolve() replaces.
class Estimates {
 public:
  /// A distribution. Deviations that are small beside `scale` are not worth a longer text.
  Json duration(Samples samples, double scale);
  /// A distribution of whole numbers.
  Json count(Samples samples);
  /// The mean of samples that are 0 or 1.
  Json probability(Samples samples);
  /// The sum of the samples.
  Json weight(Samples samples);

  /// Returns, by JSON pointer, each estimate followed by those of the resamples.
  Json resolve(Json& scenario, Index traces) const;

  enum class Kind : std::uint8_t { duration, count, probability, weight };
  struct Estimate {
    Kind kind;
    Samples samples;  ///< ascending
    double scale = 0;
  };

 private:
  Json add(Estimate estimate);

  std::vector<Estimate> estimates_;
};

}  // namespace faultline::traces
