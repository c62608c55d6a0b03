#include "sim/run/result/diagnosis_json.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "sim/components/transport/tcp_layer.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/core/lists.hpp"
#include "sim/model/leader_events.hpp"
#include "sim/record/record_json.hpp"
#include "sim/run/diagnosis/limits.hpp"
#include "sim/run/diagnosis/reasons.hpp"
#include "sim/run/diagnosis/reigns.hpp"
#include "sim/run/diagnosis/triggers.hpp"
#include "sim/run/result/cause_wording.hpp"
#include "sim/run/result/outage_figures.hpp"
#include "sim/run/result/path_labels.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/result/sharding.hpp"
#include "sim/run/result/usage_figures.hpp"
#include "sim/scenario/changes/spare_hosts.hpp"
#include "sim/scenario/presets/preset_wording.hpp"
#include "sim/scenario/reader/named_targets.hpp"

namespace faultline {
namespace {

using summary::SettingRef;

class DiagnosisWriter {
 public:
  explicit DiagnosisWriter(const Run& run) : run_(run), scenario_(run.scenario()) {}

  summary::Limit resource(const ResourceUsage& usage) const {
    const ResourceKey& key = usage.key;
    const bool link = key.of == no_owner;
    summary::Limit record;
    record.resource = key.kind->name;
    record.noun = key.kind->noun;
    record.of = link ? run_.recorder().resource_series().link_name(key) : name(key.of);
    if (!link && key.to != no_owner) record.to = name(key.to);
    record.capacity = usage.capacity;
    record.utilisation = usage.utilisation;
    record.saturated = usage.saturated();
    record.on = usage.on;
    record.out_of = usage.out_of;
    record.elsewhere = usage.elsewhere;
    record.waiting = usage.waiting;
    record.refused = usage.refused;
    for (const OwnerId other : usage.shared_with) {
      if (!is_service(other) || scenario_.services[other].part_of.empty())
        record.shared_with.push_back(name(other));
    }
    return record;
  }

  summary::Diagnosis diagnosis(const Diagnosed& found, const Json& result) const {
    summary::Diagnosis record = found.record;
    if (const auto& at = found.bottleneck)
      record.bottleneck.emplace(limit(at->limit)).load = at->load;
    if (const auto& at = found.busiest) {
      summary::Limit& busiest = record.busiest.emplace(limit(at->limit));
      busiest.from = seconds(at->time.from);
      busiest.until = seconds(at->time.to);
      busiest.load = at->load;
    }
    for (std::size_t i = 0; i < found.verdicts.size(); ++i)
      record.conflicts[i].verdict = delay(found.verdicts[i]);
    for (const auto& [workload, source] : found.stale)
      record.stale[workload] = stale_source(source);
    for (const Episode& each : found.episodes) record.episodes.push_back(episode(each, result));
    if (found.paths) record.paths = paths(*found.paths);
    record.events = events(find_events(run_));
    record.sharding = sharding_of(run_, found.episodes);
    return record;
  }

  summary::Limit limit(const Limit& found) const {
    const ResourceKey& key = found.usage.key;
    summary::Limit record = resource(found.usage);
    if (found.share) record.share = *found.share;
    if (found.user) record.user = user(*found.user);
    add_setting(record.settings, key.kind->sized_by_peer ? key.to : key.of, key.kind->setting,
                "limit", "x2");
    record.resized = is_resized(key.of);
    return record;
  }

  summary::Delay delay(const std::optional<Delay>& of) const {
    summary::Delay record;
    if (!of) return record;
    const ResourceKey& key = of->charge.resource;
    const bool link = key.kind != nullptr && key.of == no_owner;
    record.kind = of->charge.kind;
    record.of = link                 ? run_.recorder().resource_series().link_name(key)
                : is_service(key.of) ? scenario_.services[key.of].hop_name()
                                     : name(key.of);
    if (key.kind != nullptr)
      std::tie(record.resource, record.noun) = std::pair(key.kind->name, key.kind->noun);
    if (of->charge.error != Error::none) record.error = name_of(of->charge.error);
    record.share = of->share;
    record.seconds = of->seconds;
    record.several_hops = of->several_hops;
    return record;
  }

  summary::StaleSource stale_source(const StaleSource& source, const Trigger& trigger = {},
                                    Time at = never) const {
    summary::StaleSource record;
    record.of = name(source.service);
    record.source = source.kind;
    if (source.node != no_endpoint) record.node = run_.world().endpoint(source.node).name();
    if (source.filled_stale) record.filled_from = name(source.keeper);
    record.share = source.share;
    record.because = words_.why_stale(source, trigger, at);
    return record;
  }

