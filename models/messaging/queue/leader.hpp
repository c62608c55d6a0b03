// What a node does while it leads: it admits what publishers send, proposes it to the log, confirms
// it once it is committed, and hands messages to the consumers that have credit, round robin.
//
// All of this ends with the term. The next leader starts from the store, so it delivers again
// whatever was not settled in the log.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "models/messaging/queue/dispatcher.hpp"
#include "models/messaging/queue/monitor.hpp"
#include "sim/model/resource.hpp"

namespace faultline::queue {

class Leader final : private Socket::Listener {
 public:
  using Append = std::function<void(raft::RecordRef)>;

  Leader(Context& context, const Parameters& parameters, const Store& store, Append append);

  Socket::Address accept(Socket::Address client);
  void close_connections();

  // A committed entry is executed: each message that it adds, each publish, and then its end.
  void enqueued(QueueId queue, Offset offset, RecordId record, std::uint32_t failures = 0);
  void committed(const Command& publish);
  void dispatch();

  const Dispatcher& messages(QueueId queue) const { return queues_[queue].messages; }
  std::size_t blocked() const { return blocked_.size(); }

 private:
  struct Session {
    std::shared_ptr<Socket> socket;
    QueueId queue = 0;  ///< A consumer reads this queue.
    std::uint64_t credit = 0;
  };
  struct QueueState {
    Dispatcher messages;
    std::deque<SessionId> consumers;  ///< those with credit
    std::size_t uncommitted = 0;      ///< publishes on their way here
    Duration worked{0};               ///< CPU time so far
  };

  void received(Socket& socket, std::span<const Frame> frames) override;
  void closed(Socket& socket) override;
  void end_session(SessionId id, messaging::Redelivery why);

  // Publishing.
  void admit(const Command& publish);
  bool has_room(RecordId record) const;
  void propose_publish(const Command& publish);
  void answer(const Command& publish, Frame::Kind kind);
  void propose(const Command& command);
  Task<> append_proposals();
  PoolVector<Duration> work_by_queue(const Commands& entry);
  void report_work(std::span<const Duration> work);

  // Delivering.
  void mark_changed(QueueId id);
  void deliver(QueueId id);
  void report_use();
  void settle(SessionId from, QueueId queue, const Frame& frame);
  void fail(QueueId queue, Offset offset, messaging::Redelivery why);
  void remove(QueueId queue, Offset offset, Command::Kind why);
  void hide(QueueId queue, Offset offset, SessionId holder, Duration span);
  Task<> expire_timers();

  Context& context_;
  const Parameters& parameters_;
  QueueMonitor& monitor_;
  Append append_;
  SessionId last_session_ = 0;
  std::map<SessionId, Session> sessions_;
  std::vector<QueueState> queues_;
  std::vector<QueueId> changed_;  ///< since the last dispatch(); descending
  std::deque<Command> blocked_;
  std::deque<Command> publishes_;  ///< Clients proposed these.
  PoolVector<Command> proposals_;  ///< all others
  Time next_timer_ = never;
  Duration max_worked_{0};            ///< by one queue
  Resource queue_core_;               ///< It measures the busiest queue.
  std::optional<Resource> length_;    ///< It measures the longest queue, if there is a limit.
  std::optional<Resource> ordering_;  ///< if they are FIFO queues
  messaging::Signal proposed_;
  messaging::Signal timer_set_;
  TaskScope tasks_;
};

}  // namespace faultline::queue
