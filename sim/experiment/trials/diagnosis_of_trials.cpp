#include <algorithm>
#include <cmath>
#include <vector>

#include "sim/core/lists.hpp"
#include "sim/experiment/trials/merging.hpp"

namespace faultline {
namespace {

/// Returns the first, with the mean of all wherever all have a number. Lists are the first one's.
template <class T>
T mean_of_records(const std::vector<T>& all) {
  T mean = all.front();
  if constexpr (std::derived_from<T, summary::Measured>) {
    const double value =
        std::ranges::fold_left(all, 0.0, std::plus()) / static_cast<double>(all.size());
    if constexpr (std::is_same_v<T, summary::Count>) {
      if (!std::isnan(value)) mean = std::llround(value);
    } else if (!std::isnan(value)) {
      mean = value;
    }
  } else if constexpr (requires { mean.has_value(); }) {
    if (std::ranges::all_of(all, [](const T& each) { return each.has_value(); }))
      mean = mean_of_records(collect(all, [](const T& each) { return *each; }));
  } else if constexpr (requires { T::field_names; }) {
    const auto merge = [&]<std::size_t field>() {
      std::get<field>(summary::tied_fields(mean)) = mean_of_records(
          collect(all, [](const T& each) { return std::get<field>(summary::tied_fields(each)); }));
    };
    [&]<std::size_t... fields>(std::index_sequence<fields...>) {
      (merge.template operator()<fields>(), ...);
    }
    (std::make_index_sequence<std::tuple_size_v<decltype(summary::tied_fields(mean))>>());
  }
  return mean;
}

/// Only the first trial tests its suspects.
bool is_same_episode(const summary::Episode& first, const summary::Episode& later) {
  const std::string& fault = first.trigger.fault;
  const bool was_cleared =
      fault.empty() && first.to > later.from && later.trigger.blame == Blame::untested;
  const bool same_limit = first.limit && later.limit ? first.limit->is_same(*later.limit)
                                                     : !first.limit && !later.limit;
  return first.of == later.of && first.is(later.symptom.kind) && same_limit &&
         (fault == later.trigger.fault || was_cleared ||
          std::ranges::contains(later.trigger.faults, fault, &summary::Fault::fault));
}

/// It has only the events that all trials had. Their text is kept, so it must be true of each.
summary::Episode mean_episode(std::vector<summary::Episode> episodes) {
  // Where trials differ on whether it was an outage, the numbers are those of the majority.
  const auto is_outage = [](const summary::Episode& each) { return each.symptom.outage > 0; };
  const bool outage = 2 * std::ranges::count_if(episodes, is_outage) >= std::ssize(episodes);
  std::erase_if(episodes, [&](const auto& each) { return is_outage(each) != outage; });
  summary::Episode mean = mean_of_records(episodes);
  if (mean.trigger.blame == Blame::tested) mean.trigger = episodes.front().trigger;
  for (summary::Cause& reason : mean.reasons) reason.length = {};  // Only one trial had it.
  mean.no_failover = false;
  mean.events.clear();
  for (const summary::Event& event : episodes.front().events) {
    std::vector<summary::Event> same;
    for (const summary::Episode& episode : episodes)
      std::ranges::copy_if(episode.events, std::back_inserter(same),
                           [&](const summary::Event& other) { return other.text == event.text; });
    if (same.size() == episodes.size()) mean.events.push_back(mean_of_records(same));
  }
  mean.ongoing = std::ranges::all_of(episodes, &summary::Episode::ongoing);
  mean.metastable = std::ranges::all_of(episodes, &summary::Episode::metastable);
  return mean;
}

}  // namespace

summary::Diagnosis diagnosis_of_trials(const std::vector<summary::Diagnosis>& diagnoses) {
  std::vector<std::vector<summary::Episode>> groups;
  std::vector<summary::Limit> bottlenecks;
  for (const summary::Diagnosis& diagnosis : diagnoses) {
    std::vector<std::size_t> joined;  // A trial adds at most one episode to a group.
    for (const summary::Episode& episode : diagnosis.episodes) {
      std::size_t group = 0;
      while (group < groups.size() && (std::ranges::contains(joined, group) ||
                                       !is_same_episode(groups[group].front(), episode)))
        ++group;
      if (group == groups.size()) groups.emplace_back();
      groups[joined.emplace_back(group)].push_back(episode);
    }
    const auto& limit = diagnosis.bottleneck;
    if (limit && (bottlenecks.empty() ||
                  (bottlenecks[0].of == limit->of && bottlenecks[0].resource == limit->resource)))
      bottlenecks.push_back(*limit);
  }
  const auto in_most = [&](const auto& group) { return 2 * group.size() > diagnoses.size(); };
  std::ranges::stable_partition(groups, in_most);
  summary::Diagnosis shared = diagnoses.front();
  shared.bottleneck =
      in_most(bottlenecks) ? std::optional(mean_of_records(bottlenecks)) : std::nullopt;
  shared.episodes.clear();
  shared.episodes_omitted = {};
  for (const auto& group : groups) {
    if (!in_most(group) && !group.front().is(SymptomKind::errors)) continue;
    summary::Episode& episode = shared.episodes.emplace_back(mean_episode(group));
    episode.in_trials = group.size();
    episode.trials = diagnoses.size();
  }
  return shared;
}

}  // namespace faultline
