#include "sim/run/result/services_json.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <numeric>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "sim/check/consistency/convergence.hpp"
#include "sim/core/lists.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/run/diagnosis/loss_cause.hpp"
#include "sim/run/diagnosis/reasons.hpp"
#include "sim/run/metrics/leader_changes.hpp"
#include "sim/run/result/cause_wording.hpp"
#include "sim/run/result/guarantees.hpp"
#include "sim/run/result/monitor_json.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/result/usage_figures.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/presets/note_tags.hpp"
#include "sim/scenario/presets/preset_wording.hpp"
#include "sim/scenario/schema/metric_names.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"

namespace faultline {
namespace {

/// Those that name a preset or a derived setting (see Settlement).
std::vector<std::string> verbose_notes(const ServiceSettings& service) {
  std::vector<std::string> notes = service.notes;
  std::erase_if(notes, [&](const std::string& note) {
    const std::string subject = note.substr(0, note.find(": "));
    return !subject.starts_with(preset_note_tag) &&
           service.model->parameters().find(subject) == nullptr;
  });
  return notes;
}

void note_extended_drain(const Service& service, Json& notes) {
  const Time until = service.deployment().draining().extended_until;
  if (until == Time{}) return;
  notes.push_back(
      fmt::format("old nodes waited for requests in flight until {:.0f} s (deregistration_delay), "
                  "so a change may outlast its phase",
                  seconds(until)));
}

/// Returns when each node of an operated store joined and left.
Json membership(const Service& service) {
  Json stays = Json::array();
  for (const Stay& each : service.view().layout->stays) {
    stays.push_back({{"node", service.endpoint(each.node).name()}});
    if (each.joined > Time{}) stays.back()["joined"] = seconds(each.joined);
    if (each.left != never) stays.back()["left"] = seconds(each.left);
  }
  return stays;
}

/// The most nodes, or hosts of a cluster, that a change or an autoscaler ordered; else 0.
std::size_t peak_nodes(const Service& service, const ServiceSettings& settings) {
  if (!settings.is_cluster() || settings.members) return service.deployment().peak_nodes();
  std::uint32_t shards = 0;
  for (const Resharding& each : service.view().layout->reshardings)
    shards = std::max(shards, each.after);
  return hosts_in_use(settings, shards);
}

const char* letter(Claims::Partition claim) {
  return claim == Claims::Partition::availability ? "A" : "C";
}
const char* letter(Claims::Else claim) { return claim == Claims::Else::latency ? "L" : "C"; }

class ServiceAnalyst {
 public:
  ServiceAnalyst(const Run& run, const std::vector<std::vector<PhaseTally>>& tallies,
                 const LoadAnalysis& load)
      : run_(run), scenario_(run.scenario()), tallies_(tallies), load_(load) {}

  Json services() const {
    Json all;
    for (std::size_t i = 0; i < run_.services().size(); ++i)
      all[scenario_.services[i].name] = service(i);
    return all;
  }

