// What clients and operators see: requests, reads, writes, and the life of a node.
#include "models/replication/leader_follower/leader_follower.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "models/replication/leader_follower/systems/redis_rdb.hpp"
#include "models/replication/limits.hpp"
#include "sim/components/rpc/redirect.hpp"

namespace faultline::leader_follower {

namespace {
/// A leader that cannot replicate refuses writes beyond this many that wait.
constexpr Index most_pending = 100'000;
/// How long a request waits for a new leader to apply its backlog, before it is refused.
constexpr Duration backlog_grace = std::chrono::milliseconds(5);

/// What a session knows: the position of the latest entry that it has read or written.
Position position_in(const Token& token) {
  return token.empty() ? Position{} : Position{token.words[0], token.words[1]};
}
Token token_of(const Position& position) {
  Token token;
  token.add(position.term);
  token.add(position.index);
  return token;
}

Task<Response> unavailable() { co_return refused(Error::unavailable); }
Task<Response> no_data() { co_return refused(Error::not_leader); }

/// Turns a read away to a node that the read preference puts first.
Task<Response> prefer(EndpointId node) {
  Response refusal = refused(Error::not_leader);
  refusal.body = Body::of(Redirect{node, true});
  co_return refusal;
}

}  // namespace

std::vector<EndpointId> LeaderFollower::replica_nodes(const Parameters& parameters,
                                                      const ServiceView& service, Key) {
  if (!parameters.witnesses && service.roster.is_fixed()) return service.nodes;
  const Members members(parameters, service);
  std::vector<EndpointId> replicas;
  for (std::size_t number = 0; number < service.nodes.size(); ++number) {
    if (members[number].acknowledges()) replicas.push_back(service.nodes[number]);
  }
  return replicas;
}

std::vector<Value> Durable::unapplied_writes() const {
  std::vector<Value> values;
  for (Index index = std::max(disk->log.first(), disk->table.applied() + 1);
       index <= disk->log.last(); ++index) {
    const Entry& entry = disk->log.at(index);
    values.push_back(entry.value);
    for (std::size_t place = 1; place < entry.rows(); ++place)
      values.push_back((*entry.write_set)[place].second);
  }
  return values;
}

LeaderFollower::LeaderFollower(Context& context, const Parameters& parameters, Durable& durable)
    : LedNode(context),
      parameters_(parameters),
      durable_(durable),
      storage_(make_storage(context, parameters.storage, durable.files)) {
  // Nothing to take back after a power loss where nothing outlives even a crash.
  if (parameters_.durability == Durability::memory) durable_.set_journaled(false);
  if (parameters_.log_flush_interval) durable_.set_journaled(true);
  if (parameters_.transactions.isolation) {
    participant_.emplace(context, parameters.transactions, executor_,
                         static_cast<replication::Participant::Replica&>(*this));
  }
}

void LeaderFollower::start() {
  // An operator brings a new cluster up on empty disks at the start of the run; from then on an
  // empty disk is a lost one.
  const bool first_boot = context_.endpoint().queue().now() == Time{};
  const bool was_saved = std::exchange(durable_.was_saved, false);
  if ((parameters_.restarts_empty() || parameters_.log_flush_interval) && !first_boot &&
      !was_saved) {
    const std::vector<Key> keys = disk().table.keys();
    if (parameters_.restarts_empty()) {
      durable_.disk = std::make_unique<Durable::Disk>(durable_);
      if (durable_.snapshot) load_snapshot(*durable_.snapshot, disk());
    } else {
      durable_.lose_unstable();  // The log buffer has died with the process.
    }
    for (const Key key : keys) {
      if (disk().table.find(key) == nullptr) holds(key, nil);
    }
  }
  for (const Key key : disk().table.keys()) {
    const Stored& stored = *disk().table.find(key);
    replay_.observe(stored.stamp);
    holds(key, stored.value);
  }
  writer_->mark_persisted(log().last());
  replay_.progress().start_at(disk().table.applied(), context_.elapsed());

  if (parameters_.durability == Durability::write && !writer_->start_periodic_sync() &&
      durable_.journaled()) {
    spawn(flush_now_and_then(durable_));
  }

  if (!parameters_.save_points.empty())
    spawn(take_snapshots(context_.endpoint(), parameters_, durable_, first_boot || was_saved));

  if (!parameters_.elects()) leadership_.set_leader(group_.appointment().leader);
  if (first_boot) {
    disk().member.set(true);
    disk().has_first_rows = true;
  }
  if (!first_boot && group_.own().has_data) recovery_.begin_catch_up();
  failover_->started(first_boot);
  if (parameters_.min_replicas_to_write > 0) connections_.keep(nodes());
  if (!first_boot) connections_.open_after_restart();
  if (!disk().member.get()) {
    spawn(recover());
  } else if (!first_boot && parameters_.durability == Durability::fsync &&
             writer_->waits().restart && group_.own().has_data) {
    spawn(sync_and_join());
  } else {
    failover_->join(first_boot);
  }
}

ServerRole LeaderFollower::on(EndpointId, Hello) {
  ServerRole role{.term = term(), .quorum_silence = parameters_.election_timeout_min};
  if (writer_->is_unresponsive()) return role;
  if (leading()) {
    role.leader = self();
    role.quorum_silence =
        now() - std::max(followers_.majority_contact(), leadership_.reign_began());
  } else if (leadership_.leader() && leadership_.hears_leader()) {
    role.leader = *leadership_.leader();
    role.quorum_silence = now() - leadership_.last_heard();
  }
  if (group_.own().state != MemberState::member && !leading()) return role;
  role.takes_writes = leading() || (parameters_.forward && role.leader != no_endpoint);
  if (*parameters_.read_from == ReadFrom::leader) {
    role.takes_reads = role.takes_writes;
  } else if (leading()) {
    role.takes_reads = *parameters_.read_from != ReadFrom::followers;
    role.last_resort = *parameters_.read_from == ReadFrom::prefer_followers;
  } else {
    role.takes_reads = group_.own().has_data && has_readable_data() &&
                       (parameters_.serve_stale || (leadership_.leader() && is_synced()));
    role.last_resort = !group_.own().has_data || *parameters_.read_from == ReadFrom::prefer_leader;
  }
  return role;
}

// ---- requests -----------------------------------------------------------------------------------

Task<Response> LeaderFollower::serve(Request request) {
  if (failover_->refusal()) return unavailable();
  if (group_.own().state == MemberState::joining) return no_data();
  if (request.reads() && *parameters_.read_from != ReadFrom::leader) {
    if (!group_.own().has_data && !parameters_.forward && !needs_leader(request)) {
      // Clients learn to read elsewhere, and that a witness is not even a last resort.
      return leadership_.leader() && !request.particulars().last_resort
                 ? prefer(*leadership_.leader())
                 : no_data();
    }
    if (needs_leader(request) || !group_.own().has_data) {
      return leading() ? lead(request) : read_at_leader(request);
    }
    if (*parameters_.read_from == ReadFrom::prefer_leader && !leading() && leadership_.leader() &&
        leadership_.hears_leader() && !request.particulars().last_resort) {
      return parameters_.forward ? read_at_leader(request) : prefer(*leadership_.leader());
    }
    const bool forwards = leading() && passes_on(request);
    if (!forwards && parameters_.has_linearizable_reads())
      return leading() ? lead(request) : unavailable();
    return forwards ? ask_follower(request)
                    : executor_.run(*this, &LeaderFollower::read_here, request);
  }
  return leading() ? lead(request) : ask_leader(request);
}

/// Whether the read asks for the leader, or its session has written within sticky_for.
bool LeaderFollower::needs_leader(const Request& read) const {
  if (read.particulars().at_primary) return true;
  if (!sticky() || read.token.empty()) return false;
  const Time written{Duration(static_cast<Duration::rep>(position_in(read.token).index))};
  return context_.elapsed() < written + *parameters_.sticky_for;
}

Task<Response> LeaderFollower::read_at_leader(Request request) {
  Response response = co_await ask_leader(request);
  response.leader = no_endpoint;  // the next read may well be answered here
  co_return response;
}

Task<Response> LeaderFollower::read_here(Request request) {
  if (writer_->is_blocked()) co_await writer_->unblocked();
  if (storage_) co_await find_rows(request);
  if (!has_readable_data()) {
    // A real server refuses the connection, on which its clients try the next node.
    const bool is_closed = !parameters_.forward || !parameters_.serve_stale;
    co_return refused(is_closed ? Error::not_leader : Error::unavailable);
  }
  if (!parameters_.serve_stale && !leading() && !is_synced()) {
    co_return refused(Error::not_leader);
  }
  if (parameters_.keeps_sessions()) co_return co_await read_in_session(request);
  if (lacks_first_rows() && !leading()) emit(empty_read);
  Response response = read_table(request);
  if (sticky()) response.token = request.token;
  co_return response;
}

/// As of what is here, if the session knows no more; and not before it is certain to stay. Terms
/// only grow along a log, and a later leader has all that was committed before; so of two ends of
/// what is committed, the later in (term, index) has all that the other has.
Task<Response> LeaderFollower::read_in_session(Request request) {
  const Position known = position_in(request.token);
  if (committed_end() < known) {
    if (parameters_.sessions == Sessions::forward && !leading()) {
      if (parameters_.forward) co_return co_await read_at_leader(request);
      // A redirect would not do, since the leader sends reads back to the followers.
      if (!leadership_.leader()) co_return refused(Error::not_leader);
      Response response = co_await forward_to_leader(request, *leadership_.leader());
      response.leader = no_endpoint;
      co_return response;
    }
    const bool caught_up = co_await commits(known, timeout_for(request));
    if (!caught_up) co_return refused(Error::unavailable);
  }
  Response response = read_table(request);
  const Position seen = seen_by(request);
  // The table is ahead of commit_ after a restart, and with read_uncommitted.
  if (seen.index > commit_ && !flawed(Flaw::shows_uncommitted)) {  // the flaw: at once
    const bool stays = co_await commits(seen, timeout_for(request));
    if (!stays || log().term_at(seen.index) != seen.term) co_return refused(Error::unavailable);
  }
  give_token(request, seen, response);
  co_return response;
}

/// Waits until it is committed and this node knows that; false if that takes too long.
Task<bool> LeaderFollower::commits(Position position, Duration timeout) {
  co_return co_await session_reads_.until(context_.endpoint(), position, timeout);
}

/// The session has seen this, and what it knew before. A sticky one keeps the time of its last
/// write in place of an index, as a cookie does.
void LeaderFollower::give_token(const Request& request, Position seen, Response& response) const {
  if (parameters_.keeps_sessions()) {
    response.token = token_of(std::max(position_in(request.token), seen));
  } else if (sticky()) {
    const auto time = static_cast<Index>(context_.elapsed().time_since_epoch().count());
    response.token = request.reads() ? request.token : token_of({0, time});
  }
}

/// Clients that were redirected, or found this node by chance, then come here directly.
void LeaderFollower::name_leader(const Request& request, Response& response) const {
  if (parameters_.forward || group_.peers().empty()) return;
  if (!request.reads() || *parameters_.read_from == ReadFrom::leader) response.leader = self();
}

/// Whoever has seen one position of the log has seen all before it.
JoinTokens LeaderFollower::join_tokens(const Parameters&) {
  return [](const Token& one, const Token& other) {
    return position_in(one) < position_in(other) ? other : one;
  };
}

/// Where in the log the value of `key` comes from.
Position LeaderFollower::written_at(Key key) const {
  const Stored* stored = disk().table.find(key);
  return stored != nullptr ? Position{log().term_at(stored->index), stored->index} : Position{};
}

/// Up to where in the log the answer to a read shows something: a query, whatever is in the table.
Position LeaderFollower::seen_by(const Request& read) const {
  if (read.kind != OperationKind::query && !read.statements()) return written_at(read.key);
  const Index applied = disk().table.applied();
  return {log().term_at(applied), applied};
}

/// Answers as the leader.
Task<Response> LeaderFollower::lead(Request request) {
  if (participant_) return participant_->serve(std::move(request));
  return executor_.run(*this, &LeaderFollower::process, std::move(request));
}

Task<Response> LeaderFollower::process(Request request) {
  if (request.reads() && writer_->is_blocked()) co_await writer_->unblocked();
  if (storage_ && request.reads()) co_await find_rows(request);
  if (request.reads() && is_being_promoted() && replay_.remaining_delay() > Duration::zero())
    co_await sleep(replay_.remaining_delay());
  if (replay_.queue().has_backlog()) {
    co_await sleep(backlog_grace);
    if (replay_.queue().has_backlog()) co_return refuse(request, Error::unavailable);
  }
  if (!leading()) co_return refuse(request, Error::not_leader);

  // A leader that was deposed does not know it. Before it says anything on its own authority, it
  // has to make sure; a write that waits for a majority makes sure by that.
  const bool alone = request.reads() || (*parameters_.replication == Replication::asynchronous &&
                                         !parameters_.has_linearizable_reads());
  if (alone && parameters_.fenced() && !may_answer_at_once() &&
      !co_await sure_to_lead(timeout_for(request))) {
    co_return refuse(request, Error::unavailable);
  }
  if (request.reads()) {
    Response response = read_table(request);
    give_token(request, seen_by(request), response);
    name_leader(request, response);
    co_return response;
  }

  if (!leading()) co_return refuse(request, Error::not_leader);
  if (switchover_.draining() || !has_enough_replicas())
    co_return refuse(request, Error::unavailable);
  if (log().last() - commit_ >= most_pending) {
    Resource(context_.endpoint(), replication::uncommitted_log).refuse();
    co_return refuse(request, Error::overloaded);
  }
  Entry entry;
  entry.key = request.key;
  entry.value = request.value;
  entry.size = request.size;
  entry.stamp = replay_.next_stamp();
  entry.query_work = request.particulars().query_work.value_or(Duration::zero());
  entry.session = request.session;
  if (const auto* rows = request.body().as<WriteSet>(); rows != nullptr && rows->size() > 1)
    entry.write_set = keep(*rows);
  const auto held = [&] {
    const Stored* stored = disk().table.find(request.key);
    return stored != nullptr ? stored->value : nil;
  };
  Value before = held();
  const auto* condition = request.body().as<WriteCondition>();
  const bool exact = condition != nullptr;
  Index deciding = exact && parameters_.read_uncommitted ? written_at(request.key).index : 0;
  for (Index pending = disk().table.applied() + 1; exact && pending <= log().last(); ++pending) {
    const Entry& earlier = log().at(pending);  // a leader's first entry has no value
    if (earlier.key != request.key || earlier.value == nil) continue;
    before = earlier.value;
    deciding = pending;
  }
  if (exact && !condition->admits(before, request.value)) {
    // A no is a read: of what is committed, at a leader that is sure to lead.
    bool sure = true;
    if (commit_ < deciding) {
      sure = co_await commits_.until(context_.endpoint(), deciding, timeout_for(request));
    } else if (!alone && parameters_.fenced() && !may_answer_at_once()) {
      sure = co_await sure_to_lead(timeout_for(request));
    }
    co_return sure ? not_written(before) : refuse(request, Error::unavailable);
  }
  entrusted_.take(request.value);
  if (commits_locally()) keep_versions(entry);
  const Index index = append(entry);
  const Position written{term(), index};
  if (commits_locally() && entry.value != nil) participant_->committed_locally(entry.key);
  if (writer_->is_blocked()) {  // `timeout` is only for other nodes
    co_await writer_->unblocked();
    if (!leadership_.leads(written.term)) co_return undecided(Error::indeterminate);
  }
  bool committed = commit_ >= index;
  if (!committed && parameters_.ack_timeout) {
    committed = co_await is_acknowledged(index, timeout_for(request));
  } else if (!committed) {
    committed = co_await commits_.until(context_.endpoint(), index, timeout_for(request));
  }
  if (!committed) {
    // It stands in logs, from which a later leader may yet bring it to life.
    co_return undecided(leading() ? Error::timeout : Error::indeterminate);
  }
  // A second attempt may find that others have written since the first. It replaces nothing.
  Response response = exact || held() == request.value ? replaced(before) : succeeded();
  give_token(request, written, response);
  name_leader(request, response);
  co_return response;
}

bool LeaderFollower::has_enough_replicas() const {
  return parameters_.min_replicas_to_write == 0 ||
         std::cmp_greater_equal(good_replicas(), parameters_.min_replicas_to_write);
}

bool LeaderFollower::is_behind_session(const Request& read) const {
  return parameters_.keeps_sessions() && committed_end() < position_in(read.token);
}

std::size_t LeaderFollower::good_replicas() const {
  if (!failover_->has_linked_replicas()) return 0;
  return followers_.good_replicas(connections_);
}

/// Waits for the commit, and after ack_timeout no longer for any follower.
Task<bool> LeaderFollower::is_acknowledged(Index index, Duration timeout) {
  const Term written_in = term();
  const bool in_time =
      co_await commits_.until(context_.endpoint(), index, *parameters_.ack_timeout);
  if (in_time || !leadership_.leads(written_in)) co_return in_time;
  if (writer_->persisted() >= index) followers_.stop_waiting();
  advance_commit();
  if (commit_ >= index) co_return true;
  co_return co_await commits_.until(context_.endpoint(), index, timeout);
}

Duration LeaderFollower::timeout_for(const Request& request) const {
  if (parameters_.keep_deadline != true) return parameters_.timeout;
  return std::max(parameters_.timeout, time_left(request));
}

Task<Response> LeaderFollower::forward_to_leader(const Request& request, EndpointId leader) {
  const Duration timeout = timeout_for(request);
  // Equal rounds of at most call_timeout(), so that the last one ends at the timeout.
  const auto rounds = (timeout - Duration(1)) / call_timeout() + 1;
  return pass_on(request, leader, timeout / rounds, [this, leader, left = rounds]() mutable {
    return --left > 0 && leadership_.leader() == leader && leadership_.hears_leader();
  });
}

Task<Response> LeaderFollower::ask_leader(Request request) {
  if (!parameters_.forward) {
    Response refusal = refuse(request, Error::not_leader);
    if (refusal.error == Error::not_leader && leadership_.leader() &&
        (leadership_.hears_leader() || !parameters_.elects())) {
      refusal.body = Body::of(Redirect{*leadership_.leader()});
    }
    co_return refusal;
  }
  // Without elections the leader is known even when it cannot be reached; silence tells.
  const bool silent = parameters_.failover != Failover::election && !leadership_.hears_leader();
  if (!leadership_.leader() || silent) {
    co_return refuse(request, leadership_.leader() ? Error::unavailable : Error::not_leader);
  }
  co_return co_await forward_to_leader(request, *leadership_.leader());
}

bool LeaderFollower::serves_reads(const Follower& follower) const {
  const Duration silence = 2 * parameters_.heartbeat + 4 * context_.distance(follower.node);
  return follower.has_data && group_.member(follower.node).state == MemberState::member &&
         !(follower.in_snapshot && copy_.is_used() && !reads_during_copy()) &&
         now() <= std::max(follower.contact, leadership_.reign_began()) + silence;
}

bool LeaderFollower::passes_on(const Request& read) const {
  return *parameters_.read_from == ReadFrom::followers ||
         (*parameters_.read_from == ReadFrom::prefer_followers && !read.particulars().last_resort &&
          std::ranges::any_of(followers_,
                              [this](const Follower& each) { return serves_reads(each); }));
}

/// Passes a read on to the nearest follower that answers, round robin among equally near ones.
Task<Response> LeaderFollower::ask_follower(Request request) {
  std::vector<NodeOrder::Place> heard;
  for (const Follower& candidate : followers_) {
    if (serves_reads(candidate))
      heard.push_back({context_.distance(candidate.node), candidate.node});
  }
  if (heard.empty()) co_return refused(Error::unavailable);
  const NodeOrder order(Contact::nearest, std::move(heard));
  Route route(order, reads_passed_++, 0, request.key);
  if (!parameters_.forward) co_return co_await prefer(route.next());
  request.sees_resets = true;
  const bool has_fallback = *parameters_.read_from != ReadFrom::followers;
  const Duration timeout = has_fallback ? call_timeout() : timeout_for(request);
  for (std::size_t tried = 0; tried < order.size(); ++tried) {
    const auto answer = co_await forward(route.next(), request, timeout);
    if (!answer) break;
    if (answer->accepted()) co_return *answer;
  }
  if (!has_fallback) co_return refused(Error::unavailable);
  co_return co_await executor_.run(*this, &LeaderFollower::read_here, request);
}

/// Has the storage engine find what the request reads.
Task<> LeaderFollower::find_rows(const Request& request) {
  if (request.kind == OperationKind::query) return find_scattered(read_table(request));
  const bool scans = request.kind == OperationKind::scan;
  return storage_->read(request.key, scans ? request.keys_to_scan() : 1);
}

/// Rows that have an attribute in common lie anywhere. (The index itself is in memory.)
Task<> LeaderFollower::find_scattered(Response answer) {
  if (!answer.rows) co_return;
  for (const FoundRow& row : *answer.rows) co_await storage_->read(row.key);
}

Response LeaderFollower::read_table(const Request& request) const {
  if (request.kind == OperationKind::transaction) return read_snapshot(*request.statements());
  if (request.kind == OperationKind::query) {
    return found(replay_.attribute_index().find(request),
                 [this](Key key) { return disk().table.find(key)->size; });
  }
  const Stored* stored = parameters_.has_majority_reads()
                             ? disk().table.find_as_of(request.key, disk().majority_commit)
                             : disk().table.find(request.key);
  Response response = stored != nullptr ? found(stored->value, stored->size) : succeeded();
  if (request.kind == OperationKind::scan) {
    for (Key key = request.key + 1; key < request.key + request.keys_to_scan(); ++key) {
      if (const Stored* more = disk().table.find(key)) response.size += more->size;
    }
  }
  response.size += first_rows().met_by(request, [this](Key key) { return disk().table.find(key); });
  return response;
}

// ---- reads that see the latest write ------------------------------------------------------------

bool LeaderFollower::shows_own_term() const {
  if (parameters_.initial.has_leader && leadership_.is_initial()) return true;
  return (parameters_.read_uncommitted ? disk().table.applied() : commit_) >=
         leadership_.reign_start();
}

/// All that was acknowledged in earlier terms is here, and nobody else can lead yet.
bool LeaderFollower::may_answer_at_once() const {
  return shows_own_term() && failover_->lease_holds();
}

/// The same, with waiting: for the first entry of the term, and for a majority to say that it still
/// follows (Ongaro 2014, section 6.4).
Task<bool> LeaderFollower::sure_to_lead(Duration timeout) {
  if (flawed(Flaw::reads_unconfirmed)) co_return true;  // the flaw: who leads, knows it
  const Time asked = now();
  WaitingLine<Index>& shown = parameters_.read_uncommitted ? applications_ : commits_;
  if (!shows_own_term() &&
      !co_await shown.until(context_.endpoint(), leadership_.reign_start(), timeout)) {
    co_return false;
  }
  if (!leading()) co_return false;
  if (feedback_->confirms_by_commit()) {
    const Index index = append(Entry{});
    if (commit_ >= index) co_return true;
    co_return co_await commits_.until(context_.endpoint(), index, timeout);
  }
  for (Duration left = timeout;; left -= parameters_.timeout) {
    const bool confirmed = co_await failover_->confirm(asked);
    if (confirmed || !leading() || now() == asked || left <= parameters_.timeout)
      co_return confirmed;
  }
}

Gauges LeaderFollower::gauges() const {
  Gauges gauges;
  gauges.leads = leading();
  if (const LeaderFollower* ahead =
          leading() || !group_.own().acknowledges()
              ? nullptr
              : lag_reference(leadership_.leader(), replay_.progress().last())) {
    const Index matching = log().common_with(ahead->log().epochs(), ahead->log().last());
    gauges.replication_lag =
        replay_.progress().lag_behind(ahead->replay_.progress(), matching, context_.elapsed());
  }
  if (storage_) storage_->show(gauges);
  return gauges;
}

std::optional<ApplyProgress> LeaderFollower::apply_progress() const {
  const LeaderFollower* ahead = leading() ? nullptr : actual_leader(leadership_.leader());
  if (ahead == nullptr) return std::nullopt;
  return ApplyProgress{disk().table.applied(), ahead->log().last(), replay_.queue().threads(),
                       replay_.queue().length(), context_.endpoint().machine().waited(false)};
}

InspectedReplica LeaderFollower::inspect() const {
  return {.candidate = leadership_.is_candidate(),
          .term = term(),
          .voted_for = disk().voted_for.get(),
          .commit = committed(),
          .first = log().first(),
          .last = log().last()};
}

std::vector<EndpointId> LeaderFollower::acknowledgers(Index index) const {
  std::vector<EndpointId> all;
  for (const Follower& each : followers_) {
    if (leading() && each.has_data && each.match >= index) all.push_back(each.node);
  }
  return all;
}

InspectedEntry LeaderFollower::inspect_entry(Index index) const {
  const Entry& entry = log().at(index);
  if (entry.value != nil) return {entry.term, "write", entry.key, entry.value};
  if (entry.deletes()) return {entry.term, "delete", entry.key};
  return {entry.term, entry.unwritten > 0 ? "bulk load" : "no-op"};
}

}  // namespace faultline::leader_follower
