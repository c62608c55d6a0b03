// The parts of a server that differ between real systems: the log writer (log_writer.hpp), the
// backend, and reads at followers. The variants are under systems/, and systems.cpp chooses them.
#pragma once

#include <memory>
#include <optional>

#include "models/replication/raft/durable.hpp"
#include "models/replication/raft/followers.hpp"
#include "models/replication/raft/leadership.hpp"
#include "models/replication/raft/messages.hpp"
#include "sim/components/replication/entrusted.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline::raft {

class LogWriter;

/// The steps of the algorithm that a part may trigger. Raft implements and describes them.
class ServerActions {
 public:
  virtual void replicate_to(std::uint32_t number, std::optional<std::size_t> max_entries) = 0;
  virtual Task<> append_entries(std::uint32_t number, std::size_t most) = 0;
  virtual void advance_commit_index() = 0;
  virtual void commit_until(Index index) = 0;
  virtual void apply_committed() = 0;
  virtual Task<Response> send_to_leader(Request request, EndpointId to, Duration timeout) = 0;

  virtual Task<ReadIndex> read_index() = 0;
  virtual Task<std::optional<ReadIndex>> ask_read_index(EndpointId to, Duration timeout) = 0;
  virtual Task<bool> await_applied(Index index) = 0;
  virtual Task<Response> read_locally(Request request) = 0;

 protected:
  ~ServerActions() = default;
};

/// What a part may be given of its server. Each keeps only the references that it needs.
struct ServerContext {
  Context& context;
  const Parameters& parameters;
  Durable& durable;
  const Leadership& leadership;
  Followers& followers;
  Entrusted& entrusted;
  ServerActions& actions;
};

/// A file that holds the state machine, and delays answers while it is locked.
class Backend {
 public:
  virtual ~Backend() = default;
  /// The state machine has applied a write of `size` bytes.
  virtual void put(Bytes size) = 0;
  /// Waits until the file is not locked. False if the deadline comes first.
  virtual Task<bool> unlocked(Time deadline) = 0;
  /// Runs `protocol`, and returns its response once the file allows.
  virtual Task<Response> serve(Task<Response> protocol, bool reads) = 0;
  virtual Obstacle obstacle(const Inquiry& inquiry) const = 0;
};

/// Linearizable reads at any member, which asks the leader for the read index (dissertation, 6.4).
class IndexReads {
 public:
  virtual ~IndexReads() = default;
  virtual Task<Response> read(Request request) = 0;
  virtual void on_new_leader() = 0;
};

std::unique_ptr<LogWriter> make_log_writer(const ServerContext& server);
// These two return null if the parameters ask for no such part.
std::unique_ptr<Backend> make_backend(const ServerContext& server);
std::unique_ptr<IndexReads> make_index_reads(const ServerContext& server, LogWriter& writer,
                                             Backend* backend);

}  // namespace faultline::raft