 private:
  Json service(std::size_t index) const {
    const Service& service = *run_.services()[index];
    Json json;
    json["model"] = std::string(service.settings().model->name());
    json["copies"] = service.copies();
    for (std::size_t i = 0; i < service.size(); ++i) {
      json["nodes"].push_back(service.endpoint(i).name());
    }
    if (service.settings().spare > 0) json["spare_nodes"] = service.settings().spare;
    const ServiceSettings& settings = scenario_.services[index];
    if (settings.is_cluster())
      json["hosts"] = hosts_in_use(settings, settings.initial_size.value_or(settings.copies));
    if (settings.initial_size) json["initial_size"] = *settings.initial_size;
    if (settings.members) json["members"] = *settings.members;
    if (settings.members) json["membership"] = membership(service);
    if (const std::size_t peak = peak_nodes(service, settings); peak > 0) json["peak_nodes"] = peak;
    if (!settings.part_of.empty()) json["part_of"] = settings.part_of;
    if (settings.embedded) json["embedded"] = true;
    if (is_controller(*settings.model)) json["controller"] = true;
    json["upstream"] = Json::array();
    for (const std::uint32_t behind : scenario_.services[index].upstreams) {
      json["upstream"].push_back(scenario_.services[behind].name);
    }
    json["notes"] = scenario_.services[index].notes;
    note_extended_drain(*run_.services()[index], json["notes"]);
    json["verbose_notes"] = verbose_notes(scenario_.services[index]);
    json["preset"] = settings.preset;
    for (const auto& [setting, text] : preset_assumptions(settings))
      json["assumes"][setting] = text;
    add_waits(json, settings);
    json["claims"] = nullptr;
    if (has_replicas(index)) {
      json["claims"] = {{"partition", letter(service.claims().on_partition)},
                        {"else", letter(service.claims().otherwise)}};
      if (const auto caveat = service.claims().caveat; !caveat.empty())
        json["claims_caveat"] = caveat;
      add_guarantees(json, run_, static_cast<OwnerId>(index));
    } else {
      add_record_risks(json, settings);
    }
    const auto& tallies = run_.recorder().services()[index];
    json["figures"] = own_figures(*tallies.front().figures);
    if (const Json declared = declared_metrics(*tallies.front().figures); !declared.empty()) {
      json["metrics"] = declared;
    }
    for (std::size_t i = 0; i < tallies.size(); ++i) {
      json["phases"][phase_name(run_, i)] = service_phase(index, tallies[i], i);
      if (Json marked = understated_quantiles(tallies[i]); !marked.empty()) {
        json["understated_percentiles"][phase_name(run_, i)] = std::move(marked);
      }
    }
    if (const Json regions = leader_regions(index); !regions.empty())
      json["leader_regions"] = regions;
    if (const Json slow = slow_fsync(index); !slow.is_null()) json["slow_fsync"] = slow;
    if (const auto& backlog = run_.recorder().backlogs(index).worst())
      json["apply_backlog"] = apply_backlog(service, *backlog);
    if (const Json copy = longest_full_copy(index); !copy.is_null()) json["full_copy"] = copy;
    json["request_rate_by_node"] = load_.request_rates(index);
    json["calls"] = load_.call_rates(index);
    json["convergence"] = convergence(index);
    const Losses& losses = run_.recorder().losses(index);
    if (losses.is_untracked && has_replicas(index)) {
      json["writes_untracked"] = true;
      for (Json& phase : json["phases"]) {
        for (const char* key : {"lost_writes", "rolled_back_writes", "discarded_writes"})
          phase[key] = nullptr;
      }
    }
    for (const auto& [key, count] :
         {std::pair("stranded_writes", losses.stranded),
          std::pair("unacknowledged_writes_applied", losses.applied_unacknowledged),
          std::pair("dirty_reads", std::uint64_t{losses.dirty_reads.size()})}) {
      if (count > 0) json[key] = count;
    }
    if (source_of(scenario_.services[index])) json["consumes"] = json["upstream"][0];
    if (service.monitor() != nullptr) {
      json.update(monitor_json(*service.monitor(), run_.recorder().reports()[index],
                               run_.recorder().series()));
    }
    add_overruled_writes(scenario_.services[index], losses.overruled, json);
    add_caveats(static_cast<OwnerId>(index), json);
    return json;
  }

  static void add_overruled_writes(const ServiceSettings& service, double share, Json& json) {
    constexpr double min_share = 0.005;
    if (share < min_share) return;
    const std::string text = fmt::format(
        "{} of the writes to {} conflicted with a concurrent write to the same key, and last "
        "writer wins kept the other one.",
        wording::percent(share), service.written_name());
    json.emplace("guarantees", Json::object());
    json["findings"].push_back({{"text", text}, {"tone", "plain"}, {"metric", ""}});
  }

  /// Services that share a caveat are named in one sentence, which the first of them carries.
  void add_caveats(OwnerId service, Json& json) const {
    std::map<std::string_view, std::set<OwnerId>> by_text;
    for (const auto& interval : run_.recorder().reason_log().intervals()) {
      for (const ReasonLog::Entry& each : interval) {
        const Reason& reason = *each.reason;
        if (!is_caveat(reason)) continue;
        const ServiceSettings& owner = scenario_.services[each.service];
        if (!hides_setting(owner, reason.setting))
          by_text[preset_text(owner, "caveats", reason.setting, reason.text)].insert(each.service);
      }
    }
    for (const auto& [text, owners] : by_text) {
      if (*owners.begin() != service) continue;
      const auto names =
          collect(owners, [&](OwnerId each) { return scenario_.services[each].name; });
      const std::string sentence =
          CauseWording(run_).text_of({.text = text}, service, wording::listed(names));
      json.emplace("guarantees", Json::object());
      json["findings"].push_back(
          {{"text", sentence}, {"tone", "plain"}, {"metric", ""}, {"caveat", true}});
    }
  }

