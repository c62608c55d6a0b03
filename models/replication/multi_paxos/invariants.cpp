// Only one value is chosen in a slot, and every higher ballot proposes that value (property P2b of
// "simple"). A node checks the slots that it has learned, and a new leader those that it inherits.
#include <fmt/format.h>

#include "models/replication/multi_paxos/multi_paxos.hpp"

namespace faultline::multi_paxos {
namespace {

bool same_proposal(const Vote& one, const Vote& other) {
  return one.proposal.kind == other.proposal.kind &&
         one.proposal.command.value == other.proposal.command.value;
}

std::string proposal_text(const Vote* vote) {
  if (vote == nullptr) return "nothing";
  if (vote->proposal.kind == Proposal::Kind::write)
    return fmt::format("the write of {}", vote->proposal.command.value);
  return vote->proposal.kind == Proposal::Kind::read ? "a read" : "a no-op";
}

}  // namespace

std::optional<BrokenInvariant> MultiPaxos::check_invariants(
    std::span<const Node* const> group) const {
  const Slot first = std::exchange(checked_until_, ledger().chosen_until()) + 1;
  const bool is_new_leader = !std::exchange(checked_as_leader_, leading()) && leading();
  const auto name_of = [](const MultiPaxos* node) { return node->context_.endpoint().name(); };

  for (const Node* node : group) {
    const auto* peer = static_cast<const MultiPaxos*>(node);
    if (peer == nullptr || peer == this) continue;
    const Slot last = std::max(checked_until_, is_new_leader ? peer->ledger().chosen_until() : 0);
    for (Slot slot = std::max({first, ledger().first(), peer->ledger().first()}); slot <= last;
         ++slot) {
      const MultiPaxos* learner = slot <= checked_until_ ? this : peer;
      const MultiPaxos* other = learner == this ? peer : this;
      const Vote* chosen = learner->ledger().find(slot);
      const Vote* held = other->ledger().find(slot);
      if (chosen == nullptr || (held != nullptr && same_proposal(*chosen, *held))) continue;
      const bool disagrees = other->knows_chosen(slot);
      if (!disagrees && !(other->leading() && other->promised() > chosen->ballot)) continue;
      return BrokenInvariant{
          disagrees ? "agreement" : "leaders keep chosen values",
          fmt::format("{} learned that {} is chosen in slot {}, but {} {} {} there.",
                      name_of(learner), proposal_text(chosen), slot, name_of(other),
                      disagrees ? "learned" : "leads a higher ballot and proposes",
                      proposal_text(held))};
    }
  }
  return std::nullopt;
}

}  // namespace faultline::multi_paxos
