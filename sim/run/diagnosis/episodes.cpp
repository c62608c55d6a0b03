#include "sim/run/diagnosis/episodes.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <numeric>
#include <utility>

#include "sim/core/cold_sort.hpp"
#include "sim/run/diagnosis/symptoms.hpp"
#include "sim/run/diagnosis/triggers.hpp"
#include "sim/scenario/fault/random_crashes.hpp"

namespace faultline {
namespace {

constexpr double min_excess = 4;

bool changes_only_workloads(const Run& run, const FaultSpan& span) {
  const Change* const change = change_of(run, span);
  return change != nullptr && change->steps.empty();
}

/// The positions of the suspects, without a change that only ends the spike of another. A change is
/// undone at the end of the change that replaces it.
std::vector<std::size_t> distinct_suspects(const Run& run, std::vector<FaultSpan> faults) {
  std::vector<Time> spike_ends;
  for (const FaultSpan& each : faults) {
    if (changes_only_workloads(run, each)) spike_ends.push_back(change_of(run, each)->undone);
  }
  std::erase_if(faults, [&](const FaultSpan& each) {
    const FaultSettings& fault = run.scenario().faults[each.fault];
    return changes_only_workloads(run, each) &&
           std::ranges::contains(spike_ends, fault.at + *fault.length);
  });
  return positions_of(faults);
}

/// Adds a surge, or the start of the run.
void add_trigger(const Evidence& evidence, Episode& episode, TimeWindow worst) {
  Trigger& trigger = episode.trigger;
  if (!trigger.tested || !trigger.fault) {
    if (const auto surge = find_surge(evidence, worst)) trigger.surge = surge;
  }
  // Harm may outlast the surge that a change of the workloads began.
  const auto is_of_workloads = [&](const FaultSpan& each) {
    return changes_only_workloads(evidence.run, each);
  };
  if (!trigger.surge && !trigger.tested &&
      std::ranges::count_if(trigger.faults, is_of_workloads) > 1) {
    const Time from = std::ranges::find_if(trigger.faults, is_of_workloads)->from;
    trigger.surge = find_surge(evidence, {from, worst.to});
  }
  // A change of the load begins or ends that surge, and is not its rival.
  const auto is_the_surge = [&](const FaultSpan& each) {
    return trigger.surge && is_of_workloads(each) &&
           (each.from <= trigger.surge->time.from + grace_of(evidence.run) ||
            std::chrono::abs(each.from - trigger.surge->time.to) <= grace_of(evidence.run));
  };
  if (std::erase_if(trigger.faults, is_the_surge) > 0) anchor_trigger(episode, episode.from());
  const Time calm_until = evidence.without_faults().to;
  trigger.start = !trigger.fault && !trigger.surge && !episode.ongoing &&
                  episode.from() < Time{evidence.run.scenario().warmup + evidence.run.interval()} &&
                  episode.to() - Time{} < (calm_until - Time{}) / 2;
}

/// An injected delay, packet loss or one blocked shard may hit few requests, which are then no
/// queue that comes and goes by chance.
double tolerated_slow(const Run& run, std::uint16_t workload) {
  constexpr double min_share = 0.002;
  const auto delays = [](const FaultSettings& each) {
    if (const auto* link = std::get_if<LinkFault>(&each.fault))
      return link->loss > 0 && link->loss < 1;
    const auto* fault = std::get_if<RequestFault>(&each.fault);
    return fault != nullptr && fault->injection.latency.mean() > 0;
  };
  if (std::ranges::any_of(run.scenario().faults, delays)) return min_share;
  constexpr double share_of_shard = 0.25;  // An election holds only some of its requests.
  double share = 0.1;
  for (const BlockedAttempt& each : run.blocked_attempts()) {
    if (run.history().operations.get(each.operation, &Operation::workload) != workload) continue;
    if (each.to != never && each.to - each.from > std::chrono::seconds(15))
      share = std::min(share, 0.01);
    share = std::min(
        share, share_of_shard / run.services()[run.recorder().service_of(each.peer)]->copies());
  }
  return std::max(share, min_share);
}

/// Its peak in the first third of the time without faults; 0 if it was growing even then.
double usual_lag(const Evidence& evidence, const std::vector<double>& lags) {
  const auto sixth = static_cast<std::ptrdiff_t>((evidence.without_faults().to - Time{}) / 6 /
                                                 evidence.run.interval());
  const auto middle = lags.begin() + sixth;
  if (sixth == 0) return 0;
  const bool grows = std::accumulate(middle, middle + sixth, 0.0) >
                     1.5 * std::accumulate(lags.begin(), middle, 0.0);
  return grows ? 0 : *std::max_element(lags.begin(), middle + sixth);
}

}  // namespace

EpisodeFinder::EpisodeFinder(const Evidence& evidence, std::uint16_t workload,
                             bool always_saturated)
    : evidence_(evidence),
      run_(evidence.run),
      workload_(workload),
      clients_(evidence.workloads[workload]),
      baseline_(evidence, workload, always_saturated),
      end_(run_.cut_short_at(workload).value_or(Time{run_.scenario().duration})) {
  find_failed_and_slow();
  find_stale();
  find_suspects();
}

void EpisodeFinder::find_failed_and_slow() {
  const ArrivalLog& log = clients_.arrivals();
  const TimeWindow calm = evidence_.without_faults();
  if (!run_.spans().empty()) {
    // Its second half: the first may have the start of the system.
    usual_failures_ = failure_share(
        log, intended_in(log, calm.from + (calm.to - calm.from) / 2, calm.to), calm.to);
  }
  const Duration never_slow = baseline_.min_slow();
  if (clients_.summary().all_served && clients_.summary().max_latency <= never_slow) return;
  LevelFinder failed(tolerated_failures, run_.interval());
  LevelFinder slow(tolerated_slow(run_, workload_), run_.interval());
  const ArrivalRange range = intended_in(log, calm.from, end_);
  for (ArrivalIterator each(log.items, range.first); each.index() < range.end; ++each) {
    // A request that succeeded only because the load had stopped is no sign of recovery.
    const bool says_nothing =
        each->served &&
        (failed.is_idle() || (each->completed > end_ && each->latency() > clients_.late()));
    if (!says_nothing && !is_cut_off(evidence_, workload_, *each)) {
      failed.add(each->intended, each->completed, !each->served);
    }
    if (!each->served || (slow.is_idle() && each->latency() <= never_slow)) continue;
    slow.add(each->intended, each->completed,
             baseline_.is_slow(each->kind, each->region, each->latency()));
  }
  for (const BadLevel& each : std::move(failed).finish(election_times(run_)))
    harms_.push_back({each, SymptomKind::errors});
  for (const BadLevel& each : std::move(slow).finish()) {
    if (each.excess >= min_excess) harms_.push_back({each, SymptomKind::latency});
  }
}

void EpisodeFinder::find_stale() {
  if (!std::ranges::contains(evidence_.stale, true)) return;
  const TimeWindow calm = evidence_.without_faults();
  double reads = 0;
  for_each_read(evidence_, workload_, {&calm, 1}, [&](const Operation&, bool stale) {
    ++reads;
    if (stale) ++usual_stale_;
  });
  usual_stale_ /= std::max(reads, 1.0);
  LevelFinder finder(tolerated_failures, run_.interval());
  const TimeWindow all{calm.from, end_};
  for_each_read(evidence_, workload_, {&all, 1}, [&](const Operation& read, bool stale) {
    finder.add(read.invoked, read.completed, stale);
  });
  for (const BadLevel& each : std::move(finder).finish())
    harms_.push_back({each, SymptomKind::staleness});
}

/// Harm has the suspects of its own time, of the outage that it is part of, and of the harm that it
/// follows without a break. It has none if it was there before them.
void EpisodeFinder::find_suspects() {
  cold_sort(harms_, {}, [](const Harm& harm) { return harm.stretch.from; });
  const Duration grace = grace_of(run_) + clients_.late();
  std::map<SymptomKind, const Harm*> latest;
  for (Harm& harm : harms_) {
    const BadLevel& own = harm.stretch;
    Time until = std::max(own.to, own.onset);
    for (const WorkloadOutages::Group& group : clients_.groups()) {
      const auto outage = std::ranges::upper_bound(group.outages, own.from, {}, &Outage::to);
      if (outage != group.outages.end() && outage->from <= own.from)
        until = std::max(until, outage->to);
    }
    Trigger found = suspects_of(run_, {own.from, until}, grace);
    for (const auto& [kind, before] : latest) {
      if (before->stretch.to + grace >= own.from) add_suspects(found, before->trigger.faults);
    }
    found.suspected = positions_of(found.faults);
    const double usual = usual_of(harm.kind);
    if (!found.faults.empty() && own.onset >= found.faults.front().from - grace_of(run_) &&
        own.share() > std::min(2 * usual, (1 + usual) / 2)) {
      harm.trigger = std::move(found);
    }
    latest[harm.kind] = &harm;
  }
}

void EpisodeFinder::accept(const Episode& tested) {
  const SymptomKind kind = tested.symptom.kind;
  for (Harm& harm : harms_) {
    const bool goes_with_it =
        kind == SymptomKind::errors && !harm.trigger.tested && harm.kind == SymptomKind::latency;
    if (harm.trigger.suspected == tested.trigger.suspected && (harm.kind == kind || goes_with_it)) {
      harm.trigger = tested.trigger;
    }
  }
}

std::vector<Episode> EpisodeFinder::episodes() const {
  std::map<std::pair<SymptomKind, std::vector<std::size_t>>, std::vector<Harm>> groups;
  std::map<SymptomKind, const std::vector<Harm>*> latest;
  for (const Harm& harm : harms_) {
    std::vector<Harm>& group = groups[{harm.kind, distinct_suspects(run_, harm.trigger.faults)}];
    if (std::exchange(latest[harm.kind], &group) != &group || !harm.stretch.continues ||
        (harm.kind == SymptomKind::latency &&
         harm.stretch.from - group.back().stretch.to > grace_of(run_))) {
      group.push_back(harm);
      continue;
    }
    BadLevel& whole = group.back().stretch;
    whole.to = harm.stretch.to;
    whole.operations += harm.stretch.operations;
    whole.affected += harm.stretch.affected;
    whole.ongoing = harm.stretch.ongoing;
    add_suspects(group.back().trigger, harm.trigger.faults);
  }
  std::vector<Episode> episodes;
  for (auto& [key, harms] : groups) {
    std::optional<Episode> episode = episode_of(std::move(harms));
    const auto absorbs = [&](const Episode& errors) { return precedes(*episode, errors); };
    if (!episode || std::ranges::any_of(episodes, absorbs)) continue;
    const auto has_its_outage = [&](const Episode& other) {
      return other.symptom.outage == episode->symptom.outage ||
             (other.symptom.kind == SymptomKind::errors &&
              other.symptom.full_outage == episode->symptom.outage);
    };
    if (episode->symptom.kind == SymptomKind::latency &&
        std::ranges::any_of(episodes, has_its_outage)) {
      episode->symptom.outage = {};
      episode->symptom.outages = 0;
    }
    episodes.push_back(*episode);
  }
  return episodes;
}

/// Joins the stretches of one symptom and one fault. Returns nothing if they may be chance.
std::optional<Episode> EpisodeFinder::episode_of(std::vector<Harm> harms) const {
  const auto affected = [](const Harm& harm) { return harm.stretch.affected; };
  const Harm worst = std::ranges::max(harms, {}, affected);
  std::uint64_t all = 0;
  std::uint64_t minor = 0;
  const auto is_minor = [&](const Harm& harm) { return 20 * affected(harm) < affected(worst); };
  for (const Harm& harm : harms) (is_minor(harm) ? minor : all) += affected(harm);
  // The failures that an episode leaves out get no cause.
  const bool is_failure = worst.kind == SymptomKind::errors && !worst.trigger.faults.empty();
  if (minor < all / (is_failure ? 25 : 2)) std::erase_if(harms, is_minor);

  Episode episode{
      static_cast<OwnerId>(run_.services().size() + workload_), {}, false, {worst.kind}};
  episode.trigger = worst.trigger;
  // Failures here and there, as of one in a thousand, are one episode and not many.
  const bool scattered = (harms.size() > 1 && worst.stretch.share() < 0.05) ||
                         (harms.size() > 3 && (affected(worst) < 20 || minor >= all / 2));
  const auto faults_begun = [&](Time at) {
    return std::ranges::upper_bound(run_.spans(), at, {}, &FaultSpan::from);
  };
  for (const Harm& harm : harms) {
    add_suspects(episode.trigger, harm.trigger.faults);
    const bool joins =
        !episode.windows.empty() &&
        (harm.stretch.from - episode.to() < 2 * run_.interval() ||
         (scattered && faults_begun(harm.stretch.onset) == faults_begun(episode.to())));
    if (!joins) episode.windows.push_back({harm.stretch.from, harm.stretch.to});
    episode.windows.back().to = harm.stretch.to;
  }
  anchor_trigger(episode, harms.front().stretch.onset);
  const Time last = episode.to();
  episode.ongoing =
      harms.back().stretch.ongoing ||
      (end_ - last < run_.interval() && last - episode.from() > 10 * run_.interval()) ||
      (scattered && end_ - last < 5 * episode.length() / std::ssize(harms));
  // Nobody knows how long the trouble of a workload that has stopped would have lasted.
  if (end_ - last > std::max(grace_of(run_), episode.length() / 2)) episode.ongoing = false;
  if (const Time over = episode.trigger.end(); episode.trigger.fault && over < end_) {
    const bool calm_follows = over < end_ - 2 * grace_of(run_);
    if (last < (calm_follows ? over + grace_of(run_) : over)) episode.ongoing = false;
  }
  if (scattered && !episode.trigger.fault && episode.windows.size() == 1) {
    // Nothing tells the gaps at its ends from those within it.
    const Duration gap = 5 * episode.length() / std::ssize(harms);
    const TimeWindow whole{evidence_.without_faults().from,
                           std::min(end_, evidence_.without_faults().to)};
    auto& [from, to] = episode.windows.front();
    if (from - whole.from < gap) from = whole.from;
    if (to < whole.to && whole.to - to < gap) to = whole.to - Duration{1};
  }
  cover_random_crashes(episode);
  describe_symptom(evidence_, workload_, baseline_, episode);
  if (run_.scenario().workloads[workload_].stop < end_) episode.ongoing = false;
  if (!is_beyond_chance(episode)) return std::nullopt;
  add_trigger(
      evidence_, episode,
      scattered ? episode.windows.front() : TimeWindow{worst.stretch.from, worst.stretch.to});
  if (worst.kind != SymptomKind::latency && episode.trigger.fault) {
    episode.symptom.usual = usual_of(worst.kind);
  }
  return episode;
}

/// What crashes at a rate cost is the availability over all their time, unless another fault may
/// have a part in that.
void EpisodeFinder::cover_random_crashes(Episode& episode) const {
  const auto& faults = run_.scenario().faults;
  if (episode.symptom.kind != SymptomKind::errors || !episode.trigger.fault || faults.size() > 1 ||
      !crashes_each(faults.front())) {
    return;
  }
  const Time from = std::max(faults.front().at, Time{run_.scenario().warmup});
  const Time to = std::max(episode.to(), std::min(faults.front().until, end_) - Duration{1});
  episode.windows = {{from, to}};
  episode.ongoing = false;
}

double EpisodeFinder::usual_of(SymptomKind kind) const {
  if (kind == SymptomKind::latency) return 0;
  return kind == SymptomKind::errors ? usual_failures_ : usual_stale_;
}

bool EpisodeFinder::is_beyond_chance(const Episode& episode) const {
  const Symptom& symptom = episode.symptom;
  const auto affected = static_cast<double>(symptom.affected);
  if (affected == 0) return false;
  if (!episode.trigger.fault) {
    // One or two failures matter in a small run, if a store said what was in their way.
    const bool is_explained =
        symptom.kind == SymptomKind::errors &&
        affected >= tolerated_failures * static_cast<double>(clients_.arrivals().items.size()) &&
        std::ranges::any_of(run_.blocked_attempts(), [&](const BlockedAttempt& each) {
          const Operation blocked = run_.history().operations[each.operation];
          return blocked.workload == workload_ && contains(episode.windows, blocked.intended);
        });
    return (affected >= 3 || is_explained) &&
           affected >= tolerated_failures * static_cast<double>(symptom.operations);
  }
  // Windows are drawn tightly around what went wrong: the test is over the fault's whole time.
  const double usual = usual_of(symptom.kind);
  if (usual == 0) return true;
  const auto all = static_cast<double>(
      intended_in(clients_.arrivals(), episode.trigger.fault->from, episode.to()).size());
  const double operations = symptom.kind == SymptomKind::errors
                                ? std::max(all, static_cast<double>(symptom.operations))
                                : static_cast<double>(symptom.operations);
  return affected > std::min(1.5 * usual, (1 + usual) / 2) * operations + 2 * min_excess;
}

/// Whether slow answers are only the beginning or the end of failures with the same trigger.
bool EpisodeFinder::precedes(const Episode& slow, const Episode& errors) const {
  if (slow.symptom.kind != SymptomKind::latency) return false;
  if (errors.symptom.kind != SymptomKind::errors) return false;
  if (positions_of(slow.trigger.faults) != positions_of(errors.trigger.faults)) return false;
  if (errors.symptom.outage == Duration::zero() && errors.severity < slow.severity) return false;
  if (20 * errors.symptom.affected < slow.symptom.affected) return false;
  return slow.to() - errors.to() < std::max(grace_of(run_), errors.length() / 2);
}

std::vector<Episode> find_lag_episodes(const Evidence& evidence, std::uint32_t service) {
  constexpr double min_lag = 1;
  const Run& run = evidence.run;
  const ServiceSettings& settings = run.scenario().services[service];
  const ResourceSeries& series = run.recorder().resource_series();
  const Time end{run.scenario().duration};
  const Intervals all = series.between(Time{run.scenario().warmup}, end);
  const Figures figures = settings.model->figures(settings.parameters.get());
  std::vector<Episode> episodes;
  for (const EventKind* gauge : figures.kinds()) {
    if (gauge->reason == nullptr || gauge->reason->role != Reason::Role::lag || all.empty())
      continue;
    const std::vector<double> lags = evidence.values("service", settings.name, gauge->figure);
    const double usual = usual_lag(evidence, lags);
    std::map<std::vector<std::size_t>, Episode> by_fault;
    for (std::size_t first = all.front(), next = first; first <= all.back(); first = ++next) {
      double peak = 0;
      for (; next <= all.back() && lags[next] > std::max(min_lag, 3 * usual); ++next) {
        peak = std::max(peak, lags[next]);
      }
      if (next - first < 2) continue;
      const auto start_of = [&](std::size_t i) {
        return Time{run.interval() * static_cast<Duration::rep>(i)};
      };
      std::size_t rise = first;
      // A lag that is tiny beside the next sample is jitter, not the start of the rise.
      while (rise > all.front() && lags[rise - 1] < lags[rise] &&
             lags[rise - 1] > std::max(usual, lags[rise] / 50))
        --rise;
      const Trigger suspects =
          suspects_of(run, {start_of(rise + 1), start_of(rise + 1)}, grace_of(run));
      Episode& episode = by_fault[positions_of(suspects.faults)];
      if (episode.windows.empty()) episode.trigger = suspects;
      add_suspects(episode.trigger, suspects.faults);
      episode.of = service;
      if (episode.windows.empty() || start_of(rise) - episode.to() > run.interval())
        episode.windows.push_back({start_of(rise), end});
      episode.windows.back().to = std::min(start_of(next), end);
      episode.ongoing = next > all.back();
      episode.symptom = {
          SymptomKind::lag, 0, 0, 0, std::max(episode.symptom.value, peak), usual, gauge};
    }
    for (auto& [fault, episode] : by_fault) {
      anchor_trigger(episode, episode.from() + run.interval());
      add_trigger(evidence, episode, episode.windows.front());
      episode.severity = seconds(episode.length()) / seconds(run.scenario().duration);
      episodes.push_back(std::move(episode));
    }
  }
  return episodes;
}

}  // namespace faultline
