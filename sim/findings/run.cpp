// Puts the findings of a run in order: the worst harm leads.
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

class RunFindings {
 public:
  explicit RunFindings(const Summary& run) : run_(run) {
    for (const Episode& each : run.diagnosis.episodes)
      (each.is(SymptomKind::staleness) ? stale_ : episodes_).push_back(&each);
  }

  Findings all() {
    // What the start of the system did comes after all else that went wrong.
    const bool harmed = !episodes_.empty() && episodes_[0]->trigger.kind != "start";
    const Episode& worst = harmed ? *episodes_[0] : summary::nothing<Episode>();
    const bool is_blocked = !worst.reasons.empty();
    const bool is_outage = worst.symptom.outage > 1;
    const double failures =
        is_outage || worst.is(SymptomKind::errors) ? worst.symptom.affected.value_or(0) : 0;
    const auto served = finding_of_availability(run_, episodes_);
    const auto aborts = finding_of_aborts(run_, harmed ? 0.01 : 0.001);
    const auto rank_of_data = [&](double operations) {
      return !worst.limit && operations >= failures && !aborts &&
                     !(served && served->tone == Tone::bad)
                 ? Rank::data
                 : Rank::harm;
    };
    const auto bill = finding_of_cost(run_);
    // Of a whole design, load and latency come before the details of its parts.
    const Rank of_parts = bill && !is_blocked ? Rank::detail : Rank::overview;

    for (const Finding& each : findings_of_setup(run_))
      add(each, Rank::incomplete, Rank::incomplete);
    const Findings monitored = findings_of_monitors(run_);
    std::size_t anomalies = 0;
    std::size_t remarks = 0;
    for (const Finding& each : monitored) {
      if (each.rank == Rank::caveat || (each.tone != Tone::bad && ++remarks > 2)) continue;
      if (each.tone == Tone::bad) ++anomalies;
      const bool is_explained =
          worst.limit || (is_blocked && failures >= 10 && each.rank != Rank::anomaly);
      add(each,
          anomalies > 3  ? Rank::further_harm
          : is_explained ? Rank::side_effect
                         : Rank::anomaly,
          bill ? Rank::detail : Rank::remark);
    }
    if (harmed) add_episode(0, Rank::episode);
    for (const Finding& each : findings_of_shards(run_)) found_.push_back(each);
    for (const Finding& each : findings_of_replicas(run_))
      add(each, harmed ? Rank::side_effect : Rank::overload, Rank::remark);
    for (const Finding& each : findings_of_tcp(run_)) add(each, Rank::side_effect, Rank::remark);
    add(finding_of_rejections(run_), Rank::remark, Rank::remark);
    add(aborts, harmed ? Rank::further_harm : Rank::harm, Rank::harm);
    add(served, Rank::harm, Rank::overview);
    if (const auto losses = finding_of_losses(run_);
        losses && (anomalies == 0 || !losses->of.empty() || losses->tone == Tone::bad))
      add(losses, rank_of_data(run_.total("lost_writes")), of_parts);
    const auto guarantees = finding_of_consistency(run_, stale_);
    const bool is_news = guarantees && (guarantees->tone != Tone::good || is_blocked);
    if (is_news) {
      const double stale = stale_.empty() ? 0 : stale_[0]->symptom.affected.value;
      add(guarantees,
          is_outage || stale < worst.symptom.affected ? Rank::harm : rank_of_data(stale), of_parts);
    }
    for (std::size_t i = harmed ? 1 : 0; i < std::min<std::size_t>(episodes_.size(), 3); ++i)
      add_episode(i, Rank::harm);
    add(finding_of_ratio(run_), Rank::further_harm, is_blocked ? Rank::detail : of_parts);
    add(finding_of_latency(run_), Rank::overview, Rank::overview);
    const bool is_always_overloaded = run_.faults.empty() || !run_.extrapolation.overloaded.empty();
    add(finding_of_bottleneck(run_, episodes_),
        is_always_overloaded ? Rank::overload : Rank::side_effect, Rank::overview);
    if (!harmed) add(finding_of_slowest_hop(run_), Rank::overview, Rank::overview);
    if (!is_news) add(guarantees, Rank::detail, Rank::detail);

    // That a store passed its checks is no comfort beside what a monitor found.
    std::erase_if(found_, [&](const Finding& each) {
      return anomalies > 0 && each.tone == Tone::good && each.chart == "consistency";
    });
    cold_sort(found_, {}, &Finding::rank);
    found_.resize(std::min(found_.size(), max_findings - (bill ? 1 : 0)));
    // Where nothing went wrong, the bill is among the first three.
    const bool healthy = std::ranges::count(found_, Tone::bad, &Finding::tone) == 0;
    if (bill)
      found_.insert(healthy && found_.size() > 2 ? found_.begin() + 2 : found_.end(), *bill);
    for (const Finding& each : monitored) {
      if (each.rank != Rank::caveat || found_.empty()) continue;
      const auto about = std::ranges::find_if(found_, [&](const Finding& other) {
        return other.of == each.of && other.rank != Rank::anomaly;
      });
      (about == found_.end() ? found_.front() : *about).caveats += " " + each.harm;
    }
    return found_;
  }

