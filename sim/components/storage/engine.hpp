// Storage engines: what it costs to find and to change rows on a disk. Put one under anything that
// keeps more than its memory holds.
//
// An engine here holds no rows. It knows how many there are and how they lie, and answers every
// access with what it asks of the disk; whoever uses it lets a disk do that. What is put off for
// later (pages to write back, runs to merge) it remembers: the debt grows as long as it comes
// faster than the disk works it off, and from some point on writes have to wait.
//
//   const DiskWork work = engine->write(row, 1, key);        // before the change counts
//   while (engine->has_pieces()) ... engine->next_piece()    // beside all that, again and again
//   if (engine->behind()) ...                      // no more writes until some pieces are done
//
// Which one? Reads, writes and space: of the three an engine can be good at two (Athanassoulis et
// al., "Designing access methods: the RUM conjecture", EDBT 2016).
//
//   b_tree.hpp    a page read for a read, and a page rewritten for a row that is written
//   lsm_tree.hpp  rows are written in long runs, and often; a read may have to look into several
#pragma once

#include <cstdint>
#include <memory>

#include "sim/components/storage/settings.hpp"

namespace faultline {

/// What something asks of the disk and the processor.
struct DiskWork {
  std::uint32_t places = 0;  ///< that have to be gone to: the bytes of each lie together
  std::uint64_t read = 0;    ///< bytes
  std::uint64_t written = 0;
  std::uint64_t rows = 0;  ///< that are compared or copied

  bool empty() const { return places == 0 && rows == 0; }
  DiskWork& operator+=(const DiskWork& other) {
    places += other.places;
    read += other.read;
    written += other.written;
    rows += other.rows;
    return *this;
  }
};

class StorageEngine {
 public:
  virtual ~StorageEngine() = default;

  /// Finds `count` rows that follow each other, from `row` on. Precondition: they are among those
  /// that there are.
  virtual DiskWork read(std::uint64_t row, std::uint64_t count) = 0;
  /// Looks for a row that there is not.
  virtual DiskWork miss(std::uint64_t row) = 0;
  /// Gives them new content. `key`: where the first of them is sorted in. Those of the beginning
  /// have their numbers for keys; a key beyond them is behind them all, whichever row it takes.
  virtual DiskWork write(std::uint64_t row, std::uint64_t count, std::uint64_t key) = 0;
  /// So many of the rows that are written next were not there before.
  virtual void grow(std::uint64_t /*rows*/) {}
  /// The most urgent part of what has been put off, small enough for others to wait for; empty if
  /// there is nothing, or it is free. It counts as done when the next one is asked for.
  virtual DiskWork next_piece() = 0;
  /// Whether next_piece() has something.
  virtual bool has_pieces() const = 0;
  /// Whether so much has been put off that writes must wait.
  virtual bool behind() const = 0;
  /// Bytes that the rows take on the disk.
  virtual std::uint64_t size() const = 0;
};

class PageCache;

/// How many rows of which size an engine is to hold.
struct TableShape {
  std::uint64_t number = 0;  ///< tells the pages of several apart that share a cache
  std::uint64_t rows = 1;    ///< that there may be
  std::uint64_t row_size = 1;
  double present = 1;  ///< the share of them that there is from the beginning
};

/// An engine that has been written to for long. `cache` may serve others, too, and must outlive it.
/// Precondition: `settings` are settled and name an engine.
std::unique_ptr<StorageEngine> make_storage_engine(const StorageSettings& settings,
                                                   const TableShape& table, PageCache& cache);

}  // namespace faultline
