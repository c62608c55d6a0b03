# Run by CPack when the files of the Debian package are in place.
set(prefix ${CPACK_TEMPORARY_DIRECTORY}/usr)
execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/../tools/runtimes ${prefix}
                        ${prefix}/share/doc/faultline COMMAND_ERROR_IS_FATAL ANY)

# CPACK_DEBIAN_PACKAGE_SHLIBDEPS would find the same libraries, but it starts two processes for each
# of thousands of files. dpkg-shlibdeps needs debian/control, and finds the root by DEBIAN.
set(root ${CPACK_TEMPORARY_DIRECTORY})
file(GLOB_RECURSE libraries ${prefix}/lib/faultline/*.so*)
file(WRITE ${root}/debian/control "")
file(MAKE_DIRECTORY ${root}/DEBIAN)
execute_process(COMMAND dpkg-shlibdeps --ignore-missing-info --warnings=0 -O
                        ${prefix}/bin/faultline ${libraries}
                WORKING_DIRECTORY ${root} OUTPUT_VARIABLE depends OUTPUT_STRIP_TRAILING_WHITESPACE
                COMMAND_ERROR_IS_FATAL ANY)
file(REMOVE_RECURSE ${root}/debian ${root}/DEBIAN)
string(REPLACE "shlibs:Depends=" "" CPACK_DEBIAN_PACKAGE_DEPENDS "${depends}")
