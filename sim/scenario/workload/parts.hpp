// Transactions on record: an operation for the whole, and directly behind it its parts, a get for
// every key and a put for every write. Whoever asks for transactions keeps its history like this.
#pragma once

#include <span>

#include "sim/check/history/run_history.hpp"
#include "sim/model/request.hpp"

namespace faultline {

// `AnyHistory` is History or RunHistory.

/// Puts the parts of the transaction that was recorded last behind it; they have what it has in
/// common with them. Returns the statements to ask for, whose values begin with `first`.
template <class AnyHistory>
Shared<Statements> record_parts(AnyHistory& history, std::span<const Key> keys, std::size_t writes,
                                Value first);

/// Of an operation that is no transaction: none.
std::span<const Operation> parts_of(const History& history, OperationId transaction);

/// Once the whole has ended: the parts have ended with it, and have read this.
template <class AnyHistory>
void close_parts(AnyHistory& history, OperationId transaction, std::span<const Value> observed);

}  // namespace faultline
