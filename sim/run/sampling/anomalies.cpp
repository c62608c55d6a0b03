#include "sim/run/sampling/anomalies.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <queue>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "sim/core/flat_map.hpp"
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

/// The read-modify-writes that read one version and were acknowledged. They are judged when nothing
/// refers to them any more: then none can join them, and none can turn out to be a sibling.
struct RivalUpdates {
  struct Update {
    OperationId write;
    Moment answered;
    bool sibling = false;  ///< of another one of them
  };
  std::vector<Update> updates;  ///< ascending by write
};
using SharedRivals = std::shared_ptr<RivalUpdates>;

struct ReplayedKey {
  VersionCounter versions;
  SharedRivals readers_of_nil;
  /// How many of the values that replicas hold at the end are not yet established.
  std::uint32_t unestablished = 0;
  bool has_replica = false;
};

/// A version, from its first read or its write to its last read.
struct LiveVersion {
  Version version{nil, nobody, endless, endless, nobody};
  ReplayedKey* key = nullptr;  ///< null until its write begins
  bool failed = false;
  bool watched = true;  ///< a read of it has still to begin
  SharedRivals readers;
  std::vector<SharedRivals> rivals;  ///< those to which its own write belongs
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

  Anomalies find(const ReplicaStates& states) {
    found_.lost_updates.resize(history_.operations.size());
    look_ahead();
    note_held(states);
    OperationId id = 0;
    for (const Operation& operation : history_.operations) {
      if (member_[operation.workload]) call(id, operation);
      ++id;
    }
    answer_until(endless);
    while (!reads_of_updates_.empty()) reads_of_updates_.erase(reads_of_updates_.begin());
    live_.clear();
    for (const Key key : read_as_nil_) keys_[key].readers_of_nil.reset();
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

  void note_held(const ReplicaStates& states) {
    held_.resize(history_.operations.size());
    for (const KeyState& state : states) {
      ReplayedKey& key = keys_[state.key];
      key.has_replica = !state.held.empty();
      for (const Value value : state.held) {
        const OperationId writer = writer_of(history_, value);
        if (value == nil || (writer != nobody && held_[writer])) continue;
        ++key.unestablished;
        if (writer != nobody) held_[writer] = true;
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
    if (operation.part) {
      auto basis = reads_of_updates_.extract({operation.session, operation.key});
      if (basis && answer != endless) live->rivals = std::move(basis.mapped());
      for (const SharedRivals& rivals : live->rivals) rivals->updates.push_back({id, answer});
    }
    if (answer == endless) return;
    if (key.has_replica && key.unestablished == 0) found_.lost_updates[id] = true;  // rolled back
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
        if (value == nil) return join_readers_of_nil(operation);
        basis.established = endless;
        return impossible_.offer({id});
      }
      auto [live, last] = use(writer);
      if (live->key != key) basis.established = endless;
      if (basis.established < live->version.established) basis = live->version;
      if (operation.part) join(live->readers, operation);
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
    const VersionCounter::Newer newer = key.versions.newer_than(basis.established);
    if (newer.count == 0) return;
    const ReadStaleness stale{id, newer.count, read.invoked - newer.since};
    found_.staleness.versions = std::max(found_.staleness.versions.value_or(0), stale.versions);
    found_.staleness.within = std::max(found_.staleness.within.value_or(Duration{0}), stale.behind);
    stale_.offer({id, basis.evidence, newer.write, newer.evidence});
    on_stale_(stale);
  }

  void join_readers_of_nil(const Operation& read) {
    if (!read.part) return;
    SharedRivals& readers = keys_[read.key].readers_of_nil;
    if (!readers) read_as_nil_.push_back(read.key);
    join(readers, read);
  }

  void join(SharedRivals& readers, const Operation& read) {
    if (!readers) {
      readers = SharedRivals(new RivalUpdates, [this](RivalUpdates* rivals) {
        const std::unique_ptr<RivalUpdates> owned(rivals);
        judge(*owned);
      });
    }
    reads_of_updates_[{read.session, read.key}].push_back(readers);
  }

  /// The update that was answered last survives.
  void judge(const RivalUpdates& rivals) {
    const auto survivor = std::ranges::max_element(rivals.updates, {}, [](const auto& update) {
      return std::pair(update.answered, update.write);
    });
    for (const RivalUpdates::Update& update : rivals.updates) {
      if (update.sibling || update.write == survivor->write) continue;
      found_.lost_updates[update.write] = true;
      overwritten_.offer({update.write, survivor->write});
    }
  }

  void answer_until(Moment now) {
    while (!answers_.empty() && answers_.top().at < now) {
      const PendingAnswer& answer = answers_.top();
      if (answer.version) establish(*answer.version, answer);
      for (const SharedVersion& sibling : answer.siblings) establish(*sibling, answer);
      if (!answer.siblings.empty()) note_siblings(answer);
      answers_.pop();
    }
  }

  void establish(LiveVersion& live, const PendingAnswer& answer) {
    const auto key = keys_.find(answer.key);
    const bool was_written = key != keys_.end() && live.key == &key->second;
    if (!was_written || live.failed) impossible_.offer({answer.operation});
    if (!was_written || live.version.established != endless) return;
    live.version.established = answer.at;
    live.version.evidence = answer.operation;
    live.key->versions.establish(live.version, live.watched);
    if (held_[live.version.write] && live.key->unestablished > 0) --live.key->unestablished;
  }

  /// Rivals that a read returned together have not overwritten each other.
  void note_siblings(const PendingAnswer& answer) {
    impossible_.offer({answer.operation});
    std::map<RivalUpdates*, std::vector<OperationId>> together;
    for (const SharedVersion& sibling : answer.siblings) {
      for (const SharedRivals& rivals : sibling->rivals) {
        together[rivals.get()].push_back(sibling->version.write);
      }
    }
    for (const auto& [rivals, writes] : together) {
      if (writes.size() < 2) continue;
      for (const OperationId write : writes) {
        std::ranges::lower_bound(rivals->updates, write, {}, &RivalUpdates::Update::write)
            ->sibling = true;
      }
    }
  }

  const RunHistory& history_;
  const std::vector<bool> member_;
  const std::function<void(const ReadStaleness&)>& on_stale_;
  // Rivals are judged into these when they are destroyed, so these come first.
  Anomalies found_;
  SuspectList stale_;
  SuspectList impossible_;
  SuspectList overwritten_;

  std::vector<bool> is_last_use_;  ///< a stack
  std::vector<bool> held_;         ///< by write: a replica holds it at the end
  std::unordered_map<Key, ReplayedKey> keys_;
  std::vector<Key> read_as_nil_;  ///< the keys with readers_of_nil, in a reproducible order
  FlatMap<OperationId, SharedVersion> live_;
  std::vector<SharedVersion> finished_;
  /// By session and key: what the read of an update returned, until its write begins.
  std::map<std::pair<std::uint32_t, Key>, std::vector<SharedRivals>> reads_of_updates_;
  std::priority_queue<PendingAnswer> answers_;
};

}  // namespace

Anomalies find_anomalies(const RunHistory& history, std::span<const std::uint16_t> workloads,
                         const ReplicaStates& states, std::size_t max_suspects,
                         const std::function<void(const ReadStaleness&)>& on_stale) {
  return AnomalyFinder(history, workloads, max_suspects, on_stale).find(states);
}

std::vector<bool> workload_mask(const RunHistory& history,
                                std::span<const std::uint16_t> workloads) {
  std::vector<bool> member(history.workloads.size());
  for (const std::uint16_t workload : workloads) member[workload] = true;
  return member;
}

void append_to(History& copy, const RunHistory& history, const Operation& operation) {
  copy.operations.emplace_back(operation).more_begin = static_cast<std::uint32_t>(copy.more.size());
  const auto siblings = history.siblings(operation);
  copy.more.insert(copy.more.end(), siblings.begin(), siblings.end());
}

}  // namespace faultline
