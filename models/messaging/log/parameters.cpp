#include <fmt/format.h>

#include "models/messaging/log/log.hpp"
#include "models/messaging/log/metrics.hpp"
#include "models/messaging/log/monitor.hpp"
#include "models/messaging/log/producer.hpp"
#include "models/messaging/log/reader.hpp"
#include "sim/core/period.hpp"

namespace faultline::commit_log {
namespace {

constexpr std::int64_t max_partitions = 100'000;
constexpr std::uint32_t max_idempotent_in_flight = 5;

const ParameterTable<ProducerSettings>& producer_parameters() {
  using P = ProducerSettings;
  static const ParameterTable<P> table{
      node_count("acks", &P::acks,
                 "what a producer waits for: 0 for nothing, 1 for the leader's append",
                 {{"all", "all in-sync replicas"}})
          .as(ParameterInfo::Role::acks)
          .between(-1, 1),
      duration("linger", &P::linger, "how long a producer waits for more records for a batch")
          .also("linger.ms"),
      number("batch_size", &P::batch_size, Unit::size, "size at which a batch is sent at once")
          .between(0, 1e9)
          .also("batch.size"),
      boolean("ignore_keys", &P::ignore_keys,
              "spread records over the partitions whatever their keys")
          .also("partitioner.ignore.keys"),
      integer("max_in_flight", &P::max_in_flight, "unanswered requests of a producer to a broker")
          .between(1, 1000)
          .also("max.in.flight.requests.per.connection"),
      boolean("idempotence", &P::idempotence,
              "number the batches, so that retries neither duplicate nor reorder them; on by "
              "default where acks, retries and max_in_flight allow it")
          .also("enable.idempotence"),
      integer("retries", &P::retries,
              "how often a batch is sent again; by default until delivery_timeout"),
      period("retry_backoff", &P::retry_backoff, "delay before a client sends a request again")
          .also("retry.backoff.ms"),
      period("request_timeout", &P::request_timeout,
             "how long a client waits for a broker's answer")
          .also("request.timeout.ms"),
      period("connect_timeout", &P::connect_timeout,
             "how long a client first waits for a connection; up to three times as long after "
             "failures")
          .also("socket.connection.setup.timeout.ms"),
      period("delivery_timeout", &P::delivery_timeout,
             "after this time a producer gives a record up")
          .also("delivery.timeout.ms"),
      number("buffer_size", &P::buffer_size, Unit::size,
             "a producer refuses records while it holds this much")
          .between(1, 1e12)
          .also("buffer.memory"),
  };
  return table;
}

void settle_producer(ProducerSettings& producer, Settlement& out) {
  if (!producer.acks.keyword.empty()) producer.acks.number = -1;
  const bool allowed = producer.waits_for_replicas() && producer.retries != 0U &&
                       producer.max_in_flight <= max_idempotent_in_flight;
  if (producer.idempotence.value_or(false) && !allowed) {
    out.problems.push_back({"idempotence",
                            R"(needs acks "all", retries, and max_in_flight of at most 5 )"
                            R"((change those, or remove "idempotence"))"});
  }
  producer.idempotence = producer.idempotence.value_or(allowed);
  if (producer.delivery_timeout < producer.linger + producer.request_timeout &&
      producer.delivery_timeout != ProducerSettings().delivery_timeout) {
    out.notes.emplace_back(
        "Kafka's producer refuses to start with a delivery_timeout below linger + request_timeout");
  }
}

}  // namespace

const ParameterTable<Parameters>& Log::parameters() {
  using P = Parameters;
  static const ParameterTable<P> table{
      text("topics", &P::topics,
           R"(the topics, each with its number of partitions if it has its own: {"orders": 24})")
          .or_list(),
      integer("partitions", &P::partitions, "partitions of a topic")
          .as(ParameterInfo::Role::partitions)
          .between(1, max_partitions)
          .also("num.partitions"),
      integer("replication_factor", &P::replication_factor,
              "replicas of a partition; by default 3, or all brokers if there are fewer")
          .between(1, 16)
          .also("default.replication.factor"),
      integer(
          "min_insync_replicas", &P::min_insync_replicas,
          R"(with fewer in-sync replicas, writes with acks "all" are refused; by default 2, or 1 )"
          "with one replica")
          .between(1, 16)
          .also("min.insync.replicas"),
      boolean("unclean_election", &P::unclean_election,
              "if no in-sync replica is alive, elect another one and lose what it lacks")
          .also("unclean.leader.election.enable"),
      boolean("eligible_leader_replicas", &P::eligible_leader_replicas,
              "commit nothing below min_insync_replicas, keep the replicas dropped since then "
              "electable, and distrust a broker after an unclean shutdown (KIP-966)"),
      boolean("leader_epochs", &P::leader_epochs,
              "a follower truncates where its log diverges from the leader's (KIP-101); otherwise "
              "to its own high watermark"),
      period("replica_lag_time", &P::replica_lag_time,
             "a follower that has not caught up for this long is out of sync")
          .also("replica.lag.time.max.ms"),
      period("session_timeout", &P::session_timeout,
             "the controller replaces a broker that it has not heard from for this long")
          .also("broker.session.timeout.ms"),
      period("heartbeat", &P::heartbeat, "interval of a broker's heartbeats")
          .also("broker.heartbeat.interval.ms"),
      period("controller_timeout", &P::controller_timeout,
             "a silent controller is replaced after this time")
          .also("controller.quorum.fetch.timeout.ms"),
      period("leader_rebalance_interval", &P::leader_rebalance_interval,
             "how often leadership goes back to the preferred replicas")
          .also("leader.imbalance.check.interval.seconds"),
      duration("initial_rebalance_delay", &P::initial_rebalance_delay,
               "how long an empty consumer group waits for more members")
          .also("group.initial.rebalance.delay.ms"),
      choice(
          "durability", &P::durability, "what an append survives before a replica acknowledges it",
          {{"write", Durability::write, "a process crash: it is in the OS page cache"},
           {"fsync", Durability::fsync, "a power loss: it is synced to disk (flush.messages=1)"}})
          .as(ParameterInfo::Role::durability),
      period("flush_interval", &P::flush_interval, "how often the page cache is synced to disk")
          .also("log.flush.interval.ms"),
      number("dirty_limit", &P::dirty_limit, Unit::size,
             "appends wait for the disk while this much of the page cache is unwritten")
          .between(4096, 1e12),
      number("segment_size", &P::segment_size, Unit::size,
             "size of a log file, the unit of retention and compaction")
          .between(1, 1e12)
          .also("log.segment.bytes"),
      period("retention", &P::retention, "a segment is deleted this long after its last append")
          .also("log.retention.ms"),
      number("retention_size", &P::retention_size, Unit::size,
             "old segments are deleted while a partition keeps this much without them")
          .between(1, 1e15)
          .also("log.retention.bytes"),
      choice("cleanup", &P::cleanup, "what happens to old segments",
             {{"delete", Cleanup::remove, "retention deletes them"},
              {"compact", Cleanup::compact, "they keep only the last record of each key"}})
          .also("log.cleanup.policy"),
      distribution("work", &P::work, Unit::duration,
                   "a broker's CPU time per produce or fetch request"),
      duration("work_per_kb", &P::work_per_kb,
               "its further CPU time per kB of records that such a request brings or takes")
          .between(Duration::zero(), std::chrono::seconds(1)),
      number("max_value_size", &P::max_value_size, Unit::size,
             "larger records, with their headers, are refused; unlimited by default")
          .between(1, 1e12)
          .also("max.request.size"),
      included(&P::producer, producer_parameters()),
  };
  return table;
}

void Log::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const std::size_t earlier_problems = out.problems.size();
  const auto refuse = [&](const char* parameter, std::string message) {
    out.problems.push_back({parameter, std::move(message)});
  };
  const auto brokers = static_cast<std::uint32_t>(service.nodes.size());
  const std::uint32_t factor = parameters.replication_factor.value_or(std::min(brokers, 3U));
  const std::uint32_t min_in_sync = parameters.min_insync_replicas.value_or(std::min(factor, 2U));
  parameters.replication_factor = factor;
  parameters.min_insync_replicas = min_in_sync;
  if (factor > brokers) {
    refuse("replication_factor",
           fmt::format(
               "{} replicas need as many brokers, and there are {} (add nodes, or use at most {})",
               factor, brokers, brokers));
  } else if (min_in_sync > factor) {
    refuse("min_insync_replicas",
           fmt::format(
               "{} is above the replication factor, so no write could succeed (use at most {})",
               min_in_sync, factor));
  }
  if (parameters.heartbeat >= parameters.session_timeout) {
    refuse("session_timeout",
           "sessions would expire between heartbeats (raise it, or lower heartbeat)");
  }
  if (parameters.cleanup == Cleanup::compact &&
      (parameters.retention_size || parameters.retention != Parameters().retention)) {
    refuse("cleanup",
           R"(a compacted log has no retention (use "delete", or remove the retention))");
  }
  settle_producer(parameters.producer, out);
  out.writes_wait_for = parameters.producer.acks == 0 ? "no broker (acks)" : "the leader (acks)";
  if (parameters.producer.waits_for_replicas()) out.writes_wait_for = "all in-sync replicas (acks)";
  if (parameters.producer.linger > Duration::zero())
    out.writes_wait_for = "their batch to fill (linger) and for " + out.writes_wait_for;
  if (parameters.unclean_election) {
    out.lost_because = "a replica that is out of sync may become the leader (unclean_election)";
  } else if (!parameters.producer.waits_for_replicas()) {
    out.lost_because = "producers wait for no follower (acks)";
  } else if (min_in_sync < 2) {
    out.lost_because = "one replica may acknowledge a record alone (min_insync_replicas)";
  }
  const std::vector<messaging::Topic> topics = messaging::settle_topics(parameters.topics, out);
  std::int64_t partitions = 0;
  for (const messaging::Topic& topic : topics) {
    partitions += std::min(topic.partitions.value_or(parameters.partitions), max_partitions + 1);
  }
  if (partitions > max_partitions) {
    refuse("topics",
           fmt::format("there are too many partitions (at most {} in all)", max_partitions));
  }
  if (out.problems.size() > earlier_problems || brokers == 0) return;
  std::vector<std::uint32_t> zones = service.zones;
  zones.resize(brokers);
  parameters.layout = std::make_shared<const Layout>(topics, parameters, zones);
}

