// The coordinator, which any node is for the clients that ask it; and the parameters.
#include "models/transactions/calvin/calvin.hpp"

#include <algorithm>

#include "sim/core/period.hpp"

namespace faultline::calvin {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Calvin::parameters() {
  static const ParameterTable<Parameters> table{
      included(&Parameters::partitioning, partitioning_parameters()),
      period("epoch", &Parameters::epoch,
             "how long the sequencer batches transactions before it logs them"),
      period("timeout", &Parameters::timeout,
             "how long a node waits for the shards, and the sequencer for a shard"),
      integer("log_limit", &Parameters::log_limit,
              "maximum logged transactions that some shard has not executed, as when it is down; "
              "at the limit the sequencer rejects new ones as overloaded")
          .between(1, 1e9),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time per transaction on each of its shards"),
      group_durability_choice(
          &Parameters::durability,
          "what the log and the data must survive before other nodes rely on them"),
  };
  return table;
}

Calvin::Calvin(Context& context, const Parameters& parameters, Durable& durable)
    : ModelNode(context),
      parameters_(parameters),
      durable_(durable),
      shards_(context.nodes(), parameters.partitioning),
      numbers_(context.self()),
      done_by_(context.nodes().size(), 0),
      received_(durable.done.get()),
      synced_(durable.done.get()) {}

void Calvin::start() {
  for (const Key key : durable_.records.keys()) holds(key, durable_.records.find(key)->value);
  spawn(follow_the_log());
  spawn(save_progress());
  if (durable_.may_lose(parameters_.durability)) spawn(flush_now_and_then(durable_));
  if (self() != sequencer()) return;
  keep_places();
  const Time now = context_.elapsed();
  if (now > Time{} && durable_.log.last() == 0) {
    // The disk is new, and shards have followed a log. The next one has to begin behind all that
    // there can have been in it: nothing grows by more than one entry a nanosecond.
    durable_.log.restart(static_cast<std::uint64_t>(now.time_since_epoch().count()));
  }
  ordered_ = durable_.log.first() - 1;  // what follows may not be on disk yet
  log_.set_capacity(static_cast<double>(parameters_.log_limit));
  report_log();
  spawn(end_epochs());
  for (std::size_t shard = 0; shard < nodes().size(); ++shard) spawn(feed(shard));
}

Task<Response> Calvin::serve(Request request) {
  const Shared<Statements> statements = statements_of(request);
  const std::uint64_t number = numbers_.next(context_.elapsed());
  const auto pending = std::make_shared<Pending>();
  pending->shards = shards_.owners_of(statements->reads()).size();
  pending_[number] = pending;
  Entry entry(number, statements, size_per_write(*statements, request.size));
  entry.cause = context_.endpoint().world().cause;
  tell(sequencer(), Submit(std::move(entry)));
  const bool answered = co_await pending->line.until(context_.endpoint(), 1, parameters_.timeout);
  pending_.erase(number);
  if (pending->refused) co_return refused(Error::overloaded);
  if (!answered) {  // it may be in the log, and then it will happen
    co_return statements->writes().empty() ? refused(Error::unavailable)
                                           : undecided(Error::indeterminate);
  }
  const Response response = shards_.gather(statements->reads(), pending->results);
  co_return request.statements() ? response : found(response.values[0], response.size);
}

void Calvin::on(EndpointId from, const Result& result) {
  const auto place = pending_.find(result.number);
  if (place == pending_.end()) return;
  const std::shared_ptr<Pending> pending = place->second;
  auto& results = pending->results;
  const bool heard = std::any_of(results.begin(), results.end(),
                                 [from](const auto& each) { return each.from == from; });
  if (result.refused) {
    pending->refused = true;
  } else if (!heard) {
    results.push_back({from, result});
  }
  if (pending->refused || results.size() == pending->shards) pending->line.reached(1);
}

}  // namespace faultline::calvin
