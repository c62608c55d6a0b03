#include "sim/run/cost/bill.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/run/cost/billing_meter.hpp"
#include "sim/run/cost/steady_state.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/scaling/scale_down.hpp"

namespace faultline {
namespace {

constexpr double seconds_per_day = 86'400;
constexpr double seconds_per_month = hours_per_month * 3600;

/// Money a month, and bytes.
struct BillItems {
  double compute = 0;
  double storage = 0;
  double requests = 0;
  double between_zones = 0;
  double between_regions = 0;
  double internet = 0;
  double stored_bytes = 0;
  double daily_growth_bytes = 0;

  void add(const BillItems& other) {
    for (double BillItems::*item :
         {&BillItems::compute, &BillItems::storage, &BillItems::requests, &BillItems::between_zones,
          &BillItems::between_regions, &BillItems::internet, &BillItems::stored_bytes,
          &BillItems::daily_growth_bytes}) {
      this->*item += other.*item;
    }
  }

  /// `answered`: successful requests a month.
  Json json(double answered) const {
    // Rounding errors of sums must not make equal bills differ.
    const auto money = [](double amount) { return std::round(amount * 1e6) / 1e6; };
    const double monthly =
        compute + storage + requests + between_zones + between_regions + internet;
    return {{"monthly", money(monthly)},
            {"compute", money(compute)},
            {"storage", money(storage)},
            {"requests", money(requests)},
            {"between_zones", money(between_zones)},
            {"between_regions", money(between_regions)},
            {"internet", money(internet)},
            {"per_million_requests", answered > 0 ? Json(monthly / answered * 1e6) : Json()},
            {"stored_bytes", std::round(stored_bytes)},
            {"daily_growth_bytes", std::round(daily_growth_bytes)}};
  }
};

/// An amount that a service uses in a month, at one rate.
struct BilledAmount {
  std::size_t service;
  double BillItems::*item;
  const Rate* rate;
  double amount;
  double unit;  ///< The rate's prices are for this amount.
};

/// The bill of a month that is all like one time of the run.
class MonthlyBill {
 public:
  MonthlyBill(const Run& run, TimeWindow time, BorrowedPrices& borrowed)
      : run_(run),
        borrowed_(borrowed),
        scenario_(run.scenario()),
        pricing_(*scenario_.pricing),
        time_(time),
        uses_(run.billing_meter()->use(time)),
        length_(seconds(time.to - time.from)),
        times_(scenario_.scaled ? 1 / scenario_.scaled->scale : 1),
        bills_(bills_of_services()) {}

  void add_to(Json& result, const std::string& name) const {
    const double answered = monthly(answers());
    BillItems total;
    for (std::size_t i = 0; i < bills_.size(); ++i) {
      total.add(bills_[i]);
      result["services"][scenario_.services[i].name]["phases"][name]["cost"] =
          bills_[i].json(answered);
    }
    for (Json& workload : result["workloads"]) {
      workload["phases"][name]["cost"] = total.json(answered);
    }
  }

  /// Returns what this time of the run cost beyond the `steady` use, at the tiers that apply to it.
  double excess_over(const MonthlyBill& steady) const {
    const double share = length_ / seconds_per_month;
    double excess = 0;
    for (std::size_t i = 0; i < bills_.size(); ++i)
      excess += std::max(bills_[i].compute - steady.bills_[i].compute, 0.0) * share;
    for (const BilledAmount& each : charges_) {
      if (each.item == &BillItems::storage) continue;
      const double all = totals_.at(each.rate);
      const double usual = steady.totals_.contains(each.rate) ? steady.totals_.at(each.rate) : 0;
      const double more = std::max(all - usual, 0.0) * share * each.amount / all;
      excess += each.rate->cost(usual + more, each.unit) - each.rate->cost(usual, each.unit);
    }
    return excess;
  }

 private:
  /// Scales an amount in this time of the run to a month at full size.
  double monthly(double amount) const { return amount * times_ * seconds_per_month / length_; }

