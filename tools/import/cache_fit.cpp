#include "tools/import/cache_fit.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <unordered_map>

#include <fmt/format.h>

#include "tools/import/estimates.hpp"

namespace faultline::traces {
namespace {

using Lookups = std::vector<const Block*>;

constexpr std::size_t min_lookups_for_popularity = 30;
constexpr double assumed_ttl = 60;
constexpr double max_fitted_keys = 1e8;

bool missed(const Block* lookup) { return !lookup->items.empty(); }

/// The sum of `term` over the probabilities of all keys; unpopular keys are taken in groups.
double sum_over_keys(KeySpace space, const std::function<double(double)>& term) {
  const auto sum = [&](const auto& of_weight) {
    double total = 0;
    for (std::int64_t rank = 1, size = 1; rank <= space.keys; rank += size) {
      size = std::min(1 + rank / 10, space.keys - rank + 1);
      const double middle = static_cast<double>(2 * rank + size - 1) / 2;
      total += static_cast<double>(size) * of_weight(std::pow(middle, -space.exponent));
    }
    return total;
  };
  const double norm = sum(std::identity());
  return sum([&](double weight) { return term(weight / norm); });
}

/// Returns the smallest key space for which `is_enough` holds.
KeySpace fewest_keys(double exponent, const std::function<bool(KeySpace)>& is_enough) {
  double low = 1;
  double high = max_fitted_keys;
  while (high > low * 1.002) {
    const double middle = std::sqrt(low * high);
    (is_enough({std::llround(middle), exponent}) ? high : low) = middle;
  }
  return {std::llround(significant(high, 3)), exponent};
}

/// Matches the number of different keys, and the chance that two lookups have the same.
KeySpace popularity_of(const Lookups& lookups) {
  std::unordered_map<std::uint32_t, double> counts;
  double pairs = 0;
  for (const Block* lookup : lookups) pairs += 2 * counts[lookup->key]++;
  const auto n = static_cast<double>(lookups.size());
  KeySpace best;
  double best_error = 2;
  for (int step = 0; step <= 30; ++step) {
    const KeySpace space = fewest_keys(step / 20.0, [&](KeySpace tried) {
      const double seen = sum_over_keys(tried, [&](double p) { return 1 - std::pow(1 - p, n); });
      return seen > static_cast<double>(counts.size()) - 0.5;
    });
    const double collision = sum_over_keys(space, [](double p) { return p * p; });
    const double error = std::abs(collision - pairs / (n * (n - 1)));
    if (error < best_error) std::tie(best, best_error) = std::pair(space, error);
  }
  return best;
}

/// The age of an entry that separates hits from misses; else a guess above the oldest hit.
CacheFit::Cache expiry_of(const Lookups& lookups) {
  constexpr double min_evidence = 5;
  std::unordered_map<std::uint32_t, double> filled;
  std::vector<std::pair<double, bool>> ages;
  for (const Block* lookup : lookups) {
    if (const auto fill = filled.find(lookup->key); fill != filled.end()) {
      if (lookup->start > fill->second)
        ages.emplace_back(lookup->start - fill->second, missed(lookup));
    }
    if (missed(lookup) && lookup->key != 0) filled[lookup->key] = lookup->end;
  }
  std::ranges::sort(ages);
  double young_hits = 0;  // Each young miss subtracts one.
  std::pair<double, std::size_t> best{0, 0};
  for (std::size_t i = 0; i < ages.size(); ++i) {
    young_hits += ages[i].second ? -1 : 1;
    if (young_hits > best.first) best = {young_hits, i + 1};
  }
  const auto [evidence, young] = best;
  const double old_misses = evidence - young_hits;  // Each old hit subtracts one.
  const auto old = static_cast<double>(ages.size() - young);
  if (evidence >= min_evidence && old_misses >= std::max(min_evidence, 0.9 * old)) {
    return {significant((ages[young - 1].first + ages[young].first) / 2, 2), true};
  }
  return {std::max(assumed_ttl, young > 0 ? significant(2 * ages[young - 1].first, 1) : 0)};
}

/// The first lookup of each trace, if nearly all traces have one known key; else none.
Lookups lookups_by_request_key(const Lookups& lookups) {
  std::unordered_map<Index, std::uint32_t> keys;
  Lookups firsts;
  std::size_t others = 0;
  for (const Block* lookup : lookups) {
    const auto [known, is_first] = keys.emplace(lookup->trace, lookup->key);
    if (is_first) firsts.push_back(lookup);
    others += lookup->key == 0 || lookup->key != known->second;
  }
  return 20 * others <= lookups.size() ? firsts : Lookups();
}

/// `space`, with another number of keys if it does not give the traced hit ratio.
/// `per_ttl`: the real lookups in one TTL, for each traced one.
KeySpace with_hit_ratio(std::optional<KeySpace> space, const Lookups& lookups, double per_ttl) {
  const auto n = static_cast<double>(lookups.size());
  const double traced =
      1 - (static_cast<double>(std::ranges::count_if(lookups, missed)) + 0.5) / (n + 1);
  const auto excess = [&](KeySpace tried) {
    const auto hits = [&](double p) { return p - p / (1 + p * n * per_ttl); };
    return sum_over_keys(tried, hits) - traced;
  };
  const double standard_error = std::sqrt(traced * (1 - traced) / n);
  if (space && std::abs(excess(*space)) < standard_error) return *space;
  // With a strong skew, no number of keys gives a low hit ratio.
  for (long step = space ? std::lround(20 * space->exponent) : 0;; --step) {
    const KeySpace fitted = fewest_keys(static_cast<double>(step) / 20,
                                        [&](KeySpace tried) { return excess(tried) <= 0; });
    if (step == 0 || (excess(fitted) < standard_error && fitted.keys <= 1'000'000)) return fitted;
  }
}

}  // namespace

CacheFit fit_caches(const std::map<Index, std::vector<Block>>& shapes, const SystemMap& map,
                    double rate_per_span, const std::map<Index, double>& given_ttls) {
  std::map<Index, Lookups> by_table;
  for (const auto& [endpoint, requests] : shapes) {
    for (const Block& request : requests) {
      for_each_call(request, [&](const Block& call) {
        if (map.component_of(call.target).kind != Component::Kind::cache) return;
        by_table[call.target].push_back(&call);
      });
    }
  }
  std::multimap<std::size_t, Index, std::greater<>> busiest_first;
  for (const auto& [target, lookups] : by_table) {
    // What is written after every read is state, such as a session.
    const bool never_hits = lookups.size() >= 10 && std::ranges::all_of(lookups, missed);
    if (std::ranges::any_of(lookups, missed) && !never_hits)
      busiest_first.emplace(lookups.size(), target);
  }
  CacheFit fit;
  for (const auto& [count, target] : busiest_first) {
    Lookups& lookups = by_table[target];
    std::ranges::stable_sort(lookups, {}, &Block::start);
    const Index component = map.targets[target].component;
    CacheFit::Cache& cache = fit.caches[component];
    if (cache.ttl == 0) cache = expiry_of(lookups);
    if (given_ttls.contains(component)) cache.ttl = given_ttls.at(component);
    const double per_ttl = rate_per_span * cache.ttl;
    const Lookups keyed = fit.request_keys ? Lookups() : lookups_by_request_key(lookups);
    CacheTable& table = fit.tables[target];
    if (keyed.size() >= min_lookups_for_popularity) {
      fit.request_keys = table.space = with_hit_ratio(popularity_of(keyed), keyed, per_ttl);
    } else {
      table = {fmt::format("t{}", fit.tables.size()), with_hit_ratio({}, lookups, per_ttl)};
    }
    cache.keys += table.space.keys;
  }
  return fit;
}

}  // namespace faultline::traces
