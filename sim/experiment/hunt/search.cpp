#include "sim/experiment/hunt/search.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/sandbox.hpp"
#include "sim/experiment/hunt/hunt.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/result/verdicts.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/reader/file_notes.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/schema/metric_names.hpp"

namespace faultline {
namespace {

/// Of a child process, beside those of the program: the check passed on a sample.
constexpr int exit_ok_in_sample = 10;

/// The exit status that a result deserves by a check, of whichever service.
int status_by(const std::string& claim, const Json& checks) {
  int status = exit_bad_input;
  for (const auto& [name, check] : checks.items()) {
    if (name != claim && !name.starts_with(claim + " ")) continue;
    const auto& verdict = check["verdict"].get_ref<const std::string&>();
    if (verdict == "invalid") return exit_unmet;
    if (verdict == "unknown") status = exit_undecided;
    if (verdict == "valid" && status == exit_bad_input) status = exit_ok;
    if (verdict == valid_in_sample && status != exit_undecided) status = exit_ok_in_sample;
  }
  return status;
}

/// Simulates all of `scenarios` at the same time and says how each kept a claim, the name of a
/// check: exit_ok valid, exit_unmet invalid, exit_undecided unknown, exit_bad_input if no run can
/// be judged by it. Writes nothing.
std::vector<int> judge_runs(const std::vector<const Scenario*>& scenarios, const std::string& claim,
                            Progress& progress) {
  std::vector<pid_t> children;
  children.reserve(scenarios.size());
  for (const Scenario* scenario : scenarios) {
    children.push_back(start_child(
        [&] {
          WatchedRun watched(*scenario);
          const Run& run = watched.simulate();
          return status_by(claim, analyse(run).result["checks"]);
        },
        progress));
  }
  std::vector<int> statuses;
  statuses.reserve(children.size());
  for (const pid_t child : children) statuses.push_back(status_of_child(child, progress));
  return statuses;
}

class Hunt {
 public:
  Hunt(const HuntOptions& options, const Registry& registry, Progress& progress)
      : options_(options),
        registry_(registry),
        progress_(progress),
        folder_(folder_of_scenario(options.scenario)) {
    const Document document =
        options.document ? *options.document : read_scenario_file(options.scenario);
    base_ = standardized(document, registry, folder_).root();
    scenario_ = read(document);  // complains with places of the file
    for (const char* key : {"expect", overlay_key, guesses_key, resamples_key}) base_.erase(key);
    read_claim();
    read_hazards();
    if (random_faults(*scenario_, hazards_, options.first_seed).empty()) {
      refuse(options.scenario,
             "none of the faults applies to this scenario (choose others with --faults)");
    }
    for (const std::string& note : file_notes(*scenario_)) progress_.warn(note);
    if (scenario_->scaled) {
      progress_.warn(fmt::format("the hunt runs at scale {}, and may miss what takes more nodes",
                                 scenario_->scaled->scale));
    }
  }

  HuntResult run(const HuntFound& found) {
    const std::optional<Json> broken = find_broken(found);
    if (!broken) return {std::nullopt, undecided_, sampled_};
    Json smallest = shrink(*broken);
    smallest["description"] = fmt::format(
        "The smallest scenario found by faultline hunt that violates \"{}\".", options_.claim);
    smallest["expect"] = Json::array();
    for (const auto& workload : smallest["workloads"].items()) {
      smallest["expect"].push_back({{"check", options_.claim}, {"of", workload.key()}});
    }
    return {std::move(smallest), 0};
  }

 private:
  Scenario read(const Document& document) const {
    Scenario scenario = read_scenario(document, registry_, folder_);
    scenario.detect_warmup = false;  // claims are judged by all that happened, warm-up or not
    return scenario;
  }
  /// Nothing if a step has led to what is no scenario.
  std::optional<Scenario> read(const Json& json) const {
    try {
      return read(Document::parse(json.dump(), options_.scenario));
    } catch (const BadInput&) {
      return std::nullopt;
    }
  }

  void read_claim() const {
    if (options_.claim == "bounded_staleness") {
      refuse("--check bounded_staleness", "always holds for some bound (choose another check)");
    }
    std::vector<std::string> names;
    for (const ServiceSettings& service : scenario_->services) {
      for (std::string& name : checks_of(service)) {
        if (name == options_.claim) return;
        if (std::find(names.begin(), names.end(), name) == names.end()) {
          names.push_back(std::move(name));
        }
      }
    }
    refuse("--check " + options_.claim,
           fmt::format("does not apply to any service here (choose from: {})",
                       fmt::join(names, ", ")));
  }

