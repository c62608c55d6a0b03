// Clients who ask for nothing: they want to hear what others write (model/news.hpp). Each is
// subscribed to one key.
//
//   Subscribers readers(context, subscription);
//   readers.start();
//   ... run the event queue ...
//   readers.finish();               // `history` now holds what they have heard, and what not
//
// What is on record. Each subscriber and each write of his key make one operation of the kind
// `receive`. It is intended when the author wanted to write, so its latency is the way from wish to
// reader, and belongs to the phase in which the news was made; it is `ok` when the reader has it.
// If the write was accepted and the reader has not heard of it by the end of the run, it is still
// open, as are requests without an answer. What was intended before he had his first answer does
// not count, whether he hears of it or not. Its attempts are the requests that he has sent since
// the last news.
//
// What becomes of one:
//
//     away -> greeting -> asking -> listening        and away again, by a backoff, when the node
//      wait    handshake    |  ^       |             refuses, closes the connection, or is silent
//                           v  |       v             for longer than it promised
//                          resting  (long polling: asks again)
//
// There may be hundreds of thousands. One endpoint stands for all of a region; a subscriber is a
// record of some 60 bytes and a timer, no task. Of their connections only the handshakes are
// simulated (components/transport/handshake.hpp).
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "sim/components/overload/backoff.hpp"
#include "sim/core/random.hpp"
#include "sim/model/listener.hpp"
#include "sim/model/service.hpp"
#include "sim/scenario/workload/sessions.hpp"
#include "sim/scenario/workload/settings.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {

/// How those who ask for nothing, but want to hear what others write, hear of it; see
/// subscription.cpp for meanings in words.
struct SubscriptionSettings {
  Delivery by = Delivery::websocket;
  std::optional<Duration> interval;  ///< of short polling
  std::optional<bool> resumes;       ///< of WebSockets
  Duration timeout = std::chrono::seconds(5);
  Duration ramp_up = std::chrono::seconds(10);
  Bytes headers = 435;
};

class Subscribers final : public Workload {
 public:
  using Parameters = SubscriptionSettings;
  static constexpr std::string_view name = "subscribe";
  static constexpr std::string_view summary =
      "clients subscribe to a key and are notified of writes to it";
  static const ParameterTable<Parameters>& parameters();
  static WorkloadTraits traits();
  static void settle(const Parameters& subscription, const WorkloadDraft& draft, Settlement& out);

  Subscribers(const WorkloadContext& context, const Parameters& subscription);
  ~Subscribers() override;

  void start() override;
  void finish() override;
  bool exhausted() const override { return exhausted_; }
  void add_streams(StreamDigests& digests) const override;

 private:
  enum class Stage : std::uint8_t {
    away,       ///< waits until it connects
    greeting,   ///< shakes hands
    asking,     ///< waits for an answer that is to come at once
    listening,  ///< waits for news
    resting     ///< short polling: waits until it asks again
  };
  static constexpr EndpointId nobody{std::numeric_limits<std::uint32_t>::max()};
  struct Subscriber {
    NewsId last = only_new;     ///< that it has had
    Time heard{};               ///< of its node; or when it asked, if that was later
    Time since{};               ///< subscribed since then
    TimerId timer;              ///< of its stage
    EndpointId node = nobody;   ///< that it is connected to
    EndpointId known = nobody;  ///< that has answered it last
    std::uint32_t topic = 0;    ///< what it is subscribed to
    std::uint32_t seat = 0;     ///< its number among the subscribers of that
    std::uint32_t request = 0;  ///< the latest
    std::uint16_t region = 0;   ///< position in regions_
    std::uint8_t moves = 0;     ///< how often it has turned to the next node
    std::uint8_t asked = 0;     ///< requests since the last news
    Stage stage = Stage::away;
    bool connects = true;  ///< it has no connection: its next request is the first over one
  };
  /// A write, and who has heard of it.
  struct Publication {
    NewsId news;
    std::vector<bool> received;  ///< by seat
  };
  struct Topic {
    Key key;
    std::uint32_t subscribers = 0;
    std::vector<Publication> published;  ///< of which somebody has heard; by number
  };
  struct Region;
  class Ear;
  struct Streams {
    Streams(std::uint64_t seed, const std::string& workload);
    RandomStream arrivals, keys, contact, backoff;
  };

  static void on_time(void* subscribers, std::uint64_t number);
  void wait(std::uint32_t number, Stage stage, Duration span);
  void connect(std::uint32_t number);
  void ask(std::uint32_t number);
  void ask_again(std::uint32_t number);
  void check_silence(std::uint32_t number);
  void leave(std::uint32_t number);
  void close_connection(Subscriber& self);

  void hear(Endpoint& at, EndpointId from, const Notification& told);
  void go_on(std::uint32_t number, const Notification& told);
  void lose(const Endpoint& at, EndpointId node);

  void receive(std::uint32_t number, NewsId news);
  bool record(std::uint32_t number, OperationId write, Time completed);
  static std::vector<Publication>::iterator place_of(Topic& topic, NewsId news);

  EndpointId node_for(std::uint32_t number) const;
  Delivery by() const { return subscription_.by; }
  Time now() const { return world_.queue.now(); }

  World& world_;
  const WorkloadSettings& settings_;
  const SubscriptionSettings& subscription_;
  RunHistory& history_;
  const std::uint16_t index_;
  const std::vector<std::uint16_t> authors_;
  Streams streams_;
  const std::uint64_t choices_;  ///< of nodes, where these are chosen at random
  const std::uint32_t first_session_;
  std::vector<std::unique_ptr<Region>> regions_;
  std::vector<Topic> topics_;
  std::vector<Subscriber> subscribers_;
  std::map<std::uint32_t, BackoffSequence> backoffs_;  ///< of those who try to come back
  Duration silence_{0};  ///< for how long nodes are silent at most, by their own words
  std::uint64_t recorded_ = 0;
  bool exhausted_ = false;
};

}  // namespace faultline
