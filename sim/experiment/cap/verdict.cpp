#include "sim/experiment/cap/verdict.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/cap/partitions.hpp"
#include "sim/experiment/findings/loss_findings.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/run/metrics/pacelc.hpp"
#include "sim/summary/wording.hpp"

namespace faultline::cap {
namespace {

bool has_lost(const Json& run) { return run.at("lost_writes") > 0; }

/// Whether it behaved as one copy would.
bool is_consistent(const Json& run) {
  const Json& verdicts = run.at("verdicts");
  return !has_lost(run) && (verdicts.empty() || (verdicts.front() != "invalid" &&
                                                 !verdicts.contains("strong_eventual")));
}

/// "read or write after 17 s", "write, nor always read"; empty if the side was served in the end.
std::string denied_to(const Json& side) {
  std::vector<std::string> wholly;
  std::vector<std::string> partly;
  double until = 0;
  for (const std::string verb : {"read", "write"}) {
    const double steady = number_at(side, {verb + "s", "steady"});
    if (steady < served) (steady == 0 ? wholly : partly).push_back(verb);
    if (steady == 0) until = std::max(until, number_at(side, {verb + "s", "until"}));
  }
  std::string text = fmt::format("{}", fmt::join(wholly, " or "));
  if (until >= 2) {
    const bool never_wrote = number_at(side, {"writes", "until"}) < 2;
    text =
        fmt::format("{} after the first {:.0f} s", never_wrote ? "write, nor read" : text, until);
  }
  if (partly.empty()) return text;
  return fmt::format("{}{}always {}", text, text.empty() ? "" : ", nor ",
                     fmt::join(partly, " or "));
}

/// Empty if service came back in every trial.
std::string recovery_sentence(const Json& store) {
  for (const Json& row : store.at("partitions")) {
    for (const Json& trial : row.at("trials")) {
      if (trial.at("not_recovered").empty()) continue;
      return fmt::format(
          "{} did not recover: most {} still failed when the run ended, {:g} s after a partition "
          "had healed ({}, seed {}).",
          string_at(store, {"name"}),
          wording::listed(trial.at("not_recovered").get<std::vector<std::string>>()),
          number_at(row, {"duration"}) - number_at(row, {"to"}), string_at(row, {"name"}),
          trial.at("seed").dump());
    }
  }
  return "";
}

class StoreVerdict {
 public:
  explicit StoreVerdict(const Json& store)
      : store_(store), calm_(store.at("calm")), rows_(store.at("partitions")) {
    for (const Json& row : rows_) {
      if (!is_consistent(row) &&
          (anomalous_ == nullptr || (has_lost(row) && !has_lost(*anomalous_))))
        anomalous_ = &row;
      for (const Json& side : row.at("sides")) {
        if (row.at("full") == false || !refusal_.empty() || denied_to(side).empty()) continue;
        const std::string name = string_at(side, {"name"});
        const bool is_by_size = name == minority_clients || name == majority_clients;
        const bool on_all_sides = row.at("availability") == 0 ||
                                  (row.at("sides").size() > 1 &&
                                   std::ranges::count(row.at("sides"), denied_to(side),
                                                      denied_to) == std::ssize(row.at("sides")));
        refusal_ = fmt::format("{} could not {} ({})",
                               on_all_sides ? "clients on any side"
                               : is_by_size ? "clients in the " + name
                                            : "some clients",
                               denied_to(side), string_at(row, {"name"}));
      }
    }
  }

  Json json() const {
    const auto [partition, why_partition] = in_partition();
    const auto [otherwise, why_otherwise] = without_partition();
    return {
        {"cap", cap_class()},
        {"pacelc", fmt::format("P{}/E{}", partition, otherwise)},
        {"evidence", fmt::format("in a partition {}; otherwise {}", why_partition, why_otherwise)},
        {"findings", std::vector{class_sentence(), partition_sentence(), calm_sentence()}}};
  }

  /// For a design whose store has its class from other runs.
  std::vector<std::string> findings_of_users() const {
    const Json& run = anomalous_ != nullptr ? *anomalous_ : calm_;
    std::string seen = consistent() ? "the design showed no anomaly" : anomaly("the design");
    if (run.contains("stale_cache"))
      seen += "; stale reads came from the cache " + string_at(run, {"stale_cache"});
    return {fmt::format("With its own users, as in the table, {}. In partitions, {}.", seen,
                        refusal_.empty() ? "all users were served" : refusal_),
            partition_sentence(), calm_sentence()};
  }

 private:
  bool consistent() const { return anomalous_ == nullptr && is_consistent(calm_); }

