// What the events of Jepsen, Knossos and Elle mean to each model.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "sim/check/consistency/linearizable.hpp"
#include "sim/check/history/event_source.hpp"
#include "sim/check/history/events.hpp"
#include "sim/check/history/jsonl.hpp"
#include "sim/check/isolation/isolation.hpp"

namespace faultline {
namespace {

struct SerialCall {
  std::string function;
  std::string argument;
  std::string result{};  ///< empty: the argument
};

/// As history.txt.
std::string one_after_another(const std::vector<SerialCall>& calls) {
  std::string text;
  for (const SerialCall& call : calls) {
    text += fmt::format("0\t:invoke\t:{0}\t{1}\n0\t:ok\t:{0}\t{2}\n", call.function, call.argument,
                        call.result.empty() ? call.argument : call.result);
  }
  return text;
}

bool is_linearizable(const char* model, const std::vector<SerialCall>& calls,
                     const std::string& initial = "nil") {
  const ObjectKind& kind = *find_object_kind(model);
  const History history = read_events(one_after_another(calls), {initial, contents_of(kind)});
  const CheckResult result = check_object(history, kind);
  CHECK(result.checked == calls.size());
  return result.verdict == Verdict::valid;
}

std::string canonical_text(const std::string& text, edn::Syntax syntax = edn::Syntax::edn) {
  return edn::to_text(edn::Reader(text, 1, syntax).next().value());
}

TEST_CASE("every literal that Clojure prints is read") {
  CHECK(canonical_text("[0x1F -0x10 2r101 1/3 -1/3 1.5e3 7M ##NaN ##-Inf]") ==
        "[31 -16 5 1/3 -1/3 1.5e3 7 ##NaN ##-Inf]");
  CHECK(canonical_text(R"([\a \] \" \; \newline \\ \,])") == R"([\a \] \" \; \newline \\ \,])");
  CHECK(canonical_text(R"([#"a\"]" #'a/b 'c @d ^{:e 1} f #_ [g] #_ #_ h i])") ==
        R"([#"a\"]" #'a/b c d f])");
  CHECK(canonical_text(R"(#object[a.B 0x1f "b"])") == R"([a.B 31 "b"])");
  CHECK(canonical_text("[#<Atom@1: #<B ]>> 1]") == R"(["#<Atom@1: #<B ]>>" 1])");
  CHECK(canonical_text("#:a{:c 1, :b/b 2}") == "{:a/c 1 :b/b 2}");
  CHECK(canonical_text(R"("\u00e9\ud83d\ude00\u001b")") == "\"\u00e9\U0001F600\\u001b\"");
  CHECK(canonical_text(R"({"b": [null, true], "a": -1})", edn::Syntax::json) ==
        R"({"a" -1 "b" [nil true]})");
  CHECK_THROWS_AS(canonical_text("[a\x1b]"), HistoryFormatError);
  std::string discards;
  for (int count = 0; count < 100'000; ++count) discards += "#_";
  CHECK_THROWS_AS(canonical_text(discards), HistoryFormatError);
}

TEST_CASE("events of any function can be read without a model") {
  const std::string text = "\n{:process 3 :type :ok :f :drain :value [1 {:a 2}] :time 17}";
  Event event;
  REQUIRE(make_event_source(text)->next(event));
  CHECK(event.process == "3");
  CHECK(event.type == EventType::ok);
  CHECK(event.function == "drain");
  CHECK(event.value.children.at(1).get("a")->text == "2");
  CHECK(event.time == 17);
  CHECK(event.line == 2);
}

TEST_CASE("a register may hold a collection or a map") {
  for (const char* value : {"[42]", "[]", "[1 2]", "#{1 2}", "{:a 1}", "[[1] nil]"}) {
    CAPTURE(value);
    CHECK(is_linearizable("register", {{"write", value}, {"read", "nil", value}}));
    CHECK_FALSE(is_linearizable("register", {{"write", value}, {"read", "nil", "42"}}));
    CHECK_FALSE(is_linearizable("register", {{"write", value}, {"read", "nil"}}));
  }
  CHECK(is_linearizable("register", {{"write", "{:a 1 :b 2}"}, {"read", "nil", "{:b 2 :a 1}"}}));
  CHECK(is_linearizable("cas-register",
                        {{"write", "[1 2]"}, {"cas", "[[1 2] [3 4]]"}, {"read", "nil", "[3 4]"}}));
  CHECK(is_linearizable("queue", {{"enqueue", "[1 2]"}, {"dequeue", "nil", "[1 2]"}}));
  CHECK(is_linearizable("set", {{"add", "[1 2]"}, {"read", "nil", "#{[1 2]}"}}));
}

TEST_CASE("every model takes tuples of independent keys") {
  struct Example {
    const char* model;
    const char* update;
    const char* read;
    const char* of_first;  ///< what the first key returns
    const char* of_second;
  };
  for (const Example& each :
       {Example{"register", "write", "read", "5", "6"},
        Example{"kv", "append", "get", "\"5\"", "\"6\""},
        Example{"append", "append", "read", "[5]", "[6]"},
        Example{"set", "add", "read", "#{5}", "#{6}"}, Example{"counter", "add", "read", "5", "6"},
        Example{"queue", "enqueue", "dequeue", "5", "6"}}) {
    CAPTURE(std::string(each.model));
    const auto first_returns = [&](const char* result) {
      return is_linearizable(each.model, {{each.update, "[:a 5]"},
                                          {each.update, "[:b 6]"},
                                          {each.read, "[:a nil]", fmt::format("[:a {}]", result)}});
    };
    CHECK(first_returns(each.of_first));
    CHECK_FALSE(first_returns(each.of_second));
  }
  CHECK(is_linearizable("cas-register",
                        {{"write", "[1 5]"}, {"write", "[2 6]"}, {"cas", "[1 [5 7]]"}}));
  CHECK_FALSE(is_linearizable("cas-register", {{"write", "[1 5]"}, {"cas", "[2 [5 7]]"}}));
  CHECK(is_linearizable("mutex", {{"acquire", "[1 nil]"}, {"acquire", "[2 nil]"}}));
  CHECK_FALSE(is_linearizable("mutex", {{"acquire", "[1 nil]"}, {"acquire", "[1 nil]"}}));
  const TransactionHistory history = read_transactions(
      one_after_another({{"txn", "[1 [[:w :x 5]]]"}, {"txn", "[2 [[:w :x 5]]]"}}));
  CHECK(history.key_names == std::vector<std::string>{"[1 :x]", "[2 :x]"});
}

TEST_CASE("values that may or may not be tuples are refused") {
  CHECK_THROWS_WITH(read_events(one_after_another({{"write", "[1 5]"}, {"read", "[1 5]"}})),
                    doctest::Contains("line 3: the value may be a pair or a [key value] tuple"));
  CHECK_THROWS_WITH(read_events(one_after_another({{"read", "[1 nil]"}, {"write", "5"}})),
                    "line 3: 5 is not a [key value] tuple, but the value in line 1 is");
  CHECK_THROWS_WITH(read_events(one_after_another({{"write", "5"}, {"read", "[1 nil]"}})),
                    "line 3: [1 nil] is a [key value] tuple, but the value in line 1 is not");
}

TEST_CASE("a multi-register takes repeated values and initial ones") {
  const auto reads = [](const char* x, const char* y) {
    return is_linearizable(
        "multi-register",
        {{"txn", "[[:write :x 1]]"},
         {"txn", "[[:read :x nil] [:write :x 1]]", "[[:read :x 1] [:write :x 1]]"},
         {"txn", "[[:read :x nil] [:read :y nil]]",
          fmt::format("[[:read :x {}] [:read :y {}]]", x, y)}},
        "{:x 0, :y 2}");
  };
  CHECK(reads("1", "2"));
  CHECK(reads("nil", "2"));
  CHECK_FALSE(reads("0", "2"));
  CHECK_FALSE(reads("1", "0"));
}

TEST_CASE("a transaction may write a collection to a register") {
  const auto verdict = [](const std::string& result) {
    const std::string text = one_after_another({{"txn", "[[:write :x [1 2]] [:w :y {:a 1}]]"},
                                                {"txn", "[[:read :x nil] [:r :y nil]]", result}});
    return check_isolation(read_transactions(text))[IsolationLevel::strict_serializable].verdict;
  };
  CHECK(verdict("[[:read :x [1 2]] [:r :y {:a 1}]]") == Verdict::valid);
  CHECK(verdict("[[:read :x [1]] [:r :y {:a 1}]]") == Verdict::invalid);
}

TEST_CASE("without invocations, only the order of a process is known") {
  const auto verdict = [](const char* first, const char* second) {
    const std::string text =
        fmt::format("{{{} :type :ok :value [[:append :x 1]]}} {{{} :type :ok :value [[:r :x []]]}}",
                    first, second);
    return check_isolation(read_transactions(text))[IsolationLevel::strict_serializable].verdict;
  };
  CHECK(verdict(":process 0", ":process 0") == Verdict::invalid);
  CHECK(verdict(":process 0", ":process 1") == Verdict::valid);
  CHECK(verdict("", "") == Verdict::valid);
  CHECK_THROWS_WITH(read_transactions("0 :ok :txn []\n1 :invoke :txn []"),
                    "line 1: process 0 completes an operation that it has not invoked");
}

TEST_CASE("what is left out is counted") {
  ReadingNotes notes;
  const History history =
      read_events(one_after_another({{"write", "1"}, {"compact", "nil"}, {"read", "nil"}}) +
                      ":nemesis\t:info\t:kill\t{:n1 \"cut\n short\"}\n",
                  {"0"}, &notes);
  CHECK(history.operations.size() == 2);
  CHECK(notes.unknown_functions.at("compact") == 2);
  CHECK(notes.first_unknown_line == 3);
  CHECK(notes.other_processes.at(":nemesis") == 1);
  CHECK(notes.other_lines == 1);
  CHECK(notes.nil_reads == 1);
}

TEST_CASE("a damaged event in a log is refused, not skipped") {
  for (const char* line : {"0\t:o", "0.0\t:ok\t:read\t1", "0\t:ok\t:read", "0\t:ok\t:read\t[1",
                           "jepsen.util - 0\t:done\t:read\t1"}) {
    CAPTURE(line);
    CHECK_THROWS_WITH(read_events(std::string("0\t:invoke\t:read\tnil\n") + line),
                      doctest::Contains("line 2: "));
  }
}

}  // namespace
}  // namespace faultline