  static Json apply_backlog(const Service& service, const ApplyBacklog& backlog) {
    return {{"node", service.endpoint(backlog.node).name()},
            {"from", seconds(backlog.first.at)},
            {"max_lag", seconds(backlog.max_lag)},
            {"apply_rate", backlog.rate(&ApplyProgress::applied)},
            {"write_rate", backlog.rate(&ApplyProgress::written)},
            {"threads", backlog.first.progress.threads},
            {"lacked_cpu", backlog.lacked_cpu()},
            {"caught_up", backlog.caught_up ? Json(seconds(*backlog.caught_up)) : Json()}};
  }

  /// From a node's first attempt until it has the copy. Null if none took a second.
  Json longest_full_copy(std::size_t index) const {
    Json longest;
    Duration max_length = std::chrono::seconds(1);
    const auto consider = [&](const NodeEvent& began, Time end, bool has_ended) {
      if (end - began.at <= max_length) return;
      max_length = end - began.at;
      longest = {{"node", run_.world().endpoint(began.node).name()},
                 {"from", seconds(began.at)},
                 {"bytes", began.number},
                 {"was_empty", began.kind == copy_to_empty_node_began},
                 {"length", has_ended ? Json(seconds(max_length)) : Json()}};
    };
    std::map<EndpointId, const NodeEvent*> open;
    for (const NodeEvent& event : run_.recorder().events()) {
      if (run_.recorder().service_of(event.node) != index) continue;
      if ((event.kind == full_copy_began || event.kind == copy_to_empty_node_began) &&
          event.number > 0)
        open.emplace(event.node, &event);
      if (event.kind == EventKind::caught_up) open.erase(event.node);
      if (event.kind != full_copy_ended) continue;
      if (const auto began = open.extract(event.node)) consider(*began.mapped(), event.at, true);
    }
    if (run_.recorder().events_dropped() > 0) return longest;
    for (const auto& [node, began] : open) {
      if (run_.world().endpoint(node).up()) consider(*began, run_.world().queue.now(), false);
    }
    return longest;
  }

  /// Null unless its `durability` is fsync, and even the fastest node's is slow.
  Json slow_fsync(std::size_t index) const {
    constexpr double min_seconds = 0.002;
    const ServiceSettings& service = scenario_.services[index];
    if (!has_durability(service, "fsync") || commits_asynchronously(service) ||
        service.hosts.empty())
      return nullptr;
    double mean = std::numeric_limits<double>::infinity();
    for (const HostId host : service.hosts) {
      mean = std::min(mean, scenario_.topology.hosts[index_of(host)].settings.disk.fsync.mean());
    }
    if (mean < min_seconds || std::isinf(mean)) return nullptr;
    return {{"mean", mean},
            {"blocks_reads", is_set_to(service, ParameterInfo::Role::log_sync, "blocking")}};
  }

  /// In the order in which they first had a leader; none if the service stays within one region.
  Json leader_regions(std::size_t index) const {
    const Topology& topology = scenario_.topology;
    const std::vector<HostId>& hosts = scenario_.services[index].hosts;
    const auto region_of = [&](HostId host) { return topology.hosts[index_of(host)].region; };
    Json regions = Json::array();
    const auto with_first = [&](HostId host) { return region_of(host) == region_of(hosts[0]); };
    if (std::ranges::all_of(hosts, with_first)) return regions;
    for (const NodeEvent& event : run_.recorder().events()) {
      const bool leads = begins_to_lead(event.kind);
      if (!leads || run_.recorder().service_of(event.node) != index) continue;
      const Json name = topology.regions[region_of(run_.world().endpoint(event.node).host())];
      if (!std::ranges::contains(regions, name)) regions.push_back(name);
    }
    return regions;
  }

  Json service_phase(std::size_t index, const ServiceTally& tally, std::size_t phase) const {
    std::uint64_t operations = 0;
    for (std::size_t workload = 0; workload < tallies_.size(); ++workload) {
      const std::uint32_t target = target_of(scenario_, workload);
      // Subscribers send no requests to the services behind their target.
      if (is_passive(scenario_.workloads[workload]) && target != index) continue;
      if (reaches(scenario_.services, target, static_cast<std::uint32_t>(index))) {
        operations += tallies_[workload][phase].all.operations;
      }
    }
    const auto per_operation = [&](std::uint64_t amount) {
      return operations == 0 ? Json(nullptr)
                             : Json(static_cast<double>(amount) / static_cast<double>(operations));
    };
    Json figures = {{"messages", tally.messages},
                    {"bytes", tally.bytes},
                    {"messages_per_operation", per_operation(tally.messages)},
                    {"bytes_per_operation", per_operation(tally.bytes)},
                    {"requests", std::accumulate(tally.requests.begin(), tally.requests.end(),
                                                 std::uint64_t{0})},
                    {"imbalance", or_null(imbalance(tally.requests, members(index, phase)))}};
    if (scenario_.services[index].spare > 0 || scenario_.services[index].members)
      figures["imbalance"] = nullptr;  // nodes come and go
    figures.update(load_.metrics(index, phase));
    if (has_replicas(index)) {
      figures.update(figures_of_replicas(index, tally));
      if (const auto span = lost_writes_span(index, phase)) figures["lost_writes_span"] = *span;
    }
    const ServiceSettings& settings = scenario_.services[index];
    if (has_connections(*settings.model, settings.parameters.get())) {
      figures["connections"] =
          figures_of_connections(run_.recorder().service_connections().tally(index, phase));
    }
    figures.update(figures_of_model(tally));
    for (const auto& [region, of_region] : tally.regions) {
      figures["regions"][scenario_.topology.regions[region]] = figures_of_model(of_region);
    }
    return figures;
  }

