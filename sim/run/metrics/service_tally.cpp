#include "sim/run/metrics/service_tally.hpp"

#include <algorithm>

namespace faultline {

double in_base_unit(const EventKind& kind, std::uint64_t amount) {
  return is_duration(kind) ? seconds(Duration(static_cast<std::int64_t>(amount)))
                           : static_cast<double>(amount);
}

EventTally::EventTally(const Figures& counted)
    : figures(&counted),
      counts(counted.kinds().size()),
      histograms(counts.size()),
      samples(counts.size()) {
  for (const Ratio& ratio : counted.ratios()) {
    if (ratio.quantile) histograms.at(counted.position(*ratio.of.front())).emplace();
  }
}

void EventTally::add(const EventTally& other) {
  length += other.length;
  for (std::size_t kind = 0; kind < counts.size(); ++kind) {
    if (histograms[kind]) histograms[kind]->add(*other.histograms[kind]);
    samples[kind] += other.samples[kind];
    const bool level = figures->kinds()[kind]->level;
    counts[kind] =
        level ? std::max(counts[kind], other.counts[kind]) : counts[kind] + other.counts[kind];
  }
}

std::optional<double> EventTally::ratio(std::string_view figure) const {
  const auto& ratios = figures->ratios();
  const auto ratio = std::find_if(ratios.begin(), ratios.end(),
                                  [&](const Ratio& each) { return each.figure == figure; });
  if (ratio->quantile) {
    const EventKind& kind = *ratio->of.front();
    LogHistogram all = *histograms[figures->position(kind)];
    if (const auto work = unfinished.find(figures->position(kind)); work != unfinished.end())
      all.add(work->second.ages);
    const auto value = all.quantile(*ratio->quantile);
    return value ? std::optional(in_base_unit(kind, *value)) : std::nullopt;
  }
  const auto sum = [&](const std::vector<const EventKind*>& kinds) {
    double total = 0;
    for (const EventKind* kind : kinds) {
      total += ratio->style ? in_base_unit(*kind, count(*kind)) : static_cast<double>(count(*kind));
    }
    return total;
  };
  double of = sum(ratio->of);
  double among = ratio->among.empty() ? seconds(length) : sum(ratio->among);
  if (const auto work = unfinished.find(figures->position(*ratio->of.front()));
      work != unfinished.end() && !ratio->among.empty()) {
    of += work->second.seconds;
    among += static_cast<double>(work->second.pieces);
  }
  return among == 0 ? std::nullopt : std::optional(of / among);
}

void Detection::add(const Detection& other) {
  false_suspicions += other.false_suspicions;
  false_deaths += other.false_deaths;
  crashes += other.crashes;
  first_total += other.first_total;
  last = std::max(last, other.last);
}

void LagTally::add(const LagTally& other) {
  integral += other.integral;
  time += other.time;
  max = std::max(max, other.max);
}

void EventTally::add_unfinished(std::size_t position, Duration so_far, std::uint64_t pieces,
                                bool still_waits) {
  Unfinished& work = unfinished[position];
  work.pieces += pieces;
  const double sum = seconds(so_far) * static_cast<double>(pieces);
  work.seconds += sum;
  if (still_waits) work.waiting_seconds += sum;
  for (; pieces > 0; --pieces) work.ages.add(static_cast<std::uint64_t>(so_far.count()));
}

bool EventTally::understates(const Ratio& metric) const {
  const std::size_t position = figures->position(*metric.of.front());
  const auto work = unfinished.find(position);
  if (work == unfinished.end()) return false;
  if (!metric.quantile)  // A few records are in flight at the end of any run.
    return work->second.waiting_seconds > 0.1 * in_base_unit(*metric.of.front(), counts[position]);
  const LogHistogram& ages = work->second.ages;
  const auto pieces = static_cast<double>(work->second.pieces);
  const double all = static_cast<double>(samples[position]) + pieces;
  const double tail = (1 - *metric.quantile) * all;
  if (pieces > tail &&
      ages.quantile(1 - tail / pieces) > histograms[position]->quantile(*metric.quantile))
    return true;
  // In a large backlog, work that is still younger than the quantile may yet push it up.
  const double young = in_base_unit(*metric.of.front(), ages.quantile(0.1).value_or(0));
  return pieces > all / 4 && young < ratio(metric.figure);
}

void ServiceTally::add_phase(const ServiceTally& phase) {
  requests.resize(std::max(requests.size(), phase.requests.size()));
  by_node.resize(std::max(by_node.size(), phase.by_node.size()));
  messages += phase.messages;
  bytes += phase.bytes;
  for (std::size_t node = 0; node < phase.requests.size(); ++node) {
    requests[node] += phase.requests[node];
  }
  for (std::size_t node = 0; node < phase.by_node.size(); ++node) {
    by_node[node] += phase.by_node[node];
  }
  add(phase);
  for (const auto& [region, tally] : phase.regions) regions.at(region).add(tally);
  leaderless += phase.leaderless;
  lag.add(phase.lag);
  divergence.add(phase.divergence);
  detection.add(phase.detection);
}

}  // namespace faultline
