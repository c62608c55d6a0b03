#include "tools/import/conventions.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include <fmt/format.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/random.hpp"

#include "tools/import/names.hpp"
#include "tools/import/statements.hpp"

namespace faultline::traces {
namespace {

using Names = std::initializer_list<std::string_view>;

/// The value of the first of `keys` that has one.
std::string_view first_value(std::span<const Attribute> attributes, Names keys) {
  for (const std::string_view key : keys) {
    for (const auto& [name, value] : attributes) {
      if (name == key && !value.empty()) return value;
    }
  }
  return {};
}

bool mentions(std::string_view text, Names parts) {
  return std::ranges::any_of(parts, [&](std::string_view part) { return text.contains(part); });
}

std::uint32_t fingerprint(std::string_view text) {
  return text.empty() ? 0 : static_cast<std::uint32_t>(RandomStream(0, text).next()) | 1U;
}

Verb verb_of(const std::string& command, bool of_cache) {
  if (!of_cache && is_one_of(command, {"begin", "begin_tx", "start"})) return Verb::begin;
  if (!of_cache && is_one_of(command, {"commit", "rollback", "end"})) return Verb::commit;
  if (of_cache && is_one_of(command, {"del", "delete", "unlink", "hdel"})) return Verb::remove;
  if (of_cache && (mentions(command, {"set"}) || command == "put")) return Verb::set;
  const bool writes =
      mentions(command,
               {"insert", "update", "upsert",      "del",  "merge", "replace", "put",
                "write",  "modify", "save",        "add",  "incr",  "decr",    "push",
                "pop",    "rem",    "transaction", "eval", "fcall", "expire",  "upload"}) ||
      is_one_of(command, {"index", "reindex", "bulk", "batch", "create", "copy_from", "copyfrom"});
  return writes ? Verb::write : Verb::read;
}

bool names_load_generator(std::string_view service) {
  const std::string words = "-" + in_lower_case(service);
  for (const char* name : {"load-generator", "load_generator", "loadgen", "locust"}) {
    const std::size_t at = words.find(name);
    if (at != std::string::npos && (words[at - 1] < 'a' || words[at - 1] > 'z')) return true;
  }
  return service == "k6";
}

/// "web" of a Deployment's pod "web-7d4b9c6f5d-x2k8p" and of a StatefulSet's "web-0".
std::string_view workload_of_pod(std::string_view pod) {
  const auto parts = words_in(pod, "-");
  pod = pod.substr(0, pod.rfind('-'));
  if (parts.size() < 2) return {};
  if (parts.back().size() != 5) return finite_number(parts.back()) ? pod : "";
  const std::string_view hash = parts[parts.size() - 2];
  const bool has_hash = hash.size() > 5 && hash.find_first_of("aeiou") == std::string::npos;
  return has_hash ? pod.substr(0, pod.rfind('-')) : pod;
}

/// Whether a gRPC status, as a number or a name, is a failure. The server's errors are, and so is
/// RESOURCE_EXHAUSTED, like HTTP's 429. OK and CANCELLED leave it to the span's own status.
std::optional<bool> is_rpc_failure(std::string_view status) {
  std::string code = in_lower_case(status);
  std::erase(code, '_');
  if (is_one_of(code, {"2", "unknown", "4", "deadlineexceeded", "8", "resourceexhausted", "12",
                       "unimplemented", "13", "internal", "14", "unavailable", "15", "dataloss"})) {
    return true;
  }
  if (is_one_of(code, {"3", "invalidargument", "5", "notfound", "6", "alreadyexists", "7",
                       "permissiondenied", "9", "failedprecondition", "10", "aborted", "11",
                       "outofrange", "16", "unauthenticated"})) {
    return false;
  }
  return std::nullopt;
}

/// The value of `key` in OpenTelemetry's entry of a W3C tracestate.
std::string_view tracestate_value(std::string_view state, std::string_view key) {
  for (const std::string_view entry : words_in(state, ", \t")) {
    if (!entry.starts_with("ot=")) continue;
    for (const std::string_view field : words_in(entry.substr(3), ";")) {
      if (field.starts_with(key)) return field.substr(key.size());
    }
  }
  return {};
}

bool names_probe(const std::string& endpoint) {
  if (endpoint.contains('{')) return false;
  const std::string name = in_lower_case(endpoint);
  const std::string path = name.substr(std::min(name.find('/'), name.size()));
  const std::string last = name.substr(name.rfind('/') + 1);
  const auto names_health = [](std::string_view word) {
    return is_one_of(word,
                     {"health", "healthz", "_health", "_healthz", "healthcheck", "health-check",
                      "health_check", "readyz", "livez", "readiness", "liveness"});
  };
  const auto segments = words_in(path, "/");
  return names_health(last) ||
         (segments.size() > 1 && names_health(segments[segments.size() - 2]) &&
          is_one_of(last, {"live", "ready", "started", "startup"})) ||
         mentions(path, {"/actuator/health/", "/actuator/prometheus"}) ||
         is_one_of(path, {"/metrics", "/q/metrics", "/stats/prometheus", "/ready", "/-/ready",
                          "/-/healthy"});
}

class SpanReader {
 public:
  explicit SpanReader(const RawSpan& span) : span_(span), name_(in_lower_case(span.name)) {}

