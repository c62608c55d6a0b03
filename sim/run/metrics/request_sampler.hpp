// Follows a sample of operations through the services, as distributed tracing does, to tell where
// their time goes. It only observes messages, so it works for every model and changes no run.
//
// Every operation of a workload is followed at first; the sampling rate halves each time the
// workload has added `spans_per_rate` spans, and weights make up for it.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/history/run_history.hpp"
#include "sim/core/event_queue.hpp"
#include "sim/model/observer.hpp"
#include "sim/run/metrics/call_counter.hpp"

namespace faultline {

/// One request from a client or a service to a node of another service. Messages between the nodes
/// of a service are part of the span in which they were sent.
struct RequestSpan {
  static constexpr std::uint32_t root = ~std::uint32_t{0};

  std::uint32_t parent = root;  ///< an earlier span, or `root` if a client sent it
  std::uint32_t service = 0;
  OperationId operation = 0;
  std::uint32_t weight = 1;  ///< how many requests it stands for
  Time sent{};
  Time arrived = never;
  Time replied = never;
  Time returned = never;  ///< `never` also if the sender had stopped waiting
  Duration waited{0};     ///< for threads, cores and disks, summed over the service's nodes
  Duration busy{0};       ///< on cores and disks, likewise
};

class RequestSampler : public MessageObserver {
 public:
  static constexpr std::size_t spans_per_rate = 20'000;

  /// `services`: of each node, by endpoint; clients come after all nodes. `next` sees every message
  /// as if it were the only observer, and must number them below 2^32; it may be null.
  RequestSampler(const EventQueue& queue, const RunHistory& history,
                 std::vector<std::uint32_t> services, CallCounter calls, MessageObserver* next)
      : queue_(queue),
        history_(history),
        services_(std::move(services)),
        calls_(std::move(calls)),
        next_(next) {}

  std::uint64_t sent(const Departure& message) override;
  void received(Time at, std::uint64_t number) override;
  void worked(Cause cause, Duration waited, Duration busy) override;

  const std::vector<RequestSpan>& spans() const { return spans_; }
  /// Of all requests, sampled or not.
  const CallCounter& calls() const { return calls_; }

 private:
  struct Sampling {
    std::size_t spans = 0;
    std::vector<OperationId> halved_at;  ///< the first operation of each lower rate
  };

  void count_call(const Departure& message);
  std::uint64_t follow(const Departure& message);
  std::uint64_t begin_span(const Departure& message, std::uint32_t parent, OperationId operation,
                           std::uint32_t weight);
  /// 0 if the operation is not in the sample.
  std::uint32_t weight_of(OperationId operation);
  /// The span that `cause` belongs to, if any.
  RequestSpan* span_for(Cause cause);

  const EventQueue& queue_;
  const RunHistory& history_;
  std::vector<std::uint32_t> services_;
  CallCounter calls_;
  MessageObserver* next_;
  std::vector<Sampling> sampling_;  ///< by workload
  std::vector<RequestSpan> spans_;
};

}  // namespace faultline
