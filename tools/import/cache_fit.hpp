// Fits a TTL and the popularity of keys to the traced lookups, so that the hit ratio changes with
// the load as a real one does. A key that is read at rate r hits with probability rT / (1 + rT).
#pragma once

#include <map>
#include <optional>

#include "tools/import/shape.hpp"

namespace faultline::traces {

struct KeySpace {
  std::int64_t keys = 1;
  double exponent = 0;  ///< This is the exponent of Zipf's law.
};

struct CacheTable {
  std::string name;  ///< empty for the table that is read with the request's own key
  KeySpace space;
};

struct CacheFit {
  struct Cache {
    double ttl = 0;
    bool ttl_observed = false;
    std::int64_t keys = 0;
  };
  std::map<Index, Cache> caches;       ///< those with a traced miss, by component
  std::map<Index, CacheTable> tables;  ///< by the target that reads them
  std::optional<KeySpace> request_keys;
};

/// `shapes`: by endpoint. `rate_per_span`: the real rate that one traced lookup stands for.
/// `given_ttls`: by component.
CacheFit fit_caches(const std::map<Index, std::vector<Block>>& shapes, const SystemMap& map,
                    double rate_per_span, const std::map<Index, double>& given_ttls);

}  // namespace faultline::traces
