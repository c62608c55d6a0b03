// Which partition a key goes to, and which member of a group gets a partition: Kafka's functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace faultline::commit_log {

/// 32-bit MurmurHash2 with Kafka's seed.
std::uint32_t murmur2(std::string_view bytes);
std::uint32_t partition_for(std::string_view key, std::uint32_t partitions);
/// A number is hashed as its decimal text.
std::uint32_t partition_for(std::uint64_t key, std::uint32_t partitions);

enum class Assignor : std::uint8_t { range, round_robin, cooperative_sticky };

/// The member for each partition, topic by topic. `topics` has their numbers of partitions, and
/// `owners` the present member of each partition. Precondition: there are members.
std::vector<std::uint32_t> assign(Assignor assignor, std::span<const std::uint32_t> topics,
                                  std::uint32_t members,
                                  std::span<const std::optional<std::uint32_t>> owners);

}  // namespace faultline::commit_log
