#include "sim/run/diagnosis/diagnose.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <iterator>
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include "sim/core/cold_sort.hpp"
#include "sim/run/diagnosis/blockages.hpp"
#include "sim/run/diagnosis/episodes.hpp"
#include "sim/run/diagnosis/failure_causes.hpp"
#include "sim/run/diagnosis/limits.hpp"
#include "sim/run/diagnosis/loss_cause.hpp"
#include "sim/run/diagnosis/paths.hpp"
#include "sim/run/diagnosis/reasons.hpp"
#include "sim/run/diagnosis/reigns.hpp"
#include "sim/run/diagnosis/stale_source.hpp"
#include "sim/run/diagnosis/stayed_down.hpp"
#include "sim/run/diagnosis/symptoms.hpp"
#include "sim/run/diagnosis/triggers.hpp"
#include "sim/run/metrics/own_writes.hpp"

namespace faultline {
namespace {

constexpr std::size_t max_episodes = 12;

/// A much larger workload goes first if it fared about as badly as the worst, since the share of a
/// handful of requests is chance.
void lead_with_largest(std::vector<Episode>& episodes) {
  for (auto other = episodes.begin(); other != episodes.end(); ++other) {
    const Episode& first = episodes.front();
    if (other->symptom.kind == first.symptom.kind && other->trigger.end() == first.trigger.end() &&
        (other->severity > 0.8 * first.severity || first.symptom.affected < 10) &&
        other->symptom.affected > 10 * first.symptom.affected) {
      std::rotate(episodes.begin(), other, std::next(other));
    }
  }
}

/// What operators do about an outage may hurt, too, as a throttle does. The outage is told first.
void lead_with_original(const Run& run, std::vector<Episode>& episodes) {
  for (auto other = episodes.begin(); other != episodes.end(); ++other) {
    const auto& response = episodes.front().trigger.fault;
    if (!response || change_of(run, *response) == nullptr) return;
    if (other->symptom.kind == SymptomKind::errors &&
        other->from() < response->from - grace_of(run) &&
        other->to() > response->from - grace_of(run) &&
        other->severity > episodes.front().severity / 20) {
      std::rotate(episodes.begin(), other, std::next(other));
    }
  }
}

/// A change after which the same harm goes on for another reason has not ended it.
void drop_false_remedies(std::vector<Episode>& episodes) {
  for (Episode& episode : episodes) {
    const auto follows = [&](const Episode& other) {
      return other.of == episode.of && other.symptom.kind == episode.symptom.kind &&
             other.trigger.fault && other.trigger.fault->fault == episode.remedy->fault;
    };
    if (episode.remedy && std::ranges::any_of(episodes, follows)) episode.remedy.reset();
  }
}

class Diagnostician {
 public:
  explicit Diagnostician(const Evidence& evidence)
      : evidence_(evidence), run_(evidence.run), scenario_(run_.scenario()) {}

  Diagnosed diagnose(Attributor* attributor) {
    find_bottleneck();
    find_busiest_time();
    const auto workloads = static_cast<std::uint16_t>(evidence_.workloads.size());
    for (std::uint16_t i = 0; i < workloads; ++i) {
      finders_.emplace_back(evidence_, i, bottleneck_.has_value());
    }
    for (std::uint32_t i = 0; i < scenario_.services.size(); ++i) {
      std::ranges::move(find_lag_episodes(evidence_, i), std::back_inserter(lags_));
    }
    std::vector<Episode> all = ranked_episodes();
    if (attributor != nullptr && test_rivals(all, *attributor)) all = ranked_episodes();

    std::size_t omitted = 0;
    for (Episode& episode : all) {
      if (diagnosis_.episodes.size() == max_episodes) {
        diagnosis_.record.episodes_omitted = ++omitted;
        continue;
      }
      if (is_noise_whatever_its_cause(episode)) continue;
      find_cause(episode);
      if (is_noise(episode)) continue;
      if (may_be_aftermath(episode)) blame_earlier_faults(run_, episode);
      episode.stayed_down = find_stayed_down(run_, episode);
      if (episode.stayed_down && attributor != nullptr)
        episode.stayed_down->cured_outage = attributor->cured_outage(run_, episode);
      diagnosis_.episodes.push_back(std::move(episode));
    }
    drop_false_remedies(diagnosis_.episodes);
    diagnosis_.paths = find_paths(evidence_, diagnosis_.episodes,
                                  [this]() -> const ChargeLedger& { return ledger(); });
    find_conflicts();
    for (std::uint16_t i = 0; i < workloads; ++i) explain_other_stale_reads(i);
    explain_losses(run_, diagnosis_.record);
    return std::move(diagnosis_);
  }

