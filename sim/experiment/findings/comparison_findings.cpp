#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/findings/contrasts.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/harms.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/shard_findings.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

/// In the order in which they matter.
std::vector<Dimension> dimensions_of(const std::vector<ComparedRun>& runs,
                                     const std::string& workload) {
  const Json& workloads = runs.front().result.at("workloads");
  const std::string whose = workloads.size() > 1 ? " of " + workload : "";
  const auto metrics = [workload](const Json& result, const std::string& phase) -> const Json& {
    return member_at(result, {"workloads", workload, "phases", phase});
  };
  // The phase in which `value` of any run is highest, among those that all of them have.
  const auto worst_phase = [&](const auto& value) {
    std::pair<double, std::string> worst{0, "all"};
    for (const auto& [name, unused] : workloads.at(workload).at("phases").items()) {
      const std::string phase = name;
      const auto lacks = [&](const ComparedRun& run) {
        return metrics(run.result, phase).is_null();
      };
      if (phase == "all" || std::ranges::any_of(runs, lacks)) continue;
      for (const ComparedRun& run : runs) {
        const double own = value(metrics(run.result, phase));
        if (own > worst.first) worst = {own, phase};
      }
    }
    return worst.second;
  };
  const auto titled = [&](const std::string& metric, const std::string& phase) {
    return metric + whose + (phase == "before" ? " without faults" : wording::in_phase(phase));
  };
  const std::string failing =
      worst_phase([](const Json& phase) { return 1 - worst_region_availability(phase); });
  const std::string stale =
      worst_phase([](const Json& phase) { return number_at(phase, {"stale_fraction"}); });
  const std::string slow = worst_phase([](const Json& phase) {
    return number_at(phase, {"latency", "p99"});
  });
  const bool all_have_baseline = std::ranges::all_of(runs, [&](const ComparedRun& run) {
    return baseline_phase(member_at(run.result, {"workloads", workload, "phases"})) == "before";
  });
  const std::string usual = all_have_baseline ? "before" : "all";
  const bool regional = member_at(metrics(runs.front().result, "all"), {"regions"}).size() > 1;
  const auto measured = [=](const std::string& path, const std::string& phase) {
    const Json::json_pointer at(find_builtin_metric(path)->pointer);
    const auto value_of = [=](const Json& of) {
      const Json& all = metrics(of, phase);
      return all.contains(at) && all[at].is_number() ? all[at].get<double>() : std::nan("");
    };
    return ComparedMetric{value_of, workload, phase, path};
  };
  const ComparedMetric in_worst_region{
      [=](const Json& of) { return worst_region_availability(metrics(of, failing)); }, workload,
      failing, "regions.worst.availability"};
  const ComparedMetric lost_writes{
      [](const Json& of) { return total_of_services(of, "lost_writes"); }};
  const auto any_has = [&](const char* metric) {
    return std::ranges::any_of(
        runs, [&](const ComparedRun& run) { return total_of_services(run.result, metric) > 0; });
  };
  std::string kinds_of_loss = any_has("rolled_back_writes") ? "rolled back" : "lost";
  if (any_has("discarded_writes")) {
    kinds_of_loss = kinds_of_loss == "lost" ? "discarded in a conflict"
                                            : "rolled back, or discarded in a conflict";
  }
  const auto harm = [&](const char* key, const std::string& title, const char* chart,
                        const ComparedMetric& metric, double min_affected = 0) {
    const Json& own = declared_harms().at(key);
    const std::string name = harm_name(key, metric.of);
    // Availability is shown in place of the failures, to which the ratio applies.
    const bool inverts = own.contains("complement");
    const double ratio = inverts ? 1 : own.value("ratio", 1.0);
    const double gap = inverts ? 0.005 : own.value("gap", 0.0);
    const auto format = [key](double value) {
      return harm_value_text({{"harm", key}, {"value", value}});
    };
    return Dimension{title, chart, metric, format, ratio, gap, {}, min_affected, name};
  };
  const auto latency = [&](const char* title, const char* path, const std::string& phase,
                           double min_affected) {
    return harm(path, titled(title, phase), "latency", measured(path, phase), min_affected);
  };
  const auto longest_outage = [=](const Json& of) {
    const Json& own = member_at(of, {"workloads", workload});
    return own.contains("outages") ? worst_outage(own).value_or(WorstOutage{}).length : NAN;
  };
  return {
      harm("availability",
           titled(regional ? "availability in the worst region" : "availability", failing),
           "availability", regional ? in_worst_region : measured("availability", failing), 0.001),
      harm("stale_fraction", titled("stale reads", stale), "staleness",
           measured("stale_fraction", stale)),
      harm("lost_updates", "lost updates" + whose, "consistency", measured("lost_updates", "all")),
      harm("lost_writes", "acknowledged writes " + kinds_of_loss, "consistency", lost_writes),
      latency("median latency", "latency.p50", usual, 0.25),
      harm("outage.longest", "longest outage" + whose, "availability",
           {longest_outage, workload, "all", regional ? "" : "outage.longest"}),
      latency("tail latency (p99)", "latency.p99", slow, 0.005),
      latency("tail latency (p99)", "latency.p99", usual, 0.005),
      harm("goodput", titled("goodput", usual), "throughput", measured("goodput", usual), 0.05)};
}

