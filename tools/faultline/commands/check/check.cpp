#include "tools/faultline/commands/check/check.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <iostream>
#include <new>
#include <optional>
#include <sstream>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/check/consistency/catalog.hpp"
#include "sim/check/consistency/hierarchy.hpp"
#include "sim/check/consistency/linearizable.hpp"
#include "sim/check/consistency/wording.hpp"
#include "sim/check/history/events.hpp"
#include "sim/check/history/export.hpp"
#include "sim/check/history/jsonl.hpp"
#include "sim/check/history/transaction.hpp"
#include "sim/check/isolation/isolation.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/summary/wording.hpp"

#include "tools/faultline/commands/check/history_file.hpp"
#include "tools/faultline/commands/check/messaging_check.hpp"
#include "tools/faultline/commands/check/model_choice.hpp"
#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/summaries/witness_table.hpp"
#include "tools/faultline/terminal/browser.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

/// The options of one check, and what reading its history has shown.
struct CheckRequest : JudgeOptions {
  ReadingNotes notes{};
  std::string_view text{};  ///< of the history
  bool model_was_chosen = false;
};

template <class Named>
std::string names_of(std::span<const Named> all) {
  std::string names;
  for (const Named& each : all) names += fmt::format("{}{}", names.empty() ? "" : ", ", each.name);
  return names;
}

constexpr std::string_view transactions = "txn";
constexpr std::string_view all_levels = "all";

std::vector<std::string> checked_object_names() {
  std::vector<std::string> names;
  for (const ObjectKind& kind : object_kinds()) names.emplace_back(kind.name);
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

const HistoryCheck& level(const JudgeOptions& options) {
  const HistoryCheck* check = find_history_check(options.level);
  if (check == nullptr) {
    refuse("--level " + options.level,
           fmt::format("unknown level ({}, {})", names_of(history_checks()), all_levels));
  }
  return *check;
}

std::vector<std::uint16_t> chosen_workloads(const History& history, const JudgeOptions& options) {
  std::vector<std::uint16_t> chosen;
  for (const std::string& name : options.workloads) {
    const auto place = std::find(history.workloads.begin(), history.workloads.end(), name);
    if (place == history.workloads.end()) {
      refuse("--workload " + name, "the history has no such workload");
    }
    chosen.push_back(static_cast<std::uint16_t>(place - history.workloads.begin()));
  }
  return chosen;
}

void require_known_operations(const History& history, const ObjectKind& kind,
                              const std::string& path) {
  for (std::size_t id = 0; id < history.operations.size(); ++id) {
    const OperationKind found = history.operations[id].kind;
    if (!accesses_one_object(found)) continue;
    if (std::find(kind.operations.begin(), kind.operations.end(), found) != kind.operations.end()) {
      continue;
    }
    std::string known;
    for (const OperationKind each : kind.operations) {
      known += fmt::format("{}{}", known.empty() ? "" : ", ", name_of(each));
    }
    const std::vector<std::string> fitting = object_models_for(history);
    if (!fitting.empty()) known += fmt::format("; use --model {}", fmt::join(fitting, " or "));
    refuse(path, fmt::format("operation {} is \"{}\", which the model {} does not support ({})", id,
                             name_of(found), kind.name, known));
  }
}

/// Refuses, before anything is written, what the options and the history cannot be judged by.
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

[[noreturn]] void refuse_empty(const CheckRequest& request, const std::string& missing) {
  std::string ignored = ignored_in_words(request.notes);
  if (request.notes.other_lines > 0)
    ignored += " (a file in EDN or JSON must start with its events)";
  if (request.notes.unknown_functions.contains("send")) ignored += " (use --model kafka)";
  refuse(request.history, fmt::format("has no {}, so there is nothing to check{}", missing,
                                      ignored.empty() ? "" : "; ignored: " + ignored));
}

/// Operations that failed or timed out fit every guarantee.
void require_an_answer(const History& history, const CheckRequest& request) {
  const std::vector<std::uint16_t> chosen = chosen_workloads(history, request);
  for (const Operation& each : history.operations) {
    if (!accesses_one_object(each.kind) || (each.outcome != Outcome::ok && !mismatched(each)))
      continue;
    if (chosen.empty() || std::count(chosen.begin(), chosen.end(), each.workload) > 0) return;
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

/// Jepsen's words, which scripts look for.
std::string verdict_word(Verdict verdict) { return std::string(name_of(verdict)); }

terminal::Tone tone_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::valid:
      return terminal::Tone::good;
    case Verdict::invalid:
      return terminal::Tone::bad;
    case Verdict::unknown:
      break;
  }
  return terminal::Tone::strong;
}

void print_verdict_line(const std::string& level, Verdict verdict) {
  fmt::print("{}: {}\n", level, terminal::tinted(verdict_word(verdict), tone_of(verdict)));
}

/// The sentence that ends a list of levels.
void print_strongest(const std::vector<std::string>& levels) {
  const bool several = levels.size() > 1;
  const std::string text =
      levels.empty() ? "No level was found to hold."
                     : fmt::format("The strongest {} {}.",
                                   several ? "levels found to hold are" : "level found to hold is",
                                   wording::listed(levels));
  fmt::print("{}", layout::wrap("  ", text, 2));
}

void print_notes(const CheckRequest& request) {
  const ReadingNotes& notes = request.notes;
  if (request.model_was_chosen) {
    fmt::print("  chose --model {} from the history's operations\n", request.model);
  }
  if (notes.independent_keys > 0) {
    fmt::print("  values are [key value] tuples of {} independent key{}\n", notes.independent_keys,
               notes.independent_keys == 1 ? "" : "s");
  }
  const std::string ignored = ignored_in_words(notes);
  if (!ignored.empty()) fmt::print("{}", layout::wrap("  ignored: ", ignored, 4));
}

terminal::Table verdict_table(const char* first_title) {
  terminal::Table table;
  for (const char* title : {first_title, "verdict", "reason"}) {
    table.add_column(title, terminal::Table::Align::left);
  }
  return table;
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

int status_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::valid:
      return exit_ok;
    case Verdict::invalid:
      return exit_unmet;
    case Verdict::unknown:
      break;
  }
  return exit_undecided;
}

