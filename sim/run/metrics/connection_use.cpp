#include "sim/run/metrics/connection_use.hpp"

#include <utility>

#include "sim/run/metrics/usage.hpp"

namespace faultline {
namespace {

using Counts = ConnectionCounts;
constexpr std::uint64_t Counts::*all_counts[] = {&Counts::opened, &Counts::closed,
                                                 &Counts::full_handshakes, &Counts::requests,
                                                 &Counts::retransmissions};

}  // namespace

void ConnectionUse::count(std::size_t owner, const Endpoint& client) {
  while (owners_.size() <= owner) {
    owners_.emplace_back().phases.resize(phases_ + 1);
  }
  owners_[owner].clients.push_back(&client);
}

void ConnectionUse::keep_phases(std::size_t phases) {
  phases_ = phases;
  for (Owner& owner : owners_) drop_phases(owner.phases, phases);
}

void ConnectionUse::close_phase(std::size_t phase) {
  for (Owner& owner : owners_) {
    Counts now;
    for (const Endpoint* client : owner.clients) {
      for (const auto count : all_counts) now.*count += client->connections().*count;
    }
    const Counts before = std::exchange(owner.at_edge, now);
    if (phase == phases_) continue;
    ConnectionTally& tally = owner.phases[phase];
    ConnectionTally& sum = owner.phases[phases_];
    for (const auto count : all_counts) {
      tally.*count = now.*count - before.*count;
      sum.*count += tally.*count;
    }
    tally.kept = before.opened - before.closed;
    if (phase == 0) sum.kept = tally.kept;
  }
}

}  // namespace faultline
