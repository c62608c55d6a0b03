// What is saturated in a run, or would be first.
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

using summary::Busiest;

/// It was saturated throughout the time without faults.
struct SteadyBottleneck {
  Limit limit;
  bool run_has_faults;
  Measured queue_growth;  ///< It is in requests a second, and unknown unless the queue grows.
  FAULTLINE_FINDING("bottleneck", limit, run_has_faults, queue_growth)

  Finding text() const {
    const std::string overload = queue_growth > 0
                                     ? fmt::format(
                                           "It is overloaded: the queue grows by {} requests/s, "
                                           "so requests would fail in a longer run.",
                                           wording::rounded(queue_growth, 2))
                                     : "";
    const Sentences text =
        fmt::format("{} bottleneck is {}.", run_has_faults ? "Even without faults, the" : "The",
                    qualified_limit_text(limit));
    return {text + overload + limit_details(limit) + load_caveat(limit.basis), Tone::bad, "load",
            limit.owner()};
  }
};

/// Where workloads start and stop: the busiest resource of the busiest time.
struct BusiestTime {
  Limit limit;
  Names no_cpu;
  FAULTLINE_FINDING("busiest_time", limit, no_cpu)

  Finding text() const {
    const std::string when = fmt::format("from {:.5g} s to {:.5g} s", limit.from, limit.until);
    const Sentences text =
        limit.saturated
            ? fmt::format("The bottleneck {} is {}.", when, qualified_limit_text(limit))
            : Sentences("Nothing is saturated.") +
                  fmt::format(
                      "The busiest, at {} requests/s {}, is {}; with that "
                      "mix it would become the bottleneck at about {}/s{}.",
                      wording::rounded(limit.load), when, limit_text(limit),
                      wording::rounded(limit.load / limit.utilisation, 2), no_cpu_clause(no_cpu));
    return {text + load_caveat(limit.basis), limit.saturated ? Tone::bad : Tone::plain, "load",
            limit.owner()};
  }
};

/// By the utilisation law: what is saturated, would be at full size, or would be first.
struct BusiestResource {
  Busiest resource;
  std::string phase;  ///< or "peak"
  bool overloaded_at_full_size;
  Names no_cpu;
  std::string when;
  FAULTLINE_FINDING("busiest_resource", resource, phase, overloaded_at_full_size, no_cpu, when)

  Finding text() const {
    const bool at_peak = phase == "peak";
    const bool link = resource.resource == "link";
    const std::string time =
        at_peak ? fmt::format(" from {:.5g} s to {:.5g} s", resource.from, resource.to) : when;
    const std::string load = wording::rounded(resource.load) + " requests/s";
    const std::string subject = (link ? "the link " : "") + resource.of;
    const std::string use = resource_in_use(resource);
    Finding found{"", Tone::bad, "load", link ? "" : resource.of};
    if (overloaded_at_full_size) {
      found.harm = fmt::format("At full size the bottleneck{} is {}: {}.", time, subject, use);
      found.harm += fmt::format(
          "It saturates at about {} requests/s{}, so the throughput, availability and latency "
          "below would not be reached.",
          wording::rounded(resource.saturates_at, 2), no_cpu_clause(no_cpu));
    } else if (resource.saturated) {
      found.harm =
          fmt::format("The bottleneck{} is {}: {}{}{}.", time, subject, use,
                      at_peak ? ", at " + load + " on average" : "", basis_clause(resource.basis));
    } else {
      found.tone = Tone::plain;
      found.harm = fmt::format(
          "Nothing is saturated at {}{}; {} ({}) would become the bottleneck at about {}/s{}.",
          at_peak ? "the peak of " : "", load, subject, use,
          wording::rounded(resource.saturates_at, 2), no_cpu_clause(no_cpu));
    }
    found.harm += load_caveat(resource.basis);
    return found;
  }
};

struct NearlyIdle {
  Measured load;
  Basis basis;
  FAULTLINE_FINDING("nearly_idle", load, basis)

  Finding text() const {
    return {fmt::format("Nothing is saturated at {} requests/s.", wording::rounded(load)) +
                load_caveat(basis),
            Tone::plain, "load"};
  }
};