  /// Why the runs show no class; empty if they do.
  std::string doubt() const {
    if (refusal_.empty() && store_.at("clients_on_all_sides") == false)
      return "all its nodes are in one zone, so no client was on a minority's side";
    if (!consistent()) return "";
    if (!was_checked())
      return "its clients do not both read and write it, so nothing shows whether it is consistent";
    if (store_.at("is_pair") == true)
      return "no anomaly was seen, but its two nodes never failed over (add a third, or a witness)";
    if (store_.at("too_short") == true)
      return "no anomaly was seen, but its partitions may have ended before a failover (--for)";
    return refusal_.empty() ? "no partition forced a choice" : "";
  }

  bool was_checked() const {
    return !calm_.at("write_latency").is_null() && store_.at("guarantee") != "unchecked" &&
           (calm_.at("reads") > 0 || !calm_.at("verdicts").contains("linearizable"));
  }

  std::string cap_class() const {
    if (!doubt().empty()) return "undecided";
    return refusal_.empty() ? "AP" : consistent() ? "CP" : "neither";
  }

  std::string top_guarantee() const {
    return calm_.at("verdicts").contains("strict_serializable") ? "strictly serializable"
                                                                : "linearizable";
  }

  std::string anomaly(const char* subject = "it") const {
    const Json& run = anomalous_ != nullptr ? *anomalous_ : calm_;
    const std::string what = has_lost(run) ? "lost acknowledged writes"
                             : run.at("dirty_reads") > 0 && is_consistent(calm_)
                                 ? "showed unacknowledged writes that were then rolled back"
                             : run.at("stale_reads") > 0 ? "served stale reads"
                                                         : "was not " + top_guarantee();
    return fmt::format("{} {} ({})", subject, what,
                       has_lost(run) || is_consistent(calm_) ? run.value("name", "no partition")
                       : run.at("stale_reads") > 0 && calm_.at("stale_reads") == 0
                           ? run.value("name", "") + "; also with a slow link"
                           : "even without a partition");
  }

  std::string class_sentence() const {
    const std::string name = string_at(store_, {"name"});
    const std::string held = fmt::format(
        "{} in {} runs{}",
        store_.at("guaranteed").is_string() ? "linearizability is guaranteed, and was not violated"
        : top_guarantee() == "linearizable" ? "linearizability was not violated"
                                            : "strict serializability was not violated",
        store_.at("runs").dump(),
        store_.at("needs_clocks") == true ? " (only because its clocks were exact)" : "");
    const std::string found = cap_class();
    if (found == "CP" && calm_.at("replicas") == 1)
      return fmt::format("{} keeps one replica of each key here, and so is CP: {}.", name,
                         refusal_);
    if (found == "CP") return fmt::format("{} is CP: {}, but {}.", name, held, refusal_);
    if (found == "AP")
      return fmt::format("{} is AP: clients on every side were served, but {}.", name, anomaly());
    if (found == "neither")
      return fmt::format(
          "{} is neither CP nor AP: {}, and yet {}. {}.", name, anomaly(), refusal_,
          in_partition().first == 'A'
              ? "PACELC's PA means only that a partition costs it consistency"
              : "PACELC's PC means only that it refuses requests rather than lose writes");
    return fmt::format("{} has no class: {}.", name, doubt());
  }

  /// What was lost, or else why the majority waited.
  std::string partition_sentence() const {
    if (anomalous_ != nullptr && has_lost(*anomalous_)) {
      const Json& row = *anomalous_;
      std::string cause = string_at(row, {"loss_cause"});
      const auto lost = [](const Json& each) { return number_at(each, {"lost_writes"}); };
      if (const Json& worst = *std::ranges::max_element(rows_, {}, lost);
          lost(worst) > 1.2 * lost(row)) {
        cause += fmt::format(" Another ({}) lost {}.", string_at(worst, {"name"}),
                             wording::number(lost(worst)));
      }
      return fmt::format("A partition of {:g} s ({}) lost {}{}.{}{}",
                         number_at(row, {"to"}) - number_at(row, {"from"}),
                         string_at(row, {"name"}),
                         wording::counted(number_at(row, {"lost_writes"}), "acknowledged write"),
                         kinds_of_loss_text(row), cause.empty() ? "" : " ", cause);
    }
    for (const Json& row : rows_) {
      if (member_at(row, {"verdicts", "convergence"}) != "invalid") continue;
      return fmt::format("Its replicas still differed {:g} s after a partition had healed ({}).",
                         number_at(row, {"duration"}) - number_at(row, {"to"}),
                         string_at(row, {"name"}));
    }
    const Json& sides = rows_.front().at("sides");
    const Json& side = sides.back().at("writes").is_null() ? sides.front() : sides.back();
    const std::string who = side.at("name") == majority_clients ? "the majority's writes"
                            : &side == &sides.front()           ? "writes"
                                                                : "the other side's writes";
    const std::string cause = string_at(side, {"cause"});
    const double after = number_at(side, {"writes", "after"});
    const std::string kept = "No partition lost an acknowledged write";
    if (side.at("writes").is_null()) return "Its clients do not write.";
    if (side.at("writes").at("steady") == 1 && after < min_interruption)
      return fmt::format("{}, and {} went on.", kept, who);
    const std::string harm =
        after > 0
            ? fmt::format("{} needed {} s to recover", who,
                          wording::rounded(after, after < 100 ? 2 : 3))
            : fmt::format("{} of {} failed",
                          wording::whole_percent(1 - number_at(side, {"writes", "availability"})),
                          who);
    return fmt::format("{}, but {} ({}){}{}.", kept, harm, string_at(rows_.front(), {"name"}),
                       cause.empty() ? "" : ": ", cause);
  }

