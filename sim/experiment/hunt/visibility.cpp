#include "sim/experiment/hunt/visibility.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/experiment/hunt/hunt.hpp"
#include "sim/experiment/hunt/quiescence.hpp"
#include "sim/run/diagnosis/loss_cause.hpp"
#include "sim/run/history_queries.hpp"

namespace faultline {
namespace {

constexpr const char* writer_suffix = "-fresh-writer";
constexpr const char* reader_suffix = "-fresh-reader";

}  // namespace

Json with_read_back(Json written, const Scenario& scenario) {
  constexpr double reading = 10;  // seconds, in each of which every node gets a read
  const auto healed = healing_time(scenario);
  if (!healed) return nullptr;
  const double rest = std::max(convergence_time(scenario), seconds(scenario.settle));
  const auto after = [&](double rests) { return milliseconds_text(*healed + rests * rest); };
  Json added = Json::object();
  for (const WorkloadSettings& workload : scenario.workloads) {
    const auto keeper = keeper_seen_by(scenario, workload.name);
    if (!keeper || has_wrong_clock(scenario, *keeper)) continue;
    const ServiceSettings& store = scenario.services[*keeper];
    if (written["workloads"][workload.name].value("target", workload.target) != store.name ||
        !has_replicas(*store.model, store.parameters.get()) ||
        store.model->data_kind(store.parameters.get()) != DataKind::registers)
      continue;
    Json writer = {{"target", store.name},
                   {"sessions", 1},
                   {"timeout", "10s"},
                   {"keys", {{"first", workload.keys.first}, {"count", 1}}}};
    Json reader = writer;
    // There are two writes, so that the second always has a value to replace.
    writer.update({{"start", after(1)},
                   {"stop", after(2.5)},
                   {"arrivals", {{"constant", fmt::format("{:.9f}/s", 1 / rest)}}},
                   {"mix", {{"put", 1}}},
                   {"contact", "random"}});
    reader.update({{"start", after(3)},
                   {"arrivals", {{"constant", fmt::format("{}/s", store.nodes_each())}}},
                   {"mix", {{"get", 1}}},
                   {"contact", "round_robin"},
                   {"client", "naive"}});
    if (added.contains(store.name + writer_suffix)) continue;
    added[store.name + writer_suffix] = writer;
    added[store.name + reader_suffix] = reader;
    written["expect"].push_back(
        {{"metric", "stale_reads"}, {"of", store.name + reader_suffix}, {"below", 1}});
  }
  if (added.empty()) return nullptr;
  written = extended_to(std::move(written), scenario, std::ceil(*healed + 3 * rest + reading));
  written["workloads"].update(added);
  written.erase("settle");
  return written;
}

Json check_read_back(const Run& run) {
  const RunHistory& history = run.history();
  Json checks = Json::array();
  for (const ServiceSettings& store : run.scenario().services) {
    const std::string writer = store.name + writer_suffix;
    const std::string reader = store.name + reader_suffix;
    Operation write;
    Time first_read = never;
    int reads = 0;
    int fresh = 0;
    for (const Operation& each : history.operations) {
      const std::string& workload = history.workloads[each.workload];
      if (workload == writer && each.writes()) write = each;
      if (workload != reader || !answered_read(each)) continue;
      first_read = std::min(first_read, each.invoked);
      ++reads;
      for_each_returned(history, each, [&](Value value) { fresh += value == write.written; });
    }
    if (write.outcome != Outcome::ok || reads == 0) continue;
    checks.push_back({{"verdict", fresh < reads ? "invalid" : "valid"}});
    if (fresh >= reads) continue;
    const std::string explanation = fmt::format(
        "{} acknowledged a write of key {} at {:.0f} s, when all was quiet. {:.0f} s later, {} of "
        "{} reads across its nodes did not return it.",
        store.name, write.key, seconds(write.completed), seconds(first_read - write.completed),
        reads - fresh, reads);
    checks.back()["witness"].push_back(
        {{"explanation", explanation}, {"operations", Json::array()}});
  }
  return checks;
}

}  // namespace faultline
