#include "sim/experiment/hunt/candidates.hpp"

#include <algorithm>
#include <stdexcept>

#include <fmt/format.h>

#include "sim/core/sandbox.hpp"
#include "sim/core/try_to.hpp"
#include "sim/experiment/hunt/harm.hpp"
#include "sim/experiment/hunt/recovery.hpp"
#include "sim/experiment/hunt/visibility.hpp"
#include "sim/experiment/jobs/batch.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/run/invariant_watch.hpp"
#include "sim/run/result/consistency.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/result/verdicts.hpp"
#include "sim/scenario/reader/reader.hpp"

namespace faultline {
namespace {

/// The results of one check, for each service that has it. The rest of a result costs more than a
/// short run does.
Json results_of_check(const Run& run, const std::string& claim) {
  Json found = Json::array();
  const auto add = [&](const Json& checks) {
    for (const auto& [name, check] : checks.items()) {
      if (name == claim || name.starts_with(claim + " ")) found.push_back(check);
    }
  };
  add(run_checkers(run));
  for (const auto& [service, workloads] : run.workloads_by_keeper()) {
    std::size_t stale = 0;
    std::size_t inverted = 0;
    const auto count = [&](const ReadStaleness& read) { ++(read.inverted ? inverted : stale); };
    const ConsistencyReport report =
        run.large() ? report_sampled_consistency(run, service, workloads, count)
                    : report_consistency(run, service, workloads);
    add(report.checks);
    if (claim != "linearizable" || !report.checks.contains(claim) ||
        found.back()["verdict"] != "invalid")
      continue;
    if (report.stale_reads) std::ranges::for_each(*report.stale_reads, count);
    found.back()["harm"] = harm_notes(run, service, stale, inverted);
  }
  return found;
}

HuntFinding finding_of_failure(const ModelFailure& failure) {
  const double at = seconds(failure.at);
  const std::string text = failure.invariant.empty()
                               ? failure.sentence()
                               : fmt::format("at {:.3f} s, {}", at, failure.text);
  return {
      .kind = HuntFinding::model_failure, .text = text, .by = at, .invariant = failure.invariant};
}

HuntFinding hunt_finding_of(const BatchResult& run) {
  if (run.value.is_null()) return {.end = run.end};
  const Json& checks = run.value["checks"];  // null for probes
  HuntFinding finding{
      .kind = checks == Json::array() ? HuntFinding::undecided : HuntFinding::passed,
      .failing = run.value["failing"],
      .checked_invariants = run.value["invariants"],
      .unserved = run.value["unserved"]};
  for (const Json& check : checks) {
    const Json& verdict = check["verdict"];
    finding.kind =
        std::max(finding.kind, verdict == "invalid"         ? HuntFinding::violation
                               : verdict == "valid"         ? HuntFinding::passed
                               : verdict == valid_in_sample ? HuntFinding::passed_in_sample
                                                            : HuntFinding::undecided);
    finding.wrote_nothing |= check.value("no_writes", false);
    if (verdict != "invalid" || check["witness"].empty()) continue;
    finding.text = check["witness"][0]["explanation"];
    finding.harm = check.value("harm", std::vector<std::string>());
    for (const Json& operation : check["witness"][0]["operations"]) {
      finding.has_refusal |= operation["outcome"] == "failed";
      finding.by = std::max(finding.by, operation["invoked"].get<double>());
    }
  }
  return finding;
}

}  // namespace

Json expecting_invariants(Json scenario) {
  const std::string service = scenario["services"].begin().key();
  scenario["expect"].push_back({{"check", InvariantWatch::check_name}, {"of", service}});
  return scenario;
}

Scenario CandidateRunner::read(const Document& document) const {
  Scenario scenario = read_scenario(document, registry_, folder_of_scenario(options_.scenario));
  scenario.detect_warmup = false;  // The checks include the warm-up.
  return scenario;
}

std::optional<Scenario> CandidateRunner::read(const Json& json) const {
  auto found =
      try_to<BadInput>([&] { return read(Document::parse(json.dump(), options_.scenario)); });
  return found ? std::optional(std::move(*found)) : std::nullopt;
}

std::vector<HuntFinding> CandidateRunner::simulate(const std::vector<Json>& candidates,
                                                   HuntTest test, bool finds_harm) const {
  const auto work = [&](std::size_t i) -> Json {
    const auto scenario = read(candidates[i]);
    if (!scenario) return nullptr;
    WatchedRun watched(*scenario);
    if (!finds_harm) watched.run().keep_only_history();
    const Run& run = watched.simulate();
    const InvariantWatch* invariants = InvariantWatch::of(run);
    return {{"checks", test == HuntTest::probes      ? Json()
                       : test == HuntTest::read_back ? check_read_back(run)
                                                     : results_of_check(run, options_.claim)},
            {"invariants", invariants != nullptr && invariants->checked() > 0},
            {"unserved", never_served(run)},
            {"failing", failing_at_end(run, test == HuntTest::probes)}};
  };
  std::vector<HuntFinding> findings;
  for (const BatchResult& each : run_batch(candidates.size(), options_.jobs, "", work, progress_,
                                           /*needs_all=*/false, /*survives_model_failure=*/true)) {
    findings.push_back(each.end.failure ? finding_of_failure(*each.end.failure)
                                        : hunt_finding_of(each));
  }
  return findings;
}

void CandidateRunner::require_finished(const Json& candidate, const HuntFinding& finding) const {
  if (finding.end.status == exit_bad_input && limit_was_reported())
    refuse(options_.scenario, "the hunt stopped at that limit");
  if (finding.end.status == exit_internal)
    throw std::runtime_error(fmt::format("the hunt's run with seed {} failed: {}",
                                         candidate.value("seed", 1ULL), words_of(finding.end)));
}

HuntFinding CandidateRunner::probe(const Json& candidate) const {
  HuntFinding finding =
      simulate(std::vector(1, with_probes(candidate, *read(candidate))), HuntTest::probes).front();
  require_finished(candidate, finding);
  return finding;
}

}  // namespace faultline
