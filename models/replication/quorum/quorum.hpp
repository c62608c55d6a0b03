// A leaderless replicated store after Amazon's Dynamo (DeCandia et al., "Dynamo: Amazon's highly
// available key-value store", SOSP 2007), the ancestor of Cassandra, Riak and Voldemort.
//
// Every key has N replicas. Any node can take a client's request; it then is its coordinator. A
// write goes to all N replicas at once and is done when W have it; a read asks all N and is done
// when R have answered, with the newest of the answers (section 4.5). Latency is that of the W-th
// or R-th fastest replica, never of the slowest, and up to N - W replicas may be dead.
//
// 1. R + W > N: every read meets every write, for any R and any W replicas share one. Otherwise a
//    read may miss a write that is done; how often follows from the delays alone (Bailis et al.,
//    "Probabilistically bounded staleness for practical partial quorums", VLDB 5(8), 2012).
//
// 2. R + W > N is not linearizability. Three things are missing:
//    - A write that has reached one replica of three is seen by one read and missed by the next:
//      new, then old. The register is *regular*, not atomic (Lamport, "On interprocess
//      communication", 1986). A read must bring what it returns to W replicas before it returns:
//      `read_repair: blocking`, the write-back of Attiya, Bar-Noy and Dolev, "Sharing memory
//      robustly in message-passing systems", JACM 42(1), 1995 (ABD).
//      If R < W, that would make reads need W replicas. So a write asks W for their versions, and
//      afterwards confirms that W have it; only a version that is not confirmed is written back.
//    - Versions ordered by the coordinators' clocks: a write through a node whose clock is slow is
//      older than what it should replace, is acknowledged and thrown away. A write must first ask R
//      replicas for their versions and take a higher one: `write_versions: quorum` (Lynch and
//      Shvartsman, "Robust emulation of shared memory using dynamic quorum-acknowledged
//      broadcasts", FTCS 1997).
//    - Quorums must be of the same N nodes: strict, see 3. And replicas must not forget:
//      `durability` has to match the faults.
//    on_partition: consistency with else: consistency sets all of this. One thing remains with the
//    client: a put that is tried again after a timeout is written twice, and the second writing may
//    come after somebody else's put.
//
// 3. What if too few replicas can be reached? A strict quorum refuses. A *sloppy quorum* takes the
//    first N nodes of the ring that are alive, and whoever stands in for a replica keeps the write
//    as a *hint* and hands it over when the replica is back (section 4.6). Writes go on on both
//    sides of a cut; but a read here need not meet a write there, whatever R and W are.
//    Who is alive each node decides for itself: who does not answer is suspected until he does
//    (section 4.8.3). A coordinator that suspects too many refuses at once: then it is certain that
//    the write did not happen. One that has asked and not heard enough does not know.
//
// 4. Replicas that missed a write get it by hints, by *read repair* (a read that sees an old answer
//    sends the new version there, section 5), and by *anti-entropy*: now and then two replicas
//    compare hash trees of what they share and exchange what differs (section 4.7).
//
// 5. Which version is newer? The last writer wins, or vector clocks tell and concurrent versions
//    stay as siblings, for the client to resolve (section 4.4); see version.hpp.
//
// 6. Across regions. `replicas` may be given for each region, and R and W as Cassandra's
// consistency
//    levels (level.hpp). Such a level brings Cassandra's defaults: quorums are strict, a
//    coordinator keeps hints for replicas that missed a write, timestamps come from its clock, and
//    a blocking read repair waits for the level of the read. A read at a LOCAL level stays in its
//    region.
//
// Where to find it: placement.hpp the ring, version.hpp and record.hpp versions, hints.hpp,
// merkle_tree.hpp; quorum.cpp coordinators and replicas, repair.cpp handoff and anti-entropy,
// parameters.cpp and regions.cpp what follows from what. Cassandra's reads are in speculation.cpp,
// its hints in hint_replay.cpp, its failure detector in failure_detector.cpp, and its writes to
// other regions in forwarding.cpp. Lightweight transactions are in paxos.cpp.
#pragma once

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "models/replication/executor.hpp"
#include "models/replication/quorum/cpu_queue.hpp"
#include "models/replication/quorum/hint_log.hpp"
#include "models/replication/quorum/hints.hpp"
#include "models/replication/quorum/level.hpp"
#include "models/replication/quorum/membership.hpp"
#include "models/replication/quorum/messages.hpp"
#include "models/replication/quorum/paxos.hpp"
#include "models/replication/quorum/placement.hpp"
#include "models/replication/quorum/ring_monitor.hpp"
#include "sim/components/overload/hedging_delay.hpp"
#include "sim/components/replication/majority.hpp"
#include "sim/components/replication/write_back.hpp"
#include "sim/components/rpc/library/hello.hpp"
#include "sim/components/storage/conditional_write.hpp"
#include "sim/components/storage/host/storage.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::quorum {