 private:
  std::vector<Episode> ranked_episodes() const {
    std::vector<Episode> all;
    for (const EpisodeFinder& finder : finders_)
      std::ranges::move(finder.episodes(), std::back_inserter(all));
    all.insert(all.end(), lags_.begin(), lags_.end());
    // If the system fails by itself, what faults add matters less. Its start matters least.
    cold_sort(all, std::greater{}, [](const Episode& episode) {
      const Trigger& trigger = episode.trigger;
      const bool by_itself = episode.symptom.kind == SymptomKind::errors && !trigger.fault &&
                             !trigger.surge && episode.symptom.value > 0.1 &&
                             episode.severity > 0.2;
      return std::tuple(
          !trigger.start, by_itself,
          std::max(episode.symptom.outage, episode.symptom.full_outage) > std::chrono::seconds(1),
          episode.severity);
    });
    lead_with_largest(all);
    lead_with_original(run_, all);
    return all;
  }

  /// Whether the episode's workload is the surge beside a fault: a rerun without it proves nothing.
  bool is_own_surge(const Episode& episode) const {
    const Trigger& trigger = episode.trigger;
    const std::size_t services = scenario_.services.size();
    return trigger.surge && trigger.fault && episode.of >= services &&
           is_part_of_surge(scenario_, scenario_.workloads[episode.of - services],
                            trigger.surge->time.from);
  }

  /// Returns whether there were any.
  bool test_rivals(std::vector<Episode> open, Attributor& attributor) {
    std::erase_if(open, [](const Episode& each) { return !each.trigger.has_rivals(); });
    std::erase_if(lags_, [](const Episode& each) { return each.trigger.has_rivals(); });
    attributor.attribute(run_, std::span(open).first(std::min(open.size(), max_episodes)));
    for (Episode& episode : open) {
      if (episode.symptom.kind == SymptomKind::lag) {
        anchor_trigger(episode, episode.from() + run_.interval());
        lags_.push_back(episode);
      } else {
        finders_[episode.of - scenario_.services.size()].accept(episode);
      }
    }
    return !open.empty();
  }

  /// Made when it is first needed: a healthy run needs none.
  const ChargeLedger& ledger() {
    if (!ledger_) ledger_.emplace(run_);
    return *ledger_;
  }

  std::vector<OwnerId> starting_points(OwnerId of) const {
    const auto& services = scenario_.services;
    if (of < services.size()) return {source_of(services[of]).value_or(of)};
    return {of, target_of(scenario_, of - services.size())};
  }

  void find_bottleneck() {
    const TimeWindow time = evidence_.without_faults();
    if (time.to <= time.from) return;
    const auto usage = run_.recorder().resource_series().usage(intervals_of(run_, {&time, 1}));
    if (std::ranges::none_of(usage, [](const ResourceUsage& each) { return each.saturated(); })) {
      return;
    }
    const LimitFinder finder(run_, ledger(), {time});
    const Charges charges = mean_charges(ledger(), ledger().operations(std::nullopt, {&time, 1}));
    std::optional<Limit> limit = finder.of_latency(charges, {}).limit;
    // That somebody always waits for one of many locks makes them no bottleneck.
    if (!limit || !limit->usage.saturated() ||
        (limit->usage.capacity == 0 && limit->share.value_or(0) < 0.5)) {
      std::vector<OwnerId> all(scenario_.services.size() + scenario_.workloads.size());
      std::iota(all.begin(), all.end(), OwnerId{0});
      limit = finder.deepest_saturated(all);
      if (limit && (limit->usage.capacity == 0 || !limit->usage.saturated())) limit.reset();
    }
    bottleneck_ = limit;
    if (limit) diagnosis_.bottleneck = {*limit, time, load_in(time)};
  }

