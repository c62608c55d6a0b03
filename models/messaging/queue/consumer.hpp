// The consumer of a queue. It gives the broker credit, keeps what arrives in a buffer, and
// acknowledges each message by itself.
//
// With push delivery a message belongs to the connection that it came by: when that closes, the
// buffer is void, and what is being processed cannot be acknowledged any more.
#pragma once

#include <deque>
#include <set>

#include "models/messaging/queue/client.hpp"
#include "models/messaging/queue/consumer_settings.hpp"
#include "models/messaging/records/consumer.hpp"
#include "sim/model/resource.hpp"

namespace faultline::queue {

class QueueConsumer final : public messaging::Consumer, private Client {
 public:
  QueueConsumer(const messaging::Subscription& subscription, const ConsumerSettings& settings);

  ~QueueConsumer() override;

  void start() override { connect(); }
  void close() override;
  void disconnect() override;
  void sample() override;
  void for_each_buffered(const messaging::RecordVisitor& visit) const override;

 private:
  struct Message {
    RecordId record = 0;
    Offset offset = 0;
    std::uint64_t connection = 0;
  };

  void on_open() override;
  void on_frames(std::span<const Frame> frames) override;
  void on_close() override;
  Task<> work();
  Task<> acknowledge(Message message);
  void answer(Frame::Kind kind, const Message& message);
  void poll();
  void release_buffer();
  void count_worker(int change);
  void report_use();

  messaging::Subscription subscription_;
  bool pushed_;
  bool requeue_;
  std::uint32_t prefetch_;
  Resource window_;               ///< the prefetch
  Resource slots_;                ///< the workers
  std::uint64_t connection_ = 0;  ///< how many have closed
  bool polling_ = false;
  bool closing_ = false;
  std::deque<Message> buffer_;
  std::uint32_t workers_ = 0;
  std::multiset<RecordId, std::less<>, PoolAllocator<RecordId>> in_progress_;

  // These members cover the current interval of the time series.
  bool received_ = false;
  Time sampled_;
  TimeIntegral idle_workers_;
  bool workers_were_busy_ = false;  ///< throughout the last one
};

}  // namespace faultline::queue
