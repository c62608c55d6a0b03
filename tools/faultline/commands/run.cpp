#include "tools/faultline/commands/run.hpp"

#include <deque>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/trials/comparison.hpp"
#include "sim/experiment/trials/pilots.hpp"
#include "sim/findings/comparison/products.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/commands/compare.hpp"
#include "tools/faultline/commands/drawing.hpp"
#include "tools/faultline/commands/page_file.hpp"
#include "tools/faultline/commands/resilience.hpp"
#include "tools/faultline/commands/stream.hpp"
#include "tools/faultline/commands/study.hpp"
#include "tools/faultline/screens/answer.hpp"
#include "tools/faultline/screens/page_screen.hpp"
#include "tools/faultline/terminal/console.hpp"

namespace faultline {
namespace {

class RunCommand {
 public:
  RunCommand(const RunOptions& options, bool comparing) : options_(options), comparing_(comparing) {
    drawing_.has_pages = true;
    scenarios_ = read_all(options, true, &setups_);
    for (findings::PageSetup& each : setups_) each.command = command_text(options.typed);
    if (comparing) tell_apart(scenarios_, folder_names(folders_for(options, "", true)));
    check_trial_options(options, scenarios_);
    check_out(options, scenarios_, comparing);
    if (comparing || options.repeats() || options.has_short_screen()) warn_of_files(scenarios_);
    warn_of_resilience_expectations(scenarios_);
    if (options.has_short_screen() && options.design.empty() && options.condition.empty())
      warn_of_unused_study(options.scenarios);
  }

  int run() {
    status_ = find_warmups(scenarios_, options_.scenarios, options_.jobs, comparing_, console());
    if (status_ != exit_ok) return status_;
    catch_interrupts();
    std::optional<ScratchFolder> scratch;
    std::optional<HeldFolder> held;
    if (keeps_) held.emplace(options_.out);
    folders_ = folders_for(options_, keeps_ ? options_.out : scratch.emplace().path(), comparing_);
    for (const std::string& folder : folders_) prepare_folder(folder);
    if (options_.stream) print_stream_start(scenarios_.front());

    for (std::size_t next = 0; next < scenarios_.size() && !interrupted(); next = runs_.size()) {
      if (options_.repeats())
        repeat(next, comparing_ ? scenarios_.size() : next + 1);
      else if (!run_once(next))
        return status_;
      if (runs_.size() == next) break;
    }
    if (comparing_) {
      present_comparison();
    } else if (scenarios_.size() > 1 && runs_.size() < scenarios_.size()) {
      console().warn(fmt::format("{} of {} scenarios have no result",
                                 scenarios_.size() - runs_.size(), scenarios_.size()));
    }
    if (runs_.empty()) return interrupted() ? exit_interrupted : status_;
    const bool prints_one = (options_.repeats() ? runs_.size() : scenarios_.size()) == 1;
    if (options_.json) print_json(prints_one ? printed_[0] : printed_);
    const bool has_failed = runs_.size() < scenarios_.size() && !interrupted();
    if (keeps_ && !has_failed) announce(draws_ && draw_reports(drawing_, console()));
    return status_;
  }

 private:
  void add(Json result) {
    runs_.push_back({result["scenario"], summary::read_summary(result)});
    results_.push_back(std::move(result));
    if (!comparing_) present(runs_.size() - 1, true);
  }

