#include "models/messaging/log/monitor.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/messaging/log/metrics.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/model/service.hpp"

namespace faultline::commit_log {

using messaging::GroupMonitor;
using messaging::RecordVisitor;
using Tone = MonitorReport::Finding::Tone;

namespace {

LogMonitor::Stall longest_stall(const LogMonitor::Progress& at, Time now) {
  if (at.stalled_since == never || now - at.stalled_since <= at.longest_stall.length) {
    return at.longest_stall;
  }
  return {now - at.stalled_since, at.lost_by};
}

std::string cause_of_stall(const LogMonitor::Stall& stall, const ConsumerSettings& settings) {
  using messaging::Redelivery;
  if (!stall.why) {
    return settings.assignor == Assignor::cooperative_sticky
               ? "a rebalance moved them"
               : "an eager rebalance stopped them (assignor)";
  }
  if (stall.why == Redelivery::max_poll_interval)
    return "their consumer was evicted (max_poll_interval)";
  if (stall.why == Redelivery::aborted_transaction)
    return "their consumer's transaction was aborted";
  std::string text = stall.why == Redelivery::uncommitted ? "their consumer crashed"
                                                          : "their consumer fell silent";
  // The rebalance after the session has expired takes two rounds of heartbeats. A longer stall had
  // no consumer to take over.
  if (stall.length > settings.session_timeout + 3 * settings.heartbeat) return text;
  return text + fmt::format(", and the group waits {:g} s for it (session_timeout)",
                            seconds(settings.session_timeout));
}

/// Counts the members that the last completed rebalance has left without a partition.
std::uint64_t count_idle_consumers(const Group& group) {
  if (group.rebalancing_since) return 0;
  return static_cast<std::uint64_t>(std::ranges::count_if(group.members, [](const auto& each) {
    return !each.second.waits && each.second.assignment.empty();
  }));
}

}  // namespace

LogMonitor::LogMonitor(const Service& service, const Parameters& parameters)
    : BrokerMonitor(service),
      parameters_(parameters),
      layout_(*parameters.layout),
      offline_(layout_.size()),
      commit_waits_(layout_.size()) {}

ReplicatedState& LogMonitor::replicated() const {
  return ReplicatedState::of(service().view(), layout_);
}

LogMonitor::Progress& LogMonitor::progress(GroupId group, PartitionId partition) const {
  if (progress_.size() <= group)
    progress_.resize(groups().size(), std::vector<Progress>(layout_.size()));
  return progress_[group][partition];
}

void LogMonitor::acquire(GroupId group, PartitionId partition, MemberId member, std::uint32_t node,
                         Offset offset) {
  Progress& now_at = progress(group, partition);
  if (now_at.unowned_since != never) {
    std::uint64_t all = 0;
    for (const messaging::TopicId topic : groups()[group]->topics()) all += layout_.count(topic);
    const auto pause = static_cast<std::uint64_t>((now() - now_at.unowned_since).count());
    groups()[group]->emit(rebalance_pause, pause / std::max<std::uint64_t>(all, 1));
  }
  now_at = {offset,       now_at.committed,
            node,         member,
            never,        never,
            std::nullopt, longest_stall(now_at, now())};
}

void LogMonitor::release(GroupId group, PartitionId partition, MemberId member) {
  Progress& at = progress(group, partition);
  if (at.member != member) return;
  at.position = at.committed;
  at.owner.reset();
  at.member = 0;
  at.unowned_since = now();
  at.stalled_since = std::min(at.stalled_since, now());
}

void LogMonitor::interrupt(GroupId group, MemberId member, messaging::Redelivery why, Time since) {
  for (const PartitionId partition : partitions(*groups()[group])) {
    Progress& at = progress(group, partition);
    if (at.member != member || at.lost_by) continue;
    at.lost_by = why;
    at.stalled_since = since;
    groups()[group]->rewound(partition, why);
  }
}

void LogMonitor::committed(PartitionId partition, Duration wait) {
  commit_waits_[partition] = {std::min(commit_waits_[partition].shortest, wait), wait};
}

bool LogMonitor::commits_slowly(PartitionId partition) const {
  const CommitWaits& waits = commit_waits_[partition];
  constexpr Duration noise = std::chrono::milliseconds(20);
  constexpr int min_slowdown = 4;
  return (waits.latest - noise) / min_slowdown > waits.shortest;
}

void LogMonitor::produce_request_timed_out() {
  has_timed_out_ = true;
  emit(produce_timed_out);
}

void LogMonitor::session_expired(BrokerId broker) {
  paused_at_expiry_.erase(broker);
  if (service().endpoint(broker).paused()) paused_at_expiry_.insert(broker);
}

void LogMonitor::acknowledged_alone(BrokerId broker, PartitionId partition) {
  has_acknowledged_after_pause_ |=
      paused_at_expiry_.contains(broker) && state(partition).last_leader != broker;
}

void LogMonitor::end_transaction(ProducerId producer, bool committed) {
  const auto ended = transactions_.extract(producer);
  if (ended.empty()) return;
  tell(ended.mapped().outputs, committed ? Outcome::ok : Outcome::failed);
  if (!committed) return;
  for (const RecordId input : ended.mapped().inputs) groups()[ended.mapped().group]->applied(input);
}

messaging::Semantics LogMonitor::claims() const {
  const ProducerSettings& producer = parameters_.producer;
  const bool one_copy = layout_.min_in_sync() < 2 && parameters_.durability != Durability::fsync;
  return {.loses = !producer.waits_for_replicas() || one_copy || parameters_.unclean_election ||
                   !parameters_.leader_epochs,
          .duplicates =
              producer.idempotence == false && producer.retries != 0U && producer.acks.number != 0};
}

const PartitionState& LogMonitor::state(PartitionId partition) const {
  return replicated().metadata->partitions[partition];
}

bool LogMonitor::is_online(PartitionId partition) const {
  const BrokerId leader = state(partition).leader;
  return leader != no_broker && serves(leader);
}

bool LogMonitor::serves(BrokerId broker) const {
  return service().up(broker) && !service().endpoint(broker).paused() &&
         service().endpoint(broker).since() == replicated().metadata->brokers[broker].incarnation;
}

const LogMonitor::ClusterHealth& LogMonitor::health() const {
  const Shared<Metadata>& metadata = replicated().metadata;
  std::vector<bool> serving(metadata->brokers.size());
  for (BrokerId broker = 0; broker < serving.size(); ++broker) serving[broker] = serves(broker);
  if (metadata == health_.metadata && serving == health_.serving) return health_;
  health_ = {metadata, std::move(serving), {}, 0};
  for (PartitionId partition = 0; partition < layout_.size(); ++partition) {
    if (!is_online(partition)) health_.offline.push_back(partition);
    if (size_of(state(partition).in_sync) < layout_.replication_factor())
      ++health_.under_replicated;
  }
  return health_;
}

const PartitionLog* LogMonitor::log_on(BrokerId broker, PartitionId partition) const {
  const auto& logs = static_cast<const Disk&>(service().durable(broker)).logs;
  const auto found = logs.find(partition);
  return found == logs.end() ? nullptr : &found->second;
}

const PartitionLog* LogMonitor::log(PartitionId partition) const {
  const PartitionState& known = state(partition);
  const PartitionLog* best = log_on(known.last_leader, partition);
  if (is_online(partition)) return best;
  const auto replicas = layout_.replicas(partition);
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const PartitionLog* const other = log_on(replicas[i], partition);
    if (((known.in_sync | known.eligible) & only(i)) == 0 || other == nullptr) continue;
    if (best == nullptr || other->end() > best->end()) best = other;
  }
  return best;
}

