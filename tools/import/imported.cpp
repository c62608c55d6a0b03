#include "tools/import/imported.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/text.hpp"
#include "sim/core/try_to.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/json/json_parser.hpp"

#include "tools/import/alignment.hpp"
#include "tools/import/backoff_fit.hpp"
#include "tools/import/names.hpp"
#include "tools/import/services.hpp"
#include "tools/import/traffic.hpp"

namespace faultline::traces {
namespace {

constexpr double requests_per_run = 10'000;
constexpr double max_calls_per_run = 300'000;
constexpr double min_slow_failure = 1.5;  // times the mean latency of successes
constexpr const char* home_region = "datacenter";

std::string rate_pointer(const Inflow& inflow) {
  return fmt::format("/workloads/{}/arrivals/{}", inflow.name, inflow.arrivals);
}

class Importer {
 public:
  Importer(Recording recording, const Deployments& deployments, const Json& answers)
      : recording_(std::move(recording)),
        answers_(answers),
        map_(map_system(recording_, deployments)),
        traffic_(measure_traffic(recording_, map_)) {}

  Imported run(const Deployments& deployments) {
    if (traffic_.inflows.empty()) return {};
    result_.notes = traffic_.notes;
    find_sampling_weight();
    limits_ = observe_limits(recording_, map_, weight_ > 1.5);
    add_length();
    add_topology();
    const std::map<Index, Json> endpoints = infer_flows();
    add_services({endpoints, fit_backoffs(), totals_, caches_, limits_, deployments, weight_,
                  traffic_.seconds, traffic_.busy_speedup},
                 map_, result_);
    for (const Inflow& inflow : traffic_.inflows) add_workload(inflow);
    result_.resamples = {{"traces", recording_.traces - recording_.busy_traces},
                         {"values", estimates_.resolve(result_.scenario, recording_.traces)}};
    result_.endpoints = measure_endpoints(recording_, map_);
    list_guessed_waits();
    find_losses();
    add_notes();
    return std::move(result_);
  }

 private:
  /// A bad answer is reported when the scenario is read.
  std::optional<double> answer(const std::string& pointer, Unit unit) const {
    if (!answers_.contains(pointer) || !answers_[pointer].is_string()) return std::nullopt;
    const double value = try_parse_quantity(answers_[pointer].get<std::string>(), unit).value_or(0);
    return value > 0 ? std::optional(value) : std::nullopt;
  }

  void find_sampling_weight() {
    const Inflow& main = traffic_.inflows.front();
    const auto real = answer(rate_pointer(main), Unit::rate);
    weight_ = real ? *real * traffic_.seconds / main.requests : recording_.weight.value_or(1);
    if (weight_ < 1.5) return;
    result_.notes.push_back(fmt::format("One request in {:g} was traced, going by {}.",
                                        significant(weight_, 3),
                                        real ? "the rate in the overlay" : "the sampler's tags"));
  }

  double rate_of(double traced) const { return traced * weight_ / traffic_.seconds; }

  void add_length() {
    double calls = 1;
    for (const TracedRequest& request : recording_.requests) {
      if (!request.busy) calls += static_cast<double>(request.calls.size());
    }
    for (const Inflow& inflow : traffic_.inflows) result_.rate += rate_of(inflow.requests);
    const double affordable = max_calls_per_run / rate_of(calls);
    const double enough = std::min(requests_per_run / result_.rate, affordable);
    // Overload shows only in a run that is longer than the timeouts.
    const double duration = std::clamp(enough, std::clamp(affordable, 1.0, 60.0), 300.0);
    result_.scenario["duration"] = duration_text(significant(duration, 1));
    result_.check_seconds = std::clamp(std::min(2 * enough, affordable), 0.1, 7200.0);
  }

  /// Traced times include the network and the disks, so these add almost nothing.
  void add_topology() {
    result_.scenario["topology"] = {
        {"regions", {{home_region, {{"zones", 3}}}}},
        {"within", {{"latency", duration_text(network_latency)}}},
        {"between_zones", {{"latency", duration_text(network_latency)}}},
        {"host", {{"disk", {{"write", "0ms"}, {"fsync", "0ms"}}}}}};
  }

