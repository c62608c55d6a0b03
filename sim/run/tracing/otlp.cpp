#include <map>

#include <fmt/format.h>

#include "sim/core/to_size.hpp"
#include "sim/model/key_layout.hpp"
#include "sim/model/key_tags.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/tracing/peers.hpp"
#include "sim/run/tracing/spans.hpp"
#include "sim/run/tracing/trace_files.hpp"

namespace faultline {
namespace {

/// SpanKind of opentelemetry/proto/trace/v1/trace.proto.
int number_of(SpanKind kind) {
  constexpr int internal = 1;
  constexpr int server = 2;
  constexpr int client = 3;
  constexpr int producer = 4;
  constexpr int consumer = 5;
  if (kind == SpanKind::operation || kind == SpanKind::job) return internal;
  if (kind == SpanKind::publish) return producer;
  if (kind == SpanKind::processing) return consumer;
  return kind == SpanKind::call ? client : server;
}

Json attribute(const char* key, std::string_view value) {
  return {{"key", key}, {"value", {{"stringValue", std::string(value)}}}};
}
Json attribute(const char* key, std::uint64_t value) {  // 64 bits are texts in OTLP/JSON
  return {{"key", key}, {"value", {{"intValue", fmt::format("{}", value)}}}};
}

std::string nanoseconds(Time at) {
  return fmt::format("{}", (otlp_epoch + at.time_since_epoch()).count());
}

/// "table2" and 17. A key has the number of its table, if any, above 40 bits of row; bit 52 marks
/// a cached copy, and higher bits a node's own bookkeeping.
std::pair<std::string, Key> table_and_row(Key key) {
  const Key table = (key & ~tenant_tag_mask) >> 53U == 0 ? key / keys_per_table & 0xFFFU : 0;
  return {table == 0 ? "rows" : fmt::format("table{}", table), key % keys_per_table};
}

std::string_view service_name_of(const Endpoint& endpoint) {
  return std::string_view(endpoint.name()).substr(0, endpoint.name().find_first_of("/@"));
}

/// Differs between runs, and is the same for the same scenario and seed wherever its file is.
std::string run_identity(const Run& run) {
  Json scenario = digested_scenario(run.scenario().as_run);
  scenario.erase("folder");
  return digest_of(fmt::format("{} {} {}", scenario.dump(), run.scenario().seed,
                               digest_of(run.stream_digests())));
}

class OtlpWriter {
 public:
  explicit OtlpWriter(const Run& run)
      : run_(run),
        spans_(spans_of(run)),
        identity_(run_identity(run)),
        peers_(traced_peers(run.scenario().services)),
        peer_at_(run.world().endpoints.size()) {
    for (std::size_t i = 0; i < peers_.size(); ++i) {
      const Service& service = *run.services()[i];
      systems_[service.name()] = peers_[i].system;
      for (std::size_t node = 0; node < service.size(); ++node) {
        peer_at_[index_of(service.endpoint(node).id())] = &peers_[i];
      }
    }
    for (const Span& span : spans_) {
      if (span.kind != SpanKind::publish) continue;
      const TracedRecord& record = run.film()->activities()[to_size(span.number - 1)].record;
      publishes_.try_emplace({record.broker, record.id}, &span);
    }
  }

  void write(std::ostream& out) const {
    std::vector<std::vector<const Span*>> by_endpoint(run_.world().endpoints.size());
    for (const Span& span : spans_) {
      if (!span.background) by_endpoint[index_of(span.at)].push_back(&span);
    }
    out << R"({"resourceSpans":[)";
    const char* separator = "";
    for (std::size_t endpoint = 0; endpoint < by_endpoint.size(); ++endpoint) {
      if (by_endpoint[endpoint].empty()) continue;
      out << separator;
      write_resource(out, *run_.world().endpoints[endpoint], by_endpoint[endpoint]);
      separator = ",";
    }
    out << "]}\n";
  }

 private:
  void write_resource(std::ostream& out, const Endpoint& endpoint,
                      const std::vector<const Span*>& spans) const {
    const std::string& name = endpoint.name();
    const Topology& topology = run_.simulation().topology();
    const Host& host = topology.hosts[index_of(endpoint.host())];
    const Json resource = {
        {"attributes",
         {attribute("service.name", service_name_of(endpoint)),
          attribute("service.instance.id", name), attribute("host.name", host.name),
          attribute("cloud.region", topology.regions[host.region])}}};
    out << R"({"resource":)" << resource.dump() << R"(,"scopeSpans":[{"scope":)"
        << Json{{"name", "faultline"}, {"version", version}}.dump() << R"(,"spans":[)";
    const char* separator = "";
    for (const Span* span : spans) {
      out << separator << span_json(*span).dump();
      separator = ",";
    }
    out << "]}]}";
  }

