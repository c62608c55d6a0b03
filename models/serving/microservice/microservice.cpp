#include "models/serving/microservice/microservice.hpp"

#include <algorithm>
#include <memory>

#include "sim/components/rpc/together.hpp"
#include "sim/model/unheeded.hpp"

namespace faultline::microservice {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Microservice::parameters() {
  static const ParameterTable<Parameters> table{
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time of a request, before it asks those behind"),
      duration("work_per_key", &Parameters::work_per_key,
               "what each further key of a scan adds to that"),
      number("contention", &Parameters::contention, Unit::fraction,
             "of that, what each other node of the service adds, since they wait for each other"),
      number("coherence", &Parameters::coherence, Unit::fraction,
             "and what each pair of nodes adds, either way, since they have to agree"),
      distribution("wait", &Parameters::wait, Unit::duration,
                   "what else it takes beside the CPU: disks, locks, others that are not modelled"),
      number("answer_size", &Parameters::answer_size, Unit::size,
             "what it answers a read with, for each key, if it does so by itself"),
      duration("crowding", &Parameters::crowding,
               "by how much each request at work makes that wait longer for the next one"),
      integer("threads", &Parameters::threads,
              "requests that a node works on at once, the time included for which it waits for "
              "others; an event loop, which takes all, if it is not given")
          .between(1, 1'000'000),
      integer("queue", &Parameters::queue, "requests that wait for a thread at most; 0: none")
          .between(0, 1'000'000),
      integer("window", &Parameters::window,
              "requests that each node in front may have at a node here at once: others wait there "
              "until one is answered; any number if it is not given")
          .between(1, 1'000'000),
      choice("queue_discipline", &Parameters::queue_discipline,
             "who is served next, and who is shed",
             {{"fifo", QueueDiscipline::fifo, "the oldest; whoever finds the queue full is shed"},
              {"adaptive_lifo", QueueDiscipline::adaptive_lifo,
               "the newest, while the queue does not empty; if it is full, the oldest is shed"},
              {"codel", QueueDiscipline::codel,
               "the oldest, but those that have stood for too long are shed"},
              {"priority", QueueDiscipline::priority,
               "whoever matters most (the workload's `criticality`); if it is full, whoever "
               "matters least is shed"}}),
      duration("queue_target", &Parameters::queue_target, "what codel takes for a good wait")
          .above(0ns),
      duration("queue_interval", &Parameters::queue_interval,
               "for how long a queue has to stand before adaptive_lifo and codel do something")
          .above(0ns),
      choice(
          "concurrency_control", &Parameters::concurrency_control,
          "how a node finds out how many threads are enough, from `threads` on; it keeps to them "
          "if this is not given",
          concurrency_control_choices()),
      choice("calls", &Parameters::calls, "how it asks several services behind it",
             {{"in_turn", Calls::in_turn, "one after the other, the one with the data last"},
              {"at_once", Calls::at_once, "all at the same time"},
              {"look_aside", Calls::look_aside,
               "the second is a cache: it looks there before it asks the first"}}),
      integer("fan_out", &Parameters::fan_out,
              "requests to the service with the data that a read becomes; it needs them all")
          .between(1, 10'000),
      boolean("degrades", &Parameters::degrades,
              "whether it answers without those behind that fail, all but the one with the data"),
      boolean("fallback", &Parameters::fallback,
              "whether it answers a read by itself if those behind do not: with a default, which "
              "says nothing of the data"),
      included(&Parameters::call, call_parameters()),
  };
  return table;
}

void Microservice::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  settle_calls(parameters.call, out);
  const bool limited = parameters.threads || parameters.concurrency_control;
  if (!limited) {
    refuse_unheeded(Microservice::parameters(), &parameters,
                    {"queue", "queue_discipline", "queue_target", "queue_interval"},
                    "nobody queues where there are no threads to wait for (give threads)", out);
  } else if (parameters.queue == 0) {
    refuse_unheeded(Microservice::parameters(), &parameters,
                    {"queue_discipline", "queue_target", "queue_interval"},
                    "nobody may queue (give queue more than 0)", out);
  }
  if (parameters.calls == Calls::look_aside && service.upstreams.size() != 2) {
    out.problems.push_back(
        {"calls", "look_aside takes two services behind this one (the store, then its cache)"});
  }
  if (service.upstreams.empty() && parameters.fan_out > 1) {
    out.problems.push_back({"fan_out", "there is no service behind this one (give an upstream)"});
  }
  if (parameters.call.bulkhead.value_or(parameters.fan_out) < parameters.fan_out) {
    out.problems.push_back(
        {"bulkhead", "no read could ever have all that it needs (at least fan_out)"});
  }
  if (service.upstreams.empty() && parameters.fallback) {
    out.problems.push_back({"fallback", "nobody behind this one can fail (give an upstream)"});
  }
}

namespace {

Threads::Settings threads_of(const Parameters& parameters) {
  return {.threads = parameters.threads,
          .control = parameters.concurrency_control,
          .queue = {.discipline = parameters.queue_discipline,
                    .most = static_cast<std::uint32_t>(std::max<std::int64_t>(parameters.queue, 1)),
                    .target = parameters.queue_target,
                    .interval = parameters.queue_interval,
                    .classes = criticality_levels},
          .queues = parameters.queue > 0};
}

}  // namespace

Microservice::Microservice(Context& context, const Parameters& parameters)
    : ModelNode(context),
      parameters_(parameters),
      threads_(context.endpoint(), threads_of(parameters)) {
  for (const Upstream& upstream : context.service().upstreams) {
    behind_.push_back(std::make_unique<Caller>(context, upstream, parameters.call));
  }
  if (parameters.calls == Calls::look_aside) {
    look_aside_.emplace(context, *behind_[0], *behind_[1]);
  } else if (behind_.size() > 1) {
    std::vector<Caller*> others;
    for (std::size_t i = 1; i < behind_.size(); ++i) others.push_back(behind_[i].get());
    page_.emplace(context, std::move(others),
                  Composition::Settings{parameters.calls == Calls::at_once, parameters.degrades});
  }
}

Task<Response> Microservice::serve(Request request) {
  const std::uint32_t call = request.particulars().call;
  const EndpointId twin = request.particulars().twin;
  const bool dropped = begun_elsewhere_.has(call) || not_needed_.has(call);
  if (dropped) co_return turn_away(request, Turn::cancelled);
  const Turn turn = co_await threads_.take(request);
  if (turn != Turn::served) co_return turn_away(request, turn);
  if (twin != no_endpoint) {
    begun_here_.remember(call);
    faultline::tell<Node>(context_.endpoint(), twin, Cancellation{call, true});
  }
  const Time begun = context_.elapsed();
  const std::int64_t at_work = threads_.busy();
  const Response response = co_await work_on(request);
  std::optional<ConcurrencyLimit::Sample> sample;  // none of a request that was not finished
  if (response.error != Error::cancelled) {
    sample = {context_.elapsed() - begun, at_work, !response.accepted()};
  }
  threads_.give_back(sample);
  co_return response;
}

Response Microservice::turn_away(const Request& request, Turn turn) {
  const bool cancelled = turn == Turn::cancelled;
  emit(cancelled ? EventKind::request_cancelled : EventKind::request_shed, request.key);
  return refused(cancelled ? Error::cancelled : Error::overloaded);
}

void Microservice::cancel(const Cancellation& cancellation) {
  // If both have begun, both go on. What waits here of the same call the network has doubled, and
  // to say that it was dropped would be taken for the answer.
  if (cancellation.by_twin && begun_here_.has(cancellation.call)) return;
  if (threads_.cancel(cancellation.call)) return;
  // It is at work, or the news was faster, or there is nothing left to do.
  (cancellation.by_twin ? begun_elsewhere_ : not_needed_).remember(cancellation.call);
}

Task<Response> Microservice::work_on(Request request) {
  if (const auto refusal = refuse_if_pointless(request)) co_return *refusal;
  co_await compute(from_seconds(work_of(request) * stretch()));
  const Duration wait =
      parameters_.wait.sample_duration(random()) + parameters_.crowding * threads_.busy();
  if (wait > 0ns) {
    if (const auto refusal = refuse_if_pointless(request)) co_return *refusal;
    co_await sleep(wait);
  }
  if (behind_.empty()) co_return answer_to(request);
  if (const auto refusal = refuse_if_pointless(request)) co_return *refusal;
  const Response answer = co_await ask_behind(request);
  if (answer.accepted() || !parameters_.fallback || !request.reads()) co_return answer;
  emit(EventKind::answer_degraded, request.key);
  Response standard = answer_to(request);
  standard.quality = Quality::substitute;
  co_return standard;
}

/// In seconds.
double Microservice::work_of(const Request& request) {
  const double work = parameters_.work.sample(random());
  if (request.kind != OperationKind::scan) return work;
  return work + seconds(parameters_.work_per_key) * (request.keys_to_scan() - 1);
}

Response Microservice::answer_to(const Request& request) const {
  Response answer = succeeded();
  if (request.reads()) answer.size = parameters_.answer_size;
  if (request.kind == OperationKind::scan) answer.size *= request.keys_to_scan();
  return answer;
}

/// By how much work takes longer than on a node that is alone (the universal scalability law).
double Microservice::stretch() const {
  const auto nodes = static_cast<double>(context_.service().running);
  const double others = nodes - 1;
  return 1 + parameters_.contention * others + parameters_.coherence * nodes * others;
}

/// What to say if whoever asked has an answer already, or has stopped waiting, where that matters.
std::optional<Response> Microservice::refuse_if_pointless(const Request& request) {
  if (not_needed_.has(request.particulars().call)) return turn_away(request, Turn::cancelled);
  if (!parameters_.call.deadlines) return std::nullopt;
  if (context_.elapsed() < request.deadline) return std::nullopt;
  emit(EventKind::request_expired, request.key);
  return refused(Error::overloaded);
}

Task<Response> Microservice::ask_behind(Request request) {
  if (!page_) co_return co_await ask_many(request);
  co_return co_await page_->call(request, ask_many(request));
}

/// The request itself, and as many other reads beside it as a read becomes.
Task<Response> Microservice::ask_many(Request request) {
  if (parameters_.fan_out == 1 || !request.reads()) co_return co_await ask_for_data(request);
  std::vector<Task<Response>> calls;
  calls.push_back(ask_for_data(request));
  for (std::int64_t i = 1; i < parameters_.fan_out; ++i) {
    calls.push_back(ask_for_data(beside(request, request.key + static_cast<Key>(i))));
  }
  const std::vector<Response> answers = co_await together(context_.endpoint(), std::move(calls));
  const auto failed = std::find_if(answers.begin(), answers.end(),
                                   [](const Response& answer) { return !answer.accepted(); });
  if (failed != answers.end()) co_return *failed;
  Response whole = answers.front();
  for (const Response& answer : answers) {
    if (answer.degraded()) whole.lessen();
  }
  co_return whole;
}

Task<Response> Microservice::ask_for_data(Request request) {
  return look_aside_ ? look_aside_->call(request) : behind_.front()->call(request);
}

}  // namespace faultline::microservice
