#include "sim/check/consistency/causal_clocks.hpp"

#include <algorithm>
#include <array>
#include <limits>

namespace faultline {
namespace {

constexpr Tick last_tick = std::numeric_limits<Tick>::max();
/// The length of a clock is a multiple of this, so that compilers vectorize the merge.
constexpr std::size_t clock_block = 8;
/// What takes about as long as a step of a search: numbers merged or copied, columns compared.
constexpr std::size_t ticks_per_step = 128;
constexpr std::size_t columns_per_step = 16;

}  // namespace

template <typename Visitor>
void CausalClocks::for_each_informant(StepId step, Visitor&& visit) const {
  // The step before lies in another chain if this is a write of unknown outcome. Its session may
  // have gone on since, so what counts is what it knew then.
  const StepId before = traces_[step].before;
  if (before != no_step && traces_[step].place == 1) visit(before);
  for (const StepId source : traces_.sources(step)) {
    if (source != no_step) visit(source);
  }
}

void CausalClocks::start() {
  chains_.assign(traces_.chains(), {});
  stamps_.resize(traces_.size());
  kept_.resize(traces_.size());
  awaited_.assign(traces_.size(), 0);
  lengths_.clear();
  vacant_.clear();
  pool_.clear();
  free_.clear();
  held_ = 0;
  for (StepId step = 0; step < traces_.size(); ++step) {
    if (traces_[step].write) ++chains_[traces_[step].chain].writes_left;
    for_each_informant(step, [&](StepId informant) { ++awaited_[informant]; });
  }
}

CausalClock CausalClocks::advance(StepId step, Effort& effort) {
  Chain& chain = chains_[traces_[step].chain];
  if (chain.clock == none) chain.clock = acquire();
  std::vector<Tick>& clock = pool_[chain.clock];
  learned_ = false;
  for_each_informant(step, [&](StepId informant) {
    if (!traces_[step].write && knows(clock, stamps_[informant])) return;
    learned_ = true;
    merge(clock, pool_[kept_[informant]], effort);
  });
  if (traces_[step].write) stamp_write(step, clock, effort);
  return clock;
}

void CausalClocks::finish(StepId step, Effort& effort) {
  for_each_informant(step, [&](StepId informant) {
    if (--awaited_[informant] == 0) free_.push_back(kept_[informant]);
  });
  const std::uint32_t clock = chains_[traces_[step].chain].clock;
  if (awaited_[step] > 0) {
    kept_[step] = acquire();
    merge(pool_[kept_[step]], pool_[clock], effort);
  }
  if (traces_[step].place == traces_.chain(traces_[step].chain).size()) free_.push_back(clock);
}

void CausalClocks::stamp_write(StepId write, std::vector<Tick>& clock, Effort& effort) {
  Chain& chain = chains_[traces_[write].chain];
  if (chain.column == none) chain.column = choose_column(clock, effort);
  const std::uint32_t column = chain.column;
  widen(clock, std::size_t{column} + 1);
  clock[column] = ++lengths_[column];
  stamps_[write] = {column, clock[column]};
  --chain.writes_left;
  if (lengths_[column] == last_tick) {
    chain.column = none;
  } else if (chain.writes_left == 0) {
    vacant_.push_back(column);
  }
}

std::uint32_t CausalClocks::choose_column(CausalClock clock, Effort& effort) {
  effort.spend(vacant_.size() / columns_per_step);
  for (std::uint32_t& vacant : vacant_) {
    const std::uint32_t column = vacant;
    if (!knows(clock, {column, lengths_[column]})) continue;
    vacant = vacant_.back();
    vacant_.pop_back();
    return column;
  }
  lengths_.push_back(0);
  return static_cast<std::uint32_t>(lengths_.size() - 1);
}

void CausalClocks::merge(std::vector<Tick>& clock, CausalClock other, Effort& effort) {
  effort.spend(other.size() / ticks_per_step);
  widen(clock, other.size());
  for (std::size_t begin = 0; begin < other.size(); begin += clock_block) {
    std::array<Tick, clock_block> block{};
    for (std::size_t i = 0; i < clock_block; ++i) {
      block[i] = std::max(clock[begin + i], other[begin + i]);
    }
    std::copy(block.begin(), block.end(), &clock[begin]);
  }
}

void CausalClocks::widen(std::vector<Tick>& clock, std::size_t columns) {
  if (columns <= clock.size()) return;
  const std::size_t size = (columns + clock_block - 1) / clock_block * clock_block;
  if (size > clock.capacity()) {
    held_ -= clock.capacity();
    clock.reserve(size + size / 8);
    held_ += clock.capacity();
  }
  clock.resize(size);
}

std::uint32_t CausalClocks::acquire() {
  if (free_.empty()) {
    pool_.emplace_back();
    return static_cast<std::uint32_t>(pool_.size() - 1);
  }
  const std::uint32_t clock = free_.back();
  free_.pop_back();
  pool_[clock].clear();
  return clock;
}

StepId WriteColumn::last_known(CausalClock clock) const {
  const Tick known = tick_of(clock, column_);
  if (writes_.back().tick <= known) return writes_.back().step;
  const auto after = std::ranges::upper_bound(writes_, known, {}, &Write::tick);
  return after == writes_.begin() ? no_step : std::prev(after)->step;
}

void add_write(std::vector<WriteColumn>& columns, StepId write, Stamp stamp, Effort& effort) {
  effort.spend(columns.size() / columns_per_step);
  auto column = std::ranges::find(columns, stamp.column, &WriteColumn::column);
  if (column == columns.end()) column = columns.emplace(column, stamp.column);
  column->add(write, stamp.tick);
}

}  // namespace faultline
