#include "sim/scenario/workload/population.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "sim/components/naming/resolver.hpp"
#include "sim/scenario/workload/parts.hpp"
#include "sim/scenario/workload/whom_to_ask.hpp"

namespace faultline {
namespace {

/// A drawn number of things: the nearest whole number, at least `least`.
std::uint64_t whole(double drawn, std::uint64_t least) {
  constexpr double most = 1e15;
  if (!(drawn > static_cast<double>(least))) return least;
  return static_cast<std::uint64_t>(std::llround(std::min(drawn, most)));
}

/// The nodes of a service as they stand before the copies of the one behind it.
Upstream guards_of(const Service& service) {
  const ServiceView& view = service.view();
  Upstream guards;
  guards.nodes = view.nodes;
  guards.regions = view.regions;
  guards.zones = view.zones;
  guards.contact = service.contact();
  guards.copies = view.upstreams.front().copies;
  return guards;
}

/// Clients send a write again even if it may have happened.
CallSettings calls_of(const WorkloadSettings& settings) {
  CallSettings calls;
  calls.timeout = settings.timeout;
  calls.client = settings.client;
  calls.retry = settings.retry;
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
  return called;
}

bool writes(OperationKind kind) {
  return kind == OperationKind::put || kind == OperationKind::insert ||
         kind == OperationKind::read_modify_write;
}

}  // namespace

struct Population::Client {
  Client(Population& all, const ClientSite& site, HostId host, NodeOrder nodes,
         const Upstream& called)
      : endpoint(all.world_, all.settings_.name + "@" + site.name, host),
        caller(endpoint, all.streams_.backoff, called, all.calls_),
        region(static_cast<std::uint16_t>(site.region)),
        order(std::move(nodes)) {}

  Endpoint endpoint;
  Caller caller;
  std::uint16_t region;
  NodeOrder order;
  std::vector<std::optional<NodeOrder>> copies;  ///< behind the target, by number, once asked
  std::deque<Plan> waiting;                      ///< for a session
};

struct Population::Bearings {
  Resolver resolver;
  std::optional<NodeOrder> order;  ///< of those that the last operation could ask
};

Population::Streams::Streams(std::uint64_t seed, const std::string& workload)
    : arrivals(seed, workload + "/arrivals"),
      keys(seed, workload + "/keys"),
      mix(seed, workload + "/mix"),
      sizes(seed, workload + "/sizes"),
      contact(seed, workload + "/contact"),
      backoff(seed, workload + "/backoff"),
      operands(seed, workload + "/operands") {}

namespace {

/// The regions that have sessions, in ascending order.
std::vector<std::uint32_t> regions_in_use(const std::vector<std::uint32_t>& of_sessions) {
  std::vector<std::uint32_t> regions = of_sessions;
  std::sort(regions.begin(), regions.end());
  regions.erase(std::unique(regions.begin(), regions.end()), regions.end());
  return regions;
}

SessionPool make_sessions(const WorkloadSettings& settings, SessionNumbers& numbers) {
  std::vector<std::uint32_t> clients =
      deal_sessions(std::max(settings.sessions, 1U), settings.from);
  const std::vector<std::uint32_t> regions = regions_in_use(clients);
  for (std::uint32_t& client : clients) {
    client = static_cast<std::uint32_t>(std::lower_bound(regions.begin(), regions.end(), client) -
                                        regions.begin());
  }
  return {clients, static_cast<std::uint32_t>(regions.size()), settings.most_sessions, numbers};
}

}  // namespace

Population::Population(World& world, const WorkloadSettings& settings, const Service& target,
                       std::span<const HostId> client_hosts, History& history,
                       SessionNumbers& numbers, std::uint16_t index)
    : world_(world),
      settings_(settings),
      calls_(calls_of(settings)),
      history_(history),
      index_(index),
      open_(!std::holds_alternative<ClosedLoop>(settings.arrivals)),
      streams_(world.seed, settings.name),
      arrivals_(settings_.arrivals, settings.start, settings.stop),
      keys_(settings.keys),
      sessions_(make_sessions(settings_, numbers)),
      tokens_(target.token_scope()) {
  double sum = 0;
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    cumulative_mix_[kind] = sum += std::max(0.0, settings_.mix[kind]);
  }
  map_ = target.key_map();
  if (map_) behind_ = map_->changes() ? guards_of(target) : target.view().upstreams.front();
  if (target.resolver() != nullptr) {
    name_.emplace();
    name_->nodes = target.view().nodes;
    name_->contact = target.contact();
    name_->resolver = target.resolver();
  }
  const Contact rule = rule_of(settings_, target.contact());
  const Upstream called = called_by_clients(target, behind_);
  for (const std::uint32_t site :
       regions_in_use(deal_sessions(std::max(settings_.sessions, 1U), settings_.from))) {
    const HostId host = client_hosts[site];
    clients_.push_back(
        std::make_unique<Client>(*this, site_of(settings_, site, target.view().region_names), host,
                                 order_from(host, world_, rule, target.view().nodes), called));
    clients_.back()->copies.resize(map_ ? behind_.copies : 0);
  }
}

