// The producer of a broker's client library. Each model of a broker derives its own, which batches,
// sends and retries, and gives it out as its driver.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "models/messaging/records/broker_monitor.hpp"
#include "models/messaging/records/signal.hpp"
#include "sim/core/pool_containers.hpp"
#include "sim/model/driver.hpp"

namespace faultline::messaging {

class Producer : public Driver {
 public:
  Producer(Endpoint& endpoint, BrokerMonitor& broker);
  ~Producer() override;
  /// Precondition: `broker` is one.
  static std::unique_ptr<Producer> of(Endpoint& endpoint, const Upstream& broker);

  /// Publishes what a write says (publish.hpp).
  Task<Response> call(Request request, Duration timeout) final;
  /// Hands over a record that BrokerMonitor::create() has made.
  void publish(RecordId id);
  /// Publishes `count` consecutive records, and succeeds once all are acknowledged.
  Task<Response> publish_and_wait(RecordId first, std::uint32_t count,
                                  std::optional<Duration> timeout = std::nullopt);

  BrokerMonitor& broker() const { return broker_; }

 protected:
  /// Must lead to one complete() for the record, now or later. It does not wait.
  virtual void send(RecordId id) = 0;
  void complete(std::span<const RecordId> records, Outcome outcome, Error error = Error::none);
  /// Whether a message of `size` exceeds the limit of the broker that has the node `peer`. If so,
  /// it counts as refused.
  bool is_too_large(Bytes size, std::optional<Bytes> limit, EndpointId peer);

  Endpoint& endpoint() const { return endpoint_; }
  /// No other producer of the broker has it, nor this one's successor after a restart.
  std::uint32_t producer_id() const { return id_; }

 private:
  class Call;

  Endpoint& endpoint_;
  BrokerMonitor& broker_;
  std::uint32_t id_;
  PoolMap<RecordId, Call*> calls_;  ///< The waiting calls are keyed by their last record.
};

}  // namespace faultline::messaging
