faultline_family(faultline_workload faultline_replication)  # quorum queues are Raft groups
