#include "sim/run/sampling/anomalies.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <queue>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "sim/core/flat_map.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/sampling/version_counter.hpp"

namespace faultline {
namespace {

/// Keeps the first of all that are offered, and then every n-th; n doubles whenever it is full.
class SuspectList {
 public:
  explicit SuspectList(std::size_t capacity) : capacity_(capacity) {}

  void offer(std::initializer_list<OperationId> operations) {
    if (offered_++ % stride_ != 0) return;
    std::erase(kept_.emplace_back(operations), nobody);
    if (kept_.size() < capacity_) return;
    for (std::size_t i = 1; 2 * i < kept_.size(); ++i) kept_[i] = std::move(kept_[2 * i]);
    kept_.resize((kept_.size() + 1) / 2);
    stride_ *= 2;
  }
  void move_to(std::vector<Suspect>& all) { std::ranges::move(kept_, std::back_inserter(all)); }

 private:
  std::size_t capacity_;
  std::uint64_t offered_ = 0;
  std::uint64_t stride_ = 1;
  std::vector<Suspect> kept_;
};

struct ReplayedKey {
  VersionCounter versions;
  Version latest;                    ///< This established version's write began last.
  OperationId updated_nil = nobody;  ///< as LiveVersion::updated
};

/// A version, from its first read or its write to its last read.
struct LiveVersion {
  Version version{nil, nobody, endless, endless, nobody};
  ReplayedKey* key = nullptr;  ///< null until its write begins
  bool failed = false;
  bool watched = true;           ///< a read of it has still to begin
  OperationId updated = nobody;  ///< the latest acknowledged update that had read it
};
using SharedVersion = std::shared_ptr<LiveVersion>;

/// The answer of a write, or of a read, that is still to come.
struct PendingAnswer {
  Moment at;
  OperationId operation;
  Key key;
  SharedVersion version;
  std::vector<SharedVersion> siblings;

  bool operator<(const PendingAnswer& other) const {
    return std::tie(other.at, other.operation) < std::tie(at, operation);
  }
};

/// Goes through calls and answers in order of time.
class AnomalyFinder {
 public:
  AnomalyFinder(const RunHistory& history, std::span<const std::uint16_t> workloads,
                std::size_t max_suspects, const std::function<void(const ReadStaleness&)>& on_stale)
      : history_(history),
        member_(workload_mask(history, workloads)),
        on_stale_(on_stale),
        stale_(max_suspects / 2),
        impossible_(max_suspects / 4),
        overwritten_(max_suspects / 4) {}

  Anomalies find() {
    look_ahead();
    OperationId id = 0;
    for (const Operation& operation : history_.operations) {
      if (member_[operation.workload]) call(id, operation);
      ++id;
    }
    answer_until(endless);
    for (SuspectList* list : {&stale_, &impossible_, &overwritten_}) list->move_to(found_.suspects);
    return std::move(found_);
  }

 private:
  /// Scans backwards, to learn which read of each version is its last.
  void look_ahead() {
    std::vector<bool> seen(history_.operations.size());
    std::vector<OperationId> writers;
    for (auto id = static_cast<OperationId>(history_.operations.size()); id-- > 0;) {
      const Operation operation = history_.operations[id];
      if (!member_[operation.workload]) continue;
      if (operation.writes()) is_last_use_.push_back(!seen[id]);
      if (!answered_read(operation)) continue;
      writers.clear();
      for_each_returned(history_, operation,
                        [&](Value value) { writers.push_back(writer_of(history_, value)); });
      for (auto writer = writers.rbegin(); writer != writers.rend(); ++writer) {
        if (*writer == nobody) continue;
        is_last_use_.push_back(!seen[*writer] && *writer < id);
        seen[*writer] = true;
      }
    }
  }

  void call(OperationId id, const Operation& operation) {
    if (operation.kind == OperationKind::transaction) forget_reads_of(operation.session);
    if (!operation.reads() && !operation.writes()) return;
    ++found_.operations;
    answer_until(called(operation));
    if (operation.writes()) return write(id, operation);
    if (operation.part) reads_of_updates_.erase({operation.session, operation.key});
    if (answered_read(operation)) read(id, operation);
  }

  void forget_reads_of(std::uint32_t session) {
    reads_of_updates_.erase(reads_of_updates_.lower_bound({session, 0}),
                            reads_of_updates_.upper_bound({session, ~Key{0}}));
  }

  /// Every write and every value read uses its version once, in the order of look_ahead().
  std::pair<SharedVersion, bool> use(OperationId writer) {
    const bool last = is_last_use_.back();
    is_last_use_.pop_back();
    const auto known = live_.find(writer);
    const bool is_new = known == live_.end();
    SharedVersion version = is_new ? std::make_shared<LiveVersion>() : known->second;
    if (last && !is_new) live_.erase(known);
    if (!last && is_new) live_.emplace(writer, version);
    return {std::move(version), last};
  }

