#include "models/stores/time_series/time_series.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "models/stores/sliced_work.hpp"
#include "sim/components/rpc/together.hpp"
#include "sim/core/period.hpp"

namespace faultline::time_series {
namespace {

constexpr double log_sample_size = 6;
constexpr double point_size = 16;
constexpr double max_points = 1000;  // A dashboard chooses its step to stay below this.
constexpr std::uint32_t max_in_progress = 10'000;
constexpr ResourceKind request_queue{"request_queue", "request queue", resources::pool};
constexpr Duration write_timeout = std::chrono::seconds(5);
constexpr Duration query_timeout = std::chrono::minutes(2);
constexpr Duration restart_delay = std::chrono::seconds(10);

std::vector<EndpointId> nodes_of_shard(const ServiceView& service, std::size_t shards,
                                       std::size_t shard) {
  // Neighbours, which are in different zones if the service has several.
  const auto first_of = [&](std::size_t each) {
    return service.nodes.begin() +
           static_cast<std::ptrdiff_t>(each * service.nodes.size() / shards);
  };
  return {first_of(shard), first_of(shard + 1)};
}

}  // namespace

std::vector<EndpointId> TimeSeries::replica_nodes(const Parameters& parameters,
                                                  const ServiceView& service, Key key) {
  const std::uint32_t shards = parameters.shards.value_or(1);
  return nodes_of_shard(service, shards, scatter(key) % shards);
}

TimeSeries::TimeSeries(Context& context, const Parameters& parameters, Durable& disk)
    : ModelNode(context),
      parameters_(parameters),
      disk_(disk),
      tsdb_(parameters, disk),
      monitor_(static_cast<TsdbMonitor&>(*context.service().monitor)),
      shards_(parameters.shards.value_or(1)),
      in_progress_(context, request_queue, max_in_progress) {
  for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
    shards_[shard] = nodes_of_shard(context.service(), shards_.size(), shard);
  }
}

void TimeSeries::start() {
  if (std::exchange(disk_.formatted, true)) {
    spawn(replay());
  } else if (monitor_.first_start(self())) {
    disk_.fill(parameters_);
  } else {
    disk_.head_from = context_.elapsed();
  }
  spawn(keep_compacting());
}

Task<Response> TimeSeries::serve(Request request) {
  return request.reads() ? read(std::move(request)) : write(std::move(request));
}

// ---- writing ----------------------------------------------------------------------------------

Task<Response> TimeSeries::write(Request request) {
  const auto samples = static_cast<std::uint64_t>(
      std::max(1.0, std::round(static_cast<double>(request.size) / parameters_.wire_size)));
  if (is_late()) {
    emit(late_samples, samples);
    co_return succeeded();  // sending it again would not help
  }
  const std::vector<EndpointId>& replicas = shards_[scatter(request.key) % shards_.size()];
  auto acks = ask(replicas, Append{samples, request.size});
  if (!co_await acks.until(1, write_timeout)) {
    if (acks.size() < replicas.size()) co_return undecided(Error::indeterminate);
    co_return refused(acks.begin()->reply.error);
  }
  emit(ingested_samples, samples);
  if (replicas.size() > 1) spawn(count_gaps(std::move(acks), replicas.size(), samples));
  co_return succeeded();
}

Task<> TimeSeries::count_gaps(Replies<Appended> acks, std::size_t replicas, std::uint64_t samples) {
  // A refusal ends the wait for all, so wait for one more at a time.
  for (bool more = true; more && acks.size() < replicas;) {
    more = co_await acks.until(acks.accepted() + 1, write_timeout);
  }
  if (acks.accepted() < replicas) emit(missed_samples, samples * (replicas - acks.accepted()));
}

/// Draws the delay of a batch, and those of the later batches of its series that could overtake it.
bool TimeSeries::is_late() {
  const Duration delay = parameters_.sample_delay.sample_duration(random());
  if (delay <= parameters_.out_of_order_window) return false;
  if (delay > parameters_.block_duration / 2) return true;
  if (parameters_.sample_delay.is_constant()) return false;
  const Duration step = parameters_.scrape_interval;
  for (Duration lead = delay - step; lead > Duration::zero(); lead -= step) {
    if (parameters_.sample_delay.sample_duration(random()) < lead) return true;
  }
  return false;
}

Task<Appended> TimeSeries::on(EndpointId, Append append) {
  if (!admits()) co_return Appended{Error::unavailable};
  if (in_progress_.sheds()) co_return Appended{Error::overloaded};
  const auto samples = static_cast<double>(append.samples);
  in_progress_.take();
  co_await compute(parameters_.work.sample_duration(random()) +
                   from_seconds(samples * seconds(parameters_.ingest_work)));
  co_await disk_write(static_cast<Bytes>(samples * log_sample_size));
  in_progress_.release();
  disk_.head_samples += samples;
  unreported_bytes_ += samples * tsdb_.lifetime_sample_size();
  const double whole = std::floor(unreported_bytes_);
  unreported_bytes_ -= whole;
  emit(stored_bytes, static_cast<Bytes>(whole));
  co_return Appended{};
}

