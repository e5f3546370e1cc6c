# Must fail: n3 and n4 forget the blocks that they have finalised with n1, and decide those heights anew with n2.
name: byzantine/two-old-disks
beyondTolerance: { nodes: 4, why: two Byzantine validators of four are one too many }
timeline:
  - { at: 0s, for: 7s, nodes: [n2], fault: { partition: { shape: aside } } }
  - { at: 5s, for: 3s, nodes: [n3, n4], fault: old-disk }
  - { at: 6s, for: 14s, nodes: [n1], fault: { partition: { shape: aside } } }
checks: [agreement]
