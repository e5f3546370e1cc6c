interface Sequence {
  readonly name: string;
  readonly value: string;
  /** 1 or -1, and 0 for one that cycles. */
  readonly direction: number;
}

/**
 * Tests restart or rebuild sequences, which would then give out the ids of restored rows. Returns a function that takes each
 * reading, and gives the sequences that have gone back, with their furthest values.
 */
export function followSequences() {
  const furthest = new Map<string, bigint>();
  return (sequences: readonly Sequence[], database = ''): ReadonlyMap<string, bigint> => {
    const restarted = new Map<string, bigint>();
    for (const { name, value, direction } of sequences) {
      const id = `${database}\0${name}`;
      const known = furthest.get(id) ?? BigInt(value);
      if ((known - BigInt(value)) * BigInt(direction) > 0) restarted.set(name, known);
      else furthest.set(id, BigInt(value));
    }
    return restarted;
  };
}
