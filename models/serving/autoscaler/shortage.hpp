// Why a service has had fewer nodes than its load needs: whatever has held it back in the most
// evaluations since it last had enough.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace faultline::autoscaler {

class Shortage {
 public:
  enum class Cause : std::uint8_t { startup, cooldown, rate_limit, maximum };

  /// Records that an evaluation found too few nodes. If causes tie, the latest counts.
  Cause add(Cause cause) {
    if (++count(cause) >= count(main_)) main_ = cause;
    return main_;
  }
  bool is_empty() const { return counts_ == decltype(counts_){}; }
  /// Nodes were ordered by a utilisation that could not have been higher.
  void add_blind_step() { ++blind_steps_; }
  std::size_t blind_steps() const { return blind_steps_; }

 private:
  std::size_t& count(Cause cause) { return counts_.at(static_cast<std::size_t>(cause)); }

  std::array<std::size_t, 4> counts_{};
  Cause main_ = Cause::startup;
  std::size_t blind_steps_ = 0;
};

}  // namespace faultline::autoscaler