void LogMonitor::visit_from(PartitionId partition, Offset offset,
                            const RecordVisitor& visit) const {
  const PartitionLog* const stored = log(partition);
  if (stored == nullptr) return;
  for (auto entry = stored->find(offset); entry != stored->entries().end(); ++entry) {
    if (stored->entries().end() - entry > 8) {
      __builtin_prefetch(entry[8].batch.get());
      __builtin_prefetch(entry[4].batch->records.data());
    }
    Offset at = entry->base;
    for (const RecordId id : entry->batch->records) {
      if (at++ >= offset && id != compacted) visit(id);
    }
  }
}

void LogMonitor::for_each_stored(const RecordVisitor& visit) const {
  for (PartitionId partition = 0; partition < layout_.size(); ++partition)
    visit_from(partition, 0, visit);
}

std::vector<PartitionId> LogMonitor::partitions(const GroupMonitor& group) const {
  std::vector<PartitionId> all;
  for (const messaging::TopicId topic : group.topics()) {
    for (std::uint32_t i = 0; i < layout_.count(topic); ++i)
      all.push_back(layout_.first(topic) + i);
  }
  return all;
}

void LogMonitor::for_each_pending(const GroupMonitor& group, const RecordVisitor& visit) const {
  for (const PartitionId partition : partitions(group)) {
    const Progress& at = progress(group.id(), partition);
    visit_from(partition, std::min(at.position, at.committed), visit);
  }
}

