#include "models/replication/leader_follower/systems/patroni/lock_store.hpp"

#include <algorithm>
#include <chrono>
#include <span>

#include "sim/components/replication/store_interfaces.hpp"
#include "sim/model/node.hpp"

namespace faultline::leader_follower {
namespace {

// Keys, values and sessions of locks lie beyond those of workloads and applications.
constexpr Key first_lock_key = Key{1} << 53U;
constexpr Value first_lock_value = Value{1} << 53U;
constexpr std::uint32_t first_lock_session = std::uint32_t{1} << 30U;
constexpr Bytes lock_size = 64;
constexpr Duration leader_poll = std::chrono::milliseconds(100);

CallSettings with_timeout(Duration timeout) {
  CallSettings settings;
  settings.timeout = timeout;
  return settings;
}

Key key_of_lock(const Context& context) {
  return first_lock_key + index_of(context.nodes().front());
}

ClientPolicy::Leases leases_of(const Upstream& store) {
  return store.library != nullptr ? store.library->leases : ClientPolicy::Leases::none;
}

/// Null if that node of the store is down, or keeps no leases.
const LeaseKeeper* keeper_at(Context& context, EndpointId member) {
  return dynamic_cast<const LeaseKeeper*>(context.endpoint().world().endpoint(member).node());
}

/// The nearest first, unless the key decides.
std::vector<EndpointId> members_of_store(const Context& context) {
  const Upstream& store = context.service().upstreams.front();
  const NodeOrder order =
      NodeOrder::of(store.contact == Contact::by_key ? Contact::by_key : Contact::nearest,
                    store.nodes, [&](EndpointId each) { return context.distance(each); });
  Route route(order, context.number(), 0, key_of_lock(context));
  std::vector<EndpointId> members(order.size());
  std::ranges::generate(members, [&] { return route.next(); });
  return members;
}

}  // namespace

class LockStore::Attempt final : public Candidates {
 public:
  explicit Attempt(LockStore& store) : store_(store) {}

  std::optional<EndpointId> next() override {
    ++asked_;
    return store_.members_[store_.current_];
  }
  std::optional<EndpointId> rival() override { return std::nullopt; }
  void ended(EndpointId node, Ending ending, Duration) override {
    if (ending != Ending::well) store_.leave(node);
  }
  bool can_fail_over() const override { return asked_ < store_.members_.size(); }

 private:
  LockStore& store_;
  std::size_t asked_ = 0;
};

LockStore::LockStore(Context& context, Duration timeout)
    : context_(context),
      leases_(leases_of(context.service().upstreams.front())),
      members_(members_of_store(context)),
      settings_(with_timeout(timeout)),
      caller_(context.endpoint(), context.random(), context.service().upstreams.front(),
              settings_) {
  if (leases_ == ClientPolicy::Leases::session) session_.emplace(context);
}

void LockStore::leave(EndpointId member) {
  if (member == members_[current_]) current_ = (current_ + 1) % members_.size();
}

/// A member without a leader holds the request until it has one.
Task<bool> LockStore::renews_lease(Duration timeout) {
  if (session_) co_return session_->server().has_value();
  const Time deadline = context_.elapsed() + timeout;
  EndpointId member = members_[current_];
  for (std::size_t refused = 0; refused < members_.size() && context_.elapsed() < deadline;) {
    member = members_[current_];
    auto replies = ask<Discoverable>(context_.endpoint(), std::span(&member, 1), Hello{});
    const bool answered = co_await replies.until(1, deadline - context_.elapsed());
    if (!answered) break;
    const ServerRole& role = replies.begin()->reply;
    if (role.takes_writes && forwards_to_leader(member, role.leader)) co_return true;
    if (role.takes_writes) {
      co_await context_.sleep(leader_poll);
    } else {
      ++refused;
      leave(member);
    }
  }
  leave(member);
  co_return false;
}

bool LockStore::forwards_to_leader(EndpointId member, EndpointId leader) const {
  const World& world = context_.endpoint().world();
  return leader != no_endpoint && leader == latest_leader().node &&
         !world.endpoint(leader).paused() && world.connected(member, leader);
}

/// A write that has timed out may be in the leader's log, and a watch then shows when it commits.
Task<bool> LockStore::commits_later(Value value) {
  const Reign reign = latest_leader();
  const auto is_pending = [&] {
    return std::ranges::contains(keeper_at(context_, reign.node)->pending_writes(), value);
  };
  if (reign.node == no_endpoint || !is_pending()) co_return false;
  do {
    co_await context_.sleep(leader_poll);
    if (latest_leader() != reign) co_return false;
  } while (is_pending());
  co_return co_await renews_lease(settings_.timeout);
}

Task<bool> LockStore::commits(std::uint32_t number, Duration timeout) {
  if (session_) {
    if (!session_->server()) co_return false;
    members_ = {*session_->server()};
  }
  const std::uint64_t group = index_of(context_.nodes().front());
  Request request;
  request.kind = OperationKind::put;
  request.key = key_of_lock(context_);
  request.value = first_lock_value + (group << 32U) + number;
  request.size = lock_size;
  request.session = first_lock_session + static_cast<std::uint32_t>(index_of(context_.self()));
  const CallOptions options{timeout};
  Attempt attempt(*this);
  const Response response = co_await caller_.call(request, attempt, options);
  if (response.accepted()) co_return true;
  if (leases_ == ClientPolicy::Leases::none || response.outcome == Outcome::failed) co_return false;
  co_return co_await commits_later(request.value);
}

LockStore::Reign LockStore::latest_leader() const {
  Reign latest;
  for (const EndpointId member : context_.service().upstreams.front().nodes) {
    const LeaseKeeper* const keeper = keeper_at(context_, member);
    const std::optional<Time> since = keeper != nullptr ? keeper->leading_since() : std::nullopt;
    if (since && *since >= latest.since) latest = {member, *since};
  }
  return latest;
}

}  // namespace faultline::leader_follower
