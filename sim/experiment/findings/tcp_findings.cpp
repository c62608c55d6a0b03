#include "sim/experiment/findings/tcp_findings.hpp"

#include <string>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {

std::vector<Finding> findings_of_tcp(const Json& result) {
  std::vector<Finding> found;
  const Json& stall = member_at(result, {"tcp", "longest_stall"});
  if (const double length = number_at(stall, {"length"}); length >= 1) {
    found.push_back(
        {fmt::format(
             "After the partition healed at {:.4g} s, the connection between {} and {} stayed "
             "silent {}: TCP doubles its retransmission timeout after each failure.",
             number_at(stall, {"healed"}), string_at(stall, {"from"}), string_at(stall, {"to"}),
             stall.at("ongoing") == true ? "until the run ended"
                                         : "for " + wording::duration(length) + " more"),
         Finding::Tone::plain, "latency", ""});
  }
  if (const double count = number_at(result, {"tcp", "on_lossy_paths"}); count > 0) {
    found.push_back(
        {fmt::format("TCP retransmitted {} on lossy paths. A loss costs a round trip if later "
                     "packets arrive, and otherwise 200 ms or more. It also halves the "
                     "connection's congestion window.",
                     wording::counted(count, "packet")),
         Finding::Tone::plain, "latency", ""});
  }
  if (const double count = number_at(result, {"tcp", "overflows"}); count > 0 && !found.empty()) {
    found.back().caveats =
        fmt::format(" A full send buffer dropped {}, where a real sender would block.",
                    wording::counted(count, "message"));
  }
  return found;
}

}  // namespace faultline
