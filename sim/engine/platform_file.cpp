#include "sim/engine/platform_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <new>
#include <string_view>

#include <sys/wait.h>
#include <unistd.h>

#include "sim/core/text.hpp"
#include "sim/engine/carrier.hpp"
#include "sim/engine/simgrid/answer.hpp"

namespace faultline {
namespace {

std::string read_all(int file) {
  std::string text;
  char buffer[4096];
  for (;;) {
    const ssize_t got = ::read(file, buffer, sizeof buffer);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return text;
    text.append(buffer, static_cast<std::size_t>(got));
  }
}

/// The first line, for a message.
std::string first_line(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \n"), text.size()));
  return std::string(text.substr(0, text.find('\n')));
}

std::vector<PlatformHost> hosts_in(std::string_view text) {
  std::vector<std::string> lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    lines.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  std::vector<PlatformHost> hosts;
  for (std::size_t i = 0; i + 2 < lines.size(); i += 3) {
    hosts.push_back({lines[i], lines[i + 1], std::stoi(lines[i + 2])});
  }
  return hosts;
}

}  // namespace

std::vector<PlatformHost> hosts_of_platform_file(const std::string& path) {
  std::error_code unknown;
  if (!std::filesystem::is_regular_file(path, unknown) || ::access(path.c_str(), R_OK) != 0) {
    throw BadValue("cannot read the platform file " + path +
                   " (paths are relative to the scenario)");
  }
  // SimGrid would load, and run, a shared library.
  if (!path.ends_with(".xml")) {
    throw BadValue("the platform file " + path + " is not an XML file (its name must end in .xml)");
  }
  int ends[2];
  if (::pipe(ends) != 0) throw BadValue("cannot start reading the platform file " + path);
  const pid_t child = ::fork();
  if (child == 0) {
    ::close(ends[0]);
    answer_platform(ends[1], path);
  }
  ::close(ends[1]);
  std::string text = child < 0 ? "cannot start a process" : read_all(ends[0]);
  ::close(ends[0]);
  int status = -1;
  while (child > 0 && ::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  const std::size_t begin = text.find(hosts_follow);
  if (begin == std::string::npos || status != 0) {
    if (text.empty()) text = "timed out";
    throw BadValue("SimGrid cannot read the platform file " + path + ": " + first_line(text));
  }
  auto hosts = hosts_in(std::string_view(text).substr(begin + hosts_follow.size()));
  if (hosts.empty()) throw BadValue("the platform file " + path + " has no host");
  return hosts;
}

void add_hosts(Topology& topology, const std::vector<PlatformHost>& hosts,
               const HostSettings& settings) {
  for (const PlatformHost& host : hosts) {
    if (topology.regions.empty() || topology.regions.back() != host.zone) {
      topology.zones.push_back({host.zone, static_cast<std::uint32_t>(topology.regions.size())});
      topology.regions.push_back(host.zone);
    }
    HostSettings own = settings;
    own.cores = host.cores;
    topology.hosts.push_back({host.name, static_cast<std::uint32_t>(topology.regions.size() - 1),
                              static_cast<std::uint32_t>(topology.zones.size() - 1), own});
  }
}

}  // namespace faultline
