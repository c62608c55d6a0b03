#include "sim/check/isolation/version_order_search.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/check/isolation/cyclic_anomalies.hpp"
#include "sim/check/isolation/serial_order.hpp"

namespace faultline::isolation {
namespace {

bool by_versions(const Succession& a, const Succession& b) {
  return std::tie(a.earlier, a.later) < std::tie(b.earlier, b.later);
}

/// For one level.
class VersionOrderSearch {
 public:
  VersionOrderSearch(const TransactionHistory& history, const IsolationOptions& options,
                     Observations& observations, IsolationLevel level)
      : history_(history),
        options_(options),
        observations_(observations),
        level_(level),
        effort_(options.order_effort) {
    options_.witnesses = 1;
  }

  /// Under the successions that are proven or assumed so far.
  Verdict search() {
    Succession open{};
    if (const std::optional<Verdict> verdict = try_one_order(open)) return *verdict;
    // The order that was just tried comes second.
    const Verdict reversed = assuming(open.later, open.earlier);
    return reversed == Verdict::invalid ? assuming(open.earlier, open.later) : reversed;
  }

  /// If valid: the anomalies under the order that was found.
  AnomalySet remaining() const { return remaining_; }
  /// If invalid: what ended the branches.
  const std::map<Anomaly, FoundAnomaly>& refutations() const { return refutations_; }

 private:
  struct Outcome {
    AnomalySet possible;
    std::optional<FoundAnomaly> violation;  ///< of the level
  };

  Outcome examine(const DependencyGraph& graph) const {
    Findings findings(1);
    const Cyclic cyclic = find_cyclic(history_, options_, observations_, graph, findings);
    const AnomalySet violations = breaking(level_, cyclic.found);
    for (FoundAnomaly& found : findings.take()) {
      if (violations.contains(found.anomaly)) return {cyclic.possible(), std::move(found)};
    }
    return {cyclic.possible(), std::nullopt};
  }

  Verdict refuted_by(FoundAnomaly found) {
    found.depends_on_order = true;
    const Anomaly anomaly = found.anomaly;
    refutations_.try_emplace(anomaly, std::move(found));
    return Verdict::invalid;
  }

  /// A verdict, or else in `open` the two versions to branch on.
  std::optional<Verdict> try_one_order(Succession& open) {
    const DependencyGraph graph = build_dependency_graph(history_, observations_);
    const std::uint64_t cost = 2 * (graph.edges() + history_.steps.size()) + 1;
    if (cost > effort_) return Verdict::unknown;
    effort_ -= cost;
    if (auto violation = examine(graph).violation) return refuted_by(*std::move(violation));

    std::vector<Succession> total = observations_.successions;
    suppose_order(history_, graph, observations_, false);
    Outcome outcome = examine(build_dependency_graph(history_, observations_));
    std::swap(total, observations_.successions);
    if (breaking(level_, outcome.possible).empty()) {
      remaining_ = outcome.possible;
      return Verdict::valid;
    }
    if (!outcome.violation) return Verdict::unknown;
    const Succession* chosen = most_involved(total, outcome.violation->witnesses.at(0));
    if (chosen == nullptr) return refuted_by(*std::move(outcome.violation));
    open = *chosen;
    return std::nullopt;
  }

  /// Of the neighbours in a total order that could be swapped, those that matter most to `witness`.
  /// Null if this order is the only one.
  const Succession* most_involved(const std::vector<Succession>& total,
                                  const AnomalyWitness& witness) const {
    const Succession* best = nullptr;
    int best_score = -1;
    for (const Succession& each : total) {
      if (each.how != Shown::by_supposition || observations_.index.is_initial(each.earlier))
        continue;
      if (follows(each.earlier, each.later) || follows(each.later, each.earlier)) continue;
      const int score = involvement(each, witness);
      if (score <= best_score) continue;
      best = &each;
      best_score = score;
    }
    return best;
  }

