#include "sim/summary/harms.hpp"

#include <algorithm>
#include <set>

#include "sim/record/record_json.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"

namespace faultline::summary {
namespace {

class HarmMeter {
 public:
  HarmMeter(const HarmKind& kind, Harms& all) : kind_(kind), all_(all) {}

  void measure(const Check& check) {
    if (check.verdict != Verdict::unknown || check.held.known())
      add(harm_name(check.name), flag(check.violated()))->checker = check.model();
  }

  void measure(const Service& service) {
    const std::string name = harm_name(kind_.name, service.name);
    if (!kind_.risk.empty()) {
      const std::string why = service.risk(kind_.risk);
      if (service.risks) add(name, flag(!why.empty()), why);
    } else if (kind_.name == "guaranteed") {
      const bool is_missing =
          !service.not_guaranteed.empty() || (service.risks && !service.risks->empty());
      if (is_missing || !service.guaranteed.empty())
        add(name, flag(is_missing), "", service.not_guaranteed);
    } else if (kind_.name == "counters") {
      for (const MetricStyle& each : service.metrics) {
        if (each.headline && each.better == "less" && each.type == "counter" &&
            each.unit == "none" && !harm_kinds().contains(each.name))
          add(harm_name(each.name, service.name), service.all().numbers(each.name));
      }
    } else {
      add(name, service.all().numbers(kind_.name));
    }
  }

  void measure(const Summary& run, const Workload& workload, const Requests& phase) {
    if (kind_.name == "outage.longest") {
      if (phase.outage.longest.known())
        add(workload, harm_name(kind_.name), run.longest_outage(workload).length);
      return;
    }
    if (kind_.by_kind.empty() || phase.kinds.size() < 2)
      return add(workload, harm_name(kind_.name), reading(phase));
    for (const Requests& each : phase.kinds) {
      const std::string word = each.name == "get"   ? "read"
                               : each.name == "put" ? "write"
                                                    : each.name;
      add(workload, fmt::format(fmt::runtime(kind_.by_kind), word), reading(each));
    }
  }

  /// Null if the size is unknown.
  Harm* add(const std::string& name, Measured size, const std::string& why = "",
            const std::string& reason = "") {
    if (!size.known()) return nullptr;
    return &all_.add({name, size.value, size.low,
                      std::isinf(size.high) ? Measured::unknown : size.high, kind_.name, why,
                      reason, "", "", name});
  }

  void add(const Workload& workload, const std::string& title, Measured size) {
    if (Harm* added = add(title + " of " + workload.name, size)) added->pooled_name = title;
  }

 private:
  static Measured flag(bool is_bad) { return is_bad ? 1 : 0; }

  Measured reading(const Requests& requests) const {
    Measured size = requests.numbers(kind_.name);
    if (kind_.name == "availability")
      size = std::min(size, requests.success_fraction);  // aborts harm, too
    if (std::isinf(size.high)) size = size.value;        // one trial has no interval
    if (kind_.complement) return {1 - size.value, 1 - size.high, 1 - size.low};
    // A percentile leaves out failed requests, so with many of them it is only a lower bound.
    if (failures_exceed_tail(requests.success_fraction, kind_.quantile))
      size.high = Measured::unknown;
    return size;
  }

  const HarmKind& kind_;
  Harms& all_;
};

}  // namespace

const Named<HarmKind>& harm_kinds() {
  static const auto kinds = read_record<Named<HarmKind>>(declared_harms());
  return kinds;
}

std::string harm_name(const std::string& key, const std::string& of) {
  const std::string& title = harm_kinds()[key].title;
  return (title.empty() ? wording::in_words(key) : title) + (of.empty() ? "" : " of " + of);
}

Harms measure_harms(const Summary& run, const std::string& latency_phase) {
  Harms all;
  for (const HarmKind& kind : harm_kinds()) {
    HarmMeter meter(kind, all);
    if (kind.kind == "cost") {
      meter.add(kind.title, run.bill().monthly);
    } else if (kind.of == "checks") {
      for (const Check& each : run.checks) meter.measure(each);
    } else if (kind.of == "services") {
      for (const Service& each : run.services) meter.measure(each);
      if (kind.name == "lost_writes" && !run.measured.empty() && run.services.size() > 1)
        meter.add("writes that never reached the store", run.writes_never_stored());
    } else {
      for (const Workload& each : run.workloads)
        meter.measure(run, each, each.phases[kind.kind == "latency" ? latency_phase : "all"]);
    }
  }
  return all;
}

bool is_worse(const Harm& was, const Harm& is) {
  const HarmKind& kind = is.kind();
  const double low = (kind.falls ? was : is).low;
  const double high = (kind.falls ? is : was).high;
  // A loss shows that the design can lose data, however much trials differ.
  return (low > high * kind.ratio && low - high > kind.gap) ||
         (kind.kind == "loss" && high == 0 && is.value > 0);
}

std::vector<WorseHarm> worse_harms(const Harms& before, const Harms& after) {
  std::vector<WorseHarm> all;
  std::set<std::string> kinds;
  for (const Harm& is : after) {
    // The strongest check comes first, and stands for the rest.
    if (is_worse(before[is.name], is) && (kinds.insert(is.harm).second || is.harm != "checks"))
      all.push_back({is.name, before[is.name], is});
  }
  std::erase_if(all, [&](const WorseHarm& each) {
    return std::ranges::any_of(each.is.kind().implied_by,
                               [&](const std::string& key) { return kinds.contains(key); });
  });
  return all;
}

void keep_least_harms(Harms& best, const Harms& harms, const std::string& label) {
  for (const Harm& own : harms) {
    const Harm& least = best[own.name];
    const bool is_beaten = own.kind().falls ? least.low >= own.low : least.high <= own.high;
    if (!is_beaten && own.high.known()) best.add(own).at = label;
  }
}

}  // namespace faultline::summary
