// What checks count as violations.
#include <doctest/doctest.h>

#include "sim/check/consistency/catalog.hpp"

#include "tests/sim/check/consistency/history_builder.hpp"

namespace faultline::testing {
namespace {

TEST_CASE("506 stale reads of one key are 506 violations, or one session") {
  HistoryBuilder history;
  history.write(1, 1, 0, 10);
  history.write(1, 2, 20, 30);
  history.read(2, 2, 40, 50);
  for (int i = 0; i < 506; ++i) history.read(2, 1, 60 + 20 * i, 70 + 20 * i);
  const auto count = [&](std::string_view name) {
    return find_history_check(name)->run(history.history(), {});
  };
  for (const char* name : {"linearizable", "sequential", "causal_plus", "causal"}) {
    CHECK_MESSAGE(count(name).violations == 506, std::string(name));
  }
  CHECK(count("linearizable").checked == 509);
  CHECK(count("causal").checked == 507);
  for (const char* name : {"causal_memory", "pram"}) {
    CHECK(find_history_check(name)->checked == "session");
    CHECK(count(name).checked == 1);
    CHECK(count(name).violations == 1);
  }
}

TEST_CASE("impossible reads count beside stale ones, and a key without either counts once") {
  HistoryBuilder history;
  history.on(1).write(1, 1, 0, 10);
  history.on(1).read(2, nil, 20, 30);
  history.on(1).read(2, 77, 40, 50);
  history.on(1).read(2, 78, 60, 70);
  // Two concurrent writes, then reads that disagree on their order.
  history.on(2).write(3, 1, 0, 10);
  history.on(2).write(4, 2, 0, 10);
  history.on(2).read(5, 1, 20, 30);
  history.on(2).read(5, 2, 40, 50);
  const CheckResult result = find_history_check("linearizable")->run(history.history(), {});
  CHECK(result.violations == 4);
  CHECK(result.witnesses.size() == 2);
}

}  // namespace
}  // namespace faultline::testing
