#include "sim/scenario/reader/read_objects.hpp"

#include <fmt/format.h>

namespace faultline {
namespace {

void read_list_of(Reading& reading, const ParameterInfo::Objects& objects, void* settings,
                  const Located& at) {
  if (!reading.is_list(at, fmt::format("a list of {}s (write [{{...}}])", objects.name).c_str())) {
    return;
  }
  const ParameterList& table = objects.table();
  for (std::size_t i = 0; i < at.value->size(); ++i) {
    const Located here{&(*at.value)[i], pointer_to(at.pointer, i)};
    if (!reading.is_object(here, fmt::format("a {} (an object)", objects.name).c_str())) continue;
    void* const item = objects.add(settings, here.pointer);
    ObjectReader object(reading, here);
    for (const ParameterInfo& info : table.info()) {
      if (const auto value = object.take(info.name)) reading.assign(table, item, info, *value);
    }
  }
}

}  // namespace

bool read_objects(Reading& reading, const ParameterInfo::Objects& objects, void* settings,
                  const Located& at) {
  const std::size_t before = reading.count();
  if (!objects.add_list) {
    read_list_of(reading, objects, settings, at);
  } else if (reading.is_object(
                 at, fmt::format("an object of named lists of {}s", objects.name).c_str())) {
    for (const auto& [name, list] : at.value->items()) {
      const Located here{&list, pointer_to(at.pointer, name)};
      objects.add_list(settings, name, here.pointer);
      read_list_of(reading, objects, settings, here);
    }
  }
  return reading.count() == before;
}

}  // namespace faultline
