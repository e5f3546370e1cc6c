/** Tells the nodes of one life that the run attached to from all others: its directory. */
export const nodeVariable = 'KILL_POINT_NODE_OF';
