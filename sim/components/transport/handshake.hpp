// What client and server have to tell each other before the first request can go.
//
// They talk by turns, the client first; what one of them says at once is a *flight*. A flight of
// the server that the client has to wait for costs a round trip:
//
//     TCP                            1   SYN, SYN-ACK (RFC 9293, section 3.5)
//     TLS 1.2 on it                 +2   hello and certificate, then keys (RFC 5246, section 7.3)
//     TLS 1.2, resumed              +1   both have the keys still
//     TLS 1.3 on it                 +1   the client guesses what keys will do (RFC 8446, section 2)
//     TLS 1.3, resumed              +1   the same, without certificate and signature
//     TLS 1.3, early data           +0   the request goes along with the hello (section 2.3)
//     QUIC                           1   TLS 1.3 in its first packets (RFC 9001, section 4)
//     QUIC, early data               0
//
// Early data can be sent again by whoever has recorded it: it is for requests that do no harm
// twice. Sizes are what is usual with a chain of two certificates; only that chain takes several
// packets.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

#include "sim/components/transport/settings.hpp"
#include "sim/engine/topology.hpp"

namespace faultline {

struct Flight {
  Bytes size = 0;
  bool signs = false;  ///< the server proves with it who it is
};

struct Handshake {
  std::vector<Flight> flights;  ///< by turns, the client first
  /// Flights of the server that the client waits for; what it has to say goes behind its next one.
  std::size_t round_trips = 0;

  /// Whether the server has to prove who it is.
  bool signs() const {
    return std::any_of(flights.begin(), flights.end(),
                       [](const Flight& flight) { return flight.signs; });
  }
};

/// `resumes`: client and server had a session before. Precondition: the protocol has connections.
inline Handshake handshake(const ConnectionSettings& settings, bool resumes) {
  constexpr Flight hello{300};
  constexpr Flight certificate{3000, true};
  constexpr Flight agreed{200};
  constexpr Flight finished{80};
  Handshake all;
  if (settings.protocol != Protocol::http_3) all = {{Flight{}, Flight{}}, 1};
  const auto tls = settings.tls_in_use();
  if (!tls) return all;
  const bool resumed = resumes && settings.resumption;
  const auto add = [&all](std::initializer_list<Flight> flights, std::size_t round_trips) {
    all.flights.insert(all.flights.end(), flights);
    all.round_trips += round_trips;
  };
  if (!resumed && tls == TlsVersion::tls_1_2) {
    add({hello, certificate, agreed, finished}, 2);
  } else if (!resumed) {
    add({hello, certificate, finished}, 1);
  } else {
    add({hello, agreed, finished}, settings.resumption == Resumption::early_data ? 0 : 1);
  }
  return all;
}

}  // namespace faultline
