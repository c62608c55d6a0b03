// What cannot be balanced is told by its parameter.
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "models/serving/load_balancer/load_balancer.hpp"

namespace faultline::load_balancer {
namespace {

Upstream service_behind(std::string name, std::size_t nodes) {
  Upstream upstream;
  upstream.name = std::move(name);
  upstream.nodes.resize(nodes);
  upstream.regions.resize(nodes);
  upstream.zones.resize(nodes);
  return upstream;
}

/// "parameter: message" of each problem, one a line.
template <class Change>
std::string problems(Change change, std::vector<Upstream> behind = {service_behind("app", 3)}) {
  Parameters parameters;
  change(parameters);
  ServiceView view;
  view.upstreams = std::move(behind);
  Settlement settlement;
  LoadBalancer::settle(parameters, view, settlement);
  std::string all;
  for (const auto& [parameter, message] : settlement.problems) {
    all += (all.empty() ? "" : "\n") + parameter + ": " + message;
  }
  return all;
}

std::string weighted(const std::string& weights) {
  return problems([&](Parameters& parameters) {
    parameters.rule = RuleKind::least_requests;
    parameters.weights = weights;
  });
}

TEST_CASE("weights are as many as servers, and not all zero") {
  CHECK(weighted("3,1,1").empty());
  CHECK(weighted("0.5, 0, 1").empty());
  CHECK(weighted("3,1") == "weights: 2 weights for 3 servers (give one for each)");
  CHECK(weighted("0,0,0") ==
        "weights: all servers of \"app\" have weight 0 (give at least one a weight above 0)");
  CHECK(weighted("1,-1,1") == "weights: \"-1\" is not a valid weight (use 0, or 0.001 to 1000)");
  CHECK(weighted("1,,1").starts_with("weights: "));
  CHECK(weighted("1,1,1,").starts_with("weights: "));
  CHECK(weighted("1,many,1").starts_with("weights: "));
  CHECK(problems([](Parameters& parameters) {
          parameters.weights = "1,1,1";
        }).starts_with("weights: the rule ignores weights"));
  CHECK(problems([](Parameters& parameters) {
          parameters.slow_start = std::chrono::seconds(1);
        }).starts_with("slow_start: "));
}

TEST_CASE("there is something to balance, and it is said who gets what") {
  const auto nothing = [](Parameters&) {};
  const auto two = std::vector{service_behind("writers", 1), service_behind("readers", 2)};
  CHECK(problems(nothing).empty());
  CHECK(problems(nothing, {}) ==
        "upstream: a load balancer needs servers to balance (set upstream)");
  CHECK(problems(nothing, two).starts_with("upstream: several upstreams need routing rules"));
  const auto routed = [](const char* routes) {
    return [=](Parameters& parameters) { parameters.routes = routes; };
  };
  CHECK(problems(routed("get -> readers"), two).empty());
  CHECK(problems(routed("get -> reader"), two) ==
        "routes: \"reader\" is not an upstream of this service (name one that is)");
  CHECK(problems(routed("get -> app")).starts_with("routes: has no effect with a single upstream"));
  auto apart = two;
  apart[1].keeper = "elsewhere";
  CHECK(problems(routed("get -> readers"), apart)
            .starts_with("upstream: \"readers\" and \"writers\" serve different data"));
  CHECK(problems(
            [](Parameters& parameters) {
              parameters.routes = "get -> readers";
              parameters.rule = RuleKind::least_requests;
              parameters.weights = "1,0,0";
            },
            two)
            .starts_with("weights: all servers of \"readers\""));
}

TEST_CASE("who balances connections does not see requests") {
  CHECK(problems([](Parameters& parameters) {
          parameters.balances = Balances::connections;
          parameters.call.retry.attempts = 2;
          parameters.rule = RuleKind::maglev;
          parameters.hash_by = HashBy::key;
          parameters.call.hedge_quantile = 0.95;
        }) ==
        "retry_attempts: a layer 4 balancer cannot retry a request (use balances: requests, or "
        "remove it)\nhash_by: a layer 4 balancer does not see keys (use balances: requests, or "
        "remove it)\nhedge_quantile: a session is pinned to one server, so its requests cannot "
        "also go to a second (remove it)");
}

TEST_CASE("who keeps to one server is not sent to two") {
  const auto tied = [](bool sticky) {
    return problems([&](Parameters& parameters) {
      parameters.sticky = sticky;
      parameters.call.tie_after = std::chrono::milliseconds(1);
    });
  };
  CHECK(tied(false).empty());
  CHECK(tied(true).starts_with("tie_after: a session is pinned to one server"));
}

TEST_CASE("only hashes keep keys together") {
  const auto by_key = [](RuleKind rule) {
    return problems([&](Parameters& parameters) {
      parameters.rule = rule;
      parameters.hash_by = HashBy::key;
    });
  };
  CHECK(by_key(RuleKind::bounded_ring).empty());
  CHECK(by_key(RuleKind::random)
            .starts_with("hash_by: has no effect, because the rule does not hash"));
}

TEST_CASE("every parameter can be written and read back") {
  const ParameterList& list = LoadBalancer::parameters();
  const Parameters settings;
  Parameters copy;
  for (const ParameterInfo& info : list.info()) {
    const ParameterValue value = list.read(&settings, info.name);
    if (std::holds_alternative<std::monostate>(value)) continue;
    list.assign(&copy, info.name, value, ".");
    CHECK(list.read(&copy, info.name) == value);
  }
}

}  // namespace
}  // namespace faultline::load_balancer
