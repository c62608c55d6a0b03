faultline_family(faultline_replication COLD */parameters.cpp)  # spanner has Raft groups
