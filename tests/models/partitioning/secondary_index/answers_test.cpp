// What queries miss and show by mistake: nothing if the index is told in time; else as much as
// follows from how far it is behind.
#include <cmath>
#include <string>

#include <doctest/doctest.h>

#include "tests/models/partitioning/secondary_index/shop.hpp"

namespace faultline::testing {
namespace {

/// Few rows that all the time change their colour, of which there are ten, over a network where one
/// message in ten is overtaken by many others.
Json run_busy(const std::string& index, secondary_index::Flaw flaw = secondary_index::Flaw::none) {
  const std::string text =
      shop(index, R"("users": {"target": "store",
          "arrivals": {"poisson": "900/s"}, "keys": {"count": 40},
          "mix": {"get": 1, "put": 1, "query": 1}, "query": {"values": 10}})",
           R"(, "duration": "4s", "settle": "1s")", "mixture(0.9: 0.2ms, 0.1: 10ms)");
  Scenario scenario = read_scenario(Document::parse(text, "scenario.json"), registry(), ".");
  static_cast<secondary_index::Parameters*>(scenario.services[0].parameters.get())->flaw = flaw;
  Run run(scenario);
  run.simulate();
  return analyse(run).result;
}

void check_sound(const Json& result) {
  CHECK(queries_of(result, "users")["ok"] > 1000);
  CHECK(queries_of(result, "users")["missed_rows"] == 0);
  CHECK(queries_of(result, "users")["outdated_rows"] == 0);
  CHECK(result["checks"]["linearizable"]["verdict"] == "valid");
}

/// A node that is 200 ms behind with so many writes a second dies; seconds later, when nobody
/// writes any more, searchers look for everything.
std::string dying_node(int writes, const std::string& more) {
  return shop(global_index + R"(, "updates": "asynchronous", "delay": "200ms")" + more,
              R"("writers": {"target": "store", "arrivals": {"constant": ")" +
                  std::to_string(writes) + R"(/s"},
                             "mix": {"put": 1}, "keys": {"count": 100000000}, "stop": "4s"},
                 "searchers": {"target": "store", "arrivals": {"constant": "500/s"},
                               "mix": {"query": 1}, "query": {"values": 50}, "start": "6s"})",
              R"(, "duration": "8s", "settle": "1s",
                   "faults": [{"at": "3s", "for": "300ms", "crash": "store/0"}])");
}

/// For a second nobody tells a shard of the index anything.
const std::string index_cut_off = R"(, "settle": "1s", "faults": [{"at": "1s", "for": "1s",
    "partition": [["store/0"], ["entries.0/0"]]}])";

}  // namespace

TEST_CASE("a local index is always right") { check_sound(run_busy(local_index)); }
TEST_CASE("so is a synchronous global one") { check_sound(run_busy(global_index)); }

TEST_CASE("an index that forgets old entries shows rows that have changed") {
  const Json result = run_busy(global_index, secondary_index::Flaw::leaves_old_entries);
  CHECK(queries_of(result, "users")["outdated_rows"] > 100);
}

TEST_CASE("one that answers before it is told misses rows") {
  const Json result = run_busy(global_index, secondary_index::Flaw::answers_too_soon);
  CHECK(queries_of(result, "users")["missed_rows"] > 10);
}

// W writes a second, V colours and an index that is T behind: an answer misses W T / V rows on
// average, and some with 1 - exp(-W T / V), since writes come as a Poisson process. T is the delay,
// less the two hops that the answer to the writer, and the question of whoever asks right then,
// take longer than the way to the entries.
TEST_CASE("an asynchronous index misses what it has not heard of") {
  const WholeRun world(shop(global_index + R"(, "updates": "asynchronous", "delay": "200ms")",
                            R"("users": {"target": "store", "arrivals": {"poisson": "1200/s"},
                                         "mix": {"put": 5, "query": 1}, "query": {"values": 400},
                                         "keys": {"count": 1000000}})",
                            R"(, "duration": "21s", "warmup": "1s", "settle": "1s")"));
  const Json result = world.result();
  const Json& answers = queries_of(result, "users");
  const double queries = answers["ok"];
  const double missing = 1000 * (0.200 - 2 * 0.001) / 400;
  const double share = 1 - std::exp(-missing);
  // 200 queries a second: one in ten comes while another for the same colour misses the same rows.
  const double independent = queries / 1.1;
  CHECK(std::abs(answers["incomplete_fraction"].get<double>() - share) <
        2.58 * std::sqrt(share * (1 - share) / independent));
  CHECK(std::abs(answers["missed_rows"].get<double>() / queries - missing) <
        2.58 * std::sqrt(missing / independent));
  CHECK(answers["missed_time"] < 0.198);
  CHECK(answers["missed_time"] > 0.190);
}

// By Little's law (1961) a node that is T behind with W writes a second has W T of them in memory.
TEST_CASE("what a node has not told the index, dies with it") {
  const WholeRun world(dying_node(400, ""));
  const Json result = world.result();
  const Json& answers = queries_of(result, "searchers");
  const double lost = answers["missed_rows"].get<double>() / answers["ok"].get<double>() * 50;
  // Writers come at fixed intervals; which of 50 colours 1,000 searchers ask for is chance.
  CHECK(std::abs(lost - 400 * 0.200) < 2.58 * 50 * std::sqrt(80.0 / 50 / 1000) + 1);
}

