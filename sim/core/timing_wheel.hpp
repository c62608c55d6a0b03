// A timing wheel for the events of the next 16 ms, which are most messages and jobs (Varghese and
// Lauck, "Hashed and hierarchical timing wheels", SOSP 1987). Each slot of 4 us is a sorted
// circular list, and two levels of bitmaps find the next slot in use.
//
// Every operation takes constant time, because the wheel refuses an event that would take longer.
// It holds no more events than stay in the CPU cache. EventQueue keeps the others in PendingEvents.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>

#include "sim/core/pending_events.hpp"

namespace faultline {

class TimingWheel {
 public:
  struct Entry {
    std::uint64_t tick;  ///< see tick_of()
    std::uint64_t sequence;
    EventHandler handler;
    void* target;
    std::uint64_t argument;
    Entry* next;

    Time when() const { return Time{Duration{static_cast<Duration::rep>(tick)}}; }
  };

  TimingWheel() {
    for (Entry& entry : entries_) entry.next = std::exchange(free_, &entry);
  }
  TimingWheel(const TimingWheel&) = delete;
  TimingWheel& operator=(const TimingWheel&) = delete;

  static std::uint64_t tick_of(Time time) {
    return static_cast<std::uint64_t>(time.time_since_epoch().count());
  }

  bool empty() const { return size_ == 0; }
  std::size_t size() const { return size_; }
  /// If the wheel is empty, its tick is greater than that of any time.
  const Entry& first() const { return *first_; }

  /// Whether it took the event. Preconditions: no entry is before `now`, which never decreases, and
  /// the event's sequence is the highest so far.
  [[gnu::always_inline]] bool try_push(Time now, const PendingEvent& event) {
    const std::uint64_t tick = tick_of(event.when);
    Entry* const entry = free_;
    if (entry == nullptr || tick - tick_of(now) >= horizon) return false;
    Entry* const next_free = entry->next;
    const std::size_t slot = slot_of(tick);
    Entry* before = last_[slot];
    if (before == nullptr) {
      last_[slot] = entry->next = entry;
      used_slots_[slot / word_bits] |= bit(slot);
      used_words_ |= bit(slot / word_bits);
    } else {
      if (tick >= before->tick) {
        last_[slot] = entry;
      } else {
        for (int steps = 0; before->next->tick <= tick; before = before->next) {
          if (++steps == max_steps) return false;
        }
      }
      entry->next = std::exchange(before->next, entry);
    }
    free_ = next_free;
    ++size_;
    *entry = {tick, event.sequence, event.handler, event.target, event.argument, entry->next};
    if (tick < first_->tick) first_ = entry;
    return true;
  }

  /// The entry is valid until the next push. Precondition: not empty.
  [[gnu::always_inline]] const Entry& pop() {
    Entry* const entry = first_;
    const std::size_t slot = slot_of(entry->tick);
    if (entry->next != entry) {
      first_ = last_[slot]->next = entry->next;
    } else {
      first_ = leave_slot(slot);
    }
    entry->next = std::exchange(free_, entry);
    --size_;
    return *entry;
  }

  /// In no useful order.
  template <class Visitor>
  void for_each(Visitor visit) const {
    for (const Entry* const last : last_) {
      if (last == nullptr) continue;
      for (const Entry* entry = last->next; entry != last; entry = entry->next) visit(*entry);
      visit(*last);
    }
  }

 private:
  static constexpr std::size_t capacity = 1024;
  static constexpr int max_steps = 16;
  static constexpr std::size_t word_bits = 64;
  static constexpr std::size_t slots = word_bits * word_bits;
  static constexpr std::uint64_t slot_ticks = 4096;
  /// Less than a turn, so that the earliest and the latest entry never share a word of the bitmap.
  static constexpr std::uint64_t horizon = (slots - word_bits) * slot_ticks;

  static std::size_t slot_of(std::uint64_t tick) { return tick / slot_ticks % slots; }
  static std::uint64_t bit(std::size_t index) { return std::uint64_t{1} << index % word_bits; }
  static std::size_t lowest(std::uint64_t bits) {
    return static_cast<unsigned>(__builtin_ctzll(bits));
  }

  /// Marks the earliest slot as empty, and returns the first entry of the next one.
  [[gnu::always_inline]] Entry* leave_slot(std::size_t slot) {
    last_[slot] = nullptr;
    std::size_t word = slot / word_bits;
    used_slots_[word] &= used_slots_[word] - 1;
    if (used_slots_[word] == 0) {
      used_words_ ^= bit(word);
      if (used_words_ == 0) return &none_;
      word = (word + lowest(std::rotr(used_words_, static_cast<int>(word)))) % word_bits;
    }
    return last_[word * word_bits + lowest(used_slots_[word])]->next;
  }

  Entry none_{UINT64_MAX, 0, nullptr, nullptr, 0, nullptr};
  Entry* first_ = &none_;
  Entry* free_ = nullptr;
  std::size_t size_ = 0;
  std::uint64_t used_words_ = 0;
  std::array<std::uint64_t, word_bits> used_slots_{};
  std::array<Entry*, slots> last_{};  ///< Each slot's last entry links to its first.
  std::array<Entry, capacity> entries_;
};

}  // namespace faultline
