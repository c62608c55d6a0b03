// The "designs", "conditions" and "rows" of a study. Only their form is checked here: `faultline
// compare` resolves them, and a single run ignores them.
#include <fmt/format.h>

#include "sim/core/escape.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/study.hpp"

namespace faultline {

void read_study(Reading& reading, ObjectReader& root) {
  for (const char* key : {"designs", "conditions"}) {
    const auto at = root.take(key);
    if (!at || !reading.is_object(*at, R"(an object (as in {"NAME": {"crash": "leader"}}))"))
      continue;
    if (at->value->empty() || at->value->size() > max_variants)
      reading.problem(at->pointer, fmt::format("needs 1 to {} entries", max_variants));
    for (const auto& [name, edits] : at->value->items()) {
      const Located own{&edits, pointer_to(at->pointer, name)};
      if (name.empty() || has_control(name))
        reading.problem(own.pointer, "needs a name of one line");
      reading.is_object(own, R"(an object of edits (as in {"db.nodes": 5}, or {} for none))");
      for (const Json& each : member_at(edits, {"expect"})) {
        if (each.contains("conditions"))
          reading.problem(pointer_to(own.pointer, "expect"),
                          "cannot name conditions (move it to the scenario's \"expect\")");
      }
    }
  }
  const auto at = root.take("rows");
  if (!at || !reading.is_object(*at, R"(an object (as in {"y": ["p99"], "by": ["region"]}))"))
    return;
  ObjectReader rows(reading, *at);
  for (const std::string key : {"y", "by"}) {
    const auto names = rows.take(key);
    if (!names || !reading.is_list(*names, "a list of names")) continue;
    for (std::size_t i = 0; i < names->value->size(); ++i) {
      const Located entry{&(*names->value)[i], pointer_to(names->pointer, i)};
      const auto name = reading.text(entry);
      if (name && key == "by" && !is_one_of(*name, {"region", "endpoint", "tenant"}))
        reading.problem(entry.pointer, "splits no row (use region, endpoint or tenant)");
    }
  }
}

}  // namespace faultline
