#include "sim/experiment/explain/reruns.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/experiment/explain/cures.hpp"
#include "sim/experiment/explain/scaling.hpp"
#include "sim/experiment/jobs/batch.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/trials/trials.hpp"
#include "sim/scenario/reader/reader.hpp"

namespace faultline::explain {
namespace {

using Purpose = Rerun::Purpose;

constexpr std::size_t max_depth = 3;
constexpr std::size_t noise_runs = 2;
/// A remedy that removes less than this share of the problem has no effect.
constexpr double min_gain = 0.01;

/// Adds `added`, so that no assignment overwrites another.
void merge(const Assignment& added, std::vector<Assignment>& assignments) {
  std::erase_if(assignments, [&](const Assignment& each) {
    return (each.pointer + "/").starts_with(added.pointer + "/");
  });
  for (Assignment& each : assignments) {
    if (!each.value.is_object() || !added.pointer.starts_with(each.pointer + "/")) continue;
    each.value[Json::json_pointer(added.pointer.substr(each.pointer.size()))] = added.value;
    return;
  }
  assignments.push_back(added);
}

/// `base` with a further step. One that changes the same subject again takes the earlier's place.
Rerun with_step(const Rerun& base, const Intervention& step) {
  Rerun next{base.purpose, base.steps, base.assignments, base.steps.empty() ? 1 : base.depth + 1,
             step.obstacle};
  const auto same = std::ranges::find(next.steps, step.subject, &Intervention::subject);
  if (same == next.steps.end()) {
    next.steps.push_back(step);
  } else {
    same->via.push_back(std::exchange(same->to, step.to));
    same->assignments.insert(same->assignments.end(), step.assignments.begin(),
                             step.assignments.end());
  }
  for (const Assignment& assignment : step.assignments) {
    merge(assignment, next.assignments);
  }
  return next;
}

/// Whether `step` sets a value that `earlier` would still claim to have set.
bool overwrites(const Intervention& step, const Intervention& earlier) {
  return !step.cure.empty() && step.subject != earlier.subject &&
         std::ranges::any_of(step.assignments, [&](const Assignment& each) {
           return std::ranges::contains(earlier.assignments, each.pointer, &Assignment::pointer);
         });
}

class Investigation {
 public:
  Investigation(const Document& document, const Registry& registry, const std::string& folder,
                const RerunOptions& options, Progress& progress)
      : document_(document),
        registry_(registry),
        folder_(folder),
        options_(options),
        progress_(progress) {}

  Outcomes conduct() {
    found_.baseline = observe_as_it_is();
    if (!found_.baseline && found_.status == exit_ok) found_.status = exit_bad_input;
    if (found_.baseline) found_.concern = choose_concern();
    if (!found_.concern) return std::move(found_);
    tested_ = found_.concern->symptom;
    // Without a value, or with an ideal one, no effect is a number.
    if (!std::isfinite(effect_on(*tested_, *tested_))) return std::move(found_);
    try_suspects();
    measure_noise();
    while (try_combinations()) measure_noise();
    try_control();
    return std::move(found_);
  }

 private:
  std::size_t runs_left() const { return options_.max_runs - found_.runs; }

  /// Whether one clearly works and meets no further limit, so that more runs would add little.
  bool has_textbook_cure() const {
    return std::ranges::any_of(found_.reruns, [](const Rerun& each) {
      return each.effect > max_noise && !each.steps[0].cure.empty() &&
             !each.steps[0].other_workload && !each.observed->meets_a_limit();
    });
  }

  Document document_of(const Rerun& rerun) const {
    Document document = document_;
    for (const Assignment& each : rerun.assignments) {
      document.set(each.pointer, value_text(each.value));
    }
    return document;
  }
  /// Changes are made to the full size, also where a fraction of it runs.
  Scenario full_size(Document document) const {
    if (document.root().contains("scale")) document.set("/scale", "1");
    return read_stored_scenario(document, registry_, folder_);
  }

  /// `base` with `step`, or with the first milder step that the reader accepts.
  Rerun with_valid_step(const Rerun& base, const Intervention& step) const {
    for (const Intervention* each = &step; step.milder && each != nullptr;
         each = each->milder.get()) {
      Rerun next = with_step(base, *each);
      if (!step.risk.empty()) next.steps.back().risk = step.risk;
      next.steps.back().cure = step.cure;
      if (read(next)) return next;
    }
    return with_step(base, step);
  }

