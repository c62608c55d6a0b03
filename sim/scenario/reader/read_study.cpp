// The "designs", "conditions" and "rows" of a study. Only their form is checked here: `faultline
// compare` resolves them, and a single run ignores them.
#include <fmt/format.h>

#include "sim/core/escape.hpp"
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
    }
  }
  const auto at = root.take("rows");
  if (!at || !reading.is_object(*at, R"(an object (as in {"y": ["p99"], "by": ["region"]}))"))
    return;
  ObjectReader rows(reading, *at);
  for (const char* key : {"y", "by"}) {
    const auto names = rows.take(key);
    if (!names || !reading.is_list(*names, "a list of names")) continue;
    for (std::size_t i = 0; i < names->value->size(); ++i)
      reading.text({&(*names->value)[i], pointer_to(names->pointer, i)});
  }
}

}  // namespace faultline
