// Those who wait for news at a node: streams that are open, polls that are held.
//
// Each takes some 40 bytes, comes and goes in constant time, and is found by its key. While a node
// goes through the subscribers of a key, others come and go; so it goes by tickets, and looks if
// each is still good when it is his turn.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/core/flat_map.hpp"
#include "sim/model/endpoint.hpp"
#include "sim/model/news.hpp"

namespace faultline::notifier {

/// A connection that is held for somebody.
struct Line {
  Key key = 0;
  NewsId last = no_news;  ///< that he has had; of a stream, when it was opened
  EndpointId client{};
  std::uint32_t subscriber = 0;
  std::uint32_t request = 0;
  std::uint32_t answer_size = 0;  ///< of a poll
  std::uint32_t number = 0;       ///< of its ticket; 0: it is free
  std::uint32_t position = 0;     ///< among the lines of its key
  Delivery by = Delivery::websocket;
};

class Audience {
 public:
  Ticket add(Line line) {
    std::uint32_t place = 0;
    if (free_.empty()) {
      place = static_cast<std::uint32_t>(lines_.size());
      lines_.emplace_back();
    } else {
      place = free_.back();
      free_.pop_back();
    }
    std::vector<std::uint32_t>& of_key = by_key_[line.key];
    line.number = ++numbers_;
    line.position = static_cast<std::uint32_t>(of_key.size());
    of_key.push_back(place);
    lines_[place] = line;
    return {place, line.number};
  }

  /// Null if it is not held any more, or never was: a refusal has a ticket for nothing.
  const Line* find(Ticket ticket) const {
    const bool held = ticket.number != 0 && ticket.place < lines_.size() &&
                      lines_[ticket.place].number == ticket.number;
    return held ? &lines_[ticket.place] : nullptr;
  }

  void remove(Ticket ticket) {
    if (find(ticket) == nullptr) return;
    Line& line = lines_[ticket.place];
    std::vector<std::uint32_t>& of_key = by_key_[line.key];
    of_key[line.position] = of_key.back();  // the last takes its position
    lines_[of_key.back()].position = line.position;
    of_key.pop_back();
    line.number = 0;
    free_.push_back(ticket.place);
  }

  std::vector<Ticket> of(Key key) const {
    std::vector<Ticket> all;
    const auto lines = by_key_.find(key);
    if (lines == by_key_.end()) return all;
    all.reserve(lines->second.size());
    for (const std::uint32_t place : lines->second) all.push_back({place, lines_[place].number});
    return all;
  }

  std::size_t size() const { return lines_.size() - free_.size(); }

 private:
  std::vector<Line> lines_;
  std::vector<std::uint32_t> free_;
  FlatMap<Key, std::vector<std::uint32_t>> by_key_;
  std::uint32_t numbers_ = 0;
};

}  // namespace faultline::notifier
