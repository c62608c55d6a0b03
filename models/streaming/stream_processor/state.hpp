// The state of a stream job: windows that have not fired, and checkpoints of them.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "models/streaming/job/sink.hpp"

namespace faultline::stream_processor {

/// The records of one partition in one window. Snapshots share what they have in common.
class Window {
 public:
  using Records = std::vector<messaging::RecordId>;

  void add(messaging::RecordId record) { recent_.push_back(record); }
  Window snapshot() {
    if (!recent_.empty()) shared_.push_back(std::make_shared<Records>(std::exchange(recent_, {})));
    return *this;
  }
  Records records() const {
    Records all = recent_;
    for (const auto& some : shared_) all.insert(all.end(), some->begin(), some->end());
    return all;
  }

 private:
  std::vector<std::shared_ptr<const Records>> shared_;
  Records recent_;
};

/// State is kept by partition, so a restart can give each partition to another node.
struct PartitionState {
  std::uint64_t offset = 0;          ///< The next record to read has this offset.
  std::map<Time, Window> windows{};  ///< by their end
};

/// The state of one pipeline, of one node, or of the whole job. The last is a checkpoint.
struct Snapshot {
  std::map<std::uint32_t, PartitionState> partitions;
  streaming::Transactions transactions;

  void add(const Snapshot& other) {
    partitions.insert(other.partitions.begin(), other.partitions.end());
    transactions.insert(transactions.end(), other.transactions.begin(), other.transactions.end());
  }
};

}  // namespace faultline::stream_processor
