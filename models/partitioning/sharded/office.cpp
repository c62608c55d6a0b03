#include "models/partitioning/sharded/office.hpp"

#include <algorithm>

#include "models/partitioning/sharded/map_entries.hpp"
#include "models/partitioning/sharded/shards.hpp"

namespace faultline::sharded {

namespace {

/// What stands in the map under a term: who has written it, and how often he has renewed it. So
/// nobody writes the same twice. As one value; never nil, since terms begin with 1.
struct Sign {
  static constexpr std::uint32_t last = (1U << 24U) - 1;  ///< the office is closed

  std::uint64_t term;
  std::uint32_t renewals;  ///< none: it is a claim, which others may have made, too
  std::uint32_t node;

  Value value() const { return term << 44U | std::uint64_t{renewals} << 20U | node; }
  static Sign from(Value value) {
    return {value >> 44U, static_cast<std::uint32_t>(value >> 20U) & last,
            static_cast<std::uint32_t>(value) & ((1U << 20U) - 1)};
  }
};

Time first_move(const Parameters& parameters) {
  return parameters.all_is_planned() ? Time{parameters.moving.changes_at.front()} : Time{};
}

}  // namespace

Office::Office(Context& context, const Parameters& parameters)
    : context_(context),
      parameters_(parameters),
      plain_(one_attempt(parameters.call.timeout)),
      map_behind_(in_turn(context.service().upstreams[1])),
      map_(context, map_behind_, plain_),
      lease_(10 * parameters.call.timeout),
      opens_(first_move(parameters)),
      holder_(context.nodes().front()) {}

Task<std::optional<Time>> Office::take() {
  const Time begun = context_.elapsed();
  const bool first = context_.number() == 0 && begun <= opens_;
  if (first || alone()) {
    until_ = alone() ? never : opens_ + lease_;
    co_return first ? std::nullopt : std::optional(begun);
  }
  if (begun < opens_) co_await wait(opens_ - begun);
  while (co_await read(term_ + 1) != nil) ++term_;
  Value seen = nil;
  Time since = context_.elapsed();
  for (;;) {
    const Time asked = context_.elapsed();
    const Value found = co_await read(term_);
    if (found != seen) {
      seen = found;
      since = context_.elapsed();
    }
    const Sign sign = Sign::from(found);  // of nil, too: the first term is node 0's
    // What was not renewed yet is a claim, and may have failed.
    const bool taken = sign.renewals > 0 || found == nil;
    if (taken) holder_ = context_.nodes()[sign.node];
    co_await GoOnIf(sign.renewals != Sign::last);
    // Who finds that it was he himself, before he crashed or lost the map, need not wait.
    const bool own = taken && holder_ == context_.self();
    const bool free = own || asked >= since + lease_;
    if (free && co_await claim()) co_return asked;
    if (!free) co_await wait(lease_ / 2);
  }
}

/// Whether this node gets the next term. Precondition: nobody holds the office by the present one.
Task<bool> Office::claim() {
  const Duration quick = 2 * plain_.timeout;
  const Time asked = context_.elapsed();
  if (co_await read(term_ + 1) != nil) {
    ++term_;
    co_return false;
  }
  const Value name = Sign{term_ + 1, 0, context_.number()}.value();
  const bool written = co_await write(name);
  const bool counts = written && context_.elapsed() <= asked + quick;
  if (parameters_.flaw != Flaw::claims_at_once) co_await wait(quick);  // else the flaw
  if (!counts || co_await read(term_ + 1) != name) co_return false;
  ++term_;
  closed_ = false;
  until_ = asked + lease_;
  co_return held(term_);
}

Task<> Office::keep() {
  co_await GoOnIf(!alone());
  holder_ = context_.self();
  if (context_.elapsed() < opens_) co_await wait(opens_ - context_.elapsed());
  for (std::uint32_t renewals = 1; held(term_); ++renewals) {
    const Time begun = context_.elapsed();
    const Sign sign{term_, closed_ ? Sign::last : renewals, context_.number()};
    const bool written = co_await write(sign.value());
    co_await GoOnIf(!written || sign.renewals != Sign::last);
    if (written && held(term_)) until_ = begun + lease_;
    co_await wait(written ? lease_ / 5 : plain_.timeout / 10);
  }
}

/// What stands in the map under a term; nil if nobody has claimed it.
Task<Value> Office::read(Term term) {
  Request request;
  request.key = key_of_term(term);
  for (;;) {
    const Response answer = co_await map_.call(request);
    if (answer.accepted()) co_return answer.values.empty() ? nil : answer.values[0];
    co_await wait(plain_.timeout / 10);
  }
}

Task<bool> Office::write(Value sign) {
  constexpr std::uint32_t of_offices = 0x40000000U;
  Request request;
  request.kind = OperationKind::put;
  request.key = key_of_term(Sign::from(sign).term);
  request.value = sign;
  request.size = sizeof(sign);
  request.session = of_offices | context_.number();
  const Response answer = co_await map_.call(request);
  co_return answer.accepted();
}

}  // namespace faultline::sharded
