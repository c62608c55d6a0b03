// One small history for each anomaly of a log, and for each rule that excuses one.
#include "models/messaging/histories/kafka.hpp"

#include <doctest/doctest.h>

#include "sim/check/history/jsonl.hpp"

#include "tests/models/messaging/histories/anomalies.hpp"

namespace faultline::histories {
namespace {

std::string sends(int process, int value, int offset, std::string_view type = "ok") {
  return call_lines(process, "send", fmt::format("[[:send :k {}]]", value), type,
                    fmt::format("[[:send :k [{} {}]]]", offset, value));
}

std::string polls(int process, std::string_view records, std::string_view type = "ok") {
  return call_lines(process, "poll", "[[:poll]]", type,
                    fmt::format("[[:poll {{:k [{}]}}]]", records));
}

std::string assigns(int process, std::string_view keys, std::string_view function = "assign") {
  return call_lines(process, function, keys, "ok", keys);
}

/// Lines 1 to 8: 10, 11 and 12 at the offsets 0, 2 and 5, all delivered.
std::string three_delivered() {
  return sends(0, 10, 0) + sends(0, 11, 2) + sends(0, 12, 5) + polls(9, "[0 10] [2 11] [5 12]");
}

void expect_invalid(const std::string& history, const std::string& anomalies,
                    const std::string& lines) {
  CAPTURE(history);
  const Judgement judgement = check_kafka(history);
  CHECK(judgement.verdict == Verdict::invalid);
  REQUIRE(found_in(judgement) == anomalies);
  CHECK(witness_lines(judgement) == lines);
}

void expect_valid(const std::string& history, const std::string& tolerated = "") {
  CAPTURE(history);
  const Judgement judgement = check_kafka(history);
  CHECK(judgement.verdict == Verdict::valid);
  CHECK(found_in(judgement) == tolerated);
}

TEST_CASE("kafka: gaps in offsets are valid, and messages are counted") {
  const std::string history = three_delivered() + sends(1, 13, 6, "fail") +
                              sends(2, 14, 7, "info") + "3 :invoke :send [[:send :k 15]]\n" +
                              polls(9, "[8 15]") + call_lines(4, "crash", "nil", "info", "nil") +
                              ":nemesis :info :kill nil\n" +
                              call_lines(5, "stats", "nil", "ok", "1");
  expect_valid(history);
  const Judgement judgement = check_kafka(history);
  CHECK(judgement.operations == 8);
  CHECK(judgement.attempted == 6);
  CHECK(judgement.acknowledged == 3);
  CHECK(judgement.delivered == 4);
  CHECK(judgement.notes.other_processes.at(":nemesis") == 1);
  CHECK(judgement.notes.unknown_functions.size() == 1);
  CHECK_FALSE(judgement.vacuous());
  CHECK(check_kafka(sends(0, 1, 0, "fail") + polls(1, "")).vacuous());
}

TEST_CASE("kafka: lost-write and unseen") {
  const std::string sent = sends(0, 10, 0) + sends(0, 11, 1);
  expect_invalid(sent + polls(1, "[1 11]"), "lost-write 1, unseen 1", "2 6");
  expect_invalid(sent + polls(1, "[0 10]"), "unseen 1", "4");
  expect_invalid(sent + polls(1, "[0 10] [1 11]", "fail"), "unseen 2", "2");
  // A transaction that timed out has committed only if one of its messages is delivered.
  const std::string in_doubt = call_lines(0, "txn", "[[:send :k 10] [:send :j 20]]", "info",
                                          "[[:send :k [0 10]] [:send :j 20]]") +
                               sends(1, 11, 1) + polls(2, "[1 11]");
  expect_valid(in_doubt);
  expect_invalid(in_doubt + call_lines(3, "poll", "[[:poll]]", "ok", "[[:poll {:j [[0 20]]}]]"),
                 "lost-write 1", "2 6");
}

TEST_CASE("kafka: inconsistent-offsets and duplicate") {
  expect_invalid(three_delivered() + sends(1, 13, 2) + polls(2, "[2 13]"), "inconsistent-offsets 1",
                 "4 10");
  expect_valid(three_delivered() + sends(1, 13, 2, "info"));
  expect_invalid(three_delivered() + polls(9, "[6 11]"), "duplicate 1", "4 10");
  expect_invalid(three_delivered() + polls(1, "[6 11]", "fail"), "duplicate 1", "4 10");
}

TEST_CASE("kafka: G1a, precommitted-read and unexpected") {
  expect_invalid(sends(0, 10, 0, "fail") + polls(1, "[0 10]"), "G1a 1", "2 4");
  expect_invalid(call_lines(0, "txn", "[[:send :k 10] [:poll]]", "ok",
                            "[[:send :k [0 10]] [:poll {:k [[0 10]]}]]"),
                 "precommitted-read 1", "2 2");
  expect_invalid(polls(0, "[0 10]") + polls(1, "[0 10]"), "unexpected 1", "2");
}

TEST_CASE("kafka: G1c and G1c-realtime") {
  expect_invalid(
      "0 :invoke :txn [[:send :k 10] [:poll]]\n"
      "1 :invoke :txn [[:send :j 20] [:poll]]\n"
      "0 :ok :txn [[:send :k [0 10]] [:poll {:j [[0 20]]}]]\n"
      "1 :ok :txn [[:send :j [0 20]] [:poll {:k [[0 10]]}]]\n",
      "G1c 1", "3 4 4 3");
  expect_invalid(polls(1, "[0 10]") + polls(2, "") + sends(0, 10, 0), "G1c-realtime 1", "6 2");
  expect_valid(
      "1 :invoke :poll [[:poll]]\n"
      "0 :invoke :send [[:send :k 10]]\n"
      "1 :ok :poll [[:poll {:k [[0 10]]}]]\n"
      "0 :ok :send [[:send :k [0 10]]]\n");
}

TEST_CASE("kafka: poll-skip and nonmonotonic-poll") {
  const std::string first = three_delivered() + polls(1, "[0 10]");
  expect_invalid(first + polls(1, "[5 12]"), "poll-skip 1", "4 10 12");
  expect_invalid(first + polls(1, "") + polls(1, "[5 12]"), "poll-skip 1", "4 10 14");
  expect_invalid(first + polls(1, "[0 10]"), "nonmonotonic-poll 1", "10 12");
  // An aborted poll must be repeated.
  expect_valid(first + polls(1, "[2 11]", "fail") + polls(1, "[2 11]"));
  expect_invalid(first + polls(1, "[2 11]", "fail") + polls(1, "[5 12]"), "poll-skip 1", "4 10 14");
  expect_valid(first + assigns(1, "[:j]") + assigns(1, "[:k]") + polls(1, "[5 12]"));
  expect_invalid(first + assigns(1, "[:j :k]") + polls(1, "[5 12]"), "poll-skip 1", "4 10 14");
  expect_valid(first + assigns(1, "[:k]", "subscribe") + polls(1, "[5 12]") + polls(1, "[2 11]"),
               "(poll-skip 1), (nonmonotonic-poll 1)");
}

TEST_CASE("kafka: the order of the polls of one operation") {
  expect_invalid(three_delivered() + polls(1, "[0 10] [5 12]"), "int-poll-skip 1", "4 10 10");
  expect_invalid(three_delivered() + polls(1, "[2 11] [0 10]"), "int-nonmonotonic-poll 1", "10 10");
  const auto rebalanced = [](std::string_view key) {
    return fmt::format(R"({{:process 0, :type :invoke, :f :send, :value [[:send :k 10]]}}
      {{:process :nemesis, :type :info, :f :kill}}
      {{:process 0, :type :ok, :f :send, :value [[:send :k [0 10]]]}}
      {{:process 1, :type :invoke, :f :poll, :value [[:poll] [:poll]]}}
      {{:process 1, :type :ok, :f :poll, :value [[:poll {{:k [[0 10]]}}] [:poll {{:k [[0 10]]}}]],
        :rebalance-log [{{:type :revoked, :keys [{}]}}]}})",
                       key);
  };
  expect_valid(rebalanced(":k"));
  expect_invalid(rebalanced(":j"), "int-nonmonotonic-poll 1", "5 5");
}

TEST_CASE("kafka: the order of sends") {
  const std::string polled = polls(9, "[0 10] [1 11] [2 12]");
  const auto both = [](std::string_view result) {
    return call_lines(0, "send", "[[:send :k 12] [:send :k 10]]", "ok", result);
  };
  expect_invalid(sends(0, 11, 1) + sends(0, 10, 0) + sends(0, 12, 2) + polled,
                 "nonmonotonic-send 1", "2 4");
  expect_valid(sends(0, 11, 1) + sends(1, 10, 0) + sends(1, 12, 2) + polled);
  expect_invalid(both("[[:send :k [2 12]] [:send :k [nil 10]]]") + sends(1, 11, 1) + polled,
                 "int-nonmonotonic-send 1", "2 2");
  expect_valid(both("[[:send :k [0 12]] [:send :k [2 10]]]") + sends(1, 11, 1) +
                   polls(9, "[0 12] [1 11] [2 10]"),
               "(int-send-skip 1)");
}

TEST_CASE("kafka: in JSON, the key of a poll is a string") {
  expect_valid(R"({"process": 0, "type": "invoke", "f": "send", "value": [["send", 3, 10]]}
    {"process": 0, "type": "ok", "f": "send", "value": [["send", 3, [0, 10]]]}
    {"process": 0, "type": "invoke", "f": "poll", "value": [["poll"]]}
    {"process": 0, "type": "ok", "f": "poll", "value": [["poll", {"3": [[0, 10]]}]]})");
}

TEST_CASE("kafka: a malformed history is refused with its line") {
  const std::pair<std::string, std::string> cases[] = {
      {sends(0, 10, 0) + sends(1, 10, 1), "line 3: sends 10 to key :k again, after line 1"},
      {sends(0, 10, -1), "line 2: the offset is -1"},
      {polls(0, "[1.5 10]"), "line 2: the offset is 1.5"},
      {polls(0, "10"), "line 2: 10 is not a record"},
      {call_lines(0, "poll", "[[:poll]]", "ok", "[[:poll [0 10]]]"),
       "line 2: a poll returns [0 10]"},
      {call_lines(0, "send", "[[:send :k 1]]", "ok", "[[:send :k [0 2]]]"),
       "line 2: completes different sends than line 1"},
      {"0 :invoke :txn [[:append :k 1]]", "line 1: [:append :k 1] is not a step"},
      {"0 :invoke :poll nil", "line 1: the value is nil"},
      {"0 :invoke :assign :k", "line 1: :assign takes a vector"},
      {"0 :ok :poll [[:poll]]", "line 1: process 0 completes an operation"}};
  for (const auto& each : cases) {
    std::string message;
    try {
      check_kafka(each.first);
    } catch (const HistoryFormatError& error) {
      message = error.what();
    }
    CHECK(message.substr(0, each.second.size()) == each.second);
  }
}

}  // namespace
}  // namespace faultline::histories
