// The vectors are those of Apache Kafka's UtilsTest, and of the class comments of its assignors.
#include "models/messaging/log/assignors.hpp"

#include <algorithm>
#include <string>

#include <doctest/doctest.h>

namespace faultline::commit_log {
namespace {

using Owners = std::vector<std::optional<std::uint32_t>>;

/// "a0 b1 / a1 b0": the partitions of each member.
std::string assigned(Assignor assignor, const std::vector<std::uint32_t>& topics,
                     std::uint32_t members, Owners owners = {}) {
  std::vector<std::string> names;
  for (std::size_t topic = 0; topic < topics.size(); ++topic) {
    for (std::uint32_t i = 0; i < topics[topic]; ++i)
      names.push_back("abcd"[topic] + std::to_string(i));
  }
  owners.resize(names.size());
  const std::vector<std::uint32_t> result = assign(assignor, topics, members, owners);
  std::string text;
  for (std::uint32_t member = 0; member < members; ++member) {
    if (member > 0) text += " /";
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (result.at(i) == member) text += " " + names[i];
    }
  }
  return text.substr(1);
}

TEST_CASE("murmur2 and the partition of a key are Kafka's") {
  struct Vector {
    const char* key;
    std::int32_t hash;
    std::uint32_t of_12;
    std::uint32_t of_100;
  };
  for (const Vector& each :
       {Vector{"21", -973932308, 0, 40}, Vector{"foobar", -790332482, 6, 66},
        Vector{"abc", 479470107, 3, 7}, Vector{"a-little-bit-long-string", -985981536, 8, 12}}) {
    CHECK(static_cast<std::int32_t>(murmur2(each.key)) == each.hash);
    CHECK(partition_for(each.key, 12) == each.of_12);
    CHECK(partition_for(each.key, 100) == each.of_100);
  }
  CHECK(partition_for(std::uint64_t{21}, 100) == 40);
}

TEST_CASE("range and round robin") {
  CHECK(assigned(Assignor::range, {3, 3}, 2) == "a0 a1 b0 b1 / a2 b2");
  CHECK(assigned(Assignor::range, {2}, 3) == "a0 / a1 /");
  CHECK(assigned(Assignor::round_robin, {3, 3}, 2) == "a0 a2 b1 / a1 b0 b2");
  CHECK(assigned(Assignor::round_robin, {2, 2, 2, 2}, 3) == "a0 b1 d0 / a1 c0 d1 / b0 c1");
  CHECK(assigned(Assignor::round_robin, {2, 2, 2, 2}, 2) == "a0 b0 c0 d0 / a1 b1 c1 d1");
}

TEST_CASE("the sticky assignor moves only what it must") {
  constexpr auto sticky = Assignor::cooperative_sticky;
  CHECK(assigned(sticky, {2, 2, 2, 2}, 3) == "a0 b1 d0 / a1 c0 d1 / b0 c1");
  CHECK(assigned(sticky, {2, 2, 2, 2}, 2, {0, {}, 1, 0, {}, 1, 0, {}}) ==
        "a0 b1 c0 d0 / a1 b0 c1 d1");
  CHECK(assigned(sticky, {2, 2}, 3, {0, 1, 0, 1}) == "a0 b0 / a1 / b1");
}

}  // namespace
}  // namespace faultline::commit_log
