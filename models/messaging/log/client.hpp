// What every client of a log has: a copy of the metadata, which it refreshes after errors, and
// connections to the brokers.
#pragma once

#include <functional>
#include <map>

#include "models/messaging/log/connection.hpp"

namespace faultline::commit_log {

class Client {
 public:
  /// `changed` is called when there is new metadata.
  Client(Endpoint& endpoint, const Upstream& log, std::function<void()> changed = {});

  Endpoint& endpoint() const { return endpoint_; }
  Time now() const { return endpoint_.queue().now(); }
  const Parameters& parameters() const { return parameters_; }
  const Layout& layout() const { return *parameters_.layout; }
  Connection& connection(BrokerId broker) {
    return connections_
        .try_emplace(broker, endpoint_, brokers_[broker], parameters_.producer.connect_timeout)
        .first->second;
  }
  const Connection& connection(BrokerId broker) const { return connections_.at(broker); }

  /// Returns the partition's last known state, which has no leader before any metadata has come.
  PartitionState partition(PartitionId id) const {
    return metadata_ ? metadata_->partitions[id] : PartitionState{};
  }
  BrokerId coordinator() const { return metadata_ ? metadata_->coordinator : no_broker; }
  /// Fetches the metadata in the background, until every partition has a leader.
  void refresh();
  /// Refreshes the metadata if it is missing or old (metadata.max.age.ms).
  void refresh_if_old() {
    if (!metadata_ || now() - refreshed_ > std::chrono::minutes(5)) refresh();
  }

  /// One attempt. After a failure it refreshes the metadata and backs off before it returns.
  template <class Message>
  Task<typename Message::Reply> ask_coordinator(const Message& message, Duration timeout) {
    typename Message::Reply reply;
    if (coordinator() != no_broker)
      reply = co_await connection(coordinator()).call(message, timeout);
    if (has_failed(reply.status)) {
      refresh();
      co_await Sleep(endpoint_, parameters_.producer.retry_backoff);
    }
    co_return reply;
  }
  static bool has_failed(Status status) {
    return status == Status::disconnected || status == Status::not_leader;
  }

 private:
  /// The connected broker with the fewest requests in flight, or else the next by round robin.
  BrokerId least_loaded_broker();
  Task<> fetch_metadata();

  Endpoint& endpoint_;
  const Parameters& parameters_;
  std::vector<EndpointId> brokers_;
  std::function<void()> changed_;
  std::map<BrokerId, Connection> connections_;
  Shared<Metadata> metadata_;
  Time refreshed_{};
  std::size_t turn_;
  bool refreshing_ = false;
  bool wanted_ = false;
};

}  // namespace faultline::commit_log
