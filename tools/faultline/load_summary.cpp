#include "tools/faultline/load_summary.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/run/result/service_usage.hpp"

#include "tools/faultline/terminal.hpp"

namespace faultline {
namespace {

std::string whole_percent(double share) {
  return share > 0 && share < 0.01 ? "<1 %" : fmt::format("{:.0f} %", share * 100);
}

std::string rate_text(double rate) {
  return rate > 0 && rate < 10 ? fmt::format("{:.2g}", rate) : terminal::count(rate);
}

/// To two significant digits.
std::string rough_rate(double rate) {
  const double unit = std::pow(10, std::floor(std::log10(rate)) - 1);
  return rate_text(std::round(rate / unit) * unit);
}

bool is_saturated(const Json& bottlenecks) {
  return !bottlenecks.empty() && bottlenecks[0]["saturated"].get<bool>();
}

/// The whole run if something was saturated throughout; else the longest phase in which something
/// was; else the time before any fault, from which a projection is surest.
std::string phase_to_show(const Json& result) {
  const Json& bottlenecks = result["bottlenecks"];
  if (is_saturated(bottlenecks["all"])) return "all";
  std::string chosen = bottlenecks.contains("before") ? "before" : "all";
  if (!bottlenecks[chosen].empty() && bottlenecks[chosen][0]["load"] == 0) chosen = "all";
  double longest = 0;
  for (const Json& phase : result["phases"]) {
    const double length = phase["to"].get<double>() - phase["from"].get<double>();
    const auto name = phase["name"].get<std::string>();
    if (length <= longest || !is_saturated(bottlenecks[name])) continue;
    longest = length;
    chosen = name;
  }
  return chosen;
}

/// "shard, CPU 100 % on 4 of 8 hosts"
std::string bottleneck_text(const Json& entry) {
  const auto resource = entry["resource"].get<std::string>();
  const auto of = entry["of"].get<std::string>();
  // What is not saturated yet has its present utilisation in the table.
  const std::string utilisation =
      entry["saturated"].get<bool>() ? " " + whole_percent(entry["utilisation"].get<double>()) : "";
  if (resource == "link") return fmt::format("link {}, bandwidth{}", of, utilisation);
  const bool threads = resource == "threads";
  const std::string name = threads ? "thread pool" : resource == "cpu" ? "CPU" : resource;
  const auto places = entry["out_of"].get<std::size_t>();
  std::string text = fmt::format("{}, {}{} on {} of {} {}{}", of, name, utilisation,
                                 entry["on"].get<std::size_t>(), places, threads ? "node" : "host",
                                 places == 1 ? "" : "s");
  const auto others = entry["shared_with"].get<std::vector<std::string>>();
  if (!others.empty()) text += fmt::format(" (shared with {})", fmt::join(others, ", "));
  if (entry["waits_for_calls"].get<bool>()) text += " (mostly waiting for calls)";
  return text;
}

std::string bottleneck_lines(const Json& bottlenecks, const std::string& phase) {
  if (bottlenecks.empty()) return {};
  const Json& first = bottlenecks[0];
  if (!is_saturated(bottlenecks)) {
    if (first["saturates_at"].is_null()) return {};
    return fmt::format("bottleneck: none at {} operations/s; first at about {}/s: {}\n",
                       rate_text(first["load"].get<double>()),
                       rough_rate(first["saturates_at"].get<double>()), bottleneck_text(first));
  }
  std::string line = "bottleneck: " + bottleneck_text(first);
  if (phase != "all") line += ", " + (phase == "before" ? "before the first fault" : phase);
  std::string text = terminal::tinted(line, terminal::Tone::bad) + "\n";
  std::vector<std::string> others;
  for (std::size_t i = 1; i < bottlenecks.size(); ++i) {
    others.push_back((i == 1 ? "also saturated: " : "") + bottleneck_text(bottlenecks[i]));
  }
  return others.empty() ? text : text + terminal::filled(others, "; ");
}

}  // namespace

std::string load_summary(const Json& result) {
  const std::string phase = phase_to_show(result);
  terminal::Table table({phase == "all" ? "load" : "load, " + phase, "requests/s", "busiest node",
                         "in queue", "in service", "of latency", "CPU", "disk", "network",
                         "threads"});
  const Json& bottlenecks = result["bottlenecks"][phase];
  double unaccounted = 1;
  bool batches_syncs = false;
  for (const auto& [name, service] : result["services"].items()) {
    const Json& metrics = service["phases"][phase];
    const auto cell = [&](const char* metric, std::string (*as)(double)) {
      return metrics[metric].is_number() ? as(metrics[metric].get<double>()) : "-";
    };
    table.add({"  " + name, cell("request_rate", rate_text), cell("request_rate_max", rate_text),
               cell("queue_time", terminal::milliseconds),
               cell("service_time", terminal::milliseconds), cell("latency_share", whole_percent),
               cell("cpu_utilisation", whole_percent), cell("disk_utilisation", whole_percent),
               cell("network_utilisation", whole_percent),
               cell("thread_utilisation", whole_percent)});
    std::size_t column = 6;
    for (const char* metric :
         {"cpu_utilisation", "disk_utilisation", "network_utilisation", "thread_utilisation"}) {
      if (metrics[metric] >= saturation) table.tint(column, terminal::Tone::bad);
      ++column;
    }
    if (metrics["latency_share"].is_number()) unaccounted -= metrics["latency_share"].get<double>();
    batches_syncs = batches_syncs || (!is_saturated(bottlenecks) && !bottlenecks.empty() &&
                                      metrics["disk_utilisation"] >
                                          bottlenecks[0]["utilisation"].get<double>() + 0.05);
  }
  // Shares add up only where all are of the same operations.
  if (result["workloads"].size() == 1 && unaccounted < 1) {
    table.add({"  network, clients", "", "", "", "", whole_percent(std::max(unaccounted, 0.0))},
              terminal::Tone::dim);
  }
  std::string text = table.text() + bottleneck_lines(bottlenecks, phase);
  if (batches_syncs)
    text += "  disk syncs are batched (group commit), so they limit no throughput\n";
  return text + "\n";
}

}  // namespace faultline
