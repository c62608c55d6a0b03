file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "${FAULTLINE_OMITTED}")
list(FILTER sources EXCLUDE REGEX "/entry\\.cpp$")
add_library(command_line OBJECT ${sources})
include(${CMAKE_SOURCE_DIR}/cmake/starters.cmake)
faultline_compile_as(command_line cold)
faultline_split_unit(command_line
                     "tools/faultline/(chains/|what_if/|commands/plot/(measures|plot|points))")
target_include_directories(command_line PRIVATE ${CMAKE_BINARY_DIR}/include)
add_dependencies(command_line faultline_plugin_headers)
target_link_libraries(command_line PUBLIC faultline_findings faultline_models faultline_import
                                          CLI11::CLI11 ${CMAKE_DL_LIBS})

# Plug-ins find in the program itself what their models stand on: all of its libraries, and by name.
# Nothing becomes a shared library, so nothing on the path of events is called otherwise. Cold code
# comes last, because the linker keeps the first copy of each inline function.
get_property(hot GLOBAL PROPERTY FAULTLINE_LIBRARIES)
get_property(cold GLOBAL PROPERTY FAULTLINE_COLD_LIBRARIES)
list(REMOVE_ITEM hot ${cold})
set(objects ${hot} ${cold})
list(TRANSFORM objects REPLACE "(.+)" "$<TARGET_OBJECTS:\\1>")
add_executable(faultline ${objects} entry/entry.cpp)
target_link_libraries(faultline PRIVATE command_line)

# What the program reads lies beside it as when installed: bin and share in one folder.
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/tools/share/faultline)
foreach(name course lab report python starters)
  file(CREATE_LINK ${CMAKE_SOURCE_DIR}/tools/${name}
       ${CMAKE_BINARY_DIR}/tools/share/faultline/${name} SYMBOLIC)
endforeach()
file(CREATE_LINK ${CMAKE_SOURCE_DIR}/scenarios ${CMAKE_BINARY_DIR}/tools/share/faultline/scenarios
     SYMBOLIC)

if(EMSCRIPTEN)
  include(${CMAKE_SOURCE_DIR}/cmake/web_module.cmake)
  return()
endif()

set(exports ${CMAKE_SOURCE_DIR}/cmake/exports.map)
set_target_properties(faultline PROPERTIES ENABLE_EXPORTS ON LINK_DEPENDS ${exports})
target_link_options(faultline PRIVATE LINKER:--version-script=${exports})

# The program writes its own man page and completion scripts.
add_custom_command(TARGET faultline POST_BUILD
                   COMMAND faultline man > faultline.1
                   COMMAND faultline completion bash > faultline.bash
                   COMMAND faultline completion zsh > faultline.zsh)
