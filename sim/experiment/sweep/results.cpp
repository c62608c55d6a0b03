#include "sim/experiment/sweep/results.hpp"

#include <algorithm>
#include <ostream>
#include <set>

#include <fmt/format.h>
#include <fmt/ostream.h>

#include "sim/core/cold_sort.hpp"
#include "sim/core/escape.hpp"
#include "sim/record/record_json.hpp"
#include "sim/run/result/caveats.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"
#include "sim/scenario/json/json_parser.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/summary/harms.hpp"
#include "sim/summary/look_up.hpp"
#include "sim/summary/read.hpp"

namespace faultline {
namespace {

const char* name_of_plan(SweepPlanKind kind) {
  switch (kind) {
    case SweepPlanKind::grid:
      return "grid";
    case SweepPlanKind::latin_hypercube:
      return "latin_hypercube";
    case SweepPlanKind::one_at_a_time:
      return "one_at_a_time";
  }
  return "";
}

/// By number where all have one, else as they come.
void sort_values(std::vector<Json>& values) {
  const auto is_number = [](const Json& value) { return number_of_value(value).is_number(); };
  if (!std::all_of(values.begin(), values.end(), is_number)) return;
  cold_sort(values,
            [](const Json& a, const Json& b) { return number_of_value(a) < number_of_value(b); });
}

/// The values that a parameter has in some point.
std::vector<Json> values_of(const SweepPlan& plan, std::size_t position) {
  const Axis& axis = plan.settings().axes[position];
  std::vector<Json> values;
  if (plan.settings().plan != SweepPlanKind::latin_hypercube) {
    for (std::uint64_t i = 0; i < axis.count(); ++i) values.push_back(axis.value(i));
    return values;
  }
  std::set<std::string> known;
  for (std::uint64_t point = 1; point <= plan.points(); ++point) {
    Json value = plan.values(point)[position];
    if (known.insert(value.dump()).second) values.push_back(std::move(value));
  }
  sort_values(values);
  return values;
}

/// Of a point's summary what is drawn; the whole of it, many times as long, is in the table.
Json for_charts(const Json& summary) {
  Json workloads = Json::object();
  if (summary.is_null()) return nullptr;
  const std::vector<BuiltinMetric> charted = metrics_of_view("sweep");
  for (const auto& [name, workload] : summary["workloads"].items()) {
    for (const auto& [phase, figures] : workload["phases"].items()) {
      Json& of_phase = workloads[name]["phases"][phase] = Json::object();
      for (const BuiltinMetric& metric : charted) {
        const Json::json_pointer at(metric.pointer);
        if (figures.contains(at)) of_phase[at] = figures[at];
      }
      for (const char* key : {"served_fraction", "success_fraction"}) {
        if (figures.contains(key)) of_phase[key] = figures[key];
      }
      if (is_overloaded(summary, phase)) of_phase["overloaded"] = true;
      if (share_cut_short(figures) > 0) of_phase["ended_early"] = figures["ended_early"];
    }
  }
  Json checks = Json::object();
  for (const auto& [name, check] : summary["checks"].items()) checks[name]["held"] = check["held"];
  return {{"workloads", workloads},
          {"checks", checks},
          {"expectations", summary["expectations"]},
          {"harms", summary::json_of(measure_harms(summary::read_summary(summary)))}};
}

std::string plain(const Json& value) { return value.is_null() ? "" : as_typed(value); }

}  // namespace

double total_of(const Json& summary, const std::string& phase, const std::string& metric) {
  double total = 0;
  for (const Json& workload : summary["workloads"]) {
    const Json& figure = member_at(workload, {"phases", phase, metric});
    const Json& value = figure.is_number() ? figure : member_at(figure, {"value"});
    total += value.is_number() ? value.get<double>() : 0;
  }
  return total;
}

const Json& first_run(const Json& summary) {
  return summary.contains("first_trial") ? summary["first_trial"] : summary;
}

bool is_overloaded(const Json& summary, const std::string& phase) {
  const Json& limits = member_at(first_run(summary), {"bottlenecks", phase});
  // Only the diagnosis knows of limits without a utilisation, such as row locks.
  const bool is_diagnosed =
      member_at(first_run(summary), {"faults"}).empty() &&
      member_at(first_run(summary), {"diagnosis", "bottleneck", "saturated"}) == true;
  return !limits.empty() && (is_diagnosed || member_at(limits[0], {"saturated"}) == true) &&
         member_at(limits[0], {"load"}) > 1.02 * total_of(summary, phase, "goodput");
}

Json parameter_json(const std::string& pointer, const std::string& name,
                    const std::vector<Json>& values, const Scenario& scenario) {
  const auto all = [&](const auto& is) { return std::all_of(values.begin(), values.end(), is); };
  const char* kind = "text";
  if (all([](const Json& value) { return value.is_number(); })) kind = "number";
  if (all([](const Json& value) { return value.is_boolean(); })) kind = "boolean";
  Json numbers = nullptr;
  Json unit = nullptr;
  if (all([](const Json& value) { return value.is_string(); })) {
    std::vector<std::string> texts;
    for (const Json& value : values) texts.push_back(value.get<std::string>());
    if (const Unit common = common_unit(texts); common != Unit::none) {
      unit = base_unit(common);
      numbers = Json::array();
      for (const std::string& text : texts) numbers.push_back(parse_quantity(text, common));
    }
  }
  Json parameter = {{"pointer", pointer}, {"name", name},       {"values", values},
                    {"kind", kind},       {"numbers", numbers}, {"unit", unit}};
  // An axis names the service that it changes, unless there is no other.
  for (const ServiceSettings& each : scenario.services) {
    if (member_at(scenario.as_run, {"services"}).size() > 1 &&
        pointer.starts_with(pointer_to("/services", each.name) + "/"))
      parameter["owner"] = {{"name", each.name}, {"consumes", each.model->consumes()}};
  }
  return parameter;
}

Json sweep_head(const SweepPlan& plan) {
  const Scenario& base = plan.base();
  Json head = {{"faultline", version},
               {"sweep", base.name},
               {"scenario", base.description.empty() ? base.name : base.description},
               {"plan", name_of_plan(plan.settings().plan)},
               {"trials", plan.trials()},
               {"confidence", usual_confidence},
               {"figures", paths_of_view("sweep")},
               {"parameters", Json::array()},
               {"base", Json::object()}};
  if (plan.typed_names().is_object()) head["typed_names"] = plan.typed_names();
  if (base.scaled) head["extrapolation"] = extrapolation_of(base);
  if (!base.warmup_detection.is_null()) {
    head["warmup"] = seconds(base.warmup);
    head["warmup_detection"] = base.warmup_detection;
  }
  for (std::size_t i = 0; i < plan.settings().axes.size(); ++i) {
    head["parameters"].push_back(parameter_json(plan.settings().axes[i].pointer(), plan.names()[i],
                                                values_of(plan, i), base));
    head["base"][plan.settings().axes[i].pointer()] = plan.base_values()[i];
  }
  return head;
}

Json values_by_pointer(const SweepPlan& plan, std::uint64_t point) {
  Json by_pointer = Json::object();
  const std::vector<Json> values = plan.values(point);
  for (std::size_t i = 0; i < values.size(); ++i) {
    by_pointer[plan.settings().axes[i].pointer()] = values[i];
  }
  return by_pointer;
}

void write_sweep_csv(const SweepPlan& plan, const SweepTables& tables, std::ostream& out) {
  out << "point";
  for (const std::string& name : plan.names()) out << ',' << csv_field(name);
  out << ",status,kind,subject,phase,metric,value,low,high,trials\n";
  SQLite::Statement ask(
      tables.database(),
      "SELECT point, status, kind, subject, phase, metric, value, low, high, estimates.trials FROM "
      "points LEFT JOIN estimates USING (point) ORDER BY point, kind, subject, phase, metric");
  std::uint64_t point = 0;
  std::string values;
  while (ask.executeStep()) {
    if (column_uint64(ask, 0) != point) {
      point = column_uint64(ask, 0);
      values.clear();
      for (const Json& value : plan.values(point)) values += "," + csv_field(plain(value));
    }
    out << point << values;
    for (int column = 1; column < ask.getColumnCount(); ++column) {
      out << ',' << csv_field(plain(column_value(ask, column)));
    }
    out << '\n';
  }
}

namespace {

void write_sweep_json(const SweepPlan& plan, const SweepTables& tables, std::ostream& out) {
  // One point after the other: all together may be more than memory holds.
  Json about = sweep_head(plan);
  const std::string resumed_by = sweep_fact(tables.database(), "resumed_by");
  if (!resumed_by.empty()) about["versions"] = {begun_by(tables.database()), resumed_by};
  const std::string head = about.dump(1, ' ', false, Json::error_handler_t::replace);
  out << head.substr(0, head.rfind('\n')) << ",\n \"points\": [";
  const char* separator = "\n";
  tables.each_point([&](const SweepPoint& point) {
    if (point.status == "left out") return;
    const Json json = {{"point", point.point},
                       {"values", values_by_pointer(plan, point.point)},
                       {"status", point.status},
                       {"summary", for_charts(point.summary)}};
    out << separator << json.dump(-1, ' ', false, Json::error_handler_t::replace);
    separator = ",\n";
  });
  out << "\n ]\n}\n";
}

}  // namespace

void write_sweep(const SweepPlan& plan, const SweepTables& tables, const std::string& folder) {
  Manifest manifest(folder);
  for (const char* name : {"sweep.csv", "sweep.json"}) {
    if (manifest.is_foreign(name)) {
      refuse_foreign({folder + "/" + name}, "move it away, then continue with --resume");
    }
  }
  try {
    manifest.write("sweep.csv", [&](std::ostream& out) { write_sweep_csv(plan, tables, out); });
    manifest.write("sweep.json", [&](std::ostream& out) { write_sweep_json(plan, tables, out); });
  } catch (const CannotWrite& error) {
    throw CannotWriteSweep(folder, error.why());
  }
}

}  // namespace faultline
