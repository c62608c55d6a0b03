#include "tools/faultline/commands/page_file.hpp"

#include <filesystem>
#include <fstream>

#include "models/catalog.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/findings/notes/notes.hpp"
#include "sim/findings/sweep.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/commands/answer_file.hpp"
#include "tools/faultline/commands/page_facts.hpp"
#include "tools/faultline/commands/sweep/advice.hpp"
#include "tools/faultline/what_if/setup.hpp"

namespace faultline {
namespace {

/// Null if there is no such file.
Json stored_json(const std::string& path) {
  if (!std::filesystem::exists(path)) return nullptr;
  Json json = parse_or_discard(text_of_file(path));
  if (!json.is_object()) refuse(path, "is not valid JSON (run the scenario again)");
  return json;
}

summary::ComparedRun stored_run(const std::string& folder) {
  const std::string path =
      folder + (std::filesystem::exists(folder + "/trials.json") ? "/trials.json" : "/result.json");
  const Json result = stored_json(path);
  summary::Summary run = summary::read_summary(result, path);
  if (run.workloads.empty()) refuse(path, "is not a result (run the scenario again)");
  return {string_at(result, {"scenario"}), std::move(run)};
}

Json findings_json(const findings::Findings& findings) {
  Json list = Json::array();
  for (const findings::Finding& finding : findings) {
    Json& entry = list.emplace_back(Json{{"text", finding.text()},
                                         {"tone", summary::json_of(finding.tone)},
                                         {"chart", finding.chart},
                                         {"of", finding.of.empty() ? Json() : Json(finding.of)}});
    if (!finding.cause.empty())
      entry.update({{"harm", finding.harm.text()}, {"cause", finding.cause.text()}});
    if (finding.is_detail) entry["detail"] = true;
    if (!finding.setting.empty()) entry["setting"] = finding.setting;
    if (!finding.metric.empty()) entry["metric"] = finding.metric;
    if (finding.time) entry.update({{"from", finding.time->first}, {"to", finding.time->second}});
    entry.update({{"id", finding.id},
                  {"fields", finding.fields.is_null() ? Json::object() : finding.fields}});
  }
  return {{"findings", list}};
}

/// Keeps the set-up that the run recorded. A folder without one is described by its scenario.
findings::PageSetup stored_setup(const std::string& folder) {
  try {
    const Json earlier = parse_or_discard(std::ifstream(folder + "/findings.json"));
    if (const Json& setup = member_at(earlier, {"page", "setup"}); !setup.empty())
      return summary::read_record<findings::PageSetup>(setup);
    const Document scenario = read_scenario_file(folder + "/scenario.json");
    return {what_if::setup_of(read_stored_scenario(scenario, registry(), folder), true)};
  } catch (const BadInput&) {
    return {};  // A result is drawn without its scenario's plug-ins and files, too.
  } catch (const summary::Damaged&) {
    return {};
  }
}

/// The released form of a comparison's table, whose values of availability are the shares not
/// served. It has no headings, so a heading joins the titles of the rows below it.
Json table_json(const findings::Table& table) {
  Json rows = Json::array();
  std::string heading;
  for (const findings::Row& row : table.rows) {
    if (row.cells.empty()) {
      heading = " " + row.title;
      continue;
    }
    Json& entry = rows.emplace_back(Json{{"title", row.title + heading}, {"metric", row.metric}});
    for (const findings::Cell& cell : row.cells) {
      entry["cells"].push_back(cell.text);
      if (row.metric.empty()) continue;
      entry["values"].push_back(
          summary::json_of(row.is_complement ? cell.value.complement() : cell.value));
    }
  }
  return rows;
}

Json sweep_advice(const std::string& path) {
  try {
    const findings::Page page = page_of_sweep(stored_json(path));
    Json advice = findings_json(page.findings);
    advice["page"] = summary::json_of(page);
    if (!advice["findings"].empty()) advice["method"] = findings::ranking_text();
    return advice;
  } catch (const summary::Damaged&) {
    refuse(path, "has a damaged point (continue the sweep with --resume)");
  } catch (const Json::exception&) {
    refuse(path, "is not a sweep (continue the sweep with --resume)");
  }
}

void add_to_page(const std::string& folder, const Json& members) {
  Json page = parse_or_discard(std::ifstream(folder + "/findings.json"));
  if (!page.is_object()) page = findings_json({});
  page.update(members);
  Manifest(folder).write("findings.json", json_content(page));
}

}  // namespace

Json page_json(const findings::Page& page, const summary::Summary& run) {
  Json json = findings_json(page.findings);
  json["facts"] = facts_json(run);
  json["page"] = summary::json_of(page);
  return json;
}

void write_page(const std::string& folder, const findings::Page& page, const summary::Summary& run,
                const Json& lesson) {
  Json json = page_json(page, run);
  if (!lesson.is_null()) json["lesson"] = lesson;
  if (run.trials.known()) {
    // The diagram and some tables show the first trial.
    const std::string first = folder + "/result.json";
    json["facts_of_trials"] = std::move(json["facts"]);
    const summary::Summary trial = summary::read_summary(stored_json(first), first);
    json["facts"] = facts_json(trial);
    findings::Page notes;
    findings::add_notes(notes, trial);
    json["page_of_first_trial"] = summary::json_of(notes);
  }
  Manifest(folder).write("findings.json", json_content(json));
}

void write_page(const std::string& out, const findings::Page& page,
                const std::vector<summary::ComparedRun>& runs,
                const std::vector<summary::DifferingSetting>& settings) {
  Json json = findings_json(page.findings);
  for (const summary::ComparedRun& run : runs) json["names"].push_back(run.name);
  json["table"] = table_json(page.tables[0]);
  json["settings"] = summary::json_of(settings);
  json["page"] = summary::json_of(page);
  Manifest(out).write("findings.json", json_content(json));
}

void write_findings(const std::string& folder) {
  if (!Manifest(folder).offers("result.json")) return;
  const summary::ComparedRun run = stored_run(folder);
  const Json earlier = parse_or_discard(std::ifstream(folder + "/findings.json"));
  write_page(folder, findings::page_of_run(run, stored_setup(folder), true), run.summary,
             member_at(earlier, {"lesson"}));
}

void write_experiments(const std::string& folder) {
  const Manifest manifest(folder);
  Json added;
  for (const std::string name : experiment_names) {
    if (!manifest.offers(name + ".json")) continue;
    const std::string path = fmt::format("{}/{}.json", folder, name);
    try {
      if (const Json answer = stored_json(path); !answer.contains("pages"))
        added[name] = pages_json(name, answer);
    } catch (const summary::Damaged& damage) {
      refuse(path, fmt::format("{}: expected {} (run faultline {} again)", damage.pointer,
                               damage.expected, name));
    } catch (const std::out_of_range&) {
      refuse(path, fmt::format("is incomplete (run faultline {} again)", name));
    }
  }
  if (manifest.offers("sweep.json")) added["sweep"] = sweep_advice(folder + "/sweep.json");
  // A run or a comparison may share the folder.
  if (!added.is_null()) add_to_page(folder, added);
}

void write_lesson(const std::string& folder, const std::string& file) {
  add_to_page(folder, {{"lesson", stored_json(file)}});
}

void write_conclusion(const std::string& out, const std::vector<std::string>& folders) {
  const Json comparison = stored_json(out + "/comparison.json");
  std::vector<summary::ComparedRun> runs;
  std::vector<Json> scenarios;
  std::vector<findings::PageSetup> setups;
  for (const std::string& folder : folders) {
    setups.push_back(stored_setup(folder));
    runs.push_back({std::filesystem::path(folder).filename().string(), stored_run(folder).summary,
                    summary::differences_of_run(comparison, runs.size())});
    if (const Json& names = member_at(comparison, {"names"});
        names.is_array() && names.size() == folders.size() && names[runs.size() - 1].is_string())
      runs.back().name = names[runs.size() - 1];
    const Json scenario = stored_json(folder + "/scenario.json");
    scenarios.push_back(
        scenario.is_null()
            ? Json::object()
            : standardized(Document::parse(scenario.dump(), folder), registry(), folder).root());
  }
  std::vector<summary::TypedSettings> typed;
  try {
    summary::read_member(member_at(comparison, {"typed_settings"}), "typed_settings", typed);
  } catch (const summary::Damaged&) {
    typed.clear();  // The settings then keep the names that the scenarios have.
  }
  if (typed.size() != folders.size()) typed.assign(folders.size(), {});
  const auto shown = summary::shown_settings(scenarios, typed);
  write_page(out, findings::page_of_comparison(runs, setups, shown, true), runs,
             summary::differing_settings(scenarios));
}

}  // namespace faultline
