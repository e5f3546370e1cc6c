# Five members of Serf, the gossip library, behind main.go. Install Go.
target:
  name: serf
  nodes: 5
  prepare: go build -o {cluster}/member .
  start: "{cluster}/member -name {name} -http {address} -gossip {address:gossip} -peers {peers:gossip} -data {data}"

  events:
    publish: POST /events {value}
    deliveries: GET /events
    clockAt: ltime

  promises: { broadcast: best-effort }
