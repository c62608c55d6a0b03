#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <string_view>

#include <fmt/format.h>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/findings/availability_findings.hpp"
#include "sim/experiment/findings/bottleneck_findings.hpp"
#include "sim/experiment/findings/consistency_findings.hpp"
#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/diagnosis_view.hpp"
#include "sim/experiment/findings/findings.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/latency_findings.hpp"
#include "sim/experiment/findings/loss_findings.hpp"
#include "sim/experiment/findings/no_cost.hpp"
#include "sim/experiment/findings/replica_findings.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/service_metrics.hpp"
#include "sim/experiment/findings/shard_findings.hpp"
#include "sim/experiment/findings/tcp_findings.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

std::string first_reason(const Json& episode) {
  const Json& reasons = member_at(episode, {"reasons"});
  return reasons.empty() ? "" : string_at(reasons[0], {"text"});
}

/// A resource that only the simulator has.
struct OwnBound {
  std::string_view resource, verb, text;
};
constexpr std::array own_bounds{
    OwnBound{"uncommitted_log", "refused",
             "the uncommitted writes of a leader. A real store would have let them wait. Lower the "
             "load, or shorten the fault."},
    OwnBound{"map_lease", "gave up on",
             "how long a move of keys waits for writes in flight. Raise map_lease above the "
             "latency of a write."}};

class RunFindings {
 public:
  explicit RunFindings(const Json& result)
      : result_(result),
        workloads_(member_at(result, {"workloads"})),
        services_(member_at(result, {"services"})) {
    for (const Json& episode : member_at(result, {"diagnosis", "episodes"})) {
      (episode.at("symptom").at("kind") == "staleness" ? stale_ : episodes_).push_back(&episode);
    }
  }

