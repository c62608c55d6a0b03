// Services that divide keys, among their nodes or the copies of others: what they need to know of
// their clients, and whom they must not share.
#include "models/partitioning/divided_services.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "models/partitioning/sharded/parameters.hpp"

namespace faultline {
namespace {

/// Whether it divides keys by a partitioner, which cuts them for as many as there are.
bool partitions_keys(const ParameterList& list) {
  return list.find("partitioner") != nullptr && list.find("keys") != nullptr;
}

/// Whether both always look for a key in the same place: by the same rules, and by no map that
/// changes.
bool agree(const ServiceSettings& one, const ServiceSettings& other) {
  if (one.model != other.model || one.upstreams != other.upstreams || one.upstreams.size() > 1) {
    return false;
  }
  const ParameterList& list = one.model->parameters();
  const auto info = list.info();
  return std::all_of(info.begin(), info.end(), [&](const ParameterInfo& each) {
    return list.read(one.parameters.get(), each.name) ==
           list.read(other.parameters.get(), each.name);
  });
}

/// No value if its model has no parameter of this name.
ParameterValue value_of(const ServiceSettings& service, std::string_view parameter) {
  const ParameterList& list = service.model->parameters();
  if (list.find(parameter) == nullptr) return {};
  return list.read(service.parameters.get(), parameter);
}

/// A parameter that is a number, if the service has it.
std::optional<double> amount_of(const ServiceSettings& service, std::string_view name, Unit unit) {
  const ParameterValue value = value_of(service, name);
  if (const auto* whole = std::get_if<std::int64_t>(&value)) return static_cast<double>(*whole);
  if (const auto* number = std::get_if<double>(&value)) return *number;
  if (const auto* text = std::get_if<std::string>(&value)) return parse_quantity(*text, unit);
  return std::nullopt;
}

/// A full store says how many rows its shards have, and so do their storage engines. What there is
/// to say if the two differ.
std::optional<std::string> compare_rows(const ScenarioDraft& draft,
                                        const ServiceSettings& service) {
  if (!service.model->finds_copies() || service.upstreams.empty()) return std::nullopt;
  const ServiceSettings& shard = draft.services()[service.upstreams.front()];
  const auto keys = amount_of(service, "keys", Unit::none);
  const auto size = amount_of(service, "row_size", Unit::size);
  const auto stored = amount_of(shard, "storage_rows", Unit::none);
  const auto stored_size = amount_of(shard, "storage_row_size", Unit::size);
  if (!keys || !size || !stored || !stored_size) return std::nullopt;
  const double rows = std::ceil(*keys / shard.copies);
  const bool as_many = *stored <= 2 * rows && rows <= 2 * *stored;  // shards come and go
  if (as_many && *size == *stored_size) return std::nullopt;
  return fmt::format(
      "a shard has about {} rows of {}, but its storage engine is sized for {} of {} (set "
      "storage_rows and storage_row_size of {} to match)",
      rows, print_quantity(*size, Unit::size), *stored, print_quantity(*stored_size, Unit::size),
      shard.name);
}

/// Who divides keys among copies keeps its map where it asks for itself, and not for its clients.
/// Two nodes that read different maps there look for a key in different places.
void refuse_weak_map(ScenarioDraft& draft, const ServiceSettings& service) {
  if (!service.model->finds_copies()) return;
  for (std::size_t place = 0; place < service.upstreams.size(); ++place) {
    bool asks_for_clients = false;
    for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
      asks_for_clients |= service.model->passes_on(service.parameters.get(), place,
                                                   static_cast<OperationKind>(kind));
    }
    if (asks_for_clients) continue;
    const ServiceSettings& map = draft.services()[service.upstreams[place]];
    if (draft.has_problem(map)) continue;
    const Claims claims = draft.claims(map);
    if (map.model->keeps_data() && claims.on_partition == Claims::Partition::consistency &&
        claims.otherwise == Claims::Else::consistency) {
      continue;
    }
    draft.refuse(service, "upstream",
                 fmt::format("\"{}\" stores the shard map but may return a stale one (use a "
                             "strongly consistent store, such as a raft of three nodes)",
                             map.name));
  }
}

}  // namespace

