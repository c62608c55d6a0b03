#include "sim/run/metrics/arrival_log.hpp"

#include <algorithm>
#include <functional>
#include <queue>
#include <utility>

#include "sim/run/metrics/tally.hpp"

namespace faultline {
namespace {

/// The position of the first operation that was to start at `instant` or later.
std::size_t first_intended_at(const ArrivalLog& operations, Time instant) {
  ArrivalRange range{0, operations.items.size()};
  while (range.size() > 0) {
    const std::size_t middle = range.first + range.size() / 2;
    if (operations.items[middle].intended < instant) {
      range.first = middle + 1;
    } else {
      range.end = middle;
    }
  }
  return range.first;
}

/// An external merge sort, which is stable: sorts each `limit` items in memory, then merges these
/// runs.
[[gnu::noinline]] std::unique_ptr<ArrivalLog> sorted_arrivals(std::unique_ptr<ArrivalLog> log) {
  const auto sort = [](std::vector<LoggedArrival>& items) {
    std::ranges::stable_sort(items, {}, &LoggedArrival::intended);
  };
  if (!log->items.spilled()) {
    sort(log->memory);
    return log;
  }
  const std::size_t limit = log->limit;
  const std::size_t size = log->items.size();
  ArrivalLog runs(limit);
  std::vector<LoggedArrival> run;
  for (const LoggedArrival& arrival : log->items) {
    run.push_back(arrival);
    if (run.size() < limit && runs.items.size() + run.size() < size) continue;
    sort(run);
    for (const LoggedArrival& each : run) runs.items.push_back(each);
    run.clear();
  }
  log = std::make_unique<ArrivalLog>(limit);
  std::vector<SpillVector<LoggedArrival>::Iterator> heads;
  using Next = std::pair<Time, std::size_t>;  // The second member is the index of its run.
  std::priority_queue<Next, std::vector<Next>, std::greater<>> queue;
  for (std::size_t first = 0; first < size; first += limit) {
    heads.emplace_back(runs.items, first);
    queue.emplace(heads.back()->intended, heads.size() - 1);
  }
  while (!queue.empty()) {
    const std::size_t from = queue.top().second;
    queue.pop();
    auto& head = heads[from];
    log->items.push_back(*head);
    ++head;
    if (head.index() < size && head.index() % limit != 0) queue.emplace(head->intended, from);
  }
  return log;
}

}  // namespace

[[gnu::flatten]] std::unique_ptr<const ArrivalLog> arrivals_of(const RunHistory& history,
                                                               std::uint16_t workload,
                                                               ArrivalSummary* summary,
                                                               const Sides& sides,
                                                               const OperationFilter& only) {
  constexpr std::size_t max_in_memory = 500'000;
  const std::size_t size = history.operations.size();
  auto log = std::make_unique<ArrivalLog>(history.large() ? std::min(size / 8 + 1, max_in_memory)
                                                          : SpillVector<LoggedArrival>::unlimited);
  log->items.reserve_more(size);
  bool ascending = true;
  Time last = Time::min();
  const std::size_t regions = std::max<std::size_t>(1, history.regions.size());
  ArrivalSummary found{std::vector<std::uint8_t>(known_operation_kinds() * regions)};
  for (auto next = history.operations.begin(); next.index() < size; ++next) {
    const Operation& operation = *next;
    if (operation.workload != workload || (only && !only(next.index()))) continue;
    if (operation.part) {
      found.has_parts = true;
      continue;
    }
    if (operation.intended < last) ascending = false;
    last = operation.intended;
    LoggedArrival& arrival = log->items.emplace_back();
    arrival = {
        operation.intended, operation.completed, operation.region,   operation.kind, true, false,
        operation.outcome,  operation.degraded,  sides.of(operation)};
    found.groups[static_cast<std::size_t>(operation.kind) * regions + operation.region] = 1;
    found.max_latency = std::max(found.max_latency, operation.latency());
    if (operation.outcome == Outcome::ok) continue;
    arrival.served = was_served(operation);
    arrival.timed_out = operation.error == Error::timeout || operation.completed == never;
    if (!arrival.served) found.all_served = false;
    if (arrival.served && !arrival.answered()) found.has_conflicts = true;
  }
  if (summary != nullptr) *summary = std::move(found);
  return ascending ? std::move(log) : sorted_arrivals(std::move(log));
}

ArrivalRange intended_in(const ArrivalLog& operations, Time from, Time to) {
  return {first_intended_at(operations, from), first_intended_at(operations, std::max(from, to))};
}

double failure_share(const ArrivalLog& operations, ArrivalRange range, Time completed_by,
                     Duration stalled) {
  double completed = 0;
  double failed = 0;
  for (std::size_t i = range.first; i < range.end; ++i) {
    const LoggedArrival operation = operations.items[i];
    if (operation.completed >= completed_by) continue;
    ++completed;
    if (!operation.served || operation.latency() > stalled) ++failed;
  }
  return completed == 0 ? 0 : failed / completed;
}

}  // namespace faultline
