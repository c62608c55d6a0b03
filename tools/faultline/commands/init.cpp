#include "tools/faultline/commands/init.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/os/os.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/schema/schema.hpp"

#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/commands/shipped.hpp"
#include "tools/faultline/commands/starters.hpp"
#include "tools/faultline/help/help.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/what_if/names.hpp"
#include "tools/faultline/what_if/question.hpp"

namespace faultline {
namespace {

/// Hidden, so that `faultline compare *.json` does not take it for a scenario.
constexpr const char* schema_file = ".faultline-schema.json";

void list_starter_files(const char* title, const std::vector<StarterFile>& files) {
  constexpr std::size_t column = 21;
  if (!files.empty()) fmt::print("{}", layout::heading(title));
  for (const StarterFile& file : files) {
    const std::string about = parse_strict(file.json).value("name", "");
    fmt::print("{}", layout::definition(std::string(file.name), about, column));
  }
}

void list_starters() {
  fmt::print("faultline init NAME writes NAME.json, a scenario to start from.\n");
  list_starter_files("Real systems", system_starters());
  list_starter_files("Designs", design_starters());
  std::vector<std::string_view> models;
  for (const Model* model : catalog()) models.push_back(model->name());
  fmt::print(
      "{}{}{}\nfaultline init NAME.py or NAME.cpp writes a model of your own.\n"
      "example: faultline init etcd\n",
      layout::heading("Models (faultline models describes them)"),
      layout::wrap("  ", fmt::format("{}", fmt::join(models, ", ")), 2), chain_help());
}

/// Writes a new file. False if the path exists. Throws BadInput if it cannot be written.
bool create_new_file(const std::string& path, const std::string& text) {
  std::FILE* file = std::fopen(path.c_str(), "wx");
  if (file == nullptr && errno == EEXIST) return false;
  if (file != nullptr) {
    const bool written = std::fwrite(text.data(), 1, text.size(), file) == text.size();
    if (std::fclose(file) == 0 && written) return true;
  }
  const std::string reason = std::strerror(errno);
  if (file != nullptr) std::remove(path.c_str());
  refuse(path, fmt::format("cannot be written: {} (choose another place with --out)", reason));
}

void provide_schema(const std::string& path) {
  const std::string schema = schema_of(registry()).dump(1) + "\n";
  if (create_new_file(path, schema)) {
    fmt::print("wrote {}, with which editors complete and check scenarios\n", path);
    return;
  }
  if (head_of_file(path) == schema) return;
  fmt::print("kept {0}, which is out of date (faultline schema > {0})\n", shell_path(path));
}

/// A file of tools/starters, for a model of this name.
std::string model_starter(const std::string& file, const std::string& name) {
  const std::string path = installed_file("starters/" + file);
  std::string text = head_of_file(path);
  if (text.empty()) refuse(path, "is missing (reinstall faultline)");
  replace_all(text, "mine", name);
  return text;
}

void write_model_starter(const std::filesystem::path& path) {
  os::require_native("a model of your own");
  const std::string name = path.stem();
  if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos || name[0] < 'a')
    refuse(path, "cannot name a model (use a lower-case letter, then such letters, digits and _)");
  if (std::ranges::contains(starter_names(), name))
    refuse(path, fmt::format("\"{0}\" is built in (choose another name, such as my_{0})", name));
  const bool is_cpp = path.extension() == ".cpp";
  const std::filesystem::path folder = path.parent_path();
  std::vector<std::pair<std::string, std::string>> files{{path, is_cpp ? "mine.cpp" : "mine.py"}};
  if (is_cpp) files.emplace_back(folder / "CMakeLists.txt", "CMakeLists.txt");
  for (const auto& [file, starter] : files) {
    std::error_code unreadable;  // create_new_file() reports it
    if (exists(std::filesystem::symlink_status(file, unreadable)))
      refuse(file, "already exists (move it away, or use another folder)");
  }
  for (const auto& [file, starter] : files) {
    if (create_new_file(file, model_starter(starter, name))) fmt::print("wrote {}\n", file);
  }
  const std::string build = fmt::format(
      "cmake -S {0} -B {1} && cmake --build {1}\nthen: ", folder.empty() ? "." : shell_path(folder),
      shell_path(folder / "build"));
  fmt::print("\nnext: {}faultline cap {} --plugin {}\n", is_cpp ? build : "", name,
             shell_path(is_cpp ? folder / "build" / ("lib" + name + ".so") : path));
}

}  // namespace

