// Why a run may not answer its question.
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

Finding partial_text(const Summary::Partial& run) {
  return {fmt::format("Partial result: the run was interrupted at {:.4g} s{}. Metrics leave out {} in "
                      "flight; convergence and lost writes were not checked.",
                      run.stopped_at, run.stopped_at < run.planned_duration ? fmt::format(" of {:g} s", run.planned_duration) : ", while it settled",
                      wording::counted(run.in_flight, "operation")),
          Tone::bad, "throughput"};
}

struct StoppedEarly {
  std::string workload;
  Measured at;
  FAULTLINE_FINDING("stopped_early", workload, at)

  Finding text() const {
    return {fmt::format("The workload {} stopped at {} because it reached max_operations; raise that "
                        "limit if it was meant to go on.", workload, wording::duration(at)),
            Tone::bad, "throughput", workload};
  }
};

/// A bound that only the simulator has must not pass for the system's behaviour.
struct OwnBound {
  std::string service, resource;
  Measured refused;
  FAULTLINE_FINDING("simulator_bound", service, resource, refused)

  Finding text() const {
    const bool of_log = resource == "uncommitted_log";
    return {fmt::format("{} {} {} at a bound of the simulator, which limits {}", service, of_log ? "refused" : "gave up on", wording::counted(refused, "write"),
                        of_log ? "the uncommitted writes of a leader. A real store would have let them wait. "
                                 "Lower the load, or shorten the fault."
                               : "how long a move of keys waits for writes in flight. Raise map_lease above "
                                 "the latency of a write."),
            Tone::bad, "availability"};
  }
};

struct IdleFaults {
  std::vector<Summary::IdleFault> faults;
  FAULTLINE_FINDING("idle_faults", faults)

  Finding text() const {
    return {faults[0].text + (faults.size() > 1 ? fmt::format(" `faultline validate` lists {} more.", faults.size() - 1) : ""), Tone::plain, "availability"};
  }
};

/// Nothing may be concluded about a fault that did not occur.
struct FaultsNotFired {
  Names labels;
  bool others_fired;
  FAULTLINE_FINDING("faults_not_fired", labels, others_fired)

  Finding text() const {
    return {fmt::format(R"({} within the run (lengthen "duration", shorten "mtbf", or give a time with "at").)",
                        others_fired ? fmt::format("The fault{} {} did not occur", labels.size() > 1 ? "s" : "", wording::listed(labels)) : "No fault occurred"),
            Tone::plain, "availability"};
  }
};

}  // namespace

Findings findings_of_setup(const Summary& run) {
  Findings found;
  if (run.partial && run.partial->stopped_at.known()) found.push_back(identified(partial_text(*run.partial), "partial", *run.partial));
  for (const Workload& each : run.workloads) {
    if (found.empty() && each.ended_at.known()) found.push_back(finding(StoppedEarly{each.name, each.ended_at}));
  }
  for (const Limit& each : run.resources("all")) {
    if (!(each.refused > 0) || (each.resource != "uncommitted_log" && each.resource != "map_lease")) continue;
    found.push_back(finding(OwnBound{each.of, each.resource, each.refused}));
    break;
  }
  if (!run.idle_faults.empty()) found.push_back(finding(IdleFaults{run.idle_faults}));
  if (!run.faults_not_fired.empty() && !run.partial) found.push_back(finding(FaultsNotFired{run.faults_not_fired, !run.faults.empty()}));
  return found;
}

}  // namespace faultline::findings
