// Follows a sample of operations through the services, as distributed tracing does, to tell where
// their time goes. It only observes messages, so it works for every model and changes no run.
//
// Every operation of a workload is followed at first; the sampling rate halves each time the
// workload has added `spans_per_rate` spans, and weights make up for it.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "sim/check/history/run_history.hpp"
#include "sim/model/endpoint.hpp"
#include "sim/model/obstacle.hpp"
#include "sim/model/service.hpp"
#include "sim/run/metrics/call_counter.hpp"

namespace faultline {

struct Scenario;

/// One request from a client or a service to a node of another service. Messages between the nodes
/// of a service are part of the span in which they were sent.
struct RequestSpan {
  static constexpr std::uint32_t root = ~std::uint32_t{0};

  std::uint32_t parent = root;  ///< an earlier span, or `root` if a client sent it
  std::uint32_t service = 0;
  OperationId operation = 0;
  std::uint32_t weight = 1;  ///< how many requests it stands for
  Time sent{};
  EndpointId from{};
  EndpointId to{};
  Key key = 0;
  Time arrived = never;
  Time replied = never;
  Time returned = never;  ///< `never` also if the sender had stopped waiting
  Duration waited{0};     ///< for threads, cores and disks, summed over the service's nodes
  Duration busy{0};       ///< The same sum for the time on cores and disks.
  Duration held{0};       ///< at the sender, before it left
  std::uint16_t waits = 0;
  Error error = Error::none;  ///< The reply carried this error.
  bool paused = false;        ///< The receiver was paused when the request was sent.
  bool has_peers = false;     ///< its node asked others of its service, or waited for one
};

/// Whether the operation is followed at a rate of one in `weight`, which is a power of two. If it
/// is, it is also followed at all higher rates.
bool is_sampled(OperationId operation, std::uint32_t weight);

/// A sampled request waited for something, or was refused by it.
struct RequestWait {
  ResourceRef resource;
  Time from{};
  Time to = never;
  Duration busy{0};         ///< the last part of that time, in which a device worked for it
  std::uint32_t owner = 0;  ///< a span; if `of_client`, an operation
  bool of_client = false;
  bool refusal = false;
};

/// An attempt of a sampled request that met an obstacle.
struct BlockedAttempt {
  Obstacle obstacle;
  EndpointId peer{};  ///< a node of the service that was called
  OperationId operation = 0;
  std::uint32_t parent = RequestSpan::root;  ///< the span whose node made the call
  std::uint32_t weight = 1;
  Time from{};
  Time to = never;
  bool last = true;                    ///< It is the last attempt of its call.
  const char* state = "";              ///< This is the state of the obstacle's node.
  bool is_usual = false;               ///< the obstacle is a disk that is as slow as ever
  std::uint32_t other_slow_disks = 0;  ///< In a disk stall, this many peers are slow too.
  EndpointId silent = no_endpoint;     ///< the node that it was sent to, if that was out of reach
  const char* silent_state = "";
  bool is_misdirected = false;  ///< That node is the obstacle, and no store named another.
};

class RequestSampler : public MessageObserver {
 public:
  static constexpr std::size_t spans_per_rate = 20'000;
  /// Further waits of a span count as unexplained time.
  static constexpr std::size_t max_waits_per_span = 512;

  /// `services` has each node's service, by endpoint. Clients follow the nodes. `next` sees every
  /// message as if it were the only observer, and must number them below 2^32; it may be null.
  RequestSampler(const World& world, const RunHistory& history, std::vector<std::uint32_t> services,
                 CallCounter calls, MessageObserver* next)
      : world_(world),
        queue_(world.queue),
        history_(history),
        services_(std::move(services)),
        calls_(std::move(calls)),
        next_(next) {
    ignores_background = next == nullptr;
    wants_text = next != nullptr && next->wants_text;
  }

  std::uint64_t sent(const Departure& message) override;
  void received(Time at, std::uint64_t number) override;
  void received_late(Time at, std::uint64_t number) override;
  void described(std::uint64_t number, std::string_view fields) override;
  void logged(Time at, EndpointId node, std::string_view text) override {
    next_->logged(at, node, text);
  }
  void retransmitted(Time at, std::uint64_t number) override;
  void worked(Cause cause, Duration waited, Duration busy) override;
  std::uint32_t begin_wait(Cause cause, const ResourceRef& resource) override;
  void end_wait(std::uint32_t number, Duration busy) override;
  void refused(Cause cause, const ResourceRef& resource) override;
  void failed(std::uint64_t number, Error error) override;
  std::uint32_t inquire(const Inquiry& inquiry, EndpointId peer) override;
  void end_attempt(std::uint32_t number, bool last) override;
  /// `of_store` says for each service whether its nodes are the replicas or routers of a store.
  void watch_obstacles(const Scenario& scenario, std::span<const std::unique_ptr<Service>> services,
                       std::vector<bool> of_store, Time from);

  const std::vector<RequestSpan>& spans() const { return spans_; }
  /// These two lists are in order of their start.
  const std::deque<RequestWait>& waits() const { return waits_; }
  const std::deque<BlockedAttempt>& blocked() const { return blocked_; }
  /// The counter has all requests, sampled or not.
  const CallCounter& calls() const { return calls_; }

 private:
  struct Sampling {
    std::size_t spans = 0;
    std::vector<OperationId> halved_at;  ///< the first operation of each lower rate
  };

  void count_call(const Departure& message);
  std::uint64_t pass_on(const Departure& message);
  std::uint64_t follow(const Departure& message);
  std::uint64_t begin_span(const Departure& message, std::uint32_t parent, OperationId operation,
                           std::uint32_t weight);
  void count_span(OperationId operation);
  /// 0 if the operation is not in the sample.
  std::uint32_t weight_of(OperationId operation);
  std::span<const EndpointId> group_of(EndpointId node) const;
  Obstacle obstacle_at(const Inquiry& inquiry, EndpointId peer) const;
  Obstacle misdirection(const Inquiry& inquiry, OperationId operation) const;
  Obstacle stale_address(const Inquiry& inquiry, std::uint32_t name) const;
  /// The span that `cause` belongs to, if any.
  RequestSpan* span_for(Cause cause);

  const World& world_;
  const EventQueue& queue_;
  const RunHistory& history_;
  std::vector<std::uint32_t> services_;
  CallCounter calls_;
  MessageObserver* next_;
  std::vector<Sampling> sampling_;  ///< by workload
  std::vector<RequestSpan> spans_;
  std::deque<RequestWait> waits_;
  std::span<const std::unique_ptr<Service>> deployed_;
  std::vector<bool> of_store_;
  const Scenario* scenario_ = nullptr;
  std::vector<bool> is_balancer_;       ///< by service: it checks the health of its upstream nodes
  std::vector<std::uint32_t> targets_;  ///< by workload
  std::deque<BlockedAttempt> blocked_;
};

}  // namespace faultline
