#include "sim/scenario/prices/pricing.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/changes/spare_hosts.hpp"
#include "sim/scenario/prices/managed_services.hpp"
#include "sim/scenario/prices/unused_prices.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/metric_ref.hpp"

namespace faultline {
namespace {

constexpr const char* memory_parameter = "memory";

/// Returns the bytes that a cache node may fill, or 0 for a store, whose data is on disk.
double cache_memory(const ServiceSettings& service) {
  return service.model->keeps_data() ? 0 : size_parameter(service, memory_parameter).value_or(0);
}

bool names_instance_type(const Json& json) {
  return json.is_object() &&
         (json.contains("instance_type") || std::ranges::any_of(json, names_instance_type));
}

void collect_instance_types(const Json& json, std::set<std::string>& names) {
  if (!json.is_object()) return;
  for (const auto& [key, value] : json.items()) {
    if (key == "instance_type" && value.is_string()) names.insert(value.get<std::string>());
    collect_instance_types(value, names);
  }
}

bool asks_for_bill(const Json& root) {
  if (root.contains("prices")) return true;
  for (const char* key : {"topology", "services"}) {
    if (root.contains(key) && names_instance_type(root[key])) return true;
  }
  const auto is_about_cost = [](const Json& expectation) {
    return expectation.contains("metric") && expectation["metric"].is_string() &&
           is_cost_metric(expectation["metric"].get_ref<const std::string&>());
  };
  return root.contains("expect") && std::ranges::any_of(root["expect"], is_about_cost);
}

/// A service that takes no requests manages its upstream. Finds the instance type of each host that
/// is billed.
class HostPricer {
 public:
  explicit HostPricer(Reading& reading)
      : reading_(reading),
        scenario_(reading.scenario),
        pricing_(*reading.pricing),
        uses_(scenario_.topology.hosts.size() - scenario_.client_hosts.size()) {}

  void price_all() {
    for (std::size_t i = 0; i < scenario_.services.size(); ++i) add_service(i);
    pricing_.host_per_hour.resize(uses_.size());
    for (std::size_t i = 0; i < scenario_.services.size(); ++i) price_service(i);
    for (const auto& [choice, services] : assumed_) {
      pricing_.notes.push_back(
          fmt::format("no instance_type for {}: priced as {}", fmt::join(services, ", "), choice));
    }
    if (const auto idle = std::ranges::count(uses_, false, &Use::used); idle > 0) {
      pricing_.notes.push_back(fmt::format("{} without a service {} not billed",
                                           idle == 1 ? "1 host" : fmt::format("{} hosts", idle),
                                           idle == 1 ? "is" : "are"));
    }
  }

  const std::set<std::string>& billed_types() const { return billed_types_; }

 private:
  struct Use {
    bool used = false;
    int payers = 0;
    double memory = 0;
    std::string accelerator;
    std::int64_t accelerators = 0;
  };
  struct Choice {
    std::string name;
    double per_hour = 0;
    std::string type;
  };

  std::string pointer_of(std::size_t service) const {
    return pointer_to("/services", scenario_.services[service].name);
  }

  const Host& host_of(HostId id) const { return scenario_.topology.hosts[index_of(id)]; }
  const std::string& region_of(HostId id) const {
    return scenario_.topology.regions[host_of(id).region];
  }

  void note_regions(const ServiceSettings& service, ServicePricing& own) const {
    std::set<std::uint32_t> zones;
    for (const HostId host : service.hosts) {
      RegionalNodes& nodes = own.regions[region_of(host)];
      ++nodes.share;
      if (zones.insert(host_of(host).zone).second) ++nodes.zones;
    }
    for (auto& each : own.regions) each.second.share /= static_cast<double>(service.hosts.size());
  }

