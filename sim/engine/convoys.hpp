// Packets of one flow that travel as transfers. Side by side they would overtake each other, and
// their connection would get a share of the bandwidth for each. So their latencies pass together,
// but the data of each waits until the one before it is through. Private to sim/engine.
#pragma once

#include <deque>
#include <unordered_map>

#include "sim/engine/network.hpp"

namespace faultline {

/// A packet that is to become a transfer.
struct PendingTransfer {
  Packet* packet;
  Time first_byte;  ///< when its latency is over
  double bandwidth_factor;
};

class Convoys {
 public:
  /// A flow is known by where it keeps its last arrival (Network::send_in_order), which
  /// has to live as long as any of its packets.
  using Flow = Time*;

  Convoys() = default;
  Convoys(const Convoys&) = delete;
  Convoys& operator=(const Convoys&) = delete;
  ~Convoys() {
    for (const auto& [flow, waiting] : waiting_) {
      for (const PendingTransfer& each : waiting) let_go(*each.packet);
    }
  }

  /// Whether one of its packets is a transfer now.
  bool under_way(Flow flow) const { return !waiting_.empty() && waiting_.contains(flow); }

  /// Whether it may set out at once; else it waits here.
  bool join(Flow flow, const PendingTransfer& transfer) {
    const auto [convoy, leads] = waiting_.try_emplace(flow);
    if (leads) {
      leaders_[transfer.packet] = flow;
    } else {
      convoy->second.push_back(transfer);
    }
    return leads;
  }

  /// Any transfer is through. Of those that have waited behind it, `go_on(flow, transfer)` gets
  /// one after the other, until it says that it has made one a transfer.
  template <class GoOn>
  void through(const Packet& packet, GoOn go_on) {
    const auto leader = leaders_.extract(&packet);
    if (!leader) return;
    const Flow flow = leader.mapped();
    for (std::deque<PendingTransfer>& waiting = waiting_.at(flow); !waiting.empty();) {
      const PendingTransfer next = waiting.front();
      waiting.pop_front();
      if (!go_on(flow, next)) continue;
      leaders_[next.packet] = flow;
      return;
    }
    waiting_.erase(flow);
  }

 private:
  std::unordered_map<const Packet*, Flow> leaders_;                ///< those that have set out
  std::unordered_map<Flow, std::deque<PendingTransfer>> waiting_;  ///< behind each of them
};

}  // namespace faultline
