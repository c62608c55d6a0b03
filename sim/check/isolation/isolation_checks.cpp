#include "sim/check/isolation/isolation_checks.hpp"

#include <algorithm>
#include <array>

#include "sim/check/history/transaction.hpp"
#include "sim/check/isolation/isolation.hpp"

namespace faultline {
namespace {

/// The operations that a witness is about, and a key that they share.
Witness to_witness(const AnomalyWitness& found, const TransactionsOfRun& of) {
  Witness witness;
  witness.explanation = found.explanation;
  for (const TransactionId id : found.transactions) {
    witness.operations.push_back(of.operations[id]);
  }
  std::sort(witness.operations.begin(), witness.operations.end());
  if (!found.transactions.empty()) {
    const auto steps = of.history.steps_of(of.history.transactions[found.transactions.front()]);
    if (!steps.empty()) witness.key = steps.front().key;
  }
  return witness;
}

IsolationCheck result_of(IsolationLevel level, const IsolationResult& isolation,
                         const TransactionsOfRun& of, const CheckOptions& options) {
  const IsolationVerdict& verdict = isolation[level];
  IsolationCheck result;
  result.anomalies = verdict.broken_by;
  result.check = check_name_of(level);
  result.verdict = verdict.verdict;
  result.checked = isolation.transactions;
  result.reason = isolation.refused.empty() ? verdict.reason : isolation.refused.front();
  for (const Anomaly anomaly : verdict.broken_by) {
    const FoundAnomaly& found = *isolation.find(anomaly);
    result.violations += found.count;
    for (const AnomalyWitness& witness : found.witnesses) {
      if (result.witnesses.size() == options.witnesses) break;
      result.witnesses.push_back(to_witness(witness, of));
    }
  }
  return result;
}

}  // namespace

std::string_view check_name_of(IsolationLevel level) {
  static const auto names = [] {
    std::array<std::string, isolation_level_count> all;
    for (std::size_t place = 0; place < all.size(); ++place) {
      all[place] = name_of(static_cast<IsolationLevel>(place));
      std::replace(all[place].begin(), all[place].end(), '-', '_');
    }
    return all;
  }();
  return names[static_cast<std::size_t>(level)];
}

std::vector<IsolationCheck> check_isolation_levels(const History& history,
                                                   const CheckOptions& options) {
  const TransactionsOfRun of = transactions_of(history, options.workloads);
  // Strict serializability keeps the versions of each key in real-time order. With that order the
  // judge can tell whether it held; and if it did, all other levels did.
  IsolationOptions in_real_time;
  in_real_time.keys_are_linearizable = true;
  const IsolationResult strict = check_isolation(of.history, in_real_time);
  const bool all_held = strict[IsolationLevel::strict_serializable].verdict == Verdict::valid;
  const IsolationResult without = all_held ? IsolationResult() : check_isolation(of.history);
  std::vector<IsolationCheck> results;
  for (std::size_t place = isolation_level_count; place-- > 0;) {
    const auto level = static_cast<IsolationLevel>(place);
    const bool by_time = all_held || level == IsolationLevel::strict_serializable;
    results.push_back(result_of(level, by_time ? strict : without, of, options));
  }
  return results;
}

}  // namespace faultline
