// The parameters of a log, of its producers and of its consumers. See parameters.cpp for meanings,
// ranges and Kafka's names.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "models/messaging/log/assignors.hpp"
#include "models/messaging/records/topics.hpp"
#include "sim/model/work_for_size.hpp"

namespace faultline::commit_log {

class Layout;

enum class Cleanup : std::uint8_t { remove, compact };

/// Broken on purpose, for tests: see failures_test.cpp. Not a parameter.
enum class Flaw : std::uint8_t {
  none,
  ignores_followers,         ///< the high watermark is the leader's log end
  ignores_sequences,         ///< a retried batch is appended again
  ignores_open_transactions  ///< read_committed reads up to the high watermark
};

struct ProducerSettings {
  static NodeCount all() {
    NodeCount count(-1);
    count.keyword = "all";
    return count;
  }
  bool waits_for_replicas() const { return acks.number < 0; }

  NodeCount acks = all();
  Duration linger = std::chrono::milliseconds(5);
  Bytes batch_size = 16'384;
  bool ignore_keys = false;
  std::uint32_t max_in_flight = 5;
  std::optional<bool> idempotence;
  std::optional<std::uint32_t> retries;
  Duration retry_backoff = std::chrono::milliseconds(100);
  Duration request_timeout = std::chrono::seconds(30);
  Duration connect_timeout = std::chrono::seconds(10);
  Duration delivery_timeout = std::chrono::seconds(120);
  Bytes buffer_size = Bytes{32} << 20U;
};

struct Parameters {
  std::string topics{messaging::default_topic};
  std::uint32_t partitions = 12;
  std::optional<std::uint32_t> replication_factor;
  std::optional<std::uint32_t> min_insync_replicas;
  bool unclean_election = false;
  bool eligible_leader_replicas = true;
  bool leader_epochs = true;
  Duration replica_lag_time = std::chrono::seconds(30);
  Duration session_timeout = std::chrono::seconds(9);
  Duration heartbeat = std::chrono::seconds(2);
  Duration controller_timeout = std::chrono::seconds(2);
  Duration leader_rebalance_interval = std::chrono::seconds(300);
  Duration initial_rebalance_delay = std::chrono::seconds(3);
  Durability durability = Durability::write;
  Duration flush_interval = std::chrono::seconds(30);
  Bytes dirty_limit = Bytes{256} << 20U;
  Bytes segment_size = Bytes{1} << 30U;
  Duration retention = std::chrono::hours(7 * 24);
  std::optional<Bytes> retention_size;
  Cleanup cleanup = Cleanup::remove;
  Distribution work = Distribution::constant(50e-6);
  Duration work_per_kb{0};
  std::optional<Bytes> max_value_size;
  ProducerSettings producer;

  std::shared_ptr<const Layout> layout;  ///< derived
  Flaw flaw = Flaw::none;

  Duration work_for(Bytes size) const { return work_for_size(work_per_kb, size); }
};

enum class Isolation : std::uint8_t { read_uncommitted, read_committed };
enum class OnFailure : std::uint8_t { dead_letter, block };

struct ConsumerSettings {
  Assignor assignor = Assignor::range;
  Duration session_timeout = std::chrono::seconds(45);
  Duration heartbeat = std::chrono::seconds(3);
  Duration max_poll_interval = std::chrono::seconds(300);
  std::uint32_t max_poll_records = 500;
  std::optional<Duration> commit_interval;
  std::optional<Isolation> isolation;
  bool transactional = false;
  bool fencing = true;
  Duration transaction_timeout = std::chrono::seconds(60);
  std::uint32_t record_attempts = 10;
  Duration record_backoff{0};
  OnFailure on_failure = OnFailure::dead_letter;

  /// Derived: the records that it publishes in its transactions are the worker's only effect.
  bool effects_in_transaction = false;
};

const ParameterTable<ConsumerSettings>& consumer_parameters();
/// For the settle() of a consuming service; `publishes`: it has an output topic. Refuses any
/// setting if its first upstream is no log.
void settle_consumer(ConsumerSettings& settings, const ServiceView& service, bool acks_early,
                     bool publishes, Settlement& out);

}  // namespace faultline::commit_log
