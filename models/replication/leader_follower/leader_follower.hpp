// Single-leader replication. One node, the leader, decides the order of all writes and keeps it in
// a log; the others, its followers, play the log back (Kleppmann, "Designing data-intensive
// applications", 2017, chapter 5). This is how PostgreSQL, MySQL, Redis, MongoDB and Kafka
// replicate. What differs between them is four decisions, and the parameters below are these four.
//
// 1. When is a write done?           `replication`
//    synchronous       when all followers have it: it takes the slowest of n-1 round trips, and one
//                      dead follower stops all writes.
//    semi_synchronous  when the fastest `acks` followers have it: the k-th smallest round trip.
//    asynchronous      when the leader has it: no round trip. If the leader dies, what it had not
//                      yet sent dies with it although its clients were told that all was well.
// 2. Who may answer a read?          `read_from`
//    The leader knows the latest write. A follower is near but behind, by its replication lag.
//    A client that reads here and there may then miss what it wrote, and see time go backwards.
//    What it needs for its own order is little: that a node has at least what the session has read
//    or written. So the client carries that position of the log as a *token* (Terry et al.,
//    "Session guarantees for weakly consistent replicated data", PDIS 1994; MongoDB's causally
//    consistent sessions: Tyulenev et al., SIGMOD 2019), and a node that is behind it waits, or
//    asks the leader: `sessions`. A value that may yet be taken back is not shown to a session. If
//    acknowledged writes survive, its reads and writes have one order that all sessions share.
// 3. What if the leader dies?        `failover`
//    none      nothing: no writes until it returns.
//    election  the followers elect a new one, as in Viewstamped Replication (Oki and Liskov, PODC
//              1988) and Raft (Ongaro and Ousterhout, USENIX ATC 2014, section 5). Time is divided
//              into *terms*. A follower that has heard nothing for its election timeout, which is
//              drawn at random so that seldom two move at once, begins a new term and asks for
//              votes. A node has one vote a term and gives it only to a candidate whose log is as
//              up to date as its own; so a term has at most one leader, and if a write needs a
//              majority, so does a vote, and the two share a node that makes the new leader one
//              that has the write.
//    external  the leader holds a lock in a store outside the service, as with Patroni; so two
//              nodes are enough.
//    sentinel  monitors beside the nodes promote a replica, as Redis Sentinel does.
// 4. And if the network is cut in two?  `on_partition`
//    consistency   the side with the majority elects; the other refuses. A leader cannot know that
//                  it was deposed, so two things fence it in. Its followers take nothing from a
//                  lower term: the term is a *fencing token* (Kleppmann, "How to do distributed
//                  locking", 2016). And it answers reads on its own authority only while it holds a
//                  *lease*: followers that heard from it promise not to elect another for a while
//                  (Gray and Cheriton, SOSP 1989; Ongaro 2014, section 6.4.1). This is right as
//                  long as no clock is wronger than the bound; without a lease a read waits for a
//                  majority to confirm the leader. A leader that no majority hears steps down by
//                  itself.
//    availability  each side elects a leader among those it reaches and goes on. When the sides
//                  meet, the leader with fewer followers steps down and hands over what its side
//                  wrote; where both sides wrote a key, the later writer wins and the other's
//                  acknowledged write is lost (Gray, Helland, O'Neil and Shasha, "The dangers of
//                  replication and a solution", SIGMOD 1996, section 4, on lazy group replication).
//
// A follower that was away catches up from the leader's log or, when that no longer reaches back
// far enough, from a snapshot of everything. A node that comes back without its disk may have
// promised votes and acknowledged writes that it does not remember; it asks a majority what term it
// is before it takes part, and votes only when it has caught up (Liskov and Cowling, "Viewstamped
// replication revisited", 2012, section 4.3).
//
// Followers show entries once they have them, as replicas of databases do; the leader shows them
// when they are acknowledged, or with `read_uncommitted` as early. An entry that a new leader does
// not have is taken back. Where `sessions` wait or forward, a follower applies only what it knows
// to be committed, as in ZooKeeper, and answers with the older value until then. `ship_delay` holds
// an entry at the leader, and so delays acknowledgements too; `apply_delay` only keeps it from a
// follower's readers. Entries stay in order, so a slow one delays those behind it. `log_sync` says
// what waits for a node's own disk, and ../replica_costs.hpp what applying and copying cost.
//
// The path of a write: serve() and process() in leader_follower.cpp; then in replication.cpp
// append(), ship() and stream() at the leader, on(Append) and acknowledge() at a follower, and
// on(Followed) and advance_commit() at the leader again.
//
// Where to find the rest: log.hpp and table.hpp the data; leadership.hpp, followers.hpp,
// log_writer.hpp, replay.hpp, recovery.hpp and switchover.hpp the node's state; reign.cpp,
// failover.hpp and election.hpp who leads; healing.cpp catching up and merging; ../transactions/
// isolation levels; systems/ what real systems do otherwise.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "models/replication/executor.hpp"
#include "models/replication/full_copy.hpp"
#include "models/replication/leader_follower/events.hpp"
#include "models/replication/leader_follower/failover.hpp"
#include "models/replication/leader_follower/feedback.hpp"
#include "models/replication/leader_follower/members.hpp"
#include "models/replication/leader_follower/messages.hpp"
#include "models/replication/leader_follower/replay.hpp"
#include "models/replication/leader_follower/switchover.hpp"
#include "models/replication/places.hpp"
#include "models/replication/transactions/events.hpp"
#include "models/replication/transactions/participant.hpp"
#include "sim/components/replication/attribute_index.hpp"
#include "sim/components/replication/leader_group.hpp"
#include "sim/components/replication/led_node.hpp"
#include "sim/components/replication/majority.hpp"
#include "sim/components/replication/store_interfaces.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/components/rpc/library/hello.hpp"
#include "sim/components/storage/conditional_write.hpp"
#include "sim/components/storage/host/storage.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/flushable.hpp"
#include "sim/model/inspectable.hpp"
#include "sim/model/log_progress.hpp"
#include "sim/model/planned_restart.hpp"
#include "sim/model/replica_progress.hpp"

