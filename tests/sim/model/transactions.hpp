// Transactions under chaos: clients that ask for them, and judges of what came of it. For tests
// that link faultline_isolation.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/history/transaction.hpp"
#include "sim/check/isolation/isolation.hpp"
#include "sim/check/isolation/isolation_checks.hpp"

#include "tests/sim/model/chaos.hpp"
#include "tests/sim/model/flaws.hpp"

namespace faultline::testing {

struct TransactionChaos : Chaos {
  TransactionChaos() {
    keys = 6;
    reads = 0.1;  // single gets
    patience = 600ms;
    calm = 6s;
  }
  std::size_t touched = 3;  ///< keys of a transaction
  std::size_t written = 2;  ///< of them
  double looks = 0;         ///< share of transactions that only read
};

class TransactionChaosRun : public ChaosRun {
 public:
  TransactionChaosRun(const Model& model, std::shared_ptr<void> parameters,
                      const TransactionChaos& chaos)
      : ChaosRun(model, std::move(parameters), chaos), settings_(chaos) {}

 protected:
  Request wish(RandomStream& random) override {
    Request request = ChaosRun::wish(random);
    if (request.reads()) return request;
    request.kind = OperationKind::transaction;
    std::vector<Key> keys;
    while (keys.size() < settings_.touched) {
      const Key key = 1 + random.below(settings_.keys);
      if (std::find(keys.begin(), keys.end(), key) == keys.end()) keys.push_back(key);
    }
    const bool only_looks = settings_.looks > 0 && random.chance(settings_.looks);
    request.set(&Particulars::statements,
                Shared<Statements>::make(keys, only_looks ? 0 : settings_.written, nil));
    return request;
  }

 private:
  const TransactionChaos settings_;
};

/// The level was not broken for sure. (Where clients did not hear what they had read, the order of
/// some versions may stay open.)
inline Judge isolates(IsolationLevel level) {
  return [level](const Aftermath& aftermath) -> std::string {
    const auto problems = problems_of(transactions_of(aftermath.history).history);
    if (!problems.empty()) return problems.front();
    for (const CheckResult& result : check_isolation_levels(aftermath.history)) {
      if (result.check != check_name_of(level) || result.verdict != Verdict::invalid) continue;
      return std::string(result.check) + ": " + result.witnesses.front().explanation;
    }
    return {};
  };
}

/// Runs seeds 1 to `seeds` of a model's own struct Chaos: none may break its promise, nor leave
/// anything behind. How many operations ended well.
template <class Chaos>
std::size_t expect_kept(std::uint64_t seeds, Chaos chaos, const Judge& judge) {
  std::size_t ok = 0;
  for (chaos.seed = 1; chaos.seed <= seeds; ++chaos.seed) {
    CAPTURE(chaos.seed);
    const Aftermath aftermath = live_through(chaos);
    CHECK(judge(aftermath) == "");
    CHECK(keeps_invariants()(aftermath) == "");
    ok += aftermath.ok;
  }
  return ok;
}

/// The level held for certain. For services that write the versions of each key in the order of
/// real time: without that many a history could not be decided.
inline Judge proves(IsolationLevel level) {
  return [level](const Aftermath& aftermath) -> std::string {
    IsolationOptions options;
    options.keys_are_linearizable = true;
    const IsolationResult result =
        check_isolation(transactions_of(aftermath.history).history, options);
    const IsolationVerdict& verdict = result[level];
    if (verdict.verdict == Verdict::valid) return {};
    const std::string what = std::string(name_of(level)) + ": ";
    if (!result.refused.empty()) return what + result.refused.front();
    if (verdict.broken_by.empty()) return what + verdict.reason;
    return what + result.find(verdict.broken_by.front())->witnesses.front().explanation;
  };
}

}  // namespace faultline::testing
