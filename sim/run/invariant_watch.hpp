// Checks invariants after every step of a node: those that its model declares
// (model/invariants.hpp), and that a replica group has one leader in a term.
#pragma once

#include <functional>
#include <map>

#include "sim/model/invariants.hpp"
#include "sim/run/run.hpp"

namespace faultline {

class InvariantWatch {
 public:
  using Listener = std::function<void(const BrokenInvariant&)>;
  static constexpr const char* check_name = "invariants";

  /// Before the run simulates. Does nothing unless its scenario expects the check. While `listener`
  /// is called, World::running is the node whose step broke the invariant.
  static void attach(const Run& run, Listener listener);
  /// Null if the run is not watched.
  static const InvariantWatch* of(const Run& run);

  /// The steps and elections that were checked.
  std::size_t checked() const { return checked_; }

 private:
  struct Member {
    const Service* service = nullptr;  ///< null for a client
    const ServiceView* group = nullptr;
    const Node* node = nullptr;  ///< `invariants` was cast from this node.
    const Invariants* invariants = nullptr;
  };

  const Invariants* invariants_of(EndpointId id);
  void check_election(const NodeEvent& event);
  void check_step();

  World* world_ = nullptr;
  const Recorder* recorder_ = nullptr;
  Listener listener_;
  std::vector<Member> members_;  ///< by endpoint
  std::vector<const Node*> group_;
  std::map<std::pair<EndpointId, std::uint64_t>, NodeEvent> elections_;  ///< by group and term
  std::size_t next_event_ = 0;
  std::size_t checked_ = 0;
};

}  // namespace faultline
