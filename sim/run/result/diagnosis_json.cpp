#include "sim/run/result/diagnosis_json.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "sim/components/transport/tcp_layer.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/model/leader_events.hpp"
#include "sim/run/diagnosis/limits.hpp"
#include "sim/run/diagnosis/reigns.hpp"
#include "sim/run/diagnosis/triggers.hpp"
#include "sim/run/result/cause_wording.hpp"
#include "sim/run/result/path_labels.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/result/sharding_json.hpp"
#include "sim/run/result/usage_figures.hpp"
#include "sim/scenario/changes/spare_hosts.hpp"
#include "sim/scenario/presets/preset_wording.hpp"
#include "sim/scenario/reader/named_targets.hpp"

namespace faultline {
namespace {

class DiagnosisWriter {
 public:
  explicit DiagnosisWriter(const Run& run) : run_(run), scenario_(run.scenario()) {}

  Json resource(const ResourceUsage& usage) const {
    const ResourceKey& key = usage.key;
    const bool link = key.of == no_owner;
    Json shared = Json::array();
    for (const OwnerId other : usage.shared_with) {
      if (!is_service(other) || scenario_.services[other].part_of.empty())
        shared.push_back(name(other));
    }
    return {{"resource", key.kind->name},
            {"noun", key.kind->noun},
            {"of", link ? run_.recorder().resource_series().link_name(key) : name(key.of)},
            {"to", link || key.to == no_owner ? Json() : Json(name(key.to))},
            {"capacity", usage.capacity},
            {"utilisation", usage.utilisation},
            {"saturated", usage.saturated()},
            {"on", usage.on},
            {"out_of", usage.out_of},
            {"elsewhere", usage.elsewhere},
            {"waiting", usage.waiting},
            {"refused", usage.refused},
            {"shared_with", shared}};
  }

  Json limit(const Limit& found) const {
    const ResourceKey& key = found.usage.key;
    Json json = resource(found.usage);
    json["share"] = or_null(found.share);
    json["user"] = found.user ? user(*found.user) : Json();
    json["settings"] = Json::array();
    add_setting(json["settings"], key.kind->sized_by_peer ? key.to : key.of, key.kind->setting,
                "limit", "x2");
    if (is_resized(key.of)) json["resized"] = true;
    return json;
  }

  Json episode(const Episode& of, const Json& result) const {
    Json json = {{"of", name(of.of)},
                 {"from", seconds(of.from())},
                 {"to", seconds(of.to())},
                 {"ongoing", of.ongoing},
                 {"times", of.windows.size()},
                 {"length", seconds(of.length())},
                 {"symptom", symptom(of)},
                 {"trigger", trigger(of)},
                 {"reasons", Json::array()},
                 {"limit", of.limit ? limit(*of.limit) : Json()},
                 {"delay", of.delay ? delay(*of.delay) : Json()},
                 {"amplifier", of.amplifier ? amplifier(*of.amplifier) : Json()},
                 {"events", events(of)},
                 {"stale", of.stale ? stale(*of.stale, of, result) : Json()},
                 {"metastable", of.metastable}};
    for (const Blockage& each : of.blockages) json["reasons"].push_back(blockage(each));
    if (of.symptom.kind == Symptom::Kind::errors) json["causes"] = causes(of, json);
    if (of.delay && !is_service(of.of)) {
      json["delay"]["at_target"] =
          of.delay->charge.resource.of == target_of(scenario_, of.of - scenario_.services.size());
    }
    if (of.limit && had_cold_nodes(of.limit->usage.key, of)) {
      const OwnerId service = of.limit->usage.key.of;
      json["limit"]["cold_factor"] = scenario_.services[service].lifecycle.cold_factor;
    }
    for (const std::string& each : words_.assumptions(of)) json["assumes"].push_back(each);
    if (healed_before_failover(run_, of)) json["no_failover"] = true;
    note_packet_loss(of, json["trigger"]);
    if (Json shards = blocked_shards_json(run_, of); !shards.is_null()) json["shards"] = shards;
    if (Json stops = stopped_nodes(of); !stops.is_null()) json["stopped_nodes"] = stops;
    if (of.filled) json["filled"] = limit(*of.filled);
    if (of.wasted > 0) json["wasted"] = of.wasted;
    if (of.remedy) json["remedy"] = fault(*of.remedy);
    if (const StoreOperation* remedy = of.remedy ? operation_of(run_, *of.remedy) : nullptr)
      json["ended_by_promotion"] = remedy->promoted;
    json["settings"] = settings(of, json);
    return json;
  }

