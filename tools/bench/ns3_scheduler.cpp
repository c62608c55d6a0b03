// Peer: the workloads on the scheduler of ns-3, without its network stack.
//
//   ns3_scheduler SCHEDULER WORKLOAD [EVENTS ...]        as workloads.hpp has them
//
// SCHEDULER is map (what ns-3 takes unless told otherwise), heap, calendar or priority-queue.
#include <cstdint>
#include <cstdio>
#include <map>
#include <string>

#include <ns3/core-module.h>

#include "tools/bench/workloads.hpp"

namespace {

template <class Workload>
class Loop {
 public:
  explicit Loop(Workload& work) : work_(work) {}

  double now() const { return ns3::Simulator::Now().GetSeconds(); }
  void after(double seconds, std::uint64_t event) {
    const auto delay = ns3::NanoSeconds(static_cast<std::uint64_t>(seconds * 1e9));
    ns3::Simulator::Schedule(delay, &Loop::happen, this, event);
  }

  void run() {
    work_.begin(*this);
    ns3::Simulator::Run();
  }

 private:
  void happen(std::uint64_t event) { work_.happen(*this, event); }

  Workload& work_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::map<std::string, std::string> schedulers = {
      {"map", "ns3::MapScheduler"},
      {"heap", "ns3::HeapScheduler"},
      {"calendar", "ns3::CalendarScheduler"},
      {"priority-queue", "ns3::PriorityQueueScheduler"}};
  const std::string scheduler = argc > 1 ? argv[1] : "";
  const auto chosen = schedulers.find(scheduler);
  if (chosen == schedulers.end()) {
    std::fprintf(stderr, "%s: no scheduler \"%s\": map, heap, calendar or priority-queue\n",
                 argv[0], scheduler.c_str());
    return 2;
  }
  ns3::ObjectFactory factory;
  factory.SetTypeId(chosen->second);
  ns3::Simulator::SetScheduler(factory);
  bench::with_workload(argc - 1, argv + 1, [&](auto work) {
    Loop<decltype(work)> loop(work);
    const bench::Stopwatch stopwatch;
    loop.run();
    bench::print_result("ns3_" + scheduler, work.events(), stopwatch.seconds(), work.extra());
  });
  ns3::Simulator::Destroy();
}
