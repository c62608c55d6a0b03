// What clients see, and the life of a server. The algorithm's parts are in the files beside this.
#include "models/replication/raft/raft.hpp"

#include <algorithm>

#include "models/replication/limits.hpp"

namespace faultline::raft {

namespace {
/// A leader that cannot replicate refuses writes beyond this many that wait.
constexpr Index most_pending = 100'000;

/// Calls `visit(key, value)` for each row that the entries from `first` to `last` write.
template <class Visit>
void for_each_write(const Log& log, Index first, Index last, Visit visit) {
  for (Index index = first; index <= last; ++index) {
    const Entry& entry = log.at(index);
    if (entry.kind == Entry::Kind::write) visit(entry.command.key, entry.command.value);
    for (const auto& [key, value] : entry.further_rows()) visit(key, value);
    if (entry.kind != Entry::Kind::bundle) continue;
    for (const Rows::Row& row : written_rows(entry)) visit(row.key, row.value);
  }
}
}  // namespace

std::vector<Value> Durable::unapplied_writes() const {
  std::vector<Value> values;
  for (Index index = std::max(disk->log.first(), disk->applied.index + 1);
       index <= disk->log.last(); ++index) {
    const Entry& entry = disk->log.at(index);
    if (entry.kind == Entry::Kind::write) values.push_back(entry.command.value);
    for (const auto& row : entry.further_rows()) values.push_back(row.second);
  }
  return values;
}

Raft::Raft(Context& context, const Parameters& parameters, Durable& durable)
    : LedNode(context),
      parameters_(parameters),
      durable_(durable),
      clock_(context, parameters.clock_uncertainty) {
  const ServerContext server{context,    parameters, durable, leadership_,
                             followers_, entrusted_, *this};
  writer_ = make_log_writer(server);
  backend_ = make_backend(server);
  index_reads_ = make_index_reads(server, *writer_, backend_.get());
  // Nothing to take back after a power loss where nothing outlives even a crash.
  if (parameters_.durability == Durability::memory) durable_.set_journaled(false);
  if (parameters.transactions.isolation) {
    participant_.emplace(context, parameters.transactions, executor_,
                         static_cast<replication::Participant::Replica&>(*this));
  }
}

void Raft::start() {
  // An operator brings a new cluster up on empty disks at the start of the run; from then on an
  // empty disk is a lost one.
  const bool first_boot = context_.endpoint().queue().now() == Time{};
  if (first_boot) disk().complete.set(true);
  if (!first_boot) catch_up_.begin();
  std::vector<Key> keys;  // that this replica held before
  if (log().snapshot()) {
    for (const auto& [key, stored] : log().snapshot()->image.table) keys.push_back(key);
  }
  for_each_write(log(), log().first(), log().last(), [&](Key key, Value) { keys.push_back(key); });
  if (parameters_.durability == Durability::memory && !first_boot) {
    durable_.disk = std::make_unique<Durable::Disk>(durable_);
  }
  if (flawed(Flaw::forgets_its_vote)) disk().voted_for.set(0);
  membership_.rebuild(log(), context_.service());
  if (first_boot) disk().has_first_rows = membership_.replicas().has(my_number());
  restore_from_snapshot();
  for (const Key key : keys) {
    const StateMachine::Stored* stored = machine_.find(key);
    holds(key, stored != nullptr ? stored->value : nil);
  }
  report_applied_writes();
  writer_->recover();
  progress_.start_at(log().last(), context_.elapsed());
  if (durable_.journaled() && parameters_.durability == Durability::write) {
    spawn(flush_now_and_then(durable_));
  }

  // It may have heard a leader just before, and promised by that not to elect another for a while.
  if (!first_boot) last_heard_ = writer_->running_time();
  std::int64_t candidate = parameters_.first_candidate;
  if (candidate >= 0 && membership_.is_learner(static_cast<std::uint32_t>(candidate))) {
    candidate = configuration().members.lowest();
  }
  if (first_boot && candidate >= 0 && parameters_.initial.has_leader &&
      membership_.replicas().has(my_number())) {
    resume_first_term(static_cast<std::uint32_t>(candidate));
  } else if (first_boot && candidate == my_number()) {
    spawn(wait_for_leader(++timer_, Duration(1)));  // stands as soon as all are up
  } else {
    start_election_timer();
  }
}

/// A restarted server still holds the committed writes in its log, though it applies them again
/// only under a leader. An entry of the same term vouches for all before it.
void Raft::report_applied_writes() {
  const Index last = std::min(disk().applied.index, log().last());
  if (!log().has(last) || log().term_at(last) != disk().applied.term) return;
  for_each_write(log(), last_applied_ + 1, last,
                 [this](Key key, Value value) { holds(key, value); });
}

// ---- requests ----------------------------------------------------------------------------------

Task<Response> Raft::serve(Request request) {
  return backend_ ? backend_->serve(route(request), request.reads()) : route(std::move(request));
}

Task<Response> Raft::route(Request request) {
  if (request.reads() && can_read_locally()) {
    co_return co_await executor_.run(*this, &Raft::read_locally, request);
  }
  if (!leading() && request.reads() && parameters_.by_timestamp()) {
    co_return co_await executor_.run(*this, &Raft::read_at_timestamp, request);
  }
  if (!leading() && membership_.is_learner(my_number()))
    co_return refuse(request, Error::not_leader);
  // No leader will ever contact a server that is not a member.
  if (!leader() && parameters_.forward && parameters_.await_leader != false &&
      configuration().has(my_number())) {
    co_await hold(request, parameters_.timeout);
    // As in etcd, nothing is proposed for a client that has given up.
    if (context_.elapsed() >= request.deadline) co_return refuse(request, Error::unavailable);
  }
  if (!leading() && (!leader() || !parameters_.forward)) {
    co_return refuse(request, Error::not_leader);
  }
  if (request.reads() && index_reads_ && configuration().has(my_number()) && !lacks_first_rows()) {
    Response read = co_await executor_.run(*index_reads_, &IndexReads::read, request);
    if (leader() && !leading()) read.leader = *leader();
    co_return read;
  }
  if (leading()) co_return co_await lead(request);
  Response response = co_await writer_->forward(request, *leader());
  // Once this server has caught up, it answers such reads itself.
  if (request.reads() && parameters_.reads == Reads::serializable) response.leader = no_endpoint;
  co_return response;
}

ServerRole Raft::on(EndpointId, Hello) {
  const bool serves = roster().serves(my_number());
  const bool takes =
      leading() || (serves && parameters_.forward && configuration().has(my_number()));
  return {
      .term = current_term(),
      .leader = leader().value_or(no_endpoint),
      .takes_reads = takes || (serves && membership_.is_learner(my_number()) && can_read_locally()),
      .takes_writes = takes};
}

Task<Response> Raft::lead(Request request) {
  if (participant_) return participant_->serve(std::move(request));
  return executor_.run(*this, &Raft::process, std::move(request));
}

Task<Response> Raft::process(Request request) {
  if (rows_ != nullptr && request.reads()) {
    co_await find_rows(*rows_, request, [&] { return machine_.answer(request); });
  }
  if (!leading()) co_return refuse(request, Error::not_leader);
  if (transfer_.heir()) co_return refuse(request, Error::unavailable);
  if (request.reads() && parameters_.reads != Reads::log) co_return co_await read(request);
  if (log().last() - commit_index_ >= most_pending) {
    Resource(context_.endpoint(), replication::uncommitted_log).refuse();
    co_return refuse(request, Error::overloaded);
  }
  co_return co_await propose(request);
}

/// Puts a request into the log and answers when it has been executed.
Task<Response> Raft::propose(Request request) {
  const auto* condition = request.reads() ? nullptr : request.body().as<WriteCondition>();
  const Value before =
      condition != nullptr ? latest_value(request.key) : machine_.value_of(request.key);
  const auto* rows = request.body().as<WriteSet>();
  // A write without rows, or whose condition is false, goes through the log as a read.
  const bool writes = !request.reads() && (rows == nullptr || !rows->empty()) &&
                      (condition == nullptr || condition->admits(before, request.value));
  Entry entry;
  entry.kind = writes ? Entry::Kind::write : Entry::Kind::read;
  if (writes) entry.command = {request.key, request.value, request.size, request.session};
  if (rows != nullptr) entry.command.size = request.size;
  if (rows != nullptr && writes) entry.record = std::make_shared<FurtherRows>(*rows);
  entry.query_work = request.particulars().query_work.value_or(Duration::zero());
  if (writes) entrusted_.take(request.value);
  const Index index = append(entry);
  const Time stamp = log().last_stamp();
  if (!co_await executed(index)) {
    if (!writes) co_return refuse(request, Error::unavailable);
    // It stands in logs, and a later leader may yet commit it.
    co_return undecided(leading() ? Error::timeout : Error::indeterminate);
  }
  if (request.reads()) co_return machine_.answer(request);
  if (rows_ != nullptr) co_await rows_->taken_in();
  if (parameters_.by_timestamp() && !flawed(Flaw::skips_commit_wait)) {
    co_await sleep(clock_.until_after(stamp));  // commit wait
  }
  if (condition != nullptr) co_return writes ? replaced(before) : not_written(before);
  co_return machine_.answer_to(request, before);
}

/// What the key will hold once the whole log is applied.
Value Raft::latest_value(Key key) const {
  std::vector<Value> values{machine_.value_of(key)};
  for (Index index = last_applied_ + 1; index <= log().last(); ++index) {
    for_each_write(log(), index, index, [&](Key written, Value value) {
      if (written != key) return;
      const Entry& entry = log().at(index);
      const bool is_retry =
          entry.kind == Entry::Kind::write &&
          (machine_.repeats(entry.command) || std::ranges::count(values, value) > 0);
      if (!is_retry) values.push_back(value);
    });
  }
  return values.back();
}

/// As leader: whether all up to `index` is committed, and executed here; false if that takes too
/// long, or if it leads no longer.
Task<bool> Raft::executed(Index index) {
  if (visible() >= index) co_return true;
  co_return co_await commits_.until(context_.endpoint(), index, parameters_.timeout);
}

Gauges Raft::gauges() const {
  Gauges gauges;
  gauges.leads = leading();
  const Raft* ahead = leading() ? nullptr : lag_reference(leader(), progress_.last());
  if (ahead == nullptr || !ahead->membership_.replicas().has(my_number()) ||
      !roster().is_member(my_number()))
    return gauges;
  Index matching = std::min(log().last(), ahead->log().last());
  // A restart forgets the commit index. Entries that the leader has compacted then count as equal.
  const bool knows_commits = commit_index_ > (log().snapshot() ? log().snapshot()->last.index : 0);
  const Index agreed = std::max(commit_index_, knows_commits ? 0 : ahead->log().first() - 1);
  while (matching > agreed && log().term_at(matching) != ahead->log().term_at(matching)) {
    --matching;
  }
  matching = writer_->replicated(matching);
  if (apply_queue_.has_backlog()) matching = std::min(matching, last_applied_);
  gauges.replication_lag = progress_.lag_behind(ahead->progress_, matching, context_.elapsed());
  return gauges;
}

std::optional<ApplyProgress> Raft::apply_progress() const {
  const Raft* ahead = leading() ? nullptr : actual_leader(leader());
  if (ahead == nullptr) return std::nullopt;
  return ApplyProgress{last_applied_, ahead->log().last(), apply_queue_.threads(),
                       apply_queue_.length(), context_.endpoint().machine().waited(false)};
}

InspectedReplica Raft::inspect() const {
  return {.candidate = leadership_.is_candidate(),
          .term = current_term(),
          .voted_for = disk().voted_for.get(),
          .commit = committed(),
          .first = log().first(),
          .last = log().last()};
}

std::vector<EndpointId> Raft::acknowledgers(Index index) const {
  std::vector<EndpointId> all;
  for (std::uint32_t number = 0; leading() && number < followers_.size(); ++number) {
    if (followers_[number].match_index >= index) all.push_back(nodes()[number]);
  }
  return all;
}

InspectedEntry Raft::inspect_entry(Index index) const {
  const Entry& entry = log().at(index);
  switch (entry.kind) {
    case Entry::Kind::write:
      return {entry.term, "write", entry.command.key, entry.command.value};
    case Entry::Kind::read:
      return {entry.term, "read"};
    case Entry::Kind::record:
      return {entry.term, "record"};
    case Entry::Kind::bundle:
      return {entry.term, "bulk load"};
    case Entry::Kind::configuration:
      return {entry.term, "configuration"};
    case Entry::Kind::no_op:
      break;
  }
  return {entry.term, "no-op"};
}

}  // namespace faultline::raft
