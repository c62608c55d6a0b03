// What a Raft server keeps on its disk.
#pragma once

#include <memory>
#include <vector>

#include "models/replication/raft/log.hpp"
#include "sim/components/replication/store_interfaces.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::raft {

/// Figure 2, "persistent state on all servers".
struct Durable : DurableState, LogsWrites {
  std::vector<Value> unapplied_writes() const override;

  /// What the disk holds; replaced as a whole when it is to be empty.
  struct Disk {
    explicit Disk(DurableState& owner)
        : current_term(owner), voted_for(owner), log(owner), complete(owner) {}
    DurableCell<Term> current_term;
    DurableCell<std::uint32_t> voted_for;  ///< This is the node's number + 1 in this term, or 0.
    Log log;
    DurableCell<bool> complete;   ///< false on an empty disk until it has caught up
    bool has_first_rows = false;  ///< what was there before the run; in no log
    Position applied{};           ///< only for counting what is lost
  };
  std::unique_ptr<Disk> disk = std::make_unique<Disk>(*this);
};

}  // namespace faultline::raft