/// Who divides keys by a partitioner lays them out for as many as there are (its parameter `keys`):
/// as many as workloads ask for, if the file does not say.
void ShardingRules::before_settle(const ScenarioDraft& draft, ServiceSettings& service) const {
  const ParameterList& list = service.model->parameters();
  const bool routes = partitions_keys(list) && !service.part_of.empty();
  const ServiceSettings& store = routes ? draft.services()[service.upstreams.front()] : service;
  if (store.initial_size && list.find("row_size") != nullptr &&
      !draft.is_given(service, "row_size")) {
    // A store that is resharded has data from before the run.
    list.assign(service.parameters.get(), "row_size",
                fmt::format("{}B", draft.value_size_for(service)), ".");
  }
  if (!partitions_keys(list)) return;
  if (routes_shards(*service.model))
    static_cast<sharded::Parameters*>(service.parameters.get())->placement.tenants =
        service.tenants;
  if (routes) static_cast<sharded::Parameters*>(service.parameters.get())->is_of_cluster = true;
  std::int64_t asked = draft.keys_asked_for(service);
  if (routes && asked > 0) asked = std::max<std::int64_t>(asked, store.copies);
  if (routes && asked > 0 && value_of(service, "partitioner") == ParameterValue("range") &&
      !draft.is_given(service, "ranges")) {
    // Every range needs a key.
    list.assign(service.parameters.get(), "ranges",
                std::min(std::get<std::int64_t>(value_of(service, "ranges")), asked / store.copies),
                ".");
  }
  const std::int64_t known = std::get<std::int64_t>(list.read(service.parameters.get(), "keys"));
  if (asked == 0 || asked == known) return;
  if (!draft.is_given(service, "keys")) {
    list.assign(service.parameters.get(), "keys", asked, ".");
    service.notes.push_back(fmt::format("keys: {}, the number that the workloads use", asked));
  } else if (asked > known) {
    service.notes.push_back(
        fmt::format("partitioned for {} keys, but the workloads use {}", known, asked));
  }
}

void ShardingRules::after_settle(ScenarioDraft& draft, ServiceSettings& service) const {
  if (auto note = compare_rows(draft, service)) service.notes.push_back(std::move(*note));
  if (!draft.has_problem(service)) refuse_weak_map(draft, service);
}

/// Who divides keys among copies knows which has a key. Two who think otherwise of the same copies,
/// or keep their maps under the same keys, undo each other's work.
void ShardingRules::check_services(ScenarioDraft& draft) const {
  const auto services = draft.services();
  std::vector<const ServiceSettings*> earlier;
  for (const ServiceSettings& service : services) {
    if (!service.model->finds_copies()) continue;
    for (const ServiceSettings* other : earlier) {
      const auto& behind = service.upstreams;
      const auto shared = std::find_first_of(behind.begin(), behind.end(), other->upstreams.begin(),
                                             other->upstreams.end());
      if (shared == behind.end() || agree(service, *other)) continue;
      draft.refuse(
          service, "upstream",
          fmt::format(
              "\"{0}\" also routes to \"{1}\", and the two may map a key to different shards (send "
              "all clients to \"{0}\", or give both the same parameters and a fixed shard map)",
              other->name, services[*shared].name));
      break;
    }
    earlier.push_back(&service);
  }
}

/// A storage engine that knows what belongs to a row finds all of it on its own disk. So every
/// shard that a scan comes to would do the whole join by itself.
std::optional<std::string> ShardingRules::refuse_requests(const ServiceSettings& shard,
                                                          OperationKind kind) const {
  if (kind != OperationKind::scan) return std::nullopt;
  const ParameterValue value = value_of(shard, "storage_data_model");
  const auto* data_model = std::get_if<std::string>(&value);
  if (shard.copies == 1 || data_model == nullptr || *data_model == "key_value") return std::nullopt;
  return fmt::format(
      "a scan of \"{}\" is a join (storage_data_model: {}), which cannot span its {} shards (fetch "
      "the rows through a microservice with \"fan_out\", as in scenarios/sharded/joins.json)",
      shard.name, *data_model, shard.copies);
}

}  // namespace faultline
