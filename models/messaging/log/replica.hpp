// A replica while its broker runs. As the leader it appends batches, tracks its followers, moves
// the high watermark and decides which replicas are in sync.
#pragma once

#include <optional>

#include "models/messaging/log/cluster.hpp"
#include "models/messaging/records/signal.hpp"

namespace faultline::commit_log {

struct FetchSession;

/// A partition in a reader's fetch session.
struct Watch {
  FetchSession* session = nullptr;
  PartitionId partition = 0;
  FetchPosition position;
  bool listed = false;  ///< in the session's `ready`
};

struct FetchSession {
  explicit FetchSession(Endpoint& endpoint) : wake(endpoint) {}
  /// The next response looks at the partition. `at_once`: the long poll ends for it.
  void list(Watch& watch, bool at_once) {
    if (!std::exchange(watch.listed, true)) ready.push_back(&watch);
    if (at_once && !std::exchange(urgent, true)) wake.notify();
  }

  BrokerId follower = no_broker;
  Incarnation incarnation{};
  bool read_committed = false;
  std::uint64_t sequence = 0;
  Time used{};
  std::uint32_t requests = 0;  ///< being handled
  std::map<PartitionId, Watch> watches;
  std::vector<Watch*> ready;
  bool urgent = false;
  messaging::Signal wake;
};

class Replica {
 public:
  struct Appended {
    Status status = Status::ok;
    Offset end = 0;
    Epoch leader_epoch = 0;
    Bytes written = 0;
  };

  Replica(BrokerContext& broker, PartitionId partition, PartitionLog& log);

  PartitionLog& log() const { return log_; }
  const PartitionState& state() const { return state_; }
  bool leads() const { return state_.leader == broker_.id(); }
  bool has_enough_replicas() const {
    return size_of(state_.in_sync) >= broker_.layout.min_in_sync();
  }
  /// How far consumers may read.
  Offset visible_end(bool read_committed) const;
  /// Notified when the high watermark, the in-sync replicas or the leader change.
  messaging::Signal& changed() { return changed_; }

  /// Adopts the controller's state. Returns whether the leader epoch has changed.
  bool update(const PartitionState& state);
  Appended append(const Produce::Item& item, bool waits_for_replicas);
  /// The leader's own log is as durable as it has to be, up to `end`.
  void persisted(Offset end);

  void add_watch(Watch& watch) { watches_.push_back(&watch); }
  void remove_watch(Watch& watch) { std::erase(watches_, &watch); }
  /// The reader says where it is.
  void moved(Watch& watch);
  /// Adds what the reader is to get, up to about `max_bytes`.
  void read(const Watch& watch, Bytes max_bytes, FetchedData& out) const;

  /// Proposes to drop followers that lag, if `shrink`, and to add those that have caught up.
  void review_in_sync(bool shrink);
  /// The in-sync replicas that the controller is to be asked for.
  std::optional<ReplicaSet> proposal() const { return proposal_; }

 private:
  struct Follower {
    std::optional<Offset> end;
    Incarnation incarnation{};
    Time caught_up{};
    Time fetched{};
    Offset leader_end_when_fetched = 0;
  };

  Status check(const Watch& watch) const;
  Offset limit(const Watch& watch) const;
  bool lags(const Follower& follower) const;
  /// Whether the high watermark waits for more in-sync replicas.
  bool is_stalled() const {
    return broker_.parameters.eligible_leader_replicas && !has_enough_replicas();
  }
  void advance_high_watermark();

  BrokerContext& broker_;
  PartitionId partition_;
  PartitionLog& log_;
  ReplicaSet self_;
  PartitionState state_{.leader_epoch = no_epoch};
  std::optional<ReplicaSet> proposal_;
  std::vector<Follower> followers_;  ///< by position among the replicas
  Offset epoch_start_ = 0;
  Offset persisted_ = 0;
  bool stall_reported_ = false;
  std::vector<Watch*> watches_;
  messaging::Signal changed_;
};

}  // namespace faultline::commit_log
