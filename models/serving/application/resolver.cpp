#include "models/serving/application/resolver.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/messaging/records/publish.hpp"
#include "models/messaging/records/topics.hpp"
#include "models/serving/application/call_graph.hpp"
#include "models/serving/application/control_flow.hpp"
#include "models/serving/application/pool_rules.hpp"
#include "sim/components/replication/store_interfaces.hpp"
#include "sim/core/text.hpp"
#include "sim/scenario/reader/transactions.hpp"
#include "sim/scenario/topology_draft.hpp"

namespace faultline::application {
namespace {

/// That nothing was oversold may rest on a replication lag that is shorter than a real one.
void add_sales_caveat(ScenarioDraft& draft, ServiceSettings& service) {
  Parameters& parameters = *static_cast<Parameters*>(service.parameters.get());
  for_all_steps({&service, 1}, [&](const Step& step) {
    if (!step.sells || !step.route) return;
    const ServiceSettings& store =
        draft.services()[service.upstreams[parameters.routes[*step.route].upstream]];
    if (store.nodes_each() < 2 || store.model->parameters().find("replication") == nullptr ||
        store.parameter("replication") != ParameterValue(std::string("asynchronous"))) {
      return;
    }
    parameters.may_lose_locks |= step.lock_role == LockRole::takes;
    parameters.sales_caveat = fmt::format(
        R"( A failover of {} loses the sales within its replication lag, which is only the )"
        R"(network's unless "ship_delay" is set.)",
        store.name);
  });
}

/// Whether a get puts into its own service what its miss has found.
bool fills_on_miss(const Step& step) {
  bool fills = false;
  bool looks_elsewhere = false;
  for_each_step(step.on_miss, [&](const Step& nested) {
    fills |= step.get && nested.put == step.get;
    looks_elsewhere |= nested.scan || nested.query || (nested.get && nested.get != step.get);
  });
  return fills && looks_elsewhere;
}

bool is_cache_aside(const ServiceSettings& service) {
  return is_cache(service) && service.upstreams.empty();
}

/// What is wrong with a step, and at which of its keys.
struct StepProblem {
  std::string key;
  std::string message;
};

/// Throws StepProblem for a key that does nothing in this step. Unless `read_well`, a key that
/// seems to be missing may have a bad value.
void check_modifiers(const Step& step, bool sends, bool read_well) {
  const auto need = [](bool given, const char* key, bool fits, const char* what) {
    if (given && !fits) throw StepProblem{key, fmt::format("has no effect {} (remove it)", what)};
  };
  const Action action = step.action;
  const bool finds =
      action == Action::get || action == Action::put || action == Action::transaction;
  const bool nests = action == Action::sequence || action == Action::parallel;
  const bool ends = action == Action::respond || action == Action::fail;
  const bool keyed = sends || nests;
  need(!step.on_hit.empty(), "on_hit", finds, "except on a get, put or transaction");
  need(!step.on_miss.empty(), "on_miss", finds, "except on a get, put or transaction");
  for (const auto& [key, handler] : Step::handlers(step)) {
    need(!handler->empty(), key, keyed, "on a step that calls no service");
  }
  need(step.weight.has_value(), "weight", !read_well, "outside one_of");
  need(step.stock.has_value(), "stock", action == Action::decrement, "except on a decrement");
  need(step.ttl.has_value(), "ttl", step.hold || step.put || step.compare_and_set,
       "except on a hold, put or compare_and_set");
  need(step.read_from.has_value(), "read_from", step.get || step.scan || step.query,
       "except on a get, scan or query");
  const bool loads = step.get && step.caches && (!step.on_miss.empty() || !read_well);
  need(step.coalesce, "coalesce", loads, "except on a get from a cache with on_miss");
  need(step.lease.has_value(), "lease", loads && (fills_on_miss(step) || !read_well),
       "except on a get from a cache that its on_miss fills from another service");
  const bool is_block = action == Action::transaction_block;
  need(step.timeout.has_value(), "timeout", !is_block, "on a transaction with steps");
  need(step.attempts.has_value(), "attempts", !step.is_conditional(),
       "on a conditional write, which only a driver repeats if it may have happened");
  if (step.decrement && !step.stock && read_well) {
    throw StepProblem{"decrement", R"(needs the stock of a row (add "stock": 500))"};
  }
  need(step.optional, "optional", keyed, "on a step that calls no service");
  need(step.key.has_value(), "key", keyed, "on a step that calls no service");
  need(step.keys.has_value(), "keys", keyed, "on a step that calls no service");
  need(step.size.has_value(), "size", keyed, "on a step that calls no service");
  need(step.keys.has_value(), "keys", step.key != KeySource::fresh, "on a new key");
  need(step.table.has_value(), "table",
       keyed && action != Action::call && action != Action::publish, "on a step that names no row");
  need(step.timeout.has_value(), "timeout", step.route.has_value(), "without another service");
  need(step.attempts.has_value(), "attempts", step.route.has_value(), "without another service");
  need(step.rows.has_value(), "rows", action == Action::scan || action == Action::transaction,
       "except on a scan or transaction");
  need(!step.otherwise.empty(), "otherwise", step.probability || !read_well, "without probability");
  need(step.concurrency.has_value(), "concurrency", step.for_each || !read_well,
       "without for_each");
  need(step.for_each.has_value(), "for_each", !ends, "on a step that ends the request");
  need(step.wait.has_value(), "wait", !ends, "on a step that ends the request");
  const bool writes = step.put || action == Action::transaction || step.is_conditional();
  need(step.effect.has_value(), "effect",
       action == Action::work || action == Action::delay || writes,
       "except on a work, delay, put, conditional write or transaction");
  if (step.transaction && step.rows > Statements::most_keys) {
    throw StepProblem{"rows",
                      fmt::format("a transaction has at most {} rows", Statements::most_keys)};
  }
}

class StepResolver {
 public:
  StepResolver(ScenarioDraft& draft, ServiceSettings& service)
      : draft_(draft),
        services_(draft.services()),
        service_(service),
        parameters_(*static_cast<Parameters*>(service.parameters.get())) {
    for_all_steps(services_, [&](const Step& step) {
      if (step.table && !std::ranges::contains(tables_, *step.table))
        tables_.push_back(*step.table);
      if (step.get && fills_on_miss(step)) caches_.insert(*step.get);
    });
  }