enum class OnPartition : std::uint8_t { consistency, availability };
enum class Else : std::uint8_t { latency, consistency };
enum class ReadRepair : std::uint8_t { none, async, blocking };
enum class Versions : std::uint8_t { last_writer_wins, vector_clocks };
enum class WriteVersions : std::uint8_t { clock, quorum, client };

/// Ways to be wrong, for tests (tests/sim/model/flaws.hpp); each is one line.
enum class Flaw : std::uint8_t {
  none,
  quorums_do_not_meet,  ///< a read waits for one replica fewer: R + W = N
  drops_hints,          ///< who stands in for a replica says that it keeps a hint, and does not
  repairs_backwards,    ///< a repair overwrites what is newer
  drops_siblings        ///< a write replaces versions that its client has not seen
};

/// See parameters() for meanings, ranges and defaults in words. settle() fills in the optionals
/// that follow from other parameters.
struct Parameters : replication::ServerLimits {
  OnPartition on_partition = OnPartition::consistency;
  Else otherwise = Else::consistency;
  std::optional<NodeCount> replicas;
  std::optional<NodeCount> read_quorum;
  std::optional<NodeCount> write_quorum;
  std::optional<bool> sloppy;
  std::optional<bool> hinted_handoff;
  std::optional<ReadRepair> read_repair;
  Versions versions = Versions::last_writer_wins;
  std::optional<WriteVersions> write_versions;
  Duration anti_entropy{0};
  Duration timeout = std::chrono::milliseconds(500);
  std::optional<Duration> read_timeout;
  std::optional<Duration> queue_timeout;
  std::optional<Duration> suspect_after;
  std::optional<double> hedge_quantile;
  std::optional<Duration> hint_window;
  std::optional<Duration> gc_grace;
  std::optional<double> hint_rate;
  std::optional<Duration> handoff_after;
  Duration hint_retry = std::chrono::seconds(1);
  std::int64_t most_hints = 100'000;
  std::optional<std::int64_t> virtual_nodes;
  std::optional<double> move_rate;
  std::optional<Bytes> data_size;
  Duration ring_delay{0};
  std::optional<PaxosVariant> paxos_variant;
  std::optional<Duration> contention_timeout;
  Durability durability = Durability::write;
  StorageSettings storage;

  // Not parameters: settle() derives them from the deployment.
  std::shared_ptr<const Placement> placement;
  bool resizes = false;
  std::uint64_t preloaded_rows = 0;  ///< if it resizes
  Level read_level;
  Level write_level;

  Flaw flaw = Flaw::none;

  /// What a blocking read repair waits for.
  const Level& repair_level() const { return repairs_what_it_read() ? read_level : write_level; }
  bool repairs_what_it_read() const { return of_cassandra || is_named_level(*read_quorum); }
  /// Cassandra has no read repair in the background, and so none at ONE.
  bool repairs_only_responders() const {
    return read_repair == ReadRepair::blocking && repairs_what_it_read();
  }
  bool confirms_writes() const {
    return read_repair == ReadRepair::blocking && read_level.replicas < write_level.replicas &&
           !repairs_what_it_read() && !*sloppy && versions == Versions::last_writer_wins;
  }
  /// Whether a write asks W replicas for their versions, and not R. A majority meets every write.
  bool reads_first_from_w() const {
    return confirms_writes() ||
           (write_level.replicas < read_level.replicas &&
            overlap(write_level, write_level, static_cast<std::size_t>(*replicas)));
  }
  bool logs_hints() const { return (hint_window || hint_rate) && sloppy == false; }
  bool gossips() const { return suspect_after && sloppy == false; }
  /// A node runs as many fallback replicas of a key as are needed, as with Riak's vnodes.
  bool stacks_fallbacks = false;
  bool of_cassandra = false;  ///< where a number stands for a named level
};

