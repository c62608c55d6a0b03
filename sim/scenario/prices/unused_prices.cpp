#include "sim/scenario/prices/unused_prices.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/scenario/prices/pricing.hpp"

namespace faultline {
namespace {

bool is_billed_for_data(const ServicePricing& service) {
  const Billing& billing = service.billing;
  return billing.stores_keys || !billing.growth_metric.empty() || billing.stored_bytes > 0;
}

class UnusedPrices {
 public:
  explicit UnusedPrices(const Scenario& scenario)
      : scenario_(scenario),
        services_(scenario.pricing->services),
        own_(scenario.pricing->list.own) {}

  std::vector<std::string> find(const std::set<std::string>& billed_types) {
    check_instance_types(billed_types);
    check_managed();
    check_storage();
    check_traffic();
    check_regions();
    return std::move(notes_);
  }

 private:
  void note(std::string_view place, std::string_view why) {
    notes_.push_back(fmt::format("/prices/{} is not used: {}", place, why));
  }
  void note_if_given(const std::string& key, std::string_view why) {
    if (own_.keys.contains(key)) note(key, why);
  }

  /// A file of prices may list hundreds of types.
  void check_instance_types(const std::set<std::string>& billed) {
    std::vector<std::string> unused;
    std::ranges::set_difference(own_.instance_types, billed, std::back_inserter(unused));
    if (unused.empty()) return;
    const std::string more =
        unused.size() == 1 ? "" : fmt::format(", nor {} more of these types", unused.size() - 1);
    note("instance_types/" + unused.front(), "no billed host has this type" + more);
  }

  void check_managed() {
    for (const std::string& row : own_.managed) {
      const auto user = std::ranges::find_if(services_, [&](const ServicePricing& service) {
        return service.billing.managed == row || service.rented_from == row;
      });
      const std::string place = "managed/" + row;
      if (user == services_.end()) {
        note(place, R"(no service is billed as that managed service (one with an "instance_type" )"
                    "pays for its hosts)");
        continue;
      }
      if (!is_billed_for_data(*user)) {
        note_if_given(place + "/per_gb_month", "the service is not billed for stored data");
      }
      if (!user->billing.calls.empty()) {
        note_if_given(place + "/per_million_reads", "all its calls cost per_million_writes");
      }
    }
  }

  void check_storage() {
    const auto has_disks = [](const ServicePricing& service) {
      return is_billed_for_data(service) && !service.managed;
    };
    if (std::ranges::none_of(services_, has_disks)) {
      note_if_given("disk_per_gb_month", "no service is billed for data on its own disks");
    }
    if (std::ranges::none_of(services_, is_billed_for_data)) {
      note_if_given("storage_month", "no service is billed for stored data");
    }
  }

  void check_traffic() {
    std::set<std::uint32_t> regions;
    std::map<std::uint32_t, std::set<std::uint32_t>> zones;  // by region
    for (std::size_t i = 0; i < services_.size(); ++i) {
      for (const HostId id : scenario_.services[i].hosts) {
        const Host& host = scenario_.topology.hosts[index_of(id)];
        regions.insert(host.region);
        if (!services_[i].managed) zones[host.region].insert(host.zone);
      }
    }
    if (regions.size() < 2) {
      note_if_given("between_regions_per_gb",
                    R"(all services are in one region (traffic to clients costs "internet"))");
    }
    if (std::ranges::none_of(zones, [](const auto& each) { return each.second.size() > 1; })) {
      note_if_given("between_zones_per_gb", "no region has billed hosts in two zones");
    }
  }

  /// A file of prices may list all of the vendor's regions.
  void check_regions() {
    for (const std::string& region : own_.regions) {
      const std::string sender = region.substr(0, region.find('>'));
      if (scenario_.pricing->list.regions.contains(sender)) continue;
      if (std::ranges::contains(scenario_.topology.regions, sender)) continue;
      return note("*/" + region, "the scenario has no such region");
    }
  }

  const Scenario& scenario_;
  const std::vector<ServicePricing>& services_;
  const OwnPrices& own_;
  std::vector<std::string> notes_;
};

}  // namespace

std::vector<std::string> unused_price_notes(const Scenario& scenario,
                                            const std::set<std::string>& billed_types) {
  return UnusedPrices(scenario).find(billed_types);
}

}  // namespace faultline
