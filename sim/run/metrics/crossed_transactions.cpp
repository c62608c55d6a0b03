#include "sim/run/metrics/crossed_transactions.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "sim/run/wording.hpp"

namespace faultline {
namespace {

using RowAndValue = std::pair<Key, Value>;

/// A transaction writes the first few of the rows that it reads.
struct RowsOfTransaction {
  std::vector<RowAndValue> read;
  std::size_t writes = 0;

  bool replaced(const RowAndValue& version) const {
    return std::ranges::find(read, version) - read.begin() < static_cast<std::ptrdiff_t>(writes);
  }
  std::string rows(std::size_t count) const {
    std::vector<std::string> keys;
    keys.reserve(count);
    for (std::size_t i = 0; i < count; ++i) keys.push_back(std::to_string(read[i].first));
    return (count > 1 ? "rows " : "row ") + wording::listed(keys);
  }
};

RowsOfTransaction committed_at(const RunHistory& history, OperationId whole) {
  RowsOfTransaction transaction;
  for (OperationId part = 1; part <= history.operations[whole].key; ++part) {
    const Operation step = history.operations[whole + part];
    if (step.reads()) transaction.read.emplace_back(step.key, step.observed);
    transaction.writes += step.writes() ? 1 : 0;
  }
  return transaction;
}

}  // namespace

CrossedTransactions find_crossed_transactions(const RunHistory& history, std::uint16_t workload) {
  CrossedTransactions found;
  std::map<RowAndValue, OperationId> replaced_by;  // It keeps the latest transaction to do so.
  for (OperationId id = 0; id < history.operations.size(); ++id) {
    const Operation whole = history.operations[id];
    if (whole.kind != OperationKind::transaction || whole.workload != workload ||
        whole.outcome != Outcome::ok)
      continue;
    const RowsOfTransaction later = committed_at(history, id);
    for (const RowAndValue& version : later.read) {
      const auto rival = replaced_by.find(version);
      if (rival == replaced_by.end()) continue;
      const RowsOfTransaction earlier = committed_at(history, rival->second);
      if (later.replaced(version) && found.lost_update_example.empty()) {
        found.lost_update_example =
            fmt::format("at {:.2f} s two transactions read row {}, and each then wrote it",
                        seconds(whole.invoked), version.first);
      }
      const auto is_missed = [&](const RowAndValue& each) {
        return later.replaced(each) && !earlier.replaced(each);
      };
      if (later.replaced(version) || std::ranges::none_of(earlier.read, is_missed)) continue;
      found.write_skews.push_back(id);
      if (!found.write_skew_example.empty()) continue;
      found.write_skew_example =
          fmt::format("at {:.2f} s two transactions read {}; one wrote {}, and the other {}",
                      seconds(whole.invoked), earlier.rows(earlier.read.size()),
                      earlier.rows(earlier.writes), later.rows(later.writes));
    }
    for (std::size_t i = 0; i < later.writes; ++i) replaced_by[later.read[i]] = id;
  }
  return found;
}

}  // namespace faultline