/// Tasks of clients wait in what their sessions know of addresses, and so end first.
Population::~Population() {
  for (const auto& client : clients_) client->endpoint.stop();
}

void Population::add_streams(StreamDigests& digests) const {
  const auto add = [&](const char* name, const RandomStream& stream) {
    digests[settings_.name + "/" + name] = stream.digest();
  };
  add("arrivals", streams_.arrivals);
  add("keys", streams_.keys);
  add("mix", streams_.mix);
  add("sizes", streams_.sizes);
  add("contact", streams_.contact);
  add("backoff", streams_.backoff);
  add("operands", streams_.operands);
}

// ---- when ---------------------------------------------------------------------------------------

void Population::start() {
  const double weights = cumulative_mix_.back();
  const auto share = [&](OperationKind kind) {
    return weights > 0 ? settings_.mix[static_cast<std::size_t>(kind)] / weights : 0;
  };
  const double parts = 2 * share(OperationKind::read_modify_write) +
                       (settings_.transaction.keys + settings_.transaction.writes) *
                           share(OperationKind::transaction);
  const double records =
      std::min(arrivals_.expected() * 1.01 + 100, static_cast<double>(settings_.most_operations)) *
      (1 + parts);
  constexpr double most_reserved = 20e6;
  history_.operations.reserve(history_.operations.capacity() +
                              static_cast<std::size_t>(std::min(records, most_reserved)));
  if (open_) {
    schedule_next_arrival();
  } else if (settings_.start < settings_.stop) {
    world_.queue.at(settings_.start, on_start, this);
  }
}

void Population::on_start(void* population, std::uint64_t) {
  auto& self = *static_cast<Population*>(population);
  for (std::size_t session = 0; session < self.sessions_.size(); ++session) {
    self.client_of(session).endpoint.tasks().spawn(self.loop(session));
  }
}

void Population::on_arrival(void* population, std::uint64_t) {
  static_cast<Population*>(population)->arrive();
}

void Population::schedule_next_arrival() {
  const Time next = arrivals_.next(streams_.arrivals);
  if (next != never) world_.queue.at(next, on_arrival, this);
}

bool Population::may_issue() {
  if (issued_ < settings_.most_operations) return true;
  exhausted_ = true;
  return false;
}

void Population::arrive() {
  if (!may_issue()) return;
  const Plan plan = draw(world_.queue.now(), arrivals_.entry());
  schedule_next_arrival();
  const std::size_t home = sessions_.next_turn();
  if (const auto session = sessions_.occupy(home)) {
    issue(*session, plan);
  } else {
    client_of(home).waiting.push_back(plan);
  }
}

void Population::issue(std::size_t session, const Plan& plan) {
  client_of(session).endpoint.tasks().spawn(perform(session, plan));
}

/// The session is free: for an arrival that waits, or for later ones.
void Population::release(std::size_t session) {
  Client& client = client_of(session);
  if (client.waiting.empty()) {
    sessions_.release(session);
    return;
  }
  const Plan plan = std::move(client.waiting.front());
  client.waiting.pop_front();
  issue(session, plan);
}

Task<> Population::loop(std::size_t session) {
  const ClosedLoop& loop = std::get<ClosedLoop>(settings_.arrivals);
  // Who knows that a name has no address fails without asking anybody. If he did not think either,
  // he would fail for ever in the same instant.
  constexpr Duration least_round = std::chrono::milliseconds(1);
  bool took_time = true;
  for (;;) {
    Duration thinking = loop.think.sample_duration(streams_.arrivals);
    if (!took_time) thinking = std::max(thinking, least_round);
    if (thinking > Duration::zero()) co_await Sleep(client_of(session).endpoint, thinking);
    const Time begun = world_.queue.now();
    if (begun >= settings_.stop || !may_issue()) co_return;
    co_await perform(session, draw(begun, nullptr));
    took_time = world_.queue.now() > begun;
  }
}

