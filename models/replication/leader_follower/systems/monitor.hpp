// failover: sentinel. A monitor runs beside each voting node, as Redis Sentinel does; on a witness
// it runs alone.
//
// Each sentinel pings the leader every heartbeat, and finds it down once a ping has gone unanswered
// for election_timeout_min. It then polls the others. If sentinel_quorum of them agree and a
// majority answers, it promotes the replica with the newest log among those that it reaches,
// whatever acknowledgements writes have waited for. Nothing fences the old leader: it takes writes
// until a sentinel has seen it for a while, and converts it.
//
// The sentinels' own election is left out. Its outcome, one promotion for each term, is kept in a
// LeaderLock, which expires with the failover_cooldown.
//
// redis_sentinel.hpp has Redis's subclass. orchestrator.hpp has two settings of any monitor.
#pragma once

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "models/replication/leader_follower/systems/coordinator.hpp"
#include "models/replication/leader_follower/systems/lone_monitor.hpp"
#include "models/replication/leader_follower/systems/orchestrator.hpp"

namespace faultline::leader_follower {

inline constexpr ObstacleKind too_few_sentinels{
    "no_majority",
    "no replica was promoted: {have} of the {of} failover monitors of {service} could be reached, "
    "and a failover needs a majority of {need} whatever their quorum"};
inline constexpr ObstacleKind below_quorum{
    "no_majority",
    "no replica was promoted: {have} of the {of} failover monitors of "
    "{service} could be reached, and {need} must agree"};
inline constexpr ObstacleKind cooling_down{
    "cooldown", "no replica was promoted, since {service} had failed over shortly before",
    ObstacleKind::Stage::refused};
inline constexpr ObstacleKind next_attempt{
    "cooldown", "the failover monitors of {service} waited to repeat a failed failover",
    ObstacleKind::Stage::refused};

inline constexpr EventKind failover_blocked{"failover blocked", "", true};

class FailoverMonitor;

struct SentinelPing {
  static constexpr std::string_view name = "sentinel ping";
  using Reply = void;
  using Handler = FailoverMonitor;
  Term term = 0;
};
struct SentinelPong {
  static constexpr std::string_view name = "sentinel pong";
  using Reply = void;
  using Handler = FailoverMonitor;
  Term term = 0;
};

/// What a node and its sentinel say of the leader of a term, and of themselves.
struct SentinelView {
  static constexpr std::string_view name = "sentinel view";
  Position end{};  ///< Its log ends here.
  bool down = false;
  bool vetoes = false;  ///< it is that leader, or with replicas_confirm still hears it
  bool promotable = false;
  Duration link_down{0};  ///< to the leader
  bool process_dead = false;
};
struct SentinelPoll {
  static constexpr std::string_view name = "sentinel poll";
  using Reply = SentinelView;
  using Handler = FailoverMonitor;
  static constexpr bool sees_resets = true;
  /// A sentinel outlives the server beside it, and is taken to see what the asker sees.
  static SentinelView reset(bool /*received*/) { return {.down = true, .process_dead = true}; }
  Term term = 0;
};

class FailoverMonitor : public FailoverProtocol {
 public:
  explicit FailoverMonitor(const FailoverContext& context) : FailoverProtocol(context) {
    connections.keep(nodes());
  }

  /// Sentinels only check that the leader answers. One that is back before a failover goes on
  /// leading, whatever it has lost.
  void join(bool first_boot) override {
    start_monitor();
    if (config_.holder != self()) return;
    promote(first_boot ? EventKind::leader_elected : leader_resumed);
    if (!first_boot && parameters_.restarts_empty()) report_empty_leader();
  }

  void started(bool /*first_boot*/) override { watch_ = LoneMonitor::beside(context_).stop(); }
  void process_ends() override {
    if (group.own().votes && group.own().has_data)
      LoneMonitor::beside(context_).start(parameters_, config_, watch_);
  }

  bool yields() const override { return false; }
  void contradicted() override {
    if (!std::exchange(converting_, true)) spawn(convert());
  }

  bool notices_shutdown() const override { return false; }
  void members_changed() override {
    FailoverProtocol::members_changed();
    if (!recovery.recovering()) start_monitor();
  }

