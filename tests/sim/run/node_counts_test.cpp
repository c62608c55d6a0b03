// Counts of nodes by keyword and by region, and `work`, as scenario files give them.
#include <string>

#include <doctest/doctest.h>

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {
namespace {

Scenario with_quorum(const std::string& parameters) {
  const std::string text = R"({"topology": {"regions": {"east": 3, "west": 3},
      "links": [{"between": ["east", "west"], "latency": "30ms"}]},
      "workloads": {"app": {}}, "services": {"db": {"model": "quorum", )" +
                           parameters + "}}}";
  return read_scenario(Document::parse(text, "scenario.json"), registry(), ".");
}

/// "POINTER: MESSAGE" of each problem.
std::string problems_with_quorum(const std::string& parameters) {
  std::string all;
  try {
    with_quorum(parameters);
  } catch (const BadInput& error) {
    for (const Problem& problem : error.problems()) all += problem.pointer + ": " + problem.message;
  }
  return all;
}

TEST_CASE("levels and replicas by region are kept in the scenario as run, which reads back") {
  const Json as_run = with_quorum(R"("write_quorum": "each_quorum")").as_run;
  const Json& db = as_run["services"]["db"];
  CHECK(db["write_quorum"] == "EACH_QUORUM");
  CHECK(db["read_quorum"] == "LOCAL_QUORUM");
  CHECK(db["replicas"].dump() == R"({"east":3,"west":3})");
  CHECK(read_scenario(Document::parse(as_run.dump(), "again.json"), registry(), ".").as_run ==
        as_run);
}

TEST_CASE("a bad number of replicas is reported at its place") {
  CHECK(problems_with_quorum(R"("replicas": {"east": 3, "wesst": 3})") ==
        "/services/db/replicas/wesst: unknown region \"wesst\" (did you mean \"west\"?)");
  CHECK(problems_with_quorum(R"("replicas": {"east": -1})") ==
        "/services/db/replicas/east: -1 is out of range (from 0 to 16)");
  CHECK(problems_with_quorum(R"("replicas": {})") ==
        "/services/db/replicas: the total of 0 is out of range (from 1 to 16)");
  CHECK(problems_with_quorum(R"("replicas": {"east": 4})")
            .starts_with(R"(/services/db/replicas: "east" has 3 of the service's nodes)"));
}

TEST_CASE("work is a distribution in every model, and a duration stays what it was") {
  for (const Model* model : catalog()) {
    const ParameterInfo* work = model->parameters().find("work");
    CAPTURE(model->name());
    CHECK((work == nullptr || work->kind == ParameterKind::distribution));
  }
  CHECK(with_quorum(R"("work": 0)").as_run["services"]["db"]["work"] == "0s");
  CHECK(with_quorum(R"("work": "3ms")").as_run["services"]["db"]["work"] == "3ms");
}

}  // namespace
}  // namespace faultline::testing
