#include "tools/import/subscriptions.hpp"

#include <tuple>

#include "tools/import/names.hpp"

namespace faultline::traces {

Subscriptions::Subscriptions(const Recording& recording) {
  for (const TracedRequest& request : recording.requests) {
    if (request.producer != nullptr) by_consumer_.emplace(request.type, request.producer);
    for (const TracedCall& call : request.calls) {
      if (call.type->role == Role::producer && !call.type->full_name.empty()) {
        by_routing_key_.emplace(call.type->full_name, call.type);
      }
    }
  }
  find_routed_exchanges(recording);
  for (const TracedRequest& request : recording.requests) {
    const SpanType& type = *request.type;
    if (request.origin != TracedRequest::Origin::message || type.group.empty()) continue;
    groups_[{type.service, topic_of(source_of(request))}].insert(topic_template(type.group));
  }
}

void Subscriptions::find_routed_exchanges(const Recording& recording) {
  struct Messages {
    double all = 0;
    std::map<std::string, double> by_key;

    void add(const SpanType& source) {
      ++all;
      ++by_key[source.full_name];
    }
  };
  std::map<std::string, Messages> seen;  // by exchange
  std::map<std::tuple<std::string, std::string, std::string>, Messages> consumed;
  for (const TracedRequest& request : recording.requests) {
    for (const TracedCall& call : request.calls) {
      if (call.type->role == Role::producer) seen[call.type->name].add(*call.type);
    }
    if (request.origin != TracedRequest::Origin::message) continue;
    const SpanType& source = source_of(request);
    // A consumer that names no routing key may get any.
    if (source.role != Role::producer && !source.full_name.contains(':')) continue;
    if (source.role != Role::producer) seen[source.name].add(source);
    consumed[{source.name, request.type->service, request.type->group}].add(source);
  }
  constexpr double min_missed = 3;  // Chance hides this many in one recording of twenty.
  for (const auto& [consumer, got] : consumed) {
    const std::string& exchange = std::get<0>(consumer);
    double missed = 0;
    for (const auto& [key, count] : seen[exchange].by_key) {
      if (!got.by_key.contains(key)) missed += got.all * count / seen[exchange].all;
    }
    if (missed >= min_missed) routed_.insert(exchange);
  }
}

const SpanType& Subscriptions::source_of(const TracedRequest& message) const {
  if (message.producer != nullptr) return *message.producer;
  if (by_consumer_.contains(message.type)) return *by_consumer_.at(message.type);
  const std::string& key = message.type->full_name;
  auto found = by_routing_key_.find(key);
  if (found == by_routing_key_.end()) found = by_routing_key_.find(key.substr(0, key.find(':')));
  return found == by_routing_key_.end() ? *message.type : *found->second;
}

std::string Subscriptions::topic_of(const SpanType& source) const {
  const bool is_routed = !source.full_name.empty() && routed_.contains(source.name);
  return is_routed ? identifier_from(source.full_name) : source.name;
}

std::string Subscriptions::group_of(const TracedRequest& message) const {
  const SpanType& type = *message.type;
  if (type.group.empty()) return {};
  const bool has_others = groups_.at({type.service, topic_of(source_of(message))}).size() > 1;
  return has_others ? topic_template(type.group) : "";
}

}  // namespace faultline::traces
