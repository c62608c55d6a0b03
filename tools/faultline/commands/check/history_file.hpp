// Reads the history that `check` or `export` is given, and says what was left out of it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/check/history/events.hpp"
#include "sim/scenario/json/json.hpp"

#include "tools/faultline/help/help.hpp"

namespace faultline {

/// The whole file in UTF-8, with line feeds. Throws BadInput, or std::bad_alloc: never a part of
/// it.
std::string read_history_text(const std::string& path);

/// In any format. Throws BadInput.
History parse_history(const std::string& path, const std::string& text, const EventOptions& options,
                      ReadingNotes& notes);

/// The exit status of `command`. Throws BadInput if it runs out of memory.
int history_within_memory(const std::string& path, const std::function<int()>& command);
void add_initial_option(CLI::App& command, std::string& initial);

/// The line of each event, the first event's first. Precondition: the text was read as events.
std::vector<std::size_t> lines_of_events(std::string_view text);

/// "2 events of process :nemesis, 5 log lines that are not events"; empty if nothing was ignored.
std::string ignored_in_words(const ReadingNotes& notes);
/// ":transfer, :compact".
std::string unknown_functions_in_words(const ReadingNotes& notes);
Json ignored_json(const ReadingNotes& notes);

}  // namespace faultline
