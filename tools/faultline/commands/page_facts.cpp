#include "tools/faultline/commands/page_facts.hpp"

#include "sim/findings/clauses.hpp"
#include "sim/summary/loss_window.hpp"

namespace faultline {
namespace {

struct PageFacts {
  struct Phase {
    summary::Measured longest_outage;
    summary::Measured least_served;  ///< of any region or side; unknown if there is only one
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
  std::string load_phase, billed_phase, cap_class;
  summary::Keyed<Workload> workloads;
  summary::Keyed<std::string> checks;
  summary::Keyed<Class> pacelc;
  summary::Harms harms;
  std::vector<summary::RunHarm> suffered;
  summary::Keyed<summary::LossWindow> loss_windows;
  FAULTLINE_FIELDS(load_phase, billed_phase, cap_class, workloads, checks, pacelc, harms,
                   loss_windows, suffered)
};

}  // namespace

Json facts_json(const summary::Summary& run) {
  PageFacts facts;
  facts.load_phase = run.load_phase();
  facts.billed_phase = run.billed_phase();
  facts.cap_class = run.cap_class();
  facts.harms = measure_harms(run);
  facts.suffered = harms_of(run);
  for (const summary::Workload& each : run.workloads) {
    PageFacts::Workload& own = facts.workloads[each.name] = {each.all().served(),
                                                             run.longest_outage(each),
                                                             each.worst_phase().name,
                                                             each.stalest_phase().name,
                                                             {}};
    for (const summary::Requests& phase : each.phases) {
      auto& [outage, least_served] = own.phases[phase.name];
      outage = phase.name == "all" && own.outage.keys < 1 ? own.outage.length
                                                          : each.longest_outage_in(phase.name);
      if (phase.regions.size() > 1 || phase.sides.size() > 1)
        least_served = phase.least_served().served();
    }
  }
  for (const summary::Service& each : run.services) {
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
