// The coordinator: any node, for the clients that ask it.
#include <utility>

#include "models/transactions/atomic_commit/atomic_commit.hpp"

namespace faultline::atomic_commit {

Task<Response> AtomicCommit::serve(Request request) {
  co_await compute(parameters_.work);
  const Transaction transaction{request.operation, numbers_.next(context_.elapsed())};
  const Response response = co_await carry_out(transaction, statements_of(request), request.size);
  if (response.outcome == faultline::Outcome::ok) emit(transaction_committed, request.operation);
  if (response.outcome == faultline::Outcome::failed) emit(transaction_aborted, request.operation);
  if (!response.accepted() || request.statements()) co_return response;
  co_return found(response.values[0], response.size);
}

Task<Response> AtomicCommit::carry_out(Transaction transaction, Shared<Statements> statements,
                                       Bytes size) {
  const std::vector<EndpointId> shards = shards_.owners_of(statements->reads());

  // 1. Every shard locks its keys and reads them.
  const Execute execute(transaction, statements, size);
  auto executed = ask(shards, execute);
  if (!co_await executed.until(shards.size(), parameters_.timeout)) {
    abort(transaction, shards);
    co_return refused(why_not_all(executed));
  }
  const Response response = shards_.gather(statements->reads(), executed);

  const bool only_reads = statements->writes().empty();
  const bool one_state = shards.size() == 1 || parameters_.isolation == Isolation::read_committed;
  if (only_reads && one_state && !optimistic()) {
    abort(transaction, shards);  // there is nothing to commit: gives back the locks
    co_return response;
  }

  // 2. and 3. One shard decides by itself; several have to agree. Also if nothing was written: by
  // the time that the last shard was read an older transaction, or a crash, may have taken the
  // locks at the first. But then a vote is all that is needed, and nobody has to keep it.
  if (shards.size() == 1) co_return co_await decide_alone(transaction, shards.front(), response);
  const Error error = by_majority() && !only_reads
                          ? co_await agree_by_majority(transaction, statements)
                          : co_await agree(transaction, statements);
  if (error == Error::indeterminate) co_return undecided(error);
  co_return error == Error::none ? response : refused(error);
}

Task<Response> AtomicCommit::decide_alone(Transaction transaction, EndpointId shard,
                                          Response response) {
  const auto vote = co_await call(shard, Prepare{transaction, true}, parameters_.timeout);
  if (!vote) co_return undecided(Error::indeterminate);
  co_return vote->yes ? response : refused(Error::conflict);
}

/// Has all shards commit, or none; why none does.
Task<Error> AtomicCommit::agree(Transaction transaction, Shared<Statements> statements) {
  const std::vector<EndpointId> shards = shards_.owners_of(statements->reads());
  deciding_.insert(transaction.number);
  auto votes = ask(shards, Prepare{transaction});
  const std::size_t needed =
      flawed(Flaw::commits_without_all) ? shards.size() / 2 + 1 : shards.size();
  if (!co_await votes.until(needed, parameters_.timeout)) {
    deciding_.erase(transaction.number);  // whoever asks from now on is told to abort
    abort(transaction, shards);
    co_return why_not_all(votes);
  }
  std::vector<EndpointId> bound = bound_by(*statements);
  if (bound.empty()) {  // nothing was written
    deciding_.erase(transaction.number);
    co_return Error::none;
  }
  if (three_phases()) {
    auto noted = ask(bound, PreCommit{transaction});
    co_await noted.until(bound.size(), parameters_.timeout);  // who is silent has crashed
  }
  // Once this is on disk it is committed, whoever crashes.
  durable_.decisions.put(transaction.number, Promise(transaction, statements, 0));
  co_await persist(64);
  deciding_.erase(transaction.number);
  spawn(announce(transaction, std::move(bound), true));
  co_return Error::none;
}

/// Tells shards of the decision until each has confirmed it.
Task<> AtomicCommit::announce(Transaction transaction, std::vector<EndpointId> shards,
                              bool commit) {
  while (!shards.empty()) {
    auto noted = ask(shards, Decide{transaction, commit});
    co_await noted.until(shards.size(), parameters_.timeout);
    for (const auto& answer : noted) std::erase(shards, answer.from);
  }
  durable_.decisions.erase(transaction.number);
  if (!by_majority()) co_return;
  for (const EndpointId acceptor : acceptors()) tell(acceptor, Forget{transaction});
}

/// Nobody waits for an answer: a shard that does not hear of it will ask, and be told the same.
void AtomicCommit::abort(const Transaction& transaction, std::span<const EndpointId> shards) {
  static_cast<void>(ask(shards, Decide{transaction, false}));
}

}  // namespace faultline::atomic_commit
