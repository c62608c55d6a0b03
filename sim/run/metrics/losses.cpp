#include "sim/run/metrics/losses.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "sim/check/history/real_time.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/core/to_size.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/metrics/lost_updates.hpp"

namespace faultline {
namespace {

/// Overlapping writes, and those of one client, replace each other on a single server, too.
bool can_conflict(const Operation& earlier, const Operation& later) {
  return precedes(earlier, later) && later.outcome == Outcome::ok &&
         later.session != earlier.session;
}

/// A write is accounted for if a replica holds it at the end, or if a write that is accounted for
/// replaced it in the ordinary way. All others lead to a drop, which says how they were lost.
class LossFinder {
  using Drop = WriteLedger::Drop;
  using Overwrite = WriteLedger::Overwrite;

 public:
  LossFinder(WriteLedger& ledger, const FinalState& end)
      : ledger_(ledger), history_(ledger.history()), end_(end) {}

  Losses find() {
    losses_.is_untracked = ledger_.keys().empty();
    note_final_values();
    follow_overwrites();
    note_logged_writes();
    note_writes_never_held();
    for (const bool is_gone : {false, true}) note_unflushed_writes(is_gone);
    std::vector<LostWrite> heads = judge_drops();
    // Conflicts first, and the last write of a chain before those that it replaced.
    std::vector<bool> replaced(accounted_.size());
    for (const Overwrite& each : open_) replaced[each.replaced] = true;
    const auto rank = [&](const LostWrite& head) {
      return std::tuple(head.instead == nil, bool{replaced[head.write]}, ~head.value, head.how);
    };
    cold_sort(heads, [&](const LostWrite& a, const LostWrite& b) {
      if (rank(a) != rank(b)) return rank(a) < rank(b);
      return std::pair(!survived_failover(a), a.at) < std::pair(!survived_failover(b), b.at);
    });
    count_unacknowledged();
    for (const LostWrite& head : heads) lose_chain(head);
    for (const auto& [write, lost] : outranked_) losses_.writes.push_back(lost);
    add_reports();
    count_stranded();
    if (ledger_.has_updates())
      losses_.updates = find_lost_updates(ledger_, end_, losses_, std::move(in_data_));
    return std::move(losses_);
  }

 private:
  Operation operation(OperationId id) const { return history_.operations[id]; }
  Operation write_of(Value value) const { return history_.operations[to_size(value - 1)]; }
  Value final_value(Key key) const {
    const auto found = final_.find(key);
    return found == final_.end() ? nil : found->second;
  }
  bool has_merged(Key key) const {
    const auto found = ledger_.keys().find(key);
    return found != ledger_.keys().end() && found->second.merged;
  }

  /// Whether its node took over as leader with it, so that an earlier failure has not lost it.
  bool survived_failover(const LostWrite& lost) const {
    const Time elected = ledger_.last_elected(lost.node);
    return lost.by_failure && elected > Time{} && elected < lost.at &&
           elected > operation(lost.write).completed;
  }

  bool had_conflict(const Operation& write) const {
    const auto found = ledger_.keys().find(write.key);
    return found != ledger_.keys().end() && found->second.last_conflict >= write.invoked;
  }
  /// Adds a write that only the final value of its key can account for.
  void add_unplaced(OperationId write, EndpointId node, Time at) {
    unplaced_.push_back({.at = at, .by = nil, .write = write, .node = node, .knew = true});
  }

  void note_copy(EndpointId node, const Operation& write) {
    const auto keep_newest = [&](Value& newest) {
      if (newest == nil || (newest != write.written && precedes(write_of(newest), write))) {
        newest = write.written;
      }
    };
    keep_newest(final_[write.key]);
    if (ledger_.is_up(node)) {
      keep_newest(shown_[write.key]);
    } else {
      some_are_down_ = true;
    }
  }