// ---- what ---------------------------------------------------------------------------------------

Population::Plan Population::draw(Time intended, const TraceArrivals::Entry* entry) {
  ++issued_;
  Plan plan{intended, 0, 0, streams_.contact.next(), 1, OperationKind::get, nil};
  plan.kind = entry != nullptr && entry->has_kind ? entry->kind : draw_kind();
  if (entry != nullptr && entry->has_key) {
    plan.key = entry->key;
  } else if (plan.kind == OperationKind::insert) {
    plan.key = keys_.insert();
  } else {
    plan.key = keys_.choose(streams_.keys);
  }
  if (plan.kind == OperationKind::add || plan.kind == OperationKind::remove) {
    plan.operand = 1 + streams_.operands.below(settings_.operands);
  } else if (writes(plan.kind)) {
    plan.size = whole(settings_.value_size.sample(streams_.sizes), 0);
  } else if (plan.kind == OperationKind::scan) {
    plan.length = static_cast<std::uint32_t>(
        std::min<std::uint64_t>(whole(settings_.scan_length.sample(streams_.sizes), 1),
                                std::numeric_limits<std::uint32_t>::max()));
    turn_to_page(plan);
  }
  if (plan.kind == OperationKind::query) {
    plan.key = streams_.operands.below(settings_.query.values);
    plan.length = settings_.query.values;
  }
  if (plan.kind == OperationKind::transaction) {
    const bool recorded = entry != nullptr && entry->more_keys;
    plan.more_keys = recorded ? *entry->more_keys : draw_more_keys(plan.key);
    const auto keys = static_cast<std::uint32_t>(1 + plan.more_keys.size());
    plan.writes = std::min(settings_.transaction.writes, keys);
    if (recorded) plan.writes = entry->writes.value_or(plan.writes);
    for (std::uint32_t i = 0; i < plan.writes; ++i) {
      plan.size += whole(settings_.value_size.sample(streams_.sizes), 0);
    }
  }
  return plan;
}

/// Who has read the pages before knows with which key the next one begins. Who asks for it by its
/// number has the service count up to there.
void Population::turn_to_page(Plan& plan) {
  const std::uint64_t pages = whole(settings_.page.number.sample(streams_.sizes), 1) - 1;
  const std::uint64_t keys = pages * std::min(plan.length, longest_scan);
  if (settings_.page.by == PageSettings::By::cursor) {
    plan.key += keys;
  } else {
    plan.skip = static_cast<std::uint16_t>(std::min<std::uint64_t>(keys, longest_scan));
    plan.length += plan.skip;
  }
}

/// Those of a transaction beside its first, all different. Where (nearly) everybody asks for the
/// same few, their neighbours have to do.
std::vector<Key> Population::draw_more_keys(Key first) {
  constexpr int most_draws = 1000;
  const KeySettings& all = settings_.keys;
  std::vector<Key> keys{first};
  for (int draws = 0; keys.size() < settings_.transaction.keys; ++draws) {
    const Key key = draws < most_draws
                        ? keys_.choose(streams_.keys)
                        : all.first + (first - all.first + static_cast<Key>(draws)) % all.count;
    if (std::find(keys.begin(), keys.end(), key) == keys.end()) keys.push_back(key);
  }
  keys.erase(keys.begin());
  return keys;
}

OperationKind Population::draw_kind() {
  const double point = streams_.mix.uniform() * cumulative_mix_.back();
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    if (point < cumulative_mix_[kind]) return static_cast<OperationKind>(kind);
  }
  return OperationKind::get;
}

Request Population::request_for(std::size_t session, const Plan& plan) {
  Request request;
  request.kind = plan.kind;
  request.key = plan.key;
  request.value = plan.operand;
  request.size = plan.size;
  request.length = plan.length;
  request.skip = plan.skip;
  request.criticality = settings_.criticality;
  request.session = sessions_[session].number;
  if (may_be_lost()) request.map = sessions_[session].map;
  // Tokens are about keys, and a query names none.
  if (plan.kind != OperationKind::query) request.token = tokens_.find(request.session, plan.key);
  return request;
}

Route Population::route_of(std::size_t session, const Request& request, std::uint64_t draw) {
  SessionPool::Session& asking = sessions_[session];
  return {nodes_for(session, request), asking.turn++, draw, request.key};
}

