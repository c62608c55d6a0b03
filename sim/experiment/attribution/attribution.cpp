#include "sim/experiment/attribution/attribution.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>

#include "sim/experiment/attribution/probe.hpp"
#include "sim/experiment/jobs/interrupt.hpp"
#include "sim/experiment/jobs/run_status.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/os/fork_server.hpp"
#include "sim/run/diagnosis/triggers.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/workload/load_curve.hpp"

namespace faultline::attribution {
namespace {

/// All reruns together have at most this many times the events of the run; or `min_budget`, since a
/// small run in which all is down has far fewer than its reruns.
constexpr double max_reruns = 3;
constexpr double min_budget = 300'000;
/// These bound the share of the harm that remains without a possible cause. Any fault can shift a
/// random timeout, so a share between them proves little.
constexpr double gone_below = 0.35;
constexpr double unchanged_from = 0.8;
/// If removing one cause leaves less than this share, the others do not contribute.
constexpr double negligible = 0.1;
/// A cause that adds this many seconds to an outage has done more than shift a timeout.
constexpr double min_prolongation = 15;

/// What a rerun leaves out.
struct Omission {
  std::set<std::size_t> faults;
  double surge_from = -1;  ///< in seconds; negative: the load stays as it is

  bool operator==(const Omission&) const = default;
  NLOHMANN_DEFINE_TYPE_INTRUSIVE(Omission, faults, surge_from)
};

/// No workload gets more load than it had just before `from`.
void level_load(Scenario& scenario, Time from) {
  for (WorkloadSettings& workload : scenario.workloads) {
    if (is_part_of_surge(scenario, workload, from)) {
      workload.stop = workload.start;
    } else if (auto* bursts = std::get_if<BurstArrivals>(&workload.arrivals)) {
      bursts->burst_rate = std::min(bursts->burst_rate, bursts->rate);
    } else if (auto* day = std::get_if<DiurnalArrivals>(&workload.arrivals)) {
      day->high = day->low;
    } else if (auto* stages = stages_of(workload.arrivals)) {
      const double level = load_curve(workload).before(from - workload.start);
      for (LoadStage& stage : *stages) stage.target = std::min(stage.target, level);
    }
  }
}

/// Faults keep their positions, and hosts their names and random streams.
Scenario without(Scenario scenario, const Omission& omission) {
  if (omission.surge_from >= 0) level_load(scenario, Time{from_seconds(omission.surge_from)});
  for (const std::size_t position : omission.faults) {
    FaultSettings& fault = scenario.faults[position];
    fault.until = fault.at;
    auto* const change = std::get_if<Change>(&fault.fault);
    if (change == nullptr) continue;
    change->steps.clear();
    if (!change->of_workloads) continue;
    for (WorkloadSettings& workload : scenario.workloads) {
      std::erase_if(workload.later, [&](const auto& later) { return later.at == fault.at; });
    }
  }
  return scenario;
}

/// It runs in a process of its own, and so may change the parameters that `whole` shares.
Json rerun(const Scenario& whole, const nlohmann::json& request) {
  static RunStatus unseen;
  report_run_to(unseen);
  const Scenario scenario = without(whole, request.value("omission", Omission()));
  for (const auto& [key, value] : request.value("set", std::map<std::string, std::string>())) {
    const ServiceSettings& service = scenario.services[request["service"].get<std::size_t>()];
    service.model->parameters().assign(service.parameters.get(), key, value, ".");
  }
  const auto until = request["until"].get<double>();
  WatchedRun watched(scenario);
  const auto events = [&] { return watched.run().simulation().queue().events(); };
  watched.run().listen_to_intervals([&] {
    if (events() > request["budget"]) throw std::length_error("beyond the budget");
  });
  const Run& run = watched.simulate(Time{from_seconds(until)});
  if (request.contains("set")) return request["probe"].get<HarmProbe>().last_bad_second(run, until);
  nlohmann::json readings;
  for (const auto& probe : request["probes"])
    readings.push_back(probe.get<HarmProbe>().read(run, until));
  return nlohmann::json{{"events", events()}, {"readings", readings}};
}

class Experiments {
 public:
  Experiments(const ForkServer& server, const Run& run, std::span<Episode> episodes)
      : server_(server),
        run_(run),
        episodes_(episodes),
        events_(static_cast<double>(run.world().queue.events())),
        budget_(std::max(max_reruns * events_, min_budget)) {
    for (const Episode& each : episodes) probes_.push_back(HarmProbe::of_episode(run, each));
  }

