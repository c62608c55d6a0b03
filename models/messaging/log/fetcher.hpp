// Fetches partitions from their leaders, for a follower or a consumer: one long poll at a time to
// each leader, in a fetch session.
#pragma once

#include <map>
#include <span>

#include "models/messaging/log/connection.hpp"
#include "models/messaging/records/signal.hpp"

namespace faultline::commit_log {

class Fetcher {
 public:
  class Sink {
   public:
    /// A leader's answer for the partition's present position. Returns the next position.
    virtual FetchPosition receive(const FetchedPartition& part, std::span<const Entry> entries) = 0;
    /// All of a response has been received. The next fetch from that leader waits for this.
    virtual Task<> digest(Bytes size) = 0;
    /// A broker has not answered, or does not lead.
    virtual void leader_is_stale() {}
    virtual void disconnected(BrokerId /*leader*/) {}

   protected:
    ~Sink() = default;
  };

  /// `identity`: what every request says about the reader.
  Fetcher(Endpoint& endpoint, std::vector<EndpointId> brokers, const Parameters& parameters,
          Fetch identity, Sink& sink);

  /// `leader` may be no_broker, for the time being.
  void follow(PartitionId partition, BrokerId leader, FetchPosition position);
  void drop(PartitionId partition);
  FetchPosition position(PartitionId partition) const { return tracks_.at(partition).position; }

 private:
  struct Track {
    BrokerId leader = no_broker;
    FetchPosition position;
  };
  struct Source {
    Source(Endpoint& endpoint, EndpointId broker)
        : connection(endpoint, broker), wanted(endpoint) {}
    Connection connection;
    messaging::Signal wanted;
    std::size_t partitions = 0;
    List<PartitionId> changed;
  };

  Task<> poll(BrokerId leader, Source& source);
  void fill(Fetch& request, BrokerId leader, Source& source) const;
  void receive(BrokerId leader, Source& source, const FetchedData& data);
  Task<> ask_again(Source& source, PartitionId partition);

  Endpoint& endpoint_;
  std::vector<EndpointId> brokers_;
  const ProducerSettings& timers_;
  Fetch identity_;
  Sink& sink_;
  std::map<PartitionId, Track> tracks_;
  std::map<BrokerId, Source> sources_;
};

}  // namespace faultline::commit_log