 private:
  bool is_service(OwnerId owner) const { return owner < scenario_.services.size(); }
  std::string name(OwnerId owner) const { return words_.name(owner); }

  summary::Episode episode(const Episode& of, const Json& result) const {
    summary::Episode record;
    record.of = name(of.of);
    record.from = seconds(of.from());
    record.to = seconds(of.to());
    record.ongoing = of.ongoing;
    record.times = of.windows.size();
    record.length = seconds(of.length());
    record.symptom = symptom(of);
    record.trigger = trigger(of);
    for (const Blockage& each : of.blockages) record.reasons.push_back(blockage(each));
    if (of.limit) record.limit = limit(*of.limit);
    if (of.limit && had_cold_nodes(of.limit->usage.key, of))
      record.limit->cold_factor = scenario_.services[of.limit->usage.key.of].lifecycle.cold_factor;
    if (of.filled) record.filled = limit(*of.filled);
    record.delay = delay(of.delay);
    if (of.delay && !is_service(of.of)) {
      record.delay.at_target =
          of.delay->charge.resource.of == target_of(scenario_, of.of - scenario_.services.size());
    }
    if (const auto& amplifier = of.amplifier)
      record.amplifier = {words_.amplifier(*amplifier), name(amplifier->of), amplifier->factor};
    record.events = events(of.changes);
    if (of.split_brain) {
      const std::string service = name(*of.split_brain);
      record.events.push_back(
          {service, service + " had two leaders at once (split brain)", "", {}, {}});
    }
    if (of.stale) record.stale = stale(*of.stale, of, result);
    record.metastable = of.metastable;
    if (of.symptom.kind == SymptomKind::errors) record.causes = causes(of, record);
    record.assumes = words_.assumptions(of);
    record.no_failover = healed_before_failover(run_, of);
    record.shards = blocked_shards(run_, of);
    record.stopped_nodes = stopped_nodes(of);
    if (of.stayed_down) record.stayed_down = stayed_down(*of.stayed_down, of.trigger.fault->from);
    if (of.wasted > 0) record.wasted = of.wasted;
    if (of.remedy) record.remedy = fault(*of.remedy);
    if (const StoreOperation* remedy = of.remedy ? operation_of(run_, *of.remedy) : nullptr)
      record.ended_by_promotion = remedy->promoted;
    record.settings = settings(of, record);
    return record;
  }

  summary::StayedDown stayed_down(const StayedDown& of, Time from) const {
    return {name(of.service),
            name(of.store),
            of.driver,
            words_.blockage(of.cause),
            fmt::format("timeout={} and connect_timeout={}", of.timeout, of.connect_timeout),
            seconds(of.store_outage),
            of.cured_outage ? seconds(*of.cured_outage) : summary::Measured::unknown,
            of.cured_outage && from + *of.cured_outage + std::chrono::seconds(5) < of.until};
  }

  /// Returns the planned stops that account for at least half of an episode of errors.
  std::optional<summary::StoppedNodes> stopped_nodes(const Episode& of) const {
    if (of.symptom.kind != SymptomKind::errors || is_service(of.of) || !of.delay) return {};
    for (OwnerId i = 0; i < scenario_.services.size(); ++i) {
      const OwnerId failed_at = of.delay->charge.resource.of;
      if (!is_service(failed_at) || !reaches(scenario_.services, failed_at, i)) continue;
      const Service& service = *run_.services()[i];
      const Draining& draining = service.deployment().draining();
      for (const Draining::Harm& down : draining.downtimes) {
        if (2 * (std::min(down.to, of.to()) - std::max(down.from, of.from())) >= of.length())
          return {{name(i), std::string(down.setting), true}};
      }
      double requests = 0;
      for (const Draining::Harm& cut : draining.cut_off) {
        // Requests count at their start, which is before the drain.
        if (cut.to < of.from() || cut.from - (cut.to - cut.from) > of.to() + run_.interval())
          continue;
        requests += cut.requests;
        if (2 * requests >= static_cast<double>(of.symptom.affected))
          return {{name(i), std::string(cut.setting), false}};
      }
    }
    return {};
  }

