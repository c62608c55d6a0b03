#include "tools/faultline/commands/check/check.hpp"

#include <algorithm>
#include <optional>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/check/isolation/isolation.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"

#include "tools/faultline/commands/check/history_file.hpp"
#include "tools/faultline/commands/check/messaging_check.hpp"
#include "tools/faultline/commands/check/model_choice.hpp"
#include "tools/faultline/commands/check/object_check.hpp"
#include "tools/faultline/commands/check/transaction_check.hpp"
#include "tools/faultline/commands/check/verdict.hpp"
#include "tools/faultline/terminal/browser.hpp"

namespace faultline {
namespace checking {
namespace {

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

int check_file(const JudgeOptions& options) {
  if (!options.out.empty()) {
    check_outputs(options.out, {{"verdict.json"}, {}, "witness"}, {options.history});
  }
  return history_within_memory(options.history, [&] { return check_history({options}); });
}

std::vector<std::string> checked_level_names() {
  std::vector<std::string> names{std::string(all_levels)};
  for (const HistoryCheck& check : history_checks()) names.emplace_back(check.name);
  for (std::size_t i = 0; i < isolation_level_count; ++i) {
    names.emplace_back(name_of(static_cast<IsolationLevel>(i)));
  }
  return names;
}

}  // namespace
}  // namespace checking

void add_check_options(CLI::App& command, JudgeOptions& options) {
  command.add_option("HISTORY", options.history, "a history.jsonl, an EDN file or a Jepsen log")
      ->required();
  const std::vector<std::string> models = checking::checked_object_names();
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
                checking::checked_level_names());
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

int check_command(JudgeOptions options) {
  if (!options.open) return checking::check_file(options);
  int status = exit_ok;
  return run_and_open(
      options.out, [&] { return status = checking::check_file(options); },
      [&] {
        if (status == exit_unmet) return std::vector{options.out + "/witness.svg"};
        fmt::print(stderr, "nothing to open: no violation was found\n");
        return std::vector<std::string>();
      });
}

}  // namespace faultline
