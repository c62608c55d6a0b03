faultline_family(COLD *rules.cpp */*rules.cpp */systems/*rules.cpp chain_replication/parameters.cpp
                 epaxos/parameters.cpp gossip/parameters.cpp leader_follower/parameters.cpp
                 multi_paxos/parameters.cpp)
faultline_split_unit(faultline_replication "replication/(leader_follower|raft)/")
