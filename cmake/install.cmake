# `cmake --install`: the program, its report, the course, docs/, and what a model outside of this
# tree is built with. `cpack -G DEB` in the build folder makes a Debian package of the same.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

install(TARGETS faultline EXPORT faultline RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
set(generated ${CMAKE_BINARY_DIR}/tools/faultline/faultline)
install(FILES ${generated}.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES ${generated}.bash RENAME faultline
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
# Debian's zsh searches the first under /usr/local and the second under /usr.
foreach(folder site-functions vendor-completions)
  install(FILES ${generated}.zsh RENAME _faultline
          DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/${folder})
endforeach()
# The program looks for the report and the lab there, from its own place.
foreach(name report lab)
  set(source ${CMAKE_SOURCE_DIR}/tools/${name})
  install(CODE "
    if(NOT EXISTS \"${source}/node_modules\")
      message(FATAL_ERROR \"${source}/node_modules is missing (tools/setup fetches it)\")
    endif()")
  install(DIRECTORY ${source} DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline
          PATTERN .setup-stamp EXCLUDE PATTERN .bin EXCLUDE PATTERN .package-lock.json EXCLUDE
          REGEX "/node_modules/(playwright-core|@types|undici-types)$" EXCLUDE  # for tests and lint
          REGEX "/node_modules/.*\\.([cm]?ts|map)$" EXCLUDE)  # for compilers and debuggers
endforeach()
install(DIRECTORY ${CMAKE_SOURCE_DIR}/scenarios ${CMAKE_SOURCE_DIR}/presets
                  ${CMAKE_SOURCE_DIR}/tools/course  # the lab reads the lessons with it
                  ${CMAKE_SOURCE_DIR}/tools/starters
        DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/tools/python/faultline
        DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline/python PATTERN __pycache__ EXCLUDE)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/docs DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline)
install(FILES README.md CONTRIBUTING.md DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline)
install(FILES models/README.md DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline/models)
install(SCRIPT cmake/source_links.cmake)
install(CODE "faultline_unlink_sources(\"${CMAKE_SOURCE_DIR}\"
              \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DATADIR}/faultline\")")

# ---- for models outside of this tree ----------------------------------------------------------
install(DIRECTORY ${FAULTLINE_STAGED_HEADERS} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})

# What a plug-in is compiled with, as the program was: the same bytes, the same guards.
add_library(faultline_plugin_package INTERFACE)
set_target_properties(faultline_plugin_package PROPERTIES EXPORT_NAME plugin)
target_include_directories(faultline_plugin_package INTERFACE
                           $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>
                           $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/faultline/tree>)
target_compile_features(faultline_plugin_package INTERFACE cxx_std_23)
target_compile_options(faultline_plugin_package INTERFACE -ffp-contract=off)
target_link_libraries(faultline_plugin_package INTERFACE tsl::robin_map)
if(FAULTLINE_SANITIZE)
  target_compile_options(faultline_plugin_package INTERFACE ${FAULTLINE_SANITIZE_OPTIONS})
  target_link_options(faultline_plugin_package INTERFACE -fsanitize=address,undefined)
endif()
install(TARGETS faultline_plugin_package EXPORT faultline)

set(package ${CMAKE_INSTALL_LIBDIR}/cmake/faultline)
install(EXPORT faultline NAMESPACE faultline:: FILE faultlineTargets.cmake
        DESTINATION ${package})
configure_package_config_file(cmake/faultlineConfig.cmake.in faultlineConfig.cmake
                              INSTALL_DESTINATION ${package})
# The CMakeLists.txt of a plug-in needs no change after an upgrade.
write_basic_package_version_file(faultlineConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${CMAKE_BINARY_DIR}/faultlineConfig.cmake
        ${CMAKE_BINARY_DIR}/faultlineConfigVersion.cmake
        ${CMAKE_SOURCE_DIR}/cmake/faultlinePlugin.cmake DESTINATION ${package})

# ---- a Debian package -------------------------------------------------------------------------
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT "faultline's authors <faultline@localhost>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION science)
# This script finds the libraries to depend on. Reports and the lab need node, and images librsvg.
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_SOURCE_DIR}/cmake/deb_runtimes.cmake)
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS
    "nodejs (>= 26), librsvg2-bin, fonts-liberation, fonts-dejavu-core, xdg-utils")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "cmake (>= 4.4), g++ (>= 4:16), robin-map-dev")
include(CPack)
