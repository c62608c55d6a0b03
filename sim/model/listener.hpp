// A client who can be told something that he has not just asked for: he holds a connection open.
#pragma once

#include "sim/model/news.hpp"
#include "sim/model/node.hpp"

namespace faultline {

class Listener : public Node {
 public:
  using Node::Node;
  using Node::on;

  virtual void hear(EndpointId from, const Notification& told) = 0;
  /// All connections to that node are closed.
  virtual void lose(EndpointId node) = 0;

  void on(EndpointId from, const Notification& told) { hear(from, told); }
  void on(EndpointId from, Goodbye) { lose(from); }
  /// Nobody asks a client.
  Task<Response> serve(Request) final { co_return refused(Error::unavailable); }
};

}  // namespace faultline
