// Knossos's multi-register: registers that a transaction reads and writes at one instant. Unlike
// the isolation checker, it allows a value to be written twice.
#pragma once

#include <memory>
#include <span>

#include "sim/check/consistency/objects.hpp"

namespace faultline {

/// Precondition: the history was read with Contents::registers (events.hpp).
std::unique_ptr<SequentialObject> make_multi_register(const History& history,
                                                      std::span<const OperationId> calls);

}  // namespace faultline
