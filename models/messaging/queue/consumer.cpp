#include "models/messaging/queue/consumer.hpp"

#include "models/messaging/queue/monitor.hpp"

namespace faultline::queue {

QueueConsumer::QueueConsumer(const messaging::Subscription& subscription,
                             const ConsumerSettings& settings)
    : Consumer(subscription.group),
      Client(subscription.context.endpoint(), subscription.broker),
      subscription_(subscription),
      pushed_(broker_parameters().delivery == Mode::push),
      requeue_(settings.requeue),
      prefetch_(settings.prefetch.value_or(
          settings.prefetch_multiplier ? *settings.prefetch_multiplier * subscription.concurrency
                                       : broker_parameters().default_prefetch)) {}

void QueueConsumer::on_open() {
  socket()->send({Frame::Kind::consume, 0, group_.id()});
  if (pushed_ && !closing_) socket()->send({Frame::Kind::credit, 0, prefetch_});
  poll();
}

void QueueConsumer::on_close() {
  ++connection_;
  polling_ = false;
  if (pushed_) buffer_.clear();
}

void QueueConsumer::on_frames(std::span<const Frame> frames) {
  for (const Frame& frame : frames) {
    if (frame.kind != Frame::Kind::deliver) continue;
    buffer_.push_back({frame.record, frame.number, connection_});
    polling_ = false;
  }
  if (closing_) return release_buffer();
  while (!buffer_.empty() && workers_ < subscription_.concurrency) {
    subscription_.context.spawn(work());
  }
  poll();
}

/// A long poll: the broker answers when it has a message.
void QueueConsumer::poll() {
  if (pushed_ || polling_ || closing_ || socket() == nullptr) return;
  if (!buffer_.empty() || workers_ == subscription_.concurrency) return;
  polling_ = true;
  socket()->send({Frame::Kind::credit, 0, prefetch_});
}

Task<> QueueConsumer::work() {
  const bool early = subscription_.ack == messaging::Ack::early;
  auto& broker = static_cast<QueueMonitor&>(group_.broker());
  ++workers_;
  while (!buffer_.empty()) {
    const Message message = buffer_.front();
    buffer_.pop_front();
    const auto place = in_progress_.insert(message.record);
    if (early) answer(Frame::Kind::ack, message);
    const messaging::Delivery delivery{message.record, broker.ordered_stream(message.record),
                                       message.offset};
    const bool done = co_await subscription_.handler.handle(delivery, nullptr);
    in_progress_.erase(place);
    if (early) {
      if (!done) group_.dead_lettered(message.record);
    } else if (done) {
      subscription_.context.spawn(acknowledge(message));
    } else if (!requeue_) {
      answer(Frame::Kind::reject, message);
    } else if (pushed_ || broker_parameters().redelivery_delay > Duration::zero()) {
      answer(Frame::Kind::nack, message);
    }
  }
  --workers_;
  poll();
}

Task<> QueueConsumer::acknowledge(Message message) {
  co_await subscription_.handler.flush();
  answer(Frame::Kind::ack, message);
}

void QueueConsumer::answer(Frame::Kind kind, const Message& message) {
  if (socket() == nullptr || (pushed_ && message.connection != connection_)) return;
  socket()->send({kind, message.record, message.offset});
  if (pushed_ && !closing_) socket()->send({Frame::Kind::credit, 0, 1});
}

void QueueConsumer::close() {
  closing_ = true;
  if (socket() != nullptr) socket()->send({Frame::Kind::cancel});
  release_buffer();
}

void QueueConsumer::release_buffer() {
  for (const Message& message : buffer_) answer(Frame::Kind::release, message);
  buffer_.clear();
}

void QueueConsumer::disconnect() {
  if (socket() != nullptr) socket()->close();
}

void QueueConsumer::for_each_buffered(const messaging::RecordVisitor& visit) const {
  for (const Message& message : buffer_) visit(message.record);
  for (const RecordId id : in_progress_) visit(id);
}

}  // namespace faultline::queue
