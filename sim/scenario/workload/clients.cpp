#include "sim/scenario/workload/clients.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/components/naming/resolver.hpp"
#include "sim/components/rpc/client_policy.hpp"
#include "sim/components/transactions/route.hpp"
#include "sim/components/transport/tcp_layer.hpp"
#include "sim/core/to_size.hpp"
#include "sim/model/key_tags.hpp"
#include "sim/model/token_aware.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/scenario/workload/key_chooser.hpp"
#include "sim/scenario/workload/later.hpp"
#include "sim/scenario/workload/whom_to_ask.hpp"

namespace faultline {
namespace {

/// A restarted site gets no load while its services start. Then its sessions return one by one.
constexpr Duration failback_delay = std::chrono::seconds(10);
constexpr Duration failback_ramp = std::chrono::seconds(10);

/// Returns the nodes of a service, grouped by the upstream shard that they stand in front of.
Upstream guards_of(const Service& service) {
  const ServiceView& view = service.view();
  Upstream guards;
  guards.nodes = view.nodes;
  guards.regions = view.regions;
  guards.zones = view.zones;
  // Those of a cluster run beside the shards' nodes, of which the first leads at the start.
  guards.contact = view.name == view.upstreams.front().name + router_suffix ? Contact::in_order
                                                                            : service.contact();
  guards.copies = view.upstreams.front().copies;
  return guards;
}

/// Clients send a write again even if it may have happened.
CallSettings calls_of(const WorkloadSettings& settings) {
  CallSettings calls;
  calls.timeout = settings.timeout;
  calls.client = settings.client;
  calls.retry = settings.retry;
  calls.retry_budget = settings.retry_budget;
  calls.retry_writes = true;
  if (settings.hedge_after > Duration::zero()) calls.hedge_after = settings.hedge_after;
  return calls;
}

/// The service that clients call, with all the nodes that a shard map may lead them to.
Upstream called_by_clients(const Service& target, const Upstream& mapped) {
  Upstream called;
  called.name = target.name();
  // Behind a map there are replicas, whichever nodes it is that are asked.
  if (target.settings().model->keeps_data() || !mapped.nodes.empty()) called.keeper = called.name;
  called.nodes = target.view().nodes;
  called.nodes.insert(called.nodes.end(), mapped.nodes.begin(), mapped.nodes.end());
  called.resolver = target.resolver();
  called.model = target.settings().model;
  called.parameters = target.settings().parameters.get();
  called.library = target.settings().library;
  called.drivers = target.settings().drivers;
  called.monitor = target.monitor();
  called.front_door =
      mapped.nodes.empty() ? called.model->front_door(called.parameters) : mapped.front_door;
  return called;
}

/// A rule that the workload has chosen is not given up for the leader. The exception is round robin
/// at a store whose driver has connection pools: it still keeps one pool for the primary.
bool follows_leader(WorkloadSettings::ContactRule rule, const Upstream& called) {
  return rule == WorkloadSettings::ContactRule::model ||
         (rule == WorkloadSettings::ContactRule::round_robin && called.library != nullptr &&
          !called.library->multiplexes());
}

/// The sites that have sessions, in ascending order.
std::vector<std::uint32_t> sites_in_use(const std::vector<std::uint32_t>& of_sessions) {
  std::vector<std::uint32_t> sites = of_sessions;
  std::sort(sites.begin(), sites.end());
  sites.erase(std::unique(sites.begin(), sites.end()), sites.end());
  return sites;
}

SessionPool make_sessions(const WorkloadSettings& settings, SessionNumbers& numbers) {
  std::vector<std::uint32_t> clients =
      deal_sessions(std::max(settings.sessions, 1U), settings.from);
  const std::vector<std::uint32_t> sites = sites_in_use(clients);
  std::uint32_t session = numbers.next;
  for (std::uint32_t& client : clients) {
    numbers.set_site(session++, client);
    client = static_cast<std::uint32_t>(std::lower_bound(sites.begin(), sites.end(), client) -
                                        sites.begin());
  }
  return {clients, static_cast<std::uint32_t>(sites.size()), settings.most_sessions, numbers};
}

}  // namespace

Clients::Client::Client(Clients& all, const ClientSite& site, HostId host, NodeOrder nodes)
    : endpoint(all.world_, all.settings_.name + "@" + site.name, host),
      region(static_cast<std::uint16_t>(site.region)),
      order(std::move(nodes)) {
  callers.emplace_back(endpoint, all.backoff_, all.called_, all.calls_);
}

struct Clients::Bearings {
  Resolver resolver;
  NodeOrder order;  ///< It orders the nodes that the last operation could ask.
};

Clients::Clients(const WorkloadContext& context)
    : world_(context.world),
      settings_(context.settings),
      current_(&settings_),
      calls_(calls_of(settings_)),
      log_(context),
      backoff_(world_.seed, settings_.name + "/backoff"),
      sessions_(make_sessions(settings_, context.numbers)),
      tokens_(context.target.token_scope()) {
  const Service& target = context.target;
  map_ = target.key_map();
  if (map_) behind_ = map_->changes() ? guards_of(target) : target.view().upstreams.front();
  if (target.resolver() != nullptr) {
    name_.emplace();
    name_->nodes = target.view().nodes;
    name_->contact = target.contact();
    name_->resolver = target.resolver();
  }
  const Contact rule = rule_of(settings_, target.contact());
  called_ = called_by_clients(target, behind_);
  if (settings_.contact == WorkloadSettings::ContactRule::model)
    ring_ = dynamic_cast<TokenAware*>(called_.monitor);
  // Clients use the replica, the router or the balancer of their zone, but spread over the servers
  // of a whole region.
  const bool knows_zones =
      called_.model->keeps_data() || called_.model->finds_copies() ||
      find_role(called_.model->parameters(), ParameterInfo::Role::health_interval) != nullptr ||
      settings_.contact == WorkloadSettings::ContactRule::nearest;
  for (const std::uint32_t site :
       sites_in_use(deal_sessions(std::max(settings_.sessions, 1U), settings_.from))) {
    const HostId host = context.client_hosts[site];
    clients_.push_back(
        std::make_unique<Client>(*this, site_of(settings_, site, target.view().region_names), host,
                                 order_from(host, world_, rule, target.view().nodes, knows_zones)));
    if ((!target.settings().model->keeps_data() || target.view().initial_size ||
         target.settings().members) &&
        target.copies() == 1) {
      clients_.back()->registered = RegisteredNodes(&target.deployment());
    }
    clients_.back()->copies.resize(map_ ? behind_.copies : 0);
  }
}

/// Tasks of clients wait in what their sessions know of addresses, and so end first.
Clients::~Clients() {
  for (const auto& client : clients_) client->endpoint.stop();
}

void Clients::add_streams(StreamDigests& digests) const {
  digests[settings_.name + "/backoff"] = backoff_.digest();
}

void Clients::schedule_crash(const std::vector<HostId>& hosts, Time from, Time to) {
  for (std::size_t site = 0; site < clients_.size() && from < to; ++site) {
    if (!std::ranges::contains(hosts, clients_[site]->endpoint.host())) continue;
    world_.queue.at(from, on_crash, this, site);
    if (to != never) world_.queue.at(to, on_restart, this, site);
  }
}

void Clients::on_crash(void* clients, std::uint64_t site) {
  auto& self = *static_cast<Clients*>(clients);
  ++self.clients_[to_size(site)]->crashes;
  self.choose_substitutes();
}

void Clients::on_restart(void* clients, std::uint64_t site) {
  auto& self = *static_cast<Clients*>(clients);
  Client& client = *self.clients_[to_size(site)];
  if (--client.crashes > 0) return;
  client.restarted = self.world_.queue.now();
  if (TcpLayer* const tcp = TcpLayer::of(self.world_)) {
    for (const EndpointId node : self.called_.nodes) tcp->disconnect(client.endpoint.id(), node);
  }
  client.callers.emplace_back(client.endpoint, self.backoff_, self.called_, self.calls_);
  self.choose_substitutes();
}

void Clients::choose_substitutes() {
  for (const auto& client : clients_) {
    const auto is_up = [this](std::size_t site) { return clients_[site]->crashes == 0; };
    const bool has_moved =
        !client->substitutes.empty() && std::ranges::all_of(client->substitutes, is_up);
    if (client->crashes == 0 || has_moved) continue;
    client->substitutes.clear();
    Duration nearest = Duration::max();
    for (std::size_t site = 0; site < clients_.size(); ++site) {
      const Client& other = *clients_[site];
      const Duration distance = world_.distance(client->endpoint.host(), other.endpoint.host());
      if (other.crashes > 0 || distance > nearest) continue;
      if (distance < std::exchange(nearest, distance)) client->substitutes.clear();
      client->substitutes.push_back(site);
    }
  }
}

Clients::Client& Clients::substitute_for(std::size_t session) {
  Client& home = home_of(session);
  const std::uint64_t hash = scatter(session);
  Client& other = *clients_[home.substitutes[hash % home.substitutes.size()]];
  const Time returns = home.restarted + failback_delay +
                       Duration(static_cast<Duration::rep>(hash >> 1U)) % failback_ramp;
  return home.crashes == 0 && (world_.queue.now() >= returns || other.crashes > 0) ? home : other;
}

Request Clients::request(std::size_t session, OperationKind kind, Key key) {
  Request request;
  request.kind = kind;
  request.key = key;
  request.criticality = settings_.criticality;
  request.session = sessions_[session].number;
  if (!sessions_[session].own)
    request.set(&Particulars::user, sessions_[sessions_[session].home].number);
  if (kind == OperationKind::get || kind == OperationKind::scan) {
    request.set(&Particulars::row_size, settings_.row_size);
  }
  if (may_be_lost()) request.map = sessions_[session].map;
  if (!settings_.keys.homes.empty()) {
    world_.shared_state<SessionHomes>(SessionHomes::name).tags[request.session] =
        home_tag(home_for(settings_.keys, region_of(session)));
  }
  // Tokens are about keys, and a query names none.
  if (!tokens_.empty() && kind != OperationKind::query) {
    request.token = tokens_.find(request.session, key);
  }
  return request;
}

Route Clients::begin_call(std::size_t session, const Request& request, std::uint64_t draw) {
  if (!settings_.later.empty()) follow_changes();
  world_.cause = Cause::operation(request.operation);
  const NodeOrder& nodes = nodes_for(session, request);
  SessionPool::Session& asking = sessions_[session];
  const std::uint64_t turn = asking.own ? asking.turn++ : sessions_[asking.home].stand_in_turn++;
  // A token-aware driver shuffles the replicas for each request.
  const bool shuffles = ring_ != nullptr && &nodes != &client_of(session).order;
  return route_for(request, nodes, shuffles ? draw >> 32U : turn, draw);
}

/// The nodes that can answer: those of the target, or of the shard that the map names.
const NodeOrder& Clients::nodes_for(std::size_t session, const Request& request) {
  Client& client = client_of(session);
  const auto copy = map_ && !sessions_[session].lost ? map_->copy_for(request) : std::nullopt;
  if (copy) return nodes_of_copy(client, *copy);
  if (ring_ != nullptr && settings_.client != ClientMode::driver) {
    if (const auto* order = ring_->coordinators(client.endpoint.host(), request.key)) return *order;
  }
  client.registered.refresh(client.order);
  return client.order;
}

[[gnu::noinline]] const NodeOrder& Clients::nodes_of_copy(Client& client, std::uint32_t copy) {
  std::optional<NodeOrder>& order = client.copies[copy];
  if (!order) {
    order = order_from(client.endpoint.host(), world_, rule_of(settings_, behind_.contact),
                       behind_.copy(copy).nodes);
  }
  return *order;
}

[[gnu::flatten]] Clients::Call::Call(Clients& all, std::size_t session, Request& request,
                                     std::uint64_t draw)
    : Call(all, session, request, all.begin_call(session, request, draw)) {}

Clients::Call::Call(Clients& all, std::size_t session, Request& request, const Route& route,
                    const CallOptions* options)
    : NodeSelection(route, request.reads(), all.client_of(session).caller().health(),
                    follows_leader(all.settings_.contact, all.called_)),
      all_(all),
      session_(session),
      request_(request),
      call_(all.client_of(session).caller(), request,
            options != nullptr ? *options : all.client_of(session).caller().usual_options(), this,
            all.settings_.connection.protocol ? all.transport_of(session) : nullptr) {}

std::optional<EndpointId> Clients::Call::next() {
  all_.log_.count_attempt(request_.operation);
  return NodeSelection::next();
}

/// If the shard that the map led to is silent, it may be gone, and any node knows who has its
/// keys.
void Clients::Call::ended(EndpointId /*node*/, Ending ending, Duration /*took*/) {
  bool& lost = all_.sessions_[session_].lost;
  if (ending == Ending::well) lost = false;
  if (ending != Ending::silent || !all_.may_be_lost() || std::exchange(lost, true)) return;
  reroute(all_.nodes_for(session_, request_));
}

bool Clients::Call::redirected(Request& request, const MapNews& update) {
  if (!all_.may_be_lost()) return false;
  SessionPool::Session& session = all_.sessions_[session_];
  all_.map_->learn(update);
  request.map = update.version;
  if (++session.redirects % update.reload_after == 0 || session.lost) session.map = update.version;
  session.lost = false;
  reroute(all_.nodes_for(session_, request_));
  return true;
}

void Clients::Call::remember_token(const Response& response) {
  const bool has_token = response.accepted() && response.quality != Quality::substitute &&
                         request_.kind != OperationKind::query;
  if (has_token) all_.tokens_.remember(request_.session, request_.key, response.token);
}

/// Calls in flight keep the timeout and the number of attempts that they began with.
[[gnu::noinline]] void Clients::follow_changes() {
  const WorkloadSettings& current = settings_at(settings_, world_.queue.now());
  if (&current == current_) return;
  const bool same_budget = current.retry_budget == current_->retry_budget;
  current_ = &current;
  calls_ = calls_of(current);
  if (same_budget) return;
  for (const auto& client : clients_) {
    const NodeHealth* known = client->caller().health();
    client->callers.emplace_back(client->endpoint, backoff_, called_, calls_);
    if (known == nullptr) continue;
    for (const EndpointId node : known->down()) client->caller().health()->mark_down(node);
  }
}

/// Precondition: requests are no datagrams.
[[gnu::noinline]] Transport* Clients::transport_of(std::size_t session) {
  std::vector<TransportRef>& of_site = client_of(session).connections;
  if (of_site.size() <= session) of_site.resize(sessions_.size());
  TransportRef& connections = of_site[session];
  if (connections.get() == nullptr) {
    Duration longest = settings_.timeout;  // connections must not give up before a request does
    for (const auto& later : settings_.later) longest = std::max(longest, later.settings->timeout);
    connections = connect(client_of(session).endpoint, settings_.connection, longest);
  }
  return connections.get();
}

/// Has the operation ask the addresses that the target's name stands for now. False if it has none.
Task<bool> Clients::look_up(std::size_t session, Route& route) {
  if (bearings_.size() <= session) bearings_.resize(session + 1);
  Endpoint& endpoint = endpoint_of(session);
  const auto bearings_of = [&](std::size_t one) -> Bearings& {
    if (!bearings_[one]) {
      bearings_[one].reset(
          new Bearings{{endpoint, *name_, sessions_[one].number, home_of(one).caller().health()},
                       {Contact::in_order, {}}});
    }
    return *bearings_[one];
  };
  Bearings& known = bearings_of(session);
  // With a cache of its own, a session that steps in would take the load off every dead address.
  Resolver& resolver =
      bearings_of(sessions_[session].own ? session : sessions_[session].home).resolver;
  std::optional<Addresses> found = resolver.kept();
  if (!found) found = co_await resolver.ask(calls_.timeout);
  const auto nodes = found->nodes();
  if (nodes.empty()) co_return false;
  known.order.assign(rule_of(settings_, resolver.contact()), nodes,
                     distance_from(world_, endpoint.host(), false));
  route = route.over(known.order);
  co_return true;
}

Task<Response> Clients::call(std::size_t session, Request& request, std::uint64_t draw,
                             const CallOptions* options) {
  Route route = begin_call(session, request, draw);
  if (name_) {
    const bool found = co_await look_up(session, route);
    if (!found) co_return refused(Error::unavailable);
  }
  Request sent = request;
  Call call(*this, session, sent, route, options);
  const Response& response = co_await call;
  request.map = sent.map;
  co_return response;
}

/// The timeout and the attempts are those of the whole transaction, which is retried from its
/// start.
Task<Response> Clients::transact(std::size_t session, Request whole, std::uint64_t draw) {
  const auto send = [&](Request statement) {
    return call_once(session, std::move(statement), draw);
  };
  std::optional<BackoffSequence> backoff;
  for (int attempts = 1;; ++attempts) {
    if (!settings_.later.empty()) follow_changes();
    whole.deadline = world_.queue.now() + calls_.timeout;
    Task<Response> attempt = whole.safe ? read_at_replica(session, whole, draw)
                                        : send_statements(endpoint_of(session), whole, send);
    const Response response = co_await std::move(attempt);
    log_.set_attempts(whole.operation, attempts);
    if (response.outcome != Outcome::failed || attempts >= calls_.retry.attempts ||
        !client_of(session).caller().withdraw_retry())
      co_return response;
    if (!backoff) backoff.emplace(calls_.retry);
    co_await Sleep(endpoint_of(session), backoff->next(backoff_), resources::backoff);
  }
}

Task<Response> Clients::call_once(std::size_t session, Request request, std::uint64_t draw) {
  const CallOptions options{std::max(request.deadline - world_.queue.now(), Duration::zero())};
  co_return co_await call(session, request, draw, &options);
}

/// A replica takes its snapshot of all rows at the first statement. The other reads and the commit
/// add only their round trips.
Task<Response> Clients::read_at_replica(std::size_t session, Request whole, std::uint64_t draw) {
  const Response rows = co_await call_once(session, whole, draw);
  if (!rows.accepted()) co_return refused(rows.error);
  for (const Key key : whole.statements()->reads()) {
    const Response answer = co_await call_once(session, beside(whole, key), draw);
    if (!answer.accepted()) co_return refused(answer.error);
  }
  co_return rows;
}

}  // namespace faultline