  /// False if this service has a problem, or one that it names.
  bool resolve() {
    for (NamedList<Step>& endpoint : parameters_.endpoints) {
      for_each_step(endpoint.items, [&](Step& step) {
        // A key that could not be read has been reported, and may have been the action.
        if (read_well_ || actions_of(step).size() == 1) resolve(step);
      });
    }
    if (draft_.has_problem(service_) || !all_resolved_) return false;
    std::uint32_t steps = 0;
    for (NamedList<Step>& endpoint : parameters_.endpoints) {
      for_each_step(endpoint.items, [&](Step& step) {
        step.number = steps++;
        link_cache(step);
      });
    }
    return true;
  }

  /// Derives what each endpoint does from what is known of those that it calls. Whether that has
  /// changed.
  bool summarize() {
    const std::vector<EndpointInfo> before = parameters_.info;
    for (NamedList<Step>& endpoint : parameters_.endpoints) {
      for_each_step(endpoint.items, [&](Step& step) { read_callee(step); });
    }
    report_ = analyze_control_flow(parameters_);
    mark_safe_endpoints();
    return !std::ranges::equal(before, parameters_.info, [](const auto& a, const auto& b) {
      return a.summary == b.summary && a.named.safe == b.named.safe;
    });
  }

  void finish() {
    for (const Settlement::Problem& problem : report_.problems) {
      draft_.refuse(service_, problem.parameter, problem.message);
    }
    service_.notes.insert(service_.notes.end(), report_.notes.begin(), report_.notes.end());
    assign_pools(draft_, service_);
    if (parameters_.cpu_fraction) {
      for (const HostId host : service_.hosts) parameters_.core_shares.push_back(core_share(host));
    }
    add_sales_caveat(draft_, service_);
    add_notes();
  }