  /// How many shards or ring members shared the load of a phase, if a change sets their number: the
  /// harmonic mean over time.
  std::optional<double> members(std::size_t index, std::size_t phase) const {
    const auto initial = scenario_.services[index].initial_size;
    if (!initial) return std::nullopt;
    const Time end =
        phase < run_.phases().size() ? run_.phases()[phase].to : Time{scenario_.duration};
    double share = 1.0 / *initial;
    for (const Resharding& each : run_.services()[index]->view().layout->reshardings) {
      const Time from = std::min(each.after > each.before ? each.at : each.ended, end);
      share += (1.0 / each.after - 1.0 / each.before) *
               std::min(seconds(end - from) / phase_length(run_, phase), 1.0);
    }
    return 1 / share;
  }

  /// Returns the requests of the busiest node or shard, as a multiple of the mean.
  static std::optional<double> imbalance(const std::vector<std::uint64_t>& requests,
                                         std::optional<double> members) {
    double all = 0;
    double most = 0;
    for (const std::uint64_t of_node : requests) {
      all += static_cast<double>(of_node);
      most = std::max(most, static_cast<double>(of_node));
    }
    if (all == 0) return std::nullopt;
    if (members) return std::max(most * *members / all, 1.0);
    return most * static_cast<double>(requests.size()) / all;
  }

  /// Returns the metrics that are not common to all stores.
  static Json own_figures(const Figures& figures) {
    Json own = Json::array();
    const Figures& shared = faultline::figures_of_replicas();
    for (const EventKind* kind : figures.kinds()) {
      const bool is_own = shared.position(*kind) == shared.kinds().size();
      if (is_own && !kind->figure.empty()) own.push_back(std::string(kind->figure));
    }
    for (const Ratio& ratio : figures.ratios()) own.push_back(std::string(ratio.figure));
    return own;
  }

  /// How to show the metrics that its model declares with a style.
  static Json declared_metrics(const Figures& figures) {
    Json all = Json::object();
    const auto add = [&](const auto& metric, const char* type) {
      if (!metric.style || metric.figure.empty()) return;
      const std::string chart(metric.style->chart);
      all[std::string(metric.figure)] = {{"type", type},
                                         {"unit", std::string(name_of(metric.style->unit))},
                                         {"chart", chart.empty() ? Json(nullptr) : Json(chart)}};
      Json& declared = all[std::string(metric.figure)];
      if (metric.style->headline) declared["headline"] = true;
      if (metric.style->better != MetricStyle::Better::neither) {
        declared["better"] = metric.style->better == MetricStyle::Better::less ? "less" : "more";
      }
    };
    for (const EventKind* kind : figures.kinds()) add(*kind, kind->level ? "gauge" : "counter");
    for (const Ratio& ratio : figures.ratios()) add(ratio, "ratio");
    return all;
  }

  static Json understated_quantiles(const ServiceTally& tally) {
    Json names = Json::array();
    for (const Ratio& ratio : tally.figures->ratios()) {
      if (tally.understates(ratio)) names.push_back(std::string(ratio.figure));
    }
    return names;
  }

  /// What its model counts.
  static Json figures_of_model(const EventTally& tally) {
    Json figures = Json::object();
    for (const EventKind* kind : tally.figures->kinds()) {
      if (kind->figure.empty()) continue;
      const std::uint64_t amount = tally.count(*kind);
      figures[std::string(kind->figure)] =
          is_duration(*kind) ? Json(in_base_unit(*kind, amount)) : Json(amount);
    }
    for (const Ratio& ratio : tally.figures->ratios()) {
      figures[std::string(ratio.figure)] = or_null(tally.ratio(ratio.figure));
    }
    return figures;
  }

