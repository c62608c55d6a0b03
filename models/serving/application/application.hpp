// An application server with named endpoints. Each is a flow of steps that the scenario writes:
//
//     "redirect": [{"work": "0.2ms"},
//                  {"get": "redis", "on_miss": [{"get": "db"}, {"put": "redis"}]},
//                  {"publish": "clicks", "wait": false}]
//
// A request takes a thread, runs the steps in order, and fails with the first step that fails. With
// exponential work such services form a Jackson network (Jackson 1957), and each one's utilization
// is its visits times its service time (Denning and Buzen, "The operational analysis of queueing
// network models", 1978).
//
// Its requests to stores go into the history (sim/model/store_log.hpp), so every store is checked.
// A hit in a cache counts as a read of the store behind the miss.
//
// Where to find it: step.hpp what a step says; resolver.cpp what it may say, and whom it means;
// control_flow.hpp whether and how often it runs; keys.hpp its key; application.cpp how it runs;
// upstream_client.hpp how it calls; conditions.cpp conditional writes; cache_misses.cpp leases and
// coalescing; effects.hpp, sales.hpp and locks.hpp the checks of business effects, stocks and
// locks.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "models/serving/application/effects.hpp"
#include "models/serving/application/keys.hpp"
#include "models/serving/application/upstream_client.hpp"
#include "models/serving/server.hpp"
#include "sim/components/placement/tenants.hpp"
#include "sim/components/transactions/messages.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/stateless.hpp"
#include "sim/scenario/step_meters.hpp"

namespace faultline::application {

/// Ways to be wrong, for tests (tests/sim/model/flaws.hpp); each is one line.
enum class Flaw : std::uint8_t {
  none,
  decrements_below_zero,   ///< the store does not test the floor of a stock
  sets_without_comparing,  ///< a compare_and_set is a plain put
  forgets_invalidations,   ///< a delete does not reach the cache
  fills_without_lease,     ///< a revoked lease still fills the cache
  new_key_for_each_retry   ///< an idempotency key differs between the attempts of a request
};

/// What settle() derives of an endpoint.
struct EndpointInfo {
  NamedEndpoint named;
  const EventKind* requests = nullptr;
  const EventKind* errors = nullptr;
  const EventKind* latency = nullptr;
  const EventKind* work = nullptr;
  FlowSummary summary{};
};

/// An application is a Java service by default, and has no timeout but those of its drivers.
inline CallSettings driver_defaults() {
  CallSettings call;
  call.timeout = no_timeout;
  call.client = ClientMode::driver;
  call.is_application = true;
  return call;
}

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  std::vector<NamedList<Step>> endpoints;
  std::optional<std::uint32_t> keys;
  std::shared_ptr<const Tenants> tenants;  ///< It is derived from the workloads.
  std::optional<double> cpu_fraction;
  serving::ServerSettings server;
  std::optional<std::int64_t> pool_size;
  std::optional<std::string> pools;
  std::optional<Duration> pool_timeout;
  std::optional<Duration> cache_timeout;
  std::optional<bool> fencing;
  CallSettings call = driver_defaults();
  Flaw flaw = Flaw::none;

  std::vector<EndpointInfo> info;  ///< It has one per endpoint, or none if one has a problem.
  std::vector<Route> routes;
  std::vector<double> core_shares;  ///< by node, if there is a cpu_fraction
  bool limits_recursion = false;    ///< some step has may_not_end
  bool may_reject = false;          ///< a step of some application in the scenario does
  std::string sales_caveat;         ///< a sentence, if a failover can lose sales
  bool may_lose_locks = false;
  /// The metrics by endpoint, with the names that they refer to.
  struct Metrics {
    std::deque<std::string> names;
    std::deque<EventKind> kinds;
    std::vector<Ratio> ratios;
  };
  std::shared_ptr<Metrics> metrics = std::make_shared<Metrics>();
};

/// This limits the depth of calls between one service's endpoints. It also limits the calls with
/// may_not_end that one of them leads to, so that a branching recursion ends just as soon.
inline constexpr std::uint32_t max_call_depth = 500;
inline constexpr ResourceKind recursion_limit{"recursion", "recursion limit", resources::quota};

inline constexpr EventKind background_failure =
    counter_metric("background_failures", {.headline = true, .better = MetricStyle::Better::less});
inline constexpr EventKind recursion_limit_hit =
    counter_metric("recursion_limit_hits", {.headline = true, .better = MetricStyle::Better::less});
inline constexpr EventKind request_rejected = counter_metric("rejections", {.headline = true});
/// A miss that has waited for another request's load.
inline constexpr EventKind miss_shared = counter_metric("shared_misses", {.headline = true});

/// A miss in a store that is used as a cache. A cache reports its own.
inline constexpr Reason store_misses{Reason::Role::amplifier, "cache misses of {service}"};
inline constexpr EventKind store_miss = EventKind{"miss in a store"}.with(store_misses);
inline constexpr Reason failed_cache_reads{Reason::Role::amplifier,
                                           "failed cache reads of {service}"};
