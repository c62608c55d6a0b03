// B-trees (Bayer and McCreight, "Organization and maintenance of large ordered indexes", Acta
// Informatica 1(3), 1972): rows in the order of their keys in the leaves of a tree of pages, and
// changed where they lie.
//
// 1. A read goes from the root to one leaf. Hundreds of pages hang on each inner one, so that a
//    tree of billions of rows has four levels, and all but the leaves are in the cache: one page is
//    read, unless that is there, too.
//
// 2. A write reads the same page, changes it in memory, and has it written back some time. If the
//    rows written are many times as many as the cache has pages, each page is written for one row:
//    the disk writes page size / row size times as much as was changed. Rows that are written
//    again soon, or next to each other (keys that grow with time), share a page, and that write.
//
// 3. Pages that split when they are full are ln 2 = 69 % full in the mean (Yao, "On random 2-3
//    trees", Acta Informatica 9(2), 1978): rows take 1.44 times their size.
//
// 4. That there is no such row is seen in the leaf where it would be: it costs what a row costs.
//
// Rows that are added lie in the leaves that there are. size() counts those that split off; what
// the cache has to hold does not grow with them.
#pragma once

#include <numbers>
#include <vector>

#include "sim/components/storage/engine.hpp"
#include "sim/components/storage/packing.hpp"
#include "sim/components/storage/page_cache.hpp"

namespace faultline {

class BTree final : public StorageEngine {
 public:
  static constexpr double fill = std::numbers::ln2;
  /// Bytes of an entry of an inner page: a key, and where the page for it is.
  static constexpr std::uint64_t separator = 24;

  BTree(const StorageSettings& settings, const TableShape& table, PageCache& cache);

  DiskWork read(std::uint64_t row, std::uint64_t count) override;
  DiskWork miss(std::uint64_t row) override { return read(row, 1); }
  DiskWork write(std::uint64_t row, std::uint64_t count, std::uint64_t key) override;
  void grow(std::uint64_t rows) override { rows_ += rows; }
  DiskWork next_piece() override;
  bool has_pieces() const override { return cache_.owes(); }
  bool behind() const override { return cache_.crowded(); }
  std::uint64_t size() const override;

  /// Levels of pages, the leaves included.
  std::size_t height() const { return below_.size() + 1; }

 private:
  PageCache::Page page(std::size_t level, std::uint64_t position) const;
  std::uint64_t rank(std::uint64_t row) const;
  bool use(PageCache::Page page, DiskWork& work);

  PageCache& cache_;
  std::uint64_t table_;
  double present_;      ///< see TableShape
  std::uint64_t rows_;  ///< that there are
  std::uint64_t page_size_;
  Packing leaves_;
  std::vector<std::uint64_t> below_;  ///< leaves below one page of each inner level, the root first
};

}  // namespace faultline
