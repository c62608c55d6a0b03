# The optional plug-in that runs models written in Python. Only this library links Python.
# tools/setup makes .venv with Python 3.14 if the machine has it.
set(Python3_EXECUTABLE ${CMAKE_SOURCE_DIR}/.venv/bin/python3.14)
find_package(Python3 3.14 QUIET COMPONENTS Interpreter Development.Embed)
find_path(PYBIND11_HEADERS pybind11/pybind11.h HINTS ${Python3_SITELIB}/pybind11/include
          NO_DEFAULT_PATH NO_CACHE)
if(NOT Python3_FOUND OR NOT PYBIND11_HEADERS OR FAULTLINE_FUZZ)
  message(STATUS "No models in Python: they need tools/setup, and Python 3.14 with libpython")
  add_custom_target(python_bridge)
  return()
endif()

add_library(python_bridge MODULE model.cpp node.cpp watchdog.cpp)
add_dependencies(python_bridge faultline_plugin_headers)
list(GET Python3_INCLUDE_DIRS 0 headers)
get_filename_component(home ${headers}/../.. ABSOLUTE)
target_include_directories(python_bridge PRIVATE ${CMAKE_BINARY_DIR}/include)
target_include_directories(python_bridge SYSTEM PRIVATE ${headers} ${PYBIND11_HEADERS})
# pybind11 hides its namespace by default. Our classes hold its objects, and cannot all be hidden:
# the library shares the program's memory pools.
target_compile_definitions(python_bridge PRIVATE PYBIND11_NAMESPACE=pybind11 NDEBUG
                                                 FAULTLINE_PYTHON_HOME="${home}")
target_compile_options(python_bridge PRIVATE -O2)
target_link_libraries(python_bridge PRIVATE tsl::robin_map ${Python3_LIBRARIES})
set_target_properties(python_bridge PROPERTIES PREFIX "" INSTALL_RPATH_USE_LINK_PATH ON
                      LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tools/lib/faultline)
install(TARGETS python_bridge DESTINATION lib/faultline OPTIONAL)
