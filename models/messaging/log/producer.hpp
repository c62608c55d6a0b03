// The producer of a log. It collects records in a batch for each partition. When a batch is full or
// has lingered long enough, one request takes the oldest batch of every partition of that broker.
// A batch that fails is sent again; with idempotence, sequence numbers let the leader drop a
// duplicate and refuse one that has overtaken another.
#pragma once

#include <list>

#include "models/messaging/log/client.hpp"
#include "models/messaging/records/producer.hpp"
#include "sim/model/resource.hpp"

namespace faultline::commit_log {

class LogProducer : public messaging::Producer {
 public:
  LogProducer(Endpoint& endpoint, const Upstream& log);

  EndpointId stalled_node(const Inquiry& inquiry) const override;

 protected:
  void send(RecordId id) override { append(id, partition_of(id)); }
  PartitionId partition_of(RecordId id);
  void append(RecordId id, PartitionId partition);

  // For transactions.
  /// Sends nothing to the partition until it is released.
  void hold(PartitionId partition) { queues_[partition].held = true; }
  void release(PartitionId partition);
  /// Sends without lingering, and waits until it holds no record.
  Task<> flush();
  /// Gives up all batches that are not in flight, and those that are when they fail.
  void abandon();
  virtual void finish(std::span<const RecordId> records, Outcome outcome, Error error) {
    complete(records, outcome, error);
  }

  Client client_;
  Batch::Kind kind_;
  std::uint32_t transaction_ = 0;

 private:
  struct Pending {
    Bytes bytes() const { return sealed ? sealed->bytes : open.bytes; }

    Batch open;
    Shared<Batch> sealed;  ///< once it has been sent
    Time created{};
    Time due{};
    std::uint32_t attempts = 0;
    bool in_flight = false;
    bool may_be_stored = false;
    bool abandoned = false;
    bool expired = false;  ///< in flight; its records have their outcome already
  };
  using Batches = std::list<Pending, PoolAllocator<Pending>>;
  struct Queue {
    Batches batches;
    std::uint32_t next_sequence = 0;
    std::uint32_t in_flight = 0;
    BrokerId sent_to = no_broker;    ///< The batches in flight went to this broker.
    BrokerId listed_at = no_broker;  ///< see Sender::waiting
    bool held = false;
  };
  struct Sender {
    Sender(Endpoint& endpoint, std::uint32_t max_in_flight, EndpointId broker);
    std::vector<PartitionId> waiting;  ///< with a batch to send
    Time due = never;                  ///< The first of them is due then.
    std::uint32_t in_flight = 0;
    Bytes bytes_in_flight = 0;
    messaging::Signal wake;
    /// A request counts by how full its fullest batch is: until then, batches grow with the load.
    Resource requests;
    double fill = 0;  ///< This sums the requests in flight.
  };
  struct Sticky {
    std::uint32_t partition = 0;
    Bytes bytes = 0;
  };

  void report_buffer();
  /// Tells the sender for its leader about the partition's next batch.
  void schedule(PartitionId partition);
  void reschedule_all();
  bool has_room(const Sender& sender) const;
  Task<> run_sender(BrokerId broker, Sender& sender);
  void drain(BrokerId broker, Sender& sender);
  void seal(Queue& queue, Pending& batch);
  Task<> transmit(BrokerId broker, Sender& sender, Produce request,
                  List<Batches::iterator> batches);
  void settle(PartitionId partition, Batches::iterator batch, Status status);
  Batches::iterator give_up(Queue& queue, Batches::iterator batch, Error error);
  Batches::iterator remove(Queue& queue, Batches::iterator batch);
  Task<> expire_batches();

  const ProducerSettings& settings_;
  std::vector<Queue> queues_;  ///< by partition
  std::map<BrokerId, Sender> senders_;
  std::vector<Sticky> sticky_;  ///< by topic
  Bytes buffered_ = 0;
  std::vector<EndpointId> brokers_;
  Resource buffer_;  ///< as of the last batch that was opened or removed
  messaging::Signal emptied_;
  bool expiring_ = false;
};

}  // namespace faultline::commit_log