  /// Removes the possible causes one by one, the latest first. If the harm persists, that cause
  /// stays removed. So if any two of three crashes suffice, two are named.
  void attribute(std::size_t episode) {
    Trigger& trigger = episodes_[episode].trigger;
    const double until = end_of_reruns(episode);
    Omission cleared;
    std::vector<FaultSpan> major;     // These cause most of the harm, or much of an outage.
    std::vector<FaultSpan> involved;  // These contribute, and include the major ones.
    double least_left = 1;
    bool all_needed = true;
    const Symptom& symptom = episodes_[episode].symptom;
    for (const auto& suspects : {trigger.faults, trigger.earlier}) {
      if (!involved.empty()) break;
      for (auto each = suspects.rbegin(); each != suspects.rend(); ++each) {
        Omission omission = cleared;
        omission.faults.insert(each->fault);
        const std::optional<double> left = harm_left(episode, omission, until);
        if (!left) {
          if (trigger.faults.empty()) trigger.faults = std::exchange(trigger.earlier, {});
          return;
        }
        least_left = std::min(least_left, *left);
        const bool prolongs =
            *left < unchanged_from && (1 - *left) * seconds(symptom.outage) > min_prolongation;
        if (*left < gone_below || prolongs) {
          major.insert(major.begin(), *each);
          all_needed = all_needed && *left < gone_below;
        }
        if (*left < unchanged_from) {
          involved.insert(involved.begin(), *each);
          continue;
        }
        cleared = omission;
        for (auto* list : {&trigger.faults, &trigger.earlier}) {
          std::erase_if(*list, [&](const FaultSpan& span) { return span.fault == each->fault; });
        }
      }
    }
    // Any fault can change by chance whether a few requests are caught in flight.
    if (symptom.kind != SymptomKind::lag && symptom.affected < 10 && involved.size() > 1) return;
    trigger.faults = least_left < negligible ? major : involved;
    trigger.together = all_needed && major.size() > 1 && major.size() == trigger.faults.size();
    trigger.tested = true;
    if (!trigger.surge || trigger.faults.empty() || has_trace()) return;
    cleared.surge_from = seconds(trigger.surge->time.from);
    if (harm_left(episode, cleared, until) >= gone_below) trigger.surge.reset();
  }

 private:
  struct Done {
    Omission omission;
    double until;
    std::vector<HarmReading> readings;
  };

  bool has_trace() const {
    return std::ranges::any_of(run_.scenario().workloads, [](const WorkloadSettings& each) {
      return std::holds_alternative<TraceArrivals>(each.arrivals);
    });
  }

  /// The end of the episode; or, where the budget is short, as little as its first third.
  double end_of_reruns(std::size_t position) const {
    const Episode& episode = episodes_[position];
    const double from = seconds(std::max(episode.from(), episode.trigger.faults.back().from));
    const double to = std::max(from, seconds(episode.to()));
    const double wait = probes_[position].wait + 1e-6;
    const auto suspects = static_cast<double>(episode.trigger.faults.size());
    const double affordable =
        0.8 * budget_ / events_ / suspects * seconds(run_.scenario().duration);
    return std::clamp(affordable, from + (to - from) / 3 + wait, to + wait);
  }

  /// Returns nothing if the rerun exceeds the budget, or if the harm cannot be measured.
  std::optional<double> harm_left(std::size_t episode, const Omission& omission, double until) {
    const double halfway =
        (probes_[episode].windows.front().first + probes_[episode].wait + until) / 2;
    auto done = std::ranges::find_if(done_, [&](const Done& each) {
      return each.omission == omission && each.until >= halfway;
    });
    if (done == done_.end()) {
      if (budget_ < events_ * until / seconds(run_.end()) / 2 || interrupted()) return std::nullopt;
      const std::string answer = server_.call(nlohmann::json{
          {"omission", omission},
          {"until", until},
          {"budget", budget_},
          {"probes", probes_}}.dump());
      const nlohmann::json reply = answer.empty() ? Json() : parse_strict(answer);
      budget_ -= reply.is_null() ? budget_ : reply["events"].get<double>();
      if (reply.is_null()) return std::nullopt;
      done =
          done_.insert(done, {omission, until, reply["readings"].get<std::vector<HarmReading>>()});
    }
    const HarmReading with = probes_[episode].read(run_, done->until);
    const HarmReading& left = done->readings[episode];
    if (with.harm <= 0) return std::nullopt;
    // A closed loop sends more once it is served, and a levelled load sends less.
    return left.harm / with.harm * std::max(1.0, with.samples / std::max(left.samples, 1.0));
  }

  const ForkServer& server_;
  const Run& run_;
  std::span<Episode> episodes_;
  double events_;
  double budget_;
  std::vector<HarmProbe> probes_;
  std::vector<Done> done_;
};

class RerunAttributor final : public Attributor {
 public:
  explicit RerunAttributor(const Scenario& scenario)
      : server_([&](const std::string& request) {
          return rerun(scenario, parse_strict(request)).dump();
        }) {}

  void attribute(const Run& run, std::span<Episode> episodes) override {
    Experiments experiments(server_, run, episodes);
    for (std::size_t i = 0; i < episodes.size(); ++i) experiments.attribute(i);
  }

  std::optional<Duration> cured_outage(const Run& run, const Episode& episode) override {
    const StayedDown& found = *episode.stayed_down;
    const auto events = static_cast<double>(run.world().queue.events());
    const std::string answer = server_.call(nlohmann::json{
        {"service", found.service},
        {"set", {{"timeout", found.timeout}, {"connect_timeout", found.connect_timeout}}},
        {"probe", HarmProbe::of_episode(run, episode)},
        {"until", seconds(found.until)},
        {"budget", std::max(max_reruns * events,
                            min_budget)}}.dump());
    if (answer.empty()) return std::nullopt;
    const Time back{from_seconds(parse_strict(answer).get<double>())};
    return std::max(back - episode.trigger.fault->from, Duration::zero());
  }

 private:
  ForkServer server_;
};

bool may_surge(const WorkloadSettings& workload) {
  return has_own_peaks(workload) || has_stages(workload) || workload.start > Time{};
}

}  // namespace
}  // namespace faultline::attribution

std::unique_ptr<faultline::Attributor> faultline::make_attributor(const Scenario& scenario) {
  const bool surges = std::ranges::any_of(scenario.workloads, attribution::may_surge);
  const bool has_callers = std::ranges::any_of(scenario.services, [](const ServiceSettings& each) {
    return each.part_of.empty() && !each.upstreams.empty();
  });
  if (scenario.faults.size() < (surges || has_callers ? 1 : 2)) return nullptr;
  return std::make_unique<attribution::RerunAttributor>(scenario);
}
