# Traces are large. Deployment files are not.
file(GLOB cold CONFIGURE_DEPENDS formats/compose.cpp formats/deployment_*.cpp formats/dotenv.cpp
     formats/kubernetes.cpp formats/yaml_tree.cpp)
faultline_library(import_formats SOURCES formats/*.cpp EXCEPT ${cold}
                  LINKS faultline_scenario ZLIB::ZLIB)
faultline_library(import COLD SOURCES *.cpp ${cold}
                  LINKS faultline_import_formats faultline_experiment yaml-cpp)
