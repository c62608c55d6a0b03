// Measures the harm of an episode in the same way in its run and in a rerun.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/run/diagnosis/diagnosis.hpp"

namespace faultline::attribution {

struct HarmReading {
  double harm = 0;     ///< bad operations, or the sum of a lag's samples, beyond the usual
  double samples = 0;  ///< 0 if it could not be measured

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(HarmReading, harm, samples)
};

/// Times are in seconds.
struct HarmProbe {
  static HarmProbe of_episode(const Run& run, const Episode& episode);
  /// Measures the harm up to `until`, or all of it if `until` reaches the end of the workloads.
  HarmReading read(const Run& run, double until) const;
  /// The end of the last second before `until` in which a tenth of the requests failed, or else 0.
  double last_bad_second(const Run& run, double until) const;

  SymptomKind kind{};
  OwnerId of = no_owner;
  std::vector<std::pair<double, double>> windows;
  double wait = 0;  ///< how long after its start an operation is known to be bad
  double usual = 0;
  std::string gauge;
  std::vector<OperationKind> kinds;  ///< Here and in `regions`, empty means all.
  std::vector<std::uint16_t> regions;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(HarmProbe, kind, of, windows, wait, usual, gauge, kinds, regions)
};

}  // namespace faultline::attribution
