// Snapshot isolation over shards that know nothing of each other: Peng and Dabek, "Large-scale
// incremental processing using distributed transactions and notifications", OSDI 2010, section 2.
//
//     client -> coordinator (any node): start timestamp   from the oracle
//                                       read              what was committed before it
//                                       prewrite          a lock on each key to write
//                                       commit timestamp  from the oracle
//                                       commit            the first of the locks, the *primary*
//
// 1. Every key has several versions (components/transactions/versioned_record.hpp), each with the
//    timestamp it was committed at. All reads of a transaction are of one moment, so they fit
//    together, and nobody waits for a reader. Only a lock placed before that moment has to be
//    waited for: what is behind it may turn out to be older.
//
// 2. Of two transactions that overlap and write the same key the second finds a lock or a newer
//    version, and is aborted. Of two that read the same keys and write different ones neither
//    notices the other: *write skew*. `isolation: serializable` has a transaction lock what it has
//    read, too, as if it wrote that (*promotion*: Fekete et al., "Making snapshot isolation
//    serializable", TODS 30(2), 2005).
//
// 3. There is no log of decisions at a coordinator, and nobody waits for one that has died. All
//    locks of a transaction name the primary. It is committed in the moment in which that becomes a
//    version; then the client is told, and the other locks are replaced. Whoever finds a lock older
//    than `lock_ttl` looks at the primary: if that was committed the lock is rolled forward, else
//    the primary's lock is taken away first, which a late coordinator finds out, then this one.
//
// 4. The *oracle*, the first node, hands out timestamps in increasing order. It reserves them on
//    disk ten thousand at a time, and after a crash goes on above what was reserved. So a
//    transaction sees all that had ended before it began. Without the oracle none begins.
//
// 5. `timestamps: bounded_clocks` does without it, as Spanner (Corbett et al., "Spanner: Google's
//    globally distributed database", OSDI 2012, section 4.1.2). Each coordinator looks at its own
//    clock, of which it knows how wrong it can be, and before it commits waits until the commit
//    timestamp is past by every clock. Two round trips less, for twice the uncertainty.
//
// In the paper the client itself replaces the other locks. Here the primary's shard does, and
// remembers the decision until it is done, since a lock whose primary has been collected could not
// be told from one that was rolled back.
//
// Where to find it: coordinator.cpp the five steps; timestamps.cpp; shard.cpp versions and locks;
// cleanup.cpp what becomes of locks afterwards, the coordinator living or dead.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "models/transactions/partitioned_store.hpp"
#include "models/transactions/percolator/clock_timestamps.hpp"
#include "models/transactions/percolator/events.hpp"
#include "models/transactions/percolator/messages.hpp"
#include "sim/components/replication/entrusted.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/components/replication/write_back.hpp"
#include "sim/components/storage/host/applied_rows.hpp"
#include "sim/components/transactions/partition_map.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::percolator {

enum class Isolation : std::uint8_t { snapshot, serializable };
enum class Timestamps : std::uint8_t { oracle, bounded_clocks };

/// Broken on purpose, out of reach of scenarios.
enum class Flaw : std::uint8_t {
  none,
  ignores_newer_versions,  ///< prewrite looks at locks alone
  reads_past_locks,        ///< a read takes what is committed by now
  commits_without_lock,    ///< the primary is committed though its lock was taken away
  ignores_primary,         ///< an old lock is rolled back whatever became of its transaction
  reserves_nothing,        ///< the oracle begins from 1 when it restarts
  commits_early,           ///< without a commit wait
  ignores_readers          ///< by a clock that may be behind those of who has read
};

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  Distribution work = Distribution::constant(0);
  Isolation isolation = Isolation::snapshot;
  Timestamps timestamps = Timestamps::oracle;
  std::optional<Duration> clock_uncertainty;  ///< settled: 4 ms, unless there is an oracle
  std::int64_t versions = 16;
  std::int64_t shards = 0;  ///< settled: at least one
  Partitioning partitioning;
  Duration timeout = std::chrono::milliseconds(500);
  Duration lock_ttl = std::chrono::seconds(1);
  Durability durability = Durability::fsync;
  Flaw flaw = Flaw::none;
};

