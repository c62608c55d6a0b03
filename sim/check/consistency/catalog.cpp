#include "sim/check/consistency/catalog.hpp"

#include <algorithm>
#include <array>

#include "sim/check/consistency/causal.hpp"
#include "sim/check/consistency/linearizable.hpp"
#include "sim/check/consistency/sequential.hpp"
#include "sim/check/consistency/sessions.hpp"
#include "sim/check/consistency/staleness.hpp"

namespace faultline {
namespace {

constexpr std::string_view counts_sessions =
    "Each violation is one session with at least one anomalous read.";
constexpr std::string_view by_order =
    "The count is a lower bound: the search for an order stops at the first contradiction.";

constexpr std::array checks = {
    HistoryCheck{"linearizable",
                 "Every operation appears to take effect atomically between its invocation and its "
                 "response.",
                 check_linearizable, "operation",
                 "The count is a lower bound: one for each stale or impossible read of a register "
                 "with unique values, otherwise one for each key that is not linearizable."},
    HistoryCheck{"sequential",
                 "All operations fit one total order that preserves the order of each session.",
                 check_sequential, "read", by_order},
    HistoryCheck{"causal_memory",
                 "For each session, one order of its causal past explains all its reads.",
                 check_causal_memory, "session", counts_sessions},
    HistoryCheck{"causal_plus",
                 "Causal consistency, and all sessions agree on the order of conflicting writes.",
                 check_causal_plus, "read", by_order},
    HistoryCheck{"causal",
                 "A session that sees a write also sees the writes that it causally depends on.",
                 check_causal},
    HistoryCheck{
        "pram",
        "Every session sees the writes of each other session in the order they were issued.",
        check_pram, "session", counts_sessions},
    HistoryCheck{"read_your_writes", "A session never reads a value older than one it has written.",
                 check_read_your_writes},
    HistoryCheck{"monotonic_reads",
                 "A session never reads a value older than one it has already read.",
                 check_monotonic_reads},
    HistoryCheck{"monotonic_writes",
                 "A session that has read a write never reads a value older than the writer's "
                 "earlier writes.",
                 check_monotonic_writes},
    HistoryCheck{
        "writes_follow_reads",
        "A session that has read a write never reads a value older than what the writer had read.",
        check_writes_follow_reads},
    HistoryCheck{"bounded_staleness",
                 "No read is staler than a given number of versions or a given time.",
                 check_bounded_staleness},
};

}  // namespace

std::span<const HistoryCheck> history_checks() { return checks; }

const HistoryCheck* find_history_check(std::string_view name) {
  const auto found = std::find_if(checks.begin(), checks.end(),
                                  [&](const HistoryCheck& each) { return each.name == name; });
  return found == checks.end() ? nullptr : &*found;
}

}  // namespace faultline