  std::string calm_sentence() const {
    std::vector<std::string> times;
    for (const std::string kind : {"read", "write"}) {
      if (const double median = number_at(calm_, {kind + "_latency"}); median >= 0)
        times.push_back(fmt::format("a {} takes {}", kind, wording::duration(median)));
    }
    if (const double share = number_at(calm_, {"availability"}); share < 0.99)
      times.push_back(wording::whole_percent(1 - share) + " of requests already fail");
    return fmt::format("Without a partition, {}{}.", wording::listed(times),
                       has_lost(calm_) ? "; concurrent writes are lost even then" : "");
  }

  /// As Abadi has it, a store is PA if a partition makes it less consistent than it otherwise is.
  std::pair<char, std::string> in_partition() const {
    if (cap_class() == "undecided") return {'?', "nothing showed a choice"};
    if (refusal_.empty()) return {'A', "every side is served"};
    if (anomalous_ != nullptr && (has_lost(*anomalous_) || is_consistent(calm_)))
      return {'A', "it gives up consistency"};
    return {'C', "it refuses requests and loses no write"};
  }

  std::pair<char, std::string> without_partition() const {
    const double reads = number_at(calm_, {"reads"});
    const double stale = number_at(calm_, {"stale_reads"});
    if (stale > 0)
      return {'L', wording::percent(stale / reads) + " of the reads of busy keys were stale"};
    if (!is_consistent(calm_))
      return {'L', "it was not " + top_guarantee() + " either, at least while a link was slow"};
    if (!was_checked()) return {'?', "nothing was checked"};
    return {'C', "no read was stale"};
  }

  const Json& store_;
  const Json& calm_;
  const Json& rows_;
  const Json* anomalous_ = nullptr;  ///< the first row that lost writes, or else had an anomaly
  std::string refusal_;              ///< empty if all sides of all full partitions were served
};

}  // namespace

std::string strongest_guarantee(const std::vector<Json>& runs) {
  if (std::ranges::any_of(runs, [](const Json& run) { return run.at("rolled_back_writes") > 0; }))
    return "not_durable";
  bool violated = false;
  for (const auto& level : runs.front().at("verdicts").items()) {
    const auto verdict = [&](const Json& run) { return string_at(run, {"verdicts", level.key()}); };
    if (std::ranges::count(runs, "valid", verdict) == std::ssize(runs)) {
      if (!violated && std::ranges::any_of(runs, has_lost)) return "not_durable";
      return violated || level.key() != "convergence" ? level.key() : "unchecked";
    }
    violated |= std::ranges::count(runs, "invalid", verdict) > 0;
  }
  return violated ? "none" : "unchecked";
}

Json typical_trial(std::vector<Json> trials) {
  Json all;
  for (Json& each : trials) {
    each["guarantee"] = strongest_guarantee(std::vector(1, each));
    Json& brief = all.emplace_back();
    for (const char* key :
         {"seed", "availability", "stale_reads", "lost_writes", "guarantee", "not_recovered"})
      brief[key] = each[key];
  }
  const auto harm = [](const Json& run) {
    return std::tuple(has_lost(run), std::ranges::count(run.at("verdicts"), Json("invalid")),
                      run.at("not_recovered").size());
  };
  const auto worst = harm(*std::ranges::max_element(trials, {}, harm));
  std::erase_if(trials, [&](const Json& run) { return harm(run) < worst; });
  std::ranges::stable_sort(trials, {},
                           [](const Json& run) { return number_at(run, {"availability"}); });
  Json typical = trials[(trials.size() - 1) / 2];
  typical["trials"] = all;
  return typical;
}

void add_verdict(Json& store) {
  Json verdict = StoreVerdict(store.contains("by_itself") ? store.at("by_itself") : store).json();
  if (store.contains("by_itself")) {
    std::vector<std::string> findings = StoreVerdict(store).findings_of_users();
    findings.insert(findings.begin(), "With direct clients at every site, " +
                                          verdict["findings"][0].get<std::string>());
    verdict["findings"] = findings;
    verdict["evidence"] = "with direct clients, " + string_at(verdict, {"evidence"});
  }
  if (const std::string stuck = recovery_sentence(store); !stuck.empty())
    verdict["findings"].insert(verdict["findings"].begin() + 1, stuck);
  store.update(verdict);
}

}  // namespace faultline::cap
