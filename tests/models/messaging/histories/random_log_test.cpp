// Random histories of a correct log are valid. With one anomaly put in, they are invalid under its
// name.
#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <vector>

#include <doctest/doctest.h>

#include "models/messaging/histories/kafka.hpp"
#include "sim/core/random.hpp"

#include "tests/models/messaging/histories/anomalies.hpp"

namespace faultline::histories {
namespace {

struct LogEntry {
  int key = 0;
  int offset = 0;
  int value = 0;
};

struct LogCall {
  int process = 0;
  std::string type = "ok";
  std::vector<LogEntry> polled{};
  std::vector<LogEntry> sent{};
  std::string assigned{};  ///< keys in EDN, if the call is an assign
};

/// Four clients use three partitions. Calls take effect when they are invoked, and overlap.
class RandomLog {
 public:
  static constexpr int keys = 3;

  explicit RandomLog(std::uint64_t seed) : random_(seed, "log") {
    std::array<Client, 4> clients;
    for (Client& client : clients) client.process = fresh_process();
    for (int step = 0; step < 150; ++step) act(clients[pick(clients.size())]);
    for (const std::vector<LogEntry>& log : logs_) calls.push_back({fresh_process(), "ok", log});
    key_ = static_cast<int>(pick(keys));
  }

  std::vector<LogCall> calls;

  std::size_t pick(std::size_t count) { return random_.below(count); }
  int fresh_process() { return processes_++; }
  /// The partition into which anomalies go.
  const std::vector<LogEntry>& log() const { return logs_[static_cast<std::size_t>(key_)]; }
  LogEntry fresh_entry() { return entry_for(key_); }
  /// Three neighbours in log().
  std::array<LogEntry, 3> three() {
    const std::size_t first = pick(log().size() - 2);
    return {log()[first], log()[first + 1], log()[first + 2]};
  }
  /// A new consumer polls these batches.
  void consume(const std::vector<std::vector<LogEntry>>& batches) {
    const int process = fresh_process();
    for (const std::vector<LogEntry>& batch : batches) calls.push_back({process, "ok", batch});
  }
  /// A successful call that only sends, and not the last message of its first key.
  LogCall& plain_send() {
    for (;;) {
      LogCall& call = calls[pick(calls.size())];
      if (call.type != "ok" || call.sent.empty() || !call.polled.empty()) continue;
      const LogEntry& first = call.sent.front();
      if (logs_[static_cast<std::size_t>(first.key)].back().value != first.value) return call;
    }
  }

  std::string text() {
    std::string text;
    std::map<int, std::string> completions;
    for (const LogCall& call : calls) {
      for (auto& [process, completion] : completions) {
        if (process == call.process || random_.chance(0.4)) text += std::exchange(completion, "");
      }
      text += event(call, true);
      completions[call.process] = event(call, false);
    }
    for (const auto& [process, completion] : completions) text += completion;
    return text;
  }

 private:
  struct Client {
    int process = 0;
    std::map<int, std::size_t> positions;  ///< by assigned key
  };

  LogEntry entry_for(int key) {
    offsets_[key] += 1 + static_cast<int>(pick(2));
    return {key, offsets_[key], values_++};
  }

  void assign(Client& client) {
    LogCall call{client.process};
    for (int key = 0; key < keys; ++key) {
      if (random_.chance(0.3)) {
        client.positions.erase(key);
        continue;
      }
      client.positions.try_emplace(key, pick(logs_[static_cast<std::size_t>(key)].size() + 1));
      call.assigned += fmt::format(" {}", key);
    }
    call.assigned = "[" + call.assigned + "]";
    calls.push_back(call);
  }

  void act(Client& client) {
    if (client.positions.empty() || random_.chance(0.1)) return assign(client);
    LogCall call{client.process};
    if (random_.chance(0.2)) call.type = random_.chance(0.5) ? "fail" : "info";
    if (random_.chance(0.5)) {
      for (auto& [key, position] : client.positions) {
        const std::vector<LogEntry>& log = logs_[static_cast<std::size_t>(key)];
        const std::size_t end = std::min(log.size(), position + pick(4));
        for (std::size_t next = position; next < end; ++next) call.polled.push_back(log[next]);
        if (call.type == "ok") position = end;
      }
    }
    const bool commits = call.type == "ok" || (call.type == "info" && random_.chance(0.5));
    for (std::size_t count = pick(3); count > 0; --count) {
      const std::size_t key = pick(keys);
      call.sent.push_back(entry_for(static_cast<int>(key)));
      if (commits) logs_[key].push_back(call.sent.back());
    }
    calls.push_back(call);
    if (call.type == "info") client = {fresh_process(), {}};
  }

