#include "sim/run/diagnosis/charges.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "sim/model/resource_hold.hpp"

namespace faultline {
namespace {

constexpr std::size_t max_holders = 500;

std::pair<bool, std::uint32_t> owner_of_wait(const RequestWait* wait) {
  return {wait->of_client, wait->owner};
}

Charges in_seconds(const std::map<Charge, Duration>& charges, double divisor = 1) {
  Charges converted;
  for (const auto& [charge, time] : charges) {
    if (time > Duration::zero()) converted[charge] = seconds(time) / divisor;
  }
  return converted;
}

Charge at_service(Charge::Kind kind, OwnerId service, Error error = Error::none) {
  return {kind, {nullptr, service}, error};
}

/// The times for which requests held a place in the pool, if its owner reports them.
std::vector<const RequestWait*> holds_of(const Run& run, const ResourceKey& pool,
                                         std::span<const TimeWindow> windows) {
  std::vector<const RequestWait*> holds;
  for (const RequestWait& wait : run.request_waits()) {
    if (!is_hold(*wait.resource.kind) || wait.resource.kind->name != pool.kind->name) continue;
    const ResourceKey key = run.recorder().resource_series().key_of(wait.resource);
    // The calls of a request are not traced after its response.
    if (key.of == pool.of && key.to == pool.to && contains(windows, wait.to) &&
        wait.to <= run.request_spans()[wait.owner].replied) {
      holds.push_back(&wait);
    }
  }
  return holds;
}

}  // namespace

double total_of(const Charges& charges) {
  double total = 0;
  for (const auto& [charge, time] : charges) total += time;
  return total;
}

bool contains(std::span<const TimeWindow> windows, Time at) {
  const auto next = std::ranges::upper_bound(windows, at, {}, &TimeWindow::from);
  return next != windows.begin() && at <= std::prev(next)->to;
}

ChargeLedger::ChargeLedger(const Run& run)
    : run_(run),
      resources_(run.recorder().resource_series()),
      spans_(run.request_spans()),
      tree_(spans_) {
  waits_.reserve(run.request_waits().size());
  for (const RequestWait& wait : run.request_waits()) {
    if (is_hold(*wait.resource.kind)) continue;
    // What outlasts the answer went on in the background, unless the node gave up on it.
    if (!wait.of_client && wait.to > spans_[wait.owner].replied &&
        (spans_[wait.owner].error == Error::none || wait.resource.kind->type == resources::timer)) {
      continue;
    }
    waits_.push_back(&wait);
  }
  radix_sort(std::span(waits_), [this](const RequestWait* wait) {
    return std::int64_t{wait->owner} + (wait->of_client ? std::ssize(spans_) : 0);
  });
}

ChargeLedger::Waits ChargeLedger::waits_of(std::uint32_t owner, bool of_client) const {
  const auto range =
      std::ranges::equal_range(waits_, std::pair(of_client, owner), {}, owner_of_wait);
  return {range.begin(), range.end()};
}

Time ChargeLedger::end_of(const Operation& operation) const {
  return std::min(operation.completed, run_.end());
}

std::vector<TracedOperation> ChargeLedger::operations(std::optional<std::uint16_t> workload,
                                                      std::span<const TimeWindow> windows) const {
  std::vector<TracedOperation> all;
  if (windows.empty()) return all;
  tree_.for_each_operation([&](SpanIds attempts) {
    const RequestSpan& first = spans_[attempts.front()];
    const Operation operation = run_.history().operations[first.operation];
    if (workload.value_or(operation.workload) == operation.workload &&
        contains(windows, operation.intended)) {
      all.push_back({operation, static_cast<double>(first.weight), attempts});
    }
  });
  return all;
}

std::optional<TracedOperation> ChargeLedger::traced(OperationId id) const {
  const SpanIds attempts = std::ranges::equal_range(
      tree_.roots(), id, {}, [this](std::uint32_t each) { return spans_[each].operation; });
  if (attempts.empty()) return std::nullopt;
  return TracedOperation{run_.history().operations[id],
                         static_cast<double>(spans_[attempts.front()].weight), attempts};
}

/// A step that was still open when its parent ended is cut off there.
void ChargeLedger::add_steps(SpanIds calls, Waits waits, RequestStep parent,
                             std::vector<RequestStep>& into) const {
  constexpr std::size_t max_steps = 30;
  const Time end = parent.time.to;
  auto wait = waits.begin();
  const auto add_waits = [&](Time until) {
    for (; wait != waits.end() && (*wait)->from < until && into.size() < max_steps; ++wait) {
      const RequestWait& each = **wait;
      if (each.to == each.from && !each.refusal) continue;
      into.push_back({each.resource.node == no_endpoint ? parent.node : each.resource.node,
                      each.resource.kind->noun,
                      parent.depth + 1,
                      {each.from, std::min(each.to, end)},
                      std::nullopt,
                      each.refusal ? Error::overloaded : Error::none});
    }
  };
  for (const std::uint32_t id : calls) {
    const RequestSpan& span = spans_[id];
    add_waits(std::min(span.sent, end));
    if (span.sent > end || into.size() >= max_steps) break;
    RequestStep call{span.to, "", parent.depth + 1, {span.sent, std::min(span.returned, end)}};
    if (span.arrived < end)
      call.in_node = {span.arrived, std::clamp(span.replied, span.arrived, end)};
    call.error = span.returned > end ? Error::timeout : span.error;
    into.push_back(call);
    add_steps(tree_.children(id), waits_of(id, false), call, into);
  }
  add_waits(end);
}

std::vector<RequestStep> ChargeLedger::steps(const TracedOperation& traced) const {
  const Operation& operation = traced.operation;
  const RequestSpan& first = spans_[traced.attempts.front()];
  std::vector<RequestStep> all{{first.from,
                                name_of(operation.kind),
                                0,
                                {operation.intended, end_of(operation)},
                                std::nullopt,
                                operation.error}};
  add_steps(traced.attempts, waits_of(first.operation, true), all.front(), all);
  return all;
}

/// Where waits for resources overlap, the one that began first counts. Timers and then coordination
/// may go on beside them, and get only what is left.
void ChargeLedger::charge_waits(Waits waits, TimeWindow time, const Charge& rest,
                                Nanoseconds& into) const {
  if (time.to <= time.from) return;
  Duration left = time.to - time.from;
  Duration coordinated{0};
  Nanoseconds timers;
  Time cursor = time.from;
  const auto charge = [&](Charge::Kind kind, const RequestWait& wait, Time from, Time to) {
    const Duration part = std::min(to, time.to) - std::max(from, cursor);
    if (part <= Duration::zero()) return;
    into[{kind, resources_.key_of(wait.resource)}] += part;
    left -= part;
    cursor = std::min(to, time.to);
  };
  for (const RequestWait* wait : waits) {
    if (wait->from >= time.to) break;
    if (wait->to <= time.from) continue;
    const ResourceKind::Type type = wait->resource.kind->type;
    const Duration overlap = std::min(wait->to, time.to) - std::max(wait->from, time.from);
    if (type == resources::peers) {
      coordinated += overlap;
    } else if (type == resources::timer) {
      timers[{Charge::Kind::timer, resources_.key_of(wait->resource)}] += overlap;
    } else {
      charge(Charge::Kind::wait, *wait, wait->from, wait->to - wait->busy);
      charge(Charge::Kind::work, *wait, wait->to - wait->busy, wait->to);
    }
  }
  for (const auto& [timer, length] : timers) {
    into[timer] += std::min(length, left);
    left -= std::min(length, left);
  }
  coordinated = std::min(coordinated, left);
  if (coordinated > Duration::zero()) {
    into[at_service(Charge::Kind::coordination, rest.resource.of)] += coordinated;
  }
  if (left > coordinated) into[rest] += left - coordinated;
}

void ChargeLedger::charge_path(SpanIds calls, Waits waits, TimeWindow time, const Charge& rest,
                               Nanoseconds& into) const {
  Time cursor = time.to;
  tree_.walk_critical_path(calls, time.from, time.to, [&](std::uint32_t id, Time end) {
    const RequestSpan& call = spans_[id];
    const Time begin = std::max(call.sent, time.from);
    // Nobody says when a caller gave up: no later than the waits in a row that came after.
    for (auto wait = waits.rbegin(); call.returned > end && wait != waits.rend(); ++wait) {
      if ((*wait)->to == end && (*wait)->from >= begin) end = (*wait)->from;
    }
    if (call.sent < time.from || end <= begin) return;
    charge_waits(waits, {end, cursor}, rest, into);
    charge_span(id, end, into);
    cursor = begin;
  });
  charge_waits(waits, {time.from, cursor}, rest, into);
}

Charge ChargeLedger::wire(const RequestSpan& span, bool back, Time end) const {
  const auto full = back ? resources_.congestion(span.to, span.from, span.replied)
                         : resources_.congestion(span.from, span.to, span.sent + span.held);
  if (full) return {Charge::Kind::wait, *full};
  // A reply that is later than its caller's timeout never returns either, but its way is as slow as
  // that of the request.
  const bool lost = back ? span.returned == never &&
                               end - span.replied > 4 * (span.arrived - span.sent - span.held)
                         : span.arrived == never || span.paused;
  if (lost) return at_service(Charge::Kind::unreachable, span.service);
  // The way to the routers of a store is a part of the way to that store.
  const ServiceSettings& service = run_.scenario().services[span.service];
  return at_service(Charge::Kind::network,
                    service.is_router() ? service.upstreams.front() : span.service);
}

void ChargeLedger::charge_span(std::uint32_t id, Time end, Nanoseconds& into) const {
  const RequestSpan& span = spans_[id];
  const Waits waits = waits_of(id, false);
  const Time arrived = std::min(span.arrived, end);
  const Time replied = std::clamp(span.replied, arrived, end);
  charge_waits(waits, {span.sent, arrived}, wire(span, false, end), into);
  auto rest = span.has_peers ? Charge::Kind::coordination : Charge::Kind::unexplained;
  if (span.replied == never || span.error == Error::connection_reset) {
    rest = Charge::Kind::unreachable;
  }
  charge_path(tree_.children(id), waits, {arrived, replied}, at_service(rest, span.service), into);
  if (replied < end) into[wire(span, true, end)] += end - replied;
}

Charges ChargeLedger::charges(const TracedOperation& traced) const {
  const TimeWindow time{traced.operation.intended, end_of(traced.operation)};
  Nanoseconds charges;
  const auto client = static_cast<OwnerId>(run_.services().size() + traced.operation.workload);
  charge_path(traced.attempts, waits_of(spans_[traced.attempts.front()].operation, true), time,
              at_service(Charge::Kind::client, client), charges);
  Duration total{0};
  for (const auto& [charge, part] : charges) total += part;
  if (total != time.to - time.from) {
    throw std::logic_error("the charges of a request do not add up to its latency");
  }
  return in_seconds(charges);
}

/// Follows the last call that went wrong. A breaker that refuses the retry of a failed call is not
/// why the request failed.
std::optional<ChargeLedger::Failure> ChargeLedger::failure_of_calls(SpanIds calls, Waits waits,
                                                                    TimeWindow time) const {
  const RequestWait* refusal = nullptr;
  for (const RequestWait* wait : waits) {
    if (wait->refusal && wait->from <= time.to) refusal = wait;
  }
  std::optional<std::pair<std::uint32_t, Time>> wrong;
  tree_.walk_critical_path(calls, time.from, time.to, [&](std::uint32_t id, Time end) {
    if (!wrong && (spans_[id].returned > end || spans_[id].error != Error::none)) wrong = {id, end};
  });
  if (refusal != nullptr && (!wrong || refusal->resource.kind->type != resources::guard)) {
    return Failure{Charge{Charge::Kind::refusal, resources_.key_of(refusal->resource)}, {}};
  }
  if (!wrong) return std::nullopt;
  const auto [id, end] = *wrong;
  const RequestSpan& span = spans_[id];
  if (span.returned > end) {
    Nanoseconds charges;
    charge_span(id, end, charges);
    // A caller also drops a call when a parallel one fails.
    const auto failed = [&](std::uint32_t each) {
      return spans_[each].error != Error::none && spans_[each].returned <= end;
    };
    const bool timed_out = span.parent != RequestSpan::root && std::ranges::none_of(calls, failed);
    return Failure{std::nullopt, in_seconds(charges), timed_out ? &span : nullptr};
  }
  if (span.error == Error::connection_refused || span.error == Error::connection_reset) {
    return Failure{at_service(Charge::Kind::unreachable, span.service), {}};
  }
  if (span.arrived <= span.replied) {
    auto deeper =
        failure_of_calls(tree_.children(id), waits_of(id, false), {span.arrived, span.replied});
    if (deeper) return deeper;
    // A node that gave up on its peers, as at a write concern's timeout, is not the cause.
    Nanoseconds charges;
    const Charge peers = at_service(Charge::Kind::coordination, span.service);
    if (span.error == Error::timeout && span.has_peers) {
      charge_path(tree_.children(id), waits_of(id, false), {span.arrived, span.replied}, peers,
                  charges);
      if (2 * charges[peers] > span.replied - span.arrived) return Failure{{}, in_seconds(charges)};
    }
  }
  return Failure{at_service(Charge::Kind::error, span.service, span.error), {}};
}

ChargeLedger::Failure ChargeLedger::failure(const TracedOperation& traced) const {
  const Waits waits = waits_of(spans_[traced.attempts.front()].operation, true);
  Failure found = failure_of_calls(traced.attempts, waits,
                                   {traced.operation.intended, end_of(traced.operation)})
                      .value_or(Failure{});
  if (found.charges.empty()) found.charges = charges(traced);
  return found;
}

std::optional<ResourceKey> ChargeLedger::Failure::pool() const {
  if (!verdict && charges.empty()) return std::nullopt;
  const auto time_of = [](const auto& each) { return each.second; };
  const Charge charge = verdict ? *verdict : std::ranges::max_element(charges, {}, time_of)->first;
  if (!charge.is_of_resource() || charge.resource.kind->type != resources::pool)
    return std::nullopt;
  return charge.resource;
}

bool ChargeLedger::failed_its_caller(const BlockedAttempt& attempt) const {
  if (!attempt.last || attempt.parent == RequestSpan::root) return attempt.last;
  const RequestSpan& caller = spans_[attempt.parent];
  return (caller.error != Error::none || caller.replied == never) &&
         std::ranges::none_of(tree_.children(attempt.parent), [&](std::uint32_t id) {
           const RequestSpan& call = spans_[id];
           return call.sent >= attempt.to && (call.error != Error::none || call.returned == never);
         });
}

RequestGroup ChargeLedger::group_of(const RequestSpan& span) const {
  const Operation operation = run_.history().operations[span.operation];
  return {operation.workload, operation.kind};
}

/// Calls that got no answer count only if none did, since nothing says when they were given up.
std::vector<std::uint32_t> ChargeLedger::holding_spans(const ResourceKey& pool,
                                                       std::span<const TimeWindow> windows) const {
  const bool of_calls = pool.to != no_owner;
  std::vector<std::uint32_t> answered;
  std::vector<std::uint32_t> unanswered;
  for (std::uint32_t id = 0; id < spans_.size(); ++id) {
    const RequestSpan& span = spans_[id];
    if (span.service != (of_calls ? pool.to : pool.of)) continue;
    if (of_calls && resources_.owner_of(span.from) != pool.of) continue;
    const auto overlaps = [&](const TimeWindow& window) {
      return span.arrived < window.to && span.replied > window.from;
    };
    if (!contains(windows, span.replied == never ? span.sent : span.replied) &&
        (of_calls || span.replied == never || std::ranges::none_of(windows, overlaps))) {
      continue;
    }
    const auto never_got_it = [&](const RequestWait* wait) {
      return resources_.key_of(wait->resource) == pool &&
             (wait->refusal || wait->to == never || span.arrived == never);
    };
    if (std::ranges::any_of(waits_of(id, false), never_got_it)) continue;
    (span.replied == never && (of_calls || !span.has_peers) ? unanswered : answered).push_back(id);
  }
  return answered.empty() ? unanswered : answered;
}

std::map<RequestGroup, ChargeLedger::Use> ChargeLedger::users(
    const ResourceKey& resource, std::span<const TimeWindow> windows) const {
  std::map<RequestGroup, Use> uses;
  if (resource.kind->background) return uses;
  const auto add = [&](const RequestSpan& span, Duration time) {
    if (time <= Duration::zero()) return;
    Use& use = uses[group_of(span)];
    use.requests += span.weight;
    use.seconds += span.weight * seconds(time);
  };
  if (resource.kind->type == resources::device) {
    std::map<std::uint32_t, Duration> by_span;
    for (const RequestWait* wait : waits_) {
      if (!wait->of_client && resources_.key_of(wait->resource) == resource &&
          contains(windows, wait->to)) {
        by_span[wait->owner] += wait->busy;
      }
    }
    for (const auto& [id, busy] : by_span) add(spans_[id], busy);
  } else if (const auto holds = holds_of(run_, resource, windows); !holds.empty()) {
    for (const RequestWait* hold : holds) add(spans_[hold->owner], hold->to - hold->from);
  } else if (resource.kind->type == resources::pool) {
    for (const std::uint32_t id : holding_spans(resource, windows)) {
      const RequestSpan& span = spans_[id];
      if (span.replied == never || span.arrived > span.replied) continue;
      Duration held = span.replied - span.arrived;
      for (const RequestWait* wait : waits_of(id, false)) {
        if (wait->from >= span.arrived && resources_.key_of(wait->resource) == resource) {
          held -= wait->to - wait->from;
        }
      }
      add(span, held);
    }
  }
  return uses;
}

Charges ChargeLedger::mean_of_holds(Waits holds) const {
  Nanoseconds charges;
  double count = 0;
  for (std::size_t i = 0; i < holds.size(); i += holds.size() / max_holders + 1, ++count) {
    const RequestWait& hold = *holds[i];
    const SpanIds calls = tree_.children(hold.owner);
    Nanoseconds own;
    charge_path(calls, waits_of(hold.owner, false), {hold.from, hold.to},
                at_service(Charge::Kind::unexplained, spans_[hold.owner].service), own);
    // A replica that waits for a dead leader until its caller gives up has not answered either.
    const bool gave_up = std::ranges::any_of(calls, [&](std::uint32_t id) {
      const RequestSpan& call = spans_[id];
      return call.sent >= hold.from && call.sent < hold.to && call.returned > hold.to;
    });
    for (const auto& [charge, time] : own) {
      const bool silent = gave_up && charge.kind == Charge::Kind::coordination;
      charges[silent ? at_service(Charge::Kind::unreachable, charge.resource.of) : charge] += time;
    }
  }
  return in_seconds(charges, count);
}

Charges ChargeLedger::holders(const ResourceKey& pool, std::span<const TimeWindow> windows,
                              std::optional<RequestGroup> group) const {
  if (auto holds = holds_of(run_, pool, windows); !holds.empty()) {
    std::erase_if(holds, [&](const RequestWait* hold) {
      return group && group_of(spans_[hold->owner]) != *group;
    });
    return mean_of_holds(holds);
  }
  const bool of_calls = pool.to != no_owner;
  std::vector<std::uint32_t> ids = holding_spans(pool, windows);
  if (group) std::erase_if(ids, [&](std::uint32_t id) { return group_of(spans_[id]) != *group; });
  Nanoseconds charges;
  double count = 0;
  for (std::size_t i = 0; i < ids.size(); i += ids.size() / max_holders + 1, ++count) {
    const RequestSpan& span = spans_[ids[i]];
    const Time end = std::min(span.replied, std::max(windows.back().to, span.sent));
    if (of_calls) {
      charge_span(ids[i], span.returned == never ? end : span.returned, charges);
    } else if (span.arrived < end) {
      const auto rest = span.has_peers ? Charge::Kind::coordination : Charge::Kind::unexplained;
      charge_path(tree_.children(ids[i]), waits_of(ids[i], false), {span.arrived, end},
                  at_service(rest, span.service), charges);
    }
  }
  charges.erase({Charge::Kind::wait, pool});
  return in_seconds(charges, count);
}

const RequestSpan* ChargeLedger::source(std::uint32_t id, OwnerId keeper) const {
  const RequestSpan* found = &spans_[id];
  bool first = true;
  for (const std::uint32_t child : tree_.children(id)) {
    const RequestSpan& call = spans_[child];
    if (call.returned > spans_[id].replied || call.error != Error::none ||
        (found->service == keeper && (call.service != keeper || !first)) ||
        keeper_of(run_.scenario().services, call.service) != keeper) {
      continue;
    }
    const RequestSpan* behind = source(child, keeper);
    if (std::exchange(first, false) || behind->service == keeper) found = behind;
  }
  return found;
}

std::vector<const RequestSpan*> ChargeLedger::sources(std::span<const Operation> reads,
                                                      OwnerId keeper) const {
  // A read ends when its answer returns. Of a service's own reads nothing else is known, and a
  // cache may have them under another key.
  std::multimap<Time, std::size_t> positions;
  for (std::size_t i = 0; i < reads.size(); ++i) positions.emplace(reads[i].completed, i);
  std::vector<const RequestSpan*> found(reads.size());
  std::vector<bool> by_key(reads.size());
  for (std::uint32_t id = 0; id < spans_.size(); ++id) {
    const RequestSpan& span = spans_[id];
    // A cache in front of an application reads its rows in no time, as it replies.
    for (auto [read, end] = positions.equal_range(span.replied); read != end; ++read) {
      if (reads[read->second].invoked == span.replied) found[read->second] = &span;
    }
    for (auto [read, end] = positions.equal_range(span.returned); read != end; ++read) {
      const std::size_t i = read->second;
      if (by_key[i] || span.sent < reads[i].invoked) continue;
      by_key[i] = span.key == reads[i].key;
      if (by_key[i] || (!found[i] && span.sent == reads[i].invoked)) found[i] = source(id, keeper);
    }
  }
  return found;
}

}  // namespace faultline
