// SimGrid's profiles: how the state, speed, bandwidth or latency of a resource changes with time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/time.hpp"

namespace faultline {

enum class ProfileKind : std::uint8_t { host_state, speed, link_state, bandwidth, latency };

constexpr bool is_of_link(ProfileKind kind) { return kind >= ProfileKind::link_state; }

/// A step function of time. Before its first step the resource is as the platform file declares it.
struct PlatformProfile {
  struct Step {
    Time at;
    double value;  ///< on if positive, a factor of the speed, bytes per second, or seconds
  };
  ProfileKind kind = ProfileKind::host_state;
  std::string resource;            ///< the name of a host or link
  std::string place;               ///< "FILE:LINE" where the platform file attaches it
  std::vector<Step> steps;         ///< in order of time; at least one
  std::optional<Duration> period;  ///< the steps repeat this far apart
};

/// The text of a profile, and where it stands.
struct ProfileSource {
  std::string text;
  std::string file;
  std::size_t first_line = 1;
  double periodicity = 0;  ///< A <trace> element repeats after these seconds, if positive.
};

/// Parses lines of "TIME VALUE", "LOOPAFTER DELAY" and "PERIODICITY PERIOD". Throws BadValue with
/// file and line.
PlatformProfile parse_profile(ProfileKind kind, const ProfileSource& source);

/// Bounds of a link, whether declared or set by a profile.
inline constexpr double min_link_bandwidth = 1;  // bytes per second
inline constexpr double max_link_latency = 1e7;  // seconds

}  // namespace faultline
