#include "sim/experiment/hunt/search.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/sandbox.hpp"
#include "sim/core/to_size.hpp"
#include "sim/experiment/hunt/candidates.hpp"
#include "sim/experiment/hunt/counted_faults.hpp"
#include "sim/experiment/hunt/quiescence.hpp"
#include "sim/experiment/hunt/recovery.hpp"
#include "sim/experiment/hunt/shrinking.hpp"
#include "sim/experiment/hunt/swarm.hpp"
#include "sim/experiment/hunt/visibility.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/run_into.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/run/invariant_watch.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/fault/roles.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/reader/file_notes.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

class Hunt {
 public:
  Hunt(const HuntOptions& options, const Registry& registry, Progress& progress)
      : options_(options), progress_(progress), runner_(options, registry, progress) {
    const Document document =
        options.document ? *options.document : read_scenario_file(options.scenario);
    base_ = standardized(document, registry, folder_of_scenario(options.scenario)).root();
    scenario_ = runner_.read(document);  // complains with places of the file
    if (has_per_region(base_)) base_ = scenario_->as_run;
    for (const char* key : {"expect", overlay_key, guesses_key, resamples_key}) base_.erase(key);
    read_claim();
    counted_ = counted_faults(options, *scenario_);
    base_.emplace("faults", Json::array());
    bool applies = false;
    for (std::uint64_t seed = 1; seed <= 20 && !applies; ++seed) {
      const Json drawn = with_seed(seed, counted_.hazards);
      applies = drawn["faults"] != base_["faults"] ||
                drawn.value("changes", Json::array()) != base_.value("changes", Json::array());
    }
    if (!applies) {
      refuse(options.scenario,
             "none of the faults applies to this scenario (choose others with --faults)");
    }
    for (const std::string& note : file_notes(*scenario_)) progress_.warn(note);
    if (scenario_->scaled) {
      progress_.warn(fmt::format("the hunt runs at scale {}, and may miss what takes more nodes",
                                 scenario_->scaled->scale));
    }
  }

  HuntResult run(const HuntFound& hear) {
    if (const auto broken = find_broken(counted_.hazards, options_.seeds))
      return report(*broken, tried_, hear);
    // Harsh faults may keep a few runs from writing, and those runs violate nothing.
    if (2 * unwritten_ < options_.seeds) undecided_ -= unwritten_;
    HuntResult result{std::nullopt, undecided_, {}, options_.seeds, options_.claim};
    if (const auto idle = find_unserved()) return report_unserved(*idle, hear);
    watches_ = false;
    if (options_.claim == "convergence") {
      test_ = HuntTest::read_back;
      if (const auto broken =
              find_broken(counted_.hazards, std::min(options_.seeds, max_read_backs)))
        return report(*broken, options_.seeds, hear);
      test_ = HuntTest::claim;
    }
    result.notes = limits_of_search();
    return result;
  }

 private:
  static constexpr std::uint64_t max_read_backs = 50;
  static constexpr std::size_t max_runs_per_job = 16;  // in one batch

  struct Broken {
    Json scenario;
    HuntFinding finding;
  };

  /// Repeats and shrinks a failing run.
  HuntResult report(const Broken& broken, std::uint64_t schedules, const HuntFound& hear) {
    is_reporting_ = true;
    wanted_ = broken.finding.kind;
    invariant_ = broken.finding.invariant;
    std::string claim = wanted_ == HuntFinding::no_recovery ? "recovery" : tested();
    if (!invariant_.empty()) claim = InvariantWatch::check_name;
    const bool fails = wanted_ == HuntFinding::model_failure;
    // A model may also fail in the code of an invariant.
    const bool watched = std::exchange(watches_, false);
    watches_ =
        watched && fails &&
        (!invariant_.empty() ||
         runner_.simulate(std::vector(1, prepared(broken.scenario))).front().kind != wanted_);
    const auto again = first_broken(1, [&](std::size_t) { return broken.scenario; });
    if (!again || (!fails && again->finding.text != broken.finding.text)) {
      refuse(options_.scenario,
             "the model is not deterministic: a failing run went differently when repeated (draw "
             "random numbers and read the time only through the node)");
    }
    const bool crashes = fails && invariant_.empty();
    const std::string subject = invariant_.empty() ? claim : "the invariant \"" + invariant_ + "\"";
    hear(broken.scenario, crashes ? "the model fails" : subject + " is violated");
    auto [smallest, finding] = shrink({broken.scenario, fails ? broken.finding : again->finding});
    smallest = prepared(smallest);
    if (wanted_ == HuntFinding::no_recovery) {
      smallest = with_probes(bounded(smallest), *runner_.read(smallest));
      const std::string of = finding.failing["of"];
      const std::string kind = finding.failing["kind"];
      expect_served(smallest, finding.failing);
      finding.text = fmt::format(
          "service did not come back. New clients began at {}, long after the last fault, and {} "
          "of their {} {} failed.",
          smallest["workloads"][of].value("start", ""), finding.failing["failed"].dump(),
          finding.failing["sent"].dump(), wording::operations_of_kind(kind));
    } else if (!fails && test_ == HuntTest::claim) {
      smallest["expect"] = Json::array();
      for (const auto& workload : smallest["workloads"].items())
        smallest["expect"].push_back({{"check", claim}, {"of", workload.key()}});
    }
    describe(smallest, crashes ? "" : claim);
    HuntResult result{smallest, 0, {}, schedules, claim};
    if (!finding.text.empty()) result.notes.push_back({"what went wrong: " + finding.text});
    for (const std::string& harm : finding.harm) result.notes.push_back({harm});
    if (const auto saved = runner_.read(smallest); saved && wipes_state(*saved)) {
      result.notes.push_back(
          {"caveat: a crash here can wipe a node's data (durability, lost_disk), which many "
           "correct "
           "protocols do not survive"});
    }
    return result;
  }

