#include "sim/experiment/explain/suspects.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <regex>
#include <span>
#include <variant>

#include <fmt/format.h>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/explain/cures.hpp"
#include "sim/experiment/explain/replication.hpp"
#include "sim/experiment/explain/scaling.hpp"
#include "sim/model/event_kind.hpp"
#include "sim/model/registry.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/json/json_parser.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/scaling/multiply_load.hpp"
#include "sim/scenario/steering.hpp"
#include "sim/scenario/workload/load_curve.hpp"
#include "sim/scenario/workload/workload.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline::explain {
namespace {

/// A setting of an episode, found in the scenario.
class SuspectSetting {
 public:
  SuspectSetting(const std::string& group, const std::string& of, const std::string& name,
                 const Scenario& scenario) {
    const Json& owner = member_at(scenario.as_run, {group, of});
    pointer_ = pointer_to("/" + group, of);
    std::string key = name;
    value_ = member_at(owner, {name});
    // A workload has "retry": {"attempts": 3} where a service has "retry_attempts".
    if (const std::size_t cut = name.find_first_of("_./");
        cut != std::string::npos && member_at(owner, {name.substr(0, cut)}).is_object() &&
        name != "retry_budget") {
      value_ = member_at(owner, {name.substr(0, cut), name.substr(cut + 1)});
      pointer_ = pointer_to(pointer_, name.substr(0, cut));
      key = name.substr(cut + 1);
    }
    pointer_ = pointer_to(pointer_, key);
    subject_ = fmt::format("{} {}", of, name);
    std::ranges::replace(subject_, '/', ' ');
    const auto service = std::ranges::find(scenario.services, of, &ServiceSettings::name);
    const bool of_service = group == "services" && service != scenario.services.end();
    price_ = declared_price(of_service ? service->model->name() : "", name);
    if (!of_service) return;
    adjustable_ = is_adjustable(written_service(scenario.services, *service), name);
    if (!service->part_of.empty()) {
      key = written_key(scenario.services, *service, name);
      pointer_ = pointer_to(pointer_to("/services", service->part_of), key);
      subject_ = service->part_of + " " + key;
    }
    if (name.ends_with("_min")) {
      upper_ = std::make_shared<SuspectSetting>(group, of, name.substr(0, name.size() - 3) + "max",
                                                scenario);
    }
    info_ = service->model->parameters().find(name);
    if (info_ == nullptr) return;
    const auto take = [&](const auto& value) {
      if constexpr (!std::is_same_v<std::decay_t<decltype(value)>, std::monostate>) {
        value_ = value;
      }
    };
    std::visit(take, service->parameter(info_->name));
    if (name.ends_with("_quorum") && value_.is_number_integer())
      replicas_ = SuspectSetting(group, of, "replicas", scenario).value_;
  }

  bool is_parameter() const { return info_ != nullptr; }
  bool is_set() const { return !value_.is_null(); }
  const Json& value() const { return value_; }
  const std::string& pointer() const { return pointer_; }
  bool is_timer() const {
    return value_.is_string() &&
           std::regex_match(value_text(value_), std::regex("[0-9.]+(.?s|min|h)"));
  }

  /// `remedy`: JSON, a factor such as "x2", or empty for the other choices.
  void add_changes(const std::string& remedy, std::vector<Intervention>& changes) const {
    if (!adjustable_) {
      changes.push_back(
          {.subject = "another " + subject_, .obstacle = "the real system has no such setting"});
      return;
    }
    const std::vector<Json> all = values(remedy);
    if (all.empty()) {
      changes.push_back({.subject = "another " + subject_,
                         .obstacle = value_.is_null()
                                         ? "it is not set, so there is nothing to scale"
                                         : "its model suggests no other value"});
    }
    for (const Json& value : all) {
      if (value != value_) changes.push_back(change_to(value));
    }
  }

