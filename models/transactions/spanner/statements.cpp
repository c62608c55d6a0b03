// A read-write transaction that its client sends statement by statement. Each statement locks its
// row at the leader of its group, and the writes wait here for the commit (section 4.2.1).
#include <algorithm>
#include <any>
#include <ranges>

#include "models/transactions/spanner/spanner.hpp"

namespace faultline::spanner {

Task<Response> Spanner::run_statement(Request request) {
  const Statement statement = *statement_in(request);
  std::any& state = statement.transaction->model_state;
  if (!state.has_value()) state = Session{{request.operation, numbers_.next(context_.elapsed())}};
  auto& session = std::any_cast<Session&>(state);
  if (session.has_ended) co_return refused(Error::conflict);
  Response response;
  if (statement.accesses_row()) response = co_await access_row(session, request);
  if (statement.kind == Statement::Kind::commit) {
    const auto all = Shared<Statements>::make(session.keys, session.values);
    std::vector<EndpointId> leaders;
    for (const EndpointId first : groups_of(*all)) leaders.push_back(session.leaders.at(first));
    response = co_await commit(session.transaction, leaders, leaders.front(),
                               {all, size_per_write(*all, session.size)});
    if (response.accepted()) emit(transaction_committed, request.operation);
  } else if (statement.kind == Statement::Kind::rollback || !response.accepted()) {
    const auto leaders = std::ranges::to<std::vector>(std::views::values(session.leaders));
    static_cast<void>(ask(leaders, Decide(session.transaction, std::nullopt)));
    session.has_ended = true;
  }
  if (response.outcome == Outcome::failed) emit(transaction_aborted, request.operation);
  co_return response;
}

Task<Response> Spanner::access_row(Session& session, Request request) {
  const Statement& statement = *statement_in(request);
  const bool writes = statement.kind == Statement::Kind::write;
  const Key key = request.key;
  const EndpointId first = groups_.owner_of(key);
  Execute execute(session.transaction,
                  Shared<Statements>::make(std::array{key}, writes ? 1U : 0U, nil), request.size);
  const auto [known, is_new] =
      session.leaders.try_emplace(first, locations_.leaders()[locations_.group_of(first)]);
  execute.continues = !is_new;
  const EndpointId asked = known->second;
  const auto row = co_await call(asked, execute, 2 * rules.timeout);
  if (!row) locations_.silent(asked);
  if (!row || !row->accepted()) co_return refused(row ? row->error : Error::unavailable);
  if (session.has_ended) co_return refused(Error::conflict);
  locations_.leads(session.leaders[first] = *row->leader);

  // The written keys come first, as in Statements.
  if (!std::ranges::contains(session.keys, key)) session.keys.push_back(key);
  const auto place =
      static_cast<std::size_t>(std::ranges::find(session.keys, key) - session.keys.begin());
  const bool is_own = place < session.values.size();
  const Value current = is_own ? session.values[place] : row->values[0];
  if (!writes) co_return found(current, row->size);
  const auto* const test = statement.condition.as<WriteCondition>();
  if (test != nullptr && !test->admits(current, statement.value)) co_return not_written(current);
  if (is_own) {
    session.values[place] = statement.value;
  } else {
    std::swap(session.keys[place], session.keys[session.values.size()]);
    session.values.push_back(statement.value);
    session.size += request.size;
  }
  co_return replaced(current);
}

}  // namespace faultline::spanner
