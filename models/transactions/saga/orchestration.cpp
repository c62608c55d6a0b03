// The node that a client asks, and what it sees to until the saga is over.
#include <algorithm>
#include <utility>

#include "models/transactions/saga/saga.hpp"

namespace faultline::saga {

void Saga::start() {
  for (const Key key : durable_.records.keys()) {
    holds(key, visible(*durable_.records.find(key)).value);
  }
  if (durable_.may_lose(parameters_.durability)) spawn(flush_now_and_then(durable_));
  for (const SagaId saga : durable_.agenda.keys()) {
    if (flawed(Flaw::loses_its_outbox)) {
      durable_.agenda.erase(saga);
    } else {
      spawn(see_to(*durable_.agenda.find(saga)));
    }
  }
}

Task<Response> Saga::serve(Request request) {
  co_await compute(parameters_.work);
  const Shared<Statements> statements = statements_of(request);
  const State state(numbers_.next(context_.elapsed()), statements,
                    size_per_write(*statements, request.size));
  if (!statements->writes().empty()) {
    if (full()) co_return refused(refuse_saga());
    ++asked_for_;
    const Response response = co_await carry_through(state);
    --asked_for_;
    co_return response;
  }
  const Response response = co_await read_only(state);
  if (!response.accepted() || request.statements()) co_return response;
  co_return found(response.values[0], response.size);
}

Task<Response> Saga::carry_through(State state) {
  if (services_of(state).size() == 1) return one_step(state);
  return choreographed() ? choreograph(state) : orchestrate(state);
}

/// There is nothing to undo: all are asked at once.
Task<Response> Saga::read_only(State state) {
  const std::vector<EndpointId> services = services_of(state);
  auto steps = ask(services, Step(state));
  if (!co_await steps.until(services.size(), parameters_.timeout)) {
    co_return refused(Error::unavailable);
  }
  for (const auto& step : steps) state.findings.add(step.reply);
  co_return state.findings.response();
}

/// An ordinary local transaction. It needs no log: it is done or it is not.
Task<Response> Saga::one_step(State state) {
  const Findings step = co_await have_done(services_of(state).front(), state);
  if (step.error == Error::unavailable) co_return undecided(Error::indeterminate);
  co_return step.response();
}

Task<Response> Saga::orchestrate(State state) {
  // From here on the saga will end, one way or the other, whoever crashes.
  durable_.agenda.put(state.saga, state);
  co_await persist(entry_size);

  const std::vector<EndpointId> services = services_of(state);
  for (std::uint32_t place = 0; place < services.size() && state.findings.accepted(); ++place) {
    const Findings step = co_await have_done(services[place], state);
    state.findings.add(step);
    const bool refused_it = !step.accepted() && step.error != Error::unavailable;
    state.done = std::max(state.done, refused_it ? place : place + 1);
  }

  // After a crash services may have forgotten the saga: then no step must follow.
  decide(state);
  co_await persist(entry_size);
  spawn(announce(state));
  co_return state.findings.response();
}

/// A service that was asked before gives the same answer again.
Task<Findings> Saga::have_done(EndpointId service, State state) {
  for (;;) {
    const auto step = co_await call(service, Step(state), parameters_.timeout);
    if (step) co_return *step;
    if (parameters_.recovery == Recovery::backward) co_return Findings(Error::unavailable);
  }
}

void Saga::decide(State& state) {
  state.over = true;
  durable_.agenda.put(state.saga, state);
  emit(state.findings.accepted() ? saga_completed : saga_failed, state.saga);
}

/// Whatever is left to do for a saga, also after a restart.
Task<> Saga::see_to(State state) {
  if (state.over) {
    co_await announce(state);
  } else if (choreographed()) {
    co_await hand_on(state);
    durable_.agenda.erase(state.saga);
  } else {
    state.done = static_cast<std::uint32_t>(services_of(state).size());  // maybe, before the crash
    co_await orchestrate(state);
  }
}

/// Tells all who took part how it ended, and, of a choreography, the node that the client waits
/// for.
Task<> Saga::announce(State state) {
  std::vector<EndpointId> parties = services_of(state);
  parties.resize(state.done);
  const bool failed = !state.findings.accepted();
  if (failed && flawed(Flaw::forgets_a_compensation) && !parties.empty()) parties.pop_back();
  const EndpointId asked = node_asked(state.saga);
  if (choreographed() && std::find(parties.begin(), parties.end(), asked) == parties.end()) {
    parties.push_back(asked);
  }
  co_await insist(parties, End(state.saga, state.findings));
  durable_.agenda.erase(state.saga);
}

}  // namespace faultline::saga