  bool follows(VersionId earlier, VersionId later) const {
    const auto& all = observations_.successions;
    const Succession wanted{earlier, later, no_transaction, Shown::by_supposition};
    return std::binary_search(all.begin(), all.end(), wanted, by_versions);
  }

  /// 2 if the succession makes an edge of the cycle, 1 if its writer is in the witness, else 0.
  int involvement(const Succession& succession, const AnomalyWitness& witness) const {
    const VersionIndex& index = observations_.index;
    const TransactionId writer = index.writer(succession.later);
    for (const DependencyEdge& edge : witness.cycle) {
      if (edge.to != writer) continue;
      if (edge.kind == Dependency::ww && edge.from == index.writer(succession.earlier)) return 2;
      if (edge.kind == Dependency::rw && has_read(edge.from, succession.earlier)) return 2;
    }
    const auto& involved = witness.transactions;
    return std::find(involved.begin(), involved.end(), writer) != involved.end() ? 1 : 0;
  }

  bool has_read(TransactionId reader, VersionId version) const {
    return std::binary_search(
        observations_.reads.begin(), observations_.reads.end(), VersionRead{version, reader, false},
        [](const VersionRead& a, const VersionRead& b) {
          return std::tie(a.version, a.reader) < std::tie(b.version, b.reader);
        });
  }

  Verdict assuming(VersionId earlier, VersionId later) {
    auto& all = observations_.successions;
    const Succession assumed{earlier, later, no_transaction, Shown::by_supposition};
    const auto place = std::upper_bound(all.begin(), all.end(), assumed, by_versions) - all.begin();
    all.insert(all.begin() + place, assumed);
    const Verdict verdict = search();
    all.erase(all.begin() + place);
    return verdict;
  }

  const TransactionHistory& history_;
  IsolationOptions options_;
  Observations& observations_;
  IsolationLevel level_;
  std::uint64_t effort_;  ///< that is left
  AnomalySet remaining_;
  std::map<Anomaly, FoundAnomaly> refutations_;
};

void accept_levels_without(AnomalySet anomalies, IsolationResult& result) {
  for (IsolationVerdict& each : result.levels) {
    if (each.verdict != Verdict::unknown || !breaking(each.level, anomalies).empty()) continue;
    each.verdict = Verdict::valid;
    each.reason.clear();
  }
}

void reject_level(IsolationVerdict& verdict, std::vector<Anomaly> anomalies) {
  verdict.verdict = Verdict::invalid;
  verdict.reason.clear();
  verdict.broken_by = std::move(anomalies);
  verdict.in_every_order = true;
}

}  // namespace

void search_version_orders(const TransactionHistory& history, const IsolationOptions& options,
                           Observations& observations, IsolationResult& result) {
  for (IsolationVerdict& verdict : result.levels) {
    for (const IsolationLevel below : implied_by(verdict.level)) {
      if (verdict.verdict == Verdict::unknown && result[below].verdict == Verdict::invalid) {
        reject_level(verdict, result[below].broken_by);
      }
    }
    if (verdict.verdict != Verdict::unknown) continue;
    VersionOrderSearch search(history, options, observations, verdict.level);
    const Verdict found = search.search();
    if (found == Verdict::valid) accept_levels_without(search.remaining(), result);
    // Read uncommitted does not imply that writes follow reads, which the search takes for proven.
    if (found != Verdict::invalid || verdict.level == IsolationLevel::read_uncommitted) continue;
    std::vector<Anomaly> anomalies;
    for (const auto& [anomaly, refutation] : search.refutations()) {
      anomalies.push_back(anomaly);
      if (result.find(anomaly) == nullptr) result.anomalies.push_back(refutation);
    }
    reject_level(verdict, std::move(anomalies));
  }
  std::sort(result.anomalies.begin(), result.anomalies.end(),
            [](const FoundAnomaly& a, const FoundAnomaly& b) { return a.anomaly < b.anomaly; });
}

}  // namespace faultline::isolation
