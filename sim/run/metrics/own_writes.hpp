// Whether the sessions of a workload with "read_after_write" saw their own writes.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/check/history/run_history.hpp"

namespace faultline {

/// Visits each answered read that directly follows an acknowledged write of its session and key. It
/// has missed the write if all that it returned is certainly older.
void for_each_read_back(const RunHistory& history, std::uint16_t workload,
                        const std::function<void(OperationId read, bool missed)>& visit);

}  // namespace faultline