  double load_in(TimeWindow time) const {
    std::size_t requests = 0;
    for (std::size_t i = 0; i < evidence_.workloads.size(); ++i) {
      if (is_passive(scenario_.workloads[i])) continue;
      requests += intended_in(evidence_.workloads[i].arrivals(), time.from, time.to).size() -
                  follow_up_reads(scenario_, evidence_.run.history(), i, time.from, time.to);
    }
    return static_cast<double>(requests) / seconds(time.to - time.from);
  }

  /// A conflict is an answer, and so no part of an episode; but it lowers availability.
  void find_conflicts() {
    const auto has_some = [](const WorkloadOutages& each) { return each.summary().has_conflicts; };
    if (std::ranges::none_of(evidence_.workloads, has_some)) return;
    const TimeWindow all{Time{scenario_.warmup}, Time{scenario_.duration}};
    const auto is_conflict = [](const Operation& each) {
      return was_served(each) && !each.answered();
    };
    std::map<std::uint16_t, std::uint64_t> counts;
    for (const Operation& each : run_.history().operations) {
      if (is_conflict(each) && !each.part && each.intended >= all.from) ++counts[each.workload];
    }
    for (const auto& [workload, count] : counts) {
      if (workload >= scenario_.workloads.size()) continue;
      std::vector<TracedOperation> aborted = ledger().operations(workload, {&all, 1});
      std::erase_if(aborted,
                    [&](const TracedOperation& each) { return !is_conflict(each.operation); });
      diagnosis_.record.conflicts.push_back({scenario_.workloads[workload].name, count, {}});
      diagnosis_.verdicts.push_back(commonest_verdict(ledger(), aborted));
    }
  }

  /// Where workloads start and stop, it finds the time between two such changes in which a resource
  /// was the busiest of all. That need not be the time with the most requests.
  void find_busiest_time() {
    const TimeWindow all = evidence_.without_faults();
    std::set<Time> changes{all.from, all.to};
    for (const WorkloadSettings& workload : scenario_.workloads) {
      for (const Time at : {workload.start, workload.stop}) {
        if (all.from < at && at < all.to) changes.insert(at);
      }
    }
    if (changes.size() <= 2) return;
    // A pool that is only as busy as the cores under it is not the limit.
    const auto level = [](const ResourceUsage& usage) {
      return usage.utilisation * (usage.key.kind->type == resources::pool ? 0.98 : 1);
    };
    double highest = 0;
    for (auto to = std::next(changes.begin()); to != changes.end(); ++to) {
      const TimeWindow time{*std::prev(to), *to};
      if (time.to - time.from < 2 * run_.interval()) continue;
      for (const ResourceUsage& usage :
           run_.recorder().resource_series().usage(intervals_of(run_, {&time, 1}))) {
        if (usage.key.of != no_owner && usage.key.of >= scenario_.services.size()) continue;
        if (level(usage) > highest) {
          highest = level(usage);
          diagnosis_.busiest = {Limit{usage}, time, load_in(time)};
        }
      }
    }
  }

  std::vector<double> lags_of(const Episode& episode) const {
    return evidence_.values("service", scenario_.services[episode.of].name,
                            episode.symptom.gauge->figure);
  }

  /// Each stretch of a lag may have saturated another node, and none on average.
  std::optional<Limit> limit_at_peak(const Episode& episode) {
    const std::vector<double> lags = lags_of(episode);
    const Intervals intervals = intervals_of(run_, episode.windows);
    if (intervals.empty() || episode.windows.size() == 1) return std::nullopt;
    const std::size_t peak =
        std::ranges::max(intervals, {}, [&](std::size_t i) { return lags[i]; });
    const Time from{run_.interval() * static_cast<Duration::rep>(peak)};
    return LimitFinder(run_, ledger(), {{from, from + run_.interval()}})
        .deepest_saturated(starting_points(episode.of));
  }

