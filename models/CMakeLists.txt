# A folder with a CMakeLists.txt is a family of models.
file(GLOB families CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */CMakeLists.txt)
list(TRANSFORM families REPLACE "/.*" "")
foreach(family IN LISTS families)
  add_subdirectory(${family})
endforeach()

list(TRANSFORM families PREPEND faultline_ OUTPUT_VARIABLE family_libraries)
faultline_library(models SOURCES *.cpp LINKS ${family_libraries})
