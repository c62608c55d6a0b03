// The name "cache" is taken, so the copy gets another.
#include "models/caching/cache/cache.hpp"
#include "sim/model/plugin.hpp"

namespace outside {

struct Cache : faultline::cache::Cache {
  static constexpr std::string_view name = "cache_copy";
  using faultline::cache::Cache::Cache;
};

}  // namespace outside

FAULTLINE_PLUGIN(outside::Cache)
