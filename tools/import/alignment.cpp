#include "tools/import/alignment.hpp"

#include <algorithm>
#include <cmath>
#include <list>
#include <map>

namespace faultline::traces {
namespace {

using Labels = std::vector<std::uint64_t>;

constexpr std::size_t max_aligned_steps = 300;
constexpr std::size_t max_kept_steps = 60;
constexpr double rare_step_share = 0.01;

struct Slot {
  std::uint64_t label = 0;
  std::vector<std::pair<std::size_t, const Block*>> blocks{};
  double time = 0;
  bool kept = false;
};

/// Matches the longest common subsequence, and inserts slots for the other labels up to a limit.
/// Returns the slot of each label, or null.
std::vector<Slot*> merge_into(std::list<Slot>& slots, const Labels& labels) {
  Labels known;
  for (const Slot& slot : slots) known.push_back(slot.label);
  const std::size_t count = std::min(labels.size(), max_aligned_steps);
  std::vector common(count + 1, std::vector<int>(known.size() + 1));  // It is indexed by suffixes.
  for (std::size_t i = count; i-- > 0;) {
    for (std::size_t j = known.size(); j-- > 0;) {
      common[i][j] = labels[i] == known[j] ? common[i + 1][j + 1] + 1
                                           : std::max(common[i + 1][j], common[i][j + 1]);
    }
  }
  std::vector<Slot*> placed(labels.size());
  auto slot = slots.begin();
  for (std::size_t i = 0, j = 0; i < count;) {
    if (j < known.size() && (labels[i] == known[j] || common[i][j + 1] >= common[i + 1][j])) {
      if (labels[i] == known[j]) placed[i++] = &*slot;
      ++slot;
      ++j;
    } else {
      if (slots.size() < max_aligned_steps) placed[i] = &*slots.insert(slot, {labels[i]});
      ++i;
    }
  }
  return placed;
}

void choose_kept(std::list<Slot>& slots, std::size_t sequences, const SystemMap& map) {
  std::multimap<std::size_t, Slot*, std::greater<>> commonest_first;
  double time = 0;
  for (Slot& slot : slots) {
    commonest_first.emplace(slot.blocks.size(), &slot);
    time += slot.time;
  }
  std::set<Index> reached;
  std::size_t rank = 0;
  for (const auto& entry : commonest_first) {
    Slot& slot = *entry.second;
    const double share = static_cast<double>(slot.blocks.size()) / static_cast<double>(sequences);
    slot.kept = ++rank <= max_kept_steps &&
                (share >= rare_step_share || slot.time > rare_step_share * time);
    for (const auto& [sequence, block] : slot.blocks) {
      for_each_call(*block, [&](const Block& call) {
        slot.kept |= reached.insert(map.targets[call.target].component).second;
      });
    }
  }
}

/// Takes a shape apart into the blocks that its sequences and parallel branches arrange.
struct Arrangement {
  std::map<std::uint64_t, Block*> leaves;  ///< by label
  Labels order;
  bool is_unambiguous = true;  ///< no label occurs twice

  explicit Arrangement(Block& shape) { add(shape); }

  void add(Block& block) {
    if (block.kind != Block::Kind::sequence && block.kind != Block::Kind::parallel) {
      order.push_back(block.label);
      is_unambiguous &= leaves.emplace(block.label, &block).second && !block.background;
      return;
    }
    order.insert(order.end(), {static_cast<std::uint64_t>(block.kind), block.items.size()});
    for (Block& item : block.items) add(item);
  }
};

constexpr double max_latency_change = 0.15;

double critical_path(const Block& block) {
  const bool is_parallel = block.kind == Block::Kind::parallel;
  if (!is_parallel && block.kind != Block::Kind::sequence) return block.simulated;
  double length = 0;
  for (const Block& item : block.items) {
    const double each = critical_path(item);
    length = is_parallel ? std::max(length, each) : length + each;
  }
  return length;
}

void rearrange(Block& shape, Block pattern) {
  const Arrangement own(shape);
  for (const auto& [label, leaf] : Arrangement(pattern).leaves)
    *leaf = std::move(*own.leaves.at(label));
  shape.items = std::move(pattern.items);
}

}  // namespace

std::size_t unify_order(std::vector<Block>& shapes) {
  // It groups the shapes by their calls, and then by the order of those.
  std::map<Labels, std::map<Labels, std::vector<Block*>>> by_calls;
  for (Block& shape : shapes) {
    const Arrangement arrangement(shape);
    if (!arrangement.is_unambiguous) continue;
    Labels calls;
    for (const auto& leaf : arrangement.leaves) calls.push_back(leaf.first);
    by_calls[calls][arrangement.order].push_back(&shape);
  }
  std::size_t changed = 0;
  for (const auto& [calls, by_order] : by_calls) {
    const auto commonest =
        std::ranges::max_element(by_order, {}, [](const auto& each) { return each.second.size(); });
    const std::vector<Block*>& patterns = commonest->second;
    for (const auto& [order, others] : by_order) {
      if (order == commonest->first) continue;
      for (Block* shape : others) {
        const double traced = critical_path(*shape);
        rearrange(*shape, *patterns[shape->trace % patterns.size()]);
        changed += std::abs(critical_path(*shape) - traced) >
                   max_latency_change * (traced + shape->own + shape->transit);
      }
    }
  }
  return changed;
}

Alignment align(const std::vector<const Block*>& sequences, const SystemMap& map) {
  std::map<Labels, std::vector<std::size_t>> variants;
  for (std::size_t i = 0; i < sequences.size(); ++i) {
    Labels labels;
    for (const Block& item : sequences[i]->items) labels.push_back(item.label);
    variants[labels].push_back(i);
  }
  std::multimap<std::size_t, const Labels*, std::greater<>> largest_first;
  for (const auto& [labels, members] : variants) {
    largest_first.emplace(members.size() * labels.size(), &labels);
  }
  Alignment alignment;
  std::list<Slot> slots;
  for (const auto& [size, labels] : largest_first) {
    const std::vector<Slot*> placed = merge_into(slots, *labels);
    for (const std::size_t member : variants[*labels]) {
      for (std::size_t i = 0; i < placed.size(); ++i) {
        const Block& block = sequences[member]->items[i];
        (placed[i] != nullptr ? placed[i]->blocks : alignment.folded).emplace_back(member, &block);
        if (placed[i] != nullptr) placed[i]->time += block.simulated;
      }
    }
  }
  choose_kept(slots, sequences.size(), map);
  for (const Slot& slot : slots) {
    if (!slot.kept) {
      alignment.folded.insert(alignment.folded.end(), slot.blocks.begin(), slot.blocks.end());
      continue;
    }
    Column& column = alignment.columns.emplace_back(sequences.size());
    for (const auto& [sequence, block] : slot.blocks) column[sequence] = block;
  }
  return alignment;
}

}  // namespace faultline::traces
