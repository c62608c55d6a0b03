#include "tools/faultline/commands/page_facts.hpp"

#include <algorithm>

#include "sim/findings/clauses.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/summary/loss_window.hpp"

namespace faultline {
namespace {

struct PageFacts {
  struct Phase {
    summary::Measured longest_outage;
    summary::Measured least_served;  ///< It is unknown if there is only one region or side.
    FAULTLINE_FIELDS(longest_outage, least_served)
  };
  struct Workload {
    summary::Measured served;
    summary::Outage outage;
    std::string worst_phase, stalest_phase;
    summary::Keyed<Phase> phases;
    FAULTLINE_FIELDS(served, outage, worst_phase, stalest_phase, phases)
  };
  struct Class {
    std::string measured, claimed, partition, otherwise;
    FAULTLINE_FIELDS(measured, claimed, partition, otherwise)
  };
  /// A diagram shows one metric of a service, and its worst harm other than failures and delays.
  struct Box {
    std::string metric, title, unit, harm;
    summary::Measured harm_from;
    FAULTLINE_FIELDS(metric, title, unit, harm, harm_from)
  };
  summary::Keyed<Box> boxes;
  std::string load_phase, billed_phase, cap_class;
  summary::Keyed<Workload> workloads;
  summary::Keyed<std::string> checks;
  summary::Keyed<Class> pacelc;
  summary::Harms harms;
  std::vector<summary::RunHarm> suffered;
  summary::Keyed<summary::LossWindow> loss_windows;
  FAULTLINE_FIELDS(load_phase, billed_phase, cap_class, workloads, checks, pacelc, harms,
                   loss_windows, suffered, boxes)
};

std::string title_of(const std::string& metric) {
  const BuiltinMetric* const builtin = find_builtin_metric(metric);
  return builtin != nullptr ? builtin->heading : wording::in_words(metric);
}

PageFacts::Box box_of(const summary::Summary& run, const summary::Service& service,
                      const std::vector<summary::RunHarm>& harms) {
  PageFacts::Box box;
  std::vector<std::string> metrics = paths_of_view("box");
  for (const summary::MetricStyle& each : service.metrics) {
    if (each.headline && each.type != "counter") metrics.push_back(each.name);
  }
  const auto own = std::ranges::find_if(
      metrics, [&](const std::string& each) { return service.all().numbers(each) > 0; });
  if (own != metrics.end()) {
    const BuiltinMetric* const builtin = find_builtin_metric(*own);
    box.metric = *own;
    box.title = title_of(*own);
    box.unit = builtin != nullptr ? name_of(builtin->unit) : service.metrics[*own].unit;
  }
  for (const summary::RunHarm& harm : harms) {
    const std::string& of = harm.quantity.of;
    const std::string& source = !harm.cause.service.empty()  ? harm.cause.service
                                : run.workloads.contains(of) ? run.workloads[of].target
                                                             : of;
    if (harm.is_trifle || source != service.name || harm.group == summary::HarmClass::failures ||
        harm.group == summary::HarmClass::slowness)
      continue;
    box.harm = harm.group == summary::HarmClass::backlog ? "backlog" : title_of(harm.quantity.path);
    box.harm_from = harm.scope.from;
    break;
  }
  return box;
}

}  // namespace

Json facts_json(const summary::Summary& run) {
  PageFacts facts;
  facts.load_phase = run.load_phase();
  facts.billed_phase = run.billed_phase();
  facts.cap_class = run.cap_class();
  facts.harms = measure_harms(run);
  facts.suffered = harms_of(run);
  for (const summary::Workload& each : run.workloads) {
    PageFacts::Workload& own = facts.workloads[each.name] = {each.all().availability,
                                                             run.longest_outage(each),
                                                             each.worst_phase().name,
                                                             each.stalest_phase().name,
                                                             {}};
    for (const summary::Requests& phase : each.phases) {
      auto& [outage, least_served] = own.phases[phase.name];
      outage = phase.name == "all" ? own.outage.length : each.longest_outage_in(phase.name);
      if (phase.regions.size() > 1 || phase.sides.size() > 1)
        least_served = phase.least_served().availability;
    }
  }
  for (const summary::Service& each : run.services) {
    facts.boxes[each.name] = box_of(run, each, facts.suffered);
    if (const auto window = loss_window(run, each); window.lag.known())
      facts.loss_windows[each.name] = window;
  }
  for (const summary::Check& each : run.checks)
    facts.checks[each.name] = findings::outcome_of(each);
  for (const summary::Pacelc& each : run.measured) {
    facts.pacelc[each.name] = {findings::pacelc_text(each),
                               findings::pacelc_text(run.services[each.name].claims),
                               each.partition, each.otherwise};
  }
  return summary::json_of(facts);
}

}  // namespace faultline