/// The nodes that can answer: those of the target, or of the copy that the map says.
const NodeOrder& Population::nodes_for(std::size_t session, const Request& request) {
  Client& client = client_of(session);
  const auto copy = map_ && !sessions_[session].lost ? map_->copy_for(request) : std::nullopt;
  if (!copy) return client.order;
  std::optional<NodeOrder>& order = client.copies[*copy];
  if (!order) {
    order = order_from(client.endpoint.host(), world_, rule_of(settings_, behind_.contact),
                       behind_.copy(*copy).nodes);
  }
  return *order;
}

/// Counts the attempts of an operation, and keeps the session's shard map up to date. A rule that
/// the workload has chosen is not given up for the leader.
class Population::Selection final : public NodeSelection {
 public:
  Selection(Population& all, std::size_t session, Request& request, const Route& route)
      : NodeSelection(route, request.reads(), all.client_of(session).caller.health(),
                      all.settings_.contact == WorkloadSettings::ContactRule::model),
        all_(all),
        session_(session),
        request_(request) {}

  std::optional<EndpointId> next() override {
    all_.count_attempt(request_.operation);
    return NodeSelection::next();
  }

  /// If the shard that the map led to is silent, it may be gone, and any node knows who has its
  /// keys.
  void ended(EndpointId /*node*/, Ending ending, Duration /*took*/) override {
    bool& lost = all_.sessions_[session_].lost;
    if (ending == Ending::well) lost = false;
    if (ending != Ending::silent || !all_.may_be_lost() || std::exchange(lost, true)) return;
    reroute(all_.nodes_for(session_, request_));
  }

  bool redirected(Request& request, const MapNews& update) override {
    if (!all_.may_be_lost()) return false;
    SessionPool::Session& session = all_.sessions_[session_];
    all_.map_->learn(update);
    request.map = request_.map = session.map = update.version;
    session.lost = false;
    reroute(all_.nodes_for(session_, request_));
    return true;
  }

 private:
  Population& all_;
  std::size_t session_;
  Request& request_;
};

/// Null: requests are datagrams.
Transport* Population::transport_of(std::size_t session) {
  if (!settings_.connection.protocol) return nullptr;
  if (connections_.size() <= session) connections_.resize(sessions_.size());
  TransportRef& connections = connections_[session];
  if (connections.get() == nullptr) {
    connections = connect(client_of(session).endpoint, settings_.connection, settings_.timeout);
  }
  return connections.get();
}

/// Has the operation ask the addresses that the target's name stands for now. False if it has none.
Task<bool> Population::look_up(std::size_t session, Route& route) {
  if (bearings_.size() <= session) bearings_.resize(session + 1);
  std::unique_ptr<Bearings>& bearings = bearings_[session];
  Endpoint& endpoint = client_of(session).endpoint;
  if (!bearings) {
    bearings.reset(new Bearings{
        {endpoint, *name_, sessions_[session].number, client_of(session).caller.health()},
        std::nullopt});
  }
  Bearings& known = *bearings;
  std::optional<Addresses> found = known.resolver.kept();
  if (!found) found = co_await known.resolver.ask(settings_.timeout);
  const auto nodes = found->nodes();
  if (nodes.empty()) co_return false;
  known.order = order_from(endpoint.host(), world_, rule_of(settings_, known.resolver.contact()),
                           {nodes.begin(), nodes.end()});
  route = route.over(*known.order);
  co_return true;
}

// ---- how ----------------------------------------------------------------------------------------

Task<> Population::perform(std::size_t session, Plan plan) {
  Request request = request_for(session, plan);
  if (plan.kind == OperationKind::read_modify_write) {
    co_await modify(session, plan, request);
  } else {
    const OperationId operation = record(session, request, plan.intended, false);
    request.operation = operation;
    request.value = history_.operations[operation].written;
    if (plan.kind == OperationKind::transaction) {
      std::vector<Key> keys{plan.key};
      keys.insert(keys.end(), plan.more_keys.begin(), plan.more_keys.end());
      // As of other writes, the number of the write from 1.
      const Value first = Value{operation} + 1 + keys.size() + 1;
      request.set(&Particulars::statements, record_parts(history_, keys, plan.writes, first));
    }
    co_await carry_out(session, operation, request, route_of(session, request, plan.draw));
  }
  if (open_) release(session);
}

