#include "models/serving/application/application.hpp"

#include <algorithm>
#include <cmath>

#include "models/messaging/records/record.hpp"
#include "models/serving/application/pool_rules.hpp"
#include "models/serving/server_metrics.hpp"
#include "sim/components/rpc/rpc_call.hpp"
#include "sim/components/rpc/together.hpp"
#include "sim/core/to_size.hpp"
#include "sim/model/when_running.hpp"
#include "sim/os/poll_timer.hpp"

namespace faultline::application {
namespace {

/// The nodes of a service share them.
std::span<StepMeter> meters_of(World& world, const Parameters& parameters) {
  auto& services = StepMeters::of(world).services;
  for (StepMeters::OfService& service : services) {
    if (service.parameters == &parameters) return service.steps;
  }
  std::vector<StepMeter> meters;
  for (const NamedList<Step>& endpoint : parameters.endpoints) {
    for_each_step(endpoint.items, [&](const Step& step) { meters.push_back({step.place}); });
  }
  services.push_front({&parameters, std::move(meters)});
  return services.front().steps;
}

}  // namespace

Application::Application(Context& context, const Parameters& parameters)
    : ModelNode(context),
      parameters_(parameters),
      server_(context, parameters.server),
      run_(RunState::of(context.endpoint().world())),
      meters_(meters_of(context.endpoint().world(), parameters)) {
  for (std::size_t i = 0; i < parameters.routes.size(); ++i) {
    clients_.emplace_back(context, parameters.routes[i], client_settings(i));
  }
}

ClientSettings Application::client_settings(std::size_t position) const {
  const Route& route = parameters_.routes[position];
  ClientSettings settings{
      parameters_.call,
      pool_of(parameters_, route, context_.service().upstreams[route.upstream].name)};
  if (settings.pool) settings.call.pool_size = settings.pool->size;
  settings.call.pool_timeout = parameters_.pool_timeout;
  Duration& longest = settings.call.timeout = Duration::zero();
  for (const NamedList<Step>& endpoint : parameters_.endpoints) {
    for_each_step(endpoint.items, [&](const Step& step) {
      if (step.route != position) return;
      longest = std::max(longest, options_of(step).timeout);
    });
  }
  return settings;
}

void Application::reconfigure() {
  when_running(context_, [this] {
    for (std::size_t i = 0; i < clients_.size(); ++i) clients_[i].reconfigure(client_settings(i));
  });
  server_.reconfigure();
}

Task<Response> Application::serve(Request request) {
  const auto endpoint = std::ranges::find_if(
      parameters_.info, [&](const EndpointInfo& each) { return each.named.kind == request.kind; });
  if (endpoint == parameters_.info.end()) co_return refused(Error::unavailable);
  emit(serving::request_received, request.key);
  emit(*endpoint->requests);
  const Time arrived = context_.elapsed();
  Response response;
  std::optional<microservice::Turn> turn = server_.try_take_thread(request);
  if (!turn) turn = co_await server_.take_thread(request);
  if (turn == microservice::Turn::served) {
    const serving::Server::Job job = server_.begin(request);
    if (const Duration growth = server_.wait_growth(); growth > Duration::zero()) {
      const ResourceWait contended = server_.contend();
      co_await sleep(growth);
    }
    response = co_await run_endpoint(static_cast<std::size_t>(endpoint - parameters_.info.begin()),
                                     request, nullptr, false);
    server_.end(job, response);
  } else {
    response = server_.turn_away(request, *turn);
  }
  if (response.body.as<Rejection>() != nullptr) emit(request_rejected);
  if (response.accepted()) {
    emit(*endpoint->latency, static_cast<std::uint64_t>((context_.elapsed() - arrived).count()));
  } else if (response.error != Error::cancelled) {
    emit(*endpoint->errors);
  }
  co_return response;
}

bool Application::admit_call(std::uint32_t depth, Recursion* recursion) {
  if (recursion == nullptr) return depth <= max_call_depth;
  if (!recursion->stopped && std::max(depth, recursion->calls) > max_call_depth) {
    recursion->stopped = true;
    emit(recursion_limit_hit);
  }
  return !recursion->stopped;
}

Task<Response> Application::run_endpoint(std::size_t position, Request request, const Flow* caller,
                                         bool may_not_end, const HeldConnection* held) {
  const std::uint32_t depth = caller != nullptr ? caller->depth + 1 : 0;
  std::shared_ptr<Recursion> recursion = caller != nullptr ? caller->recursion : nullptr;
  if (may_not_end) {
    if (!recursion) recursion = std::make_shared<Recursion>();
    ++recursion->calls;
  }
  if (!admit_call(depth, recursion.get())) {
    Resource(context_.endpoint(), recursion_limit).refuse();
    co_return refused(Error::overloaded);
  }
  request.operation = request_behind(request.operation, request.key);
  const KeyOrigin origin = origin_of(request, parameters_.keys.value_or(1),
                                     parameters_.tenants.get(), context_.endpoint().world());
  Flow flow{std::move(request), caller != nullptr ? caller->endpoint : &parameters_.info[position],
            depth, origin};
  flow.recursion = std::move(recursion);
  LastRow last;
  const Scope scope{.row = origin.row, .held = held};
  const Status status =
      co_await run_steps(parameters_.endpoints[position].items, flow, scope, last);
  if (status.error == Error::cancelled) co_return refused(Error::cancelled);
  if (status.failed() && !status.rejected()) {
    const bool in_doubt = status.outcome == Outcome::unknown;
    const bool on_purpose = status.responded;
    if (flow.request.reads() || on_purpose) co_return refused(status.error);
    co_return in_doubt || flow.wrote ? undecided(Error::indeterminate) : refused(status.error);
  }
  Response response;
  response.size = flow.response_size;
  if (flow.degraded) response.lessen();
  if (status.rejected()) response.body = Body::of(Rejection{});
  co_return response;
}

Task<Application::Status> Application::run_steps(const std::vector<Step>& steps, Flow& flow,
                                                 Scope scope, LastRow& last) {
  for (const Step& step : steps) {
    if (server_.is_unwanted(flow.request)) {
      emit(EventKind::request_cancelled, flow.request.key);
      co_return Status{Outcome::failed, Error::cancelled, true};
    }
    if (parameters_.call.deadlines && context_.elapsed() >= flow.request.deadline) {
      emit(EventKind::request_expired, flow.request.key);
      co_return Status{Outcome::failed, Error::overloaded};
    }
    if (step.is_plain_work() && !parameters_.cpu_fraction) {  // needs no task of its own
      ++meters_[step.number].runs;
      os::poll_timer();
      co_await compute(charge_work(step.work->sample_duration(random()), flow));
      continue;
    }
    std::optional<Task<Status>> task = start_step(step, flow, scope, last);
    if (!task) continue;
    const Status status = co_await std::move(*task);
    if (status.ends_flow()) co_return status;
  }
  co_return Status{};
}

/// Decides whether, how often and for which items a step runs. None if nothing has to be awaited.
std::optional<Task<Application::Status>> Application::start_step(const Step& step, Flow& flow,
                                                                 const Scope& outer,
                                                                 LastRow& last) {
  ++meters_[step.number].runs;
  os::poll_timer();
  if (step.probability && !random().chance(*step.probability)) {
    return run_steps(step.otherwise, flow, outer, last);
  }
  if (step.wait == false) {
    spawn(run_in_background(step, flow, outer, last));
    return std::nullopt;
  }
  return run_step(step, flow, outer, last);
}

Task<Application::Status> Application::run_step(const Step& step, Flow& flow, const Scope& outer,
                                                LastRow& last) {
  if (step.for_each) return run_loop(step, flow, outer);
  return run_once(step, flow, enter(step, outer, 0, flow.origin, random()), last);
}

Duration Application::charge_work(Duration work, const Flow& flow) {
  if (const double factor = server_.work_factor(); factor > 1) {
    work = from_seconds(seconds(work) * factor);
  }
  emit(*flow.endpoint->work, static_cast<std::uint64_t>(work.count()));
  return work;
}

Task<> Application::compute_and_wait(Duration elapsed, const Flow& flow) {
  const std::vector<double>& shares = parameters_.core_shares;
  const CpuSplit split{parameters_.cpu_fraction.value_or(1),
                       shares.empty() ? 1 : shares[context_.number() % shares.size()]};
  co_await compute(charge_work(split.cpu(elapsed), flow));
  if (const Duration wait = split.wait(elapsed); wait > Duration::zero()) co_await sleep(wait);
}

Task<Application::Status> Application::run_alone(const Step& step, Flow& flow, Scope outer,
                                                 LastRow last) {
  outer.held = nullptr;
  std::optional<Task<Status>> task = start_step(step, flow, outer, last);
  if (!task) co_return Status{};
  co_return co_await std::move(*task);
}

Task<> Application::run_in_background(const Step& step, Flow flow, Scope outer, LastRow last) {
  const TasksInFlight task(meters_[step.number], 1);
  flow.request.deadline = never;
  flow.request.set(&Particulars::call, 0);  // No caller cancels it.
  outer.held = nullptr;
  const Status status = co_await run_step(step, flow, outer, last);
  if (status.failed() && !status.rejected()) emit(background_failure);
}

Task<Application::Status> Application::run_loop(const Step& step, Flow& flow, Scope outer) {
  const double drawn =
      std::clamp(step.for_each ? step.for_each->sample(random()) : 0, 0.0, max_items);
  Items items{static_cast<std::uint64_t>(drawn)};
  // Rounding at random keeps the mean.
  if (const double rest = drawn - std::floor(drawn); rest > 0 && random().chance(rest))
    ++items.count;
  std::vector<Task<Status>> lanes;
  const std::uint64_t count = std::min<std::uint64_t>(step.concurrency.value_or(1), items.count);
  const TasksInFlight tasks(meters_[step.number], std::max<std::uint64_t>(count, 1) - 1);
  if (count > 1) outer.held = nullptr;
  lanes.reserve(to_size(count));
  while (lanes.size() < count) lanes.push_back(run_lane(step, flow, outer, items));
  co_return co_await join(std::move(lanes));
}

Task<Application::Status> Application::run_lane(const Step& step, Flow& flow, Scope outer,
                                                Items& items) {
  while (items.taken < items.count) {
    ++meters_[step.number].runs;
    os::poll_timer();
    LastRow last;
    const Scope scope = enter(step, outer, ++items.taken, flow.origin, random());
    const Status status = co_await run_once(step, flow, scope, last);
    if (!status.ends_flow()) continue;
    items.taken = items.count;
    co_return status;
  }
  co_return Status{};
}

Task<Application::Status> Application::run_transaction(const Step& step, Flow& flow, Scope scope,
                                                       LastRow& last) {
  const std::uint32_t route = step.route.value_or(0);
  ConnectionPool* const pool = clients_[route].pool();
  if (scope.holds(route)) co_return co_await run_steps(step.steps, flow, scope, last);
  std::uint32_t hold = 0;
  if (pool != nullptr) {
    const bool acquired = co_await pool->acquire(pool_timeout(route, flow));
    if (!acquired) co_return Status{Outcome::failed, Error::overloaded};
    hold = pool->begin_hold();
  }
  const RetrySettings* const of_driver =
      parameters_.routes[route].driver.retries_after(Error::conflict);
  RetrySettings retry = of_driver != nullptr ? *of_driver : parameters_.call.retry;
  if (step.attempts) retry.attempts = static_cast<int>(*step.attempts);
  const Bytes response_size = flow.response_size;
  Status status = co_await run_atomically(step, flow, scope, last);
  for (BackoffSequence backoff(retry); status.error == Error::conflict && !status.responded &&
                                       --retry.attempts > 0 && clients_[route].withdraw_retry();) {
    emit(EventKind::call_retried, flow.request.key);
    co_await Sleep(context_.endpoint(), backoff.next(random()), resources::backoff);
    flow.response_size = response_size;
    status = co_await run_atomically(step, flow, scope, last);
  }
  if (pool != nullptr) pool->release(hold);
  co_return status;
}

/// Runs the steps on one connection, and then commits, or rolls back if they have failed.
Task<Application::Status> Application::run_atomically(const Step& step, Flow& flow, Scope scope,
                                                      LastRow& last) {
  OpenTransaction open{ClientTransaction(context_.endpoint().world())};
  const HeldConnection held{step.route.value_or(0), scope.held, &open};
  scope.held = &held;
  Status status = co_await run_steps(step.steps, flow, scope, last);
  if (open.client.context()->requests == 0) co_return status;
  if (!status.failed() && open.error != Error::none) status = {Outcome::failed, open.error};
  const Request end =
      open.client.statement(beside(flow.request, scope.key()),
                            status.failed() ? Statement::Kind::rollback : Statement::Kind::commit);
  Response response =
      co_await clients_[held.route].call(end, CallOptions{parameters_.call.timeout});
  if (status.failed()) response = refused(Error::cancelled);
  for (const auto& each : open.pending) each.second(response);
  flow.wrote |= response.accepted() && !open.pending.empty();
  co_return status.failed() || response.accepted() ? status
                                                   : Status{response.outcome, response.error};
}

/// Waits for all. A failure counts before a rejection, and that before a response.
Task<Application::Status> Application::join(std::vector<Task<Status>> branches) {
  const std::vector<Status> all = co_await together(context_.endpoint(), std::move(branches));
  auto decisive = std::ranges::find_if(
      all, [](const Status& status) { return status.failed() && !status.rejected(); });
  if (decisive == all.end()) decisive = std::ranges::find_if(all, &Status::rejected);
  if (decisive == all.end()) decisive = std::ranges::find_if(all, &Status::ends_flow);
  co_return decisive == all.end() ? Status{} : *decisive;
}

Task<Application::Status> Application::run_once(const Step& step, Flow& flow, Scope scope,
                                                LastRow& last) {
  Status status;
  if (step.work && !step.route) {
    const Duration work = step.work->sample_duration(random());
    if (parameters_.cpu_fraction) {
      co_await compute_and_wait(work, flow);
    } else {
      co_await compute(charge_work(work, flow));
    }
  } else if (step.delay && !step.route) {
    co_await sleep(step.delay->sample_duration(random()));
  } else if (step.respond) {
    flow.response_size = static_cast<Bytes>(std::clamp(step.respond->sample(random()), 0.0, 1e15));
    status.responded = true;
  } else if (step.fail) {
    status = {Outcome::failed, *step.fail, true};
  } else if (step.action == Action::sequence) {
    status = co_await run_steps(step.steps, flow, scope, last);
  } else if (step.action == Action::transaction_block) {
    status = co_await run_transaction(step, flow, scope, last);
  } else if (step.action == Action::parallel) {
    const TasksInFlight tasks(meters_[step.number], step.parallel.size() - 1);
    std::vector<Task<Status>> branches;
    branches.reserve(step.parallel.size());
    for (const Step& branch : step.parallel)
      branches.push_back(run_alone(branch, flow, scope, last));
    status = co_await join(std::move(branches));
  } else {
    const Time asked = context_.elapsed();
    if (Caller* const caller = direct_caller(step, scope)) {
      SentRequest sent = begin_request(step, flow, scope, last);
      RpcCall call(*caller, sent.request, options_of(step));
      const Response& response = co_await call;
      status = end_request(step, flow, scope, last, sent, response);
    } else {
      status = co_await send(step, flow, scope, last);
    }
    // A cache that does not answer has missed, unless the step says what to do then.
    const bool goes_on = step.is_best_effort() && step.handler_of(status.error).empty();
    if (status.failed() && goes_on && step.action != Action::get && !step.optional) {
      emit(background_failure);
      co_return Status{};
    }
    if (status.hit && !step.on_hit.empty()) {
      status = co_await run_steps(step.on_hit, flow, scope, last);
    } else if (!status.hit && !step.on_miss.empty() && (!status.failed() || goes_on)) {
      if (status.failed() && step.caches)
        report_failed_cache_read(step, asked, flow.request.deadline);
      status = co_await run_miss(step, flow, scope, last);
    }
  }
  if (step.effect && !step.route) {
    run_.add_effect(*step.effect, flow.origin.request, context_).outcome = Outcome::ok;
  }
  if (!status.failed() || status.responded) co_return status;
  const std::vector<Step>& handler = step.handler_of(status.error);
  if (!handler.empty()) status = co_await run_steps(handler, flow, scope, last);
  if (!status.failed() || status.responded || status.rejected() || !step.optional) co_return status;
  flow.degraded = true;
  emit(EventKind::answer_degraded, flow.request.key);
  co_return Status{};
}

/// A timeout is reported at most once a second, because each report is kept.
void Application::report_failed_cache_read(const Step& step, Time asked, Time deadline) {
  emit(failed_cache_read);
  const Time now = context_.elapsed();
  Duration timeout = options_of(step).timeout;
  if (timeout >= no_timeout)
    timeout = parameters_.routes[step.route.value_or(0)].driver.request_timeout.value_or(timeout);
  if (step.timeout || now < std::min(asked + timeout, deadline) || now < next_cache_report_) return;
  // A request that had used up its time before it asked has not waited for the cache.
  if (now >= deadline && now - asked < std::chrono::milliseconds(10)) return;
  next_cache_report_ = now + std::chrono::seconds(1);
  emit(now < deadline ? cache_timed_out : cache_outwaited,
       static_cast<std::uint64_t>(timeout / std::chrono::milliseconds(1)));
}

}  // namespace faultline::application
