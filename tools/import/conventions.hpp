// What a span means, by OpenTelemetry's old and new semantic conventions and the tags of
// OpenTracing and Zipkin. No other part of the importer sees attributes.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>

#include "tools/import/formats/trace_file.hpp"

namespace faultline::traces {

enum class Role : std::uint8_t {
  internal,
  server,
  consumer,  ///< processes a message
  poll,      ///< waits for messages
  client,
  producer,
  query,
  pool_wait
};

/// Whether the span is the calling side.
constexpr bool is_outgoing(Role role) { return role >= Role::client; }
/// Whether it goes to a store or a broker, which have no spans of their own.
constexpr bool is_to_infrastructure(Role role) { return role > Role::client; }

/// `set` replaces a whole value in a cache, and so may be a refill.
enum class Verb : std::uint8_t { read, write, set, remove, begin, commit };

/// Where a name comes from. The least informative source is first.
enum class NameSource : std::uint8_t { span, path, rpc_path, route };

/// What a span of Envoy measures. Attributes give the first three; see proxies.hpp for the others.
enum class Proxy : std::uint8_t {
  none,
  sidecar,  ///< the application beside it
  gateway,  ///< the proxy itself, and its calls
  waiting,  ///< the wait for an upstream, to which it has no client span
  network   ///< the way between two applications
};

/// What shows a request to be a health check or a scrape.
enum class ProbeEvidence : std::uint8_t { none, name, user_agent };

/// What the processes of one workload say about themselves.
struct TracedResource {
  std::string name;
  std::optional<std::string> name_space;  ///< service.namespace, which a sidecar does not know
  std::string cluster_namespace;          ///< in Kubernetes
  std::string workload;                   ///< its Deployment or the like
  std::string environment;
  bool in_container = false;
  std::string service;  ///< its name, with the namespaces that tell it from namesakes

  auto operator<=>(const TracedResource&) const = default;
};

/// What spans of one sort have in common.
struct SpanType {
  std::string service;
  Role role = Role::internal;
  std::string name;  ///< It names the endpoint or topic, without ids.
  NameSource source = NameSource::span;
  std::string system;   ///< It names a database or broker: "postgresql", "kafka".
  std::string peer;     ///< the logical name of what it calls
  std::string address;  ///< tells peers apart; private
  Verb verb = Verb::read;
  std::uint32_t table = 0;  ///< a hash of the table, or of the prefix of a cache key
  std::string language;
  bool is_user = false;       ///< from a browser or a load generator, and so no part of the system
  bool only_creates = false;  ///< It only creates a message, which another span sends.
  bool in_process = false;    ///< a query of an embedded database, and so self time
  ProbeEvidence probe = ProbeEvidence::none;
  /// Tells apart what shares a name: an endpoint with its method and words such as "sha256", or
  /// "exchange:routing-key".
  std::string full_name;
  std::string group;           ///< The consumers of a group share the messages. It is private.
  std::uint32_t resource = 0;  ///< its position among the recording's resources
  Proxy proxy = Proxy::none;
  std::uint32_t upstream = 0;  ///< a hash of the cluster that a gateway forwards to

  auto operator<=>(const SpanType&) const = default;
};

struct SpanMeaning {
  SpanType type;
  TracedResource resource;
  std::uint16_t messages = 1;  ///< The span's batch has this many.
  std::uint32_t replica = 0;   ///< a hash of the pod, container or host; 0 if the span names none
  std::uint32_t instance = 0;  ///< a hash of the process; 0 if the span names none
  std::uint32_t key = 0;       ///< a hash of the cache key, or a partition from 1; 0 if none
  double weight = 0;           ///< how many requests it stands for; 0 if its sampler does not say
  bool failed = false;
  bool answered = false;  ///< it has the status of a response, which is not that of a timeout
};

SpanMeaning meaning_of(const RawSpan& span);

bool is_cache_system(const std::string& system);
bool is_default_port(std::string_view port);

}  // namespace faultline::traces