  /// This scenario is not shrunk, since a correct model also serves nobody in a short enough run.
  HuntResult report_unserved(Broken idle, const HuntFound& hear) const {
    const std::string check = "availability";
    const std::string kind = idle.finding.unserved["kind"];
    hear(idle.scenario, check + " is violated");
    expect_served(idle.scenario, idle.finding.unserved);
    describe(idle.scenario, check);
    const std::string text = fmt::format("what went wrong: all {} failed, even without a fault.",
                                         wording::operations_of_kind(kind));
    return {idle.scenario, 0, {HuntNote{text}}, options_.seeds, check};
  }

  static void expect_served(Json& scenario, const Json& requests) {
    const std::string metric = "kinds." + requests["kind"].get<std::string>() + ".availability";
    scenario["expect"].push_back({{"metric", metric}, {"of", requests["of"]}, {"above", 0.5}});
  }

  /// `check` is empty if the model itself fails.
  static void describe(Json& scenario, const std::string& check) {
    scenario["description"] =
        "The smallest scenario found by faultline hunt that " +
        (check.empty() ? "makes the model fail." : "violates \"" + check + "\".");
  }

  std::string tested() const {
    return test_ == HuntTest::read_back ? "visibility" : options_.claim;
  }

  Json bounded(const Json& json) const { return with_bounded_delays(json, base_["faults"]); }

  /// The scenario that is run for a candidate.
  Json prepared(Json json) const {
    if (const auto scenario = awaits_convergence() ? runner_.read(json) : std::nullopt) {
      if (test_ == HuntTest::read_back) return with_read_back(json, *scenario);
      // A fault can outlast the load, above all in a scenario that has been shrunk.
      const double end = seconds(scenario->duration);
      const double wait = healing_time(*scenario).value_or(end) - end + convergence_time(*scenario);
      if (json.emplace("settle", milliseconds_text(wait)).second) json.erase("interval");
    }
    return watches_ ? expecting_invariants(json) : json;
  }

  void read_claim() const {
    if (options_.claim == InvariantWatch::check_name) return;
    if (options_.claim == "bounded_staleness") {
      refuse("--check bounded_staleness", "always holds for some bound (choose another check)");
    }
    std::vector<std::string> names;
    for (const ServiceSettings& service : scenario_->services) {
      for (std::string& name : checks_of(service)) {
        if (name == options_.claim) return;
        if (!std::ranges::contains(names, name)) {
          names.push_back(std::move(name));
        }
      }
    }
    refuse("--check " + options_.claim,
           fmt::format("does not apply to any service here (choose from: {})",
                       fmt::join(names, ", ")));
  }

  Json with_seed(std::uint64_t seed, const Hazards& hazards) const {
    Json json = base_;
    json["seed"] = seed;
    if (hazards.needs_swarm()) {
      json = swarm_scenario(json, *scenario_, hazards, options_.drawn, seed,
                            [this](const Json& each) { return runner_.read(each).has_value(); });
    } else {
      for (Json& fault : random_faults(*scenario_, hazards, seed))
        json["faults"].push_back(std::move(fault));
    }
    return awaits_convergence() ? bounded(json) : json;
  }

  bool awaits_convergence() const {
    return options_.claim == "convergence" || options_.claim == "strong_eventual";
  }

