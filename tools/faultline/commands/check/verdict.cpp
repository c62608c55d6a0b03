#include "tools/faultline/commands/check/verdict.hpp"

#include <algorithm>
#include <filesystem>
#include <iostream>

#include <fmt/format.h>

#include "sim/core/plain_text.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/run/wording.hpp"

#include "tools/faultline/commands/check/history_file.hpp"
#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/terminal/layout.hpp"

namespace faultline::checking {
namespace {

int status_of(Verdict verdict) {
  if (verdict == Verdict::unknown) return exit_undecided;
  return verdict == Verdict::valid ? exit_ok : exit_unmet;
}

}  // namespace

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

[[noreturn]] void refuse_empty(const CheckRequest& request, const std::string& missing) {
  std::string ignored = ignored_in_words(request.notes);
  if (request.notes.other_lines > 0)
    ignored += " (a file in EDN or JSON must start with its events)";
  if (request.notes.unknown_functions.contains("send")) ignored += " (use --model kafka)";
  refuse(request.history, fmt::format("has no {}, so there is nothing to check{}", missing,
                                      ignored.empty() ? "" : "; ignored: " + ignored));
}

std::string verdict_word(Verdict verdict) { return std::string(name_of(verdict)); }

terminal::Tone tone_of(Verdict verdict) {
  if (verdict == Verdict::unknown) return terminal::Tone::strong;
  return verdict == Verdict::valid ? terminal::Tone::good : terminal::Tone::bad;
}

void print_verdict_line(const std::string& level, Verdict verdict) {
  fmt::print("{}: {}\n", level, terminal::tinted(verdict_word(verdict), tone_of(verdict)));
}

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
    fmt::print("  values are [key value] tuples of {}\n",
               with_count(notes.independent_keys, "independent key"));
  }
  const std::string ignored = ignored_in_words(notes);
  if (!ignored.empty()) fmt::print("{}", layout::wrap("  ignored: ", ignored, 4));
}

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
  options.json ? print_json(json) : print();
  std::cout.flush();
  if (options.out.empty()) return status_of(verdict);
  Manifest(options.out).write("verdict.json", json_content(json));
  const bool drawn = draw_verdict(options.out, console());
  if (!options.json) {
    const std::string picture = options.out + "/witness.svg";
    const bool drawn_one = drawn && std::filesystem::exists(picture);
    fmt::print("\n{} {}\n", drawn_one ? "counterexample" : "verdict",
               drawn_one ? picture : options.out + "/verdict.json");
  }
  return status_of(verdict);
}

}  // namespace faultline::checking
