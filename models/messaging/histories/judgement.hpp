// The result of checking a history of a log or a queue: anomalies under Jepsen's names, each with a
// count and witnesses that point at lines of the file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/check/history/event_source.hpp"

namespace faultline::histories {

/// The process of an operation, its outcome, and its place in the history.
struct ClientCall {
  std::uint32_t process = 0;
  EventType outcome = EventType::info;  ///< also without a completion
  std::size_t invoked_line = 0;
  std::size_t completed_line = 0;  ///< 0 without a completion
  std::int64_t invoked = 0;        ///< Event::position
  std::int64_t completed = 0;

  ClientCall() = default;
  explicit ClientCall(const Event& invocation)
      : process(process_number(invocation)),
        invoked_line(invocation.line),
        invoked(invocation.position) {}

  void complete(const Event& completion) {
    outcome = completion.type;
    completed_line = completion.line;
    completed = completion.position;
  }
  bool ok() const { return outcome == EventType::ok; }
  /// The line that has the result.
  std::size_t line() const { return completed_line > 0 ? completed_line : invoked_line; }
};

struct WitnessRow {
  ClientCall call;
  std::string what;  ///< the part of the operation that matters: "poll of 7 at offset 3"
};

struct AnomalyCase {
  std::string key;  ///< empty if the history has no keys
  std::string explanation;
  std::vector<WitnessRow> rows;  ///< the last one shows the anomaly
};

struct AnomalyCount {
  static constexpr std::size_t max_witnesses = 3;

  std::string_view name;
  std::string_view meaning;
  bool tolerated = false;  ///< reported, but the history stays valid
  std::size_t count = 0;
  std::vector<AnomalyCase> witnesses{};

  /// Counts `cases` more. `describe` returns their AnomalyCase, and is called only if it is kept.
  template <class Describe>
  void add(const Describe& describe, std::size_t cases = 1) {
    if (cases == 0) return;
    count += cases;
    if (witnesses.size() < max_witnesses) witnesses.push_back(describe());
  }
};

struct Judgement {
  Verdict verdict = Verdict::valid;
  std::string reason;  ///< why the verdict is unknown, or what may explain a violation
  std::size_t operations = 0;
  std::size_t violations = 0;  ///< cases of the anomalies that are not tolerated
  // These count messages.
  std::size_t attempted = 0;
  std::size_t acknowledged = 0;
  std::size_t delivered = 0;            ///< Each attempted message counts at most once.
  std::vector<AnomalyCount> anomalies;  ///< those that occur
  ReadingNotes notes;

  void report(AnomalyCount anomaly) {
    if (anomaly.count == 0) return;
    if (!anomaly.tolerated) {
      violations += anomaly.count;
      verdict = Verdict::invalid;
    }
    anomalies.push_back(std::move(anomaly));
  }
  /// Whether `valid` would rest on no message at all.
  bool vacuous() const { return acknowledged == 0 && delivered == 0 && violations == 0; }
};

}  // namespace faultline::histories
