#include "models/caching/cache/cache.hpp"

#include <algorithm>
#include <chrono>

#include "sim/model/work_for_size.hpp"

namespace faultline::cache {
namespace {

using namespace std::chrono_literals;

Entries entries_of(const Parameters& parameters, const RandomStream& random) {
  const auto capacity = parameters.memory
                            ? static_cast<std::uint64_t>(*parameters.memory)
                            : static_cast<std::uint64_t>(parameters.entries.value_or(1));
  return {make_eviction_policy(parameters.eviction, capacity, random),
          parameters.memory ? Entries::Bound::bytes : Entries::Bound::number};
}

Duration scaled(Duration span, double by) { return from_seconds(seconds(span) * by); }

const EventKind& costly_miss(const Parameters& parameters) {
  if (parameters.reads == Reads::through && !parameters.coalesce) return miss_uncoalesced;
  return parameters.ttl ? miss_with_ttl : miss_without_ttl;
}

/// What was written, as a read finds it.
Response as_read(const Request& written) {
  Response answer = found(written.value, written.size);
  answer.token = written.token;
  return answer;
}

}  // namespace

Cache::Cache(Context& context, const Parameters& parameters)
    : ModelNode(context),
      parameters_(parameters),
      entries_(entries_of(parameters, context.random())),
      peers_(context.peers()) {
  if (parameters.reads == Reads::through) {
    store_.emplace(context, context.service().upstreams.front(), parameters.call);
    if (context.service().upstreams.front().keeper.empty())
      row_log_ = context.endpoint().world().store_log;
  }
  // Of a store that holds nothing yet, the empty filter is right. After a crash it would deny all.
  if (parameters.filter_keys && elapsed() == Time{}) {
    filter_.emplace(filter_shape(parameters));
  }
}

Task<Response> Cache::serve(Request request) {
  // A fill of unknown size takes as much room as an entry of the warm start.
  if (!request.reads() && request.particulars().row_size > 0 && parameters_.fill_size > 0)
    request.size = parameters_.fill_size;
  return parameters_.work_per_kb ? respond_and_copy(std::move(request))
                                 : respond(std::move(request));
}

Task<Response> Cache::respond_and_copy(Request request) {
  const Bytes received = request.reads() ? 0 : request.size;
  Response response = co_await respond(std::move(request));
  co_await threads_.compute(
      work_for_size(parameters_.work_per_kb.value_or(Duration{0}), received + response.size));
  co_return response;
}

Task<Response> Cache::respond(Request request) {
  const Duration work = parameters_.work.sample_duration(random());
  if (threads_.limited()) {
    co_await threads_.compute(work);
  } else {
    co_await compute(work);
  }
  if (parameters_.reads == Reads::aside) {
    // A read-through cache passes the delay on to its store.
    const Duration delay = request.particulars().query_delay;
    if (delay > 0ns) co_await sleep(delay);
    co_return stand_aside(request);
  }
  if (parameters_.call.deadlines && elapsed() >= request.deadline) {
    emit(EventKind::request_expired, request.key);
    co_return refused(Error::overloaded);
  }
  if (parameters_.passes_on || request.kind != OperationKind::get) {
    co_return co_await pass_on(request);
  }
  if (auto known = answer_here(request)) co_return std::move(*known);
  Response answer = co_await fetch(request);
  if (!answer.accepted()) {
    if (auto old = in_need(request)) answer = std::move(*old);
  }
  co_return answer;
}

void Cache::expects(Key key) const {
  entries_.expect_use(key);
  flights_.expect(key);
}

/// What no entry can answer: a write, a scan, or anything at a node that holds nothing.
Task<Response> Cache::pass_on(const Request& request) {
  const bool leaves_entries =
      parameters_.passes_on || parameters_.writes == Writes::past || request.reads();
  return leaves_entries ? store_->call(request) : write(request);
}

// ---- reads --------------------------------------------------------------------------------------

/// Nothing if it is a miss.
std::optional<Response> Cache::answer_here(const Request& request) {
  std::optional<Response> answer = look_here(request);
  if (answer) return answer;
  if (filter_ && !filter_->may_hold(request.key)) {
    emit(cache_hit, request.key);
    emit(miss_filtered, request.key);
    answer.emplace();
  } else {
    emit(cache_miss, request.key);
  }
  return answer;
}

/// What is here, if it is good enough.
std::optional<Response> Cache::look_here(const Request& request) {
  const Key key = request.key;
  if (const auto dirty = dirty_.find(key); dirty != dirty_.end()) {
    emit(cache_hit, key);
    return handed_on(as_read(dirty->second), request);
  }
  const Entry* entry = entries_.use(key);
  if (entry == nullptr || !is_for(entry->answer, request)) return std::nullopt;
  const bool expired = elapsed() >= entry->expires;
  if (expired && elapsed() - entry->expires >= parameters_.stale_while_revalidate.value_or(0ns)) {
    return std::nullopt;
  }
  if (!expired && expires_early(key, *entry)) {
    emit(entry_refreshed, key);
    return std::nullopt;
  }
  emit(cache_hit, key);
  if (expired) emit(stale_hit, key);
  const Response answer = hit(*entry, request);
  if (expired || is_due(*entry)) refresh(request);  // the entry may be another one afterwards
  return answer;
}

/// The store does not answer: what is here, if it is not too old for that.
std::optional<Response> Cache::in_need(const Request& request) {
  const Entry* entry = entries_.find(request.key);
  if (!parameters_.stale_if_error || entry == nullptr || !is_for(entry->answer, request)) {
    return std::nullopt;
  }
  const bool expired = elapsed() >= entry->expires;
  if (expired && elapsed() - entry->expires >= *parameters_.stale_if_error) return std::nullopt;
  Response answer = hit(*entry, request);
  if (expired) {
    emit(stale_hit, request.key);
    emit(EventKind::answer_degraded, request.key);
    answer.lessen();
  }
  return answer;
}

/// Asks the store, or waits with whoever asks it already.
Task<Response> Cache::fetch(Request& request) {
  Flights::Shared flight = parameters_.coalesce ? flights_.under_way(request.key) : nullptr;
  if (flight == nullptr) emit(costly_miss(parameters_), request.key);
  return flight == nullptr ? ask_store(request) : wait_with(std::move(flight), request);
}

Task<Response> Cache::wait_with(Flights::Shared flight, Request& request) {
  emit(miss_coalesced, request.key);
  const Duration patience = std::clamp(request.deadline - elapsed(), Duration{0}, Duration(1h));
  const bool landed = co_await flight->landing.until(context_.endpoint(), 0, patience);
  if (!landed) co_return refused(Error::unavailable);
  // The first one's answer may be older than what this session has seen.
  if (!flight->answer->accepted() || is_for(*flight->answer, request)) {
    co_return handed_on(*flight->answer, request);
  }
  co_return co_await ask_store(request);
}

Task<Response> Cache::ask_store(Request& request) {
  const Time asked = elapsed();
  const Flights::Shared flight = flights_.take_off(request.key);
  // Others wait for the answer, too, or will find it here, however soon this one gives up.
  if (parameters_.coalesce) request.deadline = never;
  Time expires = never;
  if (row_log_ != nullptr) row_log_->watch_rows(request);
  Response answer = co_await ask_behind(request, expires);
  if (row_log_ != nullptr) row_log_->add_source_rows(request, answer);
  entries_.expect_put(request.key);
  const bool newest = flights_.land(request.key, flight);
  if (answer.accepted() && !answer.degraded() && (newest || flawed(Flaw::keeps_overtaken_reads))) {
    keep(request.key, answer, elapsed() - asked, expires);
  }
  flight->hand_out(answer);
  co_return answer;
}

/// `expires`: set if the answer is another node's entry.
Task<Response> Cache::ask_behind(const Request& request, Time& expires) {
  return parameters_.summaries ? borrow_or_ask(request, expires) : store_->call(request);
}

Task<Response> Cache::borrow_or_ask(const Request& request, Time& expires) {
  const Loan loan = co_await borrow(request);
  expires = loan.expires;
  if (loan.there && row_log_ != nullptr) row_log_->record_hit(request, loan.answer, context_);
  if (loan.there) co_return loan.answer;
  co_return co_await store_->call(request);
}

/// Has the entry asked for anew while everybody goes on reading it.
void Cache::refresh(Request request) {
  if (flights_.under_way(request.key) != nullptr) return;
  emit(entry_refreshed, request.key);
  request.deadline = never;
  spawn(ask_again(request));
}

Task<> Cache::ask_again(Request request) { co_await ask_store(request); }

/// A table that others fill: what is not here they ask the store for. An answer without any value
/// means that nothing is known; of a key that does not exist it is known that its value is nil.
Response Cache::stand_aside(const Request& request) {
  if (request.kind == OperationKind::get) {
    const Entry* entry = entries_.use(request.key);
    const bool hit = entry != nullptr && elapsed() < entry->expires;
    emit(hit ? cache_hit : cache_miss, request.key);
    if (!hit) emit(costly_miss(parameters_), request.key);
    return hit ? entry->answer : Response{};
  }
  if (request.kind == OperationKind::remove) {
    if (forget(request.key)) emit(entry_invalidated, request.key);
  } else if (!request.reads()) {
    if (const auto* condition = request.body().as<WriteCondition>()) {
      const Entry* entry = entries_.find(request.key);
      const bool live =
          entry != nullptr && elapsed() < entry->expires && !entry->answer.values.empty();
      const Value before = live ? entry->answer.values[0] : nil;
      if (!condition->admits(before, request.value)) return not_written(before);
    }
    Response answer = as_read(request);
    if (answer.values.empty()) answer.values.add(nil);  // known not to exist
    keep(request.key, answer, 0ns);
  }
  return succeeded();
}

// ---- entries ------------------------------------------------------------------------------------

void Cache::keep(Key key, const Response& answer, Duration fetched_in, Time at_most_until) {
  const bool nothing = answer.values.empty() || answer.values[0] == nil;
  const auto ttl = nothing && parameters_.negative_ttl ? parameters_.negative_ttl : parameters_.ttl;
  if (ttl == 0ns) {
    forget(key);
    return;
  }
  Entry entry{{}, answer, elapsed(), at_most_until, fetched_in};
  if (ttl) {
    double share = 1;
    if (parameters_.ttl_jitter > 0) share -= parameters_.ttl_jitter * random().uniform();
    entry.expires = std::min(entry.expires, entry.kept_at + scaled(*ttl, share));
  }
  for (const Evicted& victim : entries_.put(key, std::move(entry))) {
    if (victim.key != key) emit(entry_evicted, victim.key);
  }
}

/// The key has been written, or may have been. Whether there was an entry.
bool Cache::forget(Key key) {
  flights_.overtake(key);
  return entries_.erase(key);
}

/// Whether the session may be given it.
bool Cache::is_for(const Response& answer, const Request& request) const {
  return !parameters_.keeps_sessions || tokens().covers(answer.token, request.token);
}

/// An answer that came for another session, as this one gets it.
Response Cache::handed_on(const Response& answer, const Request& request) const {
  Response own = answer;
  own.token = tokens().handed_on(answer.token, request.token);
  return own;
}

/// The answer from an entry. It counts as a read of the rows from which an application built it.
Response Cache::hit(const Entry& entry, const Request& request) {
  if (row_log_ != nullptr) row_log_->record_hit(request, entry.answer, context_);
  return handed_on(entry.answer, request);
}

/// Whether it is old enough to be asked for anew, and still good.
bool Cache::is_due(const Entry& entry) const {
  if (!parameters_.refresh_ahead || entry.expires == never) return false;
  return elapsed() >=
         entry.kept_at + scaled(entry.expires - entry.kept_at, *parameters_.refresh_ahead);
}

/// XFetch: whether now - D * beta * ln(a random number) lies beyond the expiry, where D is what it
/// took to get the entry.
bool Cache::expires_early(Key key, const Entry& entry) {
  if (!parameters_.early_expiry || entry.expires == never) return false;
  const Duration ahead =
      scaled(entry.fetched_in, *parameters_.early_expiry * random().exponential(1));
  if (elapsed() + ahead < entry.expires) return false;
  // Somebody was quicker: to wait for him, as coalescing would, is to wait for nothing.
  return !parameters_.coalesce || flights_.under_way(key) == nullptr;
}

}  // namespace faultline::cache
