// A service whose answers a test writes.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/model/catalog.hpp"

namespace faultline::testing {

/// What reached a node.
struct Call {
  Time at;
  std::uint32_t node;
  int attempt;  ///< of its operation, from 1
  Request request;
};
/// What the node does with it: answers after a while, or never.
struct Reaction {
  std::optional<Duration> after;
  Response response;
};
inline Reaction lost() { return {std::nullopt, {}}; }
inline Reaction after(Duration span, const Response& response = succeeded()) {
  return {span, response};
}

using Script = std::function<Reaction(const Call&)>;

/// What all nodes of a scripted service share.
struct Director {
  Script script;
  std::vector<Call> calls;
  std::vector<std::pair<std::uint32_t, Cancellation>> cancellations;  ///< with who got them
  std::map<std::uint64_t, int> attempts;                              ///< by operation
  EventQueue* queue = nullptr;
};

class Scripted : public ModelNode<Scripted> {
 public:
  struct Parameters {
    Director* director = nullptr;
    Contact contact = Contact::nearest;
    std::optional<std::int64_t> window{};
  };
  struct Durable : DurableState {};
  static constexpr std::string_view name = "scripted";
  static constexpr std::string_view summary = "answers as a test says";
  static const ParameterTable<Parameters>& parameters() {
    static const ParameterTable<Parameters> none({});
    return none;
  }
  static void settle(Parameters&, const ServiceView&, Settlement&) {}
  static Claims claims(const Parameters&, const ServiceView&) { return {}; }
  static Contact contact(const Parameters& parameters) { return parameters.contact; }
  static std::optional<std::int64_t> window(const Parameters& parameters) {
    return parameters.window;
  }
  static std::vector<EndpointId> replica_nodes(const Parameters&, const ServiceView& service, Key) {
    return service.nodes;
  }

  Scripted(Context& context, const Parameters& parameters, Durable&)
      : ModelNode(context), director_(*parameters.director) {}

  Task<Response> serve(Request request) override {
    const int attempt = ++director_.attempts[request.operation];
    director_.calls.push_back({director_.queue->now(), context_.number(), attempt, request});
    const Reaction reaction = director_.script(director_.calls.back());
    co_await sleep(reaction.after.value_or(std::chrono::hours(24 * 365)));
    co_return reaction.response;
  }

  void cancel(const Cancellation& cancellation) override {
    director_.cancellations.emplace_back(context_.number(), cancellation);
  }

 private:
  Director& director_;
};

}  // namespace faultline::testing