/// A hot shard that only some runs have. It costs no latency until it is saturated.
std::optional<Finding> hot_shard_contrast(const std::vector<ComparedRun>& runs) {
  std::vector<std::string> even;
  std::string hot;
  for (const ComparedRun& run : runs) {
    std::string own;
    bool has_shards = false;
    for (const auto& [name, service] : member_at(run.result, {"services"}).items()) {
      own += hot_shard_text(run.result, name);
      has_shards |= number_at(service, {"copies"}) > 1;
    }
    if (own.empty() && has_shards) even.push_back(run.name);
    if (!own.empty() && hot.empty()) hot = run.name + " is uneven." + own;
  }
  if (hot.empty() || even.empty()) return std::nullopt;
  return Finding{fmt::format("The load of {} No shard is hot in {}.", hot, wording::listed(even)),
                 Finding::Tone::plain, "throughput"};
}

/// A shard that is hot with the most shards too, however much the other metrics improve.
std::optional<Finding> lasting_hot_shard(const std::vector<ComparedRun>& runs) {
  for (const auto& service : member_at(runs.front().result, {"services"}).items()) {
    const auto shards = [&](const ComparedRun& run) {
      return number_at(run.result, {"diagnosis", "sharding", service.key(), "hot_shard", "shards"});
    };
    if (!std::ranges::all_of(runs, [&](const auto& run) { return shards(run) > 0; })) continue;
    const auto [fewest, most] = std::ranges::minmax_element(runs, {}, shards);
    if (shards(*fewest) == shards(*most)) continue;
    return Finding{fmt::format("The load of {} is still uneven.{}", most->name,
                               hot_shard_text(most->result, service.key())),
                   Finding::Tone::plain, "throughput"};
  }
  return std::nullopt;
}

/// An anomaly that the settings of only some runs allow, and that none of the runs met.
std::optional<Finding> unmet_risk(const std::vector<ComparedRun>& runs, const std::string& risk) {
  std::vector<std::string> exposed;
  std::string why;
  for (const ComparedRun& run : runs) {
    for (const char* group : {"services", "workloads"}) {
      for (const Json& each : member_at(run.result, {group})) {
        if (number_at(each, {"phases", "all", risk}) > 0) return std::nullopt;
        const std::string own = string_at(each, {"risks", risk});
        if (own.empty() || std::ranges::count(exposed, run.name) > 0) continue;
        if (exposed.empty()) why = own;
        exposed.push_back(run.name);
      }
    }
  }
  if (exposed.empty() || exposed.size() == runs.size()) return std::nullopt;
  return Finding{fmt::format("No run had {}, but {} can have them{}: {}.", wording::in_words(risk),
                             wording::listed(exposed),
                             exposed.size() > 1 ? ". In " + exposed.front() : "", why),
                 Finding::Tone::plain, "consistency"};
}

