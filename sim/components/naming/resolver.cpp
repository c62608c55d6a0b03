#include "sim/components/naming/resolver.hpp"

#include <algorithm>

#include "sim/core/period.hpp"
#include "sim/model/node.hpp"

namespace faultline {

using namespace std::chrono_literals;

const ParameterTable<ResolverSettings>& resolver_parameters() {
  static const ParameterTable<ResolverSettings> table{
      period("timeout", &ResolverSettings::timeout,
             "how long to wait for a name server (resolv.conf: timeout)"),
      integer("attempts", &ResolverSettings::attempts,
              "queries to send, each to the next name server, before the lookup fails")
          .between(1, 100),
      duration("least_ttl", &ResolverSettings::least_ttl,
               "minimum time that an answer is cached, whatever its TTL (Unbound: cache-min-ttl)"),
      duration(
          "most_ttl", &ResolverSettings::most_ttl,
          "maximum time that an answer is cached; its TTL by default (Unbound: cache-max-ttl)"),
      duration("serve_stale", &ResolverSettings::serve_stale,
               "how long expired addresses are still used when no name server responds (RFC 8767)"),
  };
  return table;
}

std::optional<Addresses> Resolver::kept() const {
  if (way_.empty()) return std::nullopt;
  const Record& last = way_.back();
  if (last.answer.of != Addresses::Of::servers || now() >= last.good_until) return std::nullopt;
  Addresses answer = last.answer;
  answer.ttl = last.good_until - now();
  return answer;
}

Task<Addresses> Resolver::ask(Duration patience) {
  if (!asking_) {
    asking_ = true;
    ++questions_;
    endpoint_.tasks().spawn(find_out());
  }
  const bool answered = co_await answered_.until(endpoint_, questions_, patience);
  co_return answered ? latest_ : in_need();
}

/// Whoever has asked may be gone before there is an answer.
Task<> Resolver::find_out() {
  latest_ = co_await follow_referrals();
  asking_ = false;
  answered_.reached(questions_);
}

Task<Addresses> Resolver::follow_referrals() {
  for (std::size_t step = first_step();; ++step) {
    const Addresses answer = co_await ask_any(servers_at(step));
    if (answer.of == Addresses::Of::nobody) co_return in_need();
    keep(step, answer);
    if (answer.of == Addresses::Of::servers) {
      Addresses found = answer;
      found.ttl = way_[step].good_until - now();
      co_return found;
    }
  }
}

/// The step behind the last name servers that are still known.
std::size_t Resolver::first_step() const {
  std::size_t step = way_.size();
  while (step > 0) {
    const Record& before = way_[step - 1];
    if (before.answer.of == Addresses::Of::name_servers && now() < before.good_until) break;
    --step;
  }
  return step;
}

NodeOrder Resolver::in_order(Contact rule, const std::vector<EndpointId>& servers) const {
  return NodeOrder::of(rule, servers, [this](EndpointId node) {
    const World& world = endpoint_.world();
    return world.distance(endpoint_.host(), world.endpoint(node).host());
  });
}

NodeOrder Resolver::servers_at(std::size_t step) const {
  if (step == 0) return servers_;
  const auto named = way_[step - 1].answer.nodes();
  return in_order(Contact::nearest, {named.begin(), named.end()});
}

Task<Addresses> Resolver::ask_any(NodeOrder servers) {
  const auto is_up = [this](EndpointId node) {
    return known_ == nullptr || !known_->is_down(node);
  };
  const auto& all = servers.places();
  if (std::any_of(all.begin(), all.end(), [&](const auto& each) { return is_up(each.node); })) {
    servers = servers.only(is_up);
  }
  Route route(servers, turn_++, 0, 0);
  for (std::int64_t attempt = 0; attempt < settings_.attempts; ++attempt) {
    const EndpointId server = route.next();
    const auto answer = co_await call<Node>(endpoint_, server, AddressQuery{}, settings_.timeout);
    if (!answer && known_ != nullptr && servers.size() > 1) known_->mark_down(server);
    if (answer && answer->of != Addresses::Of::nobody) co_return *answer;
  }
  Addresses unknown;
  unknown.of = Addresses::Of::nobody;
  co_return unknown;
}

void Resolver::keep(std::size_t step, const Addresses& answer) {
  Duration ttl = std::max(answer.ttl, settings_.least_ttl);
  if (settings_.most_ttl) ttl = std::min(ttl, *settings_.most_ttl);
  // What was known behind a referral stays good when that is renewed; behind an answer is nothing.
  if (way_.size() <= step || answer.of == Addresses::Of::servers) way_.resize(step + 1);
  way_[step] = {answer, now() + ttl, now() + ttl + settings_.serve_stale};
}

/// No name server answers: the old addresses, if they are not too old. They are good for a while
/// then, so that not everybody waits for those who do not answer (RFC 8767, sections 4 and 5).
Addresses Resolver::in_need() {
  constexpr Duration for_a_while = 30s;
  Addresses old;
  old.of = Addresses::Of::nobody;
  if (way_.empty()) return old;
  Record& last = way_.back();
  const bool usable = last.answer.of == Addresses::Of::servers && last.answer.count > 0;
  if (!usable || now() >= last.stale_until) return old;
  last.good_until = std::min(now() + for_a_while, last.stale_until);
  last.answer.stale = true;
  return *kept();
}

}  // namespace faultline
