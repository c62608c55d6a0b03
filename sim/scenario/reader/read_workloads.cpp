#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/presets/drivers.hpp"
#include "sim/scenario/reader/check_kinds.hpp"
#include "sim/scenario/reader/read_load.hpp"
#include "sim/scenario/reader/read_stages.hpp"
#include "sim/scenario/reader/read_trace.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/scenario/schema/tables.hpp"
#include "sim/scenario/topology/client_sites.hpp"
#include "sim/scenario/workload/arrivals.hpp"
#include "sim/scenario/workload/workload.hpp"
#include "sim/scenario/workload/ycsb.hpp"

namespace faultline {
namespace {

class WorkloadReader {
 public:
  WorkloadReader(Reading& reading, WorkloadSettings& settings)
      : reading_(reading), settings_(settings) {}

  void read(ObjectReader& object) {
    for (const WorkloadType* type : reading_.registry.workloads()) {
      if (object.has(std::string(type->name))) return read_typed(object, *type);
    }
    read_preset(object);  // first, so that what the file says itself wins
    object.table(tables::workload(), &settings_);
    read_target(object);
    read_client_sites(reading_, object, settings_);
    trace_pointer_ = read_arrivals(reading_, object, settings_, served_kinds());
    read_keys(reading_, object, settings_);
    read_mix(object);
    find_homes(reading_, object, settings_, settled_target());
    settle_reads_of_writers(object);
    read_transaction(object);
    read_query(object);
    check_scans(object);
    read_page(object);
    read_backoff(object, "retry", retry_parameters());
    read_connection(object);
    defer_to_driver(object);
    wait_for_slow_services(object);
    read_start(object);
    read_stop(object);
  }

 private:
  /// The order is that in which defaults are filled in, which the digest of a scenario depends on.
  void read_typed(ObjectReader& object, const WorkloadType& type) {
    const WorkloadTraits& traits = type.traits;
    settings_.type = &type;
    settings_.parameters = type.make_parameters();
    settings_.mix = {};
    object.table(tables::typed_workload(traits.passive), &settings_);
    read_target(object);
    read_client_sites(reading_, object, settings_);
    if (!traits.passive)
      trace_pointer_ = read_arrivals(reading_, object, settings_, ServedKinds(std::in_place));
    refuse_unused_arrivals(object, type);
    if (traits.keys) read_keys(reading_, object, settings_);
    find_homes(reading_, object, settings_, settled_target());
    object.child(std::string(type.name), type.parameters, settings_.parameters.get());
    if (!traits.backoff_key.empty()) {
      read_backoff(object, std::string(traits.backoff_key), backoff_parameters());
    } else if (!traits.passive) {
      read_backoff(object, "retry", retry_parameters());
    }
    settings_.connection.protocol = traits.protocol;
    read_connection(object);
    if (!traits.passive) defer_to_driver(object);
    read_start(object);
    settings_.stop = Time{reading_.scenario.duration};
    if (!traits.passive) read_stop(object);
    settle_typed(object, type);
  }

  /// Null if it is not known, or has a problem.
  const ServiceSettings* settled_target() const {
    if (!reading_.is_settled(settings_.target)) return nullptr;
    return &*std::ranges::find(reading_.scenario.services, settings_.target,
                               &ServiceSettings::name);
  }

  void settle_reads_of_writers(ObjectReader& object) {
    const ServiceSettings* target = settled_target();
    if (target == nullptr) return;
    const auto& services = reading_.scenario.services;
    const auto store = keeper_of(services, static_cast<std::uint32_t>(target - services.data()));
    const bool has_registers =
        store &&
        services[*store].model->data_kind(services[*store].parameters.get()) == DataKind::registers;
    for (const char* key : {"read_before_write", "read_after_write"}) {
      if (!object.has(key) || (has_registers && (asks_for(settings_, OperationKind::put) ||
                                                 asks_for(settings_, OperationKind::insert))))
        continue;
      reading_.problem(object.at(key),
                       "needs puts that reach a key-value store, with no application in between "
                       "(add them, or remove it)");
    }
    if (object.has("read_again") && !(has_registers && asks_for(settings_, OperationKind::get))) {
      reading_.problem(object.at("read_again"),
                       "needs gets that reach a key-value store, with no application in between "
                       "(add them, or remove it)");
    }
    if (!settings_.read_before_write)
      settings_.read_before_write = store && services[*store].keeps_siblings;
  }