  /// A run without any fault in which a store fails all its reads or all its writes.
  std::optional<Broken> find_unserved() {
    if (options_.claim == InvariantWatch::check_name) return std::nullopt;
    if (can_check_recovery() && calm_probe_->unserved.is_null()) return std::nullopt;
    Json calm = base_;
    calm.update({{"faults", Json::array()}, {"seed", scenario_->seed}});
    const auto scenario = runner_.read(calm);
    if (!scenario) return std::nullopt;
    const HuntFinding finding = base_["faults"].empty() ? *calm_probe_ : runner_.probe(calm);
    if (finding.unserved.is_null()) return std::nullopt;
    return Broken{with_probes(calm, *scenario), finding};
  }

  /// Whether the probes are served without the hunt's faults.
  bool can_check_recovery() {
    if (!calm_probe_) calm_probe_ = runner_.probe(base_);
    return calm_probe_->kind == HuntFinding::passed && calm_probe_->failing.is_null();
  }

  void check_recovery(Json& json, HuntFinding& finding) {
    if (finding.kind >= HuntFinding::violation || finding.failing.is_null() ||
        wanted_.value_or(HuntFinding::no_recovery) != HuntFinding::no_recovery ||
        !can_check_recovery())
      return;
    if (stuck_without_state_ && wipes_state(*runner_.read(json))) return;
    const HuntFinding probed = runner_.probe(bounded(json));
    if (probed.kind == HuntFinding::model_failure) {
      json = with_probes(bounded(json), *runner_.read(json));
      finding = probed;
    }
    const Json& failing = probed.failing;
    if (failing.is_null()) return;
    if (wipes_state(*runner_.read(json))) {
      stuck_without_state_ = true;
    } else {
      finding = {HuntFinding::no_recovery, "", 0, failing};
    }
  }

  /// The first of `count` candidates that goes wrong, and in the wanted way if one is.
  std::optional<Broken> first_broken(std::size_t count,
                                     const std::function<Json(std::size_t)>& candidate) {
    // Parallel runs wait for the slowest of their batch, so batches grow while nothing is found.
    const std::size_t max_size = options_.jobs > 1 ? max_runs_per_job * options_.jobs : 1;
    for (std::size_t next = 0; next < count;) {
      const std::size_t size = std::clamp(next / 4, options_.jobs, max_size);
      std::vector<Json> batch;
      while (batch.size() < size && next < count) batch.push_back(candidate(next++));
      std::vector<Json> runs = batch;
      for (Json& each : runs) each = prepared(each);
      std::vector<HuntFinding> findings = runner_.simulate(runs, test_, is_reporting_);
      for (std::size_t i = 0; i < batch.size(); ++i) {
        ++tried_;
        runner_.require_finished(batch[i], findings[i]);
        checked_invariants_ |= findings[i].checked_invariants;
        // A plug-in that refuses one copy of a forwarded write cannot know the fate of the other.
        if (findings[i].has_refusal && has_plugin_model(*scenario_) && options_.hazards.empty() &&
            batch[i]["faults"].dump().contains("\"duplication\"")) {
          refused_duplicate_ = true;
          continue;
        }
        if (test_ == HuntTest::claim) check_recovery(batch[i], findings[i]);
        const HuntFinding::Kind kind = findings[i].kind;
        if (wanted_ ? kind == wanted_ && findings[i].invariant == invariant_
                    : kind >= HuntFinding::violation)
          return Broken{batch[i], findings[i]};
        if (test_ == HuntTest::read_back && kind == HuntFinding::passed) ++read_backs_;
        sampled_ |= kind == HuntFinding::passed_in_sample;
        if (kind == HuntFinding::undecided) ++undecided_;
        if (kind == HuntFinding::undecided && findings[i].wrote_nothing) ++unwritten_;
      }
    }
    return std::nullopt;
  }

  std::optional<Broken> find_broken(const Hazards& hazards, std::uint64_t seeds) {
    const auto bar = progress_.stage(fmt::format("testing {}", tested()));
    return first_broken(to_size(seeds), [&](std::size_t i) {
      bar->show(static_cast<double>(i) / static_cast<double>(seeds));
      return with_seed(options_.first_seed + i, hazards);
    });
  }

