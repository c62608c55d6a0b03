#include "tools/import/proxies.hpp"

#include <algorithm>

#include "tools/import/names.hpp"

namespace faultline::traces {
namespace {

/// A proxy's span, and those next to it in its trace.
struct ProxyHop {
  const SpanType* type = nullptr;
  const SpanType* parent = nullptr;
  std::vector<const SpanType*> children;

  template <class Predicate>
  bool has_child(const Predicate& wanted) const {
    return std::ranges::any_of(children, [&](const SpanType* child) { return wanted(*child); });
  }

  /// Whether an application under another name sent its request, or received it.
  bool adjoins_application() const {
    const auto is_application = [&](const SpanType& other) {
      return other.proxy == Proxy::none && other.service != type->service;
    };
    if (type->role == Role::client) return parent != nullptr && is_application(*parent);
    return has_child(
        [&](const SpanType& child) { return child.role <= Role::server && is_application(child); });
  }
};

template <class Visitor>
void for_each_hop(std::deque<CompactSpan>& spans, const Visitor& visit) {
  for (auto from = spans.begin(), to = from; from != spans.end(); from = to) {
    while (to != spans.end() && to->trace == from->trace && to->busy == from->busy) ++to;
    const std::vector<CompactSpan> trace(from, to);
    std::vector<ProxyHop> hops(trace.size());
    for (Index i = 0; i < trace.size(); ++i) {
      hops[i].type = trace[i].type;
      const Index parent = parent_of(trace[i], trace);
      if (parent == no_index) continue;
      hops[i].parent = trace[parent].type;
      hops[parent].children.push_back(trace[i].type);
    }
    for (Index i = 0; i < trace.size(); ++i) {
      if (hops[i].type->proxy != Proxy::none) visit(hops[i], from[i]);
    }
  }
}

/// Whether it shows that its service name is that of sidecars beside traced applications.
bool shows_sidecars(const ProxyHop& hop) {
  if (!hop.adjoins_application()) return false;
  // Without Istio's marks: a call leaves one application and enters the next under one name.
  return hop.type->proxy == Proxy::sidecar ||
         (hop.type->role == Role::client && hop.has_child([&](const SpanType& child) {
           return child.role == Role::server && child.service == hop.type->service;
         }));
}

SpanType as_network(const ProxyHop& hop) {
  SpanType type = *hop.type;
  if (type.role == Role::server || hop.parent->role == Role::client) {
    type.proxy = Proxy::network;
  } else {  // the only client span of its application's call
    type.service = hop.parent->service;
    type.resource = hop.parent->resource;
    type.is_user = hop.parent->is_user;
  }
  return type;
}

SpanType as_gateway(const ProxyHop& hop) {
  SpanType type = *hop.type;
  const bool shares_name = hop.has_child([&](const SpanType& child) {
    return child.service == type.service && child.proxy == Proxy::none;
  });
  if (shares_name) return type;  // It shares its application's name.
  type.language = "envoy";
  const bool times_upstream = hop.has_child([&](const SpanType& child) {
    return child.role == Role::client && child.upstream == type.upstream;
  });
  if (type.role == Role::server && type.upstream != 0 && !times_upstream)
    type.proxy = Proxy::waiting;
  return type;
}

}  // namespace

bool resolve_proxies(std::deque<CompactSpan>& spans, std::set<SpanType>& types,
                     std::vector<std::string>& notes) {
  if (std::ranges::count(types, Proxy::none, &SpanType::proxy) == std::ssize(types)) return false;
  std::set<std::string> sidecars;
  for_each_hop(spans, [&](const ProxyHop& hop, const CompactSpan&) {
    if (shows_sidecars(hop)) sidecars.insert(hop.type->service);
  });
  std::set<std::string> waiting;
  for_each_hop(spans, [&](const ProxyHop& hop, CompactSpan& span) {
    const bool ends_call = hop.type->role == Role::server && hop.children.empty() &&
                           hop.parent != nullptr && hop.parent->role == Role::client;
    if (sidecars.contains(hop.type->service) && (ends_call || hop.adjoins_application())) {
      span.type = &*types.insert(as_network(hop)).first;
    } else if (hop.type->proxy == Proxy::gateway) {
      span.type = &*types.insert(as_gateway(hop)).first;
    }
    if (span.type->proxy == Proxy::waiting) waiting.insert(span.type->service);
  });
  note_names("Sidecars of traced applications, whose time counts as the network's", sidecars,
             notes);
  note_names(
      "Proxies whose time includes the wait for an upstream, and is a delay that no load lengthens",
      waiting, notes);
  return !sidecars.empty();
}

}  // namespace faultline::traces