  /// The planned stops that account for at least half of an episode of errors; else null.
  Json stopped_nodes(const Episode& of) const {
    if (of.symptom.kind != Symptom::Kind::errors || is_service(of.of) || !of.delay) return {};
    for (OwnerId i = 0; i < scenario_.services.size(); ++i) {
      const OwnerId failed_at = of.delay->charge.resource.of;
      if (!is_service(failed_at) || !reaches(scenario_.services, failed_at, i)) continue;
      const Service& service = *run_.services()[i];
      const Draining& draining = service.deployment().draining();
      for (const Draining::Harm& down : draining.downtimes) {
        if (2 * (std::min(down.to, of.to()) - std::max(down.from, of.from())) >= of.length())
          return {{"of", name(i)}, {"all", true}, {"setting", down.setting}};
      }
      double requests = 0;
      for (const Draining::Harm& cut : draining.cut_off) {
        // Requests count at their start, which is before the drain.
        if (cut.to < of.from() || cut.from - (cut.to - cut.from) > of.to() + run_.interval())
          continue;
        requests += cut.requests;
        if (2 * requests >= static_cast<double>(of.symptom.affected))
          return {{"of", name(i)}, {"all", false}, {"setting", cut.setting}};
      }
    }
    return {};
  }

  Json paths(const RequestPaths& of) const {
    Json json = {{"of", name(of.of)},
                 {"from", seconds(of.time.from)},
                 {"to", seconds(of.time.to)},
                 {"by_route", of.by_route}};
    for (const RequestPath& path : of.rows) {
      Json row = {{"label", path_label(run_, of, path)},
                  {"requests", path.requests},
                  {"served", path.served},
                  {"p50", path.p50 ? Json(seconds(*path.p50)) : Json()},
                  {"cause", path.blockage ? blockage(*path.blockage) : Json()},
                  {"delay", path.delay ? delay(*path.delay) : Json()}};
      for (const auto& [tag, holds] : path.conditions) {
        if (holds && tag.kind == RouteTag::Kind::operation_kind)
          row["kind"] = name_of(static_cast<OperationKind>(tag.number));
        if (const std::string text = words_.detour(of.of, tag);
            holds && !text.empty() && !path.blockage && path.served > 0.9)
          row["cause"] = {{"reason", "detour"}, {"text", text}, {"setting", "client"}};
      }
      for (const RequestStep& each : path.example) row["example"].push_back(step(each));
      json["rows"].push_back(std::move(row));
    }
    return json;
  }

  Json events(std::span<const ReasonLog::Entry> changes) const {
    Json list = Json::array();
    for (const ReasonLog::Entry& change : changes) {
      list.push_back({{"at", seconds(change.at)},
                      {"service", name(change.service)},
                      {"text", words_.event(change)},
                      {"setting", change.reason->setting},
                      {"times", change.count}});
    }
    return list;
  }

  Json conflicts(const Conflicts& of) const {
    return {{"of", name(of.of)},
            {"affected", of.affected},
            {"verdict", of.verdict ? delay(*of.verdict) : Json()}};
  }

  Json stale_source(const StaleSource& source, const Trigger& trigger = {}, Time at = never) const {
    return {{"of", name(source.service)},
            {"source", written_name(source.kind)},
            {"node", source.node == no_endpoint ? Json(nullptr)
                                                : Json(run_.world().endpoint(source.node).name())},
            {"filled_from", source.filled_stale ? Json(name(source.keeper)) : Json(nullptr)},
            {"share", source.share},
            {"because", words_.why_stale(source, trigger, at)}};
  }

 private:
  bool is_service(OwnerId owner) const { return owner < scenario_.services.size(); }
  std::string name(OwnerId owner) const { return words_.name(owner); }

  Json step(const RequestStep& of) const {
    Json json = {{"node", run_.world().endpoint(of.node).name()},
                 {"name", of.name},
                 {"depth", of.depth},
                 {"from", seconds(of.time.from)},
                 {"to", seconds(of.time.to)}};
    if (of.in_node)
      json.update({{"arrived", seconds(of.in_node->from)}, {"replied", seconds(of.in_node->to)}});
    if (of.error != Error::none) json["error"] = name_of(of.error);
    return json;
  }