  void choose_tariff(const ServiceSettings& service, ServicePricing& own) {
    const bool typed = std::ranges::any_of(
        service.hosts, [&](HostId host) { return !host_of(host).settings.instance_type.empty(); });
    own.billing.managed = managed_row(pricing_.list, service, typed);
    if (own.billing.managed.empty() || !service.preset.empty()) return;
    pricing_.notes.push_back(
        fmt::format("no instance_type for {}: priced as the managed service {}", service.name,
                    own.billing.managed));
  }

  void add_service(std::size_t position) {
    const ServiceSettings& service = scenario_.services[position];
    ServicePricing& own = pricing_.services.emplace_back();
    for (const ScenarioRules* rules : reading_.registry.rules()) {
      rules->declare_billing(service, own.billing);
    }
    note_regions(service, own);
    // A name server is the provider's, unless it has an instance type.
    const bool is_name_server = service.model->resolver(service.parameters.get()) != nullptr;
    if (is_name_server) own.billing.pays_for_hosts = false;
    own.is_library = service.model->answers() && !is_name_server;
    for (const ServiceSettings& each : scenario_.services) {
      const bool routes = routes_shards(*each.model);
      if (routes ? std::ranges::contains(each.upstreams | std::views::take(1), position)
                 : &each == &service)
        own.data_size = std::max(own.data_size, size_parameter(each, "data_size").value_or(0));
    }
    if (!service.part_of.empty()) {
      own.billing.pays_for_hosts = false;  // its cluster does
    } else if (reading_.document.root()["services"][service.name].contains("instance_type")) {
      // It is the same software on hosts of one's own.
      own.billing.managed.clear();
      own.billing.pays_for_hosts = true;
    } else if (own.billing.managed.empty()) {
      choose_tariff(service, own);
    }
    if (const std::string& row = own.billing.managed; !row.empty()) {
      if (!pricing_.list.managed.contains(row)) {
        return reading_.problem(
            pointer_of(position),
            fmt::format(R"(the price list has no "{}" (add it to "managed" in "prices"))", row));
      }
      own.managed = true;
    }
    const double memory = cache_memory(service);
    for (const HostId host : service.hosts) {
      Use& use = uses_[index_of(host)];
      use.used = true;
      if (!own.pays_for_hosts()) continue;
      ++use.payers;
      use.memory += memory;
      if (own.billing.accelerators == 0) continue;
      if (!use.accelerator.empty() && use.accelerator != own.billing.accelerator) {
        return reading_.problem(pointer_of(position),
                                "shares a host with another kind of accelerator (give it an "
                                "\"instance_type\" of its own)");
      }
      use.accelerator = own.billing.accelerator;
      use.accelerators += own.billing.accelerators;
    }
  }

  static bool has_accelerators(const InstanceType& type, const Use& use) {
    return use.accelerators == 0 ||
           (type.accelerator == use.accelerator && type.accelerators >= use.accelerators);
  }

  /// If no type has so many cores or so much memory, several of one type together.
  std::optional<Choice> cheapest(int cores, const Use& use, const std::string& region) const {
    std::optional<Choice> best;
    for (const bool several : {false, true}) {
      if (best) break;
      for (const auto& [name, type] : pricing_.list.instance_types) {
        const double count = std::ceil(std::max(static_cast<double>(cores) / type.cores,
                                                type.memory ? use.memory / *type.memory : 0));
        if (!type.managed.empty() || !has_accelerators(type, use)) continue;
        const double per_hour = count * type.per_hour.base(region);
        if ((count > 1 && !several) || (best && best->per_hour <= per_hour)) continue;
        best = {count > 1 ? fmt::format("{} x {}", count, name) : name, per_hour, name};
      }
    }
    return best;
  }

