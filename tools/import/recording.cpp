#include "tools/import/recording.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <unordered_map>

#include "sim/core/plain_text.hpp"

#include "tools/import/identity.hpp"
#include "tools/import/late_calls.hpp"
#include "tools/import/names.hpp"
#include "tools/import/proxies.hpp"
#include "tools/import/shared_period.hpp"

namespace faultline::traces {
namespace {

using Origin = TracedRequest::Origin;
using Producers = std::unordered_map<std::uint64_t, const SpanType*>;

constexpr double millisecond = 1e-3;

/// What was left out of the system on purpose, which the notes list.
struct LeftOut {
  std::set<std::string> probes;
  std::set<std::string> users;
  std::set<std::string> databases;
  std::set<std::string> aliases;
  std::set<std::string> redirects;
  std::set<std::string> possible_calls;
};

/// What the walk of one trace must know of all others.
struct Overview {
  Producers producers;
  std::set<std::string_view> with_requests;  ///< services that have a span which begins one
  std::set<std::string_view> with_consumers;
};

/// Zipkin may report a span in parts. The two sides of a call share an id too, but not a role.
bool are_parts(const CompactSpan& a, const CompactSpan& b) {
  const SpanType& x = *a.type;
  const SpanType& y = *b.type;
  const auto [low, high] = std::minmax(x.role, y.role);
  return (x.service == y.service || x.service.empty() || y.service.empty()) &&
         (a.instance == b.instance || a.instance == 0 || b.instance == 0) &&
         (low == high || low == Role::internal || low == Role::client) &&
         (!a.timed() || !b.timed() || a.start == b.start);
}

/// A message counts once: with the span that sends it, if the request has one.
void drop_sent_creations(TracedRequest& request) {
  struct Counts {
    int created = 0;
    int sends = 0;
  };
  std::map<std::string_view, Counts> topics;
  for (const TracedCall& call : request.calls) {
    if (call.type->role != Role::producer) continue;
    Counts& counts = topics[call.type->name];
    ++(call.type->only_creates ? counts.created : counts.sends);
  }
  std::erase_if(request.calls, [&](const TracedCall& call) {
    return call.type->only_creates && topics[call.type->name].sends > 0;
  });
  for (TracedCall& call : request.calls) {
    if (call.type->role != Role::producer || call.type->only_creates || call.messages > 1) continue;
    const auto [created, sends] = topics[call.type->name];
    call.messages = static_cast<std::uint16_t>(std::clamp(created / sends, 1, 65'535));
  }
}

/// Makes the weights relative to their mean. A trace without one takes that of its endpoint.
void normalise_weights(Recording& recording) {
  struct Mean {
    double sum = 0;
    double count = 0;
  };
  Mean all;
  std::map<const SpanType*, Mean> by_type;
  for (const TracedRequest& request : recording.requests) {
    if (request.weight == 0 || request.busy || request.origin == Origin::call) continue;
    for (Mean* mean : {&all, &by_type[request.type]}) {
      mean->sum += request.weight;
      ++mean->count;
    }
  }
  if (all.count > 0) recording.weight = all.sum / all.count;
  std::set<std::string> unknown;
  double weight = 1;  // This is the weight of the request that entered the system.
  for (TracedRequest& request : recording.requests) {
    if (recording.weight && request.origin != Origin::call) {
      const auto known = by_type.find(request.type);
      const Mean& mean = known == by_type.end() ? all : known->second;
      weight = (request.weight > 0 ? request.weight : mean.sum / mean.count) / *recording.weight;
      if (&mean == &all && !request.busy)
        unknown.insert(request.type->service + " " + request.type->name);
    }
    request.weight = static_cast<float>(weight);
  }
  recording.weight_is_partial = !unknown.empty();
  note_names("Without a sampling rate, and guessed to have the mean of the others", unknown,
             recording.notes);
}

/// Orders calls that start within one tick of a coarse clock as they are likely to have run.
auto call_order(const TracedCall& call, double resolution) {
  const SpanType& type = *call.type;
  int rank = type.verb == Verb::begin ? 2 : type.verb == Verb::commit ? 4 : 3;
  if (is_cache_system(type.system)) rank = type.verb == Verb::read ? 0 : 5;
  if (type.role == Role::pool_wait) rank = 1;
  if (type.role == Role::producer) rank = 6;
  return std::tuple(call.start, call.duration > resolution, rank);
}

/// Moves each successful wait for a pool into the query that followed it.
void attach_pool_waits(TracedRequest& request) {
  std::multimap<double, const TracedCall*> waits;  // by their end
  for (TracedCall& call : request.calls) {
    if (call.type->role == Role::pool_wait && !call.failed) waits.emplace(call.end(), &call);
    if (call.type->role != Role::query || waits.empty()) continue;
    const auto [end, wait] = *waits.begin();
    if (end > call.start + millisecond || !is_one_of(wait->type->system, {"", call.type->system})) {
      continue;
    }
    call.pool_wait = wait->duration;
    waits.erase(waits.begin());
  }
  std::erase_if(request.calls, [](const TracedCall& call) {
    return call.type->role == Role::pool_wait && !call.failed;
  });
}

bool is_named_like_call(std::string_view name) {
  const std::string lower = in_lower_case(name);
  return std::ranges::any_of(words_in(lower, " _-.:/"), [](std::string_view word) {
    return is_one_of(word, {"client", "egress", "db", "database", "sql", "mysql", "postgres",
                            "mongo", "mongodb", "redis", "memcached", "kafka"});
  });
}

/// Adds the requests of one trace. It uses no recursion, since a trace may be of any depth.
class TraceWalker {
 public:
  /// `spans` are sorted by id. If two share an id, the receiving side comes first.
  TraceWalker(std::vector<CompactSpan> spans, const Overview& overview, Recording& recording,
              LeftOut& left_out, std::set<SpanType>& types)
      : spans_(std::move(spans)),
        children_(spans_.size()),
        overview_(overview),
        recording_(recording),
        irregular_(recording.irregular),
        left_out_(left_out),
        types_(types) {}

  void walk() {
    const std::size_t first = recording_.requests.size();
    link_spans();
    std::size_t visited = 0;
    float weight = 0;  // It comes from the outermost span that has one.
    for (; !pending_.empty(); ++visited) {
      const auto [span, context] = pending_.front();
      pending_.pop_front();
      if (weight == 0) weight = spans_[span].weight;
      const Context below = descend(span, context);
      for (const Index child : children_[span]) pending_.emplace_back(child, below);
    }
    irregular_.unused += spans_.size() - visited;  // their parents form a cycle
    for (std::size_t i = first; i < recording_.requests.size(); ++i) {
      TracedRequest& request = recording_.requests[i];
      std::ranges::stable_sort(request.calls, {}, [&](const TracedCall& call) {
        return call_order(call, request.resolution);
      });
      attach_pool_waits(request);
      drop_sent_creations(request);
      request.calls.shrink_to_fit();
      if (request.weight == 0) request.weight = weight;
    }
    ++recording_.traces;
    recording_.busy_traces += spans_.front().busy;
  }

 private:
  /// What lies above a span.
  struct Context {
    Index parent = no_index;
    Index sidecar = no_index;  ///< between the parent and the span
    Index request = no_index;
    Index call = no_index;  ///< This is an index into the calls of that request.
    Index poll = no_index;
    const SpanType* producer = nullptr;
    bool at_user = false;
    bool hidden = false;         ///< within a query or a health check
    std::string_view service{};  ///< in the graph of services
    bool off_graph = false;      ///< within a store or a probe
  };

  Role role(Index span) const { return spans_[span].type->role; }

  /// Returns the context of the span's children.
  Context descend(Index index, Context context) {
    if (spans_[index].type->proxy == Proxy::network) {
      context.sidecar = index;
      if (context.request == no_index && !context.hidden && skips_probe(*spans_[index].type))
        return {.parent = index, .hidden = true, .off_graph = true};
      return context;
    }
    const std::size_t next = recording_.requests.size();
    Context below = visit(index, context);
    if (next < recording_.requests.size()) {
      measure_slack(recording_.requests[next],
                    context.sidecar == no_index ? context.parent : context.sidecar);
    }
    below.parent = index;
    below.sidecar = no_index;
    add_to_graph(index, context, below);
    return below;
  }

  /// Records the span's service and the edge to it, whether or not they became a request.
  void add_to_graph(Index index, const Context& above, Context& below) {
    const CompactSpan& span = spans_[index];
    const SpanType& type = *span.type;
    const bool begins_request = below.request != no_index && below.request != above.request;
    below.off_graph = type.role == Role::query || type.role == Role::pool_wait ||
                      (type.probe != ProbeEvidence::none && below.hidden) ||
                      (above.off_graph && !begins_request);
    below.service = type.is_user ? std::string_view() : above.service;
    if (type.in_process) {
      left_out_.databases.insert(type.system + " in " + type.service);
      recording_.with_embedded_database.insert(type.service);
    }
    const bool is_broker =
        !begins_request && above.producer != nullptr && above.producer->peer == type.service;
    if (below.off_graph || type.is_user || type.in_process || is_broker || span.busy ||
        type.service == above.service)
      return;
    if (type.service.empty() && !begins_request) return;
    if ((is_outgoing(type.role) || aliases_.contains(type.service)) && below.request != no_index &&
        !begins_request && !above.hidden) {
      left_out_.aliases.insert(type.service);
      return;
    }
    recording_.services.insert(type.service);
    // The server span below it records the edge.
    if (!span.timed() && child_of(index, Role::server) != no_index) return;
    below.service = type.service;
    if (above.service.empty()) return;
    if (begins_request && above.request != no_index &&
        recording_.requests[below.request].origin == Origin::user) {
      left_out_.redirects.insert(std::string(above.service) + " -> " + type.service);
    } else {
      recording_.edges.emplace(above.service, type.service);
    }
  }

  /// `around` is the direct parent of the request's span. A server's has other work to do.
  void measure_slack(TracedRequest& request, Index around) const {
    if (around == no_index || request.origin == Origin::message) return;
    const CompactSpan& span = spans_[around];
    const bool only_waits = role(around) != Role::server || span.type->proxy != Proxy::none;
    if (only_waits && children_[around].size() == 1 && !span.failed)
      request.slack = static_cast<float>(span.duration - request.duration);
  }

  void link_spans() {
    bool has_root = false;
    for (Index i = 0; i < spans_.size(); ++i) {
      irregular_.without_service += spans_[i].type->service.empty();
      if (const Index parent = parent_of(spans_[i], spans_); parent != no_index) {
        children_[parent].push_back(i);
        const std::string& service = spans_[i].type->service;
        if (role(i) == Role::client && role(parent) == Role::server &&
            service != spans_[parent].type->service)
          aliases_.insert(service);
      } else {
        irregular_.without_parent += spans_[i].parent != 0;
        if (spans_[i].parent == 0) irregular_.extra_roots += std::exchange(has_root, true);
        pending_.emplace_back(i, Context{});
      }
    }
  }

  /// A child of this role in the same service.
  Index child_of(Index span, Role wanted) const {
    for (const Index child : children_[span]) {
      const CompactSpan& each = spans_[child];
      if (role(child) == wanted && each.timed() &&
          each.type->service == spans_[span].type->service) {
        return child;
      }
    }
    return no_index;
  }

  Context begin_request(const CompactSpan& span, Origin origin) {
    TracedRequest& request = recording_.requests.emplace_back();
    request.type = span.type;
    request.start = span.start;
    request.duration = span.duration;
    request.resolution = span.coarse ? millisecond : 0;
    request.trace = recording_.traces;
    request.instance = span.instance;
    request.origin = origin;
    request.failed = span.failed;
    request.busy = span.busy;
    request.weight = span.weight;
    return {.request = static_cast<Index>(recording_.requests.size() - 1)};
  }

  Context visit(Index index, Context context) {
    const CompactSpan& span = spans_[index];
    if (role(index) == Role::producer) context.producer = span.type;
    if (const auto linked = overview_.producers.find(span.link);
        linked != overview_.producers.end()) {
      context.producer = linked->second;
    }
    if (!span.timed()) {
      ++irregular_.without_time;
      return context;
    }
    if (role(index) == Role::consumer || role(index) == Role::poll) return receive(index, context);
    if (context.hidden) {
      // A push subscription delivers a message as a request.
      const bool is_pushed = role(index) == Role::server &&
                             role(context.parent) == Role::producer &&
                             span.type->service != context.producer->peer;
      return is_pushed ? begin_message(span, context) : context;
    }
    const bool is_handler = role(index) == Role::internal && context.sidecar != no_index;
    if (role(index) == Role::server || is_handler) return serve(span, context);
    if (span.type->is_user || (context.at_user && role(index) != Role::producer)) {
      if (span.type->is_user) left_out_.users.insert(span.type->service);
      return {.at_user = true};
    }
    if (context.request == no_index) {
      context = begin_without_server(index, context);
      if (context.request == no_index) return context;
    } else if (stands_for_server(span, context)) {
      context = serve(span, context);
    }
    if (role(index) != Role::internal) return add_call(index, context);
    if (children_[index].empty() && context.call == no_index && !span.type->in_process &&
        is_named_like_call(span.type->name)) {
      left_out_.possible_calls.insert(span.type->name);
    }
    return context;
  }

  /// The first span of a service whose server span is missing, or has no duration.
  bool stands_for_server(const CompactSpan& span, const Context& context) const {
    const CompactSpan& parent = spans_[context.parent];
    if (span.type->role == Role::query || span.type->in_process) return false;
    if (span.type->role == Role::internal && !aliases_.contains(span.type->service) &&
        !is_one_of(span.type->service, {"", parent.type->service,
                                        recording_.requests[context.request].type->service})) {
      return true;
    }
    if (parent.type->role == Role::server) return !parent.timed();
    return context.call != no_index && span.type->service != parent.type->service;
  }

  /// A span outside any request: a job, a proxy's call, or the handler of a message.
  Context begin_without_server(Index index, const Context& context) {
    CompactSpan span = spans_[index];
    Index poll = context.poll;
    if (const Index inner = child_of(index, Role::poll); inner != no_index) {
      poll = inner;
      const double waited = spans_[poll].start + spans_[poll].duration - span.start;
      span.start += waited;
      span.duration = std::max(0.0, span.duration - waited);
    }
    if (poll != no_index) {
      span.type = spans_[poll].type;
      span.key = spans_[poll].key;
      if (children_[poll].size() <= 1) span.messages = spans_[poll].messages;
      return begin_message(span, context);
    }
    if (role(index) == Role::client && skips_probe(*span.type)) return {.hidden = true};
    // A client library's own thread acknowledges messages, and sends those that requests created.
    const auto linked = overview_.producers.find(span.link);
    const bool is_of_library = role(index) == Role::producer
                                   ? linked != overview_.producers.end() &&
                                         linked->second->only_creates && !span.type->only_creates
                                   : role(index) == Role::internal && !span.type->system.empty();
    // An orphan is mostly a fragment of a known request, but may be all that shows its service.
    const bool shows_service = (role(index) == Role::producer || role(index) == Role::client) &&
                               !overview_.with_requests.contains(span.type->service);
    if ((span.parent == 0 || shows_service) && role(index) != Role::pool_wait && !is_of_library) {
      return begin_request(span, role(index) == Role::client ? Origin::user : Origin::job);
    }
    ++irregular_.unused;
    return {.producer = context.producer, .hidden = is_to_infrastructure(role(index))};
  }

  Context begin_message(const CompactSpan& span, const Context& context) {
    const Context below = begin_request(span, Origin::message);
    recording_.requests.back().producer = context.producer;
    recording_.requests.back().partition = span.key;
    recording_.requests.back().messages = span.messages;
    return below;
  }

  Context receive(Index index, const Context& context) {
    const bool wraps = child_of(index, Role::consumer) != no_index;
    if (role(index) == Role::consumer && !wraps) return begin_message(spans_[index], context);
    if (wraps || child_of(index, Role::internal) != no_index) {
      return {.poll = index, .producer = context.producer};
    }
    // Some libraries call the processing of a message "receive".
    const bool is_only_sign = context.parent != no_index &&
                              role(context.parent) == Role::producer &&
                              !overview_.with_consumers.contains(spans_[index].type->service);
    if (!children_[index].empty() || is_only_sign) return begin_message(spans_[index], context);
    irregular_.unused += context.request == no_index;
    return context;
  }

  bool skips_probe(const SpanType& type) {
    if (type.probe == ProbeEvidence::none) return false;
    if (type.probe == ProbeEvidence::name) left_out_.probes.insert(type.name);
    ++irregular_.health_checks;
    return true;
  }

  Context enter(const CompactSpan& span, const Context& context) {
    if (skips_probe(*span.type)) return {.hidden = true};
    const Context below = begin_request(span, Origin::user);
    if (context.at_user && role(context.parent) == Role::client) {
      recording_.requests.back().round_trip =
          static_cast<float>(spans_[context.parent].duration - span.duration);
    }
    return below;
  }

  /// A framework's span may have the route, and only the server's span around it the method.
  const SpanType* with_method_of(const SpanType& outer, const SpanType& inner) {
    SpanType type = inner;
    if (type.full_name.empty()) type.full_name = type.name;
    const std::string& name = outer.full_name.empty() ? outer.name : outer.full_name;
    const std::string method = name.substr(0, name.find(' '));
    if (!type.full_name.starts_with('/') ||
        !is_one_of(method, {"GET", "POST", "PUT", "PATCH", "DELETE"}))
      return &inner;
    type.full_name.insert(0, method + " ");
    return &*types_.insert(std::move(type)).first;
  }

  Context serve(const CompactSpan& span, const Context& context) {
    if (context.request == no_index) return enter(span, context);
    TracedRequest& caller = recording_.requests[context.request];
    Index position = context.call;
    if (position == no_index) {
      // A browser that follows a redirect may go on with the same trace.
      const bool is_later = span.start > caller.start + caller.duration + millisecond;
      if (is_later && span.type->role == Role::server) return enter(span, {});
      if (span.type->service == caller.type->service) {
        if (span.type->role == caller.type->role && span.type->source > caller.type->source)
          caller.type = with_method_of(*caller.type, *span.type);
        return context;
      }
    }
    if (position == no_index || caller.calls[position].callee != no_index) {
      position = static_cast<Index>(caller.calls.size());
      caller.calls.push_back({span.type, span.start, span.duration});
    }
    TracedCall& call = caller.calls[position];
    irregular_.skewed += span.start < call.start - millisecond ||
                         (!call.failed && span.start > call.end() + millisecond);
    const Context below = begin_request(span, Origin::call);
    call.callee = below.request;
    // What a server does after its response is background work.
    if (!call.failed) recording_.requests.back().duration = std::min(span.duration, call.duration);
    call.failed |= span.failed;
    return below;
  }

  Context add_call(Index index, Context context) {
    const CompactSpan& span = spans_[index];
    std::vector<TracedCall>& calls = recording_.requests[context.request].calls;
    // A wrapper, such as an ORM above its driver or a retry loop above its attempts.
    const Index inner = child_of(index, role(index));
    if (role(index) != Role::pool_wait && inner != no_index && !spans_[inner].type->only_creates) {
      if (span.type->verb == Verb::commit) calls.push_back({span.type, span.start + span.duration});
      return context;
    }
    TracedCall call{span.type, span.start, span.duration};
    call.key = span.key;
    call.messages = span.messages;
    call.failed = span.failed;
    call.answered = span.answered;
    const Index wait = role(index) == Role::query ? child_of(index, Role::pool_wait) : no_index;
    if (wait != no_index) {
      call.pool_wait = std::min(spans_[wait].duration, span.duration);
      call.start += call.pool_wait;
      call.duration -= call.pool_wait;
    }
    context.call = static_cast<Index>(calls.size());
    context.hidden = role(index) != Role::client;
    if (role(index) == Role::producer) {
      context.producer = span.type;
      // A task queue such as Celery publishes by a write to a store, which it then needs too.
      if (child_of(index, Role::query) != no_index) {
        call.duration = 0;
        context.hidden = false;
      }
    }
    calls.push_back(call);
    return context;
  }

  const std::vector<CompactSpan> spans_;
  std::vector<std::vector<Index>> children_;
  std::deque<std::pair<Index, Context>> pending_;
  std::set<std::string_view> aliases_;  ///< second names, under which a server makes its calls
  const Overview& overview_;
  Recording& recording_;
  Irregularities& irregular_;
  LeftOut& left_out_;
  std::set<SpanType>& types_;
};

}  // namespace

Index parent_of(const CompactSpan& span, const std::vector<CompactSpan>& trace) {
  const auto index = [&](const CompactSpan& of) { return static_cast<Index>(&of - &trace[0]); };
  const auto twins = std::ranges::equal_range(trace, span.id, {}, &CompactSpan::id);
  if (!is_outgoing(span.type->role) && is_outgoing(twins.back().type->role)) {
    return index(twins.back());
  }
  const auto parents = std::ranges::equal_range(trace, span.parent, {}, &CompactSpan::id);
  if (parents.empty() || span.parent == span.id) return no_index;
  const bool is_local = parents.back().type->service == span.type->service &&
                        parents.front().type->service != span.type->service;
  return index(is_local ? parents.back() : parents.front());
}

void SpanCollector::add(const RawSpan& span, Index file, bool busy) {
  SpanMeaning meaning = meaning_of(span);
  if (!epoch_) epoch_ = span.start;
  const auto [resource, is_new] =
      resources_.try_emplace(meaning.resource, static_cast<Index>(resources_.size()));
  if (is_new) recording_.resources.push_back(meaning.resource);
  meaning.type.resource = resource->second;
  if (meaning.replica != 0) recording_.replicas.try_emplace(meaning.instance, meaning.replica);
  const std::int64_t start = span.start.value_or(0);
  const bool coarse = meaning.type.language == "nodejs" || start % 1'000'000 == 0;
  spans_.push_back(
      {span.trace, span.id, span.parent, span.link, &*types_.insert(std::move(meaning.type)).first,
       static_cast<double>(start - epoch_.value_or(0)) * 1e-9,
       static_cast<double>(span.duration.value_or(0)) * 1e-9, meaning.instance, meaning.key, file,
       static_cast<float>(meaning.weight), meaning.messages, span.start.has_value(),
       span.duration.has_value(), meaning.failed, meaning.answered, coarse, busy});
}

void SpanCollector::qualify_services() {
  identify_services(recording_);
  std::map<const SpanType*, const SpanType*> qualified;
  for (CompactSpan& span : spans_) {
    const std::string& service = recording_.resources[span.type->resource].service;
    if (service == span.type->service) continue;
    const SpanType*& known = qualified[span.type];
    if (known == nullptr) {
      SpanType type = *span.type;
      type.service = service;
      known = &*types_.insert(std::move(type)).first;
    }
    span.type = known;
  }
}

/// `part` has the same role as `span`, or a less specific one.
void SpanCollector::merge(CompactSpan& span, const CompactSpan& part) {
  SpanType type = *span.type;
  const SpanType& more = *part.type;
  const bool is_request = type.role <= Role::server || type.role == Role::client;
  if (is_request && (more.source > type.source || type.name.empty())) {
    std::tie(type.name, type.full_name, type.source) =
        std::tie(more.name, more.full_name, more.source);
  }
  if (type.service.empty())
    std::tie(type.service, type.resource) = std::tie(more.service, more.resource);
  if (type.peer.empty() && is_outgoing(type.role)) type.peer = more.peer;
  type.probe = std::max(type.probe, more.probe);
  span.type = &*types_.insert(std::move(type)).first;
  if (!span.has_start || (part.timed() && !span.timed())) {
    std::tie(span.start, span.coarse) = std::tie(part.start, part.coarse);
  }
  span.duration = std::max(span.duration, part.duration);
  span.weight = std::max(span.weight, part.weight);
  if (span.parent == 0) span.parent = part.parent;
  span.has_start |= part.has_start;
  span.has_duration |= part.has_duration;
  span.failed |= part.failed;
  span.answered |= part.answered;
}

/// The spans of the first trace, each whole and once.
std::vector<CompactSpan> SpanCollector::take_trace() {
  constexpr std::size_t max_twins = 16;  // A part is compared with at most this many spans.
  std::vector<CompactSpan> trace{spans_.front()};
  for (spans_.pop_front(); !spans_.empty(); spans_.pop_front()) {
    CompactSpan span = spans_.front();
    const CompactSpan& last = trace.back();
    if (span.trace != last.trace || span.busy != last.busy) break;
    recording_.irregular.duplicates += span.id == last.id && span.type == last.type &&
                                       span.start == last.start && span.duration == last.duration;
    for (std::size_t i = trace.size();
         i-- > 0 && trace[i].id == span.id && trace.size() - i <= max_twins;) {
      if (!are_parts(span, trace[i])) continue;
      merge(span, trace[i]);
      trace.erase(trace.begin() + static_cast<std::ptrdiff_t>(i));
    }
    trace.push_back(span);
  }
  return trace;
}

Recording SpanCollector::finish() {
  qualify_services();
  Overview overview;
  for (const CompactSpan& span : spans_) {
    const Role role = span.type->role;
    if (role == Role::producer) overview.producers.emplace(span.id, span.type);
    if (role == Role::consumer) overview.with_consumers.insert(span.type->service);
    if (span.type->probe == ProbeEvidence::none &&
        (role == Role::server || role == Role::consumer || span.parent == 0)) {
      overview.with_requests.insert(span.type->service);
    }
  }
  std::sort(spans_.begin(), spans_.end(), [](const CompactSpan& a, const CompactSpan& b) {
    if (a.trace != b.trace) return a.trace < b.trace;
    return std::tie(a.busy, a.id, a.type->role, b.has_duration, a.start, a.duration) <
           std::tie(b.busy, b.id, b.type->role, a.has_duration, b.start, b.duration);
  });
  keep_shared_period(spans_, recording_.notes);
  recording_.has_sidecars = resolve_proxies(spans_, types_, recording_.notes);
  LeftOut left_out;
  while (!spans_.empty()) TraceWalker(take_trace(), overview, recording_, left_out, types_).walk();
  note_names("Guessed by name to be health checks or scrapes", left_out.probes, recording_.notes);
  note_names("Taken for browsers or load generators, whose calls are the workloads", left_out.users,
             recording_.notes);
  note_names("In-process databases, whose queries count as self time", left_out.databases,
             recording_.notes);
  note_names("Service names on client spans, whose calls count for the service above them",
             left_out.aliases, recording_.notes);
  note_names("Requests after their parent's end, taken for a user's redirects and not for calls",
             left_out.redirects, recording_.notes);
  note_names(
      "Dependencies may be missing: these spans have no kind or db.system, and count as their "
      "service's own time",
      left_out.possible_calls, recording_.notes);
  await_late_calls(recording_);
  normalise_weights(recording_);
  return std::move(recording_);
}

}  // namespace faultline::traces
