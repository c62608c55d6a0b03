#include "sim/findings/explain.hpp"

#include <fmt/ranges.h>

#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

using explain::Attempt;

/// "with db nodes 2 → 4, availability goes from 10.9 % to 100 %"
std::string shift_text(const Attempt& attempt) {
  const auto& [label, unit, count, from, to] = attempt.shift;
  const bool is_plural = attempt.safeguard || (!count.empty() && label.ends_with('s'));
  return fmt::format("{}{}, {} {} from {} to {}", attempt.omits ? "" : "with ", attempt.change,
                     label, is_plural ? "go" : "goes", measured_text(from, unit),
                     measured_text(to, unit));
}

std::string remedy_text(const Attempt& remedy) {
  std::string text = shift_text(remedy);
  if (remedy.cost_change.known())
    text += fmt::format(" ({} {} a month)", signed_amount(remedy.cost_change), remedy.currency);
  const Names price = price_texts(remedy.price);
  return text + (price.empty() ? "." : fmt::format(", but it {}.", fmt::join(price, "; it ")));
}

/// A harm of the whole run about which no finding of the run tells.
struct StandingConcern {
  std::string count, stale_because, spans_regions;
  FAULTLINE_FINDING("standing_concern", count, stale_because, spans_regions)

  Finding text() const {
    const std::string start = "The run has no episode, ";
    if (!count.empty()) return {start + "so this tests the " + count + "."};
    if (!stale_because.empty())
      return {start + "but some reads were stale: " + stale_because + "."};
    return {start + "but " + spans_regions + " spans regions, which can add to its usual latency."};
  }
};

struct NothingToCure {
  bool is_harmed = false;
  FAULTLINE_FINDING("nothing_to_cure", is_harmed)

  Finding text() const {
    return {
        is_harmed
            ? "Not tested: explain knows no remedy for this."
            : "Nothing to explain: the run has no episode of errors, latency, stale reads or lag."};
  }
};

struct HarmlessBottleneck {
  Limit limit;
  FAULTLINE_FINDING("harmless_bottleneck", limit)
  Finding text() const { return {"The bottleneck is " + qualified_limit_text(limit) + "."}; }
};

struct Confirmed {
  Attempt remedy;
  FAULTLINE_FINDING("confirmed", remedy)
  Finding text() const { return {"Confirmed: " + remedy_text(remedy)}; }
};

struct BestRemedy {
  Attempt remedy;
  FAULTLINE_FINDING("best_remedy", remedy)
  Finding text() const { return {"Best remedy: " + remedy_text(remedy)}; }
};

/// No change to a suspect has helped. The first field that has a value says why.
struct Unconfirmed {
  Measured starved;
  std::optional<Attempt> remedy{};  ///< that helps without being a suspect
  Measured tried{};
  std::optional<Attempt> trigger{}, idle_trigger{};
  std::string unmeasured{};  ///< the label of the symptom
  Measured not_tried{};
  FAULTLINE_FINDING("unconfirmed", starved, remedy, tried, trigger, idle_trigger, unmeasured,
                    not_tried)

  Finding text() const {
    if (starved > 0)
      return {fmt::format("Not decided: --max-runs left {} to its suspects untried.",
                          wording::counted(starved, "change"))};
    if (remedy)
      return {"Not confirmed: its suspects make no difference, but " + remedy_text(*remedy)};
    if (tried > 0)
      return {fmt::format("Not confirmed: no change to its suspects helped ({} tried).{}", tried,
                          trigger ? " " + wording::sentence(shift_text(*trigger)) : "")};
    if (trigger)
      return {"Only the trigger is confirmed: " + shift_text(*trigger) +
              ". No remedy could be tested."};
    if (idle_trigger) return {"Not confirmed: " + shift_text(*idle_trigger) + "."};
    if (!unmeasured.empty())
      return {"Not tested: " + unmeasured + " could not be measured during this episode."};
    return {not_tried > 0 ? "Not tested: no change could be run and measured."
                          : "Not tested: the diagnosis names nothing to change."};
  }
};

struct Safeguard {
  Attempt remedy;
  FAULTLINE_FINDING("safeguard", remedy)

