// What is known of a scenario's bill before it runs: the price list, the price of each host, and
// what each service is billed for. sim/run/cost multiplies that with what the run has metered.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/engine/topology.hpp"
#include "sim/scenario/billing.hpp"
#include "sim/scenario/prices/price_list.hpp"

namespace faultline {

/// The nodes of a service in one region.
struct RegionalNodes {
  double share = 0;  ///< This is their share of all its nodes.
  std::size_t zones = 0;
};

struct ServicePricing {
  Billing billing;
  bool managed = false;     ///< by the row `billing.managed`
  bool is_library = false;  ///< Without a price, it runs in its callers, who pay for its traffic.
  double data_size = 0;     ///< It starts with at least this many bytes, without their replicas.
  /// The managed service that rents out its instances (InstanceType::managed), if any.
  std::string rented_from;
  std::map<std::string, RegionalNodes> regions;
  std::string hosts;  ///< "3 x m6i.large", "managed"
  /// The cost of its hosts while all nodes run. Services on one host pay equal shares of it.
  double per_hour = 0;
  double size_factor = 1;  ///< `per_hour` at full size over that of a smaller run

  bool pays_for_hosts() const { return billing.pays_for_hosts && !managed; }
};

struct Pricing {
  /// Whether the scenario names prices, an instance type or a cost metric. If not, there is only
  /// what places services on hosts of their own.
  bool wanted = false;
  PriceList list;
  std::vector<HostSettings> zone_settings;  ///< A host that is added to a zone gets these.
  std::vector<double> zone_core_shares;     ///< by zone: the part of its speed that a limit leaves
  std::vector<bool> has_own_hosts;          ///< by service
  std::vector<double> host_per_hour;        ///< It is indexed by host, and 0 if that is not billed.
  std::vector<ServicePricing> services;
  std::vector<std::string> notes;  ///< what was assumed
  BorrowedPrices borrowed;         ///< for hosts

  /// Null unless the service is managed.
  const ManagedPrices* tariff(std::size_t service) const {
    return services[service].managed ? &list.managed.at(services[service].billing.managed)
                                     : nullptr;
  }
  /// The row whose `per_gb_month` is the price of the service's data; empty: `disk_per_gb_month`.
  std::string storage_row(std::size_t service) const;
};

/// A workload's cost metrics cover the whole design, and a service's cover its share.
const std::vector<std::string>& cost_metrics();
bool is_cost_metric(std::string_view metric);

/// The pricing of a smaller run (scale_down.hpp) that gives the bill of the full size.
std::shared_ptr<const Pricing> extrapolated_pricing(const Pricing& small, const Pricing& full);

struct Scenario;
/// What a month of the scenario costs at least: the hosts that no autoscaler can stop.
/// Precondition: it has a pricing.
double min_monthly_cost(const Scenario& scenario);

class ObjectReader;
struct ServiceSettings;

// The steps of the reader, in their order.
void read_prices(Reading& reading, ObjectReader& root);
/// Gives `settings` what the instance type named at `at` has. Whether there is such a type.
bool read_instance_type(Reading& reading, const Located& at, HostSettings& settings);
/// Adds hosts for a service that has an instance type, or whose places have no hosts. Whether it
/// is such a service.
bool place_on_own_hosts(Reading& reading, ObjectReader& object, ServiceSettings& service,
                        class ClusterReader* cluster);
/// After read_services().
void price_services(Reading& reading);

}  // namespace faultline
