// How much a client does about nodes that fail: the parameter `client` of workloads and of services
// that call others.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/core/parameters.hpp"

namespace faultline {

enum class ClientMode : std::uint8_t { failover, naive, driver };

struct ClientChoice {
  ClientChoice(ClientMode of = ClientMode::failover) : mode(of) {}  // NOLINT: a mode is a choice

  bool operator==(ClientMode other) const { return mode == other; }

  ClientMode mode;
  std::vector<std::string> drivers;  ///< These are names, and `mode` is `driver` if there are any.
};

/// Any text but a mode is taken for names of drivers, which the reader of scenarios checks.
ClientChoice client_of(const ParameterValue& written);

/// The line of a ClientChoice at `offset`.
detail::AnyParameter client_line(std::ptrdiff_t offset);

template <class Settings>
Parameter<Settings> client_parameter(ClientChoice Settings::*member) {
  return client_line(detail::offset_of(member));
}

}  // namespace faultline
