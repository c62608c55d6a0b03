cmake_minimum_required(VERSION 4.4)
project(faultline VERSION 0.11.0 LANGUAGES CXX
        DESCRIPTION "Discrete-event simulator of distributed systems on SimGrid")

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and the scan preprocesses everything twice
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2")  # with symbols, without lines: a tenth faster to compile
set(CMAKE_CXX_FLAGS_RELEASE "-O2")  # with assertions, as in every other build

option(FAULTLINE_SANITIZE "Build with the address and undefined-behaviour sanitizers" OFF)
option(FAULTLINE_UNITY "Compile each library as one unit: faster for all, slower for a change" OFF)
option(FAULTLINE_BENCH "Build the benchmarks of tools/bench" OFF)
option(FAULTLINE_FUZZ "Build the libFuzzer targets (clang only)" OFF)
set(FAULTLINE_PROFILE "" CACHE STRING "For tools/tune: \"record\", or the profile to optimise with")

# The same scenario must give the same bytes whatever the compiler: no fused multiply-add behind our
# back, no reordering of floating-point arithmetic.
add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wshadow -ffp-contract=off)
# Without the checkout's path in assertions, ccache has the objects for every checkout.
add_compile_options(-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # Without this, an upgrade of the C library's package stops the build, even if no header changes.
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
  # Less inlining compiles a sixth faster. The path of events asks for what it needs by attributes.
  # With a profile, hot calls have their own threshold.
  add_compile_options("SHELL:-mllvm -inline-threshold=40" "SHELL:-mllvm -inlinehint-threshold=80")
endif()
if(FAULTLINE_UNITY)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
  # In one unit a source counts as a header, and sees the file-local names of the others.
  add_compile_options(-Wno-shadow)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(-Wno-subobject-linkage -Wshadow=local)
    # g++ first collects its garbage at 1.3 GB, and not at 256 MB: faster, and still within the 2 GB
    # that tools/jobs allows a compiler.
    add_compile_options(--param=ggc-min-heapsize=1048576 --param=ggc-min-expand=30)
  endif()
endif()
if(FAULTLINE_SANITIZE)
  # Not what the address sanitizer finds as well, or what x86 allows: it is a third of the compile.
  set(FAULTLINE_SANITIZE_OPTIONS
      -fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer
      -fno-sanitize=null,object-size,vptr,alignment,pointer-overflow)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    list(APPEND FAULTLINE_SANITIZE_OPTIONS -fno-sanitize=function)
  endif()
  add_compile_options(${FAULTLINE_SANITIZE_OPTIONS})
  add_link_options(-fsanitize=address,undefined)
endif()
if(FAULTLINE_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

if(EMSCRIPTEN)
  include(cmake/web.cmake)
else()
  include(CheckCXXSourceCompiles)
  check_cxx_source_compiles("#include <version>
                             static_assert(_GLIBCXX_RELEASE >= 16); int main() {}" HAS_GCC_16)
  if(NOT HAS_GCC_16)
    unset(HAS_GCC_16 CACHE)
    message(FATAL_ERROR "faultline needs GCC 16 or later, or clang++ with its standard library")
  endif()
  set(FAULTLINE_OMITTED "/sim/os/web/")
  list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
  find_package(SimGrid 3.32...<4.1 REQUIRED)  # sim/engine/simgrid/versions.hpp has the differences
  find_package(EXPAT 2.4 REQUIRED)
  find_package(nlohmann_json 3.11 REQUIRED)
  find_package(CLI11 2.1 REQUIRED)
  find_package(fmt 9 REQUIRED)
  find_package(tsl-robin-map 1.2 REQUIRED)
  find_package(Boost 1.74 CONFIG REQUIRED)
  find_package(SQLite3 3.40 REQUIRED)
  set_property(TARGET SQLite::SQLite3 PROPERTY DEPRECATION "")  # SQLiteCpp's package uses the name
  find_package(SQLiteCpp REQUIRED)
  find_path(RAPIDJSON_INCLUDE_DIR rapidjson/encodedstream.h REQUIRED)
  find_package(Threads REQUIRED)
  find_package(ZLIB REQUIRED)
  find_package(yaml-cpp 0.7 REQUIRED)
endif()

include(cmake/libraries.cmake)
add_subdirectory(sim)
add_subdirectory(models)
include(cmake/plugin_headers.cmake)

if(NOT EMSCRIPTEN)
  add_subdirectory(tools/import)
endif()
add_subdirectory(tools/faultline)
if(EMSCRIPTEN)
  return()
endif()
add_subdirectory(tools/python)
if(FAULTLINE_BENCH)
  add_subdirectory(tools/bench)
endif()

include(cmake/install.cmake)

enable_testing()
add_subdirectory(tests)
