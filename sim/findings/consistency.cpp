// A run's stale reads and the verdicts of its consistency checks.
#include <fmt/ranges.h>

#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

using summary::Check;

constexpr const char* no_order = "no order of its operations explains what reads returned";

std::string joined_clauses(Names clauses) {
  std::erase(clauses, "");
  return fmt::format("{}", fmt::join(clauses, "; "));
}

/// The textbook name of an anomaly, with the checker's name where that is Adya's.
std::string anomaly_text(const std::string& anomaly) {
  const std::map<std::string, std::string> names{{"G0", "dirty write"},
                                                 {"G1a", "aborted read"},
                                                 {"G1b", "intermediate read"},
                                                 {"G1c", "circular information flow"},
                                                 {"G-single", "read skew"},
                                                 {"G2-item", "write skew"},
                                                 {"OTV", "a vanishing transaction"}};
  if (anomaly == "lost-update") return "a lost update";
  if (anomaly.ends_with("-realtime")) return "a violation of real-time order (" + anomaly + ")";
  if (anomaly.ends_with("-process")) return "a violation of session order (" + anomaly + ")";
  return names.contains(anomaly) ? names.at(anomaly) + " (" + anomaly + ")"
                                 : "the anomaly " + anomaly;
}

/// The strongest check of each store, and the other checks that are violated.
struct Verdicts {
  std::string model{};  ///< The strongest check tested this consistency model.
  Names holding{}, violating{}, other_violations{};
  Measured checked = 0, trials{}, dirty_reads{};
  bool sampled = false, lost_writes = false, guaranteed = true;
  bool promised = true;   ///< the settings are meant to give it
  std::string caveat{};   ///< why they do not
  std::string anomaly{};  ///< It broke the weakest isolation level that is violated.
  summary::Keyed<std::string> assumes{};  ///< These are the conditions of the guarantee.
  Measured inverted_reads{};
  std::string inverted_because{};
  bool without_faults = false;  ///< Reads were stale or inverted before the first fault, too.
  FAULTLINE_FINDING("consistency", model, holding, violating, other_violations, checked, trials,
                    dirty_reads, sampled, lost_writes, guaranteed, promised, caveat, anomaly,
                    assumes, inverted_reads, inverted_because, without_faults)

  std::string property() const { return property_checked_by(model); }

  const char* evidence() const {
    return sampled ? " in a sample" : (trials > 1 ? " in these trials" : " in this run");
  }

  /// "store is linearizable", "a is not serializable, b is"
  std::string guarantee() const {
    const auto are = [](const Names& names) {
      return wording::listed(names) + (names.size() > 1 ? " are" : " is");
    };
    const char* const scope = sampled ? " in a sample" : "";
    if (!violating.empty())
      return fmt::format("{} not {}{}", are(violating), property(),
                         holding.empty() ? "" : ", " + are(holding) + scope);
    if (holding.empty()) return "";
    if (property() == "convergent") return are(holding) + " convergent";
    if (lost_writes)
      return fmt::format("{} {} only because no read met a lost write", are(holding), property());
    return fmt::format(
        "{} {}{}{}{}", are(holding), property(), guaranteed ? scope : evidence(),
        checked > 0 ? " (" + wording::counted(checked, "operation") + " checked)" : "",
        promised
            ? ""
            : ", but the settings do not guarantee that" + (caveat.empty() ? "" : ": " + caveat));
  }

  std::string others() const {
    // Replicas that differ at the end are no anomaly that a client saw.
    if (other_violations == Names{"convergence"})
      return "some replicas still differed when the run ended";
    Names names;
    for (const std::string& each : other_violations)
      names.push_back('"' + wording::in_words(each) + '"');
    if (names.size() < 2) return names.empty() ? "" : "the check " + names[0] + " is violated";
    return "the checks " + wording::listed(names) + " are violated";
  }

  Finding text() const {
    const std::string text = joined_clauses({guarantee(), others()});
    Finding found{guarantee().empty() ? wording::sentence(text) : "Consistency: " + text + ".",
                  Tone::bad, "consistency", violating.empty() ? "" : violating[0]};
    if (violating.empty() && !holding.empty())
      found.tone = other_violations.empty() && !lost_writes ? Tone::good : Tone::plain;
    found.is_detail = found.tone != Tone::bad &&
                      (other_violations.empty() || other_violations == Names{"convergence"});
    if (inverted_reads > 0)
      found.cause = fmt::format(
          "No read was stale, but there {} {}: {}.", inverted_reads == 1 ? "was" : "were",
          wording::counted(inverted_reads, "inverted read"),
          inverted_because.empty()
              ? "a read missed an unfinished write that an earlier read had returned"
              : inverted_because);
    if (inverted_reads > 0 && without_faults)
      found.cause += "That happened before the first fault too.";
    if (!violating.empty() && anomaly.empty() && !(inverted_reads > 0))
      found.cause = wording::sentence(no_order);
    if (dirty_reads > 0)
      found.cause = wording::counted(dirty_reads, "dirty read") +
                    " returned an unacknowledged write that was then rolled back.";
    if (guaranteed) found.caveats = guarantee_caveat(assumes);
    if (!anomaly.empty()) found.harm += "The checker found " + anomaly_text(anomaly) + ".";
    return found;
  }
};

