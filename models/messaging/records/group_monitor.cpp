#include "models/messaging/records/group_monitor.hpp"

#include <algorithm>
#include <numeric>

#include <fmt/format.h>

#include "models/messaging/records/consumer.hpp"
#include "models/messaging/records/metrics.hpp"
#include "models/messaging/records/topics.hpp"
#include "sim/model/service.hpp"

namespace faultline::messaging {

using Tone = MonitorReport::Finding::Tone;

namespace {

std::uint64_t total_of(std::span<const std::uint64_t> counts) {
  return std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
}

Redelivery most_frequent(std::span<const std::uint64_t> by_reason) {
  return static_cast<Redelivery>(std::ranges::max_element(by_reason) - by_reason.begin());
}

/// "because ...", with the most frequent reason. Precondition: there is one.
std::string main_reason(std::span<const std::uint64_t> by_reason) {
  const std::uint64_t share = 100 * std::ranges::max(by_reason) / total_of(by_reason);
  return fmt::format("{}because {}", share == 100 ? "" : fmt::format("{} % of them ", share),
                     info_of(most_frequent(by_reason)).because);
}

MonitorReport::Finding::Cause cause_of(const char* metric,
                                       std::span<const std::uint64_t> by_reason) {
  return {metric, std::string(info_of(most_frequent(by_reason)).because)};
}

bool mostly_failed(std::span<const std::uint64_t> by_reason) {
  const Redelivery most = most_frequent(by_reason);
  return most == Redelivery::requeue || most == Redelivery::retry;
}

}  // namespace

void GroupMonitor::connect() {
  broker_ = &BrokerMonitor::of(service().view().upstreams.front());
  topics_ = find_topics(broker_->topics(), settings_.topics);
  id_ = static_cast<std::uint32_t>(broker_->groups().size());
  broker_->add_group(*this);
  all_in(service().world()).push_back(this);
}

bool GroupMonitor::wants(const Record& record) const {
  return std::ranges::contains(topics_, record.topic) &&
         (!settings_.wants || settings_.wants(record));
}

void GroupMonitor::grow_marks() {
  marks_.resize(std::size_t{broker_->size()} + BrokerMonitor::growth);
}

void GroupMonitor::returned(RecordId id, Redelivery why) {
  if (returns_.size() <= id) returns_.resize(broker_->size());
  if (returns_[id].delivered) returns_[id] = {why, false};
}

void GroupMonitor::delivered(Delivery delivery) {
  const RecordId id = delivery.record;
  const bool again = set(id, Mark::delivered);
  ++deliveries_;
  if (delivery.partition != Delivery::unordered) {
    Replay& of_partition = replay(delivery.partition);
    if (again && of_partition.why && delivery.offset < of_partition.end) {
      returned(id, *of_partition.why);
    }
    of_partition.end = std::max(of_partition.end, delivery.offset + 1);
  }
  Return last;
  if (id < returns_.size()) {
    returns_[id].delivered = true;
    last = returns_[id];
  }
  if (!again) return;
  emit(redeliveries);
  ++redeliveries_.at(static_cast<std::size_t>(last.why));
  if (info_of(last.why).of_broker) {
    broker_->emit(event_of(last.why));
  } else {
    emit(event_of(last.why));
  }
}

void GroupMonitor::processed(Delivery delivery) {
  const Record& record = broker_->record(delivery.record);
  set(delivery.record, Mark::read);
  if (set(delivery.record, Mark::processed)) {
    emit(duplicates);
    add_violation(duplicates_, record, [&] {
      return fmt::format("{} processed {} again at {:.3f} s.", service().name(),
                         in_words(delivery.record, record), seconds(now()));
    });
    return;
  }
  ++duplicates_.checked;
  ++unreported_records_;
  unreported_bytes_ += record.size;
  emit(end_to_end, static_cast<std::uint64_t>((now() - record.origin).count()));
  // Only the first processing of each record counts: a replay is a matter of duplicates.
  check_partition_order(delivery, record);
  if (record.keyed) check_key_order(delivery, record);
}

void GroupMonitor::check_partition_order(Delivery delivery, const Record& record) {
  if (delivery.partition == Delivery::unordered) {
    partition_order_.verdict = Verdict::unknown;
    if (!partition_order_.reason.empty()) return;
    partition_order_.reason = "a queue without FIFO groups has no partitions";
    return;
  }
  if (next_offsets_.size() <= delivery.partition) next_offsets_.resize(delivery.partition + 1U);
  std::uint64_t& next = next_offsets_[delivery.partition];
  ++partition_order_.checked;
  if (delivery.offset < next) {
    add_violation(partition_order_, record, [&] {
      return fmt::format(
          "At {:.3f} s {} processed {} at offset {}, after offset {} of the same "
          "partition.",
          seconds(now()), service().name(), in_words(delivery.record, record), delivery.offset,
          next - 1);
    });
  }
  next = std::max(next, delivery.offset + 1);
}

void GroupMonitor::check_key_order(Delivery delivery, const Record& record) {
  ++key_order_.checked;
  const std::uint64_t stream = std::uint64_t{record.producer} << 16U | record.topic;
  RecordId& newest = newest_[scatter(scatter(stream) ^ record.key)];
  if (delivery.record < newest) {
    emit(out_of_order);
    add_violation(key_order_, record, [&] {
      return fmt::format("At {:.3f} s {} processed {} after {} of the same producer.",
                         seconds(now()), service().name(), in_words(delivery.record, record),
                         in_words(newest, broker_->record(newest)));
    });
  }
  newest = std::max(newest, delivery.record);
}

void GroupMonitor::applied(RecordId id) {
  if (!set(id, Mark::applied)) return;
  emit(duplicate_effects);
  const Return last = id < returns_.size() ? returns_[id] : Return{};
  ++duplicate_effects_.at(static_cast<std::size_t>(last.why));
  add_violation(exactly_once_, broker_->record(id), [&] {
    return fmt::format("{} applied the effect of {} again at {:.3f} s.", service().name(),
                       in_words(id, broker_->record(id)), seconds(now()));
  });
}

void GroupMonitor::dead_lettered(RecordId id) {
  if (set(id, Mark::dead)) return;
  emit(dead_letters);
  ++dead_letters_;
}

RecordId GroupMonitor::create_output(RecordId id, BrokerMonitor& target, TopicId topic) {
  const Record output = broker_->record(id).forwarded_to(topic);
  const RecordId created = target.create(output, output.origin);
  std::vector<RecordId>& firsts = outputs_[&target];
  if (firsts.size() <= id) firsts.resize(broker_->size());
  RecordId& first = firsts[broker_->original(id)];
  if (first == 0) {
    first = created + 1;
  } else {
    target.repeats(created, first - 1);
  }
  return created;
}

LagHistory::Sample GroupMonitor::total_lag() const {
  const PartitionLag lag = broker_->total_lag(*this);
  return {now(), lag.records, now() - std::min(lag.oldest, now())};
}

void GroupMonitor::sample() {
  lags_.add(total_lag());
  for (Consumer* consumer : consumers_) consumer->sample();
}

/// It is called whenever an interval or a phase ends, which is often enough for the counts.
Monitor::Gauges GroupMonitor::gauges() const {
  if (unreported_records_ > 0) {
    emit(records_processed, std::exchange(unreported_records_, 0));
    emit(bytes_processed, std::exchange(unreported_bytes_, 0));
  }
  const LagHistory::Sample total = total_lag();
  Gauges all = broker_->gauges_of(*this);
  all.emplace_back(&consumer_lag, total.records);
  all.emplace_back(&consumer_lag_time, static_cast<std::uint64_t>(total.age.count()));
  return all;
}

std::vector<ServicePart> GroupMonitor::parts() const { return partitions(SIZE_MAX); }

/// A derived monitor may add parts after the partitions, which count up to the limit on parts.
void GroupMonitor::update_parts(std::vector<ServicePart>& sampled) {
  if (sampled.empty())
    has_many_partitions_ = partitions(max_parts_in_series).size() == max_parts_in_series;
  sampled = has_many_partitions_ ? partitions(max_parts_in_series) : parts();
}

std::vector<ServicePart> GroupMonitor::partitions(std::size_t max_count) const {
  std::vector<ServicePart> all;
  for (PartitionLag& lag : broker_->lag(*this, max_count)) {
    ServicePart& part = all.emplace_back();
    part.name = std::move(lag.name);
    part.metrics.reserve(4);
    part.metrics = {
        {consumer_lag.figure, static_cast<double>(lag.records)},
        {consumer_lag_time.figure, lag.oldest == never ? 0 : seconds(now() - lag.oldest)}};
    if (lag.owner) part.metrics.emplace_back("owner", *lag.owner);
    if (lag.committed_offset) {
      part.metrics.emplace_back("committed_offset", static_cast<double>(*lag.committed_offset));
    }
  }
  return all;
}

void GroupMonitor::mark_pending() {
  const RecordVisitor keep = [this](RecordId id) { set(id, Mark::pending); };
  broker_->for_each_pending(*this, keep);
  for (const Consumer* consumer : consumers_) consumer->for_each_buffered(keep);
}

void GroupMonitor::for_each_waiting(const RecordVisitor& visit) {
  mark_pending();
  for (RecordId id = 0; id < broker_->size(); ++id) {
    const Record record = broker_->record(id);
    if (!wants(record) || has(id, Mark::applied) || has(id, Mark::dead)) continue;
    // A record without a request comes from an outbox, whose relay sends it until it is accepted.
    const bool is_unsent = record.operation == no_operation && record.outcome != Outcome::ok;
    if (has(id, Mark::pending) || broker_->is_in_flight(record) || is_unsent) visit(id);
  }
}

Time GroupMonitor::check_outcomes(MonitorReport& report, CheckResult& lost, CheckResult& aborted) {
  mark_pending();
  Time last_published{};
  for (RecordId id = 0; id < broker_->size(); ++id) {
    const Record& record = broker_->record(id);
    if (!wants(record)) continue;
    last_published = record.published;
    if (has(id, Mark::read)) ++aborted.checked;
    if (has(id, Mark::read) && record.outcome == Outcome::failed) {
      add_violation(aborted, record, [&] {
        return fmt::format("{} processed {}, which was refused or whose transaction was aborted.",
                           service().name(), in_words(id, record));
      });
    }
    if (has(id, Mark::applied)) {
      if (broker_->original(id) == id) ++lost.checked;
      continue;
    }
    const bool excused = has(id, Mark::pending) || has(id, Mark::dead) ||
                         broker_->is_in_flight(record) || broker_->is_superseded(id);
    if (record.outcome != Outcome::ok || excused) continue;
    set(id, Mark::dead);  // so that a repeat of it is not lost once more
    ++lost.checked;
    report.events.push_back({record.published, &lost_records});
    const auto explain = [&] {
      return fmt::format(
          "The publisher of {} was told that it had succeeded, but it has had no "
          "effect at {}, and {} will not deliver it{}.",
          in_words(id, record), service().name(), broker_->service().name(),
          has(id, Mark::delivered) ? " again" : "");
    };
    add_violation(lost, record, explain);
    add_violation(exactly_once_, record, explain);
  }
  exactly_once_.checked = lost.checked;
  return last_published;
}

void GroupMonitor::add_unfinished(MonitorReport& report, Time last_published) const {
  const auto add_without = [&](Mark done, const EventKind& latency, Time until) {
    MonitorReport::Event* last = nullptr;
    for (RecordId id = 0; id < broker_->size(); ++id) {
      if (has(id, done) || has(id, Mark::dead)) continue;
      const Record record = broker_->record(id);
      const bool awaited = has(id, Mark::pending) || broker_->is_in_flight(record);
      if (!awaited || !wants(record) || record.outcome == Outcome::failed) continue;
      if (record.published > until) break;
      // Records of nearly the same age share an entry.
      if (last != nullptr &&
          std::chrono::abs(record.origin - last->at) < (now() - last->at) / 1000) {
        ++last->number;
      } else {
        last = &report.unfinished.emplace_back(MonitorReport::Event{record.origin, &latency});
      }
    }
  };
  add_without(Mark::processed, end_to_end, last_published);
  if (const EventKind* latency = latency_of_effects()) {
    add_without(Mark::applied, *latency, last_published - settings_.awaits_input);
  }
}

MonitorReport GroupMonitor::finish() {
  MonitorReport report;
  CheckResult lost = check_named(no_lost_records);
  CheckResult aborted = check_named(no_aborted_reads);
  const Time last_published = check_outcomes(report, lost, aborted);
  const Semantics of_broker = broker_->claims();
  const Semantics claimed{
      settings_.claims.loses || of_broker.loses || broker_->has_unawaited_records(),
      settings_.claims.duplicates || (of_broker.duplicates && !settings_.deduplicates)};
  const Semantics measured{lost.violations > 0, total_of(duplicate_effects_) > 0};
  add_unfinished(report, last_published);
  std::uint64_t waiting = 0;
  for (const MonitorReport::Event& work : report.unfinished) {
    if (work.kind == &end_to_end && !settings_.reads_periodically) waiting += work.number;
  }
  const bool open = lost.checked == 0 || (waiting > 0 && !measured.loses && !measured.duplicates);
  report.guarantees = {{"delivery", claimed.name(), open ? "unknown" : measured.name()}};
  report.checks = {lost, duplicates_, partition_order_, key_order_, aborted, exactly_once_};
  if (!settings_.reads_periodically) add_backlog(report, last_published);
  if (aborted.violations > 0) {
    report.findings.push_back({fmt::format("{} processed records of aborted transactions ({}).",
                                           service().name(), aborted.violations),
                               Tone::bad});
  }
  if (dead_letters_ > 0) {
    report.findings.push_back(
        {fmt::format("{} gave up on {{dead_letters}} of its records (dead letters).{}",
                     service().name(), broker_->dead_letter_caveat()),
         Tone::bad, "dead_letters"});
    report.findings.back().cause = {"dead_letters",
                                    "their processing failed in every attempt (record_attempts)"};
  }
  if (lost.checked > 0) add_delivery_finding(report, claimed, measured, waiting);
  if (!measured.duplicates) add_redelivery_finding(report);
  return report;
}

std::string_view GroupMonitor::performance() const {
  return "processes {processing_rate}, end to end in {end_to_end_p50} at the median and "
         "{end_to_end_p99} at p99";
}

void GroupMonitor::add_delivery_finding(MonitorReport& report, Semantics claimed,
                                        Semantics measured, std::uint64_t waiting) const {
  const std::string& name = service().name();
  const char* const order =
      key_order_.violations > 0 ? "; {out_of_order} came out of order for their key" : "";
  if (!measured.loses && !measured.duplicates && waiting > 0) {
    report.findings.push_back(
        {fmt::format("{} {}; no record took effect twice, but {} had not been processed when the "
                     "run ended{}.",
                     name, performance(), waiting, order),
         Tone::plain, latency_metric()});
    return;
  }
  if (!measured.loses && !measured.duplicates) {
    report.findings.push_back(
        {fmt::format("{} {}; each {}record took effect exactly once{}{}.", name, performance(),
                     has_given_up_records() ? "other " : "",
                     claimed.loses || claimed.duplicates
                         ? fmt::format(" (its settings claim {})", claimed.name())
                         : "",
                     order),
         Tone::plain, latency_metric()});
    return;
  }
  std::string what = measured.loses ? "missed {lost_records} of the acknowledged records" : "";
  if (measured.loses && measured.duplicates) what += " and ";
  if (measured.duplicates) {
    what += "applied {duplicate_effects} of its records again, " + main_reason(duplicate_effects_);
  }
  report.findings.insert(report.findings.begin(),
                         {fmt::format("{} {}. Delivery: measured {}, claimed {}{}.", name, what,
                                      measured.name(), claimed.name(), order),
                          Tone::bad, measured.duplicates ? "redeliveries" : "consumer_lag"});
  report.findings.front().rests_on_timeouts = mostly_failed(duplicate_effects_);
  if (measured.duplicates)
    report.findings.front().cause = cause_of("duplicate_effects", duplicate_effects_);
}

void GroupMonitor::add_redelivery_finding(MonitorReport& report) const {
  const std::uint64_t repeats = total_of(redeliveries_);
  if (repeats == 0) return;
  const double share = static_cast<double>(repeats) / static_cast<double>(deliveries_);
  const bool wasteful = share >= 0.1;
  report.findings.insert(
      wasteful ? report.findings.begin() : report.findings.end(),
      {fmt::format("{} had {{redeliveries}} redeliveries ({:.2g} % of all deliveries), {}.",
                   service().name(), std::min(100 * share, 99.0), main_reason(redeliveries_)),
       wasteful ? Tone::bad : Tone::plain, "redeliveries", false, mostly_failed(redeliveries_),
       cause_of("redeliveries", redeliveries_)});
}

void GroupMonitor::add_backlog(MonitorReport& report, Time last_published) const {
  if (const auto growth = lags_.growth(last_published)) {
    report.findings.push_back(
        {fmt::format("The backlog of {} grows by {:.0f} records/s, to {{consumer_lag}} records; it "
                     "processes {{processing_rate}}.",
                     service().name(), *growth),
         Tone::plain, "consumer_lag"});
    return;
  }
  const auto backlog = lags_.backlog();
  if (!backlog || !backlog->drain) return;
  report.events.push_back({backlog->peak, &backlog_drained});
  report.events.push_back(
      {backlog->peak, &draining, static_cast<std::uint64_t>(backlog->drain->count())});
}

}  // namespace faultline::messaging
