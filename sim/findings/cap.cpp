#include "sim/findings/cap.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"
#include "sim/run/metrics/pacelc.hpp"

namespace faultline::findings {
namespace {

std::string seconds_text(double time) { return wording::rounded(time, time < 100 ? 2 : 3) + " s"; }

/// That of the first episode whose reasons say anything.
std::string side_cause_text(const std::vector<cap::Side::Cause>& causes) {
  for (const auto& [reasons, filled] : causes) {
    Episode episode;
    episode.reasons = reasons;
    if (const std::string text = reasons_text(episode); !text.empty())
      return text + (filled ? "; waiting requests shut out others at " + limit_text(*filled) : "");
  }
  return "";
}

bool has_transactions(const cap::Survey& store) {
  return store.calm.verdict_of("strict_serializable").has_value();
}

/// What a side could not do at the end of a partition.
struct Denial {
  Names never, not_always;  ///< "read" and "write"
  double served_for = 0;    ///< in whole seconds
  bool wrote_at_first = true;
  FAULTLINE_FIELDS(never, not_always, served_for, wrote_at_first)

  explicit Denial(const cap::Side& side) {
    for (const cap::Access* each : {&side.reads, &side.writes}) {
      if (!(each->steady < served)) continue;
      (each->steady == 0 ? never : not_always).emplace_back(each == &side.reads ? "read" : "write");
      if (each->until >= 2) served_for = std::max(served_for, std::round(each->until.value));
    }
    wrote_at_first = !(side.writes.until < 2);
  }

  /// "read or write after the first 17 s", "write, nor always read"
  std::string text() const {
    std::string text = fmt::format("{}", fmt::join(never, " or "));
    if (served_for > 0) {
      text = fmt::format("{} after the first {:.0f} s", wrote_at_first ? text : "write, nor read",
                         served_for);
    }
    if (not_always.empty()) return text;
    return fmt::format("{}{}always {}", text, text.empty() ? "" : ", nor ",
                       fmt::join(not_always, " or "));
  }
};

struct Refused {
  std::string partition, side;
  bool on_all_sides;
  Denial denied;
  FAULTLINE_FIELDS(partition, side, on_all_sides, denied)

  static std::optional<Refused> of(const cap::Survey& store) {
    const cap::Row* const row = store.refusing();
    if (row == nullptr) return std::nullopt;
    const cap::Side& side = *std::ranges::find_if(row->sides, &cap::Side::is_refused);
    const Denial denied(side);
    const bool all_alike = std::ranges::all_of(row->sides, [&](const cap::Side& each) {
      const Denial other(each);
      return summary::tied_fields(other) == summary::tied_fields(denied);
    });
    return Refused{row->name, side.name,
                   row->availability == 0 || (row->sides.size() > 1 && all_alike), denied};
  }

  std::string text() const {
    const bool is_by_size = side == cap::minority_clients || side == cap::majority_clients;
    return fmt::format("{} could not {} ({})",
                       on_all_sides ? "clients on any side"
                       : is_by_size ? "clients in the " + side
                                    : "some clients",
                       denied.text(), partition);
  }
};

enum class AnomalyKind : std::uint8_t { lost, dirty, stale, not_linearizable, not_serializable };
constexpr auto names_of(AnomalyKind) {
  return std::array{"lost_writes", "dirty_reads", "stale_reads", "not_linearizable",
                    "not_strictly_serializable"};
}

struct StoreAnomaly {
  AnomalyKind kind;
  std::string partition, stale_cache;
  bool with_slow_link, without_partition;  ///< it is inconsistent then, too
  FAULTLINE_FIELDS(kind, partition, stale_cache, with_slow_link, without_partition)

  static std::optional<StoreAnomaly> of(const cap::Survey& store) {
    if (store.is_consistent()) return std::nullopt;
    const cap::Observed& calm = store.calm;
    const cap::Observed& run = store.anomalous() != nullptr ? *store.anomalous() : calm;
    const bool anyway = !run.has_lost() && !calm.is_consistent();
    const bool by_link = anyway && run.stale_reads > 0 && calm.stale_reads == 0;
    return StoreAnomaly{run.has_lost()                   ? AnomalyKind::lost
                        : run.dirty_reads > 0 && !anyway ? AnomalyKind::dirty
                        : run.stale_reads > 0            ? AnomalyKind::stale
                        : has_transactions(store)        ? AnomalyKind::not_serializable
                                                         : AnomalyKind::not_linearizable,
                        run.name, run.stale_cache, by_link, anyway && !by_link};
  }

