// How the leader takes a transaction from its snapshot to its one entry in the log.
#include <deque>
#include <utility>

#include "models/replication/leader_follower/leader_follower.hpp"

namespace faultline::leader_follower {

Task<Response> LeaderFollower::transact(Request request) {
  const Term begun_in = term();
  // The snapshot must have all that earlier leaders have committed.
  bool is_current = leading() && !replay_.queue().has_backlog();
  if (is_current && (parameters_.fenced() ? !may_answer_at_once() : !shows_own_term()))
    is_current = parameters_.fenced() && co_await sure_to_lead(timeout_for(request));
  if (!is_current) co_return refuse(request, leading() ? Error::unavailable : Error::not_leader);

  Transactions::Transaction& transaction = transactions_->begin(request);
  Error error = co_await transactions_->execute(transaction);
  if (error == Error::none && !leadership_.leads(begun_in)) error = Error::not_leader;
  Response response;
  if (error != Error::none) {
    response = refuse(request, error);
  } else if (request.reads()) {
    give_token(request, seen_by(request), response);
    name_leader(request, response);
  } else {
    response = co_await process(request);
  }
  if (request.statements() && response.accepted()) {
    response.values = {};
    for (const Value value : transaction.seen) response.values.add(value);
  }
  if (response.outcome == Outcome::unknown && error == Error::none) {
    spawn(end_once_decided(transaction, {begun_in, log().last()}));
  } else {
    transactions_->end(transaction, response.accepted());
  }
  co_return response;
}

/// A commit that still waits for followers keeps its locks, although its client has an answer.
Task<> LeaderFollower::end_once_decided(Transactions::Transaction& transaction, Position entry) {
  while (leadership_.leads(entry.term) && commit_ < entry.index)
    co_await commits_.until(context_.endpoint(), entry.index, parameters_.timeout);
  transactions_->end(transaction, commit_ >= entry.index);
}

/// The result outlives every log, so that entries stay cheap to copy.
const Statements* LeaderFollower::keep(const Statements& statements) const {
  World& world = context_.endpoint().world();
  return &world.shared_state<std::deque<Statements>>("committed statements")
              .emplace_back(statements);
}

/// A read-only transaction at a replica sees the table at one moment.
Response LeaderFollower::read_snapshot(const Statements& statements) const {
  Response response;
  for (const Key key : statements.reads()) {
    const Stored* const stored = disk().table.find(key);
    response.values.add(stored != nullptr ? stored->value : nil);
    response.size += stored != nullptr ? stored->size : 0;
  }
  return response;
}

}  // namespace faultline::leader_follower
