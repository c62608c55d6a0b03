#include "sim/run/cost/billing_meter.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <unordered_set>

#include "sim/components/overload/throttle_observers.hpp"
#include "sim/components/transactions/messages.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/run/cost/steady_state.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/prices/managed_services.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/scaling/scale_down.hpp"

namespace faultline {
namespace {

/// For how long a cluster has had the shard: from the order to add it until its last key has left.
Duration time_in_use(const ServiceView& cluster, std::uint32_t shard, Time now) {
  Duration idle{0};
  Time idle_since = shard < cluster.initial_size ? never : Time{};
  for (const Resharding& each : cluster.layout->reshardings) {
    if (shard < each.after) {
      if (idle_since < each.at) idle += each.at - idle_since;
      idle_since = never;
    } else if (shard < each.before) {
      idle_since = each.ended;
    }
  }
  return std::min(idle_since, now) - Time{} - idle;
}

}  // namespace

class BillingMeter::RequestCounter final : public RequestObserver {
 public:
  RequestCounter(const Scenario& scenario, std::uint32_t position, const Service& service,
                 bool stores_keys)
      : service_(service), stores_keys_(stores_keys), tariff_(scenario.pricing->tariff(position)) {
    row_size_ = size_parameter(scenario.services[position], "row_size");
    data_size_ = scenario.pricing->services[position].data_size *
                 (scenario.scaled ? scenario.scaled->scale : 1);
    if (tariff_ != nullptr) part_size_ = part_size(*tariff_, scenario.services[position]);
    for (const std::uint16_t i : workloads_reaching(scenario, position)) {
      const WorkloadSettings& workload = scenario.workloads[i];
      key_space_ = std::max<Key>(key_space_, workload.keys.count);
      inserts_ |= workload.mix[static_cast<std::size_t>(OperationKind::insert)] > 0;
    }
  }

  void taken(const Request& request) override {
    using enum OperationKind;
    if (const Statement* const statement = statement_in(request)) {
      if (statement->accesses_row()) taken(as_access(request));
      return;
    }
    const OperationKind kind = request.kind;
    const bool stores = stores_value(request);
    if (tariff_ != nullptr) count(request, 1);
    if (!stores_keys_) return;
    if (request.reads()) note_first_row(request);
    if (stores) store(request.key, static_cast<double>(request.size));
    if (kind != transaction || !request.statements()) return;
    const auto keys = request.statements()->writes();
    for (const Key key : keys) {
      store(key, static_cast<double>(request.size) / static_cast<double>(keys.size()));
    }
  }
  void throttled(const Request& request) { count(request, -1); }
  RequestTotals totals() const {
    RequestTotals all = totals_;
    const DividedRows* declared = declared_rows();
    if (declared != nullptr && stores_keys_) {
      all.first_bytes = static_cast<double>(declared->end()) *
                        static_cast<double>(declared->each()) * copies_of(0);
    }
    for (const auto& [number, table] : tables_) {
      if (number == 0 && declared != nullptr && key_space_ <= declared->end()) continue;
      const auto rows =
          static_cast<double>(number == 0 ? std::max(table.rows, key_space_) : table.rows);
      const double written = table.keys > 0 ? table.bytes / table.keys : 0;
      if (table.first_row > 0 && declared == nullptr) {  // writes only replace its rows
        all.first_bytes += std::max(table.first_row, written) * rows;
      } else {
        all.bounded_bytes += table.bytes;
        all.full_bytes += written * rows;
      }
    }
    if (data_size_ > 0 && stores_keys_)  // It includes the rows of the keys.
      all.first_bytes = std::max(all.first_bytes, data_size_ * copies_of(0) - all.full_bytes);
    return all;
  }

 private:
  // Services that derive keys put a table's number above the row, and mark rows that they make up.
  // Table 0 has the keys of workloads, which insert beyond their key space.
  static constexpr unsigned table_shift = 40;
  static constexpr Key made_up = Key{1} << 32U;
  struct Table {
    Key rows = 0;  ///< as the highest one shows
    double keys = 0;
    double bytes = 0;
    double first_row = 0;  ///< the bytes of a row from before the run, on all its replicas
  };

  const DividedRows* declared_rows() const {
    const OwnFirstRows& rows = service_.view().first_rows;
    return rows.any() ? rows.all : nullptr;
  }
  /// A managed service bills its data once, however it replicates it.
  double copies_of(Key key) const {
    return tariff_ != nullptr ? 1 : static_cast<double>(service_.replica_nodes(key).size());
  }
  bool is_new(Key key) const {
    return (key & made_up) != 0 || (key >> table_shift == 0 && inserts_ && key >= key_space_);
  }