  std::string text() const {
    constexpr std::array words{
        "lost acknowledged writes", "showed unacknowledged writes that were then rolled back",
        "served stale reads", "was not linearizable", "was not strictly serializable"};
    return fmt::format("{} ({}{})", words.at(static_cast<std::size_t>(kind)),
                       without_partition   ? "even without a partition"
                       : partition.empty() ? "no partition"
                                           : partition,
                       with_slow_link ? "; also with a slow link" : "");
  }
};

struct CapClass {
  std::string store, cap;
  summary::Pacelc pacelc;
  cap::Doubt doubt;
  std::optional<StoreAnomaly> anomaly;
  std::optional<Refused> refused;
  std::size_t runs;
  Measured replicas;
  bool with_direct_clients, guaranteed, transactions, needs_clocks, broker;
  summary::Keyed<std::string> assumes;  ///< These are the conditions of the guarantee.
  FAULTLINE_FINDING("cap_class", store, cap, pacelc, doubt, anomaly, refused, runs, replicas,
                    with_direct_clients, guaranteed, transactions, needs_clocks, broker, assumes)

  Finding text() const {
    const bool is_cp = doubt == cap::Doubt::none && refused && !anomaly;
    return {.harm = fmt::format("{}{} {}.",
                                with_direct_clients ? "With direct clients at every site, " : "",
                                store, predicate()),
            .caveats = is_cp && guaranteed ? guarantee_caveat(assumes) : ""};
  }

  std::string predicate() const {
    constexpr std::array doubts{
        "",
        "all its nodes are in one zone, so no client was on a minority's side",
        "its clients do not both read and write it, so nothing shows whether it is consistent",
        "no anomaly was seen, but its two nodes never failed over (add a third, or a witness)",
        "no anomaly was seen, but its partitions may have ended before a failover (--for)",
        "no partition forced a choice"};
    if (doubt != cap::Doubt::none)
      return fmt::format("has no class: {}", doubts.at(static_cast<std::size_t>(doubt)));
    const std::string seen = anomaly ? anomaly->text() : "";
    if (!refused) return "is AP: clients on every side were served, but it " + seen;
    if (anomaly) {
      const std::string neither =
          fmt::format("is neither CP nor AP: it {}, and yet {}", seen, refused->text());
      return broker ? neither
                    : fmt::format(
                          "{}. PACELC's {}", neither,
                          pacelc.partition_by_abadi == "A"
                              ? "PA means only that a partition costs it consistency"
                              : "PC means only that it refuses requests rather than lose writes");
    }
    if (broker)
      return fmt::format("is CP: it kept every acknowledged write in {} runs, but {}", runs,
                         refused->text());
    if (replicas == 1)
      return "keeps one replica of each key here, and so is CP: " + refused->text();
    return fmt::format("is CP: {} was not violated in {} runs{}, but {}",
                       guaranteed     ? "linearizability is guaranteed, and"
                       : transactions ? "strict serializability"
                                      : "linearizability",
                       runs, needs_clocks ? " (only because its clocks were exact)" : "",
                       refused->text());
  }
};

struct CapAlternatives {
  std::string store;
  std::vector<cap::Alternative> tried;
  FAULTLINE_FINDING("cap_alternatives", store, tried)

  Finding text() const {
    Names found;
    Names others;
    for (const cap::Alternative& each : tried) {
      others.push_back(each.name + (each.cap == "undecided" ? " (undecided)" : ""));
      if (!each.has_class()) continue;
      Names edits;
      for (const Names& edit : each.edits)
        edits.push_back(edit[1].empty() ? "default " + edit[0] : edit[0] + "=" + edit[1]);
      found.push_back(fmt::format(
          "{}{} is {}{}{}.", each.name,
          edits.empty() ? "" : fmt::format(" ({})", fmt::join(edits, ", ")), each.cap,
          each.cap == "CP" && each.needs_clocks ? " while its clocks are exact" : "",
          each.worse.empty() ? ""
                             : ", but worse in " + wording::listed(each.worse, each.worse.size())));
    }
    if (!found.empty()) return {fmt::format("{}", fmt::join(found, " "))};
    return {fmt::format(
        "No named configuration of {} was CP or AP: {}.", store,
        others.empty() ? "faultline has no other" : "cap tried " + wording::listed(others))};
  }
};

struct CapNotRecovered {
  std::string store, partition;
  std::uint64_t seed;
  Names kinds;
  double after;
  FAULTLINE_FINDING("cap_not_recovered", store, partition, seed, kinds, after)

  static std::optional<CapNotRecovered> of(const cap::Survey& store) {
    for (const cap::Row& row : store.partitions) {
      for (const cap::BriefTrial& each : row.trials) {
        if (!each.not_recovered.empty())
          return {{store.name, row.name, each.seed, each.not_recovered, row.duration - row.to}};
      }
    }
    return std::nullopt;
  }

