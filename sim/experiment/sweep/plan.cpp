#include "sim/experiment/sweep/plan.hpp"

#include <array>
#include <cstdio>
#include <filesystem>
#include <numeric>
#include <set>

#include <fmt/format.h>

#include "sim/core/random.hpp"
#include "sim/core/same_word.hpp"
#include "sim/core/to_size.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/sweep/tables.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline {
namespace {

constexpr std::uint64_t most_tasks = std::uint64_t{1} << 53U;
/// What is not a range must be written down, so there is no more than that to hold in memory.
constexpr std::uint64_t most_alone = 1'000'000;

constexpr const char* first_release = "0.1.0";

/// Whether this program reads plans of that version: all from the first release to its own.
bool is_known_version(const Json& text) {
  const auto numbers = [](const std::string& dotted) {
    std::array<unsigned, 3> parts{};
    std::sscanf(dotted.c_str(), "%u.%u.%u", &parts[0], &parts[1], &parts[2]);
    return parts;
  };
  if (!text.is_string()) return false;
  const auto made_by = numbers(text.get<std::string>());
  return numbers(first_release) <= made_by && made_by <= numbers(version);
}

bool is_option(const std::string& axis) { return axis.starts_with("--"); }

Document without_sweep(const Document& document) {
  Json root = document.root();
  root.erase("sweep");
  return Document::parse(root.dump(), document.name());
}

/// The value at `pointer` in the scenario as run, or null. A choice has its old name if the sweep's
/// `values` list it so.
Json base_value(const Json& as_run, const std::string& pointer, const Json& values) {
  const Json* const value = find_value(as_run, pointer);
  if (value == nullptr) return nullptr;
  for (const Json& each : values) {
    if (each.is_string() && *value == upgraded_name(each.get<std::string>())) return each;
  }
  return *value;
}

}  // namespace

SweepPlan::SweepPlan(const Document& document, const Registry& registry, const std::string& folder)
    : document_(standardized(document, registry, folder)),
      bare_(document),
      registry_(&registry),
      folder_(std::filesystem::absolute(folder).lexically_normal().string()),
      base_(read_scenario(document_, registry, folder)) {
  if (!base_.sweep) {
    refuse(document.name(),
           "does not say what to vary (--vary /services/store/read_quorum=1..3, or \"sweep\" in "
           "the file)");
  }
  if (!document_.root().contains("name")) document_.set("/name", Json(base_.name).dump());
  bare_ = without_sweep(document_);
  for (const Axis& axis : settings().axes) {
    const Json& written = document_.root()["sweep"]["vary"][axis.pointer()];
    base_values_.push_back(base_value(base_.as_run, axis.pointer(), written));
  }
  name_axes();
  count_points();
  note_files();
}

SweepPlan SweepPlan::load(const std::string& path, const Registry& registry) {
  const Document file = Document::read(path);
  const Json& root = file.root();
  if (!root.is_object() || !root.contains("faultline") || !root.contains("scenario") ||
      !root.contains("folder") || !root["folder"].is_string()) {
    refuse(path, "is not the plan of a sweep");
  }
  if (!is_known_version(root["faultline"])) {
    refuse(path, fmt::format("was made by version {}, this is {} (start a new sweep in another "
                             "folder)",
                             shown_value(root["faultline"]), version));
  }
  SweepPlan plan(Document::parse(root["scenario"].dump(), path), registry,
                 root["folder"].get<std::string>());
  for (const auto& [name, digest] : plan.files_.items()) {
    if (root.value("files", Json::object()).value(name, Json()) == digest) continue;
    refuse(path, fmt::format("{} has changed since the sweep started (undo that, or start a new "
                             "sweep in another --out)",
                             name));
  }
  if (root.value("points", Json()).is_array()) plan.written_ = root["points"];
  if (root.contains("question")) plan.set_question(root["question"]);
  plan.set_typed_names(member_at(root, {"typed_names"}));
  if (root.contains("warmup")) plan.settle_warmup(root["warmup"]);
  return plan;
}

Json SweepPlan::stored() const {
  Json file = json();
  if (!typed_names_.is_null()) file["typed_names"] = typed_names_;
  return file;
}

Json SweepPlan::json() const {
  Json scenario = document_.root();
  for (const char* key : {"plan", "points", "trials"}) {  // with the defaults filled in
    scenario["sweep"][key] = base_.as_run["sweep"][key];
  }
  Json json = {{"faultline", version}, {"folder", folder_}, {"scenario", std::move(scenario)}};
  if (!files_.empty()) json["files"] = files_;
  if (!written_.empty()) json["points"] = written_;
  if (!question_.is_null()) json["question"] = question_;
  if (!warmup_.is_null()) json["warmup"] = warmup_;
  return json;
}

Json SweepPlan::upgraded(Json plan) const {
  plan["faultline"] = version;
  plan["scenario"] =
      standardized(Document::parse(plan["scenario"].dump(), ""), *registry_, folder_).root();
  return plan;
}

std::string SweepPlan::digest() const {
  Json plan = json();
  plan["faultline"] = first_release;
  return digest_of(plan.dump());
}

