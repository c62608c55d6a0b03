# How the folders of sim/ and models/ become libraries. Includes are paths from the root of the tree;
# tests/style.sh checks that none points against the order of the groups.
include_directories(${CMAKE_SOURCE_DIR})

#   faultline_library(NAME SOURCES GLOB... [LINKS LIBRARY...])
function(faultline_library name)
  cmake_parse_arguments(arg "" "" "SOURCES;LINKS" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${arg_SOURCES})
  add_library(faultline_${name} STATIC ${sources})
  target_link_libraries(faultline_${name} PUBLIC ${arg_LINKS})
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_LIBRARIES faultline_${name})
endfunction()

# The family of models in the current folder.
#   faultline_family([LIBRARY...])      what it needs beside sim/model and sim/components
function(faultline_family)
  get_filename_component(family ${CMAKE_CURRENT_SOURCE_DIR} NAME)
  faultline_library(${family} SOURCES *.cpp */*.cpp LINKS faultline_components ${ARGN})
endfunction()
