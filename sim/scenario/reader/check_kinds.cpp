#include "sim/scenario/reader/check_kinds.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/components/transactions/messages.hpp"
#include "sim/scenario/reader/transactions.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {
namespace {

bool in_mix(const WorkloadSettings& workload, OperationKind kind) {
  return workload.mix[static_cast<std::size_t>(kind)] > 0;
}

/// What a service serves may depend on that choice.
bool has_bad_choice(Reading& reading, const ServiceSettings& service) {
  const ParameterList& list = service.model->parameters();
  return std::ranges::any_of(list.names(), [&](const std::string& name) {
    return list.find(name)->kind == ParameterKind::choice &&
           reading.is_at_fault(pointer_to(pointer_to("/services", service.written_name()), name));
  });
}

/// What the rules of families have against requests of this kind.
void apply_rules(Reading& reading, const ServiceSettings& target, OperationKind kind,
                 const std::string& pointer) {
  const ServiceSettings& answering = who_answers(reading.scenario.services, target, kind);
  for (const ScenarioRules* rules : reading.registry.rules()) {
    if (const auto why = rules->refuse_requests(answering, kind)) reading.problem(pointer, *why);
  }
}

/// Lists the models that keep data and serve this kind of request by default.
std::string who_serves(Reading& reading, OperationKind kind) {
  std::vector<std::string_view> models;
  for (const Model* model : reading.catalog) {
    const bool does = model->serves(model->make_parameters().get(), kind);
    if (does && model->keeps_data()) models.push_back(model->name());
  }
  if (models.empty()) return "";
  return fmt::format("; {} {}", fmt::join(models, ", "), models.size() == 1 ? "does" : "do");
}

/// Returns the services that such a request may pass on its way to the data, `target` first.
std::vector<const ServiceSettings*> in_front_of_data(Reading& reading,
                                                     const ServiceSettings& target,
                                                     OperationKind kind) {
  std::vector<const ServiceSettings*> met;
  if (!target.model->keeps_data()) met.push_back(&target);
  for (std::size_t i = 0; i < met.size(); ++i) {
    const ServiceSettings& at = *met[i];
    for (std::size_t way = 0; way < at.upstreams.size(); ++way) {
      const ServiceSettings& next = reading.scenario.services[at.upstreams[way]];
      if (next.model->keeps_data() || !at.model->passes_on(at.parameters.get(), way, kind)) {
        continue;
      }
      if (!std::ranges::contains(met, &next)) met.push_back(&next);
    }
  }
  return met;
}

/// A service in between that does not know this kind would see one request with one key.
void refuse_to_pass_on(Reading& reading, const WorkloadSettings& workload,
                       const ServiceSettings& target, OperationKind kind, std::string_view many,
                       const std::string& pointer) {
  const ServiceSettings& asked = who_answers(reading.scenario.services, target, kind);
  if (!asks_for(workload, kind) || !asked.model->keeps_data() || !serves(asked, kind)) return;
  for (const ServiceSettings* front : in_front_of_data(reading, target, kind)) {
    if (serves(*front, kind)) continue;
    const std::string instead = asked.copies == 1
                                    ? fmt::format("target \"{}\" directly", asked.name)
                                    : reading.way_to_copies(asked);
    reading.problem(pointer,
                    fmt::format("\"{}\" cannot forward {} ({})", front->name, many, instead));
  }
}

}  // namespace

bool asks_for(const WorkloadSettings& workload, OperationKind kind) {
  if (workload.type != nullptr) return std::ranges::contains(workload.type->traits.kinds, kind);
  const auto* trace = std::get_if<TraceArrivals>(&workload.arrivals);
  const auto is_one = [kind](const auto& entry) { return entry.has_kind && entry.kind == kind; };
  return in_mix(workload, kind) ||
         (trace != nullptr && std::ranges::any_of(trace->entries, is_one));
}

void check_kinds(Reading& reading, const WorkloadSettings& workload, const ServiceSettings& target,
                 std::span<const NamedEndpoint> endpoints, const std::string& mix_pointer,
                 const std::string& trace_pointer) {
  if (target.model->consumes()) return;
  const auto& services = reading.scenario.services;
  // Other plain models get the list of those that have transactions.
  const ServiceSettings& store = who_answers(services, target, OperationKind::transaction);
  if (asks_for(workload, OperationKind::transaction) && !has_bad_choice(reading, store) &&
      store.model->keeps_data() &&
      (!store.preset.empty() ||
       implements(*store.model, InteractiveTransactions::interface_name))) {
    if (const std::string why = why_no_transaction(services, target, false); !why.empty())
      return reading.problem(
          in_mix(workload, OperationKind::transaction) ? mix_pointer : trace_pointer, why);
  }
  const auto does = [&](OperationKind kind) {
    return serves(who_answers(services, target, kind), kind);
  };
  std::vector<std::string_view> served;
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    const auto each = static_cast<OperationKind>(kind);
    if (does(each)) served.push_back(name_of(each));
  }
  for (const NamedEndpoint& endpoint : endpoints) {
    if (is_custom(endpoint.kind)) served.push_back(name_of(endpoint.kind));
  }
  for (const auto& endpoint : workload.endpoints) {
    for (const ServiceSettings* front : in_front_of_data(reading, target, endpoint.kind)) {
      if (serves(*front, endpoint.kind)) continue;
      reading.problem(mix_pointer, fmt::format(R"("{}" cannot forward the endpoint {} (name the )"
                                               R"(endpoint "get" or "put", or target its service))",
                                               front->name, name_of(endpoint.kind)));
    }
  }
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    const auto each = static_cast<OperationKind>(kind);
    if (does(each) || !asks_for(workload, each) ||
        has_bad_choice(reading, who_answers(services, target, each)))
      continue;
    reading.problem(in_mix(workload, each) ? mix_pointer : trace_pointer,
                    fmt::format("\"{}\" does not support {} ({}{})", target.name, name_of(each),
                                fmt::join(served, ", "), who_serves(reading, each)));
  }
  refuse_to_pass_on(reading, workload, target, OperationKind::scan, "scans", mix_pointer);
  refuse_to_pass_on(reading, workload, target, OperationKind::transaction, "transactions",
                    mix_pointer);
  refuse_to_pass_on(reading, workload, target, OperationKind::query, "queries", mix_pointer);
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    const auto each = static_cast<OperationKind>(kind);
    if (asks_for(workload, each))
      apply_rules(reading, target, each, in_mix(workload, each) ? mix_pointer : trace_pointer);
  }
}

void check_typed_kinds(Reading& reading, const WorkloadSettings& workload,
                       const ServiceSettings& target, const std::string& at_target) {
  if (target.model->consumes()) return;
  const auto& services = reading.scenario.services;
  for (const OperationKind kind : workload.type->traits.kinds) {
    if (const auto& asked = who_answers(services, target, kind); !serves(asked, kind)) {
      reading.problem(at_target, fmt::format("\"{}\" does not support {} (choose another target{})",
                                             asked.name, name_of(kind), who_serves(reading, kind)));
    }
    refuse_to_pass_on(reading, workload, target, kind, name_of(kind), at_target);
    apply_rules(reading, target, kind, at_target);
  }
}

}  // namespace faultline
