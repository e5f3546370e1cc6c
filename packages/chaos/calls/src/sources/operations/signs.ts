import type { TracedCall } from '@qflow/core';
import { canSend, type FirstRequest, openSession, type Use } from '@qflow/systems';
import type { Signs } from '../../cases/subject.ts';
import { useIn } from '../../engine/entries/operation.ts';
import { prepare } from '../../engine/origins/item.ts';
import { type Instruments, openStores } from '../../instruments/harness/instruments.ts';
import { type Change, lastRowOf } from '../../instruments/state/stores.ts';
import { isSameTable } from '../../instruments/trace/call.ts';
import { resultOf } from '../../kinds/start/first-use.ts';
import { readOf, type WrittenOperation } from './entries.ts';

/**
 * Call it before the recorder first reads the tap, which still holds the calls of the trial.
 * @returns the function that compares them with those of a later request
 */
export function watchTrial(context: Instruments, entry: WrittenOperation): () => Promise<Signs> {
  const { recorder, requester, learnt, run } = context;
  const seen = [] as TracedCall[];
  const beganNs = run.cluster.clock.nowNs();
  const note = (call: TracedCall) => (call.kind === 'read' || call.kind === 'write') && seen.push(call);
  recorder.listeners.add(note);
  return async () => {
    const firsts = await openSession(run.cluster);
    const reply = await requester.firstReplyTo(entry);
    await recorder.rest(0);
    recorder.listeners.delete(note);

    const known = learnt.trials;
    for (const [name, { sentNs, untilNs = beganNs }] of Object.entries(firsts)) {
      const own = seen.filter(({ startNs }) => startNs >= sentNs && startNs < untilNs);
      if (own.length > 0) known.set(name, own);
    }
    const first = firsts[entry.name];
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
      calls: (known.get(entry.name) ?? []).filter((call) => !call.isBlocking && !isRepeated(call)),
      tables: await tablesWithOddRow(context, entry, first),
      tablesOf: (other) => tablesWithOddRow(context, entry, useIn(other)),
      read: canSend(useIn(reply), 'read') ? readOf(context, entry) : undefined,
    };
  };
}

/** Equal calls can store another row only where the request has looked at the rows before its own. */
async function tablesWithOddRow(
  context: Instruments,
  entry: WrittenOperation,
  first: Pick<FirstRequest, 'key' | 'value'>,
): Promise<readonly string[]> {
  const { requester, stores } = context;
  const { calls } = await requester.profileOf(entry);
  const reply = await requester.firstReplyTo(entry);
  const inserts = calls.filter(({ shape }) => /^insert/i.test(shape));
  const counted = inserts.flatMap((insert) => {
    const reads = calls.slice(0, calls.indexOf(insert)).filter(({ kind }) => kind === 'read');
    return insert.writes.filter(
      (table) => /\bselect\b/.test(insert.shape) || reads.some(({ touches }) => touches.includes(table)),
    );
  });
  if (counted.length === 0 || reply.outcome !== 'accepted') return [];
  const chain = [...entry.prefix, entry];
  const write = async (): Promise<Use> => (await prepare(context, chain, requester.newWords())).at(-1)!;
  const words = [first, await write(), await write()].map(({ key, value }) => (entry.operation.hasValue ? value : key));
  await openStores(context);
  const rows = await stores.changes();
  return counted.filter((table) =>
    isOdd(words.map((word) => rows.find((row) => row.after?.includes(word) && isSameTable(row.table, table)))),
  );
}

/** Two later rows may share a time or a date by chance. */
function isOdd(rows: readonly (Change | undefined)[]): boolean {
  if (!rows.every((row) => row !== undefined)) return false;
  const parsed = rows.map((row) => JSON.parse(lastRowOf(row)));
  return Object.keys({ ...parsed[0], ...parsed[1] }).some((column) => {
    const [first, second = '', third] = parsed.map((row) => JSON.stringify(row[column] ?? null));
    return first !== second && second === third && !/\d{4}|\d:\d/.test(second);
  });
}