// ---- reading ----------------------------------------------------------------------------------

Task<Response> TimeSeries::read(Request request) {
  RangeQuery query;
  query.series = std::max(0.0, parameters_.query_series.sample(random())) /
                 static_cast<double>(shards_.size());
  query.range = parameters_.query_range.sample_duration(random());
  query.deadline = std::min(request.deadline, context_.elapsed() + query_timeout);
  std::vector<Task<RangeResult>> parts;
  parts.reserve(shards_.size());
  for (std::uint32_t shard = 0; shard < shards_.size(); ++shard) {
    parts.push_back(read_shard(shard, query));
  }
  const std::vector<RangeResult> results = co_await together(context_.endpoint(), std::move(parts));
  std::uint64_t scanned = 0;
  Bytes size = 0;
  for (const RangeResult& result : results) {
    if (!result.accepted()) co_return refused(result.error);
    scanned += result.scanned;
    size = std::max(size, result.size);
  }
  emit(range_queries);
  emit(scanned_samples, scanned);
  Response response = found(1, size);  // samples have no identity
  response.page_only = true;
  co_return response;
}

/// Reads its own shard itself if it can. Otherwise it asks all replicas, and takes the first
/// answer.
Task<RangeResult> TimeSeries::read_shard(std::uint32_t shard, RangeQuery query) {
  const bool is_local = std::ranges::contains(shards_[shard], self());
  if (is_local && admits()) co_return co_await on(self(), query);
  auto results = ask(shards_[shard], query);
  co_await results.until(1, std::max(query.deadline - context_.elapsed(), Duration::zero()));
  RangeResult best{Error::unavailable};
  for (const Answer<RangeResult>& result : results) {
    if (!best.accepted()) best = result.reply;
  }
  co_return best;
}

Task<RangeResult> TimeSeries::on(EndpointId, RangeQuery query) {
  if (!admits()) co_return RangeResult{Error::unavailable};
  if (in_progress_.sheds()) co_return RangeResult{Error::overloaded};
  const Scan scan = tsdb_.scan(query.series, query.range, context_.elapsed());
  const Duration work = parameters_.work.sample_duration(random()) + read_time(scan.samples);
  in_progress_.take();
  const bool finished = co_await stores::sliced_work(
      context_, work, static_cast<Bytes>(scan.disk_bytes), query.deadline);
  in_progress_.release();
  if (!finished) {
    emit(EventKind::request_expired);
    co_return RangeResult{Error::overloaded};
  }
  co_return RangeResult{Error::none, static_cast<std::uint64_t>(std::round(scan.samples)),
                        static_cast<Bytes>(std::min(scan.points, max_points) * point_size)};
}

// ---- the head ---------------------------------------------------------------------------------

Duration TimeSeries::read_time(double samples) const {
  return from_seconds(samples * seconds(parameters_.read_work));
}

bool TimeSeries::admits() {
  if (!replaying_ && exceeds_memory()) spawn(replay());
  return !replaying_;
}

Task<> TimeSeries::replay() {
  replaying_ = true;
  do {
    if (exceeds_memory()) {
      monitor_.out_of_memory();
      emit(killed);
      co_await sleep(restart_delay);
    }
    const Time began = context_.elapsed();
    emit(replay_began);
    co_await stores::sliced_work(context_, read_time(disk_.head_samples),
                                 static_cast<Bytes>(disk_.head_samples * log_sample_size));
    emit(replays, 1);
    emit(replay_time, static_cast<std::uint64_t>((context_.elapsed() - began).count()));
  } while (exceeds_memory());
  replaying_ = false;
}

Task<> TimeSeries::keep_compacting() {
  const Duration longest_head = parameters_.block_duration + parameters_.block_duration / 2;
  for (;;) {
    const Duration left = disk_.head_from + longest_head - context_.elapsed();
    if (left > Duration::zero() || !admits()) {
      co_await sleep(left > Duration::zero() ? left + shortest_period : restart_delay);
      continue;
    }
    emit(compaction_began);
    const Block block = tsdb_.next_block(context_.elapsed());
    co_await stores::sliced_work(context_, read_time(block.samples),
                                 static_cast<Bytes>(block.samples * tsdb_.bytes_per_sample()));
    disk_.blocks.push_back(block);
    disk_.head_from = block.to;
    disk_.head_samples -= block.samples;
    const Time expired = context_.elapsed() - parameters_.retention;
    while (!disk_.blocks.empty() && disk_.blocks.front().to < expired) disk_.blocks.pop_front();
    emit(head_compactions);
  }
}

}  // namespace faultline::time_series