  /// A consumer's pool is only a symptom if all its nodes are full, and yet they process less than
  /// before the fault: they wait for something that the fault has harmed.
  bool is_held_up(const Episode& episode) const {
    const ServiceSettings& consumer = scenario_.services[episode.of];
    if (!episode.trigger.fault || change_of(run_, *episode.trigger.fault) != nullptr ||
        !episode.limit)
      return false;
    const ResourceUsage& usage = episode.limit->usage;
    const std::vector<double> rates = evidence_.values("service", consumer.name, "processing_rate");
    const auto mean_rate = [&](TimeWindow time) {
      const Intervals intervals = intervals_of(run_, {&time, 1});
      double sum = 0;
      for (const std::size_t i : intervals) sum += rates[i];
      return sum / static_cast<double>(intervals.size());
    };
    return usage.key.of == episode.of && usage.key.kind->type == resources::pool &&
           usage.on >= consumer.nodes_each() &&
           mean_rate({episode.from(), std::min(episode.to(), episode.trigger.end())}) <
               0.9 * mean_rate(evidence_.without_faults());
  }

  /// A lag that has no cause and does not grow is the time that a record takes.
  bool is_steady_lag(const Episode& episode) const {
    if (episode.trigger.fault || episode.trigger.surge || episode.limit ||
        !episode.changes.empty() || !episode.ongoing || episode.windows.size() > 1) {
      return false;
    }
    const std::vector<double> lags = lags_of(episode);
    const Intervals intervals = intervals_of(run_, episode.windows);
    std::array<double, 2> halves{};
    for (std::size_t i = 0; i < intervals.size(); ++i) {
      halves.at(2 * i / intervals.size()) += lags[intervals[i]];
    }
    return halves[1] < 1.3 * halves[0];
  }

  /// Queues come and go by chance. Slow requests need a trigger, or a limit that was saturated for
  /// a good while; and under a bottleneck that never lets up they are expected.
  bool is_noise(const Episode& episode) const {
    const Trigger& trigger = episode.trigger;
    if (episode.symptom.kind == SymptomKind::lag) return is_steady_lag(episode);
    const bool has_fault = trigger.fault && !is_old_change(run_, *trigger.fault, episode.from());
    if (episode.symptom.kind != SymptomKind::latency || has_fault) return false;
    const bool saturated = episode.limit && episode.limit->usage.saturated();
    if (trigger.surge) return !saturated;
    return !(saturated || (!episode.changes.empty() && !trigger.start)) ||
           is_minor_slowdown(episode);
  }

  /// Whether harm without a trigger may be due to faults that are long over. A few stale reads
  /// come by chance, so they need evidence.
  bool may_be_aftermath(const Episode& episode) const {
    const Trigger& trigger = episode.trigger;
    if (trigger.fault || trigger.surge || trigger.start || trigger.tested) return false;
    if (episode.symptom.kind != SymptomKind::staleness) return !bottleneck_;
    const std::optional<StaleSource>& stale = episode.stale;
    return stale && (stale->missed_while_down || stale->missed_while_cut_off ||
                     (stale->kind != StaleKind::cache && !stale->blames_replicas()));
  }

  /// Spares a healthy run the search through its sampled requests.
  bool is_noise_whatever_its_cause(const Episode& episode) const {
    return episode.symptom.kind == SymptomKind::latency && run_.spans().empty() &&
           !episode.trigger.surge && is_minor_slowdown(episode);
  }

  bool is_minor_slowdown(const Episode& episode) const {
    if (bottleneck_) return true;
    const double slowdown = episode.symptom.value / episode.symptom.usual;
    const bool is_large = (slowdown >= 10 && episode.severity >= 0.05) ||
                          (slowdown >= 100 && episode.severity >= 0.01);
    return !is_large || episode.symptom.affected < 100;
  }