// Besides, rows are mended whose writers had not heard that they are there: those of a round trip.
// There are so many rows that they have to be compared in smaller parts than at first.
TEST_CASE("unless rows and entries are compared") {
  const WholeRun world(dying_node(4500, R"(, "check_every": "500ms")"));
  const Json result = world.result();
  CHECK(queries_of(result, "searchers")["missed_rows"] == 0);
  CHECK(queries_of(result, "searchers")["outdated_rows"] == 0);
  const double mended = result["services"]["store"]["phases"]["all"]["mended"];
  CHECK(std::abs(mended - 4500 * 0.202) <= 2);
}

// What a shard has been told while it stood still, it hears when it goes on; by then many a row is
// something else.
TEST_CASE("a shard of the index that stands still for a while is right in the end") {
  const WholeRun world(shop(global_index + R"(, "updates": "asynchronous")",
                            R"("writers": {"target": "store", "arrivals": {"constant": "300/s"},
                                           "mix": {"put": 1}, "keys": {"count": 300}, "stop": "5s"},
                               "searchers": {"target": "store", "arrivals": {"constant": "300/s"},
                                             "mix": {"query": 1}, "query": {"values": 20},
                                             "start": "7s"})",
                            R"(, "duration": "8s", "settle": "1s",
                                 "faults": [{"at": "2s", "for": "2s", "pause": "entries.0/0"}])"));
  const Json result = world.result();
  CHECK(queries_of(result, "searchers")["ok"] == 300);
  CHECK(queries_of(result, "searchers")["missed_rows"] == 0);
  CHECK(queries_of(result, "searchers")["outdated_rows"] == 0);
}

// The row has what was written, and the writer has given up. Whoever reads it then waits for the
// entry, or is refused: if he saw it, all who look for it had to find it.
TEST_CASE("nobody reads what a synchronous index has not heard of") {
  const WholeRun world(shop(global_index,
                            R"("users": {"target": "store", "arrivals": {"poisson": "600/s"},
                                         "mix": {"get": 1, "put": 1, "query": 1},
                                         "keys": {"count": 50}, "query": {"values": 10}})",
                            R"(, "duration": "5s")" + index_cut_off));
  const Json result = world.result();
  CHECK(result["workloads"]["users"]["phases"]["all"]["kinds"]["put"]["unknown"] > 50);
  CHECK(queries_of(result, "users")["missed_rows"] == 0);
  CHECK(queries_of(result, "users")["outdated_rows"] == 0);
}

// Others have written the row since the first attempt, and the second one changes nothing.
TEST_CASE("a write that is tried again does not bring back its entry") {
  const WholeRun world(shop(global_index,
                            R"("writers": {"target": "store", "arrivals": {"poisson": "300/s"},
                                           "mix": {"put": 1}, "keys": {"count": 50},
                                           "retry": {"attempts": 6}, "stop": "3s"},
                               "searchers": {"target": "store", "arrivals": {"constant": "300/s"},
                                             "mix": {"query": 1}, "query": {"values": 10},
                                             "start": "6s"})",
                            R"(, "duration": "7s")" + index_cut_off));
  const Json result = world.result();
  CHECK(result["workloads"]["writers"]["phases"]["all"]["availability"] == 1.0);
  CHECK(queries_of(result, "searchers")["ok"] == 300);
  CHECK(queries_of(result, "searchers")["missed_rows"] == 0);
  CHECK(queries_of(result, "searchers")["outdated_rows"] == 0);
}

TEST_CASE("what one shard has left out is missing in the whole answer") {
  const WholeRun world(R"json({"duration": "2s", "settle": "1s",
      "topology": {"regions": {"here": 4}},
      "services": {
        "store": {"model": "secondary_index", "upstream": "rows", "on": "here/0"},
        "rows": {"model": "microservice", "copies": 2, "upstream": ["text", "pictures"],
                 "degrades": true, "timeout": "50ms", "on": ["here/1", "here/2"]},
        "text": {"model": "microservice", "on": "here/3"},
        "pictures": {"model": "microservice", "on": "here/3"}},
      "workloads": {"users": {"target": "store", "mix": {"query": 1},
                              "arrivals": {"constant": "100/s"}}},
      "faults": [{"at": "1s", "crash": "pictures/0"}]})json");
  const Json result = world.result();
  CHECK(result["workloads"]["users"]["phases"]["all"]["degraded"] == 100);
}

TEST_CASE("a store that is not divided finds its rows by itself, whoever leads it") {
  const WholeRun world(R"json({"duration": "6s", "settle": "1s",
      "topology": {"regions": {"here": 3}}, "services": {"store": {"model": "raft"}},
      "workloads": {"users": {"arrivals": {"poisson": "600/s"}, "keys": {"count": 100},
                              "mix": {"get": 1, "put": 1, "query": 1}, "query": {"values": 10}}},
      "faults": [{"at": "2s", "for": "1s", "crash": "store/0"}]})json");
  const Json result = world.result();
  CHECK(queries_of(result, "users")["ok"] > 500);
  CHECK(queries_of(result, "users")["missed_rows"] == 0);
  CHECK(queries_of(result, "users")["outdated_rows"] == 0);
  CHECK(result["services"]["store"]["phases"]["all"]["leader_changes"] == 2);
}

}  // namespace faultline::testing
