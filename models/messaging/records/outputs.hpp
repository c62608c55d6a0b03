// Where a consuming service sends what it makes of its input: to topics, and to other services.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "models/messaging/records/producer.hpp"
#include "sim/components/rpc/caller.hpp"

namespace faultline::messaging {

/// The upstreams after the first. If none is a broker, `output_topic` is one of the first upstream.
struct Outputs {
  struct Topic {
    std::unique_ptr<Producer> producer;
    TopicId id;
  };

  /// `calls` must outlive it.
  Outputs(Context& context, const std::optional<std::string>& output_topic,
          const CallSettings& calls);

  std::vector<Topic> topics;
  std::vector<std::unique_ptr<Caller>> services;
};

/// A node's read of the key of a record.
Request read_for(const Context& context, RecordId id, const Record& record);
/// Its write of a record. The history has no such writes, so it keeps away from the keys and values
/// of workloads.
Request write_for(const Context& context, RecordId id, const Record& record);

}  // namespace faultline::messaging