  /// Whether the type has the memory that the services on one host take.
  bool check_memory(std::size_t service, const std::string& name, const Use& use) {
    const auto& types = pricing_.list.instance_types;
    const std::optional<double> memory = types.at(name).memory;
    const double own = cache_memory(scenario_.services[service]);
    if (own == 0 || !memory || use.memory <= *memory) return true;
    const std::string family = name.substr(0, name.rfind('.') + 1);
    std::string remedy;
    std::optional<double> smallest;
    for (const auto& [other, type] : types) {
      if (!other.starts_with(family) || !type.memory || *type.memory < use.memory) continue;
      if (smallest && *smallest <= *type.memory) continue;
      smallest = type.memory;
      remedy = other + ", or ";
    }
    reading_.problem(
        pointer_to(pointer_of(service), memory_parameter),
        fmt::format("{} {:.4g} GB, but {} has {:.4g} GB (use {}more nodes with less memory each)",
                    use.memory > own ? "the nodes on one host need" : "each node needs",
                    use.memory / 1e9, name, *memory / 1e9, remedy));
    return false;
  }

  std::optional<Choice> choose(std::size_t service, HostId host, const Use& use) {
    const HostSettings& settings = host_of(host).settings;
    const std::string& region = region_of(host);
    const std::string gpus = fmt::format("{} x {}", use.accelerators, use.accelerator);
    if (!settings.instance_type.empty()) {
      const InstanceType& type = pricing_.list.instance_types.at(settings.instance_type);
      if (!check_memory(service, settings.instance_type, use)) return std::nullopt;
      if (has_accelerators(type, use)) {
        return Choice{settings.instance_type, type.per_hour.base(region), settings.instance_type};
      }
      const auto other = cheapest(1, use, region);
      reading_.problem(
          pointer_to(pointer_of(service), "instance_type"),
          fmt::format("a node needs {}, which {} does not have ({})", gpus, settings.instance_type,
                      other ? "use " + other->name : "add such a type to \"prices\""));
      return std::nullopt;
    }
    std::string need = fmt::format("{} core{}{}", settings.cores, settings.cores == 1 ? "" : "s",
                                   use.accelerators > 0 ? " and " + gpus : "");
    auto choice = cheapest(settings.cores, use, region);
    Use without_memory = use;
    without_memory.memory = 0;
    if (const auto smaller = cheapest(settings.cores, without_memory, region);
        choice && smaller && smaller->name != choice->name) {
      need += fmt::format(" and {:.4g} GB", use.memory / 1e9);
    }
    if (!choice) {
      reading_.problem(pointer_of(service),
                       fmt::format("no instance type has {} (add one to \"prices\")", need));
      return std::nullopt;
    }
    auto& services = assumed_[fmt::format("{}, the cheapest with {}", choice->name, need)];
    const std::string& name = scenario_.services[service].name;
    if (services.empty() || services.back() != name) services.push_back(name);
    return choice;
  }

  void price_service(std::size_t position) {
    ServicePricing& own = pricing_.services[position];
    if (!own.pays_for_hosts()) {
      // What answers requests, and yet is billed for nothing, is a library of its callers.
      own.hosts = !own.managed && own.is_library ? "none" : "managed";
      return;
    }
    std::map<std::string, std::size_t> counts;
    bool shared = false;
    std::map<HostId, double> replicas;  // a cluster has several on a host
    for (const HostId host : scenario_.services[position].hosts) ++replicas[host];
    for (const HostId host : scenario_.services[position].hosts) {
      const Use& use = uses_[index_of(host)];
      const auto choice = choose(position, host, use);
      if (!choice || use.payers == 0) return;
      pricing_.host_per_hour[index_of(host)] = choice->per_hour;
      own.per_hour += choice->per_hour / use.payers;
      if (const auto first = replicas.extract(host)) {
        shared |= use.payers > first.mapped();
        ++counts[choice->name];
      }
      billed_types_.insert(choice->type);
      const InstanceType& type = pricing_.list.instance_types.at(choice->type);
      pricing_.borrowed.use(type.per_hour, region_of(host), choice->type);
      own.rented_from = type.managed;
    }
    for (const auto& [type, count] : counts) {
      own.hosts += fmt::format("{}{} x {}", own.hosts.empty() ? "" : ", ", count, type);
    }
    if (is_autoscaled(scenario_.services, position) || scenario_.services[position].spare > 0 ||
        scenario_.services[position].initial_size)
      own.hosts.insert(0, "up to ");
    if (shared) own.hosts += ", shared";
  }

