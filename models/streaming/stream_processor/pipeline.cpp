#include "models/streaming/stream_processor/pipeline.hpp"

#include <algorithm>

namespace faultline::stream_processor {

using streaming::Output;

namespace {

constexpr std::size_t records_per_fetch = 500;
/// A sink with a backlog takes so much of it for one write.
constexpr Duration max_sink_batch = std::chrono::milliseconds(10);
constexpr Duration noticeable_stall = std::chrono::seconds(10);

/// Counts in `integral` for as long as it lives.
class Timed {
 public:
  Timed(streaming::TimeIntegral& integral, const Context& context)
      : integral_(integral), context_(context) {
    integral_.change(context_.elapsed(), 1);
  }
  Timed(const Timed&) = delete;
  Timed& operator=(const Timed&) = delete;
  ~Timed() { integral_.change(context_.elapsed(), -1); }

 private:
  streaming::TimeIntegral& integral_;
  const Context& context_;
};

Time end_of_window(Time event, Duration length) {
  const Duration into = event.time_since_epoch() % length;
  return event - into + (into < Duration::zero() ? Duration::zero() : length);
}

}  // namespace

Pipeline::Pipeline(streaming::JobNode& node, const Parameters& parameters, const Snapshot& restored,
                   commit_log::ConsumerLoad& load, std::function<void()> on_snapshot)
    : node_(node),
      context_(node.context()),
      parameters_(parameters),
      monitor_(static_cast<StreamMonitor&>(node.job_monitor())),
      on_snapshot_(std::move(on_snapshot)),
      to_commit_(restored.transactions) {
  for (const auto& [partition, state] : restored.partitions) {
    splits_[partition] = {.offset = state.offset, .last_record = context_.elapsed()};
    for (const auto& [end, window] : state.windows) windows_[{end, partition}] = window;
    monitor_.offsets().set_position(partition, state.offset);
    monitor_.offsets().set_owner(partition, context_.number());
    monitor_.rewound(partition, messaging::Redelivery::restart);
  }
  for (std::size_t i = 0; i <= parameters.operators.size(); ++i) {
    channels_.emplace_back(context_.endpoint(), parameters.buffer);
  }
  for (std::size_t i = 0; i <= channels_.size(); ++i) {
    threads_.emplace_back(load).set_partitions(splits_.size());
  }
  tasks_.spawn(run_source());
  if (parameters.has_windows()) tasks_.spawn(emit_watermarks());
  for (std::size_t i = 0; i < parameters.operators.size(); ++i) tasks_.spawn(run_operator(i));
  tasks_.spawn(run_sink());
}

Task<> Pipeline::await_room(std::size_t stage) {
  const Timed blocked(monitor_.stage(stage).blocked, context_);
  while (channels_[stage].full()) co_await channels_[stage].drained.wait();
}

Task<> Pipeline::run_source() {
  const Timed running(monitor_.pipelines(), context_);
  streaming::ReaderPool::Loan reader(node_.readers());
  for (const auto& [partition, split] : splits_) reader.assign(partition, split.offset);
  for (;;) {
    const std::vector<messaging::Delivery> fetched = co_await reader->fetch(records_per_fetch);
    unprocessed_ += fetched.size();
    for (const messaging::Delivery& delivery : fetched) {
      if (channels_.front().full()) {
        threads_.front().set_busy(true);
        co_await await_room(0);
        threads_.front().set_busy(false);
      }
      if (stopped_) co_return;
      Element element{.delivery = delivery};
      Split& split = splits_[delivery.partition];
      split.offset = delivery.offset + 1;
      split.last_record = context_.elapsed();
      if (parameters_.has_windows()) {
        monitor_.set_stalling(delivery.partition, false);
        element.time = event_time(delivery.record);
        split.max_event_time = std::max(split.max_event_time, element.time);
      }
      channels_.front().push(element);
    }
    if (unprocessed_ > 0) continue;
    // Transaction markers and aborted records have offsets, too, and are no lag.
    for (const auto& [partition, split] : splits_) {
      monitor_.offsets().set_position(partition, reader->position(partition));
    }
  }
}

/// The time is the same in every replay, and for every job with this `event_delay`.
Time Pipeline::event_time(messaging::RecordId id) const {
  constexpr Duration max_delay = std::chrono::hours(24 * 365 * 100);
  RandomStream of_record(scatter(context_.endpoint().world().seed) ^ id, "event delay");
  const Duration delay = std::min(parameters_.event_delay.sample_duration(of_record), max_delay);
  return monitor_.broker().record(id).published - delay;
}

Task<> Pipeline::emit_watermarks() {
  Time emitted = Time::min();
  for (;;) {
    co_await context_.sleep(parameters_.watermark_interval);
    if (stopped_) co_return;
    const std::optional<Time> watermark = source_watermark();
    if (!watermark || *watermark <= emitted) continue;
    emitted = *watermark;
    channels_.front().push({.kind = Element::Kind::watermark, .time = emitted});
  }
}

std::optional<Time> Pipeline::source_watermark() const {
  // Under back pressure a partition may have records that the source has not come to.
  const bool may_idle = parameters_.idle_timeout > Duration::zero() && !channels_.front().full();
  const Split* slowest = nullptr;
  std::uint32_t its_partition = 0;
  Time last_record{};
  for (const auto& [partition, split] : splits_) {
    last_record = std::max(last_record, split.last_record);
    if (may_idle && context_.elapsed() - split.last_record >= parameters_.idle_timeout) continue;
    if (slowest != nullptr && split.max_event_time >= slowest->max_event_time) continue;
    slowest = &split;
    its_partition = partition;
  }
  if (slowest == nullptr) return std::nullopt;
  if (parameters_.idle_timeout == Duration::zero() && !channels_.front().full() &&
      last_record - slowest->last_record > std::max(parameters_.window, noticeable_stall)) {
    monitor_.set_stalling(its_partition, true);
  }
  if (slowest->max_event_time == Time::min()) return std::nullopt;
  return slowest->max_event_time - parameters_.out_of_orderness;
}

void Pipeline::trigger_checkpoint(bool stop) {
  stopped_ = stop;
  snapshot_ = {};
  snapshot_done_ = false;
  for (const auto& [partition, split] : splits_) snapshot_.partitions[partition] = {split.offset};
  channels_.front().push({.kind = Element::Kind::barrier});
  if (parameters_.flaw == Flaw::barrier_skips_ahead) {
    auto& elements = channels_.front().elements;
    std::rotate(elements.begin(), elements.end() - 1, elements.end());
  }
}

Task<> Pipeline::run_operator(std::size_t position) {
  Channel& input = channels_[position];
  Channel& output = channels_[position + 1];
  const Distribution& work = parameters_.operators[position].work;
  commit_log::ConsumerLoad::Thread& thread = threads_[position + 1];
  const bool last = position + 1 == parameters_.operators.size();
  for (;;) {
    while (input.elements.empty()) co_await input.filled.wait();
    if (output.full()) co_await await_room(position + 1);
    const Element element = input.pop();
    const Timed busy(monitor_.stage(position + 1).busy, context_);
    if (element.kind == Element::Kind::record) {
      if (position == 0) {
        context_.endpoint().take_request();
        monitor_.delivered(element.delivery);
      }
      thread.set_busy(true);
      co_await context_.compute(work.sample_duration(context_.random()));
      thread.set_busy(false);
    }
    if (!last) {
      output.push(element);
    } else if (element.kind == Element::Kind::record) {
      process(element);
    } else if (element.kind == Element::Kind::watermark) {
      fire_windows(element.time);
    } else {
      co_await context_.sleep(parameters_.checkpoint_pause);
      snapshot_windows();
      output.push(element);
    }
  }
}

void Pipeline::process(const Element& element) {
  const messaging::Delivery& delivery = element.delivery;
  --unprocessed_;
  monitor_.processed(delivery);
  monitor_.offsets().set_position(delivery.partition, delivery.offset + 1);
  if (!parameters_.has_windows()) return channels_.back().push(element);
  context_.emit(record_windowed);
  if (element.time < watermark_) context_.emit(behind_watermark);
  const Time end = end_of_window(element.time, parameters_.window);
  if (end > watermark_) return windows_[{end, delivery.partition}].add(delivery.record);
  context_.emit(late_records);
  monitor_.dropped_late();
  channels_.back().push({.output = Output::Kind::late, .delivery = delivery});
}

void Pipeline::fire_windows(Time watermark) {
  watermark_ = watermark;
  while (!windows_.empty() && windows_.begin()->first.first <= watermark) {
    const Window::Records records = windows_.begin()->second.records();
    windows_.erase(windows_.begin());
    for (const Output& each : streaming::aggregate_by_key(records, monitor_.broker())) {
      channels_.back().push({.output = each.kind, .delivery = {each.record}});
    }
  }
}

void Pipeline::snapshot_windows() {
  if (parameters_.flaw == Flaw::forget_windows) return;
  for (auto& [place, window] : windows_) {
    snapshot_.partitions[place.second].windows[place.first] = window.snapshot();
  }
}

/// Commits come first, so a checkpoint need not keep the transactions of the one before it.
Task<> Pipeline::run_sink() {
  Channel& input = channels_.back();
  std::vector<Output> batch;
  for (;;) {
    while (input.elements.empty() && to_commit_.empty()) co_await input.filled.wait();
    const Timed busy(monitor_.stage(channels_.size()).busy, context_);
    if (!to_commit_.empty()) {
      co_await node_.sink().commit(to_commit_.front());
      to_commit_.erase(to_commit_.begin());
      continue;
    }
    if (input.elements.front().kind == Element::Kind::barrier) {
      input.pop();
      finish_snapshot();
      continue;
    }
    batch.clear();
    Duration wait{0};
    while (!input.elements.empty() && input.elements.front().kind == Element::Kind::record &&
           wait < max_sink_batch) {
      const Element element = input.pop();
      batch.push_back({element.delivery.record, element.output});
      if (element.output != Output::Kind::result) continue;
      wait += parameters_.sink_wait.sample_duration(context_.random());
    }
    if (wait > Duration::zero()) {
      threads_.back().set_busy(true);
      co_await context_.sleep(wait);
      threads_.back().set_busy(false);
    }
    if (parameters_.guarantee == Guarantee::exactly_once) {
      open_transaction_.insert(open_transaction_.end(), batch.begin(), batch.end());
    } else {
      co_await node_.sink().write(batch);
    }
  }
}

void Pipeline::finish_snapshot() {
  if (!open_transaction_.empty()) {
    snapshot_.transactions.push_back(std::make_shared<streaming::Transaction>());
    snapshot_.transactions.back()->outputs = std::exchange(open_transaction_, {});
  }
  snapshot_done_ = true;
  if (parameters_.flaw == Flaw::commit_at_barrier) commit();
  on_snapshot_();
}

void Pipeline::commit() {
  for (const auto& transaction : snapshot_.transactions) {
    if (transaction->done() || std::ranges::contains(to_commit_, transaction)) continue;
    to_commit_.push_back(transaction);
    channels_.back().filled.notify();
  }
}

}  // namespace faultline::stream_processor
