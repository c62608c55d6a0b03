#include "sim/experiment/findings/service_metrics.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

std::string with_values(const Json& service, const Json& finding, const Json& values) {
  auto text = finding.at("text").get<std::string>();
  for (const std::string& metric : metrics_quoted(service, finding)) {
    const std::string placeholder = "{" + metric + "}";
    const std::string value = (is_understated(service, "all", metric) ? "at least " : "") +
                              metric_text(service, metric, number_at(values, {metric}));
    for (std::size_t at = 0; (at = text.find(placeholder, at)) != std::string::npos;) {
      text.replace(at, placeholder.size(), value);
    }
  }
  return text;
}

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
    const Json& service = story.first->reports->at(name);
    finding["quotes"] = metrics_quoted(service, finding);
    finding["text"] = fmt::format(
        "In {} of {} trials, here with seed {}: {}", story.trials, trials.size(), story.first->seed,
        with_values(service, *story.finding,
                    member_at(*story.first->services, {name, "phases", "all"})));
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
        if (std::find(all.begin(), all.end(), metric) == all.end()) all.push_back(metric);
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

std::vector<std::string> headline_metrics(const Json& service) {
  const Json& declared = member_at(service, {"metrics"});
  std::vector<std::string> names;
  for (const auto& [name, style] : declared.items()) {
    if (member_at(style, {"headline"}) == true) names.push_back(name);
  }
  cold_sort(names, {}, [&](const std::string& name) {
    const Json& style = declared.at(name);
    if (style.at("unit") == "rate") return 0;
    if (style.at("type") == "ratio") return 1;
    return style.at("type") == "gauge" ? 2 : 3;
  });
  return names;
}

std::string metric_text(const Json& service, const std::string& metric, double value) {
  if (std::isnan(value)) return "-";
  const Json& unit = member_at(service, {"metrics", metric, "unit"});
  if (unit == "duration") return value == 0 ? "0 s" : wording::duration(value);
  if (unit == "fraction") return wording::percent(value);
  if (unit == "size") return wording::bytes(value);
  if (unit == "bandwidth") return wording::bytes(value) + "/s";
  return wording::number(value) + (unit == "rate" ? "/s" : "");
}

std::vector<std::string> metrics_quoted(const Json& service, const Json& finding) {
  if (finding.contains("quotes")) return finding.at("quotes").get<std::vector<std::string>>();
  const auto& text = finding.at("text").get_ref<const std::string&>();
  std::vector<std::string> names;
  for (std::size_t at = 0; (at = text.find('{', at)) != std::string::npos;) {
    ++at;
    std::string name = text.substr(at, text.find('}', at) - at);
    const bool exists = std::ranges::count(member_at(service, {"figures"}), Json(name)) > 0;
    if (exists) names.push_back(std::move(name));
  }
  return names;
}

std::vector<Finding> findings_of_monitors(const Json& result) {
  std::vector<std::pair<std::size_t, Finding>> ranked;
  for (const auto& [name, service] : member_at(result, {"services"}).items()) {
    std::size_t rank = 0;
    for (const Json& each : member_at(service, {"findings"})) {
      Finding finding{with_values(service, each, member_at(service, {"phases", "all"})),
                      Finding::Tone::plain, "metrics", name, each.at("metric").get<std::string>()};
      if (each.at("tone") == "good") finding.tone = Finding::Tone::good;
      if (each.at("tone") == "bad") finding.tone = Finding::Tone::bad;
      // Older results have only the word.
      if (each.contains("caveat") || finding.harm.starts_with("Caveat: "))
        finding.rank = Finding::Rank::caveat;
      if (each.contains("rests_on_timeouts")) finding.caveats = processing_caveat(result, name);
      const auto quoted = metrics_quoted(service, each);
      const bool counts =
          !quoted.empty() && member_at(service, {"metrics", quoted[0], "type"}) == "counter";
      if (counts && finding.tone == Finding::Tone::bad) finding.rank = Finding::Rank::anomaly;
      rank += 2;
      ranked.emplace_back(rank - (counts ? 1 : 0), std::move(finding));
    }
  }
  cold_sort(ranked, {}, [](const auto& each) { return each.first; });
  std::vector<Finding> findings;
  findings.reserve(ranked.size());
  for (auto& each : ranked) findings.push_back(std::move(each.second));
  return findings;
}

std::vector<std::string> untraced_upstreams(const Json& result, const std::string& service) {
  const Json& own = member_at(result, {"services", service});
  std::vector<std::string> names;
  for (const Json& name : member_at(own, {"upstream"})) {
    const bool monitored = member_at(result, {"services", name}).contains("parts");
    if (monitored && member_at(own, {"calls", "all", name}).is_null()) names.push_back(name);
  }
  return names;
}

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
