import { refusedCallOf } from '../../cases/steps.ts';
import { senders } from '../../cases/violation.ts';
import { brief, type Call, hasData, isAmong, keyOf } from '../../instruments/trace/call.ts';
import { type Statement, verbOf } from '../../instruments/trace/statement.ts';
import { deadlockIn, failedCallIn, type Occurrence, operationsOf, requestIn } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import { atEach } from '../pieces.ts';
import type { Diagnosis, Rule } from './rule.ts';

type OfError = Occurrence<'error-in-race'>;

const laneOf = ({ violation }: OfError): number => Number(violation.sender === 'B');

const errorOf = ({ status, isInBody }: OfError['violation']): string =>
  isInBody ? `a server error inside a ${status}` : String(status || 'a broken connection');

export const curesOfDeadlock = {
  statements: 'Take the locks in the same order in both requests, or retry the transaction after a deadlock.',
  given: 'The statement locks its rows in the order of its values. Sort them by their key.',
  stored:
    'An UPDATE or DELETE locks its rows in no fixed order. Lock them first, with SELECT … ORDER BY id FOR UPDATE.',
} as const;

export const errorInRace: Rule<'error-in-race'> = {
  check: 'clean-responses',
  consequence: 'crash',
  title: ({ race }) => `${race} ends in a server error`,
  sentence: (violation) => `${senders[violation.sender]} got ${errorOf(violation)}`,
  cure: 'Retry the transaction after a conflict, or respond with 409.',
  cureOfCall: 'Retry the transaction after a conflict.',
  diagnose,
  // Every request that a deletion overtakes fails on a line of its own, and one handler of errors serves them all.
  cause: (occurrence) => (meetsDeletion(occurrence, 1 - laneOf(occurrence)) ? 'a deletion' : undefined),
  traits: (occurrence) => [
    ...operationsOf(occurrence),
    deadlockIn(occurrence).length > 0 ? 'deadlock' : (requestIn(occurrence, laneOf(occurrence))?.name ?? ''),
    ...tablesOfError(occurrence),
    // Such a request takes other code than the writes of its endpoint.
    ...(occurrence.requests?.[0]?.isOfReader ? ['without a write'] : []),
  ],
  isNote: ({ isOnPurpose }) => isOnPurpose,
  damage(occurrence) {
    const kind = deadlockIn(occurrence).length > 0 ? 'deadlock' : 'server error';
    return tablesOfError(occurrence).flatMap((table) => atEach(occurrence, { kind, ...(table && { table }) }));
  },
};

/** They tell two errors of one request apart: those of a deadlock, that of the refused call, or that of the last call before the error. */
function tablesOfError(occurrence: OfError): readonly string[] {
  const lane = laneOf(occurrence);
  const usual = requestIn(occurrence, lane)?.calls.map(keyOf) ?? [];
  const last = occurrence.steps.findLast(
    ({ lane: own, call }) => own === lane && call && hasData(call) && !call.isOfJob && usual.includes(keyOf(call)),
  );
  const deadlock = deadlockIn(occurrence).map(({ call }) => call);
  const calls = deadlock.length > 0 ? deadlock : [refusedCallOf(occurrence.steps, lane) ?? last?.call];
  return [...new Set(calls.map((call) => call?.writes[0] ?? call?.touches[0] ?? ''))].sort();
}

function diagnose(occurrence: OfError, { race }: Phrases, uncaught: string | undefined): Partial<Diagnosis> {
  const statements = deadlockIn(occurrence).map(({ call }) => `"${brief(call)}"`);
  const { lockOrder = 'statements' } = occurrence.violation;
  if (statements.length > 0)
    return {
      title: `${race} ends in a deadlock ${lockOrder === 'given' ? `inside ${statements[0]}` : `of ${statements.join(' and ')}`}`,
      cure: curesOfDeadlock[lockOrder],
    };
  const failed = failedCallIn(occurrence)?.call;
  const title = `${titleOf(occurrence)}${failed === undefined && uncaught ? `, with an uncaught ${uncaught}` : ''}`;
  if (occurrence.violation.isOnPurpose) return { title };
  const isCall = requestIn(occurrence, laneOf(occurrence))?.lacksResponse;
  const refuse = isCall ? 'give up' : 'respond with 404 or 409';
  if (failed?.error === 'duplicate')
    return {
      title,
      cure: `The unique constraint has refused the second row. Insert with an upsert, or catch that error and ${isCall ? 'go on with the row that exists' : 'respond as to any duplicate'}.`,
    };
  if (meetsDeletion(occurrence, 1 - laneOf(occurrence)))
    return {
      title,
      cure: `A row may be deleted while a request uses it. Catch that error and ${refuse}, or lock the row when you read it.`,
    };
  if (meetsDeletion(occurrence, laneOf(occurrence)))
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

function titleOf(occurrence: OfError): string {
  const own = requestIn(occurrence, laneOf(occurrence))?.name;
  const other = requestIn(occurrence, 1 - laneOf(occurrence))?.name;
  const [noun, end] = requestIn(occurrence, laneOf(occurrence))?.lacksResponse
    ? ['calls', 'raises an exception']
    : ['requests', `gets ${errorOf(occurrence.violation)}`];
  return own === other ? `one of two concurrent ${noun} of ${own} ${end}` : `${own} ${end} in a race with ${other}`;
}

/** Whether the request of this lane only deletes from a table that the other uses, and no other conflict explains the error. */
function meetsDeletion(occurrence: OfError, lane: number): boolean {
  if (failedCallIn(occurrence)?.call?.error !== undefined) return false;
  const used = occurrence.requests?.[1 - lane]?.calls.flatMap(({ touches }) => touches) ?? [];
  return deletedBy(requestIn(occurrence, lane)?.calls).some((table) => isAmong(table, used));
}

/** A request that deletes rows and adds others in their place removes nothing for good. */
function deletedBy(calls: readonly Call[] = []): readonly string[] {
  const written = (wanted: Statement['verb']) => calls.flatMap((call) => (verbOf(call) === wanted ? call.writes : []));
  return written('removes').filter((table) => !written('adds').includes(table));
}