 private:
  Intervention change_to(const Json& value) const {
    const std::string from = value_.is_null() ? "unset" : value_text(value_);
    Intervention change{subject_, from, value_text(value), {Assignment{pointer_, value}}};
    change.risk = price_;
    // Other settings may bound this one, as a heartbeat does a timeout.
    constexpr std::array<std::pair<double, double>, 5> milder_factors{
        {{5, 2}, {2, 1.5}, {0.1, 0.5}, {0.25, 0.5}, {0.5, 0.75}}};
    for (const auto& [factor, milder] : milder_factors) {
      const std::optional<Json> next = multiplied(value_, milder);
      if (!next || *next == value || *next == value_) continue;
      if (multiplied(value_, factor).value_or(Json()) != value) continue;
      if (const auto upper = upper_ ? multiplied(upper_->value_, factor) : std::nullopt) {
        change.assignments.push_back({upper_->pointer_, *upper});
      }
      change.milder = std::make_shared<const Intervention>(change_to(*next));
      break;
    }
    return change;
  }

  std::vector<Json> values(const std::string& remedy) const {
    std::vector<Json> all;
    const double factor = remedy.starts_with('x') ? std::strtod(&remedy[1], nullptr) : 0;
    if (factor > 0) {
      if (const auto value = multiplied(value_, factor)) all.push_back(*value);
    } else if (replicas_.is_number_integer() &&
               (remedy == "ONE" || remedy == "QUORUM" || remedy == "ALL")) {
      // A number stays a number, since a named level brings Cassandra's defaults with it.
      const int replicas = replicas_.get<int>();
      all.emplace_back(remedy == "ONE" ? 1 : remedy == "ALL" ? replicas : replicas / 2 + 1);
    } else if (!remedy.empty()) {
      const Json value = parse_or_discard(remedy);
      all.push_back(value.is_discarded() ? Json(remedy) : value);
    } else if (value_.is_boolean()) {
      all.emplace_back(!value_.get<bool>());
    } else if (info_ != nullptr) {
      all.reserve(info_->choices.size());
      for (const ParameterInfo::Choice& choice : info_->choices) all.emplace_back(choice.name);
      if (!all.empty() && value_.is_number_integer()) {
        // Several keywords of a count mean the same number, so only the first is tried.
        all.resize(1);
        all.push_back(values("x2").front());
      }
      if (!all.empty()) return all;
      // Fresher reads take more replicas to ask, or a shorter period.
      if (info_->has(ParameterInfo::Role::freshness)) {
        return values(value_.is_number_integer() ? "x2" : "x0.1");
      }
      all = values("x2");
      if (!all.empty()) all.push_back(values("x0.5").front());
    }
    return all;
  }

  std::string subject_;
  std::string pointer_;
  std::string price_;
  bool adjustable_ = true;
  Json value_;
  Json replicas_;  ///< It is set for a quorum that is given as a number.
  const ParameterInfo* info_ = nullptr;
  std::shared_ptr<const SuspectSetting> upper_;  ///< A range's upper end scales with its lower.
};

/// Where only some nodes of a service are saturated: the routing of the services in front of it.
std::vector<Intervention> steer_around(const Limit& limit, const Scenario& scenario,
                                       const Registry& registry) {
  std::vector<Intervention> changes;
  if (!(limit.on < limit.out_of)) return changes;
  const auto is_limited = [&](std::uint32_t service) {
    return limit.of == scenario.services[service].name;
  };
  for (const ServiceSettings& front : scenario.services) {
    if (std::ranges::none_of(front.upstreams, is_limited)) continue;
    for (const ScenarioRules* rules : registry.rules()) {
      const auto* steering = dynamic_cast<const SteeringRules*>(rules);
      if (steering == nullptr) continue;
      for (const SteeringSetting& setting : steering->steering_of(front)) {
        SuspectSetting("services", front.name, setting.name, scenario)
            .add_changes(setting.value, changes);
      }
    }
  }
  return changes;
}

/// Turns the cures that a service's model declares into changes of the scenario.
class Prescription {
 public:
  Prescription(const ServiceSettings& service, const Scenario& scenario, const Json& file)
      : service_(service), scenario_(scenario), file_(file) {}

