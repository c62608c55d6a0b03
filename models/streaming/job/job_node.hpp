// What the nodes of stream and batch jobs share: a coordinator, and its list of live nodes.
//
// Every node runs tasks, and one also coordinates (Flink's JobManager, Spark's driver). It holds a
// lease in the metadata store, which also has the job's progress, as ZooKeeper and HDFS have for
// Flink. The store is not deployed and never fails. It sits beside the broker: a node uses it after
// a round trip to any of the broker's nodes, so a network partition cuts it off from both.
//
// Nodes send heartbeats to the coordinator. A node is lost after `heartbeat_timeout` of silence, or
// at once if its process dies and its host resets the connections. A node that has not heard from a
// coordinator for that long gives up its tasks, and registers as a new incarnation.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "models/messaging/records/publish.hpp"
#include "models/streaming/job/job_monitor.hpp"
#include "sim/model/resource.hpp"

namespace faultline::streaming {

/// The parameters of both models.
struct JobSettings {
  std::optional<std::string> topic;
  std::optional<std::string> output_topic;
  std::optional<std::uint32_t> slots;
  Distribution work = Distribution::constant(1e-4);
  Duration heartbeat_timeout{0};
};

inline constexpr ResourceKind task_slots{"slots", "task slots", resources::pool, "slots"};

/// For settle(): the first upstream is a log, and the others take writes.
void settle_job(const JobSettings& settings, const ServiceView& service, Settlement& out);

/// A node, as the coordinator knows it.
struct Member {
  EndpointId node{};
  Time incarnation{};  ///< when it began
  std::uint32_t slots = 0;

  friend bool operator==(const Member&, const Member&) = default;
};

struct HeartbeatAck {
  static constexpr std::string_view name = "heartbeat ack";
  bool coordinates = false;
};
struct Heartbeat {
  static constexpr std::string_view name = "heartbeat";
  using Reply = HeartbeatAck;
  Member member;
};
/// From the host of a process that has died.
struct ConnectionReset {
  static constexpr std::string_view name = "connection reset";
  using Reply = void;
  Time incarnation{};
};

/// The readers of a node. They live as long as the node, so tasks borrow them.
class ReaderPool {
 public:
  /// When it ends, the reader stops reading.
  class Loan {
   public:
    explicit Loan(ReaderPool& pool);
    Loan(const Loan&) = delete;
    Loan& operator=(const Loan&) = delete;
    ~Loan();

    void assign(std::uint32_t partition, std::uint64_t offset);
    commit_log::PartitionReader* operator->() const { return reader_.get(); }

   private:
    ReaderPool& pool_;
    std::unique_ptr<commit_log::PartitionReader> reader_;
    std::vector<std::uint32_t> assigned_;
  };

  explicit ReaderPool(Context& context) : context_(context) {}

 private:
  Context& context_;
  std::vector<std::unique_ptr<commit_log::PartitionReader>> idle_;
};

class JobNode : public ModelNode<JobNode> {
 public:
  static constexpr bool consumes = true;
  using Needs = Interfaces<messaging::Broker>;
  static bool serves(const JobSettings&, OperationKind) { return false; }
  static bool passes_on(const JobSettings&, std::size_t, OperationKind) { return false; }

  JobNode(Context& context, const JobSettings& settings);
  ~JobNode() override;

  void start() override;
  Task<Response> serve(Request request) override;
  void hang_up() override;
  void settle_accounts() override { monitor_.report_times(); }

  using ModelNode::on;
  HeartbeatAck on(EndpointId from, Heartbeat heartbeat);
  void on(EndpointId from, ConnectionReset reset);

  Context& context() const { return context_; }
  JobMonitor& job_monitor() const { return monitor_; }
  ReaderPool& readers() { return readers_; }
  Sink& sink() { return sink_; }
  /// How often heartbeats go out, and messages that may have been lost are sent again.
  Duration tick() const;

  // For the coordinator.

  /// Higher than that of any earlier coordinator.
  std::uint32_t term() const { return term_; }
  /// The live nodes, in the order of their numbers.
  std::vector<Member> members() const;
  bool is_live(const Member& member) const;
  /// Waits until all nodes have registered, but no longer than a heartbeat may take.
  Task<> await_members();
  /// Returns at an instant at which this coordinator may use the metadata store; never, once it has
  /// been deposed.
  Task<> reach_store();

 protected:
  virtual void elected() = 0;
  virtual void deposed() = 0;
  /// Only at the coordinator.
  virtual void members_changed() = 0;
  /// This node has lost the coordinator.
  virtual void cancel_tasks() = 0;

  const Member& identity() const { return identity_; }
  /// Whether the job pays for the cores of this node's host from now on.
  void hold_cores(bool holds);

 private:
  struct Contacted {
    Member member;
    Time heard{};
  };

  Task<bool> visit_store();
  Task<> follow_lease();
  Task<> send_heartbeats();
  void read_lease();

  const JobSettings& settings_;
  JobMonitor& monitor_;
  ReaderPool readers_;
  Sink sink_;
  Member identity_;
  int cores_held_ = 0;
  std::uint32_t term_ = 0;  ///< This is its lease's term, or 0 unless it coordinates.
  std::optional<EndpointId> coordinator_;
  std::map<EndpointId, Contacted> members_;
  std::map<EndpointId, Time> dead_;  ///< the last incarnation of each that is known to have died
  messaging::Signal lease_in_doubt_;
  messaging::Signal coordinator_changed_;
};

}  // namespace faultline::streaming
