// What outlives the process of a node.
#pragma once

#include <memory>
#include <vector>

#include "models/replication/leader_follower/messages.hpp"
#include "sim/components/replication/store_interfaces.hpp"
#include "sim/components/storage/host/storage.hpp"

namespace faultline::leader_follower {

/// The leader whose log a follower has copied last. Not kept with Resync::always.
struct ReplicationSource {
  EndpointId node = no_endpoint;
  Index commit = 0;      ///< That leader had committed the copied entries up to here.
  bool stopped = false;  ///< it has lost some of them, and is not followed any more

  bool refuses(EndpointId leader) const { return stopped && node == leader; }
};

struct Durable final : DurableState, LogsWrites {
  std::vector<Value> unapplied_writes() const override;

  /// What the disk holds; replaced as a whole when it is to be empty.
  struct Disk {
    explicit Disk(DurableState& owner)
        : term(owner),
          voted_for(owner),
          member(owner),
          log(owner),
          table(owner),
          orphans(owner),
          fork(owner) {}
    /// A copy of the table, with the place in the log that it has reached.
    Image image() const {
      Image all = table.image();
      all.end = {log.term_at(table.applied()), table.applied()};
      all.epochs = log.epochs();
      return all;
    }

    DurableCell<Term> term;
    DurableCell<std::uint32_t> voted_for;  ///< This is the node's number + 1 in this term, or 0.
    DurableCell<bool> member;              ///< false on an empty disk
    bool has_first_rows = false;           ///< what was there before the run; in no log
    ReplicationSource source;
    Index majority_commit = 0;  ///< With majority reads, a majority has the log up to here.
    Log log;
    Table table;
    DurableMap<Key, Orphan> orphans;  ///< values yet to be handed to the leader that stays
    DurableCell<Index> fork;          ///< Their log diverged from that leader's here.
  };
  std::unique_ptr<Disk> disk = std::make_unique<Disk>(*this);
  bool was_leader = false;           ///< Its configuration file still says that it leads.
  bool was_saved = false;            ///< by its last process, as that stopped cleanly
  std::unique_ptr<Image> snapshot;   ///< the last one of a node with save points
  std::unique_ptr<DataFiles> files;  ///< the table's
};

}  // namespace faultline::leader_follower
