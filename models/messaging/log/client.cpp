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

Task<> Client::fetch_metadata() {
  constexpr Duration max_backoff = std::chrono::seconds(1);  // retry.backoff.max.ms
  refreshing_ = true;
  Duration backoff = parameters_.producer.retry_backoff;
  while (std::exchange(wanted_, false)) {
    const std::size_t broker = turn_++ % brokers_.size();
    if (metadata_ && !metadata_->brokers[broker].alive && turn_ / brokers_.size() % 2 == 0) {
      wanted_ = true;  // it is asked only every other round
      continue;
    }
    const std::optional<MetadataReply> reply =
        co_await call<Log>(endpoint_, brokers_[broker], GetMetadata{}, max_backoff);
    if (!reply || !reply->accepted()) {
      wanted_ = true;
      co_await Sleep(endpoint_, parameters_.producer.retry_backoff);
      continue;
    }
    refreshed_ = now();
    if (!metadata_ || reply->metadata->version > metadata_->version) {
      metadata_ = reply->metadata;
      if (changed_) changed_();
    }
    const bool leaderless =
        std::ranges::count(metadata_->partitions, no_broker, &PartitionState::leader) > 0;
    wanted_ |= leaderless;
    co_await Sleep(endpoint_, backoff);
    backoff = leaderless ? std::max(backoff, std::min(2 * backoff, max_backoff))
                         : parameters_.producer.retry_backoff;
  }
  refreshing_ = false;
}

}  // namespace faultline::commit_log
