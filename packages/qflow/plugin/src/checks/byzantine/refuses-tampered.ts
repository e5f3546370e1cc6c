import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, type NodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';
import { forgeryTaken } from './takes-no-forgery.ts';

/** How long a message may be on its way before it counts as one that came, unless its link failed meanwhile. */
const arrivesWithinMs = 3_000;
/** Fewer unrefused messages of one pair of nodes may be lost ones. */
const leastMissed = 5;
const ofDisk = ['storage-failed', 'storage-recovered'];

/**
 * Reads node events `lied` `{to, message, shows, claims?}` of Byzantine nodes; of honest nodes `bad-message` `{from, message?}`,
 * `certificate` `{kind, view, digest}`, `peer-connected` and `peer-disconnected` `{peer}`, `started`, `storage-failed` and
 * `storage-recovered` `{log?}`. Altered shares are left out: nobody looks at one that is not needed. What neither was
 * refused nor can have been lost leaves it undecided, and fails where it is half of what one node sent another.
 */
export function refusesTampered(): Checker {
  return {
    name: 'tampered-messages-refused',
    meaning: 'Every node refuses the messages that a lying node altered, and names their sender.',
    category: 'safety',
    reads: ['lied', 'bad-message', 'certificate', 'peer-connected', 'peer-disconnected', 'started', ...ofDisk],

    check({ events }) {
      const said = events.filter(isNodeEvent);
      const lies = said.filter(({ event }) => event === 'lied');
      if (lies.length === 0) return inconclusive('no port told a lie');
      const honest = said.filter((event) => event.honest);

      const taken = forgeryTaken(said);
      if (taken !== null) return taken;

      const refused = new Set(
        honest
          .filter(({ event }) => event === 'bad-message')
          .map((event) => nameOf(event.node, field(event, 'from'), field(event, 'message'))),
      );
      const lastHeard = new Map(honest.map(({ node, time }) => [node, time]));
      const pairs = new Map<string, { told: number; refused: number; lost: number; missed: NodeEvent[] }>();
      for (const lie of lies) {
        const to = nodeAt(field(lie, 'to'));
        if (field(lie, 'shows') !== 'on-receipt' || !lastHeard.has(to) || isByzantine(said, to, lie.time)) continue;
        const way = `${lie.node} to ${to}`;
        const pair = pairs.get(way) ?? { told: 0, refused: 0, lost: 0, missed: [] };
        pairs.set(way, pair);
        pair.told += 1;
        if (refused.has(nameOf(to, indexOf(lie.node), field(lie, 'message')))) pair.refused += 1;
        else if (mayBeLost(honest, lie, to, lastHeard.get(to)!)) pair.lost += 1;
        else pair.missed.push(lie);
      }

      const evidence: Evidence[] = [...pairs].map(([way, { missed, ...counts }]) => ({ way, ...counts }));
      for (const [way, { told, missed }] of pairs) {
        if (missed.length < leastMissed || missed.length < told / 2) continue;
        return fail(`of ${told} altered messages ${way}, ${missed.length} were never refused`, [{ ...missed[0]! }]);
      }
      const missed = [...pairs].find(([, pair]) => pair.missed.length > 0);
      if (missed !== undefined) {
        return inconclusive(`an altered message ${missed[0]} was not refused, and whether it came is not known`);
      }
      return [...pairs.values()].some((pair) => pair.refused > 0)
        ? pass(evidence)
        : inconclusive('no altered message is known to have come');
    },
  };
}

/** The receiver fell silent, waited for its disk, or lost or made anew its link to the Byzantine node, before the message had to be there. */
function mayBeLost(honest: readonly NodeEvent[], lie: NodeEvent, to: string, lastHeard: number): boolean {
  const untilNs = lie.time + arrivesWithinMs * 1e6;
  return (
    lastHeard < untilNs ||
    waitsForDisk(honest, to, lie.time, untilNs) ||
    honest.some(
      (event) =>
        event.node === to &&
        event.time >= lie.time &&
        event.time <= untilNs &&
        (event.event === 'process-exited' ||
          (/^peer-(dis)?connected$/.test(event.event) && field(event, 'peer') === indexOf(lie.node))),
    )
  );
}

/** A node drops messages unread while its disk refuses a write of the ledger. A restart ends that wait, too. */
function waitsForDisk(honest: readonly NodeEvent[], node: string, fromNs: number, untilNs: number): boolean {
  const changes = honest.filter(
    (one) =>
      one.node === node && (one.event === 'started' || (ofDisk.includes(one.event) && field(one, 'log') === undefined)),
  );
  const before = changes.findLast(({ time }) => time < fromNs);
  const meanwhile = changes.filter(({ time }) => time >= fromNs && time <= untilNs);
  return [before, ...meanwhile].some((one) => one?.event === 'storage-failed');
}

/** Nobody can tell what one does that lies itself. */
const isByzantine = (said: readonly NodeEvent[], node: string, atNs: number): boolean =>
  said.some(
    (event) => event.node === node && !event.honest && event.time >= atNs && event.time <= atNs + arrivesWithinMs * 1e6,
  );

const nameOf = (by: string, from: unknown, message: unknown): string => `${by} ${from} ${message}`;
const nodeAt = (index: unknown): string => `n${Number(index) + 1}`;
const indexOf = (node: string): number => Number(node.slice(1)) - 1;