  /// The worst harm leads.
  std::vector<Finding> all() const {
    std::vector<Finding> found;
    const auto add = [&](std::optional<Finding> finding, Rank if_bad, Rank otherwise) {
      if (!finding) return;
      finding->rank = finding->tone == Tone::bad ? if_bad : otherwise;
      found.push_back(*finding);
    };
    // What the start of the system did comes after all else that went wrong.
    const bool harmed =
        !episodes_.empty() && member_at(*episodes_.front(), {"trigger", "kind"}) != "start";
    const Json worst = harmed ? *episodes_.front() : Json();
    const bool is_blocked = !member_at(worst, {"reasons"}).empty();
    const bool is_limited = !member_at(worst, {"limit"}).is_null();
    const bool is_outage = number_at(worst, {"symptom", "outage"}) > 1;
    const double failures = is_outage || member_at(worst, {"symptom", "kind"}) == "errors"
                                ? number_at(worst, {"symptom", "affected"})
                                : 0;
    const auto served = finding_of_availability(result_, episodes_);
    const auto rank_of_data = [&](double operations) {
      return !is_limited && operations >= failures && !(served && served->tone == Tone::bad)
                 ? Rank::data
                 : Rank::harm;
    };
    const bool is_always_overloaded = member_at(result_, {"faults"}).empty() ||
                                      !member_at(result_, {"extrapolation", "overloaded"}).empty();
    const auto bill = cost();
    // Of a whole design, load and latency come before the details of its parts.
    const Rank of_parts = bill && !is_blocked ? Rank::detail : Rank::overview;

    add(cut_short(), Rank::incomplete, Rank::incomplete);
    add(own_bound(), Rank::incomplete, Rank::incomplete);
    add(idle_fault(), Rank::incomplete, Rank::incomplete);
    add(faults_not_fired(), Rank::incomplete, Rank::incomplete);
    const auto monitored = findings_of_monitors(result_);
    std::size_t anomalies = 0;
    std::size_t remarks = 0;
    for (const Finding& each : monitored) {
      if (each.rank == Rank::caveat || (each.tone != Tone::bad && ++remarks > 2)) continue;
      if (each.tone == Tone::bad) ++anomalies;
      const bool is_explained =
          is_limited || (is_blocked && failures >= 10 && each.rank != Rank::anomaly);
      add(each,
          anomalies > 3  ? Rank::further_harm
          : is_explained ? Rank::side_effect
                         : Rank::anomaly,
          bill ? Rank::detail : Rank::remark);
    }
    if (harmed) add_episode(0, Rank::episode, found);
    for (const Finding& each : findings_of_shards(result_)) found.push_back(each);
    for (const Finding& each : findings_of_replicas(result_))
      add(each, harmed ? Rank::side_effect : Rank::overload, Rank::remark);
    for (const Finding& each : findings_of_tcp(result_)) add(each, Rank::side_effect, Rank::remark);
    add(rejections(), Rank::remark, Rank::remark);
    add(served, Rank::harm, Rank::overview);
    if (const auto losses = finding_of_losses(result_);
        losses && (anomalies == 0 || !losses->of.empty() || losses->tone == Tone::bad)) {
      add(losses, rank_of_data(total_of_services(result_, "lost_writes")), of_parts);
    }
    const auto guarantees = finding_of_consistency(result_, stale_);
    const bool is_news = guarantees && (guarantees->tone != Tone::good || is_blocked);
    if (is_news) {
      const double stale = stale_.empty() ? 0 : number_at(*stale_.front(), {"symptom", "affected"});
      add(guarantees,
          is_outage || stale < number_at(worst, {"symptom", "affected"}) ? Rank::harm
                                                                         : rank_of_data(stale),
          of_parts);
    }
    for (std::size_t i = harmed ? 1 : 0; i < std::min<std::size_t>(episodes_.size(), 3); ++i) {
      add_episode(i, Rank::harm, found);
    }
    add(ratio(), Rank::further_harm, is_blocked ? Rank::detail : of_parts);
    add(finding_of_latency(result_), Rank::overview, Rank::overview);
    add(finding_of_bottleneck(result_, episodes_),
        is_always_overloaded ? Rank::overload : Rank::side_effect, Rank::overview);
    if (!harmed) add(finding_of_slowest_hop(result_), Rank::overview, Rank::overview);
    if (!is_news) add(guarantees, Rank::detail, Rank::detail);
    // That a store passed its checks is no comfort beside what a monitor found.
    std::erase_if(found, [&](const Finding& each) {
      return anomalies > 0 && each.tone == Tone::good && each.chart == "consistency";
    });
    cold_sort(found, {}, &Finding::rank);
    found.resize(std::min(found.size(), max_findings - (bill ? 1 : 0)));
    // Where nothing went wrong, it is among the first three.
    const bool healthy = std::ranges::count(found, Tone::bad, &Finding::tone) == 0;
    if (bill) found.insert(healthy && found.size() > 2 ? found.begin() + 2 : found.end(), *bill);
    for (const Finding& each : monitored) {
      if (each.rank != Rank::caveat || found.empty()) continue;
      const auto about = std::ranges::find_if(found, [&](const Finding& other) {
        return other.of == each.of && other.rank != Rank::anomaly;
      });
      (about == found.end() ? found.front() : *about).caveats += " " + each.harm;
    }
    return found;
  }

 private:
  using Tone = Finding::Tone;
  using Rank = Finding::Rank;

  /// Unless an earlier one has said the same: its limit, or all of it for another workload.
  void add_episode(std::size_t position, Rank rank, std::vector<Finding>& found) const {
    const Json& episode = *episodes_[position];
    std::vector<Finding> own = findings_of_episode(result_, episode, workloads_.size() > 1);
    for (std::size_t i = 0; i < position; ++i) {
      const Json& earlier = *episodes_[i];
      if (is_same_resource(earlier.at("limit"), episode.at("limit"))) own.resize(1);
      const auto is_alike = [&](std::initializer_list<std::string> keys) {
        return number_at(episode, keys) >= 0.8 * number_at(earlier, keys);
      };
      if (earlier.at("trigger") == episode.at("trigger") && own.size() == 1 &&
          first_reason(earlier) == first_reason(episode) &&
          earlier.at("symptom").at("kind") == episode.at("symptom").at("kind") &&
          is_alike({"length"}) && is_alike({"symptom", "value"})) {
        const auto told = std::ranges::find(found, string_at(earlier, {"of"}), &Finding::of);
        if (told != found.end() && !first_reason(episode).empty())
          told->caveats.insert(0, " It hit " + string_at(episode, {"of"}) + " as well.");
        return;
      }
    }
    for (Finding& each : own) each.rank = each.tone == Tone::bad ? rank : Rank::overview;
    std::string& text = own.front().caveats;
    if (position == 0) text += spared();
    const auto fault_in = [](const Json* each) { return string_at(*each, {"trigger", "fault"}); };
    if (*std::ranges::find(episodes_, fault_in(&episode), fault_in) == &episode) {
      const Json& consumed = member_at(services_, {string_at(episode, {"of"}), "phases", "all"});
      text += fault_assumptions(result_, fault_in(&episode),
                                episode.at("symptom").at("kind") == "errors" ||
                                    number_at(consumed, {"redeliveries"}) > 0);
    }
    found.insert(found.end(), own.begin(), own.end());
  }