  std::optional<Observation> observe_as_it_is() {
    Rerun rerun;
    simulate({&rerun}, {original_}, "the scenario as it is");
    return std::move(rerun.observed);
  }

  /// Lost writes if they are the worst harm, or else an episode, or else a standing harm.
  std::optional<Concern> choose_concern() {
    const Summary& run = found_.baseline->run;
    found_.triage = options_.triage(run);
    if (const auto& [is_harmed, of, metric] = found_.triage; !of.empty()) {
      const Measured lost = run.services[of].all().numbers(metric);
      return Concern{{},
                     {Indicator::Kind::loss, of, metric, "loss of writes", "none", run.warmup,
                      run.duration, lost}};
    }
    if (const std::vector<Episode>& episodes = run.diagnosis.episodes; !episodes.empty()) {
      const std::size_t position = episode_to_test(episodes);
      return Concern{episodes[position], found_.baseline->symptom, position};
    }
    for (const Concern& each : standing_concerns(*found_.baseline, original_)) {
      if (remedies_for(each, run.diagnosis, original_, document_.root(), registry_).empty())
        continue;
      if (each.symptom.kind == Indicator::Kind::count) return each;
      if (runs_left() < 2 || interrupted()) continue;
      tested_ = each.symptom;  // Only a rerun can measure this indicator.
      if (const auto again = observe_as_it_is();
          again && again->symptom.value > *tested_->min_value)
        return Concern{each.episode, again->symptom};
    }
    return std::nullopt;
  }

  void try_suspects() {
    const Diagnosis& diagnosis = found_.baseline->run.diagnosis;
    const Scenario scenario = full_size(document_);
    std::vector<Rerun> batch;
    std::map<std::string, Rerun> groups;
    for (const Intervention& step :
         remedies_for(*found_.concern, diagnosis, scenario, document_.root(), registry_)) {
      Rerun& alone = batch.emplace_back(
          with_valid_step({step.other_workload ? Purpose::trigger : Purpose::remedy}, step));
      if (!step.group.empty() && step.obstacle.empty() && read(alone))
        groups[step.group] = with_step(groups[step.group], alone.steps.front());
    }
    // The retries of one level are enough for a storm, and the slowest timer for an outage.
    for (auto& [name, together] : groups) {
      together.depth = 1;
      if (together.steps.size() > 1) batch.push_back(std::move(together));
    }
    const auto guard_against = [&](const Indicator& harm) {
      for (const Intervention& step :
           remedies_for({{}, harm}, diagnosis, scenario, document_.root(), registry_))
        batch.emplace_back(with_valid_step({Purpose::safeguard}, step)).count = harm.count;
    };
    for (const auto& [of, loss] : diagnosis.losses) {
      if (loss.cause) guard_against({Indicator::Kind::loss, of});
    }
    for (const Indicator& count : found_.baseline->counts) {
      if (count.is_harm && !count.min_value) guard_against(count);
    }
    // With few runs, the likeliest remedy and the trigger matter most.
    bool first = true;
    for (const Intervention& step :
         trigger_tests(found_.concern->episode, scenario, document_.root())) {
      const bool early = std::exchange(first, false) && !batch.empty();
      batch.insert(early ? batch.begin() + 1 : batch.end(), with_step({Purpose::trigger}, step));
    }
    run(std::move(batch), runs_left(), "one change at a time");
  }