  /// SENTINEL FAILOVER, or Orchestrator's force-master-failover.
  bool promote_by_hand() override {
    if (!recovery.has_its_log()) return true;
    link_replicas();
    promote(promoted_by_hand);
    return true;
  }

  void release(std::optional<EndpointId>) override {
    config_.released = config_.term == leadership.term();
  }

  void take_over(Term term) override {
    if (term != config_.term || !recovery.has_its_log() || !replica.may_lead()) return;
    if (!config_.released) {
      orchestrator_.prepare_promotion();
      config_.expires =
          context_.elapsed() + parameters_.failover_cooldown.value_or(Duration::zero());
    }
    link_replicas();
    promote(config_.released ? elected_in_switchover : EventKind::leader_elected);
  }

  void on(EndpointId from, const SentinelPing& ping) {
    writer.when_unblocked([this, from, term = ping.term] {
      if (leadership.leads(term)) tell(from, SentinelPong{term});
    });
  }
  void on(EndpointId, const SentinelPong& pong) {
    if (pong.term == watch_.term) watch_.unanswered_since.reset();
  }
  SentinelView on(EndpointId, const SentinelPoll& poll) const { return view_of(poll.term); }

  Obstacle without_quorum(const Inquiry& inquiry) const override {
    const std::size_t all = group.voters().size();
    const auto quorum = static_cast<std::size_t>(*parameters_.sentinel_quorum);
    // A leader stays unless the sentinels that it does not reach are enough to replace it.
    const std::size_t need = std::max(quorum, majority(all));
    const std::size_t reached = sentinels_in_reach(inquiry.world);
    if (leadership.leading() ? all - reached < need : reached >= need) return {};
    if (quorum > majority(all))
      return {&below_quorum, "sentinel_quorum", "x0.75", no_endpoint, reached, all, need};
    return {.kind = &too_few_sentinels, .have = reached, .of = all, .need = need};
  }

  Obstacle as_candidate(const Inquiry& inquiry) const override {
    if (config_.released) return {&obstacles::switchover};
    if (const Obstacle veto = orchestrator_.obstacle(inquiry)) return veto;
    if (context_.elapsed() < config_.expires) {
      return {&cooling_down, "failover_cooldown", "\"0s\""};
    }
    Obstacle furthest;
    for (const EndpointId each : group.voters()) {
      if (!inquiry.reaches(self(), each)) continue;
      const auto* beside = dynamic_cast<const FailoverMonitor*>(peer(inquiry, each));
      if (beside == nullptr) continue;  // a deploy is changing the kind of failover
      const Obstacle own = beside->before_promoting(*this);
      if (!furthest || own.kind->stage > furthest.kind->stage) furthest = own;
    }
    return furthest;
  }

 protected:
  /// A sentinel converts a leader that it has seen for four periods of its hello, 8 s, with the
  /// next INFO. These are 10 s apart, and the first is sent when it reconnects.
  static constexpr Duration info_period = std::chrono::seconds(10);

  /// This node is being promoted.
  virtual void link_replicas() {}
  virtual Duration link_down_for() const { return Duration::zero(); }
  /// Why to pass over this replica, or null. Precondition: this sentinel finds the leader down.
  virtual const ObstacleKind* objection(const SentinelView& /*view*/) const { return nullptr; }

  SentinelView view_of(Term term) const {
    const bool leads = leadership.leads(term);
    return {.end = writer.persisted_end(),
            .down = leads ? writer.is_unresponsive() : term == watch_.term && finds_down(),
            .vetoes = (leads && !writer.is_unresponsive()) || orchestrator_.vetoes(term),
            .promotable = recovery.has_its_log() && replica.may_lead() && !leadership.leading() &&
                          !writer.is_unresponsive(),
            .link_down = link_down_for()};
  }

  Obstacle before_promoting(const FailoverMonitor& candidate) const {
    if (const auto* kind = finds_down() ? objection(candidate.view_of(watch_.term)) : nullptr) {
      return {.kind = kind, .node = candidate.self()};
    }
    if (now() < watch_.next_attempt) return {&next_attempt, "failover_timeout", "x0.1"};
    if (!finds_down() && orchestrator_.down_after() < parameters_.election_timeout_min)
      return {&obstacles::detection};
    return stage_of_election(finds_down() && !outvoted_);
  }

