# How the folders of sim/ and models/ become libraries. Includes are paths from the root of the
# tree; tests/project/style.sh checks that none points against the order of the groups.
include_directories(${CMAKE_SOURCE_DIR})

# Headers of others that nearly every source needs are compiled once, and once more with JSON.
add_library(faultline_dependencies INTERFACE)
target_link_libraries(faultline_dependencies INTERFACE fmt::fmt tsl::robin_map Boost::headers
                                                       nlohmann_json::nlohmann_json)
set(FAULTLINE_COMMON_HEADERS
    <algorithm> <array> <chrono> <cmath> <coroutine> <deque> <functional> <map> <memory> <optional>
    <set> <span> <string> <unordered_map> <variant> <vector> <fmt/format.h> <tsl/robin_map.h>)

# Code that runs once a run, and not once an event, is optimised only for the packages.
set(FAULTLINE_COLD -O0)
set(tail_calls -foptimize-sibling-calls)
if(EMSCRIPTEN)  # the module is downloaded, so its size counts
  set(FAULTLINE_COLD -Oz "SHELL:-mllvm -inline-threshold=5")
  set(tail_calls "")
elseif(CMAKE_BUILD_TYPE STREQUAL Release)
  set(FAULTLINE_COLD -O1)
endif()

# The two builds of tools/tune. Cold code is left out of the profile, and so is compiled only once.
if(FAULTLINE_PROFILE STREQUAL record)
  set(tuning -fprofile-generate=${CMAKE_BINARY_DIR}/profile "SHELL:-mllvm -vp-counters-per-site=16")
  add_link_options(-fuse-ld=lld -fprofile-generate)
elseif(FAULTLINE_PROFILE)
  set(tuning -fprofile-use=${FAULTLINE_PROFILE} -flto=thin)
  add_link_options(-fuse-ld=lld -flto=thin LINKER:--lto-O3
                   LINKER:--thinlto-cache-dir=${CMAKE_BINARY_DIR}/thinlto)
endif()

#   faultline_precompiled(NAME HEADERS HEADER... [OPTIONS OPTION...])
function(faultline_precompiled name)
  cmake_parse_arguments(arg "" "" "HEADERS;OPTIONS" ${ARGN})
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/empty.cpp CONTENT "")
  add_library(precompiled_${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/empty.cpp)
  target_link_libraries(precompiled_${name} PRIVATE faultline_dependencies)
  target_compile_options(precompiled_${name} PRIVATE ${arg_OPTIONS})
  target_precompile_headers(precompiled_${name} PRIVATE ${FAULTLINE_COMMON_HEADERS} ${arg_HEADERS})
endfunction()
faultline_precompiled(hot OPTIONS ${tuning})
set(cold_headers <filesystem> <fstream> <nlohmann/json.hpp> <sim/model/registry.hpp>
                 <sim/run/result/result.hpp> <sim/scenario/reader/reader.hpp>)
faultline_precompiled(cold HEADERS ${cold_headers} OPTIONS ${FAULTLINE_COLD})
# The reader runs several times for each command, and for each schedule of a hunt.
set(reader_options ${FAULTLINE_COLD})
if(reader_options STREQUAL -O0)
  list(APPEND reader_options $<$<CONFIG:RelWithDebInfo>:-O1>)
endif()
faultline_precompiled(reader HEADERS ${cold_headers} OPTIONS ${reader_options})
# Models and metrics are much code, and a small part of a run's time. Without tail calls, each
# coroutine that hands over to another at the same instant would deepen the stack.
faultline_precompiled(warm HEADERS <sim/components/rpc/caller.hpp> <sim/model/registry.hpp>
                      OPTIONS $<$<CONFIG:RelWithDebInfo>:-O1> ${tail_calls} ${tuning})

# Compiles TARGET with the precompiled headers of that NAME, and with their options.
function(faultline_compile_as target name)
  target_precompile_headers(${target} REUSE_FROM precompiled_${name})
  target_compile_options(${target} PRIVATE $<TARGET_PROPERTY:precompiled_${name},COMPILE_OPTIONS>)
endfunction()

#   faultline_library(NAME [COLD|READER|WARM] SOURCES GLOB... [EXCEPT GLOB...] [LINKS LIBRARY...])
function(faultline_library name)
  cmake_parse_arguments(arg "COLD;READER;WARM" "" "SOURCES;EXCEPT;LINKS" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${arg_SOURCES})
  if(arg_EXCEPT)
    file(GLOB excepted ${arg_EXCEPT})
    list(REMOVE_ITEM sources ${excepted})
  endif()
  list(FILTER sources EXCLUDE REGEX "${FAULTLINE_OMITTED}")
  add_library(faultline_${name} STATIC ${sources})
  target_link_libraries(faultline_${name} PUBLIC faultline_dependencies ${arg_LINKS})
  if(arg_COLD OR arg_READER)
    if(arg_READER)
      faultline_compile_as(faultline_${name} reader)
    else()
      faultline_compile_as(faultline_${name} cold)
    endif()
    # Cold and hot halves call each other, and GNU ld reads an archive only where it is named.
    set_target_properties(faultline_${name} PROPERTIES LINK_INTERFACE_MULTIPLICITY 6)
    set_property(GLOBAL APPEND PROPERTY FAULTLINE_COLD_LIBRARIES faultline_${name})
  elseif(arg_WARM)
    faultline_compile_as(faultline_${name} warm)
  else()
    faultline_compile_as(faultline_${name} hot)
  endif()
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_LIBRARIES faultline_${name})
endfunction()

