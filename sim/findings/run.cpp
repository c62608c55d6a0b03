// Puts the findings of a run in order: its harms as harms_of() ranks them, what else is bad, what
// is good, and how the system usually behaves.
#include <cmath>

#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

using summary::HarmClass, summary::RunHarm;

class RunFindings {
 public:
  explicit RunFindings(const Summary& run) : run_(run) {
    for (const Episode& each : run.diagnosis.episodes) {
      if (!is_minor_slowness(each, run))
        (each.is(SymptomKind::staleness) ? stale_ : episodes_).push_back(&each);
    }
  }

  Findings of_harm(const RunHarm& harm) {
    tell(harm);
    return found_;
  }

  Findings of_harms() {
    for (const RunHarm& each : harms_) {
      if (!each.is_trifle) tell(each);
    }
    return found_;
  }

  /// What is bad comes first. A finding that a harm has told is left out.
  Findings remarks() {
    const std::size_t told = of_harms().size();
    add_warnings();
    add_remarks();
    add(finding_of_ratio(run_));
    return {found_.begin() + static_cast<std::ptrdiff_t>(told), found_.end()};
  }

  Findings all() {
    for (const Finding& each : findings_of_setup(run_)) add(each);
    const auto served = finding_of_availability(run_, episodes_);
    // What a fault or a change did comes before the harms that the system has without it.
    if (served && served->id == "stayed_available" && !harms_.empty() && !harms_[0].is_trifle &&
        harms_[0].is_usual)
      add(served);
    of_harms();
    if (const auto limit = finding_of_bottleneck(run_, episodes_);
        limit && limit->tone == Tone::bad)
      add(limit);
    add_warnings();
    add(served);
    add(finding_of_own_writes(run_, stale_));
    for (const RunHarm& each : harms_) {
      if (each.is_trifle && each.harm == "stale_fraction" &&
          each.value >= summary::min_told_staleness)
        tell(each);
    }
    for (const Finding& each : findings_of_shards(run_)) {
      if (each.id == "hot_shard" && !each.is_detail && run_.faults.empty()) add(each);
    }
    // The latency of a lone store is what a run without faults asks about.
    if (found_.empty() && run_.faults.empty() && run_.services.size() == 1 &&
        run_.measured.size() == 1)
      add(finding_of_latency(run_));
    add_remarks();
    // That a store lost nothing is no comfort beside what a monitor found.
    if (!std::ranges::contains(findings_of_monitors(run_), Tone::bad, &Finding::tone))
      add(finding_of_losses(run_), !run_.faults.empty() && !(run_.loses_nodes() && hits_a_store()));
    // How a system usually behaves is the answer only if nothing disturbed it.
    const bool is_disturbed = !episodes_told_.empty() || !run_.faults.empty();
    for (const auto& each :
         {finding_of_latency(run_), finding_of_bottleneck(run_, episodes_), finding_of_ratio(run_)})
      add(each, is_disturbed);
    for (const RunHarm& each : harms_) {
      if (each.is_trifle && each.group != HarmClass::wrong_answers) tell(each);
    }
    add(finding_of_consistency(run_, stale_), true);
    for (const Finding& each : findings_of_monitors(run_)) add(each, is_disturbed);
    const std::size_t shown = found_.size();
    for (const Episode& each : run_.diagnosis.episodes) {
      if (!each.is(SymptomKind::staleness)) add_episode(each);
    }
    for (const auto& each : {finding_of_aborts(run_), finding_of_cost(run_)}) add(each);
    for (std::size_t i = shown; i < found_.size(); ++i) found_[i].is_detail = true;
    return arranged();
  }

 private:
  void tell(const RunHarm& harm) {
    const std::string& metric = harm.quantity.path;
    if (harm.cause.reason == "monitor") {
      for (const Finding& each : findings_of_monitors(run_, metric)) {
        if (each.of == harm.quantity.of) add(each);
      }
    } else if (harm.group == HarmClass::loss) {
      add(finding_of_losses(run_));
    } else if (metric == "write_skews") {
      add(finding_of_write_skew(run_, run_.workloads[harm.quantity.of]));
    } else if (harm.group == HarmClass::wrong_answers) {
      const auto own_writes = finding_of_own_writes(run_, stale_);
      add(own_writes);
      add(finding_of_consistency(run_, stale_), own_writes && own_writes->tone == Tone::bad);
    } else if (harm.episode != nullptr) {
      add_episode(*harm.episode);
    } else if (metric == "aborts") {
      add(finding_of_aborts(run_));
    } else if (metric == "availability") {
      add(finding_of_availability(run_, episodes_));
    } else if (harm.group == HarmClass::slowness) {
      auto served = finding_of_availability(run_, episodes_);
      if (served && served->id != "stayed_available") served.reset();
      if (served && served->cause.empty() && served->of == harm.quantity.of)
        served->cause = wording::sentence(harm_cause_text(harm, run_));
      add(served);
    } else if (harm.group == HarmClass::backlog) {
      for (const Finding& each : findings_of_replicas(run_)) {
        if (each.id == "apply_backlog" && each.of == harm.quantity.of) add(each);
      }
    }
    if (!harm.is_trifle) harms_told_ = found_.size();
  }

