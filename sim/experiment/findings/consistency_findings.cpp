#include "sim/experiment/findings/consistency_findings.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/diagnosis_view.hpp"
#include "sim/experiment/findings/loss_findings.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/run/result/verdicts.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

/// The phase with the largest share of stale reads; the whole run if faults have hardly changed
/// their share and their age.
std::string stalest_phase(const Json& workload) {
  const auto share = [&](const std::string& phase) {
    return number_at(workload, {"phases", phase, "stale_fraction"});
  };
  const auto age = [&](const std::string& phase) {
    return number_at(workload, {"phases", phase, "staleness", "time_max"});
  };
  const std::string highest = highest_phase(workload, "stale_fraction");
  const double near = 0.9 * share(highest);
  const bool is_steady =
      share("before") > near && share("all") > near && age("all") < 1.5 * age("before");
  // The time before a fault may be too short to show the usual trickle.
  const Json& before = member_at(workload, {"phases", "before"});
  const double seen = number_at(before, {"stale_reads"});
  const bool is_chance =
      share(highest) * number_at(before, {"operations"}) < seen + 2 * std::sqrt(seen) + 3 &&
      age("all") < 2 * number_at(before, {"latency", "max"});
  return is_steady || is_chance ? "all" : highest;
}

class ConsistencyFindings {
 public:
  ConsistencyFindings(const Json& result, const std::vector<const Json*>& stale)
      : result_(result),
        workloads_(member_at(result, {"workloads"})),
        services_(member_at(result, {"services"})),
        stale_(stale) {}

  std::optional<Finding> finding() const {
    std::string workload;
    std::string violator;
    const std::string stale = staleness_text(workload);
    const std::string phase = stalest_phase(member_at(workloads_, {workload}));
    const auto [episode, is_in_phase] = stale_episode(workload, phase);
    // A phase is named after all its faults, harmless or not.
    const bool tells_episode =
        episode != nullptr && (!is_in_phase || member_at(result_, {"faults"}).size() > 1);
    Json origin = episode != nullptr && !episode->at("stale").is_null()
                      ? episode->at("stale")
                      : member_at(result_, {"diagnosis", "stale", workload});
    if (!tells_episode && number_at(origin, {"lag"}) > 0) {  // it may outlast the phase
      const std::string keeper = string_at(origin, {"filled_from"});
      origin["lag"] = member_at(services_, {keeper.empty() ? string_at(origin, {"of"}) : keeper,
                                            "phases", phase, "replication_lag_mean"});
    }
    const std::string source = stale_source_text(origin);
    std::string guarantee = guarantee_text(violator);
    // The store behind a stale cache is not to blame.
    if (member_at(origin, {"source"}) == "cache") guarantee.clear();
    const std::string others = violator.empty() ? other_violations() : "";
    std::vector<std::string> parts{stale, guarantee, others};
    std::erase(parts, "");
    if (parts.empty()) return std::nullopt;
    const std::string text = fmt::format("{}", fmt::join(parts, "; "));
    if (!stale.empty()) {
      Finding found{wording::sentence(source.empty() ? text : stale), Tone::bad, "staleness",
                    workload};
      if (!source.empty() && tells_episode) {
        found.harm = findings_of_episode(result_, *episode, workloads_.size() > 1).front().harm;
      }
      parts.front() = source;
      if (!source.empty()) found.cause = fmt::format("{}.", fmt::join(parts, "; "));
      return found;
    }
    Tone tone = violator.empty() && others.empty() ? Tone::good : Tone::bad;
    const bool has_lost = total_of_services(result_, "lost_writes") > 0;
    if (violator.empty() && !guarantee.empty() && (!others.empty() || has_lost)) tone = Tone::plain;
    Finding found{guarantee.empty() ? wording::sentence(text) : "Consistency: " + text + ".", tone,
                  "consistency", violator};
    found.cause = dirty_reads_text(member_at(services_, {violator}));
    return found;
  }

 private:
  using Tone = Finding::Tone;

  /// "28.5 % of reads were stale during ..."; empty if none was.
  std::string staleness_text(std::string& workload) const {
    const auto stale = ranking(workloads_, [&](const Json& of) {
      return number_at(of, {"phases", stalest_phase(of), "stale_fraction"});
    });
    if (stale.empty() || stale.front().value == 0) return "";
    workload = stale.front().name;
    const Json& phases = workloads_.at(workload).at("phases");
    const std::string phase = stalest_phase(workloads_.at(workload));
    std::string text = fmt::format("{} of reads were stale{}{}", wording::percent(stale[0].value),
                                   for_workload(result_, workload), wording::in_phase(phase));
    const double usual = number_at(phases, {"before", "stale_fraction"});
    if (phase != "all" && usual < stale.front().value)
      text += fmt::format(" ({} before)", wording::percent(usual));
    // A read right after a write misses it by no time at all.
    const double behind = number_at(phases, {phase, "staleness", "time_max"});
    return behind < 1e-5 ? text : text + ", by up to " + wording::duration(behind);
  }