void SweepPlan::set_warmup(const FoundWarmup& found) {
  settle_warmup({{"span", print_duration(found.span)}, {"detection", found.detection}});
}

void SweepPlan::take_warmup(const SweepPlan& begun) {
  if (!begun.warmup_.is_null()) settle_warmup(begun.warmup_);
}

void SweepPlan::settle_warmup(Json warmup) {
  warmup_ = std::move(warmup);
  base_ = read(document_);
}

/// What is in the files that points read belongs to the plan as much as what the scenario says.
void SweepPlan::note_files() {
  const auto note = [&](const Scenario& scenario) {
    for (const auto& [name, path] : scenario.files) files_[name] = digest_of_file(path);
  };
  note(base_);
  for (const auto& [pointer, values] : document_.root()["sweep"]["vary"].items()) {
    if (!values.is_array() || is_option(pointer)) continue;  // neither names a file
    for (const Json& value : values) {
      if (value.is_boolean() || number_of_value(value).is_number()) continue;
      Document document = bare_;
      document.set(pointer, value.dump());
      try {
        note(read_scenario(document, *registry_, folder_));
      } catch (const BadInput&) {  // it needs other values beside it
      }
    }
  }
}

/// With the warm-up that was found, where one is to be.
Scenario SweepPlan::read(Document document) const {
  const bool found = !warmup_.is_null() && document.root().value("warmup", Json()) == "detect";
  if (found) document.set("/warmup", warmup_["span"].dump());
  Scenario scenario = read_scenario(document, *registry_, folder_);
  if (found) scenario.warmup_detection = warmup_["detection"];
  return scenario;
}

void SweepPlan::count_points() {
  const auto& axes = settings().axes;
  double many = 1;  // without overflow
  switch (settings().plan) {
    case SweepPlanKind::grid:
      for (const Axis& axis : axes) many *= static_cast<double>(axis.count());
      break;
    case SweepPlanKind::latin_hypercube:
      many = static_cast<double>(settings().points);
      break;
    case SweepPlanKind::one_at_a_time:
      for (const Axis& axis : axes) many += static_cast<double>(axis.count());
      if (many > static_cast<double>(most_alone)) {
        refuse(document_.name(), fmt::format("a one_at_a_time sweep has at most {} points, "
                                             "not {:.0f} (use larger steps)",
                                             most_alone, many));
      }
      break;
  }
  if (many * static_cast<double>(trials()) > static_cast<double>(most_tasks)) {
    refuse(document_.name(),
           fmt::format(
               "{:.3g} combinations are too many (use fewer values, or the plan latin_hypercube)",
               many));
  }
  points_ = static_cast<std::uint64_t>(many);
  if (settings().plan == SweepPlanKind::latin_hypercube) draw_hypercube();
  if (settings().plan != SweepPlanKind::one_at_a_time) return;
  points_ = 1;
  for (std::size_t i = 0; i < axes.size(); ++i) {
    alone_.emplace_back();
    for (std::uint64_t k = 0; k < axes[i].count(); ++k) {
      if (axes[i].value(k) != base_values_[i]) alone_[i].push_back(axes[i].value(k));
    }
    points_ += alone_[i].size();
  }
}

void SweepPlan::draw_hypercube() {
  const auto n = static_cast<double>(points_);
  for (const Axis& axis : settings().axes) {
    RandomStream random(base_.seed, "latin_hypercube" + axis.pointer());
    std::vector<std::uint64_t> parts(to_size(points_));
    std::iota(parts.begin(), parts.end(), std::uint64_t{0});
    random.shuffle(parts);
    std::vector<Json>& values = drawn_.emplace_back();
    for (const std::uint64_t part : parts) {
      values.push_back(axis.value_at((static_cast<double>(part) + random.uniform()) / n));
    }
  }
  leave_out_copies();
}

/// Where parameters have few values, points come out alike, and having the same seeds they would
/// run alike, too: the first of them is enough.
void SweepPlan::leave_out_copies() {
  std::set<std::string> known;
  std::vector<std::vector<Json>> kept(drawn_.size());
  for (std::uint64_t point = 1; point <= points_; ++point) {
    const std::vector<Json> all = values(point);
    if (!known.insert(Json(all).dump()).second) continue;
    for (std::size_t i = 0; i < all.size(); ++i) kept[i].push_back(all[i]);
  }
  points_ = known.size();
  drawn_ = std::move(kept);
}

void SweepPlan::name_axes() {
  const auto& axes = settings().axes;
  const auto ending = [](const Axis& axis, std::size_t parts) -> std::string {
    if (is_option(axis.pointer())) return axis.pointer().substr(2);
    const auto steps = *steps_of(axis.pointer());
    const std::size_t begin = steps.size() > parts ? steps.size() - parts : 0;
    std::string name;
    for (std::size_t i = begin; i < steps.size(); ++i) name += (i > begin ? "/" : "") + steps[i];
    return name;
  };
  for (const Axis& axis : axes) {
    const auto twins = [&](std::size_t parts) {
      return std::count_if(axes.begin(), axes.end(), [&](const Axis& other) {
        return ending(other, parts) == ending(axis, parts);
      });
    };
    std::size_t parts = 1;
    while (twins(parts) > 1 && parts < most_json_depth) ++parts;
    names_.push_back(ending(axis, parts));
  }
}