// Parts of Quorum::settle() (regions.cpp).
/// Sets `replicas` and `placement`, or reports why it cannot.
void settle_replicas(Parameters& parameters, const ServiceView& service, Settlement& out);
/// The level that the parameter `name` means in this deployment.
Level settle_level(const Parameters& parameters, const std::string& name, NodeCount& quorum,
                   const ServiceView& service, Settlement& out);

/// The nodes that a coordinator turns to for a key.
class Targets {
 public:
  static constexpr std::size_t most = 16;  ///< the most replicas of a key
  void add(EndpointId node) { nodes_[count_++] = node; }
  std::span<const EndpointId> nodes() const { return std::span(nodes_).first(count_); }
  std::size_t size() const { return count_; }
  bool has(EndpointId node) const { return place_of(node) < count_; }
  void remove(EndpointId node) {
    const auto end =
        std::remove(nodes_.begin(), nodes_.begin() + static_cast<std::ptrdiff_t>(count_), node);
    count_ = static_cast<std::uint32_t>(end - nodes_.begin());
  }
  std::span<const EndpointId> stand_ins() const { return nodes().subspan(replicas); }
  /// Where `node` stands among them; size() if nowhere.
  std::size_t place_of(EndpointId node) const {
    return static_cast<std::size_t>(std::find(nodes().begin(), nodes().end(), node) -
                                    nodes().begin());
  }

  std::uint32_t healthy = 0;   ///< of them, not suspected
  std::uint32_t replicas = 0;  ///< of them, from the front; the others stand in
  Places missing = 0;          ///< replicas left out because they are suspected

 private:
  std::array<EndpointId, most> nodes_{};
  std::uint32_t count_ = 0;
};

struct Durable final : DurableState {
  DurableMap<Key, Record> records{*this};
  Hints hints{*this};
  HintLog hint_log{*this};
  DurableMap<Key, Timestamp> confirmed{*this};
  DurableMap<Key, Acceptor> acceptors{*this};
  std::unique_ptr<DataFiles> files;
  /// By partition: how many rows have moved in that nobody had written. Nothing on an empty disk:
  /// it lacks those of before the run, too.
  std::map<std::uint32_t, std::optional<std::uint64_t>> moved_in;
};

/// Number = bytes.
inline constexpr EventKind data_streamed{
    .name = "data moved",
    .figure = "moved_bytes",
    .adds = true,
    .style = MetricStyle{.unit = Unit::size, .chart = "Rebalancing traffic"}};

inline constexpr EventKind row_resurrected =
    counter_metric("resurrected", {.chart = "Deleted rows that came back",
                                   .headline = true,
                                   .better = MetricStyle::Better::less});

