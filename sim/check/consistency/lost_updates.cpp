#include "sim/check/consistency/lost_updates.hpp"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "sim/check/consistency/versions.hpp"

namespace faultline {
namespace {

/// A read_modify_write of which both parts went well, once for each value that it read.
struct Update {
  Value basis;
  Moment answered;
  OperationId write;
};

/// The updates of one key, by basis and then by answer.
std::vector<Update> collect_updates(const History& history,
                                    std::span<const OperationId> operations) {
  std::vector<OperationId> parts;
  for (const OperationId id : operations) {
    if (history.operations[id].part) parts.push_back(id);
  }
  std::sort(parts.begin(), parts.end(), [&](OperationId a, OperationId b) {
    const Operation& first = history.operations[a];
    const Operation& second = history.operations[b];
    return std::tie(first.session, first.invoked, a) < std::tie(second.session, second.invoked, b);
  });
  std::vector<Update> updates;
  for (std::size_t next = 1; next < parts.size(); ++next) {
    const Operation& read = history.operations[parts[next - 1]];
    const Operation& write = history.operations[parts[next]];
    if (!answered_read(read) || !write.writes() || answered(write) == endless ||
        read.session != write.session) {
      continue;
    }
    for_each_observed(history, read, [&](Value value) {
      updates.push_back({value, answered(write), parts[next]});
    });
  }
  std::sort(updates.begin(), updates.end(), [](const Update& a, const Update& b) {
    return std::tie(a.basis, a.answered, a.write) < std::tie(b.basis, b.answered, b.write);
  });
  return updates;
}

/// By update: whether some read returned its value together with that of another update of the
/// same basis.
std::vector<bool> kept_as_siblings(const History& history, std::span<const OperationId> operations,
                                   std::span<const Update> updates) {
  std::vector<std::pair<Value, std::size_t>> by_value;
  by_value.reserve(updates.size());
  for (std::size_t each = 0; each < updates.size(); ++each) {
    by_value.emplace_back(history.operations[updates[each].write].written, each);
  }
  std::sort(by_value.begin(), by_value.end());
  std::vector<bool> kept(updates.size());
  std::vector<std::pair<std::size_t, Value>> returned;  // updates, so by basis; and their values
  for (const OperationId id : operations) {
    const Operation& read = history.operations[id];
    if (!answered_read(read) || read.more_count == 0) continue;
    returned.clear();
    for_each_observed(history, read, [&](Value value) {
      auto each = std::ranges::lower_bound(by_value, std::pair(value, std::size_t{0}));
      for (; each != by_value.end() && each->first == value; ++each) {
        returned.emplace_back(each->second, value);
      }
    });
    std::sort(returned.begin(), returned.end());
    for (std::size_t begin = 0, end = 0; begin < returned.size(); begin = end) {
      const Value basis = updates[returned[begin].first].basis;
      bool several = false;
      for (; end < returned.size() && updates[returned[end].first].basis == basis; ++end) {
        several = several || returned[end].second != returned[begin].second;
      }
      for (; several && begin < end; ++begin) kept[returned[begin].first] = true;
    }
  }
  return kept;
}

void find_overwritten(const History& history, std::span<const OperationId> operations,
                      std::vector<LostUpdate>& lost) {
  const std::vector<Update> updates = collect_updates(history, operations);
  if (updates.size() < 2) return;
  const std::vector<bool> kept = kept_as_siblings(history, operations, updates);
  for (std::size_t begin = 0; begin < updates.size();) {
    std::size_t end = begin;
    while (end < updates.size() && updates[end].basis == updates[begin].basis) ++end;
    const Update& survivor = updates[end - 1];
    for (std::size_t each = begin; each + 1 < end; ++each) {
      if (!kept[each]) lost.push_back({updates[each].write, survivor.write});
    }
    begin = end;
  }
}

/// The newest of what replicas hold; nothing if that cannot be told.
std::optional<Version> newest_held(const KeyVersions& versions, const KeyState& state) {
  std::optional<Version> newest;
  for (const Value value : state.held) {
    const Version* version = versions.find(value);
    if (version == nullptr) return std::nullopt;
    if (!newest || newest->established < version->established) newest = *version;
  }
  return newest;
}

/// Whether some replica holds what was written last: then no write is newer than all that is held.
bool holds_last_write(const History& history, std::span<const OperationId> operations,
                      const KeyState& state) {
  const auto last = std::find_if(operations.rbegin(), operations.rend(),
                                 [&](OperationId id) { return history.operations[id].writes(); });
  return last != operations.rend() &&
         std::find(state.held.begin(), state.held.end(), history.operations[*last].written) !=
             state.held.end();
}

void sort_and_deduplicate(std::vector<LostUpdate>& lost) {
  std::stable_sort(lost.begin(), lost.end(),
                   [](const LostUpdate& a, const LostUpdate& b) { return a.write < b.write; });
  const auto same = [](const LostUpdate& a, const LostUpdate& b) { return a.write == b.write; };
  lost.erase(std::unique(lost.begin(), lost.end(), same), lost.end());
}

}  // namespace

std::vector<LostUpdate> find_overwritten_updates(const History& history,
                                                 std::span<const std::uint16_t> workloads) {
  return find_overwritten_updates(history, KeyIndex(history, workloads));
}

std::vector<LostUpdate> find_overwritten_updates(const History& history, const KeyIndex& index) {
  std::vector<LostUpdate> lost;
  for (std::size_t position = 0; position < index.size(); ++position) {
    find_overwritten(history, index.operations(position), lost);
  }
  sort_and_deduplicate(lost);
  return lost;
}

std::vector<LostUpdate> find_rolled_back_writes(const History& history, const ReplicaStates& states,
                                                std::span<const std::uint16_t> workloads) {
  return find_rolled_back_writes(history, states, KeyIndex(history, workloads));
}

std::vector<LostUpdate> find_rolled_back_writes(const History& history, const ReplicaStates& states,
                                                const KeyIndex& index) {
  std::vector<LostUpdate> lost;
  for (const KeyState& state : states) {
    const auto position = index.find(state.key);
    if (!position) continue;
    const auto operations = index.operations(*position);
    if (holds_last_write(history, operations, state)) continue;
    const KeyVersions versions(history, operations);
    const auto newest = newest_held(versions, state);
    if (!newest) continue;
    for (const OperationId id : operations) {
      const Operation& write = history.operations[id];
      if (!write.writes() || answered(write) == endless) continue;
      if (newest->established < called(write)) lost.push_back({id, newest->write});
    }
  }
  sort_and_deduplicate(lost);
  return lost;
}

}  // namespace faultline
