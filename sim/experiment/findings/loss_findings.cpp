#include "sim/experiment/findings/loss_findings.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

using Tone = Finding::Tone;

std::vector<Ranked> ranking_by_total(const Json& owners, const char* metric) {
  return ranking(owners, [&](const Json& of) { return number_at(of, {"phases", "all", metric}); });
}

bool any_lost(const std::vector<Ranked>& losses) {
  return !losses.empty() && losses.front().value > 0;
}

/// "466 lost updates among 1,250 read-modify-writes", of all workloads together.
std::string lost_updates_text(const Json& workloads, const std::vector<Ranked>& losses) {
  double lost = 0;
  double all = 0;
  for (const Ranked& each : losses) {
    lost += each.value;
    const double own =
        number_at(workloads, {each.name, "phases", "all", "kinds", "read_modify_write", "ok"});
    if (each.value > 0) all += own;
  }
  std::string text = wording::counted(lost, "lost update");
  if (losses.size() > 1 && lost == losses.front().value) text += " for " + losses.front().name;
  return all >= lost ? text + " among " + wording::counted(all, "read-modify-write") : text;
}

/// " of near", if there are several workloads and only that one has lost writes.
std::string whose_writes(const Json& workloads) {
  const auto losses = ranking(workloads, [](const Json& of) {
    return number_at(of, {"phases", "all", "rolled_back_writes"}) +
           number_at(of, {"phases", "all", "discarded_writes"});
  });
  return losses.size() > 1 && any_lost(losses) && losses[1].value == 0 ? " of " + losses[0].name
                                                                       : "";
}

std::string lost_writes_sentence(const Json& result, const std::vector<Ranked>& losses) {
  const Ranked& worst = losses.front();
  std::string text = fmt::format(
      "The service {} lost {}{}{}", worst.name, wording::counted(worst.value, "acknowledged write"),
      whose_writes(member_at(result, {"workloads"})),
      kinds_of_loss_text(member_at(result, {"services", worst.name, "phases", "all"})));
  std::vector<std::string> others;
  for (auto each = std::next(losses.begin()); each != losses.end() && each->value > 0; ++each) {
    others.push_back(each->name + " lost " + wording::number(each->value));
  }
  if (losses.back().value == 0) others.push_back(losses.back().name + " lost none");
  return text + (others.empty() ? "." : " (" + wording::listed(others) + ").");
}

/// A store that nobody writes to has no verdicts.
bool was_checked(const Json& result, const std::string& service) {
  const auto checks = checks_of_service(result, service);
  return !checks.empty() && checks.front().second->at("verdict") != "unknown";
}

std::string cause_of_loss(const Json& diagnosis, const std::string& service) {
  const std::string cause = string_at(diagnosis, {"losses", service, "cause"});
  const std::string because = string_at(diagnosis, {"losses", service, "because"});
  const std::string end = because.empty() ? "." : "; " + because + ".";
  bool is_split = std::ranges::count(member_at(diagnosis, {"split_brain"}), Json(service)) > 0;
  for (const Json& episode : member_at(diagnosis, {"episodes"})) {  // all that older results have
    for (const Json& event : episode.at("events")) {
      is_split |= string_at(event, {"service"}) == service && event.at("at").is_null();
    }
  }
  const std::string split = "It had two leaders at once (split brain)";
  if (cause == "deposed_leader")
    return split + ", and what only the old one had accepted was dropped" + end;
  if (is_split && (cause.empty() || cause == "conflict")) return split + end;
  if (cause == "conflict")
    return "Replicas accepted writes to a key unaware of each other, and the last writer won" + end;
  if (cause == "sibling_limit")
    return "Siblings piled up, since clients wrote without reading and merging them first" + end;
  if (cause == "clock")
    return "Clocks differed, so later writes lost to earlier ones with higher timestamps.";
  if (cause == "failover") return "The node that took over as leader did not have them" + end;
  if (cause == "stopped_successor")
    return "The node that took over had stopped replicating when its leader lost data" + end;
  const std::string resumed =
      "The leader came back without them before a failover, and its replicas ";
  if (cause == "leader_restart") return resumed + "copied it" + end;
  if (cause == "replication_stopped")
    return resumed + "stopped replicating and kept their data" + end;
  return cause == "restart" ? "The nodes that had them lost their data in a crash" + end : "";
}

}  // namespace