Claims Log::claims(const Parameters& parameters, const ServiceView&) {
  return {
      parameters.unclean_election ? Claims::Partition::availability
                                  : Claims::Partition::consistency,
      parameters.producer.waits_for_replicas() ? Claims::Else::consistency : Claims::Else::latency};
}

std::vector<EndpointId> Log::replica_nodes(const Parameters& parameters, const ServiceView& service,
                                           Key) {
  std::vector<EndpointId> nodes;
  for (const BrokerId broker : parameters.layout->replicas(0))
    nodes.push_back(service.nodes[broker]);
  return nodes;
}

const Figures& Log::figures() {
  static const Figures all =
      messaging::broker_metrics() +
      Figures({&offline_partitions, &under_replicated_partitions, &log_size, &leader_elections,
               &unclean_elections, &isr_shrinks, &truncated_records, &batches_sent,
               &records_batched, &batching_time, &EventKind::leader_stepped_down, &broker_fenced,
               &produce_timed_out, &high_watermark_stalled, &follower_dropped},
              {{"records_per_batch", {&records_batched}, {&batches_sent}, MetricStyle{}},
               {"batch_wait",
                {&batching_time},
                {&records_batched},
                MetricStyle{.unit = Unit::duration, .better = MetricStyle::Better::less}}});
  return all;
}