  /// Adds nothing if the cure does not suit the service, or is in place already.
  void add(const Json& cure, std::vector<Intervention>& changes) const {
    for (const char* key : {"when", "unless"}) {
      for (const auto& [name, values] : member_at(cure, {key}).items()) {
        const bool listed = std::ranges::contains(values, fact(name));
        if (listed != (std::string_view(key) == "when")) return;
      }
    }
    std::vector<Intervention> parts;
    for (const auto& [name, value] : member_at(cure, {"set"}).items()) {
      if (name == "nodes" && service_.copies == 1 && is_adjustable(service_, name)) {
        parts.push_back(resized(service_, value.get<std::size_t>(), scenario_, file_));
        parts.back().risk = declared_price(service_.model->name(), name);
      } else if (const SuspectSetting own = setting(name); own.is_parameter() || name == "nodes") {
        own.add_changes(value_text(value), parts);
      } else {
        return;
      }
    }
    if (cure.contains("clients") &&
        !std::ranges::contains(scenario_.workloads, service_.name, &WorkloadSettings::target))
      return;
    for (const WorkloadSettings& workload : scenario_.workloads) {
      if (workload.target != service_.name) continue;
      for (const auto& [name, value] : member_at(cure, {"clients"}).items()) {
        const std::string own = value_text(value);  // It may point to another of its values.
        const Json::json_pointer at(pointer_to("/workloads", workload.name) +
                                    (own.starts_with('/') ? own : ""));
        if (!scenario_.as_run.contains(at)) return;
        SuspectSetting("workloads", workload.name, name, scenario_)
            .add_changes(own.starts_with('/') ? value_text(scenario_.as_run[at]) : own, parts);
      }
    }
    if (cure.contains("front") && !parts.empty()) {
      const std::string name = cure["clients"]["target"];
      if (file_["services"].contains(name)) return;
      parts.back().assignments.push_back(
          {pointer_to("/services", name), rewritten(cure["front"], "SERVICE", service_.name)});
    }
    if (cure.contains("steps")) {
      const Json& old = member_at(file_, {"services", service_.name, "endpoints"});
      const Json steps = rewritten(old, cure["steps"][0], cure["steps"][1]);
      if (steps == old) return;
      parts.emplace_back().assignments.push_back(
          {pointer_to("/services", service_.name) + "/endpoints", steps});
    }
    const auto is_barred = [](const Intervention& each) { return !each.obstacle.empty(); };
    if (parts.empty() || std::ranges::any_of(parts, is_barred)) return;
    Intervention whole = parts.front();
    for (const Intervention& part : std::span(parts).subspan(1)) {
      whole = {.subject = whole.text() + " and " + part.text(), .assignments = whole.assignments};
      std::ranges::copy(part.assignments, std::back_inserter(whole.assignments));
    }
    if (cure.contains("name"))
      whole = {.subject = rewritten(cure["name"], "SERVICE", service_.name),
               .assignments = whole.assignments};
    whole.cure = cure.value("name", parts.front().subject);
    whole.risk = cure.value("price", parts.front().risk);
    whole.other_workload = cure.value("other_workload", false);
    whole.allows = cure.value("allows", "");
    changes.push_back(std::move(whole));
  }

 private:
  static Json rewritten(const Json& json, const std::string& pattern, const std::string& with) {
    return parse_strict(std::regex_replace(json.dump(), std::regex(pattern), with));
  }
  SuspectSetting setting(const std::string& name) const {
    return {"services", service_.name, name, scenario_};
  }
  Json fact(const std::string& name) const {
    if (name == "regions") return count_regions(service_, scenario_);
    if (name == "transactions") return !service_.isolation.empty();
    return name == "nodes" ? Json(service_.members_each()) : setting(name).value();
  }

