#include "sim/experiment/explain/verdict.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/explain/observation.hpp"
#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/no_cost.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/run/result/result.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/summary/wording.hpp"

namespace faultline::explain {
namespace {

class Explanation {
 public:
  Explanation(const std::vector<std::string>& overrides, const Outcomes& evidence)
      : overrides_(overrides),
        evidence_(evidence),
        baseline_(evidence.baseline),
        symptom_(baseline_["symptom"]),
        episodes_(member_at(baseline_, {"diagnosis", "episodes"})),
        noise_(evidence.noise.value_or(min_noise)) {
    for (const Rerun& each : evidence.reruns) {
      const bool trigger = each.purpose == Rerun::Purpose::trigger;
      auto& list = each.observed.is_null() ? not_tried_
                   : trigger               ? triggers_
                   : helps(each)           ? remedies_
                                           : no_help_;
      list.push_back(&each);
    }
    // Those that lose data come last. Textbook cures that work keep their declared order. Of other
    // changes that do about as well, the harmless, the cheap and the simple come first.
    const Reruns tested = remedies_;
    cold_sort(remedies_, {}, [&](const Rerun* each) {
      const double cost = cost_change(*each);
      const bool is_textbook = each->depth == 1 && !each->steps[0].cure.empty() &&
                               (each->effect > 1 - min_noise || is_safeguard(each));
      return std::tuple(
          is_safeguard(each), each->observed["lost"] > 2 * number_at(baseline_, {"lost"}),
          is_textbook ? std::ranges::find(tested, each) : tested.end(), !each->removes(noise_),
          -std::round(20 * each->effect), harms(baseline_, each->observed).size(),
          std::isnan(cost) ? 0 : std::round(cost), each->depth);
    });
    choose_best();
  }

