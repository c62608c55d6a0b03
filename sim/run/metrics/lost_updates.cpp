#include "sim/run/metrics/lost_updates.hpp"

#include <map>
#include <set>
#include <utility>

#include "sim/check/history/real_time.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/metrics/arrival_log.hpp"

namespace faultline {
namespace {

class LostUpdateFinder {
 public:
  LostUpdateFinder(const WriteLedger& ledger, const FinalState& end, const Losses& losses,
                   std::vector<bool> in_data)
      : ledger_(ledger),
        history_(ledger.history()),
        end_(end),
        losses_(losses),
        in_data_(std::move(in_data)) {}

  /// Follows what each update read, back from the final values.
  std::vector<OperationId> find() {
    ScratchVector<OperationId> gets(std::size_t{1} << 20U);
    note_blind_writes(list_gets_of_updates(gets.items));
    std::size_t remaining = gets.items.size();
    std::map<OperationId, OperationId> passed;  // It maps the unused puts to their gets.
    std::set<Key> overwritten_unseen;           // by a blind write that no replica held
    for (auto id = static_cast<OperationId>(in_data_.size()); id-- > 0;) {
      const Operation put = operation(id);
      if (!put.writes() || !end_.workloads[put.workload]) continue;
      const bool ok = put.outcome == Outcome::ok;
      if (!put.part) {
        if (ok && !ledger_.held(id) && losses_.find(put.written) == nullptr) {
          overwritten_unseen.insert(put.key);
        }
        continue;
      }
      const OperationId get = std::as_const(gets.items)[--remaining];
      if ((ok && overwritten_unseen.erase(put.key) > 0) || in_data_[id]) {
        note_basis(get, passed);
      } else if (ok || get != nobody) {
        passed[id] = get;
      }
    }
    std::vector<OperationId> lost;
    for (const auto& [put, get] : passed) {
      if (operation(put).outcome == Outcome::ok) lost.push_back(put);
    }
    return lost;
  }

 private:
  Operation operation(OperationId id) const { return history_.operations[id]; }

  /// A blind write is meant to end the chain of updates that it replaces. A transaction that timed
  /// out counts as one, since its reads are unknown.
  void note_blind_writes(const std::vector<bool>& has_basis) {
    const auto replaces = [&](OperationId by, OperationId replaced) {
      const Operation write = operation(by);
      if (has_basis[by] || precedes(write, operation(replaced))) return;
      const LostWrite* lost = losses_.find(write.written);
      if (lost == nullptr || lost->how != Loss::rolled_back) in_data_[replaced] = true;
    };
    for (const WriteLedger::Overwrite& each : ledger_.overwrites())
      replaces(each.by, each.replaced);
    for (const WriteLedger::Drop& drop : ledger_.drops()) {
      const LostWrite* lost = losses_.find(Value{drop.write} + 1);
      if (drop.by == nil || (lost != nullptr && lost->how == Loss::rolled_back)) continue;
      replaces(writer_of(history_, drop.by), drop.write);
    }
  }

  /// An update is a get and then a put of one key by one session, both marked as parts. For each
  /// such put in order, adds its get if that was answered. Returns which puts have one.
  std::vector<bool> list_gets_of_updates(SpillVector<OperationId>& gets) const {
    std::vector<bool> has_basis(in_data_.size());
    std::map<std::pair<std::uint32_t, Key>, OperationId> last_get;
    OperationId id = 0;
    for (const Operation& each : history_.operations) {
      if (each.part && end_.workloads[each.workload]) {
        if (each.reads()) {
          last_get[{each.session, each.key}] = answered_read(each) ? id : nobody;
        } else if (each.writes()) {
          const auto get = last_get.extract({each.session, each.key});
          gets.push_back(get ? get.mapped() : nobody);
          has_basis[id] = gets.back() != nobody;
        }
      }
      ++id;
    }
    return has_basis;
  }

  /// A transaction may have read one that began later, and so has been `passed` already.
  void note_basis(OperationId first_get, std::map<OperationId, OperationId>& passed) {
    for (std::vector<OperationId> gets{first_get}; !gets.empty();) {
      const OperationId get = gets.back();
      gets.pop_back();
      if (get == nobody) continue;
      for_each_returned(history_, operation(get), [&](Value value) {
        const OperationId read = writer_of(history_, value);
        if (read == nobody) return;
        in_data_[read] = true;
        if (const auto later = passed.extract(read)) gets.push_back(later.mapped());
      });
    }
  }

  const WriteLedger& ledger_;
  const RunHistory& history_;
  const FinalState& end_;
  const Losses& losses_;
  std::vector<bool> in_data_;  ///< by write: a final value, or a blind write, rests on it
};

}  // namespace

std::vector<OperationId> find_lost_updates(const WriteLedger& ledger, const FinalState& end,
                                           const Losses& losses, std::vector<bool> in_data) {
  return LostUpdateFinder(ledger, end, losses, std::move(in_data)).find();
}

}  // namespace faultline
