#include "sim/run/tracing/replay_plan.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "sim/model/key_layout.hpp"
#include "sim/run/tracing/shard_sampler.hpp"

namespace faultline {
namespace {

class ReplayPlanner {
 public:
  ReplayPlanner(const Run& run, const Analysis& analysis, StorePlan& plan)
      : run_(run), stale_(analysis.stale), inverted_(analysis.inverted), plan_(plan) {}

  void choose(const std::vector<std::uint16_t>& workloads, bool follows, Time until) {
    const std::uint32_t service = plan_.service;
    FlatMap<Key, std::vector<OperationId>> by_key;
    bool has_transactions = false;  // Their parts send no messages of their own.
    for (OperationId id = 0; id < history_.size(); ++id) {
      const Operation& each = history_[id];
      if (!std::ranges::contains(workloads, each.workload)) continue;
      has_transactions |= each.kind == OperationKind::transaction;
      if (each.reads() || each.writes()) by_key[each.key].push_back(id);
    }
    for (const auto& [key, ids] : by_key) {
      const StoredKey subject{service, key};
      std::vector<FollowedOperation> operations = annotate(service, ids);
      if (!has_transactions) offer_examples(subject, operations);
      if (!follows) continue;
      std::erase_if(operations,
                    [&](const auto& each) { return history_[each.id].completed > until; });
      offer_key(subject, operations);
    }
  }

 private:
  /// The greater the better; early in a fault, nodes still send the messages that it drops.
  using Rank = std::tuple<int, bool, Duration>;

  std::vector<FollowedOperation> annotate(std::uint32_t service,
                                          const std::vector<OperationId>& ids) const {
    std::vector<FollowedOperation> operations;
    std::multimap<Time, OperationId> in_flight;
    OperationId latest = nobody;
    for (const OperationId id : ids) {
      const Operation& each = history_[id];
      while (!in_flight.empty() && in_flight.begin()->first < each.invoked) {
        const OperationId write = in_flight.begin()->second;
        if (latest == nobody || write > latest) latest = write;
        in_flight.erase(in_flight.begin());
      }
      if (each.reads()) {
        operations.push_back({id, latest, id < stale_.size() && stale_[id]});
        continue;
      }
      if (each.outcome == Outcome::ok) in_flight.emplace(each.completed, id);
      const bool lost = run_.recorder().losses(service).find(each.written) != nullptr;
      operations.push_back({id, nobody, lost});
    }
    return operations;
  }

  /// 0 in the warm-up, 1 before any fault, 2 after one, 3 during one.
  int relevance_of(Time at) const {
    if (at < Time{run_.scenario().warmup}) return 0;
    int relevance = 1;
    for (const FaultSpan& span : run_.spans()) {
      if (span.from > at) continue;
      if (at < span.to) return 3;
      relevance = 2;
    }
    return relevance;
  }

  /// Rates a write that was missed or lost at time `at`.
  int relevance_of(const Operation& write, Time at) const {
    // Ordinary replication lag goes on during a fault, and rarely lasts this long.
    const bool outlasts_lag = at - write.completed > std::chrono::milliseconds(500);
    return relevance_of(write.invoked) + (outlasts_lag && relevance_of(at) > 1 ? 3 : 0);
  }

  int relevance_of(const FollowedOperation& anomaly) const {
    const Time at = history_[anomaly.id].invoked;
    if (anomaly.latest_write == nobody) return relevance_of(at);
    const Operation& write = history_[anomaly.latest_write];
    return relevance_of(at) + relevance_of(write, at);
  }

  void offer_examples(StoredKey subject, const std::vector<FollowedOperation>& operations) {
    if (inverted_.empty() && std::ranges::none_of(operations, &FollowedOperation::anomalous))
      return;
    FlatMap<Value, OperationId> writers;
    FlatMap<Value, std::vector<OperationId>> readers;
    for (const FollowedOperation& each : operations) {
      const Operation& operation = history_[each.id];
      if (operation.writes()) writers[operation.written] = each.id;
      if (answered_read(operation)) readers[operation.observed].push_back(each.id);
    }
    const auto writer_of = [&](Value value) {
      return writers.contains(value) ? writers[value] : nobody;
    };
    std::map<Value, const LostWrite*> last_lost;  // It is keyed by the replacing value.
    OperationId newest_seen = nobody;  // the first read that returned the highest value so far
    for (const FollowedOperation& each : operations) {
      const Operation& operation = history_[each.id];
      if (answered_read(operation) &&
          (newest_seen == nobody ||
           std::pair(operation.observed, history_[newest_seen].completed) >
               std::pair(history_[newest_seen].observed, operation.completed))) {
        newest_seen = each.id;
      }
      if (std::ranges::binary_search(inverted_, each.id) &&
          history_[newest_seen].completed < operation.invoked) {
        offer_stale_read(subject, {each.id, writer_of(history_[newest_seen].observed)},
                         writer_of(operation.observed), newest_seen);
      }
      if (!each.anomalous) continue;
      if (operation.reads()) {
        offer_stale_read(subject, each, writer_of(operation.observed), nobody);
      } else {
        const LostWrite& loss = *run_.recorder().losses(subject.service).find(operation.written);
        last_lost[loss.instead] = &loss;
      }
    }
    for (const auto& [instead, loss] : last_lost)
      offer_lost_write(subject, *loss, writer_of(instead), readers[instead]);
  }

