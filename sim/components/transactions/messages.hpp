// The requests that make up a transaction at a replicated store. A workload, an application and a
// stored procedure all send the same ones:
//
//   ClientTransaction transaction(world);
//   co_await store.call(transaction.statement(get, Statement::Kind::read));
//   co_await store.call(transaction.statement(put, Statement::Kind::write));
//   co_await store.call(transaction.statement(end, Statement::Kind::commit));
//
// A statement that fails has rolled its transaction back. Only a commit can have an unknown effect.
#pragma once

#include <any>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/model/endpoint.hpp"
#include "sim/model/request.hpp"

namespace faultline {

/// The interface of stores that run a transaction statement by statement, if they serve any.
struct InteractiveTransactions {
  static constexpr std::string_view interface_name = "interactive transactions";
};

/// The rows that one log entry writes. An empty set is a record that is only replicated.
using WriteSet = std::vector<std::pair<Key, Value>>;

/// Turns a request into the write of all these rows.
Request writing(Request request, WriteSet rows, Bytes size);

/// A logical time, by which the shards of a store order their snapshots and commits.
using LogicalTime = std::uint64_t;

/// The state that a transaction's requests and answers carry. They all share one object.
struct TransactionContext {
  struct Shard {
    std::vector<Key> keys;
    LogicalTime prepared_at = 0;
    bool has_committed = false;
  };

  std::uint64_t id = 0;
  std::weak_ptr<const void> connection;  ///< It expires when the client has closed it, or died.
  bool is_read_only = false;             ///< The client has declared this at the start.
  std::uint32_t requests = 0;            ///< All senders together have sent this many for it.

  // The store fills in these.
  Duration think{0};  ///< The client waits so long between its reads and its writes.
  bool has_locks = false;
  std::optional<LogicalTime> snapshot{};
  std::uint64_t map_step = 0;  ///< The first statement was routed by this version of the shard map.
  std::map<std::uint32_t, Shard> shards{};  ///< It is empty without a router.
  std::any model_state{};                   ///< A store with a protocol of its own keeps that here.
};

/// The body of a request of the kind `transaction` that is one step of it.
struct Statement {
  /// Only routers and shards send the last three.
  enum class Kind : std::uint8_t { read, write, commit, rollback, prepare, inquire, recover };

  Kind kind = Kind::read;
  std::shared_ptr<TransactionContext> transaction;
  bool begins = false;  ///< The receiver has had no earlier statement of the transaction.
  Value value = nil;    ///< A write stores it.
  Body condition{};     ///< A write may have a WriteCondition.

  // A router fills in these.
  std::uint32_t shard = 0;
  EndpointId router = no_endpoint;
  std::span<const EndpointId> routers{};
  /// While its result lives, the rows stay on their shards. It gives null if some have moved.
  std::function<std::shared_ptr<const void>()> pin_rows{};

  bool accesses_row() const { return kind == Kind::read || kind == Kind::write; }
};

/// Null unless the request is a statement.
inline const Statement* statement_in(const Request& request) {
  return request.kind == OperationKind::transaction ? request.body().as<Statement>() : nullptr;
}
/// Returns the request as this statement, which no cache answers and no caller repeats.
Request with_statement(Request request, Statement statement);
/// Returns a read or a write as the get or the put that it stands for. It keeps its body.
Request as_access(Request statement);

/// A transaction at its client, whose connection closes with this object.
class ClientTransaction {
 public:
  explicit ClientTransaction(World& world, bool is_read_only = false);

  /// A write takes its value and its condition from `request`.
  Request statement(Request request, Statement::Kind kind);
  const std::shared_ptr<TransactionContext>& context() const { return context_; }

 private:
  std::shared_ptr<const bool> connection_ = std::make_shared<const bool>();
  std::shared_ptr<TransactionContext> context_;
};

/// Sends the reads of `whole`, thinks, sends its writes, and commits. Returns what it has read.
Task<Response> send_statements(Endpoint& client, Request whole,
                               std::function<Task<Response>(Request)> send);

}  // namespace faultline
