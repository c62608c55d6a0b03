#include "models/messaging/log/consumer_load.hpp"

#include <algorithm>
#include <utility>

#include "models/messaging/log/settings.hpp"
#include "sim/model/service.hpp"

namespace faultline::commit_log {
namespace {

constexpr ResourceKind partition_consumer{"partition", "partition consumer", resources::pool,
                                          "partitions", true};
/// This kind is for a topic that sets its own number of partitions.
constexpr ResourceKind partition_consumer_by_topic{partition_consumer.name, partition_consumer.noun,
                                                   resources::pool, "topics", true};

const Upstream& log_of(const messaging::GroupMonitor& group) {
  return group.service().view().upstreams.front();
}

const ResourceKind& partition_kind(const messaging::GroupMonitor& group) {
  const auto& log = *static_cast<const Parameters*>(log_of(group).parameters);
  const bool has_own =
      messaging::parse_topics(log.topics).at(group.topics().front()).partitions.has_value();
  return has_own ? partition_consumer_by_topic : partition_consumer;
}

}  // namespace

ConsumerLoad::Thread::~Thread() {
  std::erase(load_.threads_, this);
  if (load_.busiest_ != this) return;
  load_.busiest_ = nullptr;
  load_.report();
}

void ConsumerLoad::Thread::set_partitions(std::size_t count) {
  partitions_ = count;
  load_.reassigned_ = true;
  load_.next_choice_ = Time{};
}

ConsumerLoad::ConsumerLoad(Endpoint& node, const messaging::GroupMonitor& group,
                           const ResourceKind& threads, double count)
    : queue_(node.queue()),
      count_(count),
      of_threads_(node, threads, count),
      of_partition_(node, partition_kind(group), 1, log_of(group).nodes.front()) {}

/// By the whole time since the last reassignment: a short window would pick whichever thread
/// happens to be busy, and overstate the load.
void ConsumerLoad::choose_busiest() {
  const Time now = queue_.now();
  next_choice_ = now + std::chrono::milliseconds(100);
  if (std::exchange(reassigned_, false)) {
    for (Thread* thread : threads_) {
      thread->total_ = Duration::zero();
      thread->since_ = now;
    }
  }
  busiest_ = *std::ranges::max_element(threads_, {}, [&](const Thread* thread) {
    return std::pair(thread->total(now), thread->partitions_);
  });
  report();
}

void ConsumerLoad::report() {
  const bool busy = busiest_ != nullptr && busiest_->busy_;
  const bool single = busy && busiest_->partitions_ == 1;
  of_threads_.set_in_use(busy && !single ? count_ : 0);
  of_partition_.set_in_use(single ? 1 : 0);
}

}  // namespace faultline::commit_log