  static double units_of(double size, std::optional<double> unit) {
    return unit ? std::max(1.0, std::ceil(size / *unit)) : 1;
  }

  /// The store's own setting goes before what the reader expects.
  double first_row_size(const Request& read) const {
    return row_size_.value_or(static_cast<double>(read.particulars().row_size));
  }
  /// That of a row from before the run, or else the mean of the values written so far.
  double row_size_for(const Request& read) const {
    if (const DividedRows* rows = declared_rows()) return static_cast<double>(rows->each());
    if (first_row_size(read) > 0) return first_row_size(read);
    return totals_.written_bytes / std::max(values_written_, 1.0);
  }

  static bool stores_value(const Request& request) {
    using enum OperationKind;
    return request.kind == put || request.kind == insert || request.kind == read_modify_write;
  }

  /// `times`: -1 takes it back.
  void count(const Request& request, double times) {
    const auto size = static_cast<double>(request.size);
    const bool stores = stores_value(request);
    const bool scans = request.kind == OperationKind::scan;
    if (stores) {
      totals_.written_bytes += times * size;
      values_written_ += times;
    }
    if (tariff_->read_unit && request.reads()) {
      const double rows = scans ? request.keys_to_scan() : 1;
      totals_.reads += times * units_of(rows * row_size_for(request), tariff_->read_unit);
    } else if (stores && part_size_ && size > *part_size_) {
      totals_.writes += times * (units_of(size, part_size_) + 2);
    } else if (tariff_->read_unit || stores || scans) {
      totals_.writes += times * units_of(size, tariff_->write_unit);
    } else if (request.kind != OperationKind::remove && name_of(request.kind) != "delete") {
      totals_.reads += times;
    }
  }

  void note_first_row(const Request& read) {
    if (first_row_size(read) == 0 || is_new(read.key)) return;
    Table& table = tables_[read.key >> table_shift];
    table.rows = std::max(table.rows, read.key % made_up + 1);
    if (table.first_row > 0) return;
    table.first_row = first_row_size(read) * copies_of(read.key);
  }

  /// Above so many keys, half of them by hash stand for all, then a quarter, and so on (Gibbons,
  /// "Distinct Sampling", VLDB 2001).
  static constexpr std::size_t max_keys = 500'000;
  bool is_sampled(Key key) const { return (scatter(key) & (weight_ - 1)) == 0; }

  void store(Key key, double size) {
    if (!is_sampled(key) || !seen_.insert(key).second) return;
    const auto weight = static_cast<double>(weight_);
    const double bytes = weight * size * copies_of(key);
    if (is_new(key)) {
      totals_.new_bytes += bytes;
    } else {
      Table& table = tables_[key >> table_shift];
      table.rows = std::max(table.rows, key % made_up + 1);
      table.keys += weight;
      table.bytes += bytes;
    }
    if (seen_.size() < max_keys) return;
    weight_ *= 2;
    std::erase_if(seen_, [this](Key each) { return !is_sampled(each); });
  }

