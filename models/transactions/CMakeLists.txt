faultline_family(faultline_replication)  # the groups of spanner are Raft groups
