#include "tools/faultline/commands/check/history_file.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/check/history/event_source.hpp"
#include "sim/check/history/jsonl.hpp"
#include "sim/core/encoding.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/to_size.hpp"
#include "sim/experiment/refuse.hpp"

namespace faultline {
namespace {

using CountsByName = std::map<std::string, std::size_t>;

void require_one_initial_value(const std::string& initial, bool events) {
  if (initial == "nil") return;
  if (!events) {
    refuse("--initial " + initial, "objects in faultline's own histories start empty (remove it)");
  }
  try {
    read_events("", {initial});
  } catch (const HistoryFormatError&) {
    refuse("--initial " + initial, "must be one value in EDN, such as 0 or '\"\"'");
  }
}

std::size_t total_count(const CountsByName& counts) {
  std::size_t total = 0;
  for (const auto& [name, count] : counts) total += count;
  return total;
}

std::string first_names(const CountsByName& counts, std::string_view prefix) {
  constexpr std::size_t max_names = 5;
  std::vector<std::string> names;
  for (const auto& [name, count] : counts) {
    if (names.size() == max_names) return fmt::format("{}, ...", fmt::join(names, ", "));
    names.push_back(fmt::format("{}{}", prefix, name));
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

std::string read_history_text(const std::string& path) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) {
    refuse(path, "is a folder (name a file, such as its history.jsonl or history.edn)");
  }
  std::ifstream in(path, std::ios::binary);
  if (const std::filesystem::path file(path);
      file.filename() == "history.jsonl" && !std::filesystem::exists(file, error) &&
      std::filesystem::exists(file.parent_path() / "result.json", error)) {
    refuse(path, "is not part of this result (run the scenario again without --no-history)");
  }
  if (!in) refuse(path, "cannot be read (does it exist?)");
  std::string text;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (!error) text.reserve(to_size(size));
  // Not through a string stream, which takes a failed allocation for the end of its input.
  std::array<char, 1U << 16U> block{};
  while (in.read(block.data(), block.size()) || in.gcount() > 0) {
    text.append(block.data(), static_cast<std::size_t>(in.gcount()));
  }
  if (in.bad()) refuse(path, "cannot be read to its end");
  if (text.starts_with("\x1f\x8b")) refuse(path, "is compressed (unpack it with gunzip)");
  if (text.starts_with("JEPSEN")) refuse(path, "is Jepsen's binary store (use its history.edn)");
  if (const auto problem = decode_text(text)) refuse(path, *problem);
  if (!text.contains('\n')) std::replace(text.begin(), text.end(), '\r', '\n');
  return text;
}

History parse_history(const std::string& path, const std::string& text, const EventOptions& options,
                      ReadingNotes& notes) {
  const bool events = is_event_text(text);
  require_one_initial_value(options.initial, events);
  try {
    if (events) return read_events(text, options, &notes);
    std::istringstream lines(text);
    lines.exceptions(std::ios::badbit);  // passes std::bad_alloc on
    return read_history(lines);
  } catch (const HistoryFormatError& error) {
    refuse(path, error.what());
  }
}

std::vector<std::size_t> lines_of_events(std::string_view text) {
  std::vector<std::size_t> lines;
  const auto source = make_event_source(text);
  for (Event event; source->next(event);) lines.push_back(event.line);
  return lines;
}

std::string unknown_functions_in_words(const ReadingNotes& notes) {
  return first_names(notes.unknown_functions, ":");
}

std::string ignored_in_words(const ReadingNotes& notes) {
  std::vector<std::string> parts;
  const auto add = [&](std::size_t count, std::string_view noun, const std::string& rest) {
    if (count > 0) parts.push_back(with_count(count, noun) + " " + rest);
  };
  add(total_count(notes.other_processes), "event",
      fmt::format("of non-client processes ({})", first_names(notes.other_processes, "")));
  add(total_count(notes.unknown_functions), "event",
      fmt::format("with an :f that the model does not know ({})",
                  unknown_functions_in_words(notes)));
  add(notes.other_lines, "line", "without an event");
  add(notes.nil_reads, "read", "of nil (with --initial, nil means no result, as in Knossos)");
  return fmt::format("{}", fmt::join(parts, ", "));
}

Json ignored_json(const ReadingNotes& notes) {
  return {{"non_client_events", total_count(notes.other_processes)},
          {"unknown_events", total_count(notes.unknown_functions)},
          {"lines", notes.other_lines},
          {"nil_reads", notes.nil_reads}};
}

int history_within_memory(const std::string& path, const std::function<int()>& command) {
  try {
    return command();
  } catch (const std::bad_alloc&) {
    refuse(path,
           "needs more memory than there is (split the history by key, or lower --max-states)");
  }
}

void add_initial_option(CLI::App& command, std::string& initial) {
  command.add_option("--initial", initial, "the initial value of each object, in EDN")
      ->type_name("VALUE")
      ->capture_default_str();
}

}  // namespace faultline
