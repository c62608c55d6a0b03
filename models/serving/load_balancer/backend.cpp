#include "models/serving/load_balancer/backend.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "models/serving/load_balancer/deep_check.hpp"
#include "models/serving/load_balancer/events.hpp"
#include "sim/components/rpc/rpc_call.hpp"
#include "sim/model/deployment.hpp"
#include "sim/model/node.hpp"
#include "sim/model/work_for_size.hpp"

namespace faultline::load_balancer {
namespace {

/// Refuses requests while no server is in rotation.
constexpr ResourceKind rotation{"rotation", "list of healthy servers", resources::guard};

/// HAProxy's pause before it connects to the same server again.
constexpr Duration turn_around = std::chrono::seconds(1);

FleetSettings fleet_settings(const Parameters& parameters) {
  return {.check = parameters.check,
          .failures = parameters.eject_after,
          .eject_for = parameters.eject_for,
          .most_ejected = parameters.most_ejected,
          .slow_start = parameters.slow_start,
          .overprovisioning = parameters.overprovisioning,
          .panic_threshold = parameters.panic_threshold.value_or(0),
          .bans = parameters.on_refused.has_value()};
}

/// The servers with their weights, in tiers as seen from here: this zone, the rest of this region,
/// the rest of the world; one tier of all if nobody is preferred.
std::vector<Fleet::Place> places_of(const Context& context, const Upstream& upstream, Prefer prefer,
                                    std::span<const double> weights) {
  const ServiceView& service = context.service();
  const std::uint32_t region = service.regions[context.number()];
  const std::uint32_t zone = service.zones[context.number()];
  std::vector<Fleet::Place> places;
  for (std::size_t server = 0; server < upstream.nodes.size(); ++server) {
    std::uint32_t tier = 0;
    if (prefer == Prefer::zone && upstream.zones[server] != zone) tier = 1;
    if (prefer != Prefer::nobody && upstream.regions[server] != region) tier = 2;
    places.push_back({weights[server], tier});
  }
  return places;
}

Fleet::MakeRule rules_of(const Parameters& parameters, std::span<const double> weights) {
  const RuleSettings settings{.kind = parameters.rule,
                              .choices = static_cast<std::uint32_t>(parameters.choices),
                              .memory = parameters.response_memory,
                              .bound = parameters.load_bound,
                              .heaviest = *std::max_element(weights.begin(), weights.end())};
  const auto servers = static_cast<std::uint32_t>(weights.size());
  return [settings, servers] { return make_rule(settings, servers); };
}

/// Connections are numbered apart from sessions.
std::uint64_t bond_of_connection(std::uint32_t connection) {
  return (std::uint64_t{1} << 32U) | connection;
}

}  // namespace

/// The way of one request through the servers.
class Backend::Turn final : public Candidates {
 public:
  [[gnu::flatten]] Turn(Backend& backend, const Request& request, Time client_leaves)
      : backend_(backend), request_(request), client_leaves_(client_leaves) {
    asked_.reserve(2);
  }

  ~Turn() override { end_turn_around(); }

  std::optional<EndpointId> next() override {
    end_turn_around();
    if (!asked_.empty() && reaction() == Reaction::same) return begin_at(asked_.back());
    const auto server = backend_.choose(request_, asked_);
    if (!server) {
      Resource(backend_.context_.endpoint(), rotation, 0, backend_.upstream_.nodes.front())
          .refuse();
      backend_.context_.emit(EventKind::call_withheld, request_.key);
    }
    return begin_at(server);
  }
  std::optional<EndpointId> rival() override {
    return begin_at(backend_.choose_rival(request_, asked_));
  }

  bool can_fail_over() const override {
    if (reaction() != Reaction::next) return false;
    // A connect that has timed out goes to another server only where a rule says so.
    if (failure_ == Failure::timeout && !rules().on_timeout) return false;
    const bool knows_refusals = backend_.caller_.health() != nullptr || rules().on_refused;
    return knows_refusals && has_other_server();
  }