  void add_to(Json& json) const {
    json["verdict"] = verdict();
    json["findings"] = findings();
    if (baseline_.contains("guesses")) json["guesses"] = baseline_["guesses"];
    json["runs"] = evidence_.runs;
    json["episode"] = episodes_.empty() ? Json() : episodes_[0];
    json["symptom"] = symptom_;
    json["noise"] = or_null(evidence_.noise);
    for (const char* key : {"cost", "duration", "faults"}) json[key] = baseline_[key];
    json["remedies"] = entries(remedies_);
    json["no_help"] = entries(no_help_);
    json["triggers"] = entries(triggers_);
    json["not_tried"] = entries(not_tried_);
    json["notes"] = notes();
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
  std::vector<std::string> harms_of(const Rerun& rerun) const {
    if (rerun.purpose == Rerun::Purpose::trigger) return {};
    std::vector<std::string> all = harms(baseline_, rerun.observed);
    for (const Intervention& step : rerun.steps) {
      if (step.risk.empty() || (!helps(rerun) && rerun.effect <= noise_)) continue;
      std::erase_if(all, [&](const std::string& each) {
        return each == step.risk || (each.starts_with("risks stale reads") &&
                                     step.risk.starts_with("allows stale reads"));
      });
      all.push_back(step.risk);
    }
    return all;
  }
  double cost_change(const Rerun& rerun) const {
    return number_at(rerun.observed, {"cost", "monthly"}) -
           number_at(baseline_, {"cost", "monthly"});
  }
  const char* outcome(const Rerun& rerun) const {
    if (!rerun.count.empty()) return helps(rerun) ? "cures another harm" : "leaves another harm";
    if (is_safeguard(&rerun)) return helps(rerun) ? "saves writes" : "still loses writes";
    if (helps(rerun)) return rerun.removes(noise_) ? "removes it" : "reduces it";
    if (rerun.effect > noise_) return "adds nothing";
    return rerun.effect < -noise_ ? "worsens it" : "no effect";
  }

  Json entry(const Rerun& rerun) const {
    std::vector<std::string> set = overrides_;
    set.reserve(set.size() + rerun.assignments.size());
    for (const Assignment& each : rerun.assignments) set.push_back(each.text());
    std::string arguments;
    for (const std::string& each : set) {
      arguments += (arguments.empty() ? "--set " : " --set ") + shell_word(each);
    }
    Json json = {{"change", rerun.text()}};
    if (!rerun.assignments.empty()) json.update({{"set", set}, {"arguments", arguments}});
    if (rerun.observed.is_null()) {
      json["why"] = rerun.obstacle;
      return json;
    }
    const Json& remaining = remaining_episode(rerun.observed);
    const double cost = cost_change(rerun);
    const bool priced = !std::isnan(cost) && rerun.purpose != Rerun::Purpose::trigger;
    json.update({{"value", rerun.observed["symptom"]["value"]},
                 {"effect", rerun.effect},
                 {"outcome", outcome(rerun)},
                 {"cost_change", priced ? Json(cost) : Json()},
                 {"harms", harms_of(rerun)},
                 {"remains",
                  remaining.is_null() ? Json() : Json(episode_text(rerun.observed, remaining))}});
    if (is_safeguard(&rerun)) json["other_harm"] = count_text(rerun, "{} {} → {}");
    if (std::ranges::count(best_, &rerun) > 0) json["best"] = true;
    if (&rerun == shown()) json["series"] = rerun.observed["symptom"]["series"];
    return json;
  }
  Json entries(const Reruns& reruns) const {
    Json all = Json::array();
    for (const Rerun* each : reruns) all.push_back(entry(*each));
    return all;
  }
  /// The one whose time series stands beside the scenario's.
  const Rerun* shown() const {
    if (!remedies_.empty()) return remedies_.front();
    return triggers_.empty() ? nullptr : triggers_.front();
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

  std::string verdict() const {
    if (symptom_.is_null() && baseline_.contains("bad")) return "not_tested";
    if (symptom_.is_null() || symptom_.contains("min_value")) return "healthy";
    if (proof() != nullptr) return "confirmed";
    if (starved() > 0) return "not_tested";
    if (!remedies_.empty() || !no_help_.empty()) return "not_confirmed";
    if (triggers_.empty()) return "not_tested";
    return confirmed_trigger() != nullptr ? "trigger_confirmed" : "not_confirmed";
  }

  /// Fills `form` with what a safeguard is to lower, and its values before and after.
  std::string count_text(const Rerun& rerun, const char* form) const {
    const Json& own = member_at(baseline_, {"counts", rerun.count, "symptom"});
    return fmt::format(fmt::runtime(form),
                       own.is_null() ? "lost writes" : string_at(own, {"label"}),
                       quantity_text(rerun.counted(baseline_), member_at(own, {"unit"})),
                       quantity_text(rerun.counted(rerun.observed), member_at(own, {"unit"})));
  }
  /// "with db nodes 2 → 4, availability goes from 10.9 % to 100 %"
  std::string outcome_text(const Rerun& rerun) const {
    if (is_safeguard(&rerun))
      return "with " + rerun.text() + count_text(rerun, ", {} go from {} to {}");
    const std::string label = symptom_["label"];
    const bool removes = rerun.steps.front().competitor || rerun.steps.front().one_fault;
    return fmt::format("{}{}, {} {} from {} to {}", removes ? "" : "with ", rerun.text(), label,
                       symptom_.contains("count") && label.ends_with('s') ? "go" : "goes",
                       quantity_text(symptom_["value"], symptom_["unit"]),
                       quantity_text(rerun.observed["symptom"]["value"], symptom_["unit"]));
  }
  std::string remedy_text(const Rerun& rerun) const {
    std::string text = outcome_text(rerun);
    if (const double cost = cost_change(rerun); !std::isnan(cost)) {
      text += fmt::format(" ({} {} a month)", signed_amount(cost),
                          baseline_["cost"]["currency"].get<std::string>());
    }
    const std::vector<std::string> harm = harms_of(rerun);
    return text + (harm.empty() ? "." : fmt::format(", but it {}.", fmt::join(harm, "; it ")));
  }

  std::vector<std::string> findings() const {
    const std::string kind = verdict();
    if (symptom_.is_null()) {
      std::vector<std::string> lines{
          "Nothing to explain: the run has no episode of errors, latency, stale reads or lag."};
      if (baseline_.contains("bad"))
        lines = {string_at(baseline_, {"bad"}), "Not tested: explain knows no remedy for this."};
      if (const Json& limit = member_at(baseline_, {"diagnosis", "bottleneck"}); !limit.is_null()) {
        lines.push_back(
            fmt::format("The bottleneck is {}.", qualified_limit_text(baseline_, limit)));
      }
      lines.back() += load_caveat(baseline_, member_at(baseline_, {"diagnosis", "bottleneck"}));
      return lines;
    }
    std::vector<std::string> lines{episodes_[0].contains("text")
                                       ? string_at(episodes_[0], {"text"})
                                       : episode_text(baseline_, episodes_[0])};
    const std::string also =
        string_at(baseline_, {symptom_.contains("min_value") ? "bad" : "data_harm"});
    if (!also.empty() && also != lines[0]) lines[0] += " " + also;
    const bool has_remedy = !remedies_.empty() && !is_safeguard(remedies_.front());
    const Rerun* trigger = confirmed_trigger();
    if (proof() != nullptr) {
      lines.push_back("Confirmed: " + remedy_text(*proof()));
      if (proof() != remedies_.front()) {
        lines.push_back("Best remedy: " + remedy_text(*remedies_.front()));
      }
    } else if (starved() > 0) {
      lines.push_back(fmt::format("Not decided: --max-runs left {} to its suspects untried.",
                                  wording::counted(static_cast<double>(starved()), "change")));
    } else if (has_remedy) {
      lines.push_back("Not confirmed: its suspects make no difference, but " +
                      remedy_text(*remedies_.front()));
    } else if (!no_help_.empty()) {
      lines.push_back(fmt::format(
          "Not confirmed: no change to its suspects helped ({} tried).{}", no_help_.size(),
          trigger == nullptr ? "" : " " + wording::sentence(outcome_text(*trigger))));
    } else if (trigger != nullptr) {
      lines.push_back(fmt::format("Only the trigger is confirmed: {}. No remedy could be tested.",
                                  outcome_text(*trigger)));
    } else if (!triggers_.empty()) {
      lines.push_back(fmt::format("Not confirmed: {}.", outcome_text(*triggers_.front())));
    } else if (!std::isfinite(effect_on(baseline_, baseline_))) {
      lines.push_back(fmt::format("Not tested: {} could not be measured during this episode.",
                                  symptom_["label"].get<std::string>()));
    } else {
      lines.emplace_back(not_tried_.empty() ? "Not tested: the diagnosis names nothing to change."
                                            : "Not tested: no change could be run and measured.");
    }
    for (const Rerun* each : best_) {
      if (is_safeguard(each))
        lines.push_back(fmt::format(
            "Against the {}: {}", each->count.empty() ? "loss of acknowledged writes" : each->count,
            remedy_text(*each)));
    }
    for (const Rerun* each : triggers_) {
      if (!each->steps.front().competitor || !each->removes(noise_) || kind != "confirmed")
        continue;
      lines.push_back("It takes a competing workload: " + outcome_text(*each) + ".");
      break;
    }
    if (has_remedy && !remaining_episode(remedies_.front()->observed).is_null()) {
      const Json& after = remedies_.front()->observed;
      lines.push_back("After the best remedy, this remains: " +
                      episode_text(after, remaining_episode(after)));
    }
    return lines;
  }

  std::vector<std::string> notes() const {
    std::vector<std::string> notes;
    if (!remedies_.empty() || !no_help_.empty() || !triggers_.empty()) {
      notes.push_back(fmt::format("a change of up to {} of the symptom counts as no effect{}",
                                  wording::whole_percent(noise_),
                                  evidence_.noise ? ", judged by two other seeds" : ""));
    }
    for (const char* group : {"kinds", "regions"}) {
      const Json& names = member_at(symptom_, {group});
      if (names.empty()) continue;
      notes.push_back(fmt::format("latency is that of the affected {} ({})", group,
                                  wording::listed(names.get<std::vector<std::string>>())));
    }
    const auto in_doubt = [](const Rerun* each) {
      return !is_safeguard(each) && each->effect <= max_noise;
    };
    if (!evidence_.noise && std::ranges::any_of(remedies_, in_doubt)) {
      notes.emplace_back(
          "the spread between seeds was not measured, so small effects may be noise");
    }
    if (episodes_.size() > 1) {
      notes.push_back(fmt::format("this is the worst of {} episodes; faultline run has the others",
                                  episodes_.size()));
    }
    if (evidence_.out_of_runs) notes.emplace_back("a higher --max-runs would try more");
    if (evidence_.status == exit_interrupted) notes.emplace_back("partial result: interrupted");
    return notes;
  }

  const std::vector<std::string>& overrides_;
  const Outcomes& evidence_;
  const Json& baseline_;
  const Json& symptom_;
  const Json& episodes_;
  double noise_;
  Reruns remedies_;
  Reruns best_;
  Reruns no_help_;
  Reruns triggers_;
  Reruns not_tried_;
};

}  // namespace

Json summarise(const Scenario& scenario, const std::vector<std::string>& overrides,
               const Outcomes& evidence) {
  Json json = {{"faultline", version}, {"scenario", scenario.name}, {"seed", scenario.seed}};
  Explanation(overrides, evidence).add_to(json);
  if (scenario.scaled) json["extrapolation"] = extrapolation_of(scenario);
  json["as_run"] = scenario.as_run;
  return json;
}

std::string signed_amount(double amount) {
  const double whole = std::round(std::abs(amount));
  return (whole > 0 && amount < 0 ? "-" : "+") + wording::number(whole);
}

}  // namespace faultline::explain
