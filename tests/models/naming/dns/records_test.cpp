// Which addresses an answer has, by each rule; and what no name can stand for.
#include <algorithm>
#include <chrono>
#include <cmath>
#include <map>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "models/naming/dns/dns.hpp"

namespace faultline::dns {
namespace {

using Nodes = std::vector<int>;

/// Of a service: a node in each of these regions, numbered from `first`.
Upstream service(int first, std::vector<std::uint32_t> regions) {
  Upstream upstream;
  upstream.name = "service " + std::to_string(first);
  for (std::size_t i = 0; i < regions.size(); ++i) {
    upstream.nodes.push_back(static_cast<EndpointId>(first + static_cast<int>(i)));
  }
  upstream.zones.resize(regions.size());
  upstream.regions = std::move(regions);
  return upstream;
}

/// Whoever asks stands beside the node of this number.
struct Scene {
  Scene(const Records::Settings& settings, const std::vector<Upstream>& behind)
      : records(behind, settings) {}

  Nodes ask(int beside = 0) {
    const auto distance = [&](EndpointId node) {
      return Duration{std::abs(static_cast<int>(node) - beside)};
    };
    const auto answer = records.answer(turn++, distance, random);
    Nodes nodes;
    for (const EndpointId node : answer.nodes()) nodes.push_back(static_cast<int>(node));
    return nodes;
  }
  void kill(std::size_t server) { records.checked(server, false); }

  Records records;
  RandomStream random{1, "records"};
  std::uint64_t turn = 0;
};

Records::Settings by(Rule rule) { return {.rule = rule, .check = {.fall = 1, .rise = 1}}; }

// Nodes 0 and 2 stand in region 0, 1 and 3 in region 1.
const std::vector<Upstream> two_regions{service(0, {0, 1, 0, 1})};

TEST_CASE("all are named, each answer beginning with another, without who is dead") {
  Scene scene(by(Rule::all), two_regions);
  CHECK(scene.ask() == Nodes{0, 1, 2, 3});
  CHECK(scene.ask() == Nodes{1, 2, 3, 0});
  scene.kill(3);
  CHECK(scene.ask() == Nodes{2, 0, 1});
  scene.records.checked(3, true);
  CHECK(scene.ask() == Nodes{3, 0, 1, 2});
}

TEST_CASE("of more than an answer holds, all have their turn") {
  Scene scene(by(Rule::all), {service(0, std::vector<std::uint32_t>(12))});
  std::map<int, int> times;
  for (int i = 0; i < 12; ++i) {
    const Nodes nodes = scene.ask();
    CHECK(nodes.size() == Addresses::most);
    for (const int node : nodes) ++times[node];
  }
  for (const auto& [node, often] : times) CHECK(often == Addresses::most);
  CHECK(times.size() == 12);
}

TEST_CASE("fail-over names the first site where anybody is alive") {
  Scene scene(by(Rule::failover), two_regions);
  CHECK(scene.ask() == Nodes{0, 2});
  scene.kill(0);
  CHECK(scene.ask() == Nodes{2});
  scene.kill(2);
  CHECK(scene.ask() == Nodes{1, 3});
  scene.kill(1);
  scene.kill(3);
  CHECK(scene.ask() == Nodes{2, 0});  // all are dead: the fault may be in the checks
}

TEST_CASE("closed, nobody is named if all are dead") {
  Records::Settings settings = by(Rule::all);
  settings.fails_open = false;
  Scene scene(settings, two_regions);
  for (std::size_t server = 0; server < 4; ++server) scene.kill(server);
  CHECK(scene.ask().empty());
}

TEST_CASE("the nearest site is that of whoever asks") {
  Scene scene(by(Rule::nearest), {service(0, {0, 0}), service(10, {1, 1})});
  CHECK(scene.ask(1) == Nodes{0, 1});
  CHECK(scene.ask(9) == Nodes{11, 10});
  scene.kill(2);
  scene.kill(3);
  CHECK(scene.ask(9) == Nodes{0, 1});
}

TEST_CASE("sites are drawn by weight, those without any only if no other is left") {
  Records::Settings settings = by(Rule::weighted);
  settings.weights = "9,1,0";
  Scene scene(settings, {service(0, {0}), service(1, {0}), service(2, {0})});
  std::vector<double> drawn(3);
  constexpr int answers = 10'000;
  for (int i = 0; i < answers; ++i) ++drawn[static_cast<std::size_t>(scene.ask().front())];
  CHECK(std::abs(drawn[0] / answers - 0.9) < 3.29 * std::sqrt(0.9 * 0.1 / answers));
  CHECK(drawn[2] == 0);
  scene.kill(0);
  scene.kill(1);
  CHECK(scene.ask() == Nodes{2});
}

/// "parameter: message" of each problem, one a line.
template <class Change>
std::string problems(Change change, const std::vector<Upstream>& behind) {
  Parameters parameters;
  change(parameters);
  ServiceView view;
  view.upstreams = behind;
  Settlement settlement;
  Dns::settle(parameters, view, settlement);
  std::string all;
  for (const auto& [parameter, message] : settlement.problems) {
    all += (all.empty() ? "" : "\n") + parameter + ": " + message;
  }
  return all;
}

TEST_CASE("a name that cannot be is told by its parameter") {
  const auto plain = [](Parameters&) {};
  const auto recursive = [](Parameters& parameters) { parameters.recursive = true; };
  const ResolverSettings settings;
  Upstream name = service(0, {0});
  name.resolver = &settings;
  Upstream store = service(1, {0});
  store.keeper = "store";
  CHECK(problems(plain, two_regions).empty());
  CHECK(problems(recursive, {name}).empty());
  CHECK(problems(plain, {}) == "upstream: a dns needs a service to resolve to (set upstream)");
  CHECK(problems(recursive, two_regions) ==
        "upstream: a recursive resolver needs exactly one upstream, a dns (name an authoritative "
        "dns)");
  CHECK(problems(plain, {name, service(1, {0})})
            .starts_with("upstream: the upstreams mix name servers"));
  CHECK(problems(plain, {service(0, {0}), store})
            .starts_with("upstream: \"service 1\" and \"service 0\" serve different data"));
  const auto weighted = [](Parameters& parameters) {
    parameters.answers = Rule::weighted;
    parameters.weights = "1,2,3";
  };
  CHECK(problems(weighted, two_regions) == "weights: 3 weights for 2 sites (give one for each)");
  CHECK(problems([](Parameters& parameters) { parameters.weights = "1,2"; }, two_regions) ==
        "weights: applies only to weighted answers (set answers: weighted)");
  const auto stale = [](Parameters& parameters) {
    parameters.resolver.serve_stale = std::chrono::hours(1);
  };
  CHECK(problems(stale, two_regions) ==
        "serve_stale: has no effect on an authoritative server (set it on a recursive resolver, or "
        "set client_serve_stale for the clients)");
  const auto unheeded = [](Parameters& parameters) {
    parameters.recursive = true;
    parameters.answers = Rule::weighted;
    parameters.weights = "1,2";
    parameters.ttl = std::chrono::seconds(5);
  };
  CHECK(problems(unheeded, {name}) ==
        "answers: has no effect on a recursive resolver (set it on the authoritative "
        "dns)\nweights: has no effect on a recursive resolver (set it on the authoritative "
        "dns)\nttl: has no effect on a recursive resolver (set it on the authoritative dns)");
}

}  // namespace
}  // namespace faultline::dns