messaging::PartitionLag LogMonitor::lag_in(GroupId group, PartitionId partition) const {
  const Progress& at = progress(group, partition);
  messaging::PartitionLag lag{{}, 0, never, at.owner, at.committed};
  const PartitionLog* const stored = written_.contains(partition) ? log(partition) : nullptr;
  if (stored == nullptr) return lag;
  const auto first =
      std::find_if(stored->find(at.position), stored->entries().end(),
                   [](const Entry& each) { return !each.aborted && !each.batch->is_marker(); });
  if (first == stored->entries().end()) return lag;
  const Offset from = std::max(at.position, first->base);
  // An acknowledged record waits for its consumer even while it is above the high watermark.
  const Offset acknowledged =
      parameters_.producer.waits_for_replicas() ? stored->high_watermark() : stored->end();
  if (from >= acknowledged) return lag;
  if (from < stored->high_watermark())
    lag.records = stored->records_before(stored->high_watermark()) - stored->records_before(from);
  const auto& records = first->batch->records;
  const auto oldest =
      std::find_if(records.begin() + static_cast<std::ptrdiff_t>(from - first->base), records.end(),
                   [](RecordId id) { return id != compacted; });
  if (oldest != records.end()) lag.oldest = record(*oldest).published;
  return lag;
}

std::vector<messaging::PartitionLag> LogMonitor::lag(const GroupMonitor& group,
                                                     std::size_t max_count) const {
  std::vector<messaging::PartitionLag> all;
  for (const messaging::TopicId topic : group.topics()) {
    for (std::uint32_t i = 0; i < layout_.count(topic) && all.size() < max_count; ++i) {
      const PartitionId partition = layout_.first(topic) + i;
      all.emplace_back(lag_in(group.id(), partition)).name = layout_.name(partition);
    }
  }
  return all;
}

messaging::PartitionLag LogMonitor::total_lag(const GroupMonitor& group) const {
  messaging::PartitionLag total;
  for_each_written(group, [&](PartitionId partition) {
    const messaging::PartitionLag lag = lag_in(group.id(), partition);
    total.records += lag.records;
    total.oldest = std::min(total.oldest, lag.oldest);
  });
  return total;
}

void LogMonitor::sample() {
  const Duration passed = now() - std::exchange(sampled_, now());
  interval_ = std::max(interval_, passed);
  auto before = std::exchange(offline_now_, {});
  for (const PartitionId partition : health().offline) {
    offline_now_[partition] = before[partition] + passed;
    offline_[partition] = std::max(offline_[partition], offline_now_[partition]);
  }
  for (const GroupMonitor* group : groups()) {
    for_each_written(*group, [&](PartitionId partition) {
      const PartitionLog* const stored = log(partition);
      // A position may lie before a transaction's marker, and so one short of the start.
      if (stored != nullptr && progress(group->id(), partition).position + 1 < stored->start()) {
        overtaken_.insert(group->id());
      }
    });
  }
}

Monitor::Gauges LogMonitor::gauges() const {
  Bytes bytes = 0;
  for (const PartitionId partition : written_) {
    if (const PartitionLog* const stored = log(partition)) bytes += stored->bytes();
  }
  const ClusterHealth& cluster = health();
  return {{&offline_partitions, cluster.offline.size()},
          {&under_replicated_partitions, cluster.under_replicated},
          {&log_size, bytes}};
}

Monitor::Gauges LogMonitor::gauges_of(const messaging::GroupMonitor& group) const {
  const auto found = replicated().groups.find(group.id());
  if (found == replicated().groups.end()) return {};
  return {{&idle_consumers, count_idle_consumers(found->second)}};
}

