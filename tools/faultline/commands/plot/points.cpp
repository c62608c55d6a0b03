#include "tools/faultline/commands/plot/points.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/core/to_size.hpp"
#include "sim/core/try_to.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/executors/runner.hpp"
#include "sim/experiment/trials/resamples.hpp"
#include "sim/findings/clauses.hpp"
#include "sim/os/os.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/summary/legacy.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/commands/report.hpp"
#include "tools/faultline/commands/trials.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/what_if/axes.hpp"
#include "tools/faultline/what_if/grid.hpp"
#include "tools/faultline/what_if/names.hpp"
#include "tools/faultline/what_if/setup.hpp"

namespace faultline::plot {
namespace {

struct Varied {
  std::string name;  ///< empty if nothing is varied
  std::vector<Json> values = std::vector<Json>(1);

  void add_to(std::vector<std::string>& overrides, const Json& value) const {
    if (name.empty()) return;
    if (std::ranges::any_of(overrides,
                            [&](const auto& each) { return each.starts_with(name + "="); }))
      refuse(name, "is varied, and given once more (remove one)");
    overrides.push_back(what_if::override_of(name, value));
  }
};

Varied varied_by(const std::string& option, const std::string& text, std::uint64_t max_values) {
  Varied varied{"", {}};
  try {
    const what_if::NamedAxis given(text);
    varied.name = given.name;
    const Axis axis(given.name, given.values);
    if (axis.continuous()) throw BadValue("needs a step (as in \"10ms..100ms step 10ms\")");
    if (axis.count() > max_values)
      throw BadValue(fmt::format("has more than {} values (use a larger step)", max_values));
    for (std::uint64_t i = 0; i < axis.count(); ++i) varied.values.push_back(axis.value(i));
  } catch (const BadValue& error) {
    refuse(option + " " + text, error.what());
  }
  return varied;
}

/// Many elections need few requests, and a high load needs little time.
void add_cheap_defaults(std::vector<std::string>& overrides, const PlotOptions& options) {
  const auto is_given = [&](const std::string& name) {
    return std::ranges::any_of(overrides, [&](const std::string& each) {
      return each.starts_with(name + "=") || each.starts_with("/" + name + "=");
    });
  };
  if (options.cdf == std::vector<std::string>{"election_time"} && !is_given("load"))
    overrides.emplace_back("load=10/s");
  const bool has_incident = std::ranges::any_of(what_if::shorthands, [&](const auto& each) {
    return each.layer == what_if::Layer::incident && is_given(each.name);
  });
  if (options.x == "throughput" && !has_incident && !is_given("duration"))
    overrides.emplace_back("duration=2s");
}

void add_new_points(PlotPoints& points, const PlotOptions& options) {
  const Varied x = options.by_setting() ? varied_by("--x", options.x, 100) : Varied();
  const bool has_series = options.varies_series();
  const Varied series = has_series ? varied_by("--series", options.series, 12) : Varied();
  std::vector<std::pair<PlotPoint, what_if::Edits>> planned;
  for (const std::string& word : options.run.scenarios) {
    for (const Json& level : series.values) {
      what_if::Edits edits = options.run.overrides;
      series.add_to(edits, level);
      const std::string line = has_series ? series.name + " = " + shown_value(level) : "";
      for (const Json& value : x.values) {
        what_if::Edits& own = planned.emplace_back(PlotPoint{word, {}, value, line}, edits).second;
        x.add_to(own, value);
        if (!what_if::names_file(word)) add_cheap_defaults(own, options);
      }
    }
  }
  what_if::Grid grid(options.run.scenarios);
  for (const auto& [point, edits] : planned) grid.add(point.source, edits);
  points.adds_faults = grid.timer() > 0;
  grid.finish(options.run.seed);
  for (auto&& [point, cell] : std::views::zip(planned | std::views::keys, grid.cells)) {
    if (!cell.scenario || !cell.question) {
      if (!options.skip_invalid) throw BadInput(cell.problems);
      console().warn(fmt::format("skipped: {}", BadInput(cell.problems).what()));
      continue;
    }
    point.scenario = std::move(*cell.scenario);
    point.assumptions = cell.question->assumptions();
    point.word = point.source;
    point.compared = options.run.scenarios;
    point.overrides = cell.question->pinned_overrides();
    points.x_pointer = x.name.empty() || what_if::find_shorthand(x.name) != nullptr
                           ? x.name
                           : cell.question->pointer_of(x.name);
    if (!std::ranges::contains(points.inputs, point.source)) {
      points.inputs.append_range(inputs_of(point.source, point.scenario));
      warn_of_files({point.scenario});
      if (has_resamples(point.scenario.as_run)) console().warn(resamples_unused);
    }
    points.all.push_back(std::move(point));
  }
}

Json stored_json(const std::string& text, const std::string& path) {
  Json json = parse_or_discard(text);
  if (!json.contains("workloads")) refuse(path, "is not a result (run the scenario again)");
  summary::upgrade_availability(json["workloads"]);
  return json;
}

void add_stored_run(PlotPoints& points, const std::string& folder, const PlotOptions& options) {
  PlotPoint point{
      folder, read_stored_scenario(Document::read(folder + "/scenario.json"), registry(), folder)};
  const bool has_trials = !needs_loads(options) && Manifest(folder).offers("trials.json");
  const std::string path = folder + (has_trials ? "/trials.json" : "/result.json");
  point.summary = stored_json(text_of_file(path), path);
  if (needs_loads(options)) add_loads(point, point.summary, Json(point.summary));
  point.word = folder;
  const std::string series = folder + (has_trials ? "/trials_timeseries.csv" : "/timeseries.csv");
  if (std::filesystem::exists(series)) point.over_time = text_of_file(series);
  points.all.push_back(std::move(point));
}

/// One of its parameters runs along the axis, and the others tell the lines apart.
void add_stored_sweep(PlotPoints& points, const std::string& folder, const PlotOptions& options) {
  os::require_native("the sweep in " + folder);
  const SweepPlan plan = load_plan(folder, registry());
  std::vector<std::string> names = plan.names();
  std::size_t along = names.size();
  for (std::size_t i = 0; i < names.size(); ++i) {
    const std::string& pointer = plan.settings().axes[i].pointer();
    if (names[i] == "poisson" || names[i] == "constant") names[i] = "load";
    // An unknown name is refused below, with the names that would do.
    const auto is_x = [&] { return pointer == what_if::axis_key(plan.base().as_run, options.x); };
    if (names[i] == options.x || try_to<BadValue>(is_x).value_or(false)) along = i;
  }
  if (along == names.size())
    refuse(folder, fmt::format("holds a sweep (use --x with one of {}, without values)",
                               fmt::join(names, ", ")));
  points.x_pointer = plan.settings().axes[along].pointer();
  const SQLite::Database tables =
      open_database(SweepFolder(folder).tables_file(), SQLite::OPEN_READONLY);
  const auto add = [&](std::uint64_t number, const Scenario& scenario, Json summary) {
    const std::vector<Json> values = plan.values(number);
    PlotPoint point{folder, scenario, values[along]};
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (i != along)
        point.series += fmt::format("{}{} = {}", point.series.empty() ? "" : ", ", names[i],
                                    shown_value(values[i]));
    }
    point.summary = std::move(summary);
    points.all.push_back(std::move(point));
  };
  // A point without a result leaves a gap. A search skips points on purpose.
  const bool is_search = !plan.question().is_null();
  const std::size_t before = points.all.size();
  std::uint64_t gaps_left = is_search ? 0 : 1000;
  std::uint64_t next = 1;
  const auto add_gaps_until = [&](std::uint64_t end) {
    for (; next < end && gaps_left > 0; ++next, --gaps_left)
      add(next, plan.base(), {{"workloads", Json::object()}});
    next = end + 1;
  };
  std::uint64_t done = 0;
  std::uint64_t missing = plan.points();
  SQLite::Statement row(
      tables,
      "SELECT point, status, summary FROM points WHERE status IN ('done', 'left out') ORDER BY 1");
  for (; row.executeStep(); --missing) {
    add_gaps_until(column_uint64(row, 0));
    if (row.getColumn(1).getString() != "done") continue;
    ++done;
    add(column_uint64(row, 0), plan.scenario(column_uint64(row, 0)),
        stored_json(row.getColumn(2).getString(), tables.getFilename()));
  }
  add_gaps_until(plan.points() + 1);
  if (done == 0) points.all.resize(before);
  if (missing == 0 || is_search) return;
  points.caveats.push_back(
      fmt::format("an unfinished sweep, with {} of {} points", done, done + missing));
  console().warn(fmt::format("{} lacks {}. To finish it: faultline sweep --resume --out {}{}",
                             folder, with_count(to_size(missing), "point"), shell_path(folder),
                             plugin_options()));
}

bool needs_runs(const PlotOptions& options) {
  return !options.run.overrides.empty() || options.run.seed || options.run.trials ||
         options.varies_series() || options.x == "throughput" ||
         (!options.cdf.empty() && !options.phase.empty());
}

void add_stored(PlotPoints& points, const std::string& folder, const PlotOptions& options) {
  if (!holds_results(folder))
    refuse(folder, "cannot be drawn beside stored results (run it with --out first)");
  const bool is_sweep = std::filesystem::exists(SweepFolder(folder).tables_file());
  if (needs_runs(options) || (is_sweep ? needs_loads(options) : options.by_setting()))
    refuse(folder, "holds stored results, but the options need new runs (name a scenario instead)");
  if (is_sweep) return add_stored_sweep(points, folder, options);
  if (!Manifest(folder).offers("comparison.json")) return add_stored_run(points, folder, options);
  for (const std::string& each : compared_in(folder)) add_stored_run(points, each, options);
}

}  // namespace

