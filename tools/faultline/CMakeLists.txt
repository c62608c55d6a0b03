file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp
                                    ${CMAKE_CURRENT_SOURCE_DIR}/sweep/*.cpp)
add_executable(faultline ${sources})
faultline_compile_as(faultline cold)
target_include_directories(faultline PRIVATE ${CMAKE_BINARY_DIR}/include)
add_dependencies(faultline faultline_plugin_headers)
target_link_libraries(faultline PRIVATE faultline_experiment faultline_models CLI11::CLI11
                                        ${CMAKE_DL_LIBS})

# Plug-ins find in the program itself what their models stand on: all of its libraries, and by name.
# Nothing becomes a shared library, so nothing on the path of events is called otherwise.
get_property(libraries GLOBAL PROPERTY FAULTLINE_LIBRARIES)
string(JOIN "," libraries ${libraries})
set_target_properties(faultline PROPERTIES
  ENABLE_EXPORTS ON
  DEFINE_SYMBOL ""
  LINK_LIBRARY_OVERRIDE "WHOLE_ARCHIVE,${libraries}")

# The report beside the program as it is when installed: bin and share in one folder.
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/tools/share/faultline)
file(CREATE_LINK ${CMAKE_SOURCE_DIR}/tools/report
     ${CMAKE_BINARY_DIR}/tools/share/faultline/report SYMBOLIC)
