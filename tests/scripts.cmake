# Tests that are scripts. Exit status 77 means that reference data is missing.

#   faultline_test_command(NAME PATH COMMAND...)      PATH decides its tier and its folder
function(faultline_test_command name path)
  faultline_tier(${path} tier)
  get_filename_component(folder ${path} DIRECTORY)
  faultline_needed_by(${tier} ${folder} faultline python_bridge)
  set(common SKIP_RETURN_CODE 77
             ENVIRONMENT_MODIFICATION PATH=path_list_prepend:${CMAKE_SOURCE_DIR}/.venv/bin)
  if(name IN_LIST sampled)
    add_test(NAME "${name} --quick" COMMAND ${ARGN} --quick)
    set_tests_properties("${name} --quick" PROPERTIES LABELS ${tier}:${path} ${common})
    set(tier full)
  endif()
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS ${tier}:${path} ${common})
endfunction()

set(tests ${CMAKE_CURRENT_SOURCE_DIR})
function(faultline_script path)
  faultline_test_command(${path} ${path} ${tests}/${path} ${ARGN})
endfunction()

# In these folders, each file that begins with #! is a test that takes the program.
set(program $<TARGET_FILE:faultline>)
set(folders models presets properties sim tools)
list(TRANSFORM folders APPEND /*.py OUTPUT_VARIABLE python)
list(TRANSFORM folders APPEND /*.sh OUTPUT_VARIABLE shell)
file(GLOB_RECURSE scripts CONFIGURE_DEPENDS RELATIVE ${tests} ${python} ${shell})
get_target_property(bridge python_bridge TYPE)
if(bridge STREQUAL MODULE_LIBRARY)
  faultline_script(plugin/walk_through.py ${program} plugins.md)
else()
  list(FILTER scripts EXCLUDE REGEX ^tools/python/)
endif()
foreach(script IN LISTS scripts)
  file(READ ${script} beginning LIMIT 2)
  if(beginning MATCHES "^#!")
    faultline_script(${script} ${program})
  endif()
endforeach()
# Nearly any change can alter a screen, so CI compares them all.
set_tests_properties(tools/faultline/screens.py PROPERTIES LABELS ci:tools/faultline/screens.py)

file(GLOB_RECURSE scripts CONFIGURE_DEPENDS RELATIVE ${tests} *.test.mjs)
foreach(script IN LISTS scripts)
  set(names ${script})
  set(runner node --test)
  if(script IN_LIST sampled)
    list(APPEND names "${script} --quick")
    set(runner node)  # The option --test would keep --quick from the script.
  endif()
  faultline_test_command(${script} ${script} ${runner} ${tests}/${script})
  set_tests_properties(${names} PROPERTIES ENVIRONMENT FAULTLINE=${program}
                                           WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
endforeach()
# Each starts a browser, a server and simulations.
list(FILTER scripts INCLUDE REGEX ^tools/lab/)
set_tests_properties(${scripts} PROPERTIES RUN_SERIAL ON)

faultline_test_command(surviving_siblings properties/consistency_laws.py
                       ${tests}/properties/consistency_laws.py ${program} 1 11233)
set(real ${CMAKE_SOURCE_DIR}/tools/bench/real --recorded --faultline ${program})
faultline_test_command(real_partitions tools/bench/real ${real} --partitions)
faultline_test_command(real_lag tools/bench/real ${real} --only lag)

# A sample of scenarios, each twice: random faults, sessions that wait, data types that merge,
# chains, entries that expire at random.
foreach(scenario cap/quorum-ap replication/old-leader multi_leader/merging chain_replication/craq
                 primary_backup/stale-primary raft/lease cache/stampede)
  faultline_test_command("determinism: ${scenario}" project/determinism.sh
                         ${tests}/project/determinism.sh ${program} ${program}
                         -- ${CMAKE_SOURCE_DIR}/scenarios/${scenario}.json)
endforeach()

faultline_script(project/style.sh)
faultline_script(project/tools.sh)
faultline_script(project/bundle.sh ${CMAKE_BINARY_DIR})
faultline_script(project/package.sh ${CMAKE_BINARY_DIR})
faultline_script(project/package_archive.sh ${CMAKE_BINARY_DIR})
faultline_script(project/wheel.sh ${CMAKE_BINARY_DIR})
faultline_script(release/release.sh ${program})
faultline_script(release/examples.sh ${program})

# Plug-ins are built by g++, as most users' are. The sanitizers of two compilers do not mix.
set(compiler g++)
if(FAULTLINE_SANITIZE)
  set(compiler ${CMAKE_CXX_COMPILER})
endif()
faultline_script(plugin/hunting.py ${program} ${compiler} ${FAULTLINE_SANITIZE_OPTIONS})
faultline_script(plugin/plugin.sh ${CMAKE_BINARY_DIR} ${compiler})
faultline_script(plugin/debugging.py ${program} ${CMAKE_BINARY_DIR}/include ${compiler}
                 ${FAULTLINE_SANITIZE_OPTIONS})
faultline_script(release/plugin.sh ${CMAKE_BINARY_DIR} ${compiler})

# What tools/new-model makes is built on the libraries of this build.
get_property(libraries GLOBAL PROPERTY FAULTLINE_LIBRARIES)
list(FILTER libraries EXCLUDE REGEX "^faultline_import")
export(TARGETS faultline_dependencies ${libraries} FILE ${CMAKE_BINARY_DIR}/libraries.cmake)
string(JOIN " " sanitize_options ${FAULTLINE_SANITIZE_OPTIONS})
faultline_script(new_model/new_model.sh ${CMAKE_BINARY_DIR} ${CMAKE_CXX_COMPILER}
                 "${sanitize_options}")

# A sweep is killed in the middle of its work again and again, and executors are waited for.
set_tests_properties(sim/experiment/sweep/sweep.sh sim/experiment/sweep/executors/executors.sh
                     PROPERTIES RUN_SERIAL ON)
# For ctest by hand: nobody packages a sanitized build, and it cannot start under ulimit -v.
if(FAULTLINE_SANITIZE)
  set_tests_properties(tools/faultline/large_runs.sh tools/faultline/limits.sh project/package.sh
                       project/bundle.sh project/package_archive.sh project/wheel.sh
                       PROPERTIES DISABLED ON)
endif()
