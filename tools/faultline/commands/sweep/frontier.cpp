#include "tools/faultline/commands/sweep/frontier.hpp"

#include <algorithm>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/frontier_search.hpp"
#include "sim/findings/sweep.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/topology/shared_hosts.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/commands/sweep/summary.hpp"
#include "tools/faultline/screens/extrapolation_summary.hpp"
#include "tools/faultline/screens/page_screen.hpp"
#include "tools/faultline/screens/trial_summary.hpp"
#include "tools/faultline/terminal/console.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

FrontierQuestion read_question(const FrontierOptions& options, const SweepPlan& plan) {
  FrontierQuestion question;
  const auto read = [](const char* option, const std::string& text, const auto& how) {
    try {
      how();
    } catch (const BadValue& error) {
      refuse(fmt::format("{} \"{}\"", option, text), error.what());
    }
  };
  for (const std::string& text : options.where) {
    read("--where", text,
         [&] { question.bounds.push_back(read_frontier_bound(text, plan.base())); });
  }
  for (const std::string& text : options.minimise) {
    if (!question.costs.empty() && question.costs.back().figure) {
      refuse("--minimise " + text, "follows a metric, which never ties (put the metric last)");
    }
    read("--minimise", text, [&] {
      question.costs.push_back(read_frontier_cost(text, plan));
      if (!question.costs.back().figure) cost_of_point(question.costs.back(), plan, 1);
    });
  }
  question.looks = frontier_looks(options.first_trials, options.most_trials);
  return question;
}

findings::Names trade_offs_in(const SweepTables& tables, std::uint64_t answer) {
  summary::Harms own;
  summary::Harms least;
  tables.each_point([&](const SweepPoint& point) {
    const summary::Harms harms = measure_harms(summary::read_summary(point.summary));
    if (point.point == answer) own = harms;
    keep_least_harms(least, harms, point.point == answer ? "" : std::to_string(point.point));
  });
  return findings::trade_offs_of(own, least);
}

/// Prints the result of a finished search.
class FrontierPrinter {
 public:
  FrontierPrinter(const SweepPlan& plan, const FrontierOptions& options, FrontierSearch& search)
      : plan_(plan), options_(options), search_(search), question_(search.question()) {}

  int say(const Json& result) {
    const Json scaled =
        extrapolation_of(result["answer"].is_null()
                             ? plan_.base()
                             : plan_.scenario(result["answer"]["point"].get<std::uint64_t>()));
    const std::string caveats =
        extrapolation_line(scaled) + extrapolation_caveats(scaled) +
        (scaled.is_null() ? ""
                          : "a point also fails if anything would be overloaded at full size\n") +
        shared_host_warnings(plan_.base()) + sweep_caveats(search_.tables().database());
    if (options_.json) {
      print_json(result);
      fmt::print(stderr, "{}", caveats);
    } else {
      const findings::Page page{.title = plan_.base().name, .tables = {table(result)}};
      fmt::print("{}{}{}", page_text(page), caveats, conclusion(result));
      if (!options_.out.empty()) fmt::print("\nresults {}/frontier.json\n", options_.out);
    }
    if (!result["answer"].is_null()) return exit_ok;
    const std::size_t open =
        search_.count(FrontierVerdict::undecided) + search_.count(FrontierVerdict::cut_short);
    return open > 0 ? exit_undecided : exit_unmet;
  }

 private:
  static findings::Cell cell_of(const Json& estimate, const NamedMetric& metric) {
    if (estimate["value"].is_null() && estimate.contains("unanswered"))
      return {wording::percent(estimate["unanswered"].get<double>()) + " unsuccessful"};
    if (estimate["value"].is_null()) return {"-"};
    return findings::interval_cell(summary::read_record<summary::Measured>(estimate),
                                   std::string(name_of(metric.unit)));
  }

