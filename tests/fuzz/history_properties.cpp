#include "tests/fuzz/history_properties.hpp"

#include <algorithm>
#include <sstream>
#include <string_view>

#include "models/messaging/histories/kafka.hpp"
#include "models/messaging/histories/total_queue.hpp"
#include "sim/check/consistency/linearizable.hpp"
#include "sim/check/history/event_source.hpp"
#include "sim/check/history/events.hpp"
#include "sim/check/history/jsonl.hpp"
#include "sim/check/isolation/isolation.hpp"

namespace faultline::testing {
namespace {

/// Its canonical text must be read as the same term.
std::string broken_term(const std::string& text) {
  const std::optional<edn::Term> term = edn::Reader(text).next();
  if (!term) return "";
  const std::string written = edn::to_text(*term);
  try {
    const std::string again = edn::to_text(edn::Reader(written).next().value());
    return again == written ? "" : "reads " + written + " again as " + again;
  } catch (const HistoryFormatError& error) {
    return "refuses its own " + written + ": " + error.what();
  }
}

std::string broken_lines(const std::string& text) {
  if (is_event_text(text)) return "";
  std::istringstream in(text);
  std::stringstream written;
  write_history(read_history(in), written);
  std::ostringstream again;
  try {
    write_history(read_history(written), again);
  } catch (const HistoryFormatError& error) {
    return "refuses its own " + written.str() + error.what();
  }
  return again.str() == written.str() ? "" : "reads " + written.str() + " again as " + again.str();
}

/// Each invocation of a client is an operation, or is counted as ignored.
bool accounts_for_invocations(const std::string& text, std::size_t operations,
                              const ReadingNotes& notes) {
  std::size_t invocations = 0;
  const auto source = make_event_source(text);
  for (Event event; source->next_of_client(event);) {
    if (event.type == EventType::invoke) ++invocations;
  }
  for (const auto& skipped : notes.unknown_functions) operations += skipped.second;
  return operations >= invocations;
}

std::string broken_object(const std::string& text, const ObjectKind& kind) {
  ReadingNotes notes;
  const History history = read_events(text, {"nil", contents_of(kind)}, &notes);
  if (!accounts_for_invocations(text, history.operations.size(), notes))
    return "loses an operation";
  for (const Operation& each : history.operations) {
    if (each.completed <= each.invoked) return "an operation ends before it begins";
    if (std::count(kind.operations.begin(), kind.operations.end(), each.kind) == 0) return "";
  }
  CheckOptions options;
  options.bound = 1000;
  try {
    const CheckResult result = check_object(history, kind, options);
    if (result.verdict == Verdict::invalid && result.witnesses.empty()) return "has no witness";
  } catch (const HistoryFormatError&) {
    return "";  // a value that this model cannot hold
  }
  return "";
}

std::string broken_transactions(const std::string& text) {
  ReadingNotes notes;
  const TransactionHistory history = read_transactions(text, &notes);
  if (!accounts_for_invocations(text, history.transactions.size(), notes)) {
    return "loses a transaction";
  }
  IsolationOptions options;
  options.order_effort = 5000;
  const IsolationResult result = check_isolation(history, options);
  for (const IsolationVerdict& each : result.levels) {
    for (const IsolationLevel below : implied_by(each.level)) {
      if (each.verdict == Verdict::valid && result[below].verdict == Verdict::invalid) {
        return "a level holds although a weaker one does not";
      }
    }
  }
  return "";
}

std::string broken_judgement(const histories::Judgement& judgement) {
  for (const histories::AnomalyCount& anomaly : judgement.anomalies) {
    if (anomaly.witnesses.empty() || anomaly.witnesses[0].rows.empty()) return "has no witness";
  }
  return judgement.delivered > judgement.attempted ? "delivers more than was attempted" : "";
}

/// A refusal must say where.
template <class Property>
std::string broken_or_refused(const Property& property) {
  try {
    return property();
  } catch (const HistoryFormatError& error) {
    const std::string_view message = error.what();
    if (message.starts_with("line ") || message.starts_with("operation ")) return "";
    return "refuses without a place: " + std::string(message);
  }
}

}  // namespace

std::string broken_history_property(const std::string& text) {
  std::string broken = broken_or_refused([&] { return broken_term(text); });
  broken += broken_or_refused([&] { return broken_lines(text); });
  broken += broken_or_refused([&] { return broken_transactions(text); });
  for (const auto check : {histories::check_kafka, histories::check_total_queue}) {
    broken += broken_or_refused([&] { return broken_judgement(check(text)); });
  }
  for (const ObjectKind& kind : object_kinds()) {
    broken += broken_or_refused([&] { return broken_object(text, kind); });
  }
  return broken;
}

}  // namespace faultline::testing
