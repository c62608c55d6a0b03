#include "sim/record/diagnosis.hpp"

#include <algorithm>
#include <functional>

#include "sim/core/cold_sort.hpp"

namespace faultline::summary {

Guesses Guesses::among(const Names& pointers) const {
  Guesses found{overlay, {}};
  for (const std::string& pointer : pointers) {
    for (const Guess& each : open) {
      if (each.pointer == pointer &&
          !std::ranges::contains(found.open, each.pointer, &Guess::pointer))
        found.open.push_back(each);
    }
  }
  return found;
}

Names Guesses::with_load(Names pointers) const {
  for (const Guess& each : open) {
    if (each.pointer.starts_with("/workloads/") && each.pointer.contains("/arrivals/"))
      pointers.push_back(each.pointer);
  }
  return pointers;
}

Guesses Guesses::other_limits(const Names& pointers) const {
  Guesses found = *this;
  std::erase_if(found.open, [&](const Guess& each) {
    return !each.utilisation.known() || std::ranges::contains(pointers, each.pointer);
  });
  cold_sort(found.open, std::greater{}, &Guess::utilisation);
  found.open.resize(std::min<std::size_t>(found.open.size(), 2));
  return found;
}

std::string Fault::first_target() const {
  if (!targets.empty()) return targets[0].empty() ? "" : targets[0][0];
  // Results of release 0.6 and earlier name their targets only in the description.
  std::string name = what;
  for (const char* separator : {": ", ", ", " | ", " > ", " (", " from "})
    name.resize(std::min(name.find(separator), name.size()));
  return name;
}

}  // namespace faultline::summary