  /// For a hunt that found nothing. Tries each unclaimed kind with a tenth of the seeds.
  std::vector<HuntNote> limits_of_search() {
    std::vector<HuntNote> notes{HuntNote{fmt::format(
        "checked: {}{}, {}{}", options_.claim, sampled_ ? " (in a sample of each run)" : "",
        checked_invariants_ && options_.by_default ? "invariants at every step, " : "",
        can_check_recovery() ? "and recovery after the faults"
                             : "but not recovery, which needs faults that end and ordinary "
                               "requests that succeed without them")}};
    if (read_backs_ > 0) {
      notes.push_back({"checked: visibility of a fresh write, after " +
                       wording::counted(static_cast<double>(read_backs_), "schedule")});
    } else if (options_.claim == "convergence") {
      notes.push_back({"not checked: visibility of a fresh write"});
    }
    if (stuck_without_state_)
      notes.push_back(
          {"not counted: service did not come back after crashes that can wipe a node's data "
           "(durability, lost_disk)"});
    if (refused_duplicate_)
      notes.push_back({"not counted: a refused write took effect while messages were duplicated",
                       ". To count it, name duplicate and other kinds in --faults"});
    if (options_.claim == InvariantWatch::check_name && !checked_invariants_)
      notes.front().text = "not checked: invariants, since no node declared one or reported a term";
    wanted_ = HuntFinding::violation;
    std::vector<std::string> untried = hazard_names();
    for (const std::string& kind : hazard_names(counted_.hazards)) std::erase(untried, kind);
    for (const auto& [kind, excuse] : counted_.unclaimed) {
      Hazards more = counted_.hazards;
      set_hazard(more, kind);
      const auto broken = find_broken(more, options_.seeds / 10);
      if (!broken) continue;
      std::erase(untried, kind);
      notes.push_back(
          {fmt::format("not counted: {} is violated with {}, but {}", options_.claim, kind, excuse),
           fmt::format(". To count it, add --faults {}", fmt::join(hazard_names(more), ","))});
    }
    for (std::string& kind : untried) {
      if (counted_.unclaimed.contains(kind) && options_.seeds >= 10)
        kind += fmt::format(
            " beyond {}",
            wording::counted(std::floor(static_cast<double>(options_.seeds) / 10), "schedule"));
    }
    if (!untried.empty())
      notes.push_back(
          {fmt::format("not tried: {}", fmt::join(untried, ", ")), " (choose with --faults)"});
    return notes;
  }

  /// First the run cut off where it went wrong, and last earlier faults and the scenario's own
  /// clients.
  std::vector<Json> steps_from(const Broken& broken) const {
    std::vector<Json> steps = smaller_scenarios(broken.scenario);
    const double end = broken.finding.by + 0.1;
    if (broken.finding.by > 0 && end + 0.1 < seconds(runner_.read(broken.scenario)->duration))
      steps.insert(steps.begin(), cut_off_at(broken.scenario, end));
    if (counted_.hazards.needs_swarm()) add_retimed(broken.scenario, steps);
    add_plainer_clients(broken.scenario, base_, steps);
    return steps;
  }

  /// Passes over the smaller scenarios, and takes each that still goes wrong. Any step shifts the
  /// timing that a race needs, so a fruitless pass is repeated with another seed.
  Broken shrink(Broken broken) {
    const auto bar = progress_.stage("shrinking");
    tried_ = 0;
    for (std::uint64_t fruitless = 0; fruitless < (counted_.hazards.needs_swarm() ? 5 : 1);) {
      std::uint64_t shift = fruitless++;
      for (std::size_t first = 0;;) {
        std::vector<Json> steps = steps_from(broken);
        const std::size_t before = tried_;
        const std::size_t left = steps.size() - std::min(first, steps.size());
        const auto smaller =
            first_broken(std::min(left, options_.shrinking - tried_), [&](std::size_t i) {
              bar->show(static_cast<double>(tried_) / static_cast<double>(options_.shrinking));
              steps[first + i]["seed"] = broken.scenario["seed"].get<std::uint64_t>() + shift;
              return steps[first + i];
            });
        if (!smaller) break;
        const bool has_fewer =
            smaller->scenario["faults"].size() < broken.scenario["faults"].size();
        first = has_fewer ? 0 : first + tried_ - before - 1;
        broken = *smaller;
        fruitless = shift = 0;
      }
    }
    return broken;
  }

  const HuntOptions& options_;
  Progress& progress_;
  CandidateRunner runner_;
  Json base_;
  std::optional<Scenario> scenario_;
  CountedFaults counted_;
  std::optional<HuntFinding::Kind> wanted_;
  std::string invariant_;  ///< the wanted one
  bool watches_ = options_.by_default || options_.claim == InvariantWatch::check_name;
  bool is_reporting_ = false;
  bool checked_invariants_ = false;
  std::optional<HuntFinding> calm_probe_;
  bool stuck_without_state_ = false;
  bool refused_duplicate_ = false;
  HuntTest test_ = HuntTest::claim;
  std::size_t read_backs_ = 0;  ///< runs in which a fresh write was read back
  std::size_t unwritten_ = 0;
  std::size_t undecided_ = 0;
  bool sampled_ = false;
  std::size_t tried_ = 0;  ///< candidates, counted alike for any number of jobs
};

}  // namespace

HuntResult hunt_for_violation(const HuntOptions& options, const Registry& registry,
                              Progress& progress, const HuntFound& found) {
  return Hunt(options, registry, progress).run(found);
}

}  // namespace faultline