  /// The episode that explains a workload's stale reads, if any, and whether it lies in the phase.
  /// Under a fault, that is the fault's episode and not the one of the usual stale reads.
  std::pair<const Json*, bool> stale_episode(const std::string& workload,
                                             const std::string& phase) const {
    const std::vector<const Json*> in_phase = episodes_in_phase(result_, phase);
    const auto rank = [&](const Json* each) {
      const bool is_in_phase = std::ranges::count(in_phase, each) > 0;
      return std::pair(is_in_phase,
                       is_in_phase && phase != "all" && !each->at("trigger").is_null());
    };
    const Json* best = nullptr;
    for (const Json* each : stale_) {
      if (each->at("of") == workload && (best == nullptr || rank(each) > rank(best))) best = each;
    }
    return {best, best != nullptr && rank(best).first};
  }

  /// "store is linearizable", "a is not serializable, b is": the strongest check of each service.
  std::string guarantee_text(std::string& violator) const {
    std::vector<std::string> holding;
    std::vector<std::string> failing;
    std::string check;
    const char* scope = "";
    double checked = 0;
    bool promised = true;
    bool guaranteed = true;
    std::string caveat;
    bool has_lost = false;
    for (const auto& [service, unused] : member_at(result_, {"measured"}).items()) {
      const auto checks = checks_of_service(result_, service);
      if (checks.empty() || (!check.empty() && checks.front().first != check)) continue;
      check = checks.front().first;
      const Json& verdict = checks.front().second->at("verdict");
      if (verdict == "invalid") failing.push_back(service);
      if (passed(verdict) && has_reads_and_writes(result_)) {
        holding.push_back(service);
        has_lost |= number_at(services_, {service, "phases", "all", "lost_writes"}) > 0;
        checked += number_at(*checks.front().second, {"checked"});
        const Json& claims = member_at(services_, {service, "claims"});
        if (caveat.empty()) caveat = string_at(services_, {service, "claims_caveat"});
        promised = promised && member_at(claims, {"partition"}) != "A" &&
                   member_at(claims, {"else"}) != "L";
        if (caveat.empty()) caveat = string_at(services_, {service, "risks", "stale_reads"});
        if (caveat.empty() && !member_at(services_, {service, "risks"}).empty())
          caveat = "a fault can lose acknowledged writes";
        promised = promised && caveat.empty();
        guaranteed = guaranteed && member_at(services_, {service, "guaranteed"}) == check;
      }
      if (verdict == valid_in_sample) scope = " in a sample";
    }
    if (holding.empty() && failing.empty()) return "";
    // Most checks are named by an adjective.
    const std::string property = check.ends_with("able") ? wording::in_words(check) : "convergent";
    const auto are = [](const std::vector<std::string>& names) {
      return wording::listed(names) + (names.size() > 1 ? " are" : " is");
    };
    if (failing.empty() && property == "convergent") return are(holding) + " convergent";
    if (failing.empty() && has_lost) {
      return fmt::format("{} {} only because no read met a lost write", are(holding), property);
    }
    if (failing.empty()) {
      const char* runs = number_at(result_, {"trials"}) > 1 ? " in these trials" : " in this run";
      return fmt::format(
          "{} {}{}{}{}", are(holding), property, *scope != 0 || guaranteed ? scope : runs,
          checked > 0 ? " (" + wording::counted(checked, "operation") + " checked)" : "",
          promised
              ? ""
              : ", but the settings do not guarantee that" + (caveat.empty() ? "" : ": " + caveat));
    }
    violator = failing.front();
    return fmt::format("{} not {}{}", are(failing), property,
                       holding.empty() ? "" : ", " + are(holding) + scope);
  }

  std::string other_violations() const {
    std::vector<std::string> names;
    for (const auto& [name, check] : member_at(result_, {"checks"}).items()) {
      if (check.contains("service")) continue;  // its monitor has a finding
      if (check.at("verdict") == "invalid") names.push_back('"' + wording::in_words(name) + '"');
    }
    // Replicas that differ at the end are no anomaly that a client saw.
    if (names == std::vector<std::string>{"\"convergence\""})
      return "some replicas still differed when the run ended";
    if (names.size() < 2) return names.empty() ? "" : "the check " + names[0] + " is violated";
    return "the checks " + wording::listed(names) + " are violated";
  }

  const Json& result_;
  const Json& workloads_;
  const Json& services_;
  const std::vector<const Json*>& stale_;
};

}  // namespace

std::optional<Finding> finding_of_consistency(const Json& result,
                                              const std::vector<const Json*>& stale) {
  return ConsistencyFindings(result, stale).finding();
}

}  // namespace faultline
