#include "sim/components/naming/resolver.hpp"

#include <algorithm>

#include "sim/components/rpc/peers.hpp"
#include "sim/core/period.hpp"
#include "sim/core/random.hpp"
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
      duration("min_ttl", &ResolverSettings::least_ttl,
               "minimum time that an answer is cached, whatever its TTL (Unbound: cache-min-ttl)"),
      duration(
          "max_ttl", &ResolverSettings::most_ttl,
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
  for (std::size_t step = first_step();; ++step) {
    std::optional<NodeOrder> other_servers;
    const NodeOrder& servers = servers_to_ask(step, other_servers);
    Route route(servers, turn_++, 0, 0);
    Addresses answer;
    answer.of = Addresses::Of::nobody;
    for (std::int64_t attempt = 0;
         attempt < settings_.attempts && answer.of == Addresses::Of::nobody; ++attempt) {
      const EndpointId server = route.next();
      auto replies = faultline::ask<Node>(endpoint_, std::span(&server, 1), AddressQuery{});
      co_await replies.until(1, settings_.timeout);
      if (replies.size() > 0) {
        answer = replies.begin()->reply;
      } else if (known_ != nullptr && servers.size() > 1) {
        known_->mark_down(server);
      }
    }
    if (concludes(step, answer)) break;
  }
  asking_ = false;
  answered_.reached(questions_);
}

/// Notes what the name servers of a step have said. False if it is a referral.
bool Resolver::concludes(std::size_t step, const Addresses& answer) {
  if (answer.of == Addresses::Of::nobody) {
    latest_ = in_need();
    return true;
  }
  keep(step, answer);
  if (answer.of != Addresses::Of::servers) return false;
  latest_ = answer;
  latest_.ttl = way_[step].good_until - now();
  return true;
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

/// The name servers of a step, without those that are down unless all are. `other`: where they are
/// kept if they are not simply the name's own.
const NodeOrder& Resolver::servers_to_ask(std::size_t step, std::optional<NodeOrder>& other) const {
  if (step > 0) {
    const auto named = way_[step - 1].answer.nodes();
    other = in_order(Contact::nearest, {named.begin(), named.end()});
  }
  const NodeOrder& all = other ? *other : servers_;
  if (known_ == nullptr) return all;
  const auto is_up = [this](EndpointId node) { return !known_->is_down(node); };
  const auto up = std::ranges::count_if(all.places(), is_up, &NodeOrder::Place::node);
  if (up == 0 || up == std::ssize(all.places())) return all;
  other = all.only(is_up);
  return *other;
}

void Resolver::keep(std::size_t step, const Addresses& answer) {
  Duration ttl = std::max(answer.ttl, settings_.least_ttl);
  if (settings_.most_ttl) ttl = std::min(ttl, *settings_.most_ttl);
  if (way_.size() <= step && answer.count > 0 && endpoint_.since() == Time{}) {
    // The first answer stands for one from before the run, which has a random part of its TTL left.
    // Otherwise the entries of all clients would expire together for the whole run.
    const World& world = endpoint_.world();
    const std::string& name = world.endpoint(servers_.places().front().node).name();
    RandomStream age(world.seed + scatter(turn_), endpoint_.name() + "/cached/" + name);
    const Time expires = Time{} + from_seconds(age.uniform() * seconds(ttl));
    if (expires > now()) ttl = expires - now();
  }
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