 private:
  void resolve(Step& step) {
    try {
      const std::vector<GivenAction> given = actions_of(step);
      if (given.empty()) {
        throw StepProblem{"",
                          "the step needs an action (one of work, delay, get, put, delete, add, "
                          "decrement, compare_and_set, hold, scan, query, transaction, call, "
                          "publish, steps, parallel, one_of, respond, fail)"};
      }
      if (given.size() > 1) {
        throw StepProblem{given[1].key,
                          fmt::format(R"(a step has one action, and this has "{}" already (write )"
                                      "two steps)",
                                      given[0].key)};
      }
      step.action = given[0].action;
      if (step.table) {
        const auto position = std::ranges::find(tables_, *step.table) - tables_.begin();
        step.table_number = static_cast<std::uint32_t>(position + 1);
      }
      if (given[0].target != nullptr && !resolve_target(step, given[0])) {
        all_resolved_ = false;
        return;
      }
      check_modifiers(step, given[0].target != nullptr, read_well_);
      for_each_step(std::span(&step, 1), [&](const Step& nested) {
        if (!step.for_each || !nested.effect) return;
        throw StepProblem{"for_each", "would repeat an effect (move the effect out of the loop)"};
      });
    } catch (const StepProblem& problem) {
      draft_.refuse(service_, step.place + (problem.key.empty() ? "" : "/" + problem.key),
                    problem.message);
    }
  }

  /// False if the service is unknown or unfit, which has been reported.
  bool resolve_target(Step& step, const GivenAction& given) {
    try {
      if (given.service() == service_.name) {
        if (step.action != Action::call) {
          throw BadValue(
              fmt::format(R"(an application stores nothing (name a store, or use "call": )"
                          R"("{}/ENDPOINT"))",
                          service_.name));
        }
        step.endpoint = find_endpoint(service_, given);
        step.kind = custom_kind("call");
        return true;
      }
      const auto upstream = std::ranges::find_if(service_.upstreams, [&](std::uint32_t position) {
        return services_[position].written_name() == given.service();
      });
      if (upstream == service_.upstreams.end() || draft_.has_problem(services_[*upstream])) {
        return false;
      }
      const ServiceSettings& target = services_[*upstream];
      step.caches = is_cache_aside(target) || caches_.contains(target.written_name());
      resolve_kind(step, given, target);
      add_route(step, static_cast<std::size_t>(upstream - service_.upstreams.begin()));
      return true;
    } catch (const BadValue& error) {
      throw StepProblem{given.key, error.what()};
    }
  }

  static std::uint32_t find_endpoint(const ServiceSettings& application, const GivenAction& given) {
    const std::vector<std::string> names = endpoint_names(application);
    const auto part = given.part();
    if (!part && names.size() == 1) return 0;
    if (!part) {
      throw BadValue(
          fmt::format(R"("{0}" has several endpoints (write "{0}/NAME" with one of {1}))",
                      given.service(), fmt::join(names, ", ")));
    }
    const auto found = std::ranges::find(names, *part);
    if (found != names.end()) return static_cast<std::uint32_t>(found - names.begin());
    throw BadValue(fmt::format(R"("{}" has no endpoint "{}" ({}))", given.service(), *part,
                               suggestion(*part, names)));
  }