std::string kinds_of_loss_text(const Json& metrics) {
  const double rolled_back = number_at(metrics, {"rolled_back_writes"});
  const double discarded = number_at(metrics, {"discarded_writes"});
  if (rolled_back > 0 && discarded > 0) {
    return fmt::format(": {} rolled back, {} discarded in a conflict", wording::number(rolled_back),
                       wording::number(discarded));
  }
  const char* const all = rolled_back + discarded > 1 ? ", all" : ", which was";
  if (rolled_back > 0) return fmt::format("{} rolled back", all);
  return discarded > 0 ? fmt::format("{} discarded in a conflict", all) : "";
}

std::optional<Finding> finding_of_losses(const Json& result) {
  const Json& workloads = member_at(result, {"workloads"});
  const auto writes = ranking_by_total(member_at(result, {"services"}), "lost_writes");
  const auto updates = ranking_by_total(workloads, "lost_updates");
  const auto rolled_back = ranking_by_total(workloads, "rolled_back_writes");
  // Results of releases without that metric count plain writes among lost updates.
  const bool has_lost_updates = !rolled_back.empty() && any_lost(updates);
  const std::string and_updates =
      has_lost_updates ? " The final values show " + lost_updates_text(workloads, updates) + "."
                       : "";
  if (any_lost(writes)) {
    return Finding{.harm = lost_writes_sentence(result, writes),
                   .tone = Tone::bad,
                   .chart = "consistency",
                   .of = writes.front().name,
                   .cause = cause_of_loss(member_at(result, {"diagnosis"}), writes.front().name),
                   .caveats = and_updates};
  }
  if (any_lost(rolled_back)) {
    const Ranked& worst = rolled_back.front();
    return Finding{fmt::format("{}{} never reached the store, and so {} rolled back.{}",
                               wording::counted(worst.value, "acknowledged write"),
                               workloads.size() > 1 ? " of " + worst.name : "",
                               worst.value == 1 ? "was" : "were", and_updates),
                   Tone::bad, "consistency"};
  }
  if (has_lost_updates) {
    return Finding{lost_updates_text(workloads, updates) +
                       ": requests read the same row and then overwrote each other.",
                   Tone::bad, "consistency"};
  }
  const auto wrote = [](const Json& workload) {
    return number_at(workload, {"phases", "all", "kinds", "put", "ok"}) > 0 ||
           number_at(workload, {"phases", "all", "kinds", "read_modify_write", "ok"}) > 0;
  };
  if (writes.empty() || any_lost(updates) || member_at(result, {"faults"}).empty() ||
      !(std::ranges::any_of(workloads, wrote) || was_checked(result, writes.front().name))) {
    return std::nullopt;
  }
  for (const auto& [name, service] : member_at(result, {"services"}).items()) {
    if (name == writes.front().name && service.contains("writes_untracked")) return std::nullopt;
    if (const double stranded = number_at(service, {"stranded_writes"}); stranded > 0) {
      return Finding{fmt::format("No acknowledged write is lost yet, but {} of them are "
                                 "only on nodes of {} that are still down.",
                                 wording::number(stranded), name),
                     Tone::plain, "consistency", name};
    }
  }
  Finding none{"No acknowledged write was lost.", Tone::good, "consistency"};
  double applied = 0;
  for (const Json& each : result.at("services"))
    applied += each.value("unacknowledged_writes_applied", 0.0);
  if (applied > 0)
    none.caveats = fmt::format(" {} took effect despite an error or a timeout.",
                               wording::counted(applied, "write"));
  for (const auto& [name, service] : result.at("services").items()) {
    const std::string risk = string_at(service, {"risks", "lost_writes"});
    if (risk.empty()) continue;
    none.harm = fmt::format("No acknowledged write was lost in {}, but {} can lose some.",
                            number_at(result, {"trials"}) > 1 ? "these trials" : "this run", name);
    none.cause = wording::sentence(risk);
    none.tone = Tone::plain;
    break;
  }
  return none;
}

std::string dirty_reads_text(const Json& service) {
  const double reads = number_at(service, {"dirty_reads"});
  if (!(reads > 0)) return "";
  return wording::counted(reads, "dirty read") +
         " returned an unacknowledged write that was then rolled back.";
}

}  // namespace faultline
