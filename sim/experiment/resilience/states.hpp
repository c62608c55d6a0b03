// The states of a design whose components fail and are repaired independently, with their
// probabilities. A state that was not simulated is bounded by those that were: more failures are
// never better than fewer.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/experiment/resilience/failure_modes.hpp"

namespace faultline::resilience {

/// A value with the ends of its range.
struct Ranged {
  double low = 0;
  double value = 0;
  double high = 0;
};

/// How far a default rate of failure may be off, either way.
inline constexpr double rate_uncertainty = 2;

/// A simulated state.
struct KnownState {
  Footprint footprint;
  Ranged loss;  ///< the share of requests that fail in its steady state
};

struct SteadyLoss {
  Ranged total;                ///< the share of all requests
  std::vector<double> parts;   ///< They divide `total.value` by the known state to blame.
  double unresolved = 0;       ///< how much more it could be in states that were not simulated
  std::vector<Failures> open;  ///< the states that add most to that, in descending order
};

class StateSpace {
 public:
  /// `design` must outlive this object.
  explicit StateSpace(const Design& design);

  /// `known` begins with one state for each mode of the design, in their order.
  SteadyLoss evaluate(const std::vector<KnownState>& known) const;

 private:
  /// The components of a mode that stand in the same relation to all others.
  struct Cell {
    std::size_t mode = 0;
    std::vector<const Component*> components{};
    Ranged odds{};
  };
  struct State {
    Failures failures;
    std::vector<std::size_t> modes;
    Ranged probability;
    Footprint footprint{};
  };

  bool enumerate(std::size_t first_cell, const State& state, double min_probability);

  std::vector<Cell> cells_;
  std::vector<State> states_;
  Ranged rest_;  ///< the probability of the states that are too rare to be listed
};

}  // namespace faultline::resilience
