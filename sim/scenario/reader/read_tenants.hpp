// The "tenants" in the keys of workloads. They are read before the services, which place rows by
// them.
#pragma once

#include "sim/scenario/reader/reading.hpp"

namespace faultline {

inline constexpr std::size_t max_tenants = 10'000;
inline constexpr std::size_t max_tenant_names = 20;

/// Sets Scenario::tenants.
void read_tenants(Reading& reading);
/// Refuses the stores and workloads that cannot keep a tenant's rows together. Precondition: both
/// have been read without a problem.
void check_tenants(Reading& reading);

}  // namespace faultline