  /// Throws BadValue.
  void resolve_kind(Step& step, const GivenAction& given, const ServiceSettings& target) const {
    using enum OperationKind;
    const bool is_broker = messaging::is_broker(*target.model);
    if (is_broker != (step.action == Action::publish)) {
      throw BadValue(fmt::format(is_broker
                                     ? fmt::runtime(R"("{}" is a broker (use "publish"))")
                                     : fmt::runtime(R"("{}" is no broker (name a log or a queue))"),
                                 target.name));
    }
    if (is_broker) {
      messaging::find_topic(messaging::topics_of(*target.model, target.parameters.get()),
                            given.part());
      step.kind = messaging::publish_kind();
      step.body = Body::of(messaging::Publish{.topic = given.part()});
      return;
    }
    if (step.action == Action::call) return resolve_call(step, given, target);
    if (given.part()) {
      throw BadValue(fmt::format(R"(only call and publish name a part of a service (write "{}", )"
                                 R"(and "table" for a key space))",
                                 target.name));
    }
    const auto can = [&](OperationKind kind) { return is_served(target, kind); };
    if (step.action == Action::transaction_block || step.action == Action::transaction) {
      const std::string why = why_no_transaction(services_, target, !step.steps.empty());
      if (!why.empty()) throw BadValue(why);
    }
    if (step.action == Action::transaction_block) return;
    if (step.add && !can(add) && has_conditional_writes(target)) step.action = Action::increment;
    if (step.remove) {
      const bool stores = !is_application(who_answers(services_, target, put));
      step.kind = stores && !can(remove) ? put : remove;  // The put writes a tombstone.
    } else {
      step.kind = step.is_conditional() ? put : custom_kind(given.key);
    }
    if (step.kind == put && !can(put) && can(transaction)) step.kind = transaction;
    if (!can(step.kind)) {
      throw BadValue(fmt::format(R"("{}" does not support {} ({}))", target.name, given.key,
                                 what_it_serves(target)));
    }
    // The history numbers the writes of a transaction, so it must be that of the service behind.
    const auto keeper =
        keeper_of(services_, static_cast<std::uint32_t>(&target - services_.data()));
    if (step.kind == transaction &&
        (step.caches || !keeper || !serves(services_[*keeper], transaction))) {
      throw BadValue(
          fmt::format(R"(a transaction cannot go to a cache or by a route of "{}" (name )"
                      "its store directly, and use another service as a cache)",
                      target.name));
    }
    if (target.model->tells_news() && step.kind != get) {
      throw BadValue(fmt::format(R"("{}" notifies of its clients' writes only (put it in front of )"
                                 R"(this service, with an endpoint named "put"))",
                                 target.name));
    }
    resolve_condition(step, given, target);
    const ServiceSettings& store = who_answers(services_, target, step.kind);
    if (step.read_from &&
        (is_cache(target) || !implements(*store.model, PrimaryReads::interface_name))) {
      throw StepProblem{"read_from",
                        fmt::format(R"("{}" cannot send a single read to a primary (name a )"
                                    "leader_follower store, such as postgres, or remove it)",
                                    target.name)};
    }
    if (step.work || step.delay) resolve_query_cost(step, store);
  }

  double core_share(HostId host) const {
    const auto* topology = dynamic_cast<const TopologyDraft*>(&draft_);
    return topology != nullptr ? topology->core_share(host) : 1;
  }

  void resolve_query_cost(Step& step, const ServiceSettings& store) const {
    if (is_cache_aside(store)) {
      if (!step.work) return;
      throw StepProblem{
          "work", fmt::format(R"("{}" takes no CPU time for a single query (set "work" there, )"
                              R"(or use "delay" here))",
                              store.name)};
    }
    const auto has = [&](const char* key) {
      return store.model->parameters().find(key) != nullptr;
    };
    if (!has("max_connections") && (!has("cpu_fraction") || step.scan || step.query)) {
      throw StepProblem{step.work ? "work" : "delay",
                        fmt::format(R"("{}" takes no cost for a single query (set "work" there, )"
                                    "or write a step of its own for time that is spent here)",
                                    store.name)};
    }
    if (store.hosts.empty() || !has("cpu_fraction")) return;
    const ParameterValue given = store.parameter("cpu_fraction");
    if (const auto* fraction = std::get_if<double>(&given)) {
      step.query_split = CpuSplit{*fraction, core_share(store.hosts.front())};
    }
  }

  bool has_conditional_writes(const ServiceSettings& target) const {
    if (is_cache(target) && !is_cache_aside(target)) return false;  // it would keep the write
    return tests_conditions(who_answers(services_, target, OperationKind::put));
  }

