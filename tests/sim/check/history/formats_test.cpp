// Seeded round trips: a random history, written in each format, is read as the same history and
// gets the same verdict.
#include <algorithm>
#include <array>
#include <map>
#include <sstream>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "sim/check/consistency/linearizable.hpp"
#include "sim/check/history/events.hpp"
#include "sim/check/history/export.hpp"
#include "sim/check/history/jsonl.hpp"
#include "sim/check/isolation/isolation.hpp"

#include "tests/sim/check/consistency/history_builder.hpp"
#include "tests/sim/check/isolation/transaction_store.hpp"

namespace faultline::testing {
namespace {

struct WrittenEvent {
  std::string process;
  std::string type;
  std::string function;
  std::string value;  ///< in EDN, with spaces between elements and no strings
};
using WrittenEvents = std::vector<WrittenEvent>;

struct FileFormat {
  const char* start;
  const char* event;  ///< of process, type, function and value
  const char* separator;
  const char* end;
  bool json = false;
  std::size_t other_lines = 0;
};

constexpr const char* json_event = R"({{"process":{0},"type":"{1}","f":"{2}","value":{3}}})";
constexpr std::array file_formats = {
    FileFormat{"", "{{:process {0}, :type :{1}, :f :{2}, :value {3}}}", "\n", "\n"},
    FileFormat{"; a test\r\n[",
               "#jepsen.history.Op{{:value {3},\r\n :f :{2} :type :{1} :process {0}}}", "\r\n ",
               "]"},
    FileFormat{"[", json_event, ",\n", "]", true},
    FileFormat{"", json_event, "\n", "\n", true},
    FileFormat{"", "{0}\t:{1}\t:{2}\t{3}", "\n", ""},
    FileFormat{"", "INFO  jepsen.util - {0}\t:{1}\t:{2}\t{3}\tan \"error ]", "\r\n", "\r\n"},
    FileFormat{"[start] a test\n",
               "control | \x1b[32mINFO\x1b[0m [2025-01-02 03:04:05,678] jepsen worker 1 - "
               "jepsen.print {0}   :{1} :{2}   {3}\x1b[m",
               "\n", "\n{:valid? true,\n0\t:ok\t:read\t1\n", false, 3},
    FileFormat{
        "",
        "2025-01-02 03:04:05,678{{GMT}}\tINFO\t[jepsen worker 1] jepsen.util: {0}\t:{1}\t:{2}\t{3}",
        "\n", "\n\tat jepsen.util$fn__1.invoke(util.clj:1)\n", false, 1}};

std::string value_in_json(const std::string& edn) {
  std::string json;
  bool in_keyword = false;
  for (const char c : edn + " ") {
    if (in_keyword && (c == ' ' || c == ']')) json += '"';
    in_keyword = c == ':' || (in_keyword && c != ' ' && c != ']');
    json += c == ':' ? '"' : (c == ' ' ? ',' : c);
  }
  for (std::size_t at = json.find("nil"); at != json.npos; at = json.find("nil")) {
    json.replace(at, 3, "null");
  }
  return json.substr(0, json.size() - 1);
}

/// With one event of the nemesis among the others.
std::string file_of(WrittenEvents events, const FileFormat& format, Dice& dice) {
  events.insert(events.begin() + dice.between(0, static_cast<std::int64_t>(events.size())),
                {":nemesis", "info", "start", "[:isolated 2]"});
  std::string text = format.start;
  for (const WrittenEvent& each : events) {
    if (&each != &events.front()) text += format.separator;
    text += fmt::format(fmt::runtime(format.event),
                        format.json ? value_in_json(each.process) : each.process, each.type,
                        each.function, format.json ? value_in_json(each.value) : each.value);
  }
  return text + format.end;
}

/// Calls `check(text, notes)` for each format; it reads the text.
template <class Check>
void in_every_format(const WrittenEvents& events, Dice& dice, const Check& check) {
  for (const FileFormat& format : file_formats) {
    const std::string text = file_of(events, format, dice);
    CAPTURE(text);
    REQUIRE(is_event_text(text));
    ReadingNotes notes;
    check(text, notes);
    CHECK(notes.other_processes == std::map<std::string, std::size_t>{{":nemesis", 1}});
    CHECK(notes.other_lines == format.other_lines);
  }
}

std::string number_or_nil(Value value) { return value == nil ? "nil" : std::to_string(value); }

/// An operation or a transaction.
struct WrittenCall {
  Time invoked;
  Time completed;
  Outcome outcome;
  std::string function;
  std::string argument;
  std::string result;
};

/// Each call has a process of its own: its index. At one instant, completions come first.
WrittenEvents events_of_calls(const std::vector<WrittenCall>& calls) {
  std::multimap<std::pair<Time, bool>, WrittenEvent> by_time;
  for (std::size_t id = 0; id < calls.size(); ++id) {
    const WrittenCall& call = calls[id];
    const std::string process = std::to_string(id);
    by_time.insert({{call.invoked, true}, {process, "invoke", call.function, call.argument}});
    if (call.completed == never) continue;
    const bool ok = call.outcome == Outcome::ok;
    const char* type = ok ? "ok" : (call.outcome == Outcome::failed ? "fail" : "info");
    by_time.insert({{call.completed, false},
                    {process, type, call.function, ok ? call.result : call.argument}});
  }
  WrittenEvents events;
  for (const auto& each : by_time) events.push_back(each.second);
  return events;
}

enum class ValueStyle : std::uint8_t { numbers, pairs, tuples };

std::string styled_value(Value value, ValueStyle style) {
  return style == ValueStyle::pairs && value != nil ? fmt::format("[7 {}]", value)
                                                    : number_or_nil(value);
}

WrittenEvents register_events(const History& history, ValueStyle style) {
  std::vector<WrittenCall> calls;
  for (const Operation& each : history.operations) {
    const auto text = [&](Value value) {
      const std::string plain = styled_value(value, style);
      return style == ValueStyle::tuples ? fmt::format("[{} {}]", each.key, plain) : plain;
    };
    calls.push_back({each.invoked, each.completed, each.outcome, each.reads() ? "read" : "write",
                     text(each.written), text(each.reads() ? each.observed : each.written)});
  }
  return events_of_calls(calls);
}

void check_same_operations(const History& written, const History& read, ValueStyle style) {
  REQUIRE(read.operations.size() == written.operations.size());
  for (std::size_t id = 0; id < read.operations.size(); ++id) {
    const Operation& before = written.operations[id];
    const Operation& after = read.operations[id];
    CHECK(after.kind == before.kind);
    CHECK(after.outcome == before.outcome);
    CHECK(read.value_names[after.written] == styled_value(before.written, style));
    if (before.outcome == Outcome::ok) {
      CHECK(read.value_names[after.observed] == styled_value(before.observed, style));
    }
    if (style == ValueStyle::tuples)
      CHECK(key_in_words(read, after.key) == std::to_string(before.key));
  }
}

TEST_CASE("a history of registers is the same in every format") {
  std::array<std::size_t, 3> verdicts{};
  for (std::uint64_t seed = 1; seed <= 120; ++seed) {
    CAPTURE(seed);
    Dice dice(seed);
    const auto style = static_cast<ValueStyle>(seed % 3);
    History history = register_history(dice, 20, 3, 8);
    if (style == ValueStyle::tuples) {
      for (Operation each : register_history(dice, 10, 2).operations) {
        each.key = 2;
        history.operations.push_back(each);
      }
      history = in_order(history.operations);
    }
    const Verdict verdict = check_linearizable(history).verdict;
    ++verdicts.at(static_cast<std::size_t>(verdict));
    in_every_format(register_events(history, style), dice,
                    [&](const std::string& text, ReadingNotes& notes) {
                      const History read = read_events(text, {}, &notes);
                      check_same_operations(history, read, style);
                      CHECK(check_linearizable(read).verdict == verdict);
                      CHECK(notes.independent_keys == (style == ValueStyle::tuples ? 2 : 0));
                    });
    std::stringstream lines;
    write_history(history, lines);
    CHECK_FALSE(is_event_text(lines.str()));
    CHECK(check_linearizable(read_history(lines)).verdict == verdict);
    std::ostringstream log;
    write_porcupine(history, log);
    CHECK(check_object(read_events(log.str(), {"\"\""}), *find_object_kind("kv")).verdict ==
          verdict);
  }
  CHECK(verdicts[static_cast<std::size_t>(Verdict::valid)] > 20);
  CHECK(verdicts[static_cast<std::size_t>(Verdict::invalid)] > 20);
}

std::string steps_written(const TransactionHistory& history, const Transaction& transaction,
                          bool with_results) {
  std::string text;
  for (const Step& step : history.steps_of(transaction)) {
    const bool reads = step.kind == StepKind::read;
    std::string value = value_in_words(history, step.value);
    if (step.list_count > 0) value = list_in_words(history, history.list_of(step));
    text += fmt::format("{}[:{} {} {}]", text.empty() ? "" : " ",
                        reads ? "r" : (step.kind == StepKind::write ? "w" : "append"),
                        key_in_words(history, step.key), reads && !with_results ? "nil" : value);
  }
  return "[" + text + "]";
}

TEST_CASE("a history of transactions is the same in every format") {
  std::size_t violated = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    Dice dice(seed);
    StoreSettings settings;
    settings.level = static_cast<StoreLevel>(dice.roll(4));
    settings.lists = dice.one_in(2);
    settings.transactions = 10;
    const TransactionHistory history = TransactionStore(dice, settings).run();
    std::vector<WrittenCall> calls;
    calls.reserve(history.transactions.size());
    for (const Transaction& each : history.transactions) {
      calls.push_back({each.invoked, each.completed, each.outcome, "txn",
                       steps_written(history, each, false), steps_written(history, each, true)});
    }
    IsolationOptions options;
    options.order_effort = 1'000'000;
    const IsolationResult expected = check_isolation(history, options);
    violated += expected[IsolationLevel::serializable].verdict == Verdict::invalid ? 1 : 0;
    in_every_format(events_of_calls(calls), dice,
                    [&](const std::string& text, ReadingNotes& notes) {
                      const TransactionHistory read = read_transactions(text, &notes);
                      REQUIRE(read.transactions.size() == calls.size());
                      for (const Transaction& each : read.transactions) {
                        const WrittenCall& call = calls.at(each.process);
                        CHECK(each.outcome == call.outcome);
                        CHECK(steps_written(read, each, true) ==
                              (each.outcome == Outcome::ok ? call.result : call.argument));
                      }
                      const IsolationResult result = check_isolation(read, options);
                      for (const IsolationLevel level :
                           {IsolationLevel::read_committed, IsolationLevel::snapshot_isolation,
                            IsolationLevel::serializable, IsolationLevel::strict_serializable}) {
                        CHECK(result[level].verdict == expected[level].verdict);
                      }
                    });
  }
  CHECK(violated > 10);
  CHECK(violated < 50);
}

}  // namespace
}  // namespace faultline::testing