void LogMonitor::measure(PartitionId partition, ServicePart& part) const {
  part.metrics.clear();
  const auto add = [&](std::string_view name, std::uint64_t value) {
    part.metrics.emplace_back(name, static_cast<double>(value));
  };
  if (is_online(partition)) add("leader", state(partition).leader);
  add("in_sync_replicas", size_of(state(partition).in_sync));
  const PartitionLog* const stored = log(partition);
  if (stored == nullptr) return;
  add("log_start_offset", stored->start());
  add("high_watermark", stored->high_watermark());
  add("log_end_offset", stored->end());
  add("segments", stored->segments());
}

void LogMonitor::update_parts(std::vector<ServicePart>& sampled) {
  const std::size_t count = std::min<std::size_t>(layout_.size(), max_parts_in_series);
  for (PartitionId partition = 0; partition < count; ++partition) {
    if (partition == sampled.size()) sampled.push_back({layout_.name(partition)});
    measure(partition, sampled[partition]);
  }
}

std::vector<ServicePart> LogMonitor::parts() const {
  std::vector<ServicePart> all;
  for (PartitionId partition = 0; partition < layout_.size(); ++partition) {
    ServicePart& part = all.emplace_back();
    part.name = layout_.name(partition);
    const char* separator = "replicas on ";
    for (const BrokerId broker : layout_.replicas(partition)) {
      part.description += std::exchange(separator, ", ") + service().endpoint(broker).name();
    }
    measure(partition, part);
  }
  return all;
}

MonitorReport LogMonitor::finish() {
  MonitorReport report = BrokerMonitor::finish();
  report_offline(report);
  for (const auto& [id, group] : replicated().groups) report_pauses(report, id, group);
  for (const GroupId group : overtaken_) {
    report.findings.push_back(
        {fmt::format("Retention deleted records of {} before {} had processed them.",
                     service().name(), groups()[group]->service().name()),
         Tone::bad, log_size.figure});
  }
  for (std::size_t topic = 0; topic < layout_.topics(); ++topic) {
    report_hot_partition(report, static_cast<messaging::TopicId>(topic));
  }
  report_idle_consumers(report);
  if (has_long_waits()) report_producer_caveats(report);
  return report;
}

void LogMonitor::report_producer_caveats(MonitorReport& report) const {
  if (has_spread_records_) {
    report.findings.push_back(
        {.text = fmt::format("Caveat: records without a key went to the partitions of {} round "
                             "robin; Kafka's producer "
                             "sends fewer to a slow broker, so fewer would wait.",
                             service().name()),
         .caveat = true});
  }
  if (has_repeated_retries_ && parameters_.producer.retry_backoff < std::chrono::seconds(1)) {
    report.findings.push_back({.text = fmt::format("Producers of {} retried at a constant "
                                                   "retry_backoff; Kafka's grows to 1 s, so a "
                                                   "record can wait that much longer.",
                                                   service().name())});
  }
}

std::string_view LogMonitor::dead_letter_caveat() const {
  return " Spring Kafka skips a record that keeps failing; a plain Kafka consumer does not "
         R"(("on_failure": "block").)";
}

std::string LogMonitor::cause_of_wait(Duration longest) const {
  const Duration backoff = parameters_.producer.retry_backoff;
  if (has_repeated_retries_ && 4 * backoff > longest) {
    return fmt::format(": a producer waits {:g} s (retry_backoff) before each retry",
                       seconds(backoff));
  }
  const Duration timeout = parameters_.producer.request_timeout;
  const bool had_leaders = 2 * std::ranges::max(offline_) < follower_wait_;
  // A follower leaves the in-sync replicas after at most 1.5 times its lag time.
  if (had_leaders && longest < 2 * parameters_.replica_lag_time &&
      10 * follower_wait_ > 9 * std::min(longest, timeout))
    return ": a leader waits for all of its in-sync followers (acks)";
  if (!has_timed_out_ || longest < timeout || longest > timeout + std::chrono::seconds(2))
    return {};
  return fmt::format(": a producer waits {:g} s (request_timeout) for a silent broker",
                     seconds(timeout));
}