std::unique_ptr<Monitor> Log::monitor(const Parameters& parameters, const Service& service) {
  return std::make_unique<LogMonitor>(service, parameters);
}

std::unique_ptr<Driver> Log::driver(const Parameters&, Endpoint& client, const Upstream& log) {
  return std::make_unique<LogProducer>(client, log);
}

const ParameterTable<ConsumerSettings>& consumer_parameters() {
  using P = ConsumerSettings;
  static const ParameterTable<P> table{
      choice(
          "assignor", &P::assignor, "on a log: how partitions are divided among the consumers",
          {{"range", Assignor::range, "a range of each topic for each; all stop for a rebalance"},
           {"round_robin", Assignor::round_robin,
            "round robin over all topics; all stop for a rebalance"},
           {"cooperative_sticky", Assignor::cooperative_sticky,
            "as few partitions as possible move, and only those stop"}})
          .also("partition.assignment.strategy"),
      period("session_timeout", &P::session_timeout,
             "on a log: a consumer that is silent for this long loses its partitions")
          .also("session.timeout.ms"),
      period("heartbeat", &P::heartbeat,
             "on a log: interval of heartbeats, by which consumers learn of a rebalance")
          .also("heartbeat.interval.ms"),
      period("max_poll_interval", &P::max_poll_interval,
             "on a log: a consumer that takes longer over the records of one poll leaves the group")
          .also("max.poll.interval.ms"),
      integer("max_poll_records", &P::max_poll_records, "on a log: records that one poll returns")
          .between(1, 1'000'000)
          .also("max.poll.records"),
      period_or_zero(
          "commit_interval", &P::commit_interval,
          "on a log: how often offsets are committed after processing, 0s for every poll; by "
          "default 5s, or 100ms for transactions")
          .also("auto.commit.interval.ms"),
      choice("isolation", &P::isolation,
             "on a log: which records it reads; by default all, unless it is transactional",
             {{"read_uncommitted", Isolation::read_uncommitted,
               "also those of open and aborted transactions"},
              {"read_committed", Isolation::read_committed,
               "those of a transaction once it has committed"}})
          .also("isolation.level"),
      boolean("transactional", &P::transactional,
              "on a log: commit output records and offsets in one transaction (exactly once)"),
      boolean(
          "fencing", &P::fencing,
          "on a log: a partition's new owner aborts the old one's transaction, and shuts it out"),
      period("transaction_timeout", &P::transaction_timeout,
             "on a log: a transaction that is open for this long is aborted")
          .also("transaction.timeout.ms"),
      integer("record_attempts", &P::record_attempts,
              "on a log: attempts at a record that fails, including the first")
          .between(1, 1000),
      duration("record_backoff", &P::record_backoff, "on a log: delay between those attempts"),
      choice(
          "on_failure", &P::on_failure, "on a log: what happens after the last attempt",
          {{"dead_letter", OnFailure::dead_letter,
            "the record is set aside, and the consumer goes on"},
           {"block", OnFailure::block, "its partition waits, and it is tried again every second"}}),
  };
  return table;
}

