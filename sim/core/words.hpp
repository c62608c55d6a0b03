// A short list of numbers that mostly has none or one: that one lies in the list itself, several in
// pooled memory. Two words wide whatever it can hold, for what every message carries along.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "sim/core/pool.hpp"

namespace faultline {

/// Has room for `most` numbers, and grows beyond that.
template <std::size_t most>
class Words {
 public:
  Words() = default;
  Words(const Words& other) : size_(other.size_), word_(other.word_) {
    if (spilled()) word_ = copy_of(other);
  }
  Words(Words&& other) noexcept : size_(std::exchange(other.size_, 0)), word_(other.word_) {}
  Words& operator=(Words other) noexcept {
    swap(other);
    return *this;
  }
  [[gnu::always_inline]] ~Words() {
    if (spilled()) [[unlikely]]
      release();
  }

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  void add(std::uint64_t word) {
    if (size_ == 1) {
      const std::uint64_t first = word_;
      *spill() = first;
    } else if (size_ >= most) {
      grow();
    }
    ++size_;
    (*this)[size_ - 1U] = word;
  }

  std::uint64_t operator[](std::size_t place) const { return spilled() ? spilt()[place] : word_; }
  std::uint64_t& operator[](std::size_t place) { return spilled() ? spilt()[place] : word_; }
  const std::uint64_t* begin() const { return spilled() ? spilt() : &word_; }
  const std::uint64_t* end() const { return begin() + size_; }
  std::uint64_t* begin() { return spilled() ? spilt() : &word_; }
  std::uint64_t* end() { return begin() + size_; }

  friend bool operator==(const Words& a, const Words& b) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end());
  }

 private:
  static constexpr std::size_t room(std::size_t size) {
    return (size <= most ? most : std::bit_ceil(size)) * sizeof(std::uint64_t);
  }
  [[gnu::noinline]] void release() { Pool::release(spilt(), room(size_)); }
  /// Makes room for one more.
  [[gnu::noinline]] void grow() {
    if (room(size_ + 1) == room(size_)) return;
    const std::uint64_t larger = copy_of(*this, 1);
    release();
    word_ = larger;
  }

  void swap(Words& other) noexcept {
    std::swap(size_, other.size_);
    std::swap(word_, other.word_);
  }
  bool spilled() const { return size_ > 1; }
  std::uint64_t* spilt() const {
    return reinterpret_cast<std::uint64_t*>(static_cast<std::uintptr_t>(word_));
  }
  /// The address of a copy of several.
  [[gnu::noinline]] static std::uint64_t copy_of(const Words& other, std::size_t spare = 0) {
    auto* memory = static_cast<std::uint64_t*>(Pool::allocate(room(other.size_ + spare)));
    std::copy_n(other.spilt(), other.size_, memory);
    return reinterpret_cast<std::uintptr_t>(memory);
  }
  /// Makes room for several.
  std::uint64_t* spill() {
    auto* memory = static_cast<std::uint64_t*>(Pool::allocate(room(2)));
    word_ = reinterpret_cast<std::uintptr_t>(memory);
    return memory;
  }

  std::uint32_t size_ = 0;
  std::uint64_t word_ = 0;  ///< the only one, or the address of them all
};

}  // namespace faultline