  Reading& reading_;
  const Scenario& scenario_;
  Pricing& pricing_;
  std::vector<Use> uses_;                                    ///< by host
  std::map<std::string, std::vector<std::string>> assumed_;  ///< services, by type and reason
  std::set<std::string> billed_types_;
};

}  // namespace

std::string Pricing::storage_row(std::size_t service) const {
  const ServicePricing& own = services[service];
  if (own.managed) return own.billing.managed;
  // An own price of disks is that of all disks, unless the row has an own one too.
  const bool overridden = list.own.keys.contains("disk_per_gb_month") &&
                          !list.own.keys.contains("managed/" + own.rented_from + "/per_gb_month");
  return overridden ? "" : own.rented_from;
}

const std::vector<std::string>& cost_metrics() {
  static const std::vector<std::string> names{
      "cost.monthly",       "cost.compute",           "cost.storage",  "cost.requests",
      "cost.between_zones", "cost.between_regions",   "cost.internet", "cost.per_million_requests",
      "cost.stored_bytes",  "cost.daily_growth_bytes"};
  return names;
}

std::shared_ptr<const Pricing> extrapolated_pricing(const Pricing& small, const Pricing& full) {
  auto pricing = std::make_shared<Pricing>(small);
  pricing->notes = full.notes;
  pricing->borrowed = full.borrowed;
  pricing->services = full.services;
  for (std::size_t i = 0; i < small.services.size(); ++i) {
    const double in_run = small.services[i].per_hour;
    if (in_run > 0) pricing->services[i].size_factor = full.services[i].per_hour / in_run;
  }
  return pricing;
}

double min_monthly_cost(const Scenario& scenario) {
  double per_hour = 0;
  for (std::size_t i = 0; i < scenario.services.size(); ++i) {
    if (!is_autoscaled(scenario.services, i)) per_hour += scenario.pricing->services[i].per_hour;
  }
  return per_hour * hours_per_month;
}

bool is_cost_metric(std::string_view metric) {
  const std::string name = in_lower_case(metric.substr(0, metric.find_first_of(" ,<>")));
  return expand_metric_alias(name).starts_with("cost.");
}

void read_prices(Reading& reading, ObjectReader& root) {
  reading.pricing = std::make_shared<Pricing>();
  const auto at = root.take("prices");
  if (!asks_for_bill(reading.document.root())) return;
  reading.pricing->wanted = true;
  std::set<std::string> named_types;
  collect_instance_types(reading.document.root(), named_types);
  reading.pricing->list = read_price_list(reading, at ? &*at : nullptr, named_types);
  if (!at) reading.fill("/prices", built_in_prices);
}

bool read_instance_type(Reading& reading, const Located& at, HostSettings& settings) {
  const auto name = reading.text(at);
  if (!name) return false;
  const auto& types = reading.pricing->list.instance_types;
  const auto found = types.find(*name);
  if (found == types.end()) {
    if (reading.is_at_fault("/prices")) return false;  // it may stand in what could not be read
    const std::vector<std::string> known = keys_in(types);
    reading.note_spelling(at.pointer, *name, known);
    reading.problem(at.pointer, fmt::format("unknown instance type {} ({})", describe(*name),
                                            reading.hint(*name, known)));
    return false;
  }
  settings.instance_type = *name;
  settings.cores = found->second.cores;
  settings.uplink = found->second.uplink.value_or(settings.uplink);
  return true;
}

void price_services(Reading& reading) {
  if (!reading.pricing->wanted || !reading.clean()) return;
  HostPricer pricer(reading);
  pricer.price_all();
  Scenario& scenario = reading.scenario;
  scenario.pricing = reading.pricing;
  // Not among the notes of the bill, which `reproduce` compares with those of a stored result.
  for (std::string& note : unused_price_notes(scenario, pricer.billed_types())) {
    scenario.services.front().notes.push_back(std::move(note));
  }
}

}  // namespace faultline