  Finding text() const {
    const std::string& count = remedy.shift.count;
    return {fmt::format("Against the {}: {}", count.empty() ? "loss of acknowledged writes" : count,
                        remedy_text(remedy))};
  }
};

struct CompetingWorkload {
  Attempt trigger;
  FAULTLINE_FINDING("competing_workload", trigger)
  Finding text() const { return {"It takes a competing workload: " + shift_text(trigger) + "."}; }
};

struct RemainingEpisode {
  Episode episode;
  FAULTLINE_FINDING("remaining_episode", episode)
  Finding text() const { return {"After the best remedy, this remains: " + episode_text(episode)}; }
};

template <class Predicate>
std::optional<Finding> first_finding(const Summary& run, Predicate holds) {
  for (const Finding& each : findings_of_run(run)) {
    if (holds(each)) return each;
  }
  return std::nullopt;
}

bool tells_of_harm(const Finding& each) {
  return each.tone == Tone::bad || each.rank == Rank::harm;
}

bool tells_of_count(const Finding& each, const explain::Symptom& count, const Summary& run) {
  if (count.metric == "lost_updates")
    return each.id == "lost_updates" || each.id == "lost_writes" ||
           each.id == "writes_never_stored";
  if (count.metric == "tail_latency") return each.id == "latency";
  if (each.of != count.of) return false;
  if (count.metric == "keys_moved") return each.id == "resharding";
  if (count.metric == "uneven") return each.id == "hot_shard" || each.id == "bottleneck";
  const std::string quoted = count.metric == "missed_records" ? "lost_records" : count.metric;
  return each.id == "monitor" &&
         std::ranges::any_of(run.services[count.of].findings, [&](const auto& own) {
           return own.metric == each.metric && std::ranges::count(own.quotes, quoted) > 0;
         });
}

Findings findings_without_concern(const Summary& run) {
  Findings all;
  if (const auto harm = first_finding(run, tells_of_harm)) all.push_back(*harm);
  all.push_back(finding(NothingToCure{!all.empty()}));
  const std::optional<Limit>& limit = run.diagnosis.bottleneck;
  if (limit) all.push_back(finding(HarmlessBottleneck{*limit}));
  all.back().caveats += load_caveat(limit ? limit->basis : run.basis_of({}, false));
  return all;
}

Unconfirmed why_unconfirmed(const explain::Symptom& symptom, const explain::Answer& answer) {
  Unconfirmed why{answer.starved};
  if (!answer.remedies.empty() && !answer.remedies[0].safeguard) why.remedy = answer.remedies[0];
  why.tried = static_cast<double>(answer.no_help.size());
  why.trigger = answer.trigger;
  if (!answer.trigger && !answer.triggers.empty()) why.idle_trigger = answer.triggers[0];
  if (!std::isfinite(effect_on(symptom, symptom))) why.unmeasured = symptom.label;
  why.not_tried = static_cast<double>(answer.not_tried.size());
  return why;
}

}  // namespace

explain::Triage triage_of(const Summary& run) {
  const Findings all = findings_of_run(run);
  explain::Triage triage{std::ranges::any_of(all, tells_of_harm)};
  if (all.empty() || (all[0].rank != Rank::anomaly && all[0].id != "lost_writes")) return triage;
  const char* const metric = all[0].id == "lost_writes" ? "lost_writes" : "lost_records";
  const Service& service = run.services[all[0].of];
  if (!(service.all().numbers(metric) > 0) || !service.consumes.empty()) return triage;
  return {triage.is_harmed, service.name, metric};
}

Finding finding_of_concern(const explain::Outcomes& evidence) {
  const Summary& run = evidence.baseline->run;
  const Episode& episode = evidence.concern->episode;
  const explain::Symptom& symptom = evidence.concern->symptom;
  if (evidence.concern->position) {
    Findings parts = findings_of_episode(episode, false);
    if (parts.size() > 1) parts[0].caveats += " " + parts[1].text();
    return parts[0];
  }
  const auto own = first_finding(run, [&](const Finding& each) {
    return symptom.kind == explain::Symptom::Kind::loss ||
           (!symptom.count.empty() && tells_of_count(each, symptom, run));
  });
  return own.value_or(
      finding(StandingConcern{symptom.count, episode.stale ? episode.stale->because : "",
                              episode.reasons.empty() ? "" : episode.reasons[0].service}));
}

