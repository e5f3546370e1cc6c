import type { ClusterNode } from '@qflow/core';
import type { Json } from '@qflow/ports';

/** What a node said, and when, in nanoseconds of the run's clock. */
interface Said {
  readonly node: string;
  readonly event: string;
  readonly value: Json;
  readonly time: number;
}

/** Who lied when, and who refused whose messages, as the events of the nodes tell. */
export interface RefusalsSeen {
  note(said: Said): void;
  /** From this moment on what the node says is a Byzantine node's, until it has relented. */
  lied(node: ClusterNode, atNs: number): void;
  relented(node: ClusterNode, atNs: number): void;
  isHonest(node: string, atNs: number): boolean;
  /** How often each node has refused something of the node, or proved that it lies, while it was honest itself; by name. */
  of(node: ClusterNode): ReadonlyMap<string, number>;
  /** How often each node has given it up as a leader, while it was honest itself; by name. */
  givenUp(node: ClusterNode): ReadonlyMap<string, number>;
  /** How many connections of strangers the node has refused, by its own count. */
  strangers(node: ClusterNode): number;
}

/**
 * Reads the events `bad-message` with `{from}` and `evidence` with `{accused}`, the index of who is to blame, `view-change` with
 * `{from}`, and `strangers-refused` with `{connections}`, all of one life so far.
 */
export function refusalsSeen(): RefusalsSeen {
  const lying = new Map<string, { fromNs: number; untilNs: number }[]>();
  const refused = new Map<number, Map<string, number>>();
  const givenUp = new Map<number, Map<string, number>>();
  const strangers = new Map<string, { readonly total: number; readonly inThisLife: number }>();

  const isHonest = (node: string, atNs: number): boolean =>
    !(lying.get(node) ?? []).some(({ fromNs, untilNs }) => fromNs <= atNs && atNs <= untilNs);

  return {
    isHonest,
    note({ node, event, value, time }) {
      if (event === 'strangers-refused') {
        const { connections } = value as { readonly connections: number };
        const { total, inThisLife } = strangers.get(node) ?? { total: 0, inThisLife: 0 };
        const more = connections < inThisLife ? connections : connections - inThisLife;
        strangers.set(node, { total: total + more, inThisLife: connections });
      }
      const { from, accused } = (value ?? {}) as { readonly from?: unknown; readonly accused?: unknown };
      const about =
        event === 'bad-message' || event === 'view-change' ? from : event === 'evidence' ? accused : undefined;
      if (typeof about === 'number' && isHonest(node, time)) {
        const counts = event === 'view-change' ? givenUp : refused;
        const by = counts.get(about) ?? new Map<string, number>();
        counts.set(about, by.set(node, (by.get(node) ?? 0) + 1));
      }
    },
    lied({ name }, fromNs) {
      lying.set(name, [...(lying.get(name) ?? []), { fromNs, untilNs: Number.POSITIVE_INFINITY }]);
    },
    relented({ name }, atNs) {
      for (const time of lying.get(name) ?? []) {
        time.untilNs = Math.min(time.untilNs, atNs);
      }
    },
    of: ({ index }) => new Map(refused.get(index) ?? []),
    givenUp: ({ index }) => new Map(givenUp.get(index) ?? []),
    strangers: ({ name }) => strangers.get(name)?.total ?? 0,
  };
}
