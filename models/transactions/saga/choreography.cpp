// Each service tells the next.
#include <utility>

#include "models/transactions/saga/saga.hpp"

namespace faultline::saga {

/// The node that the client asks: it only passes the request on, and hears how it ended.
Task<Response> Saga::choreograph(State state) {
  constexpr Duration longest = std::chrono::minutes(1);
  const auto client = std::make_shared<Client>();
  clients_[state.saga] = client;
  co_await hand_on(state);
  if (!client->over) co_await client->line.until(context_.endpoint(), 1, longest);
  clients_.erase(state.saga);
  if (!client->over) co_return undecided(Error::indeterminate);
  co_return client->findings.response();
}

/// Until the next service has it on its disk.
Task<> Saga::hand_on(State state) {
  const std::vector<EndpointId> next{services_of(state)[state.done]};
  co_await insist(next, Event(state));
}

Task<Noted> Saga::on(EndpointId, Event event) {
  State state = event.state;
  if (rows_ != nullptr) co_await read_rows(state);
  const bool again = durable_.journal.find(state.saga) != nullptr;
  if (!again) {
    // One local transaction: the step, and what is to be said of it.
    const Findings step = carry_out(state);
    state.findings.add(step);
    if (step.accepted()) ++state.done;
    if (!step.accepted() || state.done == services_of(state).size()) {
      decide(state);
    } else {
      durable_.agenda.put(state.saga, state);
    }
  }
  co_await persist(entry_size + written_here(state));
  if (rows_ != nullptr) co_await rows_->taken_in();
  if (!again) spawn(see_to(state));
  co_return Noted{};
}

}  // namespace faultline::saga
