// Transactions across shards: each node keeps a part of the keys, and what a transaction writes to
// several of them is there on all or on none.
//
//     client -> coordinator (any node): 1. execute   every shard locks its keys and reads them
//                                       2. prepare   every shard votes, and is bound by a yes
//                                       3. decide    all yes: commit; else abort
//
// 1. *Two-phase commit* (Gray, "Notes on data base operating systems", 1978; Lampson and Sturgis
//    1979). Until it votes a shard may abort by itself; a yes is on disk and binds it, whatever
//    happens, until it hears the decision. Nobody but the coordinator knows that: if it dies
//    between the votes and the decision, the shards wait for its return, with their locks:
//    *blocking*. Whoever asks a coordinator that knows nothing of a transaction is told to abort
//    (*presumed abort*: Mohan, Lindsay and Obermarck 1986), so that aborts need no record; shards
//    that were only read from need no second phase; a shard that is alone decides by itself.
//
// 2. *Three-phase commit* (Skeen, "Nonblocking commit protocols", SIGMOD 1981). Between votes and
//    decision everybody learns that all have voted yes. Shards whose coordinator is silent then ask
//    each other: if one of them has learnt it, all commit, else all abort. That blocks nobody, as
//    long as a silence means a crash. Behind a partition it does not, and both sides decide for
//    themselves: half a transaction is there.
//
// 3. *Paxos Commit* (Gray and Lamport, "Consensus on transaction commit", TODS 31(1), 2006). The
//    votes are not the coordinator's to keep: each is registered with several acceptors, and counts
//    once a majority has it. Whoever misses the decision can find it out there, or, if a vote is
//    missing, have an abort registered instead, as Paxos has a new leader do. Nobody waits for the
//    dead, and nobody decides for himself. It takes one message delay more than two phases.
//
// 4. Isolation. With *two-phase locking* (components/transactions/lock_table.hpp) a transaction
//    waits for those in its way, or is aborted by the rule against deadlocks. *Optimistic* ones
//    (Kung and Robinson, "On optimistic methods for concurrency control", TODS 6(2), 1981) lock
//    nothing while they execute; a shard votes no if what was read has changed: cheap as long as
//    nobody collides. `isolation: read_committed` gives read locks back at once: then what was read
//    may change before the transaction ends (Berenson et al., SIGMOD 1995).
//
// A client hears `conflict` if its transaction was aborted: nothing of it happened, it may try
// again. What may have been committed it must not send again.
//
// Where to find it: coordinator.cpp the three steps; shard.cpp locks, votes and decisions;
// doubt.cpp what becomes of a shard whose coordinator is silent; acceptors.cpp Paxos Commit.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "models/transactions/atomic_commit/events.hpp"
#include "models/transactions/atomic_commit/messages.hpp"
#include "models/transactions/partitioned_store.hpp"
#include "sim/components/replication/entrusted.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/components/replication/write_back.hpp"
#include "sim/components/transactions/lock_manager.hpp"
#include "sim/components/transactions/partition_map.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::atomic_commit {

enum class Protocol : std::uint8_t { two_phase, three_phase, paxos };
enum class ConcurrencyControl : std::uint8_t { locking, optimistic };
enum class Isolation : std::uint8_t { serializable, read_committed };

/// Broken on purpose, out of reach of scenarios.
enum class Flaw : std::uint8_t {
  none,
  releases_before_deciding,  ///< a shard gives its locks back with its vote
  forgets_its_vote,          ///< a shard that restarts does not know what it has promised
  commits_without_all,       ///< the coordinator is content with a majority of the votes
  reads_without_locks,       ///< ... or versions to compare
  settles_blindly,           ///< who finds out a decision takes no look at the votes
  drops_probes               ///< a shard looks for nobody but those who wait for its own locks
};

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  Protocol protocol = Protocol::two_phase;
  ConcurrencyControl concurrency_control = ConcurrencyControl::locking;
  std::optional<DeadlockRule> deadlocks;  ///< settled: wound-wait, unless optimistic
  Isolation isolation = Isolation::serializable;
  std::int64_t shards = 0;  ///< settled: at least one
  Partitioning partitioning;
  std::optional<std::int64_t> acceptors;  ///< settled: with Paxos Commit
  double refusals = 0;
  Duration timeout = std::chrono::milliseconds(500);
  Duration inquire_after = std::chrono::seconds(1);
  Distribution work = Distribution::constant(0);
  Durability durability = Durability::fsync;
  Flaw flaw = Flaw::none;
};

struct Record {
  Value value = nil;
  Bytes size = 0;
};
/// What a shard has voted yes to.
struct Promise {
  Transaction transaction;
  Shared<Statements> statements;
  Bytes size = 0;  ///< of each value
  bool pre_committed = false;
};

/// Three-phase commit: how a transaction has ended here.
struct Outcome {
  std::uint64_t number = 0;
  bool committed = false;
};

/// Paxos Commit: what an acceptor has on one transaction. Ballot 0 belongs to the shards, each with
/// its own vote; later ones to whoever finds out the decision, for all votes at once.
struct Registered {
  std::uint64_t promised = 0;  ///< no earlier ballot counts any more
  std::uint64_t settled = 0;   ///< the ballot of `commit`; 0: none yet
  bool commit = false;
  std::uint32_t votes = 0;  ///< yes, a bit for each shard that is bound
};

struct Durable : DurableState {
  static constexpr std::uint64_t most_outcomes = 10'000;