  static std::string event(const LogCall& call, bool invocation) {
    std::string steps;
    for (const LogEntry& each : call.polled) {
      steps += invocation
                   ? "[:poll]"
                   : fmt::format("[:poll {{{} [[{} {}]]}}]", each.key, each.offset, each.value);
    }
    for (const LogEntry& each : call.sent) {
      steps += invocation ? fmt::format("[:send {} {}]", each.key, each.value)
                          : fmt::format("[:send {} [{} {}]]", each.key, each.offset, each.value);
    }
    return fmt::format("{} :{} {}\n", call.process, invocation ? "invoke" : call.type,
                       call.assigned.empty() ? ":txn [" + steps + "]" : ":assign " + call.assigned);
  }

  RandomStream random_;
  std::array<std::vector<LogEntry>, keys> logs_;
  std::map<int, int> offsets_;
  int processes_ = 0;
  int values_ = 0;
  int key_ = 0;
};

constexpr std::uint64_t log_seeds = 20;

/// `expected` is all that is found, or with "..." at its end the start of it.
void expect_after(const std::string& expected, const std::function<void(RandomLog&)>& damage) {
  for (std::uint64_t seed = 0; seed < log_seeds; ++seed) {
    CAPTURE(seed);
    RandomLog log(seed);
    damage(log);
    const Judgement judgement = check_kafka(log.text());
    std::string found = found_in(judgement, false);
    if (expected.ends_with("...")) found = found.substr(0, expected.size() - 3) + "...";
    CHECK(found == expected);
    CHECK(judgement.verdict == (expected.empty() ? Verdict::valid : Verdict::invalid));
    CHECK(judgement.delivered > 50);
  }
}

TEST_CASE("random logs: a correct log is valid") {
  expect_after("", [](RandomLog&) {});
}

TEST_CASE("random logs: messages that are missing, repeated or should not be there") {
  expect_after("lost-write 1, unseen 1...", [](RandomLog& log) {
    const int value = log.plain_send().sent.front().value;
    for (LogCall& call : log.calls) {
      std::erase_if(call.polled, [&](const LogEntry& each) { return each.value == value; });
    }
  });
  expect_after("unseen 1", [](RandomLog& log) {
    log.calls.push_back({log.fresh_process(), "ok", {}, {log.fresh_entry()}});
  });
  expect_after("G1a ...", [](RandomLog& log) { log.plain_send().type = "fail"; });
  expect_after("unexpected 1", [](RandomLog& log) { log.consume({{log.fresh_entry()}}); });
  expect_after("duplicate 1", [](RandomLog& log) {
    LogEntry again = log.fresh_entry();
    again.value = log.three()[0].value;
    log.consume({{again}});
  });
  expect_after("inconsistent-offsets 1", [](RandomLog& log) {
    LogEntry rival = log.fresh_entry();
    rival.offset = log.three()[0].offset;
    log.calls.push_back({log.fresh_process(), "ok", {}, {rival}});
    log.consume({{rival}});
  });
  expect_after("precommitted-read 1", [](RandomLog& log) {
    const LogEntry own = log.fresh_entry();
    log.calls.push_back({log.fresh_process(), "ok", {own}, {own}});
  });
  expect_after("G1c 1", [](RandomLog& log) {
    const LogEntry a = log.fresh_entry();
    const LogEntry b = log.fresh_entry();
    log.calls.push_back({log.fresh_process(), "ok", {b}, {a}});
    log.calls.push_back({log.fresh_process(), "ok", {a}, {b}});
  });
  expect_after("G1c-realtime 1", [](RandomLog& log) {
    const LogEntry future = log.fresh_entry();
    const int process = log.fresh_process();
    log.calls.push_back({process, "ok", {future}});
    log.calls.push_back({process, "ok", {}, {future}});
  });
}

TEST_CASE("random logs: polls and sends out of order") {
  const auto polling = [](const std::vector<std::vector<std::size_t>>& batches) {
    return [batches](RandomLog& log) {
      const std::array<LogEntry, 3> entries = log.three();
      std::vector<std::vector<LogEntry>> polled;
      for (const std::vector<std::size_t>& batch : batches) {
        polled.emplace_back();
        for (const std::size_t place : batch) polled.back().push_back(entries[place]);
      }
      log.consume(polled);
    };
  };
  expect_after("poll-skip 1", polling({{0}, {2}}));
  expect_after("nonmonotonic-poll 1", polling({{0, 1}, {1, 2}}));
  expect_after("int-poll-skip 1", polling({{0, 2}}));
  expect_after("int-nonmonotonic-poll 1", polling({{1, 2, 0}}));
  for (const bool internal : {false, true}) {
    expect_after(internal ? "int-nonmonotonic-send 1" : "nonmonotonic-send 1", [&](RandomLog& log) {
      const LogEntry a = log.fresh_entry();
      const LogEntry b = log.fresh_entry();
      const int process = log.fresh_process();
      log.calls.push_back({process, "ok", {}, {b}});
      if (!internal) log.calls.push_back({process});
      log.calls.back().sent.push_back(a);
      log.consume({{a, b}});
    });
  }
}

}  // namespace
}  // namespace faultline::histories
