#include "models/serving/server.hpp"

#include <algorithm>

#include "sim/model/unheeded.hpp"
#include "sim/model/when_running.hpp"

namespace faultline::serving {
namespace {

constexpr ResourceKind contention{"contention", "contention (wait_growth)", resources::quota};

microservice::Threads::Settings threads_of(const ServerSettings& settings) {
  return {.threads = settings.threads,
          .control = settings.concurrency_control,
          .queue = {.discipline = settings.queue_discipline,
                    .most = static_cast<std::uint32_t>(std::max<std::int64_t>(settings.queue, 1)),
                    .target = settings.queue_target,
                    .interval = settings.queue_interval,
                    .classes = criticality_levels},
          .queues = settings.queue > 0};
}

}  // namespace

const ParameterTable<ServerSettings>& server_parameters() {
  using namespace std::chrono_literals;
  static const ParameterTable<ServerSettings> table{
      number("contention", &ServerSettings::contention, Unit::fraction,
             "contention in the universal scalability law: fraction of `work` added for each other "
             "node of the service"),
      number("coherence", &ServerSettings::coherence, Unit::fraction,
             "coherence cost in the universal scalability law: fraction of `work` added for each "
             "ordered pair of nodes"),
      duration("wait_growth", &ServerSettings::crowding,
               "extra time off the CPU for each request in progress on the node"),
      integer("threads", &ServerSettings::threads,
              "size of a node's thread pool; a request holds its thread while it waits; by default "
              "an event loop without a limit (Tomcat: maxThreads)")
          .between(1, 1'000'000)
          .live(),
      integer("queue", &ServerSettings::queue,
              "maximum requests waiting for a thread; further ones are shed; 0: no queue")
          .between(0, 1'000'000)
          .live(),
      integer("window", &ServerSettings::window,
              "backpressure: maximum requests in flight from each calling node to a node of this "
              "service; the rest wait at the caller; unlimited by default")
          .between(1, 1'000'000),
      choice("queue_discipline", &ServerSettings::queue_discipline,
             "which queued request is served next, and which is shed",
             {{"fifo", QueueDiscipline::fifo,
               "oldest first; new requests are shed when the queue is full"},
              {"adaptive_lifo", QueueDiscipline::adaptive_lifo,
               "newest first while the queue does not drain; the oldest is shed when it is full"},
              {"codel", QueueDiscipline::codel,
               "oldest first, but requests that have waited too long are shed (CoDel)"},
              {"priority", QueueDiscipline::priority,
               "highest `criticality` of the workload first; the lowest is shed when the queue is "
               "full"}}),
      duration("queue_target", &ServerSettings::queue_target, "codel: target queueing delay")
          .above(0ns),
      duration("queue_interval", &ServerSettings::queue_interval,
               "how long the queue must stay non-empty before adaptive_lifo and codel act")
          .above(0ns),
      choice("concurrency_control", &ServerSettings::concurrency_control,
             "adaptive concurrency limit, which starts at `threads` (Netflix concurrency-limits); "
             "a fixed limit by default",
             concurrency_control_choices()),
  };
  return table;
}

void settle_server(const ServerSettings& settings, Settlement& out) {
  if (!settings.is_limited()) {
    refuse_unheeded(server_parameters(), &settings,
                    {"queue", "queue_discipline", "queue_target", "queue_interval"},
                    "has no effect without a thread pool (set threads, or remove it)", out);
  } else if (settings.queue == 0) {
    refuse_unheeded(server_parameters(), &settings,
                    {"queue_discipline", "queue_target", "queue_interval"},
                    "has no effect without a queue (set queue above 0, or remove it)", out);
  }
}

Server::Server(Context& context, const ServerSettings& settings)
    : context_(context), settings_(settings), threads_(context.endpoint(), threads_of(settings)) {}

Response Server::turn_away(const Request& request, microservice::Turn turn) {
  const bool cancelled = turn == microservice::Turn::cancelled;
  context_.emit(cancelled ? EventKind::request_cancelled : EventKind::request_shed, request.key);
  return refused(cancelled ? Error::cancelled : Error::overloaded);
}

void Server::cancel_twin(const Particulars& particulars) {
  begun_here_.remember(particulars.call);
  tell<Node>(context_.endpoint(), particulars.twin, Cancellation{particulars.call, true});
}

void Server::end(const Job& job, const Response& response) {
  std::optional<ConcurrencyLimit::Sample> sample;  // An unfinished request has none.
  if (settings_.concurrency_control && response.error != Error::cancelled) {
    sample = {context_.elapsed() - job.begun, job.concurrency, !response.accepted()};
  }
  threads_.give_back(sample);
}

void Server::cancel(const Cancellation& cancellation) {
  // If both twins have begun, both go on: a queued duplicate must not be answered as cancelled.
  if (cancellation.by_twin && begun_here_.has(cancellation.call)) return;
  if (threads_.cancel(cancellation.call)) return;
  // The request is running, has finished, or has not arrived yet.
  (cancellation.by_twin ? begun_elsewhere_ : not_needed_).remember(cancellation.call);
}

void Server::reconfigure() {
  when_running(context_, [this] { threads_.resize(threads_of(settings_)); });
}

double Server::work_factor() const {
  if (settings_.contention + settings_.coherence <= 0) return 1;
  const auto nodes = static_cast<double>(context_.service().running);
  const double others = nodes - 1;
  return 1 + settings_.contention * others + settings_.coherence * nodes * others;
}

ResourceWait Server::contend() {
  if (!contention_) contention_.emplace(context_.endpoint(), contention);
  return contention_->wait();
}

}  // namespace faultline::serving