namespace faultline::leader_follower {

class LeaderFollower : public LedNode<LeaderFollower>,
                       public ConditionalWrites,
                       public InteractiveTransactions,
                       public PrimaryReads,
                       public ExternalLeaderLock,
                       public Flushable,
                       public Discoverable,
                       public LeaseKeeper,
                       public PlannedRestart,
                       public RollsBack,
                       public GroupMember,
                       public Operable,
                       public Inspectable,
                       public AppliesLog,
                       public replication::CopyReceiver,
                       private ReplicaActions,
                       private replication::Participant::Replica,
                       private LogWriter::Listener,
                       private Replay::Listener {
 public:
  using Implements = Interfaces<ConditionalWrites, InteractiveTransactions, PrimaryReads,
                                ExternalLeaderLock, Flushable, Operable>;
  using Parameters = leader_follower::Parameters;
  using Durable = leader_follower::Durable;
  static constexpr std::string_view name = "leader_follower";
  static constexpr std::string_view summary =
      "Single-leader replication with failover (PostgreSQL, MySQL, MongoDB, Redis).";
  static constexpr bool stationary = true;

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Claims claims(const Parameters& parameters, const ServiceView& service);
  static Contact contact(const Parameters& parameters);
  static bool serves(const Parameters& parameters, OperationKind kind) {
    return is_of_registers(kind) || kind == OperationKind::query ||
           (kind == OperationKind::transaction && parameters.transactions.isolation &&
            !parameters.available());
  }
  static DataKind data_kind(const Parameters& parameters) {
    return parameters.transactions.data_kind();
  }
  static bool passes_on(const Parameters&, std::size_t, OperationKind) { return false; }
  static bool takes_bundles(const Parameters&) { return true; }
  static TokenScope token_scope(const Parameters&) { return TokenScope::session; }
  static JoinTokens join_tokens(const Parameters&);
  static Figures figures(const Parameters& parameters);
  static std::vector<EndpointId> replica_nodes(const Parameters& parameters,
                                               const ServiceView& service, Key key);

  LeaderFollower(Context& context, const Parameters& parameters, Durable& durable);

  void start() override;
  Task<Response> serve(Request request) override;
  Obstacle obstacle(const Inquiry& inquiry) const override;
  Obstacle without_quorum(const Inquiry& inquiry) const override {
    return failover_->without_quorum(inquiry);
  }
  Obstacle as_candidate(const Inquiry& inquiry) const override;
  Obstacle as_leader(const Inquiry& inquiry) const override;
  void flush_all() override;
  void prepare_restart() override { switchover_.prepare_restart(); }
  void begin_shutdown() override { switchover_.begin_shutdown(); }
  void hang_up() override {
    durable_.was_saved = (parameters_.save_on_shutdown || parameters_.log_flush_interval) &&
                         (switchover_.stopping() || is_terminating());
    failover_->process_ends();
  }
  void reconfigure() override;
  std::optional<Time> leading_since() const override {
    return leading() ? std::optional(leadership_.elected_at()) : std::nullopt;
  }
  std::vector<Value> pending_writes() const override { return durable_.unapplied_writes(); }
  bool has_taken_over() const override {
    // A permanent leader prevails also if no follower acknowledges its first entry.
    const bool is_final =
        commit_ >= leadership_.reign_start() ||
        (!parameters_.elects() && disk().table.applied() + 1 >= leadership_.reign_start());
    return leading() && !parameters_.available() && term() > 1 && is_final;
  }
  bool may_take_in() const override { return leading(); }
  Task<Bundle> hand_out(FetchRows wanted) override;
  Task<> migration_work(Duration work) override { return executor_.threads().compute(work); }
  Durability keeps_files() const override {
    return storage_ ? Durability::memory : parameters_.durability;
  }
  Task<Outcome> take_in(Bundle bundle, Duration patience) override;
  /// Lag counts until this replica has applied an entry (model/log_progress.hpp).
  Gauges gauges() const override;
  std::optional<ApplyProgress> apply_progress() const override;

  // The operator's calls are in operations.cpp.
  std::optional<Term> leading_term() const override {
    return leading() ? std::optional(term()) : std::nullopt;
  }
  bool is_eligible() const override { return may_lead(); }
  bool add_member(std::uint32_t number) override;
  bool remove_member(std::uint32_t number) override;
  void hand_over_to(std::uint32_t number) override { switchover_.begin_for(nodes()[number]); }
  bool promote() override { return failover_->promote_by_hand(); }
  JoinProgress join_progress() const override {
    return copy_.progress(replay_.queue().has_backlog());
  }

  using LedNode::on;
  void on(EndpointId from, const Heartbeat& heartbeat);
  void on(EndpointId from, const Append& append);
  void on(EndpointId from, const Commit& commit);
  void on(EndpointId from, const Followed& answer);
  Task<Vote> on(EndpointId from, VoteRequest request);
  void on(EndpointId from, ConnectionClosed closed) { connections_.on(from, closed); }
  ConnectionState on(EndpointId from, Connect connect) { return connections_.on(from, connect); }
  Tail on(EndpointId from, const FetchTail& fetch);
  void on(EndpointId from, const TakeOver& message);
  ServerRole on(EndpointId from, Hello hello) override;
  Task<Installed> on(EndpointId from, Snapshot snapshot);
  Task<replication::ChunkStored> on(EndpointId, replication::CopyChunk chunk) override {
    return copy_.receive(chunk, log().last() == 0);
  }
  Recalled on(EndpointId from, const Recall& recall);
  HandedOver on(EndpointId from, const HandOver& hand_over);
  /// A message of one failover protocol. A node that runs another gives an empty reply.
  template <class Message, class Handler = typename Message::Handler>
  typename Message::Reply on(EndpointId from, const Message& message) {
    auto* const handler = dynamic_cast<Handler*>(failover_.get());
    return handler != nullptr ? handler->on(from, message) : typename Message::Reply();
  }
  /// The same for a handler that is a coroutine.
  template <class Message, class Handler = typename Message::SlowHandler>
  Task<typename Message::Reply> on(EndpointId from, Message message) {
    auto* const handler = dynamic_cast<Handler*>(failover_.get());
    if (handler != nullptr) co_return co_await handler->on(from, message);
    co_await sleep(parameters_.heartbeat);
    co_return typename Message::Reply();
  }
  const FailoverProtocol& failover() const { return *failover_; }

  // For tests and tools.
  InspectedReplica inspect() const override;
  InspectedEntry inspect_entry(Index index) const override;
  std::vector<EndpointId> acknowledgers(Index index) const override;
  Term term() const { return leadership_.term(); }
  bool leading() const final { return leadership_.leading(); }
  const Log& log() const { return disk().log; }
  Index committed() const final { return commit_; }
  bool taking_part() const { return !recovery_.learning(); }

 private:
  /// What a follower knows of its present leader.
  struct LeaderLink {
    Index commit_at_join = 0;    ///< the leader's, when this node last connected to it
    Time sent{};                 ///< the clock of the leader's latest message
    Index verified = 0;          ///< equal to the leader's log up to here
    Index announced_commit = 0;  ///< the news may overtake the entries
    Standing standing{};
    std::map<Index, Append> early{};   ///< entries that overtook their predecessors
    std::optional<Index> gap_after{};  ///< entries were missing there at the latest heartbeat
    Index retained_from = 0;           ///< the first entry of the leader's log
    bool streaming = false;            ///< entries have come over the present connection
    bool parted = false;  ///< the leader's log differs where this one is already forgotten
  };

  // Its parts (systems.cpp).
  Part part() const { return {context_, parameters_, durable_}; }
  FailoverContext failover_context() {
    return {part(), group_, leadership_, followers_, connections_, *writer_, recovery_, *this};
  }
  bool has_table_files() const;
  std::unique_ptr<LogWriter> make_writer();
  std::unique_ptr<FailoverProtocol> make_failover();
  std::unique_ptr<Feedback> make_feedback();

  // Clients (leader_follower.cpp).
  bool needs_leader(const Request& read) const;
  Task<Response> read_at_leader(Request request);
  Task<Response> read_here(Request request);
  Task<Response> read_in_session(Request request);
  Task<bool> commits(Position position, Duration timeout);
  void give_token(const Request& request, Position seen, Response& response) const;
  void name_leader(const Request& request, Response& response) const;
  Task<Response> lead(Request request) override;
  Task<Response> process(Request request) final;
  bool has_enough_replicas() const;
  std::size_t good_replicas() const;
  bool is_behind_session(const Request& read) const;
  Obstacle missing_acks(const Inquiry& inquiry, std::size_t acks) const;  // obstacles.cpp
  Task<bool> is_acknowledged(Index index, Duration timeout);
  Task<Response> ask_leader(Request request);
  bool serves_reads(const Follower& follower) const;
  bool passes_on(const Request& read) const;
  Obstacle disk_stall(const Inquiry& inquiry) const final;  // obstacles.cpp
  bool stall_stops_reads() const;
  Task<Response> ask_follower(Request request);
  Task<bool> sure_to_lead(Duration timeout);
  Response read_table(const Request& request) const;
  Task<> find_rows(const Request& request);
  Task<> find_scattered(Response answer);
  Position written_at(Key key) const;
  Position seen_by(const Request& read) const;
  bool shows_own_term() const;
  bool may_answer_at_once() const;

  // Transactions (commit.cpp).
  Task<bool> has_all_commits(Request request) final;
  Value newest(Key key) const final;
  LogState log_state() const final {
    return {leading() ? std::optional(term()) : std::nullopt, log().last(), commit_};
  }
  Response refusal(const Request& request, Error error) const final {
    return refuse(request, error);
  }
  /// Whether transactions see an entry, and may lock its rows, as soon as it is in this log.
  bool commits_locally() const {
    return parameters_.transactions.on_conflict == replication::OnConflict::abort;
  }
  void keep_versions(const Entry& entry);
  void applying(const Entry& entry) final;
  const WriteSet* keep(const WriteSet& rows) const;
  Response read_snapshot(const Statements& statements) const;

  // Reigns (reign.cpp).
  void adopt(Term term) final;
  void begin_reign(const EventKind& election, const std::vector<EndpointId>* waited_for) final;
  Task<> reign(Term term);
  void end_reign() final;
  Task<> persist_promises() final;
  Duration call_timeout() const;
  Duration timeout_for(const Request& request) const;
  Task<Response> forward_to_leader(const Request& request, EndpointId leader);
  Standing standing() const;
  bool outranked_by(const Reign& rival) const;
  void outbid(Term term);

  bool may_change_members();  // operations.cpp

  // Replication (replication.cpp).
  Index append(Entry entry);
  Index append(const Rows& rows);  // bundles.cpp
  void ship(Index index);
  Task<> ship_later(Index index, Duration delay);
  void ship_now(Index index);
  void log_written() final;
  void wait_for_bundle(Follower& follower);
  bool lacks_bundle(Follower& follower);  // bundles.cpp
  void advance_commit() final;
  Index committable() const;
  void advance_majority_commit(Index committed);
  void announce_commit(Index index);
  Reign reign_for(const Follower& follower) const;
  void broadcast_heartbeat() final;
  void stream(Follower& follower);
  void step_back(Follower& follower, const Followed& refusal);
  bool follow(EndpointId from, const Reign& reign) final;
  bool fits(const Position& previous) const;
  bool place(const Append& append);
  void take_early();
  void refuse_to_follow(EndpointId from);
  void refuse_entries(EndpointId from, const Reign& reign, Followed::Kind kind);
  void advance(Index commit, Index verified);
  void acknowledge(EndpointId leader, bool by_heartbeat = false);
  void report_progress() final { acknowledge(*leadership_.leader()); }
  void replayed(Index committed) final;
  void discard_backlog() final;
  void truncate(Index kept);
  void trim_log();
  /// Earlier entries cannot be truncated any more, even if the log retains them for a follower.
  Index first_reversible() const {
    return std::max(log().first(), disk().table.first_reversible());
  }
  bool retains(Index index) const;
  Index first_needed() const;

  // Healing (healing.cpp).
  bool lacks_first_rows() const { return !disk().has_first_rows && copy_.had_rows(); }
  /// A server whose files are being replaced does not run. One in memory answers what it has.
  bool reads_during_copy() const { return parameters_.restarts_empty() || writer_->waits().server; }
  bool has_readable_data() const {
    const bool awaits_copy = lacks_first_rows() || (copy_.is_receiving() && !link_.streaming);
    return !recovery_.learning() && (!awaits_copy || leading() || reads_during_copy());
  }
  void take_tail(const Tail& tail) final;
  bool stop_if_ahead(Index common);
  Task<> send_snapshot(EndpointId to);
  void discard_beyond(Index common);
  void adopt_orphans(Index common);
  Task<> hand_over_orphans();
  void merge(Index common, const std::vector<Orphan>& orphans);
  Task<> recover();
  Task<> sync_and_join();

  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }
  bool is_synced() const {
    return leadership_.hears_leader() &&
           std::min(link_.verified, disk().table.applied()) >= link_.commit_at_join;
  }
  bool may_lead() const final { return group_.own().may_lead && !switchover_.stopping(); }
  bool is_terminating() const final { return switchover_.terminating(); }
  /// A monitor or a lock has chosen it, and it still has a backlog to apply.
  bool is_being_promoted() const { return !parameters_.self_governed() && replay_.has_backlog(); }
  bool sticky() const { return parameters_.sessions == Sessions::sticky; }
  Position committed_end() const { return {log().term_at(commit_), commit_}; }
  Durable::Disk& disk() { return *durable_.disk; }
  const Durable::Disk& disk() const { return *durable_.disk; }

