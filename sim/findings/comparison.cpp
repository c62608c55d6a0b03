#include "sim/findings/comparison.hpp"

#include <set>

#include <fmt/ranges.h>

#include "sim/findings/contrasts.hpp"

namespace faultline::findings {
namespace {

using summary::harm_name;

/// A hot shard costs no latency until it is saturated, so no other finding would tell of it.
struct UnevenLoad {
  std::string run;
  summary::HotShard hot_shard;
  Names even;  ///< the runs without one; empty if `run` has the most shards of all, and still one
  FAULTLINE_FINDING("uneven_load", run, hot_shard, even)

  Finding text() const {
    return {fmt::format("The load of {} is {}uneven.{}{}", run, even.empty() ? "still " : "", hot_shard_text(hot_shard),
                        even.empty() ? "" : " No shard is hot in " + wording::listed(even) + "."),
            Tone::plain, "throughput"};
  }
};

/// An anomaly that the settings of only some runs allow, and that none of the runs met.
struct UnmetRisk {
  std::string risk, why{};
  Names runs{};
  FAULTLINE_FINDING("unmet_risk", risk, why, runs)

  Finding text() const {
    return {fmt::format("No run had {}, but {} can have them{}: {}.", wording::in_words(risk), wording::listed(runs), runs.size() > 1 ? ". In " + runs[0] : "", why),
            Tone::plain, "consistency"};
  }
};

struct NotCompared {
  std::string first;
  Names runs{};
  FAULTLINE_FINDING("not_compared", first, runs)

  Finding text() const {
    return {fmt::format("Not compared, since no workload has the name of one in {}: {}.", first, wording::listed(runs)), Tone::bad, "architecture"};
  }
};

struct CostContrast {
  std::string cheapest, dearest, currency;
  Measured least, most;
  FAULTLINE_FINDING("cost_contrast", cheapest, dearest, currency, least, most)

  Finding text() const {
    return {fmt::format("Cost: {} is the cheapest at {} {} a month; {} costs {}, {:.0f} % more.", cheapest, wording::number(least), currency, dearest,
                        wording::number(most), 100 * (most / least - 1)),
            Tone::plain, "cost"};
  }
};

struct OtherHarms {
  std::string run, rival;
  std::vector<summary::WorseHarm> harms{};
  FAULTLINE_FINDING("other_harms", run, rival, harms)

  Finding text() const {
    Names texts;
    for (const summary::WorseHarm& each : harms) texts.push_back(worse_text(each));
    return {fmt::format("Compared with {}, {} {}.", rival, run, fmt::join(texts, "; "))};
  }
};

struct OtherDifferences {
  Names titles;
  FAULTLINE_FINDING("other_differences", titles)

