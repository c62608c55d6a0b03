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

/// Which write replaced which.
class LostWriteFinder::Lineage {
 public:
  /// What a node held last of a key.
  struct Latest {
    Holding holding;
    std::optional<Time> invoked;  ///< of the write, if the value is one
  };

  Lineage(std::size_t operations, std::size_t max_in_memory)
      : held_(operations),
        survives_(operations),
        replacements_(memory_, max_in_memory, SpillVector<Replacement>::unlimited, "") {}

  void add(const Holding& now, const std::optional<Operation>& write) {
    const bool first = write && !held_[now.value - 1];
    if (first) held_[now.value - 1] = true;
    std::vector<Latest>& of_key = latest_[now.key];
    const Latest latest{now, write ? std::optional(write->invoked) : std::nullopt};
    const auto held = std::ranges::find_if(
        of_key, [&](const Latest& each) { return each.holding.node == now.node; });
    if (held == of_key.end()) return of_key.push_back(latest);
    const auto [before, invoked] = std::exchange(*held, latest);
    if (before.incarnation != now.incarnation || now.value == nil || !invoked) return;
    if (!write) return keep(before.value);  // merged into siblings, which cannot be followed
    const bool rolled_back = answered(*write) < Moment{*invoked, 1};
    // A deposed leader takes over its successor's data, whether that knew of its writes or not.
    const bool overruled = before.depositions != now.depositions && !first;
    if (rolled_back || overruled) return;
    replacements_.push_back(
        {static_cast<OperationId>(now.value - 1), static_cast<OperationId>(before.value - 1)});
  }

  const FlatMap<Key, std::vector<Latest>>& latest() const { return latest_; }
  void keep(Value written) { survives_[written - 1] = true; }
  bool is_lost(Value value) const {
    return value != nil && value <= held_.size() && held_[value - 1] && !survives_[value - 1];
  }

  /// Keeps whatever the kept writes have replaced. Going back in time decides nearly all.
  void resolve() {
    std::vector<Replacement> open;
    for (std::size_t place = replacements_.size(); place-- > 0;) {
      const Replacement each = std::as_const(replacements_)[place];
      if (survives_[each.by]) survives_[each.replaced] = true;
      if (!survives_[each.replaced]) open.push_back(each);
    }
    std::ranges::sort(open, {}, &Replacement::by);
    std::vector<OperationId> kept;
    for (const Replacement& each : open) {
      if (survives_[each.by]) kept.push_back(each.replaced);
    }
    while (!kept.empty()) {
      const OperationId write = kept.back();
      kept.pop_back();
      if (survives_[write]) continue;
      survives_[write] = true;
      for (const Replacement& each : std::ranges::equal_range(open, write, {}, &Replacement::by)) {
        kept.push_back(each.replaced);
      }
    }
  }

 private:
  struct Replacement {
    OperationId by;
    OperationId replaced;
  };

  FlatMap<Key, std::vector<Latest>> latest_;
  std::vector<bool> held_;      ///< by write: some node has held it
  std::vector<bool> survives_;  ///< by write
  std::vector<Replacement> memory_;
  SpillVector<Replacement> replacements_;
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
  Lineage lineage(history.operations.size(), max_in_memory_);
  for (const Holding& holding : log_) {
    const auto write = write_of(history, holding.key, holding.value);
    Time& progress = nodes_[holding.node].progress;
    if (write) progress = std::max(progress, write->invoked);
    lineage.add(holding, write);
  }
  for (const auto& [key, of_key] : lineage.latest()) {
    for (const auto& [held, invoked] : of_key) {
      const NodeRecord& holder = nodes_[held.node];
      if (!invoked || held.incarnation != holder.incarnation) continue;
      if (holder.cut_off != never && left_behind(held.node, replicas_of(key, held.node))) continue;
      lineage.keep(held.value);
    }
  }
  lineage.resolve();
  std::ranges::sort(counted_);
  std::vector<LostWrite> lost;
  for (const Holding& holding : log_) {
    if (!lineage.is_lost(holding.value)) continue;
    const auto write = write_of(history, holding.key, holding.value);
    if (!write) continue;
    lineage.keep(holding.value);  // so that only its first holder reports it
    if (write->outcome != Outcome::ok || std::ranges::binary_search(counted_, holding.value))
      continue;
    const std::vector<Time>& failures = nodes_[holding.node].failures;
    const auto failure = std::ranges::lower_bound(failures, write->invoked);
    lost.push_back({static_cast<OperationId>(holding.value - 1),
                    failure == failures.end() ? write->completed : *failure});
  }
  std::ranges::sort(lost, {}, &LostWrite::write);
  return lost;
}

}  // namespace faultline