  Finding text() const {
    return {fmt::format("{} did not recover: most {} still failed when the run ended, {:g} s after "
                        "a partition had healed ({}, seed {}).",
                        store, wording::listed(kinds), after, partition, seed),
            Tone::bad};
  }
};

/// Describes a design whose store has its class from other runs.
struct CapUsers {
  std::optional<StoreAnomaly> anomaly;
  std::optional<Refused> refused;
  FAULTLINE_FINDING("cap_users", anomaly, refused)

  Finding text() const {
    std::string seen = anomaly ? anomaly->text() : "showed no anomaly";
    if (anomaly && !anomaly->stale_cache.empty())
      seen += "; stale reads came from the cache " + anomaly->stale_cache;
    return {fmt::format("With its own users, as in the table, the design {}. In partitions, {}.",
                        seen, refused ? refused->text() : "all users were served")};
  }
};

struct CapLostWrites {
  std::string partition;
  Measured length, lost, rolled_back, discarded;
  summary::LossCause cause;
  std::string worst_partition;
  Measured max_lost;
  FAULTLINE_FINDING("cap_lost_writes", partition, length, lost, rolled_back, discarded, cause,
                    worst_partition, max_lost)

  Finding text() const {
    Finding found{fmt::format("A partition of {:g} s ({}) lost {}{}.", length, partition,
                              wording::counted(lost, "acknowledged write"),
                              kinds_of_loss_text(rolled_back, discarded)),
                  Tone::bad};
    found.cause = loss_cause_text(cause);
    if (max_lost > 1.2 * lost)
      found.caveats =
          fmt::format("Another ({}) lost {}.", worst_partition, wording::number(max_lost));
    return found;
  }
};

struct CapLossyVariant {
  std::string store, partition;
  Measured lost;
  summary::LossCause cause;
  FAULTLINE_FINDING("cap_lossy_variant", store, partition, lost, cause)

  Finding text() const {
    Finding found{fmt::format("{} is not CP: it lost {} ({}).", store,
                              wording::counted(lost, "acknowledged write"), partition)};
    found.cause = loss_cause_text(cause);
    return found;
  }
};

struct CapNotConverged {
  std::string partition;
  double after;
  FAULTLINE_FINDING("cap_not_converged", partition, after)

  Finding text() const {
    return {fmt::format("Its replicas still differed {:g} s after a partition had healed ({}).",
                        after, partition),
            Tone::bad};
  }
};

/// The writes of the side that is best placed to go on.
struct CapWritesKept {
  std::string partition, side;
  bool is_other_side;
  Measured availability, after;
  std::vector<cap::Side::Cause> cause;
  FAULTLINE_FINDING("cap_writes_kept", partition, side, is_other_side, availability, after, cause)

  Finding text() const {
    if (!availability.known()) return {"Its clients do not write."};
    const std::string kept = "No partition lost an acknowledged write";
    const std::string who = side == cap::majority_clients ? "the majority's writes"
                            : is_other_side               ? "the other side's writes"
                                                          : "writes";
    if (after < cap::min_interruption) return {fmt::format("{}, and {} went on.", kept, who)};
    const std::string harm =
        after > 0 ? fmt::format("{} needed {} to recover", who, seconds_text(after))
                  : fmt::format("{} of {} failed", wording::whole_percent(1 - availability), who);
    const std::string why = side_cause_text(cause);
    return {
        fmt::format("{}, but {} ({}){}{}.", kept, harm, partition, why.empty() ? "" : ": ", why)};
  }
};

struct CapWithoutPartition {
  Measured read_latency, write_latency, availability, lost_writes;
  FAULTLINE_FINDING("cap_without_partition", read_latency, write_latency, availability, lost_writes)

