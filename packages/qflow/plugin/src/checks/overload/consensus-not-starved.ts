import {
  type Checker,
  type FaultEvent,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  isOperation,
  isPhase,
  pass,
} from '@qflow/checkers';

export interface ConsensusNotStarvedOptions {
  /**
   * The longest that something asked for may wait for any block at all. What is allowed follows from the links: each step
   * of a block waits for the bulk that is in flight, which the width of the link decides.
   */
  readonly withinMs: number;
  /** What may keep blocks from becoming final. Default: links that are flooded. */
  readonly under?: keyof typeof harms;
}

/** The fault events that begin and end it, and the field that both name it by. */
const harms = {
  'a flood of the links': { begins: 'links.message-flood', ends: 'links.remove', names: 'rule' },
  'narrow links': { begins: 'links.bandwidth', ends: 'links.remove', names: 'rule' },
  'busy steps': { begins: 'steps.run-away', ends: 'steps.abort', names: 'owner' },
} as const;

/** Reads the fault events that begin and end that harm, and node events `finalized`. */
export function consensusNotStarved({ withinMs, under = 'a flood of the links' }: ConsensusNotStarvedOptions): Checker {
  return {
    name: 'consensus-not-starved',
    meaning:
      'While links are flooded or narrow, or steps take all processor time, no operation waits longer than the bound for the next final block.',
    category: 'liveness',
    timing: true,
    reads: ['finalized'],

    check(history) {
      const { events } = history;
      const scarcities = scarcitiesOf(history, harms[under]);
      const finalNs = events
        .filter(isNodeEvent)
        .filter(({ honest, event }) => honest && event === 'finalized')
        .map(({ time }) => time)
        .sort((one, other) => one - other);
      const askedNs = events.filter(isOperation).flatMap(({ type, time }) => (type === 'invoke' ? [time] : []));
      let longestMs = 0;
      let judged = 0;

      for (const { faultEvent, fromNs, toNs } of scarcities) {
        for (const asked of askedNs) {
          // One whose time is not over when that ends says nothing about it.
          if (asked < fromNs || asked + withinMs * 1e6 > toNs) continue;
          judged += 1;
          const next = finalNs.find((time) => time > asked) ?? Number.POSITIVE_INFINITY;
          const waitedMs = (Math.min(next, toNs) - asked) / 1e6;
          longestMs = Math.max(longestMs, waitedMs);
          if (waitedMs > withinMs) {
            return fail(
              `under ${under} no block became final for ${waitedMs.toFixed(0)} ms, allowed are ${withinMs} ms`,
              [{ ...faultEvent }],
            );
          }
        }
      }
      return judged > 0
        ? pass([{ times: scarcities.length, operations: judged, longestMs, withinMs }])
        : inconclusive(`nothing was asked for under ${under}`);
    },
  };
}

interface Scarcity {
  readonly faultEvent: FaultEvent;
  readonly fromNs: number;
  readonly toNs: number;
}

function scarcitiesOf(
  { events }: History,
  { begins, ends, names }: (typeof harms)[keyof typeof harms],
): readonly Scarcity[] {
  const begun = new Map<unknown, FaultEvent>();
  const found: Scarcity[] = [];
  const nameOf = ({ value }: FaultEvent): unknown => (value as Readonly<Record<string, unknown>> | null)?.[names];
  const end = (name: unknown, toNs: number): void => {
    const faultEvent = begun.get(name);
    if (faultEvent !== undefined) found.push({ faultEvent, fromNs: faultEvent.time, toNs });
    begun.delete(name);
  };
  for (const event of events) {
    if (isPhase(event) && event.phase === 'heal') for (const name of [...begun.keys()]) end(name, event.time);
    if (!isFaultEvent(event) || event.phase !== 'invoked') continue;
    if (event.f === begins) begun.set(nameOf(event), event);
    if (event.f === ends) end(nameOf(event), event.time);
  }
  return found;
}