bool holds_results(const std::string& word) {
  std::error_code error;
  return std::ranges::any_of(
      std::array{"/result.json", "/comparison.json", "/sweep.sqlite"},
      [&](const char* file) { return std::filesystem::exists(word + file, error); });
}

PlotPoints points_of(const PlotOptions& options, bool prefers_stored) {
  PlotPoints points;
  const std::vector<std::string>& words = options.run.scenarios;
  for (const std::string& word : words) {
    if (std::ranges::count(words, word) > 1)
      refuse(word, "is named twice (use --series to vary it)");
  }
  if (prefers_stored || std::ranges::any_of(words, [](const auto& word) {
        return holds_results(word) && what_if::names_file(word);
      })) {
    for (const std::string& folder : words) add_stored(points, folder, options);
  } else {
    add_new_points(points, options);
  }
  if (points.all.empty())
    refuse(words.front(), "has no point to draw (choose other values, or finish its sweep)");
  std::map<std::string, std::set<std::string>> namesakes;
  for (const PlotPoint& point : points.all) namesakes[point.scenario.name].insert(point.source);
  for (PlotPoint& point : points.all) {
    if (namesakes[point.scenario.name].size() == 1) point.source = point.scenario.name;
    if (point.assumptions.empty()) point.assumptions = what_if::setup_of(point.scenario);
  }
  return points;
}

