// failover: cluster. The leaders of all shards watch each other and vote, as in Redis Cluster.
//
// Every node pings the leader of every shard, and suspects one that has not answered for
// election_timeout_min (PFAIL). Pings and pongs carry suspicions. A leader that a majority of the
// leaders suspects has failed (FAIL), and its replicas then ask those leaders for their votes.
//
// A node refuses all requests (CLUSTERDOWN) while it reaches no majority of the leaders, and with
// full_coverage while any shard has a failed one. Until then a leader that is cut off takes writes.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "models/replication/leader_follower/systems/monitor.hpp"
#include "sim/model/key_layout.hpp"

namespace faultline::leader_follower {

using namespace std::chrono_literals;

inline constexpr ObstacleKind too_few_leaders{
    "cluster_down",
    "{have} of the cluster's {of} masters could be reached, and "
    "it needs {need} to serve or to promote a replica"};
inline constexpr ObstacleKind uncovered{
    "cluster_down", "the whole cluster refused requests while the slots of {node} were not served"};
inline constexpr ObstacleKind rejoining{
    "cluster_down", "{node} had just rejoined, and waited to learn whether it had been replaced"};
inline constexpr ObstacleKind not_failed_yet{"detection",
                                             "the other masters had not yet declared {node} failed",
                                             ObstacleKind::Stage::detection};
inline constexpr ObstacleKind outdated{
    "no_candidate",
    "{node} had been without its master for too long to be promoted "
    "(cluster-replica-validity-factor)",
    ObstacleKind::Stage::refused};

class Cluster;

/// Gossip reports each shard whose leader has changed, or is suspected.
struct ShardReport {
  EndpointId leader;
  Term term;
  bool suspected;
};
struct ClusterGossip {
  static constexpr std::string_view name = "cluster gossip";
  static Bytes bytes() { return 16; }
  using Reply = void;
  using Handler = Cluster;
  enum class Kind : std::uint8_t { ping, pong };
  Kind kind;
  EndpointId failed;  ///< a leader that the sender has just declared failed
  Shared<std::vector<ShardReport>> news;
};

/// Asks another replica for the end of its log.
struct OffsetPoll : SentinelPoll {
  using Handler = Cluster;
};

class Cluster final : public FailoverProtocol {
 public:
  explicit Cluster(const FailoverContext& context) : FailoverProtocol(context) {
    for (const ServiceView& replicas : groups_) {  // a restarted node has this from its disk
      connections.keep(replicas.nodes);
      const auto* known = static_cast<const LeaderLock*>(replicas.external_state.get());
      shards_.push_back({known != nullptr
                             ? known->holder
                             : replicas.nodes[Members(parameters_, replicas).first_leader()],
                         std::max<Term>(known != nullptr ? known->term : 0, 1), first_ping()});
      if (shards_.back().term > 1) notable_.insert(shard_of(shards_.back().leader));
    }
  }

  /// A leader that is back before a failover goes on leading, whatever it has lost.
  void join(bool first_boot) override {
    if (config_.holder == self()) {
      promote(first_boot ? EventKind::leader_elected : leader_resumed);
      if (!first_boot) serves_from_ = now() + start_delay;
      if (!first_boot && parameters_.restarts_empty()) report_empty_leader();
    }
    spawn(monitor());
  }

  void take_over(Term term) override {
    if (term == config_.term && recovery.has_its_log()) promote(elected_in_switchover);
  }

  /// CLUSTER FAILOVER TAKEOVER.
  bool promote_by_hand() override {
    if (recovery.has_its_log()) promote(promoted_by_hand);
    return true;
  }

  bool notices_shutdown() const override { return false; }

  SentinelView on(EndpointId, const OffsetPoll&) const { return {.end = writer.persisted_end()}; }

  void on(EndpointId from, const ClusterGossip& message) {
    writer.when_unblocked([this, from, message] { gossip(from, message); });
  }

  Task<Vote> vote(EndpointId candidate, VoteRequest request) override {
    if (writer.is_blocked()) co_await writer.unblocked();
    Shard& shard = shards_[shard_of(candidate)];
    const bool grants = leadership.leading() && shard.failed_at != never &&
                        request.term > shard.term && now() >= shard.next_vote;
    if (grants) shard.next_vote = now() + 2 * timeout();
    co_return Vote{shard.term, grants};
  }

  Obstacle without_quorum(const Inquiry& inquiry) const override {
    Obstacle found = unless_majority(inquiry.count_reached(self(), leaders()), voters_.size());
    if (found) found.kind = &too_few_leaders;
    return found;
  }

  Obstacle as_candidate(const Inquiry&) const override {
    if (is_outdated()) return {.kind = &outdated, .node = self()};
    if (shards_[own_].failed_at != never) return {&obstacles::election};
    return {&not_failed_yet, "election_timeout_min", "x0.5", shards_[own_].leader};
  }

