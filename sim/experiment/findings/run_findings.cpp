#include <algorithm>
#include <cmath>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/findings/consistency_findings.hpp"
#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/diagnosis_view.hpp"
#include "sim/experiment/findings/findings.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/loss_findings.hpp"
#include "sim/experiment/findings/no_cost.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/service_metrics.hpp"
#include "sim/experiment/findings/shard_findings.hpp"
#include "sim/experiment/findings/wording.hpp"
#include "sim/scenario/fault/phase_names.hpp"

namespace faultline {
namespace {

using wording::in_phase;

std::string first_reason(const Json& episode) {
  const Json& reasons = member_at(episode, {"reasons"});
  return reasons.empty() ? "" : string_at(reasons[0], {"text"});
}

class RunFindings {
 public:
  explicit RunFindings(const Json& result)
      : result_(result),
        workloads_(member_at(result, {"workloads"})),
        services_(member_at(result, {"services"})),
        steady_limit_(member_at(result, {"diagnosis", "bottleneck"})) {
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
    const auto served = availability();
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
    add(served, Rank::harm, Rank::overview);
    add(finding_of_losses(result_), rank_of_data(total_of_services(result_, "lost_writes")),
        of_parts);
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
    add(ratio(), Rank::detail, is_blocked ? Rank::detail : of_parts);
    add(latency(), Rank::overview, Rank::overview);
    add(bottleneck(), is_always_overloaded ? Rank::overload : Rank::side_effect, Rank::overview);
    if (!harmed) add(slowest_hop(), Rank::overview, Rank::overview);
    if (!is_news) add(guarantees, Rank::detail, Rank::detail);
    // That a store kept its writes is no comfort beside what a monitor found.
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

  /// " for shoppers", if there is more than one workload.
  std::string for_workload(const std::string& name) const {
    return workloads_.size() > 1 ? " for " + name : "";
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

  // ---- availability -----------------------------------------------------------------------------

  std::string outage_text(const std::string& name, const WorstOutage& outage) const {
    std::string what = "an outage";
    if (!outage.kind.empty()) what += " of " + wording::operations_of_kind(outage.kind);
    if (!outage.regions.empty()) what += " in " + wording::listed(outage.regions);
    return fmt::format("there was {}{}{} that lasted {}", what, for_workload(name),
                       in_phase(outage.phase), wording::duration(outage.length));
  }

  /// Whether a metric of latency rose for some kind of operation. A percentile of all of them may
  /// only have jumped from a fast kind to a slow one.
  static bool rose_for_a_kind(const Json& phases, const std::string& phase, const char* metric) {
    const Json& kinds = member_at(phases, {phase, "kinds"});
    for (const auto& [kind, metrics] : kinds.items()) {
      const double usual = number_at(phases, {"before", "kinds", kind, "latency", metric});
      if (number_at(metrics, {"latency", metric}) > 1.25 * usual) return true;
    }
    return kinds.empty();
  }

  /// The median of a phase; 0 unless requests took longer than before. That goes by the mean, since
  /// the median of one kind can jump between regions in the same way.
  static double risen_median(const Json& phases, const std::string& phase) {
    return rose_for_a_kind(phases, phase, "mean") ? number_at(phases, {phase, "latency", "p50"})
                                                  : 0;
  }

  static bool median_doubles(const Json& workload) {
    const Json& phases = workload.at("phases");
    const double usual = number_at(phases, {"before", "latency", "p50"});
    double highest = 0;
    for (const auto& [phase, unused] : phases.items()) {
      if (is_during_fault(phase)) highest = std::max(highest, risen_median(phases, phase));
    }
    return usual > 0 && highest >= 2 * usual;
  }

  /// Where faults left availability alone, what they did to latency. `failing`: the workloads.
  std::optional<Finding> unharmed(const std::vector<Ranked>& failing) const {
    const auto slowed = std::ranges::find_if(
        failing, [&](const Ranked& each) { return median_doubles(workloads_.at(each.name)); });
    const bool doubles = slowed != failing.end();
    const Ranked& worst = doubles ? *slowed : failing.front();
    const Json& phases = workloads_.at(worst.name).at("phases");
    const auto slowest = ranking(phases, [&](const Json& metrics) {
      return number_at(metrics, {"latency", doubles ? "p50" : "p99"});
    });
    const auto during = std::ranges::find_if(slowest, [&](const Ranked& phase) {
      return is_during_fault(phase.name) && (!doubles || risen_median(phases, phase.name) > 0) &&
             std::ranges::none_of(member_at(result_, {"idle_faults"}), [&](const Json& idle) {
               return phase.name == during_prefix + string_at(idle, {"label"});
             });
    });
    if (during == slowest.end()) return std::nullopt;
    std::string text =
        fmt::format("availability stayed at {}{}",
                    wording::percent(number_at(phases, {during->name, "availability"})),
                    in_phase(during->name));
    std::vector<std::string> rises;
    const auto add_rise = [&](const char* name, const char* percentile) {
      const double usual = number_at(phases, {"before", "latency", percentile});
      const double value = number_at(phases, {during->name, "latency", percentile});
      if (!(value > 1.5 * usual)) return;
      rises.push_back(
          fmt::format("{}{} from {} to {}", name,
                      rises.empty() ? " latency" + for_workload(worst.name) + " rose" : "",
                      wording::duration(usual), wording::duration(value)));
    };
    if (doubles) add_rise("median", "p50");
    if (rose_for_a_kind(phases, during->name, "p99")) add_rise("p99", "p99");
    text = wording::sentence(rises.empty() ? text : text + ", but " + wording::listed(rises));
    const std::string fault = label_in_phase(during->name);
    if (std::ranges::none_of(episodes_, [&](const Json* each) {
          return string_at(*each, {"trigger", "fault"}) == fault;
        })) {
      text += fault_assumptions(result_, fault, false);
    }
    if (rises.empty()) return Finding{text, Tone::good, "availability", worst.name};
    return Finding{text, Tone::plain, "latency", worst.name};
  }

  /// Of a run without an episode of errors: a healthy one, one with very few requests, or one of a
  /// release that made no diagnosis.
  std::optional<Finding> availability() const {
    const auto covers = [](const Json* episode) {
      const Json& symptom = episode->at("symptom");
      const bool of_fault = member_at(*episode, {"trigger", "fault"}).is_string();
      return symptom.at("kind") == "errors" ? member_at(*episode, {"trigger", "kind"}) != "start"
                                            : of_fault && symptom.at("kind") == "latency";
    };
    const auto failing = ranking(workloads_, [](const Json& workload) {
      return 1 -
             number_at(workload, {"phases", phase_with_most_failures(workload), "availability"});
    });
    if (failing.empty() || std::ranges::any_of(episodes_, covers)) return std::nullopt;
    const auto outages = ranking(workloads_, [](const Json& workload) {
      const WorstOutage outage = worst_outage(workload).value_or(WorstOutage{});
      return is_during_or_after_fault(outage.phase) ? outage.length : 0;
    });
    if (const auto outage = worst_outage(workloads_.at(outages.front().name));
        outage && outages.front().value > 0) {
      return Finding{wording::sentence(outage_text(outages.front().name, *outage)), Tone::bad,
                     "availability", outages.front().name};
    }
    const Ranked& worst = failing.front();
    const std::string phase = phase_with_most_failures(workloads_.at(worst.name));
    const bool at_start = !episodes_.empty() && (phase == "all" || phase == "before");
    if (worst.value < 0.001 || at_start) return unharmed(failing);
    return Finding{fmt::format("Availability{} was {}{}.{}", for_workload(worst.name),
                               wording::percent(1 - worst.value), in_phase(phase),
                               conflicts_text(member_at(result_, {"diagnosis"}), worst.name)),
                   Tone::bad, "availability", worst.name};
  }

  // ---- load and latency -------------------------------------------------------------------------

  /// The diagnosed one, unless an episode names it. Else by the utilisation law: what would
  /// saturate first, or what a scaled run would saturate at full size.
  std::optional<Finding> bottleneck() const {
    const auto has_limit = [](const Json* episode) {
      return !episode->at("limit").is_null() || !member_at(*episode, {"filled"}).is_null();
    };
    if (member_at(result_, {"extrapolation", "overloaded"}).empty()) {
      const auto names_it = [&](const Json* episode) {
        return is_same_resource(episode->at("limit"), steady_limit_);
      };
      if (!steady_limit_.is_null() && std::ranges::none_of(episodes_, names_it)) {
        return Finding{
            fmt::format("{} bottleneck is {}.{}",
                        member_at(result_, {"faults"}).empty() ? "The" : "Even without faults, the",
                        qualified_limit_text(result_, steady_limit_),
                        hot_shard_text(result_, string_at(steady_limit_, {"of"})) +
                            heavy_user_text(steady_limit_)) +
                load_caveat(result_, steady_limit_),
            Tone::bad, "load",
            steady_limit_.at("resource") == "link" ? ""
                                                   : steady_limit_.at("of").get<std::string>()};
      }
      if (std::ranges::any_of(episodes_, has_limit)) return std::nullopt;
    }
    const std::string phase = bottleneck_phase(result_);
    const Json& entries = member_at(result_, {"bottlenecks", phase});
    if (entries.empty()) return std::nullopt;
    const Json& peak = member_at(result_, {"bottlenecks", "peak"});
    const bool at_peak =
        !peak.empty() && entries[0].at("saturated") == false &&
        (peak[0].at("saturated") == true || member_at(result_, {"faults"}).empty());
    const Json& first = at_peak ? peak[0] : entries[0];
    const std::string when = at_peak
                                 ? fmt::format(" from {:.5g} s to {:.5g} s",
                                               number_at(first, {"from"}), number_at(first, {"to"}))
                                 : in_phase(phase);
    const std::string load = wording::rounded(first.at("load").get<double>()) + " requests/s";
    const bool link = first.at("resource") == "link";
    const auto name = first.at("of").get<std::string>();
    const std::string subject = link ? "the link " + name : name;
    const std::string use = wording::resource_in_use(first);
    if (!member_at(result_, {"extrapolation", "overloaded", at_peak ? "peak" : phase}).is_null()) {
      return Finding{
          fmt::format("At full size the bottleneck{} is {}: {}. It saturates at about {} "
                      "requests/s{}, so the throughput, availability and latency below "
                      "would not be reached.",
                      when, subject, use,
                      wording::rounded(first.at("saturates_at").get<double>(), 2),
                      no_cost_caveat(result_)) +
              load_caveat(result_, first),
          Tone::bad, "load", link ? "" : name};
    }
    if (first.at("saturated").get<bool>()) {
      return Finding{fmt::format("The bottleneck{} is {}: {}{}{}.", when, subject, use,
                                 at_peak ? ", at " + load + " on average" : "",
                                 no_cost_caveat(result_, first)) +
                         load_caveat(result_, first),
                     Tone::bad, "load", link ? "" : name};
    }
    // A resharding has two capacities, which its own finding gives.
    if (!member_at(result_, {"diagnosis", "sharding", name, "reshardings"}).empty())
      return std::nullopt;
    // A system that already fails has another limit, and no room to project.
    for (const Json& workload : workloads_) {
      if (number_at(workload, {"phases", phase, "availability"}) < 0.9) return std::nullopt;
    }
    const Json& busiest = member_at(result_, {"diagnosis", "busiest"});
    if (number_at(busiest, {"utilisation"}) >
        std::max(0.05, 1.1 * number_at(first, {"utilisation"}))) {
      Finding finding = busiest_time(busiest);
      finding.caveats = load_caveat(result_, busiest);
      return finding;
    }
    // A projection from a nearly idle system says little.
    if (!member_at(first, {"saturates_at"}).is_number() || first.at("utilisation") < 0.05) {
      const std::string caveat = load_caveat(result_, Json());
      if (caveat.empty()) return std::nullopt;
      return Finding{fmt::format("Nothing is saturated at {}.{}", load, caveat), Tone::plain,
                     "load"};
    }
    return Finding{fmt::format("Nothing is saturated at {}{}; {} ({}) would become the "
                               "bottleneck at about {}/s{}.",
                               at_peak ? "the peak of " : "", load, subject, use,
                               wording::rounded(first.at("saturates_at").get<double>(), 2),
                               no_cost_caveat(result_)) +
                       load_caveat(result_, first),
                   Tone::plain, "load", link ? "" : name};
  }

  Finding busiest_time(const Json& busiest) const {
    const std::string when = fmt::format("from {:.5g} s to {:.5g} s", number_at(busiest, {"from"}),
                                         number_at(busiest, {"until"}));
    const std::string of =
        busiest.at("resource") == "link" ? "" : busiest.at("of").get<std::string>();
    if (busiest.at("saturated") == true) {
      return {fmt::format("The bottleneck {} is {}.", when, qualified_limit_text(result_, busiest)),
              Tone::bad, "load", of};
    }
    const double load = number_at(busiest, {"load"});
    return {fmt::format("Nothing is saturated. The busiest, at {} requests/s {}, is {}; with that "
                        "mix it would become the bottleneck at about {}/s{}.",
                        wording::rounded(load), when, limit_text(busiest),
                        wording::rounded(load / number_at(busiest, {"utilisation"}), 2),
                        no_cost_caveat(result_)),
            Tone::plain, "load", of};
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

  static std::string percentiles(const Json& metrics) {
    return fmt::format("{} at the median and {} at p99",
                       wording::duration(number_at(metrics, {"latency", "p50"})),
                       wording::duration(number_at(metrics, {"latency", "p99"})));
  }

  /// By p99 before any fault, the slowest first.
  std::vector<Ranked> slowest_workloads() const {
    auto all = ranking(workloads_, [](const Json& workload) {
      return number_at(workload,
                       {"phases", baseline_phase(workload.at("phases")), "latency", "p99"});
    });
    // A handful of requests has no percentiles.
    const auto is_tiny = [&](const Ranked& workload) {
      return number_at(workloads_, {workload.name, "phases", "all", "operations"}) < 10;
    };
    if (!std::ranges::all_of(all, is_tiny)) std::erase_if(all, is_tiny);
    return all;
  }

  std::optional<Finding> latency() const {
    const auto all = slowest_workloads();
    if (all.empty()) return std::nullopt;
    const auto metrics_of = [&](const Ranked& workload) -> const Json& {
      const Json& phases = workloads_.at(workload.name).at("phases");
      return phases.at(baseline_phase(phases));
    };
    const Json& metrics = metrics_of(all.front());
    const Json& kinds = member_at(metrics, {"kinds"});
    const auto medians = ranking(kinds, [](const Json& kind) {
      return number_at(kind, {"latency", "p50"});
    });
    const auto regions = ranking(member_at(metrics, {"regions"}), [](const Json& region) {
      return number_at(region, {"latency", "p50"});
    });
    std::string text = "latency is " + percentiles(metrics);
    if (all.size() > 1 && all.front().value > 1.1 * all.back().value) {
      text += fmt::format(" for {}; for {} it is {}", all.front().name, all.back().name,
                          percentiles(metrics_of(all.back())));
    } else if (regions.size() > 1 && regions.front().value > 2 * regions.back().value) {
      const Json& by_region = metrics.at("regions");
      text = fmt::format("latency is {} from {}, and {} from {}",
                         percentiles(by_region.at(regions.front().name)), regions.front().name,
                         percentiles(by_region.at(regions.back().name)), regions.back().name);
    } else if (medians.size() > 1 && medians.front().value > 1.25 * medians.back().value) {
      const std::string& slow = medians.front().name;
      const std::string commonest =
          ranking(kinds, [](const Json& kind) { return number_at(kind, {"operations"}); })
              .front()
              .name;
      const bool is_majority =
          2 * number_at(kinds, {commonest, "operations"}) > number_at(metrics, {"operations"});
      const std::string& fast = is_majority && commonest != slow ? commonest : medians.back().name;
      text = fmt::format("{} take {}, {} {}", wording::operations_of_kind(fast),
                         percentiles(kinds.at(fast)), wording::operations_of_kind(slow),
                         percentiles(kinds.at(slow)));
    }
    const std::string phase = baseline_phase(workloads_.at(all.front().name).at("phases"));
    if (phase == "before") text = "without faults, " + text;
    if (number_at(metrics, {"availability"}) < 0.99) text += " (of successful requests only)";
    return Finding{wording::sentence(text) + wait_for_fsync(all.front().name, kinds), Tone::plain,
                   "latency", all.front().name};
  }

  /// A sentence, if a slow sync at the workload's target is a good part of its writes' latency.
  std::string wait_for_fsync(const std::string& workload, const Json& kinds) const {
    const std::string target = string_at(workloads_, {workload, "target"});
    const Json& slow = member_at(services_, {target, "slow_fsync"});
    if (slow.is_null()) return "";
    const double sync = number_at(slow, {"mean"});
    const Json& writes = member_at(kinds, {"put", "latency"});
    if (!(sync >= 0.1 * number_at(writes, {"p50"}) && number_at(writes, {"p99"}) >= sync))
      return "";
    const bool reads_too =
        slow.at("blocks_reads") == true && number_at(kinds, {"get", "latency", "p99"}) >= sync;
    return fmt::format(" {} for the fsyncs of {}, which take {} on average (disk.fsync).",
                       reads_too ? "Both reads and writes wait" : "Writes wait", target,
                       wording::duration(sync));
  }

  /// The largest part of the p99, where there is more than one service on the way or a queue.
  std::optional<Finding> slowest_hop() const {
    const auto all = slowest_workloads();
    if (all.empty()) return std::nullopt;
    const Json& workload = workloads_.at(all.front().name);
    const Json& path = member_at(workload, {"latency_by_hop", "all", "p99"});
    if (path.is_null() || path.at("hops").empty()) return std::nullopt;
    std::vector<Ranked> parts{{"in the client's timeouts and backoff", path.at("client")}};
    for (const Json& hop : path.at("hops")) {
      const auto service = hop.at("service").get<std::string>();
      parts.push_back({"queueing for " + service, hop.at("queue")});
      if (path.at("hops").size() == 1) break;
      parts.push_back({"on the network to " + service, hop.at("network")});
      const std::string untraced = wording::listed(untraced_upstreams(result_, service));
      parts.push_back({"in " + service + (untraced.empty() ? "" : " or waiting for " + untraced),
                       hop.at("work")});
    }
    const Ranked largest = std::ranges::max(parts, {}, &Ranked::value);
    const double share = largest.value / path.at("total").get<double>();
    if (!(share >= 0.4)) return std::nullopt;
    return Finding{fmt::format("A request at p99{} spends {} of its time ({}) {}.",
                               for_workload(all.front().name), wording::whole_percent(share),
                               wording::duration(largest.value), largest.name),
                   Tone::plain, "latency-by-hop", all.front().name};
  }

  const Json& result_;
  const Json& workloads_;
  const Json& services_;
  const Json& steady_limit_;
  std::vector<const Json*> episodes_;  ///< but for those of staleness
  std::vector<const Json*> stale_;
};

}  // namespace

std::vector<Finding> findings_of_run(const Json& result) { return RunFindings(result).all(); }

}  // namespace faultline
