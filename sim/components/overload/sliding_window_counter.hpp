// The sliding window counter: two fixed windows, and a guess at what lies between.
//
// Let a share x of the present window be over. The window that ends now reaches back over the last
// 1 - x of the one before; if arrivals there were even, that held (1 - x) * previous of them. So a
// request gets in if
//   (1 - x) * previous + current + cost <= limit
// Two counters instead of a log, and no double limit at the edge for a client that keeps its pace.
// The guess is wrong for those that do not: whoever came all at the end of the window before has
// limit - 1 more let in before that is out of sight, so 2 * limit - 1 in the length of a window;
// and who came all at its beginning is refused for what is long over. A steady crowd gets limit - 1
// in each window: the last would have to wait until the window before weighs nothing. Among 400
// million requests to Cloudflare 0.003 % were let in or refused wrongly (Julien Desgats, "How we
// built rate limiting capable of scaling to millions of domains", Cloudflare blog, 2017).
#pragma once

#include "sim/components/overload/exact_rate.hpp"
#include "sim/components/overload/rate_limiter.hpp"

namespace faultline {

class SlidingWindowCounter final : public RateLimiter {
 public:
  SlidingWindowCounter(std::int64_t limit, Duration window) : limit_(limit), window_(window) {}

 private:
  Admission decide(Time now, std::int64_t cost) override {
    move_to(now - now.time_since_epoch() % window_);
    // The condition above, times the window.
    const RateParts before = RateParts{previous_} * (begin_ + window_ - now).count();
    const RateParts room = (RateParts{limit_} - current_ - cost) * window_.count();
    if (before <= room) {
      current_ += cost;
      return {true, now};
    }
    return {false, when_there_is_room_for(cost)};
  }

  void move_to(Time begin) {
    if (begin == begin_) return;
    previous_ = begin - begin_ == window_ ? current_ : 0;
    current_ = 0;
    begin_ = begin;
  }

  Time when_there_is_room_for(std::int64_t cost) const {
    if (cost > limit_) return never;
    return cost <= limit_ - current_ ? when_weight_allows(begin_, previous_, current_ + cost)
                                     : when_weight_allows(begin_ + window_, current_, cost);
  }

  /// The first instant of the window from `begin` at which (1 - x) * previous + counted <= limit.
  Time when_weight_allows(Time begin, std::int64_t previous, std::int64_t counted) const {
    const RateParts room = (RateParts{limit_} - counted) * window_.count();
    const Duration remaining{static_cast<Duration::rep>(room / previous)};  // of the window
    return begin + window_ - remaining;
  }

  std::int64_t limit_;
  Duration window_;
  Time begin_{};  ///< of the present window
  std::int64_t current_ = 0;
  std::int64_t previous_ = 0;
};

}  // namespace faultline
