// A storage engine with a disk that is never late: what is put off is done at once, and all that is
// asked of the disk is added up.
#pragma once

#include <memory>

#include "sim/components/storage/engine.hpp"
#include "sim/components/storage/page_cache.hpp"
#include "sim/core/random.hpp"

namespace faultline::testing {

/// Sizes at which the disk has much more than the cache, and which take no time.
inline StorageSettings small_settings(StorageKind engine) {
  StorageSettings settings;
  settings.engine = engine;
  settings.rows = 1'000'000;
  settings.row_size = 1000;
  settings.memtable = 1'000'000;
  settings.fill_in();
  return settings;
}

template <class Engine>
class Bench {
 public:
  explicit Bench(const StorageSettings& settings, std::uint64_t cached_pages = 1000)
      : settings_(settings),
        cache(cached_pages, *settings.eviction),
        engine(settings,
               {.number = 0,
                .rows = *settings.rows,
                .row_size = *settings.row_size,
                .present = 1 - *settings.absent},
               cache),
        random(1, "rows") {}

  std::uint64_t any_row() { return random.below(*settings_.rows); }

  void write(std::uint64_t key) {
    asked += *settings_.row_size;
    foreground += engine.write(key % *settings_.rows, 1, key);
    while (engine.has_pieces()) background += engine.next_piece();
  }
  /// So many rows, each as likely as any other; counts what comes from now on.
  void write_anywhere(std::uint64_t rows) {
    asked = 0;
    foreground = background = {};
    for (std::uint64_t i = 0; i < rows; ++i) write(any_row());
  }
  double write_amplification() const {
    return static_cast<double>(background.written) / static_cast<double>(asked);
  }
  /// Places that a read of one row goes to, in the mean of so many.
  double places_of_read(std::uint64_t reads) {
    DiskWork work;
    for (std::uint64_t i = 0; i < reads; ++i) work += engine.read(any_row(), 1);
    return static_cast<double>(work.places) / static_cast<double>(reads);
  }
  /// The same, of one that is not there.
  double places_of_miss(std::uint64_t reads) {
    DiskWork work;
    for (std::uint64_t i = 0; i < reads; ++i) work += engine.miss(any_row());
    return static_cast<double>(work.places) / static_cast<double>(reads);
  }

 private:
  const StorageSettings settings_;

 public:
  PageCache cache;
  Engine engine;
  RandomStream random;
  std::uint64_t asked = 0;  ///< bytes that were to be written
  DiskWork foreground;
  DiskWork background;
};

}  // namespace faultline::testing
