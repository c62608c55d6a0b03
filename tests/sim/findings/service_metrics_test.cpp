// What findings make of monitors' reports and headline metrics, on made-up results.

#include <string>

#include <doctest/doctest.h>

#include "sim/experiment/trials/merging.hpp"
#include "sim/findings/comparison/comparison.hpp"
#include "sim/findings/topics.hpp"
#include "sim/summary/read.hpp"

namespace faultline::testing {
namespace {

Json reported(const std::string& text, const std::string& tone) {
  return {{"text", text}, {"tone", tone}, {"metric", "lost"}};
}

Json monitored(double lost, double delay, const std::vector<Json>& findings = {}) {
  Json service = Json::parse(R"({"figures": ["lost", "delay", "rate", "volume"], "metrics": {
      "lost": {"type": "counter", "unit": "none", "headline": true, "better": "less"},
      "delay": {"type": "ratio", "unit": "duration", "headline": true, "better": "less"},
      "rate": {"type": "ratio", "unit": "rate", "headline": true, "better": "more"},
      "volume": {"type": "ratio", "unit": "bandwidth"}}, "guarantees": {}})");
  service["phases"]["all"] = {{"lost", lost}, {"delay", delay}, {"rate", 1000}, {"volume", 16384}};
  service["findings"] = findings;
  return service;
}

Json result_with(const Json& services, double latency = 0.001) {
  Json result = {{"services", services}};
  result["workloads"]["w"]["phases"]["all"] = {{"availability", 1},
                                               {"latency", {{"p50", latency}, {"p99", 0.1}}}};
  return result;
}

using summary::read_summary;

std::string texts_of(const findings::Findings& findings) {
  std::string text;
  for (const findings::Finding& finding : findings) text += finding.text() + "\n";
  return text;
}

TEST_CASE("monitors: placeholders get their units, and other braces stay") {
  const Json finding = reported("a{b} lost {lost} at {rate} and {volume} in {delay}.", "bad");
  const auto found = findings::findings_of_monitors(
      read_summary(result_with({{"s", monitored(12345, 42, {finding})}})));
  CHECK(texts_of(found) == "a{b} lost 12,345 at 1,000/s and 16.4 kB/s in 42.0 s.\n");
  CHECK(found.at(0).of == "s");
  CHECK(found.at(0).metric == "lost");
}

TEST_CASE(
    "monitors: what is bad leads, the first of each before the rest, and no check is listed") {
  Json result = result_with(
      {{"a", monitored(0, 1, {reported("a is fine.", "plain")})},
       {"b", monitored(1, 1, {reported("b lost.", "bad"), reported("b was slow.", "bad")})},
       {"c",
        monitored(1, 1,
                  {reported("c lost {lost}.", "bad"), reported("c cannot keep up.", "bad")})}});
  result["checks"]["none_lost of b"] = {{"verdict", "invalid"}, {"service", "b"}};
  CHECK(texts_of(findings::findings_of_run(read_summary(result))) ==
        "c lost 1.\nb lost.\nb was slow.\nc cannot keep up.\n"
        "Latency is 1.00 ms at the median and 100 ms at p99.\na is fine.\n");
}

TEST_CASE("monitors: only a finding of all trials has their means") {
  const auto trial = [](double lost, const std::vector<Json>& findings, const char* measured) {
    Json services = {{"s", monitored(lost, 1, findings)}};
    services["s"]["guarantees"]["delivery"] = {{"claimed", "x"}, {"measured", measured}};
    return services;
  };
  const Json always = reported("s takes {delay}.", "plain");
  const Json first = trial(0, {always}, "x");
  const Json second = trial(6, {reported("s lost {lost} in 1.5 s.", "bad"), always}, "y");
  const Json third = trial(9, {reported("s lost {lost} in 12 s.", "bad"), always}, "y");
  const Json all =
      monitors_of_trials({{1, &first, &first}, {20, &second, &second}, {30, &third, &third}});
  CHECK(all["s"]["guarantees"]["delivery"]["measured"] == "x in 1 of 3 trials and y in 2");
  const Json means = monitored(5, 2, all["s"]["findings"]);
  CHECK(texts_of(findings::findings_of_run(read_summary(result_with({{"s", means}}))))
            .starts_with("In 2 of 3 trials, here with seed 20: s lost 6 in 1.5 s.\n"
                         "s takes 2.00 s.\n"));
}

TEST_CASE("comparison: who lost how much, and what avoiding that costs") {
  const Json loser = monitored(70, 0.002, {reported("lost {lost}.", "bad")});
  const auto conclusion = [&](double delay, double latency) {
    const Json safe = monitored(0, delay);
    return findings::compare_runs({{"one", read_summary(result_with({{"a", loser}}))},
                                   {"all", read_summary(result_with({{"a", safe}}, latency))}})
        .findings;
  };
  const auto found = conclusion(0.004, 0.003);
  CHECK(found.at(0).fields["prices"] ==
        Json::parse(R"([{"metric": "lost of a", "from": 70, "to": 70}])"));
  CHECK(found.at(1).fields["prices"] == Json::parse(R"([
      {"metric": "p50 latency", "from": 0.003, "to": 0.003},
      {"metric": "delay of a", "from": 0.004, "to": 0.004}])"));
  CHECK_FALSE(conclusion(0.002, 0.001).at(1).fields.contains("prices"));
}

TEST_CASE("comparison: claims that differ without a difference in what was measured") {
  const auto claiming = [](const std::string& claim) {
    Json service = monitored(0, 1);
    service["guarantees"]["delivery"] = {{"claimed", claim}, {"measured", "perfect"}};
    return result_with({{"s", service}});
  };
  const auto answer = findings::compare_runs(
      {{"a", read_summary(claiming("little"))}, {"b", read_summary(claiming("much"))}});
  CHECK(answer.findings.at(0).id == "no_difference");
  CHECK(answer.table.back().cells.at(0).text == "little");
  CHECK(answer.table.back().cells.at(1).text == "much");
}

TEST_CASE("comparison: the higher rate is the better one") {
  Json fast = monitored(0, 1);
  fast["phases"]["all"]["rate"] = 2000;
  const auto answer =
      findings::compare_runs({{"slow", read_summary(result_with({{"s", monitored(0, 1)}}))},
                              {"fast", read_summary(result_with({{"s", fast}}))}});
  CHECK(answer.findings.at(0).fields.at("prices")[0]["to"] == 1000);
  CHECK(answer.findings.at(1).fields.at("gains")[0]["to"] == 2000);
}

}  // namespace
}  // namespace faultline::testing
