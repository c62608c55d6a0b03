#include <algorithm>
#include <cctype>
#include <cmath>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/trials/merging.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

namespace faultline {
namespace {

/// Findings tell the same story if they differ only in their numbers.
std::string story_of(const Json& finding) {
  auto text = finding.at("text").get<std::string>();
  std::erase_if(text, [](unsigned char c) { return std::isdigit(c) != 0 || c == '.' || c == ','; });
  return text;
}

Json findings_of_trials(const std::vector<MonitoredTrial>& trials, const std::string& name) {
  struct Story {
    const Json* finding;
    const MonitoredTrial* first;
    std::size_t trials = 0;
    bool same_words = true;
  };
  std::vector<Story> stories;
  for (const MonitoredTrial& trial : trials) {
    for (const Json& finding : member_at(*trial.reports, {name, "findings"})) {
      auto story = std::ranges::find(stories, story_of(finding),
                                     [](const Story& each) { return story_of(*each.finding); });
      if (story == stories.end()) story = stories.insert(story, {&finding, &trial});
      ++story->trials;
      story->same_words = story->same_words && finding == *story->finding;
    }
  }
  Json findings = Json::array();
  for (const Story& story : stories) {
    if (story.finding->at("tone") != "bad" && 2 * story.trials <= trials.size()) continue;
    Json& finding = findings.emplace_back(*story.finding);
    if (story.trials == trials.size() && story.same_words) continue;
    Json service = story.first->reports->at(name);
    service["findings"] = Json::array({finding});
    service["phases"] = member_at(*story.first->services, {name, "phases"});
    const summary::Service own =
        summary::read_summary({{"services", {{name, service}}}}).services[name];
    finding["quotes"] = own.findings[0].quotes;
    finding["text"] =
        fmt::format("In {} of {} trials, here with seed {}: {}", story.trials, trials.size(),
                    story.first->seed, own.filled_in(own.findings[0], own.all()));
  }
  return findings;
}

/// By phase.
Json understated_in_any(const std::vector<MonitoredTrial>& trials, const std::string& name) {
  Json phases = Json::object();
  for (const MonitoredTrial& trial : trials) {
    for (const auto& [phase, metrics] :
         member_at(*trial.reports, {name, "understated_percentiles"}).items()) {
      Json& all = phases[phase];
      for (const Json& metric : metrics) {
        if (!std::ranges::contains(all, metric)) all.push_back(metric);
      }
    }
  }
  return phases;
}

/// "at-most-once in 3 of 5 trials, exactly-once in 2"; the word alone if all trials agree.
std::string measured_in_trials(const std::vector<MonitoredTrial>& trials, const std::string& name,
                               const std::string& guarantee) {
  Json counts = Json::object();
  for (const MonitoredTrial& trial : trials) {
    const Json& word = member_at(*trial.reports, {name, "guarantees", guarantee, "measured"});
    const std::string key = word.is_string() ? word.get<std::string>() : "unknown";
    counts[key] = counts.value(key, 0) + 1;
  }
  if (counts.size() == 1) return counts.begin().key();
  std::vector<std::string> parts;
  for (const auto& [word, count] : counts.items()) {
    parts.push_back(fmt::format("{} in {}{}", word, count.dump(),
                                parts.empty() ? fmt::format(" of {} trials", trials.size()) : ""));
  }
  return fmt::format("{}", fmt::join(parts, " and "));
}

}  // namespace

Json monitors_of_trials(const std::vector<MonitoredTrial>& trials) {
  Json services = Json::object();
  for (const auto& [name, first] : trials.front().reports->items()) {
    if (!first.contains("findings")) continue;
    Json guarantees = first.at("guarantees");
    for (auto& [guarantee, words] : guarantees.items()) {
      words["measured"] = measured_in_trials(trials, name, guarantee);
    }
    services[name] = {{"findings", findings_of_trials(trials, name)}, {"guarantees", guarantees}};
    if (Json marked = understated_in_any(trials, name); !marked.empty()) {
      services[name]["understated_percentiles"] = std::move(marked);
    }
  }
  return services;
}

}  // namespace faultline