  std::optional<Duration> retry_after() override {
    if (!rules().on_refused && failure_ <= Failure::reset) return Duration::zero();
    if (reaction() == Reaction::same) {
      // The request stays assigned to its server, which makes a dead server look busy.
      if (!backend_.connections_ && !std::exchange(turns_around_, true))
        backend_.fleet_.add_task(asked_.back());
      return turn_around;
    }
    if (reaction() != Reaction::next) return std::nullopt;
    // A proxy asks no server twice, and does not repeat a write that a server has answered.
    const bool repeats_write =
        failure_ == Failure::error && !request_.reads() && !rules().call.retry_writes;
    if (rules().on_refused && (repeats_write || !has_other_server())) return std::nullopt;
    return Duration::zero();
  }

  void ended(EndpointId node, Ending ending, Duration took) override {
    const auto& nodes = backend_.upstream_.nodes;
    const ServerNumber server = *std::find_if(
        asked_.begin(), asked_.end(), [&](ServerNumber each) { return nodes[each] == node; });
    --(*backend_.in_flight_)[server];
    if (!backend_.connections_) backend_.fleet_.remove_task(server);
    // Nobody knows what became of it.
    if (ending == Ending::overtaken || ending == Ending::not_asked) return;
    if (ending != Ending::well) failure_ = failure_of(ending);
    if (ending == Ending::silent && failure_ == Failure::client_left) return;
    const bool connected = backend_.connections_ || request_.particulars().streamed;
    if (ending != Ending::silent) {
      backend_.heard_[server] = backend_.now();
    } else if (connected && backend_.heard_[server] <= backend_.now() - took) {
      backend_.lose(request_, server);
    }
    if (ending == Ending::well || reaction() != Reaction::pass)
      backend_.answered(server, ending == Ending::well, took);
  }

 private:
  enum class Failure : std::uint8_t { none, refused, reset, timeout, error, client_left };

  const Parameters& rules() const { return backend_.parameters_; }

  void end_turn_around() {
    if (std::exchange(turns_around_, false)) backend_.fleet_.remove_task(asked_.back());
  }

  Failure failure_of(Ending ending) const {
    if (ending == Ending::refused) return Failure::error;
    if (backend_.now() >= client_leaves_) return Failure::client_left;
    if (backend_.now() >= request_.deadline) return Failure::timeout;
    return was_accepted_ ? Failure::reset : Failure::refused;
  }

  Reaction reaction() const {
    switch (failure_) {
      case Failure::none:
        return Reaction::next;
      case Failure::reset:
        if (!rules().retry_reads) return Reaction::fail;
        [[fallthrough]];
      case Failure::refused:
        return rules().on_refused.value_or(Reaction::next);
      case Failure::timeout:
        return rules().on_timeout.value_or(Reaction::next);
      case Failure::error:
        return rules().on_error.value_or(Reaction::next);
      case Failure::client_left:
        break;
    }
    return Reaction::pass;
  }

  bool has_other_server() const {
    backend_.follow_registration();
    return backend_.fleet_.any_in_rotation_but(backend_.avoided(asked_));
  }

  std::optional<EndpointId> begin_at(std::optional<ServerNumber> server) {
    if (!server) return std::nullopt;
    asked_.push_back(*server);
    ++(*backend_.in_flight_)[*server];
    if (!backend_.connections_) backend_.fleet_.add_task(*server);
    const EndpointId node = backend_.upstream_.nodes[*server];
    was_accepted_ = !backend_.context_.endpoint().world().endpoint(node).refuses_connections();
    return node;
  }