  /// Until its end, or the first of the changes that led to its remedy.
  Time unaided_until(const Episode& episode) const {
    if (!episode.remedy) return episode.to();
    for (const FaultSpan& span : run_.spans()) {
      if (change_of(run_, span) != nullptr && span.from > episode.trigger.end())
        return std::min(span.from, episode.to());
    }
    return std::min(episode.remedy->from, episode.to());
  }

  bool outlasts_trigger(const Episode& episode) const {
    return (episode.ongoing || episode.remedy) &&
           episode.trigger.end() < unaided_until(episode) - 5 * run_.interval();
  }

  /// What keeps an episode going after its trigger is sought in that time alone. What piled up
  /// during a pause arrives in the first interval after it.
  std::vector<TimeWindow> judged_time(const Episode& episode) const {
    if (!outlasts_trigger(episode)) return episode.windows;
    const Time to = unaided_until(episode);
    Time from = episode.trigger.end() + run_.interval();
    for (const TimeWindow& window : episode.windows) {
      if (window.from < to) from = std::max(from, window.from);
    }
    return {{from, to}};
  }

  /// A short burst of requests keeps a resource busy for as long as they wait for it.
  static std::vector<TimeWindow> with_waits(std::vector<TimeWindow> windows,
                                            const Symptom& symptom) {
    if (symptom.kind != SymptomKind::latency) return windows;
    const auto latency = std::chrono::round<Duration>(std::chrono::duration<double>(symptom.value));
    for (TimeWindow& time : windows) time.to = std::max(time.to, time.from + latency);
    return windows;
  }

  /// Somebody waits for one of many locks at most times. Where no sampled request points to them,
  /// they are the limit only if a good part of the requests in flight wait there, or were refused.
  static bool holds_up_enough(const Episode& episode, std::span<const TracedOperation> operations) {
    constexpr double min_share = 0.25;
    const ResourceUsage& usage = episode.limit->usage;
    if (usage.capacity > 0 || episode.limit->share) return true;
    double waited = 0;
    for (const TracedOperation& each : operations) {
      const Time end = std::min(each.operation.completed, episode.to());
      waited += each.weight * seconds(end - each.operation.intended);
    }
    return usage.waiting * seconds(episode.length()) >= min_share * waited ||
           static_cast<double>(usage.refused) >=
               min_share * static_cast<double>(episode.symptom.affected);
  }

