#include "sim/findings/page.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/ranges.h>

#include "sim/findings/comparison/comparison.hpp"
#include "sim/findings/comparison/products.hpp"
#include "sim/findings/notes/notes.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"
#include "sim/summary/loss_window.hpp"

namespace faultline::findings {
namespace {

/// The time to recover is that of the clients, and leaves out consumers.
std::string recovery_text(const Summary& run, double time) {
  const summary::Fault& loss = *run.site_loss();
  if (std::isinf(time)) return "no full recovery in this run";
  std::string text = wording::quantity(time, "duration");
  if (time >= 0.97 * (loss.to - loss.from))
    return text + ", with no full recovery while " + loss.first_target() + " was down";
  for (const Episode& each : run.diagnosis.episodes) {
    if (each.trigger.fault == loss.label && !each.ongoing && each.to - loss.from > time + 2 &&
        !run.trials.known() && each.is(SymptomKind::lag))
      return fmt::format("{} ({} until {} caught up)", text, wording::duration(each.to - loss.from),
                         each.of);
  }
  return text;
}

std::string recovery_objectives(const Summary& run) {
  double time = NAN;
  for (const Workload& each : run.workloads) time = std::fmax(time, run.site_recovery(each));
  if (std::isnan(time)) return "";
  double stranded = 0;
  double span = 0;
  double lag = 0;
  for (const Service& each : run.services) {
    lag = std::fmax(lag, loss_window(run, each).lag);
    stranded += each.stranded_writes.value_or(0);
    span = std::fmax(span, each.all().numbers("lost_writes_span"));
  }
  Names lost;
  if (const double writes = run.total("lost_writes"); writes > 0)
    lost.push_back(wording::counted(writes, "write") +
                   (span > 0 ? " of the last " + wording::duration(span) : ""));
  if (run.total("lost_records") > 0) lost.emplace_back("acknowledged records");
  if (stranded > 0)
    lost.push_back(wording::counted(stranded, "write") + " unless the nodes return");
  if (lost.empty() && lag > 0)
    lost.push_back("none in this run, but up to the last " + wording::duration(lag) +
                   " of writes were at risk");
  const bool is_counted = run.total("lost_writes").known() || run.total("lost_records").known();
  return fmt::format(
      "Recovery time (RTO): {}. Data lost (RPO): {}.", recovery_text(run, time),
      !lost.empty() ? wording::listed(lost) : (is_counted ? "none in this run" : "not measured"));
}

Names closing_facts(const Summary& run, const Findings& told) {
  Names facts{recovery_objectives(run), verdict_text(run, told)};
  for (const Workload& each : run.workloads) {
    if (const Measured outage = run.longest_outage(each).length; run.trials.known() && outage > 0)
      facts.insert(facts.begin(),
                   fmt::format("Longest outage{}: {}.", joined_by("of", among_several(run, each)),
                               range_cell(outage, "duration").text));
  }
  const auto counts_records = [](const Service& each) {
    return each.metrics.contains("lost_records");
  };
  if (run.site_loss() == nullptr && run.loses_nodes() && !run.partial &&
      run.total("lost_records") == 0 && std::ranges::any_of(run.services, counts_records)) {
    const std::string& risk = std::ranges::find_if(run.services, counts_records)->record_loss_risk;
    const double given_up = run.total("dead_letters");
    facts.push_back(
        "No acknowledged record was lost" + joined_by("in this run, but some can be:", risk) +
        (given_up > 0 ? "; consumers gave up on " + wording::number(given_up) : "") + ".");
  }
  // From 5 % on, the projection is a finding.
  if (run.faults.empty() && run.capacity().known() &&
      run.bottlenecks(run.baseline_phase())[0].utilisation < 0.05)
    facts.push_back(fmt::format("Projected capacity: about {} requests/s.",
                                wording::rounded(run.capacity(), 2)));
  for (const summary::Sharding& each : run.diagnosis.sharding) {
    if (each.hot_shard && run.faults.empty() && !is_told(hot_shard_text(*each.hot_shard), told))
      facts.push_back(fmt::format("The busiest shard of {} takes {} of its requests.", each.name,
                                  wording::whole_percent(each.hot_shard->requests)));
  }
  facts.push_back(cost_text(run));
  std::erase(facts, "");
  return facts;
}

/// Explains the marks and ranges in its tables.
void add_legends(Page& page, const Summary& run) {
  for (Table& table : page.details) {
    const auto is_marked = [](const Row& row) {
      return std::ranges::any_of(row.cells, &Cell::understated);
    };
    if (std::ranges::any_of(table.rows, is_marked)) table.notes.emplace_back(failures_note);
  }
  if (!run.trials.known()) return;
  page.tables[0].notes.push_back(fmt::format("A range is from the lowest to the highest of {}.",
                                             wording::counted(run.trials, "trial")));
  if (!page.bars)
    page.remarks.emplace_back(page.events.empty()
                                  ? "The timeline shows the first trial."
                                  : "The timeline and the events are those of the first trial.");
}

std::string settings_text(const std::vector<summary::DifferingSetting>& settings) {
  Names all;
  for (const auto& each : settings)
    all.push_back(fmt::format("{} {}", each.name, fmt::join(each.values, " | ")));
  return fmt::format("Settings that differ: {}.", fmt::join(all, ", "));
}

/// Whether a single run had to detect a failure, which takes a time that depends on the seed.
bool had_a_failover(const Summary& run) {
  return !run.trials.known() &&
         std::ranges::any_of(run.diagnosis.episodes, [](const Episode& each) {
           return std::ranges::contains(each.reasons, "detection", &summary::Cause::reason);
         });
}

/// Each run has its rows below a heading, which runs share only if every cell is the same. The
/// table of a comparison already has rows for kinds and places.
Table compared_paths(const ComparedRuns& runs, const Names& names, const Findings& told) {
  constexpr std::size_t max_rows = 10;
  const auto texts = [](const Table& table) {
    Names all{table.title};
    for (const Row& row : table.rows) {
      all.push_back(row.title);
      for (const Cell& cell : row.cells) all.push_back(cell.text);
    }
    return all;
  };
  std::vector<std::pair<Table, Names>> sides;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (const auto& own = runs[i].summary.diagnosis.paths; !own || !own->by_route) continue;
    const Table own = paths_table(runs[i].summary, told);
    auto twin =
        std::ranges::find(sides, texts(own), [&](const auto& each) { return texts(each.first); });
    if (twin == sides.end()) twin = sides.insert(twin, {own, {}});
    twin->second.push_back(names[i]);
  }
  Table all;
  for (const auto& [own, of] : sides) {
    if (all.rows.empty()) all = {own.id, "", own.columns, "", {}, own.notes, own.text_columns};
    if (all.rows.size() + own.rows.size() >= max_rows) {
      all.notes.push_back(fmt::format("faultline run shows the paths of {}.", wording::listed(of)));
      continue;
    }
    all.rows.push_back(
        {(of.size() == runs.size() ? "each run" : wording::listed(of)) + ", " + own.title});
    all.rows.insert(all.rows.end(), own.rows.begin(), own.rows.end());
  }
  return all;
}

/// What all runs did alike is told once.
void add_events(Page& page, const ComparedRuns& runs, const Names& names) {
  constexpr std::size_t max_events = 4;
  page.events.resize(std::min(page.events.size(), max_events));
  std::vector<Names> events;
  for (const ComparedRun& each : runs) events.push_back(events_of(each.summary, page.findings));
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const std::size_t count =
        std::min(events[i].size(), std::max<std::size_t>(1, max_events / runs.size()));
    for (std::size_t place = 0; place < count && page.events.size() < max_events; ++place) {
      const std::string& event = events[i][place];
      const bool is_shared = std::ranges::all_of(
          events, [&](const Names& own) { return std::ranges::contains(own, event); });
      if (is_shared && i > 0) continue;
      page.events.push_back(runs.size() == 1 ? event
                                             : placed_in(is_shared ? "each run" : names[i], event));
    }
  }
}

