import {
  type Checker,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  linesOf,
  type NodeEvent,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { field } from '../field.ts';

const quietNs = 5e9;

/** After these a node may lack votes or blocks until all others are there. */
const spoiling: ReadonlySet<string> = new Set(['disks.wipe', 'disks.flip', 'disks.damage-blocks']);

/**
 * Reads the fault events, node events `document-received`, and `besieged` with `{height, reached, waitedMs, sick, tolerated}`, and the reads that follow them under harm.
 * Where sick nodes and lost disks are too many together, only the documents have to agree.
 */
export function holdsOut(): Checker {
  return {
    name: 'holds-out',
    meaning:
      'While a fault lasts that the system promises to survive, the healthy nodes catch up, agree, and answer every read.',
    category: 'liveness',

    check(history) {
      const looks = history.events.filter(isNodeEvent).filter(({ event }) => event === 'besieged');
      const [first] = looks;
      if (first === undefined) return inconclusive('no fault lasted until the healthy nodes were looked at');
      const all = operations(history);
      const healthy = new Set(looks.map(({ node }) => node));
      const reads = all.filter(
        (read) => read.phase === 'harm' && read.invocation.index > first.index && healthy.has(nodeOf(read)),
      );
      // The last attempt of each node counts.
      const last = [...new Map(reads.map((read) => [`${read.invocation.node} ${read.f} ${read.key}`, read])).values()];
      const sick = field(first, 'sick') as readonly string[];
      const meanwhile = `while ${sick.length === 0 ? 'no node' : `only ${sick.join(', ')}`} was faulty`;

      const documents = isStillReceiving(history, first)
        ? []
        : last.filter(({ f }) => f === 'entries' || f === 'title');
      const shown = documents.filter(({ outcome }) => outcome === 'ok');
      for (const read of shown) {
        const other = shown.find(({ f, key }) => f === read.f && key === read.key)!;
        if (JSON.stringify(other.result) === JSON.stringify(read.result)) continue;
        const both = `${nodeOf(other)} and ${nodeOf(read)}`;
        return fail(`${both} did not come to agree on ${read.key} ${meanwhile}`, [other, read].flatMap(linesOf));
      }
      if (faultyIn(history, first).size > Number(field(first, 'tolerated'))) return pass([{ agreed: shown.length }]);

      const behind = looks.find((look) => Number(field(look, 'height')) < Number(field(look, 'reached')));
      if (behind !== undefined) {
        const what = `did not catch up to height ${field(behind, 'reached')} in ${field(behind, 'waitedMs')} ms`;
        return fail(`${behind.node} ${what} ${meanwhile}`, [{ ...behind }]);
      }
      // A node needs a quorum's answers to call a block missing, so it owes only acknowledged blocks.
      const kept = new Set(all.flatMap(({ f, outcome, key }) => (f === 'keep' && outcome === 'ok' ? [key] : [])));
      const unread = last.find((read) => !isAnswered(read) && (read.f !== 'fetch' || kept.has(read.key)));
      if (unread === undefined) return pass([{ agreed: shown.length, reads: last.length }]);
      const what = [`"${unread.f}"`, ...(unread.key === undefined ? [] : [unread.key])].join(' of ');
      return fail(
        `${nodeOf(unread)} did not serve ${what} ${meanwhile}: ${unread.completion?.error ?? 'no response'}`,
        linesOf(unread),
      );
    },
  };
}

/** An expired request counts as answered: it shows that the chain went on. */
const isAnswered = ({ outcome, completion }: Operation): boolean =>
  outcome === 'ok' || completion?.code === 'expired' || completion?.code === 'forgotten';

const nodeOf = ({ invocation }: Operation): string => invocation.node ?? 'a node';

/** Over slow links many documents take minutes, one after the other. */
const isStillReceiving = ({ events }: History, look: NodeEvent): boolean =>
  events.some(
    (one) =>
      isNodeEvent(one) && one.event === 'document-received' && one.index < look.index && one.time > look.time - quietNs,
  );

function faultyIn({ events }: History, look: NodeEvent): ReadonlySet<unknown> {
  const spoiled = events.filter(isFaultEvent).filter(({ f }) => spoiling.has(f));
  const names = spoiled.map(({ value }) => (value as { readonly node?: unknown } | null)?.node);
  return new Set([...(field(look, 'sick') as readonly string[]), ...names]);
}
