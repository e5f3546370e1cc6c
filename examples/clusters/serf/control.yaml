# The control, which must fail: it claims an order of events that Serf does not promise.
target:
  name: serf-as-causal
  nodes: 5
  prepare: go build -o {cluster}/member .
  start: "{cluster}/member -name {name} -http {address} -gossip {address:gossip} -peers {peers:gossip} -data {data}"

  events:
    publish: POST /events {value}
    deliveries: GET /events
    clockAt: ltime

  promises: { broadcast: causal }
experiments: [distributed/event-ordering]