  /// Without a timeout of its own, a workload takes the longest that a service behind its target
  /// asks for.
  void wait_for_slow_services(ObjectReader& object) {
    const ServiceSettings* target = settled_target();
    if (target == nullptr || object.has("timeout")) return;
    const auto& services = reading_.scenario.services;
    const auto from = static_cast<std::uint32_t>(target - services.data());
    for (std::uint32_t i = 0; i < services.size(); ++i) {
      if (!reading_.is_settled(services[i].name)) continue;
      const ParameterInfo* timeout =
          find_role(services[i].model->parameters(), ParameterInfo::Role::client_timeout);
      if (timeout == nullptr || !reaches(services, from, i)) continue;
      const ParameterValue value = services[i].parameter(timeout->name);
      const auto* text = std::get_if<std::string>(&value);
      if (text == nullptr || parse_duration(*text) <= settings_.timeout) continue;
      settings_.timeout = parse_duration(*text);
      reading_.fill(object.at("timeout"), *text);
    }
  }

  /// A target's own client library chooses nodes and retries, and has timeouts of its own.
  void defer_to_driver(ObjectReader& object) {
    const ServiceSettings* target = settled_target();
    if (target == nullptr) return;
    reading_.attempt(object.at("client"), [&] { check_drivers(settings_.client, {&target, 1}); });
    const auto driver = driver_for(settings_.client, false, target->drivers.get(), target->library);
    if (driver && driver->discovery != ClientPolicy::Discovery::none)
      return refuse_contact(object, *driver);
    if (!target->model->has_driver()) return;
    if (!object.has("timeout")) {
      settings_.timeout = std::chrono::minutes(5);
      reading_.fill(object.at("timeout"), print_duration(settings_.timeout));
    }
    const WorkloadSettings plain;
    for (const auto& [key, changed] :
         {std::pair{"retry", retry_parameters().first_changed(&settings_.retry).has_value()},
          {"retry_budget", settings_.retry_budget.has_value()},
          {"hedge_after", settings_.hedge_after != plain.hedge_after},
          {"contact", settings_.contact != plain.contact},
          {"client", settings_.client == ClientMode::naive},
          {"connection", object.has("connection")}}) {
      if (!changed) continue;
      reading_.problem(
          object.at(key),
          fmt::format("has no effect: clients of \"{}\" use its own client library "
                      "(remove it; `faultline models {}` lists the library's settings)",
                      target->name, target->model->name()));
    }
  }

  void refuse_contact(ObjectReader& object, const ClientPolicy& driver) {
    if (settings_.contact == WorkloadSettings().contact) return;
    if (!driver.is_token_aware()) {
      return reading_.problem(
          object.at("contact"),
          fmt::format(R"(has no effect with "client": "{}", since {} chooses the )"
                      "nodes (remove one of them)",
                      driver.client.empty() ? "driver" : driver.client, driver.name));
    }
    // Its choice of nodes is a policy that applications can replace.
    settings_.client = ClientMode::failover;
    std::ranges::find(reading_.scenario.services, settings_.target, &ServiceSettings::name)
        ->notes.push_back(
            fmt::format(R"({} sets "contact", and so uses the default client instead of {})",
                        settings_.name, driver.name));
  }

  /// Of a service with opaque data, the default mix has only what it serves.
  void narrow_default_mix() {
    const ServiceSettings* target = settled_target();
    if (target == nullptr) return;
    for (const OperationKind kind : {OperationKind::get, OperationKind::put}) {
      const ServiceSettings& asked = who_answers(reading_.scenario.services, *target, kind);
      const bool opaque = asked.model->data_kind(asked.parameters.get()) == DataKind::opaque;
      if (!opaque || serves(asked, kind)) continue;
      settings_.mix[static_cast<std::size_t>(kind)] = 0;
      return;
    }
  }

