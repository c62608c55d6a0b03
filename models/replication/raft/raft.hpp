// Raft: a replicated log by elected leaders, "in search of an understandable consensus algorithm"
// (Ongaro and Ousterhout, USENIX ATC 2014; Ongaro, "Consensus: bridging theory and practice",
// Stanford 2014, here "dissertation"). etcd, Consul, CockroachDB and TiKV agree by it. Use it for a
// store that stays linearizable and available as long as a majority can talk to each other.
//
// Its question is how several servers can keep one and the same log although any of them may crash
// and messages may be lost, late, doubled and out of order. Its answer comes in parts:
//
// Terms. Time is divided into terms, numbered upwards; each begins with an election and has at most
//   one leader. Every message carries its sender's term. Who meets a higher one adopts it and is a
//   follower from then on; what comes from a lower one is refused (section 5.1).
// Elections (election.cpp). A follower that has heard nothing for its *election timeout* stands as
//   a candidate in the next term. Timeouts are drawn at random, so that seldom two stand at once
//   and split the vote. A server has one vote a term, remembers it on disk, and gives it only to a
//   candidate whose log is at least as up to date as its own (sections 5.2, 5.4.1).
// Replication (replication.cpp). The leader appends entries to its log and has followers do the
//   same. A follower takes entries only if it has the one before them, of the same term; so logs
//   that agree on one entry agree on all before it. Where they differ, the leader's is right.
// Commitment. An entry is committed, and safe for ever, once a majority has it: no candidate
//   without it finds a majority of votes. But this argument holds for entries of the leader's own
//   term only; older ones are committed by a newer one behind them (section 5.4.2, Figure 8). That
//   is why a leader begins its term with an empty entry.
// Reads (reads.cpp). A leader may have been deposed without knowing it. It makes sure by putting
//   the read into the log, by asking a majority whether it still leads, or by a lease, which trusts
//   clocks (dissertation, section 6.4). With clocks of known error, any server can answer, as in
//   Spanner. A serializable read, as etcd calls it, skips all this and may be stale.
// Membership (membership.cpp). Members change by an entry in the log, through a time in which old
//   and new members must both agree (section 6). A leader can also hand over on purpose. A
//   *learner* gets the log but has no vote (dissertation, section 4.2.1); as in etcd, it refuses
//   whatever needs the leader.
// Snapshots (snapshot.cpp). The state machine's contents stand for the beginning of the log, on
//   disk and for followers too far behind (section 7).
// The disk (log_writer.hpp). Entries are synced in groups, and only their acknowledgement waits.
//
// Where etcd and CockroachDB depart from this, a class under systems/ does it (systems.hpp).
//
// What must be on disk before a server answers: its term, its vote, its log. A server that loses
// its disk is not the server that it was, and Raft promises nothing if it comes back under its old
// name. Here it first catches up with a leader and does not vote until then, which helps as long as
// no election is under way; with `durability: memory` this is the lot of all that crash.
#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "models/replication/apply_queue.hpp"
#include "models/replication/full_copy.hpp"
#include "models/replication/raft/catch_up.hpp"
#include "models/replication/raft/leader_transfer.hpp"
#include "models/replication/raft/log_writer.hpp"
#include "models/replication/raft/safe_time.hpp"
#include "models/replication/raft/systems.hpp"
#include "models/replication/transactions/events.hpp"
#include "models/replication/transactions/participant.hpp"
#include "sim/components/clocks/bounded_clock.hpp"
#include "sim/components/replication/leader_group.hpp"
#include "sim/components/replication/led_node.hpp"
#include "sim/components/replication/store_interfaces.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/components/rpc/library/hello.hpp"
#include "sim/components/storage/conditional_write.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/inspectable.hpp"
#include "sim/model/invariants.hpp"
#include "sim/model/log_progress.hpp"
#include "sim/model/replica_progress.hpp"

