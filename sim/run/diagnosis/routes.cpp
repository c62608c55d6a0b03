#include "sim/run/diagnosis/routes.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <set>
#include <utility>
#include <variant>

#include "sim/run/diagnosis/reigns.hpp"

namespace faultline {

std::set<EndpointId> struck_nodes(const Run& run, const FaultSpan& span) {
  std::vector<NodeRef> nodes;
  std::vector<HostId> hosts;
  std::set<std::string> names;
  const FaultKind& kind = run.scenario().faults[span.fault].fault;
  if (std::holds_alternative<PartitionFault>(kind) || std::holds_alternative<Change>(kind))
    return {};
  std::visit(
      [&](const auto& fault) {
        if constexpr (requires { fault.nodes; }) nodes = fault.nodes;
        if constexpr (requires { fault.hosts; }) hosts = fault.hosts;
        if constexpr (requires { fault.from; })
          hosts = fault.from.size() <= fault.to.size() ? fault.from : fault.to;
      },
      kind);
  for (const Strike& each : run.strikes()) {
    const FaultSpan& own = run.spans()[each.span];
    if (own.fault == span.fault && own.from == span.from)
      names.insert(each.nodes.begin(), each.nodes.end());
  }
  std::set<EndpointId> struck;
  for (const NodeRef each : nodes)
    struck.insert(run.services()[each.service]->endpoint(each.number).id());
  for (const auto& service : run.services()) {
    for (std::size_t i = 0; i < service->size(); ++i) {
      const Endpoint& node = service->endpoint(i);
      if (names.contains(node.name()) || std::ranges::contains(hosts, node.host()))
        struck.insert(node.id());
    }
  }
  return struck;
}

namespace {

class RouteSampler {
  using enum RouteTag::Kind;

 public:
  RouteSampler(const Evidence& evidence, std::uint16_t workload, TimeWindow time)
      : run_(evidence.run),
        clients_(evidence.workloads[workload]),
        workload_(workload),
        time_(time) {
    find_faulty_nodes();
    find_leaders();
  }

  RouteSample sample() {
    choose_rate();
    count_history();
    // The spans of a read-modify-write belong to its parts, so its route is not known.
    if (!clients_.summary().has_parts) {
      for (const RequestSpan& span : run_.request_spans()) {
        if (RoutedRequest* const request = find(span.operation)) request->tags |= tags_of(span);
      }
      if (!clients_.summary().all_served) add_refusals();
    }
    for (const auto& [key, each] : classes_) {
      if (each.sampled == 0) routes_.requests.push_back(each.first);
    }
    std::ranges::sort(routes_.requests, {},
                      [](const RoutedRequest& each) { return std::pair(each.latency, each.id); });
    return std::move(routes_);
  }

 private:
  /// What is known of one node.
  struct Place {
    std::vector<TimeWindow> faulty, leads;
    std::uint32_t fault = 0;  ///< It names the struck nodes of its service in a tag.
  };
  /// The requests that the history cannot tell apart.
  struct RequestClass {
    RoutedRequest first;  ///< Its weight is their number.
    std::size_t sampled = 0;
  };

  /// There are bits for 64 tags, and shards may take only the first half. A hot one comes early.
  std::uint64_t bit_of(RouteTag tag) {
    auto& tags = routes_.tags;
    const auto place = static_cast<std::size_t>(std::ranges::find(tags, tag) - tags.begin());
    if (place == tags.size()) {
      if (place >= (tag.kind == shard ? 32 : 64)) return 0;
      tags.push_back(tag);
    }
    return std::uint64_t{1} << place;
  }

  Place& place_of(EndpointId node) {
    if (places_.size() <= index_of(node)) places_.resize(index_of(node) + 1);
    return places_[index_of(node)];
  }

  void find_faulty_nodes() {
    constexpr std::size_t max_faults = 100;
    std::map<std::size_t, std::set<HostId>> hosts;
    std::size_t count = 0;
    std::vector<EndpointId> all;
    for (const FaultSpan& span : run_.spans()) {
      if (span.from >= time_.to || span.to <= time_.from || ++count > max_faults) continue;
      for (const EndpointId node : struck_nodes(run_, span)) {
        place_of(node).faulty.push_back({span.from, span.to});
        hosts[run_.recorder().service_of(node)].insert(run_.world().endpoint(node).host());
        all.push_back(node);
      }
    }
    std::map<std::size_t, EndpointId> first;
    for (const EndpointId node : all) {
      const std::size_t service = run_.recorder().service_of(node);
      const EndpointId named = first.try_emplace(service, node).first->second;
      place_of(node).fault = hosts[service].size() == 1
                                 ? static_cast<std::uint32_t>(index_of(named))
                                 : RouteTag::several;
    }
  }

  /// Many shards elect their leaders one by one, so the middle election stands for the failover.
  void find_leaders() {
    std::vector<Time> elections;
    for (OwnerId service = 0; service < run_.services().size(); ++service) {
      const Reigns reigns(run_, service);
      has_leader_.push_back(!reigns.all().empty() &&
                            run_.scenario().services[service].nodes_each() > 1);
      std::map<std::size_t, EndpointId> leaders;
      for (const auto& each : reigns.all()) {
        const bool is_new = std::exchange(leaders[each.group], each.node) != each.node;
        place_of(each.node).leads.push_back({each.from, each.to});
        if (is_new && has_leader_.back() && time_.from < each.from && each.from < time_.to)
          elections.push_back(each.from);
      }
    }
    std::ranges::sort(elections);
    if (!elections.empty() && !run_.spans().empty()) failover_ = elections[elections.size() / 2];
  }