  findings::Table table(const Json& result) const {
    findings::Table points{"points", "", plan_.names()};
    for (const Json& point : result["points"]) {
      if (!point.contains("trials")) continue;
      findings::Row& row =
          points.rows.emplace_back(findings::Row{"point " + point["point"].dump()});
      for (const Json& value : point["values"]) row.cells.push_back({shown_value(value)});
      points.put("trials", {point["trials"].dump()});
      for (const FrontierBound& bound : question_.bounds)
        points.put(bound.text, cell_of(point["figures"][bound.text], bound.figure));
      if (const auto* cost = question_.measured_cost()) {
        findings::Cell cell = cell_of(point["figures"][cost->text], *cost);
        if (search_.failures_behind_cost(point["point"]) > 0) mark_understated(cell);
        if (cell.understated) points.notes = {findings::failures_note};
        points.put(cost->text, cell);
      }
      const auto verdict = point["verdict"].get<std::string>();
      points.put("verdict",
                 {.text = verdict,
                  .tone = verdict == "meets" ? summary::Tone::good : summary::Tone::plain});
    }
    return points;
  }

  std::string caveat(std::uint64_t point, const FrontierBound& bound) const {
    const TriedPoint& tried = search_.tried().at(point);
    const Json& figure = tried.figures[bound.text];
    if (figure["low"].is_null() || figure["low"] != figure["high"]) return "";
    return alike_in_all(fmt::format("\"{}\"", bound.text), tried.trials);
  }

  std::string conclusion(const Json& result) const {
    std::string text;
    if (result["answer"].is_null()) {
      text = search_.count(FrontierVerdict::undecided) > 0
                 ? "no point is proven to meet the constraints, but some may (raise --max-trials)\n"
             : search_.count(FrontierVerdict::cut_short) > 0
                 ? "no point is known to meet the constraints\n"
                 : "every point violates a constraint\n";
    } else {
      const auto best = result["answer"]["point"].get<std::uint64_t>();
      text = layout::sentence(fmt::format("cheapest point that meets the constraints: point {}, {}",
                                          best, plan_.words(best)));
      if (const auto* cost = question_.measured_cost(); cost && cost->metric == "cost.monthly") {
        const double amount = search_.tried().at(best).figures[cost->text]["value"];
        text += fmt::format("{}: {} {}\n", cost->text, wording::money(amount),
                            plan_.scenario(best).pricing->list.currency);
      }
      for (const Json& each : result["trade_offs"])
        text += layout::wrap("  trade-off: ", each.get<std::string>(), 4);
      for (const FrontierBound& bound : question_.bounds) text += caveat(best, bound);
      if (const std::size_t near = search_.as_cheap_as(best); near > 0) {
        text += fmt::format("{} may be as cheap: the confidence intervals of {} overlap\n", near,
                            question_.costs.back().text);
      }
      if (const std::size_t others = search_.count(FrontierVerdict::meets) - 1; others > 0) {
        text += fmt::format("{} more of the points tried {} the constraints\n", others,
                            others == 1 ? "meets" : "meet");
      }
      if (const std::size_t open = search_.count(FrontierVerdict::undecided); open > 0) {
        text += fmt::format("{} {} undecided and may be as cheap, or cheaper\n", open,
                            open == 1 ? "is" : "are");
      }
    }
    if (const std::size_t cut = search_.count(FrontierVerdict::cut_short); cut > 0) {
      text += fmt::format(
          "{} cannot be decided: a workload stopped before a constraint's phase ended\n", cut);
    }
    const std::size_t dearer = search_.untried();
    if (dearer > 0)
      text += fmt::format("{} more expensive {} not run\n", dearer,
                          dearer == 1 ? "point was" : "points were");
    text += fmt::format("all verdicts together have 95 % confidence ({:.4g} % for each interval)\n",
                        question_.confidence * 100);
    return text;
  }

  const SweepPlan& plan_;
  const FrontierOptions& options_;
  FrontierSearch& search_;
  const FrontierQuestion& question_;
};

}  // namespace

