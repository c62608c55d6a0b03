# Which tier of tools/test runs a test. The entries are regular expressions for the beginning of a
# path in tests/. A test that no entry names runs in --ci.

# Keep it to a few minutes, and name each script.
set(default_tier
    # the engine and the checkers
    "sim/(core|engine|check/[a-z]+)/[^/]+_test.cpp"
    # leader-follower, quorums, CAP and PACELC, sharding
    "models/replication/(leader_follower|quorum)/[^/]+_test.cpp"
    models/replication/leader_follower/failover.py
    sim/experiment/cap/cap.py sim/run/result/consistency.py sim/run/result/guarantees.py
    "models/partitioning/sharded/(course|moving|problems|queries|redirects|routing)_test.cpp"
    models/partitioning/sharded/shard_map_test.cpp
    # the command line
    tools/faultline/cli.sh tools/faultline/summaries.sh tools/faultline/what_if/what_if.py
    tools/faultline/commands/plot/plot.py tools/faultline/screens.py
    # the report and the lab
    "tools/report/(architecture|cap|charts|diagnosis|files|pages|relevance|wording).test.mjs"
    tools/lab/server.test.mjs
    project/style.sh)

# Slow, or in need of Slurm or of root.
set(full_tier
    project/package_archive.sh project/wheel.sh properties/planted.py
    sim/engine/platform_examples.sh sim/experiment/sweep/executors/executors.sh
    "tools/faultline/(limits|other_tools|usability).sh" tools/lab/every_lesson.test.mjs
    "tools/import/(public_traces|round_trip).py")

# These scripts run whole in --full. In their own tier they get the option --quick, and run a
# sample: see support/program.py. These entries are whole paths.
set(sampled
    plugin/plugin.sh
    properties/agreement.py
    properties/chains.py
    properties/client_laws.py
    properties/one_name.py
    release/examples.sh
    release/release.sh
    sim/experiment/cap/cap.py
    sim/experiment/sweep/sweep.sh
    tools/course/edit.test.mjs
    tools/faultline/cli.sh
    tools/faultline/own_files.py
    tools/faultline/screens.py
    tools/faultline/what_if/store_questions.py)

file(GLOB_RECURSE files RELATIVE ${CMAKE_CURRENT_LIST_DIR} *.cpp *.mjs *.py *.sh)
foreach(entry IN LISTS default_tier full_tier sampled)
  if(NOT ";${files}" MATCHES ";${entry}")
    message(FATAL_ERROR "tests/tiers.cmake: no test matches ${entry}")
  endif()
endforeach()

# Sets RESULT to default, ci or full. A test has the CTest label TIER:PATH.
function(faultline_tier path result)
  set(${result} ci PARENT_SCOPE)
  foreach(tier default full)
    foreach(entry IN LISTS ${tier}_tier)
      if(path MATCHES "^${entry}")
        set(${result} ${tier} PARENT_SCOPE)
      endif()
    endforeach()
  endforeach()
endfunction()

# The target tests.default builds what the default tier needs, and one such as tests.sim.core what
# the tests in and below that folder need.
function(faultline_needed_by tier folder)
  set(target tests)
  string(REPLACE / ";" names ${folder})
  foreach(name IN LISTS names)
    string(APPEND target .${name})
    list(APPEND targets ${target})
  endforeach()
  foreach(target IN LISTS targets ITEMS tests.${tier})
    if(NOT TARGET ${target})
      add_custom_target(${target})
    endif()
    add_dependencies(${target} ${ARGN})
  endforeach()
endfunction()
