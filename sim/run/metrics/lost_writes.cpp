#include "sim/run/metrics/lost_writes.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/check/history/real_time.hpp"
#include "sim/core/flat_map.hpp"

namespace faultline {
namespace {

/// Workloads write the number of the operation, from 1. None for nil and for digests of siblings.
std::optional<Operation> write_of(const RunHistory& history, Key key, Value value) {
  if (value == nil || value > history.operations.size()) return std::nullopt;
  const Operation& write = history.operations[value - 1];
  return write.writes() && write.key == key && write.written == value ? std::optional(write)
                                                                      : std::nullopt;
}

}  // namespace

/// Which write of one key replaced which.
class LostWriteFinder::KeyLineage {
 public:
  struct Write {
    EndpointId first_holder{};
    std::vector<Value> replaced;
    bool survives = false;
  };

  explicit KeyLineage(const RunHistory& history) : history_(history) {}

  void add(const Holding& now) {
    const bool first = writes_.try_emplace(now.value, Write{now.node, {}, false}).second;
    const auto held = std::ranges::find(latest_, now.node, &Holding::node);
    if (held == latest_.end()) return latest_.push_back(now);
    const Holding before = std::exchange(*held, now);
    if (before.incarnation != now.incarnation || now.value == nil) return;
    const auto old_write = write_of(history_, now.key, before.value);
    const auto new_write = write_of(history_, now.key, now.value);
    if (!old_write) return;
    if (!new_write) return merged_.push_back(before.value);
    const bool rolled_back = precedes(*new_write, *old_write);
    // A deposed leader takes over its successor's data, whether that knew of its writes or not.
    const bool overruled = before.depositions != now.depositions && !first;
    if (!rolled_back && !overruled) writes_[now.value].replaced.push_back(before.value);
  }

  /// What each node held last.
  const std::vector<Holding>& latest() const { return latest_; }

  /// Marks `kept`, and whatever they have replaced.
  const FlatMap<Value, Write>& resolve(std::vector<Value> kept) {
    kept.insert(kept.end(), merged_.begin(), merged_.end());
    while (!kept.empty()) {
      Write& write = writes_[kept.back()];
      kept.pop_back();
      if (std::exchange(write.survives, true)) continue;
      kept.insert(kept.end(), write.replaced.begin(), write.replaced.end());
    }
    return writes_;
  }

 private:
  const RunHistory& history_;
  FlatMap<Value, Write> writes_;
  std::vector<Holding> latest_;
  std::vector<Value> merged_;  ///< into siblings, which cannot be followed further
};

void LostWriteFinder::holds(EndpointId node, Key key, Value value) {
  const NodeRecord& record = nodes_[node];
  log_.push_back({key, value, node, record.incarnation, record.depositions});
}

void LostWriteFinder::forgets(Time at, EndpointId node) {
  ++nodes_[node].incarnation;
  nodes_[node].failures.push_back(at);
}

void LostWriteFinder::deposed(Time at, EndpointId node) {
  NodeRecord& record = nodes_[node];
  ++record.depositions;
  record.failures.push_back(at);
  record.cut_off = at;
}

void LostWriteFinder::down(Time at, EndpointId node) {
  NodeRecord& record = nodes_[node];
  record.failures.insert(std::ranges::upper_bound(record.failures, at), at);
  record.cut_off = at;
  record.up = false;
}

/// Whether the other replicas have gone on without the node. If not, its data is only unavailable.
bool LostWriteFinder::left_behind(EndpointId node, const std::vector<EndpointId>& replicas) {
  const NodeRecord& own = nodes_[node];
  return own.progress <= own.cut_off && std::ranges::any_of(replicas, [&](EndpointId other) {
           return nodes_[other].up && nodes_[other].progress > own.cut_off;
         });
}

std::vector<LostWrite> LostWriteFinder::find(const RunHistory& history,
                                             const ReplicasOf& replicas_of) {
  for (const Holding& holding : log_) {
    const auto write = write_of(history, holding.key, holding.value);
    Time& progress = nodes_[holding.node].progress;
    if (write) progress = std::max(progress, write->invoked);
  }
  std::ranges::stable_sort(log_, {}, &Holding::key);
  std::ranges::sort(counted_);
  std::vector<LostWrite> lost;
  for (std::size_t next = 0; next < log_.size();) {
    const Key key = log_[next].key;
    KeyLineage lineage(history);
    while (next < log_.size() && log_[next].key == key) lineage.add(log_[next++]);
    std::vector<Value> kept;
    for (const Holding& held : lineage.latest()) {
      const NodeRecord& holder = nodes_[held.node];
      if (held.incarnation != holder.incarnation) continue;
      if (holder.cut_off != never && left_behind(held.node, replicas_of(key, held.node))) continue;
      kept.push_back(held.value);
    }
    for (const auto& [value, fate] : lineage.resolve(std::move(kept))) {
      const auto write = write_of(history, key, value);
      if (fate.survives || !write || write->outcome != Outcome::ok) continue;
      if (std::ranges::binary_search(counted_, value)) continue;
      const std::vector<Time>& failures = nodes_[fate.first_holder].failures;
      const auto failure = std::ranges::lower_bound(failures, write->invoked);
      lost.push_back({static_cast<OperationId>(value - 1),
                      failure == failures.end() ? write->completed : *failure});
    }
  }
  log_ = {};
  std::ranges::sort(lost, {}, &LostWrite::write);
  return lost;
}

}  // namespace faultline