  /// With a kind if its workload has others, and with a workload if there are others.
  Json user(const HeavyUser& of) const {
    const WorkloadSettings& workload = scenario_.workloads[of.group.first];
    const auto kinds = std::ranges::count_if(workload.mix, [](double each) { return each > 0; }) +
                       std::ssize(workload.endpoints);
    return {{"workload", scenario_.workloads.size() > 1 ? Json(workload.name) : Json()},
            {"kind", kinds > 1 ? Json(name_of(of.group.second)) : Json()},
            {"share", of.share},
            {"share_of_requests", of.share_of_requests}};
  }

  /// Of a node that has stopped since, only the time of that stop is known.
  bool had_cold_nodes(const ResourceKey& limit, const Episode& episode) const {
    if (!is_service(limit.of) ||
        (limit.kind->name != resources::cpu.name && limit.kind->name != resources::threads.name))
      return false;
    const Service& service = *run_.services()[limit.of];
    const Duration cold_for = service.settings().lifecycle.cold_for;
    for (std::size_t i = 0; cold_for > Duration::zero() && i < service.size(); ++i) {
      const Time since = service.endpoint(i).since();
      const bool was_added = i + service.settings().spare >= service.size();
      if (since > Time{} && since > episode.from() - cold_for &&
          (service.up(i) ? since < episode.to() : was_added))
        return true;
    }
    return false;
  }

  /// Says whether the packets that the trigger dropped were sent again.
  void note_packet_loss(const Episode& episode, Json& trigger) const {
    if (!episode.trigger.fault) return;
    const auto* link =
        std::get_if<LinkFault>(&scenario_.faults[episode.trigger.fault->fault].fault);
    if (link == nullptr || link->loss == 0) return;
    const TcpLayer* const tcp = TcpLayer::of(run_.world());
    const bool is_slower = link->extra_latency > Duration::zero() || link->latency_factor > 1 ||
                           link->bandwidth_factor < 1;
    if (tcp != nullptr && tcp->statistics().on_lossy_paths > 0 &&
        !tcp->statistics().lost_datagrams) {
      if (!is_slower) trigger["retransmitted"] = true;
      if (link->loss >= 0.2 && link->loss < 1) trigger["heavy_loss"] = true;
    } else if (episode.symptom.kind == Symptom::Kind::errors && link->loss < 0.5 &&
               run_.world().connections == 0) {
      trigger["datagrams"] = true;
    }
  }

  /// Whether its number of nodes varies, so that some hosts are idle for want of a node.
  bool is_resized(OwnerId service) const {
    return is_service(service) &&
           (scenario_.services[service].spare > 0 || is_autoscaled(scenario_.services, service));
  }

  /// Unless the service has no parameter of that name.
  void add_setting(Json& list, OwnerId owner, std::string_view setting, const char* role,
                   std::string_view remedy) const {
    if (setting.empty() || owner == no_owner) return;
    std::string key(setting);
    if (!is_service(owner)) {
      if (key.starts_with("connection_")) key[key.find('_')] = '/';
    } else if (scenario_.services[owner].model->parameters().find(key) == nullptr) {
      return;
    }
    const Json entry = {{"group", is_service(owner) ? "services" : "workloads"},
                        {"of", name(owner)},
                        {"name", key},
                        {"role", role},
                        {"remedy", remedy}};
    if (std::find(list.begin(), list.end(), entry) == list.end()) list.push_back(entry);
  }

  Json settings(const Episode& of, const Json& json) const {
    Json list = Json::array();
    for (const Blockage& each : of.blockages) {
      add_setting(list, each.service, each.example.obstacle.setting, "reason",
                  each.example.obstacle.remedy);
    }
    if (const Blockage* cause = words_.due_to_driver(of))
      add_setting(list, words_.caller(of, cause->example), "client", "reason", "failover");
    if (of.amplifier) {
      for (const auto& [owner, reason] : of.amplifier->sources) {
        add_setting(list, owner, reason->setting, "amplifier", reason->remedy);
      }
    }
    if (of.limit) {
      const Json& own = json["limit"]["settings"];
      list.insert(of.metastable ? list.end() : list.begin(), own.begin(), own.end());
    }
    for (const ReasonLog::Entry& change : of.changes) {
      add_setting(list, change.service, change.reason->setting, "event", change.reason->remedy);
    }
    const auto add_freshness = [&](OwnerId service) {
      for (const ParameterInfo& info : scenario_.services[service].model->parameters().info()) {
        if (!info.has(ParameterInfo::Role::freshness)) continue;
        add_setting(list, service, info.name, "freshness", "");
      }
    };
    if (of.stale && of.stale->kind == StaleSource::Kind::cache) add_freshness(of.stale->service);
    if (of.stale && of.stale->blames_replicas()) add_freshness(of.stale->keeper);
    return list;
  }

