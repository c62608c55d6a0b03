// A limit of a node. The code that enforces it reports to a Resource; the result then has its use,
// waits and refusals over time, and a diagnosis can name it and its setting.
//
//   inline constexpr ResourceKind slots{"slots", "upload slots", resources::pool, "max_uploads"};
//   Resource slots_{context.endpoint(), slots, parameters.max_uploads};
//
//   if (queue_is_full) slots_.refuse();
//   { const auto waiting = slots_.wait(); co_await ...; }
//   slots_.set_in_use(busy);
//
// It only measures: the queue and its discipline are the model's.
#pragma once

#include <cstdint>
#include <utility>

#include "sim/model/endpoint.hpp"

namespace faultline {

/// One request waits for a resource for as long as this lives.
class [[nodiscard]] ResourceWait {
 public:
  ResourceWait() = default;
  ResourceWait(World& world, ResourceAccount& account, Cause cause);
  ResourceWait(ResourceWait&& other) noexcept { swap(other); }
  ResourceWait& operator=(ResourceWait&& other) noexcept {
    ResourceWait(std::move(other)).swap(*this);
    return *this;
  }
  ~ResourceWait() {
    if (account_ != nullptr) end();
  }

 private:
  void swap(ResourceWait& other) noexcept {
    std::swap(world_, other.world_);
    std::swap(account_, other.account_);
    std::swap(charge_, other.charge_);
  }
  void end();

  World* world_ = nullptr;
  ResourceAccount* account_ = nullptr;
  std::uint32_t charge_ = 0;
};

/// Several of one kind at one node, towards one peer, add up.
class Resource {
 public:
  /// `capacity` is the number in use at once, or per second for a rate, or 0 if there is none.
  /// `peer` is a node of the service whose calls it limits. `kind` must outlive the run.
  Resource(Endpoint& owner, const ResourceKind& kind, double capacity = 0,
           EndpointId peer = no_endpoint);
  Resource(const Resource&) = delete;
  Resource& operator=(const Resource&) = delete;
  ~Resource();

  void set_capacity(double capacity) {
    account_.capacity.add(world_.queue.now(), capacity - std::exchange(capacity_, capacity));
  }
  void set_in_use(double in_use) {
    account_.in_use.add(world_.queue.now(), in_use - std::exchange(in_use_, in_use));
  }
  /// For a rate limit, records that this amount was admitted.
  void consume(double amount = 1) { account_.in_use.add_to_total(amount); }
  /// For a queue whose entries are no requests, such as records, and so have no wait().
  void set_waiting(double waiting) {
    account_.waiting.add(world_.queue.now(), waiting - std::exchange(waiting_, waiting));
  }

  // Without a cause, these two are about the request for which the node works now.
  ResourceWait wait() { return wait(world_.cause); }
  ResourceWait wait(Cause cause) { return {world_, account_, cause}; }
  void refuse() { refuse(world_.cause); }
  void refuse(Cause cause);

 private:
  World& world_;
  ResourceAccount& account_;
  double capacity_ = 0;
  double in_use_ = 0;
  double waiting_ = 0;
};

}  // namespace faultline
