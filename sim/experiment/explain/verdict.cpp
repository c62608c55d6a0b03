// What the reruns say of the diagnosis (docs/reference/tools/explain.md).
#include <algorithm>
#include <cmath>
#include <set>
#include <tuple>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/explain/cures.hpp"
#include "sim/experiment/explain/reruns.hpp"

namespace faultline::explain {
namespace {

Names stopped_kinds(const Summary& before, const Summary& after) {
  std::set<std::string> kinds;
  for (const summary::Workload& workload : before.workloads) {
    for (const summary::Requests& phase : workload.phases) {
      const summary::Requests& now = after.workloads[workload.name].phases[phase.name];
      for (const summary::Requests& kind : phase.kinds) {
        if (kind.availability > 0.5 && now.kinds[kind.name].availability < 0.05)
          kinds.insert(kind.name);
      }
    }
  }
  return {kinds.begin(), kinds.end()};
}

SideEffects measure_side_effects(const Outcomes& found, const Observation& after) {
  const Observation& before = *found.baseline;
  SideEffects all{.stopped = stopped_kinds(before.run, after.run)};
  const Episode* left = after.remaining();
  if (left != nullptr && after.symptom.kind == Indicator::Kind::errors &&
      !left->is(summary::SymptomKind::errors) && left->symptom.value > 10 * left->symptom.usual)
    all.slow_requests = left->symptom.value;
  for (const Episode& episode : after.run.diagnosis.episodes) {
    const auto overlaps = [&](const Episode& known) {
      return known.from <= episode.to && known.to >= episode.from;
    };
    if (!all.other_outage.known() && episode.symptom.outage > 1 && found.concern->position &&
        std::ranges::none_of(before.run.diagnosis.episodes, overlaps))
      all.other_outage = episode.symptom.outage;
  }
  summary::Harms known = before.harms;
  bool was_violated = false;
  bool has_new_risk = false;
  for (summary::Harm& was : known) {
    const std::string& why = after.harms[was.name].why;
    was_violated |= can_pass_by_luck(was.checker) && was.value == 1;
    has_new_risk |= was.why.empty() && !why.empty();
    if (was.why != why) was.high = 0;  // A new reason is worth reporting.
  }
  for (summary::Harm& was : known) {
    if (was_violated && !has_new_risk && can_pass_by_luck(was.checker)) was.high = 1;
  }
  all.worse = worse_harms(known, after.harms);
  double median_growth = 0;  // A tail that only grows with the median is not reported.
  for (const auto& [name, was, is] : all.worse) {
    if (is.harm == "latency.p50") median_growth = std::max(median_growth, is.value / was.value);
  }
  std::erase_if(all.worse, [&](const summary::WorseHarm& each) {
    // Replicas that differ are a price only as the stale reads that they cause.
    if (each.name.starts_with("convergence")) return true;
    return each.is.kind().kind == "cost" ||
           (each.is.harm == "latency.p99" && each.is.value < 2 * median_growth * each.was.value);
  });
  return all;
}

const char* outcome_of(const Rerun& rerun, bool helps, double noise) {
  if (!rerun.count.empty()) return helps ? "cures another harm" : "leaves another harm";
  if (rerun.is_safeguard()) return helps ? "saves writes" : "still loses writes";
  if (helps) return rerun.removes(noise) ? "removes it" : "reduces it";
  if (rerun.effect > noise) return "adds nothing";
  return rerun.effect < -noise ? "worsens it" : "no effect";
}

void judge_rerun(Rerun& rerun, const Outcomes& found) {
  const Observation& before = *found.baseline;
  const Observation& after = *rerun.observed;
  const Indicator& was = rerun.is_safeguard() ? before.count(rerun.count) : found.concern->symptom;
  std::tie(rerun.label, rerun.unit, rerun.from) = std::tie(was.label, was.unit, was.value);
  rerun.to = (rerun.is_safeguard() ? after.count(rerun.count) : after.symptom).value;
  rerun.outcome = outcome_of(rerun, found.helps(rerun), found.level());
  if (rerun.purpose == Rerun::Purpose::trigger) return;
  rerun.cost_change = after.run.bill().monthly - before.run.bill().monthly;
  if (before.run.cost) rerun.currency = before.run.cost->currency;
  rerun.price = measure_side_effects(found, after);
  for (const Intervention& step : rerun.steps) {
    if (step.risk.empty() || (!found.helps(rerun) && rerun.effect <= found.level())) continue;
    // An anomaly is stated once: as measured, or else in the words of the cure.
    const auto is_measured = [&](const summary::WorseHarm& each) {
      return each.is.harm == (step.allows == "stale_reads" ? "stale_fraction" : step.allows);
    };
    if (std::ranges::any_of(rerun.price.worse, is_measured)) continue;
    std::erase_if(rerun.price.worse, [&](const summary::WorseHarm& each) {
      return !step.allows.empty() && each.is.kind().risk == step.allows;
    });
    std::erase(rerun.price.risks, step.risk);
    rerun.price.risks.push_back(step.risk);
  }
}

/// Those that stop reads or writes, or lose data, come last. Textbook cures that work keep their
/// declared order. Among changes that do about as well, the harmless, cheap and simple come first.
void sort_remedies(Reruns& remedies, const Outcomes& found) {
  const Reruns tested = remedies;
  cold_sort(remedies, {}, [&](const Rerun* each) {
    const bool is_textbook = each->depth == 1 && !each->steps[0].cure.empty() &&
                             (each->effect > 1 - min_noise || each->is_safeguard());
    const SideEffects seen = measure_side_effects(found, *each->observed);
    return std::tuple(
        each->is_safeguard(), !seen.stopped.empty(),
        each->observed->count("").value > 2 * found.baseline->count("").value,
        is_textbook ? std::ranges::find(tested, each) : tested.end(), !each->removes(found.level()),
        -std::round(20 * each->effect),
        std::ssize(seen.worse) + seen.slow_requests.known() + seen.other_outage.known(),
        std::round(each->cost_change.value_or(0)), each->depth);
  });
}

bool gives_up_a_guarantee(const Rerun& remedy) {
  return std::ranges::any_of(remedy.price.worse, [](const summary::WorseHarm& each) {
    return each.is.kind().kind == "guarantee";
  });
}

/// Moves the best that really differ to the front: the first, the safeguards, and then the rest.
std::size_t choose_best(Reruns& remedies, double noise) {
  constexpr std::ptrdiff_t max_best = 3;
  if (remedies.empty()) return 0;
  const auto includes = [](const Rerun* whole, const Rerun* part) {
    return std::ranges::all_of(part->assignments, [&](const Assignment& each) {
      return std::ranges::contains(whole->assignments, each.text(), &Assignment::text);
    });
  };
  auto end = remedies.begin() + 1;
  std::rotate(end, std::ranges::find_if(end, remedies.end(), &Rerun::is_safeguard), remedies.end());
  for (auto at = end; at != remedies.end() && end - remedies.begin() < max_best; ++at) {
    const Rerun* each = *at;
    const auto is_alike = [&](const Rerun* chosen) {
      if (!each->is_safeguard() && !chosen->is_safeguard() && each->removes(noise) &&
          !chosen->removes(noise))
        return false;
      if (each->price.worse.empty() && gives_up_a_guarantee(*chosen)) return false;
      return chosen->steps[0].idea() == each->steps[0].idea() || includes(chosen, each) ||
             includes(each, chosen);
    };
    if (std::none_of(remedies.begin(), end, is_alike)) std::rotate(end++, at, at + 1);
  }
  return static_cast<std::size_t>(end - remedies.begin());
}

/// Returns a change to a possible cause that helps, alone or beyond the rest of its combination. It
/// prefers the likeliest cause with a large effect, and returns null if no change helps.
const Rerun* find_proof(const Reruns& remedies, const Outcomes& found) {
  const auto control = std::ranges::find(remedies, Rerun::Purpose::control, &Rerun::purpose);
  const double rest = control == remedies.end() ? 0 : (*control)->effect;
  const auto proves = [&](const Rerun* each) {
    return each->purpose == Rerun::Purpose::remedy &&
           (each->steps.size() == 1 || each->effect > rest + found.level());
  };
  for (const Rerun& each : found.reruns) {
    if (each.effect > max_noise && proves(&each) && found.helps(each)) return &each;
  }
  const auto best = std::ranges::find_if(remedies, proves);
  return best == remedies.end() ? nullptr : *best;
}

const char* verdict_of(const Outcomes& found) {
  if (!found.concern && found.triage.is_harmed) return "not_tested";
  if (!found.concern || found.concern->symptom.min_value) return "healthy";
  if (found.proof != nullptr) return "confirmed";
  if (found.starved > 0) return "not_tested";
  if (!found.remedies.empty() || !found.no_help.empty()) return "not_confirmed";
  if (found.triggers.empty()) return "not_tested";
  return found.trigger != nullptr ? "trigger_confirmed" : "not_confirmed";
}

}  // namespace

void rank_reruns(Outcomes& found) {
  for (Rerun& each : found.reruns) {
    for (const Intervention& step : each.steps)
      each.change += (each.change.empty() ? "" : " and ") + step.text();
    if (!each.observed) {
      found.not_tried.push_back(&each);
      if (each.starved && each.purpose == Rerun::Purpose::remedy && each.depth == 1)
        ++found.starved;
      continue;
    }
    judge_rerun(each, found);
    if (each.purpose != Rerun::Purpose::trigger) {
      (found.helps(each) ? found.remedies : found.no_help).push_back(&each);
      continue;
    }
    found.triggers.push_back(&each);
    if (found.trigger == nullptr && found.helps(each)) found.trigger = &each;
    if (found.competitor == nullptr && each.steps[0].competitor && each.removes(found.level()))
      found.competitor = &each;
  }
  sort_remedies(found.remedies, found);
  found.best = choose_best(found.remedies, found.level());
  found.proof = find_proof(found.remedies, found);
  found.verdict = verdict_of(found);
}

}  // namespace faultline::explain