  const Service& service_;
  bool stores_keys_;
  const ManagedPrices* tariff_;  ///< null unless the service is managed
  std::optional<double> part_size_;
  std::optional<double> row_size_;
  double data_size_ = 0;
  double values_written_ = 0;
  Key key_space_ = 0;
  bool inserts_ = false;
  std::map<Key, Table> tables_;
  RequestTotals totals_;
  std::unordered_set<Key> seen_;
  std::uint64_t weight_ = 1;
};

BillingMeter::BillingMeter(const Scenario& scenario, Simulation& simulation,
                           const std::vector<std::unique_ptr<Service>>& services,
                           const Recorder& recorder)
    : scenario_(scenario),
      simulation_(simulation),
      services_(services),
      recorder_(recorder),
      traffic_(traffic_meter_of(simulation)) {
  for (std::uint32_t i = 0; i < services.size(); ++i) {
    const ServicePricing& pricing = scenario.pricing->services[i];
    const bool stores_keys = pricing.billing.stores_keys && pricing.billing.growth_metric.empty();
    counters_.push_back(std::make_unique<RequestCounter>(scenario, i, *services[i], stores_keys));
    const bool is_target =
        std::ranges::contains(scenario.workloads, services[i]->name(), &WorkloadSettings::target);
    for (std::size_t number = 0; number < services[i]->size(); ++number) {
      Endpoint& endpoint = services[i]->endpoint(number);
      if (stores_keys || pricing.managed) endpoint.observe_requests(counters_.back().get());
      if (scenario.pricing->tariff(i) != nullptr) {
        ThrottleObservers::of(endpoint.world()).by_node[endpoint.id()] =
            [counter = counters_.back().get()](const Request& request) {
              counter->throttled(request);
            };
      }
      nodes_.push_back({endpoint.host(), i, number, is_target});
    }
  }
  cold_sort(nodes_, {}, &BilledNode::host);
  traffic_.start(parties());
  const auto on_edge = [](void* meter, std::uint64_t) {
    static_cast<BillingMeter*>(meter)->read();
  };
  for (const TimeWindow& each : load_transients(scenario)) {
    if (each.from > Time{scenario.warmup}) simulation.queue().at(each.from, on_edge, this);
  }
  if (std::ranges::any_of(scenario.services, [](const auto& each) {
        return each.copies > 1 || each.initial_size || each.members;
      }))
    simulation.queue().at(Time{}, watch_reshardings, this);
}

void BillingMeter::watch_reshardings(void* meter, std::uint64_t known) {
  auto& self = *static_cast<BillingMeter*>(meter);
  std::uint64_t ended = 0;
  for (const auto& service : self.services_) {
    for (const Resharding& each : service->view().layout->reshardings)
      ended += each.ended != never ? 1 : 0;
    for (const StoreOperation& each : service->view().layout->operations)
      ended += each.ended != never ? 1 : 0;
  }
  if (ended > known) self.read();
  self.simulation_.queue().after(std::chrono::milliseconds(100), watch_reshardings, meter, ended);
}

BillingMeter::~BillingMeter() = default;

std::vector<TrafficMeter::Party> BillingMeter::parties() const {
  using Role = TrafficMeter::Role;
  std::vector<TrafficMeter::Party> all(simulation_.topology().hosts.size());
  for (const HostId host : scenario_.client_hosts) all[index_of(host)].role = Role::client;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const BilledNode& node = nodes_[i];
    const ServicePricing& pricing = scenario_.pricing->services[node.service];
    // The routers of a managed cluster are managed too.
    const std::string& whole = scenario_.services[node.service].written_name();
    const ManagedPrices* tariff = scenario_.pricing->tariff(*position_of_service(scenario_, whole));
    TrafficMeter::Party& party = all[index_of(node.host)];
    // A node that stands for its callers' library has no price, but their traffic has.
    if (pricing.pays_for_hosts() || (tariff == nullptr && pricing.is_library)) {
      party.role = Role::server;
    } else if (tariff != nullptr && tariff->per_gb_to_origin.given() &&
               party.role != Role::server) {
      party.role = Role::edge;
    }
    const bool shares_host = i > 0 && nodes_[i - 1].host == node.host;
    const bool replicates_for_free = tariff != nullptr || !pricing.rented_from.empty();
    party.group =
        replicates_for_free && !shares_host ? static_cast<std::uint32_t>(node.service + 1) : 0;
  }
  return all;
}

BillingMeter::Totals BillingMeter::totals() const {
  Totals now;
  for (const BilledNode& node : nodes_) {
    const Service& service = *services_[node.service];
    const Endpoint& endpoint = service.endpoint(node.number);
    now.nodes.push_back({service.deployment().core_time(node.number), endpoint.bytes_sent(),
                         endpoint.requests_taken(), traffic_.sent(node.host)});
  }
  for (std::size_t i = 0; i < services_.size(); ++i) {
    const ServiceSettings& cluster = scenario_.services[i];
    if (!cluster.is_cluster() || !cluster.initial_size) continue;
    const auto shards = first_shards(cluster);
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      const HostId host = nodes_[node].host;
      if (scenario_.services[nodes_[node].service].written_name() != cluster.name) continue;
      now.nodes[node].core_time =
          time_in_use(services_[i]->view(),
                      shards.contains(host) ? shards.at(host) : cluster.copies,
                      simulation_.queue().now()) *
          simulation_.topology().hosts[index_of(host)].settings.cores;
    }
  }
  for (const auto& counter : counters_) now.services.push_back(counter->totals());
  for (const std::vector<ServiceTally>& phases : recorder_.services()) {
    auto& counts = now.counts.emplace_back(phases.front().counts.size());
    for (const ServiceTally& phase : phases)
      std::ranges::transform(counts, phase.counts, counts.begin(), std::plus());
  }
  return now;
}