  void write(OperationId id, const Operation& operation) {
    auto [live, last] = use(id);
    ReplayedKey& key = keys_[operation.key];
    live->version = {operation.written, id, called(operation), endless, nobody};
    live->key = &key;
    live->failed = operation.outcome == Outcome::failed;
    live->watched = !last;
    const Moment answer = answered(operation);
    auto basis = reads_of_updates_.extract({operation.session, operation.key});
    if (answer == endless) return;
    if (operation.part && basis) {
      // Two updates of one version may violate an isolation level.
      OperationId& rival = basis.mapped() ? basis.mapped()->updated : key.updated_nil;
      if (rival != nobody) overwritten_.offer({rival, id});
      rival = id;
    }
    answers_.push({answer, id, operation.key, std::move(live), {}});
  }

  void read(OperationId id, const Operation& operation) {
    ++found_.reads;
    const auto known = keys_.find(operation.key);
    ReplayedKey* const key = known == keys_.end() ? nullptr : &known->second;
    Version basis;  // the newest of what it returned
    PendingAnswer answer{answered(operation), id, operation.key, nullptr, {}};
    finished_.clear();
    for_each_returned(history_, operation, [&](Value value) {
      const OperationId writer = writer_of(history_, value);
      if (writer == nobody) {
        if (value == nil) return note_basis(operation, nullptr);
        basis.established = endless;
        return impossible_.offer({id});
      }
      auto [live, last] = use(writer);
      if (live->key != key) basis.established = endless;
      if (basis.established < live->version.established) basis = live->version;
      note_basis(operation, live);
      if (last) finished_.push_back(live);
      if (operation.more_count > 0) {
        answer.siblings.push_back(std::move(live));
      } else if (live->version.established == endless || live->key != key) {
        answer.version = std::move(live);
      }
    });
    if (key != nullptr && basis.established != endless) judge(id, operation, *key, basis);
    for (const SharedVersion& live : finished_) {
      live->watched = false;
      const Moment established = live->version.established;
      if (established != endless) live->key->versions.release(established);
    }
    finished_.clear();
    if (answer.version || !answer.siblings.empty()) answers_.push(std::move(answer));
  }

  void judge(OperationId id, const Operation& read, const ReplayedKey& key, const Version& basis) {
    if (!definitely_older(basis, key.latest)) return;
    const VersionCounter::Newer newer = key.versions.newer_than(basis.established);
    if (newer.count == 0) {
      stale_.offer({id, basis.evidence, key.latest.write, key.latest.evidence});
      return on_stale_({.read = id, .inverted = true});
    }
    const ReadStaleness stale{id, newer.count, read.invoked - newer.since};
    found_.staleness.versions = std::max(found_.staleness.versions.value_or(0), stale.versions);
    found_.staleness.within = std::max(found_.staleness.within.value_or(Duration{0}), stale.behind);
    stale_.offer({id, basis.evidence, newer.write});
    on_stale_(stale);
  }

  void note_basis(const Operation& read, const SharedVersion& version) {
    if (read.part) reads_of_updates_[{read.session, read.key}] = version;
  }

  void answer_until(Moment now) {
    while (!answers_.empty() && answers_.top().at < now) {
      const PendingAnswer& answer = answers_.top();
      if (answer.version) establish(*answer.version, answer);
      for (const SharedVersion& sibling : answer.siblings) establish(*sibling, answer);
      if (!answer.siblings.empty()) impossible_.offer({answer.operation});
      answers_.pop();
    }
  }

  void establish(LiveVersion& live, const PendingAnswer& answer) {
    const auto key = keys_.find(answer.key);
    const bool was_written = key != keys_.end() && live.key == &key->second;
    if (!was_written || live.failed) impossible_.offer({answer.operation});
    if (!was_written) return;
    if (answer.operation == live.version.write)
      live.key->versions.acknowledge(live.version, answer.at.at);
    if (live.version.established != endless) return;
    live.version.established = answer.at;
    live.version.evidence = answer.operation;
    if (live.watched) live.key->versions.watch(answer.at);
    if (live.key->latest.called < live.version.called) live.key->latest = live.version;
  }

  const RunHistory& history_;
  const std::vector<bool> member_;
  const std::function<void(const ReadStaleness&)>& on_stale_;
  Anomalies found_;
  SuspectList stale_;
  SuspectList impossible_;
  SuspectList overwritten_;

  std::vector<bool> is_last_use_;  ///< a stack
  std::unordered_map<Key, ReplayedKey> keys_;
  FlatMap<OperationId, SharedVersion> live_;
  std::vector<SharedVersion> finished_;
  /// By session and key: what the read of an update returned, until its write begins.
  std::map<std::pair<std::uint32_t, Key>, SharedVersion> reads_of_updates_;
  std::priority_queue<PendingAnswer> answers_;
};

}  // namespace

Anomalies find_anomalies(const RunHistory& history, std::span<const std::uint16_t> workloads,
                         std::size_t max_suspects,
                         const std::function<void(const ReadStaleness&)>& on_stale) {
  return AnomalyFinder(history, workloads, max_suspects, on_stale).find();
}

void append_to(History& copy, const RunHistory& history, const Operation& operation) {
  copy.operations.emplace_back(operation).more_begin = static_cast<std::uint32_t>(copy.more.size());
  const auto siblings = history.siblings(operation);
  copy.more.insert(copy.more.end(), siblings.begin(), siblings.end());
}

}  // namespace faultline