 private:
  // The constants of Redis's cluster.c.
  static constexpr Duration tick = 100ms;
  static constexpr Duration start_delay = 2s;
  static constexpr Duration election_delay = 500ms;
  static constexpr int validity_factor = 10;

  /// What this node knows of one.
  struct Shard {
    EndpointId leader;
    Term term;
    Time next_ping;
    Time unanswered_since = never;
    Time last_heard{};
    Time failed_at = never;
    Time next_vote = Time::min();
  };

  Duration timeout() const { return parameters_.election_timeout_min; }

  bool has_slots(std::uint32_t shard) const { return std::ranges::binary_search(voters_, shard); }

  std::uint32_t shard_of(EndpointId node) const {
    return static_cast<std::uint32_t>((index_of(node) - index_of(groups_.front().nodes.front())) /
                                      nodes().size());
  }

  std::vector<EndpointId> leaders() const {
    std::vector<EndpointId> all;
    all.reserve(voters_.size());
    for (const std::uint32_t shard : voters_) all.push_back(shards_[shard].leader);
    return all;
  }

  /// Redis pings one other node a second, and any that it has not heard for half the timeout.
  Duration ping_period() const {
    const auto others = std::ssize(groups_) * std::ssize(nodes()) - 1;
    return std::min<Duration>(others * 1s, timeout() / 2);
  }
  Time first_ping() const {
    return now() + from_seconds(random().uniform(0, seconds(ping_period())));
  }

  bool suspects(const Shard& shard) const {
    return shard.failed_at != never ||
           std::max(shard.unanswered_since, shard.last_heard) < now() - timeout();
  }

  ClusterGossip own_gossip(ClusterGossip::Kind kind, EndpointId failed = no_endpoint) const {
    std::vector<ShardReport> news;
    for (const std::uint32_t number : notable_) {
      const Shard& each = shards_[number];
      if (each.term > 1 || suspects(each)) news.push_back({each.leader, each.term, suspects(each)});
    }
    return {kind, failed, Shared<std::vector<ShardReport>>::make(std::move(news))};
  }

  void broadcast(EndpointId failed) {
    const ClusterGossip message = own_gossip(ClusterGossip::Kind::pong, failed);
    for (const ServiceView& replicas : groups_) {
      for (const EndpointId each : replicas.nodes) {
        if (each != self()) tell(each, message);
      }
    }
  }

  void gossip(EndpointId from, const ClusterGossip& message) {
    const std::uint32_t sender = shard_of(from);
    for (const ShardReport& news : *message.news) learn(news);
    if (shards_[sender].leader == from) {
      shards_[sender].last_heard = now();
      if (message.kind == ClusterGossip::Kind::pong) note_pong(shards_[sender]);
      std::erase_if(reports_, [&](const auto& report) { return report.first.second == sender; });
      for (const ShardReport& news : *message.news) {
        const std::uint32_t shard = shard_of(news.leader);
        if (news.suspected && shards_[shard].leader == news.leader && has_slots(sender))
          reports_[{shard, sender}] = now();
      }
    }
    if (message.failed != no_endpoint && message.failed != self()) {
      Shard& shard = shards_[shard_of(message.failed)];
      if (shard.leader == message.failed) shard.failed_at = std::min(shard.failed_at, now());
      notable_.insert(shard_of(message.failed));
    }
    if (message.kind == ClusterGossip::Kind::ping)
      tell(from, own_gossip(ClusterGossip::Kind::pong));
  }

  void learn(const ShardReport& news) {
    const std::uint32_t number = shard_of(news.leader);
    Shard& shard = shards_[number];
    if (news.term <= shard.term) return;
    if (shard.leader != news.leader) {
      shard = {news.leader, news.term, first_ping()};
      std::erase_if(reports_, [&](const auto& report) { return report.first.first == number; });
    }
    shard.term = news.term;
    notable_.insert(number);
    if (number == own_) replica.adopt(news.term);
  }

  /// A failed leader that answers again first leaves its replicas time to replace it.
  void note_pong(Shard& shard) const {
    shard.unanswered_since = never;
    shard.next_ping = now() + ping_period();
    if (shard.failed_at < now() - 2 * timeout()) shard.failed_at = never;
  }

  Task<> monitor() {
    for (;;) {
      watch_all();
      refusal_ = cluster_state();
      if (shards_[own_].failed_at != never && now() >= next_election_ && replica.may_lead() &&
          recovery.has_its_log() && !is_outdated()) {
        next_election_ = now() + 4 * timeout();
        spawn(stand_for_election(shards_[own_].term));
      }
      co_await sleep(tick);
      if (writer.is_blocked()) co_await writer.unblocked();
    }
  }