/// A transaction was committed, and other shards may still have its locks.
struct Decision {
  Timestamp commit = no_timestamp;
  Shared<Statements> statements;
};

struct Durable : DurableState {
  DurableMap<Key, VersionedRecord> records{*this};
  DurableMap<Timestamp, Decision> decisions{*this};  ///< by start; at the shard of the primary
  DurableCell<Timestamp> reserved{*this};            ///< the oracle's
};

class Percolator : public ModelNode<Percolator>, public PartitionedStore<Parameters> {
 public:
  using Parameters = percolator::Parameters;
  using Durable = percolator::Durable;
  static constexpr std::string_view name = "percolator";
  static constexpr std::string_view summary =
      "Snapshot isolation across shards with MVCC and 2PC (Percolator, TiDB).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Claims claims(const Parameters&, const ServiceView&) { return {}; }
  static const Figures& figures();

  Percolator(Context& context, const Parameters& parameters, Durable& durable);

  void start() override;
  Task<Response> serve(Request request) override;

  using ModelNode::on;
  Task<Stamp> on(EndpointId from, GetTimestamp);
  Task<Snapshot> on(EndpointId from, Read read);
  Task<Locked> on(EndpointId from, Prewrite prewrite);
  Task<Committed> on(EndpointId from, CommitPrimary commit);
  Task<Replaced> on(EndpointId from, CommitSecondary commit);
  void on(EndpointId from, RollBack roll_back);
  Task<Ended> on(EndpointId from, End end);

  // For tests.
  /// Keys that a read would wait for, and decisions that not everybody has heard of.
  std::size_t unfinished() const;

 protected:
  AppliedRows* marks_ =
      nullptr;  ///< for locks; null: all is in memory (components/storage/host/on_engine.hpp)

 private:
  // The coordinator: coordinator.cpp.
  Task<Response> carry_out(Shared<Statements> statements, Bytes size);
  Task<Error> commit(Timestamp start, Shared<Statements> statements, Bytes size);
  void roll_back(Timestamp start, Shared<Statements> statements);

  // Timestamps: timestamps.cpp.
  Task<Timestamp> start_timestamp();
  Task<Timestamp> commit_timestamp(Timestamp served);
  bool by_clocks() const { return parameters_.timestamps == Timestamps::bounded_clocks; }

  // The shard: shard.cpp.
  Task<bool> settled(Key key, Timestamp snapshot);
  void place_locks(const Prewrite& prewrite);
  void replace_locks(Timestamp start, Timestamp commit, std::span<const Key> keys);

  // What becomes of locks: cleanup.cpp.
  Task<> announce(Timestamp start);
  bool abandoned(Key key) const;
  Task<> clean_up(Key key);

  /// What a transaction locks; the first is its primary.
  std::span<const Key> locked_keys(const Statements& statements) const {
    const bool all = parameters_.isolation == Isolation::serializable;
    return all ? statements.reads() : statements.writes();
  }
  std::vector<Key> own(std::span<const Key> keys) const { return shards_.of(self(), keys); }
  /// Valid until the next change.
  const VersionedRecord& record(Key key) const;

  Task<> persist(Bytes size) { return write_back_.keep(size); }
  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }

  const Parameters& parameters_;
  Durable& durable_;
  WriteBack write_back_;
  const PartitionMap shards_;
  WaitingLine<std::uint64_t> releases_;  ///< of locks: reads wait for the next
  std::uint64_t released_ = 0;
  Resource locks_{context_.endpoint(), resources::locks};
  Seen prewrites_;  ///< a second copy of a message is not carried out, nor one that comes too late
  Seen commits_;
  ClockTimestamps clock_;
  Timestamp served_ = no_timestamp;          ///< the latest snapshot that was read here
  Timestamp last_timestamp_;                 ///< the oracle's
  Timestamp reserved_until_ = no_timestamp;  ///< which is on disk
};

}  // namespace faultline::percolator
