target:
  nodes: 1
  start: node own-service/${STORE:-mended}.mjs {port} {data}/items.jsonl
  read: GET /{key}
  write: PUT /{key} {value}
  rate: 20
faults:
  # This fault outlives every process, so only an undo removes it.
  lock-file: { inject: touch locked, verify: test -e locked, undo: rm -f locked }
experiments:
  - name: vm/power-failure
    timeline:
      - { at: 1s, fault: power-failure, nodes: all, for: 1s }
    checks: [no-lost-elements]
  - name: vm/memory
    timeline:
      - { at: 1s, fault: { little-memory: { megabytes: 0 } }, nodes: all, for: 6s }
    checks: [no-lost-elements]
  # The tool is killed during the first two faults. The third puts the node on a FUSE disk.
  - name: vm/killed
    timeline:
      - { at: 0s, fault: lock-file, nodes: all, for: 60s }
      - { at: 1s, fault: pause, nodes: all, for: 59s }
      - { at: 61s, fault: power-failure, nodes: all, for: 1s }
    checks: [no-lost-elements]