  SpanMeaning read() {
    read_service();
    read_process();
    read_sampler();
    type_.peer = get({"service.peer.name", "peer.service"});
    if (span_.kind == Kind::server || !(read_messaging() || read_query())) {
      read_request();
      read_probe();
    }
    // A 404 or a 401 is an answer, although clients mark it as an error.
    const auto status = finite_number(get({"http.response.status_code", "http.status_code"}));
    const bool is_answer = status >= 400 && status < 500 && status != 429;
    meaning_.failed = is_rpc_failure(rpc_status())
                          .value_or(!is_answer && (span_.failed || status >= 429 ||
                                                   !get({"error.type"}).empty()));
    const std::string code = in_lower_case(rpc_status());
    meaning_.answered =
        code.empty() ? status > 0 && status != 408 && status != 504
                     : !is_one_of(code, {"1", "4"}) && !mentions(code, {"cancel", "deadline"});
    return std::move(meaning_);
  }

 private:
  using Kind = RawSpan::Kind;

  std::string_view get(Names keys) const { return first_value(span_.attributes, keys); }
  /// Zipkin's format has no resource, so exporters copy it into the tags.
  std::string_view resource(Names keys) const {
    const std::string_view value = first_value(span_.resource, keys);
    const bool has_resource = !span_.resource.empty() && span_.resource.back().first != "ip";
    return has_resource || !value.empty() ? value : get(keys);
  }

  std::string_view rpc_status() const {
    const std::string_view status =
        get({"rpc.grpc.status_code", "grpc.status_code", "rpc.connect_rpc.error_code"});
    const bool has_grpc_codes =
        is_one_of(get({"rpc.system.name", "rpc.system"}), {"grpc", "connectrpc", "connect_rpc"});
    return status.empty() && has_grpc_codes ? get({"rpc.status_code", "rpc.response.status_code"})
                                            : status;
  }

  void read_service() {
    TracedResource& own = meaning_.resource;
    // A sidecar's spans belong to the service that it stands beside.
    own.name = get({"istio.canonical_service"});
    own.cluster_namespace = get({"istio.namespace"});
    if (own.name.empty()) {
      own.name = span_.service;
      own.name_space = resource({"service.namespace"});
      own.cluster_namespace = resource({"k8s.namespace.name"});
    }
    own.workload = resource({"k8s.deployment.name", "k8s.statefulset.name", "k8s.daemonset.name"});
    if (own.workload.empty()) own.workload = workload_of_pod(resource({"k8s.pod.name"}));
    if (own.name.starts_with("unknown_service") && !own.workload.empty()) own.name = own.workload;
    own.environment = resource({"deployment.environment.name", "deployment.environment"});
    type_.service = own.name;
    type_.language = resource({"telemetry.sdk.language"});
    type_.is_user = type_.language == "webjs" || !get({"faultline.session"}).empty() ||
                    names_load_generator(span_.service);
  }

