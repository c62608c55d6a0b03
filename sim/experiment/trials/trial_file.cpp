#include "sim/experiment/trials/trial_file.hpp"

#include <filesystem>
#include <fstream>
#include <stdexcept>

#include "sim/experiment/attribution/attribution.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/metrics/series_file.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/summary/guesses.hpp"
#include "sim/summary/legacy.hpp"

namespace faultline {
namespace {

using Pointer = Json::json_pointer;

/// Latencies and the pointer of their summary in the result.
struct NamedLatencies {
  std::string pointer;
  Latencies latencies;
};

/// All that were summarised in the result.
std::vector<NamedLatencies> latencies_in(const Run& run, const Analysis& analysis) {
  std::vector<NamedLatencies> all;
  const auto add = [&](const Pointer& at, const Tally& tally) {
    all.push_back({(at / "latency").to_string(), tally.latencies});
  };
  for (std::size_t workload = 0; workload < analysis.tallies.size(); ++workload) {
    const auto& tallies = analysis.tallies[workload];
    for (std::size_t phase = 0; phase < tallies.size(); ++phase) {
      const std::string name = phase < run.phases().size() ? run.phases()[phase].name : "all";
      const Pointer at =
          Pointer() / "workloads" / run.history().workloads[workload] / "phases" / name;
      add(at, tallies[phase].all);
      for (const auto& [kind, tally] : tallies[phase].kinds) {
        add(at / "kinds" / std::string(name_of(kind)), tally);
      }
      for (const auto& [region, tally] : tallies[phase].regions) {
        add(at / "regions" / run.history().regions[region], tally);
      }
      for (const auto& [both, tally] : tallies[phase].kinds_by_region) {
        add(at / "regions" / run.history().regions[both.first] / "kinds" /
                std::string(name_of(both.second)),
            tally);
      }
      for (const auto& [side, tally] : tallies[phase].sides) add(at / "sides" / side, tally);
      for (const auto& [tenant, tally] : tallies[phase].tenants)
        add(at / "tenants" / tenant, tally);
    }
  }
  return all;
}

/// What findings need beside the metrics.
Json outline_of(const Json& result) {
  Json outline = {{"phases", result["phases"]},
                  {"faults", result["faults"]},
                  {"bottlenecks", result["bottlenecks"]},
                  {"diagnosis", result["diagnosis"]}};
  if (result.contains("sampling")) outline["sampling"] = result["sampling"];
  for (const auto& [name, service] : result["services"].items()) {
    for (const char* key :
         {"figures", "metrics", "findings", "guarantees", "understated_percentiles", "notes",
          "claims", "claims_caveat", "risks", "guaranteed", "not_guaranteed", "waits_for", "preset",
          "assumes", "writes_lost_by", "guarantee_assumes", "record_loss_risk",
          "writes_untracked"}) {
      if (service.contains(key)) outline["services"][name][key] = service[key];
    }
  }
  for (const auto& [name, workload] : result["workloads"].items()) {
    outline["deadlines"][name] = workload["deadline"];
    for (const char* key :
         {"target", "timeline", "latency_by_hop", "closed_loop", "read_endpoints"}) {
      if (workload.contains(key)) outline["workloads"][name][key] = workload[key];
    }
  }
  for (const auto& [name, check] : result["checks"].items()) {
    for (const char* key : {"service", "checker", "subject", "anomalies"}) {
      if (check.contains(key)) outline["checks"][name][key] = check[key];
    }
  }
  for (const char* key : {"duration", "warmup", "resources", "extrapolation", "cost", "idle_faults",
                          "guesses", "trends"}) {
    if (result.contains(key)) outline[key] = result[key];
  }
  return outline;
}

/// The parts of a result that hold figures.
Json measured_in(const Json& result) {
  Json measured;
  for (const char* kind : {"workloads", "services", "hosts", "links"}) {
    measured[kind] = Json::object();
    for (const auto& [name, subject] : result[kind].items()) {
      measured[kind][name]["phases"] = subject["phases"];
    }
  }
  return measured;
}

/// Adds "ended_early" to every phase of every workload: 1 if the workload reached most_operations
/// before the end of the phase, else 0.
void mark_phases_cut_short(Json& measured, const Run& run) {
  const RunHistory& history = run.history();
  for (std::size_t workload = 0; workload < history.scenario_workloads(); ++workload) {
    const bool ended_early = run.workloads()[workload]->exhausted();
    Time end = never;
    if (ended_early) {
      end = Time{};
      for (const Operation& operation : history.operations) {
        if (operation.workload == workload) end = operation.intended;
      }
    }
    Json& phases = measured["workloads"][history.workloads[workload]]["phases"];
    for (const Phase& phase : run.phases())
      phases[phase.name]["ended_early"] = end < phase.to ? 1 : 0;
    phases["all"]["ended_early"] = ended_early ? 1 : 0;
  }
}

[[noreturn]] void unreadable(const std::string& path) {
  throw std::runtime_error(path + ": a trial's result cannot be read");
}

/// Where the latencies of one summary are in a file.
struct LatencyPlace {
  std::uint64_t offset;
  std::uint64_t bytes;
};

Latencies read_latencies(const std::string& path, const LatencyPlace& place) {
  std::ifstream in(path, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(place.offset));
  Latencies latencies = Latencies::read(in, place.bytes);
  if (!in) unreadable(path);
  return latencies;
}

}  // namespace

void write_trial(const Run& run, const Analysis& analysis, const std::string& path,
                 const std::string& label) {
  const std::vector<NamedLatencies> all = latencies_in(run, analysis);
  Json head;
  head["label"] = label;
  head["seed"] = run.scenario().seed;
  head["digest"] = digest_of(reproducible_part(analysis.result).dump());
  head["measured"] = measured_in(analysis.result);
  mark_phases_cut_short(head["measured"], run);
  head["verdicts"] = Json::object();
  for (const auto& [name, check] : analysis.result["checks"].items()) {
    head["verdicts"][name] = check["verdict"];
  }
  head["expectations"] = analysis.result["expectations"];
  head["outline"] = outline_of(analysis.result);
  head["classes"] = analysis.result["measured"];
  for (const NamedLatencies& each : all)
    head["latency_bytes"][each.pointer] = each.latencies.written_bytes();
  write_file(path, [&](std::ostream& out) {
    out << head.dump() << '\n';
    for (const NamedLatencies& each : all) each.latencies.write(out);
  });
}

bool simulate_trial(const TrialJob& job, const std::function<void(const Run&)>& ended) {
  const Scenario scenario = with_seed(*job.scenario, job.seed);
  const auto attributor = job.reruns ? make_attributor(scenario) : nullptr;
  WatchedRun watched(scenario, job.trace ? std::optional(FilmSettings{}) : std::nullopt);
  const auto read_probe = job.probe ? job.probe(watched.run()) : nullptr;
  const Run& run = watched.simulate();
  if (ended) ended(run);
  Analysis analysis = analyse(run, attributor.get(), /*checks_orders=*/!job.probe);
  add_guesses(analysis.result, run.scenario());
  if (read_probe) read_probe(analysis);
  if (!job.series.empty()) {
    write_file(job.series, [&](std::ostream& out) { write_series(analysis.series, out); });
  }
  if (!job.file.empty()) write_trial(run, analysis, job.file, job.label);
  if (!job.folder.empty()) write_result(run, analysis, job.folder, job.history);
  return analysis.expectations_met;
}

Trial read_trial(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  std::string line;
  if (!std::getline(in, line)) unreadable(path);
  Json head = parse_or_discard(line);
  if (head.is_discarded()) unreadable(path);
  std::map<std::string, LatencyPlace> places;
  std::uint64_t offset = line.size() + 1;
  for (const auto& [pointer, bytes] : head["latency_bytes"].items()) {
    places[pointer] = {offset, bytes.get<std::uint64_t>()};
    offset += places[pointer].bytes;
  }
  std::error_code error;
  if (std::filesystem::file_size(path, error) != offset) unreadable(path);  // cut short
  summary::upgrade_availability(head["measured"]["workloads"]);
  return {head["seed"].get<std::uint64_t>(),
          std::move(head["measured"]),
          std::move(head["verdicts"]),
          std::move(head["expectations"]),
          std::move(head["classes"]),
          [path, places = std::move(places)](const std::string& pointer) {
            const auto found = places.find(pointer);
            if (found == places.end()) return Latencies();
            return read_latencies(path, found->second);
          },
          head.value("label", ""),
          head.value("digest", ""),
          {},
          std::move(head["outline"])};
}

}  // namespace faultline
