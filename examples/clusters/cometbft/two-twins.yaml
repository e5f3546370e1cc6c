# Must fail: with two twins, each part of the network has three of four votes.
name: byzantine/two-twins
beyondTolerance: { nodes: 4, why: two Byzantine validators of four are one too many }
timeline:
  - { at: 1s, for: 8s, nodes: [n3, n4], fault: twin }
checks: [agreement]
