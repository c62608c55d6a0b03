// How long requests take without faults, and what they wait for.
#include <cmath>

#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

/// Describes the slowest workload, or the two workloads, regions or kinds that differ most.
struct UsualLatency {
  struct Group {
    std::string name;
    Measured p50, p99;
    FAULTLINE_FIELDS(name, p50, p99)

    std::string text() const {
      return fmt::format("{} at the median and {} at p99", wording::duration(p50),
                         wording::duration(p99));
    }
  };
  std::string phase;
  Measured availability;
  Group slow;
  Group fast{};
  std::string by{};        ///< "workload", "region" or "kind"; empty if there is only `slow`
  std::string fsync_of{};  ///< the service whose fsyncs are a good part of the writes' latency
  std::optional<summary::SlowFsync> fsync{};
  summary::Keyed<std::string> waits_for{};
  bool too_short = false;        ///< The run is too short for its queue to reach a steady state.
  std::string kind{};            ///< Only these requests differ by region.
  Measured region_round_trip{};  ///< It is known if the slow requests took about as long or longer.
  FAULTLINE_FINDING("latency", phase, availability, slow, fast, by, fsync_of, fsync, waits_for,
                    too_short, kind, region_round_trip)

  Finding text() const {
    std::string text =
        (kind.empty() ? "latency is " : wording::operations_of_kind(kind) + " take ") + slow.text();
    if (by == "workload")
      text += fmt::format(" for {}; for {} it is {}", slow.name, fast.name, fast.text());
    if (by == "region")
      text += fmt::format(" from {}, and {} from {}", slow.name, fast.text(), fast.name);
    if (by == "kind") {
      text = fmt::format("{} take {}, {} {}", wording::operations_of_kind(fast.name), fast.text(),
                         wording::operations_of_kind(slow.name), slow.text());
    }
    Sentences all =
        wording::sentence((phase == "before" ? "without faults, " : "") + text +
                          (availability < 0.99 ? " (of successful requests only)" : ""));
    if (fsync) {
      all += fmt::format("{} for the fsyncs of {}, which take {} on average (disk.fsync).",
                         fsync->blocks_reads ? "Both reads and writes wait" : "Writes wait",
                         fsync_of, wording::duration(fsync->mean));
    }
    if (too_short)
      all += "So close to saturation, a longer run may give very different figures (--duration).";
    Finding found{.harm = all, .chart = "latency", .cause = fsync ? "" : waits_text(waits_for)};
    if (region_round_trip > 0)
      found.cause += "A round trip between regions takes at least " +
                     wording::duration(region_round_trip) + ".";
    return found;
  }
};

/// Before any fault, the slowest first.
std::vector<const Workload*> slowest_workloads(const Summary& run,
                                               Measured Requests::Latency::*metric) {
  auto all =
      ranking(run.workloads, [&](const Workload& each) { return each.baseline().latency.*metric; });
  // A handful of requests has no percentiles.
  const auto is_tiny = [](const Workload* each) { return each->all().operations < 10; };
  if (!std::ranges::all_of(all, is_tiny)) std::erase_if(all, is_tiny);
  return all;
}

/// The mean wait of n requests at the utilisation u has a relative standard error of about
/// 2 / ((1 - u) sqrt(n)) in an M/M/1 queue (Whitt, "Planning queueing simulations", 1989).
bool is_too_short(const Summary& run, const Workload& workload) {
  const Requests& usual = workload.baseline();
  const auto& busiest = run.bottlenecks(usual.name);
  if (busiest.empty() || busiest[0].saturated || run.trials.known()) return false;
  const Workload::Path& path = workload.latency_by_hop(usual.name).p50;
  double queueing = 0;
  for (const Workload::Hop& hop : path.hops) queueing += hop.queue;
  const double error = 2 / ((1 - busiest[0].utilisation) * std::sqrt(usual.operations));
  return error * queueing / path.total > 0.25;
}

}  // namespace

std::optional<Finding> finding_of_latency(const Summary& run) {
  const auto differ = [](const auto& all, Measured Requests::Latency::*metric) {
    return !all.empty() &&
           all.front()->baseline().latency.*metric > 1.1 * (all.back()->baseline().latency.*metric);
  };
  auto all = slowest_workloads(run, &Requests::Latency::p99);
  if (all.empty()) return std::nullopt;
  bool by_workload = differ(all, &Requests::Latency::p99);
  if (auto by_median = slowest_workloads(run, &Requests::Latency::p50);
      !by_workload && differ(by_median, &Requests::Latency::p50)) {
    all = std::move(by_median);
    by_workload = true;
  }
  const Workload& workload = *all.front();
  const Requests& usual = workload.baseline();
  const auto group = [](const std::string& name, const Requests& of) {
    return UsualLatency::Group{name, of.latency.p50, of.latency.p99};
  };
  UsualLatency facts{usual.name, usual.success_fraction, group(workload.name, usual)};
  const auto contrast = [&](const char* by, const Requests& slow, const Requests& fast) {
    facts = {usual.name, usual.success_fraction, group(slow.name, slow), group(fast.name, fast),
             by};
  };
  const auto median = [](const Requests& each) { return each.latency.p50; };
  const auto regions = ranking(usual.regions, median);
  const auto kinds = ranking(usual.kinds, median);
  const auto uneven = std::ranges::find_if(
      usual.kinds, [&](const Requests& each) { return regions_differ(usual, each.name); });
  if (by_workload) {
    facts.fast = group(all.back()->name, all.back()->baseline());
    facts.by = "workload";
  } else if (regions_differ(usual)) {
    contrast("region", *regions.front(), *regions.back());
  } else if (uneven != usual.kinds.end()) {
    const auto own = ranking(
        usual.regions, [&](const Requests& each) { return median(each.kinds[uneven->name]); });
    facts.slow = group(own.front()->name, own.front()->kinds[uneven->name]);
    facts.fast = group(own.back()->name, own.back()->kinds[uneven->name]);
    facts.by = "region";
    facts.kind = uneven->name;
  } else if (!kinds.empty() && median(*kinds.front()) > 1.25 * median(*kinds.back())) {
    const Requests* commonest =
        ranking(usual.kinds, [](const Requests& each) { return each.operations; }).front();
    const bool is_majority =
        2 * commonest->operations > usual.operations && commonest != kinds.front();
    contrast("kind", *kinds.front(), *(is_majority ? commonest : kinds.back()));
  }
  // A store that spans regions decides the latency, even behind an application.
  const Measured trip = run.measured.front().region_round_trip;
  if (run.measured.size() == 1 && facts.slow.p50 > 0.8 * trip) facts.region_round_trip = trip;
  const std::string& store =
      run.measured.size() == 1 && (facts.by == "region" || facts.region_round_trip.known())
          ? run.measured.front().name
          : workload.target;
  for (const auto& [kind, what] : run.services[store].waits_for) {
    if (!by_workload && usual.kinds.contains(kind)) facts.waits_for[kind] = what;
  }
  const Requests::Latency& writes = usual.kinds["put"].latency;
  if (const auto& sync = run.services[workload.target].slow_fsync;
      sync && sync->mean >= 0.1 * writes.p50 && writes.p99 >= sync->mean) {
    facts.fsync_of = workload.target;
    facts.fsync = {sync->mean, sync->blocks_reads && usual.kinds["get"].latency.p99 >= sync->mean};
  }
  facts.too_short = is_too_short(run, workload);
  return finding(facts, workload.name);
}

}  // namespace faultline::findings
