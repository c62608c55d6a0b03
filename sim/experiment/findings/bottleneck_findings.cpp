#include "sim/experiment/findings/bottleneck_findings.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/diagnosis_view.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/no_cost.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/shard_findings.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

Finding busiest_time(const Json& result, const Json& busiest) {
  const std::string when = fmt::format("from {:.5g} s to {:.5g} s", number_at(busiest, {"from"}),
                                       number_at(busiest, {"until"}));
  const std::string of =
      busiest.at("resource") == "link" ? "" : busiest.at("of").get<std::string>();
  if (busiest.at("saturated") == true) {
    return {fmt::format("The bottleneck {} is {}.", when, qualified_limit_text(result, busiest)),
            Finding::Tone::bad, "load", of};
  }
  const double load = number_at(busiest, {"load"});
  return {fmt::format("Nothing is saturated. The busiest, at {} requests/s {}, is {}; with that "
                      "mix it would become the bottleneck at about {}/s{}.",
                      wording::rounded(load), when, limit_text(busiest),
                      wording::rounded(load / number_at(busiest, {"utilisation"}), 2),
                      no_cost_caveat(result)),
          Finding::Tone::plain, "load", of};
}

}  // namespace

std::optional<Finding> finding_of_bottleneck(const Json& result,
                                             const std::vector<const Json*>& episodes) {
  const Json& workloads = member_at(result, {"workloads"});
  const Json& steady_limit = member_at(result, {"diagnosis", "bottleneck"});
  const auto has_limit = [](const Json* episode) {
    return !episode->at("limit").is_null() || !member_at(*episode, {"filled"}).is_null();
  };
  if (member_at(result, {"extrapolation", "overloaded"}).empty()) {
    const auto names_it = [&](const Json* episode) {
      return is_same_resource(episode->at("limit"), steady_limit);
    };
    if (!steady_limit.is_null() && std::ranges::none_of(episodes, names_it)) {
      return Finding{
          fmt::format("{} bottleneck is {}.{}",
                      member_at(result, {"faults"}).empty() ? "The" : "Even without faults, the",
                      qualified_limit_text(result, steady_limit),
                      hot_shard_text(result, string_at(steady_limit, {"of"})) +
                          heavy_user_text(steady_limit)) +
              load_caveat(result, steady_limit),
          Finding::Tone::bad, "load",
          steady_limit.at("resource") == "link" ? "" : steady_limit.at("of").get<std::string>()};
    }
    if (std::ranges::any_of(episodes, has_limit)) return std::nullopt;
  }
  const std::string phase = bottleneck_phase(result);
  const Json& entries = member_at(result, {"bottlenecks", phase});
  if (entries.empty()) return std::nullopt;
  const Json& peak = member_at(result, {"bottlenecks", "peak"});
  const bool at_peak = !peak.empty() && entries[0].at("saturated") == false &&
                       (peak[0].at("saturated") == true || member_at(result, {"faults"}).empty());
  const Json& first = at_peak ? peak[0] : entries[0];
  const std::string when = at_peak
                               ? fmt::format(" from {:.5g} s to {:.5g} s",
                                             number_at(first, {"from"}), number_at(first, {"to"}))
                               : wording::in_phase(phase);
  const std::string load = wording::rounded(first.at("load").get<double>()) + " requests/s";
  const bool link = first.at("resource") == "link";
  const auto name = first.at("of").get<std::string>();
  const std::string subject = link ? "the link " + name : name;
  const std::string use = wording::resource_in_use(first);
  if (!member_at(result, {"extrapolation", "overloaded", at_peak ? "peak" : phase}).is_null()) {
    return Finding{
        fmt::format("At full size the bottleneck{} is {}: {}. It saturates at about {} "
                    "requests/s{}, so the throughput, availability and latency below "
                    "would not be reached.",
                    when, subject, use, wording::rounded(first.at("saturates_at").get<double>(), 2),
                    no_cost_caveat(result)) +
            load_caveat(result, first),
        Finding::Tone::bad, "load", link ? "" : name};
  }
  if (first.at("saturated").get<bool>()) {
    return Finding{
        fmt::format("The bottleneck{} is {}: {}{}{}.", when, subject, use,
                    at_peak ? ", at " + load + " on average" : "", no_cost_caveat(result, first)) +
            load_caveat(result, first),
        Finding::Tone::bad, "load", link ? "" : name};
  }
  // A resharding has two capacities, which its own finding gives.
  if (!member_at(result, {"diagnosis", "sharding", name, "reshardings"}).empty())
    return std::nullopt;
  // A system that already fails has another limit, and no room to project.
  for (const Json& workload : workloads) {
    if (number_at(workload, {"phases", phase, "availability"}) < 0.9) return std::nullopt;
  }
  const Json& busiest = member_at(result, {"diagnosis", "busiest"});
  if (number_at(busiest, {"utilisation"}) >
      std::max(0.05, 1.1 * number_at(first, {"utilisation"}))) {
    Finding finding = busiest_time(result, busiest);
    finding.caveats = load_caveat(result, busiest);
    return finding;
  }
  // A projection from a nearly idle system says little.
  if (!member_at(first, {"saturates_at"}).is_number() || first.at("utilisation") < 0.05) {
    const std::string caveat = load_caveat(result, Json());
    if (caveat.empty()) return std::nullopt;
    return Finding{fmt::format("Nothing is saturated at {}.{}", load, caveat), Finding::Tone::plain,
                   "load"};
  }
  return Finding{fmt::format("Nothing is saturated at {}{}; {} ({}) would become the "
                             "bottleneck at about {}/s{}.",
                             at_peak ? "the peak of " : "", load, subject, use,
                             wording::rounded(first.at("saturates_at").get<double>(), 2),
                             no_cost_caveat(result)) +
                     load_caveat(result, first),
                 Finding::Tone::plain, "load", link ? "" : name};
}

}  // namespace faultline
