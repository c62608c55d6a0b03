// What the queries of a large run missed: the same as check/consistency/query_answers.hpp finds in
// a history in memory. Queries are checked in batches, each with the writes that can still matter.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include "sim/check/consistency/query_answers.hpp"
#include "sim/check/history/run_history.hpp"

namespace faultline {

/// See measure_queries(). A batch has at least `batch` operations, and no fewer than there are
/// rows.
void measure_queries_in_batches(const RunHistory& history, std::uint16_t workload,
                                std::uint32_t values, std::span<const std::uint16_t> writers,
                                std::size_t batch,
                                const std::function<void(const QueryAnswer&)>& on_answer);

}  // namespace faultline
