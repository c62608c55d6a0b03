faultline_family(COLD *rules.cpp */*rules.cpp */systems/*rules.cpp */parameters.cpp)
faultline_split_unit(faultline_replication "replication/(leader_follower|raft)/" GNU)