std::string phase_of(const PlotPoint& point, const std::string& start) {
  const Scenario& scenario = point.scenario;
  if (start.empty() || start == "all" || scenario.faults.empty()) return "all";
  std::string found;
  for (const std::string& name : planned_phases(scenario)) {
    if (name == start || (found.empty() && name.starts_with(start + " "))) found = name;
  }
  return found;
}

void add_loads(PlotPoint& point, Json& measured, const Json& result) {
  point.capacity_caveat =
      findings::no_cpu_clause(summary::read_summary(result).services_without_cpu());
  bool is_rough = false;
  for (Json& workload : measured["workloads"]) {
    for (auto& [phase, metrics] : workload["phases"].items()) {
      // Older results have no capacity, and none has one where the utilisation law may not hold.
      const Json& limits = member_at(result, {"bottlenecks", phase});
      if (limits.empty() || metrics["capacity"].is_number() ||
          member_at(limits[0], {"saturated"}) == true ||
          !(number_at(metrics, {"availability"}) >= 0.9) ||
          !(number_at(limits[0], {"utilisation"}) > 0))
        continue;
      metrics["capacity"] = number_at(limits[0], {"load"}) / number_at(limits[0], {"utilisation"});
      is_rough |= member_at(limits[0], {"saturates_at"}).is_null();
    }
  }
  if (is_rough)
    point.capacity_caveat += "; only rough, since a hot row's lock or batching may move the limit";
  for (const auto& [name, service] : member_at(result, {"services"}).items()) {
    for (const auto& [phase, rates] : member_at(service, {"request_rate_by_node"}).items()) {
      Json& metrics = measured["services"][name]["phases"][phase];
      for (std::size_t i = 0; i < rates.size(); ++i) {
        metrics["node"][service.at("nodes").at(i).get<std::string>()] = rates[i];
        Json& sum =
            metrics["shard"][std::to_string(i * service.value("copies", 1U) / rates.size())];
        sum = (sum.is_null() ? 0 : sum.get<double>()) + rates[i].get<double>();
      }
    }
  }
}

bool needs_loads(const PlotOptions& options) {
  return options.by_member() || std::ranges::contains(options.y, "capacity");
}

PlotPoint at_load(PlotPoint point, double load) {
  std::erase_if(point.overrides, [](const auto& each) { return each.starts_with("load="); });
  point.overrides.push_back(fmt::format("load={:.0f}/s", std::ceil(load)));
  what_if::Grid grid(point.compared);
  grid.add(point.word, point.overrides);
  grid.finish(point.scenario.seed);
  what_if::GridCell& cell = grid.cells.front();
  if (!cell.scenario || !cell.question) throw BadInput(cell.problems);
  point.scenario = std::move(*cell.scenario);
  point.assumptions = cell.question->assumptions();
  return point;
}

}  // namespace faultline::plot
