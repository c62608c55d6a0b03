// A client library with a connection to every node: gRPC's round robin, or the server monitors of
// MongoDB's drivers. A request that times out tells it nothing, so a silent node keeps its role
// until silence_timeout or until a leader of a later term appears. MongoDB's drivers pick two
// suitable nodes at random, and take the one with fewer requests in flight.
#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/components/rpc/library/client_library.hpp"
#include "sim/core/random.hpp"
#include "sim/model/context.hpp"

namespace faultline {
namespace {

class EveryNode final : public ClientLibrary {
 public:
  using ClientLibrary::ClientLibrary;

 private:
  /// Nodes count as equally near within this round trip (MongoDB: localThresholdMS).
  static constexpr Duration latency_window = std::chrono::milliseconds(15);

  bool is_round_robin() const { return policy_->discovery == ClientPolicy::Discovery::round_robin; }

  Connection* choose(const Request& request, EndpointId tried, Duration timeout) override {
    const bool reads = request.reads();
    if (!std::exchange(started_, true)) {
      for (Connection& each : connections_) run_in_background(watch(each, timeout));
    }
    usable_.clear();
    for (Connection& each : connections_) {
      if (each.takes(reads) && !is_deposed(each)) usable_.push_back(&each);
    }
    const auto is_spared = [](const Connection* each) { return each->role->last_resort; };
    if (reads && !std::ranges::all_of(usable_, is_spared)) std::erase_if(usable_, is_spared);
    if (usable_.empty()) return nullptr;
    if (usable_.size() > 1) std::erase(usable_, connection_to(tried));
    if (is_round_robin()) return usable_[turn_++ % usable_.size()];
    const Duration nearest = std::ranges::min(usable_, {}, &Connection::distance)->distance;
    std::erase_if(usable_, [&](const Connection* each) {
      return 2 * (each->distance - nearest) > latency_window;
    });
    if (usable_.size() == 1) return usable_.front();
    choices_.shuffle(usable_);
    return std::ranges::min(usable_[0], usable_[1], {}, &Connection::in_flight);
  }

  bool is_deposed(const Connection& connection) const {
    return !is_round_robin() && connection.leads() && connection.role->term < newest_term_;
  }

  /// A monitor waits connect_timeout beyond its next heartbeat, and the two make silence_timeout.
  /// The seed decides where in that cycle the run begins.
  Duration since_heartbeat() const {
    const Duration silence = *policy_->silence_timeout;
    const Duration period = silence - policy_->connect_timeout.value_or(silence);
    if (is_round_robin() || period <= Duration::zero()) return {};
    return (now().time_since_epoch() + from_seconds(phase_ * seconds(period))) % period;
  }

  Task<> watch(Connection& connection, Duration timeout) {
    for (int failures = 0;;) {
      if (connection.role) {
        const Time asked = now();
        co_await refresh(connection, since_heartbeat());
        // A monitor keeps a moving average of the round trip.
        if (connection.role) connection.distance += ((now() - asked) / 2 - connection.distance) / 5;
      } else {
        co_await open(connection, policy_->connect_timeout.value_or(timeout));
        failures = connection.role ? 0 : failures + 1;
      }
      if (connection.leads()) newest_term_ = std::max(newest_term_, connection.role->term);
      wake_requests();
      if (!is_round_robin() && !connection.role && failures == 0) continue;  // one retry at once
      const Duration backoff = reconnect_delay(failures);
      co_await Sleep(client_, connection.role ? poll_interval : backoff);
    }
  }

  std::vector<Connection*> usable_;  ///< scratch
  std::uint64_t newest_term_ = 0;    ///< This is the highest term of any leader seen.
  const double phase_ =
      RandomStream(client_.world().seed, "monitor/" + client_.name()).uniform(0, 1);
  std::size_t turn_ = 0;
  bool started_ = false;
};

}  // namespace

std::shared_ptr<ClientLibrary> connect_to_every_node(const ClientPolicy& policy, Endpoint& client,
                                                     const std::vector<EndpointId>& nodes) {
  return std::make_shared<EveryNode>(policy, client, nodes);
}

}  // namespace faultline