  void find_cause(Episode& episode) {
    episode.remedy = find_remedy(run_, episode);
    episode.changes = find_changes(evidence_, episode);
    find_split_brain(episode);
    if (episode.symptom.kind == SymptomKind::staleness) {
      explain_staleness(episode);
      return;
    }
    const std::vector<TimeWindow> bad = judged_time(episode);
    const LimitFinder finder(run_, ledger(), with_waits(bad, episode.symptom));
    std::vector<TracedOperation> operations;
    std::vector<TimeWindow> calm;
    Charges usual;
    std::vector<TracedOperation> affected;
    if (episode.symptom.kind == SymptomKind::lag) {
      const TimeWindow before{evidence_.without_faults().from,
                              std::min(evidence_.without_faults().to, episode.from())};
      if (before.to - before.from > 3 * run_.interval()) calm.push_back(before);
    } else {
      const auto workload = static_cast<std::uint16_t>(episode.of - scenario_.services.size());
      // The last of them may have been caught by the fault.
      for (const TimeWindow& time : finders_[workload].baseline().calm()) {
        const bool is_bad = contains(episode.windows, time.from + (time.to - time.from) / 2);
        if (!is_bad && (episode.trigger.fault || episode.trigger.surge || episode.trigger.start)) {
          calm.push_back(time);
        }
      }
      operations = ledger().operations(workload, bad);
      std::vector<TracedOperation> healthy = ledger().operations(workload, calm);
      // The clients of other regions have other distances, which would hide what has grown.
      const std::vector<std::uint16_t>& regions = episode.symptom.regions;
      std::erase_if(healthy, [&](const TracedOperation& each) {
        return !was_served(each.operation) ||
               (!regions.empty() && !std::ranges::contains(regions, each.operation.region));
      });
      usual = mean_charges(ledger(), healthy);
      affected = affected_in(episode, bad);
      auto [limit, delay] = episode.symptom.kind == SymptomKind::errors
                                ? finder.of_failures(affected, usual)
                                : finder.of_latency(mean_charges(ledger(), affected), usual);
      episode.limit = std::move(limit);
      episode.delay = delay;
    }
    if (!episode.limit && (!episode.delay || episode.delay->charge.kind == Charge::Kind::client)) {
      episode.limit = finder.deepest_saturated(starting_points(episode.of));
      if (!episode.limit && episode.symptom.kind == SymptomKind::lag) {
        episode.limit = limit_at_peak(episode);
      }
      if (episode.symptom.kind == SymptomKind::lag && is_held_up(episode)) episode.limit.reset();
      if (episode.limit) episode.delay.reset();
    }
    if (episode.limit && !holds_up_enough(episode, operations)) episode.limit.reset();
    if (episode.symptom.kind != SymptomKind::lag) {
      episode.blocked = find_blockages(
          run_, ledger(), finders_[episode.of - scenario_.services.size()].baseline(), episode);
      if (outlasts_trigger(episode)) affected = affected_in(episode, episode.windows);
      const bool is_blocked =
          !episode.blockages.empty() ||
          (episode.delay && episode.delay->charge.kind == Charge::Kind::unreachable);
      if (is_blocked && !episode.limit)
        episode.filled = finder.filled_pool(affected, episode.symptom.affected);
      if (episode.symptom.kind == SymptomKind::errors) {
        episode.causes =
            count_causes(run_, finder, episode, std::move(affected), episode.blocked, usual);
        if (episode.limit) episode.wasted = wasted_share(run_, episode.limit->usage, bad);
      }
      drop_bystanders(episode);
    }
    episode.trigger.overloaded =
        episode.limit && bottleneck_ && episode.limit->usage.key == bottleneck_->usage.key;
    const bool says_no = !episode.limit && episode.delay &&
                         (episode.delay->charge.kind == Charge::Kind::unreachable ||
                          episode.delay->charge.kind == Charge::Kind::error);
    if (says_no) {  // more load is not why, nor is an autoscaler that was late
      if (!episode.trigger.tested) episode.trigger.surge.reset();
      std::erase_if(episode.changes, [&](const ReasonLog::Entry& event) {
        return event.at > episode.from() && !scenario_.services[event.service].model->answers();
      });
    }
    if ((says_no || (!episode.limit && !episode.blockages.empty())) && is_own_surge(episode))
      episode.trigger.surge.reset();
    // More load does no harm where nothing is short.
    if (!episode.limit && !(episode.delay && episode.delay->charge.is_of_resource())) return;
    const ResourceKey& key =
        episode.limit ? episode.limit->usage.key : episode.delay->charge.resource;
    const OwnerId loaded = key.of != no_owner && key.to != no_owner ? key.to : key.of;
    if (loaded >= scenario_.services.size()) return;
    episode.amplifier = find_amplifier(evidence_, episode, loaded, bad, calm, operations);
    episode.metastable = episode.amplifier && episode.limit && episode.limit->usage.saturated() &&
                         outlasts_trigger(episode);
  }

  /// What happened in a store is named only if requests waited for that store, or if an
  /// outage ended with it. The same goes for a name server, if requests had other obstacles.
  void drop_bystanders(Episode& episode) const {
    std::erase_if(episode.changes, [&](const ReasonLog::Entry& event) {
      const ServiceSettings& service = scenario_.services[event.service];
      const Duration to_end = episode.symptom.outage_from + episode.symptom.outage - event.at;
      const bool ends_outage = episode.blockages.empty() && to_end >= Duration::zero() &&
                               20 * to_end < episode.symptom.outage;
      const bool may_be_bystander =
          has_replicas(*service.model, service.parameters.get()) ||
          (run_.services()[event.service]->resolver() != nullptr && !episode.blockages.empty());
      return may_be_bystander && !ends_outage &&
             !std::ranges::contains(episode.blockages, event.service, &Blockage::service) &&
             !(episode.limit && episode.limit->usage.key.of == event.service) &&
             !(episode.delay && episode.delay->charge.resource.of == event.service);
    });
  }

