// The events that have a Reason (sim/model/event_kind.hpp), by interval of the time series.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/model/observer.hpp"

namespace faultline {

class ReasonLog {
 public:
  /// All events of one service with one reason in one interval.
  struct Entry {
    std::uint32_t service = 0;
    const Reason* reason = nullptr;
    std::uint64_t count = 0;
    // These members describe the last of the events.
    Time at{};
    EndpointId node{};
    std::uint64_t number = 0;
  };

  void add(std::uint32_t service, const Reason& reason, Time at, EndpointId node,
           std::uint64_t number) {
    std::vector<Entry>& open = intervals_.back();
    auto entry = std::ranges::find_if(
        open, [&](const Entry& each) { return each.reason == &reason && each.service == service; });
    if (entry == open.end()) entry = open.emplace(entry);
    *entry = {service, &reason, entry->count + 1, at, node, number};
  }
  void close_interval() { intervals_.emplace_back(); }
  const std::vector<std::vector<Entry>>& intervals() const { return intervals_; }

 private:
  std::vector<std::vector<Entry>> intervals_{1};
};

}  // namespace faultline