/// Requests that were answered only after the load had stopped are no part of the goodput. A closed
/// loop has some too, but never queues more than one for each session.
Measured queue_growth(const Summary& run) {
  if (!run.faults.empty() || run.partial || run.workloads.size() != 1 ||
      run.workloads.front().closed_loop)
    return {};
  const Requests& all = run.workloads.front().all();
  const double growth = all.ok / (run.duration - run.warmup) - all.goodput;
  const bool grows = growth > 0.02 * all.goodput && all.latency.p99 > 1.25 * all.latency.p50;
  return grows && all.success_fraction == 1 ? growth : Measured::unknown;
}

std::string places_text(double on, double out_of, bool of_hosts) {
  return out_of > 1 ? fmt::format(" on {:g} of {:g} {}", on, out_of, of_hosts ? "hosts" : "nodes")
                    : "";
}

}  // namespace

Sentences lock_hold_text(const summary::LockHold& hold) {
  Sentences text =
      fmt::format("A contended row lock was held for {}, which allows {} commits/s on one row.",
                  wording::duration(hold.length), wording::rounded(1 / hold.length, 2));
  if (hold.deadlocks.known()) return text + "That includes the holder's own waits for locks.";
  if (hold.is_mostly_before_commit()) {
    return text + fmt::format("The holder took {} before it began to commit.",
                              wording::duration(hold.length - hold.commit));
  }
  if (hold.commit_waits_for.empty()) return text;
  return text + fmt::format("The holder's commit waited {} for {}{}.",
                            wording::duration(hold.commit), hold.commit_waits_for,
                            hold.crosses_regions ? ", across regions" : "");
}

std::string limit_owner(const Limit& limit) {
  return (limit.resource == "link" ? "the link " : "") + limit.of;
}

std::string limit_use(const Limit& limit) {
  const std::string use = wording::whole_percent(limit.utilisation);
  if (limit.resource == "link") return "bandwidth " + use;
  std::string text = limit.noun;
  if (limit.settings.empty() || limit.settings[0].of != limit.to) text += joined_by("to", limit.to);
  if (limit.has_room && limit.refused > 0) {
    text += " full at times";  // Its mean use says nothing about those times.
  } else if (limit.capacity > 0 && limit.resized) {
    text += " " + use + " on " + wording::counted(limit.on, "node");
  } else if (limit.capacity > 0) {
    text += " " + use +
            places_text(
                limit.on, limit.out_of,
                limit.resource == "cpu" || limit.resource == "disk" || limit.resource == "network");
    if (limit.on < limit.out_of && limit.elsewhere > 0 && limit.elsewhere < 0.6 * limit.utilisation)
      text += fmt::format(", {} on the rest", wording::whole_percent(limit.elsewhere));
  } else if (limit.waiting >= 0.5) {
    text +=
        fmt::format(", with {} waiting", wording::counted(std::round(limit.waiting), "request"));
  }
  if (limit.lock_hold && limit.lock_hold->deadlocks.known()) {
    text += fmt::format(", behind {} that were each found only after {}",
                        wording::counted(limit.lock_hold->deadlocks, "deadlock"),
                        limit.lock_hold->deadlocks_last);
  }
  if (limit.refused > 0 && (!limit.saturated || limit.capacity == 0))
    text += fmt::format(", {} refused", wording::number(limit.refused));
  if (!limit.shared_with.empty()) text += ", shared with " + wording::listed(limit.shared_with);
  for (const summary::SettingRef& each : limit.settings)
    text += fmt::format(" ({}{})", each.name, each.of == limit.of ? "" : " of " + each.of);
  return text;
}

std::string limit_clause(const Limit& limit) {
  return (!limit.has_room     ? "the bottleneck is "
          : limit.refused > 0 ? "requests met a limit of "
                              : "the longest wait is at ") +
         qualified_limit_text(limit);
}

