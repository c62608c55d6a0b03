#include "models/messaging/log/assignors.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

namespace faultline::commit_log {
namespace {

std::vector<std::uint32_t> by_range(std::span<const std::uint32_t> topics, std::uint32_t members) {
  std::vector<std::uint32_t> result;
  for (const std::uint32_t partitions : topics) {
    for (std::uint32_t member = 0; member < members; ++member) {
      result.insert(result.end(), partitions / members + (member < partitions % members ? 1 : 0),
                    member);
    }
  }
  return result;
}

/// Members keep their partitions up to their quota. The rest go to the members with the fewest.
std::vector<std::uint32_t> by_stickiness(std::uint32_t members,
                                         std::span<const std::optional<std::uint32_t>> owners) {
  const std::size_t quota = owners.size() / members;
  std::size_t above_quota = owners.size() % members;
  std::vector<std::uint32_t> result(owners.size(), members);
  std::vector<std::size_t> counts(members);
  for (std::size_t i = 0; i < owners.size(); ++i) {
    const std::optional<std::uint32_t> owner = owners[i];
    if (!owner || counts[*owner] > quota) continue;
    if (counts[*owner] == quota) {
      if (above_quota == 0) continue;
      --above_quota;
    }
    result[i] = *owner;
    ++counts[*owner];
  }
  std::set<std::pair<std::size_t, std::uint32_t>> by_load;
  for (std::uint32_t member = 0; member < members; ++member)
    by_load.emplace(counts[member], member);
  for (std::uint32_t& member : result) {
    if (member != members) continue;
    const auto [count, least_loaded] = by_load.extract(by_load.begin()).value();
    member = least_loaded;
    by_load.emplace(count + 1, member);
  }
  return result;
}

}  // namespace

std::uint32_t murmur2(std::string_view bytes) {
  constexpr std::uint32_t multiplier = 0x5bd1e995;
  const auto word = [](std::string_view part) {
    std::uint32_t value = 0;
    for (std::size_t i = 0; i < part.size(); ++i) {
      value |= std::uint32_t{static_cast<unsigned char>(part[i])} << (8 * i);
    }
    return value;
  };
  std::uint32_t hash = 0x9747b28c ^ static_cast<std::uint32_t>(bytes.size());
  for (; bytes.size() >= 4; bytes.remove_prefix(4)) {
    const std::uint32_t mixed = word(bytes.substr(0, 4)) * multiplier;
    hash = (hash * multiplier) ^ ((mixed ^ mixed >> 24U) * multiplier);
  }
  if (!bytes.empty()) hash = (hash ^ word(bytes)) * multiplier;
  hash = (hash ^ hash >> 13U) * multiplier;
  return hash ^ hash >> 15U;
}

std::uint32_t partition_for(std::string_view key, std::uint32_t partitions) {
  return (murmur2(key) & 0x7fffffffU) % partitions;
}

std::uint32_t partition_for(std::uint64_t key, std::uint32_t partitions) {
  std::array<char, 20> text{};
  const char* const end = std::to_chars(text.data(), text.data() + text.size(), key).ptr;
  return partition_for(std::string_view(text.data(), end), partitions);
}

std::vector<std::uint32_t> assign(Assignor assignor, std::span<const std::uint32_t> topics,
                                  std::uint32_t members,
                                  std::span<const std::optional<std::uint32_t>> owners) {
  if (assignor == Assignor::range) return by_range(topics, members);
  if (assignor == Assignor::cooperative_sticky) return by_stickiness(members, owners);
  std::vector<std::uint32_t> result(owners.size());
  for (std::uint32_t i = 0; i < result.size(); ++i) result[i] = i % members;
  return result;
}

}  // namespace faultline::commit_log