# For a target whose one unit would take over 2 GB: the sources that match REGEX are a second unit.
#   faultline_split_unit(TARGET REGEX [COMPILER-ID])      COMPILER-ID: only this one needs it
function(faultline_split_unit target regex)
  if(ARGN AND NOT CMAKE_CXX_COMPILER_ID STREQUAL ARGN)
    return()
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP first)
  list(FILTER sources INCLUDE REGEX "${regex}")
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP second)
endfunction()

# A target with a source in one of the folders FAULTLINE_EDITED gets a unit for each of its folders,
# so that an edit recompiles little. Its property UNIT_FOLDER may match a folder higher up.
function(faultline_units_by_folder)
  list(JOIN FAULTLINE_EDITED "|" edited)
  get_property(libraries GLOBAL PROPERTY FAULTLINE_LIBRARIES)
  get_property(tests GLOBAL PROPERTY FAULTLINE_TEST_PROGRAMS)
  foreach(target IN LISTS libraries tests ITEMS command_line)
    get_target_property(sources ${target} SOURCES)
    if(NOT edited OR NOT sources MATCHES "/(${edited})/")
      continue()
    endif()
    get_target_property(pattern ${target} UNIT_FOLDER)
    if(NOT pattern)
      set(pattern ".*/")
    endif()
    set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
    foreach(source IN LISTS sources)
      file(RELATIVE_PATH path ${CMAKE_SOURCE_DIR} ${source})
      string(REGEX MATCH ${pattern} folder ${path})
      string(MAKE_C_IDENTIFIER ${folder} unit)
      set_source_files_properties(${source} TARGET_DIRECTORY ${target}
                                  PROPERTIES UNITY_GROUP ${unit})
    endforeach()
  endforeach()
endfunction()

# The family of models in the current folder.
#   faultline_family([LIBRARY...] [COLD GLOB...])
# LIBRARY: what it needs beside sim/model and sim/components.
# COLD: sources that run only while a scenario is read. Those of all families are one library.
function(faultline_family)
  cmake_parse_arguments(arg "" "" "COLD" ${ARGN})
  get_filename_component(family ${CMAKE_CURRENT_SOURCE_DIR} NAME)
  list(TRANSFORM arg_COLD PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ OUTPUT_VARIABLE cold)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_COLD_MODEL_SOURCES ${cold})
  faultline_library(${family} WARM SOURCES *.cpp */*.cpp */*/*.cpp */*/*/*.cpp EXCEPT ${cold}
                    LINKS faultline_components faultline_model_setup ${arg_UNPARSED_ARGUMENTS})
endfunction()