void settle_consumer(ConsumerSettings& settings, const ServiceView& service, bool acks_early,
                     bool publishes, Settlement& out) {
  if (!is_log(service.upstreams.front())) {
    if (const auto given = consumer_parameters().first_changed(&settings)) {
      out.problems.push_back({*given, "is a setting for consumers of a log (remove it)"});
    }
    return;
  }
  const auto refuse = [&](bool wrong, const char* parameter, const char* message) {
    if (wrong) out.problems.push_back({parameter, message});
  };
  const ConsumerSettings defaults;
  refuse(settings.heartbeat >= settings.session_timeout, "session_timeout",
         "sessions would expire between heartbeats (raise it, or lower heartbeat)");
  refuse(acks_early && settings.commit_interval, "commit_interval",
         R"(with "ack": "early" every poll is committed (remove one of the two))");
  const char* const needs_transactions =
      R"(has no effect without transactions (set "transactional"))";
  if (settings.transactional) {
    const auto is_broker = [](const Upstream& each) { return messaging::is_broker(*each.model); };
    refuse(!publishes || std::ranges::count_if(service.upstreams, is_broker) > 1, "transactional",
           "a transaction needs output to the log that it reads (set output_topic, and name no "
           "other broker)");
    refuse(acks_early, "ack", R"(a transaction commits its offsets after processing (use "late"))");
  } else {
    refuse(!settings.fencing, "fencing", needs_transactions);
    refuse(settings.transaction_timeout != defaults.transaction_timeout, "transaction_timeout",
           needs_transactions);
  }
  settings.effects_in_transaction = settings.transactional && service.upstreams.size() == 1;
  if (!settings.isolation) {
    settings.isolation =
        settings.transactional ? Isolation::read_committed : Isolation::read_uncommitted;
  }
  if (!settings.commit_interval && !acks_early) {
    settings.commit_interval = std::chrono::milliseconds(settings.transactional ? 100 : 5000);
  }
}

}  // namespace faultline::commit_log
