// How many nodes of a service run, and how large their machines are: what an operator asks for, and
// what becomes of it. Told what there should be, a deployment starts and stops nodes until it is so
// (Kubernetes calls that reconciling), and that takes its time.
//
// Nodes run in order of their numbers: of five, three that run are 0, 1 and 2. Who is to stop is
// told first and may finish what it has begun. A machine changes its size only between two lives of
// its node, one node after the other, so that the others can serve meanwhile.
//
// Faults have a say, too: a node that is to run and has crashed is down until the fault ends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/core/time.hpp"

namespace faultline {

class Service;

class Deployment {
 public:
  /// How long it takes to change one node.
  struct Pace {
    Duration start_up{0};  ///< from the order until it runs
    Duration drain{0};     ///< from its notice until it is stopped
  };

  /// All nodes of `service`, which must outlive it, on machines of full size.
  explicit Deployment(Service& service);
  Deployment(const Deployment&) = delete;
  Deployment& operator=(const Deployment&) = delete;

  /// What there is to be. At most as many nodes as there are hosts, at most as many cores as these
  /// have; at least one.
  void set_nodes(std::size_t nodes, Pace pace);
  void set_cores(int cores, Pace pace);
  std::size_t nodes() const { return nodes_; }
  int cores() const { return cores_; }
  int most_cores() const { return most_cores_; }

  /// What all this has cost since the last bill: the time of all cores, each from the order of its
  /// node to the stop.
  Duration bill();
  /// The same of one node, from the beginning.
  Duration core_time(std::size_t number) const;

 private:
  enum class Stage : std::uint8_t { away, starting, running, leaving };
  struct Place {
    Stage stage = Stage::running;
    int cores = 1;
    Time since{};           ///< when it was ordered, unless it is away
    Duration core_time{0};  ///< of its earlier lives
  };

  void reconcile();
  void begin(std::size_t number, Stage stage, Duration lasts);
  static void on_end(void* deployment, std::uint64_t number);
  void start(std::size_t number);
  void stop(std::size_t number);
  /// Of `cores`, as many as the host has.
  int cores_at(std::size_t number) const;
  bool all_settled() const;
  Duration core_time() const;

  Service& service_;
  std::size_t nodes_;
  int most_cores_ = 1;  ///< of the largest host
  int cores_ = 1;
  Pace pace_;
  std::vector<Place> places_;
  Duration billed_{0};
};

}  // namespace faultline