  void read_process() {
    const std::string_view instance = resource({"service.instance.id"});
    const std::string_view pid = resource({"process.pid"});
    std::string_view place = resource({"k8s.pod.name", "k8s.pod.uid", "container.id"});
    meaning_.resource.in_container = !place.empty();
    if (place.empty()) place = resource({"host.name", "host.id", "hostname", "ip", "ipv4"});
    meaning_.instance =
        fingerprint(fmt::format("{}{}{}{}", instance, place, pid.empty() ? "" : " ", pid));
    // Instances on one host may be containers, unless they give their process ids.
    if (meaning_.resource.in_container || !pid.empty()) meaning_.replica = fingerprint(place);
  }

  void read_sampler() {
    double probability = 0;
    const std::string_view digits = tracestate_value(get({"w3c.tracestate"}), "th:");
    if (!digits.empty() && digits.size() <= 14) {
      // The share of traces that are rejected, as a hexadecimal fraction.
      std::uint64_t threshold = 0;
      if (std::from_chars(digits.begin(), digits.end(), threshold, 16).ptr != digits.end()) return;
      probability = 1 - static_cast<double>(threshold) / std::pow(16, digits.size());
    } else if (const auto exponent =
                   finite_number(tracestate_value(get({"w3c.tracestate"}), "p:"))) {
      probability = std::exp2(-*exponent);  // This is the earlier draft, OTEP 168.
    } else if (get({"sampler.type"}) == "probabilistic") {
      probability = finite_number(get({"sampler.param"})).value_or(0);
    }
    if (probability >= 1e-6 && probability <= 1) meaning_.weight = 1 / probability;
  }

  void read_address() {
    const std::string_view host = get({"server.address", "net.peer.name", "peer.hostname"});
    const std::string_view port = get({"server.port", "net.peer.port", "peer.port"});
    type_.address = host.empty() ? authority_of(get({"url.full", "http.url"})) : host;
    if (!host.empty() && !is_default_port(port)) type_.address.append(":").append(port);
    // Some libraries put an address where the logical name belongs.
    if (type_.address.empty() && mentions(type_.peer, {".", ":"})) type_.address = type_.peer;
  }

