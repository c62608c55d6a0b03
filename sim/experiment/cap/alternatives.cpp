#include "sim/experiment/cap/alternatives.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/findings/harms.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

namespace faultline::cap {
namespace {

/// The harms that are worse without a partition, or in any partition that both surveys have.
std::vector<std::string> worse_in(const Json& before, const Json& after) {
  std::vector<std::string> names;
  const auto compare = [&](const Json& was, const Json& is) {
    for (const WorseHarm& harm : worse_harms(was.at("harms"), is.at("harms"))) {
      // In a partition, latency is that of the side which happens to be served.
      if (harm.kind == "latency" && is.contains("sides")) continue;
      const std::string name = harm.kind == "guarantee" ? "consistency" : harm.name;
      if (std::ranges::count(names, name) == 0) names.push_back(name);
    }
  };
  compare(before.at("calm"), after.at("calm"));
  for (const Json& was : before.at("partitions")) {
    for (const Json& is : after.at("partitions")) {
      if (was.at("name") == is.at("name")) compare(was, is);
    }
  }
  return names;
}

/// " (acks=1, default read_from)"; the name of a configuration cannot be written into a design.
std::string edits_text(const TestedStore& from, const TestedStore& to) {
  std::vector<std::string> edits;
  for (const Json& edit :
       Json::diff(from.base["services"][from.service], to.base["services"][to.service])) {
    const std::string key = edit.at("path").get<std::string>().substr(1);
    edits.push_back(edit.contains("value") ? key + "=" + edit["value"].dump() : "default " + key);
  }
  return from.of_design ? fmt::format(" ({})", fmt::join(edits, ", ")) : "";
}

}  // namespace

void add_alternatives(Json& result, const TestedStore& store, const Registry& registry,
                      const PartitionOptions& options, Progress& progress) {
  if (result.at("cap") != "neither") return;
  Json found = Json::object();
  const auto is_new = [&](const Json& other) {
    return (other["cap"] == "CP" || other["cap"] == "AP") &&
           !found.contains(string_at(other, {"cap"}));
  };
  std::vector<std::string> tried;
  std::vector<std::string> sentences;
  for (const TestedStore& each :
       reconfigured(store.by_itself ? *store.by_itself : store, registry)) {
    if (found.size() == 2) break;
    tried.push_back(each.name);
    // One seed rules out most of them.
    Json other = survey(each, registry, {options.jobs, 1, options.length}, progress);
    if (is_new(other) && options.trials > 1) other = survey(each, registry, options, progress);
    if (other["cap"] == "undecided") tried.back() += " (undecided)";
    if (!is_new(other)) continue;
    const std::string cap = other["cap"];
    const auto worse = worse_in(store.by_itself ? result.at("by_itself") : result, other);
    found[cap] = {{"name", each.name}, {"worse", worse}};
    sentences.push_back(fmt::format(
        "{}{} is {}{}{}.", each.name, edits_text(store, each), cap,
        cap == "CP" && other["needs_clocks"] == true ? " while its clocks are exact" : "",
        worse.empty() ? "" : ", but worse in " + wording::listed(worse, worse.size())));
  }
  if (found.empty()) {
    sentences.push_back(fmt::format(
        "No named configuration of {} was CP or AP: {}.", store.name,
        tried.empty() ? "faultline has no other" : "cap tried " + wording::listed(tried)));
  }
  result["alternatives"] = found;
  Json& findings = result["findings"];
  findings.insert(findings.begin() + 1, fmt::format("{}", fmt::join(sentences, " ")));
}

}  // namespace faultline::cap
