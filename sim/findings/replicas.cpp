// Why a replica was behind: it applied writes too slowly, or it needed a full copy.
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

struct EmptyReplicaReads {
  std::string service;
  Measured reads;
  FAULTLINE_FINDING("empty_replica_reads", service, reads)

  Finding text() const {
    const Sentences text = fmt::format(
        "{} found no row, since a replica of {} had restarted empty and answered before its full "
        "copy (serve_stale).",
        wording::counted(reads, "read"), service);
    return {text + "Only those of rows written in this run count as stale.", Tone::bad,
            "replication-lag", service};
  }
};

Finding backlog_text(const summary::ApplyBacklog& backlog) {
  const std::string lag = wording::duration(backlog.max_lag);
  const std::string applied = wording::rounded(backlog.apply_rate);
  const std::string arrived = wording::rounded(backlog.write_rate);
  const std::string threads =
      backlog.threads == 1 ? "one thread" : wording::counted(backlog.threads, "thread");
  const Sentences end = backlog.caught_up.known()
                            ? fmt::format("It had caught up at {:.4g} s.", backlog.caught_up)
                            : "";
  if (backlog.apply_rate < backlog.write_rate) {
    return {fmt::format("{} fell {} behind: it applied {} of {} writes/s{}.", backlog.node, lag,
                        applied, arrived,
                        backlog.lacked_cpu ? ", since other work saturated its CPU"
                                           : " on " + threads + " (apply_work, apply_threads)") +
                end,
            Tone::bad, "replication-lag"};
  }
  return {Sentences(fmt::format("{} was {} behind at {:.4g} s.", backlog.node, lag, backlog.from)) +
              fmt::format("It then applied {} writes/s on {} (apply_work){}.", applied, threads,
                          backlog.write_rate >= 1 ? ", while " + arrived + "/s more arrived" : "") +
              end,
          Tone::plain, "replication-lag"};
}

Finding full_copy_text(const summary::FullCopy& copy) {
  constexpr double noticeable_bytes = 100e6;
  Sentences text =
      fmt::format("{} needed a full copy of {} at {:.4g} s, since it {}.", copy.node,
                  wording::bytes(copy.bytes), copy.from,
                  copy.was_empty ? "had started without data"
                                 : "had missed more than the leader keeps (retained_log)");
  text += fmt::format(
      "The copy {} (copy_delay, copy_rate){}.",
      copy.length.known() ? "took " + wording::duration(copy.length)
                          : "did not finish within the run",
      copy.bytes > noticeable_bytes ? ", and shared the leader's host with requests" : "");
  return {text + "Its size is data_size, or else that of the rows of the keys.", Tone::plain,
          "replication-lag"};
}

}  // namespace

Findings findings_of_replicas(const Summary& run) {
  Findings found;
  for (const Service& each : run.services) {
    if (const Measured reads = each.all().numbers("empty_replica_reads"); reads > 0)
      found.push_back(finding(EmptyReplicaReads{each.name, reads}));
    if (const auto& copy = each.full_copy)
      found.push_back(identified(full_copy_text(*copy), "full_copy", *copy, each.name));
    if (const auto& backlog = each.apply_backlog)
      found.push_back(identified(backlog_text(*backlog), "apply_backlog", *backlog, each.name));
  }
  return found;
}

}  // namespace faultline::findings
