// Checks that what goes into a queue comes out, in any order, as Jepsen's total-queue checker does:
// it compares the multisets of attempted, acknowledged and dequeued values. Linear time.
#pragma once

#include <string_view>

#include "models/messaging/histories/judgement.hpp"

namespace faultline::histories {

/// `text` has events of :enqueue, :dequeue and :drain, which returns a collection of values. The
/// verdict is unknown if values are missing after a drain that timed out. Throws
/// HistoryFormatError.
Judgement check_total_queue(std::string_view text);

}  // namespace faultline::histories
