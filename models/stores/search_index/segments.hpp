// One replica of a shard on disk: immutable segments, and the documents that await a refresh.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "sim/engine/topology.hpp"
#include "sim/model/durable.hpp"

namespace faultline::search_index {

/// Lucene makes no larger segment.
inline constexpr Bytes max_segment_size = 5'000'000'000;

/// Some documents, by their number and their size on disk.
struct Segment {
  std::uint64_t documents = 0;
  Bytes size = 0;

  Segment& operator+=(const Segment& other) {
    documents += other.documents;
    size += other.size;
    return *this;
  }
};

class ShardCopy {
 public:
  /// Adds documents that were merged long ago. Each segment takes a third of what is left, which
  /// gives the few dozen segments of falling size that a tiered merge policy leaves.
  void add_merged(Segment rest);
  void index(const Segment& documents) { buffer_ += documents; }
  const Segment& buffer() const { return buffer_; }
  /// Turns the oldest `documents` of the buffer into a segment of tier 0.
  void refresh(const Segment& documents);

  /// The segment that the first `factor` of `tier` would give; none if there are fewer.
  std::optional<Segment> due_merge(std::size_t tier, std::size_t factor) const;
  /// Precondition: due_merge().
  void merge(std::size_t tier, std::size_t factor);
  std::size_t tiers() const { return tiers_.size(); }

  template <class Visit>
  void for_each_segment(Visit visit) const {
    for (const Segment& segment : merged_) visit(segment);
    for (const auto& tier : tiers_) {
      for (const Segment& segment : tier) visit(segment);
    }
  }
  std::size_t segments() const;
  /// The total includes the buffer.
  Segment total() const { return Segment(searchable_) += buffer_; }
  const Segment& searchable() const { return searchable_; }

 private:
  void add(std::size_t tier, const Segment& segment);

  std::vector<Segment> merged_;  ///< take part in no more merges
  std::vector<std::deque<Segment>> tiers_;
  Segment searchable_;
  Segment buffer_;  ///< in the translog
};

struct Durable : DurableState {
  bool formatted = false;                     ///< false on a new disk
  std::map<std::uint32_t, ShardCopy> copies;  ///< by shard
};

}  // namespace faultline::search_index
