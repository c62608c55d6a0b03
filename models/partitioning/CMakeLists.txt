faultline_family(COLD divided_services.cpp */parameters.cpp)
