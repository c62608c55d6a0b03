#include "tools/faultline/what_if/workloads.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/scenario/scaling/multiply_load.hpp"
#include "sim/scenario/workload/workload.hpp"
#include "sim/scenario/workload/ycsb.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/what_if/setup.hpp"

namespace faultline::what_if {
namespace {

/// "2000", "2k" or "1M".
std::optional<double> abbreviated_number(const std::string& text) {
  if (const auto number = number_before(text, "kK")) return *number * 1e3;
  if (const auto number = number_before(text, "M")) return *number * 1e6;
  return finite_number(text);
}

Json load_edits(const std::string& text, const WorkloadSettings& workload,
                const Scenario& scenario) {
  const auto factor = number_before(text, "xX");
  auto load = factor ? factor : abbreviated_number(text);
  if (!load) load = parse_quantity(text, Unit::rate);
  if (*load <= 0) throw BadValue(factor ? "must be above 0x" : "must be above 0/s");
  const bool has_rate =
      !std::holds_alternative<ClosedLoop>(workload.arrivals) && total_load(scenario) > 0;
  if (std::holds_alternative<TraceArrivals>(workload.arrivals) || (!factor && !has_rate)) {
    throw BadValue(
        fmt::format("{0} has no rate to scale (set {0}.sessions of a closed loop, or {0}.arrivals)",
                    workload.name));
  }
  Json edits = multiplied_load(scenario, workload, factor ? *factor : *load / total_load(scenario));
  for (Json& each : edits) {
    if (each.is_string())
      each = fmt::format("{:.10g}/s", parse_quantity(each.get<std::string>(), Unit::rate));
  }
  return edits;
}

/// The workload's mix, with the weight of one kind given to another.
Json mix_with(const Json& workload, const char* kind, const char* instead_of) {
  Json mix = workload.value("mix", Json::object());
  mix[kind] = mix.value(kind, 0.0) + mix.value(instead_of, 0.0);
  if (mix[kind] == 0)
    throw BadValue(
        fmt::format("a workload has no {}s to turn into {} (set its mix)", instead_of, kind));
  mix.erase(instead_of);
  return mix;
}

/// The workload's keys, with another distribution.
Json keys_with(const Json& workload, const char* distribution, const Json& value) {
  Json keys;
  for (const char* key : {"count", "first"}) keys[key] = member_at(workload, {"keys", key});
  for (const char* key : {"away", "tenants", "hot_key"}) {
    if (const Json& given = member_at(workload, {"keys", key}); !given.is_null()) keys[key] = given;
  }
  keys[distribution] = value;
  return keys;
}

// The following return values by their paths within the workload.

Json skew_edits(double exponent, const Json& workload) {
  return {{"keys", exponent == 0 ? keys_with(workload, "uniform", true)
                                 : keys_with(workload, "zipfian", exponent)}};
}

Json key_edits(const std::string& value, const Json& workload) {
  if (is_key_count(value)) {
    const auto count = finite_number(value) ? std::nullopt : abbreviated_number(value);
    return {{"keys/count", json_or_text(count ? fmt::format("{:.15g}", *count) : value)}};
  }
  const std::string kind = in_lower_case(value);
  if (kind == "uniform") return skew_edits(0, workload);
  if (is_one_of(kind, {"zipf", "zipfian"})) return skew_edits(0.99, workload);
  if (is_one_of(kind, {"sequential", "rising"}))
    return {{"mix", mix_with(workload, "insert", "put")},
            {"keys", keys_with(workload, "latest", 0.99)}};
  if (kind != "hot" && !kind.starts_with("hot:"))
    throw BadValue(
        "unknown kind of keys (write a number, uniform, zipf, hot, hot:30% or sequential)");
  const double share = kind == "hot" ? 0.5 : parse_quantity(kind.substr(4), Unit::fraction);
  const Json& count = member_at(workload, {"keys", "count"});
  const double one_key = count.is_number() ? 1 / count.get<double>() : 1;
  return {{"keys", keys_with(workload, "hotspot", {{"keys", one_key}, {"operations", share}})}};
}

Json write_edits(const std::string& value) {
  const double share = parse_quantity(value, Unit::fraction);
  if (share < 0 || share > 1) throw BadValue("must be from 0% to 100%");
  return {{"mix", {{"get", 1 - share}, {"put", share}}}};
}

Json pattern_edits(const std::string& value, const Json& workload) {
  std::string name = in_lower_case(value);
  std::ranges::replace(name, '_', '-');
  const std::size_t colon = name.find(':');
  if (is_one_of(name.substr(0, colon),
                {"read-your-writes", "read-your-own-writes", "read-after-write"}))
    return {{"read_after_write", colon == std::string::npos ? "0s" : value.substr(colon + 1)}};
  if (name == "read-modify-write") return {{"mix", mix_with(workload, "read_modify_write", "put")}};
  if (name == "scatter-gather") return {{"mix", mix_with(workload, "query", "get")}};
  WorkloadSettings ycsb;
  if (!name.starts_with("ycsb-") || !apply_ycsb(name.substr(5), ycsb)) {
    throw BadValue(
        "unknown pattern (write read-your-writes, monotonic-reads, read-modify-write, lost-update, "
        "write-skew, transfer, deletes, lock, scatter-gather, or ycsb-a to "
        "ycsb-f)");
  }
  // A workload's own mix and keys would win over those of its preset.
  Json mix;
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    if (ycsb.mix[kind] > 0)
      mix[std::string(name_of(static_cast<OperationKind>(kind)))] = ycsb.mix[kind];
  }
  const char* const keys = ycsb.keys.kind == KeySettings::Kind::latest ? "latest" : "zipfian";
  return {{"preset", name}, {"mix", mix}, {"keys", keys_with(workload, keys, ycsb.keys.exponent)}};
}

Json edits_within(const std::string& option, const std::string& value,
                  const WorkloadSettings& workload, const Json& written) {
  if (option == "keys") return key_edits(value, written);
  if (option == "skew") return skew_edits(parse_quantity(value, Unit::none), written);
  if (is_passive(workload)) return Json::object();
  bool is_plain = workload.type == nullptr;
  for (const auto& [kind, weight] : member_at(written, {"mix"}).items())
    is_plain &= weight == 0 || kind == "get" || kind == "put" ||
                (option == "pattern" && is_of_registers(custom_kind(kind)));
  if (!is_plain) {
    throw BadValue(fmt::format("{0} sends other requests than get and put (use --set {0}.mix)",
                               workload.name));
  }
  return option == "writes" ? write_edits(value) : pattern_edits(value, written);
}

}  // namespace

