// The coordinator: any node, for the clients that ask it.
#include <algorithm>

#include "models/transactions/percolator/percolator.hpp"

namespace faultline::percolator {

Task<Response> Percolator::serve(Request request) {
  co_await compute(parameters_.work);
  const Response response = co_await carry_out(statements_of(request), request.size);
  if (response.outcome == Outcome::ok) emit(transaction_committed, request.operation);
  if (response.outcome == Outcome::failed) emit(transaction_aborted, request.operation);
  if (!response.accepted() || request.statements()) co_return response;
  co_return found(response.values[0], response.size);
}

Task<Response> Percolator::carry_out(Shared<Statements> statements, Bytes size) {
  // All that it sees is what was committed before `start`.
  const Timestamp start = co_await start_timestamp();
  if (start == no_timestamp) co_return refused(Error::unavailable);
  const std::vector<EndpointId> shards = shards_.owners_of(statements->reads());
  const Read read(start, statements);
  auto snapshots = ask(shards, read);
  if (!co_await snapshots.until(shards.size(), parameters_.timeout)) {
    co_return refused(why_not_all(snapshots));
  }
  const Response response = shards_.gather(statements->reads(), snapshots);
  if (statements->writes().empty()) co_return response;

  const Error error = co_await commit(start, statements, size);
  if (error == Error::indeterminate) co_return undecided(error);
  co_return error == Error::none ? response : refused(error);
}

/// Has all of it committed, or nothing; why nothing is.
Task<Error> Percolator::commit(Timestamp start, Shared<Statements> statements, Bytes size) {
  const std::vector<EndpointId> shards = shards_.owners_of(locked_keys(*statements));
  const Prewrite prewrite(start, statements, size);
  auto locked = ask(shards, prewrite);
  if (!co_await locked.until(shards.size(), parameters_.timeout)) {
    roll_back(start, statements);
    co_return why_not_all(locked);
  }
  // Whoever begins later than this finds the locks; whoever began earlier does not see the writes.
  Timestamp served = no_timestamp;
  for (const auto& answer : locked) served = std::max(served, answer.reply.served);
  const Timestamp at = co_await commit_timestamp(served);
  if (at == no_timestamp) {
    roll_back(start, statements);
    co_return Error::unavailable;
  }
  const CommitPrimary primary(start, at, statements);
  const auto committed =
      co_await call(shards_.owner_of(statements->writes().front()), primary, parameters_.timeout);
  if (!committed) co_return Error::indeterminate;
  if (committed->yes) co_return Error::none;
  roll_back(start, statements);
  co_return Error::conflict;
}

/// Nobody waits for an answer: a lock that stays behind is found by whoever it stands in the way
/// of.
void Percolator::roll_back(Timestamp start, Shared<Statements> statements) {
  const RollBack message(start, statements);
  for (const EndpointId shard : shards_.owners_of(locked_keys(*statements))) tell(shard, message);
}

}  // namespace faultline::percolator