  Json symptom(const Episode& episode) const {
    constexpr std::array metrics{"availability", "latency.p99", "stale_fraction", ""};
    const Symptom& of = episode.symptom;
    Json json = {{"kind", written_name(of.kind)},
                 {"operations", of.operations},
                 {"affected", of.affected},
                 {"timed_out", of.timed_out},
                 {"value", of.value},
                 {"usual", of.usual},
                 {"metric", metrics.at(static_cast<std::size_t>(of.kind))},
                 {"outage", seconds(of.outage)},
                 {"outages", of.outages},
                 {"full_outage", seconds(of.full_outage)},
                 {"kinds", Json::array()},
                 {"regions", Json::array()}};
    if (!of.sides.empty()) json["sides"] = of.sides;
    if (of.outages == 1) json["outage_from"] = seconds(of.outage_from);
    if (of.regional_outage > Duration::zero())
      json["regional_outage"] = seconds(of.regional_outage);
    if (of.partial_share > 0)
      json["partial_before"] = {{"length", seconds(of.partial_before)},
                                {"share", of.partial_share}};
    for (const OperationKind kind : of.kinds) json["kinds"].push_back(name_of(kind));
    for (const std::uint16_t region : of.regions) {
      json["regions"].push_back(scenario_.topology.regions[region]);
    }
    if (of.gauge != nullptr) {
      json["metric"] = of.gauge->figure;
      json["text"] = words_.text_of(*of.gauge->reason, episode.of, name(episode.of));
    }
    return json;
  }

  Json fault(const FaultSpan& span) const {
    const FaultSettings& of = scenario_.faults[span.fault];
    return {{"fault", of.label},
            {"kind", of.kind},
            {"what", of.what},
            {"targets", named_targets(scenario_, of)},
            {"services", words_.services_hit(of)},
            {"from", seconds(span.from)}};
  }

  Json blockage(const Blockage& of) const {
    const Obstacle& obstacle = of.example.obstacle;
    const Service& service = *run_.services()[of.service];
    const bool has_setting =
        service.settings().model->parameters().find(obstacle.setting) != nullptr &&
        !hides_setting(scenario_.services[of.service], obstacle.setting);
    return {{"service", service.name()},
            {"reason", obstacle.kind->name},
            {"text", words_.blockage(of)},
            {"setting", has_setting ? obstacle.setting : ""},
            {"reached", obstacle.have},
            {"needed", obstacle.need},
            {"affected", of.requests},
            {"share", of.share},
            {"length", of.length ? Json(seconds(*of.length)) : Json()}};
  }