std::string LogMonitor::cause_of_loss() const {
  if (has_elected_uncleanly_ && parameters_.unclean_election) {
    return " A replica that was out of sync became the leader (unclean_election).";
  }
  if (has_acknowledged_after_pause_)
    return " A leader was replaced during a pause, and took its producers' backlog before it "
           "learned of that. Producers wait for no follower (acks).";
  if (!parameters_.producer.waits_for_replicas())
    return " A leader failed or was cut off before its followers had them, and producers do not "
           "wait for those (acks).";
  if (!parameters_.leader_epochs)
    return " A follower that restarts truncates to its high watermark (leader_epochs).";
  if (layout_.min_in_sync() < 2)
    return " One replica alone may acknowledge a record (min_insync_replicas).";
  return parameters_.durability == Durability::fsync
             ? ""
             : " Replicas acknowledge before an fsync (durability, flush_interval).";
}

void LogMonitor::report_offline(MonitorReport& report) const {
  const auto count =
      std::ranges::count_if(offline_, [](Duration span) { return span.count() > 0; });
  if (count == 0) return;
  bool still = false;
  for (PartitionId partition = 0; partition < layout_.size(); ++partition)
    still |= !is_online(partition);
  report.findings.push_back(
      {fmt::format("{} had no live leader for {} of its {} partitions, for up to {:.1f} s{}{}.",
                   service().name(), count, layout_.size(), seconds(std::ranges::max(offline_)),
                   seconds(interval_) > 1 ? fmt::format(" (± {:g} s)", seconds(interval_)) : "",
                   still ? "; some were still offline at the end" : ""),
       Tone::bad, offline_partitions.figure});
}

void LogMonitor::report_pauses(MonitorReport& report, GroupId id, const Group& group) const {
  const std::vector<PartitionId> all = partitions(*groups()[id]);
  std::vector<Stall> stalls;
  for (const PartitionId partition : all) {
    const Stall stall = longest_stall(progress(id, partition), now());
    if (stall.length >= std::chrono::seconds(1)) stalls.push_back(stall);
  }
  if (stalls.empty() || group.settings == nullptr) return;
  cold_sort(stalls, std::greater{}, &Stall::length);
  std::string text;
  while (!stalls.empty()) {
    const Stall longest = stalls.front();
    const auto count =
        std::erase_if(stalls, [&](const Stall& each) { return each.why == longest.why; });
    text += text.empty() ? fmt::format("{} had no consumer for {} of its {} partitions",
                                       groups()[id]->service().name(), count, all.size())
                         : fmt::format(" {} more had none", count);
    text += fmt::format(" for up to {:.1f} s: {}.", seconds(longest.length),
                        cause_of_stall(longest, *group.settings));
  }
  report.findings.push_back({text, Tone::bad});
}

/// Hot: at least twice the average, by far more than chance explains.
void LogMonitor::report_hot_partition(MonitorReport& report, messaging::TopicId topic) const {
  std::vector<double> sizes;
  double total = 0;
  for (std::uint32_t i = 0; i < layout_.count(topic); ++i) {
    const PartitionLog* const stored = log(layout_.first(topic) + i);
    total += sizes.emplace_back(stored == nullptr ? 0 : static_cast<double>(stored->end()));
  }
  const auto hottest = std::ranges::max_element(sizes);
  const double mean = total / static_cast<double>(sizes.size());
  if (*hottest < 2 * mean || *hottest < mean + 100) return;
  const auto partition = layout_.first(topic) + static_cast<PartitionId>(hottest - sizes.begin());
  report.findings.push_back({fmt::format(
      "{} is a hot partition: it has {:.0f} % of its topic's records, {:.1f} times the average.",
      layout_.name(partition), 100 * *hottest / total, *hottest / mean)});
}

void LogMonitor::report_idle_consumers(MonitorReport& report) const {
  for (const auto& [id, group] : replicated().groups) {
    const std::uint64_t idle = count_idle_consumers(group);
    if (idle == 0) continue;
    report.findings.push_back({fmt::format(
        "{} has {} consumers for {} partition{}, and {} of them got none: a partition has one "
        "consumer in a group (partitions).",
        groups()[id]->service().name(), group.members.size(), partitions(*groups()[id]).size(),
        partitions(*groups()[id]).size() == 1 ? "" : "s", idle)});
  }
}

}  // namespace faultline::commit_log
