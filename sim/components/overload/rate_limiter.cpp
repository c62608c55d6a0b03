#include "sim/components/overload/rate_limiter.hpp"

#include "sim/components/overload/fixed_window.hpp"
#include "sim/components/overload/leaky_bucket.hpp"
#include "sim/components/overload/sliding_window_counter.hpp"
#include "sim/components/overload/sliding_window_log.hpp"
#include "sim/components/overload/token_bucket.hpp"
#include "sim/core/text.hpp"

namespace faultline {

std::vector<ChoiceOf<RateLimiting>> rate_limiting_choices() {
  return {
      {"token_bucket", RateLimiting::token_bucket,
       "tokens refill at the rate, up to `burst`; each request takes one"},
      {"leaky_bucket_meter", RateLimiting::leaky_bucket_meter,
       "requests fill a bucket that leaks at the rate; overflow is rejected"},
      {"leaky_bucket_queue", RateLimiting::leaky_bucket_queue,
       "the same, but allowed requests are delayed to leave evenly at the rate (nginx: limit_req)"},
      {"fixed_window", RateLimiting::fixed_window, "one counter, reset in every window"},
      {"sliding_window_log", RateLimiting::sliding_window_log,
       "a log of the requests allowed during the last window"},
      {"sliding_window_counter", RateLimiting::sliding_window_counter,
       "the current window's count, plus the previous window's weighted by its overlap"}};
}

std::unique_ptr<RateLimiter> make_rate_limiter(const RateLimitSettings& settings) {
  const auto [algorithm, limit, window, burst] = settings;
  if (limit <= 0 || window <= Duration::zero() || burst <= 0) {
    throw BadValue("a rate limiter needs a limit, a window and a burst above zero");
  }
  if (window > longest_window) throw BadValue("a rate limiter's window must be at most 10 years");
  switch (algorithm) {
    case RateLimiting::token_bucket:
      return std::make_unique<TokenBucket>(limit, window, burst);
    case RateLimiting::leaky_bucket_meter:
      return std::make_unique<LeakyBucket>(LeakyBucket::Use::meter, limit, window, burst);
    case RateLimiting::leaky_bucket_queue:
      return std::make_unique<LeakyBucket>(LeakyBucket::Use::queue, limit, window, burst);
    case RateLimiting::fixed_window:
      return std::make_unique<FixedWindow>(limit, window);
    case RateLimiting::sliding_window_log:
      return std::make_unique<SlidingWindowLog>(limit, window);
    case RateLimiting::sliding_window_counter:
      return std::make_unique<SlidingWindowCounter>(limit, window);
  }
  return nullptr;
}

}  // namespace faultline
