// From spans to requests: what each service handled, and the calls that it made for that.
// Times are seconds. Only durations are compared between services, so skewed clocks do no harm.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "tools/import/conventions.hpp"

namespace faultline::traces {

using Index = std::uint32_t;
inline constexpr Index no_index = ~Index{0};

struct TracedCall {
  const SpanType* type = nullptr;
  double start = 0;
  double duration = 0;
  double pool_wait = 0;     ///< before `start`
  Index callee = no_index;  ///< the request that answered it
  Index target = no_index;  ///< see system_map.hpp
  std::uint32_t key = 0;
  std::uint16_t messages = 1;  ///< The call publishes this many.
  bool failed = false;
  bool answered = false;  ///< see SpanMeaning

  double end() const { return start + duration; }
};

struct TracedRequest {
  enum class Origin : std::uint8_t { user, job, call, message };

  const SpanType* type = nullptr;
  const SpanType* producer = nullptr;  ///< It is set if the message's producer was traced.
  double start = 0;
  double duration = 0;
  double resolution = 0;            ///< Clocks differ: Node's spans start on whole milliseconds.
  std::optional<float> round_trip;  ///< to a user whose own span was traced
  Index trace = 0;
  Index target = no_index;
  std::uint32_t instance = 0;
  std::uint32_t partition = 0;  ///< It numbers the message's partition from 1.
  float weight = 0;  ///< the real requests that it stands for, over the recording's `weight`
  float slack = 0;   ///< The span that waited for it was this much longer, or else 0.
  std::uint16_t messages = 1;  ///< The request's batch has this many.
  Origin origin = Origin::user;
  bool failed = false;
  bool busy = false;              ///< It belongs to the recording under load.
  std::vector<TracedCall> calls;  ///< in order of their start
};

/// Counts of spans that could not be taken as they were.
struct Irregularities {
  std::size_t without_time = 0;
  std::size_t without_parent = 0;
  std::size_t extra_roots = 0;  ///< name no parent, in a trace that has a root already
  std::size_t without_service = 0;
  std::size_t duplicates = 0;
  std::size_t skewed = 0;
  std::size_t unused = 0;  ///< belong to no request
  std::size_t health_checks = 0;
};

struct Recording {
  std::deque<TracedRequest> requests;
  Index traces = 0;
  Index busy_traces = 0;           ///< This many of the traces are from the recording under load.
  std::optional<double> weight;    ///< requests for each one traced, if the sampler says
  bool weight_is_partial = false;  ///< some endpoints have no sampling rate
  Irregularities irregular;
  std::vector<TracedResource> resources;
  std::map<std::uint32_t, std::uint32_t> replicas;  ///< by instance
  /// As the spans have them, without users, stores and probes. The scenario must have them all.
  std::set<std::string> services;
  std::set<std::pair<std::string, std::string>> edges;
  bool has_sidecars = false;
  std::set<std::string> with_embedded_database;  ///< These are names of services.
  std::vector<std::string> notes;
};

/// The fields of a span that the importer keeps.
struct CompactSpan {
  std::uint64_t trace, id, parent, link;
  const SpanType* type;
  double start, duration;
  std::uint32_t instance, key;
  Index file;
  float weight;
  std::uint16_t messages;
  bool has_start, has_duration, failed, answered, coarse, busy;

  bool timed() const { return has_start && has_duration; }
};

/// `trace` is sorted by id, with the receiving side first. Zipkin gives both sides of a call one
/// id, and its children belong to the server.
Index parent_of(const CompactSpan& span, const std::vector<CompactSpan>& trace);

/// Collects spans in any order. It owns their types, and so must outlive the recording.
class SpanCollector {
 public:
  void add(const RawSpan& span, Index file, bool busy);
  /// Builds the recording, and releases the spans.
  Recording finish();

 private:
  void qualify_services();
  void merge(CompactSpan& span, const CompactSpan& part);
  std::vector<CompactSpan> take_trace();

  Recording recording_;
  std::map<TracedResource, Index> resources_;
  std::set<SpanType> types_;
  std::deque<CompactSpan> spans_;
  std::optional<std::int64_t> epoch_;
};

}  // namespace faultline::traces
