#include "models/messaging/records/rules.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/messaging/records/publish.hpp"
#include "models/messaging/records/topics.hpp"
#include "sim/core/text.hpp"

namespace faultline::messaging {
namespace {

using Services = std::span<const ServiceSettings>;

template <class T>
std::optional<T> setting(const ServiceSettings& service, std::string_view name) {
  const ParameterList& list = service.model->parameters();
  if (list.find(name) == nullptr) return std::nullopt;
  const ParameterValue value = list.read(service.parameters.get(), name);
  const T* const given = std::get_if<T>(&value);
  return given != nullptr ? std::optional(*given) : std::nullopt;
}

std::vector<std::string> topics_at(const ServiceSettings& broker) {
  return topics_of(*broker.model, broker.parameters.get());
}

/// The brokers that a service publishes to. A consumer's own is one only if there is no other.
std::vector<std::uint32_t> outputs_of(Services services, const ServiceSettings& service) {
  // Where endpoints publish is for their own rules to check.
  if (!service.model->answers() || service.model->has_endpoints()) return {};
  const auto source = source_of(service);
  std::vector<std::uint32_t> brokers;
  for (const std::uint32_t upstream : service.upstreams) {
    if (upstream != source && is_broker(*services[upstream].model)) brokers.push_back(upstream);
  }
  if (brokers.empty() && source && is_broker(*services[*source].model) &&
      setting<std::string>(service, "output_topic")) {
    brokers.push_back(*source);
  }
  return brokers;
}

/// Where each record or write leads to another one, always. Topics are named "kafka/orders".
class Flows {
 public:
  explicit Flows(Services services) {
    for (const ServiceSettings& service : services) {
      const auto source = source_of(service);
      if (source) add_input(services[*source], service);
      for (const std::uint32_t broker : outputs_of(services, service)) {
        if (setting<double>(service, "output_fraction").value_or(1) < 1) continue;
        const auto topics = topics_at(services[broker]);
        const TopicId topic = find_topic(topics, setting<std::string>(service, "output_topic"));
        next_[service.name].push_back(services[broker].name + "/" + topics[topic]);
      }
      if (!service.model->answers() || setting<std::string>(service, "calls") == "read") continue;
      for (std::size_t i = source ? 1 : 0; i < service.upstreams.size(); ++i) {
        if (source || service.model->passes_on(service.parameters.get(), i, OperationKind::put)) {
          next_[service.name].push_back(services[service.upstreams[i]].name);
        }
      }
    }
  }

  /// A way from `start` back to it, with both ends; empty if there is none.
  std::vector<std::string> cycle(const std::string& start) {
    std::vector<std::string> way{start};
    std::set<std::string> seen;
    return extend(way, seen) ? way : std::vector<std::string>{};
  }

 private:
  void add_input(const ServiceSettings& source, const ServiceSettings& service) {
    if (!is_broker(*source.model)) return next_[source.name].push_back(service.name);
    const auto topics = topics_at(source);
    for (const TopicId topic : find_topics(topics, setting<std::string>(service, "topic"))) {
      next_[source.name + "/" + topics[topic]].push_back(service.name);
    }
  }

  bool extend(std::vector<std::string>& way, std::set<std::string>& seen) {
    for (const std::string& next : next_[way.back()]) {
      way.push_back(next);
      if (next == way.front() || (seen.insert(next).second && extend(way, seen))) return true;
      way.pop_back();
    }
    return false;
  }

  std::map<std::string, std::vector<std::string>> next_;
};

}  // namespace

void TopicRules::after_settle(ScenarioDraft& draft, ServiceSettings& service) const {
  const Services services = draft.services();
  const auto source = source_of(service);
  if ((source || is_broker(*service.model)) && service.copies > 1) {
    draft.refuse(
        service, "copies",
        fmt::format("a {} service runs once (use more nodes instead)", service.model->name()));
  }
  for (const std::uint32_t position : service.upstreams) {
    const ServiceSettings& upstream = services[position];
    if (is_broker(*upstream.model) &&
        service.model->resolver(service.parameters.get()) != nullptr) {
      draft.refuse(
          service, "upstream",
          fmt::format(R"(the clients of the broker "{}" find its nodes themselves (target )"
                      "it directly)",
                      upstream.name));
    }
    // A consumer says itself what its upstreams lack.
    if (upstream.model->consumes() && service.model->answers() && !source) {
      draft.refuse(
          service, "upstream",
          fmt::format(R"("{}" serves no requests (publish to its broker instead))", upstream.name));
    }
  }
  const auto check = [&](std::string_view key, const ServiceSettings& broker, auto find) {
    if (draft.has_problem(broker)) return;
    try {
      find(topics_at(broker), setting<std::string>(service, key));
    } catch (const BadValue& error) {
      draft.refuse(service, key, error.what());
    }
  };
  if (source && is_broker(*services[*source].model)) check("topic", services[*source], find_topics);
  const std::vector<std::uint32_t> outputs = outputs_of(services, service);
  for (const std::uint32_t broker : outputs) check("output_topic", services[broker], find_topic);
  if (!outputs.empty() || draft.has_problem(service)) return;
  for (const char* key : {"output_topic", "publish"}) {
    if (!setting<std::string>(service, key)) continue;
    draft.refuse(service, key, R"(there is no broker to publish to (add one to "upstream"))");
  }
}

void TopicRules::check_services(ScenarioDraft& draft) const {
  const Services services = draft.services();
  if (std::ranges::none_of(services, [](const auto& each) { return is_broker(*each.model); })) {
    return;
  }
  Flows flows(services);
  for (const ServiceSettings& service : services) {
    if (!source_of(service)) continue;
    const std::vector<std::string> cycle = flows.cycle(service.name);
    if (cycle.empty()) continue;
    return draft.refuse(
        service, draft.is_given(service, "output_topic") ? "output_topic" : "upstream",
        fmt::format(R"(records go round for ever: {} (publish to another topic, or give the cycle )"
                    R"(an exit with a worker's "output_fraction" below 1))",
                    fmt::join(cycle, " -> ")));
  }
}

}  // namespace faultline::messaging
