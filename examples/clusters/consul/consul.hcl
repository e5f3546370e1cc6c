# Raft's timing as HashiCorp recommends it for production. The default is five times slower.
performance { raft_multiplier = 1 }
retry_interval = "1s"
# The workload asks for leases of one second.
session_ttl_min = "1s"
ports { dns = -1, serf_wan = -1 }
disable_update_check = true
