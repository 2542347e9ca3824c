cluster_name: faultline
num_tokens: 1
auto_bootstrap: false
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
# Every node is a seed, so it starts even if no other node is up.
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters:
      - seeds: "{addresses}"
listen_address: {address}
rpc_address: {address}
paxos_variant: {set:paxos}
commitlog_sync: {set:commitlog}
commitlog_segment_size: 4MiB
read_request_timeout: 1s
write_request_timeout: 1s
counter_write_request_timeout: 1s
{set:limits}
