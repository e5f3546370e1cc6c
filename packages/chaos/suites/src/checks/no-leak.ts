import {
  type Checker,
  type Evidence,
  fail,
  type History,
  inconclusive,
  isNodeEvent,
  isPhase,
  type NodeEvent,
  pass,
} from '@qflow/checkers';

export interface NoLeakOptions {
  /** By resource: how much more of it a node may hold at the end than before any harm. */
  readonly allowed?: Readonly<Record<string, number>>;
  /** The system may fill pools of connections and threads, and keep them: only growth that goes on is a leak. */
  readonly hasPools?: boolean;
}

/**
 * Descriptors and threads vary by a few as connections come and go, and timers by one for each kind of work that is under way at
 * that moment. Memory grows until it is collected, so only a growth that no collection explains counts.
 */
const usuallyAllowed: Readonly<Record<string, number>> = {
  descriptors: 3,
  threads: 2,
  timers: 8,
  residentMegabytes: 150,
};

/**
 * After all harm a node holds about as much memory, descriptors and other resources as before it.
 *
 * Reads node events `resources` with numbers by name, which the environment takes at the end of the baseline and after
 * recovery.
 */
export function noLeak({ allowed = usuallyAllowed, hasPools = false }: NoLeakOptions = {}): Checker {
  return {
    name: 'no-leak',
    meaning: 'After the faults a node uses about as much memory, descriptors and other resources as before them.',
    category: 'performance',
    advice:
      'A node did not release its resources after the faults. Check the limits and idle timeouts of its connection pools and caches. Each error path has to close what it has opened.',
    reads: ['resources'],
    relaxedTo: () => noLeak({ allowed, hasPools: true }),

    check(history) {
      const before = lastByNode(history, 'baseline');
      const after = lastByNode(history, 'final-reads');
      const measured: Evidence[] = [];
      for (const [node, first] of before) {
        const last = after.get(node);
        if (last === undefined) return inconclusive(`what ${node} holds at the end is not known`);
        for (const [name, most] of Object.entries(allowed)) {
          const [had, has] = [numberOf(first, name), numberOf(last, name)];
          if (had === undefined || has === undefined) continue;
          measured.push({ node, resource: name, before: had, after: has });
          if (
            has - had > most &&
            (!hasPools || seriesOf(history, first, name).some((held) => keepsGrowing(held, most)))
          ) {
            return fail(
              `${node} held ${had} ${name} before the faults and holds ${has} afterwards, ${most} more are allowed`,
              [{ ...first }, { ...last }],
            );
          }
        }
      }
      return measured.length > 0 ? pass(measured) : inconclusive('no node told what it holds');
    },
  };
}

/** One or two steps up are a pool that fills. */
const LEAST_NEW_HIGHS = 3;

/** Whether the samples reach one new high after another, and still grow by more than is allowed in their second half. */
function keepsGrowing(held: readonly number[], most: number): boolean {
  const highs = held.filter((one, place) => place > 0 && one > Math.max(...held.slice(0, place)));
  const firstHalf = held.slice(0, Math.ceil(held.length / 2));
  return highs.length >= Math.min(LEAST_NEW_HIGHS, held.length - 1) && held.at(-1)! - Math.max(...firstHalf) > most;
}

/** Two series of one node: from fault to fault, and under the load after the last one, since a restart resets the first. */
function seriesOf({ events }: History, first: NodeEvent, name: string): readonly (readonly number[])[] {
  const byFault: number[] = [];
  const byLoad: number[] = [];
  let phase = '';
  for (const event of events.slice(events.indexOf(first))) {
    if (isPhase(event)) phase = event.phase;
    const isOwn = isNodeEvent(event) && event.event === 'resources' && event.node === first.node;
    const held = isOwn ? numberOf(event, name) : undefined;
    if (held === undefined) continue;
    (phase === 'recovery' || phase === 'final-reads' ? byLoad : byFault).push(held);
  }
  // The final reads open many connections at once, and the load a few at a time. Those close again, while a leak stays.
  const keptAfterFaults = Math.min(...byLoad.slice(Math.floor(byLoad.length / 2)));
  const keptAfterLoad = Math.min(...byLoad.slice(-2));
  return [
    [...byFault, keptAfterFaults],
    [...byLoad.slice(0, -1), keptAfterLoad],
  ];
}

/** The last report of each node in a phase. */
function lastByNode({ events }: History, wanted: string): ReadonlyMap<string, NodeEvent> {
  const reports = new Map<string, NodeEvent>();
  let phase = '';
  for (const event of events) {
    if (isPhase(event)) phase = event.phase;
    if (phase === wanted && isNodeEvent(event) && event.event === 'resources') reports.set(event.node, event);
  }
  return reports;
}

function numberOf({ value }: NodeEvent, name: string): number | undefined {
  const found = typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[name] : undefined;
  return typeof found === 'number' ? found : undefined;
}