  Backend& backend_;
  const Request& request_;
  const Time client_leaves_;
  std::vector<ServerNumber, PoolAllocator<ServerNumber>> asked_;
  // Of the latest attempt.
  bool was_accepted_ = false;  ///< its connection was not refused
  Failure failure_ = Failure::none;
  bool turns_around_ = false;
};

Backend::Backend(Context& context, const Upstream& upstream, const Parameters& parameters,
                 std::span<const double> weights)
    : context_(context),
      upstream_(upstream),
      parameters_(parameters),
      connections_(parameters.balances == Balances::connections),
      fleet_(fleet_settings(parameters), places_of(context, upstream, parameters.prefer, weights),
             rules_of(parameters, weights)),
      bound_(parameters.idle_timeout),
      heard_(upstream.nodes.size()),
      served_(upstream.nodes.size()),
      registrations_(upstream.nodes.size(), upstream.deployment == nullptr ? 1 : 0),
      retired_(upstream.nodes.size()),
      in_flight_(std::make_shared<Draining::InFlight>(upstream.nodes.size())),
      caller_(context, upstream, parameters.call) {
  if (upstream.deployment == nullptr) return;
  upstream.deployment->draining().balancers.emplace_back(in_flight_);
}

Task<Response> Backend::serve(Request request) {
  co_await context_.compute(parameters_.work.sample_duration(context_.random()));
  const Time client_leaves =
      parameters_.on_client_close == OnClientClose::close ? request.deadline : never;
  Turn turn(*this, request, client_leaves);
  RpcCall call(caller_, request, caller_.usual_options(), &turn);
  call.give_up_at(client_leaves);
  const Response& response = co_await call;
  const Bytes data = request.size + (response.with_value ? response.size : 0);
  const Duration copying = work_for_size(parameters_.work_per_kb, data);
  if (copying > Duration::zero()) co_await context_.compute(copying);
  co_return response;
}

std::optional<ServerNumber> Backend::choose(const Request& request,
                                            std::span<const ServerNumber> asked) {
  follow_registration();
  if (!std::exchange(failed_open_, fleet_.fails_open()) && failed_open_) context_.emit(failed_open);
  const std::uint64_t client = client_of(request);
  const auto bond = bond_of(request);
  if (!bond) return choose_anew(client, asked);
  bound_.forget_idle(now(), [&](ServerNumber server) {
    if (connections_) fleet_.remove_task(server);
  });
  if (const auto bound = bound_.find(*bond, now())) {
    if (asked.empty() && may_stay(*bound)) return bound;
    unbind(request);
  }
  const auto chosen = choose_anew(client, asked);
  if (chosen) {
    bound_.bind(*bond, *chosen, now());
    if (connections_) fleet_.add_task(*chosen);
  }
  return chosen;
}

/// A server that is down is asked only if there is no other.
std::optional<ServerNumber> Backend::choose_anew(std::uint64_t client,
                                                 std::span<const ServerNumber> asked) {
  const auto others = avoided(asked);
  const bool some_left = others.size() > asked.size() && fleet_.any_in_rotation_but(others);
  return fleet_.choose(client, some_left ? others : asked, now(), context_.random());
}

/// Those that were asked, and those that the caller has found down. Valid until the next call.
std::span<const ServerNumber> Backend::avoided(std::span<const ServerNumber> asked) {
  const NodeHealth* const health = caller_.health();
  if (health == nullptr || health->down().empty()) return asked;
  avoided_.assign(asked.begin(), asked.end());
  for (const EndpointId node : health->down()) {
    const auto place = std::lower_bound(upstream_.nodes.begin(), upstream_.nodes.end(), node);
    avoided_.push_back(static_cast<ServerNumber>(place - upstream_.nodes.begin()));
  }
  return avoided_;
}

/// Who may race the server that is asked: nobody for a client that is bound to it.
std::optional<ServerNumber> Backend::choose_rival(const Request& request,
                                                  std::span<const ServerNumber> asked) {
  if (bond_of(request)) return std::nullopt;
  follow_registration();
  return fleet_.choose_new(client_of(request), avoided(asked), now(), context_.random());
}

std::uint64_t Backend::client_of(const Request& request) const {
  return parameters_.hash_by == HashBy::key ? request.key : std::uint64_t{request.user()};
}

/// What keeps a request with the server that others before it had; nothing if it may go anywhere.
/// On layer 4 that is its connection (of datagrams all that come from one machine look alike, and a
/// session is one). On layer 7 it may be part of a call that has begun.
std::optional<std::uint64_t> Backend::bond_of(const Request& request) const {
  const Particulars& came = request.particulars();
  const bool tied = came.streamed || (connections_ && came.connection != 0);
  if (tied) return bond_of_connection(came.connection);
  if (connections_ || parameters_.sticky) return request.user();
  return std::nullopt;
}

/// Clients stay with a server that wants no new ones, for a while.
bool Backend::may_stay(ServerNumber server) const {
  const NodeHealth* const health = caller_.health();
  if (health != nullptr && health->is_down(upstream_.nodes[server])) return false;
  if (fleet_.in_rotation(server)) return true;
  // One that has drained and stopped has closed its connections.
  if (context_.endpoint().world().endpoint(upstream_.nodes[server]).refuses_connections()) {
    return false;
  }
  const auto since = fleet_.drained_since(server);
  return since && now() - *since < parameters_.drain;
}

/// Nothing has come from `server` since the request went there: the connection is dead. (Whoever is
/// only slow keeps his.) The client may have found another one meanwhile.
void Backend::lose(const Request& request, ServerNumber server) {
  if (bound_.find(*bond_of(request), now()) == server) unbind(request);
}

/// The client has lost his server: the next request finds another.
void Backend::unbind(const Request& request) {
  if (const auto server = bound_.release(*bond_of(request))) {
    if (connections_) fleet_.remove_task(*server);
    context_.emit(session_moved, request.user());
  }
}

void Backend::hung_up(std::uint32_t connection) {
  const auto server = bound_.release(bond_of_connection(connection));
  if (server && connections_) fleet_.remove_task(*server);
}

// ---- health -------------------------------------------------------------------------------------

bool Backend::any_fit() {
  follow_registration();
  return fleet_.any_fit();
}

/// What the balancer finds at its first look is no news, nor is a server's first registration.
void Backend::follow_registration() {
  const Deployment* const deployment = upstream_.deployment;
  if (deployment == nullptr || revision_ == deployment->revision()) return;
  revision_ = deployment->revision();
  const double canary_share = deployment->canary_share();
  std::vector<Fleet::Registration> all(upstream_.nodes.size());
  const auto is_local = [&](ServerNumber server) {
    return upstream_.regions[server] == context_.service().regions[context_.number()];
  };
  // Deploys and autoscalers treat all regions as one fleet, and may leave a region without a node.
  bool stays_local = false;
  for (ServerNumber server = 0; parameters_.regional == true && server < all.size(); ++server) {
    stays_local = stays_local || (is_local(server) && deployment->is_registered(server));
  }
  for (ServerNumber server = 0; server < all.size(); ++server) {
    const bool registered = deployment->is_registered(server) && (!stays_local || is_local(server));
    const bool is_known = registrations_[server] > 0;
    all[server] = {registered, canary_share > 0 && deployment->is_canary(server)};
    if (registered && !(is_known && fleet_.registered(server))) {
      ++registrations_[server];
      if (is_known && !retired_[server]) context_.emit(server_returned, server);
      retired_[server] = false;
    } else if (!registered && is_known && fleet_.fit(server)) {
      // A crash with notice deregisters a server that is still wanted.
      retired_[server] = !deployment->is_wanted(server) || deployment->is_registered(server) ||
                         deployment->is_starting(server);
      if (!retired_[server]) context_.emit(server_lost, server);
    }
  }
  fleet_.set_registrations(all, canary_share, now());
}

void Backend::reconfigure() { fleet_.reconfigure(fleet_settings(parameters_)); }

void Backend::start() {
  if (!parameters_.check.every) return;
  for (ServerNumber server = 0; server < upstream_.nodes.size(); ++server) {
    context_.spawn(keep_checking(server));
  }
}

Task<> Backend::keep_checking(ServerNumber server) {
  const HealthSettings& check = parameters_.check;
  // Not all at once.
  co_await context_.sleep(from_seconds(context_.random().uniform(0, seconds(*check.every))));
  for (bool was_up = false;;) {
    follow_registration();
    if (const std::uint32_t life = registrations_[server]; life > 0) {
      const Time sent = now();
      std::optional<bool> wants_requests;
      Error error = Error::none;
      const World& world = context_.endpoint().world();
      const Endpoint& checked = world.endpoint(upstream_.nodes[server]);
      // The server's kernel refuses or accepts a connection without its process.
      const bool is_reached = world.connected(context_.self(), checked.id());
      if (is_reached && checked.refuses_connections()) {
        error = Error::connection_refused;
      } else if (is_reached && parameters_.check_tcp == true && checked.up()) {
        wants_requests = true;
      } else if (parameters_.checks_deeply()) {
        error = co_await call_endpoint(server);
        if (error == Error::none) wants_requests = true;
      } else {
        const auto health = co_await call<Node>(context_.endpoint(), upstream_.nodes[server],
                                                HealthCheck{}, check.timeout);
        if (health) wants_requests = health->ready;
      }
      follow_registration();
      if (life == registrations_[server] && fleet_.checked(server, wants_requests, now())) {
        context_.emit(fleet_.fit(server) ? server_returned : server_lost, server);
        if (!wants_requests && parameters_.checks_deeply()) {
          report_failed_endpoint(server, sent, error);
        } else if (!wants_requests && was_up) {
          context_.emit(server_silent, server);
        }
      }
      was_up = was_up || wants_requests.has_value();
    }
    co_await context_.sleep(*check.every);
  }
}

Task<Error> Backend::call_endpoint(ServerNumber server) {
  Request request;
  request.kind = custom_kind(*parameters_.check_endpoint);
  request.safe = is_custom(request.kind);
  request.session = std::numeric_limits<std::uint32_t>::max();  // no client's
  request.deadline = now() + parameters_.check.timeout;
  const auto response = co_await call<Node>(context_.endpoint(), upstream_.nodes[server], request,
                                            parameters_.check.timeout);
  if (!response) co_return Error::timeout;
  co_return response->accepted() ? Error::none : response->error;
}

/// The endpoint's dependencies are to blame only if the server has served others well meanwhile:
/// it is neither down nor overloaded.
void Backend::report_failed_endpoint(ServerNumber server, Time sent, Error error) {
  if (fleet_.any_fit() || fleet_.fails_open()) return context_.emit(endpoint_failed, server);
  // A check that fails at once leaves no time for other requests.
  const Time since = error == Error::timeout ? sent : sent - *parameters_.check.every;
  const auto outage = parameters_.dependency_outages.find(upstream_.name);
  const bool blames_dependency = outage != parameters_.dependency_outages.end() &&
                                 served_[server] > since && error != Error::overloaded;
  context_.emit(blames_dependency ? outage->second->event() : all_checks_failed);
}

void Backend::answered(ServerNumber server, bool well, Duration took) {
  if (well && took < parameters_.check.timeout) {
    served_[server] = std::max(served_[server], now() - took);
  }
  const auto ejected = fleet_.answered(server, well, took, now());
  if (!ejected) return;
  context_.emit(server_ejected, server);
  context_.spawn(readmit(server, *ejected));
}

Task<> Backend::readmit(ServerNumber server, Duration after) {
  co_await context_.sleep(after);
  if (fleet_.readmit(server, now())) context_.emit(server_returned, server);
}

}  // namespace faultline::load_balancer
