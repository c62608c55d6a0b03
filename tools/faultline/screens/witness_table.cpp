#include "tools/faultline/screens/witness_table.hpp"

#include <fmt/format.h>

#include "sim/check/consistency/wording.hpp"
#include "sim/core/plain_text.hpp"

#include "tools/faultline/terminal/layout.hpp"

namespace faultline {
namespace {

std::string instant_cell(const History& history, Time instant) {
  if (instant == never) return "-";
  if (history.counts_events) return fmt::format("event {}", instant.time_since_epoch().count());
  return fmt::format("{:.6f} s", seconds(instant));
}

std::string outcome_cell(const Operation& operation) {
  if (operation.outcome == Outcome::unknown || operation.completed == never) return "timed out";
  return operation.outcome == Outcome::ok ? "succeeded" : "failed";
}

/// Returns the line numbers of the invocation and the completion.
std::string lines_cell(const Operation& operation, const std::vector<std::size_t>& lines) {
  const auto line_of = [&](Time event) {
    return lines.at(static_cast<std::size_t>(event.time_since_epoch().count()) - 1);
  };
  if (operation.completed == never) return std::to_string(line_of(operation.invoked));
  return fmt::format("{}, {}", line_of(operation.invoked), line_of(operation.completed));
}

}  // namespace

std::string witness_table(const History& history, const Witness& witness,
                          const std::vector<std::size_t>& lines) {
  constexpr std::size_t max_rows = 40;
  const char* const client = history.counts_events ? "process" : "session";
  auto table = terminal::Table::of_words(
      {"", client, "key", "operation", "start", "end", "outcome"}, {client, "key", "start", "end"});
  if (!lines.empty()) table.add_column("lines", terminal::Table::Align::left);
  const std::size_t count = witness.operations.size();
  const std::size_t omitted = count - std::min(count, max_rows);
  std::string explanation = witness.explanation;
  for (std::size_t row = omitted; row < count; ++row) {
    const OperationId id = witness.operations[row];
    const Operation& operation = history.operations[id];
    const std::string label = fmt::format("#{}", row + 1);
    replace_all(explanation, in_words(history, operation), label);
    replace_all(explanation, in_words_with_key(history, operation), label);
    std::vector<std::string> cells{label,
                                   std::to_string(operation.session),
                                   key_in_words(history, operation.key),
                                   deed_in_words(history, operation),
                                   instant_cell(history, operation.invoked),
                                   instant_cell(history, operation.completed),
                                   outcome_cell(operation)};
    if (!lines.empty()) cells.push_back(lines_cell(operation, lines));
    table.add(std::move(cells),
              witness.culprit == id ? terminal::Tone::bad : terminal::Tone::plain);
  }
  const std::string note =
      omitted > 0 ? fmt::format("  ({} earlier operations: see --json)\n", omitted) : "";
  return note + (count > 0 ? table.text(2) : "") + layout::wrap("  ", explanation, 2);
}

std::string witness_table(const TransactionHistory& history, const AnomalyWitness& witness) {
  if (witness.cycle.empty()) return layout::wrap("  ", witness.explanation, 4);
  auto table = terminal::Table::of_words({"first", "then", "dependency", "reason"});
  for (const DependencyEdge& edge : witness.cycle) {
    table.add({name_of(history, edge.from), name_of(history, edge.to),
               std::string(name_of(edge.kind)), edge.reason});
  }
  return (witness.pattern.empty() ? "" : layout::wrap("  ", witness.pattern, 4)) + table.text(2);
}

}  // namespace faultline
