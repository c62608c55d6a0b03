#include "sim/experiment/explain/cures.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/scenario/json/json_parser.hpp"
#include "sim/scenario/json/strict.hpp"

namespace faultline {
extern const std::string_view cure_table;  // by the name of each file's folder
}

namespace faultline::explain {
namespace {

constexpr const char* all_models = "models";

const Json& declared(std::string_view model, const char* key) {
  static const Json table = parse_strict(cure_table);
  return member_at(table, {std::string(model), key});
}

}  // namespace

std::set<std::string> reasons_at(const ServiceSettings& service, const Json& episode,
                                 const Json& diagnosis, const Scenario& scenario) {
  // A router can cure what is wrong with its shards.
  const bool is_router = implements(*service.model, ShardRouter::interface_name);
  const std::string& name = is_router ? scenario.services[service.upstreams[0]].name : service.name;
  const auto is_here = [&](const char* part) { return string_at(episode, {part, "of"}) == name; };
  const std::string fault = string_at(episode, {"trigger", "kind"});
  std::set<std::string> found;
  for (const Json& each : member_at(episode, {"reasons"})) {
    const std::string reason = each.at("reason");
    if (each.at("service") == name && number_at(each, {"share"}) >= 0.1)
      found.insert({reason, reason + ":" + (fault.empty() ? "no_fault" : fault)});
  }
  const auto leads_to = [&](const std::string& from, const std::string& to) {
    const auto position = [&](const std::string& own) {
      const auto at = std::ranges::find(scenario.services, own, &ServiceSettings::name);
      return static_cast<std::uint32_t>(at - scenario.services.begin());
    };
    return std::max(position(from), position(to)) < scenario.services.size() &&
           reaches(scenario.services, position(from), position(to));
  };
  if (const std::string of = string_at(episode, {"of"});
      episode.contains("count") &&
      (of == name || of == service.name ||
       leads_to(string_at(scenario.as_run, {"workloads", of, "target"}), name))) {
    found.insert(string_at(episode, {"symptom", "metric"}));
    if (found.contains("uneven"))
      found.insert(string_at(diagnosis, {"sharding", name, "hot_shard", "reason"}));
  }
  if (!is_here("limit") && leads_to(name, string_at(episode, {"limit", "of"})))
    found.insert({"upstream", "upstream:" + string_at(episode, {"limit", "resource"})});
  if (is_here("stale") || string_at(episode, {"stale", "filled_from"}) == name) {
    found.insert("stale:" +
                 (is_here("stale") ? string_at(episode, {"stale", "source"}) : "replica"));
    const Json& busy = member_at(diagnosis, {"bottleneck"});
    if (string_at(busy, {"of"}) == name && busy.at("saturated") == true)
      found.insert("stale:" + string_at(busy, {"resource"}));
  }
  if (episode.contains("loss") && episode.at("of") == name) {
    const std::string cause = string_at(episode, {"loss", "cause"});
    found.insert("lost:" + (cause.empty() ? "records" : cause));
  }
  if (is_here("limit")) {
    const Json& limit = episode.at("limit");
    const bool by_fault = member_at(episode, {"trigger", "fault"}).is_string();
    if (!by_fault) found.insert("limit:" + string_at(limit, {"resource"}));
    if (number_at(limit, {"elsewhere"}) < 0.8 * number_at(limit, {"utilisation"}) &&
        limit.at("on") != limit.at("out_of")) {
      found.insert({"uneven", string_at(diagnosis, {"sharding", name, "hot_shard", "reason"})});
    }
    if (by_fault && !member_at(episode, {"delay"}).is_null() && !service.model->keeps_data() &&
        !service.upstreams.empty() && !is_router)
      found.insert("hung_upstream");
  }
  if (is_here("delay") || is_here("stale"))
    found.insert(string_at(episode, {"symptom", "kind"}) + ":" + fault);
  return found;
}

std::vector<Json> declared_cures(const ServiceSettings& service,
                                 const std::set<std::string>& reasons) {
  const auto is_given = [&](const Json& each) { return reasons.contains(each.get<std::string>()); };
  std::vector<Json> found;
  for (const std::string_view model : {service.model->name(), std::string_view(all_models)}) {
    for (const Json& cure : declared(model, "cures")) {
      if (std::ranges::any_of(cure.at("for"), is_given)) found.push_back(cure);
    }
  }
  return found;
}

std::string declared_price(std::string_view model, const std::string& setting) {
  const std::string own = string_at(declared(model, "prices"), {setting});
  return own.empty() ? string_at(declared(all_models, "prices"), {setting}) : own;
}

bool is_adjustable(const ServiceSettings& service, const std::string& setting) {
  const Json& system = member_at(declared(all_models, "presets"), {service.preset});
  const Json& listed = member_at(system, {system.contains("only") ? "only" : "lacks"});
  return (std::count(listed.begin(), listed.end(), setting) > 0) == system.contains("only");
}

std::size_t count_regions(const ServiceSettings& service, const Scenario& scenario) {
  std::set<std::uint32_t> regions;
  for (const HostId host : service.hosts)
    regions.insert(scenario.topology.hosts[index_of(host)].region);
  return regions.size();
}

Json measure_counts(const Json& result, const std::vector<std::string>& findings) {
  Json all = Json::object();
  for (const auto& [metric, count] : declared(all_models, "counts").items()) {
    for (const auto& subject : member_at(result, {count.at("of")}).items()) {
      const auto read = [&](const Json& path) {
        if (path.is_null()) return Json();
        const Json::json_pointer at(fmt::format(fmt::runtime(path.get<std::string>()),
                                                pointer_to("", subject.key()).substr(1)));
        return result.contains(at) ? result[at] : Json();
      };
      const Json total = read(count.at("at"));
      const Json less = read(member_at(count, {"less"}));
      if (!total.is_number()) continue;
      const double value = total.get<double>() - (less.is_number() ? less.get<double>() : 0);
      const std::string name = string_at(count, {"label"}) + " of " + subject.key();
      Json episode = {{"count", name},
                      {"of", subject.key()},
                      {"from", result["warmup"]},
                      {"to", result["duration"]}};
      Json symptom = episode;
      symptom.update({{"kind", "count"},
                      {"metric", metric},
                      {"label", count.at("label")},
                      {"unit", count.value("unit", "none")},
                      {"usual", 0},
                      {"value", value},
                      {"series", Json::array()}});
      if (count.contains("min_value")) symptom["min_value"] = count["min_value"];
      episode["symptom"] = std::move(symptom);
      const Json fact = read(count.value("if", count.at("at")));
      if (value > count.value("min_value", 0.0) &&
          (count.contains("is") ? std::ranges::count(count["is"], fact) > 0 : !fact.is_null())) {
        const std::string words = count.value("finding", name);
        const auto said = std::ranges::find_if(findings, [&](const std::string& each) {
          return each.find(words) != std::string::npos;
        });
        episode["text"] = said != findings.end()
                              ? *said
                              : "The run has no episode, so this tests the " + name + ".";
      }
      all[name] = std::move(episode);
    }
  }
  return all;
}

bool can_pass_by_luck(const std::string& check) {
  return std::ranges::count(declared(all_models, "lucky_checks"),
                            Json(check.substr(0, check.find(" of ")))) > 0;
}

std::vector<Json> standing_episodes(const Json& observed, const Scenario& scenario) {
  constexpr double min_remote_latency = 0.02;
  std::vector<Json> found;
  const auto add = [&](const std::string& of, Json symptom, Json episode) {
    const Json span = {
        {"of", of}, {"from", seconds(scenario.warmup)}, {"to", seconds(scenario.duration)}};
    symptom.update(span);
    symptom.update({{"usual", 0}, {"regions", Json::array()}});
    episode.update(span);
    episode["symptom"] = std::move(symptom);
    found.push_back(std::move(episode));
  };
  for (const WorkloadSettings& workload : scenario.workloads) {
    const Json& stale = member_at(observed, {"diagnosis", "stale", workload.name});
    if (const std::string why = string_at(stale, {"because"}); !why.empty()) {
      add(workload.name,
          {{"kind", "staleness"},
           {"metric", "stale_fraction"},
           {"unit", "fraction"},
           {"min_value", 0}},
          {{"stale", stale},
           {"text", "The run has no episode, but some reads were stale: " + why + "."}});
    }
    const auto store =
        std::ranges::find(scenario.services, workload.target, &ServiceSettings::name);
    if (store == scenario.services.end() || count_regions(*store, scenario) < 2) continue;
    for (const std::string kind : {"put", "get"}) {
      const Json reason = {{"service", store->name}, {"reason", "distance:" + kind}, {"share", 1}};
      add(workload.name,
          {{"kind", "latency"},
           {"metric", "latency.p99"},
           {"unit", "duration"},
           {"kinds", Json::array({kind})},
           {"min_value", min_remote_latency}},
          {{"reasons", Json::array({reason})},
           {"text", "The run has no episode, but " + store->name +
                        " spans regions, which can add to its usual latency."}});
    }
  }
  for (const Json& count : observed["counts"]) {
    const bool is_mild = count["symptom"].contains("min_value");
    if (count.contains("text")) found.insert(is_mild ? found.end() : found.begin(), count);
  }
  return found;
}

}  // namespace faultline::explain
