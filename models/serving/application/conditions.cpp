// Conditional writes: the test that the store makes for each, and the sales that follow from it.
#include <algorithm>
#include <utility>

#include "models/serving/application/application.hpp"
#include "sim/components/storage/conditional_write.hpp"
#include "sim/model/service.hpp"

namespace faultline::application {
namespace {

/// `decide(current, written)` runs once. A duplicate of the request gets the same verdict, unless
/// the row has changed since.
template <class Decide>
Body condition_of(Decide decide, bool is_fence = false, bool is_lock = false) {
  return Body::of(WriteCondition{[decide = std::move(decide), first = std::optional<Value>(),
                                  admitted = false](Value current, Value written) mutable {
                                   if (first)
                                     return admitted && (current == *first || current == written);
                                   first = current;
                                   admitted = decide(current, written);
                                   return admitted;
                                 },
                                 is_fence, is_lock});
}

}  // namespace

/// The closures run at the store, and may outlive this node.
Body Application::if_unchanged(Value expected, std::optional<Duration> ttl, bool is_lock) const {
  return condition_of(
      [&versions = run_.versions, &clock = context_.endpoint().queue(), expected, ttl](
          Value current, Value written) {
        const Value found = versions.is_live(current, clock.now()) ? current : nil;
        if (found != expected) return false;
        versions.set(written,
                     {written, ttl ? clock.now() + *ttl : never, 0, versions.next_token()});
        return true;
      },
      false, is_lock);
}

Body Application::condition_for(const Step& step, const Flow& flow, Key key) const {
  const std::uint32_t route = step.route.value_or(0);
  if (step.action == Action::hold) return if_unchanged(nil, step.ttl, step.locks);
  if (step.action == Action::compare_and_set) {
    const auto seen = flow.seen.find({route, key});
    return if_unchanged(seen != flow.seen.end() ? seen->second : nil, step.ttl, step.locks);
  }
  const bool has_floor = parameters_.flaw != Flaw::decrements_below_zero;
  return condition_of([&run = run_, &step, key, has_floor, store = store_name(route),
                       seller = seller_name()](Value current, Value written) {
    RowVersion version = run.versions.at(current);
    version.expires = never;
    Stock& stock = run.sales.stock(store, key, version.origin);
    if (step.action == Action::increment) {
      --version.taken;
      ++stock.returned;
    } else {
      const std::int64_t size = step.stock.value_or(0);
      if (stock.seller.empty()) stock.seller = seller;
      stock.size = std::max(stock.size, size);
      const bool sold_out = version.taken++ >= size && has_floor;
      ++(sold_out ? stock.sold_out : stock.applied);
      if (sold_out) return false;
    }
    run.versions.set(written, version);
    return true;
  });
}

/// A get or a put of a flow that has taken a lock. With fencing, the row remembers the highest
/// token that has read or written it, and its store refuses a write with a lower one.
void Application::guard_by_lock(const Step& step, const Flow& flow, Request& request) {
  const RowVersion lock = run_.versions.at(*flow.lock->version);
  if (parameters_.fencing != true) {
    if (step.put && context_.elapsed() >= lock.expires) emit(late_write);
    return;
  }
  if (!step.put) return;
  std::uint64_t& highest = run_.fences[{store_name(*step.route), request.key}];
  request.set_body(condition_of(
      [&highest, &versions = run_.versions, monitor = context_.service().monitor,
       token = lock.token](Value, Value written) {
        if (token < highest) {
          monitor->emit(fenced_write);
          return false;
        }
        highest = token;
        versions.set(written, {written});
        return true;
      },
      true));
}

std::string_view Application::seller_name() const {
  const Monitor* const monitor = context_.service().monitor;
  return monitor != nullptr ? monitor->service().name() : std::string_view();
}

std::string_view Application::store_name(std::uint32_t route) const {
  const Upstream& upstream = context_.service().upstreams[parameters_.routes[route].upstream];
  return upstream.keeper.empty() ? upstream.name : upstream.keeper;
}

/// A lock is a stock that gains one whenever all its holders have released it, ended or expired.
void Application::record_grant(const Lock& lock) {
  const std::string_view store = store_name(lock.route);
  const Time now = context_.elapsed();
  if (!run_.versions.is_live(*lock.version, now)) return;  // It expired on its way here.
  auto& holders = run_.holders[{store, lock.key}];
  std::erase_if(holders, [&](const auto& each) {
    return each.expired() || !run_.versions.is_live(*each.lock(), now);
  });
  holders.push_back(lock.version);
  Stock& stock = run_.sales.stock(store, lock.key, nil);
  if (stock.seller.empty()) stock = {.seller = seller_name(), .is_claim = true, .is_lock = true};
  if (holders.size() == 1) ++stock.size;
  if (!Sales::sell(stock, now)) emit(lock_granted_twice);
}

void Application::record_sale(const Step& step, Key key, Value written, Value replaced) {
  const bool is_claim = step.action != Action::decrement;
  Stock& stock = run_.sales.stock(store_name(step.route.value_or(0)), key,
                                  is_claim ? replaced : run_.versions.at(written).origin);
  if (is_claim && stock.seller.empty()) stock = {seller_name(), true, 1};
  if (!is_claim) emit(item_sold);
  if (!Sales::sell(stock, context_.elapsed())) emit(item_oversold);
}

}  // namespace faultline::application
