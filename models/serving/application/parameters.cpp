#include <algorithm>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "models/serving/application/application.hpp"
#include "models/serving/server_metrics.hpp"
#include "sim/core/escape.hpp"
#include "sim/core/period.hpp"

namespace faultline::application {
namespace {

bool is_endpoint_name(const std::string& name) {
  const auto starts_character = [](unsigned char byte) { return (byte & 0xC0U) != 0x80U; };
  return !name.empty() && std::ranges::count_if(name, starts_character) <= 100 &&
         !has_control(name);
}

/// Workloads or checks give these a meaning of their own.
bool is_reserved(OperationKind kind) {
  using enum OperationKind;
  return !is_custom(kind) && kind != get && kind != put && kind != insert && kind != scan &&
         kind != query && kind != add && kind != remove;
}

/// Throws BadValue.
OperationKind kind_of_endpoint(const std::string& name) {
  if (!is_endpoint_name(name)) {
    throw BadValue(
        "the name of an endpoint must have 1 to 100 characters, and no control character");
  }
  try {
    const OperationKind kind = custom_kind(name);
    if (!is_reserved(kind)) return kind;
  } catch (const std::length_error&) {
    throw BadValue("there are too many endpoints (use at most 200 names)");
  }
  throw BadValue(fmt::format(R"("{}" is a built-in operation (rename the endpoint))", name));
}

EndpointInfo declare_endpoint(const std::string& endpoint, Parameters::Metrics& metrics) {
  const auto name = [&](const char* metric) -> std::string_view {
    return metrics.names.emplace_back(endpoint + "_" + metric);
  };
  EndpointInfo info{{kind_of_endpoint(endpoint)},
                    &metrics.kinds.emplace_back(EventKind{name("request")}),
                    &metrics.kinds.emplace_back(EventKind{name("error")}),
                    &metrics.kinds.emplace_back(samples_of(name("latency"), Unit::duration)),
                    &metrics.kinds.emplace_back(samples_of(name("work"), Unit::duration))};
  const MetricStyle time{.unit = Unit::duration, .better = MetricStyle::Better::less};
  const MetricStyle share{.unit = Unit::fraction, .better = MetricStyle::Better::less};
  metrics.ratios.insert(metrics.ratios.end(),
                        {rate_metric(name("request_rate"), *info.requests, {.unit = Unit::rate}),
                         {name("error_ratio"), {info.errors}, {info.requests}, share},
                         quantile_metric(name("latency_p50"), *info.latency, 0.5, time),
                         quantile_metric(name("latency_p99"), *info.latency, 0.99, time),
                         {name("cpu_time"), {info.work}, {info.requests}, time}});
  return info;
}

/// Turns a choice by weight into a chain of steps, each with its probability among those that are
/// left, and with the next as its `otherwise`.
void expand_one_of(Step& step, Settlement& out) {
  if (step.one_of.empty() || !step.steps.empty() || actions_of(step).size() > 1) return;
  double weight_left = 0;
  for (; !step.one_of.empty(); step.one_of.pop_back()) {
    Step& option = step.one_of.back();
    if (option.probability || !option.otherwise.empty()) {
      out.problems.push_back({option.place + (option.probability ? "/probability" : "/otherwise"),
                              R"(has no effect on a step in one_of (use "weight"))"});
    }
    const double weight = std::exchange(option.weight, std::nullopt).value_or(1);
    weight_left += weight;
    if (!step.steps.empty()) option.probability = weight / weight_left;
    option.otherwise = std::exchange(step.steps, {});
    step.steps.push_back(std::move(option));
  }
}

template <class Predicate>
bool has_step(const Parameters& parameters, const Predicate& holds) {
  bool found = false;
  for (const NamedList<Step>& endpoint : parameters.endpoints) {
    for_each_step(endpoint.items, [&](const Step& step) { found = found || holds(step); });
  }
  return found;
}

bool sells(const Parameters& parameters) {
  return has_step(parameters, [](const Step& step) { return step.sells; });
}

/// Follows the steps of an endpoint with the keys and rates that they will have.
class DemandWalk {
 public:
  DemandWalk(const Parameters& parameters, const Demand& demand, const DemandSink& sink)
      : parameters_(parameters), demand_(demand), sink_(sink) {}

  void walk(const std::vector<Step>& steps, double rate) {
    for (const Step& step : steps) {
      walk(step.otherwise, rate * (1 - step.probability.value_or(1)));
      if (step.key == KeySource::fresh) continue;  // It was never read before the run.
      path_.push_back(&step);
      const double runs = rate * step.mean_runs();
      if (runs > min_rate && runs < max_rate) visit(step, runs);
      path_.pop_back();
    }
  }

