import {
  type Checker,
  type FaultEvent,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  type NodeEvent,
  nodesOf,
  pass,
} from '@qflow/checkers';
import { field } from '../field.ts';

export interface KnowsWhoIsGoneOptions {
  /** From the death of a peer: longer than a silent link takes to be noticed. */
  readonly withinMs: number;
}

/**
 * A node that may have been held up meanwhile is not judged, nor one that says that it fails. Reads the fault events, and node events
 * `started`, and `links` `{to}`, which the framework asks for twice a second.
 */
export function knowsWhoIsGone({ withinMs }: KnowsWhoIsGoneOptions): Checker {
  return {
    name: 'knows-who-is-gone',
    meaning: 'No node goes on counting a peer among those that it is linked to when that is gone.',
    category: 'safety',
    reads: ['links', 'started'],

    check(history) {
      const lives = livesOf(history);
      const faultEvents = history.events.filter(isFaultEvent).filter(({ f }) => !noExcuses.has(f));
      const touched = (node: string, fromNs: number, toNs: number): boolean =>
        isHeldUp(faultEvents, node, fromNs) ||
        faultEvents.some(
          (faultEvent) => faultEvent.time >= fromNs && faultEvent.time <= toNs && nodeOf(faultEvent) === node,
        );
      let judged = 0;
      for (const told of history.events.filter(isNodeEvent)) {
        if (told.event !== 'links' || field(told, 'condition') === 'failing') continue;
        const sinceNs = told.time - withinMs * 1e6;
        const gone = lives.filter(({ goneNs, backNs }) => goneNs < sinceNs && backNs > told.time);
        if (gone.length === 0 || touched(told.node, sinceNs, told.time)) continue;
        judged += 1;
        const wrong = gone.find(({ node }) => linkedTo(told).includes(node));
        if (wrong === undefined) continue;
        const forMs = Math.round((told.time - wrong.goneNs) / 1e6);
        return fail(`${told.node} says that it is linked to ${wrong.node}, which has been gone for ${forMs} ms`, [
          { ...wrong.faultEvent },
          { ...told },
        ]);
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no node was gone for long');
    },
  };
}

const linkedTo = (told: NodeEvent): readonly unknown[] => (field(told, 'to') ?? []) as readonly unknown[];
const nodeOf = ({ value }: FaultEvent): unknown => (value as { readonly node?: unknown } | null)?.node;

/** After these a node that says that it is well has no reason to be late. */
const noExcuses: ReadonlySet<string> = new Set([
  'processes.kill',
  'processes.terminate',
  'processes.restart',
  'disks.fill',
  'disks.free',
]);

/** Under these a node hears of everything late, however long ago they began. */
const holdingUp = ['pause', 'slow', 'slow-disk'];

const isHeldUp = (faultEvents: readonly FaultEvent[], node: string, atNs: number): boolean =>
  holdingUp.some(
    (fault) =>
      faultEvents.findLast(
        (faultEvent) => faultEvent.f === fault && faultEvent.time <= atNs && nodesOf(faultEvent).includes(node),
      )?.phase === 'proved',
  );

interface Gone {
  readonly node: unknown;
  readonly faultEvent: FaultEvent;
  readonly goneNs: number;
  readonly backNs: number;
}

function livesOf({ events }: History): readonly Gone[] {
  const started = events.filter(isNodeEvent).filter(({ event }) => event === 'started');
  return events.filter(isFaultEvent).flatMap((faultEvent): readonly Gone[] => {
    if (faultEvent.f !== 'processes.kill' && faultEvent.f !== 'processes.terminate') return [];
    const back = started.find(({ node, index }) => index > faultEvent.index && node === nodeOf(faultEvent));
    return [
      { node: nodeOf(faultEvent), faultEvent, goneNs: faultEvent.time, backNs: back?.time ?? Number.POSITIVE_INFINITY },
    ];
  });
}
