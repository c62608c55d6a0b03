// How many nodes of a service run, which release, and how large their machines are: what an
// operator asks for, and what becomes of it. Told what there should be, a deployment starts and
// stops nodes until it is so (Kubernetes calls that reconciling), and that takes its time.
//
// A new node takes the free place with the lowest number, and the highest numbers stop first. Who
// is to stop is deregistered first and may finish what it has begun. A machine changes its size
// only between two lives of its node, one node after the other, so that the others can serve
// meanwhile.
//
// Where shards share hosts, the host is the unit: its first replica is counted as the node, and the
// other processes there drain, stop and start with that replica.
//
// Faults have a say, too: a node that is to run and has crashed is down until the fault ends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/core/time.hpp"
#include "sim/engine/topology.hpp"
#include "sim/model/draining.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

class Service;

class Deployment {
 public:
  /// How long it takes to change one node.
  struct Pace {
    Duration start_up{0};  ///< from the order until it runs
    Duration drain{0};     ///< from its notice until it is stopped
  };

  /// How nodes are replaced by those of another release.
  struct Rollout {
    std::size_t release = 0;  ///< see Service::Settings::releases
    Pace pace{};
    std::size_t surge = 0;  ///< nodes beyond the wanted number, those that drain included
    std::size_t max_unavailable = 1;
    double canary = 0;        ///< the share of requests for the release; 0: it replaces all nodes
    bool blue_green = false;  ///< the old nodes stand by until the next rollout
    bool recreate = false;    ///< all old nodes stop before a new one starts

    /// How many of `nodes` are to run the release.
    std::size_t wanted(std::size_t nodes) const;
  };

  /// The nodes of `service`, which must outlive it, on machines of full size.
  explicit Deployment(Service& service);
  Deployment(const Deployment&) = delete;
  Deployment& operator=(const Deployment&) = delete;

  /// What there is to be. At most max_nodes(), at most as many cores as the hosts have; at least
  /// one.
  void set_nodes(std::size_t nodes, Pace pace);
  void set_cores(int cores, Pace pace);
  void roll_out(const Rollout& rollout);
  /// Restarts each node of `part`, such as a router, with its host. It keeps its own release.
  void restart_with_hosts(Deployment& part);
  /// Starts or stops all that runs on a host, at once. The operator of a store decides that.
  void use_host(HostId host, bool is_used);
  void register_host(HostId host, bool registered);
  std::size_t nodes() const { return nodes_; }
  /// The largest number that set_nodes() has ordered so far.
  std::size_t peak_nodes() const { return peak_nodes_; }
  /// The hosts, less those that are kept for the surge of a rollout.
  std::size_t max_nodes() const;
  int cores() const { return cores_; }
  int most_cores() const { return most_cores_; }
  /// Whether the node is starting or running, and is not being taken away. It may have crashed.
  bool is_wanted(std::size_t number) const;

  // What the operator tells balancers and callers, as Kubernetes' endpoints do. It knows nothing of
  // crashes: those are for health checks to find.
  bool is_registered(std::size_t number) const { return places_[number].registered; }
  bool is_registered(EndpointId node) const;
  bool is_canary(std::size_t number) const;
  /// The share of requests that is meant for the canaries; 0 if none is registered.
  double canary_share() const;
  /// Grows whenever one of these three may have changed. 0: all nodes have always been registered.
  std::uint32_t revision() const { return revision_; }
  void set_registered(std::size_t number, bool registered);
  bool is_starting(std::size_t number) const { return places_[number].stage == Stage::starting; }
  Draining& draining() { return draining_; }
  const Draining& draining() const { return draining_; }

  /// What all this has cost since the last bill: the time of all cores, each from the order of its
  /// node to the stop.
  Duration bill();
  /// The same of one node, from the beginning.
  Duration core_time(std::size_t number) const;

 private:
  enum class Stage : std::uint8_t { away, starting, running, leaving, standby };
  struct Place {
    Stage stage = Stage::running;
    bool registered = true;
    bool counted = true;  ///< false if another replica stands for its host, or the host is unused
    std::size_t release = 0;
    int cores = 1;
    Time since{};           ///< when it was ordered, unless it is away
    Duration core_time{0};  ///< of its earlier lives
  };

  struct Cohosted {
    Deployment* deployment;
    std::size_t number;
  };

  /// Calls `visit(deployment, number)` for the node and for the processes that restart with it.
  template <class Visit>
  void for_host(std::size_t number, Visit visit);
  std::size_t first_on(HostId host) const;
  void skip_unused_hosts();
  bool has_leader(std::size_t number);
  void reconcile();
  void retire();
  void order();
  void resize_next();
  /// The release that has too few nodes, if one has.
  std::optional<std::size_t> missing_release() const;
  std::size_t wanted(std::size_t release) const;
  /// The nodes that are starting or running.
  std::size_t count(std::size_t release) const;
  std::size_t count(Stage stage) const;
  void prepare(std::size_t number, Stage stage);
  void begin(std::size_t number, Stage stage, Duration lasts);
  static void on_end(void* deployment, std::uint64_t number);
  void start(std::size_t number);
  void stop(std::size_t number);
  /// Of `cores`, as many as the host has.
  int cores_at(std::size_t number) const;
  Duration core_time() const;

  Service& service_;
  std::size_t nodes_;
  std::size_t peak_nodes_ = 0;
  int most_cores_ = 1;  ///< of the largest host
  int cores_ = 1;
  Pace pace_;
  Rollout rollout_;
  std::size_t stable_release_ = 0;  ///< of the nodes beside a canary
  std::uint32_t revision_ = 0;
  std::vector<Place> places_;
  Draining draining_;
  Duration billed_{0};
  std::map<std::size_t, std::vector<Cohosted>> cohosted_;  ///< by the first replica of each host
};

}  // namespace faultline
