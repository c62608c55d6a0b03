// The replicated state: the messages of each queue, and the commands of the Raft log that change
// it. Which consumer holds a message is not replicated. Plain data without a Context.
#pragma once

#include <optional>
#include <vector>

#include "models/messaging/queue/paged_map.hpp"
#include "models/messaging/queue/socket.hpp"
#include "models/replication/raft/log.hpp"

namespace faultline::queue {

using QueueId = std::uint32_t;
/// Numbers the connections of one leader, from 1.
using SessionId = std::uint64_t;

struct Command {
  enum class Kind : std::uint8_t {
    publish,      ///< to all queues that are bound to the record
    settle,       ///< it was acknowledged
    fail,         ///< a delivery failed
    dead_letter,  ///< it is given up
    drop,         ///< It is dropped from a full queue.
  };
  Kind kind = Kind::publish;
  RecordId record = 0;
  QueueId queue = 0;
  std::uint64_t number = 0;  ///< This is the offset, or for a publish the publisher's tag.
  SessionId publisher = 0;   ///< 0: the broker itself, with a dead letter
};

struct Commands final : raft::Record {
  Bytes bytes() const override { return payload + 24 * all.size(); }

  PoolVector<Command> all;
  Bytes payload = 0;
};

/// The replicated state, which is copied to take a snapshot.
class Store final : public raft::Record {
 public:
  struct Message {
    RecordId record = 0;
    std::uint32_t failures = 0;
  };

  explicit Store(std::size_t queues) : queues_(queues) {}

  const PagedMap<Message>& messages(QueueId queue) const { return queues_[queue].messages; }
  /// Only the index: the messages' bodies were written with the log.
  Bytes bytes() const override {
    std::size_t entries = seen_.size();
    for (const Contents& queue : queues_) entries += queue.messages.size();
    return 16 * entries;
  }

  Offset enqueue(QueueId queue, RecordId record) {
    Contents& contents = queues_[queue];
    contents.messages.put(contents.end, {record});
    return contents.end++;
  }
  void remove(QueueId queue, Offset offset) { queues_[queue].messages.erase(offset); }
  void count_failure(QueueId queue, Offset offset) {
    const Message* const message = messages(queue).find(offset);
    if (message == nullptr) return;
    queues_[queue].messages.put(offset, {message->record, message->failures + 1});
  }
  /// Whether the record was first published less than `window` before `now`. Else it is now.
  bool is_duplicate(RecordId record, Time now, Duration window) {
    while (!seen_.empty() && seen_.front().second + window <= now) seen_.erase(seen_.front().first);
    const Time* const first = seen_.find(record);
    if (first != nullptr && now < *first + window) return true;
    seen_.put(record, now);
    return false;
  }

 private:
  struct Contents {
    PagedMap<Message> messages;
    Offset end = 0;
  };

  std::vector<Contents> queues_;
  PagedMap<Time> seen_;  ///< by record
};

}  // namespace faultline::queue
