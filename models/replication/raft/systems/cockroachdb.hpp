// CockroachDB's liveness (`log_sync: liveness`). The log is synced in parallel, but a store also
// syncs its disk for each liveness heartbeat. So it falls silent once a sync outlasts a heartbeat.
#pragma once

#include <algorithm>

#include "models/replication/raft/log_writer.hpp"

namespace faultline::raft::cockroachdb {

class LivenessWriter final : public LogWriter {
 public:
  using LogWriter::LogWriter;
  Index replicated(Index received) const override { return std::min(received, durable()); }

 private:
  Duration overrun() const override { return sync_age() - parameters_.heartbeat; }
};

}  // namespace faultline::raft::cockroachdb
