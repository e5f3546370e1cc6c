/** The first byte of each kind of message between nodes of Qflow. */
export const messages: readonly number[] = [
  // Of the consensus, with snapshots.
  ...[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16],
  // Of steps of flows.
  ...[64, 65],
  // Of documents, broadcast events and blocks.
  ...[96, 97, 98, 99, 100, 101],
  ...[112, 113, 114, 115],
  ...[120, 121, 122, 123, 124],
  // Whatever is said in a later epoch than the first, and how epochs ended.
  ...[250, 251],
];
