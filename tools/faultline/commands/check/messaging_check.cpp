#include "tools/faultline/commands/check/messaging_check.hpp"

#include <fmt/format.h>

#include "models/messaging/histories/kafka.hpp"
#include "models/messaging/histories/total_queue.hpp"
#include "sim/check/history/events.hpp"
#include "sim/check/history/jsonl.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/experiment/refuse.hpp"

#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

Outcome outcome_of_call(const histories::ClientCall& call) {
  if (call.outcome == EventType::info) return Outcome::unknown;
  return call.ok() ? Outcome::ok : Outcome::failed;
}

/// Has the keys of the other models' witnesses, so that it is drawn like them.
Json anomaly_case_json(std::string_view anomaly, const histories::AnomalyCase& found) {
  Json operations = Json::array();
  for (const histories::WitnessRow& row : found.rows) {
    const histories::ClientCall& call = row.call;
    operations.push_back({{"id", call.invoked},
                          {"session", call.process},
                          {"what", row.what},
                          {"outcome", std::string(name_of(outcome_of_call(call)))},
                          {"invoked", call.invoked},
                          {"completed", call.completed > 0 ? Json(call.completed) : Json(nullptr)},
                          {"line", call.line()}});
  }
  return {{"anomaly", std::string(anomaly)},
          {"explanation", found.explanation},
          {"key", found.key},
          {"operations", operations},
          {"culprit", found.rows.back().call.invoked}};
}

std::string anomaly_case_text(const histories::AnomalyCase& found) {
  auto table =
      terminal::Table::of_words({"line", "process", "operation", "outcome"}, {"line", "process"});
  for (const histories::WitnessRow& row : found.rows) {
    const char* failure = row.call.outcome == EventType::fail ? "failed" : "timed out";
    table.add({std::to_string(row.call.line()), std::to_string(row.call.process), row.what,
               row.call.ok() ? "succeeded" : failure},
              &row == &found.rows.back() ? terminal::Tone::bad : terminal::Tone::plain);
  }
  return table.text(2) + layout::wrap("  ", found.explanation, 2);
}

}  // namespace

histories::Judgement judge_messaging(const std::string& text, const JudgeOptions& options) {
  const auto refuse_if = [&](bool given, const char* option) {
    if (given)
      refuse(option, fmt::format("does not apply to --model {} (remove it)", options.model));
  };
  refuse_if(!options.level.empty(), "--level");
  refuse_if(options.initial != "nil", "--initial");
  refuse_if(!options.workloads.empty(), "--workload");
  refuse_if(options.bound > 0, "--max-states");
  if (!is_event_text(text)) {
    refuse(options.history,
           fmt::format("has no events, which --model {} needs (name a history.edn of Jepsen or "
                       "Maelstrom)",
                       options.model));
  }
  try {
    return options.model == "kafka" ? histories::check_kafka(text)
                                    : histories::check_total_queue(text);
  } catch (const HistoryFormatError& error) {
    refuse(options.history, error.what());
  }
}

Json messaging_json(const histories::Judgement& judgement, const JudgeOptions& options) {
  Json anomalies = Json::array();
  Json violations = Json::array();
  for (const histories::AnomalyCount& anomaly : judgement.anomalies) {
    const auto witnesses =
        collect(anomaly.witnesses, std::bind_front(anomaly_case_json, anomaly.name));
    if (!anomaly.tolerated) violations.push_back(witnesses.front());
    anomalies.push_back({{"anomaly", std::string(anomaly.name)},
                         {"count", anomaly.count},
                         {"tolerated", anomaly.tolerated},
                         {"witness", witnesses}});
  }
  const Json messages = {{"attempted", judgement.attempted},
                         {"acknowledged", judgement.acknowledged},
                         {"delivered", judgement.delivered}};
  return {{"history", options.history},
          {"model", options.model},
          {"level", options.level},
          {"verdict", std::string(name_of(judgement.verdict))},
          {"checked", judgement.operations},
          {"violations", judgement.violations},
          {"reason", judgement.reason},
          {"counts_events", true},
          {"messages", messages},
          {"anomalies", anomalies},
          {"witness", violations}};
}

std::string messaging_counts(const histories::Judgement& judgement) {
  return fmt::format("  {} judged, {}\n  messages: {} attempted, {} acknowledged, {} delivered\n",
                     with_count(judgement.operations, "operation"),
                     with_count(judgement.violations, "violation"), judgement.attempted,
                     judgement.acknowledged, judgement.delivered);
}

std::string messaging_anomalies(const histories::Judgement& judgement) {
  std::string text = judgement.reason.empty() ? "" : layout::wrap("  ", judgement.reason, 2);
  if (judgement.anomalies.empty()) return text;
  auto table = terminal::Table::of_words({"anomaly", "count", "verdict", "meaning"}, {"count"});
  std::string witnesses;
  for (const histories::AnomalyCount& anomaly : judgement.anomalies) {
    const std::string name(anomaly.name);
    table.add({name, std::to_string(anomaly.count), anomaly.tolerated ? "tolerated" : "invalid",
               std::string(anomaly.meaning)},
              anomaly.tolerated ? terminal::Tone::plain : terminal::Tone::bad);
    if (anomaly.tolerated) continue;
    witnesses += layout::heading(
        anomaly.count == 1 ? name : fmt::format("{}, 1 of {}", name, anomaly.count));
    witnesses += anomaly_case_text(anomaly.witnesses.front());
  }
  return text + "\n" + table.text(2) + witnesses;
}

}  // namespace faultline
