// The safety properties of Figure 3 of the Raft paper that compare servers. Each server checks only
// the entries that it has appended or committed since its last step.
#include <fmt/format.h>

#include "models/replication/raft/raft.hpp"

namespace faultline::raft {

std::optional<BrokenInvariant> Raft::check_invariants(std::span<const Node* const> group) const {
  if (checked_end_ == log().end() && checked_commit_ == committed()) return std::nullopt;
  const Position old_end = std::exchange(checked_end_, log().end());
  const Index old_commit = std::exchange(checked_commit_, committed());
  const bool only_grew = log().has(old_end.index) && log().term_at(old_end.index) == old_end.term;
  const auto name_of = [](const Raft* server) { return server->context_.endpoint().name(); };

  for (const Node* node : group) {
    const auto* peer = static_cast<const Raft*>(node);
    if (peer == nullptr || peer == this) continue;
    const Log& theirs = peer->log();
    const Index first = std::max(log().first(), theirs.first());
    const Index last = std::min(log().last(), theirs.last());

    for (Index i = std::max(first, (only_grew ? old_end.index : old_commit) + 1); i <= last; ++i) {
      if (log().term_at(i) != theirs.term_at(i)) continue;
      if (log().at(i).command.value == theirs.at(i).command.value &&
          log().term_at(i - 1) == theirs.term_at(i - 1))
        continue;
      return BrokenInvariant{
          "log matching",
          fmt::format("{} and {} both have entry {} of term {}, but their logs differ up to it.",
                      name_of(this), name_of(peer), i, log().term_at(i))};
    }

    const Index both_committed = std::min({last, committed(), peer->committed()});
    for (Index i = std::max(first, old_commit + 1); i <= both_committed; ++i) {
      if (log().term_at(i) == theirs.term_at(i)) continue;
      return BrokenInvariant{
          "state machine safety",
          fmt::format("{} committed entry {} of term {}, but {} committed one of term {} there.",
                      name_of(this), i, log().term_at(i), name_of(peer), theirs.term_at(i))};
    }

    // By log matching, the last committed entry stands for all before it.
    for (const auto& [head, other] : {std::pair(this, peer), std::pair(peer, this)}) {
      const Index i = other->committed();
      if (!head->leading() || head->current_term() < other->current_term() ||
          i < head->log().first() || !other->log().has(i))
        continue;
      if (head->log().has(i) && head->log().term_at(i) == other->log().term_at(i)) continue;
      return BrokenInvariant{
          "leader completeness",
          fmt::format("{} leads term {} without entry {} of term {}, which {} has committed.",
                      name_of(head), head->current_term(), i, other->log().term_at(i),
                      name_of(other))};
    }
  }
  return std::nullopt;
}

}  // namespace faultline::raft
