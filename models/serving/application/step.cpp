#include "models/serving/application/step.hpp"

namespace faultline::application {

const ParameterList& step_parameters() {
  const auto steps = [](const char* name, std::vector<Step> Step::*member, const char* sentence) {
    return objects(name, member, "step", step_parameters, sentence);
  };
  static const ParameterTable<Step> table{
      distribution("work", &Step::work, Unit::duration,
                   "action: spend this CPU time; beside an action on a store, the CPU time of that "
                   "query there; elapsed time where `cpu_fraction` is set"),
      distribution("delay", &Step::delay, Unit::duration,
                   "action: wait this long off the CPU, as for a dependency that is not modelled; "
                   "beside an action on a store or cache, how long that query waits there"),
      text("get", &Step::get, "action: read the key from this service"),
      text("put", &Step::put,
           "action: write the key to this service; a cache gets the row that was last read or "
           "written"),
      text("delete", &Step::remove, "action: remove the key from this store, cache or set"),
      text("add", &Step::add,
           "action: add 1 to the counter, set or stock under the key at this service"),
      text("decrement", &Step::decrement,
           "action: take 1 from the `stock` under the key at this store; rejected if none is left"),
      text("compare_and_set", &Step::compare_and_set,
           "action: write the key to this store; rejected if the row has changed since the request "
           "read or wrote it"),
      text("hold", &Step::hold,
           "action: reserve the key at this store or cache, for `ttl`; rejected if it has a row"),
      text("scan", &Step::scan, "action: read `rows` rows from the key on at this service"),
      text("query", &Step::query, "action: send a query or search to this service"),
      text("transaction", &Step::transaction,
           "action: read and write the key and `rows` - 1 random ones atomically at this service; "
           "with `steps`, hold one pooled connection to it while they run"),
      text("call", &Step::call, R"(action: call "service" or "service/endpoint")"),
      text("publish", &Step::publish, R"(action: publish a record to "broker" or "broker/topic")"),
      steps("steps", &Step::steps, "action: run these steps in sequence"),
      steps("parallel", &Step::parallel, "action: run these steps at once and wait for all"),
      steps("one_of", &Step::one_of, "action: run one of these steps, chosen by `weight`"),
      distribution("respond", &Step::respond, Unit::size,
                   "action: end the request with a response of this size; without it the response "
                   "has the size of all that was read"),
      choice("fail", &Step::fail, "action: end the request with an error or a rejection",
             {{"conflict", Error::conflict, "as HTTP 409"},
              {"overloaded", Error::overloaded, "as HTTP 429"},
              {"unavailable", Error::unavailable, "as HTTP 503"},
              {"rejected", Error::mismatch,
               R"(an answer such as "sold out", which is no unavailability)"}}),
      choice("key", &Step::key,
             "the key of this step and of those nested in it; by default that of the enclosing "
             "step, and under `for_each` a fixed list of keys related to it",
             {{"request", KeySource::request, "the key of the request"},
              {"new", KeySource::fresh,
               "unique to the request, and the same for its retries (an idempotency key)"},
              {"random", KeySource::random, "drawn uniformly"}}),
      integer("keys", &Step::keys,
              "how many different keys there are: the key is taken modulo this; for random and "
              "related keys the service's `keys` by default")
          .between(1, 1e9),
      text("table", &Step::table, "a separate key space, for this step and those nested in it"),
      distribution("size", &Step::size, Unit::size,
                   "of what is sent, or of a row that was written before the run; applies to "
                   "nested steps, too; by default the workload's `value_size`, or 1kB in an "
                   "endpoint that only reads"),
      integer("rows", &Step::rows, "of a scan, 20 by default; of a transaction, 2")
          .between(1, longest_scan),
      integer("stock", &Step::stock, "of a decrement: how many each row has at first")
          .between(0, 1e15),
      duration("ttl", &Step::ttl,
               "of a hold, put or compare_and_set: the row expires after this time")
          .above(Duration::zero()),
      choice("read_from", &Step::read_from,
             "of a get, scan or query: which node serves it; as the store says by default",
             {{"leader", ReadPreference::leader, "the primary, which has the latest write"}}),
      boolean("coalesce", &Step::coalesce,
              "of a get from a cache: concurrent misses of a key at one node share one `on_miss`"),
      duration("lease", &Step::lease,
               "of a get from a cache: one miss of a key gets a lease of this length and fills the "
               "cache, unless a delete revokes it; the others wait")
          .above(Duration::zero()),
      number("weight", &Step::weight, Unit::none, "of a step in `one_of`; 1 by default").above(0.0),
      number("probability", &Step::probability, Unit::fraction, "share of requests that run it"),
      steps("otherwise", &Step::otherwise, "run when `probability` skips the step"),
      distribution("for_each", &Step::for_each, Unit::none,
                   "run the step this many times, each with a key of its own")
          .between(0, max_items),
      integer("concurrency", &Step::concurrency, "items of `for_each` in flight; 1 by default")
          .between(1, 10'000),
      boolean("wait", &Step::wait,
              "false: run it in the background; true by default, except for filling a cache"),
      steps("on_hit", &Step::on_hit, "run if a get, put or transaction finds a row under the key"),
      steps("on_miss", &Step::on_miss, "run if it finds none, or if a cache does not answer"),
      steps("on_failure", &Step::on_failure,
            "run if a call of the step, or of one nested in it, fails; the request then goes on"),
      steps("on_conflict", &Step::on_conflict,
            "run after a rejection, and instead of `on_failure` after a conflict (HTTP 409)"),
      steps("on_overloaded", &Step::on_overloaded,
            "run instead of `on_failure` after load shedding or a rate limit (HTTP 429)"),
      steps("on_unavailable", &Step::on_unavailable,
            "run instead of `on_failure` after a timeout or any other error (HTTP 503)"),
      boolean("optional", &Step::optional,
              "if the step fails, go on without it; the response counts as degraded"),
      duration("timeout", &Step::timeout,
               "of one attempt; by default the service's `timeout` or `cache_timeout`")
          .above(Duration::zero()),
      integer(
          "attempts", &Step::attempts,
          "maximum attempts, also of a write that may have happened, or of a transaction that is "
          "aborted; the service's by default")
          .between(1, 100),
      text("effect", &Step::effect,
           "names the business effect of a work, a delay or a write to a store, for the check "
           R"(at_most_once; effects such as "order.charge" and "order.ship" are checked for )"
           "all_or_nothing"),
  };
  return table;
}

std::optional<std::string> GivenAction::part() const {
  const std::size_t slash = target->find('/');
  return slash == std::string::npos ? std::nullopt : std::optional(target->substr(slash + 1));
}

std::vector<GivenAction> actions_of(const Step& step) {
  std::vector<GivenAction> given;
  const auto local = [&](bool is_given, Action action, const char* key) {
    if (is_given) given.push_back({action, key});
  };
  const auto remote = [&](const std::optional<std::string>& to, Action action, const char* key) {
    if (to) given.push_back({action, key, &*to});
  };
  remote(step.get, Action::get, "get");
  remote(step.put, Action::put, "put");
  remote(step.remove, Action::remove, "delete");
  remote(step.add, Action::add, "add");
  remote(step.scan, Action::scan, "scan");
  remote(step.query, Action::query, "query");
  remote(step.decrement, Action::decrement, "decrement");
  remote(step.compare_and_set, Action::compare_and_set, "compare_and_set");
  remote(step.hold, Action::hold, "hold");
  const bool is_block = step.transaction && !step.steps.empty();
  if (!is_block) remote(step.transaction, Action::transaction, "transaction");
  const bool is_query = !given.empty();  // A query's work and delay are its own cost.
  local(step.work && !is_query, Action::work, "work");
  local(step.delay && !is_query, Action::delay, "delay");
  if (is_block) remote(step.transaction, Action::transaction_block, "transaction");
  remote(step.call, Action::call, "call");
  remote(step.publish, Action::publish, "publish");
  local(!step.steps.empty() && !is_block, Action::sequence, "steps");
  local(!step.parallel.empty(), Action::parallel, "parallel");
  local(!step.one_of.empty(), Action::one_of, "one_of");
  local(step.respond.has_value(), Action::respond, "respond");
  local(step.fail.has_value(), Action::fail, "fail");
  return given;
}

}  // namespace faultline::application
