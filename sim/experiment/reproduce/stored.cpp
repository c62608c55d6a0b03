#include "sim/experiment/reproduce/stored.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include <fmt/format.h>

#include "sim/core/sandbox.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/run/result/result.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

/// Whether a result, or the merged result of trials, has all the keys that are needed.
bool says_what_it_came_from(const Json& result) {
  if (!result.is_object()) return false;
  const auto is_text = [&](const char* pointer) {
    const Json::json_pointer at(pointer);
    return result.contains(at) && result[at].is_string();
  };
  const auto is_seed = [](const Json& seed) { return seed.is_number_unsigned(); };
  const Json seeds = result.value("seeds", Json::array({result.value("seed", Json())}));
  return is_text("/faultline") && is_text("/scenario") && is_text("/engine/compiler") &&
         is_text("/digests/scenario") && result.value("services", Json()).is_object() &&
         seeds.is_array() && !seeds.empty() && std::all_of(seeds.begin(), seeds.end(), is_seed);
}

void require_origin(const Json& result, const std::string& path) {
  if (!says_what_it_came_from(result))
    refuse(path, "does not record its origin (run the scenario again)");
  require_repeatable(result["faultline"].get<std::string>(), path);
}

/// Releases that stored the name "most_operations" digested its default as that of release 0.1.
std::string digest_as_stored(Json as_run) {
  for (Json& workload : as_run["workloads"]) {
    if (member_at(workload, {"most_operations"}) == WorkloadSettings{}.most_operations)
      workload["most_operations"] = released_max_operations;
  }
  return digest_of(digested_scenario(std::move(as_run)).dump());
}

/// The digest is of the scenario as it was stored: this version may fill in more defaults.
void add_scenario(Original& original, const Document& stored, const std::string& folder,
                  const Json& result) {
  Scenario scenario = read_stored_scenario(stored, *original.registry, folder);
  const Json& digest = result["digests"]["scenario"];
  const auto stands_for = [&](const Json& as_run) {
    return as_run.is_object() && digest == digest_as_stored(as_run);
  };
  if (!stands_for(stored.root()) && !stands_for(scenario.as_run)) {
    refuse(
        stored.name(),
        "is not the scenario that the result came from (it was edited: use faultline run instead)");
  }
  original.scenarios.push_back(std::move(scenario));
  original.stored_scenarios.push_back(standardized(stored, *original.registry, folder).root());
}

/// Adds the run, or the trials, that a folder holds.
void add_folder(Original& original, const std::string& folder, const Registry& registry) {
  original.registry = &registry;
  original.results.runs.push_back(remains_in(folder));
  const std::string path = folder + "/scenario.json";
  add_scenario(original, Document::read(path), folder_of_scenario(path),
               original.results.runs.back().result);
}

Original run_in(const std::string& folder, const Registry& registry) {
  Original run;
  add_folder(run, folder, registry);
  return run;
}

/// Trials are compared with trials, single runs with single runs.
void require_compared(const Original& original, const std::string& path) {
  const bool repeated = original.results.comparison.contains("differences");
  for (const Remains& run : original.results.runs) {
    if (run.trials.is_null() == repeated) {
      refuse(path, "lacks the compared results (run compare again)");
    }
  }
}

Original comparison_in(const std::string& folder, const Registry& registry) {
  const std::string path = folder + "/comparison.json";
  Original compared{{}, {{}, json_of_file(path)}};
  const Json& comparison = compared.results.comparison;
  const Json names = comparison.is_object() ? comparison.value("folders", Json()) : Json();
  for (const Json& name : names) {
    if (name.is_string()) add_folder(compared, folder + "/" + name.get<std::string>(), registry);
  }
  if (compared.scenarios.empty()) {
    refuse(path, "does not list the compared folders (run compare again)");
  }
  require_compared(compared, folder);
  return compared;
}

