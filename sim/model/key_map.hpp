// Clients that find their data by themselves. Where a service stands in front of one that is
// deployed in several copies, each with keys of its own, somebody has to know which copy has which.
// That may be the service in front, whose nodes clients then ask for everything; or the clients'
// library has the map, too, and goes to the right copy at once.
//
// Of a map that changes clients have a copy that may be old, and who stores keys knows of no map.
// So the nodes of the service in front stand before the copies, as many before each, and clients
// ask them: the first few before copy 0, and so on. Such a node knows where keys are now. If a
// client comes to the wrong one by a version that is older than the node's, it is not served but
// told what is new (Response::news), and asks again. Each time it knows more than before, so it
// does not go in circles.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/model/request.hpp"

namespace faultline {

class KeyMap {
 public:
  /// What every client knows from the start.
  static constexpr std::uint32_t first_version = 1;

  virtual ~KeyMap() = default;
  /// The copy of the service behind that answers `request`, by the version that it names; nothing
  /// if it takes several of them, which is for the service in front to see to.
  virtual std::optional<std::uint32_t> copy_for(const Request& request) const = 0;
  /// Whether clients have to ask the nodes that stand before the copies.
  virtual bool changes() const { return false; }
  /// A client has been told of a version. The map knows all those that some client does.
  virtual void learn(const MapNews& /*news*/) {}
};

}  // namespace faultline
