// Names and addresses: what is asked of a name server, and what it answers.
//
// The name of a service is a service, too, whose model knows addresses and no data. Whoever has it
// in front of him asks it where to go, and then goes there himself (resolver.hpp).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "sim/core/time.hpp"
#include "sim/engine/topology.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

/// Of a name, which others may keep for `ttl`. Sizes are those of RFC 1035: a header and a question
/// of 40 bytes, 16 for each address.
struct Addresses {
  static constexpr std::string_view name = "addresses";
  static constexpr std::size_t most = 8;  ///< in one answer

  enum class Of : std::uint8_t {
    servers,       ///< who has what the name stands for; if there is none, this is to be kept, too
    name_servers,  ///< who knows more: a referral
    nobody         ///< it could not be found out, which nobody keeps
  };

  std::array<EndpointId, most> all{};
  std::uint8_t count = 0;
  Of of = Of::servers;
  bool stale = false;  ///< they should have been asked for anew, and nobody answered (RFC 8767)
  Duration ttl{0};

  /// Precondition: there are less than `most`.
  void add(EndpointId node) { all[count++] = node; }
  std::span<const EndpointId> nodes() const { return {all.data(), count}; }
  Bytes bytes() const { return 40 + 16 * Bytes{count}; }
};

/// Asks a name server for its addresses.
struct AddressQuery {
  static constexpr std::string_view name = "address query";
  using Reply = Addresses;
  static Bytes bytes() { return 40; }
};

}  // namespace faultline