  void refuse_unused_arrivals(const ObjectReader& object, const WorkloadType& type) {
    if (std::holds_alternative<ClosedLoop>(settings_.arrivals) && !type.traits.closed_loop) {
      reading_.problem(object.at("arrivals"),
                       fmt::format("a {} workload cannot be closed-loop (give a rate, such as "
                                   "{{\"poisson\": \"100/s\"}})",
                                   type.name));
    }
    const auto* trace = std::get_if<TraceArrivals>(&settings_.arrivals);
    const auto says_more = [](const auto& entry) { return entry.has_kind || entry.has_key; };
    if (trace != nullptr && std::ranges::any_of(trace->entries, says_more)) {
      reading_.problem(
          trace_pointer_,
          fmt::format(
              "a {} workload takes only times from a trace (remove the columns kind and key, or "
              "set \"kind\" and \"key\" of the trace to false)",
              type.name));
    }
  }

  void settle_typed(ObjectReader& object, const WorkloadType& type) {
    const auto& services = reading_.scenario.services;
    const auto target = std::ranges::find(services, settings_.target, &ServiceSettings::name);
    const Model* model = target == services.end() ? nullptr : target->model;
    const std::string at_target = object.has("target") ? object.at("target") : object.pointer();
    if (model != nullptr) reading_.require_interfaces(type.needs, *target, at_target);
    if (const ServiceSettings* settled = settled_target())
      check_typed_kinds(reading_, settings_, *settled, at_target);
    Settlement settlement;
    WorkloadDraft draft{settings_, model, reading_.catalog};
    if (settled_target() != nullptr && !type.traits.kinds.empty()) {
      const ServiceSettings& asked = who_answers(services, *target, type.traits.kinds.front());
      draft.answering = asked.model;
      draft.answering_parameters = asked.parameters.get();
    }
    type.settle(draft, settlement);
    for (const Settlement::Problem& problem : settlement.problems) {
      const bool of_target = problem.parameter == "target";
      reading_.problem(of_target ? at_target : object.pointer() + "/" + problem.parameter,
                       problem.message);
    }
  }

  void read_backoff(ObjectReader& object, const std::string& name,
                    const ParameterList& parameters) {
    object.child(name, parameters, &settings_.retry);
    const auto is_unread = [&](const char* key) {
      return reading_.is_at_fault(pointer_to(object.at(name), key));
    };
    if (settings_.retry.cap < settings_.retry.base && !is_unread("cap") && !is_unread("base")) {
      reading_.problem(object.at(name), "the backoff's \"cap\" is below its \"base\"");
    }
  }

  /// Nothing is filled in: without it there is none.
  void read_connection(ObjectReader& object) {
    if (!object.has("connection")) return;
    object.child("connection", connection_parameters(), &settings_.connection);
    for (const ConnectionProblem& problem : problems_of(settings_.connection)) {
      reading_.problem(pointer_to(object.at("connection"), problem.parameter), problem.message);
    }
  }

  void read_preset(ObjectReader& object) {
    const auto at = object.take("preset");
    if (!at) return;
    const auto name = reading_.text(*at);
    if (!name) return;
    if (name->starts_with("ycsb-") && apply_ycsb(name->substr(5), settings_)) return;
    const std::vector<std::string> names{"ycsb-a", "ycsb-b", "ycsb-c",
                                         "ycsb-d", "ycsb-e", "ycsb-f"};
    reading_.note_spelling(at->pointer, *name, names);
    reading_.problem(at->pointer,
                     fmt::format("unknown preset {} (ycsb-a to ycsb-f)", describe(*at->value)));
  }

  void read_target(ObjectReader& object) {
    const auto& services = reading_.scenario.services;
    if (object.has("target")) {
      // A target that is no text has been reported with the table.
      const Located at = *object.take("target");
      if (!at.value->is_string()) return;
      const auto position = reading_.service(settings_.target, at.pointer);
      if (position) aim_at(*position, at.pointer);
    } else if (std::ranges::count(services, "", &ServiceSettings::part_of) == 1) {
      reading_.fill(object.at("target"), services.front().name);
      aim_at(0, object.pointer());
    } else if (!services.empty()) {
      reading_.problem(object.pointer(), "the workload needs \"target\" (a service)");
    }
  }

  void aim_at(std::uint32_t position, const std::string& pointer) {
    const auto& services = reading_.scenario.services;
    if (const ServiceSettings& named = services[position]; !named.part_of.empty())
      reading_.problem(pointer, why_not_by_itself(named));
    const ServiceSettings& target = services[entrance_of(services, position)];
    settings_.target = target.name;
    refuse_target(target, pointer);
  }

