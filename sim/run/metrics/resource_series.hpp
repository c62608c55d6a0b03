// The use, the waits and the refusals of every resource at every node, by interval: those that
// models declare (sim/model/resource.hpp), and the cores, disks, uplinks and links under them.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "sim/engine/simulation.hpp"
#include "sim/model/service.hpp"
#include "sim/run/metrics/series.hpp"
#include "sim/run/metrics/usage.hpp"

namespace faultline {

/// From this utilisation on a resource counts as saturated.
inline constexpr double saturation = 0.95;

/// A service by its position, or a workload by the number of services plus its own.
using OwnerId = std::uint32_t;
inline constexpr OwnerId no_owner = ~OwnerId{0};

/// The resources of one kind at all nodes of one owner.
struct ResourceKey {
  const ResourceKind* kind = nullptr;
  OwnerId of = no_owner;  ///< A link has no owner.
  OwnerId to = no_owner;  ///< They limit calls to this service. For a link, this is its number.

  auto rank() const { return std::tuple(kind != nullptr ? kind->name : "", of, to); }
  friend bool operator==(const ResourceKey& a, const ResourceKey& b) {
    return a.rank() == b.rank();
  }
  friend bool operator<(const ResourceKey& a, const ResourceKey& b) { return a.rank() < b.rank(); }
};

/// The usage of those resources over some intervals.
struct ResourceUsage {
  ResourceKey key;
  double capacity = 0;     ///< at the busiest node; 0 if it has none
  double utilisation = 0;  ///< This is the busiest node's. A host's device counts all its users.
  std::size_t on = 0;      ///< nodes that are saturated, or else within 10 % of the busiest
  std::size_t out_of = 0;
  double elsewhere = 0;  ///< the mean utilisation of the other nodes
  double waiting = 0;    ///< on average, at all nodes together
  std::uint64_t refused = 0;
  OwnerId largest_user = no_owner;     ///< This owner uses the busiest host most.
  std::vector<OwnerId> shared_with{};  ///< others with a tenth or more of its use
  EndpointId node = no_endpoint;       ///< the busiest; a link has none

  /// A resource without a capacity is saturated if some request always waits for it.
  bool saturated(double from = saturation) const {
    return capacity > 0 ? utilisation >= from : waiting >= 1;
  }
};

/// Ascending numbers of intervals.
using Intervals = std::vector<std::size_t>;

class ResourceSeries {
 public:
  /// `load_factors`: as for ServiceUsage.
  ResourceSeries(Simulation& simulation, const std::vector<Service*>& services,
                 std::vector<double> load_factors, Duration interval);

  void add_client(std::size_t workload, const Endpoint& client);
  void close_interval();

  Duration interval() const { return interval_; }
  /// Returns the intervals within the time, or if there are none, those that touch it.
  Intervals between(Time from, Time to) const;
  /// The busiest first.
  std::vector<ResourceUsage> usage(const Intervals& intervals) const;
  /// The sender's uplink or a link, if it was saturated when a message was sent.
  std::optional<ResourceKey> congestion(EndpointId from, EndpointId to, Time at) const;

  /// Whether messages among these owners may cross the link. Routes of platform files are unknown.
  bool may_cross(const ResourceKey& link, const std::vector<bool>& owners) const;

  OwnerId owner_of(EndpointId endpoint) const {
    return index_of(endpoint) < owners_.size() ? owners_[index_of(endpoint)] : no_owner;
  }
  ResourceKey key_of(const ResourceRef& resource) const {
    return {resource.kind, owner_of(resource.node), owner_of(resource.peer)};
  }
  const std::string& link_name(const ResourceKey& link) const { return link_names_[link.to]; }
  /// Returns rows for the resources that were ever contended, at up to `max_nodes_in_rows` nodes.
  Series rows() const;

 private:
  static constexpr std::size_t max_nodes_in_rows = 100;

  /// One resource of one node, or a link.
  struct Site {
    ResourceKey key;
    EndpointId node = no_endpoint;
    std::uint32_t host = 0;
    bool of_host = false;
  };
  struct Sample {
    std::uint32_t site = 0;
    float capacity = 0;
    float utilisation = 0;
    float own = 0;  ///< the part of `utilisation` that is this node's
    float waiting = 0;
    std::uint32_t refused = 0;
  };
  /// Since the start of the run.
  struct Totals {
    double capacity = 0;
    double busy = 0;
    double waiting = 0;
    std::uint64_t refused = 0;
    double backlog = 0;  ///< A wire's time is booked when a message is sent.
  };
  struct NodeState {
    const Endpoint* endpoint;
    const std::vector<std::uint32_t>* joined = nullptr;  ///< See KeyLayout::owners.
    std::uint32_t shard = 0;
    ResourceUse use{};
    Bytes sent = 0;
  };
  struct SiteSum;

  std::uint32_t site_of(const ResourceRef& resource, bool of_host);
  void sample_accounts();
  void sample_host(std::span<NodeState> nodes);
  void sample_links();
  void sample_link(const std::string& name, double busy);
  double wire_utilisation(Totals& before, double busy) const;
  double load_factor(OwnerId owner) const;
  void add_sharing(ResourceUsage& usage, const Site& busiest,
                   const std::map<std::uint32_t, SiteSum>& sums) const;

  Simulation& simulation_;
  const World* world_ = nullptr;
  std::vector<double> load_factors_;
  Duration interval_;
  std::vector<OwnerId> owners_;                 ///< by endpoint
  std::vector<std::size_t> node_count_;         ///< by owner
  std::vector<const Endpoint*> regular_nodes_;  ///< It excludes spare nodes.
  /// Each interval has the regular nodes that were down, and for which share of it.
  std::vector<std::map<EndpointId, double>> down_;
  std::vector<std::string> service_names_;
  std::vector<NodeState> nodes_;  ///< by host
  std::vector<Site> sites_;
  std::map<std::tuple<EndpointId, const ResourceKind*, EndpointId>, std::uint32_t> site_numbers_;
  std::vector<Totals> totals_;                      ///< by site; unused for a host's devices
  std::vector<std::array<Totals, 3>> host_totals_;  ///< by host: cores, disk, uplink
  std::vector<std::string> link_names_;
  std::map<std::string, std::uint32_t> link_sites_;
  std::vector<std::vector<Sample>> samples_;               ///< Idle sites have no samples.
  std::set<std::pair<std::size_t, HostId>> full_uplinks_;  ///< interval and host
  std::multimap<std::size_t, std::uint32_t> full_links_;   ///< by interval: sites
};

}  // namespace faultline
