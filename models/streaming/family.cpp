#include "models/streaming/batch_job/batch_job.hpp"
#include "models/streaming/stream_processor/stream_processor.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_streaming(Registry& registry) {
  registry.add_model<batch_job::BatchJob>();
  registry.add_model<stream_processor::StreamProcessor>();
}

}  // namespace faultline