  /// Returns false if the run failed. An interrupted run may leave a partial result.
  bool run_once(std::size_t i) {
    const bool films = !comparing_ || options_.with_mechanisms;
    // A screen does not wait for the pictures, but the reader of a stream takes them at its end.
    const auto show_early = [&] {
      if (has_screen_) add(read_result(folders_[i]));
    };
    const RunRequest request{.files = options_.files(),
                             .history = !options_.no_history,
                             .on_frame = options_.stream ? print_frame : nullptr,
                             .reruns = !options_.no_reruns,
                             .mechanisms = films ? options_.mechanisms() : Mechanisms::none,
                             .on_result = show_early};
    const RunEnd end = run_into(scenarios_[i], folders_[i], request, console());
    status_ = std::max(status_, end.status);
    ends_partial_ = !end.partial.empty();
    if (ends_partial_) folders_[i] = end.partial;
    if (runs_.size() == i && (ends_partial_ || end.status <= exit_unmet))
      add(read_result(folders_[i]));
    return end.status <= exit_unmet || end.status == exit_interrupted;
  }

  /// Runs equally many trials of these scenarios, since a comparison pairs them.
  void repeat(std::size_t from, std::size_t to) {
    std::deque<ScratchFolder> scratch;
    std::vector<const Scenario*> all;
    std::vector<TrialFolders> places;
    for (std::size_t i = from; i < to; ++i) {
      all.push_back(&scenarios_[i]);
      places.push_back({scratch.emplace_back().path(), keeps_ ? folders_[i] : ""});
    }
    const auto [sets, status] = run_trials_of(all, trial_options(options_), places, console());
    status_ = std::max(status_, status);
    const auto has_faults = [](const Scenario* each) { return !each->faults.empty(); };
    if (comparing_ && !sets.empty())
      comparison_ = comparison_of(all, sets, folder_names(folders_),
                                  compared_metrics(std::ranges::any_of(all, has_faults)));
    scratch.clear();  // The results may need the room.
    for (const TrialSet& set : sets) {
      if (keeps_) write_trials(set, folders_[runs_.size()], console());
      add(set.summary);
    }
  }

  /// Builds the page of a run once, for all its readers. Only a run that stands `alone` has a
  /// screen.
  void present(std::size_t i, bool alone) {
    if (alone) drawing_.folders.push_back(folders_[i]);
    if (!alone && !draws_ && !options_.json) return;
    const summary::Summary& run = runs_[i].summary;
    findings::Page page = findings::page_of_run(runs_[i], setups_[i], draws_ || options_.verbose);
    if (draws_ && all_written())
      try_to_write([&] { write_page(folders_[i], page, run); }, console());
    if (has_screen_) {
      if (alone)
        fmt::print("{}{}", i > 0 ? "\n" : "", run_screen(results_[i], run, page, options_.verbose));
      std::cout.flush();
      if (scenarios_.size() == 1 && !ends_partial_) print_differences();
      return;
    }
    // What is printed does not depend on the files that are written, and is enough to reproduce it.
    page.details.clear();
    page.notes.clear();
    page.setup.command.clear();
    Json result = results_[i];
    if (options_.json) result.update(page_json(page, run));
    if (options_.repeats())
      result = with_scenario(std::move(result), scenarios_[i]);
    else
      result["as_run"] = scenarios_[i].as_run;
    if (options_.stream)
      print_streamed_result(std::move(result), page_json(page, run), folders_[i]);
    else
      printed_.push_back(std::move(result));
  }

