// The one place that turns parameters into the classes of real systems.

#include "models/replication/raft/systems.hpp"

#include "models/replication/raft/systems/cockroachdb.hpp"
#include "models/replication/raft/systems/etcd/backend.hpp"
#include "models/replication/raft/systems/etcd/read_loop.hpp"
#include "models/replication/raft/systems/etcd/ready_loop.hpp"

namespace faultline::raft {

std::unique_ptr<LogWriter> make_log_writer(const ServerContext& server) {
  switch (server.parameters.log_sync) {
    case LogSync::blocking:
      return std::make_unique<etcd::ReadyLoop>(server);
    case LogSync::liveness:
      return std::make_unique<cockroachdb::LivenessWriter>(server);
    case LogSync::parallel:
      break;
  }
  return std::make_unique<LogWriter>(server);
}

std::unique_ptr<Backend> make_backend(const ServerContext& server) {
  if (server.parameters.durability != Durability::fsync) return nullptr;
  if (server.parameters.backend_batch_interval == Duration::zero()) return nullptr;
  return std::make_unique<etcd::BoltBackend>(server);
}

std::unique_ptr<IndexReads> make_index_reads(const ServerContext& server, LogWriter& writer,
                                             Backend* backend) {
  if (server.parameters.reads != Reads::follower_read_index) return nullptr;
  return std::make_unique<etcd::ReadLoop>(server, writer, backend);
}

}  // namespace faultline::raft