  /// Throws BadValue.
  void resolve_condition(Step& step, const GivenAction& given,
                         const ServiceSettings& target) const {
    const bool is_atomic = has_conditional_writes(target);
    if ((step.is_conditional() || step.lease) && !is_atomic) {
      throw BadValue(fmt::format(R"("{}" has no conditional writes, which {} needs (use a )"
                                 "store such as postgres, redis, etcd or cassandra)",
                                 target.name, step.lease ? "a lease" : given.key));
    }
    if (step.put && !step.caches && !is_atomic && parameters_.fencing == true) {
      throw BadValue(fmt::format(R"("{}" cannot test a fencing token )"
                                 "(use a leader_follower or raft store, such as postgres or etcd)",
                                 target.name));
    }
    if ((step.decrement || step.action == Action::increment) && is_cache(target)) {
      throw BadValue(fmt::format(
          R"("{}" may evict a stock (use a store, such as the preset redis))", target.name));
    }
    const ServiceSettings& store = who_answers(services_, target, OperationKind::put);
    step.is_tested_in_region = store.condition_test == Conduct::ConditionTest::in_region;
    if (step.kind != OperationKind::put || step.is_conditional()) return;
    // A plain write is no lightweight transaction, so it does not learn what it replaces.
    const bool uses_paxos = store.condition_test == Conduct::ConditionTest::by_paxos;
    if (step.remove && is_atomic && !step.caches && !uses_paxos && !step.is_tested_in_region) {
      step.body = Body::of(WriteCondition{[](Value, Value) { return true; }});
    }
    if (step.on_hit.empty() && step.on_miss.empty()) return;
    if (step.caches || uses_paxos || !has_conditional_writes(store)) {
      throw BadValue(
          fmt::format(R"("{}" does not say whether a put has replaced a row (for on_hit )"
                      "and on_miss use a leader_follower or raft store, such as postgres, or "
                      "one with transactions)",
                      target.name));
    }
    step.body = Body::of(WriteCondition{});
  }

  void resolve_call(Step& step, const GivenAction& given, const ServiceSettings& target) const {
    const auto part = given.part();
    const bool is_known =
        part && std::ranges::any_of(services_, [&](const ServiceSettings& each) {
          return is_application(each) && std::ranges::contains(parameters_of(each).endpoints, *part,
                                                               &NamedList<Step>::name);
        });
    const ServiceSettings& answering =
        who_answers(services_, target, is_known ? custom_kind(*part) : OperationKind::get);
    if (is_application(answering)) {
      const std::uint32_t position = find_endpoint(answering, given);
      if (draft_.has_problem(answering)) return;
      step.callee_service = static_cast<std::uint32_t>(&answering - services_.data());
      step.endpoint = position;
      step.kind = parameters_of(answering).info[position].named.kind;
    } else if (part) {
      throw BadValue(fmt::format(R"("{0}" has no endpoints (write "{0}"))", target.name));
    }
    if (!is_served(target, step.kind)) {
      throw BadValue(
          fmt::format(R"("{}" does not take this call ({}))", target.name, what_it_serves(target)));
    }
  }

  /// Services in between pass on what concerns one key, and other kinds only if they say so.
  bool is_served(const ServiceSettings& target, OperationKind kind) const {
    const bool of_one_key = accesses_one_object(kind) && !target.upstreams.empty();
    return (of_one_key || serves(target, kind)) &&
           serves(who_answers(services_, target, kind), kind);
  }

  std::string what_it_serves(const ServiceSettings& target) const {
    using enum OperationKind;
    std::vector<std::string> steps;
    for (const OperationKind kind : {get, put, remove, add, scan, query, transaction}) {
      if (is_served(target, kind)) steps.emplace_back(kind == remove ? "delete" : name_of(kind));
    }
    if (!steps.empty()) return fmt::format("it supports {}", fmt::join(steps, ", "));
    return target.model->consumes() ? "publish to its broker instead"
                                    : fmt::format(R"(use "call": "{}/ENDPOINT")", target.name);
  }

  /// The nodes of each shard, if clients have a shard map that never changes.
  void add_shards(Route& route) const {
    const ServiceSettings& target = services_[service_.upstreams[route.upstream]];
    const auto map = target.model->key_map(target.parameters.get());
    if (map == nullptr || map->changes()) return;
    const ServiceSettings& store = services_[target.upstreams.front()];
    route.shard_contact = store.model->contact(store.parameters.get());
    route.shard_front_door = store.model->front_door(store.parameters.get());
    route.shards.resize(store.copies);
    for (std::size_t node = 0; node < store.hosts.size(); ++node) {
      route.shards[node / store.nodes_each()].push_back(store.node_name(node));
    }
  }

