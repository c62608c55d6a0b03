// An API gateway: one address for all services of a company, and whatever each of them would have
// to do for every client is done there once.
//
//     clients -> let in? -> who is it? -> one of the services behind it, or several -> answer
//
// 1. Routing. The path says which service is meant ("/orders/7"). Here keys stand for paths, and
//    `routes` says whose they are (components/rpc/routes.hpp).
//
// 2. Who is it? With a session number, the gateway asks a service that knows the sessions, each
//    time: a round trip, and when that service is down, so is everything. A signed token (RFC 7519)
//    says it by itself, for some CPU time; but nobody can take it back before it expires.
//
// 3. Throttling. Each client may ask so often; each node of the gateway counts for itself. (A
//    rate_limiter can do more, and can stand before or behind any gateway.)
//
// 4. Aggregation. A page is made of parts. Who has his client fetch them one after the other pays a
//    round trip over the internet for each; a gateway fetches them where round trips are short, and
//    at the same time: n (R + r) becomes R + r, with R far, r near (Richardson, "Microservices
//    Patterns", 2018, section 8). What is gained is the client's round trips in turn; one that asks
//    for all at once has that already, and pays with messages.
//
// 5. GraphQL is that with a language: one question for a whole tree, and an answer that has the
//    `fields` of it and no others. What the tree costs, the gateway finds out as it goes: it gets a
//    list, and then asks for something about each of its n items. That are *n + 1* questions for
//    what could be two, if it collects them first (`batches`; Facebook's DataLoader).
//
// 6. Translation. Behind it services speak a compact protocol, clients another one: `translation`
//    says how fast the gateway turns one into the other, on its cores.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/components/overload/rate_limiters.hpp"
#include "sim/components/rpc/caller.hpp"
#include "sim/components/rpc/composition.hpp"
#include "sim/components/rpc/routes.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/stateless.hpp"

namespace faultline::api_gateway {

enum class Authentication : std::uint8_t { none, session, token };
enum class Calls : std::uint8_t { routed, in_turn, at_once, nested };

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  Distribution work = Distribution::constant(50e-6);
  Authentication authentication = Authentication::none;
  std::optional<Distribution> verification{};
  std::optional<std::int64_t> limit{};
  Calls calls = Calls::routed;
  std::string routes{};
  Routes ways{};  ///< that these are
  std::optional<std::int64_t> items{};
  bool batches = false;
  bool degrades = false;
  std::optional<Bytes> fields{};
  std::optional<double> translation{};
  CallSettings call{};
};

class ApiGateway : public ModelNode<ApiGateway>, public Stateless {
 public:
  using Implements = Interfaces<Stateless>;
  using Parameters = api_gateway::Parameters;
  static constexpr std::string_view name = "api_gateway";
  static constexpr std::string_view summary =
      "Routing, authentication, rate limits and aggregation (Kong, Apollo Router).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Figures figures(const Parameters& parameters);
  static bool passes_on(const Parameters& parameters, std::size_t upstream, OperationKind kind) {
    return parameters.ways.may_get(upstream, kind);
  }

  ApiGateway(Context& context, const Parameters& parameters);

  Task<Response> serve(Request request) override;
  void reconfigure() override;

 private:
  Task<bool> knows(Request request);
  Task<Response> compose(const Request& request);
  Task<Response> ask_nested(Request request);
  Task<Response> ask_about_items(Request request);

  const Parameters& parameters_;
  std::optional<RateLimiters> limiters_;           ///< by session
  std::vector<std::unique_ptr<Caller>> services_;  ///< the one with the data first
  std::unique_ptr<Caller> sessions_;               ///< who knows the clients
  std::optional<Composition> page_;
};

}  // namespace faultline::api_gateway
