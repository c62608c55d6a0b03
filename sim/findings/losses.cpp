// What a run has lost: writes rolled back, writes discarded in a conflict, and lost updates.
#include "sim/findings/topics.hpp"
#include "sim/summary/loss_window.hpp"

namespace faultline::findings {
namespace {

/// Counts the lost updates of all workloads together.
struct LostUpdates {
  Measured lost = 0, updates = 0;
  std::string workload{};  ///< if only one of several has lost any
  std::string example{}, because{};
  FAULTLINE_FINDING("lost_updates", lost, updates, workload, example, because)

  std::string clause() const {
    return wording::counted(lost, "lost update") + joined_by("for", workload) +
           (updates >= lost ? " among " + wording::counted(updates, "read-modify-write") : "");
  }
  Sentences caveat() const { return lost > 0 ? "The final values show " + clause() + "." : ""; }
  Finding text() const {
    return {.harm = clause() + ": " +
                    (example.empty() ? "requests read the same row and then overwrote each other"
                                     : example) +
                    ".",
            .tone = Tone::bad,
            .chart = "consistency",
            .cause = !because.empty()
                         ? wording::sentence(because)
                         : "No transaction or compare-and-set made the read and the write atomic."};
  }
};

struct NoLostUpdates {
  Measured updates;
  FAULTLINE_FINDING("no_lost_updates", updates)

  Finding text() const {
    const Sentences text =
        "No update was lost among " + wording::counted(updates, "read-modify-write") + ".";
    return {text + "Without compare-and-set, one is lost when two clients modify a row at once.",
            Tone::plain, "consistency"};
  }
};

struct LostWrites {
  struct Other {
    std::string service;
    Measured lost;
    FAULTLINE_FIELDS(service, lost)
  };
  std::string service;
  std::string workload;  ///< if only one of several has lost any
  Measured lost, rolled_back, discarded;
  summary::LossCause cause;
  LostUpdates updates;
  std::vector<Other> others{};  ///< those that lost some, and one that lost none
  Measured never_stored{};      ///< These were lost in front of the stores.
  FAULTLINE_FINDING("lost_writes", service, workload, lost, rolled_back, discarded, cause, updates,
                    others, never_stored)

  Finding text() const {
    Names rest;
    for (const Other& each : others)
      rest.push_back(each.service + " lost " +
                     (each.lost > 0 ? wording::number(each.lost) : "none"));
    if (never_stored > 0)
      rest.push_back(wording::number(never_stored) + " more never reached a store");
    return {
        .harm = fmt::format("The service {} lost {}{}{}{}.", service,
                            wording::counted(lost, "acknowledged write"), joined_by("of", workload),
                            cause.cause == LossKind::purged_tombstone
                                ? ""
                                : kinds_of_loss_text(rolled_back, discarded),
                            rest.empty() ? "" : " (" + wording::listed(rest) + ")"),
        .tone = Tone::bad,
        .chart = "consistency",
        .of = service,
        .cause = loss_cause_text(cause),
        .caveats = updates.caveat()};
  }
};

/// A cache or a queue in front of the store acknowledged them.
struct WritesNeverStored {
  std::string workload;
  Measured lost;
  LostUpdates updates;
  FAULTLINE_FINDING("writes_never_stored", workload, lost, updates)

  Finding text() const {
    return {fmt::format("{}{} never reached the store, and so {} rolled back.",
                        wording::counted(lost, "acknowledged write"), joined_by("of", workload),
                        lost == 1 ? "was" : "were") +
                updates.caveat(),
            Tone::bad, "consistency"};
  }
};

struct StrandedWrites {
  std::string service;
  Measured writes;
  FAULTLINE_FINDING("stranded_writes", service, writes)

  Finding text() const {
    return {fmt::format("No acknowledged write is lost yet, but {} of them are only on nodes of {} "
                        "that are still down.",
                        wording::number(writes), service),
            Tone::plain, "consistency", service};
  }
};

struct NoLostWrites {
  Measured trials;
  Measured unacknowledged_applied = 0;
  std::string at_risk{}, risk{};  ///< a service that can lose some, and why
  bool kept_siblings = false;
  summary::LossWindow window{};
  summary::Keyed<std::string>
      lost_by{};  ///< A service without a risk loses writes in these faults.
  FAULTLINE_FINDING("no_lost_writes", trials, unacknowledged_applied, at_risk, risk, kept_siblings,
                    window, lost_by)