class Quorum : public ModelNode<Quorum>,
               public ResizableRing,
               public ConditionalWrites,
               public Discoverable {
 public:
  using Implements = Interfaces<ResizableRing, ConditionalWrites>;
  using Parameters = quorum::Parameters;
  using Durable = quorum::Durable;
  static constexpr std::string_view name = "quorum";
  static constexpr std::string_view summary =
      "Leaderless replication with R and W of N quorums (Dynamo, Cassandra, Riak).";
  static constexpr bool stationary = true;

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Claims claims(const Parameters& parameters, const ServiceView& service);
  /// Siblings are written one by one, each by who has seen the others.
  static bool takes_bundles(const Parameters& parameters) {
    return parameters.versions == Versions::last_writer_wins;
  }
  static JoinTokens join_tokens(const Parameters&) { return VersionVector::join; }
  static Figures figures(const Parameters& parameters) {
    Figures usual = figures_of_storage(parameters.storage);
    if (parameters.hedge_quantile) usual = usual + Figures({&EventKind::call_hedged});
    if (parameters.queue_timeout) usual = usual + Figures({&EventKind::request_expired});
    if (parameters.gc_grace) usual = usual + Figures({&row_resurrected});
    return parameters.resizes ? usual + Figures({&data_streamed}) : usual;
  }
  static std::unique_ptr<Monitor> monitor(const Parameters& parameters, const Service& service) {
    return parameters.logs_hints() || parameters.of_cassandra || parameters.gc_grace
               ? std::make_unique<RingMonitor>(service)
               : nullptr;
  }
  static std::vector<EndpointId> replica_nodes(const Parameters& parameters,
                                               const ServiceView& service, Key key);

  /// `parameters` must be settled.
  Quorum(Context& context, const Parameters& parameters, Durable& durable);

  void start() override;
  void reconfigure() override;
  void begin_shutdown() override;
  void expects(Key key) const override { durable_.records.expect(key); }
  Task<Response> serve(Request request) override;
  Obstacle obstacle(const Inquiry& inquiry) const override;
  static bool has_gauges(const Parameters& parameters) {
    return parameters.storage.engine.has_value();
  }
  Gauges gauges() const override {
    Gauges gauges;
    if (storage_) storage_->show(gauges);
    return gauges;
  }
  bool may_take_in() const override { return true; }
  Task<Bundle> hand_out(FetchRows wanted) override;
  Durability keeps_files() const override {
    return storage_ ? Durability::memory : parameters_.durability;
  }
  Task<Outcome> take_in(Bundle bundle, Duration patience) override;

  using ModelNode::on;
  Task<Stored> on(EndpointId from, Store store);
  Task<Fetched> on(EndpointId from, Fetch fetch);
  Task<Promise> on(EndpointId from, Prepare prepare);
  Task<Vote> on(EndpointId from, Propose proposal);
  void on(EndpointId from, Confirm confirm);
  Task<> on(EndpointId from, ForwardStore forward);
  void on(EndpointId from, Shutdown shutdown);
  ServerRole on(EndpointId from, Hello hello) override;
  Pong on(EndpointId from, Ping ping);
  Task<Delivered> on(EndpointId from, Deliver deliver);
  Task<FetchedMany> on(EndpointId from, FetchMany fetch);
  Task<ChunkTaken> on(EndpointId from, StreamChunk chunk);
  TreeCompared on(EndpointId from, const CompareTree& compare);
  LeafCompared on(EndpointId from, const CompareLeaf& compare);
  FirstRowsFetched on(EndpointId from, const FetchFirstRows& fetch);

  // For tests and tools.
  const Record* record(Key key) const { return durable_.records.find(key); }
  const Hints& hints() const { return durable_.hints; }
  bool suspects(NodeNumber node) const;

 private:
  /// What R nodes have answered, and the newest of it.
  struct Read {
    Read(const Targets& all, const Targets& first, const Fetch& question, Replies<Fetched> answers)
        : targets(all), asked(first), fetch(question), replies(std::move(answers)) {}
    Targets targets;
    Targets asked;
    Fetch fetch;
    Replies<Fetched> replies;
    Record newest;
    bool everybody_told = false;  ///< of the newest version
  };

  // Deletes: tombstones.cpp.
  Duration grace_left(const Record& record) const;
  Task<> purge_when_due(Key key, Record tombstone);
  void note_if_resurrected(Key key, const Record& returned);

  // The coordinator: quorum.cpp.
  Task<Response> coordinate(Request request);
  Task<Response> queue_and_coordinate(Request request);
  Task<Response> get(Request request);
  Response failed_read(Key key) const;
  Task<Response> put(Request request);
  Task<Response> scan(Request request);
  Task<Response> put_beside(Request request);
  Task<std::optional<Read>> read_quorum(Level level, Key key, bool with_value, Bytes unwritten = 0);
  Task<Response> write(Key key, Record record);
  Task<bool> write_back(Key key, Read& read);
  Task<> repair_when_all_answered(Key key, Read read);
  Task<> see_through(Key key, Record record, Targets targets, Replies<Stored> acks);
  Targets targets_of(Key key) const;
  Targets targets_to_read(const Level& level, Key key) const;
  void confirm(Key key, const Record& record, const Targets& targets);
  template <class Counts>
  std::size_t missing_among(const Level& level, const Targets& targets, Counts counts) const;
  Level in_nodes(Level level, const Targets& targets) const;
  bool within_reach(const Level& level, const Targets& targets) const;
  template <class Reply>
  Task<bool> reach(Level level, Targets targets, Replies<Reply>& replies, Duration timeout,
                   Targets granted);
  std::optional<EndpointId> nearest_healthy_replica(const Targets& targets) const;
  Timestamp next_stamp(Timestamp newest_known);
  Dot next_dot();

  // Lightweight transactions: paxos.cpp.
  Task<Response> conditional_put(Request request);
  Task<Response> run_paxos(Request request, Time deadline);
  Task<std::optional<Response>> try_ballot(const Request& request, Timestamp& highest);
  Task<Outcome> propose(Targets acceptors, Propose proposal);
  Task<std::optional<Response>> back_off(Key key);
  Task<Acceptor> vote_on(Timestamp ballot, const Propose& proposal);
  Targets live_replicas(Key key) const;
  Level serial_level() const { return {.replicas = majority(replicas_)}; }
  bool is_scylladb() const { return parameters_.paxos_variant == PaxosVariant::scylladb; }
  static bool is_conditional(const Request& request) {
    const auto* const condition = request.body().as<WriteCondition>();
    return condition != nullptr && condition->evaluate;
  }

  // Which replicas a read asks: speculation.cpp.
  std::optional<EndpointId> next_to_ask(const Level& level, const Targets& targets,
                                        const Targets& asked);
  Read begin_read(const Level& level, const Targets& targets, const Fetch& fetch);
  Duration speculation_delay(const Targets& asked) const;
  Task<> speculate(Level level, Read& read);
  Task<bool> await_speculating(Level level, Read& read);

  // forwarding.cpp.
  Replies<Stored> send_write(const Targets& targets, const Store& store);
  bool forwards_writes() const { return parameters_.of_cassandra && parameters_.gossips(); }
  std::uint32_t region_of(EndpointId node) const {
    return placement().region_of(context_.number_of(node));
  }

  // failure_detector.cpp.
  Task<> detect_failures();
  bool is_gossiping(EndpointId node) const;
  std::vector<NodeNumber> out_of_reach() const;
  Task<> open_client_port();

  // hint_replay.cpp.
  void log_hint(Key key, const Record& record, Places missing);
  Task<> replay_hints(NodeNumber target);
  Task<bool> replay_page(EndpointId target, HintLog::Backlog& backlog, std::uint64_t last);

  // Many rows at once: bundles.cpp.
  struct Newest {
    std::unordered_map<Key, Record> records;
    Key end = std::numeric_limits<Key>::max();  ///< known are those before
    Timestamp stamp;                            ///< of the newest record
  };
  Task<std::optional<Newest>> read_many(FetchRows wanted, bool with_values);
  struct Sent {
    Targets targets;
    Replies<Delivered> replies;
  };
  std::vector<Sent> send_rows(const Rows& rows, Timestamp stamp);

  // The replica: quorum.cpp.
  Task<bool> replica_work(bool writes, Bytes size, Time deadline);
  Record here(Key key) const;
  bool apply(Key key, const Record& record, Why why);
  bool keep_hint(Key key, const Record& record, Places missing);
  bool has_disk() const { return parameters_.durability != Durability::memory; }
  Task<> persist(Key key, Bytes size, std::uint64_t rows = 1);

  // Suspicion, handoff and anti-entropy: repair.cpp.
  template <class Reply>
  Places suspect_silent(Key key, std::span<const EndpointId> asked, const Replies<Reply>& replies);
  void suspect(NodeNumber node);
  void trust(EndpointId node);
  Task<> look_after_missing();
  Task<> deliver_hints(EndpointId target);
  Task<> compare_now_and_then();
  Task<> catch_up();
  Task<std::size_t> reconcile(EndpointId peer);
  Task<std::size_t> reconcile_partition(EndpointId peer, std::uint32_t partition);
  Task<std::size_t> reconcile_leaf(EndpointId peer, std::uint32_t partition, std::uint32_t leaf);
  Task<std::size_t> fetch_first_rows(EndpointId peer, std::uint32_t partition);
  std::uint64_t unwritten_in(std::uint32_t partition) const;
  std::vector<EndpointId> fellow_replicas() const;
  MerkleTree* tree_of(std::uint32_t partition);

  // Nodes that join and leave: streaming.cpp.
  Task<> stream_ranges();
  void forget_departed();
  Task<bool> stream_range(RangeTransfer transfer);
  std::vector<Key> keys_in(std::uint32_t range) const;
  std::optional<NodeNumber> successor_for(Key key) const;
  Task<bool> relay(Key key, Record record);

  const Placement& placement() const { return placement_; }
  /// Of which this node is a replica.
  std::vector<std::uint32_t> own_partitions() const {
    return placement().partitions_of(context_.number(), replicas_);
  }
  std::uint32_t place_of(Key key) const {
    return placement().place_of(context_.number(), placement().partition_of(key));
  }
  Duration time_until(Time end) const { return std::max(end - context_.elapsed(), Duration{0}); }
  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }
  bool is_replica(Key key) const { return place_of(key) < replicas_; }

  const Parameters& parameters_;
  RingMembership* const ring_;  ///< null unless nodes join or leave
  const Placement& placement_ = ring_ != nullptr ? ring_->placement() : *parameters_.placement;
  replication::Executor executor_{context_, parameters_};
  Durable& durable_;
  const std::unique_ptr<Storage> storage_;  ///< null: rows are in memory
  WriteBack log_;                           ///< of changes on their way there
  const std::uint32_t replicas_;            ///< N
  Level read_level_;                        ///< R
  const Level write_level_;                 ///< W
  const bool sloppy_;
  const bool keeps_hints_;
  std::array<Duration, 2> patience_{};  ///< of a coordinator's first and second try
  std::size_t tries_ = 1;
  const Duration read_timeout_ = parameters_.read_timeout.value_or(parameters_.timeout);
  RingMonitor* const monitor_ = static_cast<RingMonitor*>(context_.service().monitor);
  std::optional<CpuQueue> cpu_queue_;        ///< none: late work is done all the same
  std::optional<HedgingDelay> speculation_;  ///< none: a read asks all replicas
  struct Slowness {
    Duration latency;
    Time until;
  };
  FlatMap<EndpointId, Slowness> overtaken_;  ///< by a speculative retry
  std::uint64_t reads_ = 0;
  std::set<NodeNumber> replaying_;
  WriteBack paxos_log_{context_, durable_,
                       is_scylladb() && has_disk() ? Durability::fsync : parameters_.durability};
  std::map<Key, WaitingLine<int>> paxos_queues_;
  FlatMap<Key, Time> contended_;  ///< This is when a transaction last met another on the key.

  const std::uint64_t actor_;  ///< this node between this boot and the next
  std::int64_t last_stamp_ = 0;
  std::uint64_t last_counter_ = 0;
  std::vector<NodeNumber> suspects_;    ///< ascending
  FlatMap<NodeNumber, Time> returned_;  ///< when a suspected node was last heard from again
  enum class Stage : std::uint8_t { starting, serving, stopping };
  Stage stage_ = Stage::serving;
  bool looking_after_ = false;
  bool streams_ = false;
  std::vector<Key> being_synced_;
  std::set<std::uint32_t> fetching_first_rows_;  ///< of these partitions
  std::map<std::uint32_t, MerkleTree> trees_;    ///< by partition; none without anti-entropy
};

