#include "sim/run/diagnosis/blockages.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <variant>

#include "sim/components/transport/tcp_layer.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/run/diagnosis/reigns.hpp"
#include "sim/run/diagnosis/triggers.hpp"

namespace faultline {
namespace {

using Attempts = std::vector<const BlockedAttempt*>;

constexpr ObstacleKind hung_pool{
    "hung_pool", "the pool of {service} was full of calls that hung on {node}, which was {state}"};
constexpr ObstacleKind backlog{"backlog",
                               "{service} still had the requests that piled up during the fault"};
constexpr ObstacleKind call_timeout{"timeout", "the calls of {service} to {callee} timed out"};
constexpr ObstacleKind retransmission{"retransmission",
                                      "requests waited for TCP to retransmit lost packets"};

/// Whether the episode's faults do nothing but drop packets, which TCP has sent again.
bool is_packet_loss(const Run& run, const Episode& episode) {
  const TcpLayer* const tcp = TcpLayer::of(run.world());
  const auto only_drops = [&](const FaultSpan& each) {
    const auto* link = std::get_if<LinkFault>(&run.scenario().faults[each.fault].fault);
    return link != nullptr && link->loss > 0 && link->extra_latency == Duration::zero() &&
           link->latency_factor <= 1 && link->bandwidth_factor >= 1;
  };
  return tcp != nullptr && tcp->statistics().on_lossy_paths > 0 &&
         !tcp->statistics().lost_datagrams && episode.trigger.fault &&
         std::ranges::all_of(episode.trigger.faults, only_drops);
}

/// A replica may be late only because its packets are lost, and a slow replica explains nothing
/// if the time went elsewhere.
bool is_side_effect(const Run& run, const Episode& episode, const Obstacle& obstacle) {
  const bool is_slow = obstacle.kind->name == "slow_replica";
  if (!is_slow && obstacle.kind->name != obstacles::replica_behind.name) return false;
  if (is_packet_loss(run, episode)) return true;
  if (!is_slow) return false;
  if (!episode.delay) return true;
  const Charge& charge = episode.delay->charge;
  return charge.kind != Charge::Kind::coordination &&
         !(charge.is_of_resource() && charge.resource.kind->name == resources::locks.name);
}

/// A request that was in flight when its node failed went to no dead node, and a planned stop has
/// its own explanation.
bool counts(const Run& run, const Episode& episode, const BlockedAttempt& attempt) {
  const std::optional<FaultSpan>& fault = episode.trigger.fault;
  if (is_side_effect(run, episode, attempt.obstacle)) return false;
  if (attempt.is_usual) return !fault;  // it was no different before the fault
  return !attempt.is_misdirected ||
         (attempt.silent != no_endpoint && fault && change_of(run, *fault) == nullptr);
}

/// A service may go on without a dead cache. If the request then failed, what lay behind is the
/// cause.
bool may_be_bypassed(const BlockedAttempt& attempt) {
  return attempt.obstacle.kind->name == "unreachable" && attempt.parent != RequestSpan::root;
}

/// An attempt with the obstacle that held an operation longest, if obstacles took half its time; or
/// else the one whose failure its caller passed on. Null if there is neither.
const BlockedAttempt* decisive_attempt(const ChargeLedger& ledger, const Operation& operation,
                                       const Attempts& attempts, Time end) {
  const BlockedAttempt* const last = attempts.back();
  const bool failed_by_last = !was_served(operation) && ledger.failed_its_caller(*last);
  // The caller went on without the services that it had called before.
  if (failed_by_last && last->is_misdirected && operation.error != Error::timeout) return last;
  const auto length = [&](const BlockedAttempt* each) {
    return std::max(std::min(each->to, end) - each->from, Duration::zero());
  };
  Duration blocked{0};
  std::map<const ObstacleKind*, Duration> by_kind;
  for (const BlockedAttempt* each : attempts) {
    blocked += length(each);
    by_kind[each->obstacle.kind] += length(each);
  }
  const auto weight = [&](const BlockedAttempt* each) {
    return std::pair(by_kind.at(each->obstacle.kind), length(each));
  };
  const BlockedAttempt* const longest = std::ranges::max(attempts, {}, weight);
  if (failed_by_last && may_be_bypassed(*longest) && longest->parent == last->parent &&
      longest->to <= last->from)
    return last;
  if (2 * blocked > end - operation.intended) return longest;
  return failed_by_last ? last : nullptr;
}

/// The blocked attempts that hold places in pools, of the callee or of the caller.
class PoolHolders {
 public:
  PoolHolders(const Run& run, const Episode& episode) : run_(run) {
    const auto add = [this](Attempts& own, const BlockedAttempt& attempt) {
      every_[&own].push_back(&attempt);
      if (own.empty() || attempt.to > own.back()->to) own.push_back(&attempt);
    };
    for (const BlockedAttempt& each : run.blocked_attempts()) {
      // Without a fault, callers leave the leader only after they have timed out there.
      if (each.obstacle.kind == &obstacles::finding_leader && !episode.trigger.fault) continue;
      if (each.to == each.from || (each.is_misdirected && !counts(run, episode, each)) ||
          is_side_effect(run, episode, each.obstacle))
        continue;
      const std::size_t callee =
          run.recorder().service_of(each.is_misdirected ? each.silent : each.peer);
      add(towards_[callee], each);
      // A request to a silent node holds no place at the other nodes.
      if (!each.is_misdirected) add(within_[callee], each);
      if (each.parent == RequestSpan::root) continue;
      for (const RequestSpan* caller :
           {&run.request_spans()[each.parent], &client_span(run, each)}) {
        add(towards_[caller->service], each);
        add(within_[caller->service], each);
      }
    }
    // A store holds a request after its caller has given up.
    for (const RequestSpan& span : run.request_spans()) {
      if (span.returned == never && span.arrived != never) {
        held_[span.service] = std::max(held_[span.service], span.replied);
      }
    }
  }

