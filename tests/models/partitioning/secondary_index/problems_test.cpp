// What cannot have a secondary index, and what is said of it.
#include <string>

#include <doctest/doctest.h>

#include "models/catalog.hpp"
#include "sim/scenario/reader/reader.hpp"

namespace faultline::testing {
namespace {

/// All that is wrong with a store with the parameters `index`, or "fine".
std::string problems_with(const std::string& index, const std::string& mix = R"({"query": 1})",
                          const std::string& rows = R"("model": "raft", "copies": 3)") {
  try {
    read_scenario(Document::parse(R"({"topology": {"regions": {"here": 6}}, "services": {
            "store": {"model": "secondary_index", )" +
                                      index + R"(},
            "rows": {)" + rows + R"(}, "entries": {"model": "leader_follower"},
            "scattered": {"model": "quorum"}},
            "workloads": {"users": {"target": "store", "mix": )" +
                                      mix + "}}}",
                                  "x.json"),
                  registry(), ".");
  } catch (const BadInput& error) {
    return error.what();
  }
  return "fine";
}

void check_says(const std::string& problems, const std::string& what) {
  CAPTURE(problems);
  CHECK(problems.find(what) != std::string::npos);
}

const std::string global = R"("index": "global", "upstream": ["rows", "entries"])";

}  // namespace

TEST_CASE("indexes that can be") {
  CHECK(problems_with(R"("upstream": "rows")") == "fine");
  CHECK(problems_with(global) == "fine");
  CHECK(problems_with(global + R"(, "updates": "asynchronous", "delay": "1s")") == "fine");
}

TEST_CASE("rows, and a store for entries where there are some") {
  check_says(problems_with(R"("index": "local")"),
             "/services/store/upstream: a local index needs exactly one upstream");
  check_says(problems_with(R"("upstream": ["rows", "entries"])"),
             "/services/store/upstream: a local index needs exactly one upstream");
  check_says(problems_with(R"("index": "global", "upstream": "rows")"),
             "/services/store/upstream: a global index needs two upstreams");
}

TEST_CASE("stores that know rows by their keys alone") {
  check_says(problems_with(R"("index": "global", "upstream": ["rows", "scattered"])"),
             "/services/store/upstream: scattered cannot query index entries by attribute");
  const std::string quorum = R"("model": "quorum")";
  check_says(problems_with(R"("upstream": "rows")", R"({"query": 1})", quorum),
             "/services/store/upstream: rows cannot query rows by attribute");
  CHECK(problems_with(global, R"({"query": 1})", quorum) == "fine");
  check_says(problems_with(global + R"(, "check_every": "1s")", R"({"query": 1})", quorum),
             "/services/store/check_every: rows cannot list its rows");
}

TEST_CASE("parameters that would mean nothing") {
  for (const char* more : {R"("updates": "synchronous")", R"("delay": "1s")",
                           R"("entry_size": "64B")", R"("check_every": "1s")"}) {
    check_says(problems_with(std::string(R"("upstream": "rows", )") + more),
               ": applies only to a global index");
  }
  check_says(problems_with(global + R"(, "delay": "1s")"),
             "/services/store/delay: a synchronous index has no delay");
}

TEST_CASE("workloads that ask for what is not there") {
  check_says(problems_with(global, R"({"get": 1}, "query": {"values": 5})"),
             "/workloads/users/query: the workload has no queries");
}

}  // namespace faultline::testing
