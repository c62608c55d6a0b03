#include "tools/faultline/commands/compare.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include <fmt/format.h>

#include "sim/core/lists.hpp"
#include "sim/experiment/trials/comparison.hpp"

#include "tools/faultline/screens/summary.hpp"
#include "tools/faultline/what_if/question.hpp"

namespace faultline {

Json folder_names(const std::vector<std::string>& folders) {
  return collect(folders,
                 [](const std::filesystem::path& each) { return each.filename().string(); });
}

Json typed_names(const RunOptions& options, Json folders) {
  for (std::size_t i = 0; i < folders.size(); ++i) {
    const std::string& word = options.scenarios[i];
    if (!what_if::names_file(word) && std::ranges::count(options.scenarios, word) == 1)
      folders[i] = word;
  }
  return folders;
}

void tell_apart(std::vector<Scenario>& scenarios, const Json& folders) {
  std::map<std::string, std::size_t> bearers;
  for (const Scenario& scenario : scenarios) ++bearers[scenario.name];
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    Scenario& scenario = scenarios[i];
    if (bearers[scenario.name] == 1) continue;
    scenario.name = fmt::format("{} ({})", scenario.name, folders[i].get<std::string>());
    scenario.as_run["name"] = scenario.name;
  }
}

Json comparison_of(const std::vector<Json>& results, const Json& folders) {
  return {{"folders", folders}, {"unmet", unmet_in(results)}};
}

Json comparison_of(const std::vector<const Scenario*>& scenarios, const std::vector<TrialSet>& sets,
                   const Json& folders, const std::vector<std::string>& metrics) {
  std::vector<Contender> contenders;
  for (std::size_t i = 0; i < sets.size(); ++i) {
    contenders.push_back({scenarios[i], &sets[i].trials});
  }
  Json result = compare_trials(contenders, metrics);
  for (const TrialSet& set : sets) result["scenarios"].push_back(set.summary);
  result["unmet"] = unmet_in(result["scenarios"].get<std::vector<Json>>());
  result["folders"] = folders;
  return result;
}

}  // namespace faultline
