// Has tools/course print a lesson's table, and search the lessons.
#pragma once

#include <optional>

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

/// Whether `command` has --lesson, or runs a lesson by its name with options that a table can take.
bool asks_for_lesson(const CLI::App& command, const RunOptions& options);

/// `command` is `run` or `compare`, parsed. Returns the exit status, or throws BadInput.
int lesson_command(const CLI::App& command, const RunOptions& options);

/// Draws a lesson's chart for `plot`. `sections` has the values of --lesson, and print.mjs
/// describes `figure`.
int draw_lesson(const RunOptions& options, const std::vector<std::string>& sections,
                const Json& figure);

/// `faultline lessons`, which writes flashcards if `cards` names a file. Returns the exit status,
/// or throws BadInput.
int lessons_command(const std::vector<std::string>& words, const std::string& cards);

/// Runs the lesson that answers a question, which may follow `run`. It returns nothing if the
/// program's `words` are no question, and otherwise the exit status.
std::optional<int> answer_question(std::vector<std::string> words);

/// Lists on standard error the lessons that match the unknown names among `words`, or else an
/// unknown configuration.
void suggest_lessons(std::vector<std::string> words);

}  // namespace faultline
