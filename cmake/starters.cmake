# Embeds the scenarios that `faultline init` writes: scenarios/systems/NAME.json and
# scenarios/designs/NAME/NAME.json, the catalogue of parts, and the words for edits.
file(GLOB system_files CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/scenarios/systems/*.json)
file(GLOB design_files CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/scenarios/designs/*/*.json)
foreach(kind system design)
  set(${kind}_entries "")
  foreach(path ${${kind}_files})
    get_filename_component(name ${path} NAME_WE)
    if(kind STREQUAL "system" OR path MATCHES "/${name}/${name}[.]json$")
      file(READ ${path} json)
      string(APPEND ${kind}_entries "{\"${name}\", R\"JSON(${json})JSON\"},\n")
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
    endif()
  endforeach()
endforeach()

set(part_file ${CMAKE_SOURCE_DIR}/tools/starters/parts.json)
file(READ ${part_file} parts)
set(wording_file ${CMAKE_SOURCE_DIR}/tools/report/edits.json)
file(READ ${wording_file} wording)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${part_file} ${wording_file})

set(starter_files ${CMAKE_CURRENT_BINARY_DIR}/starter_files.cpp)
file(CONFIGURE OUTPUT ${starter_files} @ONLY CONTENT [[
#include "tools/faultline/commands/starters.hpp"
namespace faultline {
std::vector<StarterFile> system_starters() { return {@system_entries@}; }
std::vector<StarterFile> design_starters() { return {@design_entries@}; }
std::string_view part_catalogue() { return R"JSON(@parts@)JSON"; }
extern const std::string_view edit_wording;
const std::string_view edit_wording = R"JSON(@wording@)JSON";
}
]])
target_sources(command_line PRIVATE ${starter_files})
# Outside the unity build, so that editing a scenario recompiles this file alone.
set_source_files_properties(${starter_files} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