struct StaleReads {
  std::string workload, phase;
  Measured share, share_before, max_age;
  std::optional<summary::StaleSource> source;
  Verdicts verdicts;
  std::optional<Episode> episode{};  ///< if that tells the time better than the phase does
  bool has_cache = false;            ///< Then the store may not be to blame.
  std::string when{};                ///< It is the phase in words.
  FAULTLINE_FINDING("stale_reads", workload, phase, share, share_before, max_age, source, verdicts,
                    episode, when)

  Finding text() const {
    const bool is_usual = phase != "all" && phase != "before" && share < 1.1 * share_before;
    std::string stale =
        fmt::format("{} of reads were stale{}{}", wording::percent(is_usual ? share_before : share),
                    joined_by("for", workload), is_usual ? " even without faults" : when);
    if (phase != "all" && !is_usual && share_before < share)
      stale += fmt::format(" ({} before)", wording::percent(share_before));
    // A read right after a write misses it by no time at all.
    if (max_age >= 1e-5)
      stale += (is_usual ? ", and" + when : ",") + " by up to " + wording::duration(max_age);
    if (!source)
      return {wording::sentence(joined_clauses(
                  {stale, has_cache ? "" : verdicts.guarantee(), verdicts.others()})),
              Tone::bad, "staleness"};
    // The store behind a stale cache is not to blame.
    const std::string checks = joined_clauses(
        {source->source == StaleKind::cache ? "" : verdicts.guarantee(), verdicts.others()});
    return {.harm = episode ? findings_of_episode(*episode, !workload.empty()).front().harm
                            : wording::sentence(stale),
            .tone = Tone::bad,
            .chart = "staleness",
            .cause = stale_source_text(*source) + ".",
            .aside = checks.empty() ? "" : "Consistency: " + checks + "."};
  }
};

struct OwnWrites {
  std::string workload, phase;
  Measured missed;
  std::optional<summary::StaleSource> source{};
  std::string risk{};    ///< why the settings allow a miss
  std::string when{};    ///< It is the phase in words.
  bool rereads = false;  ///< The users repeated a read, and did not write.
  FAULTLINE_FINDING("own_writes", workload, phase, missed, source, risk, when, rereads)

  Finding text() const {
    const std::string users = "users" + joined_by("of", workload);
    if (missed > 0) {
      return {.harm = fmt::format(
                  "{} of {} {}{}.", wording::percent(missed), users,
                  rereads ? "saw time run backwards: their second read was older than their first"
                          : "did not see their own write",
                  when),
              .tone = Tone::bad,
              .chart = "staleness",
              .cause = source ? wording::sentence(stale_cause_text(*source)) : ""};
    }
    if (rereads)
      return {fmt::format("No {} saw time run backwards in this run.", users), Tone::good,
              "staleness"};
    return {fmt::format("All {} saw their own write{}.", users,
                        joined_by("in this run, but that is not guaranteed:", risk)),
            risk.empty() ? Tone::good : Tone::plain, "staleness"};
  }
};

/// Where a workload's stale reads came from: in `episode`, or else in the whole run.
std::optional<summary::StaleSource> stale_source(const Summary& run, const Workload& workload,
                                                 const Episode* episode) {
  if (episode != nullptr && episode->stale) return episode->stale;
  if (!run.diagnosis.stale.contains(workload.name)) return std::nullopt;
  return run.diagnosis.stale(workload.name);
}

