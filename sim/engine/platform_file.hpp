// The hosts and routes of a SimGrid platform file, before anything runs.
//
// SimGrid ends the whole process at some faulty files and holds one platform in a process; here a
// file is read in a child process, so that its faults are words and it may be read again.
#pragma once

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/platform_xml.hpp"
#include "sim/engine/topology.hpp"

namespace faultline {

/// A host of a platform file: its name, the outermost zone but for the whole world's that it stands
/// in, its hardware.
struct PlatformHost {
  std::string name;
  std::string zone;
  int cores = 1;
  double speed = 1;              ///< in Gflop/s
  Bandwidth disk_bandwidth = 0;  ///< 0 if it has no disk
};

/// Reads the hosts of an XML platform file, by zone and then by name. Throws BadValue with what is
/// wrong if it is not there, SimGrid does not take it, or it has no host.
std::vector<PlatformHost> hosts_of_platform_file(const std::string& path);

/// Adds hosts to a topology: their zones become regions with one zone each. All have `settings`,
/// with the speed multiplied by the file's, and with the file's cores and disk where it has them.
void add_hosts(Topology& topology, const std::vector<PlatformHost>& hosts,
               const HostSettings& settings);

/// Begins the name of a host of clients. With a platform file it stands beside the host that the
/// rest names, or beside the first of its region if the rest names the region.
inline constexpr std::string_view clients_prefix = "clients@";

/// The names of a sender's and a receiver's host.
using HostPair = std::pair<std::string_view, std::string_view>;

struct RouteProbe {
  struct Link {
    Bandwidth bandwidth = 0;
    double latency = 0;
    bool crossed = false;  ///< by one of the routes
  };
  /// For each pair in order, whether it has a route. Shorter than the pairs if SimGrid crashed or
  /// hung at the next one; `failure` then says how.
  std::vector<bool> found;
  std::string failure;
  std::map<std::string, Link> links;  ///< those that have a profile, as the file declares them
};

/// Asks SimGrid for the routes between pairs of hosts. Throws as hosts_of_platform_file() does.
RouteProbe probe_routes(const PlatformXml& xml, const std::vector<HostPair>& pairs);

/// Ends a run in which a message is sent between hosts that have no route.
class MissingRoute : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace faultline
