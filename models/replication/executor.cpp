#include "models/replication/executor.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <unordered_map>

#include "sim/components/overload/throttle_observers.hpp"
#include "sim/components/transactions/messages.hpp"
#include "sim/core/random.hpp"
#include "sim/model/work_for_size.hpp"

namespace faultline::replication {
namespace {

constexpr ResourceKind server_connections{"server_connections", "connection limit", resources::pool,
                                          "max_connections"};
constexpr ResourceKind value_size_limit{"value_size", "value size limit", resources::quota,
                                        "max_value_size"};
constexpr ResourceKind reads_of_key{"key_reads", "read limit of a hot key", resources::quota,
                                    "key_read_limit"};
constexpr ResourceKind writes_of_key{"key_writes", "write limit of a hot key", resources::quota,
                                     "key_write_limit"};
constexpr ResourceKind reads_of_partition{"partition_reads", "read limit of a partition",
                                          resources::quota, "partitions"};
constexpr ResourceKind writes_of_partition{"partition_writes", "write limit of a partition",
                                           resources::quota, "partitions"};

/// DynamoDB's capacity units. A partition may use the units of one second at once.
constexpr Bytes read_unit = 4096;
constexpr Bytes write_unit = 1024;
constexpr Duration key_burst = std::chrono::seconds(1);
/// A key is hot once its own requests are this far ahead of the limit, which chance does not do.
constexpr Duration hot_key_excess = key_burst / 4;

bool is_free(const ServerLimits& limits) {
  return limits.work.mean() == 0 && !limits.work_per_kb && !limits.write_work &&
         !limits.write_work_per_kb && !limits.max_connections && !limits.max_value_size &&
         !limits.row_size && !limits.key_read_limit && !limits.key_write_limit &&
         !limits.work_per_follower;
}

/// A live parameter that a change can also remove: setting `work` replaces a preset's other costs.
template <class M>
Parameter<ServerLimits> removable(M ServerLimits::*member, Parameter<ServerLimits> line) {
  line.assign = [member, assign = line.assign](auto settings, const ParameterInfo& info,
                                               const ParameterValue& value,
                                               const std::string& folder) {
    if (!std::holds_alternative<std::monostate>(value))
      return assign(settings, info, value, folder);
    (static_cast<ServerLimits*>(settings.address)->*member).reset();
  };
  return line.live();
}

}  // namespace

ParameterTable<ServerLimits> server_parameters(std::string_view work) {
  using L = ServerLimits;
  return {
      distribution("work", &L::work, Unit::duration, work).live(),
      removable(&L::work_per_kb, duration("work_per_kb", &L::work_per_kb,
                                          "further CPU time per kB read or written")),
      removable(&L::write_work, distribution("write_work", &L::write_work, Unit::duration,
                                             "CPU time per write; `work` by default")),
      removable(&L::write_work_per_kb,
                duration("write_work_per_kb", &L::write_work_per_kb,
                         "further CPU time per kB written; `work_per_kb` by default")),
      number("cpu_fraction", &L::cpu_fraction, Unit::fraction,
             "makes the `work` of an application's query elapsed time on an idle node: this share "
             "is CPU time, the rest a wait off the CPU")
          .as(ParameterInfo::Role::cpu_share),
      command_threads_parameter(&L::threads),
      integer("max_connections", &L::max_connections,
              "requests in progress at a node, each on a connection of its own; further ones are "
              "rejected; no limit by default")
          .between(1, 100'000'000),
      number("max_value_size", &L::max_value_size, Unit::size,
             "larger writes are rejected; no limit by default")
          .between(1, 1e15),
      number("row_size", &L::row_size, Unit::size,
             "size of a row that the run has not written; by default the `size` of the step that "
             "reads it or, with a preset, the workload's `value_size`")
          .as(ParameterInfo::Role::row_size)
          .between(0, 1e12),
      number("key_read_limit", &L::key_read_limit, Unit::rate,
             "reads of one partition, and so of one key, in one region, each 4 KiB counting as "
             "one; further ones are throttled (DynamoDB); no limit by default")
          .between(1e-3, 1e9),
      number("key_write_limit", &L::key_write_limit, Unit::rate,
             "the same for writes, each 1 KiB counting as one")
          .between(1e-3, 1e9),
      integer("partitions", &L::partitions,
              "keys are hashed to so many partitions, whose keys share `key_read_limit` and "
              "`key_write_limit`; by default each key has its own")
          .between(1, 1'000'000'000),
  };
}

ParameterTable<ServerLimits> leader_parameters() {
  constexpr auto member = &ServerLimits::work_per_follower;
  return {removable(
      member, duration("work_per_follower", member,
                       "further CPU time of the leader per write and follower; none by default"))};
}

/// A token bucket for each partition, kept as the time at which it is full again (GCRA).
struct Executor::KeyBudgets {
  using Buckets = std::array<std::unordered_map<Key, Time>, 2>;  ///< It has reads, then writes.

  Buckets used_until;  ///< by partition
  /// By key, with its throttled requests too: tells a hot key from a crowded partition.
  Buckets asked_until;
  /// What partitions have used since the start of the run.
  struct Totals {
    std::unordered_map<Key, Duration> by_partition;
    Duration highest{0};
  };
  std::array<Totals, 2> totals;
  /// By origin: when the last charged write was made, and the node that charges for that instant.
  std::map<EndpointId, std::pair<Time, EndpointId>> replicated;
  Time next_purge{};

  void purge(Time now) {
    if (now < next_purge) return;
    for (Buckets* buckets : {&used_until, &asked_until}) {
      for (auto& of_kind : *buckets) {
        std::erase_if(of_kind, [now](const auto& each) { return each.second <= now; });
      }
    }
    next_purge = now + key_burst;
  }

  static KeyBudgets& of(Context& context) {
    using ByGroupAndRegion = std::map<std::pair<EndpointId, std::uint32_t>, KeyBudgets>;
    auto& all = context.endpoint().world().shared_state<ByGroupAndRegion>("key budgets");
    return all[{context.nodes().front(), context.service().regions[context.number()]}];
  }
};

Executor::Executor(Context& context, const ServerLimits& limits)
    : context_(context),
      limits_(limits),
      free_(is_free(limits)),
      threads_(context, limits.threads) {
  if (limits.max_connections) {
    connections_.emplace(context.endpoint(), server_connections,
                         static_cast<double>(*limits.max_connections));
  }
  if (limits.key_read_limit || limits.key_write_limit) key_budgets_ = &KeyBudgets::of(context);
  if (key_budgets_ != nullptr && limits.partitions) meter_partitions();
}

// ---- admission ----------------------------------------------------------------------------------

bool Executor::admit(Request& request) {
  const bool writes = !request.reads();
  if (!writes && limits_.row_size) request.set(&Particulars::row_size, *limits_.row_size);
  if (writes && limits_.max_value_size && request.size > *limits_.max_value_size) {
    Resource(context_.endpoint(), value_size_limit).refuse();
    report_throttled(context_.endpoint(), request);
    return false;
  }
  const auto* const statement = request.body().as<Statement>();
  if (connections_ && in_progress_ >= limits_.max_connections &&
      (statement == nullptr || statement->begins)) {
    connections_->refuse();
    return false;
  }
  if (is_metered(request) && !take_units(request)) {
    report_throttled(context_.endpoint(), request);
    return false;
  }
  if (statement == nullptr) add_connections(1);
  if (writes && (connections_ || key_budgets_ != nullptr)) admitted_.take(request.value);
  return true;
}

Response Executor::refusal(const Request& request) const {
  const bool may_happen = !request.reads() && admitted_.has(request.value);
  return may_happen ? undecided(Error::indeterminate) : refused(Error::overloaded);
}

void Executor::finish(const Request& request, const Response& response) {
  if (request.body().as<Statement>() == nullptr) add_connections(-1);
  if (!request.reads() && response.outcome == Outcome::failed) admitted_.refused(request.value);
}

bool Executor::is_metered(const Request& request) const {
  return (request.reads() ? limits_.key_read_limit : limits_.key_write_limit) &&
         request.kind != OperationKind::query;
}

bool Executor::take_units(const Request& request) {
  const bool writes = !request.reads();
  const Time now = context_.elapsed();
  const Duration cost = key_time(request, expected_size(request));
  key_budgets_->purge(now);
  bool hot_key = true;
  if (limits_.partitions) {
    Time& asked_until = key_budgets_->asked_until[writes ? 1 : 0][request.key];
    hot_key = asked_until >= now + hot_key_excess;
    asked_until = std::clamp(asked_until, now, now + key_burst) + cost;
  }
  if (partition_budget(request) < now + key_burst) {
    charge_partition(request, cost);
    return true;
  }
  const ResourceKind& of_key = writes ? writes_of_key : reads_of_key;
  const ResourceKind& of_partition = writes ? writes_of_partition : reads_of_partition;
  Resource(context_.endpoint(), hot_key ? of_key : of_partition).refuse();
  return false;
}

void Executor::charge_write(EndpointId origin, Time written, Key key, Bytes size) {
  if (!limits_.key_write_limit) return;
  auto& [latest, charged_by] = key_budgets_->replicated[origin];
  if (written < latest || (written == latest && charged_by != context_.self())) return;
  latest = written;
  charged_by = context_.self();
  Request write;
  write.kind = OperationKind::put;
  write.key = key;
  charge_partition(write, key_time(write, size));
}

Key Executor::partition_of(const Request& request) const {
  return limits_.partitions ? scatter(request.key) % static_cast<Key>(*limits_.partitions)
                            : request.key;
}

Time& Executor::partition_budget(const Request& request) {
  return key_budgets_->used_until[request.reads() ? 0 : 1][partition_of(request)];
}

void Executor::meter_partitions() {
  const auto& regions = context_.service().regions;
  const auto number = std::ranges::find(regions, regions[context_.number()]) - regions.begin();
  Endpoint& first =
      context_.endpoint().world().endpoint(context_.nodes()[static_cast<std::size_t>(number)]);
  const double share = first.id() == context_.self() ? 1 : 0;
  partition_use_[0].emplace(first, reads_of_partition, share * limits_.key_read_limit.value_or(0));
  partition_use_[1].emplace(first, writes_of_partition,
                            share * limits_.key_write_limit.value_or(0));
}

void Executor::charge_partition(const Request& request, Duration cost) {
  Time& used_until = partition_budget(request);
  used_until = std::max(used_until, context_.elapsed()) + cost;
  const std::size_t kind = request.reads() ? 0 : 1;
  std::optional<Resource>& use = partition_use_.at(kind);
  if (!use) return;
  KeyBudgets::Totals& totals = key_budgets_->totals.at(kind);
  const Duration total = totals.by_partition[partition_of(request)] += cost;
  if (total <= totals.highest) return;
  const auto& limit = request.reads() ? limits_.key_read_limit : limits_.key_write_limit;
  use->consume(seconds(total - std::exchange(totals.highest, total)) * limit.value_or(0));
}

Duration Executor::key_time(const Request& request, Bytes size) const {
  const Bytes unit = request.reads() ? read_unit : write_unit;
  const Bytes units = std::max<Bytes>(1, (size + unit - 1) / unit);
  const auto& limit = request.reads() ? limits_.key_read_limit : limits_.key_write_limit;
  return from_seconds(std::min(1e7, static_cast<double>(units) / limit.value_or(1)));
}

// ---- CPU time -----------------------------------------------------------------------------------

Bytes Executor::expected_size(const Request& request) {
  if (!request.reads()) return request.size;
  return request.kind == OperationKind::get ? request.particulars().row_size : 0;
}

Duration Executor::work_per_request(bool writes) {
  const Distribution& work = writes && limits_.write_work ? *limits_.write_work : limits_.work;
  return work.sample_duration(context_.random());
}

Duration Executor::work_for_bytes(bool writes, Bytes size) const {
  const auto& per_kb =
      writes && limits_.write_work_per_kb ? limits_.write_work_per_kb : limits_.work_per_kb;
  return per_kb ? work_for_size(*per_kb, size) : Duration{0};
}

Task<> Executor::compute(const Request& request) {
  const bool writes = !request.reads();
  const Particulars& query = request.particulars();
  Duration base = query.query_work ? *query.query_work : work_per_request(writes);
  if (writes && limits_.work_per_follower) {
    const auto is_up = [this](EndpointId node) {
      return context_.endpoint().world().endpoint(node).up();
    };
    base += *limits_.work_per_follower * (std::ranges::count_if(context_.nodes(), is_up) - 1);
  }
  return threads_.compute(base + work_for_bytes(writes, expected_size(request)));
}

Task<> Executor::work(const Request& request) {
  co_await compute(request);
  const Duration delay = request.particulars().query_delay;
  if (delay > Duration::zero()) co_await context_.sleep(delay);
}

Task<> Executor::replica_work(bool writes, Bytes size) {
  return threads_.compute(work_per_request(writes) + work_for_bytes(writes, size));
}

Task<> Executor::read_more(const Request& request, Bytes size) {
  const Bytes charged = expected_size(request);
  if (is_metered(request)) {
    const Time now = context_.elapsed();
    const Duration more = key_time(request, size) - key_time(request, charged);
    charge_partition(request, more);
    if (limits_.partitions) {
      Time& asked_until = key_budgets_->asked_until[0][request.key];
      asked_until = std::max(asked_until, now) + more;
    }
  }
  return threads_.compute(work_for_bytes(false, size - charged));
}

}  // namespace faultline::replication
