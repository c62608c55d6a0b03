// Yardstick: the workloads on a bare loop over a binary heap, without any simulator. What an event
// costs when nothing but the event queue is paid for.
//
//   bare_loop WORKLOAD [EVENTS ...]        as workloads.hpp has them
#include <cstdint>
#include <queue>
#include <vector>

#include "tools/bench/workloads.hpp"

namespace {

struct Event {
  double date;  // seconds
  std::uint64_t sequence;
  std::uint64_t what;
};

struct Later {
  bool operator()(const Event& a, const Event& b) const {
    return a.date > b.date || (a.date == b.date && a.sequence > b.sequence);
  }
};

class Loop {
 public:
  double now() const { return now_; }
  void after(double seconds, std::uint64_t what) {
    queue_.push({now_ + seconds, next_sequence_++, what});
  }

  template <class Workload>
  void run(Workload& work) {
    work.begin(*this);
    while (!queue_.empty()) {
      const Event event = queue_.top();
      queue_.pop();
      now_ = event.date;
      work.happen(*this, event.what);
    }
  }

 private:
  std::priority_queue<Event, std::vector<Event>, Later> queue_;
  std::uint64_t next_sequence_ = 0;
  double now_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  bench::with_workload(argc, argv, [](auto work) {
    Loop loop;
    const bench::Stopwatch stopwatch;
    loop.run(work);
    bench::print_result("bare_loop", work.events(), stopwatch.seconds(), work.extra());
  });
}
