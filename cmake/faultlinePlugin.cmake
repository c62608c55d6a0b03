# How a model outside of faultline's own tree is built.
#
#   faultline_add_plugin(NAME SOURCES...)
#
# makes libNAME.so, to be loaded with `faultline run ... --plugin libNAME.so`. One of the sources
# says FAULTLINE_PLUGIN(...), as <faultline/model/plugin.hpp> explains. The compiler and the build
# type are yours to choose (RelWithDebInfo, if figures are to come fast).
function(faultline_add_plugin name)
  add_library(${name} MODULE ${ARGN})
  target_link_libraries(${name} PRIVATE faultline::plugin)
  find_package(fmt QUIET)  # built-in models write their messages with it
  if(fmt_FOUND)
    target_link_libraries(${name} PRIVATE fmt::fmt)
  endif()
  set_target_properties(${name} PROPERTIES CXX_EXTENSIONS OFF)
endfunction()