  /// An acknowledged write that no replica shows is safe in a log from which the next leader may
  /// take it.
  void note_logged_writes() {
    for (const auto& [node, values] : end_.logs) {
      for (std::size_t place = values.size(); place-- > 0;) {
        const auto write = ledger_.find_write(values[place]);
        if (!write || write->outcome != Outcome::ok || had_conflict(*write) ||
            end_.is_left_over(write->key, node, write->written) ||
            ledger_.left_behind(node, end_.replicas_of(write->key, node))) {
          continue;
        }
        const OperationId id = writer_of(history_, write->written);
        if (ledger_.abandoned(id)) continue;
        note_copy(node, *write);
        if (!accounted_[id]) in_data_[id] = true;
        account_for(id, [](OperationId) {});
      }
    }
  }

  void note_final_values() {
    ledger_.close(end_.at, end_.replicas_of, [&](Key key, EndpointId node, OperationId write) {
      const Value value = Value{write} + 1;
      if (end_.is_left_over(key, node, value)) {
        if (!ledger_.abandoned(write)) add_unplaced(write, node, end_.at);
        return;
      }
      accounted_[write] = true;
      note_copy(node, operation(write));
    });
    for (OperationId write = 0; !ledger_.keys().empty() && write < accounted_.size(); ++write) {
      if (ledger_.merged(write)) accounted_[write] = true;
    }
    note_siblings();
    in_data_ = accounted_;
  }

  /// A write can join the siblings at a replica that never held it alone. Only a read shows that.
  void note_siblings() {
    const auto is_merged = [](const auto& key) { return key.second.merged; };
    if (std::none_of(ledger_.keys().begin(), ledger_.keys().end(), is_merged)) return;
    std::vector<Value> values;
    for (const Operation& read : history_.operations) {
      if (!answered_read(read) || !has_merged(read.key)) continue;
      values.clear();
      for_each_returned(history_, read, [&](Value value) { values.push_back(value); });
      if (values.size() < 2) continue;
      for (const Value value : values) {
        const auto write = ledger_.find_write(value);
        if (write && write->key == read.key) accounted_[to_size(value - 1)] = true;
      }
    }
  }

  /// Going back in time decides nearly all. The others stay in `open_`.
  void follow_overwrites() {
    for (std::size_t place = ledger_.overwrites().size(); place-- > 0;) {
      const Overwrite each = ledger_.overwrites()[place];
      if (accounted_[each.by]) accounted_[each.replaced] = true;
      if (!accounted_[each.replaced]) open_.push_back(each);
    }
    follow_open_overwrites();
  }

  void follow_open_overwrites() {
    std::ranges::sort(open_, {}, &Overwrite::by);
    for (const Overwrite& each : open_) {
      if (accounted_[each.by]) account_for(each.replaced, [](OperationId) {});
    }
  }

  /// Visits a write and all that it has replaced, unless they are accounted for already.
  template <class Visitor>
  void account_for(OperationId last, Visitor visit) {
    std::vector<OperationId> pending{last};
    while (!pending.empty()) {
      const OperationId write = pending.back();
      pending.pop_back();
      if (accounted_[write]) continue;
      accounted_[write] = true;
      visit(write);
      for (const Overwrite& each : std::ranges::equal_range(open_, write, {}, &Overwrite::by)) {
        pending.push_back(each.replaced);
      }
    }
  }

  /// What a write-back cache has not flushed is lost with its process, even if the key is written
  /// again. While the process runs, the write is only late. A retry can put a write into two
  /// buffers, so those that are not gone must be noted first.
  void note_unflushed_writes(bool is_gone) {
    if (losses_.is_untracked) return;
    for (const auto& [buffer, writes] : ledger_.buffers()) {
      if (end_.has_stopped(buffer.node, buffer.started) != is_gone) continue;
      for (auto id = writes.rbegin(); id != writes.rend() && !ledger_.seen(*id); ++id) {
        const Operation write = operation(*id);
        if (accounted_[*id] || write.outcome != Outcome::ok || !end_.workloads[write.workload] ||
            has_merged(write.key))
          continue;
        accounted_[*id] = true;
        in_data_[*id] = !is_gone;
        if (is_gone)
          losses_.writes.push_back(
              {.value = write.written, .at = never, .write = *id, .by_failure = true});
      }
    }
  }

