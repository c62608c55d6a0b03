// What follows from the parameters, and what cannot be.
#include <doctest/doctest.h>

#include "models/transactions/percolator/percolator.hpp"

namespace faultline::percolator {
namespace {

Settlement settled(Parameters& parameters) {
  ServiceView view;
  view.name = "store";
  view.nodes.resize(4);
  Settlement out;
  Percolator::settle(parameters, view, out);
  return out;
}

TEST_CASE("all nodes are shards unless told otherwise, and no node is two") {
  Parameters parameters;
  CHECK(settled(parameters).problems.empty());
  CHECK(parameters.shards == 4);
  parameters.shards = 3;
  CHECK(settled(parameters).problems.empty());
  CHECK(parameters.shards == 3);
  parameters.shards = 5;
  const Settlement refused = settled(parameters);
  REQUIRE(refused.problems.size() == 1);
  CHECK(refused.problems[0].parameter == "shards");
}

TEST_CASE("the uncertainty of clocks is refused where nobody goes by them") {
  Parameters by_oracle;
  by_oracle.clock_uncertainty = std::chrono::milliseconds(500);
  const Settlement refused = settled(by_oracle);
  REQUIRE(refused.problems.size() == 1);
  CHECK(refused.problems[0].parameter == "clock_uncertainty");
  Parameters by_clocks;
  by_clocks.timestamps = Timestamps::bounded_clocks;
  CHECK(settled(by_clocks).problems.empty());
  CHECK(by_clocks.clock_uncertainty == std::chrono::milliseconds(4));
}

TEST_CASE("users are told what everything hangs on") {
  Parameters parameters;
  const Settlement by_oracle = settled(parameters);
  REQUIRE(by_oracle.notes.size() == 1);
  CHECK(by_oracle.notes[0].find("store/0 is also the timestamp oracle") == 0);
  parameters.timestamps = Timestamps::bounded_clocks;
  CHECK(settled(parameters).notes.empty());
}

}  // namespace
}  // namespace faultline::percolator