  Finding text() const {
    Names parts;
    if (read_latency.known()) parts.push_back("a read takes " + wording::duration(read_latency));
    if (write_latency.known()) parts.push_back("a write takes " + wording::duration(write_latency));
    if (availability < 0.99)
      parts.push_back(wording::whole_percent(1 - availability) + " of requests already fail");
    return {fmt::format("Without a partition, {}{}.", wording::listed(parts),
                        lost_writes > 0 ? "; concurrent writes are lost even then" : "")};
  }
};

/// What was lost, or else why the majority waited.
Finding finding_of_partitions(const cap::Survey& store) {
  if (const cap::Row* const row = store.anomalous(); row != nullptr && row->has_lost()) {
    const cap::Row& worst = *std::ranges::max_element(
        store.partitions, {}, [](const cap::Row& each) { return each.lost_writes.value; });
    return finding(CapLostWrites{row->name, row->to - row->from, row->lost_writes,
                                 row->rolled_back_writes, row->discarded_writes, row->loss_cause,
                                 worst.name, worst.lost_writes});
  }
  for (const cap::Row& row : store.partitions) {
    if (row.verdict_of("convergence") == summary::Verdict::invalid)
      return finding(CapNotConverged{row.name, row.duration - row.to});
  }
  const cap::Row& row = store.partitions.front();
  const bool is_other = row.sides.size() > 1 && row.sides.back().writes.availability.known();
  const cap::Side& side = is_other ? row.sides.back() : row.sides.front();
  return finding(CapWritesKept{row.name, side.name, is_other, side.writes.availability,
                               side.writes.after, side.cause});
}

}  // namespace

Findings findings_of_store(const cap::StoreAnswer& store) {
  const cap::Survey& direct = store.direct();
  Findings all{finding(
      CapClass{direct.name, direct.cap_class(), direct.pacelc(), direct.doubt(),
               StoreAnomaly::of(direct), Refused::of(direct), direct.runs, direct.calm.replicas,
               store.by_itself.has_value(), !direct.guaranteed.empty(), has_transactions(direct),
               direct.needs_clocks, direct.setup.broker, direct.calm.guarantee_assumes})};
  if (store.alternatives) all.push_back(finding(CapAlternatives{store.name, *store.alternatives}));
  if (store.lossy) {
    const cap::Row& row = *store.lossy->anomalous();
    all.push_back(
        finding(CapLossyVariant{store.lossy->name, row.name, row.lost_writes, row.loss_cause}));
  }
  if (const auto stuck = CapNotRecovered::of(store)) all.push_back(finding(*stuck));
  if (store.by_itself)
    all.push_back(finding(CapUsers{StoreAnomaly::of(store), Refused::of(store)}));
  all.push_back(finding_of_partitions(store));
  const cap::Calm& calm = store.calm;
  all.push_back(finding(CapWithoutPartition{calm.read_latency, calm.write_latency,
                                            calm.availability, calm.lost_writes}));
  return all;
}

std::string evidence_text(const cap::StoreAnswer& store) {
  const summary::Pacelc letters = store.direct().pacelc();
  const cap::Calm& calm = store.direct().calm;
  const char* const in_partition = letters.partition.empty()  ? "nothing showed a choice"
                                   : letters.partition == "A" ? "every side is served"
                                   : letters.partition_by_abadi == "A"
                                       ? "it gives up consistency"
                                       : "it refuses requests and loses no write";
  std::string otherwise = letters.otherwise.empty() ? "nothing was checked" : "no read was stale";
  if (calm.stale_reads > 0) {
    otherwise =
        wording::percent(calm.stale_reads / calm.reads) + " of the reads of busy keys were stale";
  } else if (letters.otherwise == "L") {
    otherwise =
        fmt::format("it was not {} either, at least while a link was slow",
                    has_transactions(store.direct()) ? "strictly serializable" : "linearizable");
  }
  return fmt::format("{}in a partition {}; otherwise {}",
                     store.by_itself ? "with direct clients, " : "", in_partition, otherwise);
}

std::string setup_text(const cap::Survey& store) {
  const cap::Setup& setup = store.setup;
  std::string text = setup.shards > 1 ? fmt::format("{} shards of ", setup.shards) : "";
  text += wording::counted(setup.nodes, "node") + " in ";
  text += setup.spans_regions          ? wording::listed(setup.places)
          : store.clients_on_all_sides ? fmt::format("{} zones", setup.places.size())
                                       : "one zone, so that no client is on a minority's side";
  text += fmt::format("; partitions of {:g} s", setup.partition_length);
  if (setup.broker) text += "; only producers are tested";
  if (!setup.library.empty()) text += "; clients behave as " + setup.library;
  if (setup.ordered)
    text += ", whose reads wait behind a stuck write while the server would still answer them";
  if (setup.round_robin) text += ", which goes on asking nodes that are cut off";
  if (!setup.library.empty() && !setup.of_design)
    text += " (for a well-tuned client: --set /workloads/clients/client=failover)";
  if (store.needs_clocks)
    text += "; wall clocks order its writes, so a wrong one breaks any guarantee";
  return text + (setup.assumes.empty() ? "" : "; assumes " + wording::listed(setup.assumes));
}

std::string access_text(const cap::Access& access) {
  if (!access.availability.known()) return "-";
  if (access.after >= cap::min_interruption && access.until_then >= 0.9) return "nearly all";
  if (access.after >= cap::min_interruption)
    return (access.until_then < 0.25 ? "after " : "all after ") + seconds_text(access.after);
  if (access.until >= cap::min_interruption)
    return (access.until_then < 0.75 ? "some for " : "only for ") + seconds_text(access.until);
  if (access.after.known()) return "yes";
  return access.until.known() ? "no" : wording::whole_percent(access.availability);
}

std::string cause_text(const cap::Side& side) { return side_cause_text(side.cause); }

}  // namespace faultline::findings
