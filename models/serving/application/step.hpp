// One step of an endpoint's flow, as a scenario writes it and as the rules resolve it.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "models/serving/application/cpu_split.hpp"
#include "sim/components/rpc/caller.hpp"
#include "sim/core/parameters.hpp"
#include "sim/model/request.hpp"

namespace faultline::application {

enum class Action : std::uint8_t {
  work,
  delay,
  get,
  put,
  remove,
  add,
  scan,
  query,
  transaction,
  call,
  publish,
  sequence,
  parallel,
  respond,
  fail,
  decrement,
  increment,  ///< an add at a store without counters
  compare_and_set,
  hold,
  transaction_block,  ///< a transaction with nested steps
  one_of              ///< becomes a sequence when its service settles
};

enum class KeySource : std::uint8_t { request, fresh, random };

enum class ReadPreference : std::uint8_t { leader };

inline constexpr double max_items = 1e7;  ///< This limit applies to each for_each.

/// This limits the mean steps of one request, including the endpoints that it calls.
inline constexpr double max_request_steps = 2 * max_items;

/// What a request to an endpoint does, with the endpoints that it calls (control_flow.hpp).
struct FlowSummary {
  double steps = 0;          ///< on average, if every hit, miss and failure happens
  double instant_steps = 0;  ///< on average at least, outside loops that take time
  bool waits = false;
  bool may_refuse = false;  ///< by a step "fail", or a write whose condition is false
  bool always_refuses = false;

  friend bool operator==(const FlowSummary&, const FlowSummary&) = default;
};

/// A lock is a hold with a ttl that a later step of its list releases.
enum class LockRole : std::uint8_t { none, takes, renews, releases };

/// See step_parameters() for meanings, ranges and defaults in words.
struct Step {
  std::optional<Distribution> work, delay, respond;
  std::optional<std::string> get, put, remove, add, scan, query, transaction, call, publish;
  std::optional<std::string> decrement, compare_and_set, hold;
  std::optional<Error> fail;  ///< Error::mismatch: a rejection
  std::vector<Step> steps, parallel, one_of;

  std::optional<KeySource> key;
  std::optional<std::uint32_t> keys;
  std::optional<std::string> table;
  std::optional<Distribution> size;
  std::optional<std::uint32_t> rows;
  std::optional<std::int64_t> stock;
  std::optional<Duration> ttl, lease;
  bool coalesce = false;
  std::optional<ReadPreference> read_from;
  std::optional<double> probability, weight;
  std::optional<Distribution> for_each;
  std::optional<std::uint32_t> concurrency;
  std::optional<bool> wait;
  bool optional = false;
  std::optional<Duration> timeout;
  std::optional<std::uint32_t> attempts;
  std::optional<std::string> effect;
  std::vector<Step> otherwise, on_hit, on_miss, on_failure;
  std::vector<Step> on_conflict, on_overloaded, on_unavailable;

  std::string place;

  // Resolved by the rules:
  Action action = Action::work;
  OperationKind kind = OperationKind::get;      ///< The step's request has this kind.
  bool safe = false;                            ///< see Request::safe
  std::optional<std::uint32_t> route;           ///< in Parameters::routes, if it sends a request
  std::uint32_t endpoint = 0;                   ///< A call to an application runs this endpoint.
  std::optional<std::uint32_t> callee_service;  ///< It is set if that is another application.
  LockRole lock_role = LockRole::none;
  bool sells = false;                ///< its success counts for no_overselling
  std::uint32_t table_number = 0;    ///< from 1, the same in all services
  bool caches = false;               ///< Its service caches rows from elsewhere.
  bool is_tested_in_region = false;  ///< Its store tests a condition in the caller's region only.
  /// The route to the store whose history gets its request. For a get from a cache it is the store
  /// behind its miss.
  std::optional<std::uint32_t> recorded_at;
  std::optional<CpuSplit> query_split;  ///< It splits `work` if the store has a cpu_fraction.
  Body body;
  FlowSummary callee;        ///< It summarises the endpoint that the step calls, if any.
  bool may_not_end = false;  ///< a recursive call that only the limit on such calls is sure to end
  double min_runs = 0;       ///< for each request on average, whatever hits, misses or fails
  std::uint32_t number = 0;  ///< among all steps of its service

  /// Whether it only takes CPU time, once, before the next step.
  bool is_plain_work() const {
    return work && !route && !probability && !wait && !for_each && !key && !effect;
  }
  bool is_local_call() const { return action == Action::call && !route; }
  /// Whether the store tests a condition before it writes.
  [[gnu::always_inline]] bool is_conditional() const {
    return decrement || compare_and_set || hold || action == Action::increment;
  }
  /// Whether it reads, fills or invalidates a cache, which a request can do without.
  bool is_best_effort() const { return caches && !is_conditional(); }

  /// The steps that run after a failure, with their keys.
  template <class Self>
  static auto handlers(Self& step) {
    return std::array{std::pair{"on_failure", &step.on_failure},
                      std::pair{"on_conflict", &step.on_conflict},
                      std::pair{"on_overloaded", &step.on_overloaded},
                      std::pair{"on_unavailable", &step.on_unavailable}};
  }
  /// A rejection is no failure, so on_failure does not catch it.
  const std::vector<Step>& handler_of(Error error) const {
    if (error == Error::mismatch) return on_conflict;
    const std::vector<Step>* own = &on_unavailable;
    if (error == Error::conflict) own = &on_conflict;
    if (error == Error::overloaded) own = &on_overloaded;
    return own->empty() ? on_failure : *own;
  }

  /// How often it runs on average, each time that it is reached.
  double mean_runs() const {
    return probability.value_or(1) * (for_each ? std::min(for_each->mean(), max_items) : 1);
  }
};

const ParameterList& step_parameters();

/// An action that a step has a key for. `target` is "service" or "service/part"; null: none.
struct GivenAction {
  Action action;
  const char* key;
  const std::string* target = nullptr;

  std::string service() const { return target->substr(0, target->find('/')); }
  /// An endpoint or a topic.
  std::optional<std::string> part() const;
};

/// A valid step has exactly one.
std::vector<GivenAction> actions_of(const Step& step);

/// Calls `visit` for these steps and all that are nested in them, outer ones first.
template <class Steps, class Visitor>
void for_each_step(Steps&& steps, const Visitor& visit) {
  for (auto& step : steps) {
    visit(step);
    for (auto* nested :
         {&step.steps, &step.parallel, &step.one_of, &step.otherwise, &step.on_hit, &step.on_miss,
          &step.on_failure, &step.on_conflict, &step.on_overloaded, &step.on_unavailable}) {
      for_each_step(*nested, visit);
    }
  }
}

}  // namespace faultline::application
