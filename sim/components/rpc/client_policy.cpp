#include "sim/components/rpc/client_policy.hpp"

#include <algorithm>
#include <chrono>

#include "sim/model/context.hpp"

namespace faultline {

const ClientPolicy::Retries* ClientPolicy::retries_after(Error error) const {
  const auto found = std::ranges::find_if(
      retries, [error](const Retries& each) { return std::ranges::contains(each.on, error); });
  return found == retries.end() ? nullptr : &*found;
}

std::optional<ClientPolicy> driver_for(const ClientChoice& client, bool is_application,
                                       const std::vector<ClientPolicy>* drivers,
                                       const ClientPolicy* library) {
  if (client != ClientMode::driver) return std::nullopt;
  if (drivers != nullptr) {
    const auto named =
        std::ranges::find_first_of(*drivers, client.drivers, {}, &ClientPolicy::client);
    if (named != drivers->end()) return *named;
    if (is_application) library = &drivers->front();
  }
  if (library == nullptr) return std::nullopt;
  ClientPolicy usual = *library;
  usual.pool_size = 0;
  usual.client.clear();
  return usual;
}

ClientPolicy policy_for(const CallSettings& settings, const Upstream& upstream) {
  ClientPolicy policy;
  if (!settings.has_own_failover) {
    policy =
        driver_for(settings.client, settings.is_application, upstream.drivers, upstream.library)
            .value_or(policy);
  }
  if (settings.connect_timeout) policy.connect_timeout = settings.connect_timeout;
  policy.pool_size = settings.pool_size.value_or(policy.pool_size);
  policy.interrupts |= settings.has_own_monitor;
  // The front door of a managed service soon gives up on a silent node behind it.
  if (upstream.front_door != nullptr) {
    policy.silence_timeout = std::chrono::milliseconds(500);
    policy.interrupts = true;
  }
  return policy;
}

}  // namespace faultline
