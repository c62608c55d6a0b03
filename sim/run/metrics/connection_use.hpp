// What the connections of services and workloads have come to, by phase: those that they have
// opened, not those that others have to them.
#pragma once

#include <vector>

#include "sim/model/endpoint.hpp"

namespace faultline {

/// In one phase.
struct ConnectionTally : ConnectionCounts {
  std::uint64_t kept = 0;  ///< that were open when it began

  std::uint64_t used() const { return kept + opened; }
};

class ConnectionUse {
 public:
  explicit ConnectionUse(std::size_t phases) : phases_(phases) {}

  /// Whose connections count as those of `owner`, a number from 0.
  void count(std::size_t owner, const Endpoint& client);
  /// What was done since the last call belongs to `phase`; to none, if it is the number of phases.
  void close_phase(std::size_t phase);
  /// As Usage::keep_phases().
  void keep_phases(std::size_t phases);
  /// The number of phases stands for all of them together.
  const ConnectionTally& tally(std::size_t owner, std::size_t phase) const {
    return owners_[owner].phases[phase];
  }

 private:
  struct Owner {
    std::vector<const Endpoint*> clients;
    ConnectionCounts at_edge;
    std::vector<ConnectionTally> phases;
  };
  std::size_t phases_;
  std::vector<Owner> owners_;
};

}  // namespace faultline
