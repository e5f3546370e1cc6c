# The control, which must fail: any node answers a stale read from its own state, so reads are not linearizable.
target:
  name: consul-stale
  nodes: 3
  start: >-
    consul agent -server -bootstrap-expect 3 -config-file consul.hcl -node {name} -data-dir {data}
    -bind {host} -client {host} -http-port {port} -server-port {port:raft} -serf-lan-port {port:gossip} {peer-args}
  peer: -retry-join {address:gossip}
  leader: GET /v1/status/leader
  read: GET /v1/kv/{key}?stale
  write: PUT /v1/kv/{key} {value}
  rate: 25
  promises: { failover: 15s, within: 30s }
experiments: [network/split-brain]
