#include "models/stores/object_store/durability.hpp"

#include <algorithm>
#include <cmath>

namespace faultline::object_store {
namespace {

double binomial(std::size_t n, std::size_t k) {
  if (k > n) return 0;
  double ways = 1;
  for (std::size_t i = 0; i < k; ++i)
    ways *= static_cast<double>(n - i) / static_cast<double>(i + 1);
  return ways;
}

/// 1 - (1 - p)^trials, also for tiny p.
double at_least_once(double p, double trials) {
  return p >= 1 ? 1 : -std::expm1(trials * std::log1p(-p));
}

}  // namespace

double annual_loss_probability(Code code, double annual_failure_rate, Duration repair_time) {
  const double years = seconds(repair_time) / (365.0 * 86400);
  const double p = -std::expm1(-annual_failure_rate * years);
  double per_period = 0;
  for (std::uint32_t failed = code.parity + 1; failed <= code.width(); ++failed) {
    per_period += binomial(code.width(), failed) * std::pow(p, failed) *
                  std::pow(1 - p, code.width() - failed);
  }
  return at_least_once(per_period, 1 / years);
}

double simultaneous_loss_probability(Code code, std::size_t nodes, std::size_t failed,
                                     std::size_t copysets) {
  double fatal = 0;
  for (std::uint32_t hit = code.parity + 1; hit <= code.width(); ++hit) {
    fatal += binomial(failed, hit) * binomial(nodes - failed, code.width() - hit);
  }
  const auto used = static_cast<double>(copysets);
  return at_least_once(std::max(fatal, used) / binomial(nodes, code.width()),
                       std::min(fatal, used));
}

}  // namespace faultline::object_store
