// Histories that other systems recorded, as events: a process invokes an operation, later it is
// answered. The notations are told apart by content:
//
//   {:process 0, :type :invoke, :f :write, :value 3}       EDN, one map after another or all in one
//                                                          vector: Jepsen, Knossos, Elle
//   {:process 0, :type :ok, :f :append, :key "4", ...}     the same with keys: Porcupine's logs
//   {"process": 0, "type": "ok", "f": "write", ...}        the same in JSON: elle-cli
//   0<TAB>:invoke<TAB>:write<TAB>3                         Jepsen's history.txt, and after a
//                                                          logger's prefix its console and log
//
// What the types mean (Kingsbury, Jepsen's documentation of histories): `ok`: it happened; `fail`:
// it certainly did not; `info`, or no completion at all: it may have happened, may happen at any
// later time, or never.
//
// Operations: read (get), write (put), cas [expected new], append, add, enqueue, dequeue, acquire,
// release, each with an optional :key or with values [key value] (independent_keys.hpp); or
// transactions, see read_transactions(). event_source.hpp has the events before they get a meaning.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/check/history/operation.hpp"
#include "sim/check/history/reading_notes.hpp"
#include "sim/check/history/transaction.hpp"

namespace faultline {

/// What the object of a history holds.
enum class Contents : std::uint8_t {
  value,     ///< one value, which may be a collection
  elements,  ///< a list or a set: a read returns its elements
  /// Knossos's multi-register. An operation is a `txn`, and its value has all its steps: it is a
  /// get that observes them if all are reads, else a put that writes them.
  registers
};

struct EventOptions {
  /// What an object holds at the beginning, in EDN: it becomes the value `nil` of the history.
  std::string initial = "nil";
  Contents contents = Contents::value;
};

/// Whether a text looks like events, rather than like our history.jsonl.
bool is_event_text(std::string_view text);

/// Reads a history. Times are the positions of the events, as nanoseconds. Keys and values are
/// numbered; the history keeps their names. Throws HistoryFormatError at the first line that cannot
/// be: not the notation, a completion without its invocation, two of them, a process that calls
/// while its call is open, a completion that contradicts its invocation, positions (:index)
/// that go backwards. What is left out is counted in `notes`.
History read_events(std::string_view text, const EventOptions& options = {},
                    ReadingNotes* notes = nullptr);

/// Reads transactions: operations whose value is a vector of steps (micro_operations.hpp).
/// Completions repeat the steps, with what reads returned. Elle's short forms leave out :f,
/// :process (then there is one process) or all invocations (then a transaction may have begun at
/// any time after the last one of its process). Throws like read_events.
TransactionHistory read_transactions(std::string_view text, ReadingNotes* notes = nullptr);

}  // namespace faultline
