// Backpressure: a node that is asked for more than it can do does not refuse it, but has it wait
// where it comes from.
//
// Between two nodes, requests without an answer fill a *window*, as large as the node behind says
// when the other one connects (HTTP/2 has SETTINGS_MAX_CONCURRENT_STREAMS for it: RFC 9113, section
// 6.5.2). If it is full, the next request waits in front, and each answer lets one go. So the queue
// behind is never longer than the windows of all in front together, and nobody there is refused.
// What comes too fast queues in front instead, and if there are windows before that one as well, in
// front of that; somewhere must be a queue with an end, and there it is refused before anybody has
// worked for it.
//
// A window moves a queue, and does not shorten it: a server that is busy for a share rho of the
// time, with Poisson arrivals and exponential work, has n or more requests for rho^n of the time
// (M/M/1), so that is the share of requests that find a window of n full.
//
// Whoever stops waiting for an answer has the place back, though the node may still be at work.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "sim/components/replication/waiting.hpp"
#include "sim/model/resource.hpp"

namespace faultline {

class Window {
 public:
  explicit Window(std::int64_t size) : free_(size) {}

  /// Takes a place, if there is one.
  bool enter() {
    if (free_ == 0) return false;
    --free_;
    return true;
  }
  /// To be awaited where there was none: whether one came within `patience`.
  auto wait(Endpoint& endpoint, Duration patience) { return line_.until(endpoint, 0, patience); }
  /// Gives a place back: to whoever has waited longest.
  void leave() {
    if (!line_.wake_first()) ++free_;
  }

  std::int64_t free() const { return free_; }

 private:
  std::int64_t free_;
  WaitingLine<int> line_;
};

/// Those of all nodes of a service behind.
class Windows {
 public:
  /// No `size`: everybody takes any number. With an `owner`, each is one of its resources.
  explicit Windows(std::optional<std::int64_t> size, Endpoint* owner = nullptr,
                   const ResourceKind& kind = resources::window)
      : size_(size), owner_(owner), kind_(&kind) {}

  bool limited() const { return size_.has_value(); }
  bool enter(EndpointId node) {
    if (!size_) return true;
    Metered& metered = of(node);
    const bool entered = metered.window.enter();
    report(metered);
    return entered;
  }
  auto wait(EndpointId node, Endpoint& endpoint, Duration patience) {
    return of(node).window.wait(endpoint, patience);
  }
  void leave(EndpointId node) {
    if (!size_) return;
    Metered& metered = of(node);
    metered.window.leave();
    report(metered);
  }
  /// Precondition: there is an owner.
  Resource& resource(EndpointId node) { return *of(node).resource; }

 private:
  struct Metered {
    explicit Metered(std::int64_t size) : window(size) {}
    Window window;
    std::optional<Resource> resource;
  };

  Metered& of(EndpointId node) {
    const auto [place, added] = windows_.try_emplace(node, *size_);
    if (added && owner_ != nullptr) {
      place->second.resource.emplace(*owner_, *kind_, *size_, node);
    }
    return place->second;
  }
  void report(Metered& metered) const {
    if (metered.resource) {
      metered.resource->set_in_use(static_cast<double>(*size_ - metered.window.free()));
    }
  }

  std::optional<std::int64_t> size_;
  Endpoint* owner_;
  const ResourceKind* kind_;
  std::map<EndpointId, Metered> windows_;  ///< of those asked so far
};

}  // namespace faultline
