// A router coordinates the transactions of its clients. The leaders of the shards take part
// (models/replication/transactions/participant.hpp).
//
// 1. Each statement goes to the shard of its row, which locks and reads as it would by itself.
// 2. If one shard has all rows, that shard commits them as one log entry.
// 3. Otherwise every shard prepares, and the transaction is committed once all have. With
//    `commit_protocol: parallel` the client hears of it at once (Taft et al., "CockroachDB", SIGMOD
//    2020). With `two_phase` it waits until the first shard has the decision, and then the others.
//    A store with neither fails a transaction that needs a second shard.
//
// Unlike in models/transactions/atomic_commit, a dead coordinator blocks no shard for good: the
// votes are replicated, and any router can collect them again.
//
// A transaction aborts if one of its rows begins to move before its commit. From the commit on, the
// move waits for the transaction.
#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "models/partitioning/sharded/sharded.hpp"
#include "sim/components/rpc/together.hpp"

namespace faultline::sharded {
namespace {

using Kind = Statement::Kind;

bool is_refusal(const Response& answer) { return answer.outcome == Outcome::failed; }

}  // namespace

Task<Response> Sharded::transact(Request request) {
  const Statement* const statement = statement_in(request);
  if (statement == nullptr) {
    // A real gateway keeps its locks for the next try. Ours releases them, and so has to back off.
    BackoffSequence backoff({.base = std::chrono::milliseconds(10)});
    for (std::int64_t retries = 0;; ++retries) {
      // A procedure of one row is a single statement, which its shard runs as it would a put.
      Task<Response> attempt =
          request.statements()->reads().size() == 1
              ? find_one(Request(request))
              : send_statements(context_.endpoint(), request,
                                [this](Request each) { return transact(std::move(each)); });
      const Response response = co_await std::move(attempt);
      if (response.error != Error::conflict || retries >= parameters_.conflict_retries ||
          context_.elapsed() >= request.deadline)
        co_return response;
      co_await Sleep(context_.endpoint(), backoff.next(context_.random()), resources::backoff);
    }
  }
  request.map = 0;
  request.token = {};
  if (statement->kind == Kind::commit) co_return co_await commit(request, *statement);
  Response response;
  if (statement->accesses_row()) response = co_await find_one(as_access(request));
  if (statement->kind == Kind::recover) {
    spawn(conclude(*statement, Kind::inquire));
  } else if (statement->kind == Kind::rollback || !response.accepted()) {
    spawn(conclude(*statement, Kind::rollback));
  }
  response.token = {};
  response.leader = no_endpoint;
  co_return response.accepted() ? response : refused(response.error);
}

/// Sends a read or a write to the shard that the map has chosen.
Task<Response> Sharded::send_access(std::uint32_t shard, Request access) {
  Statement statement = *access.body().as<Statement>();
  TransactionContext& transaction = *statement.transaction;
  const bool is_first = transaction.shards.empty();
  if (is_first) transaction.map_step = lease_.step();
  // A tenant that has moved since the first statement needs a retry, and no second shard.
  if (!is_first && parameters_.placement.tenants &&
      !history_.accepts(transaction.map_step, access.key))
    co_return refused(Error::conflict);
  statement.begins = !transaction.shards.contains(shard);
  std::vector<Key>& keys = transaction.shards[shard].keys;
  // A row that arrives after the snapshot has left its older versions behind.
  if (map_ && !is_first && !std::ranges::contains(keys, access.key) &&
      course().place_of(access.key, transaction.map_step).under_way)
    co_return refused(Error::conflict);
  keys.push_back(access.key);
  if (transaction.shards.size() > 1 && parameters_.commit_protocol.empty()) {
    for (const EventKind* kind : {&transaction_began, &shards_crossed, &second_shard_refused})
      emit(*kind);
    co_return refused(Error::unavailable);
  }
  const Key key = access.key;
  Response response = co_await call_shard(shard, to_shard(access, statement, shard));
  co_return history_.accepts(transaction.map_step, key) ? response : refused(Error::conflict);
}

Request Sharded::to_shard(Request request, Statement statement, std::uint32_t shard) {
  statement.shard = shard;
  statement.router = self();
  statement.routers = nodes();
  if (map_) {
    statement.pin_rows = [&history = MapHistory::of(context_, parameters_),
                          transaction = statement.transaction] {
      return history.pin(*transaction);
    };
  }
  return with_statement(std::move(request), std::move(statement));
}

/// Sends a statement to all shards of the transaction at once, or to those in these places.
Task<std::vector<Response>> Sharded::ask_shards(Request cause, Statement statement, Kind kind,
                                                std::ptrdiff_t first, std::ptrdiff_t count) {
  statement.kind = kind;
  statement.begins = false;
  std::vector<Task<Response>> calls;
  for (const auto& [shard, part] :
       statement.transaction->shards | std::views::drop(first) | std::views::take(count)) {
    const Key key = part.keys.empty() ? cause.key : part.keys.front();
    calls.push_back(call_shard(shard, to_shard(beside(cause, key), statement, shard)));
  }
  co_return co_await together(context_.endpoint(), std::move(calls));
}

/// Sends the outcome to all shards. For `inquire`, it first finds the outcome from their votes.
Task<> Sharded::conclude(Statement statement, Kind kind) {
  const std::vector<Response> votes = co_await ask_shards(Request(), statement, kind);
  if (kind != Kind::inquire) co_return;
  if (std::ranges::all_of(votes, &Response::accepted)) spawn(conclude(statement, Kind::commit));
  if (std::ranges::contains(votes, Error::conflict, &Response::error))
    spawn(conclude(statement, Kind::rollback));
}

Task<Response> Sharded::commit(Request request, Statement statement) {
  const TransactionContext& transaction = *statement.transaction;
  const bool is_parallel = parameters_.commit_protocol == "parallel";
  if (!transaction.has_locks && is_parallel) {
    spawn(conclude(statement, Kind::commit));
    co_return succeeded();
  }
  const bool prepares = transaction.has_locks && transaction.shards.size() > 1;
  if (transaction.has_locks) emit(transaction_began);
  if (prepares) emit(shards_crossed);
  const std::vector<Response> votes =
      co_await ask_shards(request, statement, prepares ? Kind::prepare : Kind::commit);
  if (const auto no = std::ranges::find_if(votes, is_refusal); no != votes.end()) {
    if (prepares) spawn(conclude(statement, Kind::rollback));
    co_return refused(no->error);
  }
  if (!std::ranges::all_of(votes, &Response::accepted)) {
    if (prepares) spawn(conclude(statement, Kind::inquire));
    co_return undecided(Error::indeterminate);
  }
  if (prepares && is_parallel) {
    spawn(conclude(statement, Kind::commit));
  } else if (prepares) {
    co_await ask_shards(request, statement, Kind::commit, 0, 1);
    co_await ask_shards(request, statement, Kind::commit, 1);
  }
  co_return succeeded();
}

/// Whether the request failed because its store has no commit across shards.
bool Sharded::needs_second_shard(const Request& request) const {
  if (request.kind != OperationKind::transaction || !parameters_.commit_protocol.empty())
    return false;
  if (const Statement* const statement = statement_in(request))
    return statement->transaction->shards.size() > 1;
  const auto shard_for = [this](Key key) { return course().place_of(key, lease_.step()).shard; };
  return std::ranges::any_of(request.statements()->reads(),
                             [&](Key key) { return shard_for(key) != shard_for(request.key); });
}

}  // namespace faultline::sharded