  /// Whom clients cannot ask.
  void refuse_target(const ServiceSettings& target, const std::string& pointer) {
    if (target.copies > 1) reading_.problem(pointer, reading_.needs_a_map(target));
    if (target.model != nullptr && !target.model->answers()) {
      reading_.problem(pointer, reading_.answers_nobody(target));
    }
    if (target.model != nullptr && target.model->consumes()) {
      reading_.problem(pointer, fmt::format("\"{}\" pulls its work from its upstream and serves no "
                                            "requests (target that service instead)",
                                            target.name));
    }
  }

  /// Those at which requests to the target end.
  std::vector<NamedEndpoint> endpoints_of_target() const {
    std::vector<NamedEndpoint> found;
    const ServiceSettings* target = settled_target();
    for (const ServiceSettings& service : reading_.scenario.services) {
      if (target == nullptr || service.model == nullptr) continue;
      for (const NamedEndpoint& endpoint : service.model->endpoints(service.parameters.get())) {
        if (&who_answers(reading_.scenario.services, *target, endpoint.kind) == &service) {
          found.push_back(endpoint);
        }
      }
    }
    return found;
  }

  /// What is wrong with a service with endpoints has been said, and it may have any.
  bool endpoints_in_doubt() const {
    return std::ranges::any_of(reading_.scenario.services, [&](const ServiceSettings& service) {
      if (service.model == nullptr) return settled_target() == nullptr;
      return service.model->has_endpoints() &&
             (settled_target() == nullptr ||
              reading_.is_at_fault(pointer_to("/services", service.name)));
    });
  }

  ServedKinds served_kinds() const {
    if (endpoints_in_doubt()) return std::nullopt;
    std::vector<OperationKind> kinds;
    const ServiceSettings* target = settled_target();
    for (std::size_t i = 0; i < operation_kinds; ++i) {
      const auto kind = static_cast<OperationKind>(i);
      if (target == nullptr || target->model->consumes() ||
          serves(who_answers(reading_.scenario.services, *target, kind), kind)) {
        kinds.push_back(kind);
      }
    }
    for (const NamedEndpoint& endpoint : endpoints_of_target()) {
      if (is_custom(endpoint.kind)) kinds.push_back(endpoint.kind);
    }
    return kinds;
  }

  /// Equally, or as often as a trace has them, since caches are warmed by the mix.
  void mix_endpoints(std::span<const NamedEndpoint> endpoints) {
    settings_.mix = {};
    auto rows = rows_by_endpoint(settings_);
    const bool recorded =
        !rows.empty() && std::ranges::all_of(std::get<TraceArrivals>(settings_.arrivals).entries,
                                             &TraceArrivals::Entry::has_kind);
    for (const NamedEndpoint& endpoint : endpoints) {
      const double weight = recorded ? rows[endpoint.kind] : 1;
      if (!is_custom(endpoint.kind)) {
        settings_.mix[static_cast<std::size_t>(endpoint.kind)] = weight;
      } else if (weight > 0) {
        settings_.endpoints.push_back({endpoint.kind, endpoint.safe, weight});
      }
    }
  }

  /// Those that a trace names and the mix does not.
  void add_recorded_endpoints() {
    const auto rows = rows_by_endpoint(settings_);
    for (const NamedEndpoint& endpoint : endpoints_of_target()) {
      if (!is_custom(endpoint.kind) || !rows.contains(endpoint.kind) ||
          std::ranges::count(settings_.endpoints, endpoint.kind,
                             &WorkloadSettings::EndpointWeight::kind) > 0) {
        continue;
      }
      settings_.endpoints.push_back({endpoint.kind, endpoint.safe, 0});
    }
  }