  /// Adds what is bad without being a harm of its own.
  void add_warnings() {
    for (const Finding& each : findings_of_monitors(run_)) {
      // A harm has told what blocked that service.
      const auto has_told = [&](const RunHarm& harm) {
        return harm.episode != nullptr && !harm.is_trifle &&
               std::ranges::contains(harm.episode->reasons, each.of, &summary::Cause::service);
      };
      if (each.tone == Tone::bad) add(each, std::ranges::any_of(harms_, has_told));
    }
    for (const Finding& each : findings_of_replicas(run_)) {
      if (each.tone == Tone::bad) add(each);
    }
    for (const Finding& each : findings_of_shards(run_)) {
      if (each.id == "resharding") add(each);
    }
    for (const Finding& each : findings_of_operations(run_)) add(each);
    if (const auto ratio = finding_of_ratio(run_); ratio && ratio->tone == Tone::bad) add(ratio);
  }

  /// Beside a harm, a plain remark is shown only if it is about the service that has the harm or
  /// caused it. Only one model gets a word before the usual behaviour does.
  void add_remarks() {
    const auto is_unrelated = [&](const Finding& each) {
      return harms_told_ > 0 && std::ranges::none_of(harms_, [&](const RunHarm& harm) {
               return harm.group != HarmClass::failures && !harm.is_trifle &&
                      (harm.quantity.of == each.of || harm.cause.service == each.of);
             });
    };
    add(finding_of_prevented_anomalies(run_));
    for (const Finding& each : findings_of_monitors(run_)) {
      if (each.metric == "locks_granted_twice") add(each);
    }
    add(finding_of_rejections(run_));
    for (const Finding& each : findings_of_shards(run_)) add(each);
    for (const Finding& each : findings_of_monitors(run_)) {
      if (each.tone == Tone::bad || is_unrelated(each) || run_.cost) continue;
      add(each);
      if (run_.services.size() > 2) break;
    }
    for (const Finding& each : findings_of_replicas(run_))
      add(each, harms_told_ == 0 || is_unrelated(each));
    for (const Finding& each : findings_of_tcp(run_)) add(each, true);
  }

  bool hits_a_store() const {
    return std::ranges::any_of(run_.faults, [&](const summary::Fault& each) {
      const std::string owner = each.first_owner();
      return each.kind == "partition" || !run_.services.contains(owner) ||
             run_.services[owner].risks;
    });
  }

  /// Puts details last. A third finding that is no harm is shown only if all three take about seven
  /// lines.
  Findings arranged() {
    constexpr std::size_t max_length = 640;
    const auto harms = static_cast<std::size_t>(
        std::ranges::count(std::span(found_).first(harms_told_), false, &Finding::is_detail));
    cold_sort(found_, {}, &Finding::is_detail);
    std::size_t length = 0;
    std::size_t operations = 0;
    for (std::size_t i = 0; i < found_.size(); ++i) {
      // The first two operations are what the user asked about, whatever else happened.
      if (found_[i].is_operation && ++operations <= 2) continue;
      length += found_[i].text().size();
      found_[i].is_detail = i > 0 && (found_[i].is_detail || i >= max_findings ||
                                      (i > 1 && i >= harms && length > max_length));
    }
    cold_sort(found_, {}, &Finding::is_detail);
    for (const Finding& each : caveats_of_monitors(run_)) {
      const auto about = std::ranges::find_if(
          found_, [](const Finding& other) { return other.id == "episode" && !other.is_detail; });
      if (!found_.empty()) (about == found_.end() ? found_.front() : *about).caveats += each.harm;
    }
    return found_;
  }

