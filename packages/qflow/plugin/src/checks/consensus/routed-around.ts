import {
  type Checker,
  type Evidence,
  fail,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  nodesOf,
  pass,
  type Verdict,
} from '@qflow/checkers';

export interface RoutedAroundOptions {
  /** The fault whose victims are to be passed over. */
  readonly fault: string;
  /**
   * So many victims have to be passed over; all unless said otherwise. No more than f are at a time, and whoever failed more
   * often is for longer, healed or not: the next victim may lead meanwhile.
   */
  readonly atLeast?: number;
}

/**
 * The victim is alive. Reads the fault events `proved` and `healed` of that fault, and node events `leader-skipped` with
 * `{leader}` (an index).
 */
export function routedAround({ fault, atLeast = Number.POSITIVE_INFINITY }: RoutedAroundOptions): Checker {
  return {
    name: 'routed-around',
    meaning: 'The other nodes skip each victim as a leader before its fault is removed.',
    category: 'performance',
    timing: true,
    // Where there are no views, nobody can be passed over.
    reads: ['view-entered', 'leader-skipped'],

    check({ events }) {
      const skips = events.filter(isNodeEvent).filter(({ event }) => event === 'leader-skipped');
      const faultEvents = events.filter(isFaultEvent).filter(({ f }) => f === fault);
      const healed = faultEvents.filter(({ phase }) => phase === 'healed');
      const invoked = faultEvents.filter(({ phase }) => phase === 'proved');
      const measured: Evidence[] = [];
      const missed: Verdict[] = [];

      for (const faultEvent of invoked) {
        for (const victim of nodesOf(faultEvent)) {
          const fromNs = startOf(faultEvent);
          const toNs = healed.find((end) => end.time > faultEvent.time && nodesOf(end).includes(victim))?.time;
          const skip = skips.find(({ node, value, time }) => {
            return node !== victim && nameOf(value) === victim && time >= fromNs && time <= (toNs ?? time);
          });
          if (skip === undefined) {
            missed.push(fail(`nobody passed over ${victim} while it was under "${fault}"`, [{ ...faultEvent }]));
          } else {
            measured.push({ victim, by: skip.node, afterMs: (skip.time - fromNs) / 1e6 });
          }
        }
      }
      const [first] = missed;
      if (first !== undefined && measured.length < atLeast) return first;
      return invoked.length > 0 ? pass(measured) : inconclusive(`"${fault}" was never verified`);

      /** When the harm was done: the control's own fault event, which stands before the proof. */
      function startOf(proof: (typeof faultEvents)[number]): number {
        const victims = nodesOf(proof);
        const done = events.filter(isFaultEvent).filter(({ f, phase, value, time }) => {
          const node = typeof value === 'object' && value !== null && 'node' in value ? value.node : undefined;
          return (
            (f === `processes.${fault}` || f === `byzantine.${fault}`) &&
            phase === 'invoked' &&
            time <= proof.time &&
            victims.includes(String(node))
          );
        });
        return done.at(-1)?.time ?? proof.time;
      }
    },
  };
}

const nameOf = (value: unknown): string | undefined =>
  typeof value === 'object' && value !== null && 'leader' in value && typeof value.leader === 'number'
    ? `n${value.leader + 1}`
    : undefined;