  /// A failed request has only a part of its flow, and counts only if none succeeded.
  std::vector<Block> shapes_of(const Target& endpoint) {
    std::vector<Block> shapes;
    const bool all_failed = std::ranges::all_of(
        endpoint.requests, [&](Index index) { return recording_.requests[index].failed; });
    for (const Index index : endpoint.requests) {
      const TracedRequest& request = recording_.requests[index];
      if (!request.failed || all_failed) shapes.push_back(shape_of(request, recording_, map_));
    }
    return shapes;
  }

  /// Adds the errors that the simulation does not cause through a callee, a timeout or a full pool.
  void add_errors(const Target& endpoint, Json& steps) {
    Samples refused;  // These failed before any call.
    Samples failed;
    Samples success_times;
    Samples refusal_times;
    Samples success_self_times;
    Samples failure_self_times;
    for (const Index index : endpoint.requests) {
      const TracedRequest& request = recording_.requests[index];
      const bool inherited = std::ranges::any_of(request.calls, [&](const TracedCall& call) {
        const bool is_simulated =
            call.callee != no_index && totals_.calls.contains({request.target, call.target});
        const bool is_later = call.start > request.start + request.duration + request.resolution;
        return call.failed && !is_later && (is_simulated || call.type->role == Role::pool_wait);
      });
      failed_requests_ += request.failed;
      const bool is_refusal = request.failed && request.calls.empty() && steps.size() > 1;
      refused.push_back({is_refusal ? 1.0 : 0.0, request.trace, request.weight});
      if (is_refusal) refusal_times.push_back({request.duration, request.trace});
      if (is_refusal || (request.failed && inherited)) continue;
      failed.push_back({request.failed ? 1.0 : 0.0, request.trace, request.weight});
      if (!request.failed) success_times.push_back({request.duration, request.trace});
      const Block shape = shape_of(request, recording_, map_);
      (request.failed ? failure_self_times : success_self_times)
          .push_back({shape.own + shape.transit, request.trace});
    }
    const double usual = mean_value(success_times);
    // The steps before it take `before`, of which `times` include `spent`.
    const auto fail = [&](Samples& samples, Samples& times, double before, double spent) {
      totals_.failing.insert(&endpoint);
      Json step{{"probability", estimates_.probability(std::move(samples))}};
      Json ending{{"fail", "unavailable"}};
      if (usual > 0 && before + mean_value(times) - spent > min_slow_failure * usual) {
        for (Sample& time : times) time.value = std::max(0.0, time.value - spent);
        const Json wait{{"delay", estimates_.duration(std::move(times), usual)}};
        ending = {{"steps", Json::array({wait, ending})}};
      }
      step.update(ending);
      return step;
    };
    if (mean_value(refused) > 0) steps.insert(steps.begin(), fail(refused, refusal_times, 0, 0));
    if (mean_value(failed) > 0)
      steps.push_back(fail(failed, failure_self_times, usual, mean_value(success_self_times)));
  }

