// Keys and choices that have a standard and an old name: in files, --set, presets, sweeps, messages
// and the schema.
#include "sim/scenario/json/spelling.hpp"

#include <string>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/experiment/sweep/frontier.hpp"
#include "sim/experiment/sweep/plan.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/schema/schema.hpp"

#include "tests/sim/scenario/reader/golden.hpp"

namespace faultline::testing::spelling {
namespace {

/// The members of each part of a scenario. The workload is on line 2 and the scaler on line 3.
struct Parts {
  std::string workload = {};
  std::string scaler = {};
  std::string app = {};
  std::string sweep = {};
};

Document document_of(const Parts& parts) {
  const auto more = [](const std::string& members) {
    return members.empty() ? "" : members + ", ";
  };
  return Document::parse(
      fmt::format(R"({{"topology": {{"regions": {{"here": 4}}}}, "workloads": {{"w": {{
{}"target": "app"}}}}, "services": {{"scaler": {{
{}"model": "autoscaler", "nodes": 1, "upstream": "web"}},
"app": {{{}"model": "microservice", "upstream": ["web", "other"]}},
"web": {{"model": "microservice"}}, "other": {{"model": "microservice"}}}}{}}})",
                  more(parts.workload), more(parts.scaler), more(parts.app),
                  parts.sweep.empty() ? "" : ", \"sweep\": " + parts.sweep),
      "x.json");
}

Scenario scenario_of(const Document& document) { return read_scenario(document, registry(), "."); }

std::string as_run_of(const Parts& parts) { return scenario_of(document_of(parts)).as_run.dump(); }

std::string errors_of(const Document& document) {
  try {
    scenario_of(document);
    return "";
  } catch (const BadInput& error) {
    return error.what();
  }
}

bool mentions(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

/// Calls `visit` with the name and schema of each property, and the object that lists it.
template <class Visit>
void each_property(const Json& schema, const Visit& visit) {
  if (!schema.is_structured()) return;
  if (schema.contains("properties")) {
    const Json& properties = schema["properties"];
    for (const auto& [name, property] : properties.items()) visit(name, property, properties);
  }
  for (const Json& part : schema) each_property(part, visit);
}

TEST_CASE("both spellings give the same scenario as run, which has the old one") {
  const std::string old = as_run_of({.workload = R"("most_operations": 7)",
                                     .scaler = R"("most": 3, "least": 2)",
                                     .app = R"("calls": "at_once")"});
  const Parts standard{.workload = R"("max_operations": 7)",
                       .scaler = R"("max_size": 3, "least": 2)",
                       .app = R"("calls": "parallel")"};
  CHECK(as_run_of(standard) == old);
  CHECK(mentions(old, R"("most_operations":7)"));
  CHECK(mentions(old, R"("calls":"at_once")"));
  CHECK(scenario_of(document_of(standard)).workloads[0].most_operations == 7);
}

TEST_CASE("--set replaces the other spelling") {
  const std::string expected = as_run_of({.workload = R"("most_operations": 9)"});
  for (const char* in_file : {"most_operations", "max_operations"}) {
    for (const char* first : {"most_operations", "max_operations"}) {
      for (const char* last : {"most_operations", "max_operations"}) {
        INFO(in_file, ", ", first, ", ", last);
        Document document = document_of({.workload = fmt::format(R"("{}": 7)", in_file)});
        document.set(pointer_to("/workloads/w", first), "8");
        document.set(pointer_to("/workloads/w", last), "9");
        CHECK(scenario_of(document).as_run.dump() == expected);
        document.set(pointer_to("/workloads/w", first), "soon");
        CHECK(errors_of(document).starts_with(fmt::format("--set /workloads/w/{}=soon", first)));
      }
    }
  }
}

TEST_CASE("both spellings in one object are one error") {
  CHECK(errors_of(document_of({.workload = R"("max_operations": 7, "most_operations": 7)"})) ==
        R"(x.json:2:22: /workloads/w/most_operations: "most_operations" is the old name of )"
        R"("max_operations", which is also set (remove one))");
}

TEST_CASE("a model's error points at the key as the file spells it") {
  CHECK(errors_of(document_of({.scaler = R"("max_size": 9)"}))
            .starts_with("x.json:3:13: /services/scaler/max_size: "));
  CHECK(errors_of(document_of({.scaler = R"("most": 9)"}))
            .starts_with("x.json:3:9: /services/scaler/most: "));
}

TEST_CASE("hints give only standard names") {
  CHECK(mentions(errors_of(document_of({.workload = R"("max_operation": 7)"})),
                 R"(did you mean "max_operations"?)"));
  const std::string keys = errors_of(document_of({.workload = R"("zzzzzz": 7)"}));
  CHECK(mentions(keys, "max_sessions"));
  CHECK_FALSE(mentions(keys, "most_"));
  CHECK(mentions(errors_of(document_of({.app = R"("calls": "zzzzzz")"})),
                 "is not one of sequential, parallel, look_aside"));
}

TEST_CASE("a standard name is unknown where the old one is") {
  CHECK(mentions(errors_of(document_of({.app = R"("max_size": 3)"})), R"(unknown key "max_size")"));
}

TEST_CASE("either spelling overrides a preset's default") {
  const auto ejected = [](const std::string& key) {
    Document document = document_of({});
    document.set("/services/app", R"({"preset": "nginx", "upstream": "web"})");
    if (!key.empty()) document.set("/services/app/" + key, "0.25");
    return scenario_of(document).as_run["services"]["app"]["most_ejected"].get<double>();
  };
  CHECK(ejected("") == 1);
  CHECK(ejected("most_ejected") == 0.25);
  CHECK(ejected("max_ejected") == 0.25);
}

TEST_CASE("a sweep varies a key in either spelling") {
  const SweepPlan plan(document_of({.workload = R"("most_operations": 7)",
                                    .sweep = R"({"plan": "one_at_a_time", "vary": {
                                        "/workloads/w/max_operations": [7, 8],
                                        "/services/app/calls": ["sequential", "parallel"]}})"}),
                       registry(), ".");
  REQUIRE(plan.points() == 3);  // the base is among the values of both
  CHECK(plan.words(1) == "max_operations=7, calls=sequential");
  CHECK(plan.scenario(2).workloads[0].most_operations == 8);
  CHECK(plan.scenario(3).as_run["services"]["app"]["calls"] == "at_once");
  CHECK(cost_of_point(read_frontier_cost("/workloads/w/most_operations", plan), plan, 2) == 8);

  CHECK(mentions(errors_of(document_of({.sweep = R"({"vary": {"/workloads/w/max_operations": [1],
                                                  "/workloads/w/most_operations": [2]}})"})),
                 "is the same key as /workloads/w/max_operations"));
}