  /// Notes the writes that only a write-back cache or a hinted handoff acknowledged.
  void note_writes_never_held() {
    if (ledger_.keys().empty()) return;  // its nodes do not say what they hold
    OperationId id = 0;
    for (const Operation& write : history_.operations) {
      if (write.writes() && end_.workloads[write.workload] && !ledger_.held(id)) {
        note_never_held(id, write);
      }
      ++id;
    }
  }

  void note_never_held(OperationId id, const Operation& write) {
    if (has_merged(write.key)) {
      in_data_[id] = true;
      return;
    }
    if (write.outcome != Outcome::ok) return;  // it may never have happened
    if ((end_.applies_late && !all_disks_lost(write)) || (ledger_.seen(id) && !end_.healed)) {
      const Value final = final_value(write.key);
      in_data_[id] = final == nil || !precedes(write, write_of(final));
    } else {
      add_unplaced(id, no_endpoint, never);
    }
  }

  /// Whether every node that was to apply the write has lost its disk since.
  bool all_disks_lost(const Operation& write) const {
    const std::vector<EndpointId> replicas = end_.replicas_of(write.key, no_endpoint);
    return !replicas.empty() && std::ranges::all_of(replicas, [&](EndpointId node) {
      return ledger_.has_lost_disk(node, write.invoked);
    });
  }

  /// Precondition: only what has survived is accounted for.
  void count_unacknowledged() {
    std::set<Value> undone;
    OperationId next = 0;
    for (const Operation& write : history_.operations) {
      const OperationId id = next++;
      if (write.outcome != Outcome::unknown || !ledger_.held(id)) continue;
      if (accounted_[id]) {
        ++losses_.applied_unacknowledged;
      } else if (ledger_.has_leaders() && !had_conflict(write)) {
        undone.insert(write.written);
      }
    }
    if (undone.empty()) return;
    for (OperationId id = 0; id < next; ++id) {
      const Operation read = operation(id);
      if (answered_read(read) && undone.contains(read.observed)) losses_.dirty_reads.push_back(id);
    }
  }

  void count_stranded() {
    if (!some_are_down_) return;
    for (const Operation& write : history_.operations) {
      if (!write.writes() || write.outcome != Outcome::ok || !end_.workloads[write.workload] ||
          has_merged(write.key) || losses_.find(write.written) != nullptr) {
        continue;
      }
      const auto found = shown_.find(write.key);
      const Value shown = found == shown_.end() ? nil : found->second;
      if (shown == final_value(write.key)) continue;
      if (shown == nil || precedes(write_of(shown), write)) ++losses_.stranded;
    }
  }

  /// Returns the last write of each chain that is lost.
  std::vector<LostWrite> judge_drops() {
    std::vector<LostWrite> heads;
    for (const Drop& drop : ledger_.drops()) {
      if (!ledger_.has_leaders()) note_if_outranked(drop);
      if (!accounted_[drop.write]) judge(drop, heads);
    }
    if (!outranked_.empty()) excuse_retried_proposals();
    for (Drop drop : unplaced_) {
      const Key key = operation(drop.write).key;
      drop.by = final_value(key);
      if (!accounted_[drop.write] && !has_merged(key)) judge(drop, heads);
    }
    if (!ledger_.has_leaders()) {
      excuse_what_no_partition_hid(heads);
      excuse_what_was_read(heads);
    }
    follow_open_overwrites();
    return heads;
  }

  /// Without a leader, a write that loses to an older one is rolled back, even if a replica that
  /// lacked the older one has gone on to overwrite it.
  void note_if_outranked(const Drop& drop) {
    if (drop.by == nil || drop.by > drop.write || in_data_[drop.write]) return;
    const Operation write = operation(drop.write);
    if (write.outcome != Outcome::ok || !precedes(write_of(drop.by), write)) return;
    outranked_.try_emplace(drop.write, LostWrite{.value = write.written,
                                                 .instead = drop.by,
                                                 .at = drop.at,
                                                 .write = drop.write,
                                                 .node = drop.node});
  }

