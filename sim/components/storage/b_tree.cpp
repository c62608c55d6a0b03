#include "sim/components/storage/b_tree.hpp"

namespace faultline {

namespace {
std::uint64_t filled(std::uint64_t page_size) {
  return std::max<std::uint64_t>(
      1, static_cast<std::uint64_t>(BTree::fill * static_cast<double>(page_size)));
}
}  // namespace

BTree::BTree(const StorageSettings& settings, const TableShape& table, PageCache& cache)
    : cache_(cache),
      table_(table.number),
      present_(table.present),
      rows_(rank(table.rows)),
      page_size_(*settings.page),
      leaves_(table.row_size, filled(page_size_)) {
  const std::uint64_t fan_out = std::max<std::uint64_t>(2, filled(page_size_) / separator);
  const std::uint64_t leaves = leaves_.pages(rows_);
  std::uint64_t below = 1;
  while (below < leaves) {
    below *= fan_out;
    below_.insert(below_.begin(), below);
  }
}

PageCache::Page BTree::page(std::size_t level, std::uint64_t position) const {
  return table_ << 56U | static_cast<std::uint64_t>(level) << 48U | position;
}

/// How many of the rows from the beginning come before this one.
std::uint64_t BTree::rank(std::uint64_t row) const {
  return static_cast<std::uint64_t>(static_cast<double>(row) * present_);
}

/// True if the page has to be read.
bool BTree::use(PageCache::Page page, DiskWork& work) {
  if (cache_.use(page)) return false;
  work.read += page_size_;
  return true;
}

DiskWork BTree::read(std::uint64_t row, std::uint64_t count) {
  DiskWork work;
  work.rows = count;
  const std::uint64_t first = leaves_.first_page(rank(row));
  const std::uint64_t last = leaves_.last_page(rank(row + count - 1));
  for (std::size_t level = 0; level < below_.size(); ++level) {
    if (use(page(level, first / below_[level]), work)) ++work.places;
  }
  bool there = false;  // leaves that follow each other mostly lie together
  for (std::uint64_t leaf = first; leaf <= last; ++leaf) {
    const bool reads = use(page(below_.size(), leaf), work);
    if (reads && !there) ++work.places;
    there = reads;
  }
  return work;
}

DiskWork BTree::write(std::uint64_t row, std::uint64_t count, std::uint64_t /*key*/) {
  const DiskWork work = read(row, count);
  const std::uint64_t last = leaves_.last_page(rank(row + count - 1));
  for (std::uint64_t leaf = leaves_.first_page(rank(row)); leaf <= last; ++leaf) {
    cache_.change(page(below_.size(), leaf));
  }
  return work;
}

DiskWork BTree::next_piece() {
  DiskWork work;
  if (!cache_.owes()) return work;
  cache_.write_one();
  work.places = 1;
  work.written = page_size_;
  return work;
}

std::uint64_t BTree::size() const { return leaves_.pages(rows_) * page_size_; }

}  // namespace faultline
