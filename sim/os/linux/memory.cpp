#include "sim/os/memory.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

namespace faultline {
namespace {

constexpr std::uint64_t unlimited_memory = std::numeric_limits<std::uint64_t>::max();

/// The number behind `label` in a small file of the kernel. Allocates nothing.
std::optional<std::uint64_t> kernel_number(const char* path, std::string_view label) {
  const int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return std::nullopt;
  std::array<char, 4096> buffer{};
  const ssize_t length = read(file, buffer.data(), buffer.size());
  close(file);
  const std::string_view text(buffer.data(), length > 0 ? static_cast<std::size_t>(length) : 0);
  const std::size_t at = text.find(label);
  if (at == text.npos) return std::nullopt;
  const std::size_t digits = text.find_first_not_of(" \t", at + label.size());
  std::uint64_t number = 0;
  if (digits == text.npos ||
      std::from_chars(&text[digits], text.data() + text.size(), number).ec != std::errc{}) {
    return std::nullopt;
  }
  return number;
}

/// The lowest limit of a control group and of those above it.
std::uint64_t group_limit(const char* root, std::string group, const char* file) {
  std::uint64_t lowest = unlimited_memory;
  for (;; group.resize(group.rfind('/'))) {
    const std::string path = root + group + file;
    lowest = std::min(lowest, kernel_number(path.c_str(), "").value_or(unlimited_memory));
    if (!group.contains('/')) return lowest;
  }
}

}  // namespace

std::uint64_t resident_memory() {
  return kernel_number("/proc/self/status", "VmRSS:").value_or(0) * 1024;
}

std::uint64_t available_memory() {
  const auto kibibytes = kernel_number("/proc/meminfo", "MemAvailable:");
  return kibibytes ? *kibibytes * 1024 : unlimited_memory;
}

std::uint64_t memory_limit() {
  std::uint64_t lowest = unlimited_memory;
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA, RLIMIT_RSS}) {
    rlimit limit{};
    if (getrlimit(resource, &limit) == 0) lowest = std::min<std::uint64_t>(lowest, limit.rlim_cur);
  }
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {  // ID:CONTROLLERS:PATH
    const std::string group = line.substr(std::min(line.find('/'), line.size()));
    if (line.starts_with("0::")) {
      lowest = std::min(lowest, group_limit("/sys/fs/cgroup", group, "/memory.max"));
    } else if (line.contains(":memory:")) {
      lowest =
          std::min(lowest, group_limit("/sys/fs/cgroup/memory", group, "/memory.limit_in_bytes"));
    }
  }
  return lowest;
}

}  // namespace faultline
