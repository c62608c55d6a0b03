#include "sim/run/metrics/pacelc.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace faultline {
namespace {

void classify_partition(const PacelcEvidence& evidence, PacelcClass& result) {
  if (!evidence.reads_served && !evidence.writes_served) {
    result.why.emplace_back("there was no network partition while clients were active");
    return;
  }
  const double of_reads = evidence.reads_served.value_or(1);
  const double of_writes = evidence.writes_served.value_or(1);
  const bool usually_consistent = evidence.consistent_otherwise() && !evidence.claims_latency;
  const PartitionBehaviour behaviour{
      .served_every_side = std::min(of_reads, of_writes) >= served,
      .consistent = evidence.linearizable && !evidence.lost_writes,
      .weakened = evidence.lost_writes || (!evidence.linearizable && usually_consistent)};
  const char letter = behaviour.measured();
  if (letter != '?') result.partition = std::string(1, letter);
  if (behaviour.by_abadi() != letter)
    result.partition_by_abadi = std::string(1, behaviour.by_abadi());
  const std::string access = behaviour.served_every_side
                                 ? "every side was served"
                                 : fmt::format("only {:.1f} % of one side's {} were served",
                                               100 * std::min(of_reads, of_writes),
                                               of_reads < of_writes ? "reads" : "writes");
  const char* const consistency = evidence.lost_writes ? "acknowledged writes were lost"
                                  : !evidence.linearizable
                                      ? "the history was not found to be linearizable"
                                  : evidence.sampled ? "the history stayed linearizable in a sample"
                                                     : "the history stayed linearizable";
  const char* const verdict = letter == '?'   ? ": the partition forced no choice"
                              : letter == '-' ? ": neither A nor C"
                                              : "";
  result.why.push_back(
      fmt::format("late in the partition {}, and {}{}", access, consistency, verdict));
}

void classify_otherwise(const PacelcEvidence& evidence, PacelcClass& result) {
  const bool waits = evidence.nearest_region_round_trip > 0 &&
                     evidence.median_latency_otherwise >= evidence.nearest_region_round_trip;
  if (!evidence.consistent_otherwise()) {
    result.otherwise = waits ? "-" : "L";
    const std::string anomaly = evidence.stale_fraction_otherwise > 0
                                    ? fmt::format("{:.3f} % of the reads were stale",
                                                  100 * evidence.stale_fraction_otherwise)
                                    : "some reads were inverted";
    result.why.push_back(
        fmt::format("without a fault {}, at a median latency of {:.2f} ms{}", anomaly,
                    1e3 * evidence.median_latency_otherwise,
                    waits ? ", a round trip to another region or more: neither L nor C" : ""));
  } else if (evidence.median_write_latency_otherwise &&
             *evidence.median_write_latency_otherwise < evidence.nearest_region_round_trip) {
    result.why.push_back(
        fmt::format("without a fault no read was stale, though writes waited for no other "
                    "region (median latency {:.2f} ms): nothing shows what it would favour",
                    1e3 * *evidence.median_write_latency_otherwise));
  } else {
    result.otherwise = "C";
    result.why.push_back(
        fmt::format("without a fault no read was stale, at a median latency of {:.2f} ms",
                    1e3 * evidence.median_latency_otherwise));
  }
}

}  // namespace

PacelcClass classify(const PacelcEvidence& evidence) {
  PacelcClass result;
  classify_partition(evidence, result);
  classify_otherwise(evidence, result);
  return result;
}

}  // namespace faultline