  Finding text() const { return {fmt::format("They also differ in {}.", fmt::join(titles, ", "))}; }
};

/// The phase in which `value` of any run is highest, among those that all of them have.
std::string worst_common_phase(const ComparedRuns& runs, const std::string& workload, double (*value)(const Requests&)) {
  std::pair<double, std::string> worst{0, "all"};
  for (const Requests& phase : runs[0].summary.workloads[workload].phases) {
    const auto lacks = [&](const ComparedRun& run) { return !run.summary.workloads[workload].phases.contains(phase.name); };
    if (phase.name == "all" || std::ranges::any_of(runs, lacks)) continue;
    for (const ComparedRun& run : runs) {
      const double own = value(run.summary.workloads[workload].phases[phase.name]);
      if (own > worst.first) worst = {own, phase.name};
    }
  }
  return worst.second;
}

/// In the order in which they matter.
std::vector<Dimension> dimensions_of(const ComparedRuns& runs, const Workload& first) {
  const std::string workload = first.name;
  const std::string whose = joined_by("of", among_several(runs[0].summary, first));
  const auto any_run = [&](const auto& holds) {
    return std::ranges::any_of(runs, [&](const ComparedRun& run) { return holds(run.summary); });
  };
  const std::string failing = worst_common_phase(runs, workload, [](const Requests& each) { return 1 - each.least_served().served(); });
  const std::string stale = worst_common_phase(runs, workload, [](const Requests& each) { return each.stale_fraction.value; });
  const std::string slow = worst_common_phase(runs, workload, [](const Requests& each) { return each.latency.p99.value; });
  const std::string usual = any_run([&](const Summary& run) { return run.workloads[workload].baseline().name != "before"; }) ? "all" : "before";
  const auto titled = [&](const std::string& metric, const std::string& phase) {
    return metric + whose + (phase == "before" ? " without faults" : wording::in_phase(phase));
  };
  const auto harm = [&](const char* key, const std::string& title, const char* chart, const summary::ComparedMetric& metric, double min_affected = 0) {
    const summary::HarmKind& kind = summary::harm_kinds()[key];
    // Availability is shown in place of the failures, to which the ratio applies.
    return Dimension{title, chart, kind.unit, metric, kind.complement ? 1 : kind.ratio.value, kind.complement ? 0.005 : kind.gap.value, "", min_affected, harm_name(key, metric.of)};
  };
  const auto in_phase = [&](const char* path, const std::string& title, const char* chart, const std::string& phase, double min_affected = 0) {
    const auto value_of = [=](const Summary& run) { return run.workloads[workload].phases[phase].numbers(path); };
    return harm(path, titled(title, phase), chart, {value_of, workload, phase, path}, min_affected);
  };
  const bool has_sides = any_run([&](const Summary& run) { return !run.workloads[workload].phases[failing].sides.empty(); });
  const bool regional = first.all().regions.size() > 1;
  const auto least_served = [=](const Summary& run) { return run.workloads[workload].phases[failing].least_served().served(); };
  const auto longest_outage = [=](const Summary& run) {
    return run.workloads.contains(workload) ? run.workloads[workload].longest_outage().length : Measured();
  };
  const bool rolls_back = any_run([](const Summary& run) { return run.total("rolled_back_writes") > 0; });
  std::string loss = rolls_back ? "rolled back" : "lost";
  if (any_run([](const Summary& run) { return run.total("discarded_writes") > 0; }))
    loss = rolls_back ? "rolled back, or discarded in a conflict" : "discarded in a conflict";
  return {harm("availability", titled(has_sides ? "availability on the worst side" : regional ? "availability in the worst region" : "availability", failing), "availability",
               {least_served, workload, failing, has_sides ? "sides.worst.availability" : regional ? "regions.worst.availability" : "availability"}, 0.001),
          in_phase("stale_fraction", "stale reads", "staleness", stale),
          in_phase("lost_updates", "lost updates", "consistency", "all"),
          harm("lost_writes", "acknowledged writes " + loss, "consistency", {[](const Summary& run) { return run.total("lost_writes"); }}),
          in_phase("latency.p50", "median latency", "latency", usual, 0.25),
          harm("outage.longest", "longest outage" + whose, "availability", {longest_outage, workload, "all", regional || has_sides ? "" : "outage.longest"}),
          in_phase("latency.p99", "tail latency (p99)", "latency", slow, 0.005),
          in_phase("latency.p99", "tail latency (p99)", "latency", usual, 0.005),
          in_phase("goodput", "goodput", "throughput", usual, 0.05)};
}

/// A hot shard that only some runs have.
std::optional<Finding> hot_shard_contrast(const ComparedRuns& runs) {
  UnevenLoad facts;
  for (const ComparedRun& run : runs) {
    bool is_even = std::ranges::any_of(run.summary.services, [](const Service& each) { return each.copies > 1; });
    for (const summary::Sharding& each : run.summary.diagnosis.sharding) {
      if (!each.hot_shard) continue;
      is_even = false;
      if (facts.run.empty()) facts = {run.name, *each.hot_shard, facts.even};
    }
    if (is_even) facts.even.push_back(run.name);
  }
  return facts.run.empty() || facts.even.empty() ? std::nullopt : std::optional(finding(facts));
}

/// A shard that is hot with the most shards too, however much the other metrics improve.
std::optional<Finding> lasting_hot_shard(const ComparedRuns& runs) {
  for (const summary::Sharding& service : runs[0].summary.diagnosis.sharding) {
    const auto hot = [&](const ComparedRun& run) { return run.summary.diagnosis.sharding[service.name].hot_shard.value_or(summary::HotShard{}); };
    const auto shards = [&](const ComparedRun& run) { return hot(run).shards.value_or(0); };
    const auto [fewest, most] = std::ranges::minmax_element(runs, {}, shards);
    if (shards(*fewest) > 0 && shards(*fewest) < shards(*most)) return finding(UnevenLoad{most->name, hot(*most), {}});
  }
  return std::nullopt;
}

std::optional<Finding> unmet_risk(const ComparedRuns& runs, const std::string& risk) {
  UnmetRisk facts{risk};
  for (const ComparedRun& run : runs) {
    const auto met_it = [&](const Workload& each) { return each.all().numbers(risk) > 0; };
    if (run.summary.total(risk) > 0 || std::ranges::any_of(run.summary.workloads, met_it)) return std::nullopt;
    for (const Service& each : run.summary.services) {
      if (each.risk(risk).empty()) continue;
      if (facts.runs.empty()) facts.why = each.risk(risk);
      facts.runs.push_back(run.name);
      break;
    }
  }
  return facts.runs.empty() || facts.runs.size() == runs.size() ? std::nullopt : std::optional(finding(facts));
}

/// The cheapest and the most expensive run, if their bills differ enough.
std::optional<Finding> cost_contrast(const ComparedRuns& runs) {
  const summary::ComparedMetric monthly{[](const Summary& run) { return run.bill().monthly; }};
  std::vector<std::pair<double, std::size_t>> bills;
  std::set<std::string> currencies;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const auto& prices = runs[i].summary.cost;
    if (!prices || !(runs[i].summary.bill().monthly > 0)) continue;
    bills.emplace_back(runs[i].summary.bill().monthly, i);
    currencies.insert(prices->currency);
  }
  if (currencies.size() != 1) return std::nullopt;
  const auto [least, most] = std::ranges::minmax(bills);
  if (most.first < summary::harm_kinds()["cost.monthly"].ratio * least.first ||
      significance(runs, monthly, least.second, most.second) != summary::Significance::significant)
    return std::nullopt;
  return finding(CostContrast{runs[least.second].name, runs[most.second].name, *currencies.begin(), least.first, most.first});
}

/// Adds a finding for each run that is worse in a harm which no finding has `told`.
void add_untold_harms(const ComparedRuns& runs, const std::set<std::string>& told, bool brief, Findings& found) {
  std::vector<summary::Harms> harms;
  summary::Harms best;
  for (const ComparedRun& run : runs) keep_least_harms(best, harms.emplace_back(measure_harms(run.summary)), run.name);
  const bool tells_latency = std::ranges::count(found, "latency", &Finding::chart) > 0;
  std::set<std::string> titles;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    OtherHarms facts{runs[i].name, runs.size() == 2 ? runs[1 - i].name : "the best of the others"};
    for (const summary::WorseHarm& harm : worse_harms(best, harms[i])) {
      const std::string title = harm.name.substr(0, harm.name.rfind(" of "));
      if (told.contains(harm.name) || told.contains(title)) continue;
      const bool of_latency = harm.is.kind().kind == "latency";
      if (of_latency) {
        const std::string of = harm.name.substr(harm.name.find(" of ") + 4);
        const Requests& faster = std::ranges::find(runs, harm.was.at, &ComparedRun::name)->summary.workloads[of].baseline();
        if (hidden_failures(faster, runs[i].summary.workloads[of].phases[faster.name]).known()) continue;
      }
      facts.harms.push_back(harm);
      if (!of_latency || !tells_latency) titles.insert(title);
    }
    if (!facts.harms.empty() && !brief) found.push_back(finding(facts));
  }
  if (brief && !titles.empty()) found.push_back(finding(OtherDifferences{{titles.begin(), titles.end()}}));
}

