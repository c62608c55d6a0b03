// The "sweep" object: which parameters a sweep varies, by which plan, how often each point is run.
#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "sim/core/same_word.hpp"
#include "sim/core/text.hpp"
#include "sim/scenario/presets/aliases.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/tables.hpp"

namespace faultline {
namespace {

/// A value may be put where something stands, or beside what stands there: the reader of each
/// point says whether it is known there.
bool can_stand(const std::string& pointer, const std::vector<std::string>& known) {
  const auto stands = [&](const std::string& at) {
    return std::find(known.begin(), known.end(), at) != known.end();
  };
  const std::string parent = pointer.substr(0, pointer.rfind('/'));
  return stands(pointer) || (!parent.empty() && stands(parent));
}

/// Of the pointers in `known` those that stand beside `pointer`, or beside the nearest above it
/// that has any there.
std::vector<std::string> beside(std::string pointer, const std::vector<std::string>& known) {
  std::vector<std::string> found;
  while (found.empty() && !pointer.empty()) {
    pointer.resize(pointer.rfind('/'));
    std::copy_if(known.begin(), known.end(), std::back_inserter(found), [&](const auto& each) {
      return each.rfind('/') == pointer.size() && each.starts_with(pointer) &&
             std::find(found.begin(), found.end(), each) == found.end();
    });
  }
  return found;
}

/// What is wrong with varying what stands at `pointer`; nothing if nothing is.
std::string wrong_with(const Reading& reading, const std::string& pointer,
                       const std::vector<std::string>& known, const std::vector<Axis>& others) {
  const auto steps = steps_of(pointer);
  if (!steps || steps->empty()) {
    return fmt::format("{} is not a JSON pointer (such as /services/store/replicas)",
                       describe(pointer));
  }
  if (steps->front() == "sweep") return "a sweep cannot vary itself";
  for (const Axis& other : others) {
    if (upgraded_name(without_alias(reading.scenario, pointer)) ==
        upgraded_name(without_alias(reading.scenario, other.pointer()))) {
      return fmt::format("is the same key as {}, which is also varied (remove one)",
                         other.pointer());
    }
    if (!pointer.starts_with(other.pointer() + "/") && !other.pointer().starts_with(pointer + "/"))
      continue;
    return fmt::format("overlaps {}, which is also varied (remove one)", other.pointer());
  }
  if (can_stand(pointer, known)) return "";
  if (steps->size() > 2 && instances_meant(reading, (*steps)[1])[0] != (*steps)[1]) return "";
  return fmt::format(
      "{} does not exist in the scenario ({})", pointer,
      reading.hint(pointer, nearest(pointer, known) ? known : beside(pointer, known)));
}

/// Whether the reader of a point would not know the key at `pointer`, which does not stand in the
/// scenario; the problem that it would have. Others that are varied in the same object may decide
/// which keys it has: then only the points can tell.
std::optional<std::string> unknown_key(const Reading& reading, const Axis& axis,
                                       const Json& varied) {
  const std::string parent = axis.pointer().substr(0, axis.pointer().rfind('/') + 1);
  const auto beside = [&](const auto& other) {
    return other.key() != axis.pointer() && other.key().starts_with(parent);
  };
  for (auto other = varied.begin(); other != varied.end(); ++other) {
    if (beside(other)) return std::nullopt;
  }
  Json root = reading.document.root();
  const Json::json_pointer place(axis.pointer());
  if (root.contains(place.parent_pointer()) &&
      real_names_of(root[place.parent_pointer()]).contains(place.back()))
    return std::nullopt;  // Each point translates a real setting.
  root.erase("sweep");
  root.erase("folder");  // which is in the reading's own already
  Document point = Document::parse(root.dump(), reading.document.name());
  point.set(axis.pointer(), axis.value_at(0).dump());
  try {
    read_scenario(point, reading.registry, reading.folder);
  } catch (const BadInput& error) {
    for (const Problem& problem : error.problems()) {
      if (problem.pointer == axis.pointer() && problem.message.starts_with(unknown_key_tag)) {
        return problem.message;
      }
    }
  }
  return std::nullopt;
}

void read_axes(Reading& reading, const Located& at, SweepSettings& sweep) {
  if (!reading.is_object(at, "an object of JSON pointers and their values")) return;
  if (at.value->empty()) reading.problem(at.pointer, "nothing is varied (add a JSON pointer)");
  const std::vector<std::string> known = reading.known_pointers();
  for (const auto& [pointer, values] : at.value->items()) {
    const std::string here = pointer_to(at.pointer, pointer);
    // The command line varies its options too, and validates them in each point.
    const bool is_option = pointer.starts_with("--");
    // A pointer keeps an old name, since it names a column and a random stream of the sweep.
    const auto meant = reading.note_key_spelling(at.pointer, pointer, known);
    if (meant && *meant != pointer && at.value->contains(*meant)) {
      reading.problem_at_key(
          at.pointer, pointer,
          fmt::format("is the same key as {}, which is also varied (remove one)", *meant));
      continue;
    }
    if (const auto wrong = wrong_with(reading, pointer, known, sweep.axes);
        !is_option && !wrong.empty()) {
      reading.problem_at_key(at.pointer, pointer, wrong);
      continue;
    }
    reading.attempt(here, [&, &pointer = pointer, &values = values] {
      Axis axis(pointer, values);
      if (axis.continuous() && sweep.plan != SweepPlanKind::latin_hypercube) {
        throw BadValue(
            "the range needs a step (as in \"10ms..100ms step 10ms\", or use the plan "
            "latin_hypercube)");
      }
      const bool stands = std::find(known.begin(), known.end(), pointer) != known.end();
      const auto unknown =
          stands || is_option ? std::nullopt : unknown_key(reading, axis, *at.value);
      if (unknown) return reading.problem_at_key(at.pointer, pointer, *unknown);
      sweep.axes.push_back(std::move(axis));
    });
  }
}

}  // namespace

void read_sweep(Reading& reading, ObjectReader& root) {
  const auto at = root.take("sweep");
  if (!at || !reading.is_object(*at, "an object (as in {\"vary\": {\"/duration\": [...]}})"))
    return;
  SweepSettings sweep;
  {
    ObjectReader object(reading, *at);
    object.table(tables::sweep(), &sweep);
    if (const auto axes = object.take("vary")) {
      read_axes(reading, *axes, sweep);
    } else {
      reading.problem(at->pointer,
                      "the sweep needs \"vary\" (as in \"vary\": {\"/duration\": ...})");
    }
  }
  reading.scenario.sweep = std::move(sweep);
}

}  // namespace faultline
