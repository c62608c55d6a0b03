#include "models/replication/quorum/level.hpp"

#include <algorithm>

#include "sim/components/replication/majority.hpp"

namespace faultline::quorum {

std::size_t answers_missing(const Level& level, std::span<const ReplicaAnswer> replicas,
                            std::uint32_t home) {
  const auto missing_in = [&](std::uint32_t region) {
    std::size_t there = 0;
    std::size_t answered = 0;
    for (const ReplicaAnswer& replica : replicas) {
      if (level.regional() && replica.region != region) continue;
      ++there;
      if (replica.counts) ++answered;
    }
    std::size_t needed = level.regional() ? majority(there) : level.replicas;
    if (level.kind == Level::Kind::local_one) needed = 1;
    return needed - std::min(needed, answered);
  };
  if (level.kind != Level::Kind::each_quorum) return missing_in(home);
  std::size_t missing = 0;
  for (auto replica = replicas.begin(); replica != replicas.end(); ++replica) {
    const auto beside = [&](const ReplicaAnswer& other) { return other.region == replica->region; };
    if (std::none_of(replicas.begin(), replica, beside)) missing += missing_in(replica->region);
  }
  return missing;
}

bool overlap(const Level& one, const Level& other, std::size_t replicas) {
  const auto meets = [](const Level& each, const Level& second) {
    return each.kind == Level::Kind::each_quorum &&
           (second.kind == Level::Kind::each_quorum || second.kind == Level::Kind::local_quorum);
  };
  return one.replicas + other.replicas > replicas || meets(one, other) || meets(other, one);
}

std::vector<ParameterInfo::Choice> level_keywords() {
  return {{"majority", "N / 2 + 1 replicas"},
          {"ONE", "any one replica"},
          {"TWO", "any two replicas"},
          {"THREE", "any three replicas"},
          {"QUORUM", "a majority of all replicas"},
          {"ALL", "all replicas"},
          {"LOCAL_ONE", "one replica in the coordinator's region"},
          {"LOCAL_QUORUM", "a majority of the replicas in the coordinator's region"},
          {"EACH_QUORUM", "a majority of the replicas in every region"}};
}

bool is_named_level(const NodeCount& quorum) {
  return !quorum.keyword.empty() && quorum.keyword != "majority";
}

Level::Kind kind_of(const NodeCount& quorum) {
  if (quorum.keyword == "LOCAL_ONE") return Level::Kind::local_one;
  if (quorum.keyword == "LOCAL_QUORUM") return Level::Kind::local_quorum;
  if (quorum.keyword == "EACH_QUORUM") return Level::Kind::each_quorum;
  return Level::Kind::count;
}

std::int64_t count_of(const NodeCount& quorum, std::int64_t replicas) {
  if (quorum.keyword.empty()) return quorum.number;
  if (quorum.keyword == "ONE" || quorum.keyword == "LOCAL_ONE") return 1;
  if (quorum.keyword == "TWO") return 2;
  if (quorum.keyword == "THREE") return 3;
  if (quorum.keyword == "ALL") return replicas;
  return replicas / 2 + 1;
}

}  // namespace faultline::quorum