/// The runs that share no workload with the first.
std::vector<std::string> runs_apart(const std::vector<ComparedRun>& runs) {
  std::vector<std::string> names;
  for (const ComparedRun& run : runs) {
    bool shares = false;
    for (const auto& [workload, unused] : run.result.at("workloads").items()) {
      shares = shares || runs.front().result.at("workloads").contains(workload);
    }
    if (!shares) names.push_back(run.name);
  }
  return names;
}

/// The cheapest and the most expensive run, if their bills differ by 2 % or more.
std::optional<Finding> cost_contrast(const std::vector<ComparedRun>& runs,
                                     const Significance& significance) {
  const ComparedMetric monthly{[](const Json& of) {
    return number_at(of.at("workloads").front(), {"phases", billed_phase(of), "cost", "monthly"});
  }};
  std::vector<std::pair<double, std::size_t>> bills;
  std::set<std::string> currencies;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const double bill = monthly.value_of(runs[i].result);
    if (!(bill > 0)) continue;
    bills.emplace_back(bill, i);
    currencies.insert(member_at(runs[i].result, {"cost", "currency"}).get<std::string>());
  }
  if (currencies.size() != 1) return std::nullopt;
  const auto [least, most] = std::ranges::minmax(bills);
  if (most.first < number_at(declared_harms(), {"cost.monthly", "ratio"}) * least.first ||
      significance.of(monthly, least.second, most.second) != Significance::Verdict::significant) {
    return std::nullopt;
  }
  return Finding{
      fmt::format("Cost: {} is the cheapest at {} {} a month; {} costs {}, {:.0f} % more.",
                  runs[least.second].name, wording::number(least.first), *currencies.begin(),
                  runs[most.second].name, wording::number(most.first),
                  100 * (most.first / least.first - 1)),
      Finding::Tone::plain, "cost"};
}

/// Adds a sentence for each run that is worse in a harm which no finding has `told`.
void add_untold_harms(const std::vector<ComparedRun>& runs, const std::set<std::string>& told,
                      bool brief, std::vector<Finding>& found) {
  Json harms;
  Json best;
  std::set<std::string> titles;
  for (const ComparedRun& run : runs) {
    harms.push_back(measure_harms(run.trials.is_object() ? run.trials : run.result));
    keep_least_harms(best, harms.back(), run.name);
  }
  for (std::size_t i = 0; i < runs.size(); ++i) {
    std::vector<std::string> texts;
    for (const WorseHarm& harm : worse_harms(best, harms[i])) {
      const std::string title = harm.name.substr(0, harm.name.rfind(" of "));
      if (told.contains(harm.name) || told.contains(title)) continue;
      if (harm.kind == "latency") {
        const ComparedRun& faster =
            *std::ranges::find(runs, string_at(best, {harm.name, "at"}), &ComparedRun::name);
        const std::string of = harm.name.substr(harm.name.find(" of ") + 4);
        const Json& phases = member_at(faster.result, {"workloads", of, "phases"});
        if (!failures_caveat(faster, runs[i], of, baseline_phase(phases)).empty()) continue;
      }
      texts.push_back(harm.text);
      if (harm.kind != "latency" || std::ranges::count(found, harm.kind, &Finding::chart) == 0)
        titles.insert(title);
    }
    if (texts.empty() || brief) continue;
    const std::string rival = runs.size() == 2 ? runs[1 - i].name : "the best of the others";
    found.push_back(
        {fmt::format("Compared with {}, {} {}.", rival, runs[i].name, fmt::join(texts, "; ")),
         Finding::Tone::plain, ""});
  }
  if (!brief || titles.empty()) return;
  found.push_back(
      {fmt::format("They also differ in {}.", fmt::join(titles, ", ")), Finding::Tone::plain, ""});
}

