#include "sim/check/history/micro_operations.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace faultline {
namespace {

bool are_steps(const edn::Term& term) {
  return term.sequence() &&
         std::all_of(term.children.begin(), term.children.end(),
                     [](const edn::Term& step) { return step_kind(step).has_value(); });
}

bool is_tuple_of_steps(const edn::Term& term) {
  return term.pair() && !step_kind(term.children[0]) && are_steps(term.children[1]);
}

bool same_step(const edn::Term& invoked, const edn::Term& completed) {
  const auto same = [&](std::size_t field) {
    return edn::to_text(invoked.children[field]) == edn::to_text(completed.children[field]);
  };
  return step_kind(invoked) == step_kind(completed) && same(1) &&
         (step_kind(invoked) == StepKind::read || same(2));
}

}  // namespace

std::optional<StepKind> step_kind(const edn::Term& step) {
  if (!step.sequence() || step.children.size() != 3) return std::nullopt;
  std::string_view name = step.children[0].text;
  if (name.starts_with(':')) name.remove_prefix(1);
  if (name == "r" || name == "read") return StepKind::read;
  if (name == "w" || name == "write") return StepKind::write;
  if (name == "append") return StepKind::append;
  return std::nullopt;
}

bool is_transaction(const Event& event) {
  if (event.function.empty() || event.function == "txn") return true;
  const edn::Term& steps = is_tuple_of_steps(event.value) ? event.value.children[1] : event.value;
  return are_steps(steps) && !steps.children.empty();
}

bool unwrap_steps(Event& event) {
  if (!is_tuple_of_steps(event.value)) return false;
  edn::Term tuple = std::move(event.value);
  event.key = std::move(tuple.children[0]);
  event.value = std::move(tuple.children[1]);
  return true;
}

void require_steps(const edn::Term& steps, std::size_t line) {
  if (!steps.sequence()) {
    complain_of_line(line,
                     "a transaction is a vector of steps, as in [[:append :x 1] [:r :x nil]]");
  }
  for (const edn::Term& step : steps.children) {
    if (step_kind(step)) continue;
    complain_of_line(line, fmt::format("{} is not a step ([:append key element], [:w key value] "
                                       "or [:r key result])",
                                       edn::excerpt(step)));
  }
}

void require_same_steps(const edn::Term& invoked, std::size_t invoked_in,
                        const edn::Term& completed, std::size_t completed_in) {
  require_steps(completed, completed_in);
  if (!std::equal(invoked.children.begin(), invoked.children.end(), completed.children.begin(),
                  completed.children.end(), same_step)) {
    complain_of_line(completed_in,
                     fmt::format("completes different steps than line {} invoked", invoked_in));
  }
}

edn::Term initial_of(const edn::Term& initial, const edn::Term& key) {
  if (initial.kind != edn::Term::Kind::map) return initial;
  // :x also names the "x" of a history in JSON.
  const auto name = [](const edn::Term& term) {
    return term.collection() ? edn::to_text(term) : term.text;
  };
  for (std::size_t place = 0; place < initial.children.size(); place += 2) {
    if (name(initial.children[place]) == name(key)) return initial.children[place + 1];
  }
  return {};
}

}  // namespace faultline
