#include "models/stores/search_index/segments.hpp"

#include <algorithm>

namespace faultline::search_index {

void ShardCopy::add_merged(Segment rest) {
  constexpr Bytes floor_size = 2'000'000;
  searchable_ += rest;
  while (rest.size > floor_size && rest.documents >= 3) {
    const Bytes each = std::max<Bytes>(1, rest.size / rest.documents);
    const std::uint64_t documents =
        std::min(rest.documents / 3, std::max<Bytes>(1, max_segment_size / each));
    merged_.push_back({documents, documents * each});
    rest = {rest.documents - documents, rest.size - documents * each};
  }
  if (rest.documents > 0) merged_.push_back(rest);
}

void ShardCopy::refresh(const Segment& documents) {
  buffer_ = {buffer_.documents - documents.documents, buffer_.size - documents.size};
  searchable_ += documents;
  add(0, documents);
}

std::optional<Segment> ShardCopy::due_merge(std::size_t tier, std::size_t factor) const {
  if (tier >= tiers_.size() || tiers_[tier].size() < factor) return std::nullopt;
  Segment sum;
  for (std::size_t i = 0; i < factor; ++i) sum += tiers_[tier][i];
  return sum;
}

void ShardCopy::merge(std::size_t tier, std::size_t factor) {
  Segment sum;
  for (std::size_t i = 0; i < factor; ++i) {
    sum += tiers_[tier].front();
    tiers_[tier].pop_front();
  }
  add(tier + 1, sum);
}

std::size_t ShardCopy::segments() const {
  std::size_t count = merged_.size();
  for (const auto& tier : tiers_) count += tier.size();
  return count;
}

void ShardCopy::add(std::size_t tier, const Segment& segment) {
  if (segment.size > max_segment_size / 2) return merged_.push_back(segment);
  if (tier >= tiers_.size()) tiers_.resize(tier + 1);
  tiers_[tier].push_back(segment);
}

}  // namespace faultline::search_index