  const ServiceSettings& service_;
  const Scenario& scenario_;
  const Json& file_;
};

std::vector<Intervention> textbook_cures(const Concern& concern, const Diagnosis& diagnosis,
                                         const Scenario& scenario, const Json& file) {
  std::vector<Intervention> changes;
  const auto& stale = concern.episode.stale;
  if (concern.symptom.kind == Indicator::Kind::loss
          ? diagnosis.losses(concern.symptom.of).cause == LossKind::clock
          : stale && stale->source == StaleKind::clock)
    changes.push_back(corrected_clocks(file));
  // A cluster's routers follow its shards, and have the better cures of uneven load.
  for (std::size_t i = scenario.services.size(); i-- > 0;) {
    const ServiceSettings& service = scenario.services[i];
    const std::set<std::string> found = reasons_at(service, concern, diagnosis, scenario);
    const bool of_lock = found.contains("lock_store") && !service.upstreams.empty();
    if (service.model->keeps_data() && (of_lock || found.contains("no_majority"))) {
      const ServiceSettings& voters = of_lock ? scenario.services[service.upstreams[0]] : service;
      std::ranges::move(more_voters(voters, scenario, file), std::back_inserter(changes));
    }
    for (const Json& cure : declared_cures(service, found))
      Prescription(service, scenario, file).add(cure, changes);
  }
  return changes;
}

/// Takes the first of each list, then the second, so that few runs still test every possible cause.
std::vector<Intervention> interleaved(const std::vector<std::vector<Intervention>>& lists) {
  std::size_t total = 0;
  for (const auto& list : lists) total += list.size();
  std::vector<Intervention> all;
  all.reserve(total);
  for (std::size_t i = 0; all.size() < total; ++i) {
    for (const auto& list : lists) {
      if (i < list.size()) all.push_back(list[i]);
    }
  }
  return all;
}

Intervention without_fault(const std::string& label, const Scenario& scenario) {
  // A later change may build on it, as a rollback does.
  const Json& changes = member_at(scenario.as_run, {"changes"});
  for (const Json& change : changes) {
    if (member_at(change, {"label"}) != Json(label)) continue;
    Json earlier = Json::array();
    for (const FaultSettings& fault : scenario.faults) {
      if (fault.label == label) break;
      std::ranges::copy_if(changes, std::back_inserter(earlier), [&](const Json& each) {
        return member_at(each, {"label"}) == Json(fault.label);
      });
    }
    return {.subject = earlier.empty() ? "no change" : "no change from \"" + label + "\" on",
            .assignments = {Assignment{"/changes", earlier}}};
  }
  Json others = Json::array();
  for (const Json& fault : member_at(scenario.as_run, {"faults"})) {
    if (member_at(fault, {"label"}) != label) others.push_back(fault);
  }
  if (others.size() == member_at(scenario.as_run, {"faults"}).size()) others.clear();
  return {.subject = others.empty() ? "no fault" : "without \"" + label + "\"",
          .assignments = {Assignment{"/faults", others}},
          .one_fault = !others.empty()};
}

/// Calls `change` with the pointer and the JSON of each workload that sends requests.
template <class Change>
void for_each_sender(const Scenario& scenario, const Change& change) {
  for (const WorkloadSettings& workload : scenario.workloads) {
    if (is_passive(workload)) continue;
    change(workload, pointer_to("/workloads", workload.name),
           scenario.as_run["workloads"][workload.name]);
  }
}

Intervention with_load(double factor, std::string subject, const Scenario& scenario) {
  Intervention change{std::move(subject)};
  for_each_sender(
      scenario, [&](const WorkloadSettings& workload, const std::string& at, const Json& json) {
        const Json places = multiplied_load(scenario, workload, 1);
        for (const auto& place : places.items()) {  // in the units of the file
          const auto value = multiplied(scenario.as_run[Json::json_pointer(place.key())], factor);
          if (value) change.assignments.push_back({place.key(), *value});
        }
        Json trace = member_at(json, {"arrivals", "trace"});
        if (trace.is_null()) return;
        if (trace.is_string()) trace = Json{{"file", trace}};
        trace["factor"] = factor * trace.value("factor", 1.0);
        change.assignments.push_back({at + "/arrivals/trace", trace});
      });
  if (change.assignments.empty()) change.obstacle = "no workload has a rate to lower";
  return change;
}

/// The scenario without each other workload that reaches the episode's limit, the latest to start
/// first.
std::vector<Intervention> without_competitors(const Episode& episode, const Scenario& scenario,
                                              const Json& file) {
  constexpr std::size_t max_competitors = 3;
  std::vector<const WorkloadSettings*> senders;
  for (const WorkloadSettings& workload : scenario.workloads) {
    if (!episode.limit || is_passive(workload) || seconds(workload.start) >= episode.to) continue;
    if (leads_to(scenario, workload.target, episode.limit->of)) senders.push_back(&workload);
  }
  if (senders.size() < 2) return {};
  cold_sort(senders, std::ranges::greater{}, &WorkloadSettings::start);
  std::vector<Intervention> changes;
  for (const WorkloadSettings* workload : senders) {
    Json others = file.at("workloads");
    if (episode.of == workload->name || others.erase(workload->name) == 0) continue;
    changes.push_back({.subject = "without the workload " + workload->name,
                       .assignments = {Assignment{"/workloads", others}},
                       .competitor = true});
    if (changes.size() == max_competitors) break;
  }
  return changes;
}

/// Bursts and stages are levelled. Any other load shrinks until its peak is the usual load.
Intervention without_surge(const summary::Trigger& trigger, const Scenario& scenario) {
  Intervention change{"no surge"};
  for_each_sender(scenario, [&](const WorkloadSettings& workload, const std::string& at,
                                const Json& json) {
    const LoadCurve curve = rate_curve(workload.arrivals);
    const double initial = curve.points().front().load;
    if (!member_at(json, {"arrivals", "stages"}).empty() && initial > 0 && initial < curve.peak()) {
      change.assignments.push_back({at + "/arrivals/stages", Json::array()});
    }
    const auto* bursts = std::get_if<BurstArrivals>(&workload.arrivals);
    if (bursts == nullptr || bursts->burst_rate <= bursts->rate || bursts->rate <= 0) return;
    change.assignments.push_back(
        {at + "/arrivals/bursts/burst_rate", member_at(json, {"arrivals", "bursts", "rate"})});
  });
  if (!change.assignments.empty()) return change;
  const double share = trigger.usual_load / trigger.load;
  const double factor = share >= 0.01 && share < 1 ? std::floor(100 * share) / 100 : 0.5;
  return with_load(factor, wording::whole_percent(factor) + " of the load", scenario);
}

}  // namespace

