// Reads a platform file in a process of its own. Private to sim/engine.
#pragma once

#include <string_view>
#include <vector>

#include "sim/engine/platform_file.hpp"

namespace faultline {

inline constexpr std::string_view platform_loaded = "faultline: platform loaded\n";
inline constexpr char route_found = '\1';
inline constexpr char route_missing = '\2';

/// Everything that it or SimGrid has to say goes into `pipe`: what is wrong, or `platform_loaded`
/// and then three lines a host. With `pairs`, instead of the hosts: a mark for each pair, and two
/// lines for each profile of a link. The end of the process.
[[noreturn]] void answer_platform(int pipe, const PlatformXml& xml,
                                  const std::vector<HostPair>* pairs);

}  // namespace faultline