  void present_comparison() {
    const std::size_t finished = runs_.size() - (ends_partial_ ? 1 : 0);
    if (finished < scenarios_.size() && !options_.repeats())
      console().warn(fmt::format("{} of {} scenarios had finished; only finished runs are compared",
                                 finished, scenarios_.size()));
    for (std::size_t i = 0; i < runs_.size(); ++i) present(i, finished < 2 || i == finished);
    if (finished < 2) return;
    // A partial run is not compared.
    runs_.resize(finished);
    results_.resize(finished);
    folders_.resize(finished);
    setups_.resize(finished);
    if (printed_.size() > finished) printed_.erase(finished);

    if (!options_.repeats()) comparison_ = comparison_of(results_, folder_names(folders_));
    comparison_["names"] = typed_names(options_, comparison_["folders"]);
    std::vector<Json> as_run;
    std::vector<summary::TypedSettings> typed;
    for (std::size_t i = 0; i < finished; ++i) {
      runs_[i].name = comparison_["names"][i];
      runs_[i].differences = summary::differences_of_run(comparison_, i);
      as_run.push_back(scenarios_[i].as_run);
      typed.push_back(setups_[i].typed);
    }
    comparison_["typed_settings"] = summary::json_of(typed);
    const auto settings = summary::shown_settings(as_run, typed);
    findings::Page page =
        findings::page_of_comparison(runs_, setups_, settings, draws_ || options_.verbose);
    std::vector<findings::StudiedCondition> tried;
    if (has_screen_) tried = conditions_of_products(options_, runs_);
    if (!tried.empty()) findings::lead_with_differences(page, runs_, tried);
    const auto write = [&] {
      Manifest(options_.out).write("comparison.json", json_content(comparison_));
      if (draws_) write_page(options_.out, page, runs_, summary::differing_settings(as_run));
    };
    if (keeps_) try_to_write(write, console());
    drawing_.comparisons[options_.out] = folders_;
    if (has_screen_) {
      fmt::print("{}", comparison_screen(comparison_, results_, page, options_.verbose));
      std::cout.flush();
      if (!tried.empty()) return;
      page.tables.push_back(print_differences());
      if (draws_ && !page.tables.back().rows.empty()) try_to_write(write, console());
    } else if (options_.repeats()) {
      comparison_["scenarios"] = std::move(printed_);
      printed_ = comparison_;
    }
  }

  findings::Table print_differences() const {
    const findings::Table table = usual_differences(options_, runs_);
    if (!table.rows.empty() || !table.notes.empty()) fmt::print("\n{}", table_text(table));
    std::cout.flush();
    return table;
  }

  /// Says where the results and the reports are.
  void announce(bool drawn) const {
    if (!has_screen_) return;
    const auto name = [&](const std::string& folder, const char* file) {
      if ((options_.repeats() || !drawn) && std::filesystem::exists(folder + file))
        fmt::print("results {}{}\n", folder, file);
      if (drawn) fmt::print("report {}/report.html\n", folder);
    };
    for (const std::string& folder : drawing_.folders) {
      fmt::print("\n");
      name(folder, options_.repeats() ? "/trials.json" : "/result.json");
      // Only a plug-in's run has a sequence.
      if (drawn && !named_plugins().empty() &&
          parse_or_discard(std::ifstream(folder + "/spacetime.json")).contains("sequence"))
        fmt::print("diagram {}/spacetime.svg\n", folder);
    }
    if (!drawing_.comparisons.empty()) name(options_.out, "/comparison.json");
  }

  const RunOptions& options_;
  bool comparing_;
  bool keeps_ = !options_.out.empty();
  bool draws_ = keeps_ && !options_.no_report;
  bool has_screen_ = !options_.json && !options_.stream;
  std::vector<Scenario> scenarios_;
  std::vector<findings::PageSetup> setups_;
  std::vector<std::string> folders_;
  std::vector<Json> results_;  ///< Each is the result.json or trials.json of one of `runs_`.
  std::vector<summary::ComparedRun> runs_;
  bool ends_partial_ = false;  ///< The last of the runs was interrupted.
  int status_ = exit_ok;
  Json comparison_;
  Json printed_ = Json::array();
  DrawingRequest drawing_;
};

}  // namespace

int run_command(RunOptions options, bool comparing) {
  if (comparing && asks_for_study(options)) return study_command(options);
  if (!options.design.empty() || !options.condition.empty()) choose_cell(options);
  if (comparing && options.scenarios.size() < 2) {
    options.quiet = true;
    read_all(options, false);  // A file that cannot be read may hold a study.
    refuse("compare", "needs at least two scenarios (name another, or add --under)");
  }
  if (comparing) options.compared = options.scenarios;
  return RunCommand(options, comparing).run();
}

}  // namespace faultline
