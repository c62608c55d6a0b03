#include "tools/faultline/commands/page_file.hpp"

#include <filesystem>
#include <fstream>

#include "sim/experiment/refuse.hpp"
#include "sim/findings/comparison.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/summary/read.hpp"

namespace faultline {
namespace {

/// Null if there is no such file.
Json stored_json(const std::string& path) {
  if (!std::filesystem::exists(path)) return nullptr;
  Json json = parse_or_discard(std::ifstream(path));
  if (!json.is_object()) refuse(path, "is not valid JSON (run the scenario again)");
  return json;
}

summary::Summary stored_summary(const std::string& folder) {
  const std::string path =
      folder + (std::filesystem::exists(folder + "/trials.json") ? "/trials.json" : "/result.json");
  summary::Summary run = summary::read_summary(stored_json(path), path);
  if (run.workloads.empty()) refuse(path, "is not a result (run the scenario again)");
  return run;
}

}  // namespace

Json findings_json(const findings::Findings& findings) {
  Json list = Json::array();
  for (const findings::Finding& finding : findings) {
    Json& entry = list.emplace_back(Json{{"text", finding.text()},
                                         {"tone", summary::json_of(finding.tone)},
                                         {"chart", finding.chart},
                                         {"of", finding.of.empty() ? Json() : Json(finding.of)}});
    if (!finding.cause.empty()) entry.update({{"harm", finding.harm}, {"cause", finding.cause}});
    if (!finding.setting.empty()) entry["setting"] = finding.setting;
    if (!finding.metric.empty()) entry["metric"] = finding.metric;
    if (finding.time) entry.update({{"from", finding.time->first}, {"to", finding.time->second}});
    entry.update({{"id", finding.id},
                  {"fields", finding.fields.is_null() ? Json::object() : finding.fields}});
  }
  return {{"findings", list}};
}

void write_findings(const std::string& folder) {
  if (!Manifest(folder).offers("result.json")) return;
  const Json page = findings_json(findings::findings_of_run(stored_summary(folder)));
  write_json(Manifest(folder).claim("findings.json"), page);
}

void write_conclusion(const std::string& out, const std::vector<std::string>& folders) {
  const Json comparison = stored_json(out + "/comparison.json");
  std::vector<summary::ComparedRun> runs;
  std::vector<Json> scenarios;
  for (const std::string& folder : folders) {
    runs.push_back({std::filesystem::path(folder).filename().string(), stored_summary(folder),
                    summary::differences_of_run(comparison, runs.size())});
    const Json scenario = stored_json(folder + "/scenario.json");
    scenarios.push_back(scenario.is_null() ? Json::object() : scenario);
  }
  Json page = findings_json(findings::findings_of_comparison(runs));
  page["settings"] = summary::json_of(summary::differing_settings(scenarios));
  write_json(Manifest(out).claim("findings.json"), page);
}

}  // namespace faultline
