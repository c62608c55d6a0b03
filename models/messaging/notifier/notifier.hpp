// A notifier: tells clients what others write, so that they need not ask for it again and again.
//
//     author --write--> a node --> the store behind it
//                        |  \--> the other nodes
//                        v           v
//                   its subscribers  theirs
//
// A write that the store has accepted is news to whoever is subscribed to its key, at whichever
// node. How he is told is his choice (`subscribe` in a workload). If a message takes h one way, the
// news reaches him, counted from when his node has it, after
//
//   short polling       h, and whatever is left of the interval I until he asks again: I/2 in the
//                       mean. N clients ask N / I times a second, whether there is news or not
//   long polling        h, if he waits. While he is on his way back, 2h after each answer, news has
//                       to wait, so it takes up to 3h (RFC 6202, section 2.2). With x pieces of
//                       news in the mean in that time, the mean delay is
//                       h (2x + e^-x) / (x + e^-x), and there are 1 / (x + e^-x) requests for each
//   server-sent events, WebSockets    h
//
// What the last three cost is not requests but connections: memory for each, and a heartbeat now
// and then, or nobody would know that the other end is gone. Between these two it is a matter of
// taste as long as clients only listen; but server-sent events come back by themselves and say what
// they had last, and over a WebSocket the application has to do it (`resumes`).
//
// 1. *Fan-out.* A node tells its subscribers one after the other: the last of N hears after N times
//    `message_work`. More nodes share that; but each node hears of every write.
//
// 2. *The reconnection storm.* When a node dies, its operating system closes its connections, and
//    all its clients turn to the others at once. Each has to be greeted, authenticated, subscribed
//    (`connection_work`, and the signature of TLS). If N of them keep c cores busy for longer than
//    they are willing to wait, they give up and come again, while the nodes still work on requests
//    that nobody waits for: load that does not go away when its cause has. Cures are clients who
//    wait for a random time first, and nodes that refuse what they cannot do in time (`backlog`).
//
// 3. *What was missed.* A node remembers the latest news (recent_news.hpp). Who comes back says
//    what he had last, and gets what came after it, from any node.
//
// Nodes tell each other until it is acknowledged, or forgotten. The order of two writes of the same
// instant may differ from node to node, and so from reader to reader: who needs one order has to
// get it from the store. Nor do messages to a reader keep their order, as they would by TCP: if one
// is lost, and the node dies before it has sent it again, a reader who has had a later one misses
// it.
//
// Where to find it: audience.hpp who waits; recent_news.hpp what was; notifier.cpp the rest.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "models/messaging/notifier/audience.hpp"
#include "models/messaging/notifier/events.hpp"
#include "models/messaging/notifier/recent_news.hpp"
#include "sim/components/rpc/caller.hpp"
#include "sim/components/transport/fifo.hpp"
#include "sim/components/transport/many_connections.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/listener.hpp"
#include "sim/model/resource.hpp"

namespace faultline::notifier {

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  Duration request_work = std::chrono::microseconds(50);
  Duration message_work = std::chrono::microseconds(10);
  Duration connection_work = std::chrono::microseconds(200);
  Bytes connection_memory = 24'000;
  std::optional<std::int64_t> connections;
  std::int64_t backlog = 10'000;
  Duration heartbeat = std::chrono::seconds(30);
  Duration remembers = std::chrono::seconds(60);
  CallSettings call;
};

/// Between the nodes: one has taken a write.
struct Publish {
  static constexpr std::string_view name = "publish";
  struct Reply {
    static constexpr std::string_view name = "published";
  };
  Key key = 0;
  NewsId id = no_news;
  Bytes size = 0;
  Bytes bytes() const { return 32 + size; }
};

class Notifier : public ModelNode<Notifier> {
 public:
  using Parameters = notifier::Parameters;
  static constexpr std::string_view name = "notifier";
  static constexpr std::string_view summary =
      "Push to clients: polling, server-sent events or WebSockets (Socket.IO, Pusher).";
  static constexpr bool tells_news = true;

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static const Figures& figures();
  static bool serves(const Parameters&, OperationKind kind) { return is_of_registers(kind); }

  Notifier(Context& context, const Parameters& parameters);

  void start() override { spawn(keep_in_touch()); }
  Task<Response> serve(Request request) override;
  Task<> subscribe(EndpointId client, Subscribe wish) override;
  void unsubscribe(Ticket ticket) override {
    audience_.remove(ticket);
    report_connections();
  }
  void hang_up() override;
  Gauges gauges() const override;
  using ModelNode::on;
  Task<Publish::Reply> on(EndpointId, Publish publish);

 private:
  // ---- who asks
  Duration work_of(const Subscribe& wish) const;
  void answer(EndpointId client, const Subscribe& wish);
  void refuse(EndpointId client, const Subscribe& wish);
  Ticket hold(EndpointId client, const Subscribe& wish);
  bool is_full() const;
  void report_connections();
  // ---- who is told
  void learn(const News& news);
  Task<> tell_lines(std::vector<Ticket> all, std::optional<News> news);
  std::size_t messages_at_once() const;
  Task<> tell_node(EndpointId node, News news, Time forgotten);
  Task<bool> node_hears(EndpointId node, News news);
  Task<> keep_in_touch();
  void tell_line(Ticket ticket, const std::optional<News>& news);
  void send(EndpointId client, Notification& told, std::span<const News> news, Bytes overhead);

  Time elapsed() const { return context_.elapsed(); }

  struct Due {
    Time at;
    Ticket ticket;
  };
  /// Another node, as this one knows it.
  struct Fellow {
    struct Missed {
      News news;
      Time forgotten;
    };
    bool silent = false;
    Fifo<Missed> missed;  ///< what it is told when it answers again
  };

  const Parameters& parameters_;
  ManyConnections connections_;  ///< to all clients
  std::optional<Caller> store_;  ///< nothing if there is nobody behind
  RecentNews recent_;
  Audience audience_;
  Fifo<Due> silent_;  ///< when each line hears something at the latest
  std::map<EndpointId, Fellow> fellows_;
  std::set<EndpointId> clients_;  ///< those who have connected
  std::int64_t waiting_ = 0;      ///< requests that have yet to be worked on
  Resource backlog_;
  std::optional<Resource> connection_limit_;
};

}  // namespace faultline::notifier
