// A SimGrid platform file, split into what SimGrid reads and what faultline simulates itself.
//
// SimGrid gets the hosts, links and routes. It does not get profiles: it aborts when a
// communication meets a host that is off, and small messages do not pass through it. Nor does it
// get <config>, which would replace the network model.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/engine/platform_profile.hpp"

namespace faultline {

struct PlatformXml {
  std::string path;
  std::string for_simgrid;  ///< UTF-8; every element is on the line that it has in the file
  std::vector<PlatformProfile> profiles;
  std::map<std::string, std::string> files;  ///< paths of the profiles, by their names in the file
  std::vector<std::string> notes;            ///< what the file says to no effect
  std::string unrouted_zone;  ///< describes one in which SimGrid cannot route, for messages
};

/// Throws BadValue, with file and line, if the file or one of its profiles is malformed or uses a
/// feature that is not supported.
PlatformXml read_platform_xml(const std::string& path);

}  // namespace faultline
