// When a lease ends, and when it does not because too many would.
#include "models/naming/service_discovery/leases.hpp"

#include <chrono>
#include <vector>

#include <doctest/doctest.h>

namespace faultline::service_discovery {
namespace {

using namespace std::chrono_literals;
using Instances = std::vector<std::uint32_t>;

Time at(Duration since_start) { return Time{} + since_start; }

/// Heartbeats come every 10 s, and leases are good for 30 s.
Leases of(std::uint32_t instances, std::optional<double> self_preservation = std::nullopt) {
  Leases leases(instances, {10s, 30s, self_preservation});
  for (std::uint32_t instance = 0; instance < instances; ++instance) {
    CHECK(leases.renew(instance, at(0s)));
  }
  return leases;
}

TEST_CASE("a lease ends unless it is renewed, and not before its time") {
  Leases leases = of(3);
  CHECK_FALSE(leases.renew(1, at(20s)));
  CHECK_FALSE(leases.renew(1, at(10s)));  // it was overtaken on its way
  CHECK(leases.expire(at(29'999ms)).empty());
  CHECK(leases.expire(at(30s)) == Instances{0, 2});
  CHECK(leases.expire(at(49'999ms)).empty());
  CHECK(leases.expire(at(50s)) == Instances{1});
  CHECK(leases.renew(2, at(60s)));
}

TEST_CASE("who leaves is gone at once, and but once") {
  Leases leases = of(2);
  CHECK(leases.end(0));
  CHECK_FALSE(leases.end(0));
  CHECK(leases.expire(at(30s)) == Instances{1});
}

// 85 % have to be heard: of seven one may be silent, of six none.
TEST_CASE("few who are silent are dead, but many are a sign that the registry hears nothing") {
  const auto expired = [](std::uint32_t instances, std::uint32_t silent) {
    Leases leases = of(instances, 0.85);
    for (std::uint32_t i = silent; i < instances; ++i) leases.renew(i, at(25s));
    const std::size_t gone = leases.expire(at(30s)).size();
    CHECK(leases.suspended() == (gone == 0));
    CHECK(leases.silent() == silent);
    return gone;
  };
  CHECK(expired(7, 1) == 1);
  CHECK(expired(6, 1) == 0);
  CHECK(expired(20, 3) == 3);
  CHECK(expired(20, 4) == 0);
}

TEST_CASE("whoever was spared and does not come back with the others goes in the end") {
  Leases leases = of(10, 0.85);
  CHECK(leases.expire(at(60s)).empty());
  CHECK(leases.suspended());
  for (std::uint32_t i = 1; i < 10; ++i) leases.renew(i, at(61s));
  CHECK(leases.expire(at(74'999ms)).empty());  // his heartbeat may be the last to come
  CHECK(leases.expire(at(75s)) == Instances{0});
  CHECK_FALSE(leases.suspended());
}

}  // namespace
}  // namespace faultline::service_discovery
