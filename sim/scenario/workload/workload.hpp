// A workload in a run, whatever its clients do: they ask (population.hpp), or want to be told
// (subscribers.hpp).
#pragma once

#include "sim/core/random.hpp"

namespace faultline {

class Workload {
 public:
  Workload() = default;
  Workload(const Workload&) = delete;
  Workload& operator=(const Workload&) = delete;
  virtual ~Workload() = default;

  virtual void start() = 0;
  /// The run is over: puts on record what should have happened by now.
  virtual void finish() {}
  /// Whether it ended at `most_operations`, before its time.
  virtual bool exhausted() const = 0;
  /// Adds the streams of arrivals, keys, ...
  virtual void add_streams(StreamDigests& digests) const = 0;
};

}  // namespace faultline
