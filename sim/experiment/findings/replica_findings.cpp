#include "sim/experiment/findings/replica_findings.hpp"

#include <cmath>
#include <string>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

std::string apply_backlog_text(const Json& backlog) {
  const std::string node = string_at(backlog, {"node"});
  const std::string lag = wording::duration(number_at(backlog, {"max_lag"}));
  const double applies = number_at(backlog, {"apply_rate"});
  const double arrive = number_at(backlog, {"write_rate"});
  const double count = number_at(backlog, {"threads"});
  const std::string threads = count == 1 ? "one thread" : wording::counted(count, "thread");
  const double caught_up = number_at(backlog, {"caught_up"});
  const std::string end =
      std::isnan(caught_up) ? "" : fmt::format(" It had caught up at {:.4g} s.", caught_up);
  if (applies < arrive) {
    const std::string cause = member_at(backlog, {"lacked_cpu"}) == true
                                  ? ", since other work saturated its CPU"
                                  : " on " + threads + " (apply_work, apply_threads)";
    return fmt::format("{} fell {} behind: it applied {} of {} writes/s{}.{}", node, lag,
                       wording::rounded(applies), wording::rounded(arrive), cause, end);
  }
  const std::string meanwhile =
      arrive >= 1 ? ", while " + wording::rounded(arrive) + "/s more arrived" : "";
  return fmt::format(
      "{} was {} behind at {:.4g} s. It then applied {} writes/s on {} (apply_work){}.{}", node,
      lag, number_at(backlog, {"from"}), wording::rounded(applies), threads, meanwhile, end);
}

std::string full_copy_text(const Json& copy) {
  const double length = number_at(copy, {"length"});
  constexpr double noticeable_bytes = 100e6;
  const double bytes = number_at(copy, {"bytes"});
  return fmt::format(
      "{} needed a full copy of {} at {:.4g} s, since it {}. The copy {} (copy_delay, "
      "copy_rate){}. Its size follows from the number of keys and the size of a row.",
      string_at(copy, {"node"}), wording::bytes(bytes), number_at(copy, {"from"}),
      member_at(copy, {"was_empty"}) == true
          ? "had started without data"
          : "had missed more than the leader keeps (retained_log)",
      std::isnan(length) ? "did not finish within the run" : "took " + wording::duration(length),
      bytes > noticeable_bytes ? ", and shared the leader's host with requests" : "");
}

}  // namespace

std::vector<Finding> findings_of_replicas(const Json& result) {
  std::vector<Finding> found;
  for (const auto& [name, service] : member_at(result, {"services"}).items()) {
    if (const double reads = number_at(service, {"phases", "all", "empty_replica_reads"});
        reads > 0) {
      found.push_back(
          {fmt::format(
               "{} found no row, since a replica of {} had restarted empty and answered before its "
               "full copy (serve_stale). Only those of rows written in this run count as stale.",
               wording::counted(reads, "read"), name),
           Finding::Tone::bad, "replication-lag", name});
    }
    if (const Json& copy = member_at(service, {"full_copy"}); !copy.is_null())
      found.push_back({full_copy_text(copy), Finding::Tone::plain, "replication-lag", name});
    if (const Json& backlog = member_at(service, {"apply_backlog"}); !backlog.is_null()) {
      const bool grew = number_at(backlog, {"apply_rate"}) < number_at(backlog, {"write_rate"});
      found.push_back({apply_backlog_text(backlog),
                       grew ? Finding::Tone::bad : Finding::Tone::plain, "replication-lag", name});
    }
  }
  return found;
}

}  // namespace faultline
