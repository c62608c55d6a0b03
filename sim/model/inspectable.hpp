// The optional interface of nodes that show their replicated log in replicas.json.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/model/endpoint.hpp"

namespace faultline {

struct InspectedReplica {
  bool candidate = false;  ///< Node::gauges() says whether it leads
  std::uint64_t term = 0;
  std::uint32_t voted_for = 0;  ///< This is the node's number in its replica group + 1, or 0.
  std::uint64_t commit = 0;
  std::uint64_t first = 1;  ///< the oldest index that is not compacted
  std::uint64_t last = 0;
};

struct InspectedEntry {
  std::uint64_t term = 0;
  std::string_view kind;  ///< a literal, such as "write" or "no-op"
  std::optional<Key> key{};
  Value value = nil;
};

class Inspectable {
 public:
  virtual ~Inspectable() = default;
  virtual InspectedReplica inspect() const = 0;
  /// Precondition: first <= index <= last.
  virtual InspectedEntry inspect_entry(std::uint64_t index) const = 0;
  /// As leader: the followers that have acknowledged the entry to it.
  virtual std::vector<EndpointId> acknowledgers(std::uint64_t /*index*/) const { return {}; }
};

}  // namespace faultline
