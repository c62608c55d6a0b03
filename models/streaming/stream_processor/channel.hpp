// The bounded buffer between two stages of a pipeline.
#pragma once

#include <cstdint>
#include <deque>

#include "models/messaging/records/record.hpp"
#include "models/messaging/records/signal.hpp"
#include "models/streaming/job/sink.hpp"

namespace faultline::stream_processor {

struct Element {
  enum class Kind : std::uint8_t { record, watermark, barrier };
  Kind kind = Kind::record;
  streaming::Output::Kind output = streaming::Output::Kind::result;  ///< on the way to the sink
  messaging::Delivery delivery{};
  Time time{};  ///< a record's event time, or the watermark
};

/// The writer waits for space before it takes its next input, so all output of one input fits.
struct Channel {
  Channel(Endpoint& endpoint, std::size_t size)
      : capacity(size), filled(endpoint), drained(endpoint) {}

  bool full() const { return elements.size() >= capacity; }
  void push(const Element& element) {
    elements.push_back(element);
    filled.notify();
  }
  Element pop() {
    const Element first = elements.front();
    elements.pop_front();
    if (!full()) drained.notify();
    return first;
  }

  std::size_t capacity;
  std::deque<Element> elements;
  messaging::Signal filled;
  messaging::Signal drained;
};

}  // namespace faultline::stream_processor