/// One sentence if all runs rest on the same guesses; else those of the first two that have any.
std::string caveats_of_compared(const ComparedRuns& runs) {
  std::string first = guess_caveat(runs[0].summary.leading_guesses());
  const auto is_alike = [&](const ComparedRun& run) { return guess_caveat(run.summary.leading_guesses()) == first; };
  if (std::ranges::all_of(runs, is_alike)) return first;
  std::string text;
  std::size_t count = 0;
  for (const ComparedRun& run : runs) {
    const std::string own = guess_caveat(run.summary.leading_guesses(), "The result of " + run.name);
    if (!own.empty() && ++count <= 2) text += own;
  }
  return count > 2 ? fmt::format("{} The same goes for {} more.", text, count - 2) : text;
}

}  // namespace

Findings findings_of_comparison(const ComparedRuns& runs, bool brief) {
  Findings found;
  const CapSides sides(runs);
  if (sides.has_both()) found.push_back(finding(sides));
  std::vector<std::vector<Dimension>> by_workload;
  for (const Workload& each : runs[0].summary.workloads) {
    const auto has_it = [&](const ComparedRun& run) { return run.summary.workloads.contains(each.name); };
    if (std::ranges::count_if(runs, has_it) > 1) by_workload.push_back(dimensions_of(runs, each));
  }
  NotCompared apart{runs[0].name};
  for (const ComparedRun& run : runs) {
    const auto is_shared = [&](const Workload& each) { return runs[0].summary.workloads.contains(each.name); };
    if (std::ranges::none_of(run.summary.workloads, is_shared)) apart.runs.push_back(run.name);
  }
  if (!apart.runs.empty()) found.push_back(finding(apart));
  if (by_workload.empty()) return found;

  Contrasts contrasts(runs);
  std::map<std::string, std::string> harm_of_sentence;
  for (std::size_t i = 0; i < by_workload.front().size(); ++i) {
    for (const std::vector<Dimension>& dimensions : by_workload) {
      const auto contrast = contrasts.of(dimensions[i]);
      if (contrast && harm_of_sentence.insert_or_assign(contrast->harm, dimensions[i].harm).second) found.push_back(*contrast);
    }
  }
  add_service_contrasts(runs, contrasts, found);
  // Where the runs are CP and AP, the first sentence has said why.
  if (const auto& cause = contrasts.cause(); cause && !sides.has_both()) {
    const auto difference = std::ranges::find(found, cause->chart, &Finding::chart);
    if (difference != found.end()) found.insert(difference + 1, *cause);
  }
  if (const auto hot = hot_shard_contrast(runs)) found.push_back(*hot);
  if (const auto unproven = contrasts.unproven()) found.push_back(*unproven);
  const auto cost = cost_contrast(runs);
  found.resize(std::min(found.size(), max_findings - (cost ? 1 : 0)));
  if (cost) found.push_back(*cost);

  std::set<std::string> told{harm_name("cost.monthly")};
  if (sides.has_both()) told.insert(harm_name("linearizable"));
  for (const Finding& each : found) told.insert({harm_of_sentence[each.harm], harm_name(each.metric)});
  Findings risks;
  for (const char* key : {"loss_risk", "stale_risk"}) {
    if (const auto unmet = unmet_risk(runs, summary::harm_kinds()[key].risk)) {
      risks.push_back(*unmet);
      told.insert(harm_name(key));
    }
  }
  add_untold_harms(runs, told, brief && found.size() >= max_findings, found);
  if (found.empty()) {
    const bool is_open = contrasts.latency_is_open();
    found.push_back({.harm = is_open ? "No difference was found, but latencies cannot be compared: they "
                                       "leave out too many failed requests."
                                     : "No clear difference: availability, stale reads, lost writes, "
                                       "latency and goodput are about the same.",
                     .chart = "latency", .id = is_open ? "latency_not_comparable" : "no_difference"});
  }
  if (const auto hot = lasting_hot_shard(runs)) found.push_back(*hot);
  found.insert(found.end(), risks.begin(), risks.end());
  found.front().caveats += caveats_of_compared(runs);
  return found;
}

}  // namespace faultline::findings