  std::map<Index, Json> infer_flows() {
    const std::vector<Index> order = map_.served_endpoints();
    std::map<Index, std::vector<Block>> shapes;
    for (const Index i : order) shapes[i] = shapes_of(map_.targets[i]);
    std::map<Index, double> ttls;
    for (Index i = 0; i < map_.components.size(); ++i) {
      const auto ttl = answer("/services/" + map_.components[i].name + "/ttl", Unit::duration);
      if (ttl) ttls[i] = *ttl;
    }
    caches_ = fit_caches(shapes, map_, rate_of(1), ttls);
    std::map<Index, Waits> waits = find_waits(recording_, map_, rate_of(1));
    std::set<std::string> proxies;
    std::map<Index, Json> endpoints;
    for (const Index i : order) {
      const Target& endpoint = map_.targets[i];
      // An overlay that gives this time as work has answered the question.
      const std::string pointer =
          pointer_to("/services/" + map_.component_of(i).name + "/endpoints", endpoint.name);
      if (answer(pointer + "/0/work", Unit::duration) >= waits[i].min_length) waits[i] = {};
      if (waits[i].is_proxy) proxies.insert(map_.component_of(i).name);
      std::map<Index, double> work = std::exchange(totals_.work, {});
      if (const std::size_t changed = unify_order(shapes.at(i)); changed > 0) {
        result_.notes.push_back(fmt::format(
            "{}/{} gets the commonest overlap of its calls, which changes the latency of {} of {} "
            "requests by over 15 %.",
            map_.component_of(i).name, endpoint.name, changed, endpoint.requests.size()));
      }
      Json steps =
          steps_for(i, shapes.extract(i).mapped(), {map_, caches_, estimates_, totals_, waits[i]});
      add_errors(endpoint, steps);
      // Routes may be sampled at different rates.
      Samples weights;
      for (const Index each : endpoint.requests)
        weights.push_back({recording_.requests[each].weight, 0});
      for (const auto& [component, seconds] : totals_.work)
        work[component] += seconds * mean_value(weights);
      totals_.work = std::move(work);
      if (endpoint.batch > 1) {
        steps =
            Json::array({{{"probability", significant(1 / endpoint.batch, 3)}, {"steps", steps}}});
      }
      endpoints[endpoint.component][endpoint.name] = std::move(steps);
    }
    note_names(
        "Guessed from their names to be proxies, whose time without a client span is a delay",
        proxies, result_.notes);
    return endpoints;
  }

  /// A base delay in the overlay is not mixed with a fitted backoff, whose cap might cut it short.
  std::map<Index, Json> fit_backoffs() {
    std::map<Index, Json> backoffs;
    for (const auto& [service, calls] : totals_.retried) {
      const std::string stem = "/services/" + map_.components[service].name + "/retry_";
      if (!answers_.contains(stem + "base"))
        backoffs[service] = fit_backoff(calls, recording_, map_, result_.notes);
    }
    return backoffs;
  }

  /// Users whose own spans were traced get a region at their distance.
  std::string region_of(const Inflow& inflow) {
    const double latency = inflow.round_trips.empty() ? 0 : quantile(inflow.round_trips, 0.5) / 2;
    if (latency <= network_latency) return home_region;
    std::string region = map_.unique_name(inflow.name + "-network");
    Json& topology = result_.scenario["topology"];
    const Json others = topology["regions"];
    for (const auto& [other, hosts] : others.items()) {
      topology["links"].push_back(
          {{"between", {region, other}}, {"latency", duration_text(latency)}});
    }
    topology["regions"][region] = 0;
    return region;
  }

  void add_workload(const Inflow& inflow) {
    const std::string rate = fmt::format("{}/s", significant(rate_of(inflow.requests), 3));
    Json workload{{"target", map_.components[inflow.component].name},
                  {"from", region_of(inflow)},
                  {"arrivals", {{inflow.arrivals, rate}}}};
    if (!recording_.weight || recording_.weight_is_partial) {
      result_.questions.push_back(
          {rate_pointer(inflow), rate,
           "the real rate during the recording, if traces are sampled (then import again)"});
    }
    if (inflow.topic != no_index) {
      workload["produce"] = {{"topic", map_.targets[inflow.topic].name}};
    } else {
      workload["timeout"] =
          duration_text(2 * generous_timeout(limits_[inflow.component].longest_request));
      result_.questions.push_back({fmt::format("/workloads/{}/timeout", inflow.name),
                                   workload["timeout"],
                                   "of clients: when slowness becomes errors"});
    }
    if (const auto& keys = caches_.request_keys) {
      if (keys->exponent > 0) workload["keys"]["zipfian"] = keys->exponent;
      workload["keys"]["count"] = keys->keys;
    }
    if (inflow.topic != no_index && map_.targets[inflow.topic].hot_key_share() > 0) {
      const double hot = significant(map_.targets[inflow.topic].hot_key_share(), 3);
      workload["keys"] = {{"count", 1000}, {"hotspot", {{"keys", 0.001}, {"operations", hot}}}};
    }
    for (const auto& [endpoint, requests] : inflow.mix) {
      workload["mix"][map_.targets[endpoint].name] = estimates_.weight(requests);
    }
    result_.scenario["workloads"][inflow.name] = std::move(workload);
  }