  /// Who had nothing to suffer beside the first episode.
  std::string spared() const {
    const Json& first = *episodes_.front();
    if (first.at("symptom").at("kind") == "lag") return "";
    std::vector<std::string> names;
    bool none_failed = true;
    for (const auto& [name, workload] : workloads_.items()) {
      const double availability = number_at(workload, {"phases", "all", "availability"});
      none_failed = none_failed && !(availability < 1);
      if (availability == 1) names.push_back(name);
    }
    if (none_failed) return " No request failed.";
    return names.empty() ? "" : " None failed for " + wording::listed(names) + ".";
  }

  std::optional<Finding> cut_short() const {
    if (const double at = number_at(result_, {"partial", "stopped_at"}); !std::isnan(at)) {
      const double planned = number_at(result_, {"partial", "planned_duration"});
      const double in_flight = number_at(result_, {"partial", "in_flight"});
      return Finding{
          fmt::format(
              "Partial result: the run was interrupted at {:.4g} s{}. Metrics leave out {} in "
              "flight; convergence and lost writes were not checked.",
              at, at < planned ? fmt::format(" of {:g} s", planned) : ", while it settled",
              wording::counted(in_flight, "operation")),
          Tone::bad, "throughput"};
    }
    for (const auto& [name, workload] : workloads_.items()) {
      const double at = number_at(workload, {"ended_at"});
      if (std::isnan(at)) continue;
      return Finding{fmt::format("The workload {} stopped at {} because it reached max_operations; "
                                 "raise that limit if it was meant to go on.",
                                 name, wording::duration(at)),
                     Tone::bad, "throughput", name};
    }
    return std::nullopt;
  }

  /// A bound that only the simulator has must not pass for the system's behaviour.
  std::optional<Finding> own_bound() const {
    for (const Json& each : member_at(result_, {"resources", "all"})) {
      const double refused = number_at(each, {"refused"});
      const auto* bound =
          std::ranges::find(own_bounds, string_at(each, {"resource"}), &OwnBound::resource);
      if (bound == own_bounds.end() || !(refused > 0)) continue;
      return Finding{fmt::format("{} {} {} at a bound of the simulator, which limits {}",
                                 string_at(each, {"of"}), bound->verb,
                                 wording::counted(refused, "write"), bound->text),
                     Tone::bad, "availability"};
    }
    return std::nullopt;
  }

  std::optional<Finding> idle_fault() const {
    const Json& idle = member_at(result_, {"idle_faults"});
    if (idle.empty()) return std::nullopt;
    std::string text = string_at(idle[0], {"text"});
    if (idle.size() > 1)
      text += fmt::format(" `faultline validate` lists {} more.", idle.size() - 1);
    return Finding{text, Tone::plain, "availability"};
  }

  /// Nothing may be concluded about a fault that did not occur.
  std::optional<Finding> faults_not_fired() const {
    const Json& labels = member_at(result_, {"faults_not_fired"});
    if (labels.empty() || result_.contains("partial")) return std::nullopt;
    const std::string what = member_at(result_, {"faults"}).empty()
                                 ? "No fault occurred"
                                 : std::string(labels.size() > 1 ? "The faults " : "The fault ") +
                                       wording::listed(labels.get<std::vector<std::string>>()) +
                                       " did not occur";
    return Finding{what +
                       " within the run (lengthen \"duration\", shorten \"mtbf\", or give a time "
                       "with \"at\").",
                   Tone::plain, "availability"};
  }

  /// A rejection counts as a success, so no other finding would tell of it.
  std::optional<Finding> rejections() const {
    const double length = number_at(result_, {"duration"}) - number_at(result_, {"warmup"});
    for (const auto& [name, service] : services_.items()) {
      const double rate = number_at(service, {"phases", "all", "request_rate"});
      const double share =
          std::min(number_at(service, {"phases", "all", "rejections"}) / length / rate, 1.0);
      if (!(share >= 0.1) || result_.contains("partial")) continue;
      return Finding{
          fmt::format("{} of the requests to {} ended in a rejection, such as a conflicting "
                      "compare-and-set or \"sold out\"; {}/s did not. Availability and goodput "
                      "count a rejection as a success.",
                      wording::percent(share), name, wording::rounded(rate * (1 - share))),
          Tone::plain, "metrics", name};
    }
    return std::nullopt;
  }

