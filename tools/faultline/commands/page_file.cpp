#include "sim/experiment/findings/findings_file.hpp"

#include <array>
#include <filesystem>
#include <fstream>

#include "sim/experiment/findings/findings.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/significance.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/strict.hpp"

namespace faultline {
namespace {

Json stored_json(const std::string& path) {
  std::ifstream in(path);
  return parse_strict(in);
}

Json stored_metrics(const std::string& folder) {
  return std::filesystem::exists(folder + "/trials.json")
             ? means_of_trials(stored_json(folder + "/trials.json"))
             : stored_json(folder + "/result.json");
}

template <class Make>
void write_unless_damaged(const std::string& folder, Make make) {
  try {
    const Json findings = make();
    write_json(Manifest(folder).claim("findings.json"), findings);
  } catch (const Json::exception&) {
    Manifest(folder).remove("findings.json");
  }
}

}  // namespace

Json findings_json(const std::vector<Finding>& findings) {
  constexpr std::array tones{"plain", "good", "bad"};
  Json list = Json::array();
  for (const Finding& finding : findings) {
    list.push_back({{"text", finding.text()},
                    {"tone", tones.at(static_cast<std::size_t>(finding.tone))},
                    {"chart", finding.chart},
                    {"of", finding.of.empty() ? Json() : Json(finding.of)}});
    if (!finding.cause.empty())
      list.back().update({{"harm", finding.harm}, {"cause", finding.cause}});
    if (!finding.setting.empty()) list.back()["setting"] = finding.setting;
    if (!finding.metric.empty()) list.back()["metric"] = finding.metric;
    if (finding.time)
      list.back().update({{"from", finding.time->first}, {"to", finding.time->second}});
  }
  return {{"findings", list}};
}

void write_findings(const std::string& folder) {
  if (!Manifest(folder).offers("result.json")) return;
  write_unless_damaged(folder,
                       [&] { return findings_json(findings_of_run(stored_metrics(folder))); });
}

void write_conclusion(const std::string& out, const std::vector<std::string>& folders) {
  write_unless_damaged(out, [&] {
    std::vector<ComparedRun> runs;
    runs.reserve(folders.size());
    const std::string paired = out + "/comparison.json";
    const Json comparison = std::filesystem::exists(paired) ? stored_json(paired) : Json();
    for (const std::string& folder : folders) {
      runs.push_back({std::filesystem::path(folder).filename().string(), stored_metrics(folder),
                      std::filesystem::exists(folder + "/scenario.json")
                          ? stored_json(folder + "/scenario.json")
                          : Json::object()});
      if (!std::filesystem::exists(folder + "/trials.json")) continue;
      runs.back().trials = stored_json(folder + "/trials.json");
      runs.back().differences = differences_of_run(comparison, runs.size() - 1);
    }
    Json json = findings_json(findings_of_comparison(runs));
    json["settings"] = Json::array();
    for (const auto& [setting, values] : differing_settings(runs)) {
      json["settings"].push_back({{"setting", setting}, {"values", values}});
    }
    return json;
  });
}

}  // namespace faultline
