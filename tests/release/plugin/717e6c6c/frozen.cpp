// A plug-in that uses the seams added between releases 46eafd3d and 717e6c6c. Each has an effect:
// hooks.json expects those that have a metric, and checks.sh the others.
#include <chrono>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

#include "headers.hpp"

namespace frozen {

using namespace faultline;
using namespace std::chrono_literals;

// ---- a store whose drivers know the ring: TokenAware, a proven claim, logs and fields -----------

constexpr EventKind routed = counter_metric("routed");
constexpr EventKind misrouted = counter_metric("misrouted");

struct Stored {
  static constexpr std::string_view name = "stored";
  std::string traced_fields() const { return debug_text("frozen reply", 2); }
};

struct Copy {
  static constexpr std::string_view name = "copy";
  using Reply = Stored;
  Key key;
  VersionedRow row;
  std::string_view traced_name() const { return "frozen copy"; }
  std::string traced_fields() const { return debug_text("frozen field", 1); }
};

/// Sends every client to the last node.
struct LastNode : Monitor, TokenAware {
  using Monitor::Monitor;
  const NodeOrder* coordinators(HostId, Key) override {
    if (!order_) order_ = NodeOrder(Contact::in_order, {{0s, service().view().nodes.back()}});
    return &*order_;
  }

 private:
  std::optional<NodeOrder> order_;
};

struct Ring : StoreNode<Ring> {
  static constexpr std::string_view name = "frozen_ring";
  using StoreNode::StoreNode;
  static Claims claims(const Parameters&, const ServiceView&) { return {.is_proven = true}; }
  static Figures figures(const Parameters&) { return Figures({&routed, &misrouted}); }
  static std::unique_ptr<Monitor> monitor(const Parameters&, const Service& service) {
    return std::make_unique<LastNode>(service);
  }

  Task<Response> serve(Request request) override {
    emit(self() == nodes().back() ? routed : misrouted);
    const VersionedRow held = row(request.key);
    if (request.reads()) co_return found(held.value, held.size);
    const Copy copy{request.key, {held.version + 1, request.value, request.size}};
    merge(copy.key, copy.row);
    context_.log("frozen log", 3);
    for (const EndpointId peer : context_.peers()) co_await call(peer, copy, 100ms);
    co_return succeeded();
  }
  Stored on(EndpointId, Copy copy) {
    merge(copy.key, copy.row);
    return {};
  }
};

// ---- a follower that falls behind: AppliesLog, and the events of a full copy --------------------

struct Follower : StoreNode<Follower>, AppliesLog {
  static constexpr std::string_view name = "frozen_follower";
  using StoreNode::StoreNode;
  static Figures figures(const Parameters&) {
    return Figures({&copy_to_empty_node_began, &full_copy_ended});
  }
  void start() override {
    StoreNode::start();
    spawn(receive_copy());
  }
  Task<> receive_copy() {
    co_await sleep(100ms);
    emit(copy_to_empty_node_began, 777);
    co_await sleep(2s);
    emit(full_copy_ended, 777);
  }
  Task<Response> serve(Request) override { co_return refused(Error::unavailable); }

  Gauges gauges() const override { return {.replication_lag = 1s}; }
  std::optional<ApplyProgress> apply_progress() const override {
    const auto written = static_cast<std::uint64_t>(100 * seconds(context_.elapsed()));
    return ApplyProgress{.applied = 0, .written = written, .threads = 7, .queued = written};
  }
};

// ---- a model that fails -------------------------------------------------------------------------

struct Failing : StoreNode<Failing> {
  static constexpr std::string_view name = "frozen_failing";
  using StoreNode::StoreNode;
  Task<Response> serve(Request request) override {
    if (!request.reads()) throw std::runtime_error("frozen failure");
    co_return found(nil, 0);
  }
};

}  // namespace frozen

FAULTLINE_PLUGIN(frozen::Ring, frozen::Follower, frozen::Failing)
