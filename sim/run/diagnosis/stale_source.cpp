#include "sim/run/diagnosis/stale_source.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "sim/check/history/real_time.hpp"
#include "sim/run/diagnosis/loss_cause.hpp"
#include "sim/run/diagnosis/reigns.hpp"
#include "sim/run/diagnosis/symptoms.hpp"
#include "sim/run/history_queries.hpp"

namespace faultline {
namespace {

/// The writes that one service has rolled back, by key.
class Rollbacks {
 public:
  Rollbacks(const Run& run, OwnerId keeper) : history_(run.history()) {
    const bool wrong_clock = has_wrong_clock(run.scenario(), keeper);
    for (const LostWrite& lost : run.recorder().losses(keeper).writes) {
      if (lost.how != Loss::rolled_back || lost.write == nobody) continue;
      const Operation write = history_.operations[lost.write];
      by_key_[write.key].push_back(
          {write.invoked, write.completed,
           wrong_clock && !lost.by_failure ? StaleKind::clock : StaleKind::lost_writes});
    }
  }

  /// If the latest of them before the read is newer than what the read returned.
  std::optional<StaleKind> cause_of(const Operation& read) const {
    const auto of_key = by_key_.find(read.key);
    if (of_key == by_key_.end()) return std::nullopt;
    const std::vector<Write>& writes = of_key->second;
    auto missed = std::ranges::upper_bound(writes, read.invoked, {}, &Write::invoked);
    do {
      if (missed == writes.begin()) return std::nullopt;
    } while ((--missed)->completed > read.invoked);
    const OperationId seen = writer_of(history_, read.observed);
    if (seen != nobody && history_.operations[seen].completed > missed->invoked) {
      return std::nullopt;
    }
    return missed->cause;
  }

 private:
  struct Write {
    Time invoked;
    Time completed;
    StaleKind cause;
  };
  const RunHistory& history_;
  std::map<Key, std::vector<Write>> by_key_;
};

std::map<OwnerId, std::vector<Operation>> stale_reads_by_keeper(const Evidence& evidence,
                                                                std::uint16_t workload,
                                                                std::span<const TimeWindow> windows,
                                                                std::uint64_t stride) {
  const RunHistory& history = evidence.run.history();
  const Scenario& scenario = evidence.run.scenario();
  std::map<OwnerId, std::vector<Operation>> by_keeper;
  std::uint64_t seen = 0;
  for_each_read(evidence, workload, windows, [&](const Operation& read, bool stale) {
    if (!stale || seen++ % stride != 0) return;
    const auto keeper = keeper_of(scenario, history, read);
    if (keeper) by_keeper[*keeper].push_back(read);
  });
  return by_keeper;
}

/// What stale reads have missed: the writes that began after the one they saw, and before them.
struct MissedWrites {
  double while_down = 0;     ///< reads whose node was down at the first
  double while_cut_off = 0;  ///< or cut off from its leader, or without one from a replica
};

MissedWrites count_missed(const Run& run, OwnerId keeper, std::span<const Operation> reads,
                          const std::vector<const RequestSpan*>& answers, const Reigns& reigns) {
  const RunHistory& history = run.history();
  const Service& store = *run.services()[keeper];
  const auto was_cut_off = [&](EndpointId node, Key key, Time at) {
    const auto was_cut_from = [&](EndpointId peer) {
      return peer != no_endpoint && run.injector().was_cut(run.world().endpoint(peer).host(),
                                                           run.world().endpoint(node).host(), at);
    };
    if (run.recorder().led(keeper)) return was_cut_from(reigns.leaders_around(node, at).first);
    return std::ranges::any_of(store.replica_nodes(key, store.copy_of(store.number_of(node))),
                               was_cut_from);
  };
  std::map<Key, std::vector<Time>> by_key;  // when each write began
  for (const Operation& read : reads) by_key[read.key];
  for (const Operation& write : history.operations) {
    if (write.written == nil || write.outcome == Outcome::failed) continue;
    if (const auto of_key = by_key.find(write.key); of_key != by_key.end())
      of_key->second.push_back(write.invoked);
  }
  MissedWrites missed;
  for (std::size_t i = 0; i < reads.size(); ++i) {
    const Operation& read = reads[i];
    const OperationId seen = writer_of(history, read.observed);
    const Time known = seen == nobody ? Time::min() : history.operations[seen].invoked;
    const std::vector<Time>& writes = by_key[read.key];
    const auto later = std::ranges::upper_bound(writes, known);
    if (later != writes.end() && answers[i] != nullptr && answers[i]->service == keeper) {
      if (!store.was_up(store.number_of(answers[i]->to), *later)) ++missed.while_down;
      if (was_cut_off(answers[i]->to, read.key, *later)) ++missed.while_cut_off;
    }
  }
  return missed;
}

}  // namespace

std::optional<StaleSource> find_stale_source(const Evidence& evidence, const ChargeLedger& ledger,
                                             std::uint16_t workload,
                                             std::span<const TimeWindow> windows,
                                             std::uint64_t count) {
  constexpr std::size_t max_reads = 20'000;
  struct Share {
    double reads = 0;
    double during_backlog = 0;
    std::set<EndpointId> nodes;
  };
  std::map<std::tuple<OwnerId, OwnerId, StaleKind>, Share> shares;
  double all = 0;
  std::map<OwnerId, MissedWrites> missed;
  for (const auto& [keeper, reads] :
       stale_reads_by_keeper(evidence, workload, windows, count / max_reads + 1)) {
    const Rollbacks rollbacks(evidence.run, keeper);
    const Reigns reigns(evidence.run, keeper);
    const auto& backlog = evidence.run.recorder().backlogs(keeper).worst();
    const std::vector<const RequestSpan*> answers = ledger.sources(reads, keeper);
    if (!evidence.run.spans().empty())
      missed[keeper] = count_missed(evidence.run, keeper, reads, answers, reigns);
    for (std::size_t i = 0; i < reads.size(); ++i) {
      const RequestSpan* answer = answers[i];
      if (answer == nullptr) continue;
      StaleKind kind = StaleKind::cache;
      if (answer->service == keeper) {
        kind = reigns.is_deposed(answer->to, answer->replied)
                   ? StaleKind::deposed_leader
                   : rollbacks.cause_of(reads[i]).value_or(StaleKind::replica);
      }
      Share& share = shares[{answer->service, keeper, kind}];
      ++share.reads;
      // A backlog begins before its first sample, and ends after its last.
      if (backlog && backlog->grew() &&
          reads[i].invoked > backlog->first.at - evidence.run.interval() &&
          reads[i].invoked < backlog->last.at + evidence.run.interval())
        ++share.during_backlog;
      share.nodes.insert(answer->has_peers && kind == StaleKind::replica ? no_endpoint
                                                                         : answer->to);
      ++all;
    }
  }
  if (shares.empty()) return std::nullopt;
  const auto& [source, share] =
      *std::ranges::max_element(shares, {}, [](const auto& each) { return each.second.reads; });
  const auto& [service, keeper, kind] = source;
  return StaleSource{
      service,
      keeper,
      share.reads / all,
      kind,
      share.nodes.size() == 1 ? *share.nodes.begin() : no_endpoint,
      kind == StaleKind::cache && shares.contains({keeper, keeper, StaleKind::replica}),
      2 * missed[keeper].while_down > share.reads,
      2 * missed[keeper].while_cut_off > share.reads,
      2 * share.during_backlog > share.reads};
}

}  // namespace faultline