/// One sentence if all runs rest on the same guesses; else those of the first two that have any.
std::string caveats_of_compared(const std::vector<ComparedRun>& runs) {
  std::string first = leading_caveat(runs.front().result);
  const auto is_alike = [&](const ComparedRun& run) { return leading_caveat(run.result) == first; };
  if (std::ranges::all_of(runs, is_alike)) return first;
  std::string text;
  std::size_t count = 0;
  for (const ComparedRun& run : runs) {
    const std::string own = leading_caveat(run.result, "The result of " + run.name);
    if (!own.empty() && ++count <= 2) text += own;
  }
  return count > 2 ? fmt::format("{} The same goes for {} more.", text, count - 2) : text;
}

}  // namespace

std::vector<Finding> findings_of_comparison(const std::vector<ComparedRun>& runs, bool brief) {
  std::vector<Finding> found;
  if (const CapSides sides(runs); sides.has_both()) found.push_back(sides.trade_off());
  std::vector<std::vector<Dimension>> by_workload;
  for (const auto& [workload, unused] : runs.front().result.at("workloads").items()) {
    const std::string name = workload;
    const auto has_it = [&](const ComparedRun& run) {
      return run.result.at("workloads").contains(name);
    };
    if (std::ranges::count_if(runs, has_it) > 1) by_workload.push_back(dimensions_of(runs, name));
  }
  if (const auto apart = runs_apart(runs); !apart.empty()) {
    found.push_back({fmt::format("Not compared, since no workload has the name of one in {}: {}.",
                                 runs.front().name, wording::listed(apart)),
                     Finding::Tone::bad, "architecture"});
  }
  if (by_workload.empty()) return found;
  Contrasts contrasts(runs);
  std::map<std::string, std::string> harm_of_sentence;
  for (std::size_t i = 0; i < by_workload.front().size(); ++i) {
    for (const std::vector<Dimension>& dimensions : by_workload) {
      const auto finding = contrasts.of(dimensions[i]);
      if (!finding) continue;
      harm_of_sentence[finding->harm] = dimensions[i].harm;
      if (std::ranges::count(found, finding->harm, &Finding::harm) == 0) found.push_back(*finding);
    }
  }
  add_service_contrasts(runs, contrasts, found);
  // Where the runs are CP and AP, the first sentence has said why.
  if (const auto& cause = contrasts.cause(); cause && !CapSides(runs).has_both()) {
    const auto difference = std::ranges::find(found, cause->chart, &Finding::chart);
    if (difference != found.end()) found.insert(difference + 1, *cause);
  }
  if (const auto hot = hot_shard_contrast(runs)) found.push_back(*hot);
  const auto cost = cost_contrast(runs, contrasts.significance());
  if (const auto unproven = contrasts.unproven()) found.push_back(*unproven);
  found.resize(std::min(found.size(), max_findings - (cost ? 1 : 0)));
  if (cost) found.push_back(*cost);
  std::set<std::string> told{harm_name("cost.monthly")};
  if (CapSides(runs).has_both()) told.insert(harm_name("linearizable"));
  for (const Finding& each : found)
    told.insert({harm_of_sentence[each.harm], harm_name(each.metric)});
  std::vector<Finding> risks;
  for (const char* key : {"loss_risk", "stale_risk"}) {
    if (const auto unmet = unmet_risk(runs, string_at(declared_harms(), {key, "risk"}))) {
      risks.push_back(*unmet);
      told.insert(harm_name(key));
    }
  }
  add_untold_harms(runs, told, brief && found.size() >= max_findings, found);
  if (found.empty() && contrasts.latency_is_open()) {
    found.push_back(
        {"No difference was found, but latencies cannot be compared: they leave out "
         "too many failed requests.",
         Finding::Tone::plain, "latency"});
  }
  if (found.empty()) {
    found.push_back(
        {"No clear difference: availability, stale reads, lost writes, latency and "
         "goodput are about the same.",
         Finding::Tone::plain, "latency"});
  }
  if (const auto hot = lasting_hot_shard(runs)) found.push_back(*hot);
  found.insert(found.end(), risks.begin(), risks.end());
  found.front().caveats += caveats_of_compared(runs);
  return found;
}

}  // namespace faultline
