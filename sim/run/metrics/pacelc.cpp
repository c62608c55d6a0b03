#include "sim/run/metrics/pacelc.hpp"

#include <fmt/format.h>

namespace faultline {
namespace {

void classify_partition(const PacelcEvidence& evidence, PacelcClass& result) {
  if (!evidence.partitioned || !evidence.worst_region_availability) {
    result.why.emplace_back("there was no network partition while clients were active");
    return;
  }
  const double of_all = *evidence.worst_region_availability;
  const double of_writes = evidence.worst_region_write_availability.value_or(1);
  const bool only_reads = of_all >= served && of_writes < writable;
  const double worst = only_reads ? of_writes : of_all;
  const char* const what = only_reads ? "writes" : "operations";
  const char* const scope = evidence.sampled ? " in a sample" : "";
  if (worst >= served && evidence.linearizable) {
    result.why.push_back(
        fmt::format("the partition forced no choice: availability was {:.1f} % in the worst "
                    "region, and the history stayed linearizable{}",
                    100 * worst, scope));
  } else if (worst >= served) {
    result.partition = "A";
    result.why.push_back(
        fmt::format("during the partition every region stayed available: {:.1f} % in the worst one",
                    100 * worst));
  } else if (evidence.linearizable) {
    result.partition = "C";
    result.why.push_back(
        fmt::format("during the partition only {:.1f} % of one region's {} succeeded, and the "
                    "history stayed linearizable{}",
                    100 * worst, what, scope));
  } else {
    result.partition = "-";
    result.why.push_back(
        fmt::format("during the partition only {:.1f} % of one region's {} succeeded, and yet the "
                    "history was not found to be linearizable: neither A nor C",
                    100 * worst, what));
  }
}

void classify_otherwise(const PacelcEvidence& evidence, PacelcClass& result) {
  const bool waits = evidence.nearest_region_round_trip > 0 &&
                     evidence.median_latency_otherwise >= evidence.nearest_region_round_trip;
  if (evidence.stale_fraction_otherwise > 0) {
    result.otherwise = waits ? "-" : "L";
    result.why.push_back(fmt::format(
        "without a fault {:.3f} % of the reads were stale, at a median latency of {:.2f} ms{}",
        100 * evidence.stale_fraction_otherwise, 1e3 * evidence.median_latency_otherwise,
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