  void add_route(Step& step, std::size_t upstream) {
    std::vector<Route>& routes = parameters_.routes;
    const auto same = std::ranges::find(routes, upstream, &Route::upstream);
    const auto position = static_cast<std::uint32_t>(same - routes.begin());
    if (same == routes.end()) {
      routes.push_back({upstream});
      add_shards(routes.back());
    }
    step.route = position;
    Route& route = routes[position];
    if (step.transaction) service_.transacts_at.push_back(service_.upstreams[route.upstream]);
    route.has_compare_and_set |= step.action == Action::compare_and_set;
    const bool checked =
        step.action != Action::call && step.action != Action::transaction_block && !step.caches &&
        (accesses_one_object(step.kind) || step.kind == OperationKind::transaction);
    if (checked) step.recorded_at = step.route;
  }

  /// A hit is a read of the store behind the miss, if that is asked for the same key. A fill does
  /// not hold up the response.
  static void link_cache(Step& step) {
    if (!step.caches || step.action != Action::get) return;
    const Step* source = source_behind(step);
    if (source != nullptr) step.recorded_at = source->route;
    for_each_step(step.on_miss, [&](Step& nested) {
      if (nested.put == step.get && !nested.wait) nested.wait = false;
    });
  }

  static const Step* source_behind(const Step& cached) {
    for (const Step& step : cached.on_miss) {
      if (!step.get || step.key || step.keys || step.table || step.for_each) continue;
      return step.caches ? source_behind(step) : &step;
    }
    return nullptr;
  }

  void read_callee(Step& step) const {
    if (!step.callee_service || !step.route) return;
    const EndpointInfo& callee = parameters_of(services_[*step.callee_service]).info[step.endpoint];
    const std::uint32_t target = service_.upstreams[parameters_.routes[*step.route].upstream];
    step.callee = callee.summary;
    step.callee.always_refuses &= target == step.callee_service;  // one between may have a fallback
    step.safe = callee.named.safe && is_custom(callee.named.kind);
  }

  /// An endpoint is safe if no response of it waits for a write.
  void mark_safe_endpoints() {
    std::vector<EndpointInfo>& info = parameters_.info;
    for (EndpointInfo& each : info) each.named.safe = true;
    for (std::size_t round = 0; round < info.size(); ++round) {
      for (std::size_t i = 0; i < info.size(); ++i) {
        info[i].named.safe = only_reads(parameters_.endpoints[i].items);
      }
    }
    for (NamedList<Step>& endpoint : parameters_.endpoints) {
      for_each_step(endpoint.items, [&](Step& step) {
        if (step.is_local_call()) step.safe = info[step.endpoint].named.safe;
      });
    }
  }

  bool only_reads(const std::vector<Step>& steps) const {
    return std::ranges::all_of(steps, [&](const Step& step) {
      if (!only_reads(step.otherwise)) return false;
      if (step.wait == false && !step.effect) return true;
      Request sent;
      sent.kind = step.kind;
      sent.safe = step.is_local_call() ? parameters_.info[step.endpoint].named.safe : step.safe;
      return sent.reads() && !step.effect && only_reads(step.steps) && only_reads(step.parallel) &&
             only_reads(step.on_hit) && only_reads(step.on_miss) &&
             std::ranges::all_of(Step::handlers(step),
                                 [&](const auto& handler) { return only_reads(*handler.second); });
    });
  }