  /// Returns the weight of all custom kinds.
  double read_weights(const Located& at, std::span<const NamedEndpoint> endpoints,
                      tables::Mix& mix) {
    ObjectReader weights(reading_, at);
    weights.table(tables::mix(), &mix);
    std::vector<std::string> names;
    names.reserve(endpoints.size());
    for (const NamedEndpoint& endpoint : endpoints) names.emplace_back(name_of(endpoint.kind));
    double total = 0;
    for (const NamedEndpoint& endpoint : endpoints) {
      if (!is_custom(endpoint.kind)) continue;
      const auto given = weights.take(std::string(name_of(endpoint.kind)));
      const double weight = given ? reading_.number(*given, Unit::none, 0, 1e9).value_or(0) : 0;
      if (weight > 0) settings_.endpoints.push_back({endpoint.kind, endpoint.safe, weight});
      total += weight;
    }
    const bool in_doubt = endpoints_in_doubt();
    if (!in_doubt && endpoints.empty()) return total;
    for (const auto& [name, weight] : at.value->items()) {
      if (std::ranges::count(names, name) > 0 || tables::mix().find(name) != nullptr) continue;
      std::vector<std::string> known = tables::mix().names();
      known.insert(known.end(), names.begin(), names.end());
      reading_.note_key_spelling(at.pointer, name, known);
      weights.take(name);
      if (in_doubt) continue;
      reading_.problem_at_key(
          at.pointer, name,
          fmt::format("unknown endpoint {} ({})", describe(name), reading_.hint(name, names)));
    }
    return in_doubt ? 1 : total;
  }

  void read_mix(ObjectReader& object) {
    const auto at = object.take("mix");
    const std::vector<NamedEndpoint> endpoints = endpoints_of_target();
    if (!at && !object.has("preset")) {
      narrow_default_mix();
      if (!endpoints.empty()) mix_endpoints(endpoints);
    }
    const auto weight = [this](OperationKind kind) -> double& {
      return settings_.mix[static_cast<std::size_t>(kind)];
    };
    tables::Mix mix{weight(OperationKind::get),
                    weight(OperationKind::put),
                    weight(OperationKind::insert),
                    weight(OperationKind::scan),
                    weight(OperationKind::read_modify_write),
                    weight(OperationKind::add),
                    weight(OperationKind::remove),
                    weight(OperationKind::transaction),
                    weight(OperationKind::query)};
    if (!at) {
      Json weights = written(tables::mix(), &mix);
      for (const auto& each : settings_.endpoints) {
        weights[std::string(name_of(each.kind))] = std::llround(each.weight);
      }
      reading_.fill(object.at("mix"), std::move(weights));
      add_recorded_endpoints();
      refuse_kinds(object.at("mix"));
      return;
    }
    if (!reading_.is_object(*at, "an object of weights (such as {\"get\": 0.9, \"put\": 0.1})"))
      return;
    mix = {};
    const std::size_t before = reading_.count();
    const double of_endpoints = read_weights(*at, endpoints, mix);
    settings_.mix = {mix.get, mix.put, mix.insert, mix.scan, mix.read_modify_write};
    weight(OperationKind::add) = mix.add;
    weight(OperationKind::remove) = mix.remove;
    weight(OperationKind::transaction) = mix.transaction;
    weight(OperationKind::query) = mix.query;
    const double total = std::accumulate(settings_.mix.begin(), settings_.mix.end(), of_endpoints);
    if (before == reading_.count() && total <= 0) {
      reading_.problem(at->pointer, "no operation has a weight above zero");
    }
    add_recorded_endpoints();
    refuse_kinds(at->pointer);
  }

  /// "transaction": {"keys": 2, "writes": 1}; said of workloads that have some.
  void read_transaction(ObjectReader& object) {
    const bool any = asks_for(settings_, OperationKind::transaction);
    const std::string pointer = object.at("transaction");
    TransactionSettings& transaction = settings_.transaction;
    if (!any && !object.has("transaction")) return;
    object.child("transaction", tables::transaction(), &transaction);
    if (!any) {
      reading_.problem(
          pointer,
          "the workload has no transactions (add them, as in \"mix\": {\"transaction\": 1})");
    }
    if (transaction.writes > transaction.keys) {
      reading_.problem(pointer, fmt::format("the transaction writes {} keys but reads only {} "
                                            "(\"writes\" must be at most \"keys\")",
                                            transaction.writes, transaction.keys));
    }
    if (transaction.keys > settings_.keys.count) {
      reading_.problem(pointer,
                       fmt::format("the transaction reads {} distinct keys, but there {} only {}",
                                   transaction.keys, settings_.keys.count == 1 ? "is" : "are",
                                   settings_.keys.count));
    }
  }

