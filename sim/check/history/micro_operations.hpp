// The steps of a transaction as Jepsen writes them: [:append key element], [:w key value] and
// [:r key result], or with Knossos's :write and :read.
#pragma once

#include <cstddef>
#include <optional>

#include "sim/check/history/event_source.hpp"
#include "sim/check/history/transaction.hpp"

namespace faultline {

/// Nothing if `step` is not a step.
std::optional<StepKind> step_kind(const edn::Term& step);

/// Whether the event's :f is :txn or absent, or its value is a vector of steps.
bool is_transaction(const Event& event);
/// If the value is a tuple [key steps] of jepsen.independent, moves the key to `event.key` and
/// returns true.
bool unwrap_steps(Event& event);

/// Throws HistoryFormatError unless `steps` is a vector of steps.
void require_steps(const edn::Term& steps, std::size_t line);
/// Throws HistoryFormatError unless a completion repeats the steps of its invocation.
void require_same_steps(const edn::Term& invoked, std::size_t invoked_in,
                        const edn::Term& completed, std::size_t completed_in);

/// The initial value of one key of a multi-register. `initial` is a map by key, or the value of
/// all.
edn::Term initial_of(const edn::Term& initial, const edn::Term& key);

}  // namespace faultline
