#include "sim/experiment/explain/verdict.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/explain/cures.hpp"

namespace faultline::explain {
namespace {

/// What is clearly worse than in the scenario as it is.
SideEffects measure_side_effects(const Outcomes& evidence, const Observation& after) {
  const Observation& before = *evidence.baseline;
  SideEffects all;
  if (const Episode* left = after.remaining(); left != nullptr &&
                                               after.symptom.kind == Symptom::Kind::errors &&
                                               left->is(summary::SymptomKind::latency))
    all.slow_requests = left->symptom.value;
  for (const Episode& episode : after.run.diagnosis.episodes) {
    const auto overlaps = [&](const Episode& known) {
      return known.from <= episode.to && known.to >= episode.from;
    };
    if (!all.other_outage && episode.symptom.outage > 1 && !evidence.has_whole_run_concern &&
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

class Ranking {
 public:
  explicit Ranking(const Outcomes& evidence)
      : evidence_(evidence),
        baseline_(*evidence.baseline),
        noise_(evidence.noise.value_or(min_noise)) {
    for (const Rerun& each : evidence.reruns) {
      const bool trigger = each.purpose == Rerun::Purpose::trigger;
      auto& list = !each.observed ? not_tried_
                   : trigger      ? triggers_
                   : helps(each)  ? remedies_
                                  : no_help_;
      list.push_back(&each);
    }
    // Those that lose data come last. Textbook cures that work keep their declared order. Of other
    // changes that do about as well, the harmless, the cheap and the simple come first.
    const Reruns tested = remedies_;
    cold_sort(remedies_, {}, [&](const Rerun* each) {
      const bool is_textbook = each->depth == 1 && !each->steps[0].cure.empty() &&
                               (each->effect > 1 - min_noise || is_safeguard(each));
      return std::tuple(
          is_safeguard(each), each->observed->count("").value > 2 * baseline_.count("").value,
          is_textbook ? std::ranges::find(tested, each) : tested.end(), !each->removes(noise_),
          -std::round(20 * each->effect), measure_side_effects(evidence, *each->observed).count(),
          std::round(cost_change(*each).value_or(0)), each->depth);
    });
    choose_best();
  }

  Answer answer() const {
    Answer all{verdict(),           attempts(remedies_),  attempts(no_help_),
               attempts(triggers_), attempts(not_tried_), static_cast<double>(starved())};
    if (proof() != nullptr) all.proof = attempt(*proof());
    if (confirmed_trigger() != nullptr) all.trigger = attempt(*confirmed_trigger());
    for (const Rerun* each : triggers_) {
      if (!all.competitor && all.verdict == Verdict::confirmed && each->steps[0].competitor &&
          each->removes(noise_))
        all.competitor = attempt(*each);
    }
    return all;
  }

 private:
  using Reruns = std::vector<const Rerun*>;

  static bool is_safeguard(const Rerun* each) { return each->purpose == Rerun::Purpose::safeguard; }
  static bool includes(const Rerun* whole, const Rerun* part) {
    return std::ranges::all_of(part->assignments, [&](const Assignment& each) {
      return std::ranges::count(whole->assignments, each.text(), &Assignment::text) > 0;
    });
  }
  /// Moves the best that really differ to the front: the first, the safeguards, and then the rest.
  void choose_best() {
    constexpr std::size_t max_best = 3;
    if (remedies_.empty()) return;
    std::rotate(remedies_.begin() + 1,
                std::find_if(remedies_.begin() + 1, remedies_.end(), is_safeguard),
                remedies_.end());
    Reruns others;
    for (const Rerun* each : remedies_) {
      const bool differs = std::ranges::none_of(best_, [&](const Rerun* chosen) {
        if (!is_safeguard(each) && !is_safeguard(chosen) && each->removes(noise_) &&
            !chosen->removes(noise_))
          return false;
        return chosen->steps[0].idea() == each->steps[0].idea() || includes(chosen, each) ||
               includes(each, chosen);
      });
      (differs && best_.size() < max_best ? best_ : others).push_back(each);
    }
    remedies_ = best_;
    remedies_.insert(remedies_.end(), others.begin(), others.end());
  }

  bool helps(const Rerun& rerun) const { return evidence_.helps(rerun); }
  SideEffects price(const Rerun& rerun) const {
    SideEffects all = measure_side_effects(evidence_, *rerun.observed);
    for (const Intervention& step : rerun.steps) {
      if (step.risk.empty() || (!helps(rerun) && rerun.effect <= noise_)) continue;
      std::erase_if(all.worse, [&](const summary::WorseHarm& each) {
        return !step.allows.empty() && each.is.kind().risk == step.allows && each.was.why.empty();
      });
      std::erase(all.risks, step.risk);
      all.risks.push_back(step.risk);
    }
    return all;
  }
  Measured cost_change(const Rerun& rerun) const {
    return rerun.observed->run.bill().monthly - baseline_.run.bill().monthly;
  }
  Rating outcome(const Rerun& rerun) const {
    using enum Rating;
    if (!rerun.count.empty()) return helps(rerun) ? cures_other : leaves_other;
    if (is_safeguard(&rerun)) return helps(rerun) ? saves_writes : loses_writes;
    if (helps(rerun)) return rerun.removes(noise_) ? removes : reduces;
    if (rerun.effect > noise_) return adds_nothing;
    return rerun.effect < -noise_ ? worsens : no_effect;
  }

  Attempt attempt(const Rerun& rerun) const {
    Attempt own{rerun.text(), &rerun};
    if (!rerun.observed) return own;
    own.outcome = outcome(rerun);
    own.best = std::ranges::count(best_, &rerun) > 0;
    own.safeguard = is_safeguard(&rerun);
    own.omits = rerun.steps[0].competitor || rerun.steps[0].one_fault;
    const Symptom& was = own.safeguard ? baseline_.count(rerun.count) : evidence_.concern->symptom;
    const Symptom& is =
        own.safeguard ? rerun.observed->count(rerun.count) : rerun.observed->symptom;
    own.shift = {was.label, was.unit, was.count, was.value, is.value};
    if (rerun.purpose == Rerun::Purpose::trigger) return own;
    own.cost_change = cost_change(rerun);
    if (baseline_.run.cost) own.currency = baseline_.run.cost->currency;
    own.price = price(rerun);
    return own;
  }
  std::vector<Attempt> attempts(const Reruns& reruns) const {
    std::vector<Attempt> all;
    for (const Rerun* each : reruns) all.push_back(attempt(*each));
    return all;
  }

  /// A change to a suspect that helps, alone or beyond what the rest of its combination does: the
  /// likeliest suspect with a large effect, or else the best. Null if there is none.
  const Rerun* proof() const {
    const auto control = std::ranges::find(remedies_, Rerun::Purpose::control, &Rerun::purpose);
    const double rest = control == remedies_.end() ? 0 : (*control)->effect;
    const auto proves = [&](const Rerun* each) {
      return each->purpose == Rerun::Purpose::remedy &&
             (each->steps.size() == 1 || each->effect > rest + noise_);
    };
    for (const Rerun& each : evidence_.reruns) {
      if (each.effect > max_noise && helps(each) && proves(&each)) return &each;
    }
    const auto found = std::ranges::find_if(remedies_, proves);
    return found == remedies_.end() ? nullptr : *found;
  }
  const Rerun* confirmed_trigger() const {
    const auto found =
        std::ranges::find_if(triggers_, [&](const Rerun* each) { return helps(*each); });
    return found == triggers_.end() ? nullptr : *found;
  }

  /// How many single changes to suspects got no run.
  std::ptrdiff_t starved() const {
    return std::ranges::count_if(not_tried_, [](const Rerun* each) {
      return each->starved && each->purpose == Rerun::Purpose::remedy && each->depth == 1;
    });
  }

  Verdict verdict() const {
    using enum Verdict;
    if (!evidence_.concern && evidence_.triage.is_harmed) return not_tested;
    if (!evidence_.concern || evidence_.concern->symptom.min_value) return healthy;
    if (proof() != nullptr) return confirmed;
    if (starved() > 0) return not_tested;
    if (!remedies_.empty() || !no_help_.empty()) return not_confirmed;
    if (triggers_.empty()) return not_tested;
    return confirmed_trigger() != nullptr ? trigger_confirmed : not_confirmed;
  }

  const Outcomes& evidence_;
  const Observation& baseline_;
  double noise_;
  Reruns remedies_;
  Reruns best_;
  Reruns no_help_;
  Reruns triggers_;
  Reruns not_tried_;
};

}  // namespace

Answer rank_reruns(const Outcomes& evidence) { return Ranking(evidence).answer(); }

}  // namespace faultline::explain