  const Parameters& parameters_;
  replication::Executor executor_{context_, parameters_};
  Durable& durable_;
  const std::unique_ptr<Storage> storage_;  ///< null: the table is in memory
  Group group_{context_, parameters_};
  Leadership leadership_{part()};
  Followers followers_{part(), group_, leadership_};
  Connections connections_{part()};
  Replay replay_{part(), *this, executor_, has_table_files()};
  replication::FullCopy copy_{context_, parameters_.costs, parameters_.initial,
                              parameters_.durability};
  Recovery recovery_{part()};
  const std::unique_ptr<LogWriter> writer_ = make_writer();
  const std::unique_ptr<FailoverProtocol> failover_ = make_failover();
  const std::unique_ptr<Feedback> feedback_ = make_feedback();
  Switchover switchover_{failover_context(), *failover_};
  Index commit_ = 0;
  Index next_trim_ = 0;
  WaitingLine<Position> session_reads_;  ///< for what is committed, here

  // As leader.
  std::optional<replication::Participant> participant_;
  std::deque<Index> awaiting_sync_;  ///< to be shipped
  OrderedDelays ship_delays_;
  std::size_t reads_passed_ = 0;  ///< to followers
  WaitingLine<Index> commits_;
  WaitingLine<Index> applications_;    ///< read_uncommitted: for entries to be in the table
  std::unordered_set<Value> settled_;  ///< conflicts that were counted
  Position first_with_members_;        ///< the entry that may_change_members() waits for

  // As follower.
  LeaderLink link_;
  bool handing_over_ = false;
};

}  // namespace faultline::leader_follower