  /// A finding stands where it is added first.
  void add(std::optional<Finding> finding, bool is_detail = false) {
    if (!finding) return;
    finding->is_detail |= is_detail;
    const auto is_same = [&](const Finding& other) {
      return other.id == finding->id && other.of == finding->of && other.harm == finding->harm;
    };
    // The worst harm names the one bottleneck, unless another workload has one in another service.
    const auto names_limit = [&](const Finding& each) {
      return each.chart == "load" && each.tone == Tone::bad && !each.is_detail &&
             (run_.workloads.size() == 1 || each.of == finding->of);
    };
    finding->is_detail |= names_limit(*finding) && std::ranges::any_of(found_, names_limit);
    if (std::ranges::none_of(found_, is_same)) found_.push_back(*finding);
  }

  /// Unless an earlier one has said the same: its limit, or all of it for another workload.
  void add_episode(const Episode& episode) {
    constexpr std::size_t max_episodes = 3;
    if (episodes_told_.size() >= max_episodes || std::ranges::contains(episodes_told_, &episode))
      return;
    const Episodes before = episodes_told_;
    episodes_told_.push_back(&episode);
    Findings own = findings_of_episode(episode, run_.workloads.size() > 1);
    bool is_first_of_fault = true;
    for (const Episode* earlier : before) {
      if (earlier->limit && episode.limit && earlier->limit->is_same(*episode.limit)) own.resize(1);
      is_first_of_fault &= earlier->trigger.fault != episode.trigger.fault;
      if (own.size() > 1 || !is_alike(*earlier, episode)) continue;
      const auto told = std::ranges::find(found_, earlier->of, &Finding::of);
      if (told != found_.end() && !episode.reasons.empty())
        told->caveats = "It hit " + episode.of + " as well." + told->caveats;
      return;
    }
    if (before.empty() && !episode.is(SymptomKind::lag)) own[0].caveats += spared(episode);
    if (is_first_of_fault) {
      const bool failed = episode.is(SymptomKind::errors) ||
                          run_.services[episode.of].all().numbers("redeliveries") > 0;
      own[0].caveats += fault_assumptions(run_, episode.trigger.fault, failed);
    }
    // A limit at which few of the episode's requests failed is a trifle beside its main cause.
    const auto at_limit = std::ranges::find(episode.causes, "limit", &summary::Cause::reason);
    if (own.size() > 1 && episode.limit->has_room && !episode.reasons.empty() &&
        !episode.causes.empty())
      own[1].is_detail = at_limit == episode.causes.end() || at_limit->share < 0.1;
    for (const Finding& each : own) add(each);
  }

  static bool is_alike(const Episode& earlier, const Episode& later) {
    const auto story = [](const Episode& each) {
      return std::tuple(each.trigger.kind, each.trigger.from.value_or(0),
                        trigger_text(each.trigger, 0), each.symptom.kind,
                        each.reasons.empty() ? "" : each.reasons[0].text, each.filled.has_value());
    };
    return story(earlier) == story(later) && later.length >= 0.8 * earlier.length &&
           later.length <= 2 * earlier.length && later.symptom.value >= 0.8 * earlier.symptom.value;
  }

  /// Who had nothing to suffer beside the first episode.
  std::string spared(const Episode& first) const {
    Names names;
    bool none_failed = true;
    for (const Workload& each : run_.workloads) {
      none_failed &= !(each.all().success_fraction < 1);
      // Subscribers fail nothing when nothing is sent to them.
      const auto is_starved = [&](const Requests& phase) {
        return phase.goodput < each.baseline().goodput * 0.8;
      };
      if (each.all().availability == 1 && each.name != first.of &&
          std::ranges::none_of(each.phases, is_starved))
        names.push_back(each.name);
    }
    if (none_failed)
      return first.symptom.outage > 0 ? "Requests waited instead of failing."
                                      : "No request failed.";
    return names.empty() ? "" : "None failed for " + wording::listed(names) + ".";
  }

  const Summary& run_;
  std::vector<RunHarm> harms_ = harms_of(run_);
  Episodes episodes_;  ///< They are neither stale reads nor minor.
  Episodes stale_;
  Episodes episodes_told_;
  std::size_t harms_told_ = 0;  ///< So many findings end with the last harm.
  Findings found_;
};

}  // namespace

Findings findings_of_harms(const Summary& run) { return RunFindings(run).of_harms(); }

Findings findings_of_harm(const Summary& run, const RunHarm& harm) {
  return RunFindings(run).of_harm(harm);
}

Findings remarks_of_run(const Summary& run) { return RunFindings(run).remarks(); }

Findings whole_findings_of_run(const Summary& run) { return RunFindings(run).all(); }

Findings findings_of_run(const Summary& run) {
  return with_notes_apart(whole_findings_of_run(run));
}

}  // namespace faultline::findings
