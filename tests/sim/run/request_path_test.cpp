// What a request costs that passes seven hops: client, name server, edge, balancer, gateway, cache,
// store.
#include <string>

#include <doctest/doctest.h>

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {
namespace {

TEST_CASE("a request over seven hops takes less than 25 events") {
  Document document =
      Document::read(FAULTLINE_SOURCE_DIR "/scenarios/request_path/all-the-way.json");
  document.set("/duration", "0.4s");
  document.set("/workloads/clients/arrivals", R"({"poisson": "20000/s"})");
  const WholeRun run(document);
  const Json result = run.result();
  const auto operations = run.history().operations.size();
  CHECK(operations > 5000);
  // Whoever stands on the way was asked by everybody, or the count below is of fewer hops.
  for (const Json& service : result["services"]) {
    const std::string model = service["model"];
    CAPTURE(model);
    const Json& all = service["phases"]["all"];
    CHECK(all["requests"].get<double>() > 0.9 * 0.2 * 20'000);
  }
  const double events = result["engine"]["events"].get<double>() / static_cast<double>(operations);
  MESSAGE(events << " events a request");
  CHECK(events < 25);
}

}  // namespace
}  // namespace faultline::testing