  /// One that held the pool at which a request failed or waited longest, or that kept its breaker
  /// open.
  std::optional<BlockedAttempt> ahead_of(const ChargeLedger::Failure& failure, Time at) {
    const bool is_guard = failure.verdict && failure.verdict->is_of_resource() &&
                          failure.verdict->resource.kind->type == resources::guard;
    const std::optional<ResourceKey> pool = is_guard ? failure.verdict->resource : failure.pool();
    if (!pool) return {};
    const OwnerId service = pool->to != no_owner ? pool->to : pool->of;
    const Attempts& all = (pool->to != no_owner ? towards_ : within_)[service];
    const auto next = std::ranges::upper_bound(all, at, {}, &BlockedAttempt::from);
    if (next == all.begin()) return {};
    // A breaker is right to stay open if its next probe is blocked too.
    if (is_guard ? next == all.end() : at > std::max(next[-1]->to, held_[service])) return {};
    return as_of(next[-1]->silent != no_endpoint ? typical_beside(*next[-1], all, at) : *next[-1],
                 at);
  }

 private:
  /// A few calls can hang for good while others fill the pool. Then the median holder stands for
  /// all.
  const BlockedAttempt& typical_beside(const BlockedAttempt& hung, const Attempts& of, Time at) {
    const BlockedAttempt*& median = medians_[{&of, at.time_since_epoch() / run_.interval()}];
    if (median == nullptr) {
      Attempts holders = every_[&of];
      std::erase_if(holders, [at](const auto* each) { return each->from > at || each->to < at; });
      median = holders.empty() ? &hung : holders[holders.size() / 2];
    }
    return median->silent == hung.silent && median->obstacle.kind == hung.obstacle.kind ? hung
                                                                                        : *median;
  }