std::string Assignment::text() const { return pointer + "=" + value_text(value); }

std::string Intervention::text() const {
  return from.empty() ? subject : fmt::format("{} {} → {}", subject, from, to);
}

std::vector<Intervention> remedies_for(const Concern& concern, const Diagnosis& diagnosis,
                                       const Scenario& scenario, const Json& file,
                                       const Registry& registry) {
  std::vector<std::vector<Intervention>> by_suspect;
  const Episode& episode = concern.episode;
  for (const summary::SettingRef& setting : episode.settings) {
    const std::string& name = setting.name;
    const auto sibling = [&](const std::string& key) {
      return SuspectSetting(setting.group, setting.of, key, scenario);
    };
    // A value that happens to give fresh reads in one run is no cure.
    const auto owner = std::ranges::find(scenario.services, setting.of, &ServiceSettings::name);
    if (setting.role == "freshness" && !declared_cures(*owner, {"stale:replica"}).empty()) continue;
    std::vector<Intervention>& changes = by_suspect.emplace_back();
    sibling(name).add_changes(setting.remedy, changes);
    if (!changes.empty() && setting.role == "amplifier") changes.front().group = "amplifier";
    if (!changes.empty() && setting.role == "reason")
      changes.front().group =
          name == "client" || sibling(name).is_timer() ? "timers" : "settings of " + setting.of;
    const bool detects = std::ranges::any_of(episode.reasons, [&](const summary::Cause& each) {
      return each.reason == "detection" && each.setting == name;
    });
    if (detects && !changes.empty())
      changes.front().risk = "risks needless failovers after short pauses";
    if (const SuspectSetting floor = sibling("min_" + name); floor.is_set() && !changes.empty()) {
      std::vector<Intervention> along;
      floor.add_changes(setting.remedy, along);
      if (!along.empty())
        std::ranges::copy(along.front().assignments,
                          std::back_inserter(changes.front().assignments));
    }
    const bool of_clients = name == "retry/attempts";
    if (name != reasons::retries.setting && !of_clients) continue;
    const SuspectSetting budget = sibling("retry_budget");
    if (budget.is_parameter() || of_clients) budget.add_changes("0.1", changes);
    const SuspectSetting breaker = sibling("breaker_failures");
    if (breaker.is_parameter() && !breaker.is_set()) breaker.add_changes("0.5", changes);
    const SuspectSetting backoff = sibling(of_clients ? "retry/backoff" : "retry_backoff");
    if (backoff.is_set()) backoff.add_changes("full_jitter", changes);
    for (Intervention& each : changes) each.cure = each.group.empty() ? each.subject : "";
  }
  if (episode.limit) {
    by_suspect.push_back(steer_around(*episode.limit, scenario, registry));
    by_suspect.push_back(scale_hardware(*episode.limit, scenario, file));
    for (Intervention& each : by_suspect.back()) each.risk = "needs more hardware";
  }
  std::vector<Intervention> all = textbook_cures(concern, diagnosis, scenario, file);
  for (Intervention& each : interleaved(by_suspect)) {
    const auto cure = std::ranges::find(all, each.subject, &Intervention::cure);
    if (cure != all.end() && each.group == "timers") {
      cure->group = each.group;
    } else if (cure == all.end() || !each.group.empty()) {
      all.push_back(std::move(each));
    }
  }
  return all;
}