 private:
  void add(std::optional<Finding> finding, Rank if_bad, Rank otherwise) {
    if (!finding) return;
    finding->rank = finding->tone == Tone::bad ? if_bad : otherwise;
    found_.push_back(*finding);
  }

  /// Unless an earlier one has said the same: its limit, or all of it for another workload.
  void add_episode(std::size_t position, Rank rank) {
    const Episode& episode = *episodes_[position];
    Findings own = findings_of_episode(episode, run_.workloads.size() > 1);
    bool is_first_of_fault = true;
    for (const Episode* earlier : std::span(episodes_).first(position)) {
      if (earlier->limit && episode.limit && earlier->limit->is_same(*episode.limit)) own.resize(1);
      is_first_of_fault &= earlier->trigger.fault != episode.trigger.fault;
      if (own.size() > 1 || !is_alike(*earlier, episode)) continue;
      const auto told = std::ranges::find(found_, earlier->of, &Finding::of);
      if (told != found_.end() && !episode.reasons.empty())
        told->caveats.insert(0, " It hit " + episode.of + " as well.");
      return;
    }
    if (position == 0 && !episode.is(SymptomKind::lag)) own[0].caveats += spared();
    if (is_first_of_fault) {
      const bool failed = episode.is(SymptomKind::errors) ||
                          run_.services[episode.of].all().numbers("redeliveries") > 0;
      own[0].caveats += fault_assumptions(run_, episode.trigger.fault, failed);
    }
    for (const Finding& each : own) add(each, rank, Rank::overview);
  }

  static bool is_alike(const Episode& earlier, const Episode& later) {
    const auto story = [](const Episode& each) {
      return std::tuple(each.trigger.kind, each.trigger.from.value_or(0),
                        trigger_text(each.trigger, 0), each.symptom.kind,
                        each.reasons.empty() ? "" : each.reasons[0].text);
    };
    return story(earlier) == story(later) && later.length >= 0.8 * earlier.length &&
           later.symptom.value >= 0.8 * earlier.symptom.value;
  }

  /// Who had nothing to suffer beside the first episode.
  std::string spared() const {
    Names names;
    bool none_failed = true;
    for (const Workload& each : run_.workloads) {
      none_failed &= !(each.all().availability < 1);
      if (each.all().availability == 1) names.push_back(each.name);
    }
    if (none_failed) return " No request failed.";
    return names.empty() ? "" : " None failed for " + wording::listed(names) + ".";
  }

  const Summary& run_;
  Episodes episodes_;  ///< but for those of staleness
  Episodes stale_;
  Findings found_;
};

}  // namespace

Findings findings_of_run(const Summary& run) { return RunFindings(run).all(); }

}  // namespace faultline::findings
