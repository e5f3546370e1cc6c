target: { preset: etcd, nodes: 3, rate: 20 }
experiments:
  - name: vm/partition
    timeline:
      - { at: 1s, fault: partition, nodes: leader, for: 4s }
    checks: [linearizable]