std::vector<Assignment> held_settings(const Scenario& before, const Scenario& after,
                                      const std::vector<Assignment>& assignments) {
  std::vector<Assignment> held;
  for (const ServiceSettings& service : before.services) {
    std::vector<Assignment> moved;
    bool is_changed = false;
    for (const Json& each : independent_settings(service.model->name())) {
      const auto name = each.get<std::string>();
      const SuspectSetting was("services", service.name, name, before);
      if (std::ranges::contains(assignments, was.pointer(), &Assignment::pointer)) {
        is_changed = true;
      } else if (was.value() != SuspectSetting("services", service.name, name, after).value()) {
        moved.push_back({was.pointer(), was.value()});
      }
    }
    if (is_changed) held.insert(held.end(), moved.begin(), moved.end());
  }
  return held;
}

std::vector<Intervention> trigger_tests(const Episode& episode, const Scenario& scenario,
                                        const Json& file) {
  std::vector<Intervention> changes;
  const summary::Trigger& trigger = episode.trigger;
  if (!trigger.fault.empty()) changes.push_back(without_fault(trigger.fault, scenario));
  const std::vector<Intervention> alone = without_competitors(episode, scenario, file);
  changes.insert(changes.end(), alone.begin(), alone.end());
  if (trigger.load.known()) {
    changes.push_back(without_surge(trigger, scenario));
  } else if (episode.limit) {
    changes.push_back(with_load(0.5, "half the load", scenario));
  }
  return changes;
}

}  // namespace faultline::explain
