#include "tools/faultline/commands/page_file.hpp"

#include <filesystem>
#include <fstream>

#include "sim/experiment/refuse.hpp"
#include "sim/findings/comparison.hpp"
#include "sim/findings/sweep.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/commands/page_facts.hpp"
#include "tools/faultline/commands/sweep/advice.hpp"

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

Json findings_json(const findings::Findings& findings) {
  Json list = Json::array();
  for (const findings::Finding& finding : findings) {
    Json& entry = list.emplace_back(Json{{"text", finding.text()},
                                         {"tone", summary::json_of(finding.tone)},
                                         {"chart", finding.chart},
                                         {"of", finding.of.empty() ? Json() : Json(finding.of)}});
    if (!finding.cause.empty()) entry.update({{"harm", finding.harm}, {"cause", finding.cause}});
    if (finding.is_detail) entry["detail"] = true;
    if (!finding.setting.empty()) entry["setting"] = finding.setting;
    if (!finding.metric.empty()) entry["metric"] = finding.metric;
    if (finding.time) entry.update({{"from", finding.time->first}, {"to", finding.time->second}});
    entry.update({{"id", finding.id},
                  {"fields", finding.fields.is_null() ? Json::object() : finding.fields}});
  }
  return {{"findings", list}};
}

}  // namespace

Json page_json(const summary::Summary& run) {
  Json page = findings_json(findings::findings_of_run(run));
  page["facts"] = facts_json(run);
  return page;
}

Json with_page(Json result) {
  result.update(page_json(summary::read_summary(result)));
  return result;
}

void write_findings(const std::string& folder) {
  if (!Manifest(folder).offers("result.json")) return;
  Json page = page_json(stored_summary(folder));
  if (std::filesystem::exists(folder + "/trials.json")) {
    // The diagram and some tables show the first trial.
    const std::string first = folder + "/result.json";
    page["facts_of_trials"] = std::move(page["facts"]);
    page["facts"] = facts_json(summary::read_summary(stored_json(first), first));
  }
  write_json(Manifest(folder).claim("findings.json"), page);
}

void write_advice(const std::string& folder) {
  Manifest manifest(folder);
  if (!manifest.offers("sweep.json")) return;
  // A run or a comparison may share the folder.
  Json page = parse_or_discard(std::ifstream(folder + "/findings.json"));
  if (!page.is_object()) page = findings_json({});
  const std::string path = folder + "/sweep.json";
  try {
    page["sweep"] = findings_json(advice_on_sweep(stored_json(path)));
  } catch (const summary::Damaged&) {
    refuse(path, "has a damaged point (continue the sweep with --resume)");
  } catch (const Json::exception&) {
    refuse(path, "is not a sweep (continue the sweep with --resume)");
  }
  if (!page["sweep"]["findings"].empty()) page["sweep"]["method"] = findings::ranking_text();
  write_json(manifest.claim("findings.json"), page);
}

void write_conclusion(const std::string& out, const std::vector<std::string>& folders) {
  const Json comparison = stored_json(out + "/comparison.json");
  std::vector<summary::ComparedRun> runs;
  std::vector<Json> scenarios;
  for (const std::string& folder : folders) {
    runs.push_back({std::filesystem::path(folder).filename().string(), stored_summary(folder),
                    summary::differences_of_run(comparison, runs.size())});
    if (const Json& names = member_at(comparison, {"names"});
        names.is_array() && names.size() == folders.size() && names[runs.size() - 1].is_string())
      runs.back().name = names[runs.size() - 1];
    const Json scenario = stored_json(folder + "/scenario.json");
    scenarios.push_back(scenario.is_null() ? Json::object() : scenario);
  }
  const findings::Comparison answer = findings::compare_runs(runs);
  Json page = findings_json(answer.findings);
  for (const summary::ComparedRun& run : runs) page["names"].push_back(run.name);
  page["table"] = summary::json_of(answer.table);
  page["settings"] = summary::json_of(summary::differing_settings(scenarios));
  write_json(Manifest(out).claim("findings.json"), page);
}

}  // namespace faultline
