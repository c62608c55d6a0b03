#include "models/partitioning/sharded/sharded.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "models/partitioning/sharded/clients_map.hpp"
#include "models/partitioning/sharded/gathering.hpp"
#include "sim/components/rpc/rpc_call.hpp"
#include "sim/components/rpc/together.hpp"

namespace faultline::sharded {

std::unique_ptr<KeyMap> Sharded::key_map(const Parameters& parameters) {
  if (parameters.routing == Routing::router) return nullptr;
  return std::make_unique<ClientsMap>(parameters);
}

Sharded::Sharded(Context& context, const Parameters& parameters)
    : ModelNode(context),
      parameters_(parameters),
      course_(parameters.own_course()),
      shards_(context, context.service().upstreams.front(), parameters.call),
      shared_(context, flawed(Flaw::shares_old_reads)),
      asked_for_(context.service().upstreams.front().copies) {
  const Crowds& crowds = parameters.crowds;
  if (crowds.hot_ttl) hot_.emplace(crowds.hot_above, *crowds.hot_ttl);
  if (!parameters.changes()) return;
  map_.emplace(context, context.service().upstreams[1], parameters.call);
  office_.emplace(context, parameters);
}

void Sharded::start() {
  history_.register_router(context_.number());
  const bool first_boot = context_.elapsed() == Time{};
  if (first_boot) divide_first_rows(context_, parameters_, course_, 0);
  if (parameters_.check_timeout) spawn(shards_.keep_pinging(*parameters_.check_timeout));
  if (!map_) return;
  spawn(keep_lease());
  spawn(move_keys());
}

/// Whenever this node holds the office. What was begun before stands still for ever.
Task<> Sharded::move_keys() {
  for (;;) {
    const std::optional<Time> alone_since = co_await office_->take();
    if (office_->holder() != self()) emit(mover_changed, office_->term());
    movers_.push_back(std::make_unique<Mover>(context_, parameters_, *office_));
    spawn(movers_.back()->run(alone_since));
    co_await office_->keep();
  }
}

Task<Response> Sharded::serve(Request request) {
  return parameters_.work.mean() > 0 ? work_first(std::move(request)) : route(std::move(request));
}

Task<Response> Sharded::work_first(Request request) {
  co_await compute(parameters_.work);
  co_return co_await route(std::move(request));
}

Task<Response> Sharded::route(Request&& request) {
  if (request.kind == OperationKind::scan) return gather(std::move(request));
  if (request.kind == OperationKind::query) return find_rows(std::move(request));
  if (request.kind == OperationKind::transaction) return transact(std::move(request));
  return hot_ ? answer_hot(std::move(request)) : fetch(std::move(request));
}

namespace {

/// A token says what one session has seen already: an answer for everybody could be older.
bool is_for_all(const Request& request) { return request.reads() && request.token.empty(); }

}  // namespace

Task<Response> Sharded::fetch(Request&& request) {
  const bool shared = parameters_.crowds.coalesce && is_for_all(request);
  return shared ? share(std::move(request)) : find(std::move(request));
}

/// Spares shards the reads of what everybody wants.
Task<Response> Sharded::answer_hot(Request request) {
  const Time asked = context_.elapsed();
  hot_->asked_for(request.key, asked);
  if (request.reads()) {
    if (auto known = hot_->answer(request.key, asked)) {
      // What says how a key was read goes with what was read. What a session knows altogether, it
      // keeps.
      if (context_.service().tokens.scope == TokenScope::session) known->token = {};
      emit(hot_read, request.key);
      co_return *known;
    }
  }
  const Response answer = co_await fetch(Request(request));
  if (!request.reads()) {
    hot_->written(request.key, context_.elapsed());
  } else {
    hot_->answered(request.key, answer, asked);
  }
  co_return answer;
}

/// How long whoever asks waits; as long as a router does, if nobody said.
Duration Sharded::patience_for(const Request& request) const {
  if (request.deadline == never) return parameters_.call.timeout;
  return std::max(request.deadline - context_.elapsed(), Duration::zero());
}

Task<Response> Sharded::share(Request read) {
  return shared_.read(read, patience_for(read),
                      [this](Request one) { return find(std::move(one)); });
}

namespace {

/// Where a salted key says which of its names it is; 0: the one that clients know.
constexpr unsigned behind_all_keys = 54;

Task<Response> call_leader(Caller& shard, Request request, CallOptions options) {
  RpcCall call(shard, request, options);
  Response response = co_await call;
  // A driver would take this error to be about the router, and stop using it for all shards.
  if (response.error == Error::not_leader) response.error = Error::unavailable;
  co_return response;
}

}  // namespace

Task<Response> Sharded::call_shard(std::uint32_t shard, const Request& request) {
  if (request.kind != OperationKind::transaction && request.body().as<Statement>() != nullptr)
    return send_access(shard, request);
  Caller& caller = shards_[shard];
  CallOptions options = caller.usual_options();
  if (parameters_.keep_deadline == true) options.timeout = patience_for(request);
  if (!parameters_.leader_timeout) return caller.call(request, options);
  options.leader_timeout = *parameters_.leader_timeout;
  return call_leader(caller, request, options);
}

/// Asks the shard that has the key.
Task<Response> Sharded::find(Request&& request) {
  return parameters_.crowds.salts > 1 ? find_salted(std::move(request))
                                      : find_one(std::move(request));
}

Task<Response> Sharded::find_one(Request&& request) {
  if (map_) return route_by_step(std::move(request));
  return call_shard(shard_of(request.key), request);
}

/// A read asks for any one of the key's names. A write goes to all, and has happened when it has
/// everywhere.
Task<Response> Sharded::find_salted(Request request) {
  const std::uint32_t salts = parameters_.crowds.salts;
  const auto ask_for = [&](std::uint64_t salt) {
    constexpr unsigned behind_all_sessions = 24;
    Request salted = request;
    salted.key = request.key | salt << behind_all_keys;
    // Of one session, a shard that has two of the names would take the second write for the first
    // once more.
    salted.session = request.session | static_cast<std::uint32_t>(salt) << behind_all_sessions;
    return find_one(std::move(salted));
  };
  if (request.reads()) co_return co_await ask_for(random().below(salts));
  std::vector<Task<Response>> writes;
  for (std::uint64_t salt = 0; salt < salts; ++salt) writes.push_back(ask_for(salt));
  const std::vector<Response> answers = co_await together(context_.endpoint(), std::move(writes));
  const auto refusals = std::count_if(answers.begin(), answers.end(), [](const Response& answer) {
    return answer.outcome == Outcome::failed;
  });
  if (std::cmp_equal(refusals, salts)) co_return answers.front();
  const bool everywhere = std::all_of(answers.begin(), answers.end(),
                                      [](const Response& answer) { return answer.accepted(); });
  co_return everywhere ? succeeded() : undecided(Error::indeterminate);
}

/// Scatters a scan to the shards and adds up what they have found.
Task<Response> Sharded::gather(Request scan) {
  while (map_ && !relies_on_map()) {
    if (!co_await first_reading(scan)) co_return refused(Error::unavailable);
  }
  if (map_ && has_lost_its_way(scan)) co_return redirect(scan);
  if (parameters_.balancing.by) asked_for_.add(scan.key, random());
  // The value is the first key's, and so is the token: another shard could wait for ever for what
  // it says.
  const std::uint32_t first = course().place_of(scan.key, lease_.step()).shard;
  const std::vector<ScanPart> parts = course().parts_of(scan, lease_.step());
  std::vector<Task<Response>> calls;
  std::uint64_t keys = 0;
  for (const ScanPart& part : parts) {
    Request some = scan;
    some.key = part.first;
    some.length = part.length;
    some.skip = 0;  // what belongs to earlier pages is known when all is here
    keys += part.length;
    if (part.shard != first) some.token = {};
    calls.push_back(map_ ? ask_shard(part.shard, some) : call_shard(part.shard, some));
  }
  emit(keys_scanned, keys);
  const std::vector<Response> answers = co_await together(context_.endpoint(), std::move(calls));
  const auto has_first_key = [&](const ScanPart& part) {
    return part.shard == first && part.first == scan.key;
  };
  const auto place = std::find_if(parts.begin(), parts.end(), has_first_key) - parts.begin();
  co_return added_up(answers, static_cast<std::size_t>(place));
}

// ---- queries ------------------------------------------------------------------------------------

/// Scatters a query to all shards and gathers the rows that they have found. A shard still has what
/// has moved away; where a key is now, its row counts.
Task<Response> Sharded::find_rows(Request query) {
  while (map_ && !relies_on_map()) {
    if (!co_await first_reading(query)) co_return refused(Error::unavailable);
  }
  const Step step = lease_.step();
  query.map = 0;
  query.token = {};  // what one shard has said, another could wait for for ever
  const std::vector<Bucket> asked = course().widest(step).members();
  std::vector<Task<Response>> calls;
  for (const std::uint32_t shard : asked) {
    if (given_up_.contains(shard)) co_return refused(Error::unavailable);
    calls.push_back(call_shard(shard, query));
  }
  const std::vector<Response> answers = co_await together(context_.endpoint(), std::move(calls));
  std::set<Key> under_way;
  std::set<Key> salted;
  const Response found = put_together(answers, [&](const FoundRow& row, std::size_t place) {
    const Course::Place now = course().place_of(row.key, step);
    if (parameters_.crowds.salts > 1) {  // of a row with several names one is enough
      return (now.under_way || now.shard == asked[place]) &&
             salted.insert(row.key % (Key{1} << behind_all_keys)).second;
    }
    if (now.under_way) under_way.insert(row.key);
    return !now.under_way && now.shard == asked[place];
  });
  if (under_way.empty() || !found.accepted()) co_return found;
  const std::vector<Key> keys(under_way.begin(), under_way.end());
  co_return co_await look_again(query, found, keys);
}

/// Of rows that are under way, one shard or the other has said that they are among those wanted:
/// whoever has them by now is asked whether they still are.
Task<Response> Sharded::look_again(Request query, Response found, std::vector<Key> keys) {
  std::vector<Task<Response>> reads;
  for (const Key key : keys) reads.push_back(route_by_step(beside(query, key)));
  const std::vector<Response> answers = co_await together(context_.endpoint(), std::move(reads));
  FoundRows rows = found.rows ? *found.rows : FoundRows();
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!answers[i].accepted()) co_return refused(answers[i].error);
    for (const Value value : answers[i].observed()) {
      const bool wanted = part_of(attribute_of(value), query.length) == query.key;
      if (wanted && rows.size() < most_found) rows.push_back({keys[i], value});
    }
  }
  if (!rows.empty()) found.rows = Shared<FoundRows>::make(std::move(rows));
  co_return found;
}

}  // namespace faultline::sharded
