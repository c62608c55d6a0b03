// Hosts that a service needs only later in the run. Services are placed before "changes" can be
// read, so this looks ahead; what is wrong there is reported when it is read.
#pragma once

#include <cstddef>
#include <set>
#include <span>

#include "sim/scenario/reader/reading.hpp"

namespace faultline {

/// Whether nodes can be added to it and taken away.
bool is_elastic(const ServiceSettings& service);

/// Whether it is a cache whose "nodes" a change may set. No entries move, and deploys have no
/// surge.
bool is_resizable_cache(const ServiceSettings& service);

/// Whether another service looks after its size.
bool is_autoscaled(std::span<const ServiceSettings> services, std::size_t position);

/// Sets `spare` and `surge` of a service that starts with `nodes` nodes and could have `available`
/// further hosts. Returns `spare`.
std::size_t spare_hosts(const Reading& reading, ServiceSettings& service, std::size_t nodes,
                        std::size_t available);

/// The values that changes give `key` of a service.
std::set<std::size_t> sizes_set(const Reading& reading, const std::string& service,
                                const char* key);
/// All values that changes give this key, as they are written.
std::vector<Json> values_set(const Reading& reading, const std::string& service, const char* key);

}  // namespace faultline
