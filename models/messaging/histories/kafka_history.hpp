// Reads the histories of Jepsen's and Maelstrom's Kafka workload. The value of a :send, :poll or
// :txn is a vector of steps:
//
//   [:send key value]    completes as    [:send key [offset value]]
//   [:poll]              completes as    [:poll {key [[offset value] ...], ...}]
//
// A key is a partition. The value of an :assign or :subscribe is a vector of keys.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "models/messaging/histories/judgement.hpp"

namespace faultline::histories {

/// One value of one key.
struct KafkaMessage {
  std::uint32_t key = 0;
  std::string value;                      ///< for display
  std::optional<std::uint32_t> sender{};  ///< an operation
};

/// A message as one send or poll reported it.
struct KafkaRecord {
  std::uint32_t message = 0;
  std::optional<std::int64_t> offset{};
};

/// In the order of the steps. No key has an empty list.
using RecordsByKey = std::map<std::uint32_t, std::vector<KafkaRecord>>;

struct KafkaOperation {
  ClientCall call;
  RecordsByKey sent;
  RecordsByKey polled;
  bool assigns = false;  ///< an :assign or a :subscribe
  /// Sorted: the keys that it assigns, or else those in its :rebalance-log.
  std::vector<std::uint32_t> keys;
};

struct KafkaHistory {
  std::vector<KafkaOperation> operations;  ///< in the order of their invocations
  std::vector<KafkaMessage> messages;
  std::vector<std::string> keys;
  bool subscribes = false;
  ReadingNotes notes;

  /// "send of 7 at offset 3", with `verb` "send".
  WitnessRow row(std::uint32_t operation, std::string_view verb, const KafkaRecord& record) const;
};

/// Throws HistoryFormatError, also if a value is sent to one key twice.
KafkaHistory read_kafka_history(std::string_view text);

}  // namespace faultline::histories
