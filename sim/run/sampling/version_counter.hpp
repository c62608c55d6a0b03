// Counts, while time passes, how many acknowledged versions of one key are definitely newer than an
// earlier one (see check/consistency/versions.hpp). It remembers only the versions that will still
// be asked for.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/consistency/versions.hpp"

namespace faultline {

class VersionCounter {
 public:
  struct Newer {
    std::uint32_t count = 0;
    Time since{};                ///< when the first of them was acknowledged
    OperationId write = nobody;  ///< This write made the first of them.
  };

  /// Calls of these two come in order of time. O(log n) on average, as are the others.
  void acknowledge(const Version& version, Time at);
  /// newer_than() will be asked about a version that was established now, until it is released.
  void watch(Moment established);
  /// `established` belongs to a watched version, or is `beginning` for nil.
  Newer newer_than(Moment established) const;
  void release(Moment established);

 private:
  /// The watched versions that were established at one moment.
  struct Mark {
    Moment established;
    Newer first;
    std::uint32_t watchers = 0;
    /// A node of a Fenwick tree, whose sum up to a mark is the number of versions that are not
    /// newer.
    std::uint32_t sum = 0;
  };

  std::size_t marks_before(Moment moment) const;
  std::uint32_t sum_of_first(std::size_t marks) const;
  void append(Mark mark, std::uint32_t not_newer);
  void drop_released();

  std::vector<Mark> marks_;
  Newer all_;
  std::uint32_t superseded_ = 0;  ///< so many marks have a newer version
  std::uint32_t released_ = 0;
};

}  // namespace faultline
