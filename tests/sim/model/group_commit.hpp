// Whether those who write at the same moment share a sync of the disk.
#pragma once

#include <algorithm>

#include "tests/sim/model/conversation.hpp"

namespace faultline::testing {

/// So many clients ask for a transaction at the same moment, each for a key of its own, which are
/// all on one node. How long the last takes; a sync takes 2 ms.
template <class M>
Duration together(const typename M::Parameters& parameters, std::size_t clients) {
  constexpr std::size_t nodes = 4;
  Conversation<M> talk(
      parameters, Stage{.nodes = nodes, .clients = clients, .fsync = Distribution::constant(2e-3)});
  talk.silent = true;
  std::vector<OperationId> asked;
  for (std::size_t client = 0; client < clients; ++client) {
    const Key key = 1 + nodes * client;
    asked.push_back(talk.transact(2, {key}, 1, 1 + client, client));
  }
  talk.run_for(std::chrono::seconds(3));
  Duration longest{0};
  for (const OperationId id : asked) {
    REQUIRE(talk.operation(id).outcome == Outcome::ok);
    longest = std::max(longest, talk.operation(id).latency());
  }
  return longest;
}

}  // namespace faultline::testing
