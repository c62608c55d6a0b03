// A broker's replicas: it serves produce and fetch requests for those that it leads, fetches for
// those that it follows, and keeps their logs.
#pragma once

#include <memory>

#include "models/messaging/log/fetcher.hpp"
#include "models/messaging/log/page_cache.hpp"
#include "models/messaging/log/quorum.hpp"
#include "models/messaging/log/replica.hpp"

namespace faultline::commit_log {

class Replicas final : private Fetcher::Sink {
 public:
  Replicas(BrokerContext& broker, const Quorum& quorum, Disk& disk);

  void start();
  /// Follows the broker's metadata, which is new.
  void update();
  void tick();
  /// Flushes the logs for a clean shutdown, once the controller has moved their leaders.
  void stop() { stopping_ = true; }
  bool leads(PartitionId partition) const { return all_[partition] && all_[partition]->leads(); }

  Task<Produced> on(EndpointId from, const Produce& produce);
  Task<Fetched> on(const Fetch& fetch);
  OffsetsReply on(const ListOffsets& request) const;

 private:
  /// The requests of one client are appended in the order in which they came.
  struct Turns {
    explicit Turns(Endpoint& endpoint) : next(endpoint) {}
    std::uint64_t taken = 0;
    std::uint64_t served = 0;
    messaging::Signal next;
  };

  FetchPosition receive(const FetchedPartition& part, std::span<const Entry> entries) override;
  Task<> digest(Bytes size) override;
  void truncate(PartitionLog& log, Offset offset);
  void move(FetchSession& session, PartitionId partition, FetchPosition position);
  void clear(FetchSession& session);
  FetchedData gather(FetchSession& session);
  Task<> propose_in_sync();
  Task<> maintain_logs();
  Task<> review_followers();
  Task<> shut_down();

  BrokerContext& broker_;
  const Quorum& quorum_;
  Disk& disk_;
  PageCache page_cache_;
  std::vector<std::unique_ptr<Replica>> all_;  ///< by partition; null where it has none
  std::vector<PartitionId> own_;
  std::map<std::uint32_t, FetchSession> sessions_;
  std::map<EndpointId, Turns> turns_;
  std::optional<Fetcher> fetcher_;
  bool proposing_ = false;
  bool stopping_ = false;
  bool stopped_ = false;
};

}  // namespace faultline::commit_log