  Finding text() const {
    Finding found{"No acknowledged write was lost.", Tone::good, "consistency"};
    if (unacknowledged_applied > 0)
      found.aside = fmt::format("{} took effect despite an error or a timeout.",
                                wording::counted(unacknowledged_applied, "write"));
    if (kept_siblings)
      found.cause = "Concurrent writes were kept as siblings, which clients have to merge.";
    if ((risk.empty() && lost_by.empty()) || kept_siblings) return found;
    found.harm = fmt::format("No acknowledged write was lost in {}, but {} can lose some{}.",
                             trials > 1 ? "these trials" : "this run", at_risk,
                             joined_by("through", losing_faults_text(lost_by)));
    if (!risk.empty()) found.cause = wording::sentence(risk);
    if (window.writes >= 1)
      found.cause += fmt::format("Writes at risk: up to {}/s x {} of lag = {}.",
                                 wording::rounded(window.write_rate, 2),
                                 wording::duration(window.lag), wording::rounded(window.writes, 2));
    found.tone = Tone::plain;
    return found;
  }
};

LostUpdates lost_updates_in(const Summary& run) {
  LostUpdates all;
  const auto losers =
      ranking(run.workloads, [](const Workload& each) { return each.all().lost_updates; });
  for (const Workload* each : losers) {
    if (each->all().lost_updates == 0) break;
    all.lost = all.lost + each->all().lost_updates;
    all.updates = all.updates + each->all().kinds["read_modify_write"].ok;
  }
  if (losers.size() > 1 && all.lost == losers[0]->all().lost_updates)
    all.workload = losers[0]->name;
  if (!losers.empty()) all.example = losers[0]->examples("lost_update");
  all.because = run.isolation("loses_because");
  for (const Service& each : run.services) {
    if (all.because.empty() && each.all().numbers("conflicts") > 0)
      all.because = fmt::format(
          "nothing made the read and the write atomic across the replicas of {}, which accept "
          "writes independently",
          each.name);
    if (!(each.all().numbers("late_writes") > 0)) continue;
    all.because = fmt::format(
        "the lock had expired (ttl) before {} sent {}, and no fencing token was checked (fencing)",
        each.name, wording::counted(each.all().numbers("late_writes"), "write"));
  }
  return all;
}

Finding lost_writes(const Summary& run, const std::vector<const Service*>& losers,
                    const LostUpdates& updates) {
  const auto lost = [](const Workload& each) {
    return each.all().rolled_back_writes + each.all().discarded_writes;
  };
  const auto writers = ranking(run.workloads, lost);
  const bool has_one_writer = writers.size() > 1 && lost(*writers[0]) > 0 && lost(*writers[1]) == 0;
  const Service& worst = *losers.front();
  LostWrites facts{worst.name,
                   has_one_writer ? writers[0]->name : "",
                   worst.all().lost_writes,
                   worst.all().rolled_back_writes,
                   worst.all().discarded_writes,
                   run.diagnosis.losses(worst.name),
                   updates};
  for (const Service* each : std::span(losers).subspan(1)) {
    if (each->all().lost_writes > 0 || each == losers.back())
      facts.others.push_back({each->name, each->all().lost_writes});
  }
  facts.never_stored = run.writes_never_stored();
  return finding(facts);
}

}  // namespace

std::string kinds_of_loss_text(double rolled_back, double discarded) {
  if (rolled_back > 0 && discarded > 0)
    return fmt::format(": {} rolled back, {} discarded in a conflict", wording::number(rolled_back),
                       wording::number(discarded));
  const char* const all = rolled_back + discarded > 1 ? ", all" : ", which was";
  if (rolled_back > 0) return fmt::format("{} rolled back", all);
  return discarded > 0 ? fmt::format("{} discarded in a conflict", all) : "";
}

std::string losing_faults_text(const summary::Keyed<std::string>& faults) {
  std::string text;
  for (const auto& [key, fault] : faults) text += (text.empty() ? "" : " or ") + fault;
  return text;
}

std::string loss_cause_text(const summary::LossCause& loss) {
  const std::string split = "It had two leaders at once (split brain)";
  const std::string resumed =
      "The leader came back without them before a failover, and its replicas ";
  const std::map<LossKind, std::string> causes{
      {LossKind::deposed_leader, split + ", and what only the old one had accepted was dropped"},
      {LossKind::conflict,
       "Replicas accepted writes to a key unaware of each other, and the last writer won"},
      {LossKind::sibling_limit,
       "Siblings piled up, since clients wrote without reading and merging them first"},
      {LossKind::clock,
       "Clocks differed, so later writes lost to earlier ones with higher timestamps"},
      {LossKind::failover, "The node that took over as leader did not have them"},
      {LossKind::stopped_successor,
       "The node that took over had stopped replicating when its leader lost data"},
      {LossKind::leader_restart, resumed + "copied it"},
      {LossKind::replication_stopped, resumed + "stopped replicating and kept their data"},
      {LossKind::purged_tombstone,
       "They were deletes, and an old row replaced each once its tombstone was dropped (gc_grace)"},
      {LossKind::restart, "The nodes that had them lost their data in a crash"}};
  const std::string end = loss.because.empty() ? "." : "; " + loss.because + ".";
  if (loss.split_brain && (!loss.cause || loss.cause == LossKind::conflict)) return split + end;
  return loss.cause ? causes.at(*loss.cause) + end : "";
}

std::optional<Finding> finding_of_losses(const Summary& run) {
  const auto stores =
      ranking(run.services, [](const Service& each) { return each.all().lost_writes; });
  const auto writers =
      ranking(run.workloads, [](const Workload& each) { return each.all().rolled_back_writes; });
  const LostUpdates counted = lost_updates_in(run);
  // Results of releases without rolled_back_writes count plain writes among lost updates.
  const LostUpdates updates = writers.empty() ? LostUpdates{} : counted;
  if (!stores.empty() && stores[0]->all().lost_writes > 0) return lost_writes(run, stores, updates);
  if (!writers.empty() && writers[0]->all().rolled_back_writes > 0)
    return finding(WritesNeverStored{among_several(run, *writers[0]),
                                     writers[0]->all().rolled_back_writes, updates});
  if (updates.lost > 0) return finding(updates);
  const Requests& only = run.workloads.front().all().kinds["read_modify_write"];
  if (run.faults.empty() && run.workloads.size() == 1 && only.ok > 0 && counted.lost == 0 &&
      !stores.empty() && !stores[0]->keeps_siblings && !stores[0]->writes_untracked)
    return finding(NoLostUpdates{only.ok});
  if (stores.empty() || counted.lost > 0 || (run.faults.empty() && !stores[0]->keeps_siblings) ||
      stores[0]->writes_untracked)
    return std::nullopt;
  // A store that nobody writes to has no verdicts.
  const summary::Check* check = run.strongest_check(stores[0]->name);
  // Only this check sees the lost updates of counters and sets.
  if (check != nullptr && check->name.starts_with("strong_eventual") && !check->passed())
    return std::nullopt;
  const auto wrote = [](const Workload& each) {
    return each.all().kinds["put"].ok > 0 || each.all().kinds["read_modify_write"].ok > 0;
  };
  if (std::ranges::none_of(run.workloads, wrote) &&
      (check == nullptr || check->verdict == summary::Verdict::unknown))
    return std::nullopt;
  NoLostWrites none{run.trials};
  // Siblings are no protection against that.
  const bool has_crash = std::ranges::any_of(run.faults, [](const summary::Fault& each) {
    return each.kind.contains("crash") || each.kind == "region_outage";
  });
  for (const Service& each : run.services) {
    if (each.stranded_writes > 0) return finding(StrandedWrites{each.name, each.stranded_writes});
    none.unacknowledged_applied =
        none.unacknowledged_applied + each.unacknowledged_writes_applied.value_or(0);
    none.kept_siblings |= !has_crash && each.keeps_siblings && each.all().numbers("conflicts") > 0;
    if (!none.risk.empty() || each.risk("lost_writes").empty()) continue;
    none.at_risk = each.name;
    none.risk = each.risk("lost_writes");
    none.window = loss_window(run, each);
  }
  // A guarantee names its own conditions.
  if (none.risk.empty() && stores[0]->guaranteed.empty() && !stores[0]->writes_lost_by.empty()) {
    none.at_risk = stores[0]->name;
    none.lost_by = stores[0]->writes_lost_by;
  }
  return finding(none);
}

}  // namespace faultline::findings
