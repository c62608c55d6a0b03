// What publishers and consumers share: a connection to the leader, opened again whenever it closes
// or another node has taken over.
#pragma once

#include <memory>
#include <vector>

#include "models/messaging/queue/socket.hpp"
#include "sim/model/context.hpp"

namespace faultline::queue {

struct Parameters;

struct Opened {
  static constexpr std::string_view name = "opened";
  static Bytes bytes() { return 32; }
  bool accepted() const { return term > 0; }

  Socket::Address address;
  std::uint64_t term = 0;
};

/// Goes to all replicas. The leader accepts it, if its term is after `after`.
struct Open {
  static constexpr std::string_view name = "open";
  static Bytes bytes() { return 32; }
  /// How long a node that does not lead waits for the outcome of an election.
  static constexpr Duration held_for = std::chrono::milliseconds(500);
  using Reply = Opened;

  Socket::Address address;
  std::uint64_t after;
};

class Client : private Socket::Listener {
 public:
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

 protected:
  Client(Endpoint& endpoint, const Upstream& broker);
  ~Client() = default;

  /// Does nothing the second time.
  void connect();
  /// Null without a connection.
  Socket* socket() const { return socket_.get(); }
  const Parameters& broker_parameters() const { return parameters_; }
  EndpointId first_replica() const { return replicas_.front(); }

  virtual void on_open() = 0;
  virtual void on_frames(std::span<const Frame> frames) = 0;
  virtual void on_close() = 0;
  /// An attempt to connect has failed.
  virtual void on_unreachable() {}

 private:
  void received(Socket&, std::span<const Frame> frames) final { on_frames(frames); }
  void closed(Socket&) final;
  Task<> maintain();
  Task<> find_leader(Duration round_trip);

  Endpoint& endpoint_;
  const Parameters& parameters_;
  std::vector<EndpointId> replicas_;
  bool started_ = false;
  std::shared_ptr<Socket> socket_;
  std::uint64_t term_ = 0;  ///< It is the term of the leader at the other end.
  messaging::Signal closed_;
};

}  // namespace faultline::queue
