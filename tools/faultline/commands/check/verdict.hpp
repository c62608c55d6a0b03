// What all models of `faultline check` share: the request, and how a verdict is shown.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/consistency/catalog.hpp"
#include "sim/check/history/events.hpp"
#include "sim/scenario/json/json.hpp"

#include "tools/faultline/commands/check/check.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline::checking {

/// The options of one check, and what reading its history has shown.
struct CheckRequest : JudgeOptions {
  ReadingNotes notes{};
  std::string_view text{};  ///< This is the content of the history's file.
  bool model_was_chosen = false;
};

inline constexpr std::string_view transactions = "txn";
inline constexpr std::string_view all_levels = "all";

std::vector<std::uint16_t> chosen_workloads(const History& history, const JudgeOptions& options);
[[noreturn]] void refuse_empty(const CheckRequest& request, const std::string& missing);

/// Jepsen's words, which scripts look for.
std::string verdict_word(Verdict verdict);
terminal::Tone tone_of(Verdict verdict);
void print_verdict_line(const std::string& level, Verdict verdict);
/// The sentence that ends a list of levels.
void print_strongest(const std::vector<std::string>& levels);
void print_notes(const CheckRequest& request);

/// Prints a verdict, and writes and draws it if there is a folder for it. The exit status that it
/// deserves.
int show(Json json, Verdict verdict, const CheckRequest& options,
         const std::function<void()>& print);

}  // namespace faultline::checking