  /// Takes one request in so many that all of them were traced, and that few thousands remain.
  void choose_rate() {
    constexpr std::size_t max_requests = 4096;
    const std::size_t requests = intended_in(clients_.arrivals(), time_.from, time_.to).size();
    one_in_ = static_cast<std::uint32_t>(std::bit_ceil(requests / max_requests + 1));
    for (const RequestSpan& span : run_.request_spans()) {
      if (span.sent >= time_.to) break;
      if (span.weight > one_in_ &&
          run_.history().operations.get(span.operation, &Operation::workload) == workload_)
        one_in_ = std::max(one_in_, span.weight);
    }
  }

  std::uint64_t tags_of(const Operation& operation) {
    const Sides& sides = clients_.sides();
    std::uint64_t tags = bit_of({operation_kind, 0, static_cast<std::uint32_t>(operation.kind)});
    tags |= bit_of({region, 0, operation.region});
    if (!sides.names.empty()) tags |= bit_of({side, 0, sides.of(operation)});
    if (failover_ != never) tags |= bit_of({failover, 0, operation.intended < failover_ ? 0U : 1U});
    return tags | (operation.attempts > 1 ? bit_of({retried}) : 0);
  }

  void count_history() {
    std::vector<RequestClass*> class_of;
    for (auto next = run_.history().operations.begin();
         next.index() < run_.history().operations.size(); ++next) {
      const Operation& each = *next;
      if (each.intended < time_.from || each.intended >= time_.to || each.workload != workload_ ||
          each.part)
        continue;
      const auto id = static_cast<OperationId>(next.index());
      const bool served = is_served(each, clients_.deadlines().of(each));
      const std::uint64_t key =
          std::uint64_t{each.region} << 32U | std::uint64_t{clients_.sides().of(each)} << 24U |
          static_cast<std::uint64_t>(each.kind) << 16U |
          static_cast<std::uint64_t>(each.error) << 8U | (each.attempts > 1 ? 4U : 0U) |
          (each.intended < failover_ ? 2U : 0U) | (served ? 1U : 0U);
      RequestClass& own = classes_[key];
      if (own.first.weight == 0) own.first = {id, each.latency(), served, 0, tags_of(each)};
      ++own.first.weight;
      if (!is_sampled(id, one_in_)) continue;
      ++own.sampled;
      class_of.push_back(&own);
      routes_.requests.push_back({id, each.latency(), served, 0, own.first.tags});
    }
    for (std::size_t i = 0; i < class_of.size(); ++i) {
      routes_.requests[i].weight =
          class_of[i]->first.weight / static_cast<double>(class_of[i]->sampled);
    }
  }

  /// Returns null if the operation is not in the sample, which still ascends by ID.
  RoutedRequest* find(OperationId id) {
    auto& all = routes_.requests;
    if (all.empty() || id < all.front().id || id > all.back().id || !is_sampled(id, one_in_))
      return nullptr;
    const auto found = std::ranges::lower_bound(all, id, {}, &RoutedRequest::id);
    return found->id == id ? &*found : nullptr;
  }

  std::uint64_t tags_of(const RequestSpan& span) {
    const auto covers = [&](const TimeWindow& each) {
      return each.from <= span.sent && span.sent < each.to;
    };
    const Place& place = place_of(span.to);
    const HostId from = run_.world().endpoint(span.from).host();
    const HostId to = run_.world().endpoint(span.to).host();
    const auto& hosts = run_.scenario().topology.hosts;
    const Service& service = *run_.services()[span.service];
    // Every request is meant for its first hop, and for the shards behind a store's routers.
    const bool is_optional =
        span.parent != RequestSpan::root &&
        run_.scenario().services[run_.request_spans()[span.parent].service].part_of.empty();
    std::uint64_t tags = is_optional ? bit_of({reached, span.service}) : 0;
    if (std::ranges::any_of(place.faulty, covers))
      tags |= bit_of({faulty_node, span.service, place.fault});
    if (run_.injector().was_cut(from, to, span.sent) ||
        run_.injector().was_cut(to, from, span.sent))
      tags |= bit_of({partition});
    if (hosts[index_of(from)].region != hosts[index_of(to)].region)
      tags |= bit_of({distance, span.service});
    // Where no node leads, none is called a follower, since the leader may only be late to say so.
    if (has_leader_[span.service] && failover_ == never)
      tags |= bit_of({role, span.service, std::ranges::any_of(place.leads, covers) ? 1U : 0U});
    if (run_.scenario().services[span.service].copies > 1)
      tags |= bit_of({shard, span.service, service.copy_of(service.number_of(span.to))});
    return tags;
  }

  void add_refusals() {
    for (const RequestWait& wait : run_.request_waits()) {
      if (!wait.refusal || wait.of_client) continue;
      const OwnerId owner = run_.recorder().resource_series().owner_of(wait.resource.node);
      if (RoutedRequest* const request = find(run_.request_spans()[wait.owner].operation))
        request->tags |= bit_of({refusal, owner});
    }
  }

  const Run& run_;
  const WorkloadOutages& clients_;
  std::uint16_t workload_;
  TimeWindow time_;
  std::vector<Place> places_;     ///< They are indexed by endpoint.
  std::vector<bool> has_leader_;  ///< It is indexed by service.
  Time failover_ = never;
  std::uint32_t one_in_ = 1;
  std::map<std::uint64_t, RequestClass> classes_;
  RouteSample routes_;
};

}  // namespace

RouteSample sample_routes(const Evidence& evidence, std::uint16_t workload, TimeWindow time) {
  return RouteSampler(evidence, workload, time).sample();
}

}  // namespace faultline
