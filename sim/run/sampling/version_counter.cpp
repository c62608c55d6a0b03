#include "sim/run/sampling/version_counter.hpp"

#include <algorithm>

namespace faultline {

void VersionCounter::acknowledge(const Version& version, Time at) {
  const Newer first{0, at, version.write};
  if (all_.count == 0) all_ = first;
  ++all_.count;
  const std::size_t older = marks_before(version.called);
  for (; superseded_ < older; ++superseded_) marks_[superseded_].first = first;
  for (std::size_t node = older + 1; node <= marks_.size(); node += node & (~node + 1)) {
    ++marks_[node - 1].sum;
  }
}

void VersionCounter::watch(Moment established) {
  if (marks_.empty() || marks_.back().established != established) {
    return append({established, {}, 1, 0}, all_.count);
  }
  if (marks_.back().watchers++ == 0) --released_;
}

VersionCounter::Newer VersionCounter::newer_than(Moment established) const {
  if (established == beginning) return all_;
  const std::size_t place = marks_before(established);
  Newer newer = marks_[place].first;
  newer.count = all_.count - sum_of_first(place + 1);
  return newer;
}

void VersionCounter::release(Moment established) {
  if (--marks_[marks_before(established)].watchers > 0) return;
  if (++released_ > marks_.size() / 2) drop_released();
}

std::size_t VersionCounter::marks_before(Moment moment) const {
  const auto place = std::ranges::lower_bound(marks_, moment, {}, &Mark::established);
  return static_cast<std::size_t>(place - marks_.begin());
}

std::uint32_t VersionCounter::sum_of_first(std::size_t marks) const {
  std::uint32_t sum = 0;
  for (; marks > 0; marks &= marks - 1) sum += marks_[marks - 1].sum;
  return sum;
}

void VersionCounter::append(Mark mark, std::uint32_t not_newer) {
  const std::size_t node = marks_.size() + 1;
  mark.sum = not_newer - sum_of_first(node & (node - 1));
  marks_.push_back(mark);
}

void VersionCounter::drop_released() {
  VersionCounter kept;
  kept.all_ = all_;
  for (std::size_t place = 0; place < marks_.size(); ++place) {
    if (marks_[place].watchers == 0) continue;
    kept.append(marks_[place], sum_of_first(place + 1));
    if (place < superseded_) ++kept.superseded_;
  }
  *this = std::move(kept);
}

}  // namespace faultline
