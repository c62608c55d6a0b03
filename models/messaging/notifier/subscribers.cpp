#include "models/messaging/notifier/subscribers.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/check/history/run_history.hpp"
#include "sim/components/transport/handshake.hpp"
#include "sim/components/transport/many_connections.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/scenario/workload/key_chooser.hpp"
#include "sim/scenario/workload/whom_to_ask.hpp"

namespace faultline {
namespace {

constexpr Duration usual_interval = std::chrono::seconds(10);

}  // namespace

class Subscribers::Ear final : public Listener {
 public:
  Ear(Context& context, Subscribers& all) : Listener(context), all_(all) {}
  void hear(EndpointId from, const Notification& told) override {
    all_.hear(context_.endpoint(), from, told);
  }
  void lose(EndpointId node) override { all_.lose(context_.endpoint(), node); }

 private:
  Subscribers& all_;
};

/// All subscribers of one region.
struct Subscribers::Region {
  Region(Subscribers& all, const std::string& label, HostId host, std::uint32_t in_region,
         NodeOrder nodes)
      : endpoint(all.world_, label, host),
        number(static_cast<std::uint16_t>(in_region)),
        order(std::move(nodes)),
        context(endpoint, service, 0, all.streams_.backoff),
        ear(context, all),
        connections(endpoint, all.subscription_.timeout) {
    endpoint.start(&ear);
  }

