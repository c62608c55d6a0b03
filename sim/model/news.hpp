// What crosses between clients who want to hear of changes and a service that tells of them.
//
// A write is *news* to whoever is subscribed to its key. How he hears of it is his choice
// (Delivery). What he says is always the same: "of this key, what came after the last that I had?"
// (Subscribe); and what he is told says up to where he now has everything (Notification).
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <span>
#include <string_view>

#include "sim/check/history/operation.hpp"
#include "sim/engine/topology.hpp"

namespace faultline {

/// Ways to hear of changes.
enum class Delivery : std::uint8_t {
  short_polling,       ///< asks every so often, and is answered at once
  long_polling,        ///< asks, is answered when there is news, or after a while, and asks again
  server_sent_events,  ///< asks once: the answer never ends
  websocket            ///< has a connection on which both may say something at any time
};
constexpr bool is_stream(Delivery by) {
  return by == Delivery::server_sent_events || by == Delivery::websocket;
}

/// Names a write that others are told of: the number of its operation, from 1. Later writes have
/// greater numbers, as with ids that are made from the time.
using NewsId = std::uint64_t;
inline constexpr NewsId no_news = 0;
/// In place of the last that a client had: it wants to hear only of what is still to come.
inline constexpr NewsId only_new = std::numeric_limits<NewsId>::max();

/// Names a connection that a server holds; another one in its place has another number.
struct Ticket {
  std::uint32_t place = 0;
  std::uint32_t number = 0;
};

/// Asks for the news of a key.
struct Subscribe {
  static constexpr std::string_view name = "subscribe";
  using Reply = void;

  Key key = 0;
  NewsId last = only_new;        ///< that the client has had
  std::uint32_t subscriber = 0;  ///< who asks, among those behind one endpoint
  std::uint32_t request = 0;     ///< his how many-th; he listens to no answer to an earlier one
  Delivery by = Delivery::websocket;
  /// Over a connection that has just been made. The answer to that comes at once in any case: it
  /// says that somebody is there.
  bool connects = false;
  Duration handshake{0};  ///< what the server had to compute for it
  Bytes size = 0;
  Bytes answer_size = 0;  ///< what the answer weighs beside the news in it

  static bool once() { return true; }  ///< connections double nothing
  Bytes bytes() const { return size; }
};

/// Says that nobody listens at that end of a connection, as TCP's reset does.
struct Unsubscribe {
  static constexpr std::string_view name = "unsubscribe";
  using Reply = void;
  Ticket ticket;
  static Bytes bytes() { return 0; }
};

/// News for a subscriber, or a sign that the server is still there.
struct Notification {
  static constexpr std::string_view name = "notification";
  static constexpr std::size_t most = 8;  ///< news in one
  using Reply = void;

  Key key = 0;
  std::array<std::uint32_t, most> writes{};  ///< NewsIds, the oldest first; an operation's is short
  std::uint8_t count = 0;
  bool more = false;     ///< there is more: ask again
  bool refused = false;  ///< the server cannot serve him: ask another one
  std::uint32_t subscriber = 0;
  std::uint32_t request = 0;  ///< that it answers
  NewsId last = only_new;     ///< with this he has had all up to here; only_new: as before
  Ticket ticket;              ///< of a stream
  Duration heartbeat{0};      ///< for how long the server is silent at most
  Bytes size = 0;

  void add(NewsId news) { writes[count++] = static_cast<std::uint32_t>(news); }
  std::span<const std::uint32_t> news() const { return {writes.data(), count}; }
  static bool once() { return true; }
  Bytes bytes() const { return size; }
};

/// The process at the other end is gone, and its operating system has closed its connections. One
/// for all clients behind an endpoint.
struct Goodbye {
  static constexpr std::string_view name = "goodbye";
  using Reply = void;
  static Bytes bytes() { return 0; }
};

}  // namespace faultline
