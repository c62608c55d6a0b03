// Which service gets a request, by rules as a scenario has them.
#include "sim/components/rpc/routes.hpp"

#include <cmath>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "sim/core/text.hpp"

namespace faultline::testing {
namespace {

std::vector<Upstream> services(const std::vector<std::string>& names) {
  std::vector<Upstream> all;
  for (const std::string& name : names) all.emplace_back().name = name;
  return all;
}
const std::vector<Upstream>& behind() {
  static const std::vector<Upstream> all = services({"first", "second one", "third"});
  return all;
}

Request request(OperationKind kind, Key key = 0, std::uint32_t session = 0) {
  Request asked;
  asked.kind = kind;
  asked.key = key;
  asked.session = session;
  return asked;
}

TEST_CASE("the first rule that fits decides, and all of its conditions have to fit") {
  const Routes routes("get scan keys 10..19 -> second one, keys 15 -> third", behind());
  using enum OperationKind;
  CHECK(routes.choose(request(get, 10)) == 1);
  CHECK(routes.choose(request(scan, 19)) == 1);
  CHECK(routes.choose(request(get, 20)) == 0);
  CHECK(routes.choose(request(put, 10)) == 0);
  CHECK(routes.choose(request(put, 15)) == 2);
  CHECK(routes.choose(request(get, 15)) == 1);
}

TEST_CASE("a session is in a share once and for all") {
  const Routes routes("sessions 5% -> third", behind());
  constexpr int sessions = 100'000;
  int chosen = 0;
  for (std::uint32_t session = 0; session < sessions; ++session) {
    const std::size_t service = routes.choose(request(OperationKind::get, session % 7, session));
    CHECK(routes.choose(request(OperationKind::put, 99, session)) == service);
    chosen += service == 2 ? 1 : 0;
  }
  // Four standard deviations of as many coins.
  CHECK(std::abs(chosen - 0.05 * sessions) < 4 * std::sqrt(0.05 * 0.95 * sessions));
}

TEST_CASE("it can be told who may get what") {
  using enum OperationKind;
  const Routes ruled("get -> second one, get put keys 5..6 -> third", behind());
  CHECK(ruled.may_get(1, get));
  CHECK_FALSE(ruled.may_get(1, put));
  CHECK_FALSE(ruled.may_get(2, get));  // the second has them all
  CHECK_FALSE(ruled.may_get(0, get));
  CHECK(ruled.may_get(2, put));
  CHECK(ruled.may_get(0, put));
  const Routes dealt("", behind(), Routes::Otherwise::dealt);
  CHECK(dealt.may_get(2, transaction));
  CHECK(dealt.choose(request(transaction, 5)) == 2);
}

TEST_CASE("a larger share of the sessions contains a smaller one") {
  const Routes routes("sessions 10% -> second one, sessions 40% -> third", behind());
  std::vector<int> got(3);
  constexpr int sessions = 100'000;
  for (std::uint32_t session = 0; session < sessions; ++session) {
    ++got[routes.choose(request(OperationKind::get, 0, session))];
  }
  CHECK(std::abs(got[1] - 0.1 * sessions) < 4 * std::sqrt(0.1 * 0.9 * sessions));
  CHECK(std::abs(got[2] - 0.3 * sessions) < 4 * std::sqrt(0.3 * 0.7 * sessions));
}

std::string problem_of(const std::string& rules) {
  Settlement settlement;
  settle_routes(rules, behind(), Routes::Otherwise::first, settlement);
  if (settlement.problems.empty()) return "";
  CHECK(settlement.problems.front().parameter == "routes");
  return settlement.problems.front().message;
}

TEST_CASE("a rule that never decides is refused") {
  const auto leaves_nothing = [](const char* rules) {
    return problem_of(rules).starts_with("earlier rules already match everything that");
  };
  CHECK(leaves_nothing("sessions 50% -> second one, sessions 50% -> third"));
  CHECK(leaves_nothing("keys 0..99 -> second one, get keys 5 -> third"));
  CHECK(leaves_nothing("get put -> second one, get sessions 5% -> third"));
  CHECK(problem_of("get keys 5 -> third, keys 0..99 -> second one").empty());
  CHECK(problem_of("get -> second one, get put -> third").empty());
  CHECK(problem_of("query -> third, put -> second one").empty());
}

TEST_CASE("what is no route is said with what would be one") {
  CHECK(problem_of("get -> second one, put -> third").empty());
  CHECK(problem_of("get -> second one") ==
        "no route leads to \"third\" (add one, as in \"get -> third\")");
  CHECK(problem_of("get -> fourth") ==
        "\"fourth\" is not an upstream of this service (name one that is)");
  CHECK(problem_of("third") == "\"third\" is not a route (write it as in \"get -> readers\")");
  CHECK(problem_of("-> third") ==
        "\"-> third\" is not a route (write it as in \"get -> readers\")");
  CHECK(problem_of("gets -> third").starts_with("\"gets\" is not a route condition"));
  CHECK(problem_of("keys 9..5 -> third") ==
        "the key range 9 to 5 is empty (put the smaller key first)");
  CHECK(problem_of("keys all -> third") ==
        "\"all\" is not a key range (write it as in \"keys 0..999\")");
  CHECK(problem_of("keys 5.. -> third") ==
        "\"\" is not a key range (write it as in \"keys 0..999\")");
  CHECK(problem_of("sessions 120% -> third") ==
        "the share of sessions is out of range (use more than 0% and at most 100%)");
}

}  // namespace
}  // namespace faultline::testing
