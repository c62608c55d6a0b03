#include "tools/faultline/commands/check/object_check.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/check/consistency/hierarchy.hpp"
#include "sim/check/consistency/linearizable.hpp"
#include "sim/check/consistency/wording.hpp"
#include "sim/check/history/jsonl.hpp"
#include "sim/core/lists.hpp"
#include "sim/experiment/refuse.hpp"

#include "tools/faultline/commands/check/history_file.hpp"
#include "tools/faultline/commands/check/messaging_check.hpp"
#include "tools/faultline/commands/check/model_choice.hpp"
#include "tools/faultline/screens/witness_table.hpp"
#include "tools/faultline/terminal/layout.hpp"

namespace faultline::checking {
namespace {

const HistoryCheck& level(const JudgeOptions& options) {
  const HistoryCheck* check = find_history_check(options.level);
  if (check == nullptr) {
    refuse(
        "--level " + options.level,
        fmt::format("unknown level ({}, {})",
                    fmt::join(collect(history_checks(), &HistoryCheck::name), ", "), all_levels));
  }
  return *check;
}

void require_known_operations(const History& history, const ObjectKind& kind,
                              const std::string& path) {
  for (std::size_t id = 0; id < history.operations.size(); ++id) {
    const OperationKind found = history.operations[id].kind;
    if (!accesses_one_object(found)) continue;
    if (std::ranges::contains(kind.operations, found)) continue;
    const auto names = collect(kind.operations, [](OperationKind each) { return name_of(each); });
    std::string known = fmt::format("{}", fmt::join(names, ", "));
    const std::vector<std::string> fitting = object_models_for(history);
    if (!fitting.empty()) known += fmt::format("; use --model {}", fmt::join(fitting, " or "));
    refuse(path, fmt::format("operation {} is \"{}\", which the model {} does not support ({})", id,
                             name_of(found), kind.name, known));
  }
}

/// Refuses options that cannot be checked on this history, before anything is written.
void require_sense(const History& history, const JudgeOptions& options) {
  const ObjectKind& kind = object_kind(options);
  if (options.level != all_levels) level(options);
  if (options.initial != "nil" && kind.begins_empty) {
    refuse("--initial " + options.initial, "objects of this model start empty (remove it)");
  }
  if (contents_of(kind) == Contents::registers && !history.counts_events) {
    refuse("--model " + options.model, "is for Knossos's histories (use --model txn)");
  }
  if (kind.name == "kv" && !history.counts_events) {
    refuse("--model kv",
           "checks strings, but faultline's own histories hold numbers (use --model register)");
  }
  require_known_operations(history, kind, options.history);
}

/// Operations that failed or timed out fit every guarantee.
void require_an_answer(const History& history, const CheckRequest& request) {
  const std::vector<std::uint16_t> chosen = chosen_workloads(history, request);
  for (const Operation& each : history.operations) {
    if (!accesses_one_object(each.kind) || (each.outcome != Outcome::ok && !mismatched(each)))
      continue;
    if (chosen.empty() || std::ranges::contains(chosen, each.workload)) return;
  }
  refuse_empty(request, "successful operation of a client");
}

CheckOptions settings_for(const History& history, const JudgeOptions& options) {
  CheckOptions settings;
  settings.workloads = chosen_workloads(history, options);
  if (options.bound > 0) settings.bound = settings.effort = options.bound;
  return settings;
}

CheckResult judge(const History& history, const JudgeOptions& options) {
  const ObjectKind& kind = object_kind(options);
  const CheckOptions settings = settings_for(history, options);
  const HistoryCheck& check = level(options);
  if (check.name == "linearizable") return check_object(history, kind, settings);
  if (kind.name != "register") {
    refuse("--level " + options.level,
           "applies to registers only (use --model register, or --level linearizable)");
  }
  return check.run(history, settings);
}

// ---- saying it --------------------------------------------------------------------------------

Json verdict_json(const History& history, const JudgeOptions& options, const CheckResult& result) {
  Json witnesses = Json::array();
  for (const Witness& witness : result.witnesses) {
    Json operations = Json::array();
    for (const OperationId id : witness.operations) {
      const Operation& each = history.operations[id];
      operations.push_back({{"id", id},
                            {"session", each.session},
                            {"what", deed_in_words(history, each)},
                            {"outcome", std::string(name_of(each.outcome))},
                            {"invoked", each.invoked.time_since_epoch().count()},
                            {"completed", each.completed == never
                                              ? Json(nullptr)
                                              : Json(each.completed.time_since_epoch().count())}});
    }
    witnesses.push_back({{"explanation", witness.explanation},
                         {"key", key_in_words(history, witness.key)},
                         {"operations", operations},
                         {"culprit", witness.culprit ? Json(*witness.culprit) : Json(nullptr)}});
  }
  return {{"history", options.history}, {"model", options.model},
          {"level", options.level},     {"verdict", std::string(name_of(result.verdict))},
          {"checked", result.checked},  {"violations", result.violations},
          {"reason", result.reason},    {"counts_events", history.counts_events},
          {"witness", witnesses}};
}

void print(const History& history, const CheckRequest& options, const CheckResult& result) {
  constexpr std::size_t max_witnesses = 3;
  print_verdict_line(options.level, result.verdict);
  const HistoryCheck& check = level(options);
  fmt::print("  {} operations judged, {} {}\n", result.checked, result.violations,
             result.violations == 1 ? "violation" : "violations");
  print_notes(options);
  if (check.checked != "operation") fmt::print("  This level counts {}s.\n", check.checked);
  if (result.violations > 0) fmt::print("{}", layout::wrap("  ", std::string(check.violation), 2));
  if (!result.reason.empty()) fmt::print("{}", layout::wrap("  ", result.reason, 2));
  std::vector<std::size_t> lines;
  if (history.counts_events && !result.witnesses.empty()) lines = lines_of_events(options.text);
  for (std::size_t i = 0; i < std::min(result.witnesses.size(), max_witnesses); ++i) {
    fmt::print("{}{}", layout::heading(fmt::format("Violation {}", i + 1)),
               witness_table(history, result.witnesses[i], lines));
  }
  if (result.witnesses.size() > max_witnesses) {
    fmt::print("\n--json shows {} more.\n", result.witnesses.size() - max_witnesses);
  }
}

CheckResult judge_or_refuse(const History& history, const JudgeOptions& options) {
  try {
    return judge(history, options);
  } catch (const HistoryFormatError& error) {
    refuse(options.history, error.what());
  }
}

int check_one_level(const History& history, const CheckRequest& options) {
  const CheckResult result = judge_or_refuse(history, options);
  if (result.verdict == Verdict::valid && result.checked == 0) {
    refuse_empty(options, fmt::format("operation that {} applies to", options.level));
  }
  return show(verdict_json(history, options, result), result.verdict, options,
              [&] { print(history, options, result); });
}

// ---- all guarantees to readers and writers of registers ---------------------------------------

int check_all_levels(const History& history, const CheckRequest& options) {
  const Hierarchy hierarchy = judge_hierarchy(history, settings_for(history, options));
  Verdict worst = Verdict::valid;
  Json levels = Json::array();
  for (const ConsistencyVerdict& each : hierarchy.levels) {
    const Verdict verdict = each.result.verdict;
    if (verdict == Verdict::invalid || worst == Verdict::valid) worst = verdict;
    JudgeOptions one = options;
    one.level = std::string(each.result.check);
    levels.push_back(verdict_json(history, one, each.result));
  }
  const Json json = {{"history", options.history},
                     {"model", options.model},
                     {"level", options.level},
                     {"verdict", std::string(name_of(worst))},
                     {"levels", levels}};
  return show(json, worst, options, [&] {
    auto table = terminal::Table::of_words({"consistency model", "verdict", "reason"});
    for (const auto& each : hierarchy.levels) {
      const CheckResult& result = each.result;
      table.add(
          {std::string(result.check), verdict_word(result.verdict),
           each.because.empty() ? result.reason : fmt::format("follows from {}", each.because)},
          tone_of(result.verdict));
    }
    fmt::print("{}", table.text());
    const std::vector<std::string_view> strongest = hierarchy.strongest();
    print_strongest({strongest.begin(), strongest.end()});
    print_notes(options);
  });
}

}  // namespace

std::vector<std::string> checked_object_names() {
  auto names = collect<std::string>(object_kinds(), &ObjectKind::name);
  names.emplace_back(transactions);
  names.insert(names.end(), messaging_models.begin(), messaging_models.end());
  return names;
}

const ObjectKind& object_kind(const JudgeOptions& options) {
  const ObjectKind* kind = find_object_kind(options.model);
  if (kind == nullptr) {
    refuse("--model " + options.model,
           fmt::format("unknown model ({})", fmt::join(checked_object_names(), ", ")));
  }
  return *kind;
}

int check_objects(const History& history, CheckRequest& options) {
  // Only registers have other levels.
  if (options.level.empty() || (options.level == all_levels && options.model != "register")) {
    options.level = "linearizable";
  }
  require_sense(history, options);
  require_an_answer(history, options);
  return options.level == all_levels ? check_all_levels(history, options)
                                     : check_one_level(history, options);
}

}  // namespace faultline::checking
