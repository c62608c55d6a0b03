// The workloads on faultline's event queue inside SimGrid: what its models' events cost, without a
// model.
//
//   faultline_events WORKLOAD [EVENTS ...]        as workloads.hpp has them
#include "sim/engine/simulation.hpp"

#include "tools/bench/workloads.hpp"

namespace {

template <class Workload>
class Loop {
 public:
  Loop(Workload& work, faultline::Simulation& simulation)
      : work_(work), simulation_(simulation), queue_(simulation.queue()) {}

  double now() const { return faultline::seconds(queue_.now()); }
  void after(double seconds, std::uint64_t event) {
    queue_.after(faultline::from_seconds(seconds), happen, this, event);
  }

  void run() {
    work_.begin(*this);
    simulation_.run(faultline::Time{std::chrono::hours(24)});
  }

 private:
  static void happen(void* loop, std::uint64_t event) {
    auto& self = *static_cast<Loop*>(loop);
    self.work_.happen(self, event);
  }

  Workload& work_;
  faultline::Simulation& simulation_;
  faultline::EventQueue& queue_;
};

faultline::Topology one_host() {
  faultline::Topology topology;
  topology.regions = {"here"};
  topology.zones = {{"here", 0}};
  topology.hosts = {{"here/0", 0, 0, faultline::HostSettings{}}};
  return topology;
}

}  // namespace

int main(int argc, char** argv) {
  bench::with_workload(argc, argv, [](auto work) {
    faultline::Simulation simulation(one_host());
    Loop<decltype(work)> loop(work, simulation);
    const bench::Stopwatch stopwatch;
    loop.run();
    bench::print_result("faultline_events", work.events(), stopwatch.seconds(), work.extra());
  });
}
