// What a node has on its disk, and what a request costs there: a table on a storage engine, an
// index if the data model needs one, and a cache for both.
//
// Clients ask for a row (get), for a row and others that belong to it (scan), and change one (put).
// Where that is which belongs to a row decides what a join costs, and a change. If R others belong
// to each row, and a request wants n in all, that is so many places on the disk as long as nothing
// is in the cache:
//
//                a scan of n       a put    stored
//   key_value    1                 1        1        the next n keys: the store knows no relations
//   document     n / (R + 1)       R + 1    R + 1    whole documents, read and written at once
//   wide_column  n / (R + 1)       R + 1    R + 1    some rows of a partition
//   relational   n + (n - 1) / R   1        1        rows, and for each R what the index says
//   graph        n                 1        1        rows
//
// N hops want 1 + R + ... + R^N rows. Documents and partitions are *denormalised*: what belongs
// together lies together, since everybody has a copy, and the price is paid when it changes. The
// last two are *normalised* (Codd, "A relational model of data for large shared data banks", CACM
// 13(6), 1970); a graph store needs no index to go from a row to the next (Robinson, Webber and
// Eifrem, "Graph databases", 2015, chapter 6: index-free adjacency).
//
// Rows that are cut into columns lie in as many places; a scan looks only at those that it needs
// (Copeland and Khoshafian, "A decomposition storage model", SIGMOD 1985).
#pragma once

#include <memory>

#include "sim/components/storage/engine.hpp"
#include "sim/components/storage/key_rows.hpp"
#include "sim/components/storage/page_cache.hpp"
#include "sim/core/flat_map.hpp"

namespace faultline {

class DataFiles {
 public:
  /// Precondition: `settings` are settled and name an engine.
  explicit DataFiles(const StorageSettings& settings);

  /// A row, or a row and what belongs to it: `rows` in all. Precondition: rows > 0.
  DiskWork read(std::uint64_t key, std::uint64_t rows = 1);
  /// A row, or as many rows that come together.
  DiskWork write(std::uint64_t key, std::uint64_t rows = 1);

  // What is put off; see StorageEngine.
  DiskWork next_piece();
  bool has_pieces() const { return table_->has_pieces() || (index_ && index_->has_pieces()); }
  bool behind() const { return table_->behind(); }

  /// The machine has started anew, with an empty cache.
  void restart() { cache_.forget(); }

  /// Bytes on the disk.
  std::uint64_t size() const { return table_->size() + (index_ ? index_->size() : 0); }
  /// What the rows alone would take, each of them once.
  std::uint64_t size_of_rows() const;

 private:
  bool is_absent(std::uint64_t row) const;
  void add_if_absent(std::uint64_t row);
  std::uint64_t related(std::uint64_t row, std::uint64_t number) const;
  DiskWork read_columns(std::uint64_t columns, std::uint64_t row, std::uint64_t count);
  DiskWork write_rows(std::uint64_t row, std::uint64_t count, std::uint64_t key);
  std::uint64_t whole_rows(std::uint64_t parts) const;

  const StorageSettings settings_;
  const std::uint64_t copies_;         ///< of each row
  const std::uint64_t rows_together_;  ///< in the table, that belong to one owner
  const std::uint64_t table_rows_;
  KeyRows keys_;
  PageCache cache_;
  std::unique_ptr<StorageEngine> table_;
  std::unique_ptr<StorageEngine> index_;  ///< for each row, what belongs to it; null: not needed
  FlatMap<std::uint64_t, bool> added_;    ///< rows that there were not at first
};

}  // namespace faultline