Verdicts verdicts_of(const Summary& run) {
  Verdicts all{.trials = run.trials};
  for (const summary::Pacelc& each : run.measured) {
    const Service& store = run.services[each.name];
    const Check* check = run.strongest_check(store.name);
    if (check == nullptr || (!all.model.empty() && check->model() != all.model)) continue;
    all.model = check->model();
    if (check->violated()) all.violating.push_back(store.name);
    all.sampled |= check->verdict == summary::Verdict::valid_in_sample;
    if (!check->passed() || !run.has_reads_and_writes()) continue;
    all.holding.push_back(store.name);
    all.lost_writes |= store.all().lost_writes > 0;
    all.checked = all.checked + check->checked;
    if (all.caveat.empty()) all.caveat = store.claims_caveat;
    if (all.caveat.empty()) all.caveat = store.risk("stale_reads");
    if (all.caveat.empty() && !store.risk("lost_writes").empty())
      all.caveat = "a fault can lose acknowledged writes";
    if (all.caveat.empty() && store.risks && !store.risks->empty())
      all.caveat = store.risks->begin()->second;
    const bool is_claimed = store.claims.partition != "A" && store.claims.otherwise != "L";
    if (all.caveat.empty() && is_claimed) all.caveat = store.not_guaranteed;
    all.promised &= all.caveat.empty() && is_claimed;
    all.guaranteed &= check->guaranteed;
    all.assumes.insert(store.guarantee_assumes.begin(), store.guarantee_assumes.end());
  }
  if (!all.violating.empty()) {
    const Service& store = run.services[all.violating[0]];
    all.dirty_reads = store.dirty_reads;
    all.inverted_because = store.risk("inverted_reads");
    for (const Workload& each : run.workloads) {
      if (each.target != store.name && run.measured.contains(each.target)) continue;
      all.without_faults |=
          each.before().stale_reads > 0 || each.before().numbers("inverted_reads") > 0;
      all.inverted_reads =
          all.inverted_reads.value_or(0) + each.all().numbers("inverted_reads").value_or(0);
    }
  }
  for (const Check& check : run.checks) {  // a monitor has findings of its own
    if (all.violating.empty() && check.service.empty() && check.violated())
      all.other_violations.push_back(check.name);
    if (!check.anomalies.empty()) all.anomaly = check.anomalies.front();
  }
  return all;
}

bool is_shown(std::string_view id, const Findings& findings) {
  return std::ranges::any_of(findings,
                             [&](const Finding& each) { return each.id == id && !each.is_detail; });
}

/// Why the strongest check failed. It follows "not linearizable".
std::string violation_text(const Summary& run, const Verdicts& all, const Findings& told) {
  const auto stalest =
      ranking(run.workloads, [](const Workload& each) { return each.all().stale_reads; });
  const bool has_fault = std::ranges::any_of(
      run.faults, [](const summary::Fault& each) { return !wording::is_change(each.kind); });
  const std::string when = has_fault && all.without_faults ? ", even before the fault" : "";
  if (!all.anomaly.empty()) return ": " + anomaly_text(all.anomaly);
  if (!stalest.empty() && stalest[0]->all().stale_reads > 0) {
    if (is_shown("stale_reads", told) || is_shown("own_writes", told))
      return when + ", because of the stale reads";
    const Workload& workload = *stalest[0];
    const auto own = std::ranges::find_if(run.diagnosis.episodes, [&](const Episode& each) {
      return each.of == workload.name && each.stale;
    });
    const auto source =
        stale_source(run, workload, own == run.diagnosis.episodes.end() ? nullptr : &*own);
    const std::string because = !source ? ""
                                : source->source == StaleKind::cache
                                    ? ", from the cache " + source->of
                                    : joined_by("since", source->because);
    return fmt::format(
        "{}: {} of {} reads {} stale{}", when, wording::number(workload.all().stale_reads),
        wording::rounded(workload.all().stale_reads / workload.all().stale_fraction, 2),
        workload.all().stale_reads == 1 ? "was" : "were", because);
  }
  if (run.losses_found() > 0) return ", because acknowledged writes were lost";
  if (!(all.inverted_reads > 0)) return fmt::format(": {}", no_order);
  return when + ": a read missed an unfinished write that an earlier read had returned";
}

}  // namespace

Sentences guarantee_caveat(const summary::Keyed<std::string>& assumes, const std::string& of) {
  Names clauses;
  // This order puts the protocol before the faults.
  for (const auto& [key, clause] : assumes) clauses.insert(clauses.begin(), clause);
  if (clauses.empty()) return "";
  return fmt::format("The guarantee{} assumes that {}.", joined_by("of", of),
                     wording::listed(clauses));
}

std::string outcome_of(const Check& check) {
  constexpr std::array outcomes{"unknown", "not violated", "not violated in a sample", "violated"};
  return check.guaranteed ? "guaranteed" : outcomes.at(static_cast<std::size_t>(check.verdict));
}

std::string verdict_text(const Summary& run, const Findings& told) {
  if (!run.isolation("level").empty()) return isolation_verdict_text(run);
  const Verdicts all = verdicts_of(run);
  const std::string of =
      run.measured.size() > 1
          ? " (" + wording::listed(all.violating.empty() ? all.holding : all.violating) + ")"
          : "";
  if (!all.violating.empty()) {
    return is_shown("consistency", told)
               ? ""
               : wording::sentence("not " + all.property() + of + violation_text(run, all, told));
  }
  if (all.holding.size() != 1 || all.lost_writes) return "";
  if (all.guaranteed)
    return (wording::sentence(all.property() + of + ", as the settings guarantee") +
            guarantee_caveat(all.assumes))
        .text();
  return wording::sentence(all.property() + of + all.evidence() +
                           (all.promised ? "" : ", but not guaranteed"));
}