SweepTask SweepPlan::task(std::uint64_t number) const {
  return {number, (number - 1) / trials() + 1, (number - 1) % trials() + 1};
}

std::uint64_t SweepPlan::number_of(std::uint64_t point, std::uint64_t trial) const {
  return (point - 1) * trials() + trial;
}

std::vector<Json> SweepPlan::values(std::uint64_t point) const {
  const auto& axes = settings().axes;
  std::vector<Json> values = base_values_;
  std::uint64_t rest = point - 1;
  switch (settings().plan) {
    case SweepPlanKind::grid:
      for (std::size_t i = axes.size(); i-- > 0;) {  // the last changes fastest
        values[i] = axes[i].value(rest % axes[i].count());
        rest /= axes[i].count();
      }
      break;
    case SweepPlanKind::latin_hypercube:
      for (std::size_t i = 0; i < axes.size(); ++i) values[i] = drawn_[i][to_size(rest)];
      break;
    case SweepPlanKind::one_at_a_time:
      if (rest-- == 0) break;
      for (std::size_t i = 0; i < axes.size(); ++i) {
        if (rest < alone_[i].size()) {
          values[i] = alone_[i][to_size(rest)];
          break;
        }
        rest -= alone_[i].size();
      }
      break;
  }
  return values;
}

std::string SweepPlan::words(std::uint64_t point) const {
  const std::vector<Json> all = values(point);
  std::string text;
  for (std::size_t i = 0; i < all.size(); ++i) {
    text += fmt::format("{}{}={}", i > 0 ? ", " : "", names_[i], shown_value(all[i]));
  }
  return text;
}

bool SweepPlan::varies(std::size_t axis, const std::vector<Json>& values) const {
  // What the base leaves to be derived stays so.
  return settings().plan != SweepPlanKind::one_at_a_time || values[axis] != base_values_[axis];
}

void SweepPlan::write_out(std::uint64_t point, const Json& scenario) {
  Json& members = written_[to_size(point - 1)] = Json::object();
  for (const auto& [key, value] : scenario.items()) {
    if (key != "sweep" && key != resamples_key && value != bare_.root().value(key, Json()))
      members[key] = value;
  }
  if (bare_.root().contains("expect") && !scenario.contains("expect"))
    members["expect"] = Json::array();
}

void SweepPlan::reject(std::uint64_t point, const std::string& problem) {
  if (std::ranges::any_of(settings().axes, is_option, &Axis::pointer))
    written_[to_size(point - 1)] = problem;
}

Scenario SweepPlan::scenario(std::uint64_t point) const {
  const Json written = point <= written_.size() ? written_[to_size(point - 1)] : Json();
  if (written.is_string()) refuse(document_.name(), written.get<std::string>());
  if (written.is_object()) {
    Json root = bare_.root();
    root.update(written);
    return read(Document::parse(root.dump(), bare_.name()));
  }
  const std::vector<Json> all = values(point);
  Document document = bare_;
  std::set<std::string> varied;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (!varies(i, all)) continue;
    const std::string& axis = settings().axes[i].pointer();
    try {
      if (is_option(axis))
        throw BadValue(
            fmt::format("only --vary takes an option, for up to {} points (vary a JSON pointer)",
                        max_written_points));
      const Json assignments = assignments_for(document.root(), axis, all[i]);
      for (const auto& [pointer, value] : assignments.items()) {
        if (!varied.insert(pointer).second)
          throw BadValue(fmt::format("{} is varied twice (remove one axis)", pointer));
        document.set(pointer, value.dump());
      }
    } catch (const BadValue& error) {
      throw BadInput({Problem{document.name(), 0, 0, axis, error.what()}});
    }
  }
  Scenario scenario = read(std::move(document));
  if (scenario.detect_warmup && !wants_warmup()) {
    throw BadInput({Problem{document_.name(), 0, 0, "/warmup",
                            "is detected for all points or for none (in the scenario itself, set "
                            "\"detect\")"}});
  }
  return scenario;
}

Problem SweepPlan::problem(const Problem& of_scenario, std::uint64_t point) const {
  const std::vector<Json> all = values(point);
  std::string place = of_scenario.pointer;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::string& varied = settings().axes[i].pointer();
    if (!varies(i, all) || !(of_scenario.pointer + "/").starts_with(varied + "/")) continue;
    place = pointer_to("/sweep/vary", varied);
    const Json& written = document_.root()["sweep"]["vary"][varied];
    if (!written.is_array()) continue;  // a range
    const auto value = std::find(written.begin(), written.end(), all[i]) - written.begin();
    place = pointer_to(place, static_cast<std::size_t>(value)) +
            of_scenario.pointer.substr(varied.size());
  }
  return document_.problem(place, of_scenario.message);
}

}  // namespace faultline
