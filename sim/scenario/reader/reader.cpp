#include "sim/scenario/reader/reader.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include <fmt/format.h>

#include "sim/core/escape.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/scenario/changes/change_planner.hpp"
#include "sim/scenario/changes/read_changes.hpp"
#include "sim/scenario/fault/timeline.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/presets/read_preset.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/reader/read_tenants.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/reader/transactions.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/schema/tables.hpp"
#include "sim/scenario/settings/exact_operations.hpp"
#include "sim/scenario/settings/interval.hpp"
#include "sim/scenario/settings/max_events.hpp"
#include "sim/scenario/settings/resilience_settings.hpp"
#include "sim/scenario/settings/run_size.hpp"
#include "sim/scenario/topology/platform_use.hpp"
#include "sim/scenario/topology/region_latency.hpp"
#include "sim/scenario/topology/shared_hosts.hpp"
#include "sim/scenario/workload/load_curve.hpp"

namespace faultline {
namespace {

constexpr std::size_t most_readings = 8;   // beside the first
constexpr int max_respelling_rounds = 16;  // each corrects one level of keys

void read_folder(Reading& reading, ObjectReader& root) {
  const auto at = root.take("folder");
  if (!at) return;
  if (const auto folder = reading.text(*at)) {
    reading.folder = folder->starts_with('/') ? *folder : reading.folder + "/" + *folder;
  }
}

bool is_diurnal(const WorkloadSettings& workload) {
  return std::holds_alternative<DiurnalArrivals>(workload.arrivals);
}

/// For how long the workloads ask, and the run goes on after them.
void read_length(Reading& reading) {
  Scenario& scenario = reading.scenario;
  if (reading.is_at_fault("/duration") || reading.is_at_fault("/settle")) {
    reading.phases_in_doubt = true;
    scenario.duration = std::chrono::hours(8760);  // nobody is told that the run is over by then
  } else if (scenario.interval == Duration::zero()) {
    scenario.interval = interval_of(scenario);
    reading.fill("/interval", print_duration(scenario.interval));
  } else if ((scenario.duration + scenario.settle) / scenario.interval > max_series_points) {
    reading.problem(
        "/interval",
        fmt::format("the time series would have more than {} points (use a longer interval)",
                    max_series_points));
  }
}

void read_warmup(Reading& reading, ObjectReader& root) {
  Scenario& scenario = reading.scenario;
  const auto at = root.take("warmup");
  if (!at) return reading.fill(root.at("warmup"), print_duration(scenario.warmup));
  scenario.detect_warmup = *at->value == "detect";
  if (scenario.detect_warmup) return;
  if (at->value->is_string()) {
    reading.note_spelling(at->pointer, at->value->get<std::string>(),
                          std::vector<std::string>{"detect"});
  }
  const auto span = reading.span(*at);
  if (span && *span < scenario.duration) {
    scenario.warmup = *span;
    return;
  }
  reading.phases_in_doubt = true;
  if (span) reading.problem("/warmup", "the warm-up must be shorter than the run");
}

/// What never settles has no warm-up that could be found.
void check_detection(Reading& reading) {
  const auto& workloads = reading.scenario.workloads;
  if (reading.scenario.detect_warmup &&
      std::any_of(workloads.begin(), workloads.end(), is_diurnal)) {
    reading.problem("/warmup",
                    "a diurnal load has no steady state, so the warm-up cannot be detected (give a "
                    "duration, such as \"10s\")");
  }
  const auto ramps_at_once = [](const WorkloadSettings& workload) {
    return load_curve(workload).level_until() == Duration::zero();
  };
  if (reading.scenario.detect_warmup && std::ranges::any_of(workloads, ramps_at_once)) {
    reading.problem("/warmup",
                    "the load ramps from its start, so the warm-up cannot be detected (begin with "
                    "a stage that holds the load, or give a duration, such as \"10s\")");
  }
}

/// All that holds at the start of the run.
void read_start(Reading& reading, ObjectReader& root) {
  Scenario& scenario = reading.scenario;
  root.take("$schema");  // for editors
  read_folder(reading, root);
  root.table(tables::scenario(), &scenario);
  if (scenario.name.empty()) {
    scenario.name = std::filesystem::path(reading.document.name()).stem().string();
    std::replace_if(
        scenario.name.begin(), scenario.name.end(),
        [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7F; }, '?');
    scenario.name = escape_controls(scenario.name);  // C1
    reading.fill("/name", scenario.name);
  }
  if (const auto at = root.take(max_events_key)) reading.whole_number(*at, 1, largest_max_events);
  if (const auto at = root.take(exact_operations_key)) {
    reading.whole_number(*at, 1, std::numeric_limits<OperationId>::max());
  }
  if (const auto at = root.take(scale_key)) reading.number(*at, Unit::fraction, min_scale, 1);
  read_length(reading);
  read_warmup(reading, root);
  read_prices(reading, root);
  read_topology(reading, root);
  read_tenants(reading);
  read_services(reading, root);
  price_services(reading);
  read_workloads(reading, root);
  if (reading.count() == 0) check_tenants(reading);
  if (reading.count() == 0) note_clients(reading.scenario);
  if (reading.count() == 0) announce_transactions(reading.scenario, reading.registry);
  check_detection(reading);
  read_faults(reading, root);
  read_platform_use(reading);
}

/// The keys of a generated scenario (overlay.hpp). None of them changes a single run.
void read_import_keys(Reading& reading, ObjectReader& root) {
  if (const auto at = root.take(overlay_key)) {
    const bool applied = at->value->size() == 1 && at->value->contains(applied_key);
    reading.text(applied ? Located{&at->value->front(), pointer_to(at->pointer, applied_key)}
                         : *at);
  }
  if (const auto at = root.take(guesses_key);
      at && reading.is_object(*at, "an object of JSON pointers and their guessed values")) {
    for (const auto& [pointer, value] : at->value->items()) {
      reading.note_old_pointer(*at, pointer, pointer);
      if (is_pointer(pointer)) continue;
      reading.problem_at_key(at->pointer, pointer,
                             "not a JSON pointer (such as /services/api/nodes)");
    }
  }
  if (const auto at = root.take(resamples_key);
      at && !at->value->is_null() && !at->value->is_object()) {
    if (const auto name = reading.text(*at)) {
      reading.attempt(at->pointer, [&] { check_sandbox(reading.path_of(*name)); });
    }
  }
}

void read_all(Reading& reading, const Located& whole) {
  ObjectReader root(reading, whole);
  read_start(reading, root);
  read_changes(reading, root);
  read_expectations(reading, root);
  read_resilience(reading, root);
  read_import_keys(reading, root);
  read_sweep(reading, root);
  read_study(reading, root);
}

void read_whole(Reading& reading) {
  const Located whole{&reading.document.root(), ""};
  if (reading.is_object(whole, "a scenario (a JSON object)")) {
    read_all(reading, whole);
  }
}

/// Reads the document again with misspelt keys corrected, to find what only follows from them.
void drop_follow_up_problems(Reading& reading, const std::string& folder) {
  if (reading.misspelt_keys.empty() || reading.full()) return;
  Document corrected = reading.document;
  if (!corrected.standardize(reading.misspelt_keys)) return;
  const Document standard = standardized(std::move(corrected), reading.registry, folder);
  Scenario scenario;
  Reading again(standard, reading.registry, folder, scenario);
  read_whole(again);
  reading.keep_problems_shared_with(again);
}

/// Judges the other values of repeated keys, and completes the scenario. Throws BadInput.
void conclude(Reading& reading, const std::string& folder) {
  if (read_per_region(reading, folder)) return;
  const Document& document = reading.document;
  const Registry& registry = reading.registry;
  Scenario& scenario = reading.scenario;
  drop_follow_up_problems(reading, folder);
  // All values of a key that stands several times are judged, not the last alone.
  for (std::size_t counting = 0; counting < most_readings; ++counting) {
    const auto other = document.other_reading(counting);
    if (!other) break;
    const Document standard = standardized(*other, registry, folder);
    Scenario its_scenario;
    Reading its(standard, registry, folder, its_scenario);
    read_whole(its);
    reading.compare_problems(its);
  }
  if (!reading.clean()) throw BadInput(reading.take_problems());
  reading.finish();
  add_file_notes(scenario, reading.notes_on_files);
  note_shared_hosts(scenario);
  if (std::string note = estimates_note(scenario.as_run); !note.empty()) {
    scenario.services.front().notes.push_back(std::move(note));
  }
}

}  // namespace

Document standardized(Document document, const Registry& registry, const std::string& folder) {
  for (int round = 0; round < max_respelling_rounds; ++round) {
    Scenario scenario;
    Reading reading(document, registry, folder, scenario);
    read_whole(reading);
    if (!document.standardize(std::move(reading.respellings))) break;
  }
  return document;
}

std::vector<Problem> read_state(const Document& document, const Registry& registry,
                                const std::string& folder, Scenario& scenario) {
  Document standard = document;
  for (int round = 1;; ++round) {
    scenario = {};
    Reading reading(standard, registry, folder, scenario);
    {
      ObjectReader root(reading, {&standard.root(), ""});
      read_start(reading, root);
      // The other keys have been read with the scenario itself.
      for (const auto& [key, value] : standard.root().items()) root.has(key);
    }
    if (round < max_respelling_rounds && standard.standardize(std::move(reading.respellings)))
      continue;
    if (reading.clean()) reading.finish();
    return reading.take_problems();
  }
}

Scenario read_unscaled(const Document& document, const Registry& registry,
                       const std::string& folder) {
  Scenario scenario;
  Reading reading(document, registry, folder, scenario);
  read_whole(reading);
  if (reading.respellings.empty()) {
    conclude(reading, folder);
    return scenario;
  }
  const Document standard = standardized(document, registry, folder);
  scenario = {};
  Reading again(standard, registry, folder, scenario);
  read_whole(again);
  conclude(again, folder);
  return scenario;
}

Scenario read_stored_scenario(const Document& document, const Registry& registry,
                              const std::string& folder) {
  Scenario scenario =
      scale_down(read_unscaled(document, registry, folder), document, registry, folder);
  announce_demand(scenario);
  return scenario;
}

Scenario read_scenario(const Document& document, const Registry& registry,
                       const std::string& folder) {
  Scenario scenario = read_stored_scenario(document, registry, folder);
  check_load(scenario, document, registry);
  return scenario;
}

}  // namespace faultline
