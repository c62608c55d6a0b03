// What services say to each other about a saga, and what they keep of it.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "sim/components/transactions/partition_map.hpp"
#include "sim/core/shared.hpp"
#include "sim/core/words.hpp"

namespace faultline::saga {

/// Each attempt to carry out a client's request has its own; it ends in the number of the node that
/// was asked.
using SagaId = std::uint64_t;
inline EndpointId node_asked(SagaId saga) { return NodeNumbers::node_of(saga); }

/// What came of a step, or of all steps up to now.
struct Findings {
  static constexpr std::string_view name = "step done";
  Findings() = default;
  explicit Findings(Error why) : error(why) {}
  bool accepted() const { return error == Error::none; }
  Bytes bytes() const { return 32 + size; }
  void add(const Findings& more);
  Response response() const;

  Words<Statements::most_keys> values;  ///< what the saga's keys held; nil for those of others
  Bytes size = 0;                       ///< of the values
  Error error = Error::none;            ///< why a step was refused
};

/// A saga as far as it has got.
struct State {
  Bytes bytes() const {
    return 48 + 8 * statements->reads().size() + size * statements->writes().size();
  }

  SagaId saga = 0;
  Shared<Statements> statements;
  Bytes size = 0;          ///< of each value to write
  std::uint32_t done = 0;  ///< services, in their order, that have done their step, or may have
  bool over = false;       ///< no step will follow: what was done stands, or is to be compensated
  Findings findings{};
};

/// Carry out your step.
struct Step {
  static constexpr std::string_view name = "step";
  using Reply = Findings;
  Bytes bytes() const { return state.bytes(); }
  State state;
};

struct Noted {
  static constexpr std::string_view name = "noted";
};

/// Choreography: the step before yours is done.
struct Event {
  static constexpr std::string_view name = "event";
  using Reply = Noted;
  Bytes bytes() const { return state.bytes() + state.findings.size; }
  State state;
};

/// The saga is over. If it failed, compensate your step.
struct End {
  static constexpr std::string_view name = "end";
  using Reply = Noted;
  Bytes bytes() const { return 32 + findings.size; }
  SagaId saga;
  Findings findings;
};

}  // namespace faultline::saga
