# The groups, lowest first. Each is one library or a few.
faultline_library(core SOURCES core/*.cpp core/*/*.cpp)

faultline_library(engine SOURCES engine/*.cpp engine/simgrid/*.cpp
                  LINKS faultline_core SimGrid::SimGrid EXPAT::EXPAT)

faultline_library(history SOURCES check/history/*.cpp LINKS faultline_core)
faultline_library(consistency SOURCES check/consistency/*.cpp LINKS faultline_history)
faultline_library(check SOURCES check/isolation/*.cpp LINKS faultline_consistency)

faultline_library(model SOURCES model/*.cpp LINKS faultline_engine faultline_check)

faultline_library(components SOURCES components/*/*.cpp components/*/*/*.cpp LINKS faultline_model)

faultline_library(workload SOURCES scenario/workload/*.cpp scenario/fault/*.cpp
                  LINKS faultline_components)
set(reading changes cluster json presets prices reader scaling schema settings topology)
list(TRANSFORM reading REPLACE "(.+)" "scenario/\\1/*.cpp")
faultline_library(scenario COLD SOURCES ${reading} LINKS faultline_workload)
include(${CMAKE_SOURCE_DIR}/cmake/embedded_data.cmake)

# The parts of a result that take no longer for a run with more operations.
set(cold cost/bill result/architecture result/caveats result/diagnosis_json result/expectations
         result/extrapolation result/manifest result/services_json result/signatures
         result/usage_figures tracing/replay_views)
list(TRANSFORM cold REPLACE "(.+)" "${CMAKE_CURRENT_SOURCE_DIR}/run/\\1.cpp")
faultline_library(run SOURCES run/*.cpp run/*/*.cpp EXCEPT ${cold}
                  LINKS faultline_result faultline_scenario Threads::Threads)
faultline_split_unit(faultline_run "sim/run/(result|tracing)/")
faultline_library(result COLD SOURCES ${cold} LINKS faultline_run)

faultline_library(experiment COLD SOURCES experiment/*/*.cpp experiment/*/*/*.cpp
                  LINKS faultline_run SQLite::SQLite3)
faultline_split_unit(faultline_experiment "sim/experiment/(cap|explain|findings|resilience)/")