  /// A holder may outlast the obstacle that it met, which then explains no later request.
  BlockedAttempt as_of(BlockedAttempt holder, Time at) {
    const auto has_fault = [this](Time time) {
      return std::ranges::any_of(run_.spans(), [time](const FaultSpan& each) {
        return each.from <= time && time <= each.to;
      });
    };
    if (holder.silent != no_endpoint && holder.parent != RequestSpan::root) {
      const auto service = static_cast<OwnerId>(run_.recorder().service_of(holder.silent));
      const Reigns& reigns = reigns_.try_emplace(service, run_, service).first->second;
      if (reigns.leaders_around(holder.silent, at).first !=
          reigns.leaders_around(holder.silent, holder.from).first) {
        holder.obstacle = {&hung_pool, "timeout", "x0.1", holder.silent};
        holder.state = holder.silent_state;
        holder.peer = client_span(run_, holder).to;
        return holder;
      }
    }
    if (holder.obstacle.kind->stage == ObstacleKind::Stage::no_quorum && has_fault(holder.from) &&
        !has_fault(at)) {
      holder.obstacle = {&backlog};
      if (holder.parent != RequestSpan::root) holder.peer = client_span(run_, holder).to;
    }
    return holder;
  }

  const Run& run_;
  std::map<OwnerId, Reigns> reigns_;
  /// These hold places in the pools towards a service, and in its own. They ascend by start and by
  /// end.
  std::map<std::size_t, Attempts> towards_, within_;
  std::map<const Attempts*, Attempts>
      every_;  ///< It also has those that end before an earlier one.
  std::map<std::pair<const Attempts*, std::int64_t>, const BlockedAttempt*>
      medians_;  ///< by interval
  std::map<std::size_t, Time> held_;
};

/// Whether blocked calls of the service that has the episode's limit took, on average, half as many
/// places as that limit has. Calls without a timeout do so although there are few of them.
bool is_full_of_hung_calls(const Run& run, const Episode& episode) {
  const ResourceUsage& usage = episode.limit->usage;
  double held = 0;
  for (const BlockedAttempt& each : run.blocked_attempts()) {
    if (each.parent == RequestSpan::root || !counts(run, episode, each) ||
        client_span(run, each).service != usage.key.of)
      continue;
    const Duration length = std::min(each.to, episode.to()) - std::max(each.from, episode.from());
    if (length > default_deadline) held += each.weight * seconds(length);
  }
  const double places = usage.capacity * static_cast<double>(usage.on);
  return held > 0 && 2 * held > places * seconds(episode.length());
}

/// Whether no limit explains the episode, unless it is a pool whose holders wait for other nodes
/// or for locks.
bool may_queue_behind_blocked(const Run& run, const Episode& episode) {
  if (!episode.limit || is_full_of_hung_calls(run, episode)) return true;
  const ResourceUsage& usage = episode.limit->usage;
  return usage.key.kind->type == resources::pool &&
         (usage.capacity > 0 || usage.key.kind->name == resources::locks.name) &&
         (!episode.delay || episode.delay->charge.kind == Charge::Kind::coordination ||
          episode.delay->charge.kind == Charge::Kind::unreachable ||
          (episode.delay->charge.is_of_resource() &&
           episode.delay->charge.resource.kind->name == resources::locks.name));
}

/// Whether the episode's delay already says all that these do: that a service did not answer
/// another.
bool repeat_delay(const Run& run, const Episode& episode, std::span<const BlockedAttempt> blocked) {
  return episode.delay && std::ranges::all_of(blocked, [&](const BlockedAttempt& each) {
           const Charge& charge = episode.delay->charge;
           return each.is_misdirected && each.obstacle.setting.empty() &&
                  (each.parent != RequestSpan::root || !episode.changes.empty()) &&
                  charge.kind == Charge::Kind::unreachable &&
                  charge.resource.of == run.recorder().service_of(each.peer);
         });
}

/// One attempt for each sampled request of the episode that an obstacle failed or held up.
std::vector<BlockedAttempt> blocked_requests(const Run& run, const ChargeLedger& ledger,
                                             const LatencyBaseline& baseline,
                                             const Episode& episode,
                                             std::span<const TimeWindow> windows) {
  const auto workload = static_cast<std::uint16_t>(episode.of - run.services().size());
  const auto is_hit = [&](const Operation& each) {
    const bool is_outage = episode.symptom.outage > Duration::zero();  // late answers count, too
    return (is_outage || was_served(each) != (episode.symptom.kind == SymptomKind::errors)) &&
           (!was_served(each) || baseline.is_slow(each.kind, each.region, each.latency()));
  };
  std::map<OperationId, Attempts> by_operation;
  for (const BlockedAttempt& each : run.blocked_attempts()) {
    if (!counts(run, episode, each)) continue;
    const Operation operation = run.history().operations[each.operation];
    if (operation.workload == workload && is_hit(operation) &&
        (contains(windows, operation.intended) || contains(windows, each.from))) {
      by_operation[each.operation].push_back(&each);
    }
  }
  std::vector<BlockedAttempt> all;
  std::map<OperationId, std::size_t> bypassed;  // positions in `all`
  for (auto& [id, attempts] : by_operation) {
    const Operation each = run.history().operations[id];
    const auto* found =
        decisive_attempt(ledger, each, attempts, std::min(each.completed, run.end()));
    if (found != nullptr && !was_served(each) && may_be_bypassed(*found)) bypassed[id] = all.size();
    if (found != nullptr) all.push_back(*found);
    if (found == nullptr) attempts.clear();
  }
  if (!may_queue_behind_blocked(run, episode)) return all;
  PoolHolders holders(run, episode);
  for (const TracedOperation& each : ledger.operations(workload, windows)) {
    const RequestSpan& first = run.request_spans()[each.attempts.front()];
    if (const auto own = bypassed.find(first.operation); own != bypassed.end()) {
      if (auto holder = holders.ahead_of(ledger.failure(each), first.sent)) {
        std::tie(holder->operation, holder->from, holder->weight) =
            std::tuple(first.operation, first.sent, all[own->second].weight);
        all[own->second] = *holder;
      }
    }
    if (!is_hit(each.operation) || !by_operation[first.operation].empty()) continue;
    const ChargeLedger::Failure failure = ledger.failure(each);
    if (const auto holder = holders.ahead_of(failure, first.sent)) {
      all.push_back(*holder);
    } else if (failure.abandoned != nullptr && !episode.limit && !was_served(each.operation)) {
      all.push_back(
          {{&call_timeout, "timeout", "x2", failure.abandoned->to}, failure.abandoned->from});
    } else {
      continue;
    }
    all.back().operation = first.operation;
    all.back().from = first.sent;
    all.back().weight = first.weight;
  }
  return all;
}

/// If each began about when the one before ended, gives each its part of `whole`.
bool take_turns(std::vector<Blockage>& all, TimeWindow time, TimeWindow whole) {
  cold_sort(all, {}, [](const Blockage& each) { return each.time.from; });
  const auto overlap = [&](const Blockage& one, const Blockage& next) {
    return 20 * (one.time.to - next.time.from) > time.to - time.from;
  };
  if (all.size() < 2 || std::ranges::adjacent_find(all, overlap) != all.end()) return false;
  // If two blockages hold up different shards at once, the larger stands for that time.
  for (auto next = all.begin() + 1; next != all.end() && all.size() > 2; ++next) {
    const auto one = next - 1;
    if (one->groups != next->groups &&
        2 * (one->time.to - next->time.from) > one->time.to - one->time.from) {
      const Time from = one->time.from;
      if (next->requests > one->requests) *one = *next;
      one->time.from = from;
      next = all.erase(next) - 1;
    }
  }
  for (std::size_t i = 0; i < all.size(); ++i) {
    const Time to =
        i + 1 < all.size() ? std::clamp(all[i + 1].time.from, whole.from, whole.to) : whole.to;
    if (to > whole.from) all[i].length = to - std::exchange(whole.from, to);
  }
  return true;
}

}  // namespace

const RequestSpan& client_span(const Run& run, const BlockedAttempt& attempt) {
  const RequestSpan& caller = run.request_spans()[attempt.parent];
  const bool is_router = run.scenario().services[caller.service].is_router();
  return is_router && caller.parent != RequestSpan::root ? run.request_spans()[caller.parent]
                                                         : caller;
}

std::vector<Blockage> group_by_obstacle(const Run& run, std::span<const BlockedAttempt> blocked) {
  std::map<std::tuple<OwnerId, std::string_view, std::string_view, std::size_t>, Attempts> groups;
  for (const BlockedAttempt& each : blocked) {
    const Obstacle& obstacle = each.obstacle;
    const bool by_callee = each.is_misdirected || obstacle.kind == &call_timeout;
    groups[{run.recorder().service_of(each.peer), obstacle.kind->text, obstacle.setting,
            by_callee && obstacle.node != no_endpoint ? run.recorder().service_of(obstacle.node)
                                                      : 0}]
        .push_back(&each);
  }
  std::vector<Blockage> all;
  for (auto& [key, attempts] : groups) {
    cold_sort(attempts, {}, &BlockedAttempt::from);
    Blockage found{std::get<0>(key),
                   *attempts[attempts.size() / 2],
                   {attempts.front()->from, attempts.back()->from}};
    const Service& service = *run.services()[found.service];
    for (const BlockedAttempt* each : attempts) {
      found.requests += each->weight;
      found.nodes.insert(each->obstacle.node);
      found.reached.insert(each->obstacle.have);
      found.groups.insert(service.copy_of(service.number_of(each->peer)));
    }
    all.push_back(std::move(found));
  }
  return all;
}

std::vector<BlockedAttempt> find_blockages(const Run& run, const ChargeLedger& ledger,
                                           const LatencyBaseline& baseline, Episode& episode) {
  const Symptom& symptom = episode.symptom;
  const bool awaits_tcp = symptom.kind == SymptomKind::latency && !episode.limit &&
                          !(episode.delay && episode.delay->charge.is_of_resource()) &&
                          is_packet_loss(run, episode);
  if (run.blocked_attempts().empty() && symptom.kind != SymptomKind::errors && !awaits_tcp)
    return {};
  std::vector<TimeWindow> windows = episode.windows;
  windows.back().to = std::max(episode.to(), episode.from() + symptom.outage);
  std::vector<BlockedAttempt> blocked = blocked_requests(run, ledger, baseline, episode, windows);
  if (!awaits_tcp && repeat_delay(run, episode, blocked)) return {};
  double total = 0;
  for (const BlockedAttempt& each : blocked) total += each.weight;
  const double affected = std::max(total, static_cast<double>(symptom.affected));
  if (awaits_tcp && affected > total) {  // No node knows of a lost packet, so none reports it.
    const Service& target =
        *run.services()[target_of(run.scenario(), episode.of - run.services().size())];
    blocked.push_back({.obstacle = {&retransmission},
                       .peer = target.endpoint(0).id(),
                       .weight = static_cast<std::uint32_t>(affected - total),
                       .from = episode.from()});
  }
  std::vector<Blockage>& all = episode.blockages;
  for (Blockage& each : group_by_obstacle(run, blocked)) {
    each.share = static_cast<double>(each.requests) / affected;
    if (each.share >= 0.02) all.push_back(std::move(each));
  }
  const bool explains_it = total >= 0.8 * affected;
  if (explains_it && may_queue_behind_blocked(run, episode)) episode.limit.reset();
  const TimeWindow whole =
      symptom.outages == 1 ? TimeWindow{symptom.outage_from, symptom.outage_from + symptom.outage}
                           : windows.front();
  if (!explains_it || windows.size() > 1 || symptom.outages > 1 ||
      !take_turns(all, windows.front(), whole)) {
    cold_sort(all, std::greater{}, &Blockage::requests);
  }
  return blocked;
}

}  // namespace faultline
