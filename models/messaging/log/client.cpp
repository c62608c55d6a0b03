#include "models/messaging/log/client.hpp"

#include "models/messaging/log/monitor.hpp"

namespace faultline::commit_log {

Client::Client(Endpoint& endpoint, const Upstream& log, std::function<void()> changed)
    : endpoint_(endpoint),
      parameters_(*static_cast<const Parameters*>(log.parameters)),
      brokers_(log.nodes),
      changed_(std::move(changed)),
      turn_(index_of(endpoint.id())) {
  // A run begins with clients that have been connected for a while.
  if (now() == Time{}) metadata_ = LogMonitor::of(log).replicated().metadata;
}

void Client::refresh() {
  wanted_ = true;
  if (!refreshing_) endpoint_.tasks().spawn(fetch_metadata());
}

BrokerId Client::least_loaded_broker() {
  const auto load = [this](BrokerId broker) {
    const bool listed = !metadata_ || metadata_->brokers[broker].alive;
    return listed && connection(broker).is_ready() ? connection(broker).in_flight() : SIZE_MAX;
  };
  auto best = static_cast<BrokerId>(turn_ % brokers_.size());
  for (std::size_t i = 1; i < brokers_.size() && load(best) > 0; ++i) {
    const auto other = static_cast<BrokerId>((turn_ + i) % brokers_.size());
    if (load(other) < load(best)) best = other;
  }
  turn_ = best + std::size_t{1};
  return best;
}

Task<> Client::fetch_metadata() {
  constexpr Duration max_backoff = std::chrono::seconds(1);  // retry.backoff.max.ms
  refreshing_ = true;
  Duration backoff = parameters_.producer.retry_backoff;
  while (std::exchange(wanted_, false)) {
    Connection& broker = connection(least_loaded_broker());
    const Duration timeout = parameters_.producer.request_timeout;
    const bool connected = co_await broker.connect(timeout, max_backoff);
    const GetMetadata request;
    MetadataReply reply;
    if (connected) reply = co_await broker.call(request, timeout);
    if (!reply.accepted()) {
      wanted_ = true;
      co_await Sleep(endpoint_, parameters_.producer.retry_backoff);
      continue;
    }
    refreshed_ = now();
    if (!metadata_ || reply.metadata->version > metadata_->version) {
      metadata_ = reply.metadata;
      if (changed_) changed_();
    }
    const bool leaderless =
        std::ranges::contains(metadata_->partitions, no_broker, &PartitionState::leader);
    wanted_ |= leaderless;
    co_await Sleep(endpoint_, backoff);
    backoff = leaderless ? std::max(backoff, std::min(2 * backoff, max_backoff))
                         : parameters_.producer.retry_backoff;
  }
  refreshing_ = false;
}

}  // namespace faultline::commit_log
