// A partitioned, replicated log, as Apache Kafka is (Kreps et al., 2011). Each node is a broker.
//
// 1. A topic is divided into partitions, each an append-only log with a leader and followers that
//    fetch from it (replicas.hpp). A record is committed, and visible to consumers, once all
//    in-sync replicas have it: it then lies below the high watermark.
// 2. Nothing is synced to disk by default. Replication is what makes a record durable.
// 3. A controller, elected by a majority of the brokers (quorum.hpp), notices dead brokers and
//    picks new leaders among the in-sync replicas (controller.hpp).
// 4. Producers batch, retry and number their batches (producer.hpp). Consumers divide the
//    partitions among their group and commit offsets (consumer.hpp, groups.hpp), in a transaction
//    with their output if they want exactly-once processing (transactions.hpp).
#pragma once

#include <memory>

#include "models/messaging/log/messages.hpp"
#include "models/messaging/records/publish.hpp"

namespace faultline::commit_log {

class Log final : public ModelNode<Log>, public messaging::Broker {
 public:
  using Parameters = commit_log::Parameters;
  using Durable = Disk;
  using Implements = Interfaces<messaging::Broker>;
  static constexpr std::string_view name = "log";
  static constexpr std::string_view summary =
      "Partitioned, replicated log with consumer groups and transactions (Kafka).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Claims claims(const Parameters& parameters, const ServiceView& service);
  static DataKind data_kind(const Parameters&) { return DataKind::opaque; }
  static bool serves(const Parameters&, OperationKind kind) { return messaging::publishes(kind); }
  /// Returns the first partition's replicas for any key, so faults aim at its leader and followers.
  static std::vector<EndpointId> replica_nodes(const Parameters& parameters,
                                               const ServiceView& service, Key key);
  static const Figures& figures();
  static std::unique_ptr<Monitor> monitor(const Parameters& parameters, const Service& service);
  static std::unique_ptr<Driver> driver(const Parameters& parameters, Endpoint& client,
                                        const Upstream& log);

  Log(Context& context, const Parameters& parameters, Disk& disk);
  ~Log() override;

  void start() override;
  void begin_shutdown() override;
  Gauges gauges() const override;
  Task<Response> serve(Request request) override;
  Obstacle obstacle(const Inquiry& inquiry) const override;

  using ModelNode::on;
  Ack on(EndpointId from, const Announce& announce);
  Ack on(EndpointId from, Vote vote);
  Ack on(EndpointId from, Replicate replicate);
  Task<Ack> on(EndpointId from, BrokerHeartbeat heartbeat);
  Ack on(EndpointId from, Handshake handshake);
  MetadataReply on(EndpointId from, GetMetadata request);
  OffsetsReply on(EndpointId from, const ListOffsets& request);
  Ack on(EndpointId from, Heartbeat heartbeat);
  Task<Ack> on(EndpointId from, LeaveGroup leave);
  // A message outlives its handler.
  Task<Ack> on(EndpointId from, const AlterPartitions& request);
  Task<Produced> on(EndpointId from, const Produce& produce);
  Task<Fetched> on(EndpointId from, const Fetch& fetch);
  Task<Assignment> on(EndpointId from, const JoinGroup& join);
  Task<OffsetsReply> on(EndpointId from, const FetchOffsets& request);
  Task<Ack> on(EndpointId from, const CommitOffsets& commit);
  Task<Ack> on(EndpointId from, const UpdateTransaction& update);

 private:
  struct Parts;

  Task<> send_heartbeats();
  Task<> keep_time();

  std::unique_ptr<Parts> parts_;
};

}  // namespace faultline::commit_log