Table settings_table(const std::vector<summary::DifferingSetting>& settings, const Names& names) {
  Table table{"settings", "what differs", names};
  for (const auto& [path, values, name] : settings) {
    table.rows.push_back({name});
    for (const std::string& value : values) table.rows.back().cells.push_back({value});
  }
  return table;
}

}  // namespace

Names shared_phrases(const std::vector<PageSetup>& setups) {
  Names shared = setups[0].phrases;
  for (const PageSetup& own : setups)
    std::erase_if(shared,
                  [&](const auto& each) { return !std::ranges::contains(own.phrases, each); });
  return shared;
}

void add_notes(Page& page, const Summary& run) {
  const bool is_single = !run.trials.known();
  for (const Workload& each : run.workloads) {
    if (is_single) add_workload_notes(page.notes, each);
  }
  for (const Service& each : run.services) {
    add_service_notes(page.notes, run, each);
    if (is_single && each.parts && each.parts->size() > 1)
      page.details.push_back(parts_table(each));
  }
  if (run.cost) add_bill_notes(page.notes, run);
}

Page page_of_run(const ComparedRun& run, const PageSetup& setup, bool with_details) {
  const Summary& summary = run.summary;
  Page page{run.name, setup, findings_of_run(summary), {timeline_of(summary, "served")}};
  page.tables = {outcome_table(summary, setup.gauges)};
  page.remarks = closing_facts(summary, page.findings);
  // What a store lost is part of the answer, even if other findings leave it no room.
  for (const Finding& each : page.findings) {
    if (each.id == "no_lost_writes" && each.is_detail && summary.services.size() == 1 &&
        summary.loses_nodes() && summary.site_loss() == nullptr)
      page.remarks.push_back(each.harm.text());
  }
  for (const Finding& each : findings_of_parts(summary, setup)) {
    Findings& all = page.findings;
    const auto is_bullet = [](const Finding& one) { return !one.is_detail && one.id != "note"; };
    if (std::cmp_less(std::ranges::count_if(all, is_bullet), max_findings))
      all.insert(std::ranges::find_if(all, &Finding::is_detail), each);
    else
      page.events.push_back(each.harm.text());
  }
  if (Table paths = paths_table(summary, page.findings); !paths.rows.empty())
    page.tables.push_back(std::move(paths));
  add_events(page, {run}, {run.name});
  add_trends({run}, page.timelines);
  page.bill = bill_table(summary);
  if (with_details) {
    page.details = phase_tables(summary);
    page.details.push_back(load_table(summary));
    if (summary.trials.known() && !summary.checks.empty())
      page.details.push_back(held_table(summary));
    add_notes(page, summary);
  }
  add_legends(page, summary);
  return page;
}