  /// Counts the successful requests that clients sent in this time.
  double answers() const {
    double count = 0;
    for (const Operation& each : run_.history().operations) {
      if (each.intended >= time_.from && each.intended < time_.to && each.answered() &&
          !each.part && each.workload < scenario_.workloads.size() &&
          !is_passive(scenario_.workloads[each.workload]))
        ++count;
    }
    return count;
  }

  std::vector<BillItems> bills_of_services() {
    std::vector<BillItems> bills(uses_.size());
    for (std::size_t i = 0; i < bills.size(); ++i) {
      BillItems& items = bills[i];
      items.compute =
          uses_[i].host_cost / length_ * hours_per_month * pricing_.services[i].size_factor;
      items.stored_bytes =
          stored_after(i, static_cast<double>(pricing_.list.storage_month) * seconds_per_month);
      items.daily_growth_bytes = stored_after(i, seconds_per_day) - stored_after(i, 0);
      charge_storage(i, items.stored_bytes);
      if (const ServicePricing& own = pricing_.services[i];
          own.billing.pays_for_hosts || own.managed || own.is_library)
        charge_traffic(i);
      if (const ManagedPrices* tariff = pricing_.tariff(i)) charge_fees(i, *tariff);
    }
    // Tiers count what all services use at the same rate.
    for (const BilledAmount& each : charges_) totals_[each.rate] += each.amount;
    for (const BilledAmount& each : charges_) {
      const double all = totals_[each.rate];
      bills[each.service].*each.item += each.rate->tiers.size() == 1
                                            ? each.rate->cost(each.amount, each.unit)
                                            : each.amount * (each.rate->cost(all, each.unit) / all);
    }
    // A cluster has one bill. Its map is no data to speak of.
    for (std::size_t i = 0; i < bills.size(); ++i) {
      const auto whole = static_cast<std::size_t>(
          &written_service(scenario_.services, scenario_.services[i]) - scenario_.services.data());
      if (whole == i) continue;
      BillItems part = std::exchange(bills[i], {});
      part.storage = part.stored_bytes = part.daily_growth_bytes = 0;
      bills[whole].add(part);
    }
    return bills;
  }

  /// `what` names the price for people.
  void charge(std::size_t service, double BillItems::*item, const Price& price,
              const std::string& region, const std::string& what, double amount,
              double unit = bytes_per_billed_gb) {
    if (amount <= 0 || !price.given()) return;
    borrowed_.use(price, region, what);
    charges_.push_back({service, item, &price.in(region), amount, unit});
  }

  void charge_storage(std::size_t service, double bytes) {
    const std::string row = pricing_.storage_row(service);
    const ManagedPrices* tariff = row.empty() ? nullptr : &pricing_.list.managed.at(row);
    const Price& price = tariff != nullptr ? tariff->per_gb_month : pricing_.list.disk_per_gb_month;
    const bool everywhere = tariff != nullptr && tariff->replicated;
    for (const auto& [region, nodes] : pricing_.services[service].regions) {
      charge(service, &BillItems::storage, price, region, row.empty() ? "disks" : row + " storage",
             everywhere ? bytes : bytes * nodes.share);
    }
  }

  void charge_traffic(std::size_t service) {
    const PriceList& list = pricing_.list;
    const ManagedPrices* tariff = pricing_.tariff(service);
    const Price& internet =
        tariff != nullptr && tariff->internet.given() ? tariff->internet : list.internet;
    const std::vector<std::string>& names = scenario_.topology.regions;
    for (const auto& [number, use] : uses_[service].regions) {
      const std::string& region = names[number];
      charge(service, &BillItems::internet, internet, region, "traffic", monthly(use.internet));
      charge(service, &BillItems::between_zones, list.between_zones_per_gb, region, "traffic",
             monthly(use.between_zones));
      for (const auto& [receiver, bytes] : use.to_regions) {
        const std::string pair = region + ">" + names[receiver];
        charge(service, &BillItems::between_regions, list.between_regions_per_gb,
               list.between_regions_per_gb.named(pair) != nullptr ? pair : region, "traffic",
               monthly(bytes));
      }
    }
  }