namespace faultline::raft {

/// Those that an entry of the kind `bundle` brings.
const std::vector<Rows::Row>& written_rows(const Entry& entry);

class Raft : public LedNode<Raft>,
             public Inspectable,
             public Invariants,
             public Discoverable,
             public LeaseKeeper,
             public GroupMember,
             public Operable,
             public ConditionalWrites,
             public InteractiveTransactions,
             public AppliesLog,
             public replication::CopyReceiver,
             private ServerActions,
             private replication::Participant::Replica,
             private replication::ApplyQueue::Replica {
 public:
  using Implements = Interfaces<ConditionalWrites, InteractiveTransactions, Operable>;
  using Parameters = raft::Parameters;
  using Durable = raft::Durable;
  static constexpr std::string_view name = "raft";
  static constexpr std::string_view summary =
      "Raft consensus: a linearizable replicated log (etcd, Consul, CockroachDB).";
  static constexpr bool stationary = true;

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Claims claims(const Parameters& parameters, const ServiceView& service);
  static Contact contact(const Parameters& parameters);
  static Figures figures(const Parameters& parameters);
  /// Who reads at a timestamp has to know when what he sees was written: of one key, that is.
  static bool serves(const Parameters& parameters, OperationKind kind) {
    return is_of_registers(kind) || (kind == OperationKind::query && !parameters.by_timestamp()) ||
           (kind == OperationKind::transaction && parameters.transactions.isolation);
  }
  static DataKind data_kind(const Parameters& parameters) {
    return parameters.transactions.data_kind();
  }
  static bool takes_bundles(const Parameters&) { return true; }
  static std::vector<EndpointId> replica_nodes(const Parameters& parameters,
                                               const ServiceView& service, Key key);

  Raft(Context& context, const Parameters& parameters, Durable& durable);

  void start() override;
  Task<Response> serve(Request request) override;
  Obstacle obstacle(const Inquiry& inquiry) const override;
  Obstacle without_quorum(const Inquiry& inquiry) const override;
  Obstacle as_candidate(const Inquiry& inquiry) const override;
  Obstacle as_leader(const Inquiry& inquiry) const override;
  bool may_take_in() const override { return leading() && !transfer_.heir(); }
  Task<Bundle> hand_out(FetchRows wanted) override;
  Durability keeps_files() const override { return parameters_.durability; }
  Task<Outcome> take_in(Bundle bundle, Duration patience) override;
  /// Lag counts until an entry is in this server's log (model/log_progress.hpp), or, while it
  /// has a backlog, until the entry is applied.
  Gauges gauges() const override;
  std::optional<ApplyProgress> apply_progress() const override;
  void begin_shutdown() override;
  std::optional<Time> leading_since() const override {
    return leading() ? std::optional(leadership_.reign().elected_at) : std::nullopt;
  }
  std::vector<Value> pending_writes() const override { return durable_.unapplied_writes(); }

  // The operator's calls are in membership.cpp.
  std::optional<Term> leading_term() const override {
    return leading() ? std::optional(current_term()) : std::nullopt;
  }
  bool is_eligible() const override { return configuration().has(my_number()); }
  bool add_member(std::uint32_t number) override;
  bool remove_member(std::uint32_t number) override;
  void hand_over_to(std::uint32_t number) override;
  JoinProgress join_progress() const override { return copy_.progress(apply_queue_.has_backlog()); }

  using LedNode::on;
  Task<Vote> on(EndpointId from, RequestVote request);
  Task<Appended> on(EndpointId from, AppendEntries request);
  Task<Installed> on(EndpointId from, InstallSnapshot request);
  Task<replication::ChunkStored> on(EndpointId, replication::CopyChunk chunk) override {
    return copy_.receive(chunk, log().last() == 0);
  }
  void on(EndpointId from, const TimeoutNow& request);
  Task<ReadIndex> on(EndpointId from, RequestReadIndex request);
  ServerRole on(EndpointId from, Hello hello) override;

  // For tests and tools.
  std::optional<BrokenInvariant> check_invariants(
      std::span<const Node* const> group) const override;
  InspectedReplica inspect() const override;
  InspectedEntry inspect_entry(Index index) const override;
  std::vector<EndpointId> acknowledgers(Index index) const override;
  Term current_term() const { return disk().current_term.get(); }
  bool leading() const final { return leadership_.leading(); }
  const Log& log() const { return disk().log; }
  Index committed() const { return commit_index_; }
  const Configuration& configuration() const { return membership_.latest(); }

 protected:
  // For services that are built on this: their log holds records of their own (log.hpp).
  /// Every server executes them as they are committed, in the order of the log.
  virtual void execute(const RecordRef& /*record*/, Time /*stamp*/) {}
  /// What they have led to, for a snapshot; and back.
  virtual RecordRef contents() const { return nullptr; }
  virtual void restore(const RecordRef& /*contents*/) {}
  /// This server leads, and has executed all that was committed before.
  virtual void take_office() {}
  virtual void leave_office() {}

  Index append(Entry entry);
  Task<bool> executed(Index index);
  Task<bool> promise(Time moment);
  bool leads(Term term) const { return leading() && current_term() == term; }
  const std::optional<EndpointId>& leader() const { return leadership_.leader(); }
  const BoundedClock& clock() const { return clock_; }
  /// This server knows all that has a timestamp up to here, and that is past.
  Time safe() const { return safe_time_.known(); }

 private:
  // Clients and life (raft.cpp).
  Task<Response> route(Request request);
  Task<Response> send_to_leader(Request request, EndpointId to, Duration timeout) final {
    return pass_on(std::move(request), to, timeout, [this, to] {
      return parameters_.keep_deadline == true && leader() == to && hears_leader();
    });
  }
  Task<Response> lead(Request request) override;
  Task<Response> process(Request request) final;
  Task<Response> propose(Request request);
  Value latest_value(Key key) const;

  // For transactions.
  Task<bool> has_all_commits(Request) final {
    co_return leading() && co_await executed(term_start());
  }
  Value newest(Key key) const final { return machine_.value_of(key); }
  LogState log_state() const final {
    return {leading() ? std::optional(current_term()) : std::nullopt, log().last(), visible()};
  }
  Response refusal(const Request& request, Error error) const final {
    return refuse(request, error);
  }

  // Elections (election.cpp).
  void start_election_timer();
  Task<> wait_for_leader(std::uint64_t timer, Duration patience);
  Task<> stand_for_election(bool by_transfer);
  Task<bool> win_votes(RequestVote request);
  bool up_to_date(const Position& candidates_end) const;
  bool hears_leader() const {
    return writer_->running_time() < last_heard_ + parameters_.election_timeout_min;
  }
  bool content() const;
  void become_follower(Term term);
  void become_leader(bool by_transfer = false);
  void resume_first_term(std::uint32_t leader);
  void step_down();
  Task<> reign(Term term);
  bool lost_quorum() const;
  Index term_start() const { return leadership_.reign().first_index; }

  // Replication (replication.cpp).
  void replicate_to(std::uint32_t number, std::optional<std::size_t> max_entries = {}) final;
  void heartbeat(std::uint32_t number);
  Task<> append_entries(std::uint32_t number, std::size_t most) final;
  void advance_commit_index() final;
  void send_empty_append();
  void follow(EndpointId leader, Term term);
  bool matches(const Position& previous) const;
  Index delete_conflicting(const AppendEntries& request);
  void append_new(const AppendEntries& request, Index present);
  void commit_until(Index index) final;
  void apply_committed() final {
    if (last_applied_ < commit_index_) commit_until(commit_index_);
  }
  void apply_until(Index index);
  std::optional<replication::ApplyQueue::Write> write_to_apply(Index index) const final;
  void worked_off(Index index) final;
  /// What is committed is applied at once, unless it waits for the apply threads.
  Index visible() const { return apply_queue_.has_backlog() ? last_applied_ : commit_index_; }
  void truncate(Index kept);
  void note_caught_up();
  void report_applied_writes();

  // Reads (reads.cpp).
  Task<Response> read(Request request);
  Task<ReadIndex> read_index() final { return on(self(), RequestReadIndex{}); }
  Task<std::optional<ReadIndex>> ask_read_index(EndpointId to, Duration timeout) final {
    return call(to, RequestReadIndex{}, timeout);
  }
  Task<bool> await_applied(Index index) final;
  bool can_read_locally() const;
  Task<Response> read_locally(Request request) final;
  Task<Response> read_at_timestamp(Request request);
  Task<Response> show(Request request, Time past);
  Task<> become_safe(Index applied, Time safe);
  Time promise_safe();
  Time latest_promise() const;
  Task<bool> confirm_leadership();
  Time lease_end() const;
  bool lease_holds() const { return !transfer_.lease_given_up() && now() < lease_end(); }

  // Membership and transfer (membership.cpp).
  void follow_schedule();
  Task<> change_members(Members target);
  void go_on_with_change();
  bool sends_log_to(std::uint32_t number) const {
    return number != my_number() && membership_.audience(commit_index_).has(number) &&
           roster()[number] != MemberState::absent;
  }
  bool reach_members(Members target);
  const Roster& roster() const { return context_.service().roster; }
  void begin_transfer(std::uint32_t number);
  Task<> give_up_hand_over(Term term);
  void send_timeout_now_when_ready();

  // Why requests fail (obstacles.cpp).
  Obstacle in_backend(const Inquiry& inquiry) const;

  // Snapshots (snapshot.cpp).
  bool lacks_first_rows() const { return !disk().has_first_rows && copy_.had_rows(); }
  Index first_retained();
  std::shared_ptr<const Snapshot> present_state() const;
  void take_snapshot();
  Task<> save_snapshot(std::shared_ptr<const Snapshot> snapshot);
  Task<> install_snapshot(std::uint32_t number);
  void restore_from_snapshot();

  // Many rows at once (bundles.cpp).
  void execute_bundle(const Entry& entry);

  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }
  std::uint32_t my_number() const { return context_.number(); }
  Durable::Disk& disk() { return *durable_.disk; }
  const Durable::Disk& disk() const { return *durable_.disk; }