/// Adds a printed result of a run or of trials, which contains its scenario.
void add_printed(Original& original, Json result, const std::string& path,
                 const Registry& registry) {
  original.registry = &registry;
  require_origin(result, path);
  if (!result.contains("as_run")) {
    refuse(
        path,
        "contains no scenario (name the whole --out folder, or a file with the output of --json)");
  }
  add_scenario(original, Document::parse(result["as_run"].dump(), path), ".", result);
  for (const char* printed_only : {"as_run", "findings", "facts", "page"})
    result.erase(printed_only);
  Remains& remains = original.results.runs.emplace_back();
  Json& place = result.contains("seeds") ? remains.trials : remains.result;
  place = std::move(result);
}

/// What --json has printed: one run, several each by itself, or trials that were compared.
std::vector<Original> printed_runs(const Json& printed, const std::string& path,
                                   const Registry& registry) {
  std::vector<Original> all;
  if (printed.is_object() && !printed.value("scenarios", Json()).empty()) {
    all.push_back({{}, {{}, printed}});
    for (const Json& trials : printed["scenarios"]) add_printed(all[0], trials, path, registry);
    require_compared(all[0], path);
  } else if (printed.is_array() && !printed.empty()) {
    for (const Json& result : printed) add_printed(all.emplace_back(), result, path, registry);
  } else {
    add_printed(all.emplace_back(), printed, path, registry);
  }
  return all;
}

/// A file that does not hold its scenario stands for the folder in which it was left.
std::vector<Original> runs_of_file(const fs::path& path, const Registry& registry) {
  const Json content = json_of_file(path);
  const std::string folder = folder_of_file(path);
  const std::string name = path.filename();
  const bool holds_scenario = content.is_array() || content.contains("as_run") ||
                              content.contains(Json::json_pointer("/scenarios/0/as_run"));
  if (!holds_scenario && name == "comparison.json") return {comparison_in(folder, registry)};
  if (!holds_scenario && (name == "result.json" || name == "trials.json") &&
      fs::exists(folder + "/scenario.json")) {
    return {run_in(folder, registry)};
  }
  return printed_runs(content, path, registry);
}

/// Whether a run has written into `folder`, if only a part of its files.
bool holds_result(const std::string& folder) {
  std::error_code error;
  for (const char* name : {"/result.json", "/history.jsonl", "/timeseries.csv", "/trials.json"}) {
    if (std::filesystem::exists(folder + name, error)) return true;
  }
  return false;
}

}  // namespace

void require_repeatable(const std::string& made_by, const std::string& path) {
  if (made_by.starts_with("0.1."))
    refuse(path, "is too old to repeat, since faultline 0.1 made it (run the scenario again)");
}

Remains remains_in(const std::string& folder) {
  Remains remains{read_result(folder), {}, {{"timeseries.csv", ""}}};
  require_origin(remains.result, folder + "/result.json");
  if (const std::string path = folder + "/trials.json"; fs::exists(path)) {
    remains.trials = json_of_file(path);
    require_origin(remains.trials, path);
    remains.files["trials_timeseries.csv"];
  }
  if (const std::string path = folder + "/history.jsonl"; fs::exists(path)) {
    if (!std::ifstream(path)) refuse(path, "cannot be read (check its permissions)");
    remains.history = path;
  }
  for (auto& [name, content] : remains.files) {
    content = text_of_file(fmt::format("{}/{}", folder, name));
  }
  return remains;
}

std::vector<Original> runs_at(const std::string& path, const Registry& registry) {
  std::error_code error;
  if (fs::is_regular_file(path, error)) return runs_of_file(path, registry);
  if (fs::exists(path + "/comparison.json", error)) return {comparison_in(path, registry)};
  std::set<std::string> below;  // several scenarios have a folder each
  for (const auto& entry : fs::directory_iterator(path, error)) {
    if (holds_result(entry.path())) below.insert(entry.path());
  }
  if (holds_result(path) || below.empty()) return {run_in(path, registry)};
  std::vector<Original> all;
  all.reserve(below.size());
  for (const std::string& folder : below) all.push_back(run_in(folder, registry));
  return all;
}

}  // namespace faultline
