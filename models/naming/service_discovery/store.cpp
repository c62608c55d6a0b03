// Registries that keep the leases in a store behind them: for each instance, when it was heard
// last. Every heartbeat is a write, and who looks up reads them all. Times are those of the hosts
// on which the registries run, so that these have to agree on what time it is. Others may have keys
// in the same store: registries of other services, and clients.
#include <algorithm>
#include <span>
#include <utility>

#include "models/naming/service_discovery/service_discovery.hpp"
#include "sim/components/rpc/together.hpp"

namespace faultline::service_discovery {
namespace {

using std::chrono::microseconds;

/// Far from the keys of clients, who count theirs from 0. No two services share an instance.
Key key_of(EndpointId instance) { return Key{1} << 62U | index_of(instance); }

/// A value says when, and whether the instance wanted requests then. Stores know writes by their
/// values, so those of several instances differ even if all are heard at once.
constexpr Value at_once = Value{1} << 20U;
Value value_of(Time at, EndpointId instance, bool ready) {
  const auto since_start = std::max<std::int64_t>(at.time_since_epoch() / microseconds(1), 0);
  const Value moment = static_cast<Value>(since_start + 1) * at_once + index_of(instance) % at_once;
  return 2 * moment + (ready ? 1 : 0);
}
Time time_of(Value value) {
  return Time{microseconds(static_cast<std::int64_t>(value / 2 / at_once) - 1)};
}
bool was_ready(Value value) { return value % 2 == 1; }

constexpr Bytes entry_size = 100;

}  // namespace

Task<Heard> ServiceDiscovery::write_down(Heartbeat heartbeat) {
  const EndpointId instance = instances_.nodes[heartbeat.instance];
  Request request;
  request.kind = OperationKind::put;
  request.key = key_of(instance);
  request.value = value_of(now(), instance, heartbeat.ready);
  request.size = entry_size;
  const Response answer = co_await store_->call(request);
  co_return Heard{answer.accepted()};
}

/// Whether the store has said what there is.
Task<bool> ServiceDiscovery::read_store() {
  std::vector<Task<Response>> reads;
  for (const EndpointId instance : instances_.nodes) {
    Request request;
    request.key = key_of(instance);
    reads.push_back(store_->call(request));
  }
  const std::vector<Response> answers = co_await together(context_.endpoint(), std::move(reads));
  for (const Response& answer : answers) {
    if (!answer.accepted()) co_return false;
  }
  const bool tells_changes = std::exchange(informed_, true);
  for (std::uint32_t instance = 0; instance < leases_.size(); ++instance) {
    // Where writes can pass each other by there may be several: the latest is the greatest.
    const std::span<const Value> values = answers[instance].observed();
    const Value value = values.empty() ? nil : *std::max_element(values.begin(), values.end());
    if (value == nil) continue;  // not heard yet: what was known in the beginning goes on
    const Duration silence = now() - time_of(value);
    if (!was_ready(value)) {
      if (leases_.end(instance) && tells_changes) emit(instance_left, instance);
    } else if (silence < parameters_.lease) {
      const bool is_new = leases_.renew(instance, elapsed() - silence);
      if (is_new && tells_changes) emit(instance_registered, instance);
    }
  }
  co_return true;
}

}  // namespace faultline::service_discovery
