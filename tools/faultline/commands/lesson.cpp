#include "tools/faultline/commands/lesson.hpp"

#include <filesystem>

#include <CLI/CLI.hpp>

#include "sim/core/plain_text.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/refuse.hpp"

#include "tools/faultline/terminal/console.hpp"

namespace faultline {

int lesson_command(const CLI::App& command, const RunOptions& options) {
  for (const CLI::Option* option : command.parse_order()) {
    if (!is_one_of(option->get_single_name(),
                   {"SCENARIO", "lesson", "set", "seed", "jobs", "out", "open"}))
      refuse("--lesson", "cannot be combined with " + option->get_name() + " (remove one of them)");
  }
  for (const std::string& file : options.scenarios) {
    if (std::error_code error; !std::filesystem::is_regular_file(file, error))
      refuse(file, "is no scenario file (write FILE --lesson, or FILE --lesson=SECTION)");
  }
  if ((options.scenarios.size() > 1) != (command.get_name() == "compare"))
    refuse("--lesson", "wrong number of files (use run for one, and compare for several)");
  check_jobs(options.jobs);
  const std::string script = installed_file("course/print.mjs");
  if (!std::filesystem::exists(script)) refuse(script, "is missing (reinstall faultline)");
  if (!has_command("node"))
    refuse("--lesson", "node was not found (install Node.js version 18 or later)");
  const std::string section = command.get_option("--lesson")->results().back();
  Json request = {{"program", own_program()},
                  {"files", options.scenarios},
                  {"name", section == "true" ? "" : section},
                  {"set", options.overrides},
                  {"jobs", options.jobs},
                  {"out", options.out}};
  if (options.seed) request["set"].push_back("/seed=" + std::to_string(*options.seed));
  const auto print = [&] {
    become_command({"node", script, request.dump(-1, ' ', false, Json::error_handler_t::replace)});
    return exit_internal;
  };
  return options.open ? in_child(print, console()) : print();
}

}  // namespace faultline