  /// "query": {"values": 200}; said of workloads that have some.
  void read_query(ObjectReader& object) {
    const bool any = asks_for(settings_, OperationKind::query);
    if (!any && !object.has("query")) return;
    object.child("query", tables::query(), &settings_.query);
    if (any || is_mix_in_doubt(object)) return;
    reading_.problem(object.at("query"),
                     "the workload has no queries (add them, as in \"mix\": {\"query\": 1})");
  }

  /// Services read no more at once, whatever they are asked for.
  void check_scans(const ObjectReader& object) {
    const double length = settings_.scan_length.quantile(0.99);
    if (!asks_for(settings_, OperationKind::scan) || length < longest_scan + 0.5) return;
    reading_.problem(object.at("scan_length"),
                     fmt::format("a scan of {} keys is too long (at most {}; use several pages)",
                                 std::round(length), longest_scan));
  }

  /// "page": {"number": 50, "by": "offset"}; said of workloads that turn pages.
  void read_page(ObjectReader& object) {
    if (!object.has("page")) return;
    const std::string pointer = object.at("page");
    PageSettings& page = settings_.page;
    object.child("page", tables::page(), &page);
    if (!asks_for(settings_, OperationKind::scan) && !is_mix_in_doubt(object)) {
      reading_.problem(pointer,
                       "the workload has no scans (add them, as in \"mix\": {\"scan\": 1})");
    }
    // The last pages count, not the mean one: who asks for more than a scan reads, gets nothing.
    const double read = page.number.quantile(0.99) * settings_.scan_length.mean();
    if (page.by == PageSettings::By::offset && read > longest_scan) {
      reading_.problem(pointer, fmt::format("offset pagination would read {} keys, but a scan "
                                            "reads at most {} (use an earlier page, or a cursor)",
                                            std::round(read), longest_scan));
    }
  }

  /// The default mix has the endpoints behind the target, which a problem there may hide.
  bool is_mix_in_doubt(ObjectReader& object) const {
    const auto has_endpoints = [](const ServiceSettings& service) {
      return service.model == nullptr || service.model->has_endpoints();
    };
    return !object.has("mix") && reading_.is_at_fault("/services") &&
           std::ranges::any_of(reading_.scenario.services, has_endpoints);
  }

  void refuse_kinds(const std::string& pointer) {
    if (const ServiceSettings* target = settled_target())
      check_kinds(reading_, settings_, *target, endpoints_of_target(), pointer, trace_pointer_);
  }

  void read_start(ObjectReader& object) {
    if (const auto at = object.take("start")) {
      if (const auto span = reading_.span(*at)) settings_.start = Time{*span};
    } else {
      reading_.fill(object.at("start"), "0s");
    }
    const Time end{reading_.scenario.duration};
    if (settings_.start >= end) {
      reading_.problem(object.at("start"), "the workload starts after the run ends");
    }
  }

  void read_stop(ObjectReader& object) {
    const Time end{reading_.scenario.duration};
    if (const auto at = object.take("stop")) {
      if (const auto span = reading_.span(*at)) settings_.stop = Time{*span};
      if (settings_.stop <= settings_.start) {
        reading_.problem(at->pointer, "the workload stops before it starts");
      }
    }
    settings_.stop = std::min(settings_.stop, end);
    check_trace_span(reading_, settings_, trace_pointer_);
    check_stages_span(reading_, settings_, pointer_to(object.at("arrivals"), "stages"));
  }

  Reading& reading_;
  WorkloadSettings& settings_;
  std::string trace_pointer_;
};

}  // namespace

void read_workloads(Reading& reading, ObjectReader& root) {
  const auto at = root.take("workloads");
  if (!at || !at->value->is_object() || at->value->empty()) {
    reading.problem(
        at ? at->pointer : "",
        "the scenario needs \"workloads\" (as in {\"shoppers\": {\"target\": \"store\"}})");
    return;
  }
  for (const auto& [name, value] : at->value->items()) {
    reading.check_name("workload", name, at->pointer);
    WorkloadSettings settings;
    settings.name = name;
    const Located here{&value, pointer_to(at->pointer, name)};
    if (reading.is_object(here, "a workload (an object with a \"target\")")) {
      ObjectReader object(reading, here);
      WorkloadReader(reading, settings).read(object);
    }
    reading.scenario.workloads.push_back(std::move(settings));
  }
}

}  // namespace faultline
