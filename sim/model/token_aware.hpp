// The monitor of a store whose drivers know the ring, and send a request to a replica of its key.
#pragma once

#include "sim/model/contact.hpp"
#include "sim/model/endpoint.hpp"

namespace faultline {

class Service;

struct TokenAware {
  virtual ~TokenAware() = default;
  /// The nodes to ask, valid until the run ends. Null if the store's usual rule applies.
  virtual const NodeOrder* coordinators(HostId client, Key key) = 0;
  /// When the cluster last told its drivers that the node is up.
  virtual Time announced_up(EndpointId /*node*/) const { return Time::min(); }
  /// Not null for the store of a preset.
  virtual const Service* store() const { return nullptr; }
};

}  // namespace faultline