  /// Each node does this for each shard ten times a second, so it passes over the quiet ones fast.
  [[gnu::flatten]] void watch_all() {
    const Time time = now();
    const bool all_open = connections.all_open();
    for (const std::uint32_t number : voters_) {
      const Shard& shard = shards_[number];
      const bool is_quiet = time < shard.next_ping && shard.unanswered_since == never &&
                            (all_open || !connections.is_refused(shard.leader));
      if (!is_quiet && shard.leader != self()) watch(number);
    }
  }

  [[gnu::noinline]] void watch(std::uint32_t number) {
    Shard& shard = shards_[number];
    const Time now = context_.now();
    if (shard.unanswered_since != never) notable_.insert(number);
    const bool was_reset = connections.is_refused(shard.leader);
    if (was_reset || now >= shard.next_ping) {
      shard.unanswered_since = std::min(shard.unanswered_since, now);
      shard.next_ping = now + (was_reset ? tick : parameters_.heartbeat);
      if (!was_reset) tell(shard.leader, own_gossip(ClusterGossip::Kind::ping));
    }
    if (shard.failed_at != never || !suspects(shard)) return;
    const auto agreeing =
        std::count_if(reports_.lower_bound({number, 0}), reports_.lower_bound({number + 1, 0}),
                      [&](const auto& report) { return report.second > now - 2 * timeout(); });
    const bool votes = leadership.leading() && has_slots(own_);
    if (std::cmp_less(agreeing + (votes ? 1 : 0), majority(voters_.size()))) return;
    shard.failed_at = now;
    broadcast(shard.leader);
  }

  /// Why it refuses requests, if it does.
  Obstacle cluster_state() {
    std::size_t reached = voters_.size();
    const Shard* first = &shards_[voters_.front()];  // to have failed
    for (const std::uint32_t number : notable_) {
      if (!has_slots(number)) continue;
      if (suspects(shards_[number])) --reached;
      if (shards_[number].failed_at < first->failed_at) first = &shards_[number];
    }
    if (Obstacle lacking = unless_majority(reached, voters_.size())) {
      serves_from_ = now() + std::clamp<Duration>(timeout(), 500ms, 5s);
      lacking.kind = &too_few_leaders;
      return lacking;
    }
    if (first->failed_at != never && *parameters_.full_coverage) {
      return {&uncovered, "full_coverage", "false", first->leader};
    }
    const bool waits = leadership.leading() && now() < serves_from_;
    return {.kind = waits ? &rejoining : nullptr, .node = self()};
  }

  /// cluster-replica-validity-factor, plus the timeout and the 10 s between a master's pings.
  bool is_outdated() const {
    return leadership.last_heard() < now() - (validity_factor + 1) * timeout() - 10s;
  }

  /// It waits a second longer for each replica that has more of the log.
  Task<> stand_for_election(Term term) {
    std::vector<EndpointId> replicas = group.peers();
    std::erase(replicas, shards_[own_].leader);
    const auto logs = ask(replicas, OffsetPoll{{term}});
    co_await sleep(from_seconds(seconds(election_delay) * random().uniform(1, 2)));
    const auto is_ahead = [this](const auto& other) {
      return other.reply.end > writer.persisted_end();
    };
    co_await sleep(std::count_if(logs.begin(), logs.end(), is_ahead) * 1s);
    const std::vector<EndpointId> voters = leaders();
    auto votes = ask(voters, VoteRequest{term + 1, writer.persisted_end()});
    co_await votes.until(majority(voters.size()), 2 * timeout());
    if (votes.accepted() >= majority(voters.size()) && shards_[own_].failed_at != never) {
      promote(EventKind::leader_elected);
    }
  }

  void promote(const EventKind& election) {
    config_ = {.term = config_.term + 1, .holder = self()};
    shards_[own_] = {self(), config_.term, never};
    if (config_.term > 1) notable_.insert(own_);
    next_election_ = Time::min();
    replica.adopt(config_.term);
    replica.begin_reign(election, nullptr);
    if (config_.term > 1) broadcast(no_endpoint);
  }

  const std::vector<ServiceView>& groups_ = *context_.service().groups;
  /// The shards that have slots.
  const std::vector<std::uint32_t>& voters_ = context_.service().layout->owners;
  const std::uint32_t own_ = shard_of(self());
  LeaderLock& config_ = leader_lock(context_, group.first_leader(), Duration::zero());
  std::vector<Shard> shards_;
  /// Those that have ever been late or changed their leader. No other can be suspected.
  std::set<std::uint32_t> notable_;
  /// When a leader last reported its suspicion, by the suspected shard and the reporter's.
  std::map<std::pair<std::uint32_t, std::uint32_t>, Time> reports_;
  Time next_election_ = Time::min();
  Time serves_from_ = Time::min();
};

}  // namespace faultline::leader_follower
