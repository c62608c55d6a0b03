// The multisets of a queue: small histories, and random ones with one anomaly put in.
#include "models/messaging/histories/total_queue.hpp"

#include <vector>

#include <doctest/doctest.h>
#include <fmt/ranges.h>

#include "sim/check/history/jsonl.hpp"
#include "sim/core/random.hpp"

#include "tests/models/messaging/histories/anomalies.hpp"

namespace faultline::histories {
namespace {

std::string enqueues(int value, std::string_view type = "ok") {
  return call_lines(0, "enqueue", std::to_string(value), type, std::to_string(value));
}
std::string dequeues(int value) {
  return call_lines(1, "dequeue", "nil", "ok", std::to_string(value));
}
std::string drains(std::string_view values, std::string_view type = "ok") {
  return call_lines(2, "drain", "nil", type, values);
}

void expect_queue(const std::string& history, Verdict verdict, const std::string& anomalies,
                  const std::string& lines = "") {
  CAPTURE(history);
  const Judgement judgement = check_total_queue(history);
  CHECK(judgement.verdict == verdict);
  REQUIRE(found_in(judgement) == anomalies);
  if (!anomalies.empty()) CHECK(witness_lines(judgement) == lines);
}

TEST_CASE("total-queue: each anomaly") {
  const std::string two = enqueues(7) + enqueues(8);
  expect_queue(two + dequeues(8) + drains("[7]"), Verdict::valid, "");
  expect_queue(two + drains("#{7}"), Verdict::invalid, "lost 1", "4");
  expect_queue(two + drains("[7 8 9 9]"), Verdict::invalid, "unexpected 2", "6 6");
  expect_queue(two + dequeues(8) + drains("[7 8]"), Verdict::valid, "(duplicated 1)", "4 6 8");
  expect_queue(enqueues(7, "info") + enqueues(8, "info") + dequeues(8), Verdict::valid,
               "(recovered 1)", "4 6");
}

TEST_CASE("total-queue: a value may be enqueued more than once") {
  const std::string history = enqueues(7) + enqueues(7) + enqueues(7) + enqueues(7, "fail");
  expect_queue(history + dequeues(7), Verdict::invalid, "lost 2", "2 4 6 8 10");
  const Judgement judgement = check_total_queue(history + drains("[7 7 7 7 7 7]"));
  CHECK(found_in(judgement) == "(duplicated 2), (recovered 1)");
  CHECK(judgement.operations == 5);
  CHECK(judgement.attempted == 4);
  CHECK(judgement.acknowledged == 3);
  CHECK(judgement.delivered == 4);
}

TEST_CASE("total-queue: a drain that timed out may have taken what is missing") {
  expect_queue(enqueues(7) + drains("nil", "info"), Verdict::unknown, "");
  expect_queue(enqueues(7) + "2 :invoke :drain nil", Verdict::unknown, "");
  expect_queue(enqueues(7) + drains("nil", "fail"), Verdict::invalid, "lost 1", "2");
  expect_queue(enqueues(7) + drains("nil", "info") + dequeues(7), Verdict::valid, "");
  expect_queue(enqueues(7) + drains("nil", "info") + dequeues(8), Verdict::invalid, "unexpected 1",
               "6");
}

TEST_CASE("total-queue: independent keys are separate queues") {
  const std::string sent = call_lines(0, "enqueue", "[:a 7]", "ok", "[:a 7]");
  expect_queue(sent + call_lines(1, "drain", "[:a nil]", "ok", "[:a [7]]"), Verdict::valid, "");
  expect_queue(sent + call_lines(1, "drain", "[:b nil]", "ok", "[:b [7]]"), Verdict::invalid,
               "lost 1, unexpected 1", "2");
}

TEST_CASE("total-queue: malformed and empty histories") {
  CHECK_THROWS_WITH_AS(check_total_queue(drains("7")),
                       "line 2: a drain returns 7 (expected a vector of values)",
                       HistoryFormatError);
  CHECK_THROWS_WITH_AS(check_total_queue(call_lines(0, "enqueue", "7", "ok", "8")),
                       "line 2: completes an enqueue of 8, but line 1 invoked one of 7",
                       HistoryFormatError);
  CHECK(check_total_queue(enqueues(7, "info") + drains("[]")).vacuous());
}

TEST_CASE("total-queue: random histories") {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    CAPTURE(seed);
    RandomStream random(seed, "queue");
    std::string history;
    std::vector<int> queued;
    int recovered = 0;
    for (int value = 0; value < 100; ++value) {
      const bool acknowledged = random.chance(0.8);
      const bool stored = acknowledged || random.chance(0.5);
      history += enqueues(value, acknowledged ? "ok" : stored ? "info" : "fail");
      if (stored) queued.push_back(value);
      if (stored && !acknowledged) ++recovered;
      if (queued.empty() || random.chance(0.5)) continue;
      std::swap(queued[random.below(queued.size())], queued.back());
      history += dequeues(queued.back());
      queued.pop_back();
    }
    history += enqueues(100);
    const auto found_with = [&](std::string_view last) {
      return found_in(check_total_queue(
          history + drains(fmt::format("[{} {}]", fmt::join(queued, " "), last))));
    };
    const std::string tolerated = fmt::format("(recovered {})", recovered);
    CHECK(found_with("100") == tolerated);
    CHECK(found_with("") == "lost 1, " + tolerated);
    CHECK(found_with("100 101") == "unexpected 1, " + tolerated);
    CHECK(found_with("100 100") == "(duplicated 1), " + tolerated);
  }
}

}  // namespace
}  // namespace faultline::histories
