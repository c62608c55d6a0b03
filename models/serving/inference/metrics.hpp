// What an inference server reports: its metrics, the use of its accelerators, and findings.
#pragma once

#include <cstdint>
#include <vector>

#include "models/serving/inference/parameters.hpp"
#include "sim/model/context.hpp"
#include "sim/model/monitor.hpp"

namespace faultline::inference {

inline constexpr EventKind inference_requested{"inference requested"};
inline constexpr EventKind inference_finished{"inference finished"};
inline constexpr EventKind too_long = counter_metric("too_long", {.headline = true});
inline constexpr EventKind tokens_prefilled = samples_of("tokens prefilled");
inline constexpr EventKind tokens_generated = samples_of("tokens generated");
inline constexpr EventKind first_token = samples_of("time to first token", Unit::duration);
inline constexpr EventKind output_token = samples_of("time per output token", Unit::duration);
inline constexpr EventKind batches_run = samples_of("batches run");
inline constexpr EventKind requests_batched = samples_of("requests batched");
// Nanoseconds of a whole node: for which it was up, and weighted with each share of an EngineLoad.
inline constexpr EventKind accelerator_time = samples_of("accelerator time");
inline constexpr EventKind busy_time = samples_of("accelerator busy");
inline constexpr EventKind used_time = samples_of("accelerator used");
inline constexpr EventKind kv_time = samples_of("KV cache held");

/// Its use is EngineLoad::used, and its queue that of the requests that wait for a batch.
inline constexpr ResourceKind accelerator_resource{"accelerator", "accelerator", resources::device,
                                                   "accelerators"};
/// Refuses requests that would not fit even if it were empty.
inline constexpr ResourceKind kv_cache_resource{"kv_cache", "KV cache", resources::quota};

Figures inference_metrics(const Parameters& parameters);

/// The state of an engine, which runs one batch at a time. All are shares from 0 to 1.
struct EngineLoad {
  double busy = 0;
  /// The used share of its capacity. A batch that is a tenth full uses a tenth of its time, since
  /// nine times as many requests could have shared it. This share grows in proportion to
  /// throughput, whereas a batching accelerator is always busy long before it saturates.
  double used = 0;
  double kv_cache = 0;
};

/// Integrates the load of a node's engines over time. The used share is also the node's pool in
/// the ResourceMeter, and the use of its accelerators.
class LoadMeter {
 public:
  LoadMeter(Context& context, std::size_t engines, std::int64_t accelerators);
  LoadMeter(const LoadMeter&) = delete;
  LoadMeter& operator=(const LoadMeter&) = delete;
  ~LoadMeter();

  void set(std::size_t engine, const EngineLoad& load);
  /// Emits the time since the last call.
  void report();
  Resource& accelerators() { return resource_; }

 private:
  Context& context_;
  Endpoint& endpoint_;
  std::vector<EngineLoad> engines_;
  EngineLoad mean_;
  Time since_;
  double accelerators_;
  Resource resource_;
};

class InferenceMonitor final : public Monitor {
 public:
  InferenceMonitor(const Service& service, const Parameters& parameters)
      : Monitor(service), parameters_(parameters) {}

  void sample() override;
  MonitorReport finish() override;

  /// Counts of the whole run, which nodes add to.
  struct Counts {
    std::uint64_t requests = 0;
    std::uint64_t finished = 0;
    std::uint64_t late = 0;  ///< dropped or finished after the caller's timeout
    std::uint64_t too_long = 0;
    std::uint64_t waited_for_kv_cache = 0;
    std::uint64_t waited_for_batch = 0;
  };
  Counts counts;

 private:
  const Parameters& parameters_;
};

}  // namespace faultline::inference
