// What the system did about a fault, and what the settings and parts in question did or did not do.
#include "sim/core/plain_text.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

/// A pool that is the limit of an episode has a finding of its own.
std::string pool_clause(const Summary& run, const Effect& effect) {
  const Limit* busiest = nullptr;
  bool was_full = false;
  for (const auto& [phase, resources] : run.resources) {
    for (const Limit& each : resources) {
      if (each.of != effect.service || each.resource != effect.pool || !(each.capacity > 0))
        continue;
      was_full |= each.waiting > 0 || each.refused > 0;
      if (busiest == nullptr || each.utilisation > busiest->utilisation) busiest = &each;
    }
  }
  if (busiest == nullptr) return "";
  const auto is_limit = [&](const std::optional<Limit>& limit) {
    return limit && limit->is_same(*busiest);
  };
  if (is_limit(run.diagnosis.bottleneck) ||
      std::ranges::any_of(run.diagnosis.episodes, is_limit, &Episode::limit))
    return "";
  return fmt::format("the {} of {} was {} ({} in use on average{})", busiest->noun, busiest->of,
                     was_full ? (busiest->saturated ? "full" : "full at times") : "never full",
                     wording::whole_percent(busiest->utilisation),
                     run.phases.size() > 1 ? " in the busiest phase" : "");
}

bool has_fault_behind(const Summary& run, const Service& service) {
  return std::ranges::any_of(run.faults, [&](const summary::Fault& each) {
    return !wording::is_change(each.kind) &&
           std::ranges::contains(service.upstream, each.first_owner());
  });
}

std::string clause_of(const Summary& run, const Effect& effect, const Names& asked) {
  const bool is_asked = std::ranges::find_first_of(effect.settings, asked) != effect.settings.end();
  if (!effect.pool.empty()) return is_asked ? pool_clause(run, effect) : "";
  const Service& service = run.services[effect.service];
  const Cell cell = service_cell(run, service, "all", effect.metric);
  // A store has nothing behind it, so it answers its own faults.
  const bool is_own = effect.answers_faults && service.upstream.empty() && !run.faults.empty();
  if (cell.value > 0 && (is_asked || is_own || effect.otherwise.empty())) {
    std::string clause = effect.title;
    replace_all(clause, "{}", range_cell(cell.value, cell.unit).text);
    return clause;
  }
  const bool has_event =
      std::ranges::contains(run.diagnosis.events, effect.service, &summary::Event::service);
  const bool was_idle = !effect.answers_faults || (has_fault_behind(run, service) && !has_event);
  return cell.value == 0 && (is_own || (is_asked && was_idle)) ? effect.otherwise : "";
}

/// The retries of tiers that call one another multiply.
std::string retries_clause(const Summary& run) {
  Names tiers;
  double calls = 1;
  for (const Service& each : run.services) {
    const double retries =
        each.phases[run.workloads.front().worst_phase().name].numbers("retries_per_request");
    if (!(retries > 0.05)) continue;
    tiers.push_back(each.name);
    calls *= 1 + retries;
  }
  return tiers.size() < 2 ? ""
                          : fmt::format("the retries of {} multiplied each request into {} calls",
                                        wording::listed(tiers), wording::rounded(calls, 2));
}

/// A slow node that still answers in time is not replaced, which is why the harm lasts.
std::string kept_leaders(const Summary& run) {
  for (const Episode& each : run.diagnosis.episodes) {
    const Service& store = run.services[each.trigger.first_owner()];
    if (each.is(SymptomKind::latency) &&
        (each.trigger.kind == "link" || each.trigger.kind == "slow") && store.size > 1 &&
        (store.copies > 1 || !each.trigger.first_target().ends_with("follower")) &&
        store.all().numbers("time_without_leader") == 0 &&
        store.all().numbers("leader_changes") == 0)
      return fmt::format("No leader of {} was replaced.", store.name);
  }
  return "";
}

}  // namespace

bool is_told(const std::string& clause, const Findings& findings) {
  // A clause may have been given a capital letter.
  return !clause.empty() && std::ranges::any_of(findings, [&](const Finding& each) {
    return !each.is_detail && each.text().contains(clause.substr(1));
  });
}

Findings findings_of_parts(const Summary& run, const PageSetup& setup) {
  Names clauses{setup.gauges.empty() ? "" : retries_clause(run)};
  for (const Effect& each : setup.clauses) {
    if (clauses[0].empty() || each.metric != "retries")
      clauses.push_back(clause_of(run, each, setup.asked));
  }
  Findings found;
  for (const std::string& each : clauses) {
    if (!each.empty())
      found.push_back({.harm = wording::sentence(each), .chart = "metrics", .id = "part"});
  }
  return found;
}

Names events_of(const Summary& run, const Findings& told) {
  Names all{kept_leaders(run)};
  const bool tells_move = std::ranges::any_of(
      run.diagnosis.sharding, [](const auto& each) { return !each.reshardings.empty(); });
  for (const summary::Event& each : run.diagnosis.events) {
    if (is_told(each.text, told) || (tells_move && each.setting == "move_rate")) continue;
    all.push_back(fmt::format("At {}, {}{}.", instant_text(each.at), with_setting(each),
                              each.times > (each.setting.empty() ? 1 : 3)
                                  ? ", the first of " + wording::counted(each.times, "such event")
                                  : ""));
  }
  std::erase(all, "");
  return all;
}

}  // namespace faultline::findings
