// The time that a full copy of a replica takes, and the load that it puts on both nodes.
//
//   source's disk -> source's core -> network -> receiver's core -> receiver's disk
//
// The bytes flow through these stages in chunks, so the slowest stage sets the speed, and requests
// get their turn in between. Chunks have only a size, so any one can stand for a lost one. The
// protocol's own snapshot message follows them with the content.
#pragma once

#include <algorithm>
#include <array>
#include <memory>
#include <string_view>

#include "models/replication/replica_costs.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/model/node.hpp"

namespace faultline::replication {

struct ChunkStored {
  static constexpr std::string_view name = "chunk stored";
  Bytes stored = 0;  ///< The receiver has stored this much of the copy.
  Time began{};      ///< at the receiver, which starts again after a restart
};

struct CopyChunk {
  static constexpr std::string_view name = "copy chunk";
  using Reply = ChunkStored;
  static constexpr bool bulk = true;
  Bytes bytes() const { return 32 + size; }
  Time copy{};  ///< when its source began it
  Bytes total = 0;
  Bytes size = 0;  ///< 0: only asks for the progress
};

/// The interface of nodes that pass chunks to their FullCopy.
struct CopyReceiver {
  static constexpr std::string_view interface_name = "receiver of full copies";
  virtual ~CopyReceiver() = default;
  virtual Task<ChunkStored> on(EndpointId from, CopyChunk chunk) = 0;
};

class FullCopy {
 public:
  FullCopy(Context& context, const ReplicaCosts& costs, const InitialState& initial,
           Durability durability)
      : context_(context),
        costs_(costs),
        initial_(initial),
        is_used_(costs.copy_rate || costs.copy_delay || costs.copy_limit || initial.rows > 0),
        on_disk_(durability != Durability::memory) {}

  /// Otherwise the snapshot message carries all the bytes.
  bool is_used() const { return is_used_; }
  /// Whether the leader keeps all of the log that a connected follower lacks. Without that, the
  /// writes during one long copy would make the next necessary.
  bool holds_log() const { return is_used_ || costs_.retained_log; }
  /// Whether the group had rows before the run, which are in no log. A router may have divided them
  /// (first_rows.hpp).
  bool had_rows() const { return context_.service().first_rows.any() || initial_.rows > 0; }
  /// What those rows weigh, apart from the ones that `table` has overwritten.
  template <class Table>
  Bytes unwritten_beside(const Table& table) const {
    const OwnFirstRows& divided = context_.service().first_rows;
    if (divided.any()) return divided.unwritten_beside(table);
    return (initial_.rows - std::min<std::uint64_t>(initial_.rows, table.size())) *
           initial_.row_size;
  }
  /// False if the receiver restarts, is silent for a minute, or gets a copy from a later leader.
  Task<bool> send(EndpointId to, Bytes size);
  /// Sends the snapshot message, as call_while_alive() does. After chunks it is small, and is
  /// repeated, so that one lost packet does not undo the whole copy.
  template <class Receiver, class Message>
  Task<std::optional<typename Message::Reply>> finish(EndpointId to, Message snapshot,
                                                      Duration timeout, Duration silence) {
    Endpoint& own = context_.endpoint();
    std::optional<typename Message::Reply> reply;
    for (int repeats = is_used_ ? 3 : 0; repeats > 0 && !reply; --repeats)
      reply = co_await call<Receiver>(own, to, snapshot, std::chrono::seconds(1));
    if (!reply) reply = co_await call_while_alive<Receiver>(own, to, snapshot, timeout, silence);
    co_return reply;
  }
  Task<ChunkStored> receive(CopyChunk chunk, bool is_empty);
  /// The latest copy to this node is incomplete.
  bool is_receiving() const { return received_.stored < receiving_.total; }
  JoinProgress progress(bool has_backlog) const {
    return {std::min(received_.stored, receiving_.total), receiving_.total, has_backlog};
  }

 private:
  struct Transfer;
  enum class Stage : std::uint8_t { disk, core };
  /// Chunks pass a stage one at a time.
  struct Turns {
    std::uint64_t taken = 0;
    std::uint64_t done = 0;
    WaitingLine<std::uint64_t> line;
  };

  Task<> send_chunk(std::shared_ptr<Transfer> transfer, Bytes size);
  Task<> pass(Stage stage, Bytes size);

  Context& context_;
  const ReplicaCosts& costs_;
  const InitialState& initial_;
  const bool is_used_;
  const bool on_disk_;
  std::array<Turns, 2> turns_;        ///< by stage
  CopyChunk receiving_{Time::min()};  ///< the first of the latest copy
  ChunkStored received_;
};

}  // namespace faultline::replication
