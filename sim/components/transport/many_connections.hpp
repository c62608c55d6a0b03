// TCP for whoever has connections by the hundred thousand, on each of which there is hardly ever
// anything: what is lost is sent again, and arrives once.
//
//   ManyConnections connections(endpoint, 60s);
//   tell<Listener>(endpoint, client, news, connections.get());
//
// A message that is alone on its connection has none behind it that could tell that it is missing.
// So it waits for its timeout: the round trip and 200 ms, and twice as long each time that it is
// lost again (RFC 6298; see retransmission_timeout.hpp). While nothing is under way, nothing is
// kept. Where many messages share a connection, windows and order matter, too: connection.hpp has
// them, and takes a kilobyte for each.
#pragma once

#include "sim/model/endpoint.hpp"

namespace faultline {

class ManyConnections {
 public:
  /// At which end they were opened: there it counts when either end sends something again.
  enum class Opener { sender, receiver };
  /// Of `sender`, which must outlive them, to anybody. `patience`: for how long a message is tried.
  ManyConnections(Endpoint& sender, Duration patience, Opener opener = Opener::sender);
  ManyConnections(const ManyConnections&) = delete;
  ManyConnections& operator=(const ManyConnections&) = delete;
  /// What is lost from now on stays so.
  ~ManyConnections();

  Transport* get() const { return all_.get(); }

 private:
  TransportRef all_;
};

}  // namespace faultline