  /// The traced requests that had the episode's symptom in the `bad` time.
  std::vector<TracedOperation> affected_in(const Episode& episode, std::vector<TimeWindow> bad) {
    const auto workload = static_cast<std::uint16_t>(episode.of - scenario_.services.size());
    const bool errors = episode.symptom.kind == SymptomKind::errors;
    const Time begin = bad.front().from;
    bad.front().from -= evidence_.workloads[workload].late();
    std::vector<TracedOperation> affected = ledger().operations(workload, bad);
    std::erase_if(affected, [&](const TracedOperation& traced) {
      const Operation& each = traced.operation;
      if (each.completed < begin || was_served(each) == errors) return true;
      return !errors &&
             !finders_[workload].baseline().is_slow(each.kind, each.region, each.latency());
    });
    return affected;
  }

  void find_split_brain(Episode& episode) const {
    if (episode.symptom.kind != SymptomKind::staleness) return;  // two leaders fail no request
    const std::vector<bool> concerned = services_concerned(scenario_, episode.of);
    const TimeWindow time{episode.trigger.fault ? episode.trigger.fault->from : episode.from(),
                          episode.to()};
    for (OwnerId i = 0; i < concerned.size(); ++i) {
      if (concerned[i] && Reigns(run_, i).overlap(time)) episode.split_brain = i;
    }
  }

  void explain_staleness(Episode& episode) {
    const auto workload = static_cast<std::uint16_t>(episode.of - scenario_.services.size());
    episode.stale =
        find_stale_source(evidence_, ledger(), workload, episode.windows, episode.symptom.affected);
    if (!episode.stale || !episode.stale->blames_replicas()) return;
    const auto lags = evidence_.values("service", scenario_.services[episode.stale->keeper].name,
                                       "replication_lag");
    // The lag of another time explains no stale read.
    std::set<std::size_t> intervals;
    for_each_read(evidence_, workload, episode.windows, [&](const Operation& read, bool stale) {
      if (stale)
        intervals.insert(static_cast<std::size_t>((read.invoked - Time{}) / run_.interval()));
    });
    double sum = 0;
    for (const std::size_t i : intervals) sum += lags[i];
    constexpr std::size_t min_samples = 3;  // the gauge may miss a shorter episode
    if (sum > 0 && intervals.size() >= min_samples && episode.length() >= 2 * run_.interval())
      episode.stale->lag = sum / static_cast<double>(intervals.size());
  }

  void explain_other_stale_reads(std::uint16_t workload) {
    const auto of = static_cast<OwnerId>(scenario_.services.size() + workload);
    const auto explains = [&](const Episode& episode) { return episode.of == of && episode.stale; };
    if (evidence_.stale.empty() || std::ranges::any_of(diagnosis_.episodes, explains)) return;
    const TimeWindow all{Time{scenario_.warmup}, never};
    const auto count = static_cast<std::uint64_t>(
        std::count(evidence_.stale.begin(), evidence_.stale.end(), true));
    if (const auto source = find_stale_source(evidence_, ledger(), workload, {&all, 1}, count))
      diagnosis_.stale.emplace_back(run_.history().workloads[workload], *source);
  }

  const Evidence& evidence_;
  const Run& run_;
  const Scenario& scenario_;
  std::optional<ChargeLedger> ledger_;
  std::vector<EpisodeFinder> finders_;  ///< by workload
  std::vector<Episode> lags_;
  std::optional<Limit> bottleneck_;  ///< It was saturated throughout the time without faults.
  Diagnosed diagnosis_;
};

}  // namespace

Diagnosed diagnose(const Evidence& evidence, Attributor* attributor) {
  return Diagnostician(evidence).diagnose(attributor);
}

}  // namespace faultline
