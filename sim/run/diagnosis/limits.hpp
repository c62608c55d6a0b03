// Finds the limit behind an episode: it follows the largest wait or refusal down the calls to the
// deepest resource that is saturated.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "sim/run/diagnosis/diagnosis.hpp"

namespace faultline {

/// Judges the resources of a run within some windows of time.
class LimitFinder {
 public:
  /// `run` and `ledger` must outlive it.
  LimitFinder(const Run& run, const ChargeLedger& ledger, std::vector<TimeWindow> windows);

  struct Found {
    std::optional<Limit> limit;
    std::optional<Delay> delay;
  };
  /// `usual`: the mean charges of a request while all is well; empty if it never is.
  Found of_failures(std::span<const TracedOperation> failed, const Charges& usual) const;
  /// What each of the commonest ways to fail leads to, with its share of the failures.
  std::vector<Found> each_of_failures(std::span<const TracedOperation> failed, const Charges& usual,
                                      std::size_t max_ways) const;
  Found of_latency(const Charges& charges, const Charges& usual) const;
  /// Without sampled requests: among the resources of the services that `from` reach.
  std::optional<Limit> deepest_saturated(std::span<const OwnerId> from) const;
  /// The pool that stopped most of the `affected` requests whose kind had no obstacle at the time.
  /// There is none if it stopped so few that the harm would be about the same without it.
  /// `count` includes the affected requests that were never sent, and so left no trace.
  std::optional<Limit> filled_pool(std::span<const TracedOperation> affected,
                                   std::uint64_t count) const;

 private:
  const ResourceUsage* usage_of(const ResourceKey& key) const;
  bool is_full(const Charge& charge) const;
  std::optional<Delay> largest(const Charges& charges, const Charges& usual) const;
  Found follow(const Delay& lead) const;
  std::vector<bool> reached_from(std::span<const OwnerId> from) const;
  std::optional<HeavyUser> heavy_user(const ResourceKey& resource) const;
  const ResourceUsage* limit_under(const Charges& holders, const ResourceKey& pool) const;
  bool is_above(const ResourceKey& pool, const ResourceKey& other) const;
  const ResourceUsage& tightest(const ResourceUsage& usage) const;
  Limit limit_of(const ResourceUsage& waited_for, std::optional<double> share) const;

  const Run& run_;
  const ChargeLedger& ledger_;
  std::vector<TimeWindow> windows_;
  Intervals intervals_;
  std::vector<ResourceUsage> usage_;
};

/// The intervals of the time series that stand for the windows.
Intervals intervals_of(const Run& run, std::span<const TimeWindow> windows);

/// The charge that grew most over the `usual` ones, each with its weight, if any grew.
std::optional<Delay> largest_growth(const Charges& charges, const Charges& usual,
                                    const std::function<double(const Charge&)>& weight_of = {});

/// The share of the answers of a saturated resource's service, in the windows, that never reached a
/// client because some caller had given up.
double wasted_share(const Run& run, const ResourceUsage& limit,
                    std::span<const TimeWindow> windows);

/// Who refused most of the failed operations, or answered them with an error.
std::optional<Delay> commonest_verdict(const ChargeLedger& ledger,
                                       std::span<const TracedOperation> failed);

/// Returns the charges of the average operation. Many operations are sampled evenly.
Charges mean_charges(const ChargeLedger& ledger, std::span<const TracedOperation> operations);

}  // namespace faultline
