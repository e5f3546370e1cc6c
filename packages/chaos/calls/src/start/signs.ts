import type { TracedCall } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { type FirstRequest, type ItemOperation, openSession, type Use } from '@qflow/systems';
import type { Harness } from '../harness/harness.ts';
import { ancestorsOf } from '../harness/requester.ts';
import type { Change } from '../state/stores.ts';
import { isSameTable } from '../trace/point.ts';

/** The ways in which the trial's first request of an operation differed from later ones. */
export interface Signs {
  /** Calls of the write, of its jobs and of its read that have not come again, or only with another result. */
  readonly calls: readonly TracedCall[];
  /** Tables in which its row differs from later ones, as where the first user becomes the administrator. */
  readonly tables: readonly string[];
}

/** The names that servers reserve for their catalogues. */
const CATALOGUE = /^(pg_|(information_schema|performance_schema|mysql|sys)\.)/i;

/** Drivers and mappers make many such reads, once in each process. */
export const readsCatalogue = ({ kind, touches, shape, protocol }: TracedCall): boolean =>
  kind === 'read' &&
  traitsOf(protocol).effect === 'stores' &&
  (touches.length === 0 || touches.some((table) => CATALOGUE.test(table)) || /^(show|describe) /.test(shape));

/** A cache may miss at any time, so only a database's empty result tells. */
export const resultOf = ({ outcome, isEmpty, protocol }: TracedCall): string =>
  `${outcome} ${isEmpty && !traitsOf(protocol).usuallyCaches}`;

/**
 * Call it before the harness first reads the tap, which still holds the calls of the trial.
 * @returns the function that compares them with those of a later request
 */
export function watchTrial(harness: Harness, operation: ItemOperation): () => Promise<Signs> {
  const { recorder, requester, learnt, run } = harness;
  const [{ onCall }, beganNs] = [recorder, run.cluster.clock.nowNs()];
  const seen: TracedCall[] = [];
  recorder.onCall = (call) => {
    if (call.kind === 'read' || call.kind === 'write') seen.push(call);
    onCall(call);
  };
  return async () => {
    const firsts = await openSession(run.cluster);
    await requester.profileOf(operation);
    await recorder.rest(0);
    recorder.onCall = onCall;

    const known = learnt.trials;
    for (const [name, { sentNs, untilNs = beganNs }] of Object.entries(firsts)) {
      const own = seen.filter(({ startNs }) => startNs >= sentNs && startNs < untilNs);
      if (own.length > 0) known.set(name, own);
    }
    const first = firsts[operation.name];
    if (first?.acknowledgedNs === undefined) return { calls: [], tables: [] };
    const later = [...seen.filter(({ startNs }) => startNs >= beganNs), ...recorder.reading.open];
    // The trial also reads an item that nobody has written, so only the results of the write count.
    const isRepeated = (call: TracedCall): boolean =>
      later.some(
        (one) =>
          one.to === call.to &&
          one.shape === call.shape &&
          (call.startNs > first.acknowledgedNs! || resultOf(one) === resultOf(call)),
      );
    return {
      calls: (known.get(operation.name) ?? []).filter((call) => !call.isBlocking && !isRepeated(call)),
      tables: await tablesWithOddRow(harness, operation, first),
    };
  };
}

/** Equal calls can store another row only where the request has looked at the rows before its own. */
export async function tablesWithOddRow(
  harness: Harness,
  operation: ItemOperation,
  first: Pick<FirstRequest, 'key' | 'value'>,
): Promise<readonly string[]> {
  const { requester, application, stores } = harness;
  const { calls, reply } = await requester.profileOf(operation);
  const inserts = calls.filter(({ shape }) => /^insert/i.test(shape));
  const counted = inserts.flatMap((insert) => {
    const reads = calls.slice(0, calls.indexOf(insert)).filter(({ kind }) => kind === 'read');
    return insert.writes.filter(
      (table) => /\bselect\b/.test(insert.shape) || reads.some(({ touches }) => touches.includes(table)),
    );
  });
  if (counted.length === 0 || reply.kind !== 'accepted') return [];
  const chain = [...ancestorsOf(application, operation), operation];
  const write = async (): Promise<Use> => (await requester.prepare(chain, requester.newWords())).at(-1)!;
  const words = [first, await write(), await write()].map(({ key, value }) => (operation.hasValue ? value : key));
  await harness.openStores();
  const rows = await stores.changes();
  return counted.filter((table) =>
    isOdd(words.map((word) => rows.find((row) => row.after?.includes(word) && isSameTable(row.table, table)))),
  );
}

/** Two later rows may share a time or a date by chance. */
function isOdd(rows: readonly (Change | undefined)[]): boolean {
  if (rows.includes(undefined)) return false;
  const parsed = rows.map((row) => JSON.parse(row!.after!));
  return Object.keys({ ...parsed[0], ...parsed[1] }).some((column) => {
    const [first, second, third] = parsed.map((row) => JSON.stringify(row[column] ?? null));
    return first !== second && second === third && !/\d{4}|\d:\d/.test(second!);
  });
}
