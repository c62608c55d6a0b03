# What reads each span is optimised. Deployment files are small.
set(deployments formats/compose.cpp formats/deployment_*.cpp formats/dotenv.cpp
                formats/kubernetes.cpp formats/yaml_tree.cpp)
set(per_span  conventions.cpp estimates.cpp recording.cpp shared_period.cpp statements.cpp)
faultline_library(import_spans WARM SOURCES formats/*.cpp ${per_span} EXCEPT ${deployments}
                  LINKS faultline_import ZLIB::ZLIB)
faultline_library(import COLD SOURCES *.cpp ${deployments} EXCEPT ${per_span}
                  LINKS faultline_import_spans faultline_experiment yaml-cpp)