inline constexpr EventKind failed_cache_read =
    EventKind{"cache read failed"}.with(failed_cache_reads);

inline constexpr Reason cache_timeouts{
    Reason::Role::change,
    "{service} gave up on its cache after {number} ms, and went on without it", "cache_timeout",
    "x0.2"};
inline constexpr Reason cache_waits{Reason::Role::change,
                                    "{service} waited for its cache until its clients gave up",
                                    "cache_timeout", "100ms"};
inline constexpr EventKind cache_outwaited = EventKind{"waited for the cache"}.with(cache_waits);
inline constexpr EventKind cache_timed_out = EventKind{"cache timed out"}.with(cache_timeouts);

/// The lock of the request had expired when it sent a write.
inline constexpr EventKind late_write =
    counter_metric("late_writes", {.headline = true, .better = MetricStyle::Better::less});
inline constexpr EventKind fenced_write = counter_metric("fenced_writes", {.headline = true});

/// The body of a successful response that says no, such as "sold out".
struct Rejection {};

/// A transaction with steps.
struct OpenTransaction {
  ClientTransaction client;
  Error error = Error::none;  ///< After a failed statement it can only roll back.
  /// Each value that it has written, with what to record once the commit has been answered.
  std::vector<std::pair<Value, std::function<void(const Response&)>>> pending{};
};

class Application final : public ModelNode<Application>, public Stateless {
 public:
  using Implements = Interfaces<Stateless>;
  using Parameters = application::Parameters;
  static constexpr std::string_view name = "application";
  static constexpr std::string_view summary =
      "Service with named endpoints, each a flow of reads, writes, calls and events (Rails, "
      "Spring).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Figures figures(const Parameters& parameters);
  static bool is_stationary(const Parameters& parameters);
  static std::optional<std::int64_t> window(const Parameters& parameters) {
    return parameters.server.window;
  }
  static bool serves(const Parameters& parameters, OperationKind kind);
  static bool passes_on(const Parameters&, std::size_t, OperationKind) { return false; }
  static std::vector<NamedEndpoint> endpoints(const Parameters& parameters);
  static std::vector<UpstreamName> named_upstreams(const Parameters& parameters);
  static void pass_demand(const Parameters& parameters, OperationKind kind, const Demand& demand,
                          const DemandSink& sink);
  static std::unique_ptr<Monitor> monitor(const Parameters& parameters, const Service& service);

  Application(Context& context, const Parameters& parameters);

  Task<Response> serve(Request request) override;
  void cancel(const Cancellation& cancellation) override { server_.cancel(cancellation); }
  void reconfigure() override;

 private:
  /// What a call with may_not_end shares with all that it leads to.
  struct Recursion {
    std::uint32_t calls = 0;
    bool stopped = false;
  };
  /// A hold with a ttl that a flow has taken, and has neither released nor renewed.
  struct Lock {
    std::uint32_t route;
    Key key;
    Value version;
  };
  /// What all steps of one request share.
  struct Flow {
    Request request;
    const EndpointInfo* endpoint;  ///< The request entered the node at this endpoint.
    std::uint32_t depth;           ///< It counts the nested calls within the node.
    KeyOrigin origin;
    Bytes response_size = 0;
    bool degraded = false;
    bool wrote = false;
    std::shared_ptr<Recursion> recursion{};
    /// For compare_and_set: the version of each row that it last read or wrote, by route and key.
    std::map<std::pair<std::uint32_t, Key>, Value> seen{};
    std::optional<Lock> lock{};
    std::vector<std::shared_ptr<LockHolder>> holders{};
  };
  /// The row that a sequence of steps has last read or written.
  struct LastRow {
    std::optional<Key> key;
    Value value = nil;
    Bytes size = 0;
    bool has_default_size = false;
  };
  struct Status {
    Outcome outcome = Outcome::ok;
    Error error = Error::none;
    bool responded = false;
    bool hit = false;

    bool failed() const { return outcome != Outcome::ok; }
    /// It ends a flow as a failure does, but the client gets an answer.
    bool rejected() const { return error == Error::mismatch; }
    bool ends_flow() const { return responded || failed(); }
  };
  /// The items of a for_each, which several lanes share.
  struct Items {
    std::uint64_t count;
    std::uint64_t taken = 0;
  };
  /// A step's request, between begin_request() and end_request().
  struct SentRequest {
    Request request;
    bool in_history = false;  ///< its store is checked, even if it gets no `entry`
    std::optional<StoreLog::Entry> entry{};
    Key key = 0;  ///< as the step names it
    Value written = nil;
    Effect* effect = nullptr;
  };
  /// An on_miss that several requests share.
  struct SharedLoad {
    WaitingLine<int> followers;
    Status status;
    LastRow row;
    Bytes size = 0;
    bool degraded = false;
    decltype(Flow::seen) seen;
  };