  /// Two writes that replace each other in both directions have no fixed rank: Paxos can undo a
  /// proposal, and store it again before the client hears of it.
  void excuse_retried_proposals() {
    for (const Overwrite each : ledger_.overwrites()) {
      const auto lost = outranked_.find(each.by);
      if (lost != outranked_.end() && lost->second.instead == Value{each.replaced} + 1 &&
          lost->second.at < operation(each.by).completed)
        outranked_.erase(lost);
    }
  }

  /// Returns the value that beat the dropped write, or nil if nothing was compared with it.
  Value winner_of(const Drop& drop, const Operation& write) const {
    if (drop.by == nil || drop.knew || !ledger_.has_leaders()) return drop.by;
    // A follower takes over its leader's data, whether the leader ever had this write or not.
    if (!had_conflict(write)) return nil;
    return precedes(write_of(drop.by), write) ? final_value(write.key) : drop.by;
  }

  void judge(const Drop& drop, std::vector<LostWrite>& heads) {
    const Operation write = operation(drop.write);
    const Value by = winner_of(drop, write);
    LostWrite head{.value = Value{drop.write} + 1,
                   .instead = by,
                   .at = drop.at,
                   .write = drop.write,
                   .node = drop.node};
    if (by != nil && !precedes(write_of(by), write)) {
      if (drop.knew || (by == drop.by && !can_conflict(write, write_of(by)))) {
        open_.push_back({writer_of(history_, by), drop.write});
        return;
      }
      head.how = Loss::discarded;
    } else if (by == nil || drop.knew) {
      blame_failure(head, write, drop.at);
    }
    heads.push_back(head);
  }

  void blame_failure(LostWrite& lost, const Operation& write, Time latest) const {
    lost.by_failure = true;
    lost.at = std::min(latest, ledger_.next_failure(lost.node, write.invoked));
  }

  /// A write that begins after another's acknowledgement replaces it on a single server, too. It
  /// does not matter that its replica was slow or down, and so had missed the earlier write.
  void excuse_what_no_partition_hid(std::vector<LostWrite>& heads) {
    FlatMap<Value, EndpointId> origins;
    for (const LostWrite& head : heads) {
      if (head.how != Loss::discarded) continue;
      for (const Value value : {head.value, head.instead}) origins[value] = head.node;
    }
    if (origins.empty()) return;
    for (const WriteLedger::Origin& origin : ledger_.origins()) {
      const Value value = Value{origin.write} + 1;
      if (origins.contains(value)) origins[value] = origin.node;
    }
    excuse(heads, [&](const LostWrite& head) {
      return !were_kept_apart(head, origins[head.value], origins[head.instead]);
    });
  }

  /// `from` was the first to have the discarded write, and `to` the first to have the winner.
  bool were_kept_apart(const LostWrite& head, EndpointId from, EndpointId to) const {
    const Operation write = operation(head.write);
    const auto was_cut = [&](EndpointId sender, EndpointId receiver) {
      return end_.was_cut(sender, receiver, write.invoked, write_of(head.instead).completed);
    };
    // In a ring or a star, writes wait for a relay. They then meet only after the partition.
    const auto waited = [&](EndpointId sender, EndpointId receiver) {
      return was_cut(sender, receiver) && !end_.was_cut(sender, receiver, head.at, head.at);
    };
    return was_cut(from, to) ||
           std::ranges::any_of(end_.replicas_of(write.key, head.node), [&](EndpointId relay) {
             return waited(from, relay) || waited(relay, to);
           });
  }

  /// Turns the conflicts that `is_ordinary` accepts into overwrites.
  template <class Predicate>
  void excuse(std::vector<LostWrite>& heads, Predicate is_ordinary) {
    std::erase_if(heads, [&](const LostWrite& head) {
      if (head.how != Loss::discarded || !is_ordinary(head)) return false;
      open_.push_back({writer_of(history_, head.instead), head.write});
      return true;
    });
  }

