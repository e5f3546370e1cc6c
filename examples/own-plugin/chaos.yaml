plugins: [./plugin.ts]
environment: threads
target:
  nodes: 1
  start: node server.mjs {port}
  read: GET /{key}
  write: PUT /{key} {value}
