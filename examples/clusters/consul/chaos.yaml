# Three Consul servers. Install "consul", for example from conda-forge.
target:
  name: consul
  nodes: 3
  start: >-
    consul agent -server -bootstrap-expect 3 -config-file consul.hcl -node {name} -data-dir {data}
    -bind {host} -client {host} -http-port {port} -server-port {port:raft} -serf-lan-port {port:gossip} {peer-args}
  peer: -retry-join {address:gossip}
  mayLoseDisk: true
  logLines:
    consensus: [entering candidate state, election won, cluster leadership acquired]
    catchUp: [failed to get previous log]

  leader: GET /v1/status/leader
  read: GET /v1/kv/{key}?consistent
  write: PUT /v1/kv/{key} {value}
  # A blocking query: no change ever reaches this index.
  slow: GET /v1/kv/slow?index=1000000000&wait=5s

  lock:
    acquire:
      - send: 'PUT /v1/session/create {"TTL": "{lease.seconds}s", "LockDelay": "0s", "Checks": []}'
        as: session
      - 'PUT /v1/txn [{"KV": {"Verb": "lock", "Key": {key}, "Value": {value.base64}, "Session": {session.ID}}}]'
    release: PUT /v1/session/destroy/{session.ID}
    tokenAt: Results.0.KV.ModifyIndex

  transaction:
    unchanged: '{"KV": {"Verb": "check-index", "Key": {key}, "Index": {read.0.ModifyIndex}}}'
    absent: '{"KV": {"Verb": "check-not-exists", "Key": {key}}}'
    write: '{"KV": {"Verb": "set", "Key": {key}, "Value": {value.base64}}}'
    commit: PUT /v1/txn?consistent [{conditions}, {writes}]

  rate: 25
  # Consul's gossip looks for a server that it has declared failed only every 30 s.
  promises: { isolation: strict-serializable, fencing: true, failover: 15s, within: 45s }