  /// Extends the most promising remedy with the causes that its own diagnosis names, if needed.
  bool try_combinations() {
    const auto is_remedy = [](const Rerun& each) {
      return each.purpose == Purpose::remedy && each.observed;
    };
    double highest = 0;
    for (const Rerun& each : found_.reruns) {
      if (is_remedy(each)) highest = std::max(highest, each.effect);
    }
    Rerun* best = nullptr;
    for (Rerun& each : found_.reruns) {
      if (!is_remedy(each)) continue;
      if (each.cures(found_.level())) return false;
      // Once the problem is nearly gone, only the remedies that get that far are extended.
      if (highest > 1 - min_noise && each.effect <= 1 - min_noise) continue;
      if (each.steps.size() > 1 && each.effect > found_.level() && !found_.helps(each)) continue;
      if (each.followed || each.depth == max_depth || each.steps.back().minor) continue;
      // A limit may be too small even when it is doubled, and may hide the next one.
      if (!each.observed->meets_a_limit() && each.effect <= found_.level()) continue;
      if (best == nullptr || each.effect > std::max(best->effect, found_.level())) best = &each;
    }
    if (best == nullptr || interrupted() || has_textbook_cure()) return false;
    const std::size_t reserved = tried_other_seeds_ ? 1 : 1 + noise_runs;
    if (runs_left() <= reserved) {
      found_.out_of_runs = true;
      return false;
    }
    best->followed = true;
    const Episode* remaining = best->observed->remaining();
    if (remaining == nullptr) return true;
    const Document document = document_of(*best);
    std::vector<Rerun> batch;
    for (const Intervention& step : remedies_for({*remaining}, best->observed->run.diagnosis,
                                                 full_size(document), document.root(), registry_)) {
      if (std::ranges::contains(best->steps, step.idea(), &Intervention::cure)) continue;
      Rerun next = with_valid_step(*best, step);
      const auto undone = [&](const Intervention& each) {
        return (!each.from.empty() && each.from == each.to) || overwrites(step, each);
      };
      if (step.minor || step.other_workload || !step.obstacle.empty() ||
          std::ranges::any_of(next.steps, undone))
        continue;
      batch.push_back(std::move(next));
    }
    run(std::move(batch), runs_left() - reserved, "combinations");
    return true;
  }

  /// A combination does not confirm the diagnosis if it does as well without its first step.
  void try_control() {
    const Rerun* best = nullptr;
    for (const Rerun& each : found_.reruns) {
      if (each.purpose != Purpose::remedy || !found_.helps(each)) continue;
      if (best == nullptr || each.effect > best->effect) best = &each;
    }
    if (best == nullptr || best->steps.size() < 2) return;
    Rerun control{Purpose::control};
    for (std::size_t i = 1; i < best->steps.size(); ++i) {
      control = with_step(control, best->steps[i]);
    }
    run({control}, runs_left(), "without the first change");
  }

  void measure_noise() {
    const auto in_doubt = [](const Rerun& each) {
      return !each.is_safeguard() && std::abs(each.effect) > min_noise &&
             std::abs(each.effect) <= max_noise;
    };
    if (tried_other_seeds_ || has_textbook_cure() || runs_left() < noise_runs) return;
    if (std::ranges::none_of(found_.reruns, in_doubt)) return;
    tried_other_seeds_ = true;
    std::vector<Rerun> reruns(noise_runs);
    std::vector<Rerun*> open;
    std::vector<Scenario> scenarios;
    open.reserve(noise_runs);
    scenarios.reserve(noise_runs);
    for (Rerun& each : reruns) {
      open.push_back(&each);
      scenarios.push_back(with_seed(original_, seed_of_trial(original_.seed, open.size() + 1)));
    }
    simulate(open, scenarios, "other seeds");
    double spread = 0;
    for (const Rerun& each : reruns) {
      if (!each.observed) return;
      spread = std::max(spread, std::abs(each.effect));
    }
    found_.noise = std::clamp(2 * spread, min_noise, max_noise);
  }

  /// If the reader refuses the scenario, returns nothing and sets the obstacle of `rerun`.
  std::optional<Scenario> read(Rerun& rerun) const {
    try {
      Scenario scenario = read_scenario(document_of(rerun), registry_, folder_);
      const std::vector<Assignment> held = held_settings(original_, scenario, rerun.assignments);
      if (held.empty()) return scenario;
      rerun.assignments.push_back(held.front());  // the others may follow from it
      return read(rerun);
    } catch (const BadInput& error) {
      const Problem& problem = error.problems().front();
      // Expectations may name a phase or a node that is gone.
      if (problem.pointer.starts_with("/expect/")) {
        rerun.assignments.push_back({"/expect", Json::array()});
        return read(rerun);
      }
      rerun.obstacle = problem.pointer + (problem.pointer.empty() ? "" : ": ") + problem.message;
      return std::nullopt;
    }
  }

