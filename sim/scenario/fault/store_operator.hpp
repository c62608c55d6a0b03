// Carries out the changes "nodes", "hosts" and "leader" of a store whose model is Operable. Like a
// person or a Kubernetes operator, it looks at each replica group again and again, and takes the
// next step that the group allows. A fault delays it, and a later order of the same kind replaces
// an earlier one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "sim/model/key_layout.hpp"
#include "sim/model/service.hpp"
#include "sim/scenario/fault/settings.hpp"

namespace faultline {

class StoreOperator {
 public:
  /// `service` must outlive it.
  explicit StoreOperator(Service& service);
  StoreOperator(const StoreOperator&) = delete;
  StoreOperator& operator=(const StoreOperator&) = delete;

  void carry_out(const StoreOrder& order);

 private:
  /// What remains to be done in one replica group. All numbers count within the group.
  struct Group {
    std::uint32_t copy = 0;
    std::optional<std::set<std::uint32_t>> members{};
    std::set<std::uint32_t> successors{};  ///< One of these is to lead.
    /// The operation that named them. There is none if the balancing of hosts did.
    std::optional<std::size_t> move{};
    bool is_promoting = false;
    std::optional<std::uint32_t> predecessor{};  ///< It was told to hand over.
    Time led_at{};                               ///< The successor last reached a leader then.
    Time leaving_since{};
    JoinProgress copy_so_far{};
  };

  void resize(const StoreOrder& order);
  void move_leaders(const StoreOrder& order);
  static void on_poll(void* target, std::uint64_t);
  void pursue_leader(Group& group);
  void end_move(Group& group);
  void pursue_members(Group& group);
  void add(Group& group, std::uint32_t leader, std::uint32_t number);
  void remove(Group& group, std::uint32_t leader, std::uint32_t number);
  void set_state(const Group& group, std::uint32_t number, MemberState state);

  Time now() const { return service_.world().queue.now(); }
  std::size_t node(const Group& group, std::uint32_t number) const {
    return group.copy * service_.view().nodes.size() + number;
  }
  HostId host(const Group& group, std::uint32_t number) const {
    return service_.settings().hosts[node(group, number)];
  }
  /// Null while the node is down or paused.
  Operable* running(const Group& group, std::uint32_t number) const;
  bool are_connected(const Group& group, std::uint32_t one, std::uint32_t other) const;
  std::optional<std::uint32_t> leader_of(const Group& group) const;
  /// The running member among `candidates` that lags least, if there is one.
  std::optional<std::uint32_t> best_of(const Group& group,
                                       const std::set<std::uint32_t>& candidates) const;

  Service& service_;
  std::vector<StoreOperation>& operations_;
  std::optional<std::size_t> resizing_;  ///< This is a position in operations_.
  std::vector<Group> groups_;
  std::map<HostId, std::size_t> nodes_on_;  ///< Absent nodes do not count.
  std::set<HostId> receiving_;              ///< A host takes one full copy at a time.
  Time hosts_ready_{};
  bool polls_ = false;
};

}  // namespace faultline