  /// Returns the current settings of the route at `position`.
  ClientSettings client_settings(std::size_t position) const;
  Task<Response> run_endpoint(std::size_t position, Request request, const Flow* caller,
                              bool may_not_end, const HeldConnection* held = nullptr);
  bool admit_call(std::uint32_t depth, Recursion* recursion);
  Task<Status> run_steps(const std::vector<Step>& steps, Flow& flow, Scope scope, LastRow& last);
  std::optional<Task<Status>> start_step(const Step& step, Flow& flow, const Scope& outer,
                                         LastRow& last);
  Task<Status> run_step(const Step& step, Flow& flow, const Scope& outer, LastRow& last);
  Task<Status> run_alone(const Step& step, Flow& flow, Scope outer, LastRow last);
  Task<> run_in_background(const Step& step, Flow flow, Scope outer, LastRow last);
  Task<Status> run_loop(const Step& step, Flow& flow, Scope outer);
  Task<Status> run_lane(const Step& step, Flow& flow, Scope outer, Items& items);
  Task<Status> run_once(const Step& step, Flow& flow, Scope scope, LastRow& last);
  Task<Status> run_transaction(const Step& step, Flow& flow, Scope scope, LastRow& last);
  Task<Status> run_atomically(const Step& step, Flow& flow, Scope scope, LastRow& last);
  Task<Status> join(std::vector<Task<Status>> branches);
  /// Adds contention to `work`, and counts the result as the endpoint's CPU time.
  Duration charge_work(Duration work, const Flow& flow);
  Task<> compute_and_wait(Duration elapsed, const Flow& flow);

  // requests.cpp
  Task<Status> send(const Step& step, Flow& flow, Scope scope, LastRow& last);
  static OpenTransaction* transaction_of(const Step& step, const Scope& scope);
  Caller* direct_caller(const Step& step, const Scope& scope);
  SentRequest begin_request(const Step& step, const Flow& flow, const Scope& scope,
                            const LastRow& last);
  Status end_request(const Step& step, Flow& flow, const Scope& scope, LastRow& last,
                     const SentRequest& sent, const Response& response);
  Request request_for(const Step& step, const Flow& flow, const Scope& scope, const LastRow& last);
  void add_query_cost(const Step& step, Request& request);
  Task<Response> call_upstream(const Step& step, const Flow& flow, const Scope& scope,
                               const Request& request);
  Task<Response> call_pooled(const Step& step, const Flow& flow, Request request);
  Duration pool_timeout(std::uint32_t route, const Flow& flow) const;
  /// What a step's calls take from its service's settings and driver, and what it overrides.
  CallOptions options_of(const Step& step) const;
  void guard_by_lock(const Step& step, const Flow& flow, Request& request);
  void report_failed_cache_read(const Step& step, Time asked, Time deadline);
  bool is_hit(const Step& step, const Request& request, const Response& response) const;
  void remember_version(const Step& step, Flow& flow, Key key, Value version) const;
  std::optional<StoreLog::Store> store_of(const Step& step) const;
  Key stored_key(const Step& step, Key key) const;
  std::vector<Key> rows_of(const Step& step, const Flow& flow, const Scope& scope);
  Bytes size_in(const Flow& flow, const Scope& scope);

  // conditions.cpp
  /// `expected`: nil if the key must have no row.
  Body if_unchanged(Value expected, std::optional<Duration> ttl, bool is_lock = false) const;
  Body condition_for(const Step& step, const Flow& flow, Key key) const;
  std::string_view seller_name() const;
  std::string_view store_name(std::uint32_t route) const;
  void record_sale(const Step& step, Key key, Value written, Value replaced);
  LockHolder* holder_of(const Step& step, const Flow& flow, Key key) const;
  void record_lock(const Step& step, Flow& flow, Key key, Value written);

  // cache_misses.cpp
  Task<Status> run_miss(const Step& step, Flow& flow, const Scope& scope, LastRow& last);
  Task<Status> load(const Step& step, Flow& flow, const Scope& scope, LastRow& last);
  Task<Status> lead_load(const Step& step, Flow& flow, Scope scope, LastRow& last);
  Task<Status> follow_load(const Step& step, std::shared_ptr<SharedLoad> shared, Flow& flow,
                           Scope scope, LastRow& last);
  Task<Status> load_with_lease(const Step& step, Flow& flow, Scope scope, LastRow& last);

  const Parameters& parameters_;
  Time next_cache_report_{};
  serving::Server server_;
  std::deque<UpstreamClient> clients_;  ///< by route
  /// In flight, by Step::number and key.
  std::map<std::pair<std::uint32_t, Key>, std::shared_ptr<SharedLoad>> loads_;
  RunState& run_;
  std::span<StepMeter> meters_;  ///< by Step::number
};

}  // namespace faultline::application
