#include "sim/run/cost/billing_meter.hpp"

#include <algorithm>
#include <map>
#include <unordered_set>

#include "sim/scenario/reader/pricing.hpp"

namespace faultline {

class BillingMeter::RequestCounter final : public RequestObserver {
 public:
  RequestCounter(const Scenario& scenario, std::uint32_t position, const Service& service,
                 bool stores_keys)
      : service_(service), stores_keys_(stores_keys) {
    for (std::size_t i = 0; i < scenario.workloads.size(); ++i) {
      if (!reaches(scenario.services, target_of(scenario, i), position)) continue;
      const WorkloadSettings& workload = scenario.workloads[i];
      key_space_ = std::max<Key>(key_space_, workload.keys.count);
      inserts_ |= workload.mix[static_cast<std::size_t>(OperationKind::insert)] > 0;
    }
  }

  void taken(const Request& request) override {
    using enum OperationKind;
    const OperationKind kind = request.kind;
    const bool stores = kind == put || kind == insert || kind == read_modify_write;
    if (stores || kind == scan) {
      ++totals_.writes;
    } else if (kind != remove && name_of(kind) != "delete") {
      ++totals_.reads;
    }
    if (!stores_keys_) return;
    if (stores) store(request.key, static_cast<double>(request.size));
    if (kind != transaction || !request.statements()) return;
    const auto keys = request.statements()->writes();
    for (const Key key : keys) {
      store(key, static_cast<double>(request.size) / static_cast<double>(keys.size()));
    }
  }
  RequestTotals totals() const {
    RequestTotals all = totals_;
    for (const auto& [number, table] : tables_) {
      const Key rows = number == 0 ? std::max(table.rows, key_space_) : table.rows;
      all.bounded_bytes += table.bytes;
      all.full_bytes += table.bytes / table.keys * static_cast<double>(rows);
    }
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
  };

  /// Above so many keys, half of them by hash stand for all, then a quarter, and so on (Gibbons,
  /// "Distinct Sampling", VLDB 2001).
  static constexpr std::size_t max_keys = 500'000;
  bool is_sampled(Key key) const { return (scatter(key) & (weight_ - 1)) == 0; }

  void store(Key key, double size) {
    if (!is_sampled(key) || !seen_.insert(key).second) return;
    const auto weight = static_cast<double>(weight_);
    const double bytes = weight * size * static_cast<double>(service_.replica_nodes(key).size());
    const Key number = key >> table_shift;
    if ((key & made_up) != 0 || (number == 0 && inserts_ && key >= key_space_)) {
      totals_.new_bytes += bytes;
    } else {
      Table& table = tables_[number];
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
  Key key_space_ = 0;
  bool inserts_ = false;
  std::map<Key, Table> tables_;
  RequestTotals totals_;
  std::unordered_set<Key> seen_;
  std::uint64_t weight_ = 1;
};

BillingMeter::BillingMeter(const Scenario& scenario, Simulation& simulation,
                           const std::vector<std::unique_ptr<Service>>& services)
    : scenario_(scenario),
      simulation_(simulation),
      services_(services),
      traffic_(traffic_meter_of(simulation)) {
  using Role = TrafficMeter::Role;
  std::vector<Role> roles(simulation.topology().hosts.size(), Role::managed);
  for (const HostId host : scenario.client_hosts) roles[index_of(host)] = Role::client;
  for (std::uint32_t i = 0; i < services.size(); ++i) {
    const ServicePricing& pricing = scenario.pricing->services[i];
    const bool stores_keys = pricing.billing.stores_keys && pricing.billing.growth_metric.empty();
    counters_.push_back(std::make_unique<RequestCounter>(scenario, i, *services[i], stores_keys));
    const bool is_target =
        std::ranges::count(scenario.workloads, services[i]->name(), &WorkloadSettings::target) > 0;
    for (std::size_t number = 0; number < services[i]->size(); ++number) {
      Endpoint& endpoint = services[i]->endpoint(number);
      if (stores_keys || pricing.managed) endpoint.observe_requests(counters_.back().get());
      if (pricing.pays_for_hosts()) roles[index_of(endpoint.host())] = Role::server;
      nodes_.push_back({endpoint.host(), i, number, is_target});
    }
  }
  std::ranges::stable_sort(nodes_, {}, &BilledNode::host);
  traffic_.start(std::move(roles));
  latest_ = totals();
}

BillingMeter::~BillingMeter() = default;

BillingMeter::Totals BillingMeter::totals() const {
  Totals now;
  now.at = simulation_.queue().now();
  for (const BilledNode& node : nodes_) {
    const Service& service = *services_[node.service];
    now.nodes.push_back({service.deployment().core_time(node.number),
                         service.endpoint(node.number).bytes_sent(), traffic_.sent(node.host)});
  }
  for (const auto& counter : counters_) now.services.push_back(counter->totals());
  return now;
}

void BillingMeter::close_phase(std::optional<std::size_t> phase) {
  Totals now = totals();
  if (phase) {
    if (phases_.empty()) first_ = latest_;
    phases_.resize(*phase + 1, std::vector<BilledUse>(services_.size()));
    phases_[*phase] = measure(latest_, now);
    all_ = measure(first_, now);
  }
  latest_ = std::move(now);
}

std::vector<BilledUse> BillingMeter::measure(const Totals& from, const Totals& to) const {
  std::vector<BilledUse> uses(services_.size());
  for (std::size_t i = 0; i < uses.size(); ++i) {
    uses[i].before = from.services[i];
    uses[i].after = to.services[i];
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
  const auto split = [&](double amount, const auto& weight, double BilledUse::*into) {
    double all = 0;
    for (std::size_t node = begin; node < end; ++node) all += weight(node);
    for (std::size_t node = begin; node < end && all > 0; ++node) {
      uses[nodes_[node].service].*into += amount * (weight(node) / all);
    }
  };
  const auto traffic = [&](Bytes TrafficMeter::Sent::*kind) {
    return static_cast<double>(to.nodes[begin].of_host.*kind - from.nodes[begin].of_host.*kind);
  };
  double longest = 0;
  for (std::size_t node = begin; node < end; ++node) {
    longest = std::max(longest, paid_seconds(node));
  }
  split(scenario_.pricing->host_per_hour[host] * longest, paid_seconds, &BilledUse::host_cost);
  split(traffic(&TrafficMeter::Sent::between_zones), sent, &BilledUse::between_zones);
  split(traffic(&TrafficMeter::Sent::between_regions), sent, &BilledUse::between_regions);
  split(traffic(&TrafficMeter::Sent::internet), sent_outside, &BilledUse::internet);
}

}  // namespace faultline