  void read_hazards() {
    if (options_.hazards.empty()) return;
    hazards_ = {false, false, false, false, false, false, hazards_.most};
    for (const std::string& name : options_.hazards) {
      if (set_hazard(hazards_, name)) continue;
      std::string names;
      for (const std::string& each : hazard_names()) {
        names += (names.empty() ? "" : ", ") + each;
      }
      refuse("--faults " + name, fmt::format("unknown kind of fault ({})", names));
    }
  }

  Json with_seed(std::uint64_t seed) const {
    Json json = base_;
    json["seed"] = seed;
    if (!json.contains("faults")) json["faults"] = Json::array();
    for (Json& fault : random_faults(*scenario_, hazards_, seed)) {
      json["faults"].push_back(std::move(fault));
    }
    return json;
  }

  /// The position of the first candidate that breaks the claim, if one does.
  std::optional<std::size_t> first_broken(const std::vector<Json>& candidates) {
    std::vector<Scenario> scenarios;
    std::vector<std::size_t> places;
    for (std::size_t place = 0; place < candidates.size(); ++place) {
      if (auto scenario = read(candidates[place])) {
        scenarios.push_back(std::move(*scenario));
        places.push_back(place);
      }
    }
    std::vector<const Scenario*> pointers;
    pointers.reserve(scenarios.size());
    for (const Scenario& scenario : scenarios) pointers.push_back(&scenario);
    const std::vector<int> statuses = judge_runs(pointers, options_.claim, progress_);
    for (std::size_t run = 0; run < statuses.size(); ++run) {
      if (statuses[run] == exit_unmet) {
        tried_ += places[run] + 1;
        return places[run];
      }
      if (statuses[run] == exit_bad_input && limit_was_reported()) {
        refuse(options_.scenario, "the hunt stopped at that limit");
      }
      if (statuses[run] == exit_ok_in_sample) {
        sampled_ = true;
      } else if (statuses[run] != exit_ok) {
        ++undecided_;
      }
      if (statuses[run] == exit_internal) throw std::runtime_error("a run of the hunt failed");
    }
    tried_ += candidates.size();
    return std::nullopt;
  }

  std::optional<Json> find_broken(const HuntFound& hear) {
    const auto bar = progress_.stage(fmt::format("testing {}", options_.claim));
    for (std::uint64_t tried = 0; tried < options_.seeds;) {
      bar->show(static_cast<double>(tried) / static_cast<double>(options_.seeds));
      std::vector<Json> batch;
      for (std::size_t job = 0; job < options_.jobs && tried < options_.seeds; ++job) {
        batch.push_back(with_seed(options_.first_seed + tried++));
      }
      if (const auto place = first_broken(batch)) {
        const Json& found = batch[*place];
        bar->show(1);
        hear(found);
        return found;
      }
    }
    return std::nullopt;
  }

  /// Takes the first smaller scenario that still breaks the claim, again and again.
  Json shrink(Json scenario) {
    const auto bar = progress_.stage("shrinking");
    tried_ = 0;
    std::vector<Json> candidates = smaller_scenarios(scenario);
    for (std::size_t first = 0; first < candidates.size() && tried_ < options_.shrinking;) {
      bar->show(static_cast<double>(tried_) / static_cast<double>(options_.shrinking));
      const std::size_t most = std::min(options_.jobs, options_.shrinking - tried_);
      const std::size_t last = std::min(first + most, candidates.size());
      const std::vector<Json> batch(candidates.begin() + static_cast<std::ptrdiff_t>(first),
                                    candidates.begin() + static_cast<std::ptrdiff_t>(last));
      first = last;
      if (const auto place = first_broken(batch)) {
        scenario = batch[*place];
        candidates = smaller_scenarios(scenario);
        first = 0;
      }
    }
    return scenario;
  }

  const HuntOptions& options_;
  const Registry& registry_;
  Progress& progress_;
  std::string folder_;
  Json base_;
  std::optional<Scenario> scenario_;
  Hazards hazards_;
  std::size_t undecided_ = 0;
  bool sampled_ = false;
  std::size_t tried_ = 0;  ///< candidates, counted alike for any number of jobs
};

}  // namespace

std::string default_check(const Scenario& scenario) {
  const auto sees_store = [&](const WorkloadSettings& workload) {
    const auto keeper = keeper_seen_by(scenario, workload.name);
    if (!keeper) return false;
    const ServiceSettings& store = scenario.services[*keeper];
    return has_replicas(*store.model, store.parameters.get());
  };
  if (std::ranges::any_of(scenario.workloads, sees_store)) return HuntOptions().claim;
  for (const ServiceSettings& service : scenario.services) {
    for (const Checker* checker : service.checkers) {
      if (checker->check == nullptr) return std::string(checker->name);
    }
  }
  return HuntOptions().claim;
}

HuntResult hunt_for_violation(const HuntOptions& options, const Registry& registry,
                              Progress& progress, const HuntFound& found) {
  return Hunt(options, registry, progress).run(found);
}

}  // namespace faultline
