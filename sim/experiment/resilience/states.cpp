#include "sim/experiment/resilience/states.hpp"

#include <algorithm>
#include <map>

#include "sim/core/cold_sort.hpp"
#include "sim/core/lists.hpp"

namespace faultline::resilience {
namespace {

constexpr std::size_t max_states = 30'000;
/// Losses closer than this factor are the same but for chance.
constexpr double same_loss = 1.05;
constexpr std::array ranged_members{&Ranged::low, &Ranged::value, &Ranged::high};

Ranged odds_of(const FailureRate& rate) {
  const double factor = rate.assumed ? rate_uncertainty : 1;
  return {rate.odds() / factor, rate.odds(), rate.odds() * factor};
}

}  // namespace

StateSpace::StateSpace(const Design& design) {
  const std::vector<FailureMode>& modes = design.modes();
  Ranged all_up{1, 1, 1};
  for (std::size_t i = 0; i < modes.size(); ++i) {
    std::map<std::vector<std::size_t>, std::size_t> cell_of;
    const Ranged odds = odds_of(modes[i].rate);
    for (const Component& component : modes[i].components) {
      const auto [cell, is_new] =
          cell_of.try_emplace(design.relations_of(component), cells_.size());
      if (is_new) cells_.push_back({i, {}, odds});
      cells_[cell->second].components.push_back(&component);
      for (const auto member : ranged_members) all_up.*member /= 1 + odds.*member;
    }
  }
  for (double min_probability = 1e-13;; min_probability *= 3) {
    states_.clear();
    if (enumerate(0, {{}, {}, all_up}, min_probability * all_up.value)) break;
  }
  for (const auto member : ranged_members) rest_.*member = 1 - all_up.*member;
  for (State& state : states_) {
    state.footprint = design.footprint(state.failures);
    for (const auto member : ranged_members) rest_.*member -= state.probability.*member;
  }
}

/// Lists the states that add failures in `first_cell` and later ones. False if they are too many.
bool StateSpace::enumerate(std::size_t first_cell, const State& state, double min_probability) {
  for (std::size_t i = first_cell; i < cells_.size(); ++i) {
    const Cell& cell = cells_[i];
    const std::size_t size = cell.components.size();
    const auto factor = [&](std::size_t down) {  // This is a factor of the binomial coefficient.
      return static_cast<double>(size - down) / static_cast<double>(down + 1);
    };
    const bool is_single = state.failures.empty();
    if (!is_single && state.probability.value * cell.odds.value * factor(0) < min_probability) {
      continue;
    }
    State next = state;
    next.modes.push_back(cell.mode);
    for (std::size_t down = 0; down < size; ++down) {
      for (const auto member : ranged_members) {
        next.probability.*member *= cell.odds.*member * factor(down);
      }
      if (next.probability.value < min_probability && !(is_single && down == 0)) break;
      next.failures.push_back(cell.components[down]);
      states_.push_back(next);
      if (states_.size() > max_states + cells_.size()) return false;
      if (!enumerate(i + 1, next, min_probability)) return false;
    }
  }
  return true;
}

SteadyLoss StateSpace::evaluate(const std::vector<KnownState>& known) const {
  SteadyLoss loss{{}, std::vector<double>(known.size()), std::max(0.0, rest_.value), {}};
  loss.total.high = std::max(0.0, rest_.high);
  const std::size_t singles = cells_.empty() ? 0 : cells_.back().mode + 1;
  std::map<Footprint, std::pair<double, const State*>> open;
  for (const State& state : states_) {
    // The worst of the state's own failures is blamed, unless a part of the state is clearly worse.
    std::size_t blamed = *std::ranges::max_element(
        state.modes, {}, [&](std::size_t mode) { return known[mode].loss.value; });
    const std::size_t worst_single = blamed;
    Ranged ceiling{1, 1, 1};
    bool simulated = state.failures.size() == 1;
    for (std::size_t i = 0; i < known.size() && state.failures.size() > 1; ++i) {
      const KnownState& other = known[i];
      if (i >= singles && covers(state.footprint, other.footprint)) {
        simulated |= other.footprint == state.footprint;
        if (other.loss.value > same_loss * known[blamed].loss.value) blamed = i;
      }
      if (other.loss.value < ceiling.value && covers(other.footprint, state.footprint)) {
        ceiling = other.loss;
      }
    }
    simulated |= known[worst_single].footprint == state.footprint;
    const Ranged& floor = known[blamed].loss;
    if (simulated || ceiling.value < floor.value) ceiling = floor;
    loss.total.low += state.probability.low * floor.low;
    loss.total.value += state.probability.value * floor.value;
    loss.total.high += state.probability.high * std::max(floor.high, ceiling.high);
    loss.parts[blamed] += state.probability.value * floor.value;
    const double gap = state.probability.value * (ceiling.value - floor.value);
    loss.unresolved += gap;
    if (gap <= 0) continue;
    auto& [sum, simplest] = open.try_emplace(state.footprint, 0.0, &state).first->second;
    sum += gap;
    if (state.failures.size() < simplest->failures.size()) simplest = &state;
  }
  auto ranked = collect(open, &decltype(open)::value_type::second);
  cold_sort(ranked, [](const auto& a, const auto& b) { return a.first > b.first; });
  for (const auto& each : ranked) loss.open.push_back(each.second->failures);
  return loss;
}

}  // namespace faultline::resilience