  void list_guessed_waits() {
    const Json leaves = result_.scenario.flatten();
    for (const auto& [path, leaf] : leaves.items()) {
      const Json::json_pointer pointer(path);
      if (leaf != true || pointer.back() != guessed_wait_key) continue;
      Json& step = result_.scenario[pointer.parent_pointer()];
      step.erase(guessed_wait_key);
      result_.questions.push_back(
          {pointer.parent_pointer().to_string(), step,
           R"(write "work" for "delay" if this is CPU time: when its CPU saturates)"});
    }
  }

  /// Compares the flows with the services and edges of the spans.
  void find_losses() {
    std::map<std::string, std::string> names;
    for (const Component& each : map_.components) {
      if (each.kind == Component::Kind::service && result_.scenario["services"].contains(each.name))
        names[each.address] = each.name;
    }
    for (const std::string& service : recording_.services) {
      if (names.emplace(service, identifier_from(service)).second)
        result_.lost_services.push_back(names[service]);
    }
    result_.has_sidecars = recording_.has_sidecars;
    for (const std::string& service : recording_.with_embedded_database)
      result_.with_embedded_database.insert(names[service]);
    for (const auto& [from, to] : recording_.edges)
      result_.lost_edges.emplace(names[from], names[to]);
    for (const auto& [endpoint, called] : totals_.calls) {
      for (Index i = 0; i < map_.targets.size(); ++i) {
        if (i != called && map_.targets[i].topic != called) continue;
        result_.lost_edges.erase({map_.component_of(endpoint).name, map_.component_of(i).name});
      }
    }
  }

  void add_notes() {
    const auto count = [&](std::size_t number, const char* noun, const char* what) {
      if (number > 0)
        result_.notes.push_back(fmt::format("{} {}.", with_count(number, noun), what));
    };
    const Irregularities& spans = recording_.irregular;
    count(spans.without_time, "span", "without a start or a duration: left out");
    count(spans.without_parent, "span",
          "without a parent: a server span then counts as a user's request");
    count(spans.extra_roots, "span",
          "with no parent id, in traces that have a root already: each counts as a request of its "
          "own, so calls may be missing. Parents are read from parentSpanId, Jaeger's references "
          "and Zipkin's parentId");
    count(spans.without_service, "span",
          R"(without a service name: their requests go to one service, "unnamed" )"
          R"((export spans with their resource or process))");
    count(spans.unused, "span", "outside any request: left out");
    count(spans.duplicates, "repeated span", "counted once");
    count(spans.skewed, "span", "with a skewed clock: only the duration is used");
    count(spans.health_checks, "health check", "left out");
    count(map_.folded_endpoints, "rare endpoint", R"(folded into "other")");
    count(map_.folded_messages, "span", R"(of rare topics folded into "other")");
    count(failed_requests_, "failed request",
          "counted in error rates, but not in the flows and times of successes");
    count(totals_.waits, "long self time", "counted as waiting, which takes no CPU");
    count(totals_.folded_calls, "call", "of rare flows folded into the caller's time");
    count(map_.cyclic_calls, "call",
          "back to an endpoint in progress: folded into the caller's time");
    std::size_t from_paths = 0;
    for (const Target& each : map_.targets) {
      from_paths += std::ranges::any_of(each.requests, [&](Index request) {
        return each.from_path || recording_.requests[request].type->source == NameSource::rpc_path;
      });
    }
    count(from_paths, "endpoint",
          "named after URLs or spans, for lack of http.route: read the names before you share the "
          "file");
  }

  Recording recording_;
  const Json& answers_;
  SystemMap map_;
  Traffic traffic_;
  double weight_ = 1;  ///< real requests for each one traced
  std::map<Index, ObservedLimits> limits_;
  CacheFit caches_;
  Estimates estimates_;
  FlowTotals totals_;
  std::size_t failed_requests_ = 0;
  Imported result_;
};

}  // namespace

Imported import_recording(Recording recording, const Deployments& deployments,
                          const Json& answers) {
  return Importer(std::move(recording), deployments, answers).run(deployments);
}

}  // namespace faultline::traces
