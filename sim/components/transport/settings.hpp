// How clients connect to a service, and services to those behind them. Every workload has these
// parameters as "connection", every model that calls others under the same names with the prefix
// "connection_". None of them has a value unless the scenario gives one: then messages are
// datagrams, each by itself, and whoever gets no answer asks again.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/parameters.hpp"
#include "sim/engine/topology.hpp"

namespace faultline {

enum class Protocol : std::uint8_t { udp, http_1_1, http_2, http_3 };
enum class TlsVersion : std::uint8_t { tls_1_2, tls_1_3 };
/// What a client makes of a TLS session that it had with the same server before.
enum class Resumption : std::uint8_t { session, early_data };

/// For what requests and answers are written (encoding.hpp).
enum class Api : std::uint8_t { rest, graphql, grpc };

/// See connection_parameters() for meanings, ranges and defaults in words.
struct ConnectionSettings {
  std::optional<Protocol> protocol{};
  std::optional<TlsVersion> tls{};
  std::optional<Resumption> resumption{};
  std::optional<std::int64_t> limit{};
  std::optional<Duration> keep_alive{};
  std::optional<Duration> lifetime{};
  std::optional<std::int64_t> initial_window{};
  std::optional<Duration> signature{};
  std::optional<Api> api{};
  std::optional<std::string> record{};
  std::optional<std::string> fields{};
  std::optional<Bytes> headers{};
  std::optional<bool> stream{};
  std::optional<double> coding{};  ///< bytes a second

  /// Datagrams have no connection.
  bool connects() const { return protocol && protocol != Protocol::udp; }
  /// HTTP/3 has no other.
  std::optional<TlsVersion> tls_in_use() const {
    return protocol == Protocol::http_3 ? TlsVersion::tls_1_3 : tls;
  }
  Duration signature_work() const { return signature.value_or(std::chrono::microseconds(300)); }
};
const ParameterTable<ConnectionSettings>& connection_parameters();

struct ConnectionProblem {
  std::string parameter;
  std::string message;  ///< what is wrong (what would be right)
};
/// What does not go together.
std::vector<ConnectionProblem> problems_of(const ConnectionSettings& settings);

}  // namespace faultline
