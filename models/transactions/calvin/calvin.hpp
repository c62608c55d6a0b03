// Transactions in an order that is fixed before they run (Thomson et al., "Calvin: fast distributed
// transactions for partitioned database systems", SIGMOD 2012).
//
//     clients -> any node -> sequencer: the log of all transactions, one epoch after the other
//                                 |  in this order
//                                 v
//                             every shard: reads and writes what is its own -> any node -> clients
//
// 1. Shards that have to agree whether a transaction commits keep its locks while they talk: over
//    two round trips, on two-phase commit. Whoever wants the same keys waits for that. Here nothing
//    is left to agree upon. The order is settled first, and all shards follow it; since what a
//    transaction does depends on nothing but the data, each knows how it ends.
//
// 2. So there are no locks between shards, no deadlocks, no aborts, and no votes to keep. What is
//    paid instead: the wait for the end of an epoch, the way to the sequencer and back, and one
//    order for those, too, who would never have met.
//
// 3. A crash loses nothing: a shard remembers how far in the log it is, and goes on from there, to
//    the same end. So it need not wait for its disk before it answers; only the log has to be safe.
//    It does hold up those who need it, and no others, until the log is full of what it has missed
//    (`log_limit`). A shard that has lost its disk goes on with what the log still has. If that is
//    lost itself, a new one begins, and what only some shards had done stays half done. So does
//    what a power loss takes from a log that was written and not synced. Without the sequencer
//    nobody goes on. (Calvin has one in every partition, and replicates each of them; here it
//    stands for such a group.)
//
// 4. The price of knowing beforehand: a transaction has to say what it reads and writes before it
//    begins. What it finds cannot send it elsewhere.
//
// 5. Within a shard there are locks, but they are asked for in the order of the log, all of a
//    transaction at once, and granted in that order (section 3.2). So a transaction waits for
//    earlier ones that want the same keys, and never in a circle; the others run side by side, on
//    as many cores as there are.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "models/transactions/partitioned_store.hpp"
#include "sim/components/replication/entrusted.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/components/transactions/lock_manager.hpp"
#include "sim/components/transactions/partition_map.hpp"
#include "sim/core/shared.hpp"
#include "sim/core/to_size.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::calvin {

/// Broken on purpose, out of reach of scenarios.
enum class Flaw : std::uint8_t {
  none,
  follows_its_own_order,  ///< a shard does last what came first
  takes_copies,           ///< the sequencer puts a transaction into the log as often as it comes
  orders_before_syncing   ///< ... and has it followed before it is on disk
};

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  Distribution work = Distribution::constant(0);
  Partitioning partitioning;
  Duration epoch = std::chrono::milliseconds(10);
  Duration timeout = std::chrono::milliseconds(500);
  std::int64_t log_limit = 100'000;
  Durability durability = Durability::fsync;
  Flaw flaw = Flaw::none;
};

/// A transaction in the log.
struct Entry {
  EndpointId coordinator() const { return NodeNumbers::node_of(number); }

  std::uint64_t number = 0;
  Shared<Statements> statements;
  Bytes size = 0;  ///< of each value to write
  Cause cause{};   ///< the request that its waits are charged to
};

// ---- messages -----------------------------------------------------------------------------------

/// To the sequencer.
struct Submit {
  static constexpr std::string_view name = "submit";
  using Reply = void;
  Bytes bytes() const {
    return 32 + 8 * entry.statements->reads().size() +
           entry.size * entry.statements->writes().size();
  }
  Entry entry;
};

/// From the sequencer to a shard: the log from here on. An empty one only asks for its progress.
struct Progress;
struct Batch {
  static constexpr std::string_view name = "batch";
  using Reply = Progress;
  Bytes bytes() const { return size; }
  std::uint64_t first;
  bool oldest;  ///< nobody has what was before: all shards had done it, or the log is a new one
  Shared<std::vector<Entry>> entries;
  Bytes size;
};
struct Progress {
  static constexpr std::string_view name = "progress";
  std::uint64_t received = 0;  ///< up to here
  std::uint64_t done = 0;      ///< up to here, and on disk
};

/// To the coordinator: from a shard, what its keys held; from the sequencer, that there is no room.
struct Result {
  static constexpr std::string_view name = "result";
  using Reply = void;
  Bytes bytes() const { return 32 + size; }
  std::uint64_t number = 0;
  Words<Statements::most_keys> values;
  Bytes size = 0;
  bool refused = false;  ///< it is not in the log, and will not be
};

