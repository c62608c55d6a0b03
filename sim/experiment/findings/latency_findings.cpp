#include "sim/experiment/findings/latency_findings.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/service_metrics.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

std::string median_and_p99(const Json& metrics) {
  return fmt::format("{} at the median and {} at p99",
                     wording::duration(number_at(metrics, {"latency", "p50"})),
                     wording::duration(number_at(metrics, {"latency", "p99"})));
}

/// By p99 before any fault, the slowest first.
std::vector<Ranked> slowest_workloads(const Json& result) {
  const Json& workloads = member_at(result, {"workloads"});
  auto all = ranking(workloads, [](const Json& workload) {
    return number_at(workload, {"phases", baseline_phase(workload.at("phases")), "latency", "p99"});
  });
  // A handful of requests has no percentiles.
  const auto is_tiny = [&](const Ranked& workload) {
    return number_at(workloads, {workload.name, "phases", "all", "operations"}) < 10;
  };
  if (!std::ranges::all_of(all, is_tiny)) std::erase_if(all, is_tiny);
  return all;
}

/// A sentence, if a slow sync at the workload's target is a good part of its writes' latency.
std::string wait_for_fsync(const Json& result, const std::string& workload, const Json& kinds) {
  const Json& workloads = member_at(result, {"workloads"});
  const Json& services = member_at(result, {"services"});
  const std::string target = string_at(workloads, {workload, "target"});
  const Json& slow = member_at(services, {target, "slow_fsync"});
  if (slow.is_null()) return "";
  const double sync = number_at(slow, {"mean"});
  const Json& writes = member_at(kinds, {"put", "latency"});
  if (!(sync >= 0.1 * number_at(writes, {"p50"}) && number_at(writes, {"p99"}) >= sync)) return "";
  const bool reads_too =
      slow.at("blocks_reads") == true && number_at(kinds, {"get", "latency", "p99"}) >= sync;
  return fmt::format(" {} for the fsyncs of {}, which take {} on average (disk.fsync).",
                     reads_too ? "Both reads and writes wait" : "Writes wait", target,
                     wording::duration(sync));
}

}  // namespace

std::optional<Finding> finding_of_latency(const Json& result) {
  const Json& workloads = member_at(result, {"workloads"});
  const auto all = slowest_workloads(result);
  if (all.empty()) return std::nullopt;
  const auto metrics_of = [&](const Ranked& workload) -> const Json& {
    const Json& phases = workloads.at(workload.name).at("phases");
    return phases.at(baseline_phase(phases));
  };
  const Json& metrics = metrics_of(all.front());
  const Json& kinds = member_at(metrics, {"kinds"});
  const auto medians = ranking(kinds, [](const Json& kind) {
    return number_at(kind, {"latency", "p50"});
  });
  const auto regions = ranking(member_at(metrics, {"regions"}), [](const Json& region) {
    return number_at(region, {"latency", "p50"});
  });
  std::string text = "latency is " + median_and_p99(metrics);
  if (all.size() > 1 && all.front().value > 1.1 * all.back().value) {
    text += fmt::format(" for {}; for {} it is {}", all.front().name, all.back().name,
                        median_and_p99(metrics_of(all.back())));
  } else if (regions.size() > 1 && regions.front().value > 2 * regions.back().value) {
    const Json& by_region = metrics.at("regions");
    text = fmt::format("latency is {} from {}, and {} from {}",
                       median_and_p99(by_region.at(regions.front().name)), regions.front().name,
                       median_and_p99(by_region.at(regions.back().name)), regions.back().name);
  } else if (medians.size() > 1 && medians.front().value > 1.25 * medians.back().value) {
    const std::string& slow = medians.front().name;
    const std::string commonest =
        ranking(kinds, [](const Json& kind) { return number_at(kind, {"operations"}); })
            .front()
            .name;
    const bool is_majority =
        2 * number_at(kinds, {commonest, "operations"}) > number_at(metrics, {"operations"});
    const std::string& fast = is_majority && commonest != slow ? commonest : medians.back().name;
    text = fmt::format("{} take {}, {} {}", wording::operations_of_kind(fast),
                       median_and_p99(kinds.at(fast)), wording::operations_of_kind(slow),
                       median_and_p99(kinds.at(slow)));
  }
  const std::string phase = baseline_phase(workloads.at(all.front().name).at("phases"));
  if (phase == "before") text = "without faults, " + text;
  if (number_at(metrics, {"availability"}) < 0.99) text += " (of successful requests only)";
  return Finding{wording::sentence(text) + wait_for_fsync(result, all.front().name, kinds),
                 Finding::Tone::plain, "latency", all.front().name};
}

std::optional<Finding> finding_of_slowest_hop(const Json& result) {
  const Json& workloads = member_at(result, {"workloads"});
  const auto all = slowest_workloads(result);
  if (all.empty()) return std::nullopt;
  const Json& workload = workloads.at(all.front().name);
  const Json& path = member_at(workload, {"latency_by_hop", "all", "p99"});
  if (path.is_null() || path.at("hops").empty()) return std::nullopt;
  std::vector<Ranked> parts{{"in the client's timeouts and backoff", path.at("client")}};
  for (const Json& hop : path.at("hops")) {
    const auto service = hop.at("service").get<std::string>();
    parts.push_back({"queueing for " + service, hop.at("queue")});
    if (path.at("hops").size() == 1) break;
    parts.push_back({"on the network to " + service, hop.at("network")});
    const std::string untraced = wording::listed(untraced_upstreams(result, service));
    parts.push_back({"in " + service + (untraced.empty() ? "" : " or waiting for " + untraced),
                     hop.at("work")});
  }
  const Ranked largest = std::ranges::max(parts, {}, &Ranked::value);
  const double share = largest.value / path.at("total").get<double>();
  if (!(share >= 0.4)) return std::nullopt;
  return Finding{fmt::format("A request at p99{} spends {} of its time ({}) {}.",
                             for_workload(result, all.front().name), wording::whole_percent(share),
                             wording::duration(largest.value), largest.name),
                 Finding::Tone::plain, "latency-by-hop", all.front().name};
}

}  // namespace faultline