std::string pacelc_text(const summary::Pacelc& measured) {
  const bool by_abadi = !measured.partition_by_abadi.empty();
  const std::string partition = by_abadi ? measured.partition_by_abadi : measured.partition;
  Names parts;
  if (!partition.empty()) parts.push_back(partition == "-" ? "neither PA nor PC" : "P" + partition);
  if (!measured.otherwise.empty())
    parts.push_back(measured.otherwise == "-" ? "neither EL nor EC" : "E" + measured.otherwise);
  if (parts.empty()) return "unknown";
  return fmt::format("{}{}{}",
                     fmt::join(parts, partition == "-" || measured.otherwise == "-" ? ", " : "/"),
                     by_abadi ? " (Abadi)" : "", measured.sampled ? " in a sample" : "");
}

std::string stale_cause_text(const summary::StaleSource& stale) {
  return stale.because.empty() || stale.source == StaleKind::cache ? stale_source_text(stale)
                                                                   : stale.because;
}

std::optional<Finding> finding_of_own_writes(const Summary& run, const Episodes& stale) {
  const bool rereads = std::ranges::any_of(run.workloads, [](const Workload& each) {
    return each.all().numbers("backward_reads").known();
  });
  const auto missed = [&](const Requests& each) {
    return each.numbers(rereads ? "backward_reads" : "missed_own_writes");
  };
  const auto readers =
      ranking(run.workloads, [&](const Workload& each) { return missed(each.all()); });
  if (readers.empty()) return std::nullopt;
  const Workload& workload = *readers.front();
  const Requests& worst = *ranking(workload.phases, missed).front();
  const Requests& phase = missed(worst) > 1.25 * missed(workload.all()) ? worst : workload.all();
  OwnWrites facts{among_several(run, workload), phase.name, missed(phase)};
  facts.when = when_text(run, phase.name);
  facts.rereads = rereads;
  const auto own = std::ranges::find(stale, workload.name, &Episode::of);
  facts.source = stale_source(run, workload, own == stale.end() ? nullptr : *own);
  const Service& target = run.services[workload.target];
  facts.risk = target.risks ? target.risk("missed_own_writes") : run.risk("missed_own_writes");
  Finding found = finding(facts, workload.name);
  // These settings would let a read miss a write.
  if (facts.missed == 0 && facts.risk.empty()) found.cause = waits_text(target.waits_for);
  return found;
}

std::optional<Finding> finding_of_consistency(const Summary& run, const Episodes& stale) {
  const Verdicts verdicts = verdicts_of(run);
  const auto stalest = ranking(
      run.workloads, [](const Workload& each) { return each.stalest_phase().stale_fraction; });
  if (stalest.empty() || stalest[0]->stalest_phase().stale_fraction == 0) {
    if (verdicts.holding.empty() && verdicts.violating.empty() && verdicts.other_violations.empty())
      return std::nullopt;
    return finding(verdicts);
  }
  const Workload& workload = *stalest.front();
  const Requests& phase = workload.stalest_phase();
  // Under a fault, the stale reads are those of the fault's episode, and not the usual ones.
  const Episodes in_phase = run.episodes_in(phase.name);
  const auto rank = [&](const Episode* each) {
    if (!std::ranges::contains(in_phase, each)) return 0;
    return phase.name != "all" && !each->trigger.kind.empty() ? 2 : 1;
  };
  const Episode* best = nullptr;
  for (const Episode* each : stale) {
    if (each->of == workload.name && (best == nullptr || rank(each) > rank(best))) best = each;
  }
  StaleReads facts{among_several(run, workload),
                   phase.name,
                   phase.stale_fraction,
                   workload.before().stale_fraction,
                   phase.staleness.time_max,
                   stale_source(run, workload, best),
                   verdicts};
  facts.when = when_text(run, phase.name);
  facts.has_cache = std::ranges::any_of(
      run.services, [](const Service& each) { return each.all().numbers("hit_ratio").known(); });
  // A phase is named after all its faults, harmless or not.
  // Stray reads far apart tell no time.
  if (best != nullptr && ((rank(best) == 0 && best->times == 1) || run.faults.size() > 1))
    facts.episode = *best;
  if (auto& source = facts.source;
      source && source->lag > 0 && !facts.episode && phase.name != "all") {
    // The episode may outlast the phase that is told.
    const Service& store =
        run.services[source->filled_from.empty() ? source->of : source->filled_from];
    source->lag = store.phases[phase.name].numbers("replication_lag_mean");
  }
  return finding(facts, workload.name);
}

}  // namespace faultline::findings
