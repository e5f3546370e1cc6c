import type { CodePlace } from '@qflow/core';
import { refusedCallOf } from '../../cases/steps.ts';
import { senders } from '../../cases/violation.ts';
import { withPlaceholders } from '../../instruments/effects/names.ts';
import { brief, type Call, hasData, isAmong, keyOf } from '../../instruments/trace/call.ts';
import { type Statement, verbOf } from '../../instruments/trace/statement.ts';
import type { CallNames } from '../call-names.ts';
import { decisiveCalls } from '../decisive-calls.ts';
import { deadlockIn, failedCallIn, type Occurrence, operationsOf, requestIn } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import { atEach } from '../pieces.ts';
import { ONE_AT_A_TIME, ofReleasedLock } from '../race-advice.ts';
import type { Diagnosis, Rule } from './rule.ts';

type OfError = Occurrence<'error-in-race'>;

const laneOf = ({ violation }: OfError): number => Number(violation.sender === 'B');

const errorOf = ({ status, isInBody, mayBeRefusal }: OfError['violation']): string =>
  isInBody
    ? `${mayBeRefusal ? 'an unusual' : 'a server'} error inside a ${status}`
    : String(status || 'a broken connection');

export const curesOfDeadlock = {
  statements: 'Take the locks in the same order in both requests, or retry the transaction after a deadlock.',
  given: 'The statement locks its rows in the order of its values. Sort them by their key.',
  stored:
    'An UPDATE or DELETE locks its rows in no fixed order. Lock them first, with SELECT … ORDER BY id FOR UPDATE.',
} as const;

export const errorInRace: Rule<'error-in-race'> = {
  check: 'clean-responses',
  title: ({ race }) => `${race} ends in a server error`,
  sentence: (violation) => `${senders[violation.sender]} got ${errorOf(violation)}`,
  cure: 'Retry the transaction after a conflict, or respond with 409.',
  cureOfCall: 'Retry the transaction after a conflict.',
  diagnose,
  // Every request that a deletion overtakes fails on a line of its own, and one handler of errors serves them all.
  cause: (occurrence) => tableDeletedBy(occurrence, 1 - laneOf(occurrence)) && 'a deletion',
  traits: (occurrence) => [
    ...operationsOf(occurrence),
    deadlockIn(occurrence).length > 0 ? 'deadlock' : (requestIn(occurrence, laneOf(occurrence))?.name ?? ''),
    ...tablesOfError(occurrence),
    // Such a request takes other code than the writes of its endpoint.
    ...(occurrence.requests?.[0]?.isOfReader ? ['without a write'] : []),
  ],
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

function diagnose(occurrence: OfError, { race, calls }: Phrases, uncaught: string | undefined): Partial<Diagnosis> {
  const statements = deadlockIn(occurrence).map(({ call }) => `"${brief(call)}"`);
  const { lockOrder = 'statements', isOnPurpose } = occurrence.violation;
  if (statements.length > 0)
    return {
      title: `${race} ends in a deadlock ${lockOrder === 'given' ? `inside ${statements[0]}` : `of ${statements.join(' and ')}`}`,
      cure: curesOfDeadlock[lockOrder],
    };
  const title = `${titleOf(occurrence)}${failedCallIn(occurrence) === undefined && uncaught ? `, with an uncaught ${uncaught}` : ''}`;
  return isOnPurpose ? { title } : { title, cure: adviceOnError(occurrence, calls) };
}

function adviceOnError(occurrence: OfError, names: CallNames): string {
  const lane = laneOf(occurrence);
  const first = failedCallIn(occurrence);
  const failed = first?.lane === lane ? first : undefined;
  const isCall = requestIn(occurrence, lane)?.lacksResponse;
  const end = isCall ? 'Go on' : 'Respond';
  if (failed?.call.error === 'duplicate') {
    const read = decisiveCalls(occurrence).find(({ isCheck }) => isCheck)?.step;
    return read && isInOneUpsert(names.placeOf(read), names.placeOf(failed))
      ? `The upsert${names.at(failed)} is a read and an insert, so a unique constraint refuses the second row. Make it one statement, or repeat it after that error.`
      : `A unique constraint exists, and refuses the ${names.of(failed)}. ${end} as if the other row had been there from the start.`;
  }
  const deleted = tableDeletedBy(occurrence, 1 - lane);
  if (deleted !== undefined)
    return `The other ${isCall ? 'call' : 'request'} deletes from ${withPlaceholders(deleted)} while this one uses that table. ${end} as if the row had been gone from the start.`;
  if (failed !== undefined)
    return `In this race, ${failed.call.dependency} refuses the ${names.of(failed)}. Start the work again after that error${isCall ? '' : ', or respond with 409'}.`;
  return ofReleasedLock(occurrence, names) ?? ONE_AT_A_TIME;
}

const isInOneUpsert = (read: CodePlace | undefined, insert: CodePlace | undefined): boolean =>
  read?.file === insert?.file && read?.line === insert?.line && /upsert\w*\(/i.test(insert?.source ?? '');

function titleOf(occurrence: OfError): string {
  const own = requestIn(occurrence, laneOf(occurrence))?.name;
  const other = requestIn(occurrence, 1 - laneOf(occurrence))?.name;
  const [noun, end] = requestIn(occurrence, laneOf(occurrence))?.lacksResponse
    ? ['calls', 'raises an exception']
    : ['requests', `gets ${errorOf(occurrence.violation)}`];
  return own === other ? `one of two concurrent ${noun} of ${own} ${end}` : `${own} ${end} in a race with ${other}`;
}

/** The table from which the request of this lane only deletes, and that the other uses, unless another conflict explains the error. */
function tableDeletedBy(occurrence: OfError, lane: number): string | undefined {
  if (failedCallIn(occurrence)?.call?.error !== undefined) return undefined;
  const used = occurrence.requests?.[1 - lane]?.calls.flatMap(({ touches }) => touches) ?? [];
  return deletedBy(requestIn(occurrence, lane)?.calls).find((table) => isAmong(table, used));
}

/** A request that deletes rows and adds others in their place removes nothing for good. */
function deletedBy(calls: readonly Call[] = []): readonly string[] {
  const written = (wanted: Statement['verb']) => calls.flatMap((call) => (verbOf(call) === wanted ? call.writes : []));
  return written('removes').filter((table) => !written('adds').includes(table));
}