  /// For an inverted read, `witness` is the earlier read that returned the unfinished write.
  void offer_stale_read(StoredKey subject, const FollowedOperation& stale, OperationId returned,
                        OperationId witness) {
    const Operation& read = history_[stale.id];
    if (stale.latest_write == nobody || read.more_count > 0) return;
    const Operation& write = history_[stale.latest_write];
    if (returned != nobody && history_[returned].completed >= write.invoked) return;
    if (write.completed == never || write.written == read.observed) return;
    // A missed acknowledged write is the plainer example, most of all the reader's own.
    const int relevance = witness == nobody
                              ? 4 * relevance_of(stale) + (write.session == read.session ? 1 : 0)
                              : relevance_of(read.invoked);
    // Messages that are about no key carry key 0.
    const Rank rank{relevance, subject.key != 0, Time{} - write.invoked};
    if (plan_.stale_read && rank <= stale_rank_) return;
    stale_rank_ = rank;
    plan_.stale_read = {subject,       stale.latest_write,
                        nobody,        witness,
                        stale.id,      {},
                        write.invoked, std::max(read.completed, write.completed)};
  }

  void offer_lost_write(StoredKey subject, const LostWrite& loss, OperationId winner,
                        const std::vector<OperationId>& reads) {
    if (loss.write == nobody || loss.at == never) return;
    const Operation& write = history_[loss.write];
    AnomalyExample example{subject, loss.write, nobody,        nobody,
                           nobody,  loss,       write.invoked, std::max(loss.at, write.completed)};
    const bool has_winner = loss.how == Loss::discarded || !loss.by_failure;
    if (has_winner && winner != nobody && history_[winner].completed != never) {
      example.winner = winner;
      example.to = std::max(example.to, history_[winner].completed);
    }
    const auto read = std::ranges::upper_bound(
        reads, example.to, {}, [&](OperationId id) { return history_[id].invoked; });
    if (read != reads.end()) {
      example.read = *read;
      example.to = history_[*read].completed;
    } else if (loss.by_failure) {
      example.to = run_.end();  // a deposed leader drops it only when it rejoins
    }
    const int relevance = relevance_of(write, loss.at) + relevance_of(loss.at);
    const Rank rank{relevance + (read != reads.end() ? 2 : 0), subject.key != 0,
                    Time{} - write.invoked};
    if (plan_.lost_write && rank <= lost_rank_) return;
    lost_rank_ = rank;
    plan_.lost_write = example;
  }

  bool changes_shard(StoredKey subject) const {
    const auto& shard_of = run_.services()[subject.service]->view().layout->shard_of;
    return shard_of && shard_of(subject.key, Time{}) != shard_of(subject.key, run_.end());
  }

  /// The best key has anomalies, stays in its shard, and has about as many versions as a picture
  /// can label.
  void offer_key(StoredKey subject, const std::vector<FollowedOperation>& operations) {
    constexpr double legible_writes = 20;
    double writes = 0;
    int stale = 0;
    int lost = 0;
    bool has_failed = false;
    for (const FollowedOperation& each : operations) {
      const bool is_write = history_[each.id].writes();
      if (is_write) ++writes;
      has_failed |= history_[each.id].outcome != Outcome::ok;
      int& relevance = is_write ? lost : stale;
      if (each.anomalous) relevance = std::max(relevance, relevance_of(each));
    }
    if (writes == 0 || run_.services()[subject.service]->replica_nodes(subject.key).size() < 2)
      return;
    const double reads = static_cast<double>(operations.size()) - writes;
    const double score = std::min(1 + reads, legible_writes) *
                         std::min(writes / legible_writes, legible_writes / writes) * (1 + stale) *
                         (1 + lost) * (has_failed ? 2 : 1) * (subject.key == 0 ? 0.1 : 1) *
                         (changes_shard(subject) ? 0.25 : 1);
    if (score <= key_score_) return;
    key_score_ = score;
    plan_.followed = subject;
    for (Duration slot = run_.scenario().duration / 64 + Duration{1}; !sample(operations, slot);)
      slot *= 2;
  }