  /// All that a managed service bills beside its data and its traffic.
  void charge_fees(std::size_t service, const ManagedPrices& tariff) {
    const ServicePricing& own = pricing_.services[service];
    const BilledUse& use = uses_[service];
    const auto in_month = [&](double RequestTotals::*total) {
      return monthly(use.after.*total - use.before.*total);
    };
    const bool declared = !own.billing.calls.empty();
    const double writes =
        declared ? monthly(declared_calls(service, tariff)) : in_month(&RequestTotals::writes);
    double reads = declared ? 0 : in_month(&RequestTotals::reads);
    if (tariff.stale_read_factor != 1 && reads_may_be_stale(service)) {
      reads *= tariff.stale_read_factor;
    }
    double requests = 0;
    for (const auto& each : use.regions) requests += each.second.requests;
    for (const auto& each : use.regions) {
      const std::string& region = scenario_.topology.regions[each.first];
      const RegionalNodes& nodes = own.regions.at(region);
      const double share = requests > 0 ? each.second.requests / requests : nodes.share;
      const auto fee = [&](const Price& price, double amount, double unit) {
        charge(service, &BillItems::requests, price, region, own.billing.managed, amount, unit);
      };
      fee(tariff.per_hour, hours_per_month, 1);
      fee(tariff.per_zone_hour, hours_per_month * static_cast<double>(nodes.zones), 1);
      fee(tariff.per_million_writes, tariff.replicated ? writes : writes * share, 1e6);
      fee(tariff.per_million_reads, reads * share, 1e6);
      fee(tariff.per_gb_processed, monthly(each.second.sent), bytes_per_billed_gb);
      fee(tariff.per_gb_to_origin, in_month(&RequestTotals::written_bytes) * share,
          bytes_per_billed_gb);
    }
  }

  bool reads_may_be_stale(std::size_t service) const {
    return run_.services()[service]->claims().otherwise == Claims::Else::latency;
  }

  /// In this time. Those that carry a payload count once for each unit of its mean size.
  double declared_calls(std::size_t service, const ManagedPrices& tariff) const {
    double calls = 0;
    double events = 0;
    for (const Billing::Calls& each : pricing_.services[service].billing.calls) {
      events += amount_of(service, each.metric);
      calls += each.each * amount_of(service, each.metric);
    }
    if (!tariff.write_unit || events == 0) return calls;
    const ServiceTally& tally = run_.recorder().services()[service].front();
    if (!std::ranges::contains(tally.figures->ratios(), tariff.payload_metric, &Ratio::figure)) {
      return calls;
    }
    const double size = std::round(amount_of(service, tariff.payload_metric) / events);
    const double more_units = std::max(std::ceil(size / *tariff.write_unit) - 1, 0.0);
    return calls + events * tariff.payload_calls * more_units;
  }

  /// What a counter, a sum or a rate of the service's model comes to in this time of the run.
  double amount_of(std::size_t service, const std::string& metric) const {
    EventTally tally(*run_.recorder().services()[service].front().figures);
    tally.counts = uses_[service].counts;
    tally.length = time_.to - time_.from;
    for (const EventKind* kind : tally.figures->kinds()) {
      if (kind->figure == metric) return static_cast<double>(tally.count(*kind));
    }
    if (!std::ranges::contains(tally.figures->ratios(), metric, &Ratio::figure)) {
      throw std::logic_error(metric + ": declare_billing() must name a metric of the model");
    }
    return tally.ratio(metric).value_or(0) * length_;
  }

  /// The billed bytes after so many seconds more of this time.
  double stored_after(std::size_t service, double time) const {
    const Billing& billing = pricing_.services[service].billing;
    if (billing.retention) time = std::min(time, seconds(*billing.retention));
    const double phases = time / length_;
    double added = 0;
    if (!billing.growth_metric.empty()) {
      added = amount_of(service, billing.growth_metric) * billing.growth_factor * phases;
    } else if (billing.stores_keys) {
      added = bytes_of_keys(service, phases);
    }
    added *= times_;
    const double bytes = billing.stored_bytes + uses_[service].after.first_bytes * times_ +
                         std::min(added, billing.max_bytes.value_or(added));
    return pricing_.services[service].managed ? bytes / billing.redundancy : bytes;
  }