  /// `written`: the episode, with its limit and its delay.
  Json causes(const Episode& of, const Json& written) const {
    std::vector<Json> list;
    list.reserve(of.causes.blocked.size());
    for (const Blockage& each : of.causes.blocked) list.push_back(blockage(each));
    const auto add = [&](std::uint64_t requests, const char* reason, const std::string& service,
                         const std::string& text, std::string_view setting) {
      if (requests == 0) return;
      list.push_back(
          {{"service", service},
           {"reason", reason},
           {"text", text},
           {"setting", setting},
           {"reached", 0},
           {"needed", 0},
           {"affected", requests},
           {"share", static_cast<double>(requests) / static_cast<double>(of.symptom.affected)},
           {"length", nullptr}});
    };
    const auto add_limit = [&](std::uint64_t requests, const Json& limit) {
      add(requests, "limit", limit["of"],
          fmt::format("the limit was the {} of {}", limit["noun"].get<std::string>(),
                      limit["of"].get<std::string>()),
          limit["settings"].empty() ? "" : limit["settings"][0]["name"].get<std::string>());
    };
    std::uint64_t unknown = of.causes.unknown;
    if (of.limit) {
      add_limit(of.causes.by_limit, written["limit"]);
      // A second limit of that service may have refused the rest.
      const ResourceUsage& first = of.limit->usage;
      for (const ResourceUsage& each :
           run_.recorder().resource_series().usage(intervals_of(run_, of.windows))) {
        if (first.refused > 0 && each.key.of == first.key.of && each.key != first.key &&
            5 * each.refused > 4 * unknown)
          add_limit(std::exchange(unknown, 0), limit({each}));
      }
    } else if (of.filled && of.blockages.empty()) {
      const Json pool = limit(*of.filled);
      add(of.causes.by_delay, "delay", written["delay"]["of"],
          fmt::format("the {} of {} was full of requests that waited for {}",
                      pool["noun"].get<std::string>(), pool["of"].get<std::string>(),
                      written["delay"]["of"].get<std::string>()),
          pool["settings"].empty() ? "" : pool["settings"][0]["name"].get<std::string>());
    } else if (of.delay) {
      const std::string owner = written["delay"]["of"];
      add(of.causes.by_delay, "delay", owner,
          of.delay->charge.kind == Charge::Kind::refusal
              ? fmt::format("the {} of {} refused the requests",
                            written["delay"]["noun"].get<std::string>(), owner)
              : "requests failed or were held up at " + owner,
          "");
    }
    cold_sort(list, std::greater{},
              [](const Json& each) { return each["affected"].get<std::uint64_t>(); });
    add(unknown, "unknown", "", "the cause was not found", "");
    return list;
  }

  /// Whether it deploys a release that has an `error_rate`.
  bool deploys_errors(const FaultSettings& fault) const {
    if (fault.kind != "deploy") return false;
    return std::ranges::any_of(std::get<Change>(fault.fault).steps, [&](const Change::Step& step) {
      const auto& releases = scenario_.services[step.service].releases;
      return step.rollout && step.rollout->release > 0 &&
             releases[step.rollout->release - 1].defect.error_rate > 0;
    });
  }

  Json trigger(const Episode& episode) const {
    const Trigger& of = episode.trigger;
    if (!of.fault && !of.surge && !of.start) return nullptr;
    Json json = {{"fault", nullptr},
                 {"kind", of.start ? "start" : "surge"},
                 {"what", ""},
                 {"from", of.surge ? seconds(of.surge->time.from) : 0.0},
                 {"to", instant(of.end())},
                 {"load", of.surge ? Json(of.surge->load) : Json()},
                 {"usual_load", of.surge ? Json(of.surge->usual) : Json()}};
    if (!of.fault) return json;
    json.update(fault(*of.fault));
    if (deploys_errors(scenario_.faults[of.fault->fault])) json["deploys_errors"] = true;
    json.update(
        {{"clients_in_minority", std::ranges::any_of(episode.blockages,
                                                     [](const Blockage& each) {
                                                       return each.example.obstacle.kind ==
                                                                  &obstacles::minority_side &&
                                                              each.share > 0.5;
                                                     })},
         {"blame", written_name(of.tested         ? Blame::tested
                                : of.has_rivals() ? Blame::untested
                                                  : Blame::no_rival)},
         {"together", of.together}});
    if (of.late) json["late"] = true;
    for (const FaultSpan& each : of.faults) json["faults"].push_back(fault(each));
    return json;
  }

  Json delay(const Delay& of) const {
    const ResourceKey& key = of.charge.resource;
    const bool link = key.kind != nullptr && key.of == no_owner;
    const std::string place = link ? run_.recorder().resource_series().link_name(key)
                              : is_service(key.of) ? scenario_.services[key.of].hop_name()
                                                   : name(key.of);
    return {{"kind", written_name(of.charge.kind)},
            {"of", place},
            {"resource", key.kind != nullptr ? Json(key.kind->name) : Json()},
            {"noun", key.kind != nullptr ? Json(key.kind->noun) : Json()},
            {"error", of.charge.error != Error::none ? Json(name_of(of.charge.error)) : Json()},
            {"share", of.share},
            {"seconds", of.seconds},
            {"several_hops", of.several_hops}};
  }

  Json amplifier(const Amplifier& of) const {
    return {{"text", words_.amplifier(of)}, {"of", name(of.of)}, {"factor", of.factor}};
  }

