// The optional interface of nodes whose protocol has invariants over all nodes of a replica group.
// `faultline hunt` checks them, and so does a scenario that expects the check "invariants".
#pragma once

#include <optional>
#include <span>
#include <string>

namespace faultline {

class Node;

struct BrokenInvariant {
  std::string name;  ///< "log matching"
  std::string text;  ///< a sentence that says which nodes hold what
};

class Invariants {
 public:
  virtual ~Invariants() = default;
  /// Called on a node that is up, after a step in which it may have changed. `group` has the nodes
  /// of its replica group by number, this one included, and null for each that is down. All are of
  /// the same model. It must not change what the nodes do: no messages, and no random numbers.
  virtual std::optional<BrokenInvariant> check_invariants(
      std::span<const Node* const> group) const = 0;
};

}  // namespace faultline
