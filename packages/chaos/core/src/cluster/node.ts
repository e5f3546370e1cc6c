/** A node of the system under test. Names are n1, n2, … unless the target names its nodes; the index counts from 0. */
export interface ClusterNode {
  readonly name: string;
  readonly index: number;
  /** The name of its service. Absent where the target lists no services. */
  readonly service?: string;
}