  Json figures_of_replicas(std::size_t index, const ServiceTally& tally) const {
    const bool led = run_.recorder().led(index);
    const bool lags = tally.lag.time > Duration::zero();
    const auto mean = [](Duration total, std::uint64_t number) {
      return number == 0 ? Json(nullptr) : Json(seconds(total) / static_cast<double>(number));
    };
    const ReplicaLedger::Divergence& divergence = tally.divergence;
    const Detection& detection = tally.detection;
    return {{"leader_changes", led ? Json(tally.count(EventKind::leader_elected)) : Json(nullptr)},
            {"time_without_leader", led ? Json(seconds(tally.leaderless)) : Json(nullptr)},
            {"replication_lag_mean",
             lags ? Json(tally.lag.integral / seconds(tally.lag.time)) : Json(nullptr)},
            {"replication_lag_max", lags ? Json(tally.lag.max) : Json(nullptr)},
            {"divergence_mean", mean(divergence.total, divergence.spans)},
            {"divergence_max", divergence.spans == 0 && divergence.longest == Duration::zero()
                                   ? Json(nullptr)
                                   : Json(seconds(divergence.longest))},
            {"rolled_back_writes", tally.rolled_back_writes},
            {"discarded_writes", tally.discarded_writes},
            {"false_suspicions", detection.false_suspicions},
            {"false_deaths", detection.false_deaths},
            {"detection_first", mean(detection.first_total, detection.crashes)},
            {"detection_last",
             detection.last == Duration::zero() ? Json(nullptr) : Json(seconds(detection.last))}};
  }

  /// The most seconds of acknowledged writes that one fault has rolled back. An isolated leader
  /// goes on acknowledging writes after the fault, and may drop them only much later.
  std::optional<double> lost_writes_span(std::size_t index, std::size_t phase) const {
    if (run_.stopped_early()) return std::nullopt;
    const bool is_whole_run = phase == run_.phases().size();
    const auto& faults = run_.spans();
    std::map<Time, std::pair<Time, Time>> by_fault;
    std::optional<double> longest;
    for (const LostWrite& lost : run_.recorder().losses(index).writes) {
      if (lost.how != Loss::rolled_back || !lost.by_failure || lost.write == nobody) continue;
      if (lost.node == no_endpoint || (!is_whole_run && lost.phase != phase)) continue;
      const auto next = std::ranges::upper_bound(faults, lost.at, {}, &FaultSpan::from);
      const Time fault = next == faults.begin() ? lost.at : std::prev(next)->from;
      const Time acknowledged = run_.history().operations[lost.write].completed;
      auto& [from, to] = by_fault.try_emplace(fault, acknowledged, fault).first->second;
      from = std::min(from, acknowledged);
      to = std::max(to, acknowledged);
      longest = std::max(longest.value_or(0), seconds(to - from));
    }
    return longest;
  }

  Json convergence(std::size_t index) const {
    Json after = Json::array();
    if (!has_replicas(index)) {
      return {{"diverged_keys_at_end", 0}, {"after", after}};
    }
    for (const Recorder::Healing& healing : run_.recorder().healings()) {
      if (healing.service != index) continue;
      const ReplicaLedger::Watch& watch = healing.watch;
      after.push_back(
          {{"fault", scenario_.faults[healing.fault].label},
           {"healed_at", seconds(watch.from)},
           {"diverged_keys", watch.keys},
           {"converged_after",
            watch.remaining == 0 ? Json(seconds(watch.last - watch.from)) : Json(nullptr)}});
    }
    const auto ended = std::ranges::count_if(run_.spans(), [&](const FaultSpan& span) {
      return span.to < run_.end() || (run_.stopped_early() && span.to == run_.end());
    });
    return {{"diverged_keys_at_end", diverged_keys(run_.replica_states(index)).size()},
            {"after", after},
            {"not_measured", static_cast<std::size_t>(ended) - after.size()}};
  }

  bool has_replicas(std::size_t index) const {
    const ServiceSettings& service = scenario_.services[index];
    return faultline::has_replicas(*service.model, service.parameters.get());
  }

  const Run& run_;
  const Scenario& scenario_;
  const std::vector<std::vector<PhaseTally>>& tallies_;
  const LoadAnalysis& load_;
};

}  // namespace

Json services_json(const Run& run, const std::vector<std::vector<PhaseTally>>& tallies,
                   const LoadAnalysis& load) {
  return ServiceAnalyst(run, tallies, load).services();
}

}  // namespace faultline
