import { refusedCallOf } from '../../cases/steps.ts';
import { type Sender, senders } from '../../cases/violation.ts';
import { brief, hasData, isAmong, keyOf, type Point } from '../../instruments/trace/call.ts';
import { type Statement, verbOf } from '../../instruments/trace/statement.ts';
import { deadlockIn, failedCallIn, operationsOf, requestIn, type Sighting } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import { atEach } from '../pieces.ts';
import type { Diagnosis, Rule } from './rule.ts';

type OfError = Sighting<'error-in-race'>;

const laneOf = ({ alarm }: OfError): number => Number(alarm.sender === 'B');

const errorOf = ({ status, isInBody }: OfError['alarm']): string =>
  isInBody ? `a server error inside a ${status}` : String(status || 'a broken connection');

declare module '../../cases/violation.ts' {
  interface Evidence {
    /** `isInBody`: the status is that of a success, as with GraphQL. */
    'error-in-race': { sender: Sender; status: number; isOnPurpose: boolean; isInBody?: boolean };
  }
}

export const errorInRace: Rule<'error-in-race'> = {
  check: 'clean-responses',
  consequence: 'crash',
  title: ({ race }) => `${race} ends in a server error`,
  sentence: (alarm) => `${senders[alarm.sender]} got ${errorOf(alarm)}`,
  cure: 'Retry the transaction after a conflict, or respond with 409.',
  cureOfCall: 'Retry the transaction after a conflict.',
  diagnose,
  // Every request that a deletion overtakes fails on a line of its own, and one handler of errors serves them all.
  cause: (sighting) => (meetsDeletion(sighting, 1 - laneOf(sighting)) ? 'a deletion' : undefined),
  traits: (sighting) => [
    ...operationsOf(sighting),
    deadlockIn(sighting).length > 0 ? 'deadlock' : (requestIn(sighting, laneOf(sighting))?.name ?? ''),
    ...tablesOfError(sighting),
    // Such a request takes other code than the writes of its endpoint.
    ...(sighting.requests?.[0]?.isOfReader ? ['without a write'] : []),
  ],
  isNote: ({ isOnPurpose }) => isOnPurpose,
  damage(sighting) {
    const kind = deadlockIn(sighting).length > 0 ? 'deadlock' : 'server error';
    return tablesOfError(sighting).flatMap((table) => atEach(sighting, { kind, ...(table && { table }) }));
  },
};

/** They tell two errors of one request apart: those of a deadlock, that of the refused call, or that of the last call before the error. */
function tablesOfError(sighting: OfError): readonly string[] {
  const lane = laneOf(sighting);
  const usual = requestIn(sighting, lane)?.calls.map(keyOf) ?? [];
  const last = sighting.steps.findLast(
    ({ lane: own, call }) => own === lane && call && hasData(call) && !call.isOfJob && usual.includes(keyOf(call)),
  );
  const deadlock = deadlockIn(sighting).map(({ call }) => call);
  const calls = deadlock.length > 0 ? deadlock : [refusedCallOf(sighting.steps, lane) ?? last?.call];
  return [...new Set(calls.map((call) => call?.writes[0] ?? call?.touches[0] ?? ''))].sort();
}

function diagnose(sighting: OfError, { race }: Phrases, uncaught: string | undefined): Partial<Diagnosis> {
  const statements = deadlockIn(sighting).map(({ call }) => `"${brief(call!)}"`);
  if (statements.length > 0)
    return {
      title: `${race} ends in a deadlock of ${statements.join(' and ')}`,
      cure: 'Take the locks in the same order in both requests, or retry the transaction after a deadlock.',
    };
  const failed = failedCallIn(sighting)?.call;
  const title = `${titleOf(sighting)}${failed === undefined && uncaught ? `, with an uncaught ${uncaught}` : ''}`;
  if (sighting.alarm.isOnPurpose) return { title };
  const isCall = requestIn(sighting, laneOf(sighting))?.lacksResponse;
  const refuse = isCall ? 'give up' : 'respond with 404 or 409';
  if (failed?.error === 'duplicate')
    return {
      title,
      cure: `The unique constraint has refused the second row. Insert with an upsert, or catch that error and ${isCall ? 'go on with the row that exists' : 'respond as to any duplicate'}.`,
    };
  if (meetsDeletion(sighting, 1 - laneOf(sighting)))
    return {
      title,
      cure: `A row may be deleted while a request uses it. Catch that error and ${refuse}, or lock the row when you read it.`,
    };
  if (meetsDeletion(sighting, laneOf(sighting)))
    return {
      title,
      cure: 'A row may get a new child while it is deleted. Lock the row before you delete its children, or try the deletion again.',
    };
  if (failed !== undefined) return { title };
  return {
    title,
    cure: `The data may change between two calls. Check the result of the later call too, and ${refuse}.`,
  };
}

function titleOf(sighting: OfError): string {
  const own = requestIn(sighting, laneOf(sighting))?.name;
  const other = requestIn(sighting, 1 - laneOf(sighting))?.name;
  const [noun, end] = requestIn(sighting, laneOf(sighting))?.lacksResponse
    ? ['calls', 'raises an exception']
    : ['requests', `gets ${errorOf(sighting.alarm)}`];
  return own === other ? `one of two concurrent ${noun} of ${own} ${end}` : `${own} ${end} in a race with ${other}`;
}

/** Whether the request of this lane only deletes from a table that the other uses, and no other conflict explains the error. */
function meetsDeletion(sighting: OfError, lane: number): boolean {
  if (failedCallIn(sighting)?.call?.error !== undefined) return false;
  const used = sighting.requests?.[1 - lane]?.calls.flatMap(({ touches }) => touches) ?? [];
  return deletedBy(requestIn(sighting, lane)?.calls).some((table) => isAmong(table, used));
}

/** A request that deletes rows and adds others in their place removes nothing for good. */
function deletedBy(calls: readonly Point[] = []): readonly string[] {
  const written = (wanted: Statement['verb']) => calls.flatMap((call) => (verbOf(call) === wanted ? call.writes : []));
  return written('removes').filter((table) => !written('adds').includes(table));
}
