// Closed forms for the probability of data loss, which no run is long enough to measure.
#pragma once

#include <cstddef>

#include "models/stores/object_store/parameters.hpp"

namespace faultline::object_store {

/// The probability that one chunk is lost within a year to independent disk failures: more than
/// `parity` of its pieces fail within one period of `repair_time` (Backblaze's formula).
double annual_loss_probability(Code code, double annual_failure_rate, Duration repair_time);

/// The probability that any chunk is lost if `failed` of `nodes`, chosen at random, fail at once
/// (Cidon et al., "Copysets", 2013). Of all possible sets of nodes, some are copysets and some are
/// fatal. The smaller kind is drawn as independent trials, which is exact if it has one member.
double simultaneous_loss_probability(Code code, std::size_t nodes, std::size_t failed,
                                     std::size_t copysets);

}  // namespace faultline::object_store
