// The steps that send a request: what they ask, what the history records, and what they learn.
#include <algorithm>

#include "models/serving/application/application.hpp"
#include "sim/components/storage/conditional_write.hpp"

namespace faultline::application {
namespace {

constexpr Bytes default_row_size = 1000;
constexpr std::uint32_t default_scan_rows = 20;
constexpr std::uint32_t query_values = 100;
/// This bit separates cached entries from the rows of a store that is also used as a cache.
constexpr Key copies_bit = Key{1} << 52U;

/// The answer of a cache as a read of the store behind it; it has failed if it is none.
Response as_read_of_store(const Response& response, bool hit) {
  const Value content =
      hit && !response.values.empty() ? Copy::content(response.values[0]) : Copy::unchecked;
  if (content >= Copy::unchecked) return refused(Error::unavailable);
  Response read = found(content, response.size);
  read.quality = response.quality;
  return read;
}

/// At a store that has only transactions, such a step is one outside a transaction with steps.
bool writes_row(const Step& step) {
  return step.kind == OperationKind::put ||
         (step.kind == OperationKind::transaction && step.action != Action::transaction);
}

bool deletes_row(const Step& step) {
  return step.action == Action::remove && step.kind != OperationKind::remove;
}

}  // namespace

Bytes Application::size_in(const Flow& flow, const Scope& scope) {
  if (scope.size == nullptr) return flow.request.size > 0 ? flow.request.size : default_row_size;
  return static_cast<Bytes>(std::clamp(scope.size->sample(random()), 0.0, 1e15));
}

/// The step's key, and random ones of its table.
std::vector<Key> Application::rows_of(const Step& step, const Flow& flow, const Scope& scope) {
  std::vector<Key> keys{scope.key()};
  const std::uint32_t wanted = step.action != Action::transaction ? 1 : step.rows.value_or(2);
  const Key rows = std::max(step.keys.value_or(flow.origin.keys), wanted);
  while (keys.size() < wanted) {
    const Key key = Scope{flow.origin.row_for(step, random().below(rows)), scope.table}.key();
    if (!std::ranges::contains(keys, key)) keys.push_back(key);
  }
  return keys;
}

Request Application::request_for(const Step& step, const Flow& flow, const Scope& scope,
                                 const LastRow& last) {
  const bool names_row = step.action != Action::call && step.action != Action::publish;
  Request request = beside(flow.request, names_row ? scope.key() : scope.row);
  if (!names_row && scope.item != 0) {
    request.operation = run_.identity_of_item(flow.origin.request, scope.item);
  }
  if (parameters_.flaw == Flaw::new_key_for_each_retry && (scope.row & fresh_bit) != 0) {
    request.key ^= random().below(fresh_bit);
  }
  request.kind =
      writes_row(step) && transaction_of(step, scope) != nullptr ? OperationKind::put : step.kind;
  request.safe = step.safe;
  request.set_body(step.body);
  const bool compares = !step.compare_and_set || parameters_.flaw != Flaw::sets_without_comparing;
  if (step.is_conditional() && compares) request.set_body(condition_for(step, flow, request.key));
  const Lease& lease = scope.lease;
  if (lease.token != nil && step.put && step.route == lease.route && request.key == lease.key &&
      parameters_.flaw != Flaw::fills_without_lease) {
    request.set_body(if_unchanged(lease.token, step.ttl));
  }
  if (flow.lock && step.route && !step.caches &&
      (step.route != flow.lock->route || request.key != flow.lock->key))
    guard_by_lock(step, flow, request);
  add_query_cost(step, request);
  if (step.read_from) request.set(&Particulars::at_primary, true);
  // A get that branches asks whether the run has written the row, and a miss has no bytes.
  if ((step.get || step.scan) && !step.caches && step.on_hit.empty() && step.on_miss.empty()) {
    request.set(&Particulars::row_size, size_in(flow, scope));
  }
  if (step.action == Action::scan) {
    request.length = step.rows.value_or(default_scan_rows);
    if (const auto& all = parameters_.tenants)
      all->confine_scan(request.key, request.key, request.length);
  }
  if (step.action == Action::query) {
    request.key = scope.row % query_values;
    request.length = query_values;
  }
  if (step.kind == OperationKind::add || step.kind == OperationKind::remove) {
    request.value = 1;
  } else if (step.caches && step.action == Action::remove) {
    request.value = Copy::of(Copy::deleted, ++run_.unrecorded_writes);
  } else if (step.action == Action::remove) {
    request.value = Copy::of(Copy::unchecked, ++run_.unrecorded_writes);  // a tombstone has no size
  } else if (!request.reads()) {
    const bool copies = step.caches && last.key == request.key;
    request.value = Copy::of(copies ? last.value : Copy::unchecked, ++run_.unrecorded_writes);
    const bool is_known = copies && !last.has_default_size;
    request.size = is_known ? last.size : size_in(flow, scope);
    if (step.caches && !is_known && scope.size == nullptr && flow.request.size == 0)
      request.set(&Particulars::row_size, request.size);  // a cache knows better
  } else if (step.action == Action::call && scope.size != nullptr) {
    request.size = size_in(flow, scope);
  }
  return request;
}

void Application::add_query_cost(const Step& step, Request& request) {
  if (!step.work && !step.delay) return;
  Duration wait{0};
  if (step.work) {
    const Duration work = step.work->sample_duration(random());
    request.set(&Particulars::query_work, step.query_split ? step.query_split->cpu(work) : work);
    if (step.query_split) wait = step.query_split->wait(work);
  }
  if (step.delay) wait += step.delay->sample_duration(random());
  if (step.delay || step.query_split) request.set(&Particulars::query_delay, wait);
}

/// Where a cache's driver has no timeout, the application gives it 3 s.
CallOptions Application::options_of(const Step& step) const {
  const CallSettings& call = parameters_.call;
  Duration usual = call.timeout;
  if (step.caches) {
    const auto& own = parameters_.routes[step.route.value_or(0)].driver.request_timeout;
    if (!own || usual < no_timeout) usual = std::min(usual, own.value_or(std::chrono::seconds(3)));
    usual = parameters_.cache_timeout.value_or(usual);
  }
  return {step.timeout.value_or(usual),
          step.attempts ? static_cast<int>(*step.attempts) : call.retry.attempts,
          (call.retry_writes || step.attempts) && !step.is_conditional()};
}

Duration Application::pool_timeout(std::uint32_t route, const Flow& flow) const {
  const ClientPolicy& driver = parameters_.routes[route].driver;
  const Duration timeout = driver.pool_size > 0
                               ? driver.pool_wait(parameters_.pool_timeout)
                               : parameters_.pool_timeout.value_or(std::chrono::seconds(30));
  if (!parameters_.call.deadlines) return timeout;
  return std::min(timeout, flow.request.deadline - context_.elapsed());
}

Task<Response> Application::call_upstream(const Step& step, const Flow& flow, const Scope& scope,
                                          const Request& request) {
  const std::uint32_t route = step.route.value_or(0);
  if (clients_[route].pool() != nullptr && !scope.holds(route)) {
    return call_pooled(step, flow, request);
  }
  CallOptions options = options_of(step);
  OpenTransaction* const open = transaction_of(step, scope);
  if (open == nullptr) return clients_[route].call(request, options);
  options.attempts = 1;
  const auto kind = request.reads() ? Statement::Kind::read : Statement::Kind::write;
  return clients_[route].call(open->client.statement(request, kind), options);
}

/// Null unless the step is a statement of a transaction.
OpenTransaction* Application::transaction_of(const Step& step, const Scope& scope) {
  const bool is_of_row = step.kind == OperationKind::get || writes_row(step);
  const HeldConnection* held = step.route && is_of_row ? scope.connection_to(*step.route) : nullptr;
  return held != nullptr ? held->transaction : nullptr;
}

/// A call keeps its connection over its retries.
Task<Response> Application::call_pooled(const Step& step, const Flow& flow, Request request) {
  const std::uint32_t route = step.route.value_or(0);
  ConnectionPool& pool = *clients_[route].pool();
  const bool acquired = co_await pool.acquire(pool_timeout(route, flow));
  if (!acquired) co_return refused(Error::overloaded);
  const std::uint32_t hold = pool.begin_hold();
  Response response = co_await clients_[route].call(request, options_of(step));
  pool.release(hold);
  co_return response;
}

/// Whether a request has found a row under its key.
bool Application::is_hit(const Step& step, const Request& request, const Response& response) const {
  if (!response.accepted()) return false;
  // A put that was repeated is not told what it replaced, and must not be taken for the first. Rows
  // and objects from before the run have a size and no value.
  if (response.values.empty()) return request.kind == OperationKind::put || response.size > 0;
  const Value found = response.values[0];
  // A cache-aside cache answers nil for a row from before the run.
  if (found == nil) return step.caches;
  if (step.caches ? Copy::content(found) == Copy::deleted : found == request.value) return false;
  return run_.versions.is_live(found, context_.elapsed());
}

void Application::remember_version(const Step& step, Flow& flow, Key key, Value version) const {
  const auto remember = [&](std::optional<std::uint32_t> route, Value value) {
    if (route && parameters_.routes[*route].has_compare_and_set) flow.seen[{*route, key}] = value;
  };
  remember(step.route, version);
  if (step.caches && version != nil) remember(step.recorded_at, Copy::content(version));
}

std::optional<StoreLog::Store> Application::store_of(const Step& step) const {
  return step.recorded_at ? clients_[*step.recorded_at].store() : std::nullopt;
}

Key Application::stored_key(const Step& step, Key key) const {
  return step.caches && clients_[step.route.value_or(0)].store() ? key | copies_bit : key;
}

Task<Application::Status> Application::send(const Step& step, Flow& flow, Scope scope,
                                            LastRow& last) {
  const bool invalidates = step.caches && step.action == Action::remove;
  if (invalidates && parameters_.flaw == Flaw::forgets_invalidations) co_return Status{};
  const SentRequest sent = begin_request(step, flow, scope, last);
  Task<Response> call =
      step.route ? call_upstream(step, flow, scope, sent.request)
                 : run_endpoint(step.endpoint, sent.request, &flow, step.may_not_end, scope.held);
  const Response response = co_await std::move(call);
  co_return end_request(step, flow, scope, last, sent, response);
}

/// The step's caller, if send() would come to a plain RpcCall; else null.
Caller* Application::direct_caller(const Step& step, const Scope& scope) {
  if (!step.route || parameters_.flaw == Flaw::forgets_invalidations ||
      transaction_of(step, scope) != nullptr)
    return nullptr;
  UpstreamClient& client = clients_[*step.route];
  return client.pool() == nullptr || scope.holds(*step.route) ? client.unsharded_caller() : nullptr;
}

Application::SentRequest Application::begin_request(const Step& step, const Flow& flow,
                                                    const Scope& scope, const LastRow& last) {
  SentRequest sent{request_for(step, flow, scope, last)};
  auto& [request, in_history, entry, key, written, effect] = sent;
  StoreLog* const log = context_.endpoint().world().store_log;
  const auto store = store_of(step);
  in_history = store.has_value();
  if (store) {
    const bool transacts = request.kind == OperationKind::transaction;
    entry = log->begin(*store, request, context_,
                       transacts ? rows_of(step, flow, scope) : std::vector<Key>());
    if (step.caches) request.token = {};
  }
  key = request.key;
  request.key = stored_key(step, key);
  written = request.statements() ? request.statements()->value(0) : request.value;
  if (step.lock_role == LockRole::releases) {
    if (LockHolder* const holder = holder_of(step, flow, key)) holder->has_released = true;
  }
  const bool deletes = deletes_row(step);
  if (deletes && !step.caches) run_.versions.set(written, {written, Time::min()});
  if (step.ttl && !step.is_conditional()) {
    run_.versions.set(written, {written, context_.elapsed() + *step.ttl});
  }
  if (step.effect) {
    effect = &run_.add_effect(*step.effect, flow.origin.request, context_);
    if (store && (scope.row & fresh_bit) != 0 && !deletes) effect->row = {*store, request.key};
  }
  return sent;
}

Application::Status Application::end_request(const Step& step, Flow& flow, const Scope& scope,
                                             LastRow& last, const SentRequest& sent,
                                             const Response& response) {
  const auto& [request, in_history, entry, key, written, effect] = sent;
  if ((step.is_conditional() || (flow.lock && !step.caches)) &&
      response.body.as<NotWritten>() != nullptr) {
    // It may be the answer to a duplicate of a request that was applied.
    return end_request(step, flow, scope, last, sent,
                       run_.versions.contains(written) ? undecided(Error::indeterminate)
                                                       : refused(Error::mismatch));
  }
  const bool hit = is_hit(step, request, response);
  const Value found = response.values.empty() ? nil : response.values[0];
  const auto record = [this, &step, entry = entry, effect = effect, key = key, written = written,
                       hit, found](const Response& outcome) {
    StoreLog* const log = context_.endpoint().world().store_log;
    if (entry) log->end(*entry, step.caches ? as_read_of_store(outcome, hit) : outcome);
    if (effect != nullptr) effect->outcome = outcome.outcome;
    if (outcome.accepted() && outcome.body.as<Rejection>() == nullptr &&
        step.lock_role == LockRole::none && step.sells && (step.is_conditional() || !hit))
      record_sale(step, key, written, found);
  };
  // A write in a transaction, and a read of that write, share the fate of the commit.
  OpenTransaction* const open = transaction_of(step, scope);
  const auto is_found = [found](const auto& each) { return each.first == found; };
  if (open != nullptr && response.accepted() &&
      (!request.reads() || std::ranges::any_of(open->pending, is_found))) {
    open->pending.emplace_back(request.reads() ? found : written,
                               [record, own = response](const Response& commit) mutable {
                                 own.token = commit.token;
                                 record(commit.accepted() ? own : commit);
                               });
  } else {
    record(response);
  }
  if (open != nullptr && !response.accepted() && response.error != Error::mismatch)
    open->error = response.error;
  if (!response.accepted()) return Status{response.outcome, response.error};
  if (flow.lock && step.get && !step.caches && parameters_.fencing == true) {
    std::uint64_t& highest = run_.fences[{store_name(*step.route), request.key}];
    highest = std::max(highest, run_.versions.at(flow.lock->version).token);
  }
  if (step.caches && step.get && !hit && step.route) {
    const Model* cache =
        context_.service().upstreams[parameters_.routes[*step.route].upstream].model;
    if (cache != nullptr && cache->keeps_data()) emit(store_miss, key);
  }
  flow.degraded |= response.degraded();
  if (response.body.as<Rejection>() != nullptr) return Status{Outcome::failed, Error::mismatch};
  if (step.hold && step.ttl) {
    flow.lock = {*step.route, key, written};
  } else if (flow.lock && !request.reads() && step.route == flow.lock->route &&
             key == flow.lock->key) {
    flow.lock.reset();
  }
  flow.wrote |= !request.reads() && !step.is_best_effort() && open == nullptr;
  if (step.lock_role != LockRole::none) record_lock(step, flow, key, written);
  if (step.kind == OperationKind::get) remember_version(step, flow, key, hit ? found : nil);
  if (writes_row(step)) remember_version(step, flow, key, deletes_row(step) ? nil : written);
  Bytes size = response.size;
  // Some stores and caches give no size for rows from before the run.
  const bool exists = hit || (!step.caches && step.on_miss.empty() && found == nil);
  if (size == 0 && exists && (step.action == Action::get || step.action == Action::scan)) {
    const Bytes asked = request.particulars().row_size;
    size = (asked > 0 ? asked : size_in(flow, scope)) * request.length;
  }
  if (request.reads() || step.action == Action::call) flow.response_size += size;
  const bool is_default = step.action == Action::get && size == default_row_size &&
                          scope.size == nullptr && flow.request.size == 0;
  if (step.action == Action::get && (hit || !step.caches)) {
    const bool is_one_value = response.values.size() <= 1 && !response.degraded();
    const bool is_checked = is_one_value && (in_history || step.caches);
    last = {key, is_checked ? Copy::content(found) : Copy::unchecked, size, is_default};
  } else if (request.reads() && !step.caches) {
    last = {scope.key(), Copy::unchecked, size};
  } else if ((step.action == Action::put || step.is_conditional()) && !step.caches) {
    last = {request.key, Copy::content(written), request.size};
  }
  return Status{.hit = hit};
}

}  // namespace faultline::application
