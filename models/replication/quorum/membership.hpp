// A ring that nodes join and leave, one node at a time (Cassandra: bootstrap and decommission).
//
// The replica that gives up a range streams it to its successor (streaming.cpp). From then on it
// acknowledges a write only once the successor has it too, so the two act as one replica, and
// quorums before and after the change overlap. All nodes learn of a new owner at once.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "models/replication/quorum/placement.hpp"
#include "sim/model/context.hpp"
#include "sim/model/key_layout.hpp"

namespace faultline::quorum {

class RingMembership {
 public:
  /// `drain`: for how long a node that has left goes on with what it had begun.
  RingMembership(Placement first, KeyLayout& layout, Duration drain)
      : placement_(std::move(first)), layout_(layout), drain_(drain) {}
  /// Returns the membership of a running service whose size a change sets, or else null.
  static RingMembership* of(const ServiceView& service) {
    return static_cast<RingMembership*>(service.external_state.get());
  }

  const Placement& placement() const { return placement_; }
  bool is_changing() const { return done_ < layout_.reshardings.size(); }
  /// When the latest node began to join or leave.
  Time announced() const { return announced_; }
  bool is_leaving(NodeNumber node) const { return node >= next_size_; }
  bool has_left(NodeNumber node) const { return is_leaving(node) && node >= placement_.size(); }
  /// Lets the next node join or leave, unless one is doing so.
  void advance(Time now);
  /// The next range that the node has to stream, if any. It has a successor for it from now on.
  std::optional<RangeTransfer> begin_transfer(NodeNumber from);
  /// This part of one range has been streamed.
  void count_streamed(double part, Time begun, Time now);
  /// Each node that joins or leaves waits so long first.
  void note_delay(Duration each);
  /// The successor owns the range. False if the transfer is not pending.
  bool complete(const RangeTransfer& transfer, Time now);
  std::optional<NodeNumber> successor(NodeNumber node, std::uint32_t range) const;

 private:
  Placement placement_;
  KeyLayout& layout_;
  Duration drain_;
  Time announced_{};
  std::size_t done_ = 0;  ///< reshardings
  std::uint32_t next_size_ = placement_.size();
  std::vector<RangeTransfer> pending_;
  std::map<std::pair<NodeNumber, std::uint32_t>, NodeNumber> successors_;  ///< by node and range
};

}  // namespace faultline::quorum
