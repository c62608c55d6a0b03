#include "tools/faultline/commands/check/transaction_check.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/check/history/jsonl.hpp"
#include "sim/check/history/transaction.hpp"
#include "sim/check/isolation/isolation.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/scenario/json/document.hpp"

#include "tools/faultline/commands/check/history_file.hpp"
#include "tools/faultline/screens/witness_table.hpp"
#include "tools/faultline/terminal/layout.hpp"

namespace faultline::checking {
namespace {

/// Up to about a quarter of a second for each level that needs the search.
constexpr std::uint64_t default_order_effort = 300'000;

IsolationLevel isolation_level(const JudgeOptions& options) {
  if (options.level == all_levels)
    return IsolationLevel::strict_serializable;  // implies all others
  std::string known;
  for (std::size_t place = 0; place < isolation_level_count; ++place) {
    const auto level = static_cast<IsolationLevel>(place);
    if (name_of(level) == options.level) return level;
    known += fmt::format("{}{}", known.empty() ? "" : ", ", name_of(level));
  }
  refuse("--level " + options.level, fmt::format("unknown level ({}, {})", known, all_levels));
}

Json isolation_json(const TransactionHistory& history, const JudgeOptions& options,
                    const IsolationResult& result, Verdict verdict) {
  Json levels = Json::object();
  for (const IsolationVerdict& each : result.levels) {
    Json broken_by = Json::array();
    for (const Anomaly anomaly : each.broken_by) broken_by.push_back(name_of(anomaly));
    levels[std::string(name_of(each.level))] = {{"verdict", std::string(name_of(each.verdict))},
                                                {"broken_by", broken_by},
                                                {"reason", each.reason}};
    if (each.in_every_order) levels[std::string(name_of(each.level))]["in_every_order"] = true;
  }
  Json anomalies = Json::array();
  for (const FoundAnomaly& found : result.anomalies) {
    Json witnesses = Json::array();
    for (const AnomalyWitness& witness : found.witnesses) {
      Json reasons = Json::array();
      for (const DependencyEdge& edge : witness.cycle) {
        reasons.push_back({{"from", name_of(history, edge.from)},
                           {"to", name_of(history, edge.to)},
                           {"kind", std::string(name_of(edge.kind))},
                           {"reason", edge.reason}});
      }
      Json names = Json::array();
      for (const TransactionId id : witness.transactions) names.push_back(name_of(history, id));
      witnesses.push_back(
          {{"explanation", witness.explanation}, {"transactions", names}, {"cycle", reasons}});
    }
    anomalies.push_back({{"anomaly", std::string(name_of(found.anomaly))},
                         {"count", found.count},
                         {"witness", witnesses}});
    if (found.depends_on_order) anomalies.back()["depends_on_order"] = true;
  }
  return {{"history", options.history},     {"model", options.model},
          {"level", options.level},         {"verdict", std::string(name_of(verdict))},
          {"checked", result.transactions}, {"levels", levels},
          {"anomalies", anomalies}};
}

/// The levels that hold, without those that another of them implies.
std::vector<std::string> strongest_isolation(const IsolationResult& result) {
  std::vector<std::string> names;
  std::vector<IsolationLevel> implied;
  for (std::size_t place = isolation_level_count; place-- > 0;) {
    const auto level = static_cast<IsolationLevel>(place);
    if (!std::ranges::contains(implied, level)) {
      if (result[level].verdict != Verdict::valid) continue;
      names.emplace_back(name_of(level));
    }
    implied.insert(implied.end(), implied_by(level).begin(), implied_by(level).end());
  }
  return names;
}

void print_isolation(const TransactionHistory& history, const CheckRequest& options,
                     const IsolationResult& result, Verdict verdict) {
  print_verdict_line(options.level == all_levels ? "all levels" : options.level, verdict);
  fmt::print("  {} transactions judged, {} dependencies between them\n", result.transactions,
             result.dependencies);
  print_notes(options);
  fmt::print("\n");
  auto table = terminal::Table::of_words({"isolation level", "verdict", "reason"});
  for (const IsolationVerdict& each : result.levels) {
    std::string why = each.reason;
    for (const Anomaly anomaly : each.broken_by) {
      const char* separator = each.in_every_order ? " or " : ", ";
      why += fmt::format("{}{}", why.empty() ? "" : separator, name_of(anomaly));
    }
    if (each.in_every_order) why += ", in every order of the writes";
    table.add({std::string(name_of(each.level)), verdict_word(each.verdict), why},
              tone_of(each.verdict));
  }
  fmt::print("{}", table.text(2));
  print_strongest(strongest_isolation(result));
  for (const FoundAnomaly& found : result.anomalies) {
    const std::string count = found.depends_on_order ? "in one possible order of the writes"
                                                     : fmt::format("{} found", found.count);
    fmt::print("\n{}", layout::sentence(fmt::format("{} ({}): {}", name_of(found.anomaly), count,
                                                    meaning_of(found.anomaly))));
    for (const AnomalyWitness& witness : found.witnesses) {
      fmt::print("{}", witness_table(history, witness));
    }
  }
}

/// Events, or the operations of a run.
TransactionHistory transactions_in(const std::string& text, CheckRequest& options) {
  if (!is_event_text(text)) {
    const History history = parse_history(options.history, text, {}, options.notes);
    return transactions_of(history, chosen_workloads(history, options)).history;
  }
  try {
    return read_transactions(text, &options.notes);
  } catch (const HistoryFormatError& error) {
    refuse(options.history, error.what());
  }
}

}  // namespace

int check_transactions(const std::string& text, CheckRequest& options) {
  const IsolationLevel level = isolation_level(options);
  if (options.initial != "nil") {
    refuse("--initial " + options.initial,
           "transactions start from an empty database (remove it, or use --model multi-register)");
  }
  const TransactionHistory history = transactions_in(text, options);
  IsolationOptions settings;
  settings.order_effort = options.bound > 0 ? options.bound : default_order_effort;
  const IsolationResult result = check_isolation(history, settings);
  if (!result.refused.empty()) {
    std::vector<Problem> problems;
    for (const std::string& what : result.refused) {
      const char* remedy =
          what.ends_with(repeated_write_tag) ? " (--model multi-register allows repeats)" : "";
      problems.push_back(Problem{options.history, 0, 0, "", what + remedy});
    }
    throw BadInput(std::move(problems));
  }
  if (result.transactions == 0) refuse_empty(options, "committed transaction of a client");
  const Verdict verdict = result[level].verdict;
  return show(isolation_json(history, options, result, verdict), verdict, options,
              [&] { print_isolation(history, options, result, verdict); });
}

}  // namespace faultline::checking