Page page_of_comparison(const ComparedRuns& runs, std::vector<PageSetup> setups,
                        const std::vector<summary::DifferingSetting>& settings, bool with_details) {
  // A comparison of different systems asks about their parts, and not about each of their defaults.
  const bool presets_differ = std::ranges::any_of(
      settings, [](const auto& each) { return each.setting.ends_with(".preset"); });
  for (PageSetup& setup : setups) {
    for (const auto& each : settings) {
      if (!presets_differ || each.setting.ends_with(".model")) setup.asked.push_back(each.setting);
    }
  }
  const Names shared = shared_phrases(setups);
  const auto is_shared = [&](const std::string& phrase) {
    return std::ranges::contains(shared, phrase);
  };
  const Comparison answer = compare_runs(runs, setups);
  const Names names = short_names(runs);
  Page page{"", setups[0], answer.findings};
  page.setup.phrases = shared;
  // One option may strike another node on each side.
  summary::Keyed<Names> struck;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (const std::string& each : setups[i].faults) struck[each].push_back(names[i]);
  }
  for (const auto& [fault, sides] : struck) {
    if (!is_shared(fault)) page.setup.phrases.push_back(fault + " in " + wording::listed(sides));
  }
  page.tables = {{"outcome", "", names, "", answer.table}};
  for (const Finding& each : page.findings) {
    if (each.id == "part" && each.is_detail) page.events.push_back(each.harm.text());
  }
  if (Table paths = compared_paths(runs, names, page.findings); !paths.rows.empty())
    page.tables.push_back(std::move(paths));
  add_events(page, runs, names);
  bool all_served = true;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    page.timelines.push_back(timeline_of(runs[i].summary, names[i]));
    for (const Timeline::Line& line : page.timelines[i].lines) all_served &= missed(line) == 0;
  }
  add_trends(runs, page.timelines);
  // Without an event, only a backlog changes over time.
  const auto& trend = page.timelines[0].trend;
  const bool has_course = trend && (!runs[0].summary.faults.empty() || trend->unit == "duration");
  if (all_served && !has_course && answer.leading)
    page.bars = {"bars", "", names, "", {*answer.leading}};

  const Names& conditions = answer.conditions;
  // Different systems differ in too many settings for a short screen.
  constexpr std::size_t three_lines = 280;
  const bool models_differ = std::ranges::any_of(settings, [](const auto& each) {
    return each.setting.ends_with(".model") || each.setting.ends_with(".preset") ||
           each.setting.ends_with(".target") || each.setting.contains(".endpoints.");
  });
  const bool has_room = runs.size() == 2 || conditions.empty();
  const bool is_of_products = are_different_products(runs) && runs[0].summary.faults.empty();
  if (const std::string text = settings_text(settings);
      models_differ || text.size() > three_lines) {
    for (std::size_t i = 0; i < runs.size(); ++i) {
      if ((is_of_products && describe_products(page, setups, i)) || !has_room) continue;
      Names own = setups[i].phrases;
      std::erase_if(own,
                    [&](const auto& each) { return is_shared(each) || struck.contains(each); });
      if (!own.empty())
        page.remarks.push_back(fmt::format("{} has {}.", names[i], fmt::join(own, ", ")));
    }
    if (has_room) page.remarks.emplace_back("--verbose lists the settings that differ.");
  } else if (!settings.empty()) {
    page.remarks.push_back(text);
  }
  page.remarks.insert(page.remarks.begin(), conditions.begin(), conditions.end());
  if (is_of_products)
    page.remarks.emplace_back(
        "Throughput depends on your requests: set work, and ask faultline capacity.");
  if (std::ranges::all_of(runs, had_a_failover, &ComparedRun::summary))
    page.remarks.insert(page.remarks.begin(), "The length of a failover varies from run to run.");
  if (with_details) {
    page.details = side_by_side(runs);
    if (!settings.empty())
      page.details.insert(page.details.begin(), settings_table(settings, names));
  }
  add_legends(page, runs[0].summary);
  return page;
}

}  // namespace faultline::findings
