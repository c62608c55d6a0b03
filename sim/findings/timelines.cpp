// Who was served when.
#include <set>

#include <fmt/ranges.h>

#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

constexpr std::size_t max_name_length = 24;

/// Cuts between characters of UTF-8.
std::string shortened(const std::string& name) {
  if (name.size() <= max_name_length) return name;
  std::size_t end = max_name_length - 3;
  while (end > 0 && (static_cast<unsigned char>(name[end]) & 0xC0U) == 0x80U) --end;
  return name.substr(0, end) + "...";
}

/// Keeps those parts and settings of each chain that some other chain lacks.
Names distinguishing_words(const Names& chains) {
  std::vector<Names> words;
  for (const std::string& chain : chains) {
    Names& own = words.emplace_back(1);
    for (const char each : chain) {
      if (each == '+' || each == ':' || each == ',')
        own.emplace_back();
      else
        own.back() += each;
    }
  }
  Names names;
  for (Names own : words) {
    std::erase_if(own, [&](const std::string& word) {
      return std::ranges::all_of(
          words, [&](const Names& other) { return std::ranges::contains(other, word); });
    });
    const std::string& whole = chains[names.size()];
    if (own.empty()) own = {whole.size() > max_name_length ? "baseline" : whole};
    names.push_back(fmt::format("{}", fmt::join(own, ",")));
  }
  return names;
}

std::string place_label(const Workload& workload, const Names& places) {
  const auto& lines = workload.timeline;
  if (lines.size() < 2) return "";
  if (lines.size() == 2 && places.size() > std::min(lines[0].places.size(), lines[1].places.size()))
    return " elsewhere";
  const auto is_long = [](const Names& names) {
    return names.size() == 1 && names[0].size() > max_name_length;
  };
  if (lines.size() == 2 && is_long(places) && lines[0].places.size() == lines[1].places.size() &&
      is_long(lines[0].places) != is_long(lines[1].places))
    return " elsewhere";
  if (places.size() == 1) return " in " + shortened(places[0]);
  return fmt::format(" in {} {}", places.size(),
                     workload.all().sides.empty() ? "regions" : "places");
}

}  // namespace

Names short_names(const ComparedRuns& runs) {
  Names whole;
  whole.reserve(runs.size());
  for (const ComparedRun& run : runs) whole.push_back(run.name);
  const auto is_long = [](const std::string& name) { return name.size() > max_name_length; };
  const bool are_chains = whole.back().find_first_of("+,:") != std::string::npos;
  Names names =
      are_chains && std::ranges::any_of(whole, is_long) ? distinguishing_words(whole) : whole;
  const auto stay_distinct = [&] {
    std::set<std::string> all;
    for (const std::string& name : names) all.insert(shortened(name));
    return all.size() == names.size();
  };
  while (std::ranges::any_of(names, is_long)) {
    const std::string lead = names[0].substr(0, names[0].find_first_of(":,+.=") + 1);
    const auto has_lead = [&](const std::string& name) { return name.starts_with(lead); };
    if (lead.empty() || !std::ranges::all_of(names, has_lead)) break;
    // A value alone says little, so it keeps a short name of its setting.
    if (lead.ends_with('=') && lead.size() <= max_name_length / 2 && stay_distinct()) break;
    for (std::string& name : names) name.erase(0, lead.size());
  }
  if (!stay_distinct()) return whole;
  for (std::string& name : names) name = shortened(name);
  return names;
}

void add_trends(const ComparedRuns& runs, std::vector<Timeline>& timelines) {
  std::optional<summary::RunHarm> worst;
  for (const ComparedRun& run : runs) {
    if (!run.summary.trends) return;
    for (const summary::RunHarm& each : harms_of(run.summary)) {
      const bool has_course = each.group != summary::HarmClass::loss && each.harm != "checks" &&
                              each.cause.reason != "monitor";
      // What was about as bad before a fault shows nothing of that fault.

      const bool is_usual = each.group == summary::HarmClass::wrong_answers &&
                            each.quantity.before().value_in(run.summary) > each.value / 1.5;
      if (has_course && !is_usual && !each.is_trifle && (!worst || each.group < worst->group))
        worst = each;
    }
  }
  // The p99 of two runs may be alike where their p90 is not.
  if (!worst || worst->group == summary::HarmClass::failures ||
      (runs.size() > 1 && worst->harm == "latency.p90"))
    return;
  const auto& [of, path, phase, kind, region, tenant] = worst->quantity;
  const bool is_stale = worst->group == summary::HarmClass::wrong_answers;
  const bool is_median = path == "latency.p50" && kind.empty();
  auto [series, title] =
      is_stale    ? std::pair<std::string, std::string>("stale_fraction", "stale reads")
      : is_median ? std::pair<std::string, std::string>("latency_p50", "p50 latency")
                  : std::pair<std::string, std::string>("latency_p99", "p99 latency");
  if (worst->group == summary::HarmClass::backlog) {
    series = path == "replication_lag_max" ? "replication_lag" : path;
    title = "lag of " + shortened(of);
  }
  for (std::size_t i = 0; i < runs.size(); ++i) {
    std::vector<Measured> values = runs[i].summary.trends.value_or(summary::Trends())(of)(series);
    // A result leaves out a series that is zero throughout.
    if (values.empty() && !timelines[i].lines.empty())
      values.assign(timelines[i].lines[0].served.size(), 0);
    timelines[i].trend = {title, is_stale ? "fraction" : "duration", values};
  }
}

double missed(const Timeline::Line& line) {
  double sum = 0;
  for (const Measured& share : line.served) sum += 1 - share.value_or(1);
  return sum;
}

Timeline timeline_of(const Summary& run, const std::string& name) {
  constexpr std::size_t max_lines = 3;
  Timeline timeline{.from = run.warmup, .to = run.duration, .name = name};
  auto& lines = timeline.lines;
  for (const Workload& workload : run.workloads) {
    if (run.workloads.size() > 1 && workload.all().operations < 10) continue;
    const std::string who =
        run.workloads.size() > 1 ? name + ", " + shortened(workload.name) : name;
    for (const auto& [places, shares] : workload.timeline)
      lines.push_back({who + place_label(workload, places), shares});
  }
  cold_sort(lines, std::greater{}, missed);
  // One line stands for all clients if all were served.
  if (!lines.empty() && missed(lines[0]) == 0) lines = {{name, lines[0].served}};
  lines.resize(std::min(lines.size(), max_lines));

  std::vector<summary::Fault> faults = run.faults;
  const auto& episodes = run.diagnosis.episodes;
  cold_sort(faults, {}, [&](const summary::Fault& each) {
    return episodes.empty() || each.label != episodes[0].trigger.fault;
  });
  for (const summary::Fault& each : faults) {
    timeline.faults.push_back(
        {each.from, each.to, each.kind == "link" ? "fault" : each.kind,
         each.kind == "crash" ? "restart" : (each.kind == "partition" ? "healed" : "over")});
  }
  return timeline;
}

}  // namespace faultline::findings
