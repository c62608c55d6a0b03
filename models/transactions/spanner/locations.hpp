// Where the groups are, as one node sees them: what the paper's location proxies tell clients
// (section 2). A group is asked at its leader, as far as that is known, or at its nearest replica;
// whoever was silent is passed over for a while. Plain data structure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <vector>

#include "sim/model/context.hpp"

namespace faultline::spanner {

class Locations {
 public:
  /// The nodes of `service`, `replicas` of them to a group. Who was silent is passed over for
  /// `patience`.
  Locations(const Context& service, std::size_t replicas, Duration patience)
      : service_(service), patience_(patience), groups_(service.nodes().size() / replicas) {
    for (const EndpointId node : service.nodes()) {
      groups_[service.number_of(node) / replicas].replicas.push_back(
          {service.distance(node), node});
    }
    for (Group& group : groups_) {
      std::stable_sort(group.replicas.begin(), group.replicas.end(),
                       [](const Place& a, const Place& b) { return a.distance < b.distance; });
    }
  }

  std::size_t group_of(EndpointId node) const {
    return service_.number_of(node) / groups_.front().replicas.size();
  }

  /// Whom to ask of each group.
  std::vector<EndpointId> nearest() const {
    std::vector<EndpointId> nodes;
    for (const Group& group : groups_) nodes.push_back(nearest(group));
    return nodes;
  }
  std::vector<EndpointId> leaders() const {
    std::vector<EndpointId> nodes;
    for (const Group& group : groups_) nodes.push_back(group.leader.value_or(nearest(group)));
    return nodes;
  }

  void leads(EndpointId node) { groups_[group_of(node)].leader = node; }
  void silent(EndpointId node) {
    silent_[node] = service_.elapsed();
    std::optional<EndpointId>& leader = groups_[group_of(node)].leader;
    if (leader == node) leader.reset();  // there will be another
  }

 private:
  struct Place {
    Duration distance;
    EndpointId node;
  };
  struct Group {
    std::vector<Place> replicas;  ///< the nearest first
    std::optional<EndpointId> leader;
  };

  bool passed_over(EndpointId node) const {
    const auto silence = silent_.find(node);
    return silence != silent_.end() && service_.elapsed() < silence->second + patience_;
  }
  EndpointId nearest(const Group& group) const {
    const auto place = std::find_if(group.replicas.begin(), group.replicas.end(),
                                    [this](const Place& each) { return !passed_over(each.node); });
    return place == group.replicas.end() ? group.replicas.front().node : place->node;
  }

  const Context& service_;
  Duration patience_;
  std::vector<Group> groups_;
  std::map<EndpointId, Time> silent_;  ///< since when
};

}  // namespace faultline::spanner
