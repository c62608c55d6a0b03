// The options of `faultline plot`.
#include <CLI/CLI.hpp>

#include "sim/os/os.hpp"

#include "tools/faultline/commands/plot/measures.hpp"
#include "tools/faultline/help/help.hpp"

namespace faultline {

CLI::App* add_plot_command(CLI::App& app, plot::PlotOptions& options) {
  CLI::App* command = app.add_subcommand(
      "plot", "Draw one chart: a metric against a setting or time, or a distribution");
  const auto add = [&](const char* name, auto& value, const char* type, const char* help) {
    return command->add_option(name, value, help)->type_name(type)->allow_extra_args(false);
  };
  RunOptions& run = options.run;
  command
      ->add_option("SCENARIO", run.scenarios,
                   std::string(scenario_help) + "; or the --out of run, compare or sweep")
      ->required();
  complete_with(add("--y", options.y, "METRIC,...",
                    "the metrics below, each in a panel of its own; p50+p99 share one")
                    ->delimiter(','),
                plot::plotted_metrics());
  add("--x", options.x, "NAME=VALUES",
      "a setting or an option below, as in R=1..3, load=1000/s,5000/s or crash=0..3; time; "
      "throughput (raises the load until overload); since_write; or scenario, shard or node, for "
      "bars");
  add("--against", options.against, "METRIC",
      "put this metric on the x axis, with a point for each scenario or value of --x");
  add("--series", options.series, "NAME=VALUES",
      "a line for each value; for the clients of each region or side of a partition; or for the "
      "load of each shard or node");
  add("--cdf", options.cdf, "METRIC,...",
      "the distribution of latency, read_latency, write_latency, staleness or election_time, or of "
      "any metric over time or over trials")
      ->delimiter(',')
      ->excludes("--x", "--y", "--against");
  add("--show", options.show, "WHAT",
      "operations (the latency and outcome of each), roles (and terms of the nodes), or the "
      "messages of a stale_read or a lost_write")
      ->check(CLI::IsMember({"operations", "roles", "stale_read", "lost_write"}).description(""))
      ->excludes("--x", "--y", "--cdf", "--against");
  command->add_flag("--lesson", options.lesson,
                    "--lesson=SECTION chooses among the file's lessons");
  add("--of", options.of, "NAME", "only this workload or service");
  complete_with(add("--phase", options.phase, "PHASE", "before, during or after the fault, or all"),
                {"before", "during", "after", "all"});
  command->add_option("--trials", run.trials, "runs of each point, for 95 % confidence bands");
  add("--log", options.log, "x|y|xy|none",
      "the logarithmic axes (default: for values such as 1,10,100, or that span three decades)")
      ->check(CLI::IsMember({"x", "y", "xy", "none"}).description(""));
  command->get_option("--show")->excludes("--phase", "--trials", "--log");
  add("--title", options.title, "TEXT", "the title (default: what the chart shows)");
  add("--x-title", options.x_title, "TEXT", "the title of the x axis");
  add("--y-title", options.y_titles, "TEXT", "the title of the y axis (repeat it for each panel)");
  add("--legend", options.legend, "NAME,...", "the names of the lines, in the legend's order")
      ->delimiter(',');
  command->get_option("--show")->excludes("--x-title", "--y-title", "--legend");
  add("--size", options.size, "SIZE", "pixels, or a ratio such as 4:3")->capture_default_str();
  run.out = os::is_native ? "plot.png" : "plot.svg";  // PNG needs rsvg-convert.
  add("--out", run.out, "FILE", "a .png, .svg, .pdf, .csv, or .json for Vega-Lite")
      ->capture_default_str();
  command->add_flag("--open", run.open, "open the chart");
  command->add_flag("--skip-invalid", options.skip_invalid,
                    "skip points that are not valid scenarios (such as R > N)");
  command->add_flag("--no-reruns", run.no_reruns,
                    "add no fault or region to a chart whose metric hardly shows");
  add_override_options(*command, run.overrides, run.seed);
  command->add_option("-j,--jobs", run.jobs, "parallel runs");
  command->footer(
      "metrics:\n"
      "  latency      p50, p90, p99, p999, max, latency (the mean), read_p99, write_p50, ...\n"
      "  failures     availability, write_availability, outage, recovery_time, leader_changes\n"
      "  consistency  stale_reads, missed_own_writes, lost_writes, lost_updates, lag, "
      "diverged_keys,\n"
      "               leaders, fresh_reads (by the time since the write)\n"
      "  throughput   goodput, capacity (a projection), cpu, messages_per_operation, cost\n"
      "  sharding     load (with --x shard or node), imbalance, keys_moved, moved_bytes\n"
      "  others       any metric of a phase in run --json, such as staleness.time_max\n\n"
      "example: faultline plot mongodb --shards 4 --skew 1.2 --x shard --y load\n"
      "example: faultline plot cache/write-back\n"
      "example: faultline plot cassandra:ONE cassandra:QUORUM --x load=1000/s,5000/s --y p99\n"
      "example: faultline plot quorum:ap --x R=1..3 --series W=1..3 --y stale_reads --out "
      "stale.pdf\n"
      "example: faultline plot quorum:cp quorum:ap --regions 3 --cdf latency\n"
      "example: faultline plot postgres mongodb etcd --crash leader --y availability");
  return command;
}

}  // namespace faultline
