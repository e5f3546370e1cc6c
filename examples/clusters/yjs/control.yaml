# The control, which must fail: without anti-entropy, a replica never gets the changes that it has missed.
target:
  name: yjs-without-anti-entropy
  nodes: 3
  start: node server.mjs {port} {data}/updates {peer-urls}
  env: { ANTI_ENTROPY: "off" }

  document:
    insert: POST /entries/{key} {value}
    entries: GET /entries/{key}
    rename: PUT /title/{key} {value}
    title: GET /title/{key}
  events:
    publish: POST /events {value}
    deliveries: GET /events

  # All replicas have one order of the entries. Yjs applies the changes of each replica in their order.
  promises: { consistency: eventual, ordered: true, broadcast: fifo, within: 10s }
experiments: [network/healing-and-reconciliation]
