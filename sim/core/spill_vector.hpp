// A vector that only grows, and above a limit keeps only its latest items in memory. The others lie
// in a temporary file, where they can still be read and changed.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <limits>
#include <map>
#include <memory>
#include <mutex>
#include <type_traits>
#include <vector>

#include "sim/core/cache_lines.hpp"
#include "sim/core/spill_file.hpp"

namespace faultline {

/// Appending invalidates references and iterators. Several threads may use the const members at
/// once. Whatever touches the file throws SpillError.
template <class T>
class SpillVector {
  static_assert(std::is_trivially_copyable_v<T>);

 public:
  static constexpr std::size_t unlimited = std::numeric_limits<std::size_t>::max();

  /// Reads the file in blocks. A reference to an item lasts until the iterator moves.
  class Iterator {
   public:
    using iterator_category = std::input_iterator_tag;
    using value_type = T;
    using difference_type = std::ptrdiff_t;
    using pointer = const T*;
    using reference = const T&;

    Iterator() = default;
    Iterator(const SpillVector& items, std::size_t index) : items_(&items), index_(index) {
      load();
    }

    const T& operator*() const { return *item_; }
    const T* operator->() const { return item_; }
    Iterator& operator++() {
      ++item_;
      if (++index_ == loaded_until_) load();
      return *this;
    }
    Iterator operator++(int) {
      Iterator before = *this;
      ++*this;
      return before;
    }
    bool operator==(const Iterator& other) const { return index_ == other.index_; }
    std::size_t index() const { return index_; }

   private:
    void load() {
      if (index_ >= items_->spilled_) {
        item_ = items_->recent_.data() + (index_ - items_->spilled_);
        return;
      }
      if (block_.use_count() != 1) block_ = std::make_shared<std::vector<T>>();
      block_->resize(std::min(block_items, items_->spilled_ - index_));
      items_->read(index_, block_->data(), block_->size());
      item_ = block_->data();
      loaded_until_ = index_ + block_->size();
    }

    const SpillVector* items_ = nullptr;
    std::size_t index_ = 0;
    std::size_t loaded_until_ = 0;
    const T* item_ = nullptr;
    std::shared_ptr<std::vector<T>> block_;
  };

  /// `memory` holds all items until there are more than `limit`, and must outlive this. Appending
  /// beyond `max_size` throws SpillError with the text `too_many`.
  SpillVector(std::vector<T>& memory, std::size_t limit, std::size_t max_size, const char* too_many)
      : recent_(memory),
        limit_(std::min(limit, max_size)),
        max_size_(max_size),
        too_many_(too_many) {}

  std::size_t size() const { return spilled_ + recent_.size(); }
  bool empty() const { return size() == 0; }
  /// Whether there are more items than the limit.
  bool spilled() const { return file_ != nullptr; }
  void lower_limit(std::size_t limit) { limit_ = std::min(limit_, limit); }
  /// Grows the capacity by `count` items, up to the limit.
  void reserve_more(std::size_t count) {
    recent_.reserve(std::min(recent_.capacity() + count, limit_));
    prefer_huge_pages(recent_.data(), recent_.capacity() * sizeof(T));
  }

  T& emplace_back() {
    if (recent_.size() >= limit_) [[unlikely]]
      spill();
    return recent_.emplace_back();
  }
  void push_back(T item) { emplace_back() = item; }

  /// An old item stays in memory until the next spill, so use the const overload for reading.
  T& operator[](std::size_t index) {
    if (index >= spilled_) [[likely]]
      return recent_[index - spilled_];
    return edit_old(index);
  }
  T operator[](std::size_t index) const {
    if (index >= spilled_) [[likely]]
      return recent_[index - spilled_];
    return read_old(index);
  }
  /// One member of an item, without a copy of the others.
  template <class Member, class Item>
  Member get(std::size_t index, Member Item::*member) const {
    return index >= spilled_ ? recent_[index - spilled_].*member : read_old(index).*member;
  }
  T& back() { return recent_.back(); }
  T back() const { return recent_.back(); }

  Iterator begin() const { return {*this, 0}; }
  Iterator end() const { return {*this, size()}; }

 private:
  static constexpr std::size_t window_items = (std::size_t{8} << 20U) / sizeof(T);
  static constexpr std::size_t block_items = (std::size_t{128} << 10U) / sizeof(T);
  static constexpr std::size_t page_items = 4096 / sizeof(T);
  static constexpr std::size_t cache_pages = 1024;

  struct Page {
    std::size_t first = unlimited;
    std::array<T, page_items> items{};
  };

  /// Moves all but the latest half window to the file.
  [[gnu::noinline]] void spill() {
    if (size() >= max_size_) throw_spill_error(too_many_);
    if (!file_) file_ = std::make_unique<SpillFile>();
    for (const auto& [index, item] : edited_) write(index, &item, 1);
    edited_.clear();
    for (Page& page : cache_) page.first = unlimited;
    const std::size_t window = std::clamp<std::size_t>(limit_, 1, window_items);
    const std::size_t count = recent_.size() - window / 2;
    write(spilled_, recent_.data(), count);
    spilled_ += count;
    recent_.erase(recent_.begin(), recent_.begin() + static_cast<std::ptrdiff_t>(count));
    if (recent_.capacity() > 2 * window) recent_.shrink_to_fit();
    limit_ = std::min(window, max_size_ - spilled_);
  }

  void write(std::size_t first, const T* items, std::size_t count) {
    file_->write(std::uint64_t{first} * sizeof(T),
                 {reinterpret_cast<const std::byte*>(items), count * sizeof(T)});
  }

  void read(std::size_t first, T* items, std::size_t count) const {
    file_->read(std::uint64_t{first} * sizeof(T),
                {reinterpret_cast<std::byte*>(items), count * sizeof(T)});
    const auto end = edited_.lower_bound(first + count);
    for (auto each = edited_.lower_bound(first); each != end; ++each) {
      items[each->first - first] = each->second;
    }
  }

  [[gnu::noinline]] T& edit_old(std::size_t index) {
    return edited_.try_emplace(index, read_old(index)).first->second;
  }

  [[gnu::noinline]] T read_old(std::size_t index) const {
    if (const auto found = edited_.find(index); found != edited_.end()) return found->second;
    const std::lock_guard lock(cache_mutex_);
    cache_.resize(cache_pages);
    Page& page = cache_[index / page_items % cache_pages];
    const std::size_t first = index - index % page_items;
    if (page.first != first) {
      read(first, page.items.data(), std::min(page_items, spilled_ - first));
      page.first = first;
    }
    return page.items[index - first];
  }

  std::vector<T>& recent_;
  std::size_t spilled_ = 0;  ///< items in the file
  std::size_t limit_;        ///< `recent_` holds at most this many items.
  std::size_t max_size_;
  const char* too_many_;
  std::unique_ptr<SpillFile> file_;
  std::map<std::size_t, T> edited_;  ///< newer than their copies in the file
  mutable std::mutex cache_mutex_;
  mutable std::vector<Page> cache_;  ///< direct-mapped
};

}  // namespace faultline
