#include "sim/check/isolation/version_order_search.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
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

/// Searches the version orders for one isolation level.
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

  /// Searches under the successions that are proven or assumed so far.
  Verdict search() {
    Succession open{};
    if (const std::optional<Verdict> verdict = try_one_order(open)) return *verdict;
    // The order that was just tried comes second.
    const Verdict reversed = assuming(open.later, open.earlier);
    // A refutation that did not need the assumption holds for the other branch too.
    if (reversed != Verdict::invalid || refutation_.assumptions.erase(assumed_.size()) == 0) {
      return reversed;
    }
    Refutation first = std::move(refutation_);
    const Verdict verdict = assuming(open.earlier, open.later);
    if (verdict == Verdict::invalid && refutation_.assumptions.erase(assumed_.size()) > 0) {
      refutation_.assumptions.merge(first.assumptions);
      refutation_.anomalies.merge(first.anomalies);
    }
    return verdict;
  }

  /// After a valid verdict, returns the anomalies under the order that was found.
  AnomalySet remaining() const { return remaining_; }
  /// After an invalid verdict, returns the anomalies that ended the branches.
  const std::map<Anomaly, FoundAnomaly>& refutations() const { return refutation_.anomalies; }

 private:
  struct Refutation {
    std::set<std::size_t> assumptions;  ///< It may depend on these positions in assumed_.
    std::map<Anomaly, FoundAnomaly> anomalies;
  };
  struct Outcome {
    AnomalySet possible;
    std::optional<FoundAnomaly> violation;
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

  /// `is_total`: the anomaly was found under the only order that the assumptions allow.
  Verdict refuted_by(FoundAnomaly found, bool is_total) {
    refutation_ = {};
    for (std::size_t place = 0; place < assumed_.size(); ++place) {
      if (is_total || may_rest_on(found.witnesses.at(0), assumed_[place])) {
        refutation_.assumptions.insert(place);
      }
    }
    found.depends_on_order = true;
    const Anomaly anomaly = found.anomaly;
    refutation_.anomalies.emplace(anomaly, std::move(found));
    return Verdict::invalid;
  }

  /// All dependencies that a succession adds lead to the writer of its later version. A fractured
  /// read rests on the order of a key that its reader reads.
  bool may_rest_on(const AnomalyWitness& witness, const Succession& succession) const {
    const VersionIndex& index = observations_.index;
    if (witness.cycle.empty())
      return reads_key(witness.transactions.back(), index.key(succession.later));
    return std::any_of(witness.cycle.begin(), witness.cycle.end(), [&](const DependencyEdge& edge) {
      if (edge.to != index.writer(succession.later)) return false;
      if (edge.kind == Dependency::ww) return edge.from == index.writer(succession.earlier);
      return edge.kind == Dependency::rw && has_read(edge.from, succession.earlier);
    });
  }

  bool reads_key(TransactionId reader, Key key) const {
    const auto steps = history_.steps_of(history_.transactions[reader]);
    return std::any_of(steps.begin(), steps.end(), [&](const Step& step) {
      return step.kind == StepKind::read && step.key == key;
    });
  }

  /// A verdict, or else in `open` the two versions to branch on.
  std::optional<Verdict> try_one_order(Succession& open) {
    const DependencyGraph graph = build_dependency_graph(history_, observations_);
    const std::uint64_t cost = 2 * (graph.edges() + history_.steps.size()) + 1;
    if (cost > effort_) return Verdict::unknown;
    effort_ -= cost;
    if (auto violation = examine(graph).violation) return refuted_by(*std::move(violation), false);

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
    if (chosen == nullptr) return refuted_by(*std::move(outcome.violation), true);
    open = *chosen;
    return std::nullopt;
  }

  /// Returns the swappable neighbours in a total order that matter most to `witness`, or null if
  /// this order is the only one.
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

  /// Higher if reversing the succession is more likely to remove the anomaly.
  int involvement(const Succession& succession, const AnomalyWitness& witness) const {
    if (!may_rest_on(witness, succession)) return 0;
    // In a fractured read, the write that the reader missed matters most.
    const bool missed =
        observations_.index.writer(succession.later) == witness.transactions.front() &&
        !has_read(witness.transactions.back(), succession.later);
    return witness.cycle.empty() && missed ? 2 : 1;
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
    assumed_.push_back(assumed);
    const Verdict verdict = search();
    assumed_.pop_back();
    all.erase(all.begin() + place);
    return verdict;
  }

  const TransactionHistory& history_;
  IsolationOptions options_;
  Observations& observations_;
  IsolationLevel level_;
  std::uint64_t effort_;  ///< The search may still spend this much.
  AnomalySet remaining_;
  std::vector<Succession> assumed_;
  Refutation refutation_;  ///< It refutes the branch that has just ended.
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
