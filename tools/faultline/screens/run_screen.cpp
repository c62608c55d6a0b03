#include "tools/faultline/screens/run_screen.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/findings/topics.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

#include "tools/faultline/screens/extrapolation_summary.hpp"
#include "tools/faultline/screens/timeline.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

/// The phases of a run with faults; otherwise the kinds of requests, or the regions if they differ.
class OutcomeTable {
 public:
  explicit OutcomeTable(const summary::Summary& run) : run_(run) {
    constexpr std::size_t max_workloads = 6;
    std::size_t shown = 0;
    for (const summary::Workload* each : findings::ranking(run.workloads, [](const auto& workload) {
           return (1 - workload.all().served().value_or(1)) * workload.all().operations;
         })) {
      if (++shown <= max_workloads) add_workload(*each);
    }
    if (shown > max_workloads) table_.add({fmt::format("  and {} more", shown - max_workloads)});
    table_.drop_columns_of({"", "0 %"}, 5);
  }

  std::string text() const {
    return table_.text() + (hides_failures_ ? "  Latencies leave out failed requests.\n" : "") +
           (has_late_answers_
                ? fmt::format("  An answer after more than {:.3g} s counts as unavailable.\n",
                              run_.workloads.front().deadline)
                : "");
  }

 private:
  void add_workload(const summary::Workload& workload) {
    constexpr std::size_t max_rows = 5;
    const bool is_alone = run_.workloads.size() == 1;
    const summary::Requests& all = workload.all();
    if (run_.phases.size() < 2) {
      add(is_alone ? "all requests" : workload.name, all);
      const auto& parts = regions_differ(all) ? all.regions : all.kinds;
      if (!is_alone || parts.size() < 2 || parts.size() > max_rows) return;
      for (const summary::Requests& each : parts) add(label_of(each), each);
      return;
    }
    const summary::Requests& worst = workload.worst_phase();
    const bool shows_all = run_.phases.size() <= max_rows && run_.workloads.size() <= 2;
    for (const summary::Requests& phase : workload.phases) {
      if (shows_all ? &phase == &all : &phase != &worst && &phase != &workload.baseline()) continue;
      add(is_alone ? phase.name : workload.name + ", " + phase.name, phase);
      if (!is_alone || &phase != &worst) continue;
      const summary::Requests* least = &phase.least_served();
      for (const summary::Requests& each : phase.kinds)
        least = each.served() < least->served() ? &each : least;
      if (least->served() < phase.served() - 0.05) add(label_of(*least), *least);
    }
  }

  static std::string label_of(const summary::Requests& part) {
    return "  " + (part.name == "get" || part.name == "put" ? wording::operations_of_kind(part.name)
                                                            : part.name);
  }

  void add(const std::string& label, const summary::Requests& of) {
    if (of.operations == 0) return;
    const auto cell = [](double value, const char* unit) {
      return std::isnan(value) ? "" : wording::quantity(value, unit);
    };
    double delivery = NAN;
    bool is_stalled = false;
    std::string mark;
    for (const summary::Service& each : run_.services) {
      if (run_.workloads.size() > 1) break;
      delivery = std::fmax(delivery, each.phases[of.name].numbers("end_to_end_p99"));
      if (std::ranges::count(each.understated_percentiles(of.name), "end_to_end_p99") > 0)
        mark = "at least ";
      // The few records that were in progress as a stall began say nothing of it.
      is_stalled |= each.phases[of.name].numbers("processing_rate") <=
                        0.02 * each.all().numbers("processing_rate") &&
                    each.phases[of.name].numbers("consumer_lag") > 0;
    }
    table_.add({"  " + label, cell(of.served(), "fraction"), cell(of.goodput, "rate"),
                cell(of.latency.p50, "duration"), cell(of.latency.p99, "duration"),
                cell(of.stale_fraction, "fraction"),
                cell(of.numbers("missed_own_writes"), "fraction"),
                cell(of.numbers("degraded_fraction"), "fraction"),
                is_stalled ? "stalled" : mark + cell(delivery, "duration")});
    if (of.served() < 0.99) table_.tint(1, terminal::Tone::bad);
    has_late_answers_ |= of.served() < of.availability - 0.001;
    hides_failures_ |= of.availability < 0.99 && of.ok > 0;
  }

