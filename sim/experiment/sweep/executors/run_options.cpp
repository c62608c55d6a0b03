#include "sim/experiment/sweep/executors/run_options.hpp"

#include <filesystem>
#include <fstream>

#include <sys/stat.h>
#include <unistd.h>

#include "sim/scenario/json/strict.hpp"

namespace faultline {
namespace {

constexpr const char* executor_name = "executor.json";

std::string executor_file(const SweepFolder& folder) {
  return folder.tasks_folder() + "/" + executor_name;
}

}  // namespace

void recall_executor(SweepRunOptions& options) {
  const std::string path = executor_file(SweepFolder(options.out));
  struct stat file {};
  // What somebody else has written there would be a command that nobody here has chosen.
  if (stat(path.c_str(), &file) != 0 || file.st_uid != geteuid()) return;
  Json before = parse_or_discard(std::ifstream(path));
  // A power failure may have cut it short, and no result depends on it.
  if (!before.is_object() || !before["executor"].is_string() || !before["options"].is_string())
    return;
  const auto name = before.value("executor", "local");
  if (!options.executor.name.empty() && options.executor.name != name) return;
  options.executor.name = name;
  if (options.executor.words.empty()) options.executor.words = before.value("options", "");
  if (options.jobs_given || !before["jobs"].is_number_integer()) return;
  options.jobs = before.value("jobs", options.jobs);
  options.jobs_given = true;
}

void note_executor(const SweepRunOptions& options, const SweepFolder& folder) {
  Json now = {{"executor", options.executor.name}, {"options", options.executor.words}};
  if (options.jobs_given) now["jobs"] = options.jobs;
  folder.write_task_file(executor_name, [&](std::ostream& out) { out << now; });
}

void forget_executor(const SweepFolder& folder) {
  std::error_code error;
  std::filesystem::remove(executor_file(folder), error);
}

}  // namespace faultline
