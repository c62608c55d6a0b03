#include "sim/run/cost/bill.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>

#include "sim/run/cost/billing_meter.hpp"
#include "sim/run/result/usage_figures.hpp"
#include "sim/scenario/reader/pricing.hpp"
#include "sim/scenario/reader/scale_down.hpp"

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

class PhaseBill {
 public:
  PhaseBill(const Run& run, std::size_t phase)
      : run_(run),
        scenario_(run.scenario()),
        pricing_(*scenario_.pricing),
        phase_(phase),
        uses_(run.billing_meter()->use(phase)),
        length_(phase_length(run, phase)),
        times_(scenario_.scaled ? 1 / scenario_.scaled->scale : 1) {}

  void add_to(Json& result) const {
    const std::string name = phase_name(run_, phase_);
    double answered = 0;
    for (const WorkloadSettings& workload : scenario_.workloads) {
      if (is_passive(workload)) continue;
      const Json& metrics = result["workloads"][workload.name]["phases"][name];
      answered += metrics["ok"].get<double>() + metrics["degraded"].get<double>();
    }
    answered *= seconds_per_month / length_;
    double internet_bytes = 0;
    for (const BilledUse& use : uses_) internet_bytes += monthly(use.internet);
    // Tiers count the whole account's traffic.
    const double per_byte =
        internet_bytes > 0 ? pricing_.list.internet_cost(internet_bytes) / internet_bytes : 0;
    BillItems total;
    for (std::size_t i = 0; i < uses_.size(); ++i) {
      BillItems items = items_of(i);
      items.internet = monthly(uses_[i].internet) * per_byte;
      total.add(items);
      result["services"][scenario_.services[i].name]["phases"][name]["cost"] = items.json(answered);
    }
    for (Json& workload : result["workloads"]) {
      workload["phases"][name]["cost"] = total.json(answered);
    }
  }

 private:
  /// Of an amount in this phase of the run: that of a month at full size.
  double monthly(double amount) const { return amount * times_ * seconds_per_month / length_; }

  BillItems items_of(std::size_t service) const {
    const ServicePricing& own = pricing_.services[service];
    const PriceList& list = pricing_.list;
    const BilledUse& use = uses_[service];
    BillItems items;
    items.compute = use.host_cost / length_ * hours_per_month * own.size_factor;
    items.between_zones =
        monthly(use.between_zones) / bytes_per_billed_gb * list.between_zones_per_gb;
    items.between_regions =
        monthly(use.between_regions) / bytes_per_billed_gb * list.between_regions_per_gb;
    if (own.managed) items.requests = cost_of_requests(service, *own.managed);
    items.stored_bytes =
        stored_after(service, static_cast<double>(list.storage_month) * seconds_per_month);
    items.daily_growth_bytes = stored_after(service, seconds_per_day) - stored_after(service, 0);
    items.storage = items.stored_bytes / bytes_per_billed_gb *
                    (own.managed ? own.managed->per_gb_month : list.disk_per_gb_month);
    return items;
  }

  double cost_of_requests(std::size_t service, const ManagedPrices& prices) const {
    const BilledUse& use = uses_[service];
    const auto& calls = pricing_.services[service].billing.calls;
    double writes = calls.empty() ? use.after.writes - use.before.writes : 0;
    const double reads = calls.empty() ? use.after.reads - use.before.reads : 0;
    for (const Billing::Calls& each : calls) writes += each.each * amount_of(service, each.metric);
    return monthly(writes * prices.per_million_writes + reads * prices.per_million_reads) / 1e6;
  }

  /// What a counter, a sum or a rate of the service's model comes to in this phase of the run.
  double amount_of(std::size_t service, const std::string& metric) const {
    const ServiceTally& tally = run_.recorder().services()[service][phase_];
    for (const EventKind* kind : tally.figures->kinds()) {
      if (kind->figure == metric) return static_cast<double>(tally.count(*kind));
    }
    if (std::ranges::count(tally.figures->ratios(), metric, &Ratio::figure) == 0) {
      throw std::logic_error(metric + ": declare_billing() must name a metric of the model");
    }
    return tally.ratio(metric).value_or(0) * length_;
  }

  /// The billed bytes after so many seconds more of this phase.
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
    const double bytes = billing.stored_bytes + std::min(added, billing.max_bytes.value_or(added));
    return pricing_.services[service].managed ? bytes / billing.redundancy : bytes;
  }

  /// After so many times this phase. New keys of the key space keep coming until it is full.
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
  const Scenario& scenario_;
  const Pricing& pricing_;
  std::size_t phase_;
  const std::vector<BilledUse>& uses_;
  double length_;
  double times_;
};

}  // namespace

void add_bill(const Run& run, Json& result) {
  if (run.billing_meter() == nullptr) return;
  for (std::size_t phase = 0; phase <= run.phases().size(); ++phase) {
    if (phase_length(run, phase) > 0) PhaseBill(run, phase).add_to(result);
  }
  const Pricing& pricing = *run.scenario().pricing;
  Json hosts = Json::object();
  for (std::size_t i = 0; i < pricing.services.size(); ++i) {
    hosts[run.scenario().services[i].name] = pricing.services[i].hosts;
  }
  result["cost"] = {{"currency", pricing.list.currency},
                    {"prices", pricing.list.name},
                    {"date", pricing.list.date},
                    {"storage_month", pricing.list.storage_month},
                    {"hosts", hosts},
                    {"notes", pricing.notes}};
}

}  // namespace faultline