void provide_inputs(const Document& document, const std::string& source, const std::string& copy) {
  if (shipped_id(source).empty()) return;
  const Scenario scenario = read_scenario(document, registry(), folder_of_scenario(source));
  for (const auto& [name, file] : scenario.files) {
    const std::string content = head_of_file(file);
    const std::string path = std::filesystem::path(copy).replace_filename(name);
    if (create_new_file(path, content)) fmt::print(stderr, "wrote {}\n", path);
    if (head_of_file(path) != content)
      refuse(path, "already exists (move it away, or use another folder)");
  }
}

std::string provide_scenario(const InitOptions& options) {
  const std::string stem = what_if::stem_of(options.name);
  const Document document = scenario_named(options.name, options.overrides, options.seed);
  const std::string text = readable_json(document.root());
  std::string path = stem + ".json";
  provide_inputs(document, options.name, path);
  for (int number = 2; !create_new_file(path, text); ++number) {
    if (head_of_file(path) == text) return path;
    path = fmt::format("{}-{}.json", stem, number);
  }
  fmt::print(stderr, "wrote {}\n", path);
  return path;
}

int init_command(const InitOptions& options) {
  const bool has_options = !options.overrides.empty() || options.seed;
  if (options.name.empty()) {
    if (!options.out.empty()) refuse("--out", "needs a NAME (faultline init lists them)");
    if (has_options) refuse("init", "its options need a NAME (faultline init lists them)");
    list_starters();
    return exit_ok;
  }
  if (options.name.ends_with(".py") || options.name.ends_with(".cpp")) {
    if (has_options || !options.out.empty()) refuse(options.name, "takes no options (remove them)");
    write_model_starter(options.name);
    return exit_ok;
  }
  Json scenario = {{"$schema", fmt::format("./{}", schema_file)}};
  const std::string path =
      options.out.empty() ? what_if::stem_of(options.name) + ".json" : options.out;
  const bool is_printed = path == "-";
  const bool is_example =
      !has_options && options.name.find_first_of(":+/") == std::string::npos &&
      (!what_if::find_part(options.name) ||
       std::ranges::contains(starter_names(), what_if::store_meant(options.name)));
  if (!is_example) {
    const Document document = scenario_named(options.name, options.overrides, options.seed);
    if (!is_printed) provide_inputs(document, options.name, path);
    // Its files must be found beside the copy.
    read_scenario(document, registry(), folder_of_scenario(is_printed ? options.name : path));
    scenario.update(document.root());
  } else {
    scenario.update(starter_named(what_if::store_meant(options.name)));
  }
  if (is_printed) {
    scenario.erase("$schema");  // No schema file is written beside standard output.
    fmt::print("{}", readable_json(scenario));
    return exit_ok;
  }
  if (!create_new_file(path, readable_json(scenario)))
    refuse(path, "already exists (choose another file with --out)");
  fmt::print("wrote {}\n", path);
  provide_schema(std::filesystem::path(path).replace_filename(schema_file));
  if (is_example)
    fmt::print("This is an example. For what run simulates by that name: faultline init {}{}\n",
               shell_word(options.name + ":default"), plugin_options());
  if (scenario.contains("expect")) {
    fmt::print("\"expect\" lists the results of this setup: adapt or remove it as you edit.\n");
  }
  fmt::print("\nnext: faultline run {}{} --open\n", shell_path(path), plugin_options());
  return exit_ok;
}

}  // namespace faultline
