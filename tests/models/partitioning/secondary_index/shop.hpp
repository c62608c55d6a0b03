// A store with a secondary index, for whole runs: an index node in front, four shards of rows, four
// of entries.
#pragma once

#include <string>

#include "models/partitioning/secondary_index/secondary_index.hpp"

#include "tests/sim/run/whole_run.hpp"

namespace faultline::testing {

inline const std::string local_index = R"("upstream": "rows")";
inline const std::string global_index = R"("upstream": ["rows", "entries"], "index": "global")";

/// `index`: parameters of the service; `workloads` and `more`: in JSON. Every hop takes `hop`.
inline std::string shop(const std::string& index, const std::string& workloads,
                        const std::string& more = "", const std::string& hop = "1ms") {
  const std::string store = R"("model": "leader_follower", "failover": "none", "copies": 4, )";
  return R"({"topology": {"regions": {"here": {"zones": {"front": 1, "rows": 4, "entries": 4}}},
                          "within": {"latency": ")" +
         hop + R"("}},
             "services": {
               "store": {"model": "secondary_index", "on": "here/front", )" +
         index + R"(},
               "rows": {)" +
         store + R"("on": "here/rows"},
               "entries": {)" +
         store + R"("on": "here/entries"}},
             "workloads": {)" +
         workloads + "}" + more + "}";
}

/// What a workload has of its queries, over the whole run.
inline const Json& queries_of(const Json& result, const char* workload) {
  return result["workloads"][workload]["phases"]["all"]["kinds"]["query"];
}

}  // namespace faultline::testing
