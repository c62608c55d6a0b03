// Hot keys: which they are, and what a router knows of them.
//
// A key is hot if more than a share of all requests that come by way of this router want it. That
// is counted by Space-Saving (components/sketches/space_saving.hpp) for a second at a time, with so
// many counters that an error is half that share at most. There can be only a few such keys, so the
// router has room for the last answer of each, and for `ttl` it answers reads by that.
//
// Nobody tells it what others write: what it says may be as old as `ttl`. That is the price, and
// with one of 100 ms a shard sees ten reads a second from each router, however many fans there are.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <optional>

#include "sim/components/sketches/space_saving.hpp"
#include "sim/model/request.hpp"

namespace faultline::sharded {

class HotKeys {
 public:
  /// `share` of all requests: above 0.
  HotKeys(double share, Duration ttl)
      : share_(share),
        ttl_(ttl),
        counts_(static_cast<std::size_t>(std::ceil(2 / std::max(share, 1e-4)))) {}

  void asked_for(Key key, Time now) {
    if (now >= over_) begin_anew(now);
    counts_.add(key);
  }

  /// The last answer to a read of `key`, if it is hot and the answer is not too old.
  std::optional<Response> answer(Key key, Time now) const {
    const auto hot = hot_.find(key);
    if (hot == hot_.end() || now >= hot->second.until) return std::nullopt;
    return hot->second.answer;
  }
  /// What a read that was sent `asked` has brought.
  void answered(Key key, const Response& answer, Time asked) {
    const auto hot = hot_.find(key);
    if (hot == hot_.end() || !answer.accepted() || answer.degraded()) return;
    if (asked < hot->second.written) return;
    hot->second.answer = answer;
    hot->second.until = asked + ttl_;
  }
  /// What was read before is worth nothing any more, whenever the answer comes.
  void written(Key key, Time now) {
    const auto hot = hot_.find(key);
    if (hot == hot_.end()) return;
    hot->second.until = Time::min();
    hot->second.written = now;
  }

 private:
  struct Known {
    Response answer;
    Time until = Time::min();
    Time written = Time::min();  ///< by way of this router
  };

  /// A second is over: what was hot in it is so for the next one.
  void begin_anew(Time now) {
    std::map<Key, Known> hot;
    const double least = share_ * static_cast<double>(counts_.added());
    for (const SpaceSaving::Counter& counter : counts_.counters()) {
      if (counter.at_least() < 2 || static_cast<double>(counter.at_least()) < least) continue;
      hot.emplace(counter.element, hot_[counter.element]);
    }
    hot_ = std::move(hot);
    counts_.clear();
    over_ = now + std::chrono::seconds(1);
  }

  double share_;
  Duration ttl_;
  SpaceSaving counts_;
  Time over_ = Time::min();
  std::map<Key, Known> hot_;
};

}  // namespace faultline::sharded
