#include "sim/check/consistency/check.hpp"

#include <utility>

#include <fmt/format.h>

namespace faultline {

std::string_view name_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::valid:
      return "valid";
    case Verdict::invalid:
      return "invalid";
    case Verdict::unknown:
      return "unknown";
  }
  return "?";
}

void leave_unknown(CheckResult& result, std::string reason) {
  if (result.verdict != Verdict::valid) return;
  result.verdict = Verdict::unknown;
  result.reason = std::move(reason);
}

std::string out_of_effort(const CheckOptions& options) {
  return fmt::format("no verdict within the check's limit of {} steps", options.effort);
}

std::string out_of_clocks(const CheckOptions& options) {
  return fmt::format("no verdict within the check's limit of {} vector clock entries",
                     options.clocks);
}

}  // namespace faultline
