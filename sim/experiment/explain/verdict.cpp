#include "sim/experiment/explain/verdict.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/explain/cures.hpp"

namespace faultline::explain {
namespace {

SideEffects measure_side_effects(const Outcomes& evidence, const Observation& after) {
  const Observation& before = *evidence.baseline;
  SideEffects all;
  const Episode* left = after.remaining();
  if (left != nullptr && after.symptom.kind == Symptom::Kind::errors &&
      !left->is(summary::SymptomKind::errors))
    all.slow_requests = left->symptom.value;
  for (const Episode& episode : after.run.diagnosis.episodes) {
    const auto overlaps = [&](const Episode& known) {
      return known.from <= episode.to && known.to >= episode.from;
    };
    if (!all.other_outage.known() && episode.symptom.outage > 1 &&
        !evidence.has_whole_run_concern &&
        std::ranges::none_of(before.run.diagnosis.episodes, overlaps))
      all.other_outage = episode.symptom.outage;
  }
  summary::Harms known = before.harms;
  bool was_violated = false;
  bool has_new_risk = false;
  for (summary::Harm& was : known) {
    const std::string& why = after.harms[was.name].why;
    was_violated |= can_pass_by_luck(was.name) && was.value == 1;
    has_new_risk |= was.why.empty() && !why.empty();
    if (was.why != why) was.high = 0;  // a new reason is worth telling
  }
  for (summary::Harm& was : known) {
    if (was_violated && !has_new_risk && can_pass_by_luck(was.name)) was.high = 1;
  }
  all.worse = worse_harms(known, after.harms);
  std::erase_if(all.worse, [](const auto& each) { return each.is.kind().kind == "cost"; });
  return all;
}

const char* outcome_of(const Rerun& rerun, bool helps, double noise) {
  if (!rerun.count.empty()) return helps ? "cures another harm" : "leaves another harm";
  if (rerun.is_safeguard()) return helps ? "saves writes" : "still loses writes";
  if (helps) return rerun.removes(noise) ? "removes it" : "reduces it";
  if (rerun.effect > noise) return "adds nothing";
  return rerun.effect < -noise ? "worsens it" : "no effect";
}

void judge_rerun(Rerun& rerun, const Outcomes& evidence) {
  const Observation& before = *evidence.baseline;
  const Observation& after = *rerun.observed;
  const Symptom& was = rerun.is_safeguard() ? before.count(rerun.count) : evidence.concern->symptom;
  std::tie(rerun.label, rerun.unit, rerun.from) = std::tie(was.label, was.unit, was.value);
  rerun.to = (rerun.is_safeguard() ? after.count(rerun.count) : after.symptom).value;
  rerun.outcome = outcome_of(rerun, evidence.helps(rerun), evidence.level());
  if (rerun.purpose == Rerun::Purpose::trigger) return;
  rerun.cost_change = after.run.bill().monthly - before.run.bill().monthly;
  if (before.run.cost) rerun.currency = before.run.cost->currency;
  rerun.price = measure_side_effects(evidence, after);
  for (const Intervention& step : rerun.steps) {
    if (step.risk.empty() || (!evidence.helps(rerun) && rerun.effect <= evidence.level())) continue;
    std::erase_if(rerun.price.worse, [&](const summary::WorseHarm& each) {
      return !step.allows.empty() && each.is.kind().risk == step.allows && each.was.why.empty();
    });
    std::erase(rerun.price.risks, step.risk);
    rerun.price.risks.push_back(step.risk);
  }
}

/// Those that lose data come last. Textbook cures that work keep their declared order. Of other
/// changes that do about as well, the harmless, the cheap and the simple come first.
void sort_remedies(Reruns& remedies, const Outcomes& evidence) {
  const Reruns tested = remedies;
  cold_sort(remedies, {}, [&](const Rerun* each) {
    const bool is_textbook = each->depth == 1 && !each->steps[0].cure.empty() &&
                             (each->effect > 1 - min_noise || each->is_safeguard());
    const SideEffects seen = measure_side_effects(evidence, *each->observed);
    return std::tuple(
        each->is_safeguard(),
        each->observed->count("").value > 2 * evidence.baseline->count("").value,
        is_textbook ? std::ranges::find(tested, each) : tested.end(),
        !each->removes(evidence.level()), -std::round(20 * each->effect),
        std::ssize(seen.worse) + seen.slow_requests.known() + seen.other_outage.known(),
        std::round(each->cost_change.value_or(0)), each->depth);
  });
}

/// Moves the best that really differ to the front: the first, the safeguards, and then the rest.
std::size_t choose_best(Reruns& remedies, double noise) {
  constexpr std::ptrdiff_t max_best = 3;
  if (remedies.empty()) return 0;
  const auto includes = [](const Rerun* whole, const Rerun* part) {
    return std::ranges::all_of(part->assignments, [&](const Assignment& each) {
      return std::ranges::count(whole->assignments, each.text(), &Assignment::text) > 0;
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
      return chosen->steps[0].idea() == each->steps[0].idea() || includes(chosen, each) ||
             includes(each, chosen);
    };
    if (std::none_of(remedies.begin(), end, is_alike)) std::rotate(end++, at, at + 1);
  }
  return static_cast<std::size_t>(end - remedies.begin());
}

/// A change to a suspect that helps, alone or beyond what the rest of its combination does: the
/// likeliest suspect with a large effect, or else the best. Null if there is none.
const Rerun* find_proof(const Reruns& remedies, const Outcomes& evidence) {
  const auto control = std::ranges::find(remedies, Rerun::Purpose::control, &Rerun::purpose);
  const double rest = control == remedies.end() ? 0 : (*control)->effect;
  const auto proves = [&](const Rerun* each) {
    return each->purpose == Rerun::Purpose::remedy &&
           (each->steps.size() == 1 || each->effect > rest + evidence.level());
  };
  for (const Rerun& each : evidence.reruns) {
    if (each.effect > max_noise && proves(&each) && evidence.helps(each)) return &each;
  }
  const auto found = std::ranges::find_if(remedies, proves);
  return found == remedies.end() ? nullptr : *found;
}

const char* verdict_of(const Answer& answer, const Outcomes& evidence) {
  if (!evidence.concern && evidence.triage.is_harmed) return "not_tested";
  if (!evidence.concern || evidence.concern->symptom.min_value) return "healthy";
  if (answer.proof != nullptr) return "confirmed";
  if (answer.starved > 0) return "not_tested";
  if (!answer.remedies.empty() || !answer.no_help.empty()) return "not_confirmed";
  if (answer.triggers.empty()) return "not_tested";
  return answer.trigger != nullptr ? "trigger_confirmed" : "not_confirmed";
}

}  // namespace

Answer rank_reruns(Outcomes& evidence) {
  Answer answer;
  for (Rerun& each : evidence.reruns) {
    for (const Intervention& step : each.steps)
      each.change += (each.change.empty() ? "" : " and ") + step.text();
    if (!each.observed) {
      answer.not_tried.push_back(&each);
      if (each.starved && each.purpose == Rerun::Purpose::remedy && each.depth == 1)
        ++answer.starved;
      continue;
    }
    judge_rerun(each, evidence);
    if (each.purpose != Rerun::Purpose::trigger) {
      (evidence.helps(each) ? answer.remedies : answer.no_help).push_back(&each);
      continue;
    }
    answer.triggers.push_back(&each);
    if (answer.trigger == nullptr && evidence.helps(each)) answer.trigger = &each;
    if (answer.competitor == nullptr && each.steps[0].competitor && each.removes(evidence.level()))
      answer.competitor = &each;
  }
  sort_remedies(answer.remedies, evidence);
  answer.best = choose_best(answer.remedies, evidence.level());
  answer.proof = find_proof(answer.remedies, evidence);
  answer.verdict = verdict_of(answer, evidence);
  return answer;
}

}  // namespace faultline::explain
