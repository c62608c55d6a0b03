#include "sim/core/event_queue.hpp"

#include <algorithm>

#include "sim/core/cache_lines.hpp"

namespace faultline {
namespace {

constexpr std::size_t most_lanes = 16;

constexpr std::uint64_t join(std::uint32_t slot, std::uint32_t generation) {
  return (std::uint64_t{slot} << 32U) | generation;
}
constexpr std::uint32_t slot_in(std::uint64_t timer) {
  return static_cast<std::uint32_t>(timer >> 32U);
}
constexpr std::uint32_t generation_in(std::uint64_t timer) {
  return static_cast<std::uint32_t>(timer);
}

}  // namespace

inline std::uint64_t EventQueue::claim(EventHandler handler, void* target, std::uint64_t argument) {
  if (free_slot_ == no_slot) [[unlikely]] {
    slots_.emplace_back();
    free_slot_ = static_cast<std::uint32_t>(slots_.size() - 1);
  }
  Slot& claimed = slots_[free_slot_];
  const std::uint32_t slot = std::exchange(free_slot_, claimed.next_free);
  claimed.handler = handler;
  claimed.target = target;
  claimed.argument = argument;
  return join(slot, claimed.generation);
}

bool EventQueue::pending_timer(std::uint64_t timer) const {
  return slots_[slot_in(timer)].generation == generation_in(timer);
}

void EventQueue::fire(std::uint64_t timer) {
  if (!pending_timer(timer)) return;
  const Slot slot = slots_[slot_in(timer)];
  cancel(TimerId(slot_in(timer), generation_in(timer)));
  slot.handler(slot.target, slot.argument);
}

TimerId EventQueue::timer(Duration span, EventHandler handler, void* target,
                          std::uint64_t argument) {
  const std::uint64_t timer = claim(handler, target, argument);
  push(later(span), next_sequence(), on_timer, this, timer);
  return {slot_in(timer), generation_in(timer)};
}

void EventQueue::on_timer(void* queue, std::uint64_t timer) {
  static_cast<EventQueue*>(queue)->fire(timer);
}

inline EventQueue::Lane* EventQueue::lane_of(Duration span) {
  for (Lane& lane : lanes_) {
    if (lane.span == span) return &lane;
  }
  if (lanes_.size() == most_lanes) return nullptr;
  lanes_.push_back({span, {}, 0, false});
  return &lanes_.back();
}

TimerId EventQueue::timeout(Duration span, EventHandler handler, void* target,
                            std::uint64_t argument) {
  Lane* lane = lane_of(span);
  if (lane == nullptr) return timer(span, handler, target, argument);
  const std::uint64_t timer = claim(handler, target, argument);
  if (lane->waiting.size() == lane->waiting.capacity()) make_room(*lane);
  lane->waiting.push_back({later(span), next_sequence(), timer});
  if (!lane->head_pending) advance(*lane);
  return {slot_in(timer), generation_in(timer)};
}

/// Drops what has expired or was cancelled, except a head that is a pending event. So a lane's
/// memory follows the number of live timeouts, however long its span.
void EventQueue::make_room(Lane& lane) {
  constexpr std::size_t min_capacity = 256;
  std::vector<Waiting>& waiting = lane.waiting;
  std::size_t kept = 0;
  for (std::size_t i = lane.head; i < waiting.size(); ++i) {
    if (i == lane.head || pending_timer(waiting[i].timer)) waiting[kept++] = waiting[i];
  }
  waiting.resize(kept);
  lane.head = 0;
  if (2 * kept >= waiting.capacity()) waiting.reserve(std::max(min_capacity, 4 * kept));
}

/// Makes the lane's first live timeout a pending event, under the place that it was given when it
/// was set.
void EventQueue::advance(Lane& lane) {
  while (lane.head < lane.waiting.size() && !pending_timer(lane.waiting[lane.head].timer)) {
    ++lane.head;
  }
  lane.head_pending = lane.head < lane.waiting.size();
  if (lane.head_pending) {
    const Waiting& first = lane.waiting[lane.head];
    CacheLines(slots_[slot_in(first.timer)].target, 2 * cache_line).prefetch();
    push(first.when, first.sequence, on_lane, this,
         static_cast<std::uint64_t>(&lane - lanes_.data()));
  }
}

void EventQueue::on_lane(void* queue, std::uint64_t index) {
  auto& self = *static_cast<EventQueue*>(queue);
  Lane& lane = self.lanes_[index];
  const std::uint64_t timer = lane.waiting[lane.head++].timer;
  self.advance(lane);
  self.fire(timer);
}

void EventQueue::run_until(Time limit) {
  while (!empty() && next_time() <= limit) run_next();
  if (now_ < limit) now_ = limit;
}

}  // namespace faultline
