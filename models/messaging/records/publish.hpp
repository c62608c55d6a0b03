// What a service or a workload needs to publish. A write to a broker publishes one record, with the
// write's key and size, to the broker's first topic; a Publish in its body says more.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/catalog.hpp"

namespace faultline::messaging {

/// The interface of brokers. Their clients come with them (producer.hpp, consumer.hpp), so it has
/// no messages. A broker has the parameter "topics", and a BrokerMonitor.
struct Broker {
  static constexpr std::string_view interface_name = "broker";
  virtual ~Broker() = default;
};

inline bool is_broker(const Model& model) { return implements(model, Broker::interface_name); }
inline bool is_broker(const Upstream& upstream) {
  return upstream.model != nullptr && is_broker(*upstream.model);
}

inline OperationKind publish_kind() {
  static const OperationKind kind = custom_kind("publish");
  return kind;
}
/// For a broker's serves().
inline bool publishes(OperationKind kind) {
  return kind == OperationKind::put || kind == OperationKind::insert || kind == publish_kind();
}

/// For a node's own requests to a store: no session of a workload has this number.
inline std::uint32_t session_of(const Context& context) {
  return ~static_cast<std::uint32_t>(index_of(context.self()));
}

struct Publish {
  std::optional<std::string> topic{};  ///< the broker's first by default
  bool wait = true;                    ///< The publisher awaits the broker's acknowledgement.
  bool keyed = true;
  /// The first record has the request's key, and the others these. All share the request's size.
  std::vector<Key> more_keys{};
};

}  // namespace faultline::messaging
