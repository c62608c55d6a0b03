// Which calls were cancelled, or begun, a short while ago: for those that come later than the news,
// and for those that are at work.
//
// Calls are numbered through the run, so the last bits of a number say where to look, and a later
// one takes the place of an earlier. What is forgotten so is done in vain, and no more. Bounded: 4
// KiB, once there are any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace faultline::microservice {

class RecentCalls {
 public:
  static constexpr std::size_t remembered = 1024;

  void remember(std::uint32_t call) {
    places_.resize(remembered);
    places_[call % remembered] = call;
  }
  /// False for 0, which is no call's number.
  bool has(std::uint32_t call) const {
    return call != 0 && !places_.empty() && places_[call % remembered] == call;
  }

 private:
  std::vector<std::uint32_t> places_;
};

}  // namespace faultline::microservice