CLI::App* add_frontier_command(CLI::App& app, FrontierOptions& options) {
  CLI::App* command = app.add_subcommand(
      "frontier", "Find the cheapest parameter values that meet given constraints");
  add_varying_options(*command, options);
  command
      ->add_option("--where", options.where,
                   "METRIC [of WORKLOAD][, PHASE] < VALUE (or >), such as \"latency.p99 < 50ms\" "
                   "(repeatable)")
      ->type_name("CONDITION")
      ->required()
      ->take_all()
      ->allow_extra_args(false);
  command
      ->add_option("--minimise,--minimize", options.minimise,
                   "a sum of parameters (\"/a/b + 2*/c/d\") or a metric; repeat it to break ties")
      ->type_name("COST")
      ->required()
      ->take_all()
      ->allow_extra_args(false);
  command->add_option("--trials", options.first_trials, "initial trials for each point")
      ->capture_default_str();
  command->add_option("--max-trials", options.most_trials, "maximum trials for an undecided point")
      ->capture_default_str();
  command->add_flag("--json", options.json, "print frontier.json instead of a table");
  command->footer(
      "exit status: 0 found, 1 every point violates a constraint, 2 bad input, 4 undecided\n"
      "example: faultline frontier scenarios/cap/quorum-ap.json --vary "
      "/services/store/read_quorum=1..3 \\\n"
      "           --where \"stale_reads < 0.1%\" --minimize latency.mean");
  return command;
}

int frontier_command(FrontierOptions options) {
  const auto executor = executor_of(options);
  constexpr std::uint64_t most = 100'000;
  if (options.first_trials < 2 || options.most_trials < options.first_trials ||
      options.most_trials > most) {
    refuse(fmt::format("--trials {} --max-trials {}", options.first_trials, options.most_trials),
           fmt::format("must satisfy 2 <= trials <= max-trials <= {}", most));
  }
  if (options.resume && options.out.empty())
    refuse("--resume", "needs the --out of the interrupted search");
  std::optional<ScratchFolder> scratch;
  if (options.out.empty()) scratch.emplace();
  SweepOptions planned = options;
  planned.trials = options.most_trials;
  SweepPlan plan = plan_of(planned);
  const bool about_cost = std::ranges::any_of(options.minimise, is_cost_metric) ||
                          std::ranges::any_of(options.where, is_cost_metric);
  if (about_cost && !plan.base().pricing) {
    planned.overrides.push_back(fmt::format("/prices={}", built_in_prices));
    plan = plan_of(planned, /*quiet=*/true);
  }
  options.axis_keys = planned.axis_keys;
  FrontierQuestion question = read_question(options, plan);
  plan.set_question({{"where", options.where},
                     {"minimise", options.minimise},
                     {"first_trials", options.first_trials},
                     {"most_trials", options.most_trials}});
  const std::string out = scratch ? scratch->path() : options.out;
  options.resume = options.resume && SweepFolder(out).holds_sweep();
  SweepFolder(out).check(plan, options.resume, inputs_of(options.scenario, plan.base()));
  if (!options.resume) ask_whether_so_many(plan, options, options.first_trials);
  std::set<std::uint64_t> left_out;
  if (const int status = settle_points(plan, options, left_out); status != exit_ok) return status;
  std::vector<std::uint64_t> points = settle_question(question, plan, left_out);
  try {
    FrontierSearch search(plan, std::move(question), options, out, std::move(points),
                          executor.get(), console());
    if (const int status = search.run(); status != exit_ok) return status;
    Json result = search.result();
    if (!result["answer"].is_null()) {
      result["trade_offs"] = trade_offs_in(search.tables(), result["answer"]["point"]);
      Manifest(out).write("frontier.json", json_content(result));
    }
    return FrontierPrinter(plan, options, search).say(result);
  } catch (const CannotWriteSweep& error) {
    if (!scratch) throw;
    refuse(out, "cannot be written: " + error.why() +
                    " (free some space, or use --out, which also allows --resume)");
  }
}

}  // namespace faultline
