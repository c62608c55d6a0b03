// The findings of one run, by topic. run.cpp puts them in order.
#pragma once

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <fmt/ranges.h>

#include "sim/core/cold_sort.hpp"
#include "sim/findings/clauses.hpp"
#include "sim/findings/page.hpp"

namespace faultline::findings {

using Episodes = std::vector<const Episode*>;

/// Those of `records` for which `value_of` is known, the highest first.
template <class Record, class ValueOf>
std::vector<const Record*> ranking(const summary::Named<Record>& records, ValueOf value_of) {
  std::vector<const Record*> all;
  for (const Record& each : records) {
    if (!std::isnan(double{value_of(each)})) all.push_back(&each);
  }
  cold_sort(all, std::greater{}, [&](const Record* each) -> double { return value_of(*each); });
  return all;
}

/// A workload's name, if the run has others.
inline std::string among_several(const Summary& run, const Workload& workload) {
  return run.workloads.size() > 1 ? workload.name : "";
}

/// " for shoppers" of "for" and "shoppers"; empty without a name.
inline std::string joined_by(const char* preposition, const std::string& name) {
  return name.empty() ? "" : fmt::format(" {} {}", preposition, name);
}

/// A sentence, or nothing.
inline std::string waits_text(const summary::Keyed<std::string>& waits_for) {
  Names clauses;
  for (const auto& [kind, what] : waits_for)
    clauses.push_back(wording::operations_of_kind(kind) +
                      (clauses.empty() ? " wait for " : " for ") + what);
  return clauses.empty() ? "" : wording::sentence(fmt::format("{}", fmt::join(clauses, ", and ")));
}

/// "the median latency of writes for shoppers rose from 2 ms to 9 ms"
std::string rise_clause(const summary::Rise& rise, const std::string& whose);

/// Most checks are named by an adjective.
inline std::string property_checked_by(const std::string& model) {
  if (model == "strict_serializable") return "strictly serializable";
  return model.ends_with("able") ? wording::in_words(model) : "convergent";
}

/// Where time went: "on the network to db".
std::string place_of_delay(const Delay& delay);
/// Returns the text of an event or a cause, with its setting.
template <class T>
std::string with_setting(const T& event) {
  return event.text + (event.setting.empty() ? "" : " (" + event.setting + ")");
}
Findings findings_of_operations(const Summary& run);
/// Tells the latency and the failures during a move. It is empty if they were not measured.
std::string text_during_move(const summary::Resharding& move);
/// Tells the capacity before and after a move. Two within a factor of `noise` count as the same.
std::string capacities_around_move(const summary::Resharding& move, double noise = 1);
/// Says why the keys did not simply spread evenly, as a clause. Otherwise it is empty.
std::string uneven_move_text(const summary::Resharding& move);
/// `affected`: whom the episode hit, if not all.
Sentences blocked_shards_text(const Episode& episode, const std::string& affected);

/// Whether a finding on the short screen has this clause.
bool is_told(const std::string& clause, const Findings& findings);

/// Whether a finding with these sentences takes at most three lines of 100 columns.
bool is_brief(const Sentences& sentences);
/// Moves the end of each finding that is not brief into a finding "note" right after it.
Findings with_notes_apart(const Findings& findings);
/// The findings of a run before their notes are set apart.
Findings whole_findings_of_run(const Summary& run);
/// Those of them that tell of its harms, without trifles.
Findings findings_of_harms(const Summary& run);
/// Those that tell of one harm.
Findings findings_of_harm(const Summary& run, const summary::RunHarm& harm);
/// What the models and the shards of a run say beside its harms.
Findings remarks_of_run(const Summary& run);

/// `episodes`: all but those of staleness. Each finding leaves out what an episode tells.
std::optional<Finding> finding_of_availability(const Summary& run, const Episodes& episodes);
std::optional<Finding> finding_of_bottleneck(const Summary& run, const Episodes& episodes);
/// Describes the workload in which conflicts aborted the largest share, if that is at least 0.1 %.
std::optional<Finding> finding_of_aborts(const Summary& run);
std::optional<Finding> finding_of_latency(const Summary& run);
/// None if nothing was lost and no fault put that to the test.
std::optional<Finding> finding_of_losses(const Summary& run);
/// `stale`: the episodes of staleness. None if there is neither a stale read nor a verdict.
std::optional<Finding> finding_of_consistency(const Summary& run, const Episodes& stale);
/// The setting that allows stale reads, or else where they came from.
std::string stale_cause_text(const summary::StaleSource& stale);
/// None unless some clients read their writes back.
std::optional<Finding> finding_of_own_writes(const Summary& run, const Episodes& stale);
std::optional<Finding> finding_of_rejections(const Summary& run);
/// The first ratio that a model declares with a chart, such as a cache's hit ratio.
std::optional<Finding> finding_of_ratio(const Summary& run);
std::optional<Finding> finding_of_cost(const Summary& run);
std::string cost_text(const Summary& run);
/// Why the run does not answer its question: it was cut short, or its fault hit nothing.
Findings findings_of_setup(const Summary& run);
/// The most important of each service, then the second of each, and so on. With a `metric`, they
/// are only those that quote it.
Findings findings_of_monitors(const Summary& run, const std::string& metric = "");
/// How the real system would have behaved otherwise. These join another finding.
Findings caveats_of_monitors(const Summary& run);
/// What parts and settings did, and what those that were asked about did not do.
Findings findings_of_parts(const Summary& run, const PageSetup& setup);
Findings findings_of_replicas(const Summary& run);
/// Without the hot shard of a service that is a limit, which goes with that limit.
Findings findings_of_shards(const Summary& run);
Findings findings_of_tcp(const Summary& run);

// isolation.cpp
Finding finding_of_write_skew(const Summary& run, const Workload& workload);
std::optional<Finding> finding_of_prevented_anomalies(const Summary& run);
std::string isolation_verdict_text(const Summary& run);

}  // namespace faultline::findings
