#include "sim/run/metrics/write_ledger.hpp"

#include <algorithm>
#include <utility>

#include "sim/core/to_size.hpp"

namespace faultline {

WriteLedger::WriteLedger(const RunHistory& history, std::size_t max_in_memory)
    : history_(history),
      overwrites_(recent_overwrites_, max_in_memory, SpillVector<Overwrite>::unlimited, ""),
      drops_(recent_drops_, max_in_memory, SpillVector<Drop>::unlimited, ""),
      origins_(recent_origins_, max_in_memory, SpillVector<Origin>::unlimited, "") {}

// Workloads write the number of the operation, from 1.
std::optional<Operation> WriteLedger::find_write(Value value) const {
  if (value == nil || value > history_.operations.size()) return std::nullopt;
  const Operation write = history_.operations[to_size(value - 1)];
  return write.writes() && write.written == value ? std::optional(write) : std::nullopt;
}

bool WriteLedger::add(std::vector<bool>& set, OperationId write) {
  if (write >= set.size()) set.resize(std::size_t{write} + 4096);
  if (set[write]) return false;
  set[write] = true;
  return true;
}

WriteLedger::NodeRecord& WriteLedger::record_of(EndpointId node) {
  if (index_of(node) >= nodes_.size()) nodes_.resize(index_of(node) + 1);
  return nodes_[index_of(node)];
}

WriteLedger::Copy& WriteLedger::copy_of(KeyRecord& key, EndpointId node) {
  for (std::uint32_t each = key.first_copy; each != no_copy; each = copies_[each].next) {
    if (copies_[each].node == node) return copies_[each];
  }
  const auto place = static_cast<std::uint32_t>(copies_.size());
  copies_.push_back({node, std::exchange(key.first_copy, place)});
  return copies_.back();
}

/// Most replicas only repeat what the first one did.
bool WriteLedger::is_recorded(const KeyRecord& key, Overwrite overwrite) const {
  for (std::uint32_t each = key.first_copy; each != no_copy; each = copies_[each].next) {
    const Copy& copy = copies_[each];
    if (copy.write == overwrite.by && copy.overwritten == overwrite.replaced) return true;
  }
  return false;
}

void WriteLedger::holds(Time at, EndpointId node, Key key, Value value) {
  NodeRecord& holder = record_of(node);
  KeyRecord& record = keys_[key];
  Copy& copy = copy_of(record, node);
  const std::optional<Operation> write = find_write(value);
  const OperationId now =
      write && write->key == key ? static_cast<OperationId>(value - 1) : no_write;
  const OperationId before = copy.write;
  const bool forgotten = std::exchange(copy.incarnation, holder.incarnation) != holder.incarnation;
  bool first = false;
  if (write && now != no_write) {
    first = add(held_, now) && !has(hinted_, now);
    if (first) origins_.push_back({now, node});
    holder.progress = std::max(holder.progress, write->invoked);
    has_updates_ = has_updates_ || write->part;
  } else if (value != nil) {
    record.merged = true;
  }
  if (before == now) return;
  OperationId overwritten = no_write;
  if (before == no_write) {
    // Nothing is replaced.
  } else if (forgotten || value == nil) {
    drops_.push_back({at, nil, before, node, false});
  } else if (!write || now == no_write) {
    add(merged_, before);
  } else if (!first && is_recorded(record, {now, before})) {
    overwritten = before;
  } else if (at <= write->completed) {
    overwrites_.push_back({now, before});
    overwritten = before;
  } else {
    add(beaten_, before);
    drops_.push_back({at, value, before, node, first});
  }
  copy.write = now;
  copy.overwritten = overwritten;
}

void WriteLedger::received(Time at, EndpointId node, Key key, Value value) {
  if (!find_write(value)) return;
  const auto write = static_cast<OperationId>(value - 1);
  if (!seen(write)) origins_.push_back({write, node});
  const Copy& copy = copy_of(keys_[key], node);
  if (copy.write == no_write) {
    add(hinted_, write);
  } else if (copy.write != write) {
    add(held_, write);
    // A late duplicate of a write that lost its conflict may meet a fresh write. It stays lost.
    if (has(beaten_, write)) return;
    if (at <= history_.operations[copy.write].completed) {
      overwrites_.push_back({copy.write, write});
    } else {
      add(beaten_, write);
      drops_.push_back({at, Value{copy.write} + 1, write, node, false});
    }
  }
}

void WriteLedger::buffered(const Buffer& buffer, Value value) {
  if (!find_write(value)) return;
  std::vector<OperationId>& writes = buffers_[buffer];
  if (!writes.empty() && held(writes.back())) writes.clear();
  writes.push_back(static_cast<OperationId>(value - 1));
}

void WriteLedger::forgets(Time at, EndpointId node) {
  NodeRecord& record = record_of(node);
  ++record.incarnation;
  record.failures.push_back(at);
}

void WriteLedger::abandon(Time at, Key key, const std::vector<EndpointId>& heirs) {
  for (std::uint32_t each = keys_[key].first_copy; each != no_copy; each = copies_[each].next) {
    const Copy& copy = copies_[each];
    if (copy.write == no_write || std::ranges::contains(heirs, copy.node)) continue;
    add(abandoned_, copy.write);
    drops_.push_back({at, nil, copy.write, copy.node, false});
  }
}

void WriteLedger::elected(Time at, EndpointId node) {
  NodeRecord& record = record_of(node);
  record.progress = record.elected = at;
  has_leaders_ = true;
}

void WriteLedger::deposed(Time at, EndpointId node) {
  NodeRecord& record = record_of(node);
  record.failures.push_back(at);
  record.cut_off = at;
}

void WriteLedger::conflict(Time at, Key key) {
  keys_[key].last_conflict = at;
  has_conflicts_ = true;
}

void WriteLedger::down(Time at, EndpointId node) {
  NodeRecord& record = record_of(node);
  record.failures.insert(std::ranges::upper_bound(record.failures, at), at);
  record.cut_off = at;
  record.up = false;
}

Time WriteLedger::next_failure(EndpointId node, Time since) const {
  if (index_of(node) >= nodes_.size()) return never;
  const std::vector<Time>& failures = nodes_[index_of(node)].failures;
  const auto next = std::ranges::lower_bound(failures, since);
  return next == failures.end() ? never : *next;
}

bool WriteLedger::left_behind(EndpointId node, const std::vector<EndpointId>& replicas) {
  const auto latest = std::ranges::max_element(
      replicas, {}, [this](EndpointId each) { return record_of(each).elected; });
  if (latest != replicas.end() && record_of(*latest).prevails) return *latest != node;
  const Time cut_off = record_of(node).cut_off;
  return record_of(node).progress <= cut_off &&
         std::ranges::any_of(replicas, [&](EndpointId other) {
           return record_of(other).up && record_of(other).progress > cut_off;
         });
}

void WriteLedger::close(Time at, const ReplicasOf& replicas_of,
                        const std::function<void(Key, EndpointId, OperationId)>& visit) {
  for (const auto& [key, record] : keys_) {
    for (std::uint32_t each = record.first_copy; each != no_copy; each = copies_[each].next) {
      const Copy& copy = copies_[each];
      if (copy.write == no_write) continue;
      const NodeRecord& holder = record_of(copy.node);
      if (copy.incarnation != holder.incarnation ||
          ((holder.cut_off != never || some_prevail_) &&
           left_behind(copy.node, replicas_of(key, copy.node)))) {
        drops_.push_back({at, nil, copy.write, copy.node, false});
      } else {
        visit(key, copy.node, copy.write);
      }
    }
  }
}

}  // namespace faultline