  const summary::Summary& run_;
  terminal::Table table_{{"", "availability", "goodput", "p50", "p99", "stale reads",
                          "missed own write", "degraded", "delivery p99"}};
  bool hides_failures_ = false, has_late_answers_ = false;
};

std::string recovery_objectives(const summary::Summary& run) {
  double time = NAN;
  for (const summary::Workload& each : run.workloads)
    time = std::fmax(time, run.site_recovery(each));
  if (std::isnan(time)) return "";
  double stranded = 0;
  double span = 0;
  for (const summary::Service& each : run.services) {
    stranded += each.stranded_writes.value_or(0);
    span = std::fmax(span, each.all().numbers("lost_writes_span"));
  }
  summary::Names lost;
  if (const double writes = run.total("lost_writes"); writes > 0)
    lost.push_back(wording::counted(writes, "write") +
                   (span > 0 ? " of the last " + wording::duration(span) : ""));
  if (run.total("lost_records") > 0) lost.emplace_back("acknowledged records");
  if (stranded > 0)
    lost.push_back(wording::counted(stranded, "write") + " unless the nodes return");
  return fmt::format("Recovery time (RTO): {}. Data lost (RPO): {}.",
                     std::isinf(time)
                         ? "no full recovery while " + run.site_loss()->first_target() + " was down"
                         : wording::quantity(time, "duration"),
                     lost.empty() ? "none in this run" : wording::listed(lost));
}

}  // namespace

std::string closing_facts(const summary::Summary& run) {
  summary::Names facts{recovery_objectives(run), findings::verdict_text(run)};
  const auto counts_records = [](const summary::Service& each) {
    return each.metrics.contains("lost_records");
  };
  if (run.site_loss() == nullptr && findings::loses_nodes(run) && !run.partial &&
      run.total("lost_records") == 0 && std::ranges::any_of(run.services, counts_records)) {
    const std::string& risk = std::ranges::find_if(run.services, counts_records)->record_loss_risk;
    facts.push_back("No acknowledged record was lost" +
                    findings::joined_by("in this run, but some can be:", risk) + ".");
  }
  // From 5 % on, the projection is a finding.
  if (run.faults.empty() && run.capacity().known() &&
      run.bottlenecks(run.billed_phase())[0].utilisation < 0.05)
    facts.push_back(fmt::format("Projected capacity: about {} requests/s.",
                                wording::rounded(run.capacity(), 2)));
  for (const summary::Sharding& each : run.diagnosis.sharding) {
    if (each.hot_shard && run.faults.empty())
      facts.push_back(fmt::format("The busiest shard of {} takes {} of its requests.", each.name,
                                  wording::whole_percent(each.hot_shard->requests)));
  }
  if (run.cost && run.bill().monthly > 0)
    facts.push_back(fmt::format("Cost: {} {} a month.", wording::number(run.bill().monthly),
                                run.cost->currency));
  std::erase(facts, "");
  return facts.empty() ? "" : terminal::paragraph(fmt::format("{}", fmt::join(facts, " ")), "");
}

std::string run_screen(const Json& result, const summary::Names& assumed) {
  const std::vector<summary::ComparedRun> runs{
      {string_at(result, {"scenario"}), summary::read_summary(result)}};
  const summary::Summary& run = runs[0].summary;
  std::string text =
      terminal::paragraph(fmt::format("{}: {}", runs[0].name, fmt::join(assumed, ", ")), "") +
      "\n" + findings_text(findings::findings_of_run(run), false) + "\n" + timeline_text(runs) +
      OutcomeTable(run).text() + "\n" + extrapolation_line(member_at(result, {"extrapolation"})) +
      closing_facts(run) + findings::open_guesses_text(run.guesses, false);
  const Json unmet = unmet_in({result});
  for (const Json& each : unmet) text += expectation_line(each["text"], false);
  if (const std::size_t all = result["expectations"].size(); all > 0)
    text += fmt::format("Expectations met: {} of {}.\n", all - unmet.size(), all);
  return text +
         terminal::tinted(terminal::paragraph("More: --open for charts, --verbose for all metrics "
                                              "and notes, faultline explain for remedies.",
                                              ""),
                          terminal::Tone::dim);
}

}  // namespace faultline