  Endpoint endpoint;
  std::uint16_t number;
  NodeOrder order;
  ServiceView service;  ///< none
  Context context;
  Ear ear;
  ManyConnections connections;  ///< of all subscribers
};

Subscribers::Streams::Streams(std::uint64_t seed, const std::string& workload)
    : arrivals(seed, workload + "/arrivals"),
      keys(seed, workload + "/keys"),
      contact(seed, workload + "/contact"),
      backoff(seed, workload + "/backoff") {}

Subscribers::Subscribers(const WorkloadContext& context, const Parameters& subscription)
    : world_(context.world),
      settings_(context.settings),
      subscription_(subscription),
      history_(context.history),
      index_(context.index),
      authors_(context.senders),
      streams_(world_.seed, settings_.name),
      choices_(streams_.contact.next()),
      first_session_(context.numbers.next) {
  const Service& target = context.target;
  const auto& region_names = target.view().region_names;
  std::map<std::uint32_t, std::uint16_t> places;  // of regions
  FlatMap<Key, std::uint32_t> topic_of;
  KeyChooser keys(settings_.keys);
  subscribers_.reserve(settings_.sessions);
  for (const std::uint32_t region : deal_sessions(settings_.sessions, settings_.from)) {
    context.numbers.set_site(context.numbers.next++, region);
    const auto [place, fresh] =
        places.try_emplace(region, static_cast<std::uint16_t>(regions_.size()));
    if (fresh) {
      const HostId host = context.client_hosts[region];
      const ClientSite site = site_of(settings_, region, region_names);
      regions_.push_back(std::make_unique<Region>(
          *this, settings_.name + "@" + site.name, host, site.region,
          order_from(host, world_, rule_of(settings_, target.contact()), target.view().nodes)));
    }
    const Key key = keys.choose(streams_.keys);
    const auto topic = topic_of.try_emplace(key, static_cast<std::uint32_t>(topics_.size())).first;
    if (topic->second == topics_.size()) topics_.push_back({key, 0, {}});
    Subscriber& self = subscribers_.emplace_back();
    self.region = place->second;
    self.topic = topic->second;
    self.seat = topics_[self.topic].subscribers++;
  }
}

Subscribers::~Subscribers() = default;

void Subscribers::add_streams(StreamDigests& digests) const {
  digests[settings_.name + "/arrivals"] = streams_.arrivals.digest();
  digests[settings_.name + "/keys"] = streams_.keys.digest();
  digests[settings_.name + "/contact"] = streams_.contact.digest();
  digests[settings_.name + "/backoff"] = streams_.backoff.digest();
}

// ---- asking -------------------------------------------------------------------------------------

/// They come one after the other, at random over a while.
void Subscribers::start() {
  const double ramp_up = seconds(subscription_.ramp_up);
  for (std::uint32_t number = 0; number < subscribers_.size(); ++number) {
    const Time comes = settings_.start + from_seconds(ramp_up * streams_.arrivals.uniform());
    subscribers_[number].since = comes;
    wait(number, Stage::away, comes - now());
  }
}

void Subscribers::wait(std::uint32_t number, Stage stage, Duration span) {
  Subscriber& self = subscribers_[number];
  world_.queue.cancel(self.timer);
  self.stage = stage;
  self.timer = world_.queue.timer(span, on_time, this, number);
}

void Subscribers::on_time(void* subscribers, std::uint64_t argument) {
  auto& all = *static_cast<Subscribers*>(subscribers);
  const auto number = static_cast<std::uint32_t>(argument);
  Subscriber& self = all.subscribers_[number];
  all.world_.cause = {};
  self.timer = {};
  switch (self.stage) {
    case Stage::away:
      return all.connect(number);
    case Stage::greeting:
      return all.ask(number);
    case Stage::asking:
      return all.leave(number);
    case Stage::listening:
      return all.check_silence(number);
    case Stage::resting:
      return all.ask_again(number);
  }
}

/// Turns to a node: the first that the workload's rule says, or after each failure the next.
void Subscribers::connect(std::uint32_t number) {
  Subscriber& self = subscribers_[number];
  close_connection(self);  // short polling: if it has been idle for too long
  self.node = node_for(number);
  const Region& region = *regions_[self.region];
  const auto round_trips = static_cast<Duration::rep>(
      handshake(settings_.connection, self.known == self.node).round_trips);
  const Duration distance =
      world_.distance(region.endpoint.host(), world_.endpoint(self.node).host());
  wait(number, Stage::greeting, 2 * round_trips * distance);
}

EndpointId Subscribers::node_for(std::uint32_t number) const {
  const Subscriber& self = subscribers_[number];
  Route route(regions_[self.region]->order, number, scatter(choices_ + number),
              topics_[self.topic].key);
  EndpointId node = route.next();
  for (std::uint8_t moves = self.moves; moves > 0; --moves) node = route.next();
  return node;
}

void Subscribers::ask(std::uint32_t number) {
  Subscriber& self = subscribers_[number];
  Subscribe wish;
  wish.key = topics_[self.topic].key;
  wish.last = self.last;
  wish.subscriber = number;
  wish.request = ++self.request;
  wish.by = by();
  wish.size = wish.answer_size = subscription_.headers;
  wish.connects = std::exchange(self.connects, false);
  Region& region = *regions_[self.region];
  ConnectionCounts& counts = region.endpoint.connections();
  ++counts.requests;
  if (wish.connects) {
    const Handshake greeting = handshake(settings_.connection, self.known == self.node);
    ++counts.opened;
    counts.full_handshakes += greeting.signs() ? 1 : 0;
    for (std::size_t i = 0; i < greeting.flights.size(); ++i) {
      const Flight& flight = greeting.flights[i];
      (i % 2 == 0 ? wish.size : wish.answer_size) += flight.size;
      if (flight.signs) wish.handshake = settings_.connection.signature_work();
    }
  }
  self.heard = now();
  if (self.asked < std::numeric_limits<std::uint8_t>::max()) ++self.asked;
  // A poll that is held is answered when there is news, or when the node has been silent for long.
  const bool held = by() == Delivery::long_polling && !wish.connects;
  self.stage = held ? Stage::listening : Stage::asking;
  world_.queue.cancel(self.timer);
  self.timer = world_.queue.timeout(subscription_.timeout + (held ? silence_ : Duration::zero()),
                                    on_time, this, number);
  tell<Node>(region.endpoint, self.node, wish, region.connections.get());
}

/// Short polling: over the same connection, if it is still open.
void Subscribers::ask_again(std::uint32_t number) {
  const Subscriber& self = subscribers_[number];
  const auto keep_alive = settings_.connection.keep_alive;
  if (self.node == nobody || (keep_alive && now() - self.heard >= *keep_alive)) {
    connect(number);
  } else {
    ask(number);
  }
}

/// Whoever has a connection open hears something now and then, or it is of no use.
void Subscribers::check_silence(std::uint32_t number) {
  const Subscriber& self = subscribers_[number];
  const Duration left = self.heard + silence_ + subscription_.timeout - now();
  if (left > Duration::zero()) {
    wait(number, Stage::listening, left);
  } else {
    leave(number);
  }
}

/// Its connection is of no use any more: it tries the next node, after a while.
void Subscribers::leave(std::uint32_t number) {
  Subscriber& self = subscribers_[number];
  close_connection(self);
  ++self.moves;
  if (!subscription_.resumes.value_or(true)) self.last = only_new;
  BackoffSequence& backoff = backoffs_.try_emplace(number, settings_.retry).first->second;
  wait(number, Stage::away, backoff.next(streams_.backoff));
}

void Subscribers::close_connection(Subscriber& self) {
  const bool had_one = !std::exchange(self.connects, true);
  if (had_one) ++regions_[self.region]->endpoint.connections().closed;
  self.node = nobody;
}

// ---- hearing ------------------------------------------------------------------------------------

void Subscribers::hear(Endpoint& at, EndpointId from, const Notification& told) {
  const std::uint32_t number = told.subscriber;
  Subscriber& self = subscribers_[number];
  const bool waits = self.stage == Stage::asking || self.stage == Stage::listening;
  if (!waits || told.request != self.request) {
    if (is_stream(by()) && !told.refused) tell<Node>(at, from, Unsubscribe{told.ticket});
    return;
  }
  if (told.refused) {
    leave(number);
    return;
  }
  if (self.known == nobody) self.since = now();
  if (self.stage == Stage::asking) backoffs_.erase(number);
  self.known = from;
  silence_ = told.heartbeat;
  for (const NewsId news : told.news()) receive(number, news);
  if (told.last != only_new) self.last = told.last;
  go_on(number, told);
}

void Subscribers::go_on(std::uint32_t number, const Notification& told) {
  Subscriber& self = subscribers_[number];
  const Time asked = std::exchange(self.heard, now());
  if (is_stream(by())) {
    self.stage = Stage::listening;  // its timer goes on, and looks when it was that it heard
  } else if (by() == Delivery::long_polling || told.more) {
    ask(number);
  } else {
    const Duration interval = subscription_.interval.value_or(usual_interval);
    wait(number, Stage::resting, std::max(asked + interval - now(), Duration::zero()));
  }
}

void Subscribers::lose(const Endpoint& at, EndpointId node) {
  for (std::uint32_t number = 0; number < subscribers_.size(); ++number) {
    Subscriber& self = subscribers_[number];
    if (self.node != node || &regions_[self.region]->endpoint != &at) continue;
    if (self.stage == Stage::resting) {
      close_connection(self);
      ++self.moves;
    } else {
      leave(number);
    }
  }
}

// ---- what is on record --------------------------------------------------------------------------

/// Where it stands if somebody has heard of it, else where it would. News comes nearly in order, so
/// that is nearly always at the end.
std::vector<Subscribers::Publication>::iterator Subscribers::place_of(Topic& topic, NewsId news) {
  return std::lower_bound(
      topic.published.begin(), topic.published.end(), news,
      [](const Publication& each, NewsId number) { return each.news < number; });
}

/// Who turns to another node may be told again what he has heard from the last one.
void Subscribers::receive(std::uint32_t number, NewsId news) {
  const Subscriber& self = subscribers_[number];
  const auto write = static_cast<OperationId>(news - 1);
  if (std::as_const(history_).operations[write].intended < self.since) return;
  Topic& topic = topics_[self.topic];
  auto publication = place_of(topic, news);
  if (publication == topic.published.end() || publication->news != news) {
    Publication heard{news, std::vector<bool>(topic.subscribers)};
    publication = topic.published.insert(publication, std::move(heard));
  }
  if (publication->received[self.seat]) return;
  publication->received[self.seat] = true;
  record(number, write, now());
}

/// `completed`: never, if he has not heard of it. False if there is no room for more.
bool Subscribers::record(std::uint32_t number, OperationId write, Time completed) {
  if (recorded_ == settings_.most_operations) {
    exhausted_ = true;
    return false;
  }
  ++recorded_;
  Subscriber& self = subscribers_[number];
  Operation operation;
  operation.intended = std::as_const(history_).operations[write].intended;
  operation.invoked = now();
  operation.completed = completed;
  operation.key = topics_[self.topic].key;
  operation.observed = completed == never ? nil : std::as_const(history_).operations[write].written;
  operation.session = first_session_ + number;
  operation.workload = index_;
  operation.region = regions_[self.region]->number;
  operation.kind = OperationKind::receive;
  operation.outcome = completed == never ? Outcome::unknown : Outcome::ok;
  operation.attempts = std::exchange(self.asked, std::uint8_t{0});
  history_.operations.push_back(operation);
  return true;
}

/// Adds what somebody should have heard of by now, and has not: writes whose authors know that they
/// were accepted.
void Subscribers::finish() {
  struct Due {
    OperationId write;
    const Publication* publication;
  };
  FlatMap<Key, std::uint32_t> topic_of;
  for (std::uint32_t topic = 0; topic < topics_.size(); ++topic) {
    topic_of[topics_[topic].key] = topic;
  }
  std::vector<std::vector<Due>> due(topics_.size());
  for (OperationId id = 0; id < history_.operations.size(); ++id) {
    const Operation& write = std::as_const(history_).operations[id];
    if (!write.writes() && !write.updates()) continue;
    const bool comes_here =
        std::find(authors_.begin(), authors_.end(), write.workload) != authors_.end();
    if (!comes_here || write.outcome != Outcome::ok) continue;
    const auto topic = topic_of.find(write.key);
    if (topic == topic_of.end()) continue;
    std::vector<Publication>& published = topics_[topic->second].published;
    const auto place = place_of(topics_[topic->second], NewsId{id} + 1);
    const bool heard = place != published.end() && place->news == NewsId{id} + 1;
    due[topic->second].push_back({id, heard ? &*place : nullptr});
  }
  for (std::uint32_t number = 0; number < subscribers_.size(); ++number) {
    const Subscriber& self = subscribers_[number];
    for (const Due& each : due[self.topic]) {
      if (std::as_const(history_).operations[each.write].intended < self.since) continue;
      if (each.publication != nullptr && each.publication->received[self.seat]) continue;
      if (!record(number, each.write, never)) return;
    }
  }
}

}  // namespace faultline
