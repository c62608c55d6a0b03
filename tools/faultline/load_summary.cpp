#include "tools/faultline/load_summary.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/service_metrics.hpp"
#include "sim/experiment/findings/wording.hpp"
#include "sim/run/result/service_usage.hpp"

#include "tools/faultline/terminal.hpp"

namespace faultline {
namespace {

using wording::whole_percent;

std::string rate_text(double rate) {
  return rate > 0 && rate < 10 ? fmt::format("{:.2g}", rate) : terminal::count(rate);
}

/// The findings name the first; here are the others that are saturated.
std::string also_saturated(const Json& bottlenecks) {
  std::vector<std::string> others;
  for (std::size_t i = 1; i < bottlenecks.size(); ++i) {
    others.push_back(fmt::format("{}{} ({})", i == 1 ? "also saturated: " : "",
                                 bottlenecks[i]["of"].get<std::string>(),
                                 wording::resource_in_use(bottlenecks[i])));
  }
  return others.empty() ? "" : terminal::filled(others, "; ");
}

/// An inference server's pool is its accelerators.
std::string pool_heading(const Json& result, const std::string& phase) {
  bool threads = false;
  bool accelerators = false;
  for (const Json& service : result["services"]) {
    const Json& metrics = service["phases"][phase];
    const bool accelerated = metrics.contains("accelerator_utilisation");
    accelerators |= accelerated;
    threads |= !accelerated && metrics["thread_utilisation"].is_number();
  }
  if (!accelerators) return "threads";
  return threads ? "thr/GPU" : "GPU";
}

}  // namespace

std::string load_summary(const Json& result, bool verbose) {
  const std::string phase = bottleneck_phase(result);
  terminal::Table table({phase == "all" ? "load" : "load, " + phase, "requests/s", "busiest node",
                         "in queue", "in service", "of latency", "CPU", "disk", "network",
                         pool_heading(result, phase)});
  const Json& bottlenecks = result["bottlenecks"][phase];
  double unaccounted = 1;
  bool batches_syncs = false;
  std::string untraced;
  for (const auto& [name, service] : result["services"].items()) {
    const Json& metrics = service["phases"][phase];
    const auto cell = [&](const char* metric, std::string (*as)(double)) {
      return metrics[metric].is_number() ? as(metrics[metric].get<double>()) : "-";
    };
    const bool traced = !service.contains("parts") || metrics["service_time"].is_number();
    if (const auto names = untraced_upstreams(result, name); traced && !names.empty()) {
      untraced += terminal::paragraph(
          fmt::format("the time in {} includes any wait for {}", name, wording::listed(names)));
    }
    table.add(
        {"  " + name, cell("request_rate", rate_text), cell("request_rate_max", rate_text),
         cell("queue_time", terminal::milliseconds), cell("service_time", terminal::milliseconds),
         traced ? cell("latency_share", whole_percent) : "-",
         cell("cpu_utilisation", whole_percent), cell("disk_utilisation", whole_percent),
         cell("network_utilisation", whole_percent), cell("thread_utilisation", whole_percent)});
    std::size_t column = 6;
    for (const char* metric :
         {"cpu_utilisation", "disk_utilisation", "network_utilisation", "thread_utilisation"}) {
      if (metrics[metric] >= saturation) table.tint(column, terminal::Tone::bad);
      ++column;
    }
    if (metrics["latency_share"].is_number()) unaccounted -= metrics["latency_share"].get<double>();
    batches_syncs =
        batches_syncs ||
        (!bottlenecks.empty() && bottlenecks[0]["saturated"] == false &&
         metrics["disk_utilisation"] > bottlenecks[0]["utilisation"].get<double>() + 0.05);
  }
  // Shares add up only where all are of the same operations.
  if (result["workloads"].size() == 1 && unaccounted < 1) {
    table.add({"  network, clients", "", "", "", "", whole_percent(std::max(unaccounted, 0.0))},
              terminal::Tone::dim);
  }
  if (!verbose) table.drop_columns_of({"", "-", "0 %", "<1 %", "0.00 ms"}, 3);
  std::string text = table.text() + also_saturated(bottlenecks) + untraced;
  if (batches_syncs)
    text += "  disk syncs are batched (group commit), so they do not limit throughput\n";
  return text + "\n";
}

}  // namespace faultline
