server = true
node_name = "{node}"
data_dir = "data"
bind_addr = "{address}"
client_addr = "{address}"
ports = { dns = -1, serf_wan = -1 }
bootstrap_expect = {count}
retry_join = [{list:servers}]
retry_interval = "1s"
disable_update_check = true

# Consul recommends this for production: an election begins after a second, not after five.
performance = { raft_multiplier = 1 }

# Otherwise the leader removes a server that is down, which changes what a majority is.
autopilot = { cleanup_dead_servers = false }

# The log is short, so that a server that has missed a few seconds needs a snapshot.
{set:limits}

# The workload api changes ACLs and the service mesh.
acl = { enabled = {set:features}, default_policy = "allow", down_policy = "allow", tokens = { master = "faultline" } }
connect = { enabled = {set:features} }