std::vector<TimeWindow> BillingMeter::stretches(TimeWindow time) const {
  std::vector<TimeWindow> all;
  for (auto to = readings_.upper_bound(time.from); to != readings_.upper_bound(time.to); ++to)
    all.push_back({std::prev(to)->first, to->first});
  return all;
}

std::vector<BilledUse> BillingMeter::use(TimeWindow time) const {
  const Totals& from = readings_.at(time.from);
  const Totals& to = readings_.at(time.to);
  std::vector<BilledUse> uses(services_.size());
  for (std::size_t i = 0; i < uses.size(); ++i) {
    uses[i].before = from.services[i];
    uses[i].after = to.services[i];
    std::ranges::transform(to.counts[i], from.counts[i], std::back_inserter(uses[i].counts),
                           std::minus());
  }
  for (std::size_t begin = 0, end = 0; begin < nodes_.size(); begin = end) {
    while (end < nodes_.size() && nodes_[end].host == nodes_[begin].host) ++end;
    split_host(begin, end, from, to, uses);
  }
  return uses;
}

/// The host is paid for as long as its longest-running node runs, and split by the time of each.
/// Its traffic is split by what each node has sent, that to the internet among those that clients
/// call.
void BillingMeter::split_host(std::size_t begin, std::size_t end, const Totals& from,
                              const Totals& to, std::vector<BilledUse>& uses) const {
  const std::size_t host = index_of(nodes_[begin].host);
  const bool has_target = std::any_of(&nodes_[begin], &nodes_[begin] + (end - begin),
                                      [](const BilledNode& node) { return node.answers_clients; });
  const auto paid_seconds = [&](std::size_t node) {
    if (!scenario_.pricing->services[nodes_[node].service].pays_for_hosts()) return 0.0;
    return seconds(to.nodes[node].core_time - from.nodes[node].core_time) /
           simulation_.topology().hosts[host].settings.cores;
  };
  // One more, because acknowledgements of transports count for the host only.
  const auto sent = [&](std::size_t node) {
    return static_cast<double>(to.nodes[node].sent - from.nodes[node].sent + 1);
  };
  const auto sent_outside = [&](std::size_t node) {
    return has_target && !nodes_[node].answers_clients ? 0.0 : sent(node);
  };
  const std::uint32_t region = simulation_.topology().hosts[host].region;
  // `into(use)` is where a service's part goes.
  const auto split = [&](double amount, const auto& weight, const auto& into) {
    double all = 0;
    for (std::size_t node = begin; node < end; ++node) all += weight(node);
    for (std::size_t node = begin; node < end && all > 0; ++node) {
      into(uses[nodes_[node].service]) += amount * (weight(node) / all);
    }
  };
  const auto traffic = [&](Bytes TrafficMeter::Sent::*kind) {
    return static_cast<double>(to.nodes[begin].of_host.*kind - from.nodes[begin].of_host.*kind);
  };
  double longest = 0;
  for (std::size_t node = begin; node < end; ++node) {
    longest = std::max(longest, paid_seconds(node));
    RegionalUse& use = uses[nodes_[node].service].regions[region];
    use.sent += static_cast<double>(to.nodes[node].sent - from.nodes[node].sent);
    use.requests += static_cast<double>(to.nodes[node].requests - from.nodes[node].requests);
  }
  split(scenario_.pricing->host_per_hour[host] * longest, paid_seconds,
        [](BilledUse& use) -> double& { return use.host_cost; });
  split(traffic(&TrafficMeter::Sent::between_zones), sent,
        [&](BilledUse& use) -> double& { return use.regions[region].between_zones; });
  split(traffic(&TrafficMeter::Sent::internet), sent_outside,
        [&](BilledUse& use) -> double& { return use.regions[region].internet; });
  const auto& earlier = from.nodes[begin].of_host.to_regions;
  for (const auto& each : to.nodes[begin].of_host.to_regions) {
    const Bytes before = earlier.contains(each.first) ? earlier.at(each.first) : 0;
    split(static_cast<double>(each.second - before), sent,
          [&](BilledUse& use) -> double& { return use.regions[region].to_regions[each.first]; });
  }
}

}  // namespace faultline
