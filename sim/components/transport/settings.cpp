#include "sim/components/transport/settings.hpp"

#include <utility>

#include "sim/components/transport/sample_record.hpp"
#include "sim/core/text.hpp"

namespace faultline {

using namespace std::chrono_literals;

const ParameterTable<ConnectionSettings>& connection_parameters() {
  static const ParameterTable<ConnectionSettings> table{
      choice("protocol", &ConnectionSettings::protocol,
             "transport protocol; by default each message is one datagram of any size",
             {{"udp", Protocol::udp,
               "datagrams of at most 1,472 bytes; a larger message is lost if any fragment is"},
              {"http/1.1", Protocol::http_1_1,
               "TCP with one request at a time per connection; concurrent requests open more "
               "connections"},
              {"http/2", Protocol::http_2,
               "one multiplexed TCP connection; a lost packet delays all requests (head-of-line "
               "blocking)"},
              {"http/3", Protocol::http_3,
               "one QUIC connection; a lost packet delays only its own request"}}),
      choice("tls", &ConnectionSettings::tls,
             "TLS version; no TLS by default, except that HTTP/3 always uses 1.3",
             {{"1.2", TlsVersion::tls_1_2, "the handshake adds two round trips"},
              {"1.3", TlsVersion::tls_1_3, "the handshake adds one round trip"}}),
      choice("resumption", &ConnectionSettings::resumption,
             "TLS session resumption on later connections to the same node; off by default",
             {{"session", Resumption::session,
               "skips the certificate and the signature; with TLS 1.2 it also saves a round trip"},
              {"early_data", Resumption::early_data,
               "0-RTT: as session, and the request goes with the first packet, so TLS adds no "
               "round trip"}}),
      integer("limit", &ConnectionSettings::limit,
              "HTTP/1.1: maximum connections to one node; further requests wait; browsers use 6; "
              "unlimited by default")
          .between(1, 1'000'000),
      duration("keep_alive", &ConnectionSettings::keep_alive,
               "how long an idle connection stays open; with 0s each request opens its own; "
               "unlimited by default (nginx: keepalive_timeout)"),
      duration("lifetime", &ConnectionSettings::lifetime,
               "age at which a connection takes no more requests and is replaced; unlimited by "
               "default (nginx: keepalive_time)")
          .above(0ns),
      integer("initial_window", &ConnectionSettings::initial_window,
              "initial congestion window in packets; 10 by default (RFC 6928)")
          .between(1, 1000),
      duration("signature", &ConnectionSettings::signature,
               "server CPU time for the signature in a full TLS handshake; 300us by default "
               "(RSA-2048; ECDSA takes a tenth)"),
      choice("api", &ConnectionSettings::api,
             "API style and encoding; by default a message takes its data plus 32 bytes",
             {{"rest", Api::rest, "JSON, with one URL path per resource"},
              {"graphql", Api::graphql, "JSON, with only the fields that the query selects"},
              {"grpc", Api::grpc, "Protocol Buffers over HTTP/2"}}),
      text("record", &ConnectionSettings::record,
           "a sample record that sets the encoded size, as in \"id: 150, name: 'chair', tags: [3, "
           "270]\"; one string by default"),
      text("fields", &ConnectionSettings::fields,
           "graphql: the record's fields that a query selects, as in \"id, name\"; all by default"),
      number("headers", &ConnectionSettings::headers, Unit::size,
             "size of cookies and other extra headers on every request")
          .between(1, 100'000),
      boolean("stream", &ConnectionSettings::stream,
              "grpc: send a connection's requests as messages of one streaming call, without "
              "headers and with responses in order"),
      number("coding", &ConnectionSettings::coding, Unit::bandwidth,
             "serialisation speed per core of a service; free by default, and always free for a "
             "workload's clients")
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
        settings_.protocol ? "UDP has no connections (use http/1.1, http/2 or http/3)"
                           : "has no effect without a connection (set the connection's protocol)";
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
           "applies only to HTTP/1.1, since the others multiplex one connection (remove it, or use "
           "http/1.1)");
    refuse(settings_.protocol == Protocol::http_3 && settings_.tls == TlsVersion::tls_1_2, "tls",
           "HTTP/3 always uses TLS 1.3 (remove it)");
    if (!settings_.tls_in_use()) {
      refuse(settings_.resumption.has_value(), "resumption",
             "there is no TLS session to resume (set tls)");
      refuse(settings_.signature.has_value(), "signature", "has no effect without TLS (set tls)");
    }
    refuse(settings_.tls == TlsVersion::tls_1_2 && settings_.resumption == Resumption::early_data,
           "resumption", "TLS 1.2 has no early data (use session, or TLS 1.3)");
  }

  void about_no_api() {
    const char* const message = "has no effect without an API style (set api)";
    refuse(settings_.record.has_value(), "record", message);
    refuse(settings_.fields.has_value(), "fields", message);
    refuse(settings_.headers.has_value(), "headers", message);
    refuse(settings_.stream.has_value(), "stream", message);
    refuse(settings_.coding.has_value(), "coding", message);
  }

  void about_api() {
    refuse(settings_.api == Api::grpc && settings_.protocol != Protocol::http_2, "api",
           "gRPC needs HTTP/2 (set the protocol to http/2)");
    refuse(settings_.stream && settings_.api != Api::grpc, "stream",
           "applies only to gRPC (remove it, or use grpc)");
    refuse(settings_.fields && settings_.api != Api::graphql, "fields",
           "applies only to GraphQL (remove it, or use graphql)");
    refuse(settings_.fields && !settings_.record, "fields",
           "needs a sample record to select from (set record)");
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
