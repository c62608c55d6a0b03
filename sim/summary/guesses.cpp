#include "sim/summary/guesses.hpp"

#include <algorithm>

#include "sim/components/storage/conditional_write.hpp"
#include "sim/core/cold_sort.hpp"
#include "sim/core/lists.hpp"
#include "sim/record/record_json.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

namespace faultline {
namespace {

using summary::Names;

class GuessMarker {
 public:
  GuessMarker(const Scenario& scenario, const Json& guesses)
      : scenario_(scenario), guesses_(summary::read_guesses(guesses)) {}

  /// Returns the open guesses that size a resource of `of`, which may limit its calls `to` another
  /// service. The most decisive comes first, after those in `list`.
  Names behind(const std::string& resource, const std::string& of, const std::string& to,
               Names list = {}) const {
    if (resource == "cpu") {
      list.insert(list.end(), {service_pointer(of, "cores"), service_pointer(of, "cpu_fraction")});
      // A guessed step is a wait that may be CPU time.
      for (const std::string& pointer : guesses_.pointers()) {
        if (pointer.starts_with(service_pointer(of, "endpoints") + "/")) list.push_back(pointer);
      }
    } else if (resource == "connection_pool") {
      const std::string named = pointer_to(service_pointer(of, "pools"), to);
      list.push_back(is_given(named) ? named : service_pointer(of, "pool_size"));
    } else if (resource == "partition") {
      list.push_back(service_pointer(to, "partitions"));
    } else {
      list.push_back(service_pointer(of, resource));  // other pools have the name of their setting
    }
    for (const ServiceSettings& service : scenario_.services) {
      // The concurrency of a consumer is bounded by the partitions that it reads.
      const auto source = source_of(service);
      if (service.name != of || !source) continue;
      list.insert(list.end(), {service_pointer(of, "concurrency"),
                               service_pointer(scenario_.services[*source].name, "partitions")});
    }
    if (resource != "partition") list.push_back(service_pointer(of, "nodes"));
    return open_among(list);
  }

  void mark(std::optional<summary::Limit>& limit) const {
    if (limit)
      limit->rests_on = behind(limit->resource, limit->of, limit->to, pointers_to(limit->settings));
  }

  void mark(summary::Episode& episode) const {
    mark(episode.limit);
    // cpu_fraction splits a traced time into work on the CPU and a delay.
    if (summary::Delay& delay = episode.delay;
        (delay.kind == DelayKind::work && delay.resource == "cpu") ||
        (delay.kind == DelayKind::timer && delay.resource == "delay"))
      delay.rests_on = open_among({service_pointer(delay.of, "cpu_fraction")});
    Names list = episode.limit ? episode.limit->rests_on : Names();
    list.append_range(pointers_to(episode.settings));
    for (const std::string& hit : episode.trigger.services)
      list.push_back(service_pointer(hit, "nodes"));
    add_timeouts(episode, list);
    episode.rests_on = open_among(episode.limit ? guesses_.with_load(list) : list);
  }

 private:
  bool is_given(const std::string& pointer) const {
    const Json* value = find_value(scenario_.as_run, pointer);
    return value != nullptr && !value->is_null();
  }

  Names open_among(const Names& candidates) const { return guesses_.among(candidates).pointers(); }

  static Names pointers_to(const std::vector<summary::SettingRef>& settings) {
    return collect(settings, [](const summary::SettingRef& each) {
      return pointer_to("/" + each.group, each.of) + "/" + each.name;
    });
  }

  /// Adds the timeouts that may have ended the requests of an episode.
  void add_timeouts(const summary::Episode& episode, Names& list) const {
    const auto& limit = episode.limit;
    const std::string& culprit = limit ? limit->of : episode.delay.of;
    const std::optional<DelayKind> delay = limit ? std::nullopt : episode.delay.kind;
    const bool refused = limit && limit->refused > 0;
    const bool timed_out = episode.symptom.timed_out > 0;
    if (refused && limit->resource == "connection_pool") {
      const std::string own = service_pointer(culprit, "pool_timeout");
      list.push_back(is_given(own) ? own : service_pointer(culprit, "timeout"));
    }
    const bool too_slow = episode.is(SymptomKind::errors) && !refused &&
                          delay != DelayKind::error && delay != DelayKind::refusal;
    if (timed_out || too_slow || delay == DelayKind::unreachable) {
      const auto& services = scenario_.services;
      const auto slow = static_cast<std::uint32_t>(
          std::ranges::find(services, culprit, &ServiceSettings::name) - services.begin());
      for (std::uint32_t i = 0; i < services.size() && slow < services.size(); ++i) {
        if (i != slow && reaches(services, i, slow))
          list.push_back(service_pointer(services[i].name, "timeout"));
      }
    }
    if (timed_out) list.push_back(pointer_to("/workloads", episode.of) + "/timeout");
  }

  const Scenario& scenario_;
  summary::Guesses guesses_;
};

/// The highest utilisation behind each guessed size, the highest first.
Json busiest_guesses(const Json& resources) {
  constexpr std::size_t max_listed = 4;
  auto ranked = summary::read_record<std::vector<summary::Limit>>(resources);
  cold_sort(ranked, std::greater<>(), [](const auto& each) { return each.utilisation.value; });
  Json busiest = Json::object();
  for (const summary::Limit& each : ranked) {
    if (each.rests_on.empty() || busiest.size() == max_listed) continue;
    // The number of nodes is behind every disk and uplink, too.
    if (each.rests_on.front().ends_with("/nodes") && each.resource != "cpu") continue;
    busiest.emplace(each.rests_on.front(), each.utilisation.value);
  }
  return busiest;
}

}  // namespace

Json open_guesses(const Scenario& scenario) {
  const Json& open = member_at(scenario.as_run, {guesses_key});
  if (open.empty()) return nullptr;
  return {{"overlay", member_at(scenario.as_run, {overlay_key, applied_key})}, {"open", open}};
}

void add_guesses(Json& result, const Scenario& scenario) {
  Json guesses = open_guesses(scenario);
  if (guesses.is_null()) return;
  const GuessMarker marker(scenario, guesses);
  for (const char* key : {"resources", "bottlenecks"}) {
    for (Json& of_phase : result[key]) {
      for (Json& entry : of_phase) {
        const summary::Names open =
            marker.behind(string_at(entry, {"resource"}), string_at(entry, {"of"}),
                          string_at(entry, {entry.contains("calls") ? "calls" : "to"}));
        if (!open.empty()) entry["rests_on"] = open;
      }
    }
  }
  auto diagnosis = summary::read_record<summary::Diagnosis>(result["diagnosis"]);
  marker.mark(diagnosis.bottleneck);
  marker.mark(diagnosis.busiest);
  for (summary::Episode& episode : diagnosis.episodes) marker.mark(episode);
  result["diagnosis"] = summary::json_of<summary::Form::result>(diagnosis);
  for (const ServiceSettings& caller : scenario.services) {
    if (!caller.model->has_endpoints()) continue;
    for (const std::uint32_t each : caller.upstreams) {
      const ServiceSettings& called = scenario.services[each];
      guesses["on_failure"][called.name] =
          implements(*called.model, CacheInterface::interface_name) ? "miss" : "error";
    }
  }
  guesses["busiest"] = busiest_guesses(member_at(result, {"resources", "all"}));
  result["guesses"] = std::move(guesses);
}

std::string service_pointer(const std::string& service, const std::string& key) {
  return pointer_to(pointer_to("/services", service), key);
}

}  // namespace faultline