Findings findings_of_explanation(const explain::Outcomes& evidence, const explain::Answer& answer) {
  const Summary& run = evidence.baseline->run;
  if (!evidence.concern) return findings_without_concern(run);
  const explain::Symptom& symptom = evidence.concern->symptom;
  Findings all{finding_of_concern(evidence)};
  // A mild symptom must not hide any harm, and no symptom one to data.
  const auto also = first_finding(run, [&](const Finding& each) {
    if (symptom.min_value) return tells_of_harm(each);
    return each.rank == Rank::anomaly || (each.id == "lost_writes" && !each.cause.empty());
  });
  if (also && also->fields != all[0].fields) all[0].caveats += " " + also->text();
  all.push_back(answer.proof ? finding(Confirmed{*answer.proof})
                             : finding(why_unconfirmed(symptom, answer)));
  if (answer.proof && answer.proof->rerun != answer.remedies[0].rerun)
    all.push_back(finding(BestRemedy{answer.remedies[0]}));
  for (const Attempt& each : answer.remedies) {
    if (each.best && each.safeguard) all.push_back(finding(Safeguard{each}));
  }
  if (answer.competitor) all.push_back(finding(CompetingWorkload{*answer.competitor}));
  if (answer.remedies.empty() || answer.remedies[0].safeguard) return all;
  if (const Episode* left = answer.remedies[0].rerun->observed->remaining())
    all.push_back(finding(RemainingEpisode{*left}));
  return all;
}

Names notes_of_explanation(const explain::Outcomes& evidence, const explain::Answer& answer) {
  Names notes;
  if (!answer.remedies.empty() || !answer.no_help.empty() || !answer.triggers.empty()) {
    notes.push_back(fmt::format("a change of up to {} of the symptom counts as no effect{}",
                                wording::whole_percent(evidence.noise.value_or(explain::min_noise)),
                                evidence.noise ? ", judged by two other seeds" : ""));
  }
  const auto affected = [&](const char* group, const Names& names) {
    if (!names.empty())
      notes.push_back(
          fmt::format("latency is that of the affected {} ({})", group, wording::listed(names)));
  };
  if (evidence.concern) affected("kinds", evidence.concern->symptom.kinds);
  if (evidence.concern) affected("regions", evidence.concern->symptom.regions);
  const auto in_doubt = [](const Attempt& each) {
    return !each.safeguard && each.rerun->effect <= explain::max_noise;
  };
  if (!evidence.noise && std::ranges::any_of(answer.remedies, in_doubt))
    notes.emplace_back("the spread between seeds was not measured, so small effects may be noise");
  const std::size_t episodes =
      evidence.baseline->run.diagnosis.episodes.size() + (evidence.has_whole_run_concern ? 1 : 0);
  if (episodes > 1)
    notes.push_back(
        fmt::format("this is the worst of {} episodes; faultline run has the others", episodes));
  if (evidence.out_of_runs) notes.emplace_back("a higher --max-runs would try more");
  if (evidence.status == exit_interrupted) notes.emplace_back("partial result: interrupted");
  return notes;
}

Names price_texts(const explain::SideEffects& price) {
  Names all;
  if (price.slow_requests)
    all.push_back("leaves requests that take " + wording::duration(*price.slow_requests));
  if (price.other_outage)
    all.push_back("has an outage of " + wording::duration(*price.other_outage) +
                  " at another time");
  for (const summary::WorseHarm& each : price.worse)
    all.push_back((each.was.why.empty() ? "" : "still ") + worse_text(each));
  all.insert(all.end(), price.risks.begin(), price.risks.end());
  return all;
}

std::string measured_text(Measured value, const std::string& unit) {
  if (!value.known()) return "not measured";
  if (unit == "duration") return wording::duration(value);
  if (unit == "size") return wording::bytes(value);
  return unit == "fraction" ? wording::percent(value) : wording::number(value);
}

std::string signed_amount(double amount) {
  const double whole = std::round(std::abs(amount));
  return (whole > 0 && amount < 0 ? "-" : "+") + wording::number(whole);
}

}  // namespace faultline::findings
