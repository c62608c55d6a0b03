# The groups, lowest first. Each is one library or a few.

faultline_library(os SOURCES os/*/*.cpp)

set(cold distribution_parser exports/* parameters same_word sandbox total_rows unit_spellings units)
list(TRANSFORM cold REPLACE "(.+)" "core/\\1.cpp")
faultline_library(core SOURCES core/*.cpp core/*/*.cpp EXCEPT ${cold}
                  LINKS faultline_os faultline_parsers)
faultline_library(parsers READER SOURCES ${cold} LINKS faultline_core)

faultline_library(engine SOURCES engine/*.cpp engine/simgrid/*.cpp
                  LINKS faultline_core SimGrid::SimGrid EXPAT::EXPAT)

faultline_library(history SOURCES check/history/*.cpp LINKS faultline_core)
faultline_library(consistency SOURCES check/consistency/*.cpp LINKS faultline_history)
faultline_library(check WARM SOURCES check/isolation/*.cpp LINKS faultline_consistency)

faultline_library(model SOURCES model/*.cpp LINKS faultline_engine faultline_check)

faultline_library(components SOURCES components/*/*.cpp components/*/*/*.cpp LINKS faultline_model)

set(cold load_columns load_headings trace_layout trace_routes trace_series trace_shape)
list(TRANSFORM cold REPLACE "(.+)" "scenario/workload/\\1.cpp")
faultline_library(workload SOURCES scenario/workload/*.cpp scenario/fault/*.cpp EXCEPT ${cold}
                  LINKS faultline_components faultline_scenario)
set(reading changes cluster json presets prices reader scaling schema settings topology)
list(TRANSFORM reading REPLACE "(.+)" "scenario/\\1/*.cpp")
set(strict_json scenario/json/strict.cpp)
faultline_library(json SOURCES ${strict_json})
set(json_schema scenario/schema/*schema.cpp)
faultline_library(scenario READER SOURCES ${reading} ${cold} EXCEPT ${strict_json} ${json_schema}
                  LINKS faultline_json faultline_workload)
include(${CMAKE_SOURCE_DIR}/cmake/embedded_data.cmake)

# These take no longer for a run with more operations, or do little for each.
set(diagnosis diagnose limits loss_cause reasons reigns staged_surge stayed_down triggers)
set(result architecture bottleneck cause_wording caveats consistency diagnosis_json expectations
           extrapolation fault_effects frames guarantees manifest monitor_json partial query_figures
           replica_views result service_usage services_json sharding timeline usage_figures
           blocked_shards path_labels)
list(TRANSFORM diagnosis PREPEND diagnosis/)
list(TRANSFORM result PREPEND result/)
set(cold ${diagnosis} ${result} cost/bill metrics/pacelc tracing/replay_views tracing/sequence
         tracing/spacetime wording)
list(TRANSFORM cold REPLACE "(.+)" "run/\\1.cpp")
faultline_library(run WARM SOURCES run/*.cpp run/*/*.cpp EXCEPT ${cold}
                  LINKS faultline_result faultline_scenario Threads::Threads)
faultline_library(result COLD SOURCES ${cold} record/*.cpp LINKS faultline_run)

# The JSON Schema is much code that runs once. It shares this unit, which is the smallest cold one.
faultline_library(summary COLD SOURCES summary/*.cpp ${json_schema} LINKS faultline_run)

faultline_library(experiment COLD SOURCES experiment/*/*.cpp experiment/*/*/*.cpp
                  LINKS faultline_summary SQLiteCpp)
faultline_split_unit(faultline_experiment
                     "sim/experiment/(cap|capacity|explain|resilience|stores)/")

faultline_library(findings COLD SOURCES findings/*.cpp findings/*/*.cpp LINKS faultline_experiment)
