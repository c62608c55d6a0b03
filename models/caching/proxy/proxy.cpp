#include "models/caching/proxy/proxy.hpp"

#include "sim/model/unheeded.hpp"

namespace faultline::proxy {

cache::Parameters usual() {
  cache::Parameters parameters;
  parameters.contact = Contact::nearest;
  parameters.writes = cache::Writes::around;
  parameters.call.connection.protocol = Protocol::http_1_1;
  return parameters;
}

const ParameterTable<Parameters>& Proxy::parameters() {
  static const ParameterTable<Parameters> table{
      included(&Parameters::cache, cache::Cache::parameters()),
  };
  return table;
}

void Proxy::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  cache::Parameters& cache = parameters.cache;
  if (cache.reads == cache::Reads::aside) {
    out.problems.push_back(
        {"reads",
         "clients talk only to the proxy, so cache_aside is not possible (use read_through)"});
    return;
  }
  if (service.upstreams.size() != 1) {
    out.problems.push_back({"upstream", "a proxy needs exactly one upstream (name one service)"});
    return;
  }
  cache.passes_on = !cache.entries && !cache.memory;
  if (cache.passes_on) {
    refuse_unheeded(Proxy::parameters(), &parameters,
                    {"writes", "eviction", "ttl", "ttl_jitter", "negative_ttl",
                     "stale_while_revalidate", "stale_if_error", "refresh_ahead", "early_expiry",
                     "coalesce", "invalidates", "keeps_sessions", "flush_after", "dirty_entries",
                     "filter_keys", "filter_false_positives", "warm"},
                    "has no effect on a proxy that does not cache (set entries or memory)", out);
  }
  Cache::settle(cache, service, out);
}

}  // namespace faultline::proxy