/// How many more of `targets` the level needs, besides those for which `counts` is true.
template <class Counts>
std::size_t Quorum::missing_among(const Level& level, const Targets& targets, Counts counts) const {
  std::array<ReplicaAnswer, Targets::most> answers;
  std::size_t size = 0;
  for (const EndpointId node : targets.nodes()) {
    answers[size++] = {region_of(node), counts(node)};
  }
  return answers_missing(in_nodes(level, targets), std::span(answers).first(size),
                         placement().region_of(context_.number()));
}

/// Waits until `replies` satisfy the level. The nodes in `granted` count without a reply.
template <class Reply>
Task<bool> Quorum::reach(Level level, Targets targets, Replies<Reply>& replies, Duration timeout,
                         Targets granted) {
  const Time deadline = context_.elapsed() + timeout;
  const auto counts = [&](EndpointId node) {
    return granted.place_of(node) < granted.size() ||
           std::any_of(replies.begin(), replies.end(), [node](const auto& answer) {
             if constexpr (requires { answer.reply.accepted(); }) {
               if (!answer.reply.accepted()) return false;
             }
             return answer.from == node;
           });
  };
  for (;;) {
    const std::size_t missing = missing_among(level, targets, counts);
    if (missing == 0) co_return true;
    const bool more = co_await replies.until(replies.accepted() + missing, time_until(deadline));
    if (!more) co_return false;
  }
}

/// Those that have not answered are suspected. Returns the replicas among them.
template <class Reply>
Places Quorum::suspect_silent(Key key, std::span<const EndpointId> asked,
                              const Replies<Reply>& replies) {
  Places silent = 0;
  for (const EndpointId node : asked) {
    const bool answered = std::any_of(replies.begin(), replies.end(),
                                      [node](const auto& answer) { return answer.from == node; });
    if (answered) continue;
    const NodeNumber number = context_.number_of(node);
    const std::uint32_t place = placement().place_of(number, placement().partition_of(key));
    if (place < replicas_) silent = static_cast<Places>(silent | (1U << place));
    // It has given up the range meanwhile, and any replica may be its successor.
    if (place >= replicas_ && !sloppy_) silent = std::numeric_limits<Places>::max();
    if (!parameters_.gossips()) suspect(number);
  }
  return silent;
}

}  // namespace faultline::quorum