/// Prints a verdict, and writes and draws it if there is a folder for it. The exit status that it
/// deserves.
int show(Json json, Verdict verdict, const CheckRequest& options,
         const std::function<void()>& print) {
  if (verdict == Verdict::invalid && !options.notes.unknown_functions.empty()) {
    const std::string level = options.level == options.model ? "valid" : options.level;
    refuse(options.history,
           fmt::format("line {}: the model {} does not know {}, and the other operations alone are "
                       "not {} (choose another --model, or remove these events if they change "
                       "nothing)",
                       options.notes.first_unknown_line, options.model,
                       unknown_functions_in_words(options.notes),
                       level == all_levels ? "linearizable" : level));
  }
  if (!ignored_in_words(options.notes).empty()) json["ignored"] = ignored_json(options.notes);
  if (!options.out.empty()) prepare_folder(options.out);
  if (options.json) {
    std::cout << json.dump(1, ' ', false, Json::error_handler_t::replace) << "\n";
  } else {
    print();
  }
  std::cout.flush();
  if (options.out.empty()) return status_of(verdict);
  write_json(Manifest(options.out).claim("verdict.json"), json);
  const bool drawn = draw_verdict(options.out, console());
  if (!options.json) {
    const std::string picture = options.out + "/witness.svg";
    const bool drawn_one = drawn && std::filesystem::exists(picture);
    fmt::print("\n{} {}\n", drawn_one ? "counterexample" : "verdict",
               drawn_one ? picture : options.out + "/verdict.json");
  }
  return status_of(verdict);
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

// ---- all promises to readers and writers of registers -----------------------------------------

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
    terminal::Table table = verdict_table("consistency model");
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

// ---- transactions -----------------------------------------------------------------------------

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
    if (std::ranges::count(implied, level) == 0) {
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
  terminal::Table table = verdict_table("isolation level");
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

int check_messaging(const std::string& text, CheckRequest& options) {
  const histories::Judgement judgement = judge_messaging(text, options);
  options.level = options.model;
  options.notes = judgement.notes;
  if (judgement.vacuous()) refuse_empty(options, "acknowledged or delivered message");
  return show(messaging_json(judgement, options), judgement.verdict, options, [&] {
    print_verdict_line(options.level, judgement.verdict);
    fmt::print("{}", messaging_counts(judgement));
    print_notes(options);
    fmt::print("{}", messaging_anomalies(judgement));
  });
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

/// The history, if it has only reads and writes. This usual case needs no pass to choose a model.
std::optional<History> register_history(const std::string& text, CheckRequest& options) {
  ReadingNotes notes;
  try {
    History history = parse_history(options.history, text, {options.initial}, notes);
    const std::vector<std::string> models = object_models_for(history);
    if (!notes.unknown_functions.empty() || std::ranges::count(models, "register") == 0) {
      return std::nullopt;
    }
    options.notes = std::move(notes);
    return history;
  } catch (const BadInput&) {
    return std::nullopt;  // the reader of the chosen model decides
  }
}

int check_history(CheckRequest options) {
  const std::string text = read_history_text(options.history);
  if (text.find_first_not_of(" \t\r\n") == std::string::npos) {
    refuse(options.history, "is empty (a history needs at least one operation)");
  }
  options.text = text;
  if (options.model.empty()) {
    options.model = "register";
    if (const auto history = register_history(text, options))
      return check_objects(*history, options);
    options.model = choose_model(options.history, text);
    options.model_was_chosen = options.model != "register";
  }
  if (std::ranges::count(messaging_models, options.model) > 0)
    return check_messaging(text, options);
  if (options.model == transactions) {
    if (options.level.empty()) options.level = "serializable";
    return check_transactions(text, options);
  }
  const History history = parse_history(
      options.history, text, {options.initial, contents_of(object_kind(options))}, options.notes);
  return check_objects(history, options);
}

int history_within_memory(const std::string& path, const std::function<int()>& command) {
  try {
    return command();
  } catch (const std::bad_alloc&) {
    refuse(path,
           "needs more memory than there is (split the history by key, or lower --max-states)");
  }
}

int check_file(const JudgeOptions& options) {
  if (!options.out.empty()) {
    check_outputs(options.out, {{"verdict.json"}, {}, "witness"}, {options.history});
  }
  return history_within_memory(options.history, [&] { return check_history({options}); });
}

/// An export looks like a history of Jepsen's, so the manifest of its folder lists its digest.
void write_export(const std::string& path, const std::string& history,
                  const std::function<void(std::ostream&)>& write) {
  check_output_file(path, {history}, [&](const std::filesystem::path& file) {
    const std::string digest = digest_of_file(file);
    if (Manifest(file.parent_path()).group_of(file.filename()) == digest) return true;
    std::ostringstream text;
    write(text);
    return digest_of(text.str()) == digest;
  });
  write_file(path, write);
  const std::filesystem::path file = regular_file_at(path);
  if (file.empty()) return;
  try {
    Manifest(file.parent_path()).add(file.filename(), digest_of_file(file));
  } catch (const CannotWrite& error) {
    console().warn(fmt::format("{}; another export will not replace {}", error.what(), path));
  }
}

int export_history(const ExportOptions& options) {
  ReadingNotes notes;
  const History history =
      parse_history(options.history, read_history_text(options.history), {options.initial}, notes);
  const std::string ignored = ignored_in_words(notes);
  if (!ignored.empty()) fmt::print(stderr, "{}: ignored: {}\n", options.history, ignored);
  const auto write = [&](std::ostream& out) {
    try {
      options.notation == "edn" ? write_edn(history, out) : write_porcupine(history, out);
    } catch (const HistoryFormatError& error) {
      refuse(options.history, error.what());
    }
  };
  if (options.out.empty()) {
    write(std::cout);
  } else {
    write_export(options.out, options.history, write);
  }
  return exit_ok;
}

std::vector<std::string> checked_level_names() {
  std::vector<std::string> names{std::string(all_levels)};
  for (const HistoryCheck& check : history_checks()) names.emplace_back(check.name);
  for (std::size_t i = 0; i < isolation_level_count; ++i) {
    names.emplace_back(name_of(static_cast<IsolationLevel>(i)));
  }
  return names;
}

void add_initial_option(CLI::App& command, std::string& initial) {
  command.add_option("--initial", initial, "the initial value of each object, in EDN")
      ->type_name("VALUE")
      ->capture_default_str();
}

}  // namespace

void add_check_options(CLI::App& command, JudgeOptions& options) {
  command.add_option("HISTORY", options.history, "a history.jsonl, an EDN file or a Jepsen log")
      ->required();
  const std::vector<std::string> models = checked_object_names();
  complete_with(
      command
          .add_option(
              "--model", options.model,
              fmt::format("the type of object, by default the one that fits the operations: {}",
                          fmt::join(models, ", ")))
          ->type_name("TYPE"),
      models);
  add_initial_option(command, options.initial);
  complete_with(command
                    .add_option("--level", options.level,
                                "the consistency model: linearizable (default), sequential, "
                                "causal, ... or all; with --model txn the isolation level: "
                                "serializable (default), snapshot-isolation, ... or all")
                    ->type_name("LEVEL"),
                checked_level_names());
  command.add_option("--workload", options.workloads, "check only this workload (repeatable)")
      ->type_name("NAME")
      ->allow_extra_args(false);
  command.add_option("--max-states,--bound", options.bound,
                     "give up on an object after searching this many states");
  command.add_option("--out", options.out, "write verdict.json and witness.svg into this folder")
      ->type_name("DIR");
  command.add_flag("--open", options.open, "open the picture of a violation in a browser");
  command.add_flag("--json", options.json, "print verdict.json instead of text");
  command.footer(
      "exit status: 0 the guarantee holds, 1 violated, 2 bad input, 4 unknown\n"
      "--model kafka and total-queue look for lost, duplicated and other anomalous messages.\n"
      "example: faultline check history.edn --model cas-register --initial 0");
}

void add_export_options(CLI::App& command, ExportOptions& options) {
  command.add_option("HISTORY", options.history, "a history.jsonl, an EDN file or a Jepsen log")
      ->required();
  complete_with(command.add_option("--format,--as", options.notation, "edn or porcupine")
                    ->type_name("FORMAT")
                    ->required(),
                {"edn", "porcupine"});
  add_initial_option(command, options.initial);
  command.add_option("--out", options.out, "write this file instead of standard output")
      ->type_name("FILE");
  command.footer("example: faultline export result/history.jsonl --format edn --out history.edn");
}

int check_command(JudgeOptions options) {
  if (!options.open) return check_file(options);
  int status = exit_ok;
  return run_and_open(
      options.out, [&] { return status = check_file(options); },
      [&] {
        if (status == exit_unmet) return std::vector{options.out + "/witness.svg"};
        fmt::print(stderr, "nothing to open: no violation was found\n");
        return std::vector<std::string>();
      });
}

int export_command(const ExportOptions& options) {
  if (options.notation != "edn" && options.notation != "porcupine") {
    refuse("--format " + options.notation, "unknown format (edn, porcupine)");
  }
  return history_within_memory(options.history, [&] { return export_history(options); });
}

}  // namespace faultline
