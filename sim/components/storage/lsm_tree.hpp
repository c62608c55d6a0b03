// Log-structured merge-trees (O'Neil, Cheng, Gawlick and O'Neil, "The log-structured merge-tree",
// Acta Informatica 33(4), 1996): nothing is changed where it lies. Changes gather in memory, the
// *memtable*; when that is full it is written as one sorted *run*. Runs are merged into larger
// ones, level by level, each level T times as large as the one above.
//
// 1. *Levelled* (LevelDB, RocksDB): below level 0, where new runs arrive, a level is one run. What
//    is too much for it moves on, a memtable's worth at a time, into the keys of the next level
//    among which it belongs; those are T times as many, and are written again with it. So a row is
//    written about T times a level (O'Neil's r + 1, section 3), less where it replaces another.
//
//    *Tiered* (Cassandra's size-tiered, RocksDB's universal): a level gathers T runs, which become
//    one of the next. So a row is written once a level, and there are T times as many runs to
//    search, with up to T versions of a row.
//
// 2. A read looks from the newest run to the oldest and stops where it finds the row. Of each run
//    on the way a Bloom filter in memory says whether the row may be there (filter/
//    bloom_filter.hpp): in vain, the disk is asked with the probability p of a false positive.
//    That is 1 + p * the runs above (Dayan, Athanassoulis and Idreos, "Monkey: optimal navigable
//    key-value store", SIGMOD 2017). That there is no such row is known after p * all runs, their
//    "zero-result lookup": mostly without the disk. A scan has to look into all of them.
//
// 3. Sizes are set from the largest level up, so that what is above it is a tenth of it (T = 10):
//    the rows take 1.11 times their size (Dong et al., "Optimizing space amplification in RocksDB",
//    CIDR 2017).
//
// 4. Merging is a debt. If changes come faster than the disk can merge them, runs pile up in level
//    0, reads get slower, and at three times as many as should be there writes stop (LevelDB: 4
//    and 12). They also stop if a memtable is full while the last one is still being written.
//
// 5. Keys that come in order make runs that lie side by side. In a levelled tree such a run sinks
//    to the last level by itself, and is written again only where it overlaps with a level's keys
//    (LevelDB's "trivial move"). So rows behind all others are written once.
//
// Of a run's rows only the lowest and the highest key are kept. A run of n of N rows has each with
// probability n/N, as if what is written were drawn evenly; where a few rows get most writes, or
// some come in order among others that do not, real merges cost less. The answer for a row and a
// run is always the same, and rows in memory are known exactly. There are never more than N: rows
// behind all others take the place of old ones, and reads make no use of the keys of a run.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "sim/components/storage/engine.hpp"
#include "sim/components/storage/packing.hpp"
#include "sim/components/storage/page_cache.hpp"
#include "sim/core/flat_map.hpp"

namespace faultline {

class LsmTree final : public StorageEngine {
 public:
  /// Runs are written and merged in pieces, between which others have their turn at the disk:
  /// O'Neil's multi-page blocks.
  static constexpr std::uint64_t piece = 256 * 1024;

  LsmTree(const StorageSettings& settings, const TableShape& table, PageCache& cache);

  DiskWork read(std::uint64_t row, std::uint64_t count) override;
  DiskWork miss(std::uint64_t row) override;
  DiskWork write(std::uint64_t row, std::uint64_t count, std::uint64_t key) override;
  DiskWork next_piece() override;
  bool has_pieces() const override { return flush_ || most_urgent() < levels_.size(); }
  bool behind() const override;
  std::uint64_t size() const override;

  /// The largest included, and the one where new runs arrive.
  std::size_t levels() const { return levels_.size(); }
  /// Of all levels: what a read may have to look into.
  std::size_t runs() const;
  /// Of a filter.
  double false_positives() const { return false_positives_; }

 private:
  /// Keys from the lowest up to, and without, `end`.
  struct Span {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;

    void add(const Span& other) {
      begin = end == 0 ? other.begin : std::min(begin, other.begin);
      end = std::max(end, other.end);
    }
    /// The share of these keys that `other` has, too.
    double share_in(const Span& other) const {
      const std::uint64_t from = std::max(begin, other.begin);
      const std::uint64_t to = std::min(end, other.end);
      return from < to ? static_cast<double>(to - from) / static_cast<double>(end - begin) : 0;
    }
  };
  /// Rows are counted as expected numbers, so in fractions.
  struct Run {
    std::uint64_t number = 0;
    double rows = 0;
    double passes = 0;  ///< how often merges have gone over its keys, from the first to the last
    Span keys;
  };
  /// What is left of writing a run.
  struct Copying {
    std::uint64_t pieces = 0;
    std::uint64_t read = 0;
    std::uint64_t written = 0;
    std::uint64_t rows = 0;
  };
  struct Merge {
    Copying copying;
    std::size_t runs = 0;  ///< of its level that go, the oldest; 0: a part of its only one
    double taken = 0;      ///< rows of the level
    double met = 0;        ///< rows of the next level with which they are merged
    double left = 0;       ///< rows that come of both
    Span keys;             ///< of those that are taken
    bool sinks = false;    ///< to the last level, and not to the next
  };
  struct Level {
    std::vector<Run> runs;  ///< the oldest first
    double most = 0;        ///< runs that it may have, or rows of its only run
    bool many_runs = true;
    std::optional<Merge> merge;
  };
  /// Rows whose changes are in memory.
  struct Memtable {
    FlatMap<std::uint64_t, bool> rows;
    std::uint64_t changes = 0;
    Span keys;
  };

  void build_levelled();
  void build_tiered();
  void fill(double present);
  Run new_run(double rows, Span keys) { return {++runs_made_, rows, 0, keys}; }
  /// One of the beginning, with rows from anywhere.
  Run old_run(double rows) { return new_run(rows, {0, static_cast<std::uint64_t>(rows_)}); }

  DiskWork look_up(std::uint64_t row);
  bool is_in_memory(std::uint64_t row) const;
  double lacked_by_all() const;
  bool filter_errs(const Run& run, std::uint64_t row) const;
  std::uint64_t version(const Run& run, std::uint64_t row) const;
  void use_pages(const Run& run, std::uint64_t row, std::uint64_t count, DiskWork& work);

  std::size_t most_urgent() const;
  Merge begin_merge(std::size_t level);
  bool oldest_can_sink() const;
  Merge begin_sinking() const;
  void finish_sinking();
  void finish_merge(std::size_t level, const Merge& merge);
  void finish_flush();
  void start_flush_if_full();
  Copying copying(double read_rows, double written_rows) const;
  DiskWork copy_piece(Copying& copying) const;
  double together(const std::vector<Run>& runs, std::size_t count) const;

  PageCache& cache_;
  std::uint64_t table_;
  double rows_;  ///< N: that there may be
  std::uint64_t row_size_;
  std::uint64_t page_size_;
  Packing pages_;
  double size_ratio_;  ///< T
  double memtable_rows_;
  double false_positives_;

  Memtable active_;
  Memtable full_;  ///< and on its way to the disk
  std::optional<Copying> flush_;
  std::vector<Level> levels_;  ///< the one where new runs arrive first
  std::uint64_t runs_made_ = 0;
};

}  // namespace faultline
