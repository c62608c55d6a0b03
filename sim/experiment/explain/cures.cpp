#include "sim/experiment/explain/cures.hpp"

#include <algorithm>

#include "sim/record/record_json.hpp"
#include "sim/scenario/json/json_parser.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/summary/look_up.hpp"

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

std::set<std::string> reasons_at(const ServiceSettings& service, const Concern& concern,
                                 const Diagnosis& diagnosis, const Scenario& scenario) {
  // A router can cure what is wrong with its shards.
  const bool is_router = routes_shards(*service.model);
  const std::string& name = is_router ? scenario.services[service.upstreams[0]].name : service.name;
  const Episode& episode = concern.episode;
  const Indicator& symptom = concern.symptom;
  const std::string& fault = episode.trigger.kind;
  std::set<std::string> found;
  for (const summary::Cause& each : episode.reasons) {
    // These only stand for other parts of the episode, and "limit:disk" would name a resource.
    if (each.reason == "unknown" || each.reason == "limit" || each.reason == "delay") continue;
    if (each.service == name && each.share >= 0.1)
      found.insert({each.reason, each.reason + ":" + (fault.empty() ? "no_fault" : fault)});
  }
  const auto add_uneven = [&] {
    const auto& hot = diagnosis.sharding[name].hot_shard;
    found.insert({"uneven", hot ? hot->reason : ""});
  };
  if (symptom.kind == Indicator::Kind::count &&
      (symptom.of == name || symptom.of == service.name ||
       leads_to(scenario, string_at(scenario.as_run, {"workloads", symptom.of, "target"}), name))) {
    found.insert(symptom.metric);
    if (symptom.metric == "uneven") add_uneven();
  }
  if (symptom.kind == Indicator::Kind::loss && symptom.of == name) {
    const auto cause = diagnosis.losses(name).cause;
    found.insert("lost:" + (cause ? written_name(*cause) : "records"));
  }
  const auto stale = episode.stale.value_or(summary::StaleSource());
  if (stale.of == name || stale.filled_from == name) {
    found.insert("stale:" + written_name(stale.of == name ? stale.source : StaleKind::replica));
    if (const auto& busy = diagnosis.bottleneck; busy && busy->of == name && busy->saturated)
      found.insert("stale:" + busy->resource);
  }
  if (const auto& limit = episode.limit; limit && limit->of == name) {
    const bool by_fault = !episode.trigger.fault.empty();
    if (!by_fault) found.insert("limit:" + limit->resource);
    if (limit->elsewhere < 0.8 * limit->utilisation && limit->on != limit->out_of) add_uneven();
    if (by_fault && episode.delay.kind && !service.model->keeps_data() &&
        !service.upstreams.empty() && !is_router)
      found.insert("hung_upstream");
  } else if (limit && leads_to(scenario, name, limit->of)) {
    found.insert({"upstream", "upstream:" + limit->resource});
  }
  if (episode.delay.of == name || stale.of == name)
    found.insert(written_name(episode.symptom.kind) + ":" + fault);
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

const Json& independent_settings(std::string_view model) { return declared(model, "independent"); }

bool is_adjustable(const ServiceSettings& service, const std::string& setting) {
  const Json& system = member_at(declared(all_models, "presets"), {service.preset});
  const Json& listed = member_at(system, {system.contains("only") ? "only" : "lacks"});
  return std::ranges::contains(listed, Json(setting)) == system.contains("only");
}

bool leads_to(const Scenario& scenario, const std::string& from, const std::string& to) {
  const auto position = [&](const std::string& name) {
    const auto at = std::ranges::find(scenario.services, name, &ServiceSettings::name);
    return static_cast<std::uint32_t>(at - scenario.services.begin());
  };
  return std::max(position(from), position(to)) < scenario.services.size() &&
         reaches(scenario.services, position(from), position(to));
}

std::size_t count_regions(const ServiceSettings& service, const Scenario& scenario) {
  std::set<std::uint32_t> regions;
  for (const HostId host : service.hosts)
    regions.insert(scenario.topology.hosts[index_of(host)].region);
  return regions.size();
}

bool can_pass_by_luck(const std::string& check) {
  return std::ranges::contains(declared(all_models, "lucky_checks"), Json(check));
}

std::vector<Concern> standing_concerns(const Observation& observed, const Scenario& scenario) {
  constexpr double min_remote_latency = 0.02;
  const Summary& run = observed.run;
  std::vector<Concern> found;
  for (const WorkloadSettings& workload : scenario.workloads) {
    const auto add = [&](Indicator::Kind kind, const char* metric, const char* unit) -> Concern& {
      return found.emplace_back(
          Concern{{}, {kind, workload.name, metric, "", unit, run.warmup, run.duration}});
    };
    if (const auto& source = run.diagnosis.stale(workload.name); !source.because.empty()) {
      Concern& stale = add(Indicator::Kind::staleness, "stale_fraction", "fraction");
      stale.symptom.min_value = 0;
      stale.episode.stale = source;
    }
    const auto store =
        std::ranges::find(scenario.services, workload.target, &ServiceSettings::name);
    if (store == scenario.services.end() || count_regions(*store, scenario) < 2) continue;
    for (const std::string kind : {"put", "get"}) {
      Concern& far = add(Indicator::Kind::latency, "latency.p99", "duration");
      far.symptom.min_value = min_remote_latency;
      far.symptom.kinds = {kind};
      far.episode.reasons = {{store->name, "distance:" + kind, "", "", {}, 1, {}}};
    }
  }
  for (const Indicator& count : observed.counts) {
    if (count.is_harm) found.insert(count.min_value ? found.end() : found.begin(), {{}, count});
  }
  return found;
}

}  // namespace faultline::explain
