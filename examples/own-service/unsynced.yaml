target:
  nodes: 1
  start: node unsynced.mjs {port} {data}/items.jsonl
  read: GET /{key}
  write: PUT /{key} {value}