  summary::Paths paths(const RequestPaths& of) const {
    summary::Paths record{name(of.of), seconds(of.time.from), seconds(of.time.to), {}, of.by_route};
    for (const RequestPath& path : of.rows) {
      summary::Path& row = record.rows.emplace_back();
      row.label = path_label(run_, of, path);
      row.requests = path.requests;
      row.served = path.served;
      if (path.p50) row.p50 = seconds(*path.p50);
      if (path.blockage) row.cause = blockage(*path.blockage);
      row.delay = delay(path.delay);
      for (const auto& [tag, holds] : path.conditions) {
        if (holds && tag.kind == RouteTag::Kind::operation_kind)
          row.kind = name_of(static_cast<OperationKind>(tag.number));
        if (const std::string text = words_.detour(of.of, tag);
            holds && !text.empty() && !path.blockage && path.served > 0.9)
          row.cause = {.reason = "detour", .text = text, .setting = "client"};
      }
      for (const RequestStep& each : path.example) row.example.push_back(step(each));
    }
    return record;
  }

  std::vector<summary::Event> events(std::span<const ReasonLog::Entry> changes) const {
    return collect(changes, [&](const ReasonLog::Entry& each) {
      return summary::Event{name(each.service), words_.event(each),
                            std::string(each.reason->setting), seconds(each.at), each.count};
    });
  }

  summary::Step step(const RequestStep& of) const {
    return {.node = run_.world().endpoint(of.node).name(),
            .name = std::string(of.name),
            .error = std::string(of.error == Error::none ? "" : name_of(of.error)),
            .depth = of.depth,
            .from = seconds(of.time.from),
            .to = seconds(of.time.to),
            .arrived = of.in_node ? seconds(of.in_node->from) : summary::Measured::unknown,
            .replied = of.in_node ? seconds(of.in_node->to) : summary::Measured::unknown};
  }

  /// It names the workload only if there are several, and the kind only if the workload has
  /// several.
  summary::Limit::User user(const HeavyUser& of) const {
    const WorkloadSettings& workload = scenario_.workloads[of.group.first];
    const auto kinds = std::ranges::count_if(workload.mix, [](double each) { return each > 0; }) +
                       std::ssize(workload.endpoints);
    return {scenario_.workloads.size() > 1 ? workload.name : "",
            std::string(kinds > 1 ? name_of(of.group.second) : ""), of.share, of.share_of_requests};
  }

  /// If a node has stopped since, only the time of that stop is known.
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
  void note_packet_loss(const Episode& episode, summary::Trigger& trigger) const {
    const auto* link =
        std::get_if<LinkFault>(&scenario_.faults[episode.trigger.fault->fault].fault);
    if (link == nullptr || link->loss == 0) return;
    const TcpLayer* const tcp = TcpLayer::of(run_.world());
    const bool is_slower = link->extra_latency > Duration::zero() || link->latency_factor > 1 ||
                           link->bandwidth_factor < 1;
    if (tcp != nullptr && tcp->statistics().on_lossy_paths > 0 &&
        !tcp->statistics().lost_datagrams) {
      trigger.retransmitted = !is_slower;
      trigger.heavy_loss = link->loss >= 0.2 && link->loss < 1;
    } else if (episode.symptom.kind == SymptomKind::errors && link->loss < 0.5 &&
               run_.world().connections == 0) {
      trigger.datagrams = true;
    }
  }

  /// Whether its number of nodes varies, so that some hosts are idle for want of a node.
  bool is_resized(OwnerId service) const {
    return is_service(service) &&
           (scenario_.services[service].spare > 0 || is_autoscaled(scenario_.services, service));
  }

  /// Adds nothing if the service has no parameter of that name.
  void add_setting(std::vector<SettingRef>& list, OwnerId owner, std::string_view setting,
                   const char* role, std::string_view remedy) const {
    if (setting.empty() || owner == no_owner) return;
    std::string key(setting);
    if (!is_service(owner)) {
      if (key.starts_with("connection_")) key[key.find('_')] = '/';
    } else if (scenario_.services[owner].model->parameters().find(key) == nullptr) {
      return;
    }
    add_once(list, {is_service(owner) ? "services" : "workloads", name(owner), key, role,
                    std::string(remedy)});
  }

