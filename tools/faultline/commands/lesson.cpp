#include "tools/faultline/commands/lesson.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <ranges>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/os/os.hpp"
#include "sim/scenario/presets/real_names.hpp"

#include "tools/faultline/commands/shipped.hpp"
#include "tools/faultline/commands/starters.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/what_if/names.hpp"

namespace faultline {
namespace {

/// The first option that a lesson's table cannot take, or null.
const CLI::Option* option_beyond_lesson(const CLI::App& command) {
  for (const CLI::Option* option : command.parse_order()) {
    if (!is_one_of(option->get_group(), {"Load", "Design"}) &&
        !is_one_of(option->get_single_name(),
                   {"SCENARIO", "lesson", "seed", "jobs", "out", "open", "no-report"}))
      return option;
  }
  return nullptr;
}

/// The command that runs a script of tools/course. Throws BadInput if it cannot run.
std::vector<std::string> course_script(const std::string& name, Json request) {
  const std::string script = installed_file("course/" + name);
  if (!std::filesystem::exists(script)) refuse(script, "is missing (reinstall faultline)");
  if (!os::can_execute("node"))
    refuse("lessons", "node was not found (install Node.js version 26 or later)");
  request["course"] = installed_file("scenarios");
  return {"node", script, request.dump(-1, ' ', false, Json::error_handler_t::replace)};
}

int become_script(const std::vector<std::string>& script) {
  become_command(script);
  return exit_internal;
}

/// `sections` has the values of --lesson.
Json request_for(const RunOptions& options, const std::vector<std::string>& sections) {
  Json request = {{"program", os::program_path()},
                  {"files", options.scenarios},
                  {"name", sections.empty() || sections.back() == "true" ? "" : sections.back()},
                  {"needsTable", !sections.empty()},
                  {"set", options.overrides},
                  {"jobs", options.jobs},
                  {"out", options.out}};
  if (options.seed) request["set"].push_back("/seed=" + std::to_string(*options.seed));
  return request;
}

bool is_question(const std::string& text) {
  std::error_code error;
  const std::string first = text.substr(0, text.find(' '));
  if (first == text || std::filesystem::exists(text, error)) return false;
  if (text.ends_with('?')) return true;
  // A design or a file may have spaces too, as in "load balancer + app" and "my design.json".
  const std::string head(trimmed(std::string_view(text).substr(0, text.find_first_of("+:"))));
  const std::size_t extension = std::filesystem::path(text).extension().string().size();
  const bool is_file = (extension > 1 && extension <= std::string_view(".jsonc").size()) ||
                       std::filesystem::exists(text + ".json", error);
  return !is_file && first.find_first_of(":+=/") == std::string::npos && !text.contains(" -") &&
         !what_if::find_part(head) && !find_other_store(head) && !word_meant(head, starter_names());
}

/// The presets that a question names in one or two words, each with its role in a chain.
Json products_in(std::string question) {
  std::ranges::replace_if(
      question, [](char c) { return std::strchr("?,.:;/()'", c); }, ' ');
  Json products = Json::object();
  const auto words = split_at(question, ' ') | std::ranges::to<std::vector<std::string>>();
  for (std::size_t i = 0; i < words.size(); ++i) {
    // These are plain words, as in "my SQL query".
    if (is_one_of(in_lower_case(words[i]), {"elastic", "orchestrator", "my"})) continue;
    const std::string pair = i + 1 < words.size() ? words[i] + "-" + words[i + 1] : words[i];
    const Preset* preset = preset_of_service({{"preset", pair}});
    if (preset == nullptr) preset = preset_of_service({{"preset", words[i]}});
    if (const auto part = what_if::find_part(preset != nullptr ? preset->name : ""))
      products[preset->name] = part->role;
  }
  return products;
}

}  // namespace

bool asks_for_lesson(const CLI::App& command, const RunOptions& options) {
  const auto is_its_name = [&](const std::string& word) {
    const std::string& file = options.scenarios.front();
    return word != file && !word.ends_with(".json") && locate_scenario(word) == file;
  };
  return command.count("--lesson") > 0 ||
         (command.get_name() == "run" && options.scenarios.size() == 1 &&
          option_beyond_lesson(command) == nullptr &&
          std::ranges::any_of(options.typed, is_its_name));
}

int lesson_command(const CLI::App& command, const RunOptions& options) {
  if (const CLI::Option* option = option_beyond_lesson(command))
    refuse("--lesson", "cannot be combined with " + option->get_name() + " (remove one of them)");
  for (const std::string& file : options.scenarios) {
    if (std::error_code error; !std::filesystem::is_regular_file(file, error))
      refuse(file, "is no scenario file (write FILE --lesson, or FILE --lesson=SECTION)");
  }
  if ((options.scenarios.size() > 1) != (command.get_name() == "compare"))
    refuse("--lesson", "wrong number of files (use run for one, and compare for several)");
  check_jobs(options.jobs);
  if (!options.out.empty()) check_outputs(options.out, {}, {});
  const std::vector<std::string>& sections = command.get_option("--lesson")->results();
  Json request = request_for(options, sections);
  request["draws"] = !options.no_report;
  const std::vector<std::string> script = course_script("print.mjs", request);
  const auto print = [&] { return become_script(script); };
  return options.open ? in_child(print, console()) : print();
}

int draw_lesson(const RunOptions& options, const std::vector<std::string>& sections,
                const Json& figure) {
  Json request = request_for(options, sections);
  request["figure"] = figure;
  const std::vector<std::string> script = course_script("print.mjs", request);
  return in_child([&] { return become_script(script); }, console());
}

int lessons_command(const std::vector<std::string>& words, const std::string& cards) {
  const auto script =
      course_script("list.mjs", {{"words", words}, {"isHint", false}, {"cards", cards}});
  if (cards.empty()) return become_script(script);
  check_output_file(cards, {});
  const int status = in_child([&] { return become_script(script); }, console());
  if (status == exit_ok) list_output(cards, console());
  return status;
}

std::optional<int> answer_question(std::vector<std::string> words) {
  if (words.size() > 1 && words[0] == "run") words.erase(words.begin());
  // Without quotes, a question is known by its first word.
  const bool is_bare =
      is_one_of(in_lower_case(words[0]), {"what", "why", "how", "when", "where", "which", "who",
                                          "can", "do", "does", "is", "are", "should", "will"});
  const auto options =
      is_bare ? std::ranges::find_if(words,
                                     [](const std::string& each) { return each.starts_with('-'); })
              : words.begin() + 1;
  const std::string question = fmt::format("{}", fmt::join(words.begin(), options, " "));
  if (!is_question(question)) return std::nullopt;
  return become_script(course_script("ask.mjs", {{"program", os::program_path()},
                                                 {"question", question},
                                                 {"products", products_in(question)},
                                                 {"options", std::vector(options, words.end())}}));
}

void suggest_lessons(std::vector<std::string> words) {
  std::erase_if(words, [](const std::string& word) {
    std::error_code error;
    return word.find_first_of(".:+") != std::string::npos || word.starts_with('/') ||
           std::filesystem::exists(word, error) || what_if::find_part(word) ||
           find_other_store(word) || word_meant(word, starter_names());
  });
  if (words.empty()) words = what_if::unknown_words();
  // The lab in a browser has the program without the course's scripts.
  if (words.empty() || !os::can_execute("node") ||
      !std::filesystem::exists(installed_file("course")))
    return;
  const auto script = course_script("list.mjs", {{"words", words}, {"isHint", true}});
  in_child([&] { return become_script(script); }, console());
}

}  // namespace faultline
