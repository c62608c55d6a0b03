#include "sim/summary/loss_window.hpp"

namespace faultline::summary {

LossWindow loss_window(const Summary& run, const Service& store) {
  const std::string phase = run.faults.empty() ? "all" : "before";
  const auto& usual = store.phases[phase].numbers;
  // A store without a leader has no replication lag, but its replicas differ for as long.
  const double lag = usual("replication_lag_mean").value_or(usual("divergence_mean"));
  if (store.risk("unreplicated_writes").empty() || !(lag > 0)) return {};
  double rate = 0;
  for (const Workload& each : run.workloads) {
    const Requests& sent = each.phases[phase];
    if (!(sent.ok > 0) || (each.target != store.name && run.measured.size() > 1)) continue;
    for (const char* kind : {"put", "insert", "read_modify_write"})
      rate += sent.goodput * sent.kinds[kind].ok.value_or(0) / sent.ok;
  }
  // Without a leader, each region or else each node takes its own share of the writes.
  if (!usual("replication_lag_mean").known()) {
    const auto regions = static_cast<double>(run.workloads.front().all().regions.size());
    rate /= regions > 1 ? regions : store.size.value_or(1);
  }
  return rate > 0 ? LossWindow{lag, rate, lag * rate} : LossWindow{lag, {}, {}};
}

}  // namespace faultline::summary