  std::vector<SettingRef> settings(const Episode& of, const summary::Episode& record) const {
    std::vector<SettingRef> list;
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
    if (of.limit)
      list.insert_range(of.metastable ? list.end() : list.begin(), record.limit->settings);
    for (const ReasonLog::Entry& change : of.changes) {
      add_setting(list, change.service, change.reason->setting, "event", change.reason->remedy);
    }
    const auto add_freshness = [&](OwnerId service) {
      for (const ParameterInfo& info : scenario_.services[service].model->parameters().info()) {
        if (!info.has(ParameterInfo::Role::freshness)) continue;
        add_setting(list, service, info.name, "freshness", "");
      }
    };
    if (of.stale && of.stale->kind == StaleKind::cache) add_freshness(of.stale->service);
    if (of.stale && of.stale->blames_replicas()) add_freshness(of.stale->keeper);
    return list;
  }

  summary::Symptom symptom(const Episode& episode) const {
    constexpr std::array metrics{"availability", "latency.p99", "stale_fraction", ""};
    const Symptom& of = episode.symptom;
    summary::Symptom record;
    record.kind = of.kind;
    record.metric =
        of.gauge != nullptr ? of.gauge->figure : metrics.at(std::to_underlying(of.kind));
    if (of.gauge != nullptr)
      record.text = words_.text_of(*of.gauge->reason, episode.of, name(episode.of));
    record.operations = of.operations;
    record.affected = of.affected;
    record.timed_out = of.timed_out;
    record.value = of.value;
    record.usual = of.usual;
    record.outage = seconds(of.outage);
    record.outages = of.outages;
    record.full_outage = seconds(of.full_outage);
    if (of.outages == 1) record.outage_from = seconds(of.outage_from);
    if (of.regional_outage > Duration::zero()) record.regional_outage = seconds(of.regional_outage);
    if (of.partial_share > 0)
      record.partial_before = {seconds(of.partial_before), of.partial_share};
    for (const OperationKind kind : of.kinds) record.kinds.emplace_back(name_of(kind));
    for (const std::uint16_t region : of.regions)
      record.regions.push_back(scenario_.topology.regions[region]);
    record.sides = of.sides;
    return record;
  }

  summary::Fault fault(const FaultSpan& span) const {
    const FaultSettings& of = scenario_.faults[span.fault];
    summary::Fault record;
    record.fault = of.label;
    record.kind = of.kind;
    record.what = of.what;
    record.targets = named_targets(scenario_, of);
    record.services = words_.services_hit(of);
    record.from = seconds(span.from);
    return record;
  }

  summary::Cause blockage(const Blockage& of) const {
    const Obstacle& obstacle = of.example.obstacle;
    const Service& service = *run_.services()[of.service];
    const bool has_setting =
        service.settings().model->parameters().find(obstacle.setting) != nullptr &&
        !hides_setting(scenario_.services[of.service], obstacle.setting);
    return {.service = service.name(),
            .reason = std::string(obstacle.kind->name),
            .text = words_.blockage(of),
            .setting = std::string(has_setting ? obstacle.setting : ""),
            .affected = of.requests,
            .share = of.share,
            .length = of.length ? seconds(*of.length) : summary::Measured::unknown,
            .reached = obstacle.have,
            .needed = obstacle.need};
  }

