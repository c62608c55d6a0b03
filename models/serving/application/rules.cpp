#include "models/serving/application/rules.hpp"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/messaging/records/publish.hpp"
#include "models/messaging/records/topics.hpp"
#include "models/serving/application/call_graph.hpp"
#include "models/serving/application/control_flow.hpp"
#include "models/serving/application/resolver.hpp"
#include "sim/core/text.hpp"

namespace faultline::application {
namespace {

/// How many records the endpoint publishes, on average, that `worker` consumes again.
double records_back_to(const ServiceSettings& worker, const ServiceSettings& broker,
                       const std::vector<Step>& steps) {
  const auto topics = messaging::topics_of(*broker.model, broker.parameters.get());
  const ParameterValue given = worker.parameter("topic");
  const auto* list = std::get_if<std::string>(&given);
  const auto consumed =
      messaging::find_topics(topics, list != nullptr ? std::optional(*list) : std::nullopt);
  double records = 0;
  // Branches are the exits of such a cycle.
  for (const Step& step : steps) {
    const GivenAction publish{Action::publish, "publish", step.publish ? &*step.publish : nullptr};
    if (publish.target == nullptr || publish.service() != broker.name) continue;
    if (std::ranges::contains(consumed, messaging::find_topic(topics, publish.part()))) {
      records += step.min_runs;
    }
  }
  return records;
}

bool calls_endpoints(const ServiceSettings& service) {
  return service.model->consumes() && service.model->parameters().find("endpoint") != nullptr;
}

/// A worker that calls an application must name one of its endpoints, and only then.
void check_worker(ScenarioDraft& draft, const ServiceSettings& worker) {
  if (draft.has_problem(worker)) return;
  const ParameterValue given = worker.parameter("endpoint");
  const auto* endpoint = std::get_if<std::string>(&given);
  const OperationKind kind = custom_kind(endpoint != nullptr ? *endpoint : "put");
  bool calls_application = false;
  for (std::size_t i = 1; i < worker.upstreams.size(); ++i) {
    const ServiceSettings& called =
        who_answers(draft.services(), draft.services()[worker.upstreams[i]], kind);
    calls_application |= is_application(called);
    if (!is_application(called) || draft.has_problem(called)) continue;
    const std::vector<std::string> names = endpoint_names(called);
    if (endpoint != nullptr && serves(called, kind)) {
      const ServiceSettings& broker = draft.services()[worker.upstreams.front()];
      const auto own =
          std::ranges::find(parameters_of(called).endpoints, *endpoint, &NamedList<Step>::name);
      if (!draft.has_problem(broker) && messaging::is_broker(*broker.model) &&
          records_back_to(worker, broker, own->items) >= 1) {
        draft.refuse(worker, "endpoint",
                     "records go round for ever: the endpoint publishes to the topic that this "
                     "worker consumes (publish to another topic)");
      }
      continue;
    }
    draft.refuse(worker, endpoint != nullptr ? "endpoint" : "upstream",
                 endpoint != nullptr
                     ? fmt::format(R"("{}" has no endpoint "{}" ({}))", called.name, *endpoint,
                                   suggestion(*endpoint, names))
                     : fmt::format(R"("{}" has endpoints (set "endpoint" to one of {}))",
                                   called.name, fmt::join(names, ", ")));
  }
  if (endpoint != nullptr && !calls_application) {
    draft.refuse(worker, "endpoint", R"(there is no application to call (add one to "upstream"))");
  }
}

/// The names of the requests that workloads, workers and steps send to other services.
std::set<std::string> requested_names(Services services, std::span<const OperationKind> sent) {
  std::set<std::string> names;
  for (const OperationKind kind : sent) names.emplace(name_of(kind));
  for_all_steps(services, [&](const Step& step) {
    if (step.route) names.emplace(name_of(step.kind));
  });
  for (const ServiceSettings& service : services) {
    if (service.model->parameters().find("endpoint") == nullptr) continue;
    const ParameterValue given = service.parameter("endpoint");
    if (const auto* name = std::get_if<std::string>(&given)) names.insert(*name);
  }
  return names;
}

/// A store's cpu_fraction divides only the `work` of the steps that query it.
bool has_unused_cpu_fraction(Services services, const ServiceSettings& store) {
  if (is_application(store) || store.model->parameters().find("cpu_fraction") == nullptr ||
      std::holds_alternative<std::monostate>(store.parameter("cpu_fraction"))) {
    return false;
  }
  bool used = false;
  for (const ServiceSettings& caller : services) {
    for_all_steps({&caller, 1}, [&](const Step& step) {
      if (!step.work || !step.route) return;
      const std::size_t upstream = parameters_of(caller).routes[*step.route].upstream;
      used |= &who_answers(services, services[caller.upstreams[upstream]], step.kind) == &store;
    });
  }
  return !used;
}

}  // namespace

void FlowRules::before_settle(const ScenarioDraft& draft, ServiceSettings& service) const {
  if (is_application(service)) {
    auto& keys = static_cast<Parameters*>(service.parameters.get())->keys;
    const auto asked_for =
        std::clamp<std::int64_t>(draft.keys_asked_for(service), 1, 1'000'000'000);
    if (!keys) keys = static_cast<std::uint32_t>(asked_for);
    static_cast<Parameters*>(service.parameters.get())->tenants = service.tenants;
    return;
  }
  if (!is_cache(service)) return;
  // The step that names it may be one that could not be read.
  bool is_named =
      service.upstreams.empty() &&
      std::ranges::any_of(draft.services(), [&](const ServiceSettings& other) {
        return other.model == nullptr || (is_application(other) && draft.has_problem(other));
      });
  for_all_steps(draft.services(), [&](const Step& step) {
    for (const GivenAction& given : actions_of(step)) {
      is_named |= given.target != nullptr && *given.target == service.name && !step.call;
    }
  });
  if (!is_named) return;
  const auto by_default = [&](const char* key, const ParameterValue& value) {
    if (service.model->parameters().find(key) == nullptr || draft.is_given(service, key)) return;
    service.model->parameters().assign(service.parameters.get(), key, value, ".");
  };
  by_default("warm", true);
  if (service.upstreams.empty()) by_default("reads", std::string("cache_aside"));
}

void FlowRules::after_settle(ScenarioDraft& draft, ServiceSettings& service) const {
  if (is_application(service)) {
    add_checkers(draft.services(), service);  // Expectations need them even after other errors.
    if (!depends_on_cycle(draft.services(), service)) resolve_steps(draft, std::array{&service});
  }
  if (calls_endpoints(service)) check_worker(draft, service);
}

void FlowRules::check_services(ScenarioDraft& draft) const {
  std::vector<ServiceSettings*> unresolved;
  for (const ServiceSettings& service : draft.services()) {
    if (is_application(service) && depends_on_cycle(draft.services(), service)) {
      unresolved.push_back(const_cast<ServiceSettings*>(&service));  // they still get their notes
    }
  }
  if (unresolved.empty()) return;
  resolve_steps(draft, unresolved);
  for (const ServiceSettings& service : draft.services()) {
    if (calls_endpoints(service)) check_worker(draft, service);
  }
}

void FlowRules::declare_scaling(const ScalingContext& context, const ServiceSettings& service,
                                Scaling& out) const {
  if (!is_application(service)) return;
  out.nodes = true;
  out.factors.emplace_back("keys", context.scale);
  for (const auto& [name, style] : Application::figures(parameters_of(service)).styles()) {
    if (style.unit == Unit::duration) out.fixed_metrics.emplace_back(name);
  }
  bool counts_keys = false;
  for_all_steps({&service, 1}, [&](const Step& step) { counts_keys |= step.keys.has_value(); });
  if (counts_keys) {
    out.caveats.emplace_back(R"(steps with "keys" keep all of them, so each key gets less load)");
  }
}

std::optional<bool> FlowRules::holds_copies(std::span<const ServiceSettings> services,
                                            const ServiceSettings& service) const {
  bool caches = false;
  for_all_steps(services,
                [&](const Step& step) { caches |= step.caches && step.get == service.name; });
  return caches && service.model->keeps_data() ? std::optional(true) : std::nullopt;
}

InstantSteps FlowRules::instant_steps(const ServiceSettings& service, OperationKind kind) const {
  if (!is_application(service)) return {};
  const Parameters& parameters = parameters_of(service);
  for (std::size_t i = 0; i < parameters.info.size(); ++i) {
    if (parameters.info[i].named.kind != kind) continue;
    return {parameters.info[i].summary.instant_steps, parameters.endpoints[i].place};
  }
  return {};
}

void FlowRules::note_unused(std::span<ServiceSettings> services,
                            std::span<const OperationKind> sent) const {
  const std::set<std::string> requested = requested_names(services, sent);
  for (ServiceSettings& service : services) {
    if (has_unused_cpu_fraction(services, service)) {
      service.notes.emplace_back(
          R"("cpu_fraction" has no effect: no step that queries it has "work")");
    }
    if (!is_application(service)) continue;
    const Parameters& parameters = parameters_of(service);
    std::vector<bool> used(parameters.info.size(), false);
    for (std::size_t i = 0; i < used.size(); ++i) {
      // Services in front make requests of the built-in kinds on their own.
      if (is_custom(parameters.info[i].named.kind) &&
          !requested.contains(parameters.endpoints[i].name)) {
        continue;
      }
      const std::vector<bool> reached = endpoints_reached(parameters, i);
      for (std::size_t j = 0; j < used.size(); ++j) used[j] = used[j] || reached[j];
    }
    for (std::size_t i = 0; i < used.size(); ++i) {
      if (used[i]) continue;
      service.notes.push_back(unused_endpoint_note(parameters.endpoints[i].place));
    }
  }
}

}  // namespace faultline::application