  const Parameters& parameters_;
  replication::Executor executor_{context_, parameters_};
  Durable& durable_;
  BoundedClock clock_;

  // Figure 2, "volatile state on all servers".
  Leadership leadership_;
  Index commit_index_ = 0;
  Index last_applied_ = 0;
  StateMachine machine_{first_rows()};
  Membership membership_{parameters_, context_.service()};

  std::uint64_t timer_ = 0;        ///< of the elections; an older one that runs out does nothing
  Time last_heard_ = Time::min();  ///< in LogWriter::running_time()
  bool saving_snapshot_ = false;
  WaitingLine<Index> commits_;
  SafeTime safe_time_;
  LogProgress progress_;

  // As leader.
  Followers followers_{membership_, my_number()};
  LeaderTransfer transfer_;
  Term refused_in_ = 0;  ///< It last refused to add a member in this term.
  std::optional<replication::Participant> participant_;

  // As follower.
  WaitingLine<Index> arrivals_;  ///< entries that overtook their predecessors
  CatchUp catch_up_;
  replication::ApplyQueue apply_queue_{context_, parameters_.costs, executor_, *this};
  replication::TableWriter table_writer_{context_};
  replication::FullCopy copy_{context_, parameters_.costs, parameters_.initial,
                              parameters_.durability};

  // The parts that differ between systems (systems.hpp).
  std::unique_ptr<LogWriter> writer_;
  std::unique_ptr<Backend> backend_;         ///< null: applying an entry needs no disk
  std::unique_ptr<IndexReads> index_reads_;  ///< null: followers forward linearizable reads

  // What check_invariants() has seen already.
  mutable Position checked_end_;
  mutable Index checked_commit_ = 0;
};

}  // namespace faultline::raft