  /// After so many times this length. New keys of the key space keep coming until it is full.
  double bytes_of_keys(std::size_t service, double phases) const {
    const RequestTotals& before = uses_[service].before;
    const RequestTotals& after = uses_[service].after;
    const auto projected = [&](double RequestTotals::*bytes) {
      return after.*bytes + (after.*bytes - before.*bytes) * phases;
    };
    return std::min(projected(&RequestTotals::bounded_bytes), after.full_bytes) +
           projected(&RequestTotals::new_bytes);
  }

  const Run& run_;
  BorrowedPrices& borrowed_;
  const Scenario& scenario_;
  const Pricing& pricing_;
  TimeWindow time_;
  std::vector<BilledUse> uses_;
  double length_;
  double times_;
  std::vector<BilledAmount> charges_;
  std::map<const Rate*, double> totals_;
  std::vector<BillItems> bills_;
};

/// The name of the list, with the regions whose prices the bill uses.
std::string name_of_prices(const Pricing& pricing) {
  constexpr std::string_view gap = "{regions}";
  std::string name = pricing.list.name;
  const std::size_t at = name.find(gap);
  if (at == std::string::npos) return name;
  std::set<std::string> regions;
  for (const ServicePricing& service : pricing.services) {
    for (const auto& each : service.regions) {
      regions.insert(pricing.list.regions.contains(each.first) ? each.first : pricing.list.home);
    }
  }
  return name.replace(at, gap.size(), fmt::format("{}", fmt::join(regions, ", ")));
}

/// What the vendor would bill beside the bill: of each managed service, then of all.
std::vector<std::string> not_billed(const Pricing& pricing) {
  std::set<std::string> rows;
  for (const ServicePricing& service : pricing.services) {
    rows.insert(service.managed ? service.billing.managed : service.rented_from);
  }
  std::vector<std::string> items;
  for (const auto& [name, row] : pricing.list.managed) {
    if (rows.contains(name) && !row.not_billed.empty()) {
      items.push_back(fmt::format("{}: {}", name, row.not_billed));
    }
  }
  if (!pricing.list.not_billed.empty()) items.push_back(pricing.list.not_billed);
  return items;
}

}  // namespace

void add_bill(const Run& run, Json& result) {
  if (run.billing_meter() == nullptr || run.phases().empty()) return;
  const Pricing& pricing = *run.scenario().pricing;
  BorrowedPrices borrowed = pricing.borrowed;
  const TimeWindow whole{Time{run.scenario().warmup}, Time{run.scenario().duration}};
  const std::vector<TimeWindow> stretches = run.billing_meter()->stretches(whole);
  for (const Phase& phase : run.phases()) {
    if (phase.to == phase.from) continue;
    MonthlyBill(run, steady_state(run, stretches, {phase.from, phase.to}), borrowed)
        .add_to(result, phase.name);
  }
  const TimeWindow steady = steady_state(run, stretches, whole);
  const MonthlyBill bill(run, steady, borrowed);
  bill.add_to(result, "all");
  double one_off = 0;
  for (const TimeWindow& each : stretches) {
    if (each.to <= steady.from || each.from >= steady.to)
      one_off += MonthlyBill(run, each, borrowed).excess_over(bill);
  }
  std::set<std::string> priced_regions = pricing.list.regions;
  priced_regions.insert(pricing.list.own.regions.begin(), pricing.list.own.regions.end());
  Json hosts = Json::object();
  for (std::size_t i = 0; i < pricing.services.size(); ++i) {
    const ServiceSettings& service = run.scenario().services[i];
    if (service.part_of.empty()) hosts[service.name] = pricing.services[i].hosts;
  }
  result["cost"] = {{"currency", pricing.list.currency},
                    {"prices", name_of_prices(pricing)},
                    {"date", pricing.list.date},
                    {"storage_month", pricing.list.storage_month},
                    {"hosts", hosts},
                    {"notes", pricing.notes},
                    {"borrowed_prices", borrowed.notes(priced_regions)},
                    {"not_billed", not_billed(pricing)},
                    {"steady_from", seconds(steady.from)},
                    {"steady_to", seconds(steady.to)},
                    {"one_off", std::round(one_off * 1e6) / 1e6}};
}

}  // namespace faultline
