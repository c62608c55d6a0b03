// What a child process answers about a platform file (platform_file.cpp asks).
#include "sim/engine/simgrid/answer.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <new>
#include <string_view>

#include <simgrid/s4u.hpp>
#include <sys/resource.h>
#include <unistd.h>

#include "sim/core/text.hpp"
#include "sim/engine/carrier.hpp"
#include "sim/engine/platform_file.hpp"
#include "sim/engine/simgrid/versions.hpp"

namespace faultline {
namespace sg = simgrid::s4u;
namespace {

#if defined(__SANITIZE_ADDRESS__)  // as g++ says it, and then as clang does
constexpr bool address_sanitizer = true;
#elif defined(__has_feature)
constexpr bool address_sanitizer = __has_feature(address_sanitizer);
#else
constexpr bool address_sanitizer = false;
#endif

void write_all(int file, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(file, text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

/// SimGrid's own answer to a missing route comes with the first communication and ends the process.
/// All pairs of hosts are tried as long as they are not many, else each host with the next.
void demand_routes(const std::vector<sg::Host*>& hosts) {
  const std::size_t reach = hosts.size() <= 200 ? hosts.size() : 1;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    for (std::size_t step = 1; step <= reach; ++step) {
      const sg::Host* const from = hosts[i];
      const sg::Host* const to = hosts[(i + step) % hosts.size()];
      if (from == to) continue;
      std::vector<sg::Link*> links;
      double latency = 0;
      from->route_to(to, links, &latency);
      if (links.empty() && latency <= 0) {
        throw BadValue("no route from " + from->get_name() + " to " + to->get_name());
      }
    }
  }
}

/// A file of a few bytes can describe a billion hosts: no child takes more than this.
void limit_resources() {
  const rlimit core{0, 0};
  ::setrlimit(RLIMIT_CORE, &core);
  const rlimit processor{60, 60};  // seconds
  ::setrlimit(RLIMIT_CPU, &processor);
  if (address_sanitizer) return;  // it reserves terabytes
  const rlimit memory{std::uint64_t{1} << 30U, std::uint64_t{1} << 30U};
  ::setrlimit(RLIMIT_DATA, &memory);
}

/// The hosts of the platform that `engine` has loaded.
std::vector<PlatformHost> hosts_of_platform(const sg::Engine& engine) {
  std::vector<PlatformHost> hosts;
  for (const sg::Host* host : engine.get_all_hosts()) {
    const sg::NetZone* zone = host->get_englobing_zone();
    while (!portable::is_outermost(*zone) && !portable::is_outermost(*zone->get_parent())) {
      zone = zone->get_parent();
    }
    hosts.push_back({host->get_name(), zone->get_name(), host->get_core_count()});
  }
  std::stable_sort(hosts.begin(), hosts.end(), [](const PlatformHost& a, const PlatformHost& b) {
    return a.zone != b.zone ? a.zone < b.zone : a.name < b.name;
  });
  return hosts;
}

}  // namespace

void answer_platform(int pipe, const std::string& path) {
  limit_resources();
  ::dup2(pipe, STDERR_FILENO);
  std::string text;
  try {
    static char name[] = "faultline";
    static char words_only[] = "--log=root.fmt:%m%n";
    static char serious_only[] = "--log=root.thresh:critical";
    char* arguments[] = {name, words_only, serious_only, nullptr};
    int count = 3;
    sg::Engine engine(&count, arguments);
    engine.load_platform(path);
    engine.seal_platform();
    demand_routes(engine.get_all_hosts());
    text = hosts_follow;
    for (const PlatformHost& host : hosts_of_platform(engine)) {
      text += host.name + "\n" + host.zone + "\n" + std::to_string(host.cores) + "\n";
    }
    write_all(pipe, text);
    ::_exit(0);
  } catch (const std::bad_alloc&) {
    write_all(pipe, "it has too many hosts");
  } catch (const std::exception& error) {
    write_all(pipe, error.what());
  }
  ::_exit(1);
}

}  // namespace faultline
