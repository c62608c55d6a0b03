// The leader's view of its followers: how much of the log each has, and which round of heartbeats
// each has answered.
#pragma once

#include <algorithm>
#include <cassert>
#include <vector>

#include "models/replication/raft/membership.hpp"
#include "sim/components/replication/waiting.hpp"

namespace faultline::raft {

/// What the leader knows of another server (Figure 2, "volatile state on leaders").
struct Peer {
  Index next_index = 1;             ///< the entry to send next
  Index match_index = 0;            ///< it has all up to here
  bool pipelining = false;          ///< Its log matches, so messages need not wait for answers.
  bool probing = false;             ///< Otherwise only one message may be in flight, and one is.
  Time probed_at = Time::min();     ///< That message was sent then.
  bool installing = false;          ///< A snapshot or a bundle is in flight, and no other entry.
  Time installed_at = Time::min();  ///< when it last said that it has a snapshot
  std::uint64_t round = 0;          ///< the latest round of heartbeats that it has answered
  Time contact = Time::min();       ///< when we sent the latest message that it has answered
  Time active = Time::min();        ///< for check_quorum, in LogWriter::running_time()
  bool deferred = false;            ///< a message to it waits for the end of a sync

  void acknowledge(Index match) {
    assert(match_index < next_index);
    match_index = std::max(match_index, match);
    next_index = std::max(next_index, match_index + 1);
  }
  /// Goes back to `conflict`, or to the first unacknowledged entry if that is 0.
  void back_up(Index conflict = 0) {
    assert(match_index < next_index);
    pipelining = false;
    next_index = conflict > 0 ? std::min(next_index, conflict) : match_index + 1;
    match_index = std::min(match_index, next_index - 1);
  }
};

class Followers {
 public:
  Followers(const Membership& membership, std::uint32_t self)
      : membership_(membership), self_(self) {}

  /// Figure 2, "reinitialized after election".
  void begin_term(std::size_t nodes, Index next_index) {
    assert(self_ < nodes && next_index > 0);
    peers_.assign(nodes, Peer{.next_index = next_index});
    round_ = read_round_ = 0;
  }
  /// By node number, the leader included.
  Peer& operator[](std::uint32_t number) { return peers_[number]; }
  const Peer& operator[](std::uint32_t number) const { return peers_[number]; }
  std::size_t size() const { return peers_.size(); }

  /// The highest value of `field` that a majority has reached, if the leader's is `own`.
  template <auto field, class T>
  T majority(T own) const {
    return membership_.counting().reached(
        [&](std::uint32_t server) { return server == self_ ? own : peers_[server].*field; });
  }

  // Rounds of heartbeats. A round that a majority answers confirms the leader.
  std::uint64_t round() const { return round_; }
  std::uint64_t read_round() const { return read_round_; }
  std::uint64_t confirmed_round() const { return majority<&Peer::round>(round_); }
  std::uint64_t begin_round() { return ++round_; }
  void begin_read_round() { read_round_ = begin_round(); }
  void note_reply(Peer& peer, std::uint64_t round, Time sent, Time active) const {
    assert(round <= round_);
    peer.round = std::max(peer.round, round);
    peer.contact = std::max(peer.contact, sent);
    peer.active = std::max(peer.active, active);
  }
  auto until_confirmed(Endpoint& endpoint, std::uint64_t round, Duration timeout) {
    return confirmations_.until(endpoint, round, timeout);
  }
  void wake_confirmed() {
    if (!confirmations_.empty()) confirmations_.reached(confirmed_round());
  }
  void fail_unconfirmed() { confirmations_.give_up(); }

 private:
  const Membership& membership_;
  const std::uint32_t self_;
  std::vector<Peer> peers_;
  std::uint64_t round_ = 0;
  std::uint64_t read_round_ = 0;  ///< the latest that was started for reads
  WaitingLine<std::uint64_t> confirmations_;
};

}  // namespace faultline::raft