  Json ids_of(const Span& span) const {
    return {{"traceId", digest_of(fmt::format("{} {}", identity_, span.root))},
            {"spanId", fmt::format("{:016x}", span.id)}};
  }

  Json span_json(const Span& span) const {
    Json json = ids_of(span);
    json["name"] = span_name(run_, span);
    json["kind"] = number_of(span.kind);
    json["startTimeUnixNano"] = nanoseconds(span.from);
    json["endTimeUnixNano"] = nanoseconds(span.to);
    if (span.parent != 0) json["parentSpanId"] = fmt::format("{:016x}", span.parent);
    if (span.kind == SpanKind::operation) {
      describe_operation(span, json);
    } else if (span.kind == SpanKind::call) {
      describe_call(run_.film()->messages()[to_size(span.number - 1)], json);
    } else if (span.kind == SpanKind::handling) {
      describe_rpc(run_.film()->messages()[to_size(span.number - 1)], json["attributes"]);
    } else if (span.kind != SpanKind::job) {
      describe_messaging(run_.film()->activities()[to_size(span.number - 1)], json);
    }
    if (!span.error.empty()) {
      json["attributes"].push_back(attribute("error.type", span.error));
      if (!json.contains("status"))
        json["status"] = {{"code", 2}, {"message", std::string(span.error)}};
    }
    return json;
  }

  void describe_operation(const Span& span, Json& json) const {
    const Operation& operation = run_.history().operations[to_size(span.number)];
    json["attributes"] = {attribute("faultline.key", operation_key(run_, span)),
                          attribute("faultline.session", operation.session),
                          attribute("faultline.attempts", operation.attempts),
                          attribute("faultline.outcome", std::string(name_of(operation.outcome)))};
  }

  void describe_call(const FilmedMessage& message, Json& json) const {
    const Endpoint& server = run_.world().endpoint(message.to);
    const TracedPeer* peer = peer_at_[index_of(message.to)];
    Json& attributes = json["attributes"] = {
        attribute("server.address", server.name()),
        attribute("peer.service", peer != nullptr ? peer->name : service_name_of(server))};
    if (message.request && peer != nullptr && peer->is_database &&
        peer != peer_at_[index_of(message.from)]) {
      describe_query(*peer, *message.request, message.key, attributes);
    } else {
      describe_rpc(message, attributes);
    }
    if (message.received == never) json["status"] = {{"code", 2}, {"message", "lost"}};
  }

  static void describe_rpc(const FilmedMessage& message, Json& attributes) {
    attributes.push_back(attribute("rpc.system", "faultline"));
    attributes.push_back(
        attribute("rpc.method", message.request ? name_of(message.request->kind) : message.name));
  }

  static void describe_query(const TracedPeer& peer, FilmedRequest request, Key key,
                             Json& attributes) {
    const bool deletes =
        request.tombstone || (peer.is_cache && request.kind == OperationKind::remove);
    const std::string_view operation = deletes ? "delete" : name_of(request.kind);
    attributes.push_back(attribute("db.system.name", peer.system));
    attributes.push_back(attribute("db.operation.name", operation));
    const auto [table, row] = table_and_row(key);
    attributes.push_back(
        peer.is_cache ? attribute("db.query.text", fmt::format("{} {}:{}", operation, table, row))
                      : attribute("db.collection.name", table));
  }

  void describe_messaging(const FilmedActivity& activity, Json& json) const {
    const TracedRecord& record = activity.record;
    json["attributes"] = {attribute("messaging.system", systems_.at(record.broker)),
                          attribute("messaging.operation.name", activity.name),
                          attribute("messaging.operation.type", activity.name),
                          attribute("messaging.destination.name", record.topic),
                          attribute("messaging.message.id", fmt::format("{}", record.id)),
                          attribute("peer.service", record.broker)};
    const auto publish = publishes_.find({record.broker, record.id});
    if (activity.kind == SpanKind::processing && publish != publishes_.end()) {
      json["links"].push_back(ids_of(*publish->second));
    }
  }

  const Run& run_;
  const std::vector<Span> spans_;
  const std::string identity_;
  const std::vector<TracedPeer> peers_;
  std::vector<const TracedPeer*> peer_at_;                ///< by endpoint; null for a client
  std::map<std::string_view, std::string_view> systems_;  ///< by service
  /// By broker and record.
  std::map<std::pair<std::string_view, std::uint64_t>, const Span*> publishes_;
};

}  // namespace

void write_otlp(const Run& run, std::ostream& out) { OtlpWriter(run).write(out); }

}  // namespace faultline
