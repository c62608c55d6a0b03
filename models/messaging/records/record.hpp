// Records, as all brokers and their clients know them. A record's content is kept once, by the
// broker's monitor; logs, queues and messages hold its number and weigh its size.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "sim/check/history/operation.hpp"

namespace faultline::messaging {

/// Numbers the records of one broker from 0, in the order of their creation.
using RecordId = std::uint32_t;
/// A position among a broker's topics.
using TopicId = std::uint16_t;
using RecordVisitor = std::function<void(RecordId)>;
inline constexpr OperationId no_operation = ~OperationId{0};
/// Set in the number of an operation that is no client's, and so not in the history.
inline constexpr OperationId record_operations = OperationId{1} << 31U;

struct Record {
  /// A new record for another topic, with this one's key, size and origin.
  Record forwarded_to(TopicId other) const {
    Record next = *this;
    next.topic = other;
    next.outcome = Outcome::unknown;
    next.in_producer = false;
    return next;
  }

  Key key = 0;
  Time published{};  ///< when the application handed it to a producer
  Time origin{};     ///< when the first record of its pipeline was published
  std::uint32_t size = 0;
  OperationId operation = no_operation;  ///< This client request caused it.
  std::uint32_t producer = 0;
  TopicId topic = 0;
  /// What the application was told: `ok` is acknowledged, `failed` is refused or aborted.
  Outcome outcome = Outcome::unknown;
  bool keyed : 1 = true;
  bool in_producer : 1 = false;  ///< its producer has not finished with it
};

/// A record on its way to a consumer. Offsets ascend within a partition; a FIFO queue counts as one
/// partition for each group of messages.
struct Delivery {
  /// The partition of a broker that guarantees no order.
  static constexpr std::uint32_t unordered = ~std::uint32_t{0};

  RecordId record = 0;
  std::uint32_t partition = 0;  ///< numbered through all topics of the broker
  std::uint64_t offset = 0;
};

struct Semantics {
  bool loses = false;
  bool duplicates = false;

  std::string_view name() const {
    if (loses) return duplicates ? "no guarantee" : "at-most-once";
    return duplicates ? "at-least-once" : "exactly-once";
  }
};

}  // namespace faultline::messaging