  DurableMap<Key, Record> records{*this};
  DurableMap<std::uint64_t, Promise> promises{*this};  ///< by the transaction's number
  /// The coordinator's: committed, and not every shard has confirmed it yet.
  DurableMap<std::uint64_t, Promise> decisions{*this};
  DurableLog<Outcome> outcomes{*this};  ///< the latest, for other shards that ask
  /// An acceptor's, until all shards know the decision.
  DurableMap<std::uint64_t, Registered> registered{*this};
};

class AtomicCommit : public ModelNode<AtomicCommit>, public PartitionedStore<Parameters> {
 public:
  using Parameters = atomic_commit::Parameters;
  using Durable = atomic_commit::Durable;
  static constexpr std::string_view name = "atomic_commit";
  static constexpr std::string_view summary =
      "Distributed transactions by two-phase, three-phase or Paxos commit (XA).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Claims claims(const Parameters&, const ServiceView&) { return {}; }
  static const Figures& figures();

  AtomicCommit(Context& context, const Parameters& parameters, Durable& durable);

  void start() override;
  Task<Response> serve(Request request) override;

  using ModelNode::on;
  Task<Executed> on(EndpointId from, Execute execute);
  void on(EndpointId from, Probe probe);
  void on(EndpointId from, GiveUp give_up);
  Task<Vote> on(EndpointId from, Prepare prepare);
  Task<Noted> on(EndpointId from, PreCommit pre_commit);
  Task<Noted> on(EndpointId from, Decide decide);
  Known on(EndpointId from, Inquire inquire) const;
  void on(EndpointId from, Register vote);
  void on(EndpointId from, Registration registration);
  Task<Claimed> on(EndpointId from, Claim claim);
  Task<Settled> on(EndpointId from, Settle settle);
  void on(EndpointId from, Forget forget);

  // For tests.
  std::size_t promises() const { return durable_.promises.size(); }
  std::size_t registered() const { return durable_.registered.size(); }
  bool idle() const { return branches_.empty() && locks_.empty(); }

 private:
  /// A shard's part of a transaction.
  struct Branch {
    Shared<Statements> statements;
    Bytes size = 0;           ///< of each value to write
    std::vector<Value> seen;  ///< what was read here, in the order of the keys
    bool voted = false;       ///< yes: bound from then on
    bool restarted = false;   ///< since it voted
    std::optional<Time> in_doubt_since;
  };
  using BranchRef = std::shared_ptr<Branch>;  ///< whoever waits may outlive its transaction

  // The coordinator: coordinator.cpp.
  Task<Response> carry_out(Transaction transaction, Shared<Statements> statements, Bytes size);
  Task<Response> decide_alone(Transaction transaction, EndpointId shard, Response response);
  Task<Error> agree(Transaction transaction, Shared<Statements> statements);
  Task<> announce(Transaction transaction, std::vector<EndpointId> shards, bool commit);
  void abort(const Transaction& transaction, std::span<const EndpointId> shards);
  bool is_bound(const Statements& statements, EndpointId shard) const;
  std::vector<EndpointId> bound_by(const Statements& statements) const;

  // The shard: shard.cpp.
  Task<bool> lock_all(Transaction transaction, Shared<Statements> statements);
  void send(const Probe& probe);
  bool validate(const Transaction& transaction, const Branch& branch);
  Task<> commit(Transaction transaction, bool alone = false);
  void drop(Transaction transaction);
  void note_outcome(const Transaction& transaction, bool committed);
  std::vector<Key> own(std::span<const Key> keys) const { return shards_.of(self(), keys); }
  BranchRef find(const Transaction& transaction) const;
  Value value_of(Key key) const;

  // A silent coordinator: doubt.cpp.
  void resume_promise(const Promise& promise);
  Task<> give_up_unless_asked(Transaction transaction);
  Task<> see_through(Transaction transaction);
  Task<Standing> ask_coordinator(Transaction transaction);
  Task<Standing> ask_each_other(Transaction transaction);
  Standing standing_of(const Transaction& transaction) const;

  // Paxos Commit: acceptors.cpp.
  /// At the coordinator: which acceptors have which vote.
  struct Count {
    std::vector<std::set<EndpointId>> acceptors;  ///< by shard that is bound
    WaitingLine<int> line;
    bool complete = false;
  };
  std::span<const EndpointId> acceptors() const {
    return nodes().first(static_cast<std::size_t>(*parameters_.acceptors));
  }
  std::size_t majority() const { return acceptors().size() / 2 + 1; }
  void register_vote(const Transaction& transaction, const Statements& statements);
  Task<> accept(Register vote);
  Registered on_record(const Transaction& transaction) const;
  Task<Error> agree_by_majority(Transaction transaction, Shared<Statements> statements);
  Task<Standing> find_out(Transaction transaction, Shared<Statements> statements);
  Task<> forget_what_is_over();

  Task<> persist(Bytes size) { return write_back_.keep(size); }
  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }
  bool by_majority() const { return parameters_.protocol == Protocol::paxos; }
  bool three_phases() const { return parameters_.protocol == Protocol::three_phase; }
  bool optimistic() const {
    return parameters_.concurrency_control == ConcurrencyControl::optimistic;
  }

  const Parameters& parameters_;
  Durable& durable_;
  WriteBack write_back_;
  const PartitionMap shards_;
  LockManager<Transaction> locks_;
  std::map<Transaction, BranchRef> branches_;
  std::set<std::uint64_t> deciding_;  ///< this coordinator's, by number
  std::map<std::uint64_t, std::shared_ptr<Count>> counts_;
  Seen executions_;  ///< a second copy of a message is not carried out
  Seen votes_;
  NodeNumbers numbers_;
};

}  // namespace faultline::atomic_commit
