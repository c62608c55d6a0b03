#include "tools/faultline/commands/study_output.hpp"

#include <iostream>
#include <utility>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/findings/comparison/study_rows.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/commands/answer_file.hpp"
#include "tools/faultline/commands/study_cells.hpp"
#include "tools/faultline/screens/answer.hpp"
#include "tools/faultline/screens/page_screen.hpp"
#include "tools/faultline/screens/table_files.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

/// Returns the line that says where the result is.
std::string write_study(const RunOptions& options, const findings::Page& page,
                        const std::vector<findings::StudiedCondition>& conditions,
                        const Json& document) {
  const auto content = [&](const std::string& file) -> FileContent {
    const std::string text = file.ends_with(".md")    ? study_markdown(page, conditions, document)
                             : file.ends_with(".csv") ? study_csv(page, document["designs"])
                                                      : study_junit(conditions);
    return [text](std::ostream& out) { out << text; };
  };
  // An interrupted study never replaces an earlier one.
  std::string out = options.out;
  if (writes_table(options)) {
    if (interrupted() && !regular_file_at(out).empty())
      return fmt::format("{} is unchanged, since the study was interrupted.\n", out);
    write_file(out, content(out));
    if (!out.ends_with(".md")) list_output(out, console());
    return fmt::format("table {}\n", out);
  }
  if (interrupted() && !regular_file_at(out + "/study.json").empty())
    out = subfolder_for_partial(out);
  const HeldFolder held(out);
  for (const char* file : {"study.md", "study.csv"})
    try_to_write([&] { Manifest(out).write(file, content(file), "study.json"); }, console());
  return write_answer("study", document, out, !options.no_report);
}

}  // namespace

bool writes_table(const RunOptions& options) {
  return options.out.ends_with(".md") || options.out.ends_with(".csv") ||
         options.out.ends_with(".xml");
}

void check_study_out(const RunOptions& options, const std::vector<Scenario>& scenarios) {
  if (options.trace || options.with_mechanisms)
    refuse(options.trace ? "--trace" : "--mechanisms",
           "a study keeps no files of its runs (use faultline run)");
  if (options.out.empty()) return;
  std::vector<std::string> inputs = options.scenarios;
  for (const Scenario& each : scenarios)
    std::ranges::copy(inputs_of("", each), std::back_inserter(inputs));
  if (!writes_table(options)) {
    Outputs outputs{{"study.json", "study.md", "study.csv"}, {"study.html"}};
    if (!options.no_report)
      outputs = {{"study.json", "study.md", "study.csv", "study.html"},
                 {"study.html"},
                 "condition-[0-9]+"};
    check_outputs(options.out, outputs, inputs);
    return prepare_folder(options.out);
  }
  check_output_file(options.out, inputs, is_unedited_markdown(head_of_file(options.out)));
  check_can_write(options.out);
}

bool is_stored_study(const RunOptions& options) {
  return options.scenarios.size() == 1 &&
         !regular_file_at(options.scenarios[0] + "/study.json").empty();
}

findings::RowChoice rows_of(const RunOptions& options, findings::RowChoice rows) {
  if (!options.y.empty() || !options.by.empty()) {
    rows = {{}, options.by};
    // A metric may have blanks, as "cpu of db" does.
    for (const std::string& list : options.y) {
      for (const std::string_view each : split_at(list, ','))
        add_once(rows.y, std::string(trimmed(each)));
    }
  }
  for (const std::string& each : rows.by) {
    if (!is_one_of(each, {"region", "endpoint", "tenant"}))
      refuse("--by " + each, "splits no row (use region, endpoint or tenant)");
  }
  return rows;
}

void check_junit(const RunOptions& options, bool has_objectives) {
  if (options.out.ends_with(".xml") && !has_objectives)
    refuse("--out " + options.out, "JUnit needs objectives (add \"expect\" to the scenario file)");
}

int present_study(const RunOptions& options,
                  const std::vector<findings::StudiedCondition>& conditions,
                  const findings::RowChoice& rows, Json document) {
  findings::Page page = findings::page_of_study(document["designs"], conditions, rows);
  page.setup.command = command_text(options.typed);
  document.erase("findings");
  document.erase("finding_fields");
  add_findings(document, page.findings);
  document.update({{"notes", page.remarks},
                   {"rows", summary::json_of(rows)},
                   {"pages", {summary::json_of(page)}}});
  for (const findings::Finding& each : page.findings)
    document["pages"][0]["findings"].push_back(each.text());
  if (options.json) {
    print_json(document);
  } else {
    findings::Page shown = page;
    for (findings::Finding& each : shown.findings) each.is_detail &= !options.verbose;
    if (options.verbose) {
      shown.tables.append_range(page.details);
    } else if (!rows.is_made()) {
      shown.tables.resize(1);
    }
    if (!page.title.empty())
      fmt::print("{}\n", terminal::paragraph(std::exchange(shown.title, ""), ""));
    fmt::print("{}", page_text(shown));
    for (const Json& each : options.verbose ? document["cells"] : Json::array())
      fmt::print("{}\n", string_at(each, {"command"}));
    if (!options.verbose)
      fmt::print("{}", more_line("causes and commands, --y for other rows, --out FILE.md."));
  }
  std::cout.flush();
  if (!options.out.empty()) {
    const std::string place = write_study(options, page, conditions, document);
    if (!options.json) fmt::print("{}", place);
  }
  return document["unmet"].empty() ? exit_ok : exit_unmet;
}

int reopen_study(const RunOptions& options) {
  const std::string file = options.scenarios[0] + "/study.json";
  if (!options.overrides.empty() || !options.under.empty() || options.repeats() || options.seed)
    refuse(options.scenarios[0],
           "is a finished study (name its scenario file to run it differently)");
  Json document = json_of_file(file);
  const auto conditions = stored_conditions(document, file);
  const auto rows =
      rows_of(options, summary::read_record<findings::RowChoice>(member_at(document, {"rows"})));
  for (const std::string& metric : rows.y) {
    if (std::ranges::all_of(conditions, [&](const auto& each) {
          return findings::rows_of_metric(each.runs, metric, {}).empty();
        }))
      refuse("--y " + metric, "no cell of this study has such a metric");
  }
  check_junit(options, std::ranges::any_of(document["cells"], [](const Json& each) {
                return !member_at(each, {"objectives"}).empty();
              }));
  check_study_out(options, {});
  return present_study(options, conditions, rows, std::move(document));
}

}  // namespace faultline