  void add_notes() {
    std::set<std::string> without_work;
    for (const std::uint32_t position : service_.upstreams) {
      const ServiceSettings& upstream = services_[position];
      const auto map = upstream.model->key_map(upstream.parameters.get());
      if (map != nullptr && map->changes()) {
        service_.notes.push_back(fmt::format(
            "its steps have no copy of a shard map that changes, and go through the nodes of {}",
            upstream.name));
      }
      bool lacks_work = false;
      for_all_steps({&service_, 1}, [&](const Step& step) {
        lacks_work |= step.route && !step.work && step.action != Action::transaction_block &&
                      service_.upstreams[parameters_.routes[*step.route].upstream] == position;
      });
      if (!lacks_work) continue;
      const ServiceSettings& store = services_[keeper_of(services_, position).value_or(position)];
      if (has_replicas(*store.model, store.parameters.get()) &&
          store.model->parameters().find("work") != nullptr &&
          store.parameter("work") == ParameterValue(std::string("0s"))) {
        without_work.insert(store.name);
      }
    }
    if (without_work.empty()) return;
    service_.notes.push_back(fmt::format(
        R"(requests to {} cost no CPU time, so capacity is overstated (set "work" there))",
        fmt::join(without_work, ", ")));
  }

  ScenarioDraft& draft_;
  Services services_;
  ServiceSettings& service_;
  Parameters& parameters_;
  bool read_well_ = !draft_.has_problem(service_);
  std::vector<std::string> tables_;
  std::set<std::string> caches_;  ///< services that some step fills on a miss
  FlowReport report_;
  bool all_resolved_ = true;  ///< false if a step names a service that has a problem
};

/// Marks the steps that give out a stock or a key. A new key has no other bidder, and a cache may
/// drop a hold at any time.
void mark_sales(Services services, std::vector<Step>& steps, bool is_new_key) {
  mark_locks(steps);
  for (Step& step : steps) {
    mark_sales(services, step.otherwise, is_new_key);
    const bool is_new = step.key ? step.key == KeySource::fresh : is_new_key;
    const bool in_cache = std::ranges::any_of(services, [&](const ServiceSettings& service) {
      return step.hold == service.name && is_cache(service);
    });
    const bool claims = step.hold || (step.put && !(step.on_hit.empty() && step.on_miss.empty()));
    step.sells = step.decrement || (claims && !is_new && !in_cache);
    for (auto* nested : {&step.steps, &step.parallel, &step.on_hit, &step.on_miss}) {
      mark_sales(services, *nested, is_new);
    }
    for (const auto& [key, handler] : Step::handlers(step)) mark_sales(services, *handler, is_new);
  }
}

}  // namespace

void add_checkers(Services services, ServiceSettings& application) {
  Parameters& parameters = *static_cast<Parameters*>(application.parameters.get());
  std::set<std::string> effects;
  for_all_steps(services, [&](const Step& step) {
    if (step.effect) effects.insert(*step.effect);
    parameters.may_reject |= step.is_conditional() || step.fail == Error::mismatch;
  });
  const std::vector<std::string> own = effects_of(parameters.endpoints);
  if (!own.empty()) application.checkers.push_back(&at_most_once);
  const auto has_partner = [&](const std::string& effect) {
    return !group_of(effect).empty() && std::ranges::any_of(effects, [&](const auto& other) {
      return other != effect && group_of(other) == group_of(effect);
    });
  };
  if (std::ranges::any_of(own, has_partner)) application.checkers.push_back(&all_or_nothing);
  for (NamedList<Step>& endpoint : parameters.endpoints)
    mark_sales(services, endpoint.items, false);
  bool sells = false;
  for_all_steps({&application, 1}, [&](const Step& step) { sells |= step.sells; });
  if (sells) application.checkers.push_back(&no_overselling);
}

void resolve_steps(ScenarioDraft& draft, std::span<ServiceSettings* const> applications) {
  std::deque<StepResolver> resolvers;
  bool resolved = true;
  for (ServiceSettings* application : applications) {
    resolved &= resolvers.emplace_back(draft, *application).resolve();
  }
  if (!resolved) return;
  const bool has_cycle = depends_on_cycle(draft.services(), *applications.front());
  if (has_cycle && refuse_endpoint_cycles(draft)) return;
  // The endpoints form no cycle, so each round settles one more level of calls.
  for (bool changed = true; changed;) {
    changed = false;
    for (StepResolver& resolver : resolvers) changed |= resolver.summarize() && has_cycle;
  }
  for (StepResolver& resolver : resolvers) resolver.finish();
}

}  // namespace faultline::application
