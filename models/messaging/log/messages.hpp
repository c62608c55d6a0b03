// What clients and brokers say to each other: Kafka's requests, reduced to what decides behaviour.
#pragma once

#include <string_view>
#include <vector>

#include "models/messaging/log/partition_log.hpp"
#include "sim/core/pool_containers.hpp"

namespace faultline::commit_log {

template <class T>
using List = PoolVector<T>;
using GroupId = std::uint32_t;
/// Members of a group sort by node, then by consumer within the node.
using MemberId = std::uint64_t;
using Offsets = std::vector<std::pair<PartitionId, Offset>>;

inline constexpr Bytes header_bytes = 40;

enum class Status : std::uint8_t {
  disconnected,  ///< no answer: the request may have had its effect
  ok,
  not_leader,  ///< or not the coordinator, or not the controller
  not_enough_replicas,
  out_of_sequence,
  unconfirmed,  ///< appended, but not known to be committed
  fenced,       ///< The member or the transaction has been replaced.
  no_session,
  diverged,  ///< the reader has records that the leader has not
  deleted,   ///< the offset lies before the start of the log
  rebalancing
};

struct Ack {
  static constexpr std::string_view name = "ack";
  static Bytes bytes() { return header_bytes; }
  bool accepted() const { return status == Status::ok; }
  Status status = Status::disconnected;
};

/// A request with the reply R. The host of a dead broker resets the connection.
template <class R>
struct RequestFor {
  using Reply = R;
  static constexpr bool sees_resets = true;
  static R reset(bool) { return {}; }
  static Bytes bytes() { return header_bytes; }
};

// Between brokers and the controller.

/// The active controller's heartbeat, with the metadata.
struct Announce : RequestFor<Ack> {
  static constexpr std::string_view name = "metadata update";
  std::uint64_t term = 0;
  Shared<Metadata> metadata;
};

struct Vote : RequestFor<Ack> {
  static constexpr std::string_view name = "vote";
};

/// Stands for the replication of a change of the metadata, of a group or of a transaction.
struct Replicate : RequestFor<Ack> {
  static constexpr std::string_view name = "replicate";
};

struct BrokerHeartbeat : RequestFor<Ack> {
  static constexpr std::string_view name = "broker heartbeat";
  Incarnation incarnation{};
  bool clean = false;
  bool stopping = false;
};

struct AlterPartitions : RequestFor<Ack> {
  static constexpr std::string_view name = "alter partitions";
  Bytes bytes() const { return header_bytes + 24 * in_sync.size(); }
  Shared<Metadata> basis;
  std::vector<std::pair<PartitionId, ReplicaSet>> in_sync;
};

// Between clients and brokers.

/// Stands for TCP's handshake and the ApiVersions request that follows it.
struct Handshake : RequestFor<Ack> {
  static constexpr std::string_view name = "handshake";
};

struct MetadataReply : Ack {
  static constexpr std::string_view name = "metadata";
  Bytes bytes() const { return header_bytes + (metadata ? 30 * metadata->partitions.size() : 0); }
  Shared<Metadata> metadata;
};

struct GetMetadata : RequestFor<MetadataReply> {
  static constexpr std::string_view name = "get metadata";
};

struct Produced : Ack {
  static constexpr std::string_view name = "produced";
  Bytes bytes() const { return header_bytes + 24 * results.size(); }
  Status result(std::size_t i) const { return accepted() ? results[i] : status; }
  List<Status> results;
};

struct Produce : RequestFor<Produced> {
  static constexpr std::string_view name = "produce";
  struct Item {
    PartitionId partition = 0;
    Shared<Batch> batch;
    /// The producer has finished with all its earlier batches, so a gap before this one is final.
    /// Kafka's producer says so by a new epoch.
    bool oldest = false;
  };
  Bytes bytes() const { return header_bytes + size; }
  Shared<List<Item>> items;
  Bytes size = 0;
  bool waits_for_replicas = true;
};

/// Where a follower or a consumer is in a partition.
struct FetchPosition {
  Offset offset = 0;
  Epoch leader_epoch = no_epoch;  ///< as it knows it; no_epoch: it wants the partition no more
  Epoch last_epoch = no_epoch;    ///< The record before the offset has it, if known.
};

struct FetchedPartition {
  PartitionId partition = 0;
  FetchPosition from;
  Status status = Status::ok;
  Offset next = 0;  ///< where to go on: after the entries, where the logs diverge, or the log start
  Epoch epoch = no_epoch;  ///< The record before `next` has this epoch.
  Offset high_watermark = 0;
  std::size_t entries = 0;
};

struct FetchedData {
  List<FetchedPartition> partitions;
  List<Entry> entries;  ///< partition by partition
  Bytes size = 0;
};

struct Fetched : Ack {
  static constexpr std::string_view name = "records";
  Bytes bytes() const {
    return header_bytes + (data ? data->size + 32 * data->partitions.size() : 0);
  }
  Shared<FetchedData> data;
};

/// Incremental (KIP-227): it names only the partitions whose position has changed.
struct Fetch : RequestFor<Fetched> {
  static constexpr std::string_view name = "fetch";
  static constexpr Duration max_wait = std::chrono::milliseconds(500);
  Bytes bytes() const { return header_bytes + 24 * changes.size(); }
  std::uint32_t session = 0;
  std::uint64_t sequence = 0;
  bool full = false;              ///< it starts the session anew
  BrokerId follower = no_broker;  ///< A consumer is no broker.
  Incarnation incarnation{};
  bool read_committed = false;
  List<std::pair<PartitionId, FetchPosition>> changes;
};

struct OffsetsReply : Ack {
  static constexpr std::string_view name = "offsets";
  Bytes bytes() const { return header_bytes + 12 * offsets.size(); }
  Offsets offsets;
};

/// The reply has those of the partitions that the broker leads.
struct ListOffsets : RequestFor<OffsetsReply> {
  static constexpr std::string_view name = "list offsets";
  std::vector<PartitionId> partitions;
  bool read_committed = false;
};

// Between consumers and their coordinator.

template <class R>
struct GroupRequest : RequestFor<R> {
  GroupId group = 0;
  MemberId member = 0;
};

struct Assignment : Ack {
  static constexpr std::string_view name = "assignment";
  Bytes bytes() const { return header_bytes + 4 * partitions.size(); }
  std::vector<PartitionId> partitions;
};

/// Kafka's JoinGroup and SyncGroup in one. It is repeated until the rebalance is complete.
struct JoinGroup : GroupRequest<Assignment> {
  static constexpr std::string_view name = "join group";
  std::uint32_t round = 0;  ///< counts the member's joins
  std::vector<PartitionId> owned;
  const ConsumerSettings* settings = nullptr;
};

struct Heartbeat : GroupRequest<Ack> {
  static constexpr std::string_view name = "heartbeat";
};

struct LeaveGroup : GroupRequest<Ack> {
  static constexpr std::string_view name = "leave group";
};

/// Asks for the committed offsets of newly assigned partitions. It also takes over their
/// transactional ids, which aborts the previous owner's open transaction.
struct FetchOffsets : GroupRequest<OffsetsReply> {
  static constexpr std::string_view name = "fetch offsets";
  std::vector<PartitionId> partitions;
};

struct CommitOffsets : GroupRequest<Ack> {
  static constexpr std::string_view name = "commit offsets";
  Bytes bytes() const { return header_bytes + 12 * offsets.size(); }
  Offsets offsets;
};

/// Opens a transaction if need be, and adds partitions to it or ends it.
struct UpdateTransaction : GroupRequest<Ack> {
  static constexpr std::string_view name = "update transaction";
  enum class Action : std::uint8_t { add_partitions, commit, abort };
  Bytes bytes() const { return header_bytes + 4 * outputs.size() + 12 * offsets.size(); }
  Action action = Action::add_partitions;
  ProducerId producer = 0;
  std::uint32_t transaction = 0;
  std::vector<PartitionId> inputs;  ///< the member's partitions
  std::vector<PartitionId> outputs;
  Offsets offsets;  ///< committed with it
};

}  // namespace faultline::commit_log