// ---- the node -----------------------------------------------------------------------------------

struct Record {
  Value value = nil;
  Bytes size = 0;
  std::uint64_t place = 0;  ///< in the log, of the transaction that wrote it
};

struct Durable : DurableState {
  DurableMap<Key, Record> records{*this};
  DurableCell<std::uint64_t> done{*this, 0};  ///< up to here all of the log is in them
  DurableLog<Entry> log{*this};               ///< the sequencer's: what some shard has not done
  /// The sequencer's: what came for the log, by its number. A power loss may take a transaction
  /// back and not this: then its second copy is not carried out, which nobody was promised.
  Seen submitted;
  /// The sequencer's: up to here shards may have followed the log. They would say so if they were
  /// asked, so no power loss takes it back.
  std::uint64_t followed = 0;
};

inline constexpr ResourceKind sequencer_log{"log", "sequencer log", resources::quota, "log_limit"};

class Calvin : public ModelNode<Calvin>, public PartitionedStore<Parameters> {
 public:
  using Parameters = calvin::Parameters;
  using Durable = calvin::Durable;
  static constexpr std::string_view name = "calvin";
  static constexpr std::string_view summary =
      "Deterministic transactions ordered by a sequencer, without 2PC (Calvin, Fauna).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
    settle_partitioning(parameters.partitioning, service, service.nodes.size(), out);
  }
  static Claims claims(const Parameters&, const ServiceView&) { return {}; }

  Calvin(Context& context, const Parameters& parameters, Durable& durable);

  void start() override;
  Task<Response> serve(Request request) override;

  using ModelNode::on;
  void on(EndpointId from, Submit submit);
  Progress on(EndpointId from, const Batch& batch);
  void on(EndpointId from, const Result& result);

  // For tests.
  std::size_t logged() const { return to_size(durable_.log.last() + 1 - durable_.log.first()); }

 private:
  /// At the coordinator: a transaction whose client waits.
  struct Pending {
    std::vector<Answer<Result>> results;
    std::size_t shards = 0;
    bool refused = false;
    WaitingLine<int> line;
  };
  /// At a shard: a transaction that has come, and its place in the log.
  struct Due {
    std::uint64_t place = 0;
    Entry entry;
    std::size_t missing = 0;  ///< locks that it waits for
  };

  EndpointId sequencer() const { return nodes().front(); }

  void keep_places();
  Task<> end_epochs();
  Task<> feed(std::size_t shard);
  Batch batch_from(std::uint64_t first) const;
  void forget_done();
  void report_log() { log_.set_in_use(static_cast<double>(logged())); }

  Task<> follow_the_log();
  void ask_for_locks(Due due);
  Task<> carry_out(Due due);
  bool is_overtaken(std::uint64_t place, const std::vector<Key>& keys) const;
  Result execute(const Due& due);
  std::uint64_t done() const;
  Task<> save_progress();

  Task<> persist(Bytes size) { return write_through(durable_, parameters_.durability, size); }
  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }

  const Parameters& parameters_;
  Durable& durable_;
  const PartitionMap shards_;

  std::map<std::uint64_t, std::shared_ptr<Pending>> pending_;
  NodeNumbers numbers_;

  std::uint64_t ordered_ = 0;  ///< up to here the log is on disk, and may be followed
  WaitingLine<std::uint64_t> order_;
  std::vector<std::uint64_t> done_by_;  ///< by shard
  Resource log_{context_.endpoint(), sequencer_log};

  std::uint64_t received_;  ///< up to here of the log
  std::uint64_t synced_;    ///< and up to here it is done and on disk
  Bytes unsynced_ = 0;
  std::deque<Due> inbox_;              ///< have not asked for their locks yet
  std::map<std::uint64_t, Due> open_;  ///< by place: have asked, and are not done
  std::deque<std::uint64_t> ready_;    ///< of these: have all their locks, and have not begun
  /// First come, first served.
  LockTable<std::uint64_t> locks_{DeadlockRule::timeout};
  Resource row_locks_{context_.endpoint(), resources::locks};
  std::map<std::uint64_t, ResourceWait> lock_waits_;  ///< by place
  WaitingLine<int> news_;                             ///< for a transaction that comes or ends
  WaitingLine<int> progress_;                         ///< for something to save
};

}  // namespace faultline::calvin
