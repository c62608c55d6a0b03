#include "models/replication/apply_queue.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <utility>

#include "sim/model/work_for_size.hpp"

namespace faultline::replication {
namespace {

constexpr ResourceKind apply_thread{"apply_threads", "apply thread",          resources::pool,
                                    "apply_threads", /*sized_by_peer=*/false, /*background=*/true};
constexpr ResourceKind apply_pool{"apply_threads", "apply thread pool",     resources::pool,
                                  "apply_threads", /*sized_by_peer=*/false, /*background=*/true};

/// A thread gives up its core after this much work, so that reads get their turn.
constexpr Duration time_slice = std::chrono::microseconds(500);

/// More threads than cores help only if they wait for the disk.
std::int64_t usable_threads(const ReplicaCosts& costs, std::int64_t cores) {
  const std::int64_t threads = costs.apply_threads.value_or(1);
  return costs.apply_sync == true ? threads : std::min(threads, cores);
}

}  // namespace

ApplyQueue::ApplyQueue(Context& context, const ReplicaCosts& costs, Executor& executor,
                       Replica& replica)
    : context_(context),
      costs_(costs),
      executor_(executor),
      replica_(replica),
      threads_(usable_threads(costs, context.endpoint().machine().cores())) {
  if (!costs.apply_work) return;
  resource_.emplace(context.endpoint(), threads_ == 1 ? apply_thread : apply_pool,
                    static_cast<double>(threads_));
}

[[gnu::flatten]] void ApplyQueue::offer(Index applied, Index last) {
  assert(is_used());
  if (last <= std::max(offered_, applied)) return;
  done_ = std::max(done_, applied);
  taken_ = std::max(taken_, applied);
  offered_ = last;
  offered_by_ = context_.endpoint().world().cause;
  while (busy_ < threads_ && taken_ < offered_) spawn_in_background(context_, run_thread());
}

void ApplyQueue::truncate(Index kept) {
  for (Index* each : {&done_, &taken_, &offered_}) *each = std::min(*each, kept);
  for (Batch& batch : batches_) batch.last = std::min(batch.last, kept);
}

Task<> ApplyQueue::run_thread() {
  set_busy(busy_ + 1);
  while (taken_ < offered_) {
    const Duration work = take_batch();
    Batch& batch = batches_.back();
    if (executor_.threads().limited()) {
      co_await executor_.threads().compute(work);
    } else {
      co_await context_.compute(work);
    }
    if (batch.syncs) co_await context_.overlapping_sync(0);
    batch.is_done = true;
    for (; !batches_.empty() && batches_.front().is_done; batches_.pop_front())
      done_ = std::max(done_, batches_.front().last);
    assert(done_ <= taken_ && taken_ <= offered_);
    Cause& cause = context_.endpoint().world().cause;
    if (done_ == offered_) cause = offered_by_;
    replica_.worked_off(done_);
    cause = {};
  }
  set_busy(busy_ - 1);
}

/// A slow write costs a follower the same share of the leader's time as a usual one, up to all of
/// it.
Duration ApplyQueue::work_for(const Write& write) const {
  Duration work = costs_.apply_work.value_or(Duration::zero());
  if (write.query_work > work && work > Duration::zero()) {
    const double share = seconds(work) / std::max(executor_.mean_write_work(), seconds(work));
    work = std::max(work, from_seconds(share * seconds(write.query_work)));
  }
  if (costs_.apply_work_per_kb) work += work_for_size(*costs_.apply_work_per_kb, write.size);
  return work;
}

/// Takes the next batch, and returns its CPU time.
[[gnu::flatten]] Duration ApplyQueue::take_batch() {
  Duration work{0};
  bool syncs = false;
  while (taken_ < offered_ && work < time_slice && !syncs) {
    const std::optional<Write> write = replica_.write_to_apply(++taken_);
    if (!write) continue;
    syncs = costs_.apply_sync == true;
    work += work_for(*write);
  }
  batches_.push_back({taken_, syncs});
  return work;
}

[[gnu::flatten]] void ApplyQueue::set_busy(std::int64_t busy) {
  busy_ = busy;
  if (resource_) resource_->set_in_use(static_cast<double>(busy));
}

void TableWriter::start() { spawn_in_background(context_, write()); }

Task<> TableWriter::write() {
  writing_ = true;
  while (dirty_ >= min_write) co_await context_.disk_write(std::exchange(dirty_, 0));
  writing_ = false;
}

}  // namespace faultline::replication
