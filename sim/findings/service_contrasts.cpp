// The differences between compared runs in the headline metrics of their services.
#include <set>

#include "sim/findings/contrasts.hpp"

namespace faultline::findings {
namespace {

using summary::MetricStyle;

class ServiceContrasts {
 public:
  ServiceContrasts(const ComparedRuns& runs, Contrasts& contrasts) : runs_(runs), contrasts_(contrasts) {
    Names metrics;
    for (const ComparedRun& run : runs) {
      for (const Service& service : run.summary.services) {
        for (const std::string& metric : service.headline_metrics()) {
          if (!declaring_.contains(metric)) metrics.push_back(metric);
          MetricStyle style = service.metrics[metric];
          style.name = service.name;
          declaring_[metric].add(style);
        }
        for (const summary::MonitorFinding& each : service.findings) {
          if (each.tone == Tone::bad) quoted_.insert(each.quotes.begin(), each.quotes.end());
        }
      }
    }
    for (const std::string& metric : metrics) add(metric);
  }

  Findings anomalies;  ///< counts that a bad finding of some run quotes
  Findings latencies;
  Findings others;

 private:
  static Dimension dimension_of(const std::string& metric, const MetricStyle& style) {
    const auto value_of = [metric, name = style.name](const Summary& of) { return of.services[name].all().numbers(metric); };
    return {wording::in_words(metric), "metrics", style.unit, {value_of, style.name, "all", metric},
            style.type == "gauge" ? 2 : (style.unit == "none" ? 1.25 : 1.1), 0, style.better};
  }

  /// Services with the same numbers share a sentence; the one with the largest value speaks first.
  void add(const std::string& metric) {
    struct Group {
      std::string text;
      Names services;
      double largest = 0;
    };
    std::vector<Group> groups;
    const summary::Named<MetricStyle>& styles = declaring_.at(metric);
    for (const MetricStyle& style : styles) {
      const Dimension dimension = dimension_of(metric, style);
      const auto found = contrasts_.of(dimension);
      if (!found) continue;
      auto group = std::ranges::find(groups, found->harm, &Group::text);
      if (group == groups.end()) group = groups.insert(group, {found->harm, {}});
      group->services.push_back(style.name);
      for (const ComparedRun& run : runs_) group->largest = std::fmax(group->largest, dimension.metric.value_of(run.summary));
    }
    cold_sort(groups, std::greater{}, &Group::largest);
    Findings* list = &others;
    if (styles.front().type == "ratio" && styles.front().unit == "duration") list = &latencies;
    if (styles.front().type == "counter" && quoted_.contains(metric)) list = &anomalies;
    for (const Group& group : groups) {
      Dimension shared = dimension_of(metric, styles[group.services[0]]);
      shared.title += " of " + wording::listed(group.services);
      Finding& found = std::exchange(list, &others)->emplace_back(contrasts_.of(shared).value_or(Finding{}));
      found.of = group.services[0];
      found.metric = metric;
    }
  }

  const ComparedRuns& runs_;
  Contrasts& contrasts_;
  std::map<std::string, summary::Named<MetricStyle>> declaring_;  ///< by metric, named by service
  std::set<std::string> quoted_;
};

/// A guarantee that runs claim differently, but all were measured to have alike.
struct ClaimsWithoutEffect {
  std::string service, guarantee, measured, first, first_claim;
  std::string other{}, other_claim{};
  FAULTLINE_FINDING("claims_without_effect", service, guarantee, measured, first, first_claim, other, other_claim)

  Finding text() const {
    return {wording::sentence(fmt::format("{} at {} was {} in every scenario, though {} claims {} and {} claims {}",
                                          wording::in_words(guarantee), service, measured, first, first_claim, other, other_claim)),
            Tone::plain, "metrics", service};
  }
};

std::optional<Finding> claims_without_effect(const ComparedRuns& runs) {
  for (const Service& service : runs[0].summary.services) {
    for (const auto& [name, measured, claimed] : service.guarantees) {
      ClaimsWithoutEffect facts{service.name, name, measured, runs[0].name, claimed};
      bool alike = measured != "unknown";
      for (const ComparedRun& run : runs) {
        const Service::Guarantee& own = run.summary.services[service.name].guarantees[name];
        alike &= own.measured == measured;
        if (own.claimed != claimed) std::tie(facts.other, facts.other_claim) = std::pair(run.name, own.claimed);
      }
      if (alike && !facts.other.empty()) return finding(facts);
    }
  }
  return std::nullopt;
}

}  // namespace

void add_service_contrasts(const ComparedRuns& runs, Contrasts& contrasts, Findings& found) {
  constexpr std::size_t max_anomalies = 3;
  ServiceContrasts own(runs, contrasts);
  if (const auto alike = claims_without_effect(runs); alike && own.anomalies.empty()) own.anomalies.push_back(*alike);
  if (own.anomalies.empty() && own.latencies.empty() && own.others.empty()) return;
  const auto of_workloads = std::stable_partition(found.begin(), found.end(), [](const Finding& each) { return each.chart != "latency"; });
  Findings costs;
  if (of_workloads != found.end()) costs.push_back(*of_workloads);
  if (!own.latencies.empty()) costs.push_back(own.latencies.front());
  if (costs.empty() && !own.anomalies.empty() && !contrasts.latency_is_open())
    costs.push_back({.harm = "Latency is about the same.", .chart = "latency", .id = "same_latency"});
  Findings all = own.anomalies;
  all.resize(std::min(all.size(), max_anomalies));
  all.insert(all.end(), found.begin(), of_workloads);
  all.resize(std::min(all.size(), max_findings - costs.size()));
  for (const Findings* more : {&costs, &own.latencies, &own.others, &found}) {
    for (const Finding& each : *more) {
      if (std::ranges::count(all, each.harm, &Finding::harm) == 0) all.push_back(each);
    }
  }
  found = std::move(all);
}

}  // namespace faultline::findings
