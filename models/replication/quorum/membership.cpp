#include "models/replication/quorum/membership.hpp"

#include <algorithm>
#include <set>

#include "sim/model/deployment.hpp"

namespace faultline::quorum {
namespace {

/// Returns the share of all ranges' replicas that the change moves.
double share_moved(const TokenRanges& table, const Resharding& change) {
  std::set<std::pair<std::uint32_t, std::uint32_t>> moved;
  const auto [first, end] = std::minmax(change.before, change.after);
  for (NodeNumber node = first; node < end; ++node) {
    for (const RangeTransfer& each : table.joins[node]) moved.emplace(each.range, each.place);
  }
  return static_cast<double>(moved.size()) /
         static_cast<double>(table.owners.size() * table.owners.front().size());
}

/// Replicas are in different zones, so the nodes of a zone with few of them hold more than others.
void note_fullest(const TokenRanges& table, Resharding& change) {
  constexpr double min_excess = 1.15;
  std::vector<double> held(table.joins.size());
  for (const auto& replicas : table.owners) {
    for (const NodeNumber node : replicas)
      held[node] += 1 / static_cast<double>(table.owners.size());
  }
  const auto fullest = std::ranges::max_element(held);
  const double even = static_cast<double>(table.owners.front().size()) / change.after;
  if (*fullest < min_excess * even) return;
  change.fullest = static_cast<std::uint32_t>(fullest - held.begin());
  change.fullest_share = *fullest;
}

}  // namespace

void RingMembership::count_streamed(double part, Time begun, Time now) {
  if (!is_changing()) return;
  Resharding& change = layout_.reshardings[done_];
  std::size_t transfers = 0;
  const auto [first, end] = std::minmax(change.before, change.after);
  for (NodeNumber node = first; node < end; ++node)
    transfers += placement_.ranges().joins[node].size();
  change.count_copied(part * change.moved / static_cast<double>(transfers), begun, now);
}

void RingMembership::note_delay(Duration each) {
  if (!is_changing()) return;
  Resharding& change = layout_.reshardings[done_];
  const auto [first, end] = std::minmax(change.before, change.after);
  change.ring_delay = each * (end - first);
}

void RingMembership::advance(Time now) {
  const TokenRanges& table = placement_.ranges();
  while (pending_.empty() && is_changing()) {
    placement_.set_size(next_size_);
    announced_ = now;
    Resharding& change = layout_.reshardings[done_];
    change.moved = share_moved(table, change);
    if (next_size_ == change.after) {
      note_fullest(table, change);
      change.ended = now;
      ++done_;
    } else if (next_size_ < change.after) {
      pending_ = table.joins[next_size_++];
    } else {
      pending_ = table.joins[--next_size_];
      for (RangeTransfer& each : pending_) std::swap(each.from, each.to);
    }
    layout_.deployment->set_nodes(std::max(next_size_, placement_.size()), {.drain = drain_});
  }
}

std::optional<RangeTransfer> RingMembership::begin_transfer(NodeNumber from) {
  const auto next = std::ranges::find(pending_, from, &RangeTransfer::from);
  if (next == pending_.end()) return std::nullopt;
  successors_.erase({next->to, next->range});
  successors_[{from, next->range}] = next->to;
  return *next;
}

bool RingMembership::complete(const RangeTransfer& transfer, Time now) {
  if (std::erase(pending_, transfer) == 0) return false;
  placement_.apply(transfer);
  advance(now);
  return true;
}

std::optional<NodeNumber> RingMembership::successor(NodeNumber node, std::uint32_t range) const {
  const auto found = successors_.find({node, range});
  return found == successors_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace faultline::quorum