/// A read_modify_write: reads, then writes with what the reading brought; without that it does not
/// write.
Task<bool> Population::modify(std::size_t session, const Plan& plan, Request request) {
  const OperationId whole = record(session, request, plan.intended, false);
  request.kind = OperationKind::get;
  request.size = 0;
  const OperationId reading = record(session, request, plan.intended, true);
  request.operation = reading;
  bool good = co_await carry_out(session, reading, request, route_of(session, request, plan.draw));
  OperationId last = reading;
  if (good) {
    request.kind = OperationKind::put;
    request.size = plan.size;
    request.token = tokens_.find(request.session, plan.key);
    last = record(session, request, world_.queue.now(), true);
    request.operation = last;
    request.value = history_.operations[last].written;
    good =
        co_await carry_out(session, last, request, route_of(session, request, scatter(plan.draw)));
  }
  const Operation& decisive = history_.operations[last];
  Operation& all = history_.operations[whole];
  all.observed = history_.operations[reading].observed;
  all.written = decisive.written;
  const int attempts =
      history_.operations[reading].attempts + (last != reading ? decisive.attempts : 0);
  all.attempts = static_cast<std::uint8_t>(std::min(attempts, 255));
  all.degraded = good && (history_.operations[reading].degraded || decisive.degraded);
  close(whole, decisive.outcome, decisive.error);
  co_return good;
}

/// One request until it is answered or given up; whether the service has done what it asked for.
/// `request` lives in the frame of the task that waits for this one.
Task<bool> Population::carry_out(std::size_t session, OperationId operation, Request& request,
                                 Route route) {
  world_.cause = Cause::operation(operation);
  if (name_) {
    const bool found = co_await look_up(session, route);
    if (!found) {
      close(operation, Outcome::failed, Error::unavailable);
      co_return false;
    }
  }
  Selection nodes(*this, session, request, route);
  const Response response =
      co_await client_of(session).caller.call(request, nodes, transport_of(session));
  if (!response.accepted()) {
    close(operation, response.outcome, response.error);
    co_return false;
  }
  close_answered(operation, response, request.session);
  co_return response.quality != Quality::substitute;
}

// ---- what was seen ------------------------------------------------------------------------------

OperationId Population::record(std::size_t session, const Request& request, Time intended,
                               bool part) {
  const auto number = static_cast<OperationId>(history_.operations.size());
  Operation& operation = history_.operations.emplace_back();
  operation.intended = intended;
  operation.invoked = world_.queue.now();
  operation.key = request.key;
  operation.session = request.session;
  operation.workload = index_;
  operation.region = client_of(session).region;
  operation.kind = request.kind;
  operation.part = part;
  // A value that is written but once in the run: the operation's number, from 1 because 0 is nil.
  if (operation.writes()) operation.written = Value{number} + 1;
  if (operation.updates()) operation.written = request.value;
  return number;
}

void Population::count_attempt(OperationId operation) {
  std::uint8_t& attempts = history_.operations[operation].attempts;
  if (attempts < std::numeric_limits<std::uint8_t>::max()) ++attempts;
}

void Population::close(OperationId number, Outcome outcome, Error error) {
  Operation& operation = history_.operations[number];
  operation.completed = world_.queue.now();
  operation.outcome = outcome;
  operation.error = error;
  close_parts(history_, number, {});
}

void Population::close_answered(OperationId number, const Response& response,
                                std::uint32_t session) {
  Operation& operation = history_.operations[number];
  operation.degraded = response.degraded();
  if (response.quality == Quality::substitute) {
    close(number, Outcome::failed, Error::unavailable);
    return;
  }
  close(number, Outcome::ok, Error::none);
  if (operation.kind == OperationKind::query) {
    std::vector<Value> found;
    if (response.rows) {
      for (const FoundRow& row : *response.rows) found.push_back(row.value);
    }
    return note_observed(operation, found);
  }
  if (operation.reads()) note_observed(operation, response.observed());
  close_parts(history_, number, response.observed());
  tokens_.remember(session, operation.key, response.token);
}

void Population::note_observed(Operation& operation, std::span<const Value> observed) {
  if (observed.empty()) return;
  operation.observed = observed.front();
  operation.more_begin = static_cast<std::uint32_t>(history_.more.size());
  operation.more_count = static_cast<std::uint16_t>(observed.size() - 1);
  history_.more.insert(history_.more.end(), observed.begin() + 1, observed.end());
}

}  // namespace faultline
