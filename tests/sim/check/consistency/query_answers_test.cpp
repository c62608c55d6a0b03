// What queries miss and what they show by mistake: by hand, and against every way in which writes
// can have taken effect.
#include "sim/check/consistency/query_answers.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <numeric>
#include <set>

#include <doctest/doctest.h>

#include "sim/check/history/attribute.hpp"

#include "tests/sim/check/consistency/history_builder.hpp"

namespace faultline::testing {
namespace {

/// So many that no two rows of a test have the same.
constexpr std::uint32_t colours = 1'000'000'000;
constexpr std::uint16_t everybody[] = {0};

/// A query for the rows that look as `wanted` does.
Operation query_for(Value wanted, std::int64_t from, std::int64_t to, Value found = nil) {
  Operation query;
  query.kind = OperationKind::query;
  query.key = part_of(attribute_of(wanted), colours);
  query.intended = query.invoked = at(from);
  query.completed = at(to);
  query.outcome = Outcome::ok;
  query.observed = found;
  return query;
}

QueryAnswer last_answer(const History& history) {
  return measure_queries(history, 0, colours, everybody).back();
}

/// All values that the row may have had at some moment of the query. Calls and answers are at
/// multiples of 4, and whatever takes effect between two of them does so at one of 3 instants.
std::set<Value> possible_values(const std::vector<Operation>& writes, const Operation& query) {
  constexpr std::int64_t nowhere = std::numeric_limits<std::int64_t>::max();
  const auto instant = [](Time time) { return time.time_since_epoch().count(); };
  std::vector<std::int64_t> effects(writes.size());
  std::set<Value> possible;
  const auto look = [&] {
    std::int64_t latest = 0;
    Value before = nil;
    for (std::size_t i = 0; i < writes.size(); ++i) {
      if (effects[i] > instant(query.invoked)) {
        if (effects[i] < instant(query.completed)) possible.insert(writes[i].written);
      } else if (effects[i] > latest) {
        latest = effects[i];
        before = writes[i].written;
      }
    }
    possible.insert(before);
  };
  const std::function<void(std::size_t)> place = [&](std::size_t next) {
    if (next == writes.size()) return look();
    const Operation& write = writes[next];
    if (write.outcome != Outcome::ok) {
      effects[next] = nowhere;
      place(next + 1);
    }
    if (write.outcome == Outcome::failed) return;
    const std::int64_t end = write.outcome == Outcome::ok ? instant(write.completed) : 36;
    for (std::int64_t moment = instant(write.invoked) + 1; moment < end; ++moment) {
      const auto placed = effects.begin() + static_cast<std::ptrdiff_t>(next);
      if (moment % 4 == 0 || std::find(effects.begin(), placed, moment) != placed) continue;
      effects[next] = moment;
      place(next + 1);
    }
  };
  place(0);
  return possible;
}

}  // namespace

TEST_CASE("a row that was there all the while is missed") {
  HistoryBuilder history;
  history.on(7).write(1, 10, 0, 10);
  SUBCASE("since its write was answered") {
    history.add(query_for(10, 25, 30));
    CHECK(last_answer(history.history()).missed == 1);
    CHECK(last_answer(history.history()).behind == Duration{15});
  }
  SUBCASE("or since somebody has read it") {
    history.read(2, 10, 3, 5);
    history.add(query_for(10, 8, 9));
    CHECK(last_answer(history.history()).missed == 1);
    CHECK(last_answer(history.history()).behind == Duration{3});
  }
  SUBCASE("but not while it is being written") {
    history.add(query_for(10, 8, 30));
    CHECK(last_answer(history.history()).missed == 0);
  }
  SUBCASE("nor if it is in the answer, or is not what was asked for") {
    history.add(query_for(10, 20, 30, 10));
    history.add(query_for(11, 21, 30));
    for (const QueryAnswer& answer : measure_queries(history.history(), 0, colours, everybody)) {
      CHECK(answer.missed == 0);
      CHECK(answer.outdated == 0);
    }
  }
  SUBCASE("nor once it may be something else") {
    history.on(7).timed_out_write(1, 20, 15, 18);
    history.add(query_for(10, 20, 30));
    CHECK(last_answer(history.history()).missed == 0);
  }
}

TEST_CASE("a row that had changed before is outdated") {
  HistoryBuilder history;
  history.on(7).write(1, 10, 0, 10);
  history.on(7).write(1, 20, 20, 30);
  history.add(query_for(10, 25, 35, 10));
  CHECK(last_answer(history.history()).outdated == 0);
  history.add(query_for(10, 31, 35, 10));
  CHECK(last_answer(history.history()).outdated == 1);
}

TEST_CASE("both are what every order of the writes agrees on") {
  Dice dice(5);
  std::size_t missed = 0;
  std::size_t outdated = 0;
  for (int round = 0; round < 300; ++round) {
    const std::size_t count = 1 + dice.roll(3);
    std::vector<std::int64_t> times(2 * count + 2);
    std::iota(times.begin(), times.end(), 1);
    for (std::size_t i = times.size(); i > 1; --i) std::swap(times[i - 1], times[dice.roll(i)]);
    const auto from = [&](std::size_t i) { return 4 * std::min(times[2 * i], times[2 * i + 1]); };
    const auto to = [&](std::size_t i) { return 4 * std::max(times[2 * i], times[2 * i + 1]); };
    std::vector<Operation> writes;
    for (std::size_t i = 0; i < count; ++i) {
      Operation write;
      write.kind = OperationKind::put;
      write.key = 7;
      write.written = i + 1;
      write.invoked = at(from(i));
      write.completed = at(to(i));
      write.outcome = !dice.one_in(4)  ? Outcome::ok
                      : dice.one_in(2) ? Outcome::failed
                                       : Outcome::unknown;
      writes.push_back(write);
    }
    for (const Operation& wanted : writes) {
      if (wanted.outcome == Outcome::failed) continue;  // there never was such a row
      const std::set<Value> possible =
          possible_values(writes, query_for(wanted.written, from(count), to(count)));
      const auto judge = [&](Value found) {
        std::vector<Operation> all = writes;
        all.push_back(query_for(wanted.written, from(count), to(count), found));
        History history = in_order(std::move(all));
        history.workloads = {"test"};
        return last_answer(history);
      };
      CHECK((judge(nil).missed == 1) == (possible == std::set<Value>{wanted.written}));
      CHECK((judge(wanted.written).outdated == 1) == !possible.contains(wanted.written));
      missed += judge(nil).missed;
      outdated += judge(wanted.written).outdated;
    }
  }
  CHECK(missed > 10);
  CHECK(outdated > 10);
}

}  // namespace faultline::testing