std::optional<double> number_before(const std::string& text, const char* letters) {
  if (text.size() < 2 || text.find_first_of(letters) != text.size() - 1) return std::nullopt;
  return finite_number(text.substr(0, text.size() - 1));
}

Json workload_edits(const std::string& option, const std::string& value, const Scenario& scenario) {
  Json edits = Json::object();
  for (const WorkloadSettings& workload : scenario.workloads) {
    if (option == "load") {
      if (!is_passive(workload)) edits.update(load_edits(value, workload, scenario));
      continue;
    }
    const Json own =
        edits_within(option, value, workload, scenario.as_run["workloads"][workload.name]);
    for (const auto& [path, each] : own.items())
      edits[pointer_to("/workloads", workload.name) + "/" + path] = each;
  }
  return edits;
}

Json load_change(const std::string& load, const Scenario& scenario) {
  Json edits = Json::object();
  for (const WorkloadSettings& workload : scenario.workloads) {
    if (is_passive(workload)) continue;
    const Json own = load_edits(load, workload, scenario);
    if (own.size() > 1) {
      throw BadValue(fmt::format(
          "the load of {} already changes during the run (use --load to scale all of it)",
          workload.name));
    }
    edits.update(own);
  }
  return edits;
}

}  // namespace faultline::what_if