  /// `record` already has its limit, its filled pool and its delay.
  std::vector<summary::Cause> causes(const Episode& of, const summary::Episode& record) const {
    auto list = collect(of.causes.blocked, [&](const Blockage& each) { return blockage(each); });
    const auto add = [&](std::uint64_t requests, const char* reason, const std::string& service,
                         const std::string& text, const std::vector<SettingRef>& settings = {}) {
      if (requests == 0) return;
      const double share = static_cast<double>(requests) / record.symptom.affected;
      list.push_back({service,
                      reason,
                      text,
                      settings.empty() ? "" : settings[0].name,
                      requests,
                      share,
                      {},
                      0,
                      0});
    };
    const auto add_limit = [&](std::uint64_t requests, const summary::Limit& limit) {
      add(requests, "limit", limit.of,
          fmt::format("the limit was the {} of {}", limit.noun, limit.of), limit.settings);
    };
    const std::string& slow = record.delay.of;
    std::uint64_t unknown = of.causes.unknown;
    if (of.limit) {
      add_limit(of.causes.by_limit, *record.limit);
      // A second limit of that service may have refused the rest.
      const ResourceUsage& first = of.limit->usage;
      for (const ResourceUsage& each :
           run_.recorder().resource_series().usage(intervals_of(run_, of.windows))) {
        if (first.refused > 0 && each.key.of == first.key.of && each.key != first.key &&
            5 * each.refused > 4 * unknown)
          add_limit(std::exchange(unknown, 0), limit({each}));
      }
    } else if (of.filled && of.blockages.empty()) {
      add(of.causes.by_delay, "delay", slow,
          fmt::format("the {} of {} was full of requests that waited for {}", record.filled->noun,
                      record.filled->of, slow),
          record.filled->settings);
    } else if (of.delay) {
      add(of.causes.by_delay, "delay", slow,
          record.delay.kind == DelayKind::refusal
              ? fmt::format("the {} of {} refused the requests", record.delay.noun, slow)
              : "requests failed or were held up at " + slow);
    }
    cold_sort(list, std::greater{}, [](const summary::Cause& each) { return each.affected.value; });
    add(unknown, "unknown", "", "the cause was not found");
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

  summary::Trigger trigger(const Episode& episode) const {
    const Trigger& of = episode.trigger;
    summary::Trigger record;
    if (!of.fault && !of.surge && !of.start) return record;
    record.kind = of.start ? "start" : "surge";
    record.from = of.surge ? seconds(of.surge->time.from) : 0.0;
    if (of.fault) static_cast<summary::Fault&>(record) = fault(*of.fault);
    if (of.end() != never) record.to = seconds(of.end());
    if (of.surge)
      std::tie(record.load, record.usual_load) = std::pair(of.surge->load, of.surge->usual);
    if (!of.fault) return record;
    for (const FaultSpan& each : of.faults) record.faults.push_back(fault(each));
    record.blame =
        of.tested ? Blame::tested : (of.has_rivals() ? Blame::untested : Blame::no_rival);
    record.together = of.together;
    record.late = of.late;
    record.clients_in_minority = std::ranges::any_of(episode.blockages, [](const Blockage& each) {
      return each.example.obstacle.kind == &obstacles::minority_side && each.share > 0.5;
    });
    record.deploys_errors = deploys_errors(scenario_.faults[of.fault->fault]);
    note_packet_loss(episode, record);
    return record;
  }

  summary::StaleSource stale(const StaleSource& source, const Episode& episode,
                             const Json& result) const {
    summary::StaleSource record =
        stale_source(source, episode.trigger, episode.from() + (episode.to() - episode.from()) / 2);
    for (const std::string check : {"monotonic_reads", "read_your_writes"}) {
      for (const std::string& key : {check, check + " of " + name(source.keeper)}) {
        const Json& checks = result.at("checks");
        if (checks.contains(key) && checks[key].at("verdict") == "invalid")
          record.guarantee = check;
      }
    }
    record.behind = 0;
    for (const Phase& phase : run_.phases()) {
      if (phase.to <= episode.from() || phase.from > episode.to()) continue;
      const Json& metrics = result.at("workloads").at(name(episode.of)).at("phases").at(phase.name);
      if (const Json& age = metrics.at("staleness").at("time_max"); !age.is_null())
        record.behind = std::fmax(record.behind, age.get<double>());
    }
    record.unacknowledged = false;  // Format 1 has this key.
    if (source.lag) record.lag = *source.lag;
    return record;
  }

  const Run& run_;
  const Scenario& scenario_;
  CauseWording words_{run_};
};

}  // namespace

void add_diagnosis(const Run& run, const Diagnosed& diagnosis, Analysis& analysis) {
  const summary::Diagnosis record = DiagnosisWriter(run).diagnosis(diagnosis, analysis.result);
  analysis.result["diagnosis"] = summary::json_of<summary::Form::result>(record);
  for (const summary::Episode& each : record.episodes) {
    const auto& shards = each.shards;
    if (!shards || !shards->outage_from.known() || shards->could_serve || each.symptom.outage > 0)
      continue;
    const Time from{from_seconds(shards->outage_from)};
    add_outage_of_keys(run, {from, from + from_seconds(shards->outage)},
                       analysis.result["workloads"][each.of]["phases"]);
  }
  if (!diagnosis.episodes.empty()) analysis.worst_episode_end = diagnosis.episodes.front().to();
}

Json resources_json(const Run& run, Time from, Time to) {
  const DiagnosisWriter writer(run);
  const ResourceSeries& series = run.recorder().resource_series();
  Json list = Json::array();
  for (const ResourceUsage& usage : series.usage(series.between(from, to))) {
    const bool idle_client = usage.key.of != no_owner && usage.key.of >= run.services().size() &&
                             usage.utilisation < 0.5 && usage.refused == 0;
    if (idle_client) continue;
    Json& entry =
        list.emplace_back(summary::json_of<summary::Form::result>(writer.resource(usage)));
    for (const char* only_of_limits : {"share", "user", "settings"}) entry.erase(only_of_limits);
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