  std::optional<Finding> cost() const {
    if (!result_.contains("cost")) return std::nullopt;
    const std::string phase = billed_phase(result_);
    const auto billed = [&](const Json& of, const char* item) {
      return number_at(of, {"phases", phase, "cost", item});
    };
    const Json& design = workloads_.front();
    const double total = billed(design, "monthly");
    if (!(total > 0)) return std::nullopt;
    std::vector<Ranked> items{{"traffic to the internet", billed(design, "internet")},
                              {"traffic between zones", billed(design, "between_zones")},
                              {"traffic between regions", billed(design, "between_regions")}};
    for (const auto& [name, service] : services_.items()) {
      items.insert(items.end(), {{"the hosts of " + name, billed(service, "compute")},
                                 {"storage in " + name, billed(service, "storage")},
                                 {"requests to " + name, billed(service, "requests")}});
    }
    const Ranked largest = std::ranges::max(items, {}, &Ranked::value);
    const bool is_resharded =
        std::ranges::any_of(member_at(result_, {"diagnosis", "sharding"}),
                            [](const Json& each) { return each.contains("reshardings"); });
    return Finding{
        fmt::format("{} costs {} {} a month, {} of it for {}.",
                    is_resharded && phase == "before" ? "Before the resharding it" : "It",
                    wording::number(total),
                    member_at(result_, {"cost", "currency"}).get<std::string>(),
                    wording::whole_percent(largest.value / total), largest.name),
        Tone::plain, "cost"};
  }

  /// If a fault or a change cut a hit ratio by five points or more.
  std::optional<Finding> fall_of(const std::string& service, const std::string& metric) const {
    if (!metric.ends_with("hit_ratio")) return std::nullopt;
    const Json& phases = services_.at(service).at("phases");
    const double usual = number_at(phases, {"before", metric});
    const auto ranked = ranking(phases, [&](const Json& phase) {
      return number_at(phase, {"requests"}) >= 100 ? number_at(phase, {metric}) : NAN;
    });
    if (ranked.empty() || !(ranked.back().value < usual - 0.05)) return std::nullopt;
    return Finding{
        fmt::format("The {} of {} fell from {} to an average of {}{}{}.", wording::in_words(metric),
                    service, wording::percent(usual), wording::percent(ranked.back().value),
                    wording::in_phase(ranked.back().name), preset_caveat(result_, service)) +
            guess_caveat(result_, {service_pointer(service, "ttl")}),
        Tone::bad, "metrics", service};
  }

  /// The first ratio that a model declares with a chart, such as a cache's hit ratio.
  std::optional<Finding> ratio() const {
    for (const Json& declaring : services_) {
      for (const auto& [key, style] : member_at(declaring, {"metrics"}).items()) {
        if (style.at("type") != "ratio" || style.at("unit") != "fraction" ||
            member_at(style, {"chart"}).is_null()) {
          continue;
        }
        const std::string metric = key;
        const auto all = ranking(services_, [&](const Json& service) {
          return number_at(service, {"phases", "all", metric});
        });
        if (all.empty() || all.front().value < 0.001) continue;
        for (const Ranked& each : all) {
          if (auto fall = fall_of(each.name, metric)) return fall;
        }
        std::string text = fmt::format("the {} of {} is {}", wording::in_words(metric), all[0].name,
                                       wording::percent(all[0].value));
        text += preset_caveat(result_, all[0].name);
        if (all.size() > 1) {
          text +=
              fmt::format(", that of {} {}", all.back().name, wording::percent(all.back().value));
          text += preset_caveat(result_, all.back().name);
        }
        return Finding{
            wording::sentence(text) + guess_caveat(result_, {service_pointer(all[0].name, "ttl")}),
            Tone::plain, "metrics", all[0].name};
      }
    }
    return std::nullopt;
  }

  const Json& result_;
  const Json& workloads_;
  const Json& services_;
  std::vector<const Json*> episodes_;  ///< but for those of staleness
  std::vector<const Json*> stale_;
};

}  // namespace

std::vector<Finding> findings_of_run(const Json& result) { return RunFindings(result).all(); }

}  // namespace faultline
