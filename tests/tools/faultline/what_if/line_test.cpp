#include "tools/faultline/what_if/line.hpp"

#include <doctest/doctest.h>

#include "sim/summary/look_up.hpp"

#include "tools/faultline/chains/wiring.hpp"
#include "tools/faultline/what_if/names.hpp"

namespace faultline::what_if {
namespace {

using Source = Line::Source;
using Words = std::vector<std::string>;

TEST_CASE("parse_line tells the source, and gives each setting to its part") {
  struct Row {
    std::string word;
    Words overrides;
    Source source;
    Words edits;
  };
  const std::vector<Row> rows{
      {"a/b.json", {"R=1"}, Source::file, {"R=1"}},
      {"quorum:ap,R=2,W=2", {}, Source::store, {"R=2", "W=2"}},
      {"postgres:default", {"load=2x", "writes=5%"}, Source::store, {"writes=5%", "load=2x"}},
      {"notifier:polling", {}, Source::example, {"transport=short_polling"}},
      {"object_store:erasure_code=6+3", {}, Source::example, {"erasure_code=6+3"}},
      {"lb:random+app:nodes=4", {}, Source::chain, {"lb.rule=random", "app.nodes=4"}},
      {"app+postgres:load=2x", {}, Source::chain, {"load=2x"}}};
  for (const Row& row : rows) {
    CAPTURE(row.word);
    const Line line = parse_line(row.word, row.overrides);
    Words edits;
    for (const Edit& each : line.edits) edits.push_back(each.name + "=" + each.value);
    CHECK(line.source == row.source);
    CHECK(edits == row.edits);
  }
  for (const char* word : {"postgres:crash=leader", "postgres+app", "lb++app"})
    CHECK_THROWS_AS(parse_line(word), BadInput);
}

TEST_CASE("open gives the services of a line, and a chain is known by its wiring") {
  struct Row {
    std::string word;
    Words services;
    bool is_chain;
  };
  const std::vector<Row> rows{{"postgres", {"db"}, false},
                              {"app", {"app"}, true},
                              {"lb+app+redis+mysql", {"lb", "app", "redis", "db"}, true},
                              {"app+app", {"app", "app2"}, true},
                              {"application", {"application", "db", "redis"}, false}};
  for (const Row& row : rows) {
    CAPTURE(row.word);
    const Json scenario = open(parse_line(row.word)).root();
    Words services;
    for (const auto& each : member_at(scenario, {"services"}).items())
      services.push_back(each.key());
    CHECK(services == row.services);
    CHECK(chain_in(scenario).empty() != row.is_chain);
  }
}

TEST_CASE("resolve gives the same pointer whatever a scenario is called") {
  struct Row {
    std::string word, name, pointer;
  };
  const std::vector<Row> rows{{"quorum", "R", "/services/db/read_quorum"},
                              {"quorum", "duration", "/duration"},
                              {"postgres", "retries", "/workloads/clients/retries"},
                              {"lb+app+postgres", "app.work", "/services/app/work"},
                              {"lb+app+postgres", "postgres.acks", "/services/db/acks"},
                              {"lb+app+postgres", "threads", "/services/app/threads"},
                              {"lb+app+postgres", "lb.algorithm", "/services/lb/rule"},
                              {"app+kafka+worker", "consumers", "/services/worker/nodes"}};
  for (const Row& row : rows) {
    CAPTURE(row.name);
    Json scenario = open(parse_line(row.word)).root();
    CHECK(resolve(scenario, row.name) == row.pointer);
    scenario["name"] = "renamed";
    CHECK(resolve(scenario, row.name) == row.pointer);
  }
  for (const char* name : {"timeout", "no_such_setting"})
    CHECK_THROWS_AS(resolve(open(parse_line("app+postgres")).root(), name), BadValue);
}

}  // namespace
}  // namespace faultline::what_if