std::string resource_in_use(const Busiest& busiest) {
  const std::string use = wording::whole_percent(busiest.utilisation);
  if (busiest.resource == "link") return "bandwidth " + use;
  const std::string pool =
      busiest.pool.empty() && busiest.resource == "threads" ? "thread pool" : busiest.pool;
  std::string text = !pool.empty() ? pool : busiest.resource == "cpu" ? "CPU" : busiest.resource;
  text += joined_by("to", busiest.calls) + " " + use +
          (busiest.resized ? " on its busiest node"
                           : places_text(busiest.on, busiest.out_of, pool.empty()));
  if (!busiest.shared_with.empty()) text += ", shared with " + wording::listed(busiest.shared_with);
  return text + (busiest.waits_for_calls ? ", mostly waiting for calls" : "");
}

Sentences limit_details(const Limit& limit) {
  if (limit.lock_hold) return lock_hold_text(*limit.lock_hold);
  Sentences hot = limit.hot_shard ? hot_shard_text(*limit.hot_shard) : "";
  const auto& user = limit.user;
  if (!user) return hot;
  return hot + wording::sentence(fmt::format(
                   "{}{} take {} of it, though they are {} of its requests",
                   user->kind.empty() ? "requests" : wording::operations_of_kind(user->kind),
                   joined_by("of", user->workload), wording::whole_percent(user->share),
                   wording::whole_percent(user->share_of_requests)));
}

std::optional<Finding> finding_of_bottleneck(const Summary& run, const Episodes& episodes) {
  if (run.extrapolation.overloaded.empty()) {
    const auto& steady = run.diagnosis.bottleneck;
    const auto names_it = [&](const Episode* each) {
      // If a service has two quotas, the one that refused more is the limit.
      return each->limit && (each->limit->is_same(*steady) ||
                             (run.faults.empty() && each->limit->of == steady->of &&
                              steady->refused > 0 && each->limit->refused > steady->refused));
    };
    if (steady && std::ranges::none_of(episodes, names_it))
      return finding(SteadyBottleneck{*steady, !run.faults.empty(), queue_growth(run)});
    if (std::ranges::any_of(episodes,
                            [](const Episode* each) { return each->limit || each->filled; }))
      return std::nullopt;
  }
  const std::string phase = run.bottleneck_phase();
  if (run.bottlenecks(phase).empty()) return std::nullopt;
  const std::vector<Busiest>& peak = run.bottlenecks("peak");
  const bool at_peak = !peak.empty() && !run.bottlenecks(phase)[0].saturated &&
                       (peak[0].saturated || run.faults.empty());
  const std::string time = at_peak ? "peak" : phase;
  const Busiest& first = run.bottlenecks(time)[0];
  const BusiestResource found{first, time, run.extrapolation.overloaded.contains(time),
                              run.services_without_cpu(), when_text(run, time)};
  // A pool that is full of blocked requests is a symptom of what blocks them. So is that of
  // a consumer whose lag the diagnosis puts down to a fault, and to no limit.
  const auto is_blocked = [&](const Episode* each) {
    return !each->reasons.empty() || (each->of == first.of && !each->trigger.fault.empty());
  };
  if (first.saturated && !found.overloaded_at_full_size &&
      (!first.pool.empty() || first.resource == "threads") &&
      std::ranges::any_of(episodes, is_blocked))
    return std::nullopt;
  if (found.overloaded_at_full_size || first.saturated) return finding(found);
  // A resharding has two capacities, which its own finding gives. A system that already fails has
  // another limit, and no room to project.
  const auto fails = [&](const Workload& each) {
    return each.phases[phase].success_fraction < 0.9;
  };
  if (!run.diagnosis.sharding[first.of].reshardings.empty() ||
      std::ranges::any_of(run.workloads, fails))
    return std::nullopt;
  if (const auto& busiest = run.diagnosis.busiest;
      busiest && (busiest->saturated || first.saturates_at.known()) &&
      busiest->utilisation > std::max(0.05, 1.1 * first.utilisation))
    return finding(BusiestTime{*busiest, found.no_cpu});
  if (first.saturates_at.known() && first.utilisation >= 0.05) return finding(found);
  // A projection from a nearly idle system says little.
  const Basis basis = run.basis_of({}, false);
  if (basis.guesses.open.empty() && basis.other_limits.open.empty()) return std::nullopt;
  return finding(NearlyIdle{first.load, basis});
}

}  // namespace faultline::findings