  /// For close-ups: all operations if they are few, or else a dozen consecutive ones around the
  /// most telling operation of each sixteenth.
  std::set<OperationId> excerpts(std::span<const FollowedOperation> all) const {
    constexpr std::size_t dozen = 12;
    const auto rank = [&](const FollowedOperation& each) {
      const Operation& operation = history_[each.id];
      return std::tuple(each.anomalous, operation.outcome != Outcome::ok, operation.writes());
    };
    const std::size_t step = all.size() <= plan_.operations.size() / 2 ? 1 : all.size() / 16 + 1;
    std::set<OperationId> chosen;
    for (std::size_t from = 0; from < all.size(); from += step) {
      const auto part = all.subspan(from, std::min(step, all.size() - from));
      const auto best =
          static_cast<std::size_t>(std::ranges::max_element(part, {}, rank) - part.begin());
      const std::size_t first = std::max(from + best, dozen / 2) - dozen / 2;
      for (std::size_t i = first; i < std::min(first + dozen, all.size()); ++i)
        chosen.insert({all[i].id, all[i].latest_write});
    }
    return chosen;
  }

  /// Adds one operation of each sort in each slot of time. False if they are too many.
  bool sample(const std::vector<FollowedOperation>& operations, Duration slot) {
    constexpr int max_regions = 16;
    std::set<std::tuple<std::int64_t, int, bool, bool, Outcome>> sorts;
    // One slot leaves nothing to thin out but the excerpts.
    auto chosen = slot < run_.end() - Time{} ? excerpts(operations) : std::set<OperationId>();
    for (const FollowedOperation& each : operations) {
      const Operation& operation = history_[each.id];
      const auto [sort, is_new] =
          sorts.emplace((operation.invoked - Time{}) / slot, operation.region % max_regions,
                        operation.reads(), each.anomalous, operation.outcome);
      if (is_new) chosen.insert({each.id, each.latest_write});
    }
    if (chosen.size() > plan_.operations.size()) return false;
    plan_.operation_count = 0;
    for (const FollowedOperation& each : operations) {
      if (chosen.contains(each.id)) plan_.operations[plan_.operation_count++] = each;
    }
    return true;
  }

  const Run& run_;
  const std::vector<Operation>& history_ = run_.history().in_memory().operations;
  const std::vector<bool>& stale_;
  const std::vector<OperationId>& inverted_;
  StorePlan& plan_;
  Rank stale_rank_;
  Rank lost_rank_;
  double key_score_ = 0;
};

bool has_shards(const Run& run) {
  return std::ranges::any_of(run.services(), [](const auto& each) { return divides_keys(*each); });
}

}  // namespace

std::vector<AnomalyExample> ReplayPlan::examples() const {
  std::vector<AnomalyExample> all;
  for (const StorePlan& store : stores()) {
    if (store.stale_read) all.push_back(*store.stale_read);
    if (store.lost_write) all.push_back(*store.lost_write);
  }
  return all;
}

ReplayPlan plan_replay(const Run& run, const Analysis& analysis, bool follows_key, Time until) {
  ReplayPlan plan{.until = until, .has_shards = follows_key && has_shards(run)};
  plan.shows_mechanisms = plan.has_shards;
  if (run.large()) return plan;
  for (const auto& [service, workloads] : run.workloads_by_keeper()) {
    if (follows_key || !analysis.stale.empty() || !analysis.inverted.empty() ||
        !run.recorder().losses(service).writes.empty()) {
      StorePlan& store = plan.slots[plan.store_count];
      store.service = service;
      ReplayPlanner(run, analysis, store).choose(workloads, follows_key, until);
      if (!store.followed && !store.stale_read && !store.lost_write) continue;
      plan.shows_mechanisms = follows_key;
      if (++plan.store_count == plan.slots.size()) break;
    }
  }
  return plan;
}

Time end_of_replay(const Run& run, const Analysis& analysis) {
  if (has_shards(run)) return never;
  const Duration duration = run.scenario().duration;
  Time until = (run.spans().empty() ? Time{} : run.spans().front().from) + duration / 5;
  until = std::max(until, analysis.worst_episode_end + duration / 15);
  for (const AnomalyExample& each : plan_replay(run, analysis, false).examples())
    until = std::max(until, each.horizon());
  return until < Time{duration * 2 / 3} ? until : never;
}

}  // namespace faultline
