// Reads spans from OTLP, Tempo, Jaeger and Zipkin files, without holding a file in memory.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace faultline::traces {

/// Numbers and booleans are text too. Lists and objects are left out.
using Attribute = std::pair<std::string, std::string>;

/// A span as its file has it. Ids are hashes, equal for hex and base64; 0 means none.
struct RawSpan {
  enum class Kind : std::uint8_t { internal, server, client, producer, consumer };

  std::uint64_t trace = 0;
  std::uint64_t id = 0;
  std::uint64_t parent = 0;  ///< also Jaeger's FOLLOWS_FROM within the trace
  std::uint64_t link = 0;    ///< the first linked span, of any trace
  std::uint32_t links = 0;   ///< how many it has, without one to its parent
  std::string service;       ///< empty if the file names none
  std::string name;
  Kind kind = Kind::internal;
  std::optional<std::int64_t> start;     ///< nanoseconds since 1970, below 2^62
  std::optional<std::int64_t> duration;  ///< nanoseconds, from 0 to a year
  bool failed = false;                   ///< by its status or its tag "error"
  /// With OTLP's traceState as "w3c.tracestate", and Zipkin's remoteEndpoint as "peer.service",
  /// "network.peer.address" and "network.peer.port".
  std::vector<Attribute> attributes;
  /// The attributes of its resource or process. The address of Zipkin's localEndpoint is "ip".
  std::span<const Attribute> resource;
};

struct TraceFileSummary {
  std::string format;  ///< "OTLP", "Tempo", "Jaeger" or "Zipkin"
  std::uint64_t spans = 0;
  std::uint64_t without_id = 0;     ///< spans that were left out for lack of a trace or span id
  std::uint64_t other_records = 0;  ///< lines of logs and metrics
  bool cut_off = false;             ///< it ends early; the complete spans before that were read
};

/// The span is valid during the call.
using SpanSink = std::function<void(const RawSpan&)>;

/// The file may be gzipped. Throws BadInput with one located problem.
TraceFileSummary read_trace_file(const std::string& path, const SpanSink& sink);

}  // namespace faultline::traces