  std::size_t sentinels_in_reach(const World& world) const {
    return static_cast<std::size_t>(std::ranges::count_if(group.voters(), [&](EndpointId each) {
      const Endpoint& server = world.endpoint(each);
      const bool outlives_it = server.refuses_connections() && group.member(each).has_data;
      const bool answers = (server.up() && !server.paused()) || outlives_it;
      return answers && world.connected(self(), each);
    }));
  }

  void start_monitor() {
    if (group.own().votes && !std::exchange(monitors_, true)) spawn(monitor());
  }

  Task<> monitor() {
    co_await sleep(from_seconds(random().uniform(0, seconds(parameters_.heartbeat))));
    for (;;) {
      if (watch_.term != config_.term) watch_ = {config_.term};
      if (!leadership.leads(watch_.term)) {
        if (!watch_.unanswered_since) watch_.unanswered_since = now();
        if (now() > *watch_.unanswered_since + poll_timeout()) orchestrator_.poll_silent_leader();
        if (config_.holder != self()) tell(config_.holder, SentinelPing{watch_.term});
        if (finds_down() && now() >= watch_.next_attempt && !std::exchange(failing_over_, true)) {
          spawn(fail_over(watch_.term));
        }
      }
      co_await sleep(parameters_.heartbeat);
    }
  }

  bool finds_down() const {
    return watch_.unanswered_since &&
           now() >= *watch_.unanswered_since + orchestrator_.down_after();
  }

  Task<> fail_over(Term term) {
    const Duration spread = parameters_.election_timeout_max - parameters_.election_timeout_min;
    co_await sleep(from_seconds(random().uniform(0, seconds(spread))));
    auto answers = ask(group.peers(), SentinelPoll{term});
    co_await answers.all(poll_timeout());
    failing_over_ = false;
    std::vector<Answer<SentinelView>> views(answers.begin(), answers.end());
    // The only process of a witness is its sentinel.
    std::erase_if(views, [this](const auto& each) {
      return each.reply.process_dead && !group.member(each.from).has_data;
    });
    views.push_back({self(), view_of(term)});
    outvoted_ = !agree_on_failure(views);
    if (!finds_down() || outvoted_) co_return;
    if (context_.elapsed() < config_.expires) {
      if (term == config_.term && std::exchange(blocked_, term) != term) emit(failover_blocked);
      co_return;
    }
    for (auto& [from, view] : views) view.promotable &= objection(view) == nullptr;
    const auto best = std::ranges::max(views, {}, [this](const auto& each) {
      return std::tuple(each.reply.promotable, group.member(each.from).preferred, each.reply.end,
                        ~index_of(each.from));
    });
    if (!best.reply.promotable || !are_majority(views)) {
      watch_.next_attempt = now() + 2 * parameters_.failover_timeout.value_or(Duration::zero());
    } else if (best.from == self()) {
      take_over(term);
    } else {
      tell(best.from, TakeOver{term});
    }
  }

  bool agree_on_failure(const std::vector<Answer<SentinelView>>& views) const {
    std::int64_t agreeing = 0;
    for (const auto& [from, view] : views) {
      if (view.vetoes) return false;
      if (view.down && group.member(from).votes) ++agreeing;
    }
    return agreeing >= *parameters_.sentinel_quorum;
  }

  bool are_majority(const std::vector<Answer<SentinelView>>& views) const {
    const auto votes = [this](const auto& each) { return group.member(each.from).votes; };
    return std::cmp_greater_equal(std::ranges::count_if(views, votes),
                                  majority(group.voters().size()));
  }

  void promote(const EventKind& election) {
    config_ = {.term = config_.term + 1, .holder = self(), .expires = config_.expires};
    replica.adopt(config_.term);
    replica.begin_reign(election, nullptr);
  }

  Task<> convert() {
    const Term term = leadership.term();
    co_await sleep(info_period);
    converting_ = false;
    if (leadership.leads(term)) replica.adopt(config_.term);
  }

  LeaderLock& config_ = leader_lock(context_, group.first_leader(), Duration::zero());
  Orchestrator orchestrator_{*this, config_};
  LeaderWatch watch_;
  Term blocked_ = 0;       ///< the last term whose failover it had to refuse
  bool outvoted_ = false;  ///< in its last poll
  bool monitors_ = false;
  bool failing_over_ = false;
  bool converting_ = false;
};

}  // namespace faultline::leader_follower