  /// Adds those of `batch` that are new, and simulates up to `budget` of them.
  void run(std::vector<Rerun> batch, std::size_t budget, const std::string& label) {
    std::vector<Rerun*> open;
    std::vector<Scenario> scenarios;
    for (Rerun& candidate : batch) {
      std::set<std::string> key;
      for (const Intervention& step : candidate.steps) key.insert(step.text());
      if (!seen_.insert(std::move(key)).second) continue;
      // Other steps may have led to the same settings.
      std::set<std::string> settings;
      for (const Assignment& each : candidate.assignments) settings.insert(each.text());
      if (!settings.empty() && !seen_.insert(std::move(settings)).second) continue;
      Rerun& rerun = found_.reruns.emplace_back(std::move(candidate));
      auto scenario = rerun.obstacle.empty() ? read(rerun) : std::nullopt;
      if (!scenario) continue;
      if (open.size() == budget) {
        rerun.obstacle = "no run was left for it";
        rerun.starved = true;
        found_.out_of_runs = true;
        continue;
      }
      open.push_back(&rerun);
      scenarios.push_back(std::move(*scenario));
    }
    simulate(open, scenarios, label);
  }

  void record(Json observed, Rerun& rerun) {
    Observation seen = read_observation(observed);
    if (!found_.baseline) found_.result = std::move(observed["result"]);
    if (!found_.reruns.empty()) {
      rerun.obstacle = measurement_problem(*tested_, seen.symptom);
      if (!rerun.obstacle.empty()) return;
      rerun.effect = effect_on(*tested_, seen.symptom);
    }
    rerun.observed = std::move(seen);
  }

  void simulate(const std::vector<Rerun*>& open, const std::vector<Scenario>& scenarios,
                const std::string& label) {
    if (open.empty()) return;
    std::vector<BatchResult> results = run_batch(
        open.size(), options_.jobs, label,
        [&](std::size_t i) { return observe(scenarios[i], tested_); }, progress_);
    for (std::size_t i = 0; i < open.size(); ++i) {
      Rerun& rerun = *open[i];
      const ProcessEnd& end = results[i].end;
      if (end.status == exit_interrupted) {
        rerun.obstacle = "interrupted";
        continue;
      }
      ++found_.runs;
      if (end.status == exit_ok) {
        record(std::move(results[i].value), rerun);
      } else if (end.status == exit_bad_input) {
        rerun.obstacle = "its run went beyond a limit";
      } else {
        rerun.obstacle = "its run " + words_of(end);
        progress_.warn(fmt::format("{}: a run {}", label, words_of(end)));
        found_.status = exit_internal;
      }
    }
    if (interrupted()) found_.status = exit_interrupted;
  }

  const Document& document_;
  const Registry& registry_;
  const std::string& folder_;
  RerunOptions options_;
  Progress& progress_;
  Scenario original_ = read_scenario(document_, registry_, folder_);
  std::optional<Indicator> tested_;
  bool tried_other_seeds_ = false;
  std::set<std::set<std::string>> seen_;
  Outcomes found_;
};

}  // namespace

bool Rerun::removes(double noise) const {
  const bool is_latency = observed->symptom.kind == Indicator::Kind::latency;
  if (!is_latency && observed->symptom.kind != Indicator::Kind::lag) return effect >= 1 - min_gain;
  // A tail latency does not fall to the usual median, by which its effect is measured.
  const double enough = is_latency && !observed->symptom.min_value ? noise : 1 - min_noise;
  return effect > enough && observed->remaining() == nullptr;
}

bool Rerun::cures(double noise) const {
  return (removes(noise) || effect > 1 - min_noise) && observed->remaining() == nullptr;
}

bool Outcomes::helps(const Rerun& rerun) const {
  if (rerun.is_safeguard())
    return rerun.observed->count(rerun.count).value <
           max_noise * baseline->count(rerun.count).value;
  const auto has_step = [&](const Intervention& step) {
    return std::ranges::any_of(rerun.steps, [&](const Intervention& own) {
      return own.subject == step.subject &&
             (own.to == step.to || std::ranges::contains(own.via, step.to));
    });
  };
  const auto does_as_well = [&](const Rerun& part) {
    if (&part == &rerun || !part.observed || !std::ranges::all_of(part.steps, has_step))
      return false;
    if (rerun.cures(level()) && !part.cures(level())) return false;
    return rerun.effect - part.effect <= std::max(level() * (1 - part.effect), min_gain);
  };
  return rerun.effect > level() && std::ranges::none_of(reruns, does_as_well);
}

Outcomes gather_evidence(const Document& document, const Registry& registry,
                         const std::string& folder, const RerunOptions& options,
                         Progress& progress) {
  return Investigation(document, registry, folder, options, progress).conduct();
}

}  // namespace faultline::explain