  Json events(const Episode& of) const {
    Json list = events(of.changes);
    if (of.split_brain) {
      list.push_back({{"at", nullptr},
                      {"service", name(*of.split_brain)},
                      {"text", name(*of.split_brain) + " had two leaders at once (split brain)"},
                      {"setting", ""}});
    }
    return list;
  }

  Json stale(const StaleSource& source, const Episode& episode, const Json& result) const {
    Json guarantee;
    for (const std::string check : {"monotonic_reads", "read_your_writes"}) {
      for (const std::string& key : {check, check + " of " + name(source.keeper)}) {
        const Json& checks = result.at("checks");
        if (checks.contains(key) && checks[key].at("verdict") == "invalid") guarantee = check;
      }
    }
    double behind = 0;
    for (const Phase& phase : run_.phases()) {
      if (phase.to <= episode.from() || phase.from > episode.to()) continue;
      const Json& metrics = result.at("workloads").at(name(episode.of)).at("phases").at(phase.name);
      if (const Json& age = metrics.at("staleness").at("time_max"); !age.is_null())
        behind = std::max(behind, age.get<double>());
    }
    Json json =
        stale_source(source, episode.trigger, episode.from() + (episode.to() - episode.from()) / 2);
    json.update({{"behind", behind},
                 {"unacknowledged", false},  // Format 1 has this key.
                 {"lag", or_null(source.lag)},
                 {"guarantee", guarantee}});
    return json;
  }

  const Run& run_;
  const Scenario& scenario_;
  CauseWording words_{run_};
};

}  // namespace

Json diagnosis_json(const Run& run, const Diagnosis& diagnosis, const Json& result) {
  const DiagnosisWriter writer(run);
  Json json = {{"bottleneck", nullptr}, {"episodes", Json::array()}};
  if (diagnosis.bottleneck) {
    json["bottleneck"] = writer.limit(*diagnosis.bottleneck);
    json["bottleneck"]["load"] = diagnosis.load;
  }
  if (const auto& busiest = diagnosis.busiest) {
    json["busiest"] = writer.limit({busiest->usage});
    json["busiest"].update({{"from", seconds(busiest->time.from)},
                            {"until", seconds(busiest->time.to)},
                            {"load", busiest->load}});
  }
  for (const Episode& episode : diagnosis.episodes) {
    json["episodes"].push_back(writer.episode(episode, result));
  }
  if (diagnosis.paths) json["paths"] = writer.paths(*diagnosis.paths);
  if (!diagnosis.events.empty()) json["events"] = writer.events(diagnosis.events);
  for (const Conflicts& each : diagnosis.conflicts)
    json["conflicts"].push_back(writer.conflicts(each));
  for (const auto& [owner, source] : diagnosis.stale) {
    const std::string& workload = run.history().workloads[owner - run.services().size()];
    json["stale"][workload] = writer.stale_source(source);
  }
  for (const OwnerId service : diagnosis.split_brain) {
    json["split_brain"].push_back(run.scenario().services[service].name);
  }
  for (const auto& [service, cause, because] : diagnosis.losses) {
    json["losses"][run.scenario().services[service].name] = {{"cause", written_name(cause)},
                                                             {"because", because}};
  }
  if (Json found = sharding_json(run, diagnosis); !found.is_null()) json["sharding"] = found;
  if (diagnosis.omitted > 0) json["episodes_omitted"] = diagnosis.omitted;
  return json;
}

Json resources_json(const Run& run, Time from, Time to) {
  const DiagnosisWriter writer(run);
  const ResourceSeries& series = run.recorder().resource_series();
  Json list = Json::array();
  for (const ResourceUsage& usage : series.usage(series.between(from, to))) {
    const bool idle_client = usage.key.of != no_owner && usage.key.of >= run.services().size() &&
                             usage.utilisation < 0.5 && usage.refused == 0;
    if (!idle_client) list.push_back(writer.resource(usage));
  }
  return list;
}

Json resources_json(const Run& run) {
  Json by_phase;
  for (std::size_t phase = 0; phase <= run.phases().size(); ++phase) {
    const bool all = phase == run.phases().size();
    by_phase[phase_name(run, phase)] = resources_json(run, run.phases()[all ? 0 : phase].from,
                                                      run.phases()[all ? phase - 1 : phase].to);
  }
  return by_phase;
}

}  // namespace faultline
