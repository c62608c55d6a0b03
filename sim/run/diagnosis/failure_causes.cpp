#include "sim/run/diagnosis/failure_causes.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "sim/run/diagnosis/blockages.hpp"

namespace faultline {
namespace {

/// The number of requests that a sample stands for.
struct SampledCount {
  double requests = 0;
  double variance = 0;

  void add(double weight) {
    requests += weight;
    variance += weight * (weight - 1);
  }
};

/// The shares of `failed` that lead to the episode's limit, and to its delay.
std::pair<double, double> explained_shares(const LimitFinder& finder, const Episode& episode,
                                           std::span<const TracedOperation> failed,
                                           const Charges& usual) {
  constexpr std::size_t max_ways = 12;
  if (episode.limit && !episode.limit->share) return {1, 0};  // no request points elsewhere
  double by_limit = 0;
  double by_delay = 0;
  for (const auto& [limit, delay] : finder.each_of_failures(failed, usual, max_ways)) {
    if (limit) {
      if (episode.limit && limit->usage.key == episode.limit->usage.key) by_limit += *limit->share;
    } else if (episode.delay && !episode.limit && delay->charge.kind != Charge::Kind::unexplained &&
               !(delay->charge < episode.delay->charge) &&
               !(episode.delay->charge < delay->charge)) {
      by_delay += delay->share;
    }
  }
  return {by_limit, by_delay};
}

}  // namespace

FailureCauses count_causes(const Run& run, const LimitFinder& finder, const Episode& episode,
                           std::vector<TracedOperation> failed, std::vector<BlockedAttempt> blocked,
                           const Charges& usual) {
  std::erase_if(blocked, [&](const BlockedAttempt& each) {
    return was_served(run.history().operations[each.operation]);
  });
  SampledCount sampled;
  std::set<OperationId> has_obstacle;
  for (const BlockedAttempt& each : blocked) {
    has_obstacle.insert(each.operation);
    sampled.add(each.weight);
  }
  const double with_obstacle = sampled.requests;
  std::erase_if(failed, [&](const TracedOperation& each) {
    return has_obstacle.contains(run.request_spans()[each.attempts.front()].operation);
  });
  for (const TracedOperation& each : failed) sampled.add(each.weight);

  // Requests that were never sent leave no trace. A smaller gap is the error of the sample.
  const auto affected = static_cast<double>(episode.symptom.affected);
  const bool is_complete = sampled.requests + 3 * std::sqrt(sampled.variance) >= affected;
  const double scale = is_complete ? affected / sampled.requests : 1;
  const bool is_traced = !episode.limit || episode.limit->share;
  const double others =
      is_traced ? sampled.requests - with_obstacle : affected / scale - with_obstacle;

  // Rounding the running sum makes the parts add up.
  double sum = 0;
  std::uint64_t counted = 0;
  const auto count = [&](double weight) {
    sum += scale * weight;
    const auto before = std::exchange(counted, std::llround(std::min(sum, affected)));
    return counted - before;
  };
  FailureCauses causes;
  for (Blockage& each : group_by_obstacle(run, blocked)) {
    each.requests = count(static_cast<double>(each.requests));
    each.share = static_cast<double>(each.requests) / affected;
    if (each.requests > 0) causes.blocked.push_back(std::move(each));
  }
  const auto [by_limit, by_delay] = explained_shares(finder, episode, failed, usual);
  causes.by_limit = count(by_limit * others);
  causes.by_delay = count(by_delay * others);
  causes.unknown = episode.symptom.affected - counted;
  return causes;
}

}  // namespace faultline