 private:
  static constexpr double min_rate = 1e-3;
  static constexpr double max_rate = 1e12;
  static constexpr std::size_t max_depth = 12;

  void visit(const Step& step, double rate) {
    const bool fills = step.caches && (step.put || step.is_conditional());
    if (step.route && !fills && step.action != Action::transaction_block) {
      sink_(parameters_.routes[*step.route].upstream, step.kind, demand_at(step, rate));
    } else if (step.action == Action::call && !step.may_not_end && path_.size() < max_depth) {
      walk(parameters_.endpoints[step.endpoint].items, rate);
    }
    for (const auto* nested : {&step.steps, &step.parallel, &step.on_hit, &step.on_miss}) {
      walk(*nested, rate);
    }
  }

  Demand demand_at(const Step& step, double rate) const {
    Demand part = demand_;
    part.draw_key =
        keys_along(path_, demand_.draw_key, parameters_.keys.value_or(1), parameters_.tenants);
    for (const Step* each : path_) {
      if (each->keys) part.keys = *each->keys;
      if (each->size) part.value_size = *each->size;
    }
    // A warm entry is as large as the one that a miss puts there.
    const auto fill = std::ranges::find_if(step.on_miss, [&](const Step& each) {
      return step.caches && each.size && each.put && each.put == step.get;
    });
    if (fill != step.on_miss.end()) part.value_size = *fill->size;
    const bool reads = step.kind == OperationKind::get;
    part.read_rate = reads || step.action == Action::call ? rate : 0;
    part.write_rate = step.put || step.remove || step.is_conditional() ? rate : 0;
    part.row_size = static_cast<Bytes>(std::min(part.value_size.mean(), 1e12));
    return part;
  }

