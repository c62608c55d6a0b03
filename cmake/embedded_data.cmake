# Data files that become part of the program: the tables of measured latencies, the price list, the
# built-in metrics, the models' cures, and the names, presets and drivers of real systems.
file(GLOB latency_tables CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/sim/scenario/topology/latency/*.csv)
set(tables "")
foreach(path ${latency_tables})
  get_filename_component(provider ${path} NAME_WE)
  file(READ ${path} csv)
  string(APPEND tables "extern const std::string_view ${provider};\n"
                       "const std::string_view ${provider} = R\"CSV(${csv})CSV\";\n")
endforeach()

file(GLOB preset_files CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/presets/*.json)
set(preset_entries "")
foreach(path ${preset_files})
  get_filename_component(preset ${path} NAME_WE)
  file(READ ${path} json)
  string(APPEND preset_entries "{\"${preset}\", R\"JSON(${json})JSON\"},\n")
endforeach()

file(GLOB_RECURSE cure_files CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/models/cures.json)
set(cures "")
set(separator "")
foreach(path ${cure_files})
  string(REGEX REPLACE ".*/([^/]+)/cures.json" "\\1" model ${path})
  file(READ ${path} json)
  string(APPEND cures "${separator}\"${model}\": ${json}")
  set(separator ",")
endforeach()

set(price_file ${CMAKE_SOURCE_DIR}/sim/scenario/prices/aws.json)
file(READ ${price_file} prices)
set(name_file ${CMAKE_SOURCE_DIR}/sim/scenario/presets/names.json)
file(READ ${name_file} real_names)
set(driver_file ${CMAKE_SOURCE_DIR}/presets/drivers/drivers.json)
file(READ ${driver_file} drivers)
set(metric_file ${CMAKE_SOURCE_DIR}/tools/report/metrics.json)
file(READ ${metric_file} metrics)

set(embedded_data ${CMAKE_CURRENT_BINARY_DIR}/embedded_data.cpp)
file(CONFIGURE OUTPUT ${embedded_data} @ONLY CONTENT [[
#include "sim/scenario/presets/preset_files.hpp"
namespace faultline::latency_tables {
@tables@
}
namespace faultline {
extern const std::string_view aws_price_list;
const std::string_view aws_price_list = R"JSON(@prices@)JSON";
extern const std::string_view builtin_metric_table;
const std::string_view builtin_metric_table = R"JSON(@metrics@)JSON";
extern const std::string_view name_table;
const std::string_view name_table = R"JSON(@real_names@)JSON";
extern const std::string_view driver_table;
const std::string_view driver_table = R"JSON(@drivers@)JSON";
extern const std::string_view cure_table;
const std::string_view cure_table = R"JSON({@cures@})JSON";
}
std::vector<faultline::PresetFile> faultline::preset_files() {
  return {@preset_entries@};
}
]])
target_sources(faultline_scenario PRIVATE ${embedded_data})
# Outside the unity build, so that editing a preset recompiles this file alone.
set_source_files_properties(${embedded_data} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${latency_tables} ${preset_files}
                                                               ${price_file} ${metric_file}
                                                               ${driver_file}
                                                               ${cure_files} ${name_file})