  /// A client that has read a write replaces it in the ordinary way, whichever node it asks.
  void excuse_what_was_read(std::vector<LostWrite>& heads) {
    std::map<std::pair<std::uint32_t, Value>, Time> first_read;
    for (const LostWrite& head : heads) {
      if (head.how != Loss::discarded) continue;
      first_read[{write_of(head.instead).session, head.value}] = never;
    }
    if (first_read.empty()) return;
    for (const Operation& read : history_.operations) {
      if (!answered_read(read)) continue;
      for_each_returned(history_, read, [&](Value value) {
        const auto found = first_read.find({read.session, value});
        if (found != first_read.end()) found->second = std::min(found->second, read.completed);
      });
    }
    excuse(heads, [&](const LostWrite& head) {
      const Operation next = write_of(head.instead);
      return first_read[{next.session, head.value}] <= next.invoked;
    });
  }

  /// Marks as lost the writes in the head's chain that are newer than the value that replaced it.
  void lose_chain(const LostWrite& head) {
    account_for(head.write, [&](OperationId id) {
      const Operation write = operation(id);
      if (write.outcome != Outcome::ok || outranked_.contains(id)) return;
      LostWrite lost = head;
      lost.value = write.written;
      lost.write = id;
      const Value final = final_value(write.key);
      if (head.instead == nil || precedes(write_of(head.instead), write)) {
        lost.how = Loss::rolled_back;
      } else if (!has_merged(write.key) && (final == nil || precedes(write_of(final), write))) {
        lost.how = Loss::rolled_back;  // together with the winner
        lost.instead = final;
        blame_failure(lost, write, end_.at);
      } else if (id != head.write) {
        return;
      }
      losses_.writes.push_back(lost);
    });
  }

  void add_reports() {
    cold_sort(losses_.writes, {}, &LostWrite::value);
    std::vector<LostWrite> more;
    std::set<Value> reported;
    for (const WriteLedger::Report& report : ledger_.reports()) {
      LostWrite lost{.value = report.value, .at = report.at, .node = report.node};
      bool in_conflict = ledger_.has_conflicts();
      if (const auto write = ledger_.find_write(report.value)) {
        if (write->outcome != Outcome::ok || losses_.find(report.value) != nullptr) continue;
        if (!reported.insert(report.value).second) continue;
        lost.write = writer_of(history_, report.value);
        in_data_[lost.write] = false;
        in_conflict = had_conflict(*write);
      }
      lost.how = in_conflict ? Loss::discarded : Loss::rolled_back;
      lost.by_failure = !in_conflict;
      more.push_back(lost);
    }
    if (more.empty()) return;
    losses_.writes.insert(losses_.writes.end(), more.begin(), more.end());
    cold_sort(losses_.writes, {}, &LostWrite::value);
  }

  WriteLedger& ledger_;
  const RunHistory& history_;
  const FinalState& end_;
  std::vector<bool> accounted_ = std::vector<bool>(history_.operations.size());
  std::vector<bool> in_data_;  ///< by write: a final value rests on it
  FlatMap<Key, Value> final_;  ///< the newest that a replica holds
  FlatMap<Key, Value> shown_;  ///< Only running replicas count here.
  bool some_are_down_ = false;
  std::vector<Overwrite> open_;
  std::vector<Drop> unplaced_;
  std::map<OperationId, LostWrite> outranked_;
  Losses losses_;
};

}  // namespace

const LostWrite* Losses::find(Value value) const {
  const auto found = std::ranges::lower_bound(writes, value, {}, &LostWrite::value);
  return found != writes.end() && found->value == value ? &*found : nullptr;
}

Losses find_losses(WriteLedger& ledger, const FinalState& end) {
  return LossFinder(ledger, end).find();
}

}  // namespace faultline
