# Unit tests. Each file is one test of CTest, and support/main.cpp runs its cases.
include(tiers.cmake)
find_package(doctest 2.4 REQUIRED)

# Tests run in the source tree. Without its path in them, ccache has them for every checkout.
file(RELATIVE_PATH tree ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR})  # as ccache writes it
add_compile_options(-fmacro-prefix-map=${CMAKE_CURRENT_SOURCE_DIR}=tests
                    -fmacro-prefix-map=${tree}=tests)

# Debian's doctest uses __COUNTER__ and <ciso646>, of which clang++ warns.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-Wno-c2y-extensions -Wno-cpp)
endif()

add_library(faultline_test_main STATIC support/main.cpp)
target_link_libraries(faultline_test_main PUBLIC doctest::doctest)
target_compile_options(faultline_test_main PRIVATE ${FAULTLINE_COLD})

# Parsing headers is most of the time that a folder of tests takes to compile. At -O2 tests compile
# for longer than they then save; below -O1 they run for longer. With fast assertions, an exception
# in a CHECK fails and ends its test case.
function(faultline_precompiled_for_tests name)
  faultline_precompiled(${name} OPTIONS -O1 -DDOCTEST_CONFIG_SUPER_FAST_ASSERTS
    HEADERS <filesystem> <fstream> <iostream> <random> <sstream> <doctest/doctest.h> ${ARGN})
  target_link_libraries(precompiled_${name} PRIVATE doctest::doctest)
endfunction()
faultline_precompiled_for_tests(unit_tests)
faultline_precompiled_for_tests(run_tests
  <sim/model/service.hpp> <sim/scenario/reader/reader.hpp> <sim/run/result/result.hpp>)

# Nearly every test program links all models.
include(CheckLinkerFlag)
unset(FAULTLINE_HAS_LLD CACHE)  # tools/setup may have installed it since
check_linker_flag(CXX -fuse-ld=lld FAULTLINE_HAS_LLD)
if(FAULTLINE_HAS_LLD)
  add_link_options(-fuse-ld=lld)
endif()

# What is fuzzed is also tested, on the corpus that fuzzing has left behind.
file(GLOB properties CONFIGURE_DEPENDS fuzz/*_properties.cpp)
add_library(faultline_fuzzed STATIC ${properties})
target_link_libraries(faultline_fuzzed PUBLIC faultline_scenario faultline_models
                                              faultline_import)
faultline_compile_as(faultline_fuzzed cold)
if(FAULTLINE_FUZZ)
  file(GLOB fuzzers CONFIGURE_DEPENDS fuzz/read_*.cpp)
  foreach(source IN LISTS fuzzers)
    get_filename_component(name ${source} NAME_WE)
    add_executable(fuzz_${name} ${source})
    target_link_libraries(fuzz_${name} PRIVATE faultline_fuzzed)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  endforeach()
endif()

# The unit tests of one tier, of a group of sim/, a family of models/ or another folder, are one
# program.
function(faultline_tests group tier)
  set(program test_${group}_${tier})
  list(TRANSFORM ARGN PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ OUTPUT_VARIABLE sources)
  add_executable(${program} ${sources})
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_TEST_PROGRAMS ${program})
  if(group MATCHES "^(core|engine|check|model)$")
    set(tested faultline_${group})
    faultline_compile_as(${program} unit_tests)
  else()
    set(tested faultline_findings faultline_models ${also_tested_${group}})
    faultline_compile_as(${program} run_tests)
  endif()
  target_link_libraries(${program} PRIVATE faultline_test_main ${tested})
  target_compile_definitions(${program} PRIVATE FAULTLINE_SOURCE_DIR=".")
  foreach(source IN LISTS ARGN)
    get_filename_component(folder ${source} DIRECTORY)
    add_test(NAME ${source} COMMAND ${program} --source-file=*tests/${source}
             WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
    set_tests_properties(${source} PROPERTIES LABELS ${tier}:${folder}/)
    faultline_needed_by(${tier} ${folder} ${program})
  endforeach()
endfunction()
set(also_tested_fuzz faultline_fuzzed)
set(also_tested_import faultline_import)
set(also_tested_faultline command_line)

set(FAULTLINE_TEST_FOLDERS . CACHE STRING "Build the unit tests of the folders that match this")
file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.cpp)
foreach(source IN LISTS sources)
  get_filename_component(folder ${source} DIRECTORY)
  if(folder MATCHES "${FAULTLINE_TEST_FOLDERS}")
    string(REGEX REPLACE "^(sim/|models/|tools/)?([^/]+).*" "\\2" group ${folder})
    faultline_tier(${source} tier)
    list(APPEND programs ${group}-${tier})
    list(APPEND sources_of_${group}-${tier} ${source})
  endif()
endforeach()
list(REMOVE_DUPLICATES programs)
foreach(program IN LISTS programs)
  string(REPLACE - ";" group_and_tier ${program})
  faultline_tests(${group_and_tier} ${sources_of_${program}})
endforeach()

include(scripts.cmake)
