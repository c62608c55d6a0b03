#include "sim/components/transport/settings.hpp"

#include <utility>

#include "sim/components/transport/sample_record.hpp"
#include "sim/core/text.hpp"

namespace faultline {

using namespace std::chrono_literals;

const ParameterTable<ConnectionSettings>& connection_parameters() {
  static const ParameterTable<ConnectionSettings> table{
      choice("protocol", &ConnectionSettings::protocol,
             "what carries requests and answers; without it each is a datagram of any size",
             {{"udp", Protocol::udp,
               "datagrams of 1,472 bytes at most: of a larger message all have to arrive"},
              {"http/1.1", Protocol::http_1_1,
               "TCP connections with one request at a time on each: as many as there are requests"},
              {"http/2", Protocol::http_2,
               "one TCP connection for all requests: behind a lost packet all of them wait"},
              {"http/3", Protocol::http_3,
               "one QUIC connection for all: only the request waits that has lost a packet"}}),
      choice(
          "tls", &ConnectionSettings::tls,
          "how connections are encrypted: not at all, if it is not given; those of HTTP/3 always "
          "are, with 1.3",
          {{"1.2", TlsVersion::tls_1_2, "two round trips more"},
           {"1.3", TlsVersion::tls_1_3, "one round trip more"}}),
      choice("resumption", &ConnectionSettings::resumption,
             "what another connection to the same node makes of the TLS session of an earlier one; "
             "nothing if it is not given",
             {{"session", Resumption::session,
               "no certificate and no signature again; with 1.2 a round trip less"},
              {"early_data", Resumption::early_data,
               "and the request goes with the first packet: no round trip for TLS"}}),
      integer(
          "limit", &ConnectionSettings::limit,
          "connections to one node at most with HTTP/1.1, the other requests wait; browsers have "
          "6; no bound if it is not given")
          .between(1, 1'000'000),
      duration(
          "keep_alive", &ConnectionSettings::keep_alive,
          "how long a connection stays open when nobody needs it: 0s, and each request has one "
          "of its own; for ever if it is not given"),
      duration(
          "lifetime", &ConnectionSettings::lifetime,
          "how old a connection is when it takes no more requests: the next one opens another; for "
          "ever if it is not given")
          .above(0ns),
      integer("initial_window", &ConnectionSettings::initial_window,
              "packets that may go before the first is acknowledged; 10 if it is not given (RFC "
              "6928)")
          .between(1, 1000),
      duration("signature", &ConnectionSettings::signature,
               "CPU time of a server for its signature in a full TLS handshake; 300us if it is not "
               "given (RSA with 2,048 bits; ECDSA takes a tenth)"),
      choice(
          "api", &ConnectionSettings::api,
          "how requests and answers are written; without it they have 32 bytes beside their data",
          {{"rest", Api::rest, "JSON, and a path for each thing"},
           {"graphql", Api::graphql, "JSON, with the fields that the query names"},
           {"grpc", Api::grpc, "messages of Protocol Buffers, over HTTP/2"}}),
      text("record", &ConnectionSettings::record,
           "of what data consists, by an example such as \"id: 150, name: 'chair', tags: [3, "
           "270]\"; of one text, if it is not given"),
      text("fields", &ConnectionSettings::fields,
           "what a query of GraphQL wants to know of a record, as in \"id, name\"; all, if it is "
           "not given"),
      number(
          "headers", &ConnectionSettings::headers, Unit::size,
          "cookies and the like that go with every request, beside the headers that the API needs")
          .between(1, 100'000),
      boolean(
          "stream", &ConnectionSettings::stream,
          "whether all requests of a connection are messages of one gRPC call: without headers, "
          "and answered one after the other"),
      number(
          "coding", &ConnectionSettings::coding, Unit::bandwidth,
          "how fast a core of a service writes or reads messages; in no time, if it is not given, "
          "and at a workload's own clients")
          .between(1.0, 1e13),
  };
  return table;
}

namespace {

class Complaints {
 public:
  explicit Complaints(const ConnectionSettings& settings) : settings_(settings) {}

  std::vector<ConnectionProblem> all() {
    if (settings_.connects()) {
      about_connection();
    } else {
      about_datagrams();
    }
    if (settings_.api) {
      about_api();
    } else {
      about_no_api();
    }
    return std::move(problems_);
  }

 private:
  void refuse(bool given, const char* parameter, const std::string& message) {
    if (given) problems_.push_back({parameter, message});
  }

  void about_datagrams() {
    const char* const message =
        settings_.protocol ? "datagrams have no connection (http/1.1, http/2 or http/3)"
                           : "there is no connection that this could be of (give its protocol)";
    refuse(settings_.tls.has_value(), "tls", message);
    refuse(settings_.resumption.has_value(), "resumption", message);
    refuse(settings_.limit.has_value(), "limit", message);
    refuse(settings_.keep_alive.has_value(), "keep_alive", message);
    refuse(settings_.lifetime.has_value(), "lifetime", message);
    refuse(settings_.initial_window.has_value(), "initial_window", message);
    refuse(settings_.signature.has_value(), "signature", message);
    refuse(settings_.api.has_value(), "api", message);
  }

  void about_connection() {
    refuse(settings_.limit && settings_.protocol != Protocol::http_1_1, "limit",
           "one connection takes all requests (leave it out, or use http/1.1)");
    refuse(settings_.protocol == Protocol::http_3 && settings_.tls == TlsVersion::tls_1_2, "tls",
           "HTTP/3 has TLS 1.3 built in (leave it out)");
    if (!settings_.tls_in_use()) {
      refuse(settings_.resumption.has_value(), "resumption",
             "there is no TLS session to resume (give tls)");
      refuse(settings_.signature.has_value(), "signature", "nobody signs without TLS (give tls)");
    }
    refuse(settings_.tls == TlsVersion::tls_1_2 && settings_.resumption == Resumption::early_data,
           "resumption", "TLS 1.2 has no early data (session, or TLS 1.3)");
  }

  void about_no_api() {
    const char* const message = "nothing is said of how messages are written (give api)";
    refuse(settings_.record.has_value(), "record", message);
    refuse(settings_.fields.has_value(), "fields", message);
    refuse(settings_.headers.has_value(), "headers", message);
    refuse(settings_.stream.has_value(), "stream", message);
    refuse(settings_.coding.has_value(), "coding", message);
  }

  void about_api() {
    refuse(settings_.api == Api::grpc && settings_.protocol != Protocol::http_2, "api",
           "gRPC needs http/2");
    refuse(settings_.stream && settings_.api != Api::grpc, "stream",
           "each request has its answer (leave it out, or use grpc)");
    refuse(settings_.fields && settings_.api != Api::graphql, "fields",
           "answers have all that there is (leave it out, or use graphql)");
    refuse(settings_.fields && !settings_.record, "fields",
           "nobody knows what a record has (give record)");
    if (!settings_.record) return;
    const char* parameter = "record";
    try {
      const SampleRecord record(*settings_.record);
      parameter = "fields";
      if (settings_.fields) record.only(*settings_.fields);
    } catch (const BadValue& error) {
      refuse(true, parameter, error.what());
    }
  }

  const ConnectionSettings& settings_;
  std::vector<ConnectionProblem> problems_;
};

}  // namespace

std::vector<ConnectionProblem> problems_of(const ConnectionSettings& settings) {
  return Complaints(settings).all();
}

}  // namespace faultline