  const Parameters& parameters_;
  const Demand& demand_;
  const DemandSink& sink_;
  std::vector<const Step*> path_;  ///< the steps that enclose the current one, and itself
};

}  // namespace

const ParameterTable<Parameters>& Application::parameters() {
  static const ParameterTable<Parameters> table{
      named_lists("endpoints", &Parameters::endpoints, "step", step_parameters,
                  "the steps of each endpoint, by its name; a workload's `mix` weighs these names"),
      integer("keys", &Parameters::keys,
              "how many rows random and related keys are drawn from; by default as many as the "
              "workloads have keys")
          .between(1, 1e9),
      number("cpu_fraction", &Parameters::cpu_fraction, Unit::fraction,
             "makes a `work` step elapsed time on an idle node, as traces show it: this share is "
             "CPU time, the rest a wait off the CPU"),
      included(&Parameters::server, serving::server_parameters()),
      integer(
          "pool_size", &Parameters::pool_size,
          "connections from each node to each store; a query or a transaction holds one, and "
          "further ones wait; unlimited unless `client` names a driver (HikariCP: maximumPoolSize)")
          .between(1, 1'000'000)
          .live(),
      text("pools", &Parameters::pools,
           R"(pool sizes for single upstreams of any kind, as in {"db": 10, "payments": 50})")
          .or_list()
          .live(),
      duration("pool_timeout", &Parameters::pool_timeout,
               "how long a step waits for a pooled connection before it fails as overloaded; "
               "by default that of the driver, or 30s (HikariCP: connectionTimeout)")
          .live(),
      boolean("fencing", &Parameters::fencing,
              "fencing tokens: a hold with a ttl gets a rising number, and a store refuses a put "
              "once a later holder has used the row; off by default"),
      period("cache_timeout", &Parameters::cache_timeout,
             "timeout of each call to a cache; by default that of the driver (Jedis: 2s), or "
             "`timeout` if that is less")
          .live(),
      included(&Parameters::call, call_parameters()),
  };
  return table;
}

/// Entries that expire, leases, stocks and a backlog of steps in the background change over time.
bool Application::is_stationary(const Parameters& parameters) {
  return !has_step(parameters, [](const Step& step) {
    return step.ttl || step.lease || step.sells || (step.wait == false && !step.caches);
  });
}

void Application::settle(Parameters& parameters, const ServiceView&, Settlement& out) {
  settle_calls(parameters.call, out);
  for (Settlement::Problem& problem : out.problems) {
    if (problem.parameter != "connection_limit" || parameters.call.connection.protocol) continue;
    problem.message = R"(applies only to HTTP/1.1 (for a connection pool use "pool_size"))";
  }
  serving::settle_server(parameters.server, out);
  for (NamedList<Step>& endpoint : parameters.endpoints) {
    for_each_step(endpoint.items, [&](Step& step) { expand_one_of(step, out); });
  }
  if (parameters.fencing == true &&
      !has_step(parameters, [](const Step& step) { return step.hold && step.ttl; }))
    out.problems.push_back(
        {"fencing",
         "has no effect without a hold that has a ttl (add one, or use --pattern lock)"});
  if (parameters.endpoints.empty()) {
    out.problems.push_back(
        {"endpoints",
         R"(an application needs endpoints (as in "endpoints": {"home": [{"work": "1ms"}]}))"});
  }
  parameters.info.clear();
  parameters.metrics = std::make_shared<Parameters::Metrics>();
  for (const NamedList<Step>& endpoint : parameters.endpoints) {
    try {
      parameters.info.push_back(declare_endpoint(endpoint.name, *parameters.metrics));
    } catch (const BadValue& error) {
      out.problems.push_back({endpoint.place, error.what()});
    }
  }
  if (parameters.info.size() < parameters.endpoints.size()) parameters.info.clear();
}

Figures Application::figures(const Parameters& parameters) {
  std::vector<const EventKind*> kinds{&background_failure, &store_miss, &failed_cache_read,
                                      &cache_timed_out, &cache_outwaited};
  for (const EventKind& kind : parameters.metrics->kinds) kinds.push_back(&kind);
  if (parameters.limits_recursion) kinds.push_back(&recursion_limit_hit);
  if (!effects_of(parameters.endpoints).empty()) {
    kinds.insert(kinds.end(), {&repeated_effect, &partial_request});
  }
  if (parameters.may_reject) kinds.push_back(&request_rejected);
  if (has_step(parameters, [](const Step& step) { return step.decrement.has_value(); })) {
    kinds.push_back(&item_sold);
  }
  if (sells(parameters)) kinds.push_back(&item_oversold);
  if (has_step(parameters,
               [](const Step& step) { return step.sells && step.lock_role == LockRole::takes; }))
    kinds.push_back(&lock_granted_twice);
  if (has_step(parameters, [](const Step& step) { return step.hold && step.ttl; }))
    kinds.push_back(parameters.fencing == true ? &fenced_write : &late_write);
  if (has_step(parameters, [](const Step& step) { return step.coalesce || step.lease; })) {
    kinds.push_back(&miss_shared);
  }
  return serving::server_metrics(parameters.server.is_limited() ? "Load shedding" : "",
                                 parameters.call) +
         Figures(std::move(kinds), parameters.metrics->ratios);
}

bool Application::serves(const Parameters& parameters, OperationKind kind) {
  // Without endpoints it has a problem of its own.
  return parameters.info.empty() || std::ranges::any_of(parameters.info, [&](const auto& each) {
           return each.named.kind == kind;
         });
}

std::vector<NamedEndpoint> Application::endpoints(const Parameters& parameters) {
  std::vector<NamedEndpoint> all;
  all.reserve(parameters.info.size());
  for (const EndpointInfo& each : parameters.info) all.push_back(each.named);
  return all;
}

std::vector<UpstreamName> Application::named_upstreams(const Parameters& parameters) {
  std::vector<UpstreamName> names;
  for (const NamedList<Step>& endpoint : parameters.endpoints) {
    for_each_step(endpoint.items, [&](const Step& step) {
      for (const GivenAction& given : actions_of(step)) {
        if (given.target != nullptr)
          names.push_back({given.service(), step.place + "/" + given.key});
      }
    });
  }
  return names;
}

void Application::pass_demand(const Parameters& parameters, OperationKind kind,
                              const Demand& demand, const DemandSink& sink) {
  for (std::size_t i = 0; i < parameters.info.size(); ++i) {
    if (parameters.info[i].named.kind != kind) continue;
    DemandWalk(parameters, demand, sink)
        .walk(parameters.endpoints[i].items, demand.read_rate + demand.write_rate);
  }
}

std::unique_ptr<Monitor> Application::monitor(const Parameters& parameters,
                                              const Service& service) {
  std::vector<std::string> effects = effects_of(parameters.endpoints);
  if (effects.empty() && !sells(parameters) && parameters.fencing != true) return nullptr;
  return std::make_unique<EffectMonitor>(service, std::move(effects), parameters.sales_caveat);
}

}  // namespace faultline::application
