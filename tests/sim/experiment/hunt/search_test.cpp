// Whole hunts on a store whose asynchronous replication loses writes in a failover.
#include "sim/experiment/hunt/search.hpp"

#include <doctest/doctest.h>

#include "sim/experiment/jobs/run_into.hpp"

#include "tests/sim/experiment/fixtures.hpp"

namespace faultline {
namespace {

struct HuntFixture {
  HuntFixture() {
    options.scenario = scratch.path() + "/fragile.json";
    options.seeds = 30;
    options.shrinking = 8;
    std::ofstream(options.scenario) << R"({
      "duration": "8s",
      "topology": {"regions": {"here": 3}},
      "services": {"store": {"model": "leader_follower", "replication": "asynchronous",
                             "read_from": "leader"}},
      "workloads": {"clients": {"target": "store", "arrivals": {"poisson": "100/s"},
                                "keys": {"count": 5, "uniform": true},
                                "mix": {"get": 1, "put": 1}}}})";
  }

  HuntResult hunt() {
    return hunt_for_violation(
        options, registry(), progress,
        [&](const Json& scenario, const std::string&) { first_found = scenario; });
  }

  ScratchFolder scratch;
  testing::RecordedProgress progress;
  HuntOptions options;
  Json first_found;
};

TEST_CASE_FIXTURE(HuntFixture, "a hunt shrinks a violation, the same for any number of jobs") {
  const HuntResult serial = hunt();
  REQUIRE(serial.smallest.has_value());
  CHECK(serial.smallest->at("faults").size() < first_found.at("faults").size());
  const Scenario smallest =
      read_scenario(Document::parse(serial.smallest->dump(), "found.json"), registry(), ".");
  CHECK(run_into(smallest, scratch.path(), {RunFiles::figures}, progress).status == exit_unmet);
  options.jobs = 3;
  CHECK(hunt().smallest.value().dump() == serial.smallest->dump());
}

TEST_CASE_FIXTURE(HuntFixture, "a hunt finds nothing if the check holds") {
  options.claim = "convergence";
  options.hazards = {"pause"};
  options.seeds = 2;
  const HuntResult result = hunt();
  CHECK_FALSE(result.smallest.has_value());
  CHECK(result.undecided == 0);
  CHECK(first_found.is_null());
}

TEST_CASE_FIXTURE(HuntFixture, "a hunt refuses a check that applies to no service") {
  options.claim = "serializable";
  CHECK(testing::contains(testing::bad_input_of([&] { hunt(); }), "linearizable"));
  CHECK(progress.stages.empty());
}

}  // namespace
}  // namespace faultline
