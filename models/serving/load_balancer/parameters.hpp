// What a scenario can say of a balancer.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "models/serving/load_balancer/rule.hpp"
#include "sim/components/rpc/health.hpp"
#include "sim/components/rpc/routes.hpp"
#include "sim/components/rpc/settings.hpp"
#include "sim/core/distribution.hpp"

namespace faultline::load_balancer {

enum class Balances : std::uint8_t { requests, connections };
enum class HashBy : std::uint8_t { session, key };
enum class Prefer : std::uint8_t { nobody, zone, region };
enum class Pair : std::uint8_t { active_active, active_passive };

/// What follows an attempt that has failed.
enum class Reaction : std::uint8_t {
  next,  ///< Another server is tried.
  same,  ///< The same server is tried again.
  fail,  ///< The request fails.
  pass   ///< Likewise, but the failure does not count against the server.
};
enum class OnClientClose : std::uint8_t { wait, close };

class DependencyOutage;

/// See LoadBalancer::parameters() for meanings, ranges and defaults in words.
struct Parameters {
  Balances balances = Balances::requests;
  RuleKind rule = RuleKind::round_robin;
  std::string weights;
  std::int64_t choices = 2;
  Duration response_memory = std::chrono::seconds(10);
  double load_bound = 1.25;
  HashBy hash_by = HashBy::session;
  bool sticky = false;
  Duration idle_timeout = std::chrono::seconds(60);
  std::string routes;
  Routes ways;  ///< that these are

  Prefer prefer = Prefer::nobody;
  std::optional<bool> regional;
  double overprovisioning = 1.4;

  HealthSettings check;
  std::optional<bool> check_tcp;
  std::optional<std::string> check_endpoint;
  /// By upstream, where that endpoint depends on other services.
  std::map<std::string, std::shared_ptr<const DependencyOutage>> dependency_outages;
  std::optional<double> panic_threshold;
  Duration drain = std::chrono::seconds(30);
  std::optional<Duration> deregistration_delay;
  std::optional<std::int64_t> eject_after;
  Duration eject_for = std::chrono::seconds(30);
  double most_ejected = 0.5;
  Duration slow_start{0};

  Pair pair = Pair::active_active;
  Distribution work = Distribution::constant(20e-6);
  Duration work_per_kb{0};
  std::optional<std::int64_t> worker_connections;
  std::optional<std::int64_t> max_connections;
  std::optional<Bytes> max_value_size;
  bool retry_reads = true;
  std::optional<Reaction> on_refused;
  std::optional<Reaction> on_timeout;
  std::optional<Reaction> on_error;
  std::optional<OnClientClose> on_client_close;
  CallSettings call;

  bool checks_deeply() const { return check_endpoint && !check_endpoint->empty(); }
};

}  // namespace faultline::load_balancer