  bool read_messaging() {
    type_.system = in_lower_case(get({"messaging.system"}));
    const std::string_view stated = get({"messaging.operation.type", "messaging.operation"});
    const std::string_view operation = stated.empty() ? get({"messaging.operation.name"}) : stated;
    if (is_one_of(operation, {"settle", "ack", "nack", "commit"})) return true;  // self time
    if (span_.kind == Kind::producer || is_one_of(operation, {"create", "send", "publish"})) {
      type_.role = Role::producer;
      type_.only_creates = operation == "create";
    } else if (stated == "receive" || operation == "poll" ||
               (span_.kind == Kind::consumer ? name_ == "poll" : operation == "receive")) {
      type_.role = Role::poll;
    } else if (span_.kind == Kind::consumer || operation == "process") {
      type_.role = Role::consumer;
    } else {
      return !type_.system.empty();
    }
    const double batch =
        finite_number(get({"messaging.batch.message_count"})).value_or(span_.links);
    if (!type_.only_creates)
      meaning_.messages = static_cast<std::uint16_t>(std::clamp(batch, 1.0, 65'535.0));
    if (type_.system.empty()) type_.system = get({"kafka.topic"}).empty() ? type_.peer : "kafka";
    std::string_view topic = get({"messaging.destination.template", "messaging.destination.name",
                                  "messaging.destination", "messaging.source.name", "kafka.topic",
                                  "rabbit.exchange", "message_bus.destination"});
    const std::string_view key = get({"messaging.rabbitmq.destination.routing_key",
                                      "messaging.rabbitmq.routing_key", "rabbit.routing_key"});
    const bool is_default_exchange = is_one_of(topic, {"", "<default>", "amq.default"});
    if (is_default_exchange) topic = key;
    type_.group = get({"messaging.consumer.group.name", "messaging.destination.subscription.name",
                       "messaging.kafka.consumer.group", "messaging.kafka.consumer_group",
                       "messaging.eventhubs.consumer.group", "messaging.rocketmq.client_group",
                       "messaging.servicebus.destination.subscription_name", "rabbit.queue"});
    const bool is_queue = is_default_exchange || mentions(type_.system, {"sqs"});
    const auto partition = finite_number(
        get({"messaging.destination.partition.id", "messaging.kafka.destination.partition",
             "messaging.kafka.source.partition", "messaging.kafka.partition"}));
    if (partition >= 0 && partition < 10'000)
      meaning_.key = static_cast<std::uint32_t>(*partition + 1);
    const bool is_temporary = get({"messaging.destination.temporary", "messaging.temp_destination",
                                   "messaging.destination.anonymous"}) == "true";
    type_.name = is_temporary ? "temporary" : topic_template(topic);
    if (type_.group.empty() && is_queue && !topic.empty()) type_.group = type_.name;
    if (!is_temporary && (type_.system == "rabbitmq" || !key.empty())) read_routing(topic, key);
    return true;
  }

  /// RabbitMQ's destination is "exchange:key:queue", or the exchange in older conventions.
  void read_routing(std::string_view destination, std::string_view key) {
    const auto parts = words_in(destination, ":");
    if (parts.empty()) return;
    if (key.empty() && parts.size() > 1) key = parts[1];
    type_.full_name = topic_template(parts[0]);
    if (!key.empty() && key != parts[0]) type_.full_name += ":" + topic_template(key);
    if (parts.size() > 2 && type_.group.empty()) type_.group = parts.back();
  }

  std::string database_system() const {
    const std::string_view named = get({"db.system.name", "db.system", "db.type"});
    if (named == "postgres") return "postgresql";
    if (is_one_of(in_lower_case(named.empty() ? get({"rpc.service", "aws.service"}) : named),
                  {"s3", "aws.s3", "amazon s3", "amazons3"}) ||
        !get({"aws.s3.bucket"}).empty())
      return "s3";
    if (!named.empty()) return in_lower_case(named);
    if (!get({"cassandra.keyspace", "cassandra.query", "cassandra.data_center"}).empty())
      return "cassandra";
    if (!get({"redis.command"}).empty()) return "redis";
    if (is_cache_system(type_.peer) || is_one_of(type_.peer, {"mysql", "postgres", "postgresql"})) {
      return type_.peer;
    }
    return get({"sql.query", "jdbc.query", "jdbc.query[0]"}).empty() ? "" : "sql";
  }

  /// H2, HSQLDB and Derby can also run as servers.
  bool is_embedded_database() const {
    if (type_.system.starts_with("sqlite")) return true;
    if (!is_one_of(type_.system, {"h2", "h2database", "hsqldb", "derby"})) return false;
    const std::string_view url = get({"db.connection_string", "db.url"});
    return url.empty() ? get({"server.address", "net.peer.name", "peer.hostname"}).empty()
                       : mentions(url, {":mem", ":file:"}) || !mentions(url, {"//"});
  }

  bool read_query() {
    type_.system = database_system();
    type_.in_process = is_embedded_database();
    if (type_.in_process) return true;
    const std::string_view text = get({"db.query.text", "db.statement", "sql.query", "jdbc.query",
                                       "jdbc.query[0]", "cassandra.query"});
    const bool waits =
        mentions(name_, {"pool.connect", "pool.acquire", "datasource.getconnection"}) ||
        (!type_.system.empty() && text.empty() && mentions(name_, {"connect", "acquire"}));
    if (is_one_of(name_, {"transaction.commit", "transaction.rollback"})) {  // Hibernate's
      type_.role = Role::query;
      type_.verb = Verb::commit;
      return true;
    }
    if (type_.system.empty() && !waits) return false;
    type_.role = waits ? Role::pool_wait : Role::query;
    read_address();
    const std::string statement = in_lower_case(after_comments(text).substr(0, 1000));
    const auto words = words_in(statement, " \t\r\n;(");
    std::string command =
        in_lower_case(get({"db.operation.name", "db.operation", "redis.command"}));
    if (command.empty() && type_.system == "s3")
      command = in_lower_case(get({"rpc.method", "aws.operation"}));
    if (command.empty()) command = words.empty() ? named_command() : words[0];
    if (words.size() > 1 && words[1] == "to") command = "savepoint";  // ROLLBACK TO
    const bool waits_for_tasks = is_one_of(command, {"brpop", "blpop", "bzpopmin", "blmove"});
    if (waits_for_tasks || is_one_of(named_command(), {"prepare", "rows", "reset_session"})) {
      type_.role = waits_for_tasks ? Role::poll : Role::internal;
      type_.name = "tasks";
      return true;
    }
    const bool is_cache = is_cache_system(type_.system);
    type_.verb = verb_of(command, is_cache);
    if (!is_cache) {
      if (type_.verb != Verb::write && statement_writes(text.empty() ? command : text))
        type_.verb = Verb::write;
      read_table(words);
    } else if (type_.verb == Verb::read && !mentions(command, {"get"})) {
      type_.table = meaning_.key = fingerprint(command);  // No refill can follow such a read.
    } else if (words.size() > 1 && words[1] != "?" && !words[1].starts_with('[')) {
      meaning_.key = fingerprint(words[1]);
      const std::size_t prefix = words[1].find_first_of(":_/");
      if (prefix < 24) type_.table = fingerprint(name_template(words[1].substr(0, prefix)));
    }
    return true;
  }

  /// "commit" of "sql.tx.commit" or "COMMIT shop".
  std::string named_command() const {
    const std::string word = name_.substr(0, name_.find(' '));
    return word.substr(word.find_last_of(".:") + 1);
  }

  void read_table(const std::vector<std::string_view>& words) {
    std::string_view table = get({"db.collection.name", "db.sql.table", "db.mongodb.collection"});
    for (std::size_t i = 1; table.empty() && i < words.size(); ++i) {
      if (is_one_of(words[i - 1], {"from", "into", "update"})) table = words[i];
    }
    type_.table = fingerprint(name_template(table.substr(table.rfind('.') + 1)));
  }

  bool is_connection_setup() const {
    return get({"rpc.method"}).empty() &&
           (name_.starts_with("dns") || name_.ends_with("handshake") ||
            is_one_of(named_command(), {"connect", "resolve", "getconn", "dns", "tls"}));
  }

  /// Returns the span's kind, which some of Envoy's tracers leave out.
  Kind read_proxy() {
    const std::string_view cluster = get({"upstream_cluster", "upstream_cluster.name"});
    if (get({"component"}) != "proxy" || (cluster.empty() && get({"response_flags"}).empty()))
      return span_.kind;
    // Istio and Consul mark their sidecars.
    const bool is_sidecar = get({"node_id"}).starts_with("sidecar~") ||
                            cluster.starts_with("inbound|") || cluster == "local_app";
    type_.proxy = is_sidecar ? Proxy::sidecar : Proxy::gateway;
    if (!is_sidecar) type_.upstream = fingerprint(cluster);
    if (span_.kind == Kind::server || span_.kind == Kind::client) return span_.kind;
    const bool is_egress = name_.starts_with("egress ") || name_.ends_with(" egress") ||
                           cluster.starts_with("outbound|");
    return is_egress ? Kind::client : Kind::server;
  }

  /// Names it after a path that ends in /package.Service/Method, which has no ids.
  bool read_rpc_path(std::string_view path) {
    path = path.substr(0, path.find('?'));
    const bool is_grpc = !rpc_status().empty() || !get({"grpc.path"}).empty();
    const std::string_view rpc = rpc_in_path(path, is_grpc);
    if (rpc.empty() || !is_one_of(http_method(), {"", "POST "})) return false;
    path.remove_suffix(rpc.size());
    const auto prefix_of = type_.source == NameSource::route ? route_template : path_template;
    std::string name = path.empty() && type_.source == NameSource::span
                           ? ""
                           : prefix_of(path, NumberedWords::masked);
    if (name.size() > 1) name += '/';
    if (type_.source != NameSource::span) name.insert(0, http_method());
    type_.name = shortened_name(name.append(rpc));
    if (type_.source == NameSource::path ||
        (type_.source == NameSource::span && type_.role == Role::server))
      type_.source = NameSource::rpc_path;
    return true;
  }

  void read_request() {
    const Kind kind = read_proxy();
    if (kind == Kind::server) {
      type_.role = Role::server;
      type_.peer.clear();
    } else if (kind == Kind::client && !is_connection_setup()) {
      type_.role = Role::client;
      read_address();
      if (type_.address.empty()) type_.address = get({"upstream_cluster"});  // Envoy's
    }
    if (const std::string_view rpc = get({"rpc.method", "grpc.method"}); !rpc.empty()) {
      type_.source = NameSource::route;
      const std::string name = fmt::format("{}/{}", get({"rpc.service"}), rpc);
      type_.name = shortened_name(name.substr(std::min(name.find_first_not_of('/'), name.size())));
      return;
    }
    const auto words = words_in(span_.name, " ");
    std::string_view route = get({"http.route", "url.template"});
    std::string_view path = get({"url.path", "http.target", "http.path", "url.full", "http.url"});
    if (words.size() == 2 && words[1].starts_with('/')) {
      if (route.empty() && mentions(words[1], {"/{", "/:", "/<"})) route = words[1];
      if (path.empty()) path = words[1];
    }
    const bool has_route = !route.empty() && !(route.starts_with("/*") && !path.empty());
    std::string_view text = span_.name;
    type_.source = NameSource::span;
    if (has_route) {
      text = route;
      type_.source = NameSource::route;
    } else if (!path.empty()) {
      text = path;
      type_.source = NameSource::path;
    }
    if (read_rpc_path(text)) return;
    const auto named = [&](NumberedWords numbered) {
      if (type_.source == NameSource::span) return name_template(span_.name, numbered);
      return http_method() +
             (has_route ? route_template(route, numbered) : path_template(path, numbered));
    };
    type_.name = named(NumberedWords::masked);
    std::string full = mentions(type_.name, {"{id}"}) ? named(NumberedWords::kept) : type_.name;
    std::string_view method = get({"http.request.method", "http.method"});
    if (method.empty() && words.size() > 1 && words[0] == "HTTP") method = words[1];
    if (!in_lower_case(full).starts_with(in_lower_case(method))) {
      full = shortened_name(name_template(method) + " " + full);
    }
    if (full != type_.name) type_.full_name = std::move(full);
  }

  void read_probe() {
    if (mentions(type_.name, {"grpc.health."})) type_.probe = ProbeEvidence::name;
    if (!is_one_of(http_method(), {"", "GET ", "HEAD ", "OPTIONS "})) return;
    const std::string agent =
        in_lower_case(get({"user_agent.original", "http.user_agent", "user_agent"}));
    if (mentions(agent, {"kube-probe/", "prometheus/", "elb-healthchecker/", "googlehc/",
                         "envoy/hc", "consul health check", "route53-health", "vm_promscrape"})) {
      type_.probe = ProbeEvidence::user_agent;
    } else if (!agent.starts_with("mozilla/") && names_probe(type_.name)) {
      type_.probe = ProbeEvidence::name;
    }
  }

  /// Returns the method and a space, or an empty string.
  std::string http_method() const {
    const std::string given = in_lower_case(get({"http.request.method", "http.method"}));
    const std::string word = (given.empty() ? name_.substr(0, name_.find(' ')) : given) + " ";
    for (const char* method : {"GET ", "POST ", "PUT ", "PATCH ", "DELETE ", "HEAD ", "OPTIONS "}) {
      if (word == in_lower_case(method)) return method;
    }
    return "";
  }

  const RawSpan& span_;
  const std::string name_;  ///< in lower case
  SpanMeaning meaning_;
  SpanType& type_ = meaning_.type;
};

}  // namespace

SpanMeaning meaning_of(const RawSpan& span) { return SpanReader(span).read(); }

bool is_default_port(std::string_view port) {
  return is_one_of(port,
                   {"", "80", "443", "1433", "3306", "5432", "6379", "9042", "11211", "27017"});
}

bool is_cache_system(const std::string& system) {
  return is_one_of(system, {"redis", "valkey", "memcached", "memcache"});
}

}  // namespace faultline::traces