TEST_CASE("a plug-in's table is found by its declared names, standard or not") {
  struct Settings {
    int hints = 1;
    int widgets = 2;
    int size = 3;
  };
  const ParameterTable<Settings> table{integer("most_hints", &Settings::hints, "has both names"),
                                       integer("most_widgets", &Settings::widgets, "has one"),
                                       integer("max_size", &Settings::size, "has one")};
  Settings settings;
  table.assign(&settings, "max_hints", std::int64_t{5});
  CHECK(table.read(&settings, "most_hints") == ParameterValue{std::int64_t{5}});
  CHECK(with_standard_names(*table.find("most_hints")).name == "max_hints");
  CHECK(with_standard_names(*table.find("most_widgets")).name == "most_widgets");
  CHECK(table.find("max_size") != nullptr);
  CHECK(table.find("most") == nullptr);
}

TEST_CASE("the schema deprecates each old name, and the manual lists it") {
  const std::string manual =
      file_text(std::filesystem::path(FAULTLINE_SOURCE_DIR "/docs/reference/input/scenarios.md"));
  const Json schema = schema_of(registry());
  std::size_t deprecated = 0;
  each_property(schema, [&](const std::string& name, const Json& property, const Json& siblings) {
    INFO(name);
    const std::string standard(standard_key(name));
    CHECK_FALSE(mentions(standard, "most_"));
    CHECK_FALSE(mentions(standard, "least_"));
    CHECK(property.contains("deprecated") == (standard != name));
    if (standard == name) return;
    ++deprecated;
    CHECK(siblings.contains(standard));
    CHECK(mentions(manual, fmt::format("| `{}` | `{}` |", standard, name)));
  });
  CHECK(deprecated > 0);
  CHECK(mentions(schema.dump(), R"({"enum":["in_turn","at_once"],"deprecated":true})"));
}

}  // namespace
}  // namespace faultline::testing::spelling
